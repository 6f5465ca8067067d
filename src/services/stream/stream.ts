import {
  CLIENT_MESSAGES,
  createProgramEntry,
  isLoad,
  isProbe,
  isRetry,
  NEVER_APPLIES,
  queueUntilSynced,
  takeSynced,
  type ClientReply,
  type ClientRequest,
  type Context,
  type NodeDescription,
  type NodeId,
  type NodeNames,
  type PendingUpdate,
  type Program,
} from "../../runtime/index.ts";
import { onCallTimer, onDisconnect, respond, RPC_TIMERS, untriggeredLayers } from "../../rpc/index.ts";
import { policyRecovery } from "../broker.ts";
import { onPoll, onReply, onRetry, replay, takeResults } from "./responses.ts";
import { setCommitTimer } from "./commits.ts";
import { measureStream, queueLengthOf, streamMeasures, undeliveredOf, orderedBacklog } from "./measures.ts";
import { streamMetrics } from "./metrics.ts";
import {
  assignPartitions,
  HEARTBEAT_US,
  leave,
  onMembership,
  onRebalanced,
  openSessions,
  requestCommits,
  sendHeartbeats,
} from "./members.ts";
import {
  MAX_CONSUMER_GROUPS,
  streamCalls,
  streamDemand,
  streamOptions,
  streamProblems,
  type StreamOptions,
} from "./options.ts";
import { hashText, valuesOf, pluralize } from "../../base/index.ts";
import {
  countFrom,
  countLost,
  createStream,
  retainedOffsets,
  saveAccounting,
  syncToken,
  unfetchedRecords,
  type StreamAccounting,
  type StreamState,
} from "./state.ts";
import { formatMembers, type ConsumerGroup } from "./consumer-group.ts";
import { publish } from "./deliveries.ts";
import { toRecord } from "./partition-log.ts";
import {
  CLIENT_TIMERS,
  describeRejections,
  onClientMessage,
  onClientTimer,
  produce,
  reconfigureClient,
  whyTopicSettingIsPending,
  startClient,
} from "./replication/client.ts";
import { REPLICATION_MESSAGES, sizeBytes, type ReplicationMessage } from "./replication/messages.ts";
import { ineffectiveReplication, replicationChangeProblems, topicSystems } from "./replication/options.ts";

/**
 * Handles a producer's request. Every write is a message, and a duplicate is acknowledged without being appended again.
 */
export function onRequest(state: StreamState, client: NodeId, request: ClientRequest, ctx: Context): void {
  const { f, session, id } = request;
  if (isLoad(request)) state.arrived++;
  if (isRetry(request)) state.repeated++;
  if (f === "read") state.unsupported++;
  if (isProbe(request) || f === "read") {
    respond(client, request, f === "read" ? UNSUPPORTED : { outcome: "ok" }, ctx);
    return;
  }
  const partition = hashText(request.key) % state.options.partitions;
  if (state.replication !== undefined) {
    produce(state, partition, client, request, ctx);
    return;
  }
  if (id > (state.lastIdBySession.get(session) ?? 0)) {
    state.lastIdBySession.set(session, id);
    publish(state, partition, toRecord(request, ctx), ctx);
  }
  const { durable } = state.options;
  if (!durable) respond(client, request, { outcome: "ok" }, ctx);
  queueUntilSynced(state, durable ? { client, request } : undefined, ctx, syncToken);
}

const UNSUPPORTED = { outcome: "fail", error: "unsupported" } as const;

/** Acknowledges the messages that a completed sync has made durable. */
export function onSynced(state: StreamState, _token: number, ctx: Context): void {
  for (const waiting of takeSynced(state, ctx, syncToken))
    if (waiting !== undefined) respond(waiting.client, waiting.request, { outcome: "ok" }, ctx);
}

const MAX_LISTED_PARTITIONS = 16;
/** A description has no clock. At this time, only the messages that the stream has already deleted count as expired. */
const BEFORE_EXPIRY = 0;

