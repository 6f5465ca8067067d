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
import { callsBefore, createWindow, type DeduplicationWindow } from "../../rpc/index.ts";
import { createPlaces, type Places } from "../slab.ts";
import { createFreeSlots, type FreeSlots } from "./free-slots.ts";
import type { Stored } from "./messages.ts";
import { completeQueue, type QueueOptions, type WrittenQueue } from "./options.ts";

/** Times on the node's clock, µs. Messages are known by their place, and deliveries by theirs. */
export interface QueueState extends SyncedSteps<Sender> {
  readonly options: QueueOptions;
  readonly messages: Places<Message>;
  /** A heap of the messages that can be delivered, and of some that are done since. */
  readonly ready: number[];
  /** With `perKey`: messages behind the first one of their key that is not done. */
  readonly behind: Map<string, Fifo<number>>;
  /** Messages that are neither out nor done. */
  waiting: number;
  /** A min-heap by id of the waiting messages. Entries of messages that have left are removed when they reach the top. */
  readonly byAge: { readonly id: number; readonly place: number }[];
  /** When each message was stored, by id, oldest first. It includes those that are out. */
  readonly held: Map<number, number>;
  /** With `acknowledges: before`: when each delivery was sent, by id, oldest first, until it ends or its lease expires. */
  readonly awaited: Map<number, number>;
  /** The waiting messages whose first delivery is not due yet. */
  delayed: number;
  readonly deliveries: Places<Delivery>;
  /** The number of deliveries with `isOverdue`. */
  overdue: number;
  /** The message index of each delivery that expired without a response, by delivery id. A late response may still acknowledge it. */
  readonly unanswered: Map<number, number>;
  /** See `isFinalAnswer`. */
  readonly failedCopies: Map<number, number>;
  readonly consumers: readonly Consumer[];
  readonly free: FreeSlots;
  /** Senders that wait until there is room. */
  readonly blocked: Fifo<Sender>;
  /** With `deduplicates`, by `operationId`: how many of `blocked` carry it, and whether one copy has been stored since they began to wait. */
  readonly blockedCopies: Map<number | undefined, { count: number; isStored: boolean }>;
  /** Undefined without `deduplicates`. */
  readonly window: DeduplicationWindow | undefined;
  readonly dead: Stored[];
  /** A sync for what was acknowledged lately is due. */
  isFlushing: boolean;
  /** Positions given last at the front and at the end. */
  first: number;
  last: number;
  /** The last id given to a message or a delivery. Ids increase, also across restarts. */
  sent: number;
  readonly counts: QueueCounts;
  /** Of `prefetch`. */
  readonly saturation: Saturation;
  /** The settings that may have acted, where no counter shows it. */
  readonly triggered: Partial<
    Record<
      | "perKey"
      | "order"
      | "ttl"
      | "room"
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

/** Messages so far, by what became of them. */
export interface QueueCounts {
  arrived: number;
  repeated: number;
  refused: number;
  dropped: number;
  lost: number;
  /** From earlier processes; see `QueueAccounting`. */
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
  /** Smaller than the ids of its deliveries. */
  readonly id: number;
  readonly tenant: string | undefined;
  readonly priority: number;
  /** True if it was a dead letter, so that its first delivery is a redelivery. */
  readonly isRedriven: boolean;
  /** True if a crash undid its removal. Its outcome has been counted, so it does not count as dropped. */
  readonly wasRemoved?: true;
  readonly storedUs: number;
  /** Its place in the order. */
  position: number;
  /** Deliveries so far, those that ended with an error, and those that ended without an answer. */
  deliveries: number;
  rejections: number;
  expiries: number;
  /** Its `delay` is not over. */
  isDelayed: boolean;
  where: "ready" | "later" | "behind" | "out" | "done";
  /** The index and the time of its newest delivery. */
  delivery: number;
  sentUs: number;
}

/** A message in the hands of a consumer. */
export interface Delivery {
  readonly message: number;
  readonly consumer: number;
  readonly node: NodeId;
  readonly id: number;
  /** Its message is no longer this consumer's, who may still be at work. */
  hasEnded: boolean;
  /** Its first lease is over. */
  isOverdue: boolean;
  readonly sentUs: number;
  /** The consumer has restarted or failed over since. The delivery waits for its lease, but no longer counts against `prefetch`. */
  isOrphaned: boolean;
}

export interface Consumer {
  /** Another one after a while where it is a store with a leader. */
  node: NodeId;
  /** When its process started, µs; undefined until it responds to a heartbeat, and for a store with roles. */
  startedUs: number | undefined;
  /**
   * True while the queue delivers nothing to it: during the backoff after a redirect, or while `isDoubted`. It does not imply
   * that the consumer has failed.
   */
  isSuspended: boolean;
  /**
   * True while the queue suspects a failure: a lease has expired, the connection has closed, or it was a stopped spare when the
   * queue started. A heartbeat response clears it; for a store with roles, only one from `node` that shows it accepts writes.
   * Implies `isSuspended`.
   */
  isDoubted: boolean;
  /**
   * True once it has been doubted for a full heartbeat interval (`CHECK_US`), or from the start for a stopped spare. The queue then
   * switches to any node of a store that accepts writes, even a leader with an older term. Implies `isDoubted` and is cleared with it.
   */
  isSilent: boolean;
  /** The indexes of its deliveries for which it gets heartbeats, and whether the timer for the next one is set. */
  readonly slowDeliveries: Set<number>;
  isProbing: boolean;
  /** The number of its free slots that were skipped while it was suspended. */
  withheld: number;
  /** The number of redirects that have changed `node` since the last response to a delivery that was not a redirect. */
  misses: number;
  /** For a store with roles: the leader with the highest term that has responded to a heartbeat. */
  leader: { readonly node: NodeId; readonly term: number } | undefined;
  /**
   * True if the queue has followed a hint that names another leader since a heartbeat last confirmed `leader`. A successful
   * delivery to another node is no such evidence, because the nodes of a chain forward writes to the head.
   */
  isLeaderReplaced: boolean;
  /** True once the store has redirected a delivery, which shows that not every node accepts writes. */
  hasRedirected: boolean;
  /** The number of heartbeats for slow deliveries since `node` last responded to one. */
  pendingHeartbeats: number;
}

export function createQueueState(written: WrittenQueue, ctx: Context, durable?: Durable): QueueState {
  const options = completeQueue(written);
  const nodes = ctx.resolve(options.consumer);
  const consumers = (ctx.hasRoles(options.consumer) ? nodes.slice(0, 1) : nodes).map(createConsumer);
  return {
    options,
    unsynced: [],
    syncing: [],
    messages: createPlaces(),
    ready: [],
    behind: new Map(),
    waiting: 0,
    byAge: [],
    held: new Map(),
    awaited: new Map(),
    delayed: 0,
    deliveries: createPlaces(),
    overdue: 0,
    unanswered: new Map(),
    failedCopies: new Map(),
    consumers,
    free: createFreeSlots(),
    blocked: createFifo(),
    blockedCopies: new Map(),
    window:
      options.deduplicationWindow === 0 ? undefined : createWindow(options.deduplicationWindow, durable),
    dead: [],
    isFlushing: false,
    first: 0,
    last: 0,
    sent: callsBefore(ctx.monotonicTime()),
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
    isDoubted: false,
    isSilent: false,
    slowDeliveries: new Set(),
    isProbing: false,
    withheld: 0,
    misses: 0,
    leader: undefined,
    isLeaderReplaced: false,
    hasRedirected: false,
    pendingHeartbeats: 0,
  };
}
