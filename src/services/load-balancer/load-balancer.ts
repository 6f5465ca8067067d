import { sum } from "../../base/index.ts";
import { Backends } from "./backends.ts";
import { forward, onCancel, onRequest, runHealthChecks, sendHealthCheck, settle } from "./requests.ts";
import {
  cooldownsOf,
  countdownsOf,
  isAdaptiveCaller,
  limitCooldowns,
  limitReactions,
  onCallTimer,
  onDisconnect,
  onResponse,
  queueModelOf,
  reactionsOf,
  RPC_TIMERS,
  saturationOf,
  spentReserveOf,
  untriggeredDeadline,
  untriggeredLayers,
  type Edge,
  type Route,
} from "../../rpc/index.ts";
import {
  CLIENT_MESSAGES,
  createProgramEntry,
  type Cancel,
  type ClientReply,
  type ClientRequest,
  type Measure,
  type NodeDescription,
  type NodeNames,
  type Program,
  type Saturation,
} from "../../runtime/index.ts";
import { burstInUse } from "../rate-limit.ts";
import { edgeIndexOf, EDGES, edgesOf, type Destination } from "./destination.ts";
import { onMembership, setRoutes, type ActiveRoute } from "./routes.ts";
import { drain, healthCountdowns, onEjectionEnd, type Server } from "./servers.ts";
import {
  balancerCalls,
  balancerDemand,
  balancerOptions,
  balancerProblems,
  ineffectiveBalancerOptions,
  resolveBalancerOptions,
  routesOf,
  type BalancerConfig,
} from "./schema.ts";
import { balancerScaling } from "./scaling.ts";
import { createBalancer, EVIDENCE, type BalancerState } from "./state.ts";

