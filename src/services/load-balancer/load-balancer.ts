import { Backends } from "./backends.ts";
import { forward, onCancel, onRequest, runHealthChecks, settle } from "./requests.ts";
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
} from "../../runtime/index.ts";
import { burstInUse } from "../rate-limit.ts";
import { drain, healthCountdowns, onEjectionEnd, onMembership, type Server } from "./servers.ts";
import {
  balancerCalls,
  balancerDemand,
  balancerOptions,
  balancerProblems,
  ineffectiveBalancerOptions,
  resolveBalancerOptions,
  type BalancerConfig,
} from "./schema.ts";
import { balancerScaling } from "./scaling.ts";
import { createBalancer, EDGES, EVIDENCE, type BalancerState } from "./state.ts";

/** A load balancer. It distributes requests across the nodes of one system and relays their responses. */
export const balancer: Program<BalancerState, ClientRequest | ClientReply | Cancel, BalancerConfig> = {
  name: "load-balancer",
  messages: { ...CLIENT_MESSAGES, Cancel: { family: "client" } },
  timers: ["work", "check", "return", ...RPC_TIMERS],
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
    else if (name === "return") onEjectionEnd(state, key, ctx);
    else if (name === "check") runHealthChecks(backends);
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
      if (system !== state.options.calls) return;
      onMembership(state, ctx);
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
    reconfigurable: ["rateLimit", "serviceTime"],
    onReconfigure(state, to) {
      state.options = { ...state.options, ...to };
      if ("rateLimit" in to) state.limiter.clear();
    },
    untriggeredOptions: ({ options, throttled, hadFailure, triggered, rpc: { edges } }) => ({
      // Report `preset` as unused if the run would have been the same without it. A preset, such as `haproxy`, changes
      // the simulator's default behavior only in these situations:
      //
      // - An attempt fails.
      // - The connection limit delays or diverts a request.
      // - The power-of-two-choices algorithm samples with replacement.
      preset:
        !hadFailure &&
        !triggered.connections &&
        !(options.algorithm === "power-of-two-choices" && options.withReplacement) &&
        "no attempt failed",
      inheritedDeadline: untriggeredDeadline(edges),
      rateLimit: throttled === 0 && "no request throttled",
      "healthCheck.timeout": edges[EDGES.healthChecks]!.layers.counts.timeouts === 0 && "never expired",
      ...untriggeredLayers("policy", [edges[EDGES.requests]!.layers, edges[EDGES.relayedProbes]!.layers]),
      ...Object.fromEntries(
        Object.entries(EVIDENCE).map(([key, text]) => [key, !(key in triggered) && text]),
      ),
    }),
    ineffectiveOptions: ineffectiveBalancerOptions,
  },
  server: {
    requestPath: ({ serviceTime, calls }) => ({ serviceTime, steps: [[{ to: calls }]] }),
    cancels: true,
    hasOtherBottleneck: ({ rateLimit }) => rateLimit !== undefined,
    honors: ({ shuffleShardSize, rateLimit }) =>
      shuffleShardSize !== undefined || rateLimit?.per === "tenant" ? ["tenant", "deadline"] : ["deadline"],
  },
  forwarding: {
    pendingWrites: ({ pending }) => pending.items.flatMap((one) => one?.request ?? []),
    forwards: ["tenant", "priority", "deadline", "cancellation", "session"],
    relaysOperations: () => true,
    isTransparent: () => true,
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
    },
    measure: (state, nowUs) => [
      state.arrived,
      state.repeated,
      state.throttled,
      requestEdge(state).layers.counts.retries,
      state.failed,
      state.responded,
      state.rpc.timely,
      state.rpc.late,
      state.queueTimeouts ?? 0,
      state.ejections,
      state.waitingLoad,
      Math.max(0, requestEdge(state).inFlight - state.waitingLoad - requestEdge(state).layers.waiting),
      state.servers.counts.healthy,
      burstInUse(state.limiter, state.options.rateLimit, nowUs),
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
      isAdaptiveCaller(requestEdge(state)),
    queueModel(state) {
      const { passiveHealthCheck, healthCheck, rateLimit, connections, serviceTime, algorithm } =
        state.options;
      return algorithm !== "least-response-time" &&
        (passiveHealthCheck ?? healthCheck ?? rateLimit ?? connections ?? serviceTime) === undefined
        ? queueModelOf([requestEdge(state)])
        : undefined;
    },
    cooldowns: (state, nowUs) => [
      ...limitCooldowns(state.limiter.values(), state.options.rateLimit, nowUs),
      ...cooldownsOf(requestEdge(state), nowUs),
    ],
    reactions: (state) => [
      ...limitReactions(state.limiter.values(), state.options.rateLimit),
      ...reactionsOf(requestEdge(state)),
    ],
    countdowns: (state, _, nowUs) => [...healthCountdowns(state, nowUs), ...countdownsOf(requestEdge(state))],
    spentReserve: (state) => spentReserveOf(requestEdge(state)),
    saturation: (state) => [
      state.options.policy.bulkhead === undefined ? state.saturation : saturationOf(requestEdge(state)),
    ],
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
  ],
  link: (options, linked) => ({ ...options, linked }),
  isFlat: true,
  scaling: balancerScaling,
});

function requestEdge({ rpc }: BalancerState): Edge {
  return rpc.edges[EDGES.requests]!;
}

function counter(description: string): Measure {
  return { kind: "counter", description };
}

function describe(
  { servers, arrived, responded, throttled, failed, rpc, waiting }: BalancerState,
  names: NodeNames,
): NodeDescription {
  const { all, counts, isPanicking } = servers;
  return {
    brief: `${counts.healthy} of ${servers.listed} healthy${isPanicking ? ", panic mode" : ""}`,
    rows: [
      ["arrived", String(arrived)],
      ["responses", String(responded)],
      ...(throttled > 0 ? [["rate-limited", String(throttled)] as const] : []),
      ["failed", String(failed)],
      ["retried", String(rpc.edges[EDGES.requests]!.layers.counts.retries)],
      ...(waiting > 0 ? [["queued", String(waiting)] as const] : []),
      ...all
        .filter(({ isListed }) => isListed)
        .slice(0, 16)
        .map((server): [string, string] => [names(server.node), formatBackendStatus(server)]),
    ],
  };
}

function formatBackendStatus({ inFlight, isDown, isDraining, ejectedUntilUs }: Server): string {
  if (isDown) return "unhealthy: health checks failed";
  if (ejectedUntilUs > 0) return "ejected: requests failed";
  return isDraining ? `draining: ${inFlight} in flight` : `${inFlight} in flight`;
}
