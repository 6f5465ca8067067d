import { hashText } from "../../base/index.ts";
import type { NodeId } from "../../runtime/index.ts";
import type { BalancerOptions } from "./options.ts";

/** The nodes that a balancer knows, and the turn among them. Plain data; a node is named by its place here. */
export interface Servers {
  readonly all: Server[];
  /** Places of those that get requests, in order. */
  alive: number[];
  /** The index in `all` after the node that was chosen last. It stays valid when the set of candidates changes. */
  turn: number;
  /** All have one weight: choosing needs no look at every node. */
  areEqual: boolean;
  /** For hashing on a ring: points in order, and the place that each belongs to. */
  readonly ring: readonly (readonly [point: number, place: number])[];
}

export interface Server {
  readonly node: NodeId;
  readonly weight: number;
  /** Requests in flight, including those that wait to be retried at this node. */
  inFlight: number;
  /** Health checks that said the same in a row: above 0 passed, below 0 failed. */
  streak: number;
  isDown: boolean;
  /** An operator has asked for it: requests under way go on, and no others come. */
  isDraining: boolean;
  /** Ejected until then, µs. */
  outUntilUs: number;
  /** Times of the last failures of requests, µs, oldest first. */
  failures: number[];
  /** Since when it gets requests, µs; −Infinity from the start. */
  sinceUs: number;
  /** The credit of a weighted turn. */
  credit: number;
}

/** Points of each node on the ring. */
const POINTS = 160;

export function createServers(
  nodes: readonly NodeId[],
  names: readonly string[],
  { weights, algorithm }: BalancerOptions,
  isDown: (node: NodeId) => boolean,
): Servers {
  const all = nodes.map((node, place): Server => {
    const name = names[place]!;
    return {
      node,
      weight: Object.hasOwn(weights, name) ? weights[name]! : 1,
      inFlight: 0,
      streak: 0,
      isDown: isDown(node),
      isDraining: false,
      outUntilUs: 0,
      failures: [],
      sinceUs: -Infinity,
      credit: 0,
    };
  });
  const points =
    algorithm === "consistent-hash"
      ? names.flatMap((name, place) =>
          Array.from({ length: POINTS }, (_, point) => [hashText(`${name}-${point}`), place] as const),
        )
      : [];
  const servers: Servers = {
    all,
    alive: [],
    turn: 0,
    areEqual: true,
    ring: points.sort(([a, one], [b, other]) => a - b || one - other),
  };
  refresh(servers);
  return servers;
}

/** To be called whenever a node goes or comes back. */
export function refresh(servers: Servers): void {
  const { all } = servers;
  servers.alive = Array.from(all.keys()).filter((place) => getsRequests(all[place]!));
  const [first] = servers.alive;
  servers.areEqual = servers.alive.every((place) => all[place]!.weight === all[first!]!.weight);
}

function getsRequests({ weight, isDown, isDraining, outUntilUs }: Server): boolean {
  return weight > 0 && !isDown && !isDraining && outUntilUs === 0;
}
