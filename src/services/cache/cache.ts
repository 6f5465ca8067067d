import { toPercent } from "../../base/index.ts";
import {
  callsInProgress,
  cooldownsOf,
  countdownsOf,
  onDownstreamDisconnect,
  onDownstreamResponse,
  onDownstreamTimer,
  outstandingOf,
  reactionsOf,
  RPC_TIMERS,
  saturationOf,
  spentReserveOf,
  untriggeredLayers,
  type DownstreamResult,
} from "../../rpc/index.ts";
import {
  CLIENT_MESSAGES,
  createProgramEntry,
  isProbe,
  type ClientReply,
  type ClientRequest,
  type Context,
  type NodeDescription,
  type Program,
} from "../../runtime/index.ts";
import { respond } from "../requests.ts";
import { slabInsert, slabRemove } from "../slab.ts";
import {
  callerOf,
  createCache,
  purge,
  type CacheState,
  type CrashLosses,
  type PendingRequest,
  type Task,
} from "./state.ts";
import { cacheMeasures, countCrashLosses, measureCache, measureDownCache } from "./measures.ts";
import { cacheMetrics } from "./metrics.ts";
import {
  cacheCalls,
  cacheOptions,
  cacheProblems,
  ineffectiveCacheOptions,
  type CacheOptions,
} from "./options.ts";
import { onFetched, onRead } from "./reads.ts";
import { onWrite, onWriteBehind, onWritten, onFlushResult } from "./writes.ts";

/**
 * A cache in front of a store, a service or another cache.
 *
 * With `writePolicy: invalidate` and `leases: false`, a fetch that overlaps a write can restore the old value. This is
 * the stale set race of the cache-aside pattern.
 */
export const cache: Program<CacheState, ClientRequest | ClientReply, CacheOptions> = {
  name: "cache",
  messages: CLIENT_MESSAGES,
  timers: ["work", "write-behind", ...RPC_TIMERS],
  init: createCache,
  onRestart: (_durable, ctx, options, saved) => createCache(options, ctx, saved as CrashLosses | undefined),
  onMessage(state, from, message, ctx) {
    if (message.kind === "Response") {
      onCallResult(state, onDownstreamResponse(state.downstream, from, message, ctx), ctx);
      return;
    }
    const { serviceTime } = state.options;
    const caller = { client: from, request: message, arrivedUs: ctx.monotonicTime() };
    if (serviceTime === undefined) onRequest(state, caller, ctx);
    else
      ctx.setTimer(
        "work",
        ctx.sampleUs(serviceTime),
        slabInsert<Task>(state.tasks, { kind: "request", caller }),
      );
  },
  onTimer(state, name, ctx, key) {
    if (name === "write-behind") onWriteBehind(state, ctx);
    else if (name !== "work") onCallResult(state, onDownstreamTimer(state.downstream, name, key, ctx), ctx);
    else onRequest(state, (slabRemove(state.tasks, key) as Extract<Task, { kind: "request" }>).caller, ctx);
  },
  network: {
    onDisconnect(state, peer, _reason, ctx) {
      for (const ended of onDownstreamDisconnect(state.downstream, peer, ctx))
        onCallResult(state, ended, ctx);
    },
  },
  timing: { workTimers: ["work"], ignoresWallClock: true },
  admin: {
    commands: ["purge"],
    onCommand(state) {
      if (state.entries.size === 0) return "the cache is empty";
      purge(state);
      return undefined;
    },
  },
  config: {
    reconfigurable: ["serviceTime"],
    onReconfigure(state, to) {
      state.options = { ...state.options, ...to };
    },
    untriggeredOptions({
      expired,
      refreshed,
      evicted,
      stale,
      joined,
      discardedFetches,
      hasLeaseConflict,
      hasRenewedHit,
      hasLateNegativeHit,
      downstream,
    }) {
      const { layers } = downstream[0]!.caller;
      const noExpiry = (option: "ttl" | "negativeTtl"): string | false =>
        expired[option] + refreshed[option] === 0 && "expired no entry that was read again";
      return {
        ttl: noExpiry("ttl"),
        negativeTtl: !hasLateNegativeHit && noExpiry("negativeTtl"),
        ttlJitter: noExpiry("ttl") && noExpiry("negativeTtl"),
        refreshAhead: refreshed.ttl + refreshed.negativeTtl === 0 && "no entry refreshed",
        slidingTtl: !hasRenewedHit && "no hit on an entry older than its TTL",
        capacity: evicted === 0 && "no eviction",
        eviction: evicted === 0 && "no eviction",
        staleWhileRevalidate: stale === 0 && "no stale response",
        singleFlight: joined === 0 && "no read joined a fetch",
        leases:
          joined + discardedFetches === 0 && !hasLeaseConflict && "no fetch shared and no value discarded",
        ...(layers && untriggeredLayers("policy", [layers])),
      };
    },
    ineffectiveOptions: ineffectiveCacheOptions,
  },
  forwarding: {
    cacheTtlUs: ({ ttl }) => ttl,
    isProxy: true,
    pendingWrites: ({ unwritten, tasks, downstream }) => [
      ...callsInProgress(downstream),
      ...Array.from(unwritten, ([key, { value, operationId }]) => ({ f: "write", key, value, operationId })),
      ...tasks.items.flatMap((task) => (task !== undefined && "caller" in task ? task.caller.request : [])),
    ],
    undelivered: ({ unwritten, overdue }) => ({
      count: unwritten.size,
      sinceUs: overdue.values().next().value ?? Infinity,
    }),
    defersWrites: ({ writePolicy }) => writePolicy === "write-behind",
    forwards: ["tenant", "priority"],
  },
  metrics: {
    saveAccounting: countCrashLosses,
    measures: cacheMeasures,
    measure: measureCache,
    measureDown: (saved) => measureDownCache(saved as CrashLosses),
  },
  recovery: {
    cooldowns: ({ downstream }, nowUs) => downstream.flatMap(({ caller }) => cooldownsOf(caller, nowUs)),
    storedData: ({ refreshedUs, options: { ttl = Infinity, staleWhileRevalidate } }) =>
      refreshedUs === undefined ? undefined : { refreshedUs, lifetimeUs: ttl + staleWhileRevalidate },
    isAdaptive: () => true,
    reactions: ({ downstream }) => downstream.flatMap(({ caller }) => reactionsOf(caller)),
    countdowns: ({ downstream }) => downstream.flatMap(({ caller }) => countdownsOf(caller)),
    spentReserve: ({ downstream }) => downstream.map(({ caller }) => spentReserveOf(caller)).find(Boolean),
    outstanding: ({ downstream }) => downstream.flatMap(({ caller }) => outstandingOf(caller)),
    saturation: ({ downstream }) => [saturationOf(downstream[0]!.caller)],
  },
  server: {
    disabledOperations: ({ writePolicy }) =>
      writePolicy === "write-behind"
        ? { operations: ["cas"], setting: "writePolicy: write-behind" }
        : undefined,
  },
  display: {
    kind: "cache",
    notes: ["buffered", "discard"],
    describe,
    assumptions: [
      "A cache is empty after a restart, and its unflushed writes are lost.",
      "An application and its cache are one node: a cache access takes only `serviceTime`.",
    ],
  },
};

