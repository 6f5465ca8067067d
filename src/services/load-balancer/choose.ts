import type { Incoming } from "../../rpc/index.ts";
import { countLeading, hashText } from "../../base/index.ts";
import type { Context } from "../../runtime/index.ts";
import type { BalancerOptions } from "./options.ts";
import type { Server, Servers } from "./servers.ts";
import type { BalancerState } from "./state.ts";

/** A backend index, `none` if no backend is in rotation, or `full` if all are at their connection limit. */
type Choice = number | "none" | "full";

/**
 * The inputs to a backend's slow-start weight. Passed as data, because allocating a closure on every request is
 * expensive.
 */
interface SlowStartContext {
  /** The time until a backend reaches its full weight, in microseconds. 0 disables slow start. */
  readonly slowStart: number;
  readonly nowUs: number;
}

/**
 * Selects the backend for a request with the given key. Hash algorithms may return a backend that is at its connection
 * limit.
 */
export function choose(
  servers: Servers,
  { algorithm, slowStart, connections, choiceCount = 2, withReplacement }: BalancerOptions,
  key: string,
  ctx: Context,
): Choice {
  const { all } = servers;
  let { alive } = servers;
  if (alive.length === 0) return "none";
  if (algorithm === "hash") return alive[hashText(key) % alive.length]!;
  if (algorithm === "consistent-hash") return lookupRing(servers, hashText(key));
  if (connections !== undefined) {
    alive = withFreeConnection(servers, connections.max);
    if (alive.length === 0) return "full";
  }
  // Weights matter only if they differ, either as configured or because of slow start.
  const nowUs = slowStart === 0 ? 0 : ctx.monotonicTime();
  const weightsAreEqual =
    servers.hasEqualWeights &&
    (slowStart === 0 || alive.every((backend) => isWarm(all[backend]!, slowStart, nowUs)));
  if (algorithm === "least-connections" && weightsAreEqual) return leastConnections(servers, alive);
  const ramp: SlowStartContext = { slowStart, nowUs };
  if (algorithm === "least-connections") return weightedRoundRobin(all, leastLoaded(all, alive, ramp), ramp);
  if (algorithm === "round-robin")
    return weightsAreEqual ? roundRobin(servers, alive) : weightedRoundRobin(all, alive, ramp);
  let chosen = weightsAreEqual ? draw(alive, NONE, ctx) : drawWeighted(all, alive, NONE, ramp, ctx);
  if (algorithm === "random" || alive.length === 1) return chosen;
  // Power of two choices. The backend sampled first wins a tie, so idle backends get requests in proportion to their
  // weights.
  const drawn = withReplacement ? [] : [chosen];
  for (
    let remaining = (withReplacement ? choiceCount : Math.min(choiceCount, alive.length)) - 1;
    remaining > 0;
    remaining--
  ) {
    const other = weightsAreEqual ? draw(alive, drawn, ctx) : drawWeighted(all, alive, drawn, ramp, ctx);
    if (!withReplacement) drawn.splice(lowerBound(drawn, other), 0, other);
    if (loadOf(all[other]!, ramp) < loadOf(all[chosen]!, ramp)) chosen = other;
  }
  return chosen;
}

const NONE: readonly number[] = [];

function withFreeConnection({ all, alive }: Servers, maxConnections: number): number[] {
  return alive.filter((backend) => all[backend]!.inFlight < maxConnections);
}

/** Returns the requests in flight per unit of weight. All idle backends tie at 0. */
function loadOf(server: Server, ramp: SlowStartContext): number {
  return server.inFlight / effectiveWeight(server, ramp);
}

/**
 * Returns the backends that tie for the lowest load. As in nginx's `least_conn`, weighted round robin breaks the tie.
 */
function leastLoaded(all: Servers["all"], alive: readonly number[], ramp: SlowStartContext): number[] {
  const minLoad = alive.reduce((min, backend) => Math.min(min, loadOf(all[backend]!, ramp)), Infinity);
  return alive.filter((backend) => loadOf(all[backend]!, ramp) === minLoad);
}