/** A load balancer. It routes each request to a destination, distributes requests across its nodes, and relays their responses. */
export const balancer: Program<BalancerState, ClientRequest | ClientReply | Cancel, BalancerConfig> = {
  name: "load-balancer",
  messages: { ...CLIENT_MESSAGES, Cancel: { family: "client" } },
  timers: ["work", "check", "deep-check", "return", ...RPC_TIMERS],
  init: (options, ctx) => createBalancer(options, ctx),
  onRestart: (_durable, ctx, options) => createBalancer(options, ctx),
  onMessage(state, from, message, ctx) {
    const backends = new Backends(state, ctx);
    if (message.kind === "Request") onRequest(backends, from, message);
    else if (message.kind === "Cancel") onCancel(backends, message);
    else onResponse(backends, from, message);
    settle(backends);
  },
  onTimer(state, name, ctx, key) {
    const backends = new Backends(state, ctx);
    if (name === "work") forward(backends, key);
    else if (name === "return") onEjectionEnd(state.destinations, key, ctx);
    else if (name === "check") runHealthChecks(backends);
    else if (name === "deep-check") sendHealthCheck(backends, key);
    else onCallTimer(backends, name, key);
    settle(backends);
  },
  network: {
    onDisconnect(state, peer, reason, ctx) {
      const backends = new Backends(state, ctx);
      onDisconnect(backends, peer, reason);
      settle(backends);
    },
    onMembership(state, system, ctx) {
      if (!state.destinations.some((destination) => destination.system === system)) return;
      onMembership(state, system, ctx);
      settle(new Backends(state, ctx));
    },
  },
  timing: { workTimers: ["work"], ignoresWallClock: true },
  admin: {
    commands: ["drain", "ready"],
    undoCommands: { drain: "ready" },
    commandTargets: "many",
    onCommand(state, command, target, ctx) {
      const reason = drain(state, target, command === "drain", ctx);
      settle(new Backends(state, ctx));
      return reason;
    },
  },
  config: {
    reconfigurable: ["rateLimit", "serviceTime", "routes"],
    sharedOptions: ["routes"],
    onReconfigure(state, { routes, ...to }, ctx) {
      if (routes !== undefined) setRoutes(state, routes as readonly Route[], ctx);
      state.options = { ...state.options, ...to };
      if ("rateLimit" in to) state.limiter.clear();
    },
    untriggeredOptions,
    ineffectiveOptions: ineffectiveBalancerOptions,
  },
  server: {
    requestPath: ({ serviceTime, calls }) => ({
      serviceTime,
      steps: calls === undefined ? [] : [[{ to: calls }]],
    }),
    cancels: true,
    hasOtherBottleneck: ({ rateLimit }) => rateLimit !== undefined,
    honors: ({ shuffleShardSize, rateLimit, routes = [] }) =>
      shuffleShardSize !== undefined ||
      rateLimit?.per === "tenant" ||
      routes.some(({ match, hashBy }) => match.tenant !== undefined || hashBy === "tenant")
        ? ["tenant", "deadline"]
        : ["deadline"],
  },
  forwarding: {
    pendingWrites: ({ pending }) => pending.items.flatMap((one) => one?.request ?? []),
    forwards: ["tenant", "priority", "deadline", "cancellation", "session"],
    relaysOperations: () => true,
    isTransparent: (config) =>
      balancerCalls(config).length === 1 &&
      routesOf(config).every(({ mirror }) => Object.keys(mirror).length === 0),
  },
  metrics: {
    measures: {
      arrived: { ...counter("requests that arrived"), whilePaused: "arrivals" },
      "arrived-retries": { ...counter("arrivals that were retries"), whilePaused: "retries" },
      throttled: counter("requests over the rate limit"),
      retried: counter("retries on the same or another backend"),
      failed: counter("requests that no backend served"),
      responses: counter("requests that received a response"),
      timely: counter("successful responses received in time"),
      late: counter("successful responses received after their timeout"),
      "queue-timeouts": counter("attempts that timed out while they waited for a backend connection"),
      ejections: counter("backends ejected by an active or a passive health check"),
      "queue-length": {
        kind: "gauge",
        description: "requests waiting for a backend connection",
        role: "backlog",
        whilePaused: "requests",
        of: ({ waitingLoad }: BalancerState) => waitingLoad,
      },
      "in-flight": {
        kind: "gauge",
        description: "requests in flight at backends, or waiting to be retried",
      },
      healthy: { kind: "gauge", description: "healthy backends in rotation" },
      "burst-usage": {
        kind: "gauge",
        description: "requests admitted in excess of the sustained rate limit",
        role: "burst",
      },
      unrouted: counter("requests that matched no route"),
      mirrored: counter("copies of requests whose responses are discarded"),
      ejected: { kind: "gauge", description: "unhealthy backends that are out of rotation" },
      "no-backend": counter("requests that failed because their destination had no backend in rotation"),
    },
    measure: (state, nowUs) => [
      state.arrived,
      state.repeated,
      state.throttled,
      totalOf(state, (_, { layers }) => layers.counts.retries),
      state.failed,
      state.responded,
      state.rpc.timely,
      state.rpc.late,
      state.queueTimeouts ?? 0,
      totalOf(state, ({ ejections }) => ejections),
      state.waitingLoad,
      Math.max(0, totalOf(state, (_, { inFlight, layers }) => inFlight - layers.waiting) - state.waitingLoad),
      totalOf(state, ({ servers }) => servers.counts.healthy),
      burstInUse(state.limiter, state.options.rateLimit, nowUs),
      state.unrouted,
      state.mirrored,
      totalOf(state, ({ servers }) => (servers.isPanicking ? 0 : servers.counts.unhealthy)),
      state.withoutBackend,
    ],
    isSteady: ({ limiter, options }, nowUs) => burstInUse(limiter, options.rateLimit, nowUs) === 0,
  },
  recovery: {
    feedback(config) {
      const { healthCheck, passiveHealthCheck } = resolveBalancerOptions(config);
      return (healthCheck ?? passiveHealthCheck) === undefined ? [] : ["ejection by"];
    },
    outstanding: ({ pending, options }) =>
      (options.connections ?? options.policy.bulkhead) === undefined
        ? []
        : pending.items.flatMap((one) => one?.arrivedUs ?? []),
    isAdaptive: (state) =>
      (state.options.passiveHealthCheck ?? state.options.healthCheck ?? state.options.rateLimit) !==
        undefined ||
      state.options.algorithm === "least-response-time" ||
      edgesOf(state).some(isAdaptiveCaller),
    queueModel(state) {
      const { passiveHealthCheck, healthCheck, rateLimit, connections, serviceTime, algorithm } =
        state.options;
      const [{ endpoints, tenants, callers, mirrors }] = state.routes as [ActiveRoute];
      const isPlain =
        state.destinations.length === 1 &&
        mirrors.length === 0 &&
        (endpoints ?? tenants ?? callers) === undefined;
      return isPlain &&
        algorithm !== "least-response-time" &&
        (passiveHealthCheck ?? healthCheck ?? rateLimit ?? connections ?? serviceTime) === undefined
        ? queueModelOf(edgesOf(state))
        : undefined;
    },
    cooldowns: (state, nowUs) => [
      ...limitCooldowns(state.limiter.values(), state.options.rateLimit, nowUs),
      ...edgesOf(state).flatMap((edge) => cooldownsOf(edge, nowUs)),
    ],
    reactions: (state) => [
      ...limitReactions(state.limiter.values(), state.options.rateLimit),
      ...edgesOf(state).flatMap(reactionsOf),
    ],
    countdowns: (state, _, nowUs) =>
      edgesOf(state).flatMap((edge, index) => [
        ...healthCountdowns(state.destinations[index]!, nowUs),
        ...countdownsOf(edge),
      ]),
    spentReserve: (state) =>
      edgesOf(state)
        .map(spentReserveOf)
        .find((reserve) => reserve !== undefined),
    saturation,
  },
  display: {
    kind: "load-balancer",
    describe,
    notes: ["health"],
    keyEvents: ["health"],
    assumptions: [
      "A load balancer accepts any number of requests, unless it has a rate limit.",
      "A load balancer follows a store's redirect to its leader.",
      "A load balancer relays a write in its caller's session, so a store can still deduplicate the caller's retries.",
    ],
  },
};

