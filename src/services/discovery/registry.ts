/** A service registry that answers lookups as a DNS server does: from its own records, or from a cache of another registry. */
import {
  createFifo,
  createSlab,
  dequeue,
  enqueue,
  fifoLength,
  slabInsert,
  slabRemove,
  slabSize,
  sum,
  type Fifo,
  type Slab,
} from "../../base/index.ts";
import {
  acceptAnswer,
  createResolver,
  createRpcClient,
  cooldownsOf,
  DEFAULT_POLICY,
  describeBackgroundCall,
  edgeTo,
  onCallTimer,
  onDisconnect,
  onResponse,
  RPC_TIMERS,
  takeResult,
  untriggeredLayers,
  type RpcClient,
  describeNodes,
  describeResolver,
  isNegative,
  LOOKUP_MEASURES,
  onResolverTimer,
  resolve,
  resolverCooldowns,
  RESOLVER_TIMERS,
  toResolverOptions,
  untriggeredDiscovery,
  type Answer,
  type Lookup,
  type Resolution,
  type Resolver,
} from "../../rpc/index.ts";
import {
  CLIENT_MESSAGES,
  createProgramEntry,
  splitTarget,
  type ClientReply,
  type Context,
  type Invariant,
  type Members,
  type NodeDescription,
  type NodeId,
  type NodeNames,
  type Program,
} from "../../runtime/index.ts";
import {
  checkLease,
  createServingLease,
  LEASE_NOTES,
  LEASE_TIMERS,
  onLeaseTimer,
  onRenewalEnded,
  servingLeaseCooldowns,
  untriggeredLease,
  type ServingLease,
} from "../serving-lease.ts";
import { DEFAULT_TTL_US, registryOptions, registryProblems, type RegistryOptions } from "./options.ts";

interface RegistryState {
  options: RegistryOptions;
  readonly restartedUs: number | undefined;
  readonly lease: ServingLease | undefined;
  /** Has one edge if the registry has a `lease`, and none otherwise. */
  readonly rpc: RpcClient;
  /** The names that have changed while the replica had no lease. */
  readonly missed: Set<string>;
  /** Whether the replica has read its records. After a restart, that requires the lease. */
  hasRecords: boolean;
  /** The current answer for each name in `records`. */
  readonly answers: Map<string, Members>;
  /** The changes that wait for the `propagationDelay`, oldest first. */
  readonly changes: Fifo<{ readonly name: string; readonly members: Members }>;
  /** The number of changes so far. It is the key of the latest change's timer. */
  changeCount: number;
  /** With `discovery`, the cache entry of each name, at the index `Resolver.key`. */
  readonly entries: CacheEntry[];
  readonly entryIndexes: Map<string, number>;
  readonly queue: Fifo<Query>;
  readonly active: Slab<Query>;
  arrived: number;
  served: number;
  rejected: number;
  /** The number of queries in `CacheEntry.waiting`. */
  forwarded: number;
  hadNegativeAnswer: boolean;
  /** Whether two lookups have ever needed a slot at the same time. */
  hadOverlap: boolean;
}

interface Query {
  readonly from: NodeId;
  readonly lookup: Lookup;
}

interface CacheEntry {
  readonly resolver: Resolver;
  readonly waiting: Query[];
}

/** The TTL with which a cache passes on an expired answer (RFC 8767, section 4). */
const STALE_TTL_US = 30_000_000;

const lookupsAccounted: Invariant<RegistryState> = {
  name: "lookups-accounted",
  description: "Every lookup that has arrived at a registry is answered, dropped or still in progress.",
  source: "Conservation of requests",
  isSelfCheck: true,
  ghost: () => null,
  check(_ghost, state) {
    const known = state.served + state.rejected + inFlight(state);
    return known === state.arrived
      ? undefined
      : `${state.arrived} lookups arrived, but ${known} are accounted for`;
  },
};

