/**
 * A connection pooler, after PgBouncer in transaction mode (https://www.pgbouncer.org/config.html). Each request holds
 * one server connection until it is answered. See docs/connections.md.
 *
 * The model omits session and statement modes, pools per user and the limit on client connections.
 */
import { findCanceled, onCallTimer, onDisconnect, onResponse, RPC_TIMERS } from "../../rpc/index.ts";
import {
  CLIENT_MESSAGES,
  createProgramEntry,
  holding,
  type Cancel,
  type ClientReply,
  type ClientRequest,
  type Context,
  type DisconnectReason,
  type Measure,
  type NodeDescription,
  type NodeId,
  type NodeNames,
  type Program,
} from "../../runtime/index.ts";
import { COMMANDS, onCommand, onReconfigure } from "./commands.ts";
import { abortConnect, onConnected, onConnectTimeout } from "./connections.ts";
import {
  poolerCalls,
  poolerProblems,
  poolerSchema,
  resolvePoolerOptions,
  type PoolerConfig,
} from "./options.ts";
import { abandon, isFailingFast, onRequest, settle } from "./requests.ts";
import {
  countOpen,
  countWaiting,
  createPooler,
  nextConnectUs,
  setHosts,
  type Pooler,
  type PoolerState,
} from "./state.ts";

const PRESET_OPTIONS = ["queueTimeout", "connectBackoff", "idleTimeout", "maxAge", "reusesSurplus"] as const;

const pooler: Program<PoolerState, ClientRequest | ClientReply | Cancel, PoolerConfig> = {
  name: "pooler",
  messages: { ...CLIENT_MESSAGES, Cancel: { family: "client" } },
  timers: ["pool", "connect", ...RPC_TIMERS, "login-timeout"],
  init: (config, ctx) => createPooler(resolvePoolerOptions(config), ctx),
  onRestart(_durable, ctx, config, savedHosts) {
    const state = createPooler(resolvePoolerOptions(config), ctx);
    if (savedHosts !== undefined) setHosts(state, savedHosts as readonly NodeId[]);
    return state;
  },
  onMessage: (state, from, message, ctx) =>
    handle(state, ctx, (self) => {
      if (message.kind === "Request") onRequest(self, from, message);
      else if (message.kind === "Response") onResponse(self, from, message);
      else onCancel(self, message);
    }),
  onTimer: (state, name, ctx, key) =>
    handle(state, ctx, (self) => {
      if (name === "pool") state.armedUs = Infinity;
      else if (name === "connect") onConnected(self);
      else if (name === "login-timeout") onConnectTimeout(self);
      else onCallTimer(self, name, key);
    }),
  network: {
    onDisconnect: (state, peer, reason, ctx) => handle(state, ctx, (self) => onClosed(self, peer, reason)),
  },
  timing: { ignoresWallClock: true },
  admin: {
    commands: COMMANDS,
    undoCommands: { pause: "resume", kill: "resume" },
    commandTargets: "one",
    onCommand: (state, command, target, ctx) =>
      handle(state, ctx, (self) => onCommand(self, command, target)),
  },
  config: {
    reconfigurable: ["poolSize", "reservePoolSize", "queryTimeout", "connectBackoff"],
    sharedOptions: ["hosts"],
    initialOptions: ["hosts"],
    onReconfigure: (state, to, ctx) => handle(state, ctx, (self) => onReconfigure(self, to)),
    ineffectiveOptions: (config) => {
      const { reservePoolSize, reserveDelay, queueTimeout = Infinity } = resolvePoolerOptions(config);
      return {
        reservePoolSize:
          reservePoolSize > 0 &&
          queueTimeout < reserveDelay &&
          "requests time out in the queue before `reserveDelay` has passed",
        reserveDelay: reservePoolSize === 0 && "it requires `reservePoolSize`",
      };
    },
    untriggeredOptions: ({ triggered, connects }) => ({
      preset: !PRESET_OPTIONS.some((option) => triggered.has(option)) && "none of its settings acted",
      poolSize: !triggered.has("poolSize") && "never prevented a new connection",
      reservePoolSize: !triggered.has("poolSize") && "no reserve connection was needed",
      reserveDelay: !triggered.has("poolSize") && "no reserve connection was needed",
      queueTimeout: !triggered.has("queueTimeout") && "never expired",
      queryTimeout: !triggered.has("queryTimeout") && "never expired",
      connectTime: connects === 0 && "no connection opened",
      connectTimeout: !triggered.has("connectTimeout") && "never expired",
      connectBackoff: !triggered.has("connectBackoff") && "no connection attempt failed",
      idleTimeout: !triggered.has("idleTimeout") && "closed no connection",
      maxAge: !triggered.has("maxAge") && "closed no connection",
    }),
  },
  server: {
    requestPath: ({ calls }) => ({ steps: [[{ to: calls }]] }),
    cancels: true,
    honors: () => ["deadline"],
  },
  forwarding: {
    pendingWrites: ({ pending }) => Array.from(pending.values(), ({ request }) => request),
    forwards: ["tenant", "priority", "deadline", "cancellation", "session"],
    relaysOperations: () => true,
    isTransparent: () => true,
  },
  metrics: {
    measures: {
      arrived: { ...counter("requests that arrived"), whilePaused: "arrivals" },
      "arrived-retries": { ...counter("arrivals that were retries"), whilePaused: "retries" },
      responses: counter("requests that received a response"),
      failed: counter("requests that no server answered"),
      "queue-timeouts": counter("requests that timed out while they waited for a connection"),
      "query-timeouts": counter("requests that timed out while they held a connection"),
      misdirected: counter("requests that went to a host that was not the leader"),
      "connect-failures": counter("failed attempts to open a connection"),
      "queue-length": {
        kind: "gauge",
        description: "requests waiting for a connection",
        role: "backlog",
        whilePaused: "requests",
        of: countWaiting,
      },
      "in-flight": { kind: "gauge", description: "requests that hold a connection" },
      "server-connections": { kind: "gauge", description: "open connections to servers", of: countOpen },
      "pool-blocked": { kind: "gauge", description: "1 while the pool is paused or cannot connect" },
      "pool-paused": { kind: "gauge", description: "1 while the pool is paused" },
      "pool-full": { kind: "gauge", description: "1 while `poolSize` connections are open or opening" },
      "max-connections": { kind: "gauge", description: "the current `poolSize`" },
    },
    measure: (state) => [
      state.arrived,
      state.repeated,
      state.responded,
      state.failed,
      state.queueTimeouts,
      state.queryTimeouts,
      state.misdirected,
      state.connectFailures,
      countWaiting(state),
      state.busy,
      countOpen(state),
      Number(state.isPaused || state.hasConnectFailed),
      Number(state.isPaused),
      Number(countOpen(state) + Number(state.connecting !== undefined) >= state.options.poolSize),
      state.options.poolSize,
    ],
    isSteady: () => true,
    saveAccounting: ({ hosts }) => hosts,
    measureDown: () => [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0],
  },
  recovery: {
    cooldowns: (state, nowUs) =>
      nowUs < nextConnectUs(state)
        ? [{ name: "connect backoff", durationUs: state.options.connectBackoff }]
        : [],
    outstanding: ({ pending }) =>
      Array.from(pending.values()).flatMap(({ active, arrivedUs }) =>
        active === undefined ? [] : arrivedUs,
      ),
  },
  display: {
    kind: "pooler",
    describe,
    notes: ["connect-failure", "reconnected", "drained"],
    keyEvents: ["connect-failure", "reconnected", "drained"],
    assumptions: [
      "A pooler accepts any number of clients, and each request is one transaction.",
      "A pooler's connections to one host share a network connection, so they fail together.",
      "A pooler keeps its hosts across a restart, as if they were in its configuration file.",
    ],
  },
};

