/**
 * CoDel (controlled delay). When the queueing delay has exceeded the target for an interval, CoDel sheds requests at
 * dequeue, at an increasing rate, until the delay falls below the target.
 *
 * Source: RFC 8289 (2018), section 5, with requests instead of packets. As with the RFC's single packet, a queue with
 * at most one request left is never too long.
 */
export interface CodelPolicy {
  readonly targetUs: number;
  readonly intervalUs: number;
}

export interface Codel {
  /**
   * The time at which the delay will have exceeded the target for an interval, or Infinity while it is below the target
   * (`first_above_time_`).
   */
  tooLongUs: number;
  isShedding: boolean;
  /** The unrounded time of the next drop, in microseconds (`drop_next_`). */
  nextUs: number;
  /** The drop count in the current dropping state, and its initial value (`count_`, `lastcount_`). */
  count: number;
  firstCount: number;
  /**
   * Whether a request was just shed. If so, the next dequeue either leaves the dropping state or schedules the next
   * drop.
   */
  isUndecided: boolean;
}

export function createCodel(): Codel {
  return { tooLongUs: Infinity, isShedding: false, nextUs: 0, count: 0, firstCount: 0, isUndecided: false };
}

/**
 * Returns whether to shed the request being dequeued. It has waited for `waitedUs`, and `queueLength` others are still
 * queued.
 */
export function shouldShed(
  codel: Codel,
  policy: CodelPolicy,
  waitedUs: number,
  behind: number,
  nowUs: number,
): boolean {
  if (!isTooLong(codel, policy, waitedUs, behind, nowUs)) {
    codel.isShedding = false;
    codel.isUndecided = false;
    return false;
  }
  if (!codel.isShedding) {
    startShedding(codel, policy, nowUs);
    return true;
  }
  if (codel.isUndecided) codel.nextUs += dropIntervalUs(codel, policy);
  codel.isUndecided = nowUs >= codel.nextUs;
  if (codel.isUndecided) codel.count++;
  return codel.isUndecided;
}

/** Resets CoDel when a slot is free and the queue is empty. */
export function onEmptyQueue(codel: Codel): void {
  codel.tooLongUs = Infinity;
  codel.isShedding = false;
  codel.isUndecided = false;
}

/** Whether the delay has been continuously above the target for an interval (§5.6, `dodequeue`). */
function isTooLong(
  codel: Codel,
  { targetUs, intervalUs }: CodelPolicy,
  waitedUs: number,
  behind: number,
  nowUs: number,
): boolean {
  if (waitedUs < targetUs || behind <= 1) codel.tooLongUs = Infinity;
  else if (codel.tooLongUs === Infinity) codel.tooLongUs = nowUs + intervalUs;
  else return nowUs >= codel.tooLongUs;
  return false;
}

/** Enters the dropping state. If it was left recently, resumes at nearly the previous drop rate (§5.5, `dequeue`). */
function startShedding(codel: Codel, policy: CodelPolicy, nowUs: number): void {
  const shed = codel.count - codel.firstCount;
  const isRecent = nowUs - codel.nextUs < 16 * policy.intervalUs;
  codel.isShedding = true;
  codel.count = shed > 1 && isRecent ? shed : 1;
  codel.firstCount = codel.count;
  codel.nextUs = nowUs + dropIntervalUs(codel, policy);
}

/**
 * Returns the interval between drops by the control law (§5.6). The drop rate increases until the queue stops growing.
 */
function dropIntervalUs({ count }: Codel, { intervalUs }: CodelPolicy): number {
  return intervalUs / Math.sqrt(count);
}
