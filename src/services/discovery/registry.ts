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
  createProgramEntry,
  type Context,
  type Invariant,
  type Members,
  type NodeDescription,
  type NodeId,
  type NodeNames,
  type Program,
} from "../../runtime/index.ts";
import { DEFAULT_TTL_US, registryOptions, registryProblems, type RegistryOptions } from "./options.ts";

interface RegistryState {
  options: RegistryOptions;
  readonly restartedUs?: number;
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

const registry: Program<RegistryState, Lookup | Answer, RegistryOptions> = {
  name: "registry",
  messages: { Lookup: { family: "other" }, Answer: { family: "other", reply: true } },
  timers: ["work", "propagate", ...RESOLVER_TIMERS],
  init,
  onRestart: (_durable, ctx, options) => ({ ...init(options, ctx), restartedUs: ctx.monotonicTime() }),
  onMessage(state, from, message, ctx) {
    if (message.kind === "Lookup") {
      onLookup(state, { from, lookup: message }, ctx);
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
    else release(state, key, onResolverTimer(state.entries[key]!.resolver, name, ctx), ctx);
  },
  network: {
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
    },
    measure: (state) => [
      state.arrived,
      state.served,
      state.rejected,
      fifoLength(state.queue),
      ...(["lookups", "failures", "stale"] as const).map((count) =>
        sum(state.entries.map(({ resolver }) => resolver.counts[count])),
      ),
    ],
    isSteady: () => true,
  },
  recovery: {
    feedback: ({ serviceTime }) =>
      serviceTime.kind === "constant" && serviceTime.us === 0 ? [] : ["repeated lookups at"],
    cooldowns: (state, nowUs) => [
      ...resolversOf(state).flatMap((resolver) => resolverCooldowns(resolver, nowUs)),
      ...(fifoLength(state.changes) === 0
        ? []
        : [{ name: "propagation delay", durationUs: state.options.propagationDelay! }]),
    ],
  },
  safety: { invariants: [lookupsAccounted] },
  display: {
    kind: "registry",
    describe,
    describeMessage: ({ name }) => name,
    assumptions: [
      "A registry receives every change to its records and their replicas, even while it is partitioned.",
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

function init(options: RegistryOptions, ctx: Context): RegistryState {
  return {
    options,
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

function publish(state: RegistryState, name: string, ctx: Context): void {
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
  if (state.options.discovery === undefined) answerFromRecords(state, query, ctx);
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
