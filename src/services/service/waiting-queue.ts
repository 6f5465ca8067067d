import type { Job, Jobs } from "./job.ts";
import type { Context } from "../../runtime/index.ts";
import { tenantOf, weightOf, type Weights } from "../tenants.ts";
import { createFifo, dequeue, enqueue, slabRemove, type Fifo } from "../../base/index.ts";
import { isProbe } from "../../runtime/index.ts";
import type { QueueDiscipline } from "./options.ts";

/**
 * The requests waiting for a slot. They are split into sub-queues called lanes: one per priority, one per tenant, or a
 * single lane for FIFO and LIFO. Enqueue, dequeue and removal take amortized constant time.
 */
export interface WaitingQueue {
  /** The number of waiting requests, excluding removed ones. */
  length: number;
  /** The number of waiting requests that are health checks. They are included in `length`. */
  checks: number;
  /** The last time at which the queue went from empty to nonempty. */
  nonEmptySinceUs: number;
  readonly lanes: Lane[];
  /** For fair queueing: the lane of each tenant, and the active lanes in round-robin order. */
  readonly laneOf: Map<string, number>;
  readonly activeLanes: Fifo<number>;
  readonly weights: Weights;
  /**
   * The smallest weight of any tenant that has had a request in the queue. Fair queueing divides each weight by this
   * value to get the tenant's number of requests per round. For example, tenants with weights 2 and 6 get 1 and 3
   * requests.
   */
  minWeight: number;
}

/** Request handles, oldest first. Requests that leave early are removed lazily. */
interface Lane {
  handles: number[];
  head: number;
  /** The number of entries in `handles` whose request has already left the queue. */
  removedCount: number;
  /** For fair queueing: whether this tenant's sub-queue is in the round-robin rotation (`WaitingQueue.activeLanes`). */
  isActive: boolean;
  readonly weight: number;
  /**
   * For fair queueing: how many more requests this tenant may dequeue before the round robin moves on to the next
   * tenant. A fraction carries over to the next round.
   */
  credit: number;
}

/**
 * Creates a queue. With fair queueing, tenants are served in proportion to their weights.
 *
 * Source: Shreedhar & Varghese 1995, "Efficient fair queueing using deficit round robin", with every request of size 1.
 */
export function createQueue(weights: Weights): WaitingQueue {
  return {
    length: 0,
    checks: 0,
    nonEmptySinceUs: 0,
    lanes: [],
    laneOf: new Map(),
    activeLanes: createFifo(),
    weights,
    minWeight: Infinity,
  };
}

export function joinQueue(
  queue: WaitingQueue,
  order: QueueDiscipline,
  jobs: Jobs,
  handle: number,
  ctx: Context,
): void {
  const job = jobs.items[handle]!;
  job.lane = laneFor(queue, order, job, ctx);
  const lane = queue.lanes[job.lane]!;
  lane.handles.push(handle);
  if (order === "fair") activateLane(queue, job.lane);
  if (queue.length === 0) queue.nonEmptySinceUs = job.arrivedUs;
  changeLength(queue, job, 1);
}

/** Dequeues the next request. Returns undefined if the queue is empty. */
export function takeNext(queue: WaitingQueue, order: QueueDiscipline, jobs: Jobs): number | undefined {
  while (queue.length > 0) {
    const index = nextLane(queue, order);
    const lane = queue.lanes[index]!;
    if (lane.handles.length === lane.head) {
      endTurn(queue, index);
      continue;
    }
    const handle = order === "lifo" ? lane.handles.pop()! : lane.handles[lane.head++]!;
    trim(lane);
    if (jobs.items[handle]!.hasLeft) {
      lane.removedCount--;
      slabRemove(jobs, handle);
      continue;
    }
    changeLength(queue, jobs.items[handle]!, -1);
    if (order === "fair") chargeLane(queue, index);
    return handle;
  }
  return undefined;
}

/** Marks a queued request as removed. Its handle is freed when the queue discards the entry. */
export function leaveQueue(queue: WaitingQueue, jobs: Jobs, handle: number): void {
  const job = jobs.items[handle]!;
  const lane = queue.lanes[job.lane]!;
  job.hasLeft = true;
  changeLength(queue, job, -1);
  lane.removedCount++;
  if (lane.removedCount < 64 || lane.removedCount * 2 < lane.handles.length - lane.head) return;
  // At least half of the entries in this sub-queue are for requests that have already left, so filter them out now.
  // With LIFO, dequeuing might never reach those at the old end.
  const entries = lane.handles.slice(lane.head);
  lane.handles = entries.filter((one) => !jobs.items[one]!.hasLeft);
  for (const one of entries) if (jobs.items[one]!.hasLeft) slabRemove(jobs, one);
  lane.head = 0;
  lane.removedCount = 0;
}

