import { useRef, type KeyboardEvent, type ReactNode } from "react";
import { useSize } from "../../shared/browser/use-size.ts";
import { Button } from "../../shared/components/controls.tsx";
import {
  layoutMap,
  minMapWidth,
  nextModel,
  pathOf,
  type MapDirection,
  type MapLayout,
  type PlacedEdge,
} from "./layout.ts";
import { MODEL_STATUS_LABELS, type ModelStates } from "./model-states.ts";
import { MapList } from "./map-list.tsx";
import { StatusShape } from "./status-mark.tsx";
import { useTextWidth } from "./text-width.ts";

export interface MapProps {
  readonly states: ModelStates;
  readonly chosen: string;
  readonly onChoose: (id: string) => void;
}

/** Space around a title for its icon and rounded border, in ems. */
const TITLE_PADDING_EM = 3.2;
const MIN_PITCH = 1.45;
const MAX_PITCH = 2.6;

/** Shows the model hierarchy as a graph, or as a list if the window is too narrow. */
export function MapDrawing(props: MapProps): ReactNode {
  const area = useRef<HTMLDivElement>(null);
  const { width, height } = useSize(area);
  const text = useTextWidth(area);
  const widthOf = ({ title }: { readonly title: string }): number =>
    text.widthOf(title) + TITLE_PADDING_EM * text.size;
  const fitsGraph = width >= minMapWidth(widthOf);
  const modelHeight = Math.round(text.size * 2.3);
  // Reserve a line of text below the last row.
  const rows = (height - 2 * text.size) / modelHeight;
  const pitch = Math.min(MAX_PITCH, Math.max(MIN_PITCH, (rows - 1) / 7)) * modelHeight;
  return (
    <div ref={area} className="map-area">
      {width > 0 &&
        (fitsGraph ? (
          <Drawing {...props} layout={layoutMap({ width, pitch, modelHeight, widthOf })} />
        ) : (
          <MapList {...props} hasPanel={false} />
        ))}
    </div>
  );
}

const KEY_DIRECTIONS: Readonly<Record<string, MapDirection>> = {
  ArrowUp: "up",
  ArrowDown: "down",
  ArrowLeft: "left",
  ArrowRight: "right",
};

function Drawing({ layout, states, chosen, onChoose }: MapProps & { readonly layout: MapLayout }): ReactNode {
  const drawing = useRef<HTMLDivElement>(null);
  const onKeyDown = (event: KeyboardEvent, id: string): void => {
    const direction = KEY_DIRECTIONS[event.key];
    if (direction === undefined) return;
    event.preventDefault();
    const next = nextModel(layout, id, direction);
    drawing.current?.querySelector<HTMLElement>(`[data-model="${next}"]`)?.focus();
  };
  const { width, height, objectsFrom } = layout;
  const convergence = layout.models.find(({ model }) => model.family === "end")!;
  return (
    <div
      ref={drawing}
      className="map-drawing"
      // oxlint-disable-next-line jsx-a11y/prefer-tag-over-role
      role="group"
      aria-label="Models, the strongest at the top"
      style={{ width, height }}
    >
      <svg className="map-edges" width={width} height={height} aria-hidden="true">
        {layout.edges.map((edge) => (
          <Edge key={`${edge.stronger} ${edge.weaker}`} edge={edge} states={states} />
        ))}
      </svg>
      <p className="map-side-name" style={{ left: 0 }}>
        Transactions, over many keys
      </p>
      <p className="map-side-name objects" style={{ right: 0, maxWidth: width - objectsFrom - 120 }}>
        Single operations, one key at a time
      </p>
      {layout.models.map(({ model: { id, title, family }, ...box }) => {
        const { status, follows } = states[id]!;
        return (
          <Button
            key={id}
            className={`map-model ${status} ${follows === undefined ? "" : "follows"}`}
            data-model={id}
            aria-pressed={id === chosen}
            style={box}
            onClick={() => onChoose(id)}
            onKeyDown={(event) => onKeyDown(event, id)}
          >
            <StatusShape status={status} />
            <span>{title}</span>
            <span className="visually-hidden">
              {" "}
              {family === "transactions" && "for transactions "}
              {MODEL_STATUS_LABELS[status]}
            </span>
          </Button>
        );
      })}
      <p
        className="map-apart"
        style={{ left: convergence.left + 12, top: convergence.top + convergence.height + 4 }}
      >
        about the end of the run; no model implies it
      </p>
    </div>
  );
}

/** Draws an implication: green if both models hold, gray if either has not been checked. */
function Edge({ edge, states }: { readonly edge: PlacedEdge; readonly states: ModelStates }): ReactNode {
  const [stronger, weaker] = [states[edge.stronger]!.status, states[edge.weaker]!.status];
  const isIdle = [stronger, weaker].some((status) => status === "idle" || status === "waiting");
  const kind = stronger === "holds" && weaker === "holds" ? "holds" : isIdle ? "idle" : "";
  return <path className={`map-edge ${kind}`} d={pathOf(edge.curves)} />;
}