function describeStream(state: StreamState, names: NodeNames): NodeDescription {
  const { groups, logs, appended } = state;
  const obstacles = describeRejections(state);
  return {
    ...(obstacles.length > 0 && { obstacles }),
    brief: groups
      .map((group) => `${group.name} lag ${countFrom(state, group, "processedUpTo", BEFORE_EXPIRY)}`)
      .join(", "),
    rows: [
      ["messages", String(appended)],
      ...groups.map((group): [string, string] => [group.name, formatProgress(state, group)]),
      ...logs
        .slice(0, MAX_LISTED_PARTITIONS)
        .map(({ messages }, partition): [string, string] => [
          `partition ${partition}`,
          [
            pluralize(messages.length, "message"),
            ...groups.map((group) => formatOffset(group, partition, names)),
          ].join(", "),
        ]),
    ],
    partitions: logs.map(({ messages }, partition) => ({
      end: messages.length,
      readers: groups.map(({ name, committed, processedUpTo, owner, members }) => {
        const consumer = members[owner[partition]!];
        const offsets = { name, committed: committed[partition]!, done: processedUpTo[partition]! };
        return consumer === undefined ? offsets : { ...offsets, consumer: names(consumer.node) };
      }),
    })),
  };
}

function formatProgress(state: StreamState, group: ConsumerGroup): string {
  const { redelivered } = state.rpc.edges[group.index]!;
  const lost = countLost(state, group, BEFORE_EXPIRY);
  return [
    `${countFrom(state, group, "processedUpTo", BEFORE_EXPIRY)} behind`,
    formatMembers(group),
    ...(redelivered > 0 ? [`${redelivered} redelivered`] : []),
    ...(lost > 0 ? [`${lost} lost`] : []),
  ].join(", ");
}

function formatOffset(
  { name, processedUpTo, owner, members }: ConsumerGroup,
  partition: number,
  names: NodeNames,
): string {
  const member = members[owner[partition]!];
  return `${name} at ${processedUpTo[partition]}: ${member === undefined ? "unassigned" : names(member.node)}`;
}

/**
 * A partitioned log with consumer groups. Each group receives every message. Within a group, each partition has one
 * consumer, which receives its messages in order.
 *
 * Source, including the defaults: Apache Kafka's documentation, "Design" and "Consumer Configs" (3.2). Kafka consumers
 * fetch messages, whereas this model pushes each message as a call, whose response marks the end of processing.
 */
