import { useEffect, useMemo, useState, type ReactNode } from "react";
import { dataOf } from "../../../session/index.ts";
import { useRun } from "../../run/state/run-store.ts";
import { select, selectionNow } from "../../run/state/selection-store.ts";
import { addComponent, connect } from "./wiring.ts";
import { applyBuilderEdit, EditError, usePendingAdditions } from "./edits.tsx";
import { ICONS } from "../topology/graph/group-mark.tsx";
import { BaseLoad, Trial } from "./trial.tsx";
import { setPreview } from "../topology/editing/edit-store.ts";
import { Button } from "../../shared/components/controls.tsx";
import { componentsOf, hasEditableCalls, type Data, type Kind, type Warn } from "./systems.ts";
import "./build.css";

const COMPONENT_TYPES: readonly (readonly [kind: Kind, title: string, description: string])[] = [
  ["clients", "Clients", "request, time out, retry"],
  ["load-balancer", "Balancer", "distributes requests"],
  ["service", "Service", "serves and queues requests"],
  ["cache", "Cache", "serves repeated reads"],
  ["queue", "Queue", "buffers updates for workers"],
  ["stream", "Stream", "a partitioned log with consumer groups"],
  ["store", "Store", "Raft, primary-backup, quorum or another protocol"],
  ["registry", "Registry", "tells clients which nodes to call, as DNS does"],
];

/** Lists the available components. Clicking one adds it to the running scenario, wired to the selected component. */
export function BuildPanel(): ReactNode {
  const [previewed, setPreviewed] = useState<Kind>();
  return (
    <section className="build" aria-label="Build">
      <div>
        <h2 className="label truncate">
          {previewed ? <Preview kind={previewed} /> : "Add a component, or drag between two to connect"}
        </h2>
        <ul className="pieces">
          {COMPONENT_TYPES.map(([kind, title, description]) => (
            <li key={kind}>
              <Button
                title={`${title}: ${description}`}
                onClick={() => {
                  setPreviewed(undefined);
                  void addAndSelect(kind);
                }}
                onPointerEnter={() => setPreviewed(kind)}
                onFocus={() => setPreviewed(kind)}
                onPointerLeave={() => setPreviewed(undefined)}
                onBlur={() => setPreviewed(undefined)}
              >
                <svg viewBox="-13 -13 26 26" aria-hidden="true">
                  <path d={ICONS[kind]} />
                </svg>
                {title}
              </Button>
            </li>
          ))}
        </ul>
        <EditError at="add" />
      </div>
      <BaseLoad />
      <Trial />
      <DragWire />
    </section>
  );
}

/** Adds a component next to the selected one, and selects it. */
export async function addAndSelect(kind: Kind): Promise<void> {
  const [, title] = COMPONENT_TYPES.find(([one]) => one === kind)!;
  let name = "";
  const change = (before: Data, warn?: Warn): Data => {
    const added = add(before, kind, warn);
    name = added.name;
    return added.data;
  };
  usePendingAdditions.setState((count) => count + 1);
  const done = (): void => usePendingAdditions.setState((count) => count - 1);
  if (await applyBuilderEdit("add", change, `${title} added`).finally(done)) select({ kind: "group", name });
}

function add(data: Data, kind: Kind, warn?: Warn): ReturnType<typeof addComponent> {
  const selection = selectionNow();
  return addComponent(data, kind, selection.kind === "group" ? selection.name : undefined, warn);
}

