import { PersistentMap } from "../../base/index.ts";
import {
  createDownstream,
  createTimeParts,
  TIME_PART,
  type Downstream,
  type TimeParts,
} from "../../rpc/index.ts";
import type { ClientRequest, Context, NodeId, Value, WrittenValue } from "../../runtime/index.ts";
import { createPlaces, type Places } from "../slab.ts";
import type { CacheOptions } from "./options.ts";
import type { Replacement } from "./policy.ts";
import { createReplacement } from "./replacement.ts";

export interface CacheState {
  options: CacheOptions;
  /** The keys of `entries`, and which of them goes next. */
  readonly keys: Replacement<string>;
  readonly entries: PersistentMap<string, Entry>;
  readonly downstream: readonly Downstream[];
  /** Requests that the cache spends its `work` on, and calls to the system behind. */
  readonly tasks: Places<Task>;
  /** By key: the tasks that fetch it and whose answer is as new as any; others may join the last one. */
  readonly fetches: Map<string, number[]>;
  /** With leases: a write has invalidated a fetch that could be reused, or an update has overlapped another write. */
  hasLeaseConflict: boolean;
  /** With `renews`: a read was served from an entry that would otherwise have expired or been refreshed. */
  hasRenewedHit: boolean;
  /** With `absent`: a read was served from an entry for a missing key that `ttl` would have expired. */
  hasLateAbsentHit: boolean;
  /** With leases, by key: writes under way. */
  readonly writing: Map<string, Writing>;
  /** Writes that were answered and that the store does not have yet. */
  readonly unwritten: PersistentMap<string, Unwritten>;
  /** The keys of `unwritten` whose flush has failed or outlasted a round, with the time since when, µs; the oldest first. */
  readonly overdue: Map<string, number>;
  /** When a fetch last succeeded, µs; undefined before the first one. */
  refreshedUs: number | undefined;
  hits: number;
  misses: number;
  joined: number;
  stale: number;
  evicted: number;
  rejectedFlushes: number;
  /** Reads that found an expired entry, by the option that set its lifetime. */
  readonly expired: { ttl: number; negativeTtl: number };
  /** Fetches that `refresh` started, by the same option. */
  readonly refreshed: { ttl: number; negativeTtl: number };
  voided: number;
  writes: number;
  readonly crashed: CrashLosses;
}

/** The keys that were in `unwritten` at a crash. */
export interface CrashLosses {
  /** At the last crash, those whose latest write had not been sent. */
  readonly unflushed: number;
  /** At all crashes, those whose latest write may have been sent, but had no successful response. */
  readonly unconfirmed: number;
}

/** Never changed once made. Times on the monotonic clock, µs; Infinity for never. */
export interface Entry {
  /** Undefined for a response that reached no system with state; see `ClientResponse.isStateless`. */
  readonly value: Value | undefined;
  readonly storedUs: number;
  /** Time to live, from when it was stored or last renewed; only where hits renew it. */
  readonly ttlUs?: number;
  readonly freshUntilUs: number;
  readonly refreshFromUs: number;
}

export interface Asker {
  readonly client: NodeId;
  readonly request: ClientRequest;
  readonly arrivedUs: number;
  /** When the cache finished its own `work` on the request. */
  readonly readyUs: number;
}

export type Task =
  | { readonly kind: "request"; readonly asker: Omit<Asker, "readyUs"> }
  | {
      readonly kind: "fetch";
      readonly key: string;
      /** None where the cache asks ahead of time. */
      readonly askers: Asker[];
      /** The key was written meanwhile. */
      isVoid: boolean;
    }
  | { readonly kind: "write"; readonly asker: Asker }
  | { readonly kind: "write-behind"; readonly key: string; readonly version: number };

export interface Writing {
  count: number;
  /** Two at once: which of them the store has carried out last is not known. */
  areSeveral: boolean;
}

export interface Unwritten extends WrittenValue {
  /** Number of the write. */
  readonly version: number;
  /** The version that is on its way to the store; undefined for none. */
  readonly sent?: number;
  /** The version of the last flush that ended. Sending it again is a retry. */
  readonly previous?: number;
}

/** Returns a latency breakdown that holds the cache's own service time for a request. */
export function ownTime({ arrivedUs, readyUs }: Asker): TimeParts {
  const time = createTimeParts();
  time[TIME_PART.service] = readyUs - arrivedUs;
  return time;
}

export function createCache(
  options: CacheOptions,
  ctx: Context,
  crashed: CrashLosses = { unflushed: 0, unconfirmed: 0 },
): CacheState {
  const { calls, policy, eviction, capacity } = options;
  return {
    options,
    keys: createReplacement(eviction, capacity),
    entries: new PersistentMap(),
    downstream: [createDownstream({ to: calls, index: 0, policy }, undefined, ctx)],
    tasks: createPlaces(),
    fetches: new Map(),
    writing: new Map(),
    unwritten: new PersistentMap(),
    overdue: new Map(),
    refreshedUs: undefined,
    hits: 0,
    misses: 0,
    joined: 0,
    hasLeaseConflict: false,
    hasRenewedHit: false,
    hasLateAbsentHit: false,
    stale: 0,
    evicted: 0,
    rejectedFlushes: 0,
    expired: { ttl: 0, negativeTtl: 0 },
    refreshed: { ttl: 0, negativeTtl: 0 },
    voided: 0,
    writes: 0,
    crashed,
  };
}

/** Returns the caller of the one system behind a cache. */
export function callerOf({ downstream }: CacheState): Downstream["caller"] {
  return downstream[0]!.caller;
}