function roundRobin(servers: Servers, alive: readonly number[]): number {
  const chosen = alive[lowerBound(alive, servers.turn)] ?? alive[0]!;
  servers.turn = chosen + 1;
  return chosen;
}

/**
 * Returns the position of the first element of a sorted array that is at least `first`, or the array's length if there
 * is none.
 */
function lowerBound(backends: readonly number[], first: number): number {
  // Fast path: while all backends are in rotation, the array is [0, 1, 2, ...], so each value equals its position.
  if (backends[first] === first) return first;
  return countLeading(backends.length, (index) => backends[index]! < first);
}

/**
 * Selects a backend by smooth weighted round robin. In each round, every backend gains its weight in credit, and the
 * one with the most credit is chosen and pays the total weight. With weights 5, 1 and 1, the first backend is therefore
 * not chosen five times in a row.
 */
function weightedRoundRobin(all: Servers["all"], alive: readonly number[], ramp: SlowStartContext): number {
  let sum = 0;
  let chosen = alive[0]!;
  for (const backend of alive) {
    const weight = effectiveWeight(all[backend]!, ramp);
    sum += weight;
    all[backend]!.credit += weight;
    if (all[backend]!.credit > all[chosen]!.credit) chosen = backend;
  }
  all[chosen]!.credit -= sum;
  return chosen;
}

/** Returns the backend with the fewest requests in flight, breaking ties by round robin. */
function leastConnections(servers: Servers, alive: readonly number[]): number {
  const { all } = servers;
  let at = lowerBound(alive, servers.turn) % alive.length;
  let chosen = at;
  let minLoad = Infinity;
  for (let remaining = alive.length; remaining > 0; remaining--) {
    const { inFlight } = all[alive[at]!]!;
    if (inFlight < minLoad) {
      minLoad = inFlight;
      chosen = at;
    }
    at = at + 1 === alive.length ? 0 : at + 1;
  }
  servers.turn = alive[chosen]! + 1;
  return alive[chosen]!;
}

/** Draws uniformly from the backends that are not in `except`, a sorted subset of `alive`. */
function draw(alive: readonly number[], except: readonly number[], ctx: Context): number {
  let at = Math.floor(ctx.random() * (alive.length - except.length));
  for (const backend of except) if (alive[at]! >= backend) at++;
  return alive[at]!;
}

function drawWeighted(
  all: Servers["all"],
  alive: readonly number[],
  except: readonly number[],
  ramp: SlowStartContext,
  ctx: Context,
): number {
  const backends = alive.filter((backend) => !except.includes(backend));
  const weights = backends.map((backend) => effectiveWeight(all[backend]!, ramp));
  let remaining = ctx.random() * weights.reduce((sum, weight) => sum + weight, 0);
  return backends.find((_, at) => (remaining -= weights[at]!) < 0) ?? backends.at(-1)!;
}

/** Walks the hash ring from the position `point`, and returns the first backend that is in rotation. */
function lookupRing({ ring, alive }: Servers, point: number): number {
  const first = countLeading(ring.length, (index) => ring[index]![0] < point);
  for (let step = 0; ; step++) {
    const [, backend] = ring[(first + step) % ring.length]!;
    if (alive.includes(backend)) return backend;
  }
}

function isWarm({ inRotationSinceUs }: Server, slowStartUs: number, nowUs: number): boolean {
  return nowUs - inRotationSinceUs >= slowStartUs;
}

/**
 * Returns a backend's effective weight, which grows linearly during slow start. The 1% floor keeps the weight positive.
 */
function effectiveWeight(
  { weight, inRotationSinceUs }: Server,
  { slowStart, nowUs }: SlowStartContext,
): number {
  if (slowStart === 0) return weight;
  return weight * Math.min(1, Math.max(0.01, (nowUs - inRotationSinceUs) / slowStart));
}

