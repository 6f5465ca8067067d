import { slabInsert, slabRemove, toPercent } from "../../base/index.ts";
import {
  addCancelable,
  callsInProgress,
  cancelCall,
  cooldownsOf,
  countdownsOf,
  dropCanceled,
  findCanceled,
  onCallTimer,
  onDisconnect,
  onResponse,
  outstandingOf,
  reactionsOf,
  removeCancelable,
  respond,
  RPC_TIMERS,
  saturationOf,
  spentReserveOf,
  takeResult,
  untriggeredDeadline,
  untriggeredLayers,
  type Incoming,
  changePolicy,
} from "../../rpc/index.ts";
import {
  CLIENT_MESSAGES,
  createProgramEntry,
  isProbe,
  type Cancel,
  type ClientReply,
  type ClientRequest,
  type Context,
  type NodeDescription,
  type Program,
} from "../../runtime/index.ts";
import {
  entryKeysOf,
  createCache,
  purge,
  warmUp,
  type CacheState,
  type CrashLosses,
  type Task,
} from "./state.ts";
import { cacheMeasures, countCrashLosses, measureCache, measureDownCache } from "./measures.ts";
import { cacheMetrics } from "./metrics.ts";
import {
  cacheCalls,
  cacheDemand,
  cacheOptions,
  cacheProblems,
  ineffectiveCacheOptions,
  type CacheOptions,
} from "./options.ts";
import { onFetched, onRead } from "./reads.ts";
import { onFlushResult, onWrite, onWriteBehind, onWritten, sendFlushes } from "./writes.ts";

/**
 * A cache in front of a store, a service or another cache.
 *
 * With `writePolicy: invalidate` and `leases: false`, a fetch that overlaps a write can restore the old value. This is
 * the stale set race of the cache-aside pattern.
 */
export const cache: Program<CacheState, ClientRequest | ClientReply | Cancel, CacheOptions> = {
  name: "cache",
  messages: { ...CLIENT_MESSAGES, Cancel: { family: "client" } },
  timers: ["work", "write-behind", "hold", ...RPC_TIMERS],
  init(options, ctx) {
    const state = createCache(options, ctx);
    warmUp(state, options, ctx);
    return state;
  },
  onRestart: (_durable, ctx, options, saved) => createCache(options, ctx, saved as CrashLosses | undefined),
  onMessage(state, from, message, ctx) {
    if (message.kind === "Response") onResponse({ rpc: state.rpc, ctx }, from, message);
    else if (message.kind === "Cancel") onCancel(state, message, ctx);
    else onArrival(state, { client: from, request: message, arrivedUs: ctx.monotonicTime() }, ctx);
    takeResults(state, ctx);
  },
  onTimer(state, name, ctx, key) {
    if (name === "write-behind") onWriteBehind(state, ctx);
    else if (name === "hold") sendFlushes(state, ctx);
    else if (name === "work") onWorkDone(state, key, ctx);
    else onCallTimer({ rpc: state.rpc, ctx }, name, key);
    takeResults(state, ctx);
  },
  network: {
    onDisconnect(state, peer, reason, ctx) {
      onDisconnect({ rpc: state.rpc, ctx }, peer, reason);
      takeResults(state, ctx);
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
    reconfigurable: ["serviceTime", "ttl", "negativeTtl", "policy"],
    sharedOptions: ["warm"],
    initialOptions: ["warm"],
    onReconfigure(state, to, ctx) {
      state.options = { ...state.options, ...to };
      if (!("policy" in to)) return;
      changePolicy({ rpc: state.rpc, ctx }, 0, state.options.policy!);
      takeResults(state, ctx);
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
      rpc,
    }) {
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
        inheritedDeadline: untriggeredDeadline(rpc.edges),
        ...untriggeredLayers("policy", [rpc.edges[0]!.layers]),
      };
    },
    ineffectiveOptions: ineffectiveCacheOptions,
  },
  forwarding: {
    cacheTtlUs: ({ ttl }) => ttl,
    isProxy: true,
    pendingWrites: ({ unwritten, tasks, rpc }) => [
      ...callsInProgress(rpc),
      ...Array.from(unwritten.values(), ({ write }) => write),
      ...tasks.items.flatMap((task) => (task !== undefined && "caller" in task ? task.caller.request : [])),
    ],
    undelivered: ({ unwritten, overdue }) => ({
      count: unwritten.size,
      sinceUs: overdue.values().next().value ?? Infinity,
    }),
    defersWrites: ({ writePolicy }) => writePolicy === "write-behind",
    forwards: ["tenant", "priority", "deadline", "cancellation", "session"],
    initialEntries: ({ warm, capacity }) => (warm ? capacity : 0),
    cachesWrites: ({ writePolicy }) =>
      writePolicy === "write-through" || writePolicy === "write-behind"
        ? `writePolicy: ${writePolicy}`
        : undefined,
  },
  erasure: {
    retainsUntilUs: (state, key) =>
      Math.max(
        ...entryKeysOf(state, key).map((own) => {
          const { value = null, freshUntilUs = 0 } = state.entries.get(own) ?? {};
          return value === null ? 0 : freshUntilUs + state.options.staleWhileRevalidate;
        }),
      ),
    isDurable: false,
  },
  metrics: {
    saveAccounting: countCrashLosses,
    measures: cacheMeasures,
    measure: measureCache,
    isSteady: ({ overdue }) => overdue.size === 0,
    measureDown: (saved) => measureDownCache(saved as CrashLosses),
  },
  recovery: {
    cooldowns: ({ rpc }, nowUs) => cooldownsOf(rpc.edges[0]!, nowUs),
    storedData: ({ refreshedUs, options: { ttl = Infinity, staleWhileRevalidate } }) =>
      refreshedUs === undefined ? undefined : { refreshedUs, lifetimeUs: ttl + staleWhileRevalidate },
    isAdaptive: () => true,
    reactions: ({ rpc }) => reactionsOf(rpc.edges[0]!),
    countdowns: ({ rpc }) => countdownsOf(rpc.edges[0]!),
    spentReserve: ({ rpc }) => spentReserveOf(rpc.edges[0]!),
    outstanding: ({ rpc }) => outstandingOf(rpc),
    saturation: ({ rpc }) => [saturationOf(rpc.edges[0]!)],
  },
  server: {
    cancels: true,
    honors: () => ["deadline"],
    disabledOperations: ({ writePolicy }) =>
      writePolicy === "write-behind"
        ? { operations: ["cas"], setting: "writePolicy: write-behind" }
        : undefined,
  },
  display: {
    kind: "cache",
    notes: ["buffered", "discard", "race"],
    describe,
    assumptions: [
      "A cache is empty after a restart, and its unflushed writes are lost.",
      "Shared fetches and background fetches ignore the deadlines and cancellations of requests.",
      "A hit ignores the request's session token.",
      "An application and its cache are one node: a cache access takes only `serviceTime`.",
    ],
  },
};

