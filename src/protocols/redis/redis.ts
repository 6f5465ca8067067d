import {
  createProgramEntry,
  failureOutcome,
  type ClientRequest,
  type Context,
  type NodeDescription,
  type NodeId,
  type NodeNames,
  type Program,
} from "../../runtime/index.ts";
import { dequeue, enqueue, valueAt, valuesOf } from "../../base/index.ts";
import { describeClientMessage, keyRows } from "../replicated-log/describe.ts";
import { readKey, requestErrorOf, type Outcome } from "../state-machine.ts";
import { describeManagement, NO_NODE, type InfoReply, type Pong } from "../management.ts";
import { REDIS_MESSAGES, sizeBytes, type RedisMessage } from "./messages.ts";
import {
  createRedisState,
  isPrimary,
  randomReplicationId,
  redisOptions,
  redisProblems,
  type Received,
  type RedisOptions,
  type RedisState,
} from "./state.ts";
import {
  CRON_US,
  endResync,
  hasTooFewReplicas,
  noteRole,
  onClose,
  onCommands,
  onReplicaOf,
  onSync,
  sendSync,
  write,
} from "./replication.ts";

/**
 * Redis-style asynchronous replication. The primary responds without waiting for its replicas. There are no elections:
 * each node follows its latest `ReplicaOf` command, and an operator or an external monitor such as the `sentinel`
 * program promotes a replica.
 *
 * Redis documentation, "Redis replication" and "High availability with Redis Sentinel" (version 7.0).
 */
export const redis: Program<RedisState, RedisMessage, RedisOptions> = {
  name: "redis",
  messages: REDIS_MESSAGES,
  timers: ["cron", "resync"],
  init: (options, ctx) => start(options, true, ctx),
  onRestart: (_durable, ctx, options) => start(options, false, ctx),
  onMessage: receive,
  onTimer(state, name, ctx) {
    if (name === "resync") {
      endResync(state, ctx);
      drainInbox(state, ctx);
      return;
    }
    ctx.setTimer("cron", CRON_US);
    if (!isPrimary(state)) sendSync(state, ctx);
  },
  network: {
    sizeBytes,
    onDisconnect(state, peer, reason) {
      if (reason !== "silent") onClose(state, peer);
    },
  },
  timing: { readsWallClock: ({ minReplicas, maxLagUs }) => minReplicas > 0 && maxLagUs > 0 },
  admin: { commands: ["replicaof", "replicaof-no-one"], commandTargets: "one", onCommand },
  config: {
    initialOptions: ["primary"],
    untriggeredOptions: ({ hasRejectedWrite, triggered }) => ({
      fullResyncTime: !triggered.has("fullResyncTime") && "no full resynchronization after the start",
      backlogSize: !triggered.has("backlogSize") && "no replica asked for an older write",
      minReplicas: hasRejectedWrite !== true && "no write rejected",
    }),
    ineffectiveOptions: ({ minReplicas, maxLagUs, fullResyncUs }) => ({
      backlogSize: fullResyncUs === 0 && "it requires `fullResyncTime`",
      maxLag: minReplicas === 0 && "it requires `minReplicas`",
      minReplicas: maxLagUs === 0 && "`maxLag: 0` disables it, as in Redis",
    }),
  },
  store: {
    contents: ({ data }) => data,
    appliedLogs: ({ log }) => [{ length: log.length, versionAt: (index) => valueAt(log, index) }],
    log: ({ log }) => valuesOf(log),
    ignoresSessions: true,
    tokens: () => "ignored",
  },
  replication: {
    roleOf: (state) => ({ role: isPrimary(state) ? "primary" : "replica", term: state.epoch }),
    termLabel: "configuration",
    roles: ["primary", "replica"],
    managedFeatures: () => ["roles"],
  },
  recovery: {
    countdowns({ connectedReplicas, options: { minReplicas, maxLagUs } }, localUs) {
      // Report how close the primary is to rejecting writes. It accepts writes while `minReplicas` replicas have
      // reported within `maxLag`. With `minReplicas: 2`, for example, it starts rejecting them when the second most
      // recent report becomes older than `maxLag`, so the age of that report is what counts.
      const silentUs =
        connectedReplicas.map(({ heardUs }) => localUs - heardUs).sort((a, b) => a - b)[minReplicas - 1] ?? 0;
      return [{ name: "`maxLag` limit", elapsedUs: silentUs <= maxLagUs ? silentUs : 0 }];
    },
  },
  display: {
    describe,
    describeMessage,
    notes: ["role", "elected", "discards", "full-resync"],
    keyEvents: ["discards", "full-resync"],
    assumptions: [
      "Persistence is off: a Redis node loses all data when it restarts.",
      "A Redis node's replication backlog counts writes instead of bytes, and is unlimited without `backlogSize`.",
      "A full resynchronization blocks the primary for `fullResyncTime` (by default 0), whatever the size of its data. Replicas do not share a snapshot.",
      "Retries are not deduplicated: a write that is sent twice is executed twice.",
      "After a pause, a Redis node handles messages in order of arrival. Real Redis may accept all waiting writes before it notices that a replica has left.",
    ],
  },
};

export const entry = createProgramEntry({ program: redis, options: redisOptions, problems: redisProblems });

function start(options: RedisOptions, isInitial: boolean, ctx: Context): RedisState {
  const state = createRedisState(options, ctx);
  state.isInitial = isInitial && !isPrimary(state);
  if (isPrimary(state)) state.history = randomReplicationId(ctx);
  else sendSync(state, ctx);
  ctx.setTimer("cron", CRON_US);
  noteRole(state, ctx);
  return state;
}

