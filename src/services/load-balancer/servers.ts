import { matchesFailure, type Failure } from "../../rpc/index.ts";
import { hashText } from "../../base/index.ts";
import type { Context, Countdown, NodeId } from "../../runtime/index.ts";
import type { BalancerOptions } from "./options.ts";
import type { BalancerState } from "./state.ts";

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
  readonly ring: readonly (readonly [point: number, index: number])[];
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
function updateRotation(servers: Servers): void {
  const { all } = servers;
  servers.alive = Array.from(all.keys()).filter((index) => isInRotation(all[index]!));
  const [first] = servers.alive;
  servers.hasEqualWeights = servers.alive.every((index) => all[index]!.weight === all[first!]!.weight);
}

function isInRotation({ weight, isDown, isDraining, ejectedUntilUs }: Server): boolean {
  return weight > 0 && !isDown && !isDraining && ejectedUntilUs === 0;
}

/**
 * Returns the index of the backend on a node, or undefined if the node is not a backend. Relies on a system's node IDs
 * being consecutive.
 */
export function indexOf({ all }: Servers, node: NodeId): number | undefined {
  const index = node - all[0]!.node;
  return all[index]?.node === node ? index : undefined;
}

/**
 * Records a health check result. Enough consecutive failures mark the backend down, and enough consecutive passes mark
 * it up.
 */
export function onHealthCheckResult(
  state: BalancerState,
  index: number,
  isPassed: boolean,
  ctx: Context,
): void {
  const { servers, options, triggered } = state;
  const server = servers.all[index]!;
  const { unhealthyThreshold, healthyThreshold } = options.healthCheck!;
  server.streak = isPassed ? Math.max(0, server.streak) + 1 : Math.min(0, server.streak) - 1;
  const changes = server.isDown ? server.streak >= healthyThreshold : -server.streak >= unhealthyThreshold;
  if (server.isDown && isPassed) triggered["healthCheck.healthyThreshold"] = true;
  if (!changes || (!server.isDown && ctx.suppresses("ejections", server.node))) return;
  triggered[server.isDown ? "slowStart" : "healthCheck"] = true;
  server.isDown = !server.isDown;
  if (server.isDown) state.ejections++;
  server.inRotationSinceUs = ctx.monotonicTime();
  updateRotation(servers);
  ctx.annotate(
    "health",
    `${ctx.nameOf(server.node)} ${server.isDown ? "is marked unhealthy" : "is back in rotation"}`,
  );
}

/**
 * Records a failed client request for passive health checking. A sole backend is never ejected, because there is no
 * alternative.
 */
export function onFailure(state: BalancerState, index: number, failure: Failure, ctx: Context): void {
  const { servers, options, triggered } = state;
  const { passiveHealthCheck } = options;
  const server = servers.all[index]!;
  if (passiveHealthCheck === undefined || !matchesFailure(passiveHealthCheck.on, failure)) return;
  if (server.ejectedUntilUs > 0 || servers.all.length === 1 || ctx.suppresses("ejections", server.node))
    return;
  const nowUs = ctx.monotonicTime();
  server.failures.push(nowUs);
  if (nowUs - server.failures[0]! > passiveHealthCheck.window) triggered["passiveHealthCheck.window"] = true;
  while (
    server.failures.length > passiveHealthCheck.maxFailures ||
    nowUs - server.failures[0]! > passiveHealthCheck.window
  )
    server.failures.shift();
  if (server.failures.length < passiveHealthCheck.maxFailures) return;
  triggered.passiveHealthCheck = true;
  state.ejections++;
  server.failures = [];
  server.ejectedUntilUs = nowUs + passiveHealthCheck.ejectionDuration;
  updateRotation(servers);
  ctx.setTimer("return", passiveHealthCheck.ejectionDuration, index);
  ctx.annotate("health", `${ctx.nameOf(server.node)} is ejected`);
}

/** Returns an ejected backend to rotation. */
export function onEjectionEnd({ servers, triggered }: BalancerState, index: number, ctx: Context): void {
  const server = servers.all[index]!;
  triggered.slowStart = true;
  server.ejectedUntilUs = 0;
  server.inRotationSinceUs = ctx.monotonicTime();
  updateRotation(servers);
  ctx.annotate("health", `${ctx.nameOf(server.node)} is back in rotation`);
}

/** Stops or resumes sending new requests to a backend. If that has no effect, returns the reason. */
export function drain(
  { servers, triggered }: BalancerState,
  node: NodeId | undefined,
  isDraining: boolean,
  ctx: Context,
): string | undefined {
  const server = servers.all.find((one) => one.node === node);
  if (server === undefined) return "the command's `target` must be a backend of this load balancer";
  if (server.isDraining === isDraining)
    return `${ctx.nameOf(server.node)} is ${isDraining ? "already" : "not"} draining`;
  server.isDraining = isDraining;
  if (!isDraining) {
    triggered.slowStart = true;
    server.inRotationSinceUs = ctx.monotonicTime();
  }
  updateRotation(servers);
  ctx.annotate("health", `${ctx.nameOf(server.node)} ${isDraining ? "is draining" : "is back in rotation"}`);
  return undefined;
}

/**
 * Returns, for each backend, its progress toward passive ejection, toward the next active health check transition, and
 * toward the end of slow start.
 */
export function healthCountdowns({ servers, options }: BalancerState, nowUs: number): Countdown[] {
  const { passiveHealthCheck, healthCheck, slowStart } = options;
  return servers.all.flatMap(({ failures, streak, isDown, inRotationSinceUs }) => [
    {
      name: "ejection threshold",
      remaining: (passiveHealthCheck?.maxFailures ?? 0) - failures.length,
      windowUs: passiveHealthCheck?.window ?? 0,
    },
    {
      name: "health check threshold",
      elapsedUs: Math.max(0, isDown ? streak : -streak) * (healthCheck?.interval ?? 0),
    },
    {
      name: "end of the slow start",
      elapsedUs: !isDown && nowUs - inRotationSinceUs < slowStart ? nowUs - inRotationSinceUs : 0,
    },
  ]);
}