/** Returns the handles of all waiting requests, in no particular order. */
export function waitingHandles({ lanes }: WaitingQueue, jobs: Jobs): readonly number[] {
  return lanes
    .flatMap(({ handles, head }) => handles.slice(head))
    .filter((handle) => !jobs.items[handle]!.hasLeft);
}

/** Returns a queue with the same requests, arranged for another discipline. */
export function reorderQueue(
  queue: WaitingQueue,
  order: QueueDiscipline,
  jobs: Jobs,
  ctx: Context,
): WaitingQueue {
  const reordered = createQueue(queue.weights);
  const all = queue.lanes.flatMap(({ handles, head }) => handles.slice(head));
  for (const handle of all.sort((a, b) => jobs.items[a]!.arrivedUs - jobs.items[b]!.arrivedUs)) {
    if (jobs.items[handle]!.hasLeft) slabRemove(jobs, handle);
    else joinQueue(reordered, order, jobs, handle, ctx);
  }
  reordered.nonEmptySinceUs = queue.nonEmptySinceUs;
  return reordered;
}

function changeLength(queue: WaitingQueue, { request }: Job, by: 1 | -1): void {
  queue.length += by;
  if (isProbe(request)) queue.checks += by;
}

function activateLane(queue: WaitingQueue, index: number): void {
  const lane = queue.lanes[index]!;
  if (!lane.isActive) enqueue(queue.activeLanes, index);
  lane.isActive = true;
}

/**
 * Accounts for one request dequeued from a tenant's sub-queue, as in deficit round robin. In each round, the tenant
 * gets credit in proportion to its weight, and each request costs 1. The next tenant is served once the credit falls
 * below 1 or the sub-queue is empty.
 */
function chargeLane(queue: WaitingQueue, index: number): void {
  const lane = queue.lanes[index]!;
  if (lane.credit < 1) lane.credit += lane.weight / queue.minWeight;
  lane.credit--;
  if (lane.credit < 1 || lane.handles.length === lane.head) endTurn(queue, index);
}

/**
 * Moves the fair-queueing round robin on to the next tenant. The current tenant's sub-queue (lane `index`) goes to the
 * back of the rotation. If it is empty, it leaves the rotation and forfeits its unused share (`credit`), as in deficit
 * round robin.
 */
function endTurn(queue: WaitingQueue, index: number): void {
  const lane = queue.lanes[index]!;
  dequeue(queue.activeLanes);
  lane.isActive = false;
  if (lane.handles.length > lane.head) activateLane(queue, index);
  else lane.credit = 0;
}

function laneFor(queue: WaitingQueue, order: QueueDiscipline, job: Job, ctx: Context): number {
  let index = 0;
  let weight = 1;
  if (order === "priority") {
    index = job.request.priority ?? 5;
  } else if (order === "fair") {
    const tenant = tenantOf(job, ctx);
    index = queue.laneOf.get(tenant) ?? queue.lanes.length;
    queue.laneOf.set(tenant, index);
    weight = weightOf(queue.weights, tenant);
    queue.minWeight = Math.min(queue.minWeight, weight);
  }
  while (index >= queue.lanes.length)
    queue.lanes.push({ handles: [], head: 0, removedCount: 0, isActive: false, weight, credit: 0 });
  return index;
}

/**
 * Returns the index of the sub-queue to serve next. With fair queueing, that sub-queue may be empty, because it can
 * stay in the rotation after its requests have timed out or been canceled.
 */
function nextLane({ lanes, activeLanes }: WaitingQueue, order: QueueDiscipline): number {
  if (order === "fair") return activeLanes.items[activeLanes.head]!;
  if (order !== "priority") return 0;
  return lanes.findIndex(({ handles, head }) => handles.length > head);
}

/** Frees the memory of dequeued entries. */
function trim(lane: Lane): void {
  if (lane.head === lane.handles.length) {
    lane.handles.length = 0;
    lane.head = 0;
  } else if (lane.head >= 64 && lane.head * 2 >= lane.handles.length) {
    lane.handles.splice(0, lane.head);
    lane.head = 0;
  }
}
