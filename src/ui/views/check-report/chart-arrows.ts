import type { Relation } from "../../../checkers/index.ts";
import type { WitnessOperation } from "../../../judge/index.ts";
import { relationWords } from "../consistency-map/relation-words.ts";
import { placeArrows, type PlacedJoin } from "../consistency-map/witness/witness-layout.ts";
import type { ChartLayout, ChartRoom } from "./chart-layout.ts";

export interface ChartArrow extends PlacedJoin {
  readonly relation: Relation;
}

/** What follows from the clock or from one caller's order is seen without words. */
const PLAIN = ["real time", "process order"];
/** More words than these, or arrows without, are in each other's way: then only those of the selected operation are shown. */
const MOST_WORDS = 6;
const MOST_PLAIN = 16;
/** Phones have room for Adya's abbreviations only, px. */
const NARROW = 480;

/** Whether arrows have words without any operation being selected. */
export function hasRelationWords(relations: readonly Relation[]): boolean {
  const telling = relations.filter(({ kind }) => !PLAIN.includes(kind)).length;
  return telling > 0 && telling <= MOST_WORDS;
}

/** Arrows between those operations of the witness that are in sight. */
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
