/**
 * The stream's own node when its partitions are replicated. It stands for Kafka's client library and group coordinator:
 * it sends each write to the partition's leader, and fetches committed messages for the consumer groups. Its logs hold
 * the messages that it has fetched, and it delivers from them only while their leader responds.
 */
import { pluralize, truncate, valueAt } from "../../../base/index.ts";
import { respond } from "../../../rpc/index.ts";
import type { SettingPart, ClientRequest, Context, NodeId } from "../../../runtime/index.ts";
import { commit, persistPosition } from "../commits.ts";
import { countUnsettled, seek, setDone, type ConsumerGroup } from "../consumer-group.ts";
import { deliver, publish, withdraw } from "../deliveries.ts";
import { abandon } from "../members.ts";
import type { LogRecord } from "../partition-log.ts";
import type { StreamState } from "../state.ts";
import { fetchAfter, isCurrent, truncationOffset } from "./epochs.ts";
import type { FetchReply, Heartbeat, Produce, ProduceReply, ReplicationMessage } from "./messages.ts";
import { NO_LEADER, rejectionOf, topicConfigOf, type Metadata } from "./metadata.ts";
import {
  brokersOf,
  controllerOf,
  fetchWaitUs,
  heartbeatIntervalUs,
  type ReplicationOptions,
} from "./options.ts";

export const CLIENT_TIMERS: readonly string[] = ["fetch", "metadata"];

/** After this many fetch timeouts in a row, consumers get no more messages from the partition. */
const MAX_MISSED_FETCHES = 2;

export function startClient(state: StreamState, ctx: Context): void {
  ctx.setTimer("metadata", 0);
  for (const partition of state.logs.keys()) sendFetch(state, partition, ctx);
}

/** Applies `acks` to later writes, and sends the settings of the topic to the controller. */
export function reconfigureClient(state: StreamState, replication: ReplicationOptions, ctx: Context): void {
  state.options = { ...state.options, replication };
  state.replication!.config = topicConfigOf(replication, ctx.monotonicTime());
  ctx.setTimer("metadata", 0);
}

/** `acks` is the producer's setting. Those of the topic take effect only when the controller has them. */
export function whyTopicSettingIsPending({ key }: SettingPart): string | undefined {
  return key !== "acks" ? "the change has not reached the controller" : undefined;
}

/** Sends a write to its leader. The producer's own policy times it out and retries it. */
export function produce(
  { options, replication }: StreamState,
  partition: number,
  client: NodeId,
  request: ClientRequest,
  ctx: Context,
): void {
  const { metadata } = replication!;
  const { acks } = options.replication!;
  const own = metadata.partitions[partition]!;
  const error = rejectionOf(metadata, partition, acks);
  const brokers = ctx.resolve(brokersOf(options.linked!.system!));
  if (error !== undefined) respond(client, request, { outcome: "fail", error }, ctx);
  else ctx.send<Produce>(brokers[own.leader]!, { kind: "Produce", partition, client, request, acks });
}

/** Returns a phrase for each reason why partitions reject writes. */
export function describeRejections({ options, replication }: StreamState): string[] {
  const errors = replication?.metadata.partitions.map((_, partition) =>
    rejectionOf(replication.metadata, partition, options.replication!.acks),
  );
  return Object.entries({
    unavailable: "without a leader",
    "too-few-replicas": "with too few in-sync replicas",
  }).flatMap(([error, reason]) => {
    const count = errors?.filter((one) => one === error).length ?? 0;
    return count === 0 ? [] : `${pluralize(count, "partition")} ${reason}`;
  });
}

export function onClientMessage(state: StreamState, message: ReplicationMessage, ctx: Context): void {
  if (message.kind === "ProduceReply") onProduceReply(state, message, ctx);
  else if (message.kind === "FetchReply") onFetchReply(state, message, ctx);
  else if (message.kind === "Metadata") onMetadata(state, message.metadata, ctx);
}

export function onClientTimer(state: StreamState, name: string, partition: number, ctx: Context): void {
  const { options, logs } = state;
  const { metadata, missedFetches, config } = state.replication!;
  if (name === "fetch") {
    if (++missedFetches[partition]! > MAX_MISSED_FETCHES) logs[partition]!.isOffline = true;
    sendFetch(state, partition, ctx);
    return;
  }
  const [controller] = ctx.resolve(controllerOf(options.linked!.system!));
  ctx.send<Heartbeat>(controller!, { kind: "BrokerHeartbeat", version: metadata.version, config });
  ctx.setTimer("metadata", heartbeatIntervalUs(options.replication!));
}

function onProduceReply(
  state: StreamState,
  { partition, client, request, result }: ProduceReply,
  ctx: Context,
): void {
  if (typeof result === "string") {
    // The write may be in the log, if only because the network has duplicated it.
    respond(client, request, { outcome: "info", error: result }, ctx);
    return;
  }
  const { offset, record } = result;
  if (!hasRecord(state, partition, offset, record))
    state.replication!.unfetched[partition]!.set(`${offset} ${record.leaderEpoch}`, result);
  respond(client, request, { outcome: "ok" }, ctx);
}