export const stream: Program<StreamState, ClientRequest | ClientReply | ReplicationMessage, StreamOptions> = {
  name: "stream",
  messages: { ...CLIENT_MESSAGES, ...REPLICATION_MESSAGES },
  timers: ["heartbeat", "session", "poll", "retry", "rebalance", "commit", ...RPC_TIMERS, ...CLIENT_TIMERS],
  init: (options, ctx) => start(createStream(options, ctx), ctx),
  onRestart: (durable, ctx, options, accounting) =>
    start(createStream(options, ctx, durable, accounting as StreamAccounting | undefined), ctx),
  onMessage(state, from, message, ctx) {
    if (message.kind === "Request") onRequest(state, from, message, ctx);
    else if (message.kind === "Response") onReply(state, from, message, ctx);
    else onClientMessage(state, message, ctx);
    takeResults(state, ctx);
  },
  onTimer(state, name, ctx, key) {
    if (RPC_TIMERS.includes(name)) onCallTimer({ rpc: state.rpc, ctx }, name, key);
    else if (CLIENT_TIMERS.includes(name)) onClientTimer(state, name, key, ctx);
    else onGroupTimer(state, name, key, ctx);
    takeResults(state, ctx);
  },
  disk: { onDisk: onSynced },
  network: {
    sizeBytes,
    onDisconnect(state, peer, reason, ctx) {
      const { rpc, groups } = state;
      onDisconnect({ rpc, ctx }, peer, reason, ({ edge }) => groups[edge]?.options.policy === undefined);
      takeResults(state, ctx);
    },
    onMembership(state, system, ctx) {
      for (const group of state.groups)
        if (group.options.consumer === system) onMembership(state, group, ctx);
      takeResults(state, ctx);
    },
  },
  timing: { ignoresWallClock: true },
  admin: {
    commands: ["replay"],
    commandTargets: "many",
    onCommand(state, _command, target, ctx) {
      const groups = state.groups.filter(
        ({ members }) => target === undefined || members.some(({ node }) => node === target),
      );
      if (groups.length === 0) return "no consumer group matches";
      const hasAdvanced = groups.some(({ next }) =>
        state.logs.some(({ first }, partition) => next[partition]! > first),
      );
      if (!hasAdvanced) return "the consumers are already at the oldest retained message";
      for (const group of groups) replay(state, group, ctx);
      takeResults(state, ctx);
      return undefined;
    },
  },
  config: {
    sharedOptions: ["replication"],
    reconfigurable: ["replication"],
    partialOptions: {
      replication: (initial, changed) => replicationChangeProblems(initial.replication, changed.replication),
    },
    onReconfigure: (state, { replication }: Partial<StreamOptions>, ctx) =>
      reconfigureClient(state, replication!, ctx),
    whyPending: whyTopicSettingIsPending,
    untriggeredOptions: (state, neverFired, nowUs) => ({
      retention: retainedOffsets(state, nowUs).every((first) => first === 0) && "no message removed",
      ...Object.fromEntries(
        state.groups.flatMap(({ name, index, options, owner, rebalances, overdue, retried, hadOverlap }) =>
          Object.entries({
            ...untriggeredLayers("policy", [state.rpc.edges[index]!.layers]),
            // A `sessionTimeout` below three heartbeat intervals has an effect even if it never expires, because it
            // makes heartbeats more frequent.
            sessionTimeout:
              rebalances === 0 && options.sessionTimeout >= 3 * HEARTBEAT_US && "no consumer left the group",
            assignor: rebalances === 0 && owner.length === 1 && "one partition and no rebalance",
            commitInterval: neverFired("commit"),
            maxPollRecords:
              options.maxPollRecords > 1 && !hadOverlap && "never two messages of a partition in flight",
            maxPollInterval: overdue === 0 && "never expired",
            retryBackoff: retried === 0 && "no failed delivery",
            rebalance: rebalances === 0 && "no rebalance",
            rebalanceDuration: rebalances === 0 && "no rebalance",
          }).map(([key, evidence]) => [`consumerGroups.${name}.${key}`, evidence]),
        ),
      ),
    }),
    ineffectiveOptions: ({ consumerGroups, replication }, { calleeReplicas, hasWrites }) => {
      const noWrites = !hasWrites && "no writes arrive";
      // The warning for `assignor`, `commit` and `partitions` in a stream that receives no writes. Even without
      // messages, a rebalance moves partitions and commits their offsets. So the warning uses the weaker wording "never
      // applies: no writes arrive" instead of "has no effect".
      const onlyRebalances = noWrites && NEVER_APPLIES + noWrites;
      const ofGroup = {
        assignor: (calleeReplicas === 1 && "the group has only one consumer") || onlyRebalances,
        commit: onlyRebalances,
        ...Object.fromEntries(
          ["commitInterval", "maxPollInterval", "maxPollRecords", "retryBackoff", "policy"].map((key) => [
            key,
            noWrites,
          ]),
        ),
      };
      return {
        partitions: onlyRebalances,
        retention: noWrites,
        durable: noWrites,
        ...(replication && ineffectiveReplication(replication, noWrites)),
        ...Object.fromEntries(
          Object.keys(consumerGroups).flatMap((name) =>
            Object.entries(ofGroup).map(([key, reason]) => [`consumerGroups.${name}.${key}`, reason]),
          ),
        ),
      };
    },
  },
  server: { unsupportedOperations: ["read"], partitions: ({ partitions }) => partitions },
  forwarding: {
    isAsync: true,
    queueLength: queueLengthOf,
    consumerGroups: ({ consumerGroups }) => Object.keys(consumerGroups).length,
    pendingWrites: unprocessed,
    atMostOnceDeliveries: ({ groups }) =>
      groups.flatMap(({ options, deliveries, members }) =>
        deliveries.items.flatMap((one) =>
          options.commit === "before" && one?.isLate === false
            ? { node: members[one.member]!.node, id: one.id }
            : [],
        ),
      ),
    undelivered: undeliveredOf,
    forwards: ["tenant", "priority"],
  },
  metrics: {
    saveAccounting,
    measures: streamMeasures,
    measure: measureStream,
    measureDown: (accounting, nowUs) => measureStream((accounting as StreamAccounting).onDisk, nowUs),
  },
  recovery: {
    ...policyRecovery,
    isAdaptive: () => true,
    saturation: ({ groups }) => groups.map(({ saturation }) => saturation),
    orderedBacklog,
  },
  display: {
    kind: "stream",
    describe: describeStream,
    notes: ["rebalance", "data-loss"],
    keyEvents: ["rebalance", "data-loss"],
    assumptions: [
      "A stream is one node. With `replication`, brokers store the partitions, and this node stands for Kafka's client library and group coordinator. Its crash then loses no messages.",
      "Heartbeats succeed no matter how busy a consumer is.",
      "A stream stores consumer positions on its disk, whereas Kafka's consumers track their own. Messages in flight when the stream crashes are redelivered.",
      "With `commit: before`, an offset is durable as soon as its message is sent, and committing it takes no time.",
      "Messages are pushed: with `commit: before`, those sent to a consumer that is down are lost, up to `maxPollRecords` for each partition.",
      "A rebalance takes a fixed time, during which consumers finish the messages they have received.",
    ],
  },
};