/** Shows where a new component would go: in the topology view, and in words such as `Adds orders → cache → store`. */
function Preview({ kind }: { readonly kind: Kind }): ReactNode {
  const info = useRun((state) => state.info);
  const { known, all } = useMemo(() => {
    const before = dataOf(info?.text ?? "");
    return {
      known: new Set(componentsOf(before).map(({ name }) => name)),
      all: componentsOf(add(before, kind).data),
    };
  }, [info, kind]);
  useEffect(() => {
    // The builder does not know the calls of every program, so keep those of the others.
    const fixed = info?.calls.filter(({ from }) =>
      all.some((one) => one.name === from && !hasEditableCalls(one.kind)),
    );
    setPreview({
      added: all.flatMap((one) =>
        known.has(one.name) || one.kind === "other"
          ? []
          : [{ name: one.name, kind: one.kind === "registry" ? "store" : one.kind }],
      ),
      calls: [...(fixed ?? []), ...all.flatMap(({ name, calls }) => calls.map((to) => ({ from: name, to })))],
    });
    return () => setPreview(undefined);
  }, [info, known, all]);
  const added = all.find((component) => component.kind === kind && !known.has(component.name));
  if (added === undefined) return "Add a component";
  const callers = all.filter(({ calls }) => calls.includes(added.name)).map(({ name }) => name);
  const path = [callers.join(", "), added.name, added.calls.join(", ")].filter((part) => part !== "");
  return `Adds ${path.join(" → ")}`;
}

/** A connection being dragged from a component to the pointer, in viewport pixels. */
interface Wire {
  readonly from: string;
  readonly to: string | undefined;
  readonly x0: number;
  readonly y0: number;
  readonly x1: number;
  readonly y1: number;
}

/** Minimum drag distance in pixels. Shorter movements count as a click. */
const MIN_DRAG_DISTANCE = 8;

/** Lets the user connect components in the topology view by dragging. The inspector has equivalent buttons. */
function DragWire(): ReactNode {
  const [wire, setWire] = useState<Wire>();
  useEffect(() => followDrags(setWire), []);
  if (wire === undefined) return null;
  const { from, to, x0, y0, x1, y1 } = wire;
  const bend = (x1 - x0) / 2;
  return (
    <svg className="drag-wire" aria-hidden="true">
      <circle cx={x0} cy={y0} r="4.5" />
      <path d={`M${x0} ${y0}C${x0 + bend} ${y0} ${x1 - bend} ${y1} ${x1} ${y1}`} />
      <text x={x1} y={y1 - 14} className="mid tb halo">
        {to === undefined ? `${from} calls …` : `release: ${from} calls ${to}`}
      </text>
    </svg>
  );
}

function followDrags(show: (wire: Wire | undefined) => void): () => void {
  let wire: Wire | undefined;
  const down = ({ target, clientX: x, clientY: y, pointerType, button }: PointerEvent): void => {
    const from = groupAt(target);
    // Touch drags scroll the page.
    if (from === undefined || pointerType === "touch" || button !== 0) return;
    wire = { from, to: undefined, x0: x, y0: y, x1: x, y1: y };
  };
  const drag = (event: PointerEvent): void => {
    if (wire === undefined) return;
    const { target, clientX: x1, clientY: y1 } = event;
    const over = groupAt(target);
    wire = { ...wire, x1, y1, to: over === wire.from ? undefined : over };
    if (Math.hypot(x1 - wire.x0, y1 - wire.y0) >= MIN_DRAG_DISTANCE) show(wire);
  };
  const up = (): void => {
    const done = wire;
    wire = undefined;
    show(undefined);
    if (done?.to === undefined) return;
    const { from, to } = done;
    void applyBuilderEdit("add", (data, warn) => connect(data, from, to, warn), `${from} calls ${to}`);
  };
  const controller = new AbortController();
  const { signal } = controller;
  addEventListener("pointerdown", down, { signal });
  addEventListener("pointermove", drag, { signal });
  addEventListener("pointerup", up, { signal });
  addEventListener("pointercancel", () => show((wire = undefined)), { signal });
  addEventListener("selectstart", (event) => wire && event.preventDefault(), { signal });
  return () => controller.abort();
}

/** Returns the name of the component under the pointer. A controller is not one, because it cannot be wired. */
function groupAt(target: EventTarget | null): string | undefined {
  const found = target instanceof Element ? target.closest("[data-group]:not(.controller)") : null;
  return found instanceof SVGElement ? found.dataset["group"] : undefined;
}