export const entry = createProgramEntry({
  program: balancer,
  options: balancerOptions,
  problems: balancerProblems,
  calls: balancerCalls,
  demand: balancerDemand,
  metrics: [
    {
      name: "ejections",
      kind: "counter",
      measure: "ejections",
      description:
        "Times that a balancer took a backend out of rotation because its `healthCheck` failed or `passiveHealthCheck` applied. Each balancer replica and each of the two mechanisms counts separately. Draining is not counted.",
    },
    {
      name: "unrouted-requests",
      kind: "counter",
      measure: "unrouted",
      description: "Requests that a load balancer rejected because they matched none of its `routes`.",
    },
    {
      name: "mirrored-requests",
      kind: "counter",
      measure: "mirrored",
      description:
        "Copies of requests that a load balancer made for a route's `mirror` or for a shadow deployment.",
    },
  ],
  link: (options, linked) => ({ ...options, linked }),
  isFlat: true,
  scaling: balancerScaling,
});

/** Sums a value over the destinations and their request edges. */
function totalOf(
  { destinations, rpc }: BalancerState,
  valueOf: (destination: Destination, edge: Edge) => number,
): number {
  let total = 0;
  for (const one of destinations) total += valueOf(one, rpc.edges[edgeIndexOf(one, EDGES.requests)]!);
  return total;
}