export const entry = createProgramEntry({
  program: cache,
  options: cacheOptions,
  problems: cacheProblems,
  calls: cacheCalls,
  demand: cacheDemand,
  metrics: cacheMetrics,
  isFlat: true,
  scaling: { reason: "its hit ratio and its concurrent misses depend on the request rate of each key" },
  link: (options, linked) => ({ ...options, linked }),
});

function onArrival(state: CacheState, caller: Incoming, ctx: Context): void {
  const { serviceTime } = state.options;
  if (serviceTime === undefined) {
    onRequest(state, caller, ctx);
    return;
  }
  const handle = slabInsert<Task>(state.tasks, { kind: "request", caller });
  addCancelable(state.cancelable, caller.request, handle);
  ctx.setTimer("work", ctx.sampleUs(serviceTime), handle);
}

function onWorkDone(state: CacheState, handle: number, ctx: Context): void {
  const { caller } = slabRemove(state.tasks, handle) as Extract<Task, { kind: "request" }>;
  removeCancelable(state.cancelable, caller.request);
  onRequest(state, caller, ctx);
}

function onCancel(state: CacheState, cancel: Cancel, ctx: Context): void {
  const handle = findCanceled(state.cancelable, cancel);
  if (handle === undefined) return;
  const task = state.tasks.items[handle] as Exclude<Task, { kind: "write-behind" }>;
  dropCanceled(state.cancelable, (task.kind === "fetch" ? task.callers[0]! : task.caller).request, ctx);
  if (task.kind !== "request") {
    cancelCall({ rpc: state.rpc, ctx }, task.slot!, handle);
    return;
  }
  slabRemove(state.tasks, handle);
  ctx.cancelTimer("work", handle);
}

function onRequest(state: CacheState, { client, request, arrivedUs }: Incoming, ctx: Context): void {
  const pending = { client, request, arrivedUs, readyUs: ctx.monotonicTime() };
  if (request.f === "read") onRead(state, pending, ctx);
  else if (isProbe(request)) respond(client, request, { outcome: "ok" }, ctx);
  else onWrite(state, pending, ctx);
}

function takeResults(state: CacheState, ctx: Context): void {
  for (let ended = takeResult(state.rpc); ended !== undefined; ended = takeResult(state.rpc)) {
    const { handle } = ended.call;
    const task = slabRemove(state.tasks, handle);
    if (task.kind === "fetch") onFetched(state, handle, task, ended, ctx);
    else if (task.kind === "write") onWritten(state, task.caller, ended, ctx);
    else if (task.kind === "write-behind") onFlushResult(state, task.key, task.version, ended, ctx);
  }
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
      ["origin fetches", String(state.rpc.edges[0]!.readsSent)],
      ["evictions", String(evicted)],
      ...extraRows.map(([label, count]) => [label, String(count)] as const),
    ],
  };
}
