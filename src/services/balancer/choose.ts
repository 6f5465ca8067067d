import { countLeading, hashText } from "../../base/index.ts";
import type { Context } from "../../runtime/index.ts";
import type { BalancerOptions } from "./options.ts";
import type { Server, Servers } from "./servers.ts";

/** The place of a node; `none` is alive, or all of them are `full`. */
export type Choice = number | "none" | "full";

/** What the weight of a node that has just come back depends on. No closure: every request would pay for it. */
interface Warmth {
  /** Time until it has its full weight, µs; 0 for at once. */
  readonly slowStart: number;
  readonly nowUs: number;
}

/** The node that gets a request with this key. A rule that goes by the key may give a full one. */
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
  if (algorithm === "consistent-hash") return onRing(servers, hashText(key));
  if (connections !== undefined) {
    alive = withConnections(servers, connections.max);
    if (alive.length === 0) return "full";
  }
  // Weights matter only where they differ, now or because a node has just come back.
  const nowUs = slowStart === 0 ? 0 : ctx.monotonicTime();
  const areEqual =
    servers.areEqual && (slowStart === 0 || alive.every((place) => isWarm(all[place]!, slowStart, nowUs)));
  if (algorithm === "least-connections" && areEqual) return fewest(servers, alive);
  const warmth: Warmth = { slowStart, nowUs };
  if (algorithm === "least-connections") return inWeightedTurn(all, leastLoaded(all, alive, warmth), warmth);
  if (algorithm === "round-robin")
    return areEqual ? inTurn(servers, alive) : inWeightedTurn(all, alive, warmth);
  let chosen = areEqual ? draw(alive, NONE, ctx) : drawWeighted(all, alive, NONE, warmth, ctx);
  if (algorithm === "random" || alive.length === 1) return chosen;
  // The first draw wins a tie, so idle nodes get requests in proportion to their weights.
  const drawn = withReplacement ? [] : [chosen];
  for (
    let left = (withReplacement ? choiceCount : Math.min(choiceCount, alive.length)) - 1;
    left > 0;
    left--
  ) {
    const other = areEqual ? draw(alive, drawn, ctx) : drawWeighted(all, alive, drawn, warmth, ctx);
    if (!withReplacement) drawn.splice(indexFrom(drawn, other), 0, other);
    if (loadOf(all[other]!, warmth) < loadOf(all[chosen]!, warmth)) chosen = other;
  }
  return chosen;
}

const NONE: readonly number[] = [];

function withConnections({ all, alive }: Servers, most: number): number[] {
  return alive.filter((place) => all[place]!.inFlight < most);
}

/** Returns the requests in flight per unit of weight. All idle nodes tie at 0. */
function loadOf(server: Server, warmth: Warmth): number {
  return server.inFlight / weightNow(server, warmth);
}

/** Returns the nodes that tie for the lowest load. As in nginx's `least_conn`, weighted round robin decides among them. */
function leastLoaded(all: Servers["all"], alive: readonly number[], warmth: Warmth): number[] {
  const least = alive.reduce((min, place) => Math.min(min, loadOf(all[place]!, warmth)), Infinity);
  return alive.filter((place) => loadOf(all[place]!, warmth) === least);
}

function inTurn(servers: Servers, alive: readonly number[]): number {
  const chosen = alive[indexFrom(alive, servers.turn)] ?? alive[0]!;
  servers.turn = chosen + 1;
  return chosen;
}

/** Returns the index of the first of the sorted `places` that is at least `first`, or their number if there is none. */
function indexFrom(places: readonly number[], first: number): number {
  // This holds while no earlier node is excluded, and saves the search.
  if (places[first] === first) return first;
  return countLeading(places.length, (index) => places[index]! < first);
}

/**
 * Smooth weighted turns: each round everybody is credited its weight, the richest is chosen and pays the sum of all weights. So a
 * node of weight 5 beside two of weight 1 is not chosen five times in a row.
 */
function inWeightedTurn(all: Servers["all"], alive: readonly number[], warmth: Warmth): number {
  let sum = 0;
  let chosen = alive[0]!;
  for (const place of alive) {
    const weight = weightNow(all[place]!, warmth);
    sum += weight;
    all[place]!.credit += weight;
    if (all[place]!.credit > all[chosen]!.credit) chosen = place;
  }
  all[chosen]!.credit -= sum;
  return chosen;
}

/** Returns the node with the fewest requests in flight. Ties go to the next in turn. */
function fewest(servers: Servers, alive: readonly number[]): number {
  const { all } = servers;
  let at = indexFrom(alive, servers.turn) % alive.length;
  let chosen = at;
  let least = Infinity;
  for (let left = alive.length; left > 0; left--) {
    const { inFlight } = all[alive[at]!]!;
    if (inFlight < least) {
      least = inFlight;
      chosen = at;
    }
    at = at + 1 === alive.length ? 0 : at + 1;
  }
  servers.turn = alive[chosen]! + 1;
  return alive[chosen]!;
}

/** Draws uniformly from the nodes that are not in `except`, a sorted subset of `alive`. */
function draw(alive: readonly number[], except: readonly number[], ctx: Context): number {
  let at = Math.floor(ctx.random() * (alive.length - except.length));
  for (const place of except) if (alive[at]! >= place) at++;
  return alive[at]!;
}

function drawWeighted(
  all: Servers["all"],
  alive: readonly number[],
  except: readonly number[],
  warmth: Warmth,
  ctx: Context,
): number {
  const places = alive.filter((place) => !except.includes(place));
  const weights = places.map((place) => weightNow(all[place]!, warmth));
  let left = ctx.random() * weights.reduce((sum, weight) => sum + weight, 0);
  return places.find((_, at) => (left -= weights[at]!) < 0) ?? places.at(-1)!;
}

/** The first living node at or after a point. */
function onRing({ ring, alive }: Servers, point: number): number {
  const first = countLeading(ring.length, (index) => ring[index]![0] < point);
  for (let step = 0; ; step++) {
    const [, place] = ring[(first + step) % ring.length]!;
    if (alive.includes(place)) return place;
  }
}

function isWarm({ sinceUs }: Server, slowStartUs: number, nowUs: number): boolean {
  return nowUs - sinceUs >= slowStartUs;
}

/** Grows in proportion to the time since the node came back; a hundredth at least, or it would never be warm. */
function weightNow({ weight, sinceUs }: Server, { slowStart, nowUs }: Warmth): number {
  if (slowStart === 0) return weight;
  return weight * Math.min(1, Math.max(0.01, (nowUs - sinceUs) / slowStart));
}
