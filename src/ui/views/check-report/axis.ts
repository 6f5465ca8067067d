import { countLeading } from "../../../base/index.ts";
import { axisDigits, secondsText } from "../../shared/format/time.ts";
import { linearScale } from "../../shared/components/linear-scale.ts";
import type { DrawnOperation, Moment } from "./drawn-operations.ts";

/** A stretch of the axis. */
export interface Stretch {
  readonly from: number;
  readonly to: number;
}

export interface Tick {
  readonly place: number;
  readonly text: string;
}

/**
 * Places of moments: by the clock, µs since the history began, or by order alone, where every entry has as much room as the next, and those
 * of neighbours less.
 */
export interface Axis {
  readonly kind: "time" | "order";
  readonly placeOf: (moment: Moment) => number;
  /** Of all that is drawn. */
  readonly whole: Stretch;
  /** Of the witness, with a margin; without one, the whole. */
  readonly witness: Stretch;
  /** At most `count` of them. */
  readonly ticks: (shown: Stretch, count: number) => Tick[];
}

/** Room for an entry of a neighbour, where one of the witness has 1. */
const NEIGHBOUR = 0.3;
/** Of the witness's length, beside it; and of the history's where there is none. */
const MARGIN = 0.06;
const OUTER_MARGIN = 0.01;
/** The share of the witness that its usual operation must take by the clock to be seen. */
const LEAST_SHARE = 1 / 120;

const momentsOf = ({ begin, end }: DrawnOperation): Moment[] => (end === undefined ? [begin] : [begin, end]);

export function hasClock(drawn: readonly DrawnOperation[]): boolean {
  return drawn.every((one) => momentsOf(one).every(({ us }) => us !== undefined));
}

/** By the clock, unless there is none or the operations were so short that it would draw them as points. */
export function usualAxis(drawn: readonly DrawnOperation[]): Axis["kind"] {
  const witness = drawn.filter(({ isWitness }) => isWitness);
  if (witness.length === 0 || !hasClock(drawn)) return "order";
  const times = witness.flatMap(momentsOf).map(({ us }) => us!);
  const span = Math.max(...times) - Math.min(...times);
  const lengths = witness.flatMap(({ begin, end }) => (end === undefined ? [] : [end.us! - begin.us!]));
  const usual = lengths.sort((a, b) => a - b)[lengths.length >> 1] ?? span;
  return usual >= span * LEAST_SHARE && span > 0 ? "time" : "order";
}

export function createAxis(kind: Axis["kind"], drawn: readonly DrawnOperation[], startUs = 0): Axis {
  const order = orderOf(drawn);
  const placeOf =
    kind === "time"
      ? ({ us }: Moment): number => (us ?? startUs) - startUs
      : (moment: Moment): number => placeInOrder(order, moment);
  const witness = drawn.filter(({ isWitness }) => isWitness);
  const ticks = kind === "time" ? clockTicks : ticksOfLines(order);
  const margin = witness.length === 0 ? OUTER_MARGIN : MARGIN;
  const outer = stretchOf(drawn.flatMap(momentsOf).map(placeOf), margin);
  const inner = witness.length === 0 ? outer : stretchOf(witness.flatMap(momentsOf).map(placeOf), margin);
  return {
    kind,
    placeOf,
    witness: inner,
    whole: { from: Math.min(inner.from, outer.from), to: Math.max(inner.to, outer.to) },
    ticks,
  };
}

function stretchOf(places: readonly number[], share: number): Stretch {
  const from = places.reduce((least, place) => Math.min(least, place), Infinity);
  const to = places.reduce((most, place) => Math.max(most, place), -Infinity);
  if (from > to) return { from: 0, to: 1 };
  const margin = (to - from || 1) * share;
  return { from: from - margin, to: to + margin };
}

/** All in one unit, in which most have few figures. */
function clockTicks({ from, to }: Stretch, count: number): Tick[] {
  const places = linearScale([from, to], [0, 1]).ticks(count);
  const stepUs = (places[1] ?? 1) - (places[0] ?? 0);
  const [unit, perSecond] =
    to < 10_000 ? ["µs", 1_000_000] : to < 10_000_000 && stepUs < 100_000 ? ["ms", 1_000] : ["s", 1];
  const digits = axisDigits(stepUs * perSecond);
  return places
    .filter((place) => place >= 0 && place >= from && place <= to)
    .map((place) => ({ place, text: `${secondsText(place * perSecond, digits)} ${unit}` }));
}

interface Placed extends Moment {
  readonly entry: number;
  readonly place: number;
  /** False where a file has a whole operation on one line, for its end. */
  readonly isTold: boolean;
}

function orderOf(drawn: readonly DrawnOperation[]): readonly Placed[] {
  const moments = drawn.flatMap((one) =>
    momentsOf(one).map((moment, end) => ({
      ...moment,
      entry: moment.entry!,
      isWitness: one.isWitness,
      isTold: end === 0 || moment.line !== one.begin.line,
    })),
  );
  moments.sort((a, b) => a.entry - b.entry);
  let place = 0;
  return moments.map(({ isWitness, ...moment }) => ({
    ...moment,
    place: (place += isWitness ? 1 : NEIGHBOUR),
  }));
}

/** A moment that has no entry here stands between the two around it. */
function placeInOrder(order: readonly Placed[], { entry, line, us }: Moment): number {
  const isBefore = (one: Placed): boolean =>
    entry !== undefined
      ? one.entry < entry
      : us !== undefined && one.us !== undefined
        ? one.us < us
        : one.line < line;
  const next = entry === undefined ? order.findIndex((one) => !isBefore(one)) : firstNot(order, isBefore);
  if (next < 0) return (order.at(-1)?.place ?? 0) + 0.5;
  const place = order[next]!.place;
  return entry === order[next]!.entry ? place : (place + (order[next - 1]?.place ?? place - 1)) / 2;
}

/** The place of the first one that does not fit, where all that fit stand first; −1 when all fit. */
function firstNot<T>(all: readonly T[], fits: (one: T) => boolean): number {
  const count = countLeading(all.length, (index) => fits(all[index]!));
  return count === all.length ? -1 : count;
}

/** In an order there is nothing to measure: the lines of the file are told. */
function ticksOfLines(order: readonly Placed[]): Axis["ticks"] {
  return ({ from, to }, count) => {
    const step = (to - from) / count;
    let last = -Infinity;
    return order.flatMap(({ place, line, isTold }) => {
      if (!isTold || place < from || place > to || place - last < step) return [];
      last = place;
      return [{ place, text: `line ${line}` }];
    });
  };
}
