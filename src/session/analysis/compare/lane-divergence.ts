import type { TagInfo } from "../../api.ts";
import type { RunData } from "../run-data.ts";

/** The part of one run that has been computed so far. */
export interface LaneSide {
  readonly data: RunData;
  readonly tags: readonly TagInfo[];
  /** Time before which all events are known. Infinity once the run has finished. */
  readonly knownUs: number;
}

interface Lane {
  /** Last matching events in runs A and B. */
  a: number;
  b: number;
  fromUs: number;
}

/** Maximum number of events compared per call across all lanes, which takes a few milliseconds. */
const MAX_STEPS = 60_000;

/**
 * Finds when each node diverges between two runs: at its first event that differs in time, kind, peer, or message or
 * timer name. A node can remain identical long after the runs diverge, until the difference propagates to it.
 */
export class LaneDivergence {
  readonly #lanes: Lane[];

  /** @param shared - Length of the event prefix that is known to be identical in both runs. */
  constructor(nodes: number, shared: number) {
    this.#lanes = Array.from({ length: nodes }, () => ({ a: shared - 1, b: shared - 1, fromUs: Infinity }));
  }

  /** Divergence time per node, or Infinity if no difference has been found. */
  get fromUs(): number[] {
    return this.#lanes.map((lane) => lane.fromUs);
  }

  /** Compares new events of both runs. Returns false if it reached the step limit and must be called again. */
  extend(a: LaneSide, b: LaneSide): boolean {
    let steps = MAX_STEPS;
    this.#lanes.forEach((lane, node) => {
      while (steps > 0 && lane.fromUs === Infinity && compareNext(lane, node, a, b)) steps--;
    });
    return steps > 0;
  }
}

/** Compares the next pair of events and returns whether they match. */
function compareNext(lane: Lane, node: number, a: LaneSide, b: LaneSide): boolean {
  const left = a.data.lanes.next(node, lane.a);
  const right = b.data.lanes.next(node, lane.b);
  if (left >= 0 && right >= 0 && isSameEvent(a, left, b, right)) {
    lane.a = left;
    lane.b = right;
    return true;
  }
  const atUs = Math.min(timeOf(a, left), timeOf(b, right));
  // An event in only one run counts as a difference once the other run has passed its time.
  if (atUs < Infinity && isPast(a, left, atUs) && isPast(b, right, atUs)) lane.fromUs = atUs;
  return false;
}

function isPast(side: LaneSide, next: number, atUs: number): boolean {
  return next >= 0 || side.knownUs > atUs;
}

function timeOf({ data }: LaneSide, event: number): number {
  return event < 0 ? Infinity : data.columns.timeUs[event]!;
}

function isSameEvent(a: LaneSide, left: number, b: LaneSide, right: number): boolean {
  const [one, other] = [a.data.columns, b.data.columns];
  return (
    one.timeUs[left] === other.timeUs[right] &&
    one.kind[left] === other.kind[right] &&
    one.peer[left] === other.peer[right] &&
    a.tags[one.tag[left]!]?.name === b.tags[other.tag[right]!]?.name
  );
}
