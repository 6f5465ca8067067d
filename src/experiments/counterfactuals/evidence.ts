/** Decides whether a change alters the outcome of an incident, from pairs of runs with the same seed. */
import binomialCdf from "@stdlib/stats-base-dists-binomial-cdf";
import { sum } from "../../base/index.ts";
import {
  BAD_REQUESTS,
  BLOCKED_CLIENTS,
  DELAYED_REQUESTS,
  type Harm,
  type Impact,
} from "../../scenario/index.ts";

/** A harm changes if the smaller value is lower than the larger one by at least this fraction. */
export const MIN_EFFECT = 0.1;
/** The same for one outage or phase. It is higher, because these counts are smaller and there are more of them. */
const MIN_PART_EFFECT = 0.5;
/** The level of the one-sided sign test. It needs at least five pairs that differ. */
const SIGNIFICANCE = 0.05;
/** A gain of this fraction of the good requests shows that requests are served, however many failed before. */
const MIN_GAIN = 0.02;
/** A harm recurs from this fraction of its size, so that a normal failover is not taken for a failed one. */
const MIN_RECURRENCE = 0.25;

export type Direction = "lower" | "higher";

/** A run and its counterfactual. Either is undefined if it is invalid or incomplete. */
export type RunPair = readonly [before: Impact | undefined, after: Impact | undefined];

export function harmOf(impact: Impact | undefined, id: string): Harm | undefined {
  const matches = (harm: Harm): boolean => harm.id === id;
  return impact?.harms.find(matches) ?? impact?.parts.find(matches);
}

/** Returns the significant harms of a run. It has an incident if there are any. */
export function harmsOf({ harms }: Impact): Harm[] {
  return harms.filter(({ isSignificant }) => isSignificant);
}

/** Returns the significant harms of a counterfactual run that the incident lacks. A delay is no new harm after an outage. */
export function addedHarms(incident: Impact, other: Impact | undefined): Harm[] {
  const known = harmsOf(incident).map(({ id }) => id);
  return (other === undefined ? [] : harmsOf(other)).filter(
    ({ id }) => !known.includes(id) && !(id === DELAYED_REQUESTS && known.includes(BAD_REQUESTS)),
  );
}

/** Returns the significant parts of a run's significant harms. */
export function partsOf(impact: Impact): Harm[] {
  const ids = new Set(harmsOf(impact).map(({ id }) => (id === BLOCKED_CLIENTS ? BAD_REQUESTS : id)));
  return impact.parts.filter(({ isSignificant, partOf }) => isSignificant && ids.has(partOf!));
}

/** Returns whether a run with another seed has a harm of an incident, at a comparable size. */
export function recurs(incident: Impact | undefined, other: Impact | undefined, id: string): boolean {
  const harm = harmOf(other, id);
  return harm?.isSignificant === true && harm.value >= MIN_RECURRENCE * (harmOf(incident, id)?.value ?? 0);
}

/**
 * Returns how a harm changes over some pairs of runs in total, or undefined if it is unchanged, unknown or insignificant.
 *
 * @param changesLoad - Whether the change may alter the demand. If not, fewer bad requests count only together with more
 *   good ones. Otherwise, removing the timeout of closed-loop clients would look like a fix: they hang, and send nothing.
 *   Likewise, such clients send more requests if these fail sooner, so more bad ones count only with fewer good ones.
 */
