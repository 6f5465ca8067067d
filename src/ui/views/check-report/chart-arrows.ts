import type { Relation } from "../../../checkers/index.ts";
import type { WitnessOperation } from "../../../checkers/report/index.ts";
import { formatRelation } from "../consistency-map/relation-labels.ts";
import { placeArrows, type PlacedJoin } from "../consistency-map/witness/witness-layout.ts";
import type { ChartLayout, ChartViewport } from "./chart-layout.ts";

export interface ChartArrow extends PlacedJoin {
  readonly relation: Relation;
}

/** Relations that are evident from the layout and need no label. */
const UNLABELED_KINDS = ["real time", "process order"];
/**
 * Limits that avoid clutter:
 *
 * - With more than `MAX_LABELS` arrows to label, only the selected operation's arrows are labeled.
 * - With more than `MAX_ARROWS` arrows, only the selected operation's arrows are drawn.
 */
const MAX_LABELS = 6;
const MAX_ARROWS = 16;
/**
 * Chart width in pixels below which arrow labels shrink to Adya's dependency abbreviations, such as `ww` (write-write)
 * and `rw` (read-write).
 */
const NARROW_WIDTH = 480;

/** Returns whether arrows are labeled when no operation is selected. */
export function hasRelationLabels(relations: readonly Relation[]): boolean {
  const labeledCount = relations.filter(({ kind }) => !UNLABELED_KINDS.includes(kind)).length;
  return labeledCount > 0 && labeledCount <= MAX_LABELS;
}

/** Lays out the arrows between the visible operations of the witness. */
export function layoutArrows(
  { bars, left }: ChartLayout,
  operations: readonly WitnessOperation[],
  relations: readonly Relation[],
  selected: number | undefined,
  viewport: ChartViewport,
): ChartArrow[] {
  const barIndexes = new Map(bars.map(({ drawn }, barIndex) => [drawn.operation.index, barIndex]));
  const showsLabels = hasRelationLabels(relations);
  const isSelected = ({ from, to }: Relation): boolean =>
    [from, to].some((end) => operations[end]!.index === selected);
  const shown = relations.length <= MAX_ARROWS ? relations : relations.filter(isSelected);
  const joins = shown.flatMap((relation) => {
    const from = barIndexes.get(operations[relation.from]!.index);
    const to = barIndexes.get(operations[relation.to]!.index);
    if (from === undefined || to === undefined) return [];
    const hasLabels = isSelected(relation) || (showsLabels && !UNLABELED_KINDS.includes(relation.kind));
    const label = !hasLabels
      ? ""
      : viewport.width < NARROW_WIDTH
        ? relation.kind
        : formatRelation(relation.kind);
    return [
      { from, to, label, isBracket: false, isOptional: UNLABELED_KINDS.includes(relation.kind), relation },
    ];
  });
  return placeArrows(joins, bars, { ...viewport, left }).map((arrow, index) => ({
    ...arrow,
    relation: joins[index]!.relation,
  }));
}
