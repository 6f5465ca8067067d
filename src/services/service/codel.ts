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
  firstAboveUs: number;
  isShedding: boolean;
  /** The unrounded time of the next drop, in microseconds (`drop_next_`). */
  nextDropUs: number;
  /** The drop count in the current dropping state, and its initial value (`count_`, `lastcount_`). */
  count: number;
  initialCount: number;
  /**
   * Whether a request was just shed. If so, the next dequeue either leaves the dropping state or schedules the next
   * drop.
   */
  hasJustShed: boolean;
}

export function createCodel(): Codel {
  return {
    firstAboveUs: Infinity,
    isShedding: false,
    nextDropUs: 0,
    count: 0,
    initialCount: 0,
    hasJustShed: false,
  };
}

/**
 * Returns whether to shed the request being dequeued. It has waited for `waitedUs`, and `queueLength` others are still
 * queued.
 */
export function shouldShed(
  codel: Codel,
  policy: CodelPolicy,
  waitedUs: number,
  queueLength: number,
  nowUs: number,
): boolean {
  if (!isTooLong(codel, policy, waitedUs, queueLength, nowUs)) {
    codel.isShedding = false;
    codel.hasJustShed = false;
    return false;
  }
  if (!codel.isShedding) {
    startShedding(codel, policy, nowUs);
    return true;
  }
  if (codel.hasJustShed) codel.nextDropUs += dropIntervalUs(codel, policy);
  codel.hasJustShed = nowUs >= codel.nextDropUs;
  if (codel.hasJustShed) codel.count++;
  return codel.hasJustShed;
}

/** Resets CoDel when a slot is free and the queue is empty. */
export function onEmptyQueue(codel: Codel): void {
  codel.firstAboveUs = Infinity;
  codel.isShedding = false;
  codel.hasJustShed = false;
}

/** Whether the delay has been continuously above the target for an interval (§5.6, `dodequeue`). */
function isTooLong(
  codel: Codel,
  { targetUs, intervalUs }: CodelPolicy,
  waitedUs: number,
  queueLength: number,
  nowUs: number,
): boolean {
  if (waitedUs < targetUs || queueLength <= 1) codel.firstAboveUs = Infinity;
  else if (codel.firstAboveUs === Infinity) codel.firstAboveUs = nowUs + intervalUs;
  else return nowUs >= codel.firstAboveUs;
  return false;
}

/** Enters the dropping state. If it was left recently, resumes at nearly the previous drop rate (§5.5, `dequeue`). */
function startShedding(codel: Codel, policy: CodelPolicy, nowUs: number): void {
  const shed = codel.count - codel.initialCount;
  const isRecent = nowUs - codel.nextDropUs < 16 * policy.intervalUs;
  codel.isShedding = true;
  codel.count = shed > 1 && isRecent ? shed : 1;
  codel.initialCount = codel.count;
  codel.nextDropUs = nowUs + dropIntervalUs(codel, policy);
}

/**
 * Returns the interval between drops by the control law (§5.6). The drop rate increases until the queue stops growing.
 */
function dropIntervalUs({ count }: Codel, { intervalUs }: CodelPolicy): number {
  return intervalUs / Math.sqrt(count);
}
