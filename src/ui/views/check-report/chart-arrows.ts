import type { Relation } from "../../../checkers/index.ts";
import type { WitnessOperation } from "../../../judge/index.ts";
import { relationWords } from "../consistency-map/relation-words.ts";
import { placeArrows, type PlacedJoin } from "../consistency-map/witness/witness-layout.ts";
import type { ChartLayout, ChartRoom } from "./chart-layout.ts";

export interface ChartArrow extends PlacedJoin {
  readonly relation: Relation;
}

/** Relations that are evident from the layout and need no label. */
const PLAIN = ["real time", "process order"];
/**
 * Limits on labeled arrows and on all arrows, to avoid clutter. Beyond a limit, only the selected operation's labels or
 * arrows are shown.
 */
const MOST_WORDS = 6;
const MOST_PLAIN = 16;
/** Width in pixels below which labels use Adya's abbreviations. */
const NARROW = 480;

/** Returns whether arrows are labeled when no operation is selected. */
export function hasRelationWords(relations: readonly Relation[]): boolean {
  const telling = relations.filter(({ kind }) => !PLAIN.includes(kind)).length;
  return telling > 0 && telling <= MOST_WORDS;
}

/** Lays out the arrows between the visible operations of the witness. */
export function layoutArrows(
  { bars, left }: ChartLayout,
  operations: readonly WitnessOperation[],
  relations: readonly Relation[],
  selected: number | undefined,
  room: ChartRoom,
): ChartArrow[] {
  const placeOf = new Map(bars.map(({ drawn }, place) => [drawn.operation.index, place]));
  const isTold = hasRelationWords(relations);
  const isSelected = ({ from, to }: Relation): boolean =>
    [from, to].some((end) => operations[end]!.index === selected);
  const shown = relations.length <= MOST_PLAIN ? relations : relations.filter(isSelected);
  const joins = shown.flatMap((relation) => {
    const from = placeOf.get(operations[relation.from]!.index);
    const to = placeOf.get(operations[relation.to]!.index);
    if (from === undefined || to === undefined) return [];
    const hasWords = isSelected(relation) || (isTold && !PLAIN.includes(relation.kind));
    const words = !hasWords ? "" : room.width < NARROW ? relation.kind : relationWords(relation.kind);
    return [{ from, to, words, isBracket: false, isOptional: PLAIN.includes(relation.kind), relation }];
  });
  return placeArrows(joins, bars, { ...room, left }).map((arrow, index) => ({
    ...arrow,
    relation: joins[index]!.relation,
  }));
}
