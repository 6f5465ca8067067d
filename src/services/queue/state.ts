import { createFifo, type Fifo } from "../../base/index.ts";
import type {
  ClientRequest,
  Context,
  Durable,
  NodeId,
  Operation,
  SyncedSteps,
  Saturation,
} from "../../runtime/index.ts";
import { initialCallId, createWindow, type DeduplicationWindow } from "../../rpc/index.ts";
import { createSlab, type Slab } from "../slab.ts";
import { createFreeSlots, type FreeSlots } from "./free-slots.ts";
import type { StoredMessage } from "./messages.ts";
import { resolveQueueOptions, type QueueOptions, type QueueConfig } from "./options.ts";

/**
 * The state of a queue. Times are in microseconds on the node's clock. Messages and deliveries are identified by slab
 * handles.
 */
export interface QueueState extends SyncedSteps<Sender> {
  readonly options: QueueOptions;
  readonly messages: Slab<Message>;
  /** A heap of deliverable messages. Finished messages are removed lazily. */
  readonly ready: number[];
  /** With `orderByKey`: the messages waiting behind the first unfinished message of each key. */
  readonly waitingByKey: Map<string, Fifo<number>>;
  /** The number of messages that are neither in flight nor finished. */
  waiting: number;
  /** A min-heap of waiting messages by id. Stale entries are removed when they reach the top. */
  readonly waitingByAge: { readonly id: number; readonly handle: number }[];
  /** The enqueue time of each message, including those in flight, by id. Oldest first. */
  readonly enqueuedUsById: Map<number, number>;
  /**
   * With `delivery: at-most-once`: the send time of each delivery, by id, oldest first. An entry is removed when the
   * delivery ends or its visibility timeout expires.
   */
  readonly awaitingResponse: Map<number, number>;
  /** The number of waiting messages whose first delivery is not due yet. */
  delayed: number;
  readonly deliveries: Slab<Delivery>;
  /** The number of current deliveries whose visibility timeout has expired. */
  overdue: number;
  /**
   * The message handle of each delivery that expired without a response, by delivery id. A late response may still
   * acknowledge the message.
   */
  readonly expiredDeliveries: Map<number, number>;
  /**
   * The network can duplicate a delivery request into copies 1 and 2. If one copy has failed and the other has no
   * response yet, this maps the delivery id to the number of the failed copy. See `isFinalResponse`.
   */
  readonly failedCopies: Map<number, number>;
  readonly consumers: readonly Consumer[];
  readonly freeSlots: FreeSlots;
  /** Producers blocked until the queue has capacity. */
  readonly blocked: Fifo<Sender>;
  /**
   * Tracks duplicates among the messages of blocked producers, which arise when a producer retries while the queue is
   * full. For each `operationId`, holds the number of blocked copies and whether one of them has since been stored.
   * Used only with `deduplicationWindow`.
   */
  readonly blockedCopies: Map<number | undefined, { count: number; isStored: boolean }>;
  /** Undefined without `deduplicationWindow`. */
  readonly window: DeduplicationWindow | undefined;
  readonly deadLetterQueue: StoredMessage[];
  /** Whether a sync of recent acknowledgments is scheduled. */
  isFlushScheduled: boolean;
  /**
   * The lowest and highest `Message.position` assigned so far. Requeuing at the head decrements `headPosition`, and
   * adding at the tail increments `tailPosition`.
   */
  headPosition: number;
  tailPosition: number;
  /** The last id assigned to a message or a delivery. Ids increase monotonically, even across restarts. */
  lastId: number;
  readonly counts: QueueCounts;
  /**
   * Counts how often the `prefetch` limit was a bottleneck: all messages that became ready, and those that found a long
   * backlog of ready messages while a delivery was in flight.
   */
  readonly saturation: Saturation;
  /**
   * The settings that came into play during the run, such as a TTL that expired. The others are reported to the user as
   * having had no effect. Some settings need no flag here, because a counter in `counts` gives the same information, as
   * `deduplicated` does for `deduplicationWindow`.
   */
  readonly triggered: Partial<
    Record<
      | "perKey"
      | "order"
      | "ttl"
      | "overflow"
      | "backpressure"
      | "redelivery"
      | "deliveries"
      | "expiries"
      | "late"
      | "prefetch"
      | "requeue.rejected"
      | "requeue.expired",
      boolean
    >
  >;
}

/** Message counts by outcome. */
export interface QueueCounts {
  arrived: number;
  repeated: number;
  refused: number;
  dropped: number;
  lost: number;
  /** Carried over from before a restart. See `QueueAccounting`. */
  unconfirmed: number;
  interrupted: number;
  deduplicated: number;
  rejected: number;
  expired: number;
  redelivered: number;
  processed: number;
  acknowledged: number;
}

export interface Sender {
  readonly client: NodeId;
  readonly request: ClientRequest;
}

export interface Message extends Operation {
  /**
   * The message's id. Messages and deliveries take their ids from one increasing counter, so a response to a delivery
   * with a smaller id cannot be for this message.
   */
  readonly id: number;
  readonly tenant: string | undefined;
  readonly priority: number;
  /** Whether the message was redriven from the dead-letter queue, which makes its first delivery a redelivery. */
  readonly isRedriven: boolean;
  /**
   * Whether the message had already left the queue, but a crash brought it back because the removal was not synced. The
   * metrics have already counted its outcome, so if it is dropped now, the `dropped` counter does not increase.
   */
  readonly wasRemoved?: true;
  readonly storedUs: number;
  /** The sort key in the queue. */
  position: number;
  /** Counts of deliveries: all, those that ended with an error, and those that got no response. */
  deliveries: number;
  rejections: number;
  expiries: number;
  /** Whether the message is still within its `deliveryDelay`. */
  isDelayed: boolean;
  where: "ready" | "later" | "behind" | "out" | "done";
  /** The handle and send time of the latest delivery. */
  delivery: number;
  sentUs: number;
}

