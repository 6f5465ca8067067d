import { hashText } from "../../base/index.ts";
import type { NodeId } from "../../runtime/index.ts";
import type { BalancerOptions } from "./options.ts";

/** A load balancer's backends and selection state. Plain data. A backend is identified by its index in `all`. */
export interface Servers {
  readonly all: Server[];
  /** The indices of the backends in rotation, in ascending order. */
  alive: number[];
  /**
   * The round-robin position: the index in `all` after the last backend chosen. It stays valid when the set of
   * candidates changes.
   */
  turn: number;
  /** Whether all backends in rotation have the same weight, which allows selection without a scan. */
  hasEqualWeights: boolean;
  /** The consistent hash ring: points in ascending order, each with its backend index. */
  readonly ring: readonly (readonly [point: number, place: number])[];
}

export interface Server {
  readonly node: NodeId;
  readonly weight: number;
  /** Requests in flight, including those waiting to be retried at this backend. */
  inFlight: number;
  /** The number of consecutive identical health check results: positive for passes, negative for failures. */
  streak: number;
  isDown: boolean;
  /** Whether an operator is draining the backend. Requests in flight continue, but it gets no new ones. */
  isDraining: boolean;
  /** The end of the current ejection, in microseconds, or 0 if the backend is not ejected. */
  ejectedUntilUs: number;
  /** The times of recent request failures, in microseconds, oldest first. */
  failures: number[];
  /** The time at which the backend entered rotation, in microseconds. Initially -Infinity. */
  inRotationSinceUs: number;
  /** The credit for smooth weighted round robin. */
  credit: number;
}

/** The number of points per backend on the hash ring. */
const RING_POINTS = 160;

export function createServers(
  nodes: readonly NodeId[],
  names: readonly string[],
  { weights, algorithm }: BalancerOptions,
  isDown: (node: NodeId) => boolean,
): Servers {
  const all = nodes.map((node, index): Server => {
    const name = names[index]!;
    return {
      node,
      weight: Object.hasOwn(weights, name) ? weights[name]! : 1,
      inFlight: 0,
      streak: 0,
      isDown: isDown(node),
      isDraining: false,
      ejectedUntilUs: 0,
      failures: [],
      inRotationSinceUs: -Infinity,
      credit: 0,
    };
  });
  const points =
    algorithm === "consistent-hash"
      ? names.flatMap((name, index) =>
          Array.from({ length: RING_POINTS }, (_, point) => [hashText(`${name}-${point}`), index] as const),
        )
      : [];
  const servers: Servers = {
    all,
    alive: [],
    turn: 0,
    hasEqualWeights: true,
    ring: points.sort(([a, one], [b, other]) => a - b || one - other),
  };
  updateRotation(servers);
  return servers;
}

/** Recomputes the backends in rotation. Must be called whenever one leaves or returns. */
export function updateRotation(servers: Servers): void {
  const { all } = servers;
  servers.alive = Array.from(all.keys()).filter((index) => isInRotation(all[index]!));
  const [first] = servers.alive;
  servers.hasEqualWeights = servers.alive.every((index) => all[index]!.weight === all[first!]!.weight);
}

function isInRotation({ weight, isDown, isDraining, ejectedUntilUs }: Server): boolean {
  return weight > 0 && !isDown && !isDraining && ejectedUntilUs === 0;
}
