import { useEffect, useMemo, useState, type ReactNode } from "react";
import { dataOf } from "../../../session/index.ts";
import { runNow, useRun } from "../../run/state/run-store.ts";
import { selectionNow } from "../../run/state/selection-store.ts";
import { addComponent, connect } from "./wiring.ts";
import { applyBuilderEdit, EditError } from "./edits.tsx";
import { Trial } from "./trial.tsx";
import { setPreview } from "../topology/editing/edit-store.ts";
import { componentsOf, hasEditableCalls, type Data, type Kind } from "./systems.ts";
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
  const [previewed, setPreviewed] = useState<Kind>();
  return (
    <section className="build" aria-label="Build">
      <div>
        <h2 className="label">
          {previewed === undefined ? (
            "Add a component, or drag between two to connect"
          ) : (
            <Preview kind={previewed} />
          )}
        </h2>
        <ul className="pieces">
          {COMPONENT_TYPES.map(({ kind, title, description }) => (
            <li key={kind}>
              <button
                type="button"
                title={`${title}: ${description}`}
                onClick={() => {
                  setPreviewed(undefined);
                  void applyBuilderEdit("add", (data) => add(data, kind), `${title} added`);
                }}
                onPointerEnter={() => setPreviewed(kind)}
                onFocus={() => setPreviewed(kind)}
                onPointerLeave={() => setPreviewed(undefined)}
                onBlur={() => setPreviewed(undefined)}
              >
                <ComponentIcon kind={kind} />
                {title}
              </button>
            </li>
          ))}
        </ul>
        <EditError at="add" />
      </div>
      <Trial />
      <DragWire />
    </section>
  );
}

function add(data: Data, kind: Kind): Data {
  const selection = selectionNow();
  const selected = selection.kind === "group" ? selection.name : undefined;
  const nodes = runNow().info?.nodes ?? [];
  const stores = nodes.flatMap(({ displayKind, group }) => (displayKind === "store" ? (group ?? []) : []));
  return addComponent(data, kind, selected, stores).data;
}

/** Shows where a new component would go: in the topology view, and in words such as `Adds orders → cache → store`. */
function Preview({ kind }: { readonly kind: Kind }): ReactNode {
  const info = useRun((state) => state.info);
  const { known, all } = useMemo(() => {
    const before = dataOf(info?.text ?? "");
    return {
      known: new Set(componentsOf(before).map(({ name }) => name)),
      all: componentsOf(add(before, kind)),
    };
  }, [info, kind]);
  useEffect(() => {
    // The builder does not know the calls of every program, so keep those of the others.
    const fixed = info?.calls.filter(({ from }) =>
      all.some((one) => one.name === from && !hasEditableCalls(one.kind)),
    );
    setPreview({
      added: all.flatMap((one) =>
        known.has(one.name) || one.kind === "other" ? [] : [{ name: one.name, kind: one.kind }],
      ),
      calls: [...(fixed ?? []), ...all.flatMap(({ name, calls }) => calls.map((to) => ({ from: name, to })))],
    });
    return () => setPreview(undefined);
  }, [info, known, all]);
  const added = all.find((component) => component.kind === kind && !known.has(component.name));
  if (added === undefined) return "Add a component";
  const callers = all.filter(({ calls }) => calls.includes(added.name)).map(({ name }) => name);
  const path = [callers.join(", "), added.name, added.calls.join(", ")].filter((part) => part !== "");
  return `Adds ${path.join(" → ")}. The position follows the selection.`;
}

const RING = [0, 1, 2, 3, 4].map((index) => {
  const angle = ((index * 72 - 90) * Math.PI) / 180;
  return { x: 24 + 13 * Math.cos(angle), y: 21 + 13 * Math.sin(angle) };
});
/** The leader is the lower-left node. */
const LEADER = RING[3]!;

const DRAWINGS: Readonly<Record<Kind, ReactNode>> = {
  clients: (
    <>
      <path d="M18 4h24v24M15 7h24v24" className="piece-quiet" />
      <rect x="12" y="10" width="24" height="24" className="piece-client" />
      <text x="24" y="27" className="mid tb">
        c
      </text>
    </>
  ),
  "load-balancer": <path d="M2 20h18M22 8v24M27 12h17M27 20h17M27 28h17" className="piece-line" />,
  service: (
    <>
      <path d="M5 6v8M5 26v8" className="piece-gate" />
      <path d="M10 16h10v8h-10zM24 16h7v8h-7z" className="piece-full" />
      <path d="M32.5 16.5h6v7h-6zM40.5 16.5h6v7h-6z" className="piece-quiet" />
    </>
  ),
  cache: (
    <>
      <circle cx="24" cy="20" r="12" className="piece-quiet" strokeWidth="5" />
      <path d="M24 8a12 12 0 1 1 -12 12" className="piece-ring" />
    </>
  ),
  queue: (
    <>
      <path d="M2 12h44M2 28h44" className="piece-quiet" />
      <path d="M22 16h24v8h-24z" className="piece-full" />
    </>
  ),
  store: (
    <>
      <path
        d={RING.map(({ x, y }) => `M${LEADER.x} ${LEADER.y}L${x} ${y}`).join("")}
        className="piece-quiet"
      />
      {RING.map(({ x, y }) => (
        <circle key={x} cx={x} cy={y} r="4.5" className="piece-node" />
      ))}
      <circle cx={LEADER.x} cy={LEADER.y} r="4.5" className="piece-leader" />
    </>
  ),
};

/** Draws a miniature of a component as it appears in the topology view. */
function ComponentIcon({ kind }: { readonly kind: Kind }): ReactNode {
  return (
    <svg viewBox="0 0 48 40" aria-hidden="true">
      {DRAWINGS[kind]}
    </svg>
  );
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

/**
 * Lets the user connect components in the topology view by dragging with the mouse. The inspector has equivalent
 * buttons.
 */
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
    void applyBuilderEdit("add", (data) => connect(data, from, to), `${from} calls ${to}`);
  };
  const preventSelection = (event: Event): void => {
    if (wire !== undefined) event.preventDefault();
  };
  const controller = new AbortController();
  const { signal } = controller;
  addEventListener("pointerdown", down, { signal });
  addEventListener("pointermove", drag, { signal });
  addEventListener("pointerup", up, { signal });
  addEventListener("selectstart", preventSelection, { signal });
  return () => controller.abort();
}

/** Returns the name of the component under the pointer. */
function groupAt(target: EventTarget | null): string | undefined {
  const found = target instanceof Element ? target.closest("[data-group]") : null;
  return found instanceof SVGElement ? found.dataset["group"] : undefined;
}