const registry: Program<RegistryState, Lookup | Answer | ClientReply, RegistryOptions> = {
  name: "registry",
  messages: {
    Lookup: { family: "other" },
    Answer: { family: "other", reply: true },
    Request: CLIENT_MESSAGES["Request"]!,
    Cancel: { family: "client" },
  },
  timers: ["work", "propagate", ...RESOLVER_TIMERS, ...LEASE_TIMERS, ...RPC_TIMERS],
  init: (options, ctx) => init(options, false, ctx),
  onRestart: (_durable, ctx, options) => init(options, true, ctx),
  onMessage(state, from, message, ctx) {
    if (message.kind === "Lookup") {
      onLookup(state, { from, lookup: message }, ctx);
      return;
    }
    if (message.kind === "Response") {
      onResponse({ rpc: state.rpc, ctx }, from, message);
      settleRenewal(state, ctx);
      return;
    }
    const index = state.entryIndexes.get(message.name);
    // If the lookup was sent before a restart, its cache entry may no longer exist.
    if (index !== undefined)
      release(state, index, acceptAnswer(state.entries[index]!.resolver, message, ctx), ctx);
  },
  onTimer(state, name, ctx, key) {
    if (name === "work") onWorkDone(state, key, ctx);
    else if (name === "propagate") onPropagated(state);
    else if (RESOLVER_TIMERS.includes(name))
      release(state, key, onResolverTimer(state.entries[key]!.resolver, name, ctx), ctx);
    else if (LEASE_TIMERS.includes(name)) onLeaseTimer({ state, rpc: state.rpc, ctx }, name, 0);
    else onCallTimer({ rpc: state.rpc, ctx }, name, key);
    settleRenewal(state, ctx);
  },
  network: {
    onDisconnect(state, peer, reason, ctx) {
      onDisconnect({ rpc: state.rpc, ctx }, peer, reason);
      settleRenewal(state, ctx);
    },
    onMembership(state, system, ctx) {
      for (const [name, record] of Object.entries(state.options.records ?? {}))
        if (record === system) publish(state, name, ctx);
    },
  },
  timing: { workTimers: ["work"], ignoresWallClock: true },
  config: {
    reconfigurable: ["records", "ttl", "negativeTtl", "serviceTime"],
    defaults: { ttl: DEFAULT_TTL_US },
    sharedOptions: ["records", "discovery"],
    onReconfigure(state, to, ctx) {
      const before = state.options.records;
      state.options = { ...state.options, ...to };
      for (const [name, record] of Object.entries(state.options.records ?? {}))
        // A restart repeats all earlier changes, which must not propagate again.
        if (state.restartedUs === ctx.monotonicTime())
          state.answers.set(name, membersOf(state.options, name, ctx));
        else if (JSON.stringify(record) !== JSON.stringify(before![name])) publish(state, name, ctx);
    },
    untriggeredOptions: (state) => ({
      concurrency: !state.hadOverlap && "no two lookups overlapped",
      negativeTtl: !state.hadNegativeAnswer && "no answer was empty",
      propagationDelay: state.changeCount === 0 && "no answer changed",
      queueSize: state.rejected === 0 && "no lookup was dropped",
      ...untriggeredDiscovery(resolversOf(state)),
      ...untriggeredLease(state),
      ...(state.lease && untriggeredLayers("lease.policy", [state.rpc.edges[0]!.layers])),
      withoutLease: state.lease?.expirations === 0 && "the lease never expired",
    }),
  },
  metrics: {
    measures: {
      arrived: { kind: "counter", description: "lookups that arrived" },
      served: { kind: "counter", description: "lookups answered", role: "completed" },
      rejected: {
        kind: "counter",
        description: "lookups dropped because the queue was full",
        role: "dropped",
      },
      "queue-length": { kind: "gauge", description: "lookups waiting for a slot", role: "backlog" },
      ...LOOKUP_MEASURES,
      "lease-expirations": { kind: "counter", description: "times that the `lease` expired" },
      "lease-rejections": { kind: "counter", description: "lookups failed for lack of the `lease`" },
    },
    measure: (state) => [
      state.arrived,
      state.served,
      state.rejected,
      fifoLength(state.queue),
      ...(["lookups", "failures", "stale"] as const).map((count) =>
        sum(state.entries.map(({ resolver }) => resolver.counts[count])),
      ),
      state.lease?.expirations ?? 0,
      state.lease?.rejections ?? 0,
    ],
    isSteady: () => true,
  },
  recovery: {
    feedback: ({ serviceTime }) =>
      serviceTime.kind === "constant" && serviceTime.us === 0 ? [] : ["repeated lookups at"],
    cooldowns: (state, nowUs) => [
      ...resolversOf(state).flatMap((resolver) => resolverCooldowns(resolver, nowUs)),
      ...state.rpc.edges.flatMap((edge) => cooldownsOf(edge, nowUs)),
      ...servingLeaseCooldowns(state),
      // Cached answers and frozen records hide the loss of the lease from callers.
      ...(state.lease?.isHeld === false
        ? [{ name: "lost lease", durationUs: state.options.ttl ?? DEFAULT_TTL_US, isLatent: true as const }]
        : []),
      ...(fifoLength(state.changes) === 0
        ? []
        : [{ name: "propagation delay", durationUs: state.options.propagationDelay! }]),
    ],
  },
  safety: { invariants: [lookupsAccounted] },
  display: {
    kind: "registry",
    describe,
    describeMessage: (message) => ("name" in message ? message.name : "lease renewal"),
    notes: LEASE_NOTES,
    keyEvents: LEASE_NOTES,
    assumptions: [
      "A registry that has no `lease` option, or holds its lease, receives every change to its records and their replicas, even while it is partitioned.",
      "A registry that restarts has the current records, and an empty cache.",
      "A new replica gets the address of a deleted one only after all reserved nodes of its version and zone have been used.",
      "Lookups are datagrams: a caller detects a lost or dropped lookup only when it times out.",
    ],
  },
};

