import { useEffect, useRef, type KeyboardEvent, type PointerEvent, type ReactNode } from "react";
import { select, useSelection } from "../../../run/state/selection-store.ts";
import { saveNodePosition, removeClusterNode } from "./edit-cluster.ts";
import { moveTo, setEditing, useTopologyEdit } from "./edit-store.ts";
import type { RunInfo } from "../../../../session/index.ts";
import type { Point } from "../../../shared/components/glyphs.ts";
import { toRelativePosition, type Scene } from "../scene.ts";

interface Props {
  readonly info: RunInfo;
  readonly scene: Scene;
  /** Pixels per unit of the scene. */
  readonly scale: number;
}

/**
 * Overlays handles for cluster editing. Nodes can be dragged or moved with the arrow keys, and replicas can be deleted.
 */
export function EditNodes({ nodes, ...props }: Props & { readonly nodes: readonly number[] }): ReactNode {
  return (
    <g className="edit-nodes">
      {nodes.map((node) => (
        <Handle key={props.info.nodes[node]!.name} node={node} {...props} />
      ))}
    </g>
  );
}

/** Pixels moved per arrow key press, without and with Shift. */
const STEP = 8;
const LARGE_STEP = 40;
/** Maximum pointer movement that still counts as a click, in pixels. */
const DRAG_THRESHOLD_PX = 3;
/** Key presses within this interval are committed as one move. */
const DEBOUNCE_MS = 500;

const DIRECTIONS: Readonly<Record<string, readonly [number, number]>> = {
  ArrowLeft: [-1, 0],
  ArrowRight: [1, 0],
  ArrowUp: [0, -1],
  ArrowDown: [0, 1],
};

function Handle({ node, info, scene, scale }: Props & { readonly node: number }): ReactNode {
  const { name, kind } = info.nodes[node]!;
  const isReplica = kind === "replica";
  const point = scene.places[node]!;
  const isSelected = useSelection(({ selection }) => selection.kind === "node" && selection.node === node);
  const grip = useRef<{ readonly dx: number; readonly dy: number; isDrag: boolean } | undefined>(undefined);
  const timer = useRef<ReturnType<typeof setTimeout>>(undefined);
  useEffect(() => () => clearTimeout(timer.current), []);
  const move = (to: Point): void => moveTo(name, toRelativePosition(to, scene));

  const onPointerDown = (event: PointerEvent<SVGGElement>): void => {
    event.currentTarget.setPointerCapture(event.pointerId);
    select({ kind: "node", node });
    grip.current = {
      dx: point.x - event.clientX / scale,
      dy: point.y - event.clientY / scale,
      isDrag: false,
    };
  };
  const onPointerMove = (event: PointerEvent): void => {
    if (grip.current === undefined) return;
    const to = { x: event.clientX / scale + grip.current.dx, y: event.clientY / scale + grip.current.dy };
    grip.current.isDrag ||= Math.hypot(to.x - point.x, to.y - point.y) > DRAG_THRESHOLD_PX;
    if (grip.current.isDrag) move(to);
  };
  const onPointerUp = (): void => {
    if (grip.current?.isDrag === true) commitMove(name);
    grip.current = undefined;
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const direction = DIRECTIONS[event.key];
    const isRemoval = isReplica && (event.key === "Delete" || event.key === "Backspace");
    if (event.key === "Escape") setEditing(false);
    else if (isRemoval) void removeClusterNode(name);
    else if (event.key === "Enter" || event.key === " ") select({ kind: "node", node });
    else if (direction === undefined) return;
    else {
      const length = event.shiftKey ? LARGE_STEP : STEP;
      move({ x: point.x + direction[0] * length, y: point.y + direction[1] * length });
      clearTimeout(timer.current);
      timer.current = setTimeout(() => commitMove(name), DEBOUNCE_MS);
    }
    event.preventDefault();
    event.stopPropagation();
  };
  return (
    <g
      className="edit-handle"
      // An SVG group cannot be a button element, so it gets the role and key handling instead.
      // oxlint-disable-next-line jsx-a11y/prefer-tag-over-role
      role="button"
      tabIndex={0}
      aria-pressed={isSelected}
      aria-label={`${name}: arrow keys move it${isReplica ? ", Delete removes it" : ""}`}
      transform={`translate(${point.x} ${point.y})`}
      onPointerDown={onPointerDown}
      onPointerMove={onPointerMove}
      onPointerUp={onPointerUp}
      onPointerCancel={onPointerUp}
      onKeyDown={onKeyDown}
    >
      <circle r={point.r + (isReplica ? 6 : 10)} />
    </g>
  );
}

/** Writes a moved node's position to the scenario. */
function commitMove(name: string): void {
  const { moved } = useTopologyEdit.getState();
  if (moved?.name === name) void saveNodePosition(name, moved.at);
}
