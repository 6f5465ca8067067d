import type { KeyboardEvent } from "react";
import type { Axis } from "./axis.ts";
import type { DrawnOperation } from "./drawn-operations.ts";
import { panRange, panIntoView, zoomRange } from "./axis-range.ts";
import type { VisibleRangeControls } from "./use-visible-range.ts";

interface Chart extends Pick<VisibleRangeControls, "show"> {
  readonly drawn: readonly DrawnOperation[];
  readonly axis: Axis;
  /** Index of the selected operation. */
  readonly selected: number | undefined;
  readonly onSelect: (index: number) => void;
}

export interface ChartNavigation {
  readonly select: (index: number | undefined) => void;
  readonly zoom: (factor: number) => void;
  readonly onKeyDown: (event: KeyboardEvent) => void;
}

/** Returns the button and keyboard actions for navigating a chart of operations. */
export function createChartNavigation({ drawn, axis, selected, onSelect, show }: Chart): ChartNavigation {
  const select = (index: number | undefined): void => {
    const found = drawn.find(({ operation }) => operation.index === index);
    if (found === undefined) return;
    onSelect(found.operation.index);
    show((range) => panIntoView(range, axis.positionOf(found.begin), axis.whole));
  };
  /** Zooms around the selected operation if it is visible, otherwise around the center. */
  const zoom = (factor: number): void => {
    const found = drawn.find(({ operation }) => operation.index === selected);
    const at = found === undefined ? undefined : axis.positionOf(found.begin);
    show((range) => {
      const isVisible = at !== undefined && at >= range.from && at <= range.to;
      return zoomRange(range, factor, isVisible ? at : (range.from + range.to) / 2, axis.whole);
    });
  };
  const pan = (fraction: number): void =>
    show((range) => panRange(range, (range.to - range.from) * fraction, axis.whole));
  const step = (by: number): void => {
    const position = drawn.findIndex(({ operation }) => operation.index === selected);
    select(drawn[Math.min(drawn.length - 1, Math.max(0, position + by))]?.operation.index);
  };
  const keys: Readonly<Record<string, () => void>> = {
    ArrowLeft: () => step(-1),
    ArrowRight: () => step(1),
    "+": () => zoom(1.6),
    "=": () => zoom(1.6),
    w: () => zoom(1.6),
    "-": () => zoom(1 / 1.6),
    s: () => zoom(1 / 1.6),
    a: () => pan(-0.2),
    d: () => pan(0.2),
    "0": () => show(() => axis.witness),
    f: () => show(() => axis.whole),
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const act = keys[event.key];
    if (act === undefined || event.ctrlKey || event.metaKey || event.altKey) return;
    event.preventDefault();
    act();
  };
  return { select, zoom, onKeyDown };
}