/**
 * Hints for the validation error that a user gets after writing one of these Kafka settings directly under a stream,
 * where it is not a valid key.
 */
const KAFKA_HINTS: ReadonlyMap<string, string> = new Map([
  ["sessionTimeout", 'use "sessionTimeout" in one of the "consumerGroups"'],
  ["replicationFactor", 'use "factor" under "replication"'],
  ...["acks", "minInSyncReplicas", "uncleanLeaderElection"].map(
    (key) => [key, `use "${key}" under "replication"`] as const,
  ),
]);

export const entry = createProgramEntry({
  program: stream,
  options: streamOptions,
  problems: streamProblems,
  calls: streamCalls,
  demand: streamDemand,
  link: (options, linked) => ({ ...options, linked }),
  companions: ({ replication, partitions, durable }, system) =>
    replication && {
      option: "replication",
      systems: topicSystems({ ...replication, stream: system, partitions, durable }),
    },
  metrics: streamMetrics,
  isFlat: true,
  scaling: { reason: "its partitions and rebalances depend on the number of consumers" },
  hintFor: (key) => KAFKA_HINTS.get(key),
});

function onGroupTimer(state: StreamState, name: string, key: number, ctx: Context): void {
  const group = state.groups[key % MAX_CONSUMER_GROUPS]!;
  const index = Math.floor(key / MAX_CONSUMER_GROUPS);
  if (name === "poll") onPoll(state, group, index, ctx);
  else if (name === "retry") onRetry(state, group, index, ctx);
  else if (name === "session") leave(state, group, index, "dead", ctx);
  else if (name === "heartbeat") sendHeartbeats(state, group, ctx);
  else if (name === "rebalance") onRebalanced(state, group, ctx);
  else requestCommits(state, group, ctx);
}

/**
 * Starts the consumer groups. Every consumer starts as a member and remains one until its session expires. The
 * exception is an `initiallyDown` consumer, which joins when it responds to a heartbeat.
 */
function start(state: StreamState, ctx: Context): StreamState {
  for (const group of state.groups) {
    assignPartitions(group);
    openSessions(group, ctx);
    setCommitTimer(group, ctx);
    ctx.setTimer("rebalance", 0, group.index);
  }
  if (state.replication !== undefined) startClient(state, ctx);
  return state;
}

/**
 * Returns the messages that consumers have yet to process. A message that two consumer groups still need appears twice.
 */
function unprocessed(state: StreamState, nowUs: number): readonly PendingUpdate[] {
  const firstOffsets = retainedOffsets(state, nowUs);
  return state.groups.flatMap(
    ({ processedUpTo, next, deliveries, members, options: { consumer, commit } }) => {
      const to = [consumer];
      const isAtMostOnce = commit === "before";
      const retained = state.logs.flatMap(({ messages }, partition) =>
        valuesOf(
          messages,
          Math.max(firstOffsets[partition]!, (isAtMostOnce ? next : processedUpTo)[partition]!),
        ),
      );
      return [
        ...[...retained, ...unfetchedRecords(state)].map(({ f, key, value, operationId }) => ({
          f,
          key,
          value,
          operationId,
          to,
        })),
        // Add the deliveries in flight that the list above misses. A delivery is missing if its offset was committed
        // before processing (`commit: before`), or if its message has since expired from the log. The consumer may
        // still process such a delivery, because the stream retransmits it until there is a response.
        ...deliveries.items.flatMap((one) => {
          if (one === undefined) return [];
          const { f, key, value, operationId } = one.message;
          if (!isAtMostOnce)
            return !one.isLate && one.offset < firstOffsets[one.partition]!
              ? { f, key, value, operationId, to }
              : [];
          return {
            f,
            key,
            value,
            operationId,
            to,
            sentTo: { node: members[one.member]!.node, atUs: one.sentUs },
          };
        }),
      ];
    },
  );
}
