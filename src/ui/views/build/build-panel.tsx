import type { ReactNode } from "react";
import { selectionNow } from "../../run/state/selection-store.ts";
import { addComponent } from "./add-component.ts";
import { applyBuilderEdit } from "./edits.ts";
import { DragWire } from "./drag-wire.tsx";
import { ComponentIcon } from "./component-icon.tsx";
import { EditError } from "./edit-error.tsx";
import { Trial } from "./trial.tsx";
import type { Kind } from "./systems.ts";
import "./build.css";

const COMPONENT_TYPES: readonly {
  readonly kind: Kind;
  readonly title: string;
  readonly description: string;
}[] = [
  { kind: "clients", title: "Clients", description: "request, time out, retry" },
  { kind: "load-balancer", title: "Balancer", description: "distributes requests" },
  { kind: "service", title: "Service", description: "serves and queues requests" },
  { kind: "cache", title: "Cache", description: "serves repeated reads" },
  { kind: "queue", title: "Queue", description: "buffers updates" },
  { kind: "store", title: "Store", description: "five-node consensus" },
];

/** Lists the available components. Clicking one adds it to the running scenario, wired to the selected component. */
export function BuildPanel(): ReactNode {
  return (
    <section className="build" aria-label="Build">
      <h2>Add</h2>
      <ul className="pieces">
        {COMPONENT_TYPES.map(({ kind, title, description }) => (
          <li key={kind}>
            <button type="button" onClick={() => void add(kind)}>
              <ComponentIcon kind={kind} />
              <span>
                <b>{title}</b>
                <span className="piece-label">{description}</span>
              </span>
            </button>
          </li>
        ))}
      </ul>
      <EditError at="add" />
      <Trial />
      <DragWire />
      <p className="build-foot">
        <a href="#/gallery">Start with an example</a>
      </p>
    </section>
  );
}

function add(kind: Kind): Promise<boolean> {
  const selection = selectionNow();
  const selected = selection.kind === "group" ? selection.name : undefined;
  const { title } = COMPONENT_TYPES.find((piece) => piece.kind === kind)!;
  return applyBuilderEdit("add", (data) => addComponent(data, kind, selected).data, `${title} added`);
}