/** A message in flight to a consumer. */
export interface Delivery {
  readonly message: number;
  readonly consumer: number;
  readonly node: NodeId;
  readonly id: number;
  /**
   * Whether the message is no longer tied to this delivery, for example because it was requeued or removed. The
   * consumer may still be processing it.
   */
  isDetached: boolean;
  /**
   * Whether the delivery's visibility timeout has expired. The delivery may keep its prefetch slot for some time after
   * that.
   */
  isOverdue: boolean;
  readonly sentUs: number;
  /**
   * Whether the consumer has restarted or failed over since the delivery was sent. The delivery then no longer counts
   * against `prefetch`, but its message is not redelivered until the visibility timeout expires.
   */
  isOrphaned: boolean;
}

export interface Consumer {
  /**
   * The node that receives deliveries. If the consumer is a store with roles, such as leader and follower, this changes
   * on failover.
   */
  node: NodeId;
  /**
   * The start time of the consumer's process, in microseconds. Undefined until the consumer responds to a heartbeat.
   * Always undefined if the consumer is a replicated store whose nodes have roles, such as leader and follower.
   */
  startedUs: number | undefined;
  /**
   * Whether deliveries are paused, either during the backoff after a redirect or while `isSuspected`. This does not
   * imply that the consumer has failed.
   */
  isSuspended: boolean;
  /**
   * Whether the queue suspects that the consumer has failed. Implies `isSuspended`.
   *
   * It is set when a visibility timeout expires, when the connection closes, or if the consumer is `initiallyDown` and
   * still stopped when the queue starts. A heartbeat response clears it. If the consumer is a store with roles, that
   * response must come from `node` and show that it accepts writes.
   */
  isSuspected: boolean;
  /**
   * Whether the consumer is considered down, which is a stronger state than `isSuspected`. It is set in either case:
   *
   * - The queue suspected a failure, and then got no heartbeat response for a full `HEARTBEAT_INTERVAL_US`.
   * - The scenario declares the consumer `initiallyDown`, and it was not running yet when the queue started.
   *
   * If the consumer is a replicated store, the queue then switches to any node that accepts writes, even a leader with
   * an older term. Implies `isSuspected` and is cleared with it.
   */
  isUnresponsive: boolean;
  /**
   * The handles of the deliveries that have had no response for `HEARTBEAT_INTERVAL_US`. While there are any, the queue
   * sends heartbeats, and `isProbing` says whether that timer is set.
   */
  readonly slowDeliveries: Set<number>;
  isProbing: boolean;
  /**
   * The number of this consumer's free prefetch slots that are set aside because deliveries to it are paused. They
   * become available again when deliveries resume.
   */
  withheld: number;
  /** The number of consecutive redirects that have changed `node`. Any other response to a delivery resets it. */
  consecutiveRedirects: number;
  /** For a store with roles: the leader with the highest term that has responded to a heartbeat. */
  leader: { readonly node: NodeId; readonly term: number } | undefined;
  /**
   * Whether a redirect has named a different leader than the one in `leader`. The next accepted heartbeat response from
   * a leader clears it.
   *
   * Only a redirect is evidence of a new leader. That another node has accepted a delivery is not, because in chain
   * replication any node forwards writes to the head.
   */
  isLeaderReplaced: boolean;
  /** Whether the store has ever redirected a delivery, which shows that not every node accepts writes. */
  hasRedirected: boolean;
  /**
   * The number of unanswered heartbeats, counting only those sent to check on slow deliveries. Reset when `node`
   * responds to a heartbeat.
   */
  pendingHeartbeats: number;
}

export function createQueueState(config: QueueConfig, ctx: Context, durable?: Durable): QueueState {
  const options = resolveQueueOptions(config);
  const nodes = ctx.resolve(options.consumer);
  const consumers = (ctx.hasRoles(options.consumer) ? nodes.slice(0, 1) : nodes).map(createConsumer);
  return {
    options,
    unsynced: [],
    syncing: [],
    messages: createSlab(),
    ready: [],
    waitingByKey: new Map(),
    waiting: 0,
    waitingByAge: [],
    enqueuedUsById: new Map(),
    awaitingResponse: new Map(),
    delayed: 0,
    deliveries: createSlab(),
    overdue: 0,
    expiredDeliveries: new Map(),
    failedCopies: new Map(),
    consumers,
    freeSlots: createFreeSlots(),
    blocked: createFifo(),
    blockedCopies: new Map(),
    window:
      options.deduplicationWindow === 0 ? undefined : createWindow(options.deduplicationWindow, durable),
    deadLetterQueue: [],
    isFlushScheduled: false,
    headPosition: 0,
    tailPosition: 0,
    lastId: initialCallId(ctx.monotonicTime()),
    saturation: { requests: 0, heldBack: 0 },
    triggered: {},
    counts: {
      arrived: 0,
      repeated: 0,
      refused: 0,
      dropped: 0,
      lost: 0,
      unconfirmed: 0,
      interrupted: 0,
      deduplicated: 0,
      rejected: 0,
      expired: 0,
      redelivered: 0,
      processed: 0,
      acknowledged: 0,
    },
  };
}

function createConsumer(node: NodeId): Consumer {
  return {
    node,
    startedUs: undefined,
    isSuspended: false,
    isSuspected: false,
    isUnresponsive: false,
    slowDeliveries: new Set(),
    isProbing: false,
    withheld: 0,
    consecutiveRedirects: 0,
    leader: undefined,
    isLeaderReplaced: false,
    hasRedirected: false,
    pendingHeartbeats: 0,
  };
}
