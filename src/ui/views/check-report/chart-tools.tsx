import type { ReactNode } from "react";
import type { Axis } from "./axis.ts";

interface Props {
  readonly kind: Axis["kind"];
  /**
   * Called when the user switches the axis between time and entry order. Undefined if the history has no timestamps, in
   * which case only entry order is available.
   */
  readonly onKind: ((kind: Axis["kind"]) => void) | undefined;
  readonly hidesNeighbors?: boolean;
  readonly onHideNeighbors?: ((isAlone: boolean) => void) | undefined;
  readonly zoom: (factor: number) => void;
  /** Omitted if no witness is drawn. */
  readonly showWitness?: () => void;
  readonly showAll: () => void;
}

const KINDS = { time: "By time", order: "By order" } as const;

/** Toolbar for selecting the axis kind and zooming. */
export function ChartTools({
  kind,
  onKind,
  hidesNeighbors,
  onHideNeighbors,
  zoom,
  showWitness,
  showAll,
}: Props): ReactNode {
  return (
    <figcaption className="chart-tools actions">
      {onKind === undefined ? (
        <span className="quiet">No timestamps: the axis shows entry order</span>
      ) : (
        Object.entries(KINDS).map(([name, title]) => (
          <button
            key={name}
            type="button"
            className="small"
            aria-pressed={name === kind}
            onClick={() => onKind(name as Axis["kind"])}
          >
            {title}
          </button>
        ))
      )}
      {onHideNeighbors !== undefined && (
        <button
          type="button"
          className="small"
          aria-pressed={!hidesNeighbors}
          onClick={() => onHideNeighbors(!hidesNeighbors)}
        >
          Neighbors
        </button>
      )}
      <span className="push">
        <button type="button" className="small" aria-label="Zoom out" onClick={() => zoom(1 / 1.6)}>
          −
        </button>
        <button type="button" className="small" aria-label="Zoom in" onClick={() => zoom(1.6)}>
          +
        </button>
        {showWitness !== undefined && (
          <button type="button" className="small" onClick={showWitness}>
            Witness
          </button>
        )}
        <button type="button" className="small" onClick={showAll}>
          All
        </button>
      </span>
    </figcaption>
  );
}