export const entry = createProgramEntry({
  program: registry,
  options: registryOptions,
  problems: registryProblems,
  isFlat: true,
  discovery: ({ discovery }) => discovery,
  records: ({ records }) => records,
  calls: ({ lease }) => (lease === undefined ? [] : [describeBackgroundCall(lease, ["lease"])]),
  link: (options, linked) => (options.lease === undefined ? options : { ...options, linked }),
  scaling: { reason: "the rate of lookups depends on the number of callers" },
  metrics: [
    {
      name: "lookups",
      kind: "counter",
      measure: "lookups",
      description:
        "Lookups that clients, services and caching registries sent to a registry, including retries.",
    },
    {
      name: "lookups-failed",
      kind: "counter",
      measure: "lookups-failed",
      description: "Lookups in a registry for which every attempt timed out or failed.",
    },
    {
      name: "stale-answers",
      kind: "counter",
      measure: "stale-answers",
      description:
        "Attempts and lookups that used an expired answer of a registry, because of `serveStale`. An outdated answer within its TTL does not count.",
    },
  ],
});

function init(options: RegistryOptions, isRestart: boolean, ctx: Context): RegistryState {
  const { lease } = options;
  const edges =
    lease === undefined ? [] : [edgeTo(splitTarget(lease.call).system, lease.policy ?? DEFAULT_POLICY, ctx)];
  return {
    options,
    restartedUs: isRestart ? ctx.monotonicTime() : undefined,
    lease: lease && createServingLease(lease, isRestart, ctx),
    rpc: createRpcClient(edges, ctx),
    missed: new Set(),
    hasRecords: !isRestart,
    answers: new Map(Object.keys(options.records ?? {}).map((name) => [name, membersOf(options, name, ctx)])),
    changes: createFifo(),
    changeCount: 0,
    entries: [],
    entryIndexes: new Map(),
    queue: createFifo(),
    active: createSlab(),
    arrived: 0,
    served: 0,
    rejected: 0,
    forwarded: 0,
    hadNegativeAnswer: false,
    hadOverlap: false,
  };
}

/** Returns the nodes to which a name currently resolves. Only replica sets track which nodes are ready. */
function membersOf({ records }: RegistryOptions, name: string, ctx: Context): Members {
  const record = records![name]!;
  if (typeof record === "string") return ctx.membersOf(record) ?? { nodes: ctx.resolve(record), unready: [] };
  const listed = new Set(record);
  return { nodes: ctx.resolve(name).filter((node) => listed.has(ctx.nameOf(node))), unready: [] };
}

function lacksLease({ lease }: RegistryState, ctx: Context): boolean {
  return lease !== undefined && !checkLease(lease, ctx);
}

/** Handles the end of a renewal. A replica that has its lease again catches up on the changes that it missed. */
function settleRenewal(state: RegistryState, ctx: Context): void {
  const { rpc, missed, answers, options } = state;
  const result = takeResult(rpc);
  if (result === undefined) return;
  onRenewalEnded({ state, rpc, ctx }, result);
  if (lacksLease(state, ctx)) return;
  for (const name of missed)
    if (state.hasRecords) publish(state, name, ctx);
    else answers.set(name, membersOf(options, name, ctx));
  missed.clear();
  state.hasRecords = true;
}

function publish(state: RegistryState, name: string, ctx: Context): void {
  if (lacksLease(state, ctx)) {
    state.missed.add(name);
    return;
  }
  const { propagationDelay = 0 } = state.options;
  enqueue(state.changes, { name, members: membersOf(state.options, name, ctx) });
  state.changeCount++;
  if (propagationDelay === 0) onPropagated(state);
  else ctx.setTimer("propagate", propagationDelay, state.changeCount);
}

function onPropagated({ changes, answers }: RegistryState): void {
  const { name, members } = dequeue(changes)!;
  answers.set(name, members);
}