/** A request that needs a backend. */
export interface Routed {
  readonly incoming: Incoming;
  /** The indexes of the backends at which the request has failed, oldest first. */
  readonly failed: readonly number[];
  /** The indexes of the backends that already have a copy of a hedged request. */
  readonly hedged: readonly number[];
}

/** Selects the backend for a request with the configured algorithm. */
export function chooseBackend(state: BalancerState, routed: Routed, ctx: Context): Choice {
  const { servers, options } = state;
  const { incoming, failed, hedged } = routed;
  const { key } = incoming.request;
  const shard = shardFor(state, incoming, ctx);
  if (shard === undefined && failed.length + hedged.length === 0) return choose(servers, options, key, ctx);
  const rotation = shard ?? servers;
  const candidates = { ...servers, alive: candidatesFor(state, routed, ctx), turn: rotation.turn };
  // As in HAProxy's redispatch, a retry returns to the backend where it just failed only if no other is available.
  const avoided = options.algorithm === "hash" ? [] : [...hedged, ...failed.slice(-1)];
  const others = candidates.alive.filter((server) => !avoided.includes(server));
  if (others.some((server) => !isFull(state, server))) candidates.alive = others;
  const chosen = choose(candidates, options, key, ctx);
  rotation.turn = candidates.turn;
  return chosen;
}

/**
 * Returns the backends eligible for a request: those in rotation that are in its tenant's shard. With
 * `retry.target: another`, excludes the backends at which the request has failed.
 */
export function candidatesFor(state: BalancerState, { incoming, failed }: Routed, ctx: Context): number[] {
  const shardBackends = shardFor(state, incoming, ctx)?.backends;
  const except = state.options.policy.retry?.target === "another" ? failed : [];
  return state.servers.alive.filter(
    (index) => shardBackends?.includes(index) !== false && !except.includes(index),
  );
}

export function isFull({ servers, options: { connections } }: BalancerState, server: number): boolean {
  return connections !== undefined && servers.all[server]!.inFlight >= connections.max;
}

function shardFor(
  { shards, servers, options }: BalancerState,
  { client, request }: Incoming,
  ctx: Context,
): Shard | undefined {
  if (options.shuffleShardSize === undefined) return undefined;
  // Hash the name, because node ids change when systems are added.
  return shardOf(shards, request.tenant ?? ctx.nameOf(client), options.shuffleShardSize, servers.all);
}

/**
 * A tenant's shuffle shard: a small subset of backends derived from its name. Two tenants rarely share all of their
 * backends, so a tenant that overloads its own has little effect on others.
 *
 * Source: MacCárthaigh 2014, "Shuffle sharding: massive and magical fault isolation", AWS Architecture Blog.
 */
interface Shard {
  /** The indices of the shard's backends. */
  readonly backends: readonly number[];
  /** The position of the round robin over this tenant's backends. Each tenant has its own position. */
  turn: number;
}

interface Weighted {
  readonly weight: number;
}

/** Maps each tenant to its shuffle shard, which is the subset of backends that serves the tenant. */
export type Shards = Map<string, Shard>;

export function shardOf(shards: Shards, tenant: string, size: number, nodes: readonly Weighted[]): Shard {
  let shard = shards.get(tenant);
  if (shard === undefined)
    shards.set(tenant, (shard = { backends: selectBackends(tenant, size, nodes), turn: 0 }));
  return shard;
}

/**
 * Selects the `size` backends that serve a tenant under shuffle sharding. Hashes each backend's index together with the
 * tenant's name and takes the smallest hashes, so that every combination of backends is equally likely. Excludes
 * backends with weight 0.
 */
function selectBackends(tenant: string, size: number, nodes: readonly Weighted[]): readonly number[] {
  const hashes = nodes.map((_, index) => hashText(`${index} ${tenant}`));
  return Array.from(hashes.keys())
    .filter((index) => nodes[index]!.weight > 0)
    .sort((a, b) => hashes[a]! - hashes[b]! || a - b)
    .slice(0, size);
}