export const entry = createProgramEntry({
  program: pooler,
  options: poolerSchema,
  problems: poolerProblems,
  calls: poolerCalls,
  demand(config, request, context) {
    const { calls, poolSize, reservePoolSize, hosts, maxAge, connectTime } = resolvePoolerOptions(config);
    context.omit({ hosts, connectTime: maxAge && connectTime });
    return holding(context.call(calls, request), "connections", poolSize + reservePoolSize);
  },
  metrics: [
    {
      name: "server-connections max",
      kind: "max",
      measure: "server-connections",
      description: "Highest number of connections that one node of a pooler had open to servers.",
    },
    {
      name: "connect-failures",
      kind: "counter",
      measure: "connect-failures",
      description:
        "Attempts of a pooler to open a connection that were refused, timed out or aborted by a command.",
    },
  ],
  isFlat: true,
  scaling: { reason: "a pooler opens its connections one at a time, whatever the load" },
});

function handle<T>(state: PoolerState, ctx: Context, handler: (self: Pooler) => T): T {
  const self = { state, rpc: state.rpc, ctx };
  const result = handler(self);
  settle(self);
  return result;
}

function onCancel(self: Pooler, cancel: Cancel): void {
  const found = findCanceled(self.state.cancelable, cancel);
  if (found !== undefined) abandon(self, found);
}

/** Handles a closed network connection to a client or a server. */
function onClosed(self: Pooler, peer: NodeId, reason: DisconnectReason): void {
  const { state } = self;
  for (const one of state.handlesByClient.get(peer) ?? []) abandon(self, one);
  if (state.connecting?.node === peer) abortConnect(self);
  state.idle = state.idle.filter(({ node }) => node !== peer);
  onDisconnect(self, peer, reason);
}

function counter(description: string): Measure {
  return { kind: "counter", description };
}

function describe(state: PoolerState, names: NodeNames): NodeDescription {
  const { options, hosts, busy, isPaused } = state;
  return {
    brief: `${busy} of ${countOpen(state)} busy`,
    rows: [
      ["hosts", hosts?.map((node) => names(node)).join(", ") ?? options.calls],
      ["connections", String(countOpen(state))],
      ["failed connects", String(state.connectFailures)],
    ],
    resources: [
      {
        name: `pool ${options.calls}`,
        held: busy,
        size: options.poolSize + options.reservePoolSize,
        waiting: countWaiting(state),
      },
    ],
    obstacles: [...(isPaused ? ["Pool paused"] : []), ...(isFailingFast(state) ? ["Cannot connect"] : [])],
  };
}