/** Returns, for each system that the load balancer calls, the saturation of its most restricted destination. */
function saturation(state: BalancerState): (Saturation | undefined)[] {
  const edges = edgesOf(state);
  const of = (one: Destination): Saturation | undefined =>
    state.options.policy.bulkhead === undefined ? one.saturation : saturationOf(edges[one.index]!);
  return Array.from(
    Map.groupBy(state.destinations, ({ system }) => system).values(),
    (same) => same.map(of).sort((a, b) => (b?.heldBack ?? 0) - (a?.heldBack ?? 0))[0],
  );
}

function untriggeredOptions(state: BalancerState): Readonly<Record<string, string | false>> {
  const { options, destinations, throttled, hadFailure, matched, rpc } = state;
  const isTriggered = (key: string): boolean => destinations.some(({ triggered }) => key in triggered);
  const relaying = [...edgesOf(state), ...edgesOf(state, EDGES.relayedProbes)];
  return {
    // Report `preset` as unused if the run would have been the same without it. A preset, such as `haproxy`, changes
    // the simulator's default behavior only in these situations:
    //
    // - An attempt fails.
    // - The connection limit delays or diverts a request.
    // - The power-of-two-choices algorithm samples with replacement.
    preset:
      !hadFailure &&
      !isTriggered("connections") &&
      !(options.algorithm === "power-of-two-choices" && options.withReplacement) &&
      "no attempt failed",
    inheritedDeadline: untriggeredDeadline(rpc.edges),
    rateLimit: throttled === 0 && "no request throttled",
    "healthCheck.timeout":
      edgesOf(state, EDGES.healthChecks).every(({ layers }) => layers.counts.timeouts === 0) &&
      "never expired",
    ...untriggeredLayers(
      "policy",
      relaying.map(({ layers }) => layers),
    ),
    ...Object.fromEntries(Object.entries(EVIDENCE).map(([key, text]) => [key, !isTriggered(key) && text])),
    ...Object.fromEntries(
      matched.map((has, index) => [`routes.${index}.match`, !has && "matched no request"]),
    ),
  };
}

function counter(description: string): Measure {
  return { kind: "counter", description };
}

function describe(state: BalancerState, names: NodeNames): NodeDescription {
  const { destinations, arrived, responded, throttled, failed, waiting, unrouted, mirrored } = state;
  const formatHealth = (some: readonly Destination[]): string => {
    const healthy = sum(some.map(({ servers }) => servers.counts.healthy));
    const isPanicking = some.some(({ servers }) => servers.isPanicking);
    return `${healthy} of ${sum(some.map(({ servers }) => servers.listed.length))} healthy${isPanicking ? ", panic mode" : ""}`;
  };
  const edges = edgesOf(state);
  const backends =
    destinations.length > 1
      ? destinations
          .slice(0, MAX_ROWS)
          .map(
            (one) => [one.name, `${formatHealth([one])}, ${edges[one.index]!.inFlight} in flight`] as const,
          )
      : destinations[0]!.servers.all
          .filter(({ isListed }) => isListed)
          .slice(0, MAX_ROWS)
          .map((server) => [names(server.node), formatBackendStatus(server)] as const);
  return {
    brief: formatHealth(destinations),
    rows: [
      ["arrived", String(arrived)],
      ["responses", String(responded)],
      ...(throttled > 0 ? [["rate-limited", String(throttled)] as const] : []),
      ["failed", String(failed)],
      ...(unrouted > 0 ? [["no route", String(unrouted)] as const] : []),
      ...(mirrored > 0 ? [["mirrored", String(mirrored)] as const] : []),
      ["retried", String(totalOf(state, (_, { layers }) => layers.counts.retries))],
      ...(waiting > 0 ? [["queued", String(waiting)] as const] : []),
      ...backends,
    ],
  };
}

const MAX_ROWS = 16;

function formatBackendStatus({ inFlight, isDown, isDraining, ejectedUntilUs }: Server): string {
  if (isDown) return "unhealthy: health checks failed";
  if (ejectedUntilUs > 0) return "ejected: requests failed";
  return isDraining ? `draining: ${inFlight} in flight` : `${inFlight} in flight`;
}