function receive(state: RedisState, from: NodeId, message: RedisMessage, ctx: Context): void {
  const received = { from, message, arrivedUs: ctx.monotonicTime() };
  if (state.resync === undefined) onMessage(state, received, ctx);
  else enqueue(state.inbox, received);
}

/**
 * Executes an operator's `REPLICAOF host` or `REPLICAOF NO ONE`. A node that replicates itself never synchronizes, so it
 * serves reads from the data that it has, and rejects writes.
 */
function onCommand(
  state: RedisState,
  command: string,
  target: NodeId | undefined,
  ctx: Context,
): string | undefined {
  const { self, epoch } = state;
  const isPromotion = command === "replicaof-no-one";
  if (isPromotion !== (target === undefined))
    return `\`${command}\` ${isPromotion ? "takes no" : "requires a"} \`target\``;
  if (target !== undefined && !ctx.replicas.includes(target))
    return `${ctx.nameOf(target)} is not a node of the same system`;
  const primary = target === self ? NO_NODE : (target ?? self);
  if (primary === state.primary)
    return `${ctx.nameOf(self)} is already ${target === undefined ? "a primary" : `a replica of ${ctx.nameOf(target)}`}`;
  receive(state, self, { kind: "ReplicaOf", primary, epoch }, ctx);
  return undefined;
}

/** Handles the waiting messages in order, until one of them starts another full resynchronization. */
function drainInbox(state: RedisState, ctx: Context): void {
  const { inbox } = state;
  for (; state.resync === undefined && inbox.head < inbox.items.length; dequeue(inbox))
    onMessage(state, inbox.items[inbox.head]!, ctx);
}

function onMessage(state: RedisState, { from, message, arrivedUs }: Received, ctx: Context): void {
  switch (message.kind) {
    case "Request":
      onRequest(state, from, message, ctx);
      return;
    case "Sync":
      onSync(state, from, message, arrivedUs, ctx);
      return;
    case "Commands":
      onCommands(state, from, message, ctx);
      return;
    case "Close":
      onClose(state, from);
      return;
    case "Ping":
      ctx.send<Pong>(from, { kind: "Pong" });
      return;
    case "Info":
      ctx.send<InfoReply>(from, {
        kind: "InfoReply",
        id: message.id,
        primary: state.primary,
        epoch: state.epoch,
        offset: state.log.length,
        isPaused: ctx.monotonicTime() < state.pausedUntilUs,
        replicas: state.connectedReplicas.map(({ node, offset, repliedUs }) => ({
          node,
          offset,
          silentUs: ctx.monotonicTime() - repliedUs,
        })),
      });
      return;
    case "PauseWrites":
      state.pausedUntilUs = ctx.monotonicTime() + message.forUs;
      return;
    case "ReplicaOf":
      onReplicaOf(state, message, ctx);
      return;
    case "Pong":
    case "InfoReply":
    case "Response":
  }
}

/** Handles a client request. A replica serves reads from its own data and redirects writes to its primary. */
function onRequest(state: RedisState, from: NodeId, request: ClientRequest, ctx: Context): void {
  const { session, id, f, key } = request;
  const requestError = requestErrorOf(request);
  if (requestError !== undefined) {
    ctx.respond(from, { session, id, outcome: "fail", error: requestError });
  } else if (f === "read") {
    ctx.respond(from, { session, id, outcome: "ok", value: readKey(state.data, key) });
  } else if (state.primary === NO_NODE || (isPrimary(state) && ctx.monotonicTime() < state.pausedUntilUs)) {
    ctx.respond(from, { session, id, outcome: "redirect" });
  } else if (!isPrimary(state)) {
    ctx.respond(from, { session, id, outcome: "redirect", leader: state.primary });
  } else if (hasTooFewReplicas(state, ctx)) {
    state.hasRejectedWrite = true;
    ctx.respond(from, { session, id, outcome: failureOutcome(request), error: "too-few-replicas" });
  } else {
    const result: Outcome = { outcome: "ok", value: null };
    write(state, request, result, ctx);
    // Redis does not deduplicate, so a retried `cas` can fail because an earlier attempt succeeded.
    const outcome = result.outcome === "ok" ? "ok" : failureOutcome(request);
    ctx.respond(from, { session, id, outcome, value: result.value, executesRetries: true });
  }
}

function describe(state: RedisState, names: NodeNames): NodeDescription {
  const { primary, log, connectedReplicas, data, epoch } = state;
  const role = isPrimary(state) ? "primary" : "replica";
  return {
    role,
    term: epoch,
    rows: [
      [
        "replica of",
        isPrimary(state) ? "none: it is the primary" : primary === NO_NODE ? "none" : names(primary),
      ],
      ["writes applied", String(log.length)],
      ...connectedReplicas.map(({ node, offset }): [string, string] => [names(node), `offset ${offset}`]),
      ...keyRows(data),
    ],
  };
}

function describeMessage(message: RedisMessage, names: NodeNames): string {
  switch (message.kind) {
    case "Sync":
      return `offset ${message.offset}`;
    case "Commands":
      return `${message.commands.length} after ${message.from}`;
    case "Close":
      return "";
    case "Request":
    case "Response":
      return describeClientMessage(message, names);
    default:
      return describeManagement(message, names);
  }
}