function onLookup(state: RegistryState, query: Query, ctx: Context): void {
  const { concurrency, queueSize = Infinity } = state.options;
  state.arrived++;
  state.hadOverlap ||= slabSize(state.active) > 0;
  if (slabSize(state.active) < concurrency) startWork(state, query, ctx);
  else if (fifoLength(state.queue) < queueSize) enqueue(state.queue, query);
  else state.rejected++;
}

function startWork({ active, options }: RegistryState, query: Query, ctx: Context): void {
  ctx.setTimer("work", ctx.sampleUs(options.serviceTime), slabInsert(active, query));
}

function onWorkDone(state: RegistryState, slot: number, ctx: Context): void {
  const query = state.active.items[slot]!;
  slabRemove(state.active, slot);
  if (lacksLease(state, ctx) && !(state.options.withoutLease === "freeze" && state.hasRecords)) {
    state.lease!.rejections++;
    answer(state, query, undefined, 0, ctx);
  } else if (state.options.discovery === undefined) answerFromRecords(state, query, ctx);
  else {
    const { resolver, waiting } = cacheEntryOf(state, query.lookup.name, ctx);
    if (resolve(resolver, ctx)) {
      answerFromCache(state, query, resolver, ctx.monotonicTime() >= resolver.expiresUs, ctx);
    } else {
      waiting.push(query);
      state.forwarded++;
    }
  }
  const next = dequeue(state.queue);
  if (next !== undefined) startWork(state, next, ctx);
}

function answerFromRecords(state: RegistryState, query: Query, ctx: Context): void {
  const { ttl = DEFAULT_TTL_US, negativeTtl = ttl } = state.options;
  const members = state.answers.get(query.lookup.name)!;
  state.hadNegativeAnswer ||= isNegative(members);
  answer(state, query, members, isNegative(members) ? negativeTtl : ttl, ctx);
}

function cacheEntryOf(
  { entries, entryIndexes, options }: RegistryState,
  name: string,
  ctx: Context,
): CacheEntry {
  if (!entryIndexes.has(name)) {
    const resolver = createResolver(
      toResolverOptions(options.discovery!),
      name,
      entries.length,
      ctx.index,
      ctx,
    );
    entryIndexes.set(name, entries.length);
    entries.push({ resolver, waiting: [] });
  }
  return entries[entryIndexes.get(name)!]!;
}

function answerFromCache(
  state: RegistryState,
  query: Query,
  resolver: Resolver,
  isStale: boolean,
  ctx: Context,
): void {
  const ttlUs = state.options.resetTtl === true ? resolver.ttlUs : resolver.expiresUs - ctx.monotonicTime();
  answer(state, query, resolver.members, isStale ? STALE_TTL_US : ttlUs, ctx);
}

/** Answers the queries that wait for a cache entry. */
function release(
  state: RegistryState,
  index: number,
  resolution: Resolution | undefined,
  ctx: Context,
): void {
  if (resolution === undefined) return;
  const { resolver, waiting } = state.entries[index]!;
  state.forwarded -= waiting.length;
  if (resolution === "stale") resolver.counts.stale += waiting.length;
  for (const query of waiting.splice(0)) {
    if (resolution === "failed") answer(state, query, undefined, 0, ctx);
    else answerFromCache(state, query, resolver, resolution === "stale", ctx);
  }
}

function answer(
  state: RegistryState,
  { from, lookup: { name, id } }: Query,
  members: Members | undefined,
  ttlUs: number,
  ctx: Context,
): void {
  state.served++;
  ctx.send<Answer>(from, { kind: "Answer", name, id, members, ttlUs });
}

function resolversOf({ entries }: RegistryState): Resolver[] {
  return entries.map(({ resolver }) => resolver);
}

function inFlight({ queue, active, forwarded }: RegistryState): number {
  return fifoLength(queue) + slabSize(active) + forwarded;
}

const MAX_DESCRIBED_NAMES = 8;

function describe(state: RegistryState, names: NodeNames, nowUs: number): NodeDescription {
  const queued = fifoLength(state.queue);
  return {
    ...(state.lease?.isHeld === false && { obstacles: ["no lease"] }),
    brief: queued > 0 ? `${queued} queued` : `${state.served} answered`,
    rows: [
      ...Array.from(state.answers)
        .slice(0, MAX_DESCRIBED_NAMES)
        .map(([name, { nodes }]) => [`address of ${name}`, describeNodes(nodes, names)] as const),
      ...state.entries
        .slice(0, MAX_DESCRIBED_NAMES)
        .map(({ resolver }) => describeResolver(resolver, names, nowUs)),
      ["queued", String(queued)],
      ["answered", String(state.served)],
      ["dropped", String(state.rejected)],
    ],
  };
}
