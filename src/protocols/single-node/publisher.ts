import { PersistentMap } from "../../base/index.ts";
import {
  callDownstream,
  createRpcClient,
  DEFAULT_POLICY,
  deferredContext,
  deferRequest,
  edgeTo,
  takeResult,
  type RpcClient,
} from "../../rpc/index.ts";
import {
  FENCED_READ,
  splitTarget,
  type Context,
  type Durable,
  type Linked,
  type Operation,
} from "../../runtime/index.ts";
import { entryAt, flush, writeCell, type DurableLog } from "../replicated-log/log.ts";
import type { CdcOptions } from "./options.ts";

/** The state of a publisher, which forwards the log's changes to another system one at a time. Plain data. */
export interface Publisher {
  readonly rpc: RpcClient;
  /** The endpoint to call. Defaults to the endpoint that the write named. */
  readonly endpoint: string | undefined;
  readonly pollIntervalUs: number | undefined;
  /**
   * The index of the last acknowledged change. It is persisted by the next fsync, so some changes may be published
   * again after a crash.
   */
  published: number;
  /**
   * The highest published request ID of each session. A retried request appears in the log again but is not a new
   * change.
   */
  readonly lastIds: PersistentMap<number, number>;
  /** The highest fencing token of each lock among the published entries. The store rejects a write with a lower one. */
  readonly tokens: PersistentMap<string, number>;
  isCalling: boolean;
  /**
   * Whether the publisher has fallen behind. It is set if an attempt to publish a change fails, if an attempt is still
   * in flight when the next poll is due, or after a restart. It is cleared once all changes are published.
   */
  isOverdue: boolean;
  /**
   * The time at which this process first tried to send the oldest unpublished change, in microseconds. Undefined if it
   * has not tried yet.
   */
  firstSentUs: number | undefined;
  /** Whether this process has sent the current change. False if the policy refused the call. */
  wasSent: boolean;
}

const CELL = "published";
/** Delay before retrying a failed call, in microseconds. */
const RETRY_DELAY_US = 100_000;

export function createPublisher(
  { to, pollInterval, policy = DEFAULT_POLICY }: CdcOptions,
  linked: Linked | undefined,
  log: DurableLog,
  ctx: Context,
  durable?: Durable,
): Publisher {
  if (pollInterval !== undefined) ctx.setTimer("publish", pollInterval);
  const target = splitTarget(to);
  const publisher: Publisher = {
    rpc: createRpcClient([edgeTo(target.system, policy, ctx)], ctx),
    endpoint: (linked?.targets[to] ?? target).endpoint,
    pollIntervalUs: pollInterval,
    published: 0,
    lastIds: new PersistentMap(),
    tokens: new PersistentMap(),
    isCalling: false,
    isOverdue: durable !== undefined,
    firstSentUs: undefined,
    wasSent: false,
  };
  while (publisher.published < publishedOnDisk(durable)) advance(publisher, log);
  return publisher;
}

/** Marks the next entry of the log as published. */
function advance(publisher: Publisher, log: DurableLog): void {
  const command = entryAt(log, ++publisher.published)!.command!;
  const { session, id, fence } = command;
  if (fence !== undefined && !isFenced(publisher, command)) publisher.tokens.set(fence.lock, fence.token);
  publisher.lastIds.set(session, Math.max(id, publisher.lastIds.get(session) ?? id));
}

/** Returns false for a log entry that changes no data: a retry, a fenced read, or a write with a stale fencing token. */
function isChange(publisher: Publisher, log: DurableLog, index: number): boolean {
  const command = entryAt(log, index)!.command!;
  const isRetry = command.id <= (publisher.lastIds.get(command.session) ?? -Infinity);
  return !isRetry && command.f !== FENCED_READ && !isFenced(publisher, command);
}

function isFenced({ tokens }: Publisher, { fence }: Operation): boolean {
  return fence !== undefined && fence.token < (tokens.get(fence.lock) ?? 0);
}

/** Returns the number of changes that the disk records as published. */
export function publishedOnDisk(durable: Durable | undefined): number {
  return (durable?.cells[CELL] as number | undefined) ?? 0;
}

/** Publishes the next change, if any. `applied` is the number of log entries that have been executed. */
export function publishNext(publisher: Publisher, log: DurableLog, applied: number, ctx: Context): void {
  if (publisher.isCalling) return;
  while (publisher.published < applied && !isChange(publisher, log, publisher.published + 1))
    markPublished(publisher, log, ctx);
  if (publisher.published >= applied) {
    publisher.isOverdue = false;
    return;
  }
  const change = deferRequest(entryAt(log, publisher.published + 1)!.command!);
  // This store has checked the fencing token. A rejection downstream would be retried forever and block all later changes.
  const operation = { ...change, endpoint: publisher.endpoint ?? change.endpoint, fence: undefined };
  publisher.isCalling = true;
  publisher.firstSentUs ??= ctx.monotonicTime();
  callDownstream({ rpc: publisher.rpc, ctx }, 0, 0, operation, deferredContext(change, publisher.wasSent));
  // The policy can end the call immediately, for example at an open circuit breaker.
  takePublishResult(publisher, log, applied, ctx);
}

/** Handles the result of the call that publishes a change, if that call has ended. */
export function takePublishResult(
  publisher: Publisher,
  log: DurableLog,
  applied: number,
  ctx: Context,
): void {
  const result = takeResult(publisher.rpc);
  if (result === undefined) return;
  const { type, error, call } = result;
  publisher.isCalling = false;
  publisher.wasSent ||= call.attempts > 0;
  // Retry the change if the downstream system returned an error or the outcome is unknown. A compare-and-set whose
  // comparison failed there is not an error, so that change counts as published.
  if (type === "info" || error !== undefined) {
    publisher.isOverdue = true;
    ctx.setTimer("publish", RETRY_DELAY_US);
    return;
  }
  markPublished(publisher, log, ctx);
  publishNext(publisher, log, applied, ctx);
}

function markPublished(publisher: Publisher, log: DurableLog, ctx: Context): void {
  advance(publisher, log);
  publisher.firstSentUs = undefined;
  publisher.wasSent = false;
  writeCell(log, CELL, publisher.published, ctx);
  flush(log, ctx);
}

/** Returns the durable changes that the other system has not yet acknowledged. */
export function unpublished(publisher: Publisher, log: DurableLog): readonly Operation[] {
  const changes: Operation[] = [];
  for (let index = publisher.published + 1; index <= log.durable; index++)
    if (isChange(publisher, log, index)) changes.push(entryAt(log, index)!.command!);
  return changes;
}
