import { countLeading, hashText } from "../../base/index.ts";
import type { Context } from "../../cluster/index.ts";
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
  { rule, slowStart, connections, draws = 2, drawsSame }: BalancerOptions,
  key: string,
  ctx: Context,
): Choice {
  const { all } = servers;
  let { alive } = servers;
  if (alive.length === 0) return "none";
  if (rule === "hash") return alive[hashText(key) % alive.length]!;
  if (rule === "consistent-hash") return onRing(servers, hashText(key));
  if (connections !== undefined) {
    alive = withConnections(servers, connections.most);
    if (alive.length === 0) return "full";
  }
  // Weights matter only where they differ, now or because a node has just come back.
  const nowUs = slowStart === 0 ? 0 : ctx.monotonicTime();
  const areEqual =
    servers.areEqual && (slowStart === 0 || alive.every((place) => isWarm(all[place]!, slowStart, nowUs)));
  if (rule === "least-connections" && areEqual) return fewest(servers, alive, undefined);
  const warmth: Warmth = { slowStart, nowUs };
  if (rule === "least-connections") return fewest(servers, alive, warmth);
  if (rule === "round-robin") return areEqual ? inTurn(servers, alive) : inWeightedTurn(all, alive, warmth);
  const one = areEqual ? draw(alive, ctx) : drawWeighted(all, alive, warmth, ctx);
  if (rule === "random" || alive.length === 1) return one;
  const drawn = [one];
  let chosen = one;
  for (let left = (drawsSame ? draws : Math.min(draws, alive.length)) - 1; left > 0; left--) {
    const any = areEqual ? draw(alive, ctx) : drawWeighted(all, alive, warmth, ctx);
    const other = drawsSame ? any : nextUndrawn(alive, any, drawn);
    drawn.push(other);
    if (loadOf(all[other]!, warmth) < loadOf(all[chosen]!, warmth)) chosen = other;
  }
  return chosen;
}

function withConnections({ all, alive }: Servers, most: number): number[] {
  return alive.filter((place) => all[place]!.inFlight < most);
}

/** Requests under way for its weight, with the one that it would get. */
function loadOf(server: Server, warmth: Warmth): number {
  return (server.inFlight + 1) / weightNow(server, warmth);
}

function inTurn(servers: Servers, alive: readonly number[]): number {
  const at = servers.turn % alive.length;
  servers.turn = at + 1;
  return alive[at]!;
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

/** Of several with as few, the next in turn. Without `warmth` all weigh the same. */
function fewest(servers: Servers, alive: readonly number[], warmth: Warmth | undefined): number {
  const { all } = servers;
  const first = servers.turn % alive.length;
  let chosen = first;
  let least = Infinity;
  let at = first;
  for (let left = alive.length; left > 0; left--) {
    const server = all[alive[at]!]!;
    const load = warmth === undefined ? server.inFlight : loadOf(server, warmth);
    if (load < least) {
      least = load;
      chosen = at;
    }
    at = at + 1 === alive.length ? 0 : at + 1;
  }
  servers.turn = chosen + 1;
  return alive[chosen]!;
}

/** This node, or the next one where it was drawn before. */
function nextUndrawn(alive: readonly number[], place: number, drawn: readonly number[]): number {
  let next = place;
  while (drawn.includes(next)) next = alive[(alive.indexOf(next) + 1) % alive.length]!;
  return next;
}

function draw(alive: readonly number[], ctx: Context): number {
  return alive[Math.floor(ctx.random() * alive.length)]!;
}

function drawWeighted(all: Servers["all"], alive: readonly number[], warmth: Warmth, ctx: Context): number {
  const weights = alive.map((place) => weightNow(all[place]!, warmth));
  let left = ctx.random() * weights.reduce((sum, weight) => sum + weight, 0);
  return alive.find((_, at) => (left -= weights[at]!) < 0) ?? alive.at(-1)!;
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