export function directionOf(
  pairs: readonly RunPair[],
  id: string,
  changesLoad: boolean,
): Direction | undefined {
  const known = pairs
    .map((pair) => pair.map((run) => harmOf(run, id)))
    .filter((pair): pair is Harm[] => pair.every((harm) => harm !== undefined));
  if (!known.flat().some(({ isSignificant }) => isSignificant)) return undefined;
  const totals = (of: (harm: Harm) => number): number[] =>
    [0, 1].map((side) => sum(known.map((pair) => of(pair[side]!))));
  const [before = 0, after = 0] = totals(({ value }) => value);
  const { span, traffic, partOf, atUs } = known[0]![0]!;
  const minEffect = span === undefined ? MIN_EFFECT : MIN_PART_EFFECT;
  if (Math.abs(after - before) < minEffect * Math.max(before, after)) return undefined;
  // A request that is delayed instead of bad is no loss, and the reverse is no gain.
  if (
    id === DELAYED_REQUESTS &&
    directionOf(pairs, BAD_REQUESTS, true) === (after > before ? "lower" : "higher")
  )
    return undefined;
  const direction = after > before ? "higher" : "lower";
  if (traffic === undefined) {
    // A setting can move a harm to another phase. The peaks of a backlog do not add up, so they cannot show that.
    if (span === undefined || changesLoad || atUs !== undefined) return direction;
    const [from = 0, to = 0] = [0, 1].map((side) =>
      sum(pairs.map((pair) => harmOf(pair[side], partOf!)?.value ?? 0)),
    );
    return (to - from) / (after - before) >= 0.5 ? direction : undefined;
  }
  const { hasClosedLoop } = traffic;
  // More traffic during an outage makes more requests fail, but does not make the outage worse.
  const [sentBefore = 0, sentAfter = 0] = totals((harm) => harm.traffic!.started);
  if (!hasClosedLoop && sentBefore !== sentAfter) {
    const [from = 0, to = 0] = totals((harm) => harm.traffic!.downtimeUs);
    if ((direction === "lower" ? from - to : to - from) < minEffect * Math.max(from, to)) return undefined;
  }
  // A setting, such as a timeout, can move the completion of bad requests into a time span without adding any.
  const mayBeMoved = span !== undefined && !changesLoad;
  if (direction === "lower" ? changesLoad : !hasClosedLoop && !mayBeMoved) return direction;
  const [goodBefore = 0, goodAfter = 0] = totals((harm) => harm.traffic!.good);
  const change = direction === "lower" ? goodAfter - goodBefore : goodBefore - goodAfter;
  const needed = Math.min(Math.abs(before - after) / 2, MIN_GAIN * goodBefore);
  return change > 0 && change >= needed ? direction : undefined;
}

/** A change in one harm with the incident's seed, and its test with other seeds. */
export interface HarmEffect {
  readonly id: string;
  readonly direction: Direction;
  /** The number of other seeds that were run, and of those with which the harm changes in the same direction. */
  readonly seeds: number;
  readonly agreeing: number;
  /** The number of those seeds with which it changes in the opposite direction. */
  readonly opposing: number;
  /** The number of those seeds with which the harm recurs without the change. */
  readonly recurring: number;
  /** Whether the other seeds rule out chance. */
  readonly isConfirmed: boolean;
}

/**
 * Tests a change with a sign test. Any change to a scenario also reorders its random events, so a difference with one
 * seed may be chance.
 *
 * @param own - The runs with the incident's seed.
 * @param pairs - The runs with other seeds.
 * @returns Undefined if the harm does not change with the incident's seed.
 */
export function testEffect(
  own: RunPair,
  pairs: readonly RunPair[],
  id: string,
  changesLoad: boolean,
): HarmEffect | undefined {
  const direction = directionOf([own], id, changesLoad);
  if (direction === undefined) return undefined;
  const directions = pairs.flatMap((pair) => directionOf([pair], id, changesLoad) ?? []);
  const agreeing = directions.filter((one) => one === direction).length;
  const isConfirmed =
    agreeing > 0 &&
    1 - binomialCdf(agreeing - 1, directions.length, 0.5) <= SIGNIFICANCE &&
    directionOf(pairs, id, changesLoad) === direction;
  const recurring = pairs.filter(([before]) => recurs(own[0], before, id)).length;
  const opposing = directions.length - agreeing;
  return { id, direction, seeds: pairs.length, agreeing, opposing, recurring, isConfirmed };
}
