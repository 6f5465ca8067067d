import type { Measure } from "../../runtime/index.ts";
import { callerOf, type CacheState, type CrashLosses } from "./state.ts";

type Measured = Omit<Measure, "of"> & { of(state: CacheState, nowUs: number): number };

const total = (says: string, of: Measured["of"]): Measured => ({ kind: "total", says, of });
const level = (says: string, of: Measured["of"]): Measured => ({ kind: "level", says, of });

/** The numbers of a cache over time. */
export const cacheMeasures = {
  hits: total("reads served from memory with a fresh value", ({ hits }) => hits),
  misses: total("reads that needed the system behind", ({ misses }) => misses),
  joined: total("of these, the ones that waited for another's fetch", ({ joined }) => joined),
  stale: total("reads answered with a value whose time was over", ({ stale }) => stale),
  fetched: total("reads sent to the system behind, repeated ones too", (state) => callerOf(state).readsSent),
  timely: total("successful responses that it was waiting for", (state) => callerOf(state).timely),
  late: total("successful responses that it no longer waited for", (state) => callerOf(state).late),
  evicted: total("entries that made room for others", ({ evicted }) => evicted),
  writes: total("requests that change something", ({ writes }) => writes),
  entries: { ...level("entries", ({ entries }) => entries.size), role: "warmth" },
  room: level("entries that it has room for", ({ options }) => options.entries),
  unwritten: level(
    "keys whose acknowledged value the store does not have yet",
    ({ unwritten }) => unwritten.size,
  ),
  unflushed: {
    ...total(
      "keys whose latest write was lost in a crash before its flush",
      ({ crashed }) => crashed.unflushed,
    ),
    fate: "unflushed",
  },
  "unconfirmed flushes": {
    ...level("keys whose flush had not succeeded at a crash", ({ crashed }) => crashed.unconfirmed),
    fate: "unconfirmed",
  },
  "rejected flushes": {
    ...total("flushes that ended with an error", ({ rejectedFlushes }) => rejectedFlushes),
    role: "dropped",
  },
  overdue: {
    ...level("keys whose flush has failed or outlasted a round", ({ overdue }) => overdue.size),
    role: "backlog",
  },
  "overdue age": {
    ...level(
      "time for which the oldest of these has been overdue, in µs",
      ({ overdue }, nowUs) => nowUs - (overdue.values().next().value ?? nowUs),
    ),
    role: "lag",
  },
} satisfies Readonly<Record<string, Measured>>;

const all: readonly Measured[] = Object.values(cacheMeasures);

export function measureCache(state: CacheState, nowUs: number): readonly number[] {
  return all.map(({ of }) => of(state, nowUs));
}

export function countCrashLosses({ unwritten, overdue, crashed }: CacheState): CrashLosses {
  const unconfirmed = Array.from(unwritten).filter(([key, { version, sent }]) =>
    sent === undefined ? overdue.has(key) : sent === version,
  ).length;
  return { unflushed: unwritten.size - unconfirmed, unconfirmed: crashed.unconfirmed + unconfirmed };
}

export function measureDownCache({ unflushed, unconfirmed }: CrashLosses): readonly number[] {
  const values: Partial<Record<string, number>> = { unflushed, "unconfirmed flushes": unconfirmed };
  return Object.keys(cacheMeasures).map((name) => values[name] ?? 0);
}
