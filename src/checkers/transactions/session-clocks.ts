import { countLeading } from "../../base/index.ts";
import { visitTimeOrder } from "./dependencies.ts";
import type { Inference } from "./inference.ts";

/**
 * The maximum total number of vector clock entries. For larger histories, visibility is computed by a graph walk per
 * transaction instead.
 */
const MAX_CLOCK_CELLS = 1 << 24;

/**
 * Vector clocks that record how many transactions of each session are visible to each transaction, through reads and
 * session order. Only the last visible writer of a key in each session matters, because the earlier ones precede it.
 */
export interface SessionClocks {
  /** Returns the last visible writer in each session for each key that a transaction reads. */
  readonly latestSeen: (reader: number) => readonly number[];
  readonly steps: number;
}

/**
 * Computes the clocks, or returns undefined if there are too many sessions. Reads-from and session order must be
 * acyclic.
 */
export function createSessionClocks(inference: Inference): SessionClocks | undefined {
  const { sessionOf, positionOf, sessions, before } = findSessions(inference);
  const count = inference.transactions.length;
  if (count * sessions > MAX_CLOCK_CELLS) return undefined;
  const clocks = new Int32Array(count * sessions);
  for (const [one, earlier] of inCausalOrder(inference, before)) {
    for (const seen of earlier) {
      for (let session = 0; session < sessions; session++) {
        const cell = one * sessions + session;
        clocks[cell] = Math.max(clocks[cell]!, clocks[seen * sessions + session]!);
      }
      const cell = one * sessions + sessionOf[seen]!;
      clocks[cell] = Math.max(clocks[cell]!, positionOf[seen]! + 1);
    }
  }
  const writers = findWriters(inference, sessionOf);
  const latestSeen = (reader: number): readonly number[] => {
    const found = new Set<number>();
    for (const { key } of inference.reads[reader]!) {
      for (const [session, members] of writers[key]!) {
        const last = lastBelow(members, positionOf, clocks[reader * sessions + session]!);
        if (last !== undefined) found.add(last);
      }
    }
    return [...found];
  };
  return { latestSeen, steps: clocks.length };
}

/**
 * Groups transactions into sessions. A session consists of a process's completed transactions, in order. Each
 * indeterminate transaction is a session of its own.
 */
function findSessions({ transactions }: Inference): {
  readonly sessionOf: Int32Array;
  readonly positionOf: Int32Array;
  readonly before: Int32Array;
  readonly sessions: number;
} {
  const before = new Int32Array(transactions.length).fill(-1);
  visitTimeOrder(transactions, "sessions", (earlier, later) => {
    before[later] = earlier;
  });
  const sessionOf = new Int32Array(transactions.length);
  const positionOf = new Int32Array(transactions.length);
  let sessions = 0;
  for (const [index, { type }] of transactions.entries()) {
    const earlier = type === "ok" ? before[index]! : -1;
    sessionOf[index] = earlier < 0 ? sessions++ : sessionOf[earlier]!;
    positionOf[index] = earlier < 0 ? 0 : positionOf[earlier]! + 1;
  }
  return { sessionOf, positionOf, before, sessions };
}

/**
 * Yields the transactions in causal order, each with its direct predecessors: the transactions that it read from and
 * the previous one in its session.
 */
function* inCausalOrder(
  { reads }: Inference,
  before: Int32Array,
): Generator<readonly [one: number, earlier: readonly number[]]> {
  const earlier = reads.map((versions, one) =>
    [...versions.map(({ writer }) => writer), before[one]!].filter((other) => other >= 0 && other !== one),
  );
  const later = reads.map((): number[] => []);
  for (const [one, members] of earlier.entries()) for (const other of members) later[other]!.push(one);
  const waiting = Int32Array.from(earlier, (some) => some.length);
  const ready = [...waiting.keys()].filter((one) => waiting[one] === 0);
  for (const one of ready) {
    yield [one, earlier[one]!];
    for (const next of later[one]!) if (--waiting[next]! === 0) ready.push(next);
  }
}

/** Returns the writers of each key, grouped by session and in session order. */
function findWriters(
  { keys, writes }: Inference,
  sessionOf: Int32Array,
): readonly ReadonlyMap<number, readonly number[]>[] {
  const writers = keys.map(() => new Map<number, number[]>());
  for (const [writer, versions] of writes.entries()) {
    for (const { key } of versions) {
      const known = writers[key]!.get(sessionOf[writer]!);
      if (known === undefined) writers[key]!.set(sessionOf[writer]!, [writer]);
      else known.push(writer);
    }
  }
  return writers;
}

/** Returns the last transaction whose session position is below `limit`. Positions must be ascending. */
function lastBelow(members: readonly number[], positionOf: Int32Array, limit: number): number | undefined {
  return members[countLeading(members.length, (index) => positionOf[members[index]!]! < limit) - 1];
}