function onMetadata(state: StreamState, metadata: Metadata, ctx: Context): void {
  const replication = state.replication!;
  const known = replication.metadata;
  if (metadata.version <= known.version) return;
  replication.metadata = metadata;
  metadata.partitions.forEach(({ leaderEpoch }, partition) => {
    if (leaderEpoch === known.partitions[partition]!.leaderEpoch) return;
    state.logs[partition]!.isOffline = true;
    sendFetch(state, partition, ctx);
  });
}

function sendFetch({ options, replication, logs }: StreamState, partition: number, ctx: Context): void {
  const { leader, leaderEpoch } = replication!.metadata.partitions[partition]!;
  if (leader === NO_LEADER) return;
  const brokers = ctx.resolve(brokersOf(options.linked!.system!));
  ctx.send(brokers[leader]!, fetchAfter(logs[partition]!.messages, partition, leaderEpoch));
  ctx.setTimer("fetch", fetchWaitUs(options.replication!), partition);
}

function onFetchReply(state: StreamState, reply: FetchReply, ctx: Context): void {
  const { metadata, missedFetches } = state.replication!;
  const { partition } = reply.fetch;
  const log = state.logs[partition]!;
  if (!isCurrent(reply, log.messages, metadata.partitions[partition]!.leaderEpoch)) return;
  if (reply.divergence !== undefined) {
    truncateFetched(state, partition, truncationOffset(log.messages, reply.divergence), ctx);
    sendFetch(state, partition, ctx);
    return;
  }
  missedFetches[partition] = 0;
  log.isOffline = false;
  for (const group of state.groups) deliver(state, group, partition, ctx);
  for (const record of reply.records) publish(state, partition, record, ctx);
  settleUnfetched(state, reply, ctx);
  // After an empty reply, the leader still holds the fetch.
  if (reply.records.length > 0) sendFetch(state, partition, ctx);
}

/** Forgets the acknowledged messages that have now been fetched, and counts those that the leader does not have. */
function settleUnfetched(state: StreamState, { fetch, epochStart }: FetchReply, ctx: Context): void {
  const { partition, leaderEpoch } = fetch;
  const unfetched = state.replication!.unfetched[partition]!;
  let lost = 0;
  for (const [key, { offset, record }] of unfetched) {
    const isFetched = hasRecord(state, partition, offset, record);
    const isLost =
      !isFetched &&
      record.leaderEpoch! < leaderEpoch &&
      (offset >= epochStart || offset < state.logs[partition]!.messages.length);
    if (isFetched || isLost) unfetched.delete(key);
    if (isLost) lost++;
  }
  if (lost === 0) return;
  for (const group of state.groups) group.lost += lost;
  noteLoss(state, partition, lost, "acknowledged", ctx);
}

/** Removes committed messages that a new leader lacks. A group that has not received them never will. */
function truncateFetched(state: StreamState, partition: number, length: number, ctx: Context): void {
  const log = state.logs[partition]!;
  const end = log.messages.length;
  truncate(log.messages, length);
  log.first = Math.min(log.first, length);
  state.appended -= end - length;
  for (const group of state.groups) {
    if (group.next[partition]! > length) rewind(state, group, partition, length, ctx);
    group.lost += countUnsettled(group, partition, length, end);
    forgetFrom(group, partition, length);
    setDone(state.logs, group, partition, group.processedUpTo[partition]!);
  }
  noteLoss(state, partition, end - length, "committed", ctx);
}

/** Moves a group back to the first offset that differs, as a Kafka consumer does when it detects a truncation (KIP-320). */
function rewind(
  state: StreamState,
  group: ConsumerGroup,
  partition: number,
  length: number,
  ctx: Context,
): void {
  for (const handle of group.inFlight.get(partition) ?? []) abandon(group, group.deliveries.items[handle]!);
  withdraw(state, group, partition, false, ctx);
  const isAtMostOnce = group.options.commit === "before";
  seek(
    state.logs,
    group,
    partition,
    isAtMostOnce ? length : Math.min(length, group.processedUpTo[partition]!),
  );
  if (group.committed[partition]! > length) commit(state, group, partition, length, ctx);
  persistPosition(state, group, partition, ctx);
}

/** Clears a group's record of the offsets from `length` on, which other messages will take. */
function forgetFrom(group: ConsumerGroup, partition: number, length: number): void {
  const { settled, settledAhead, deliveredUpTo, unconfirmed, unconfirmedIds } = group;
  settled[partition] = Math.min(settled[partition]!, length);
  deliveredUpTo[partition] = Math.min(deliveredUpTo[partition]!, length);
  const ahead = settledAhead.get(partition);
  for (const offset of ahead ?? []) if (offset >= length) ahead!.delete(offset);
  for (const [id, delivery] of unconfirmed) {
    if (delivery.partition !== partition || delivery.offset < length) continue;
    unconfirmedIds.delete(`${partition}:${delivery.offset}`);
    unconfirmed.set(id, { ...delivery, offset: -1 });
  }
}

function hasRecord(
  { logs }: StreamState,
  partition: number,
  offset: number,
  { leaderEpoch }: LogRecord,
): boolean {
  const { messages } = logs[partition]!;
  return offset < messages.length && valueAt(messages, offset)!.leaderEpoch === leaderEpoch;
}

function noteLoss(state: StreamState, partition: number, count: number, status: string, ctx: Context): void {
  state.replication!.truncated += count;
  const text = `partition ${partition}: the new leader lacks ${pluralize(count, `${status} message`)}`;
  ctx.annotate("data-loss", text, count);
}