const WARM_UP_HINT =
  'a cache starts empty; to fill it first, start "rate" with a ramp, as in [[0s, 10/s], [30s, 500/s]], and put the faults after it';

export const entry = createProgramEntry({
  program: cache,
  options: cacheOptions,
  problems: cacheProblems,
  calls: cacheCalls,
  metrics: cacheMetrics,
  isFlat: true,
  hintFor: (key) => (/^(warm|pre-?(warm|load|fill))/i.test(key) ? WARM_UP_HINT : undefined),
});

function onRequest(
  state: CacheState,
  { client, request, arrivedUs }: Omit<PendingRequest, "readyUs">,
  ctx: Context,
): void {
  const pending = { client, request, arrivedUs, readyUs: ctx.monotonicTime() };
  if (request.f === "read") onRead(state, pending, ctx);
  else if (isProbe(request)) respond(client, request, { outcome: "ok" }, ctx);
  else onWrite(state, pending, ctx);
}

function onCallResult(state: CacheState, result: DownstreamResult | undefined, ctx: Context): void {
  if (result === undefined) return;
  const { handle, call: ended } = result;
  const task = slabRemove(state.tasks, handle);
  if (task.kind === "fetch") onFetched(state, handle, task, ended, ctx);
  else if (task.kind === "write") onWritten(state, task.caller, ended, ctx);
  else if (task.kind === "write-behind") onFlushResult(state, task.key, task.version, ended, ctx);
}

function describe(state: CacheState): NodeDescription {
  const { entries, options, hits, misses, stale, joined, evicted, unwritten, discardedFetches } = state;
  const reads = hits + misses + stale;
  const ratio = reads === 0 ? "no reads yet" : `${toPercent((hits + stale) / reads, 1).toFixed(1)}% hits`;
  const extraRows = (
    [
      ["stale hits", stale],
      ["coalesced reads", joined],
      ["fetches invalidated by a write", discardedFetches],
      ["unflushed keys", unwritten.size],
    ] as const
  ).filter(([, count]) => count > 0);
  return {
    brief: ratio,
    rows: [
      ["entries", `${entries.size} of ${options.capacity}`],
      ["reads", `${reads}: ${ratio}`],
      ["origin fetches", String(callerOf(state).readsSent)],
      ["evictions", String(evicted)],
      ...extraRows.map(([label, count]) => [label, String(count)] as const),
    ],
  };
}
