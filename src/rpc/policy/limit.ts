import { createFifo, dequeue, enqueue, fifoLength, type Fifo } from "../../base/index.ts";

export const LIMIT_RULES = ["token-bucket", "fixed-window", "sliding-window", "sliding-log"] as const;

/** A rate limit, of a caller or of a service: `calls` in each `perUs`. */
export interface LimitPolicy {
  readonly calls: number;
  readonly perUs: number;
  /**
   * `bucket`: tokens that fill up evenly. `window`: a count that begins anew with the first request after its end, so that twice as
   * many may pass around that moment. `sliding`: the count of the last window beside that of this one, taken for spread evenly
   * (Cloudflare 2017, "How we built rate limiting capable of scaling to millions of domains"). `log`: no span of that length has more.
   */
  readonly algorithm: (typeof LIMIT_RULES)[number];
  /** Size of the bucket. */
  readonly burst: number;
  /** After a refusal everything is refused for so long, µs. */
  readonly blockDurationUs: number;
}

export interface Limit {
  /** Of the bucket, each as `perUs` parts: whole numbers, so that a token is there at the microsecond at which it is due. */
  parts: number;
  filledUs: number;
  /** Of a window: its beginning, the requests since, and with `sliding` those of the window before. */
  sinceUs: number;
  seen: number;
  before: number;
  /** Times of the requests let through. */
  readonly log: Fifo<number>;
  blockedUntilUs: number;
  /** The number of blocks so far. */
  blocks: number;
}

export function createLimit({ burst, perUs }: LimitPolicy, nowUs: number): Limit {
  const log = createFifo<number>();
  return {
    parts: burst * perUs,
    filledUs: nowUs,
    sinceUs: -Infinity,
    seen: 0,
    before: 0,
    log,
    blockedUntilUs: -Infinity,
    blocks: 0,
  };
}

/** True when a request may pass now. */
export function passLimit(limit: Limit, policy: LimitPolicy, nowUs: number): boolean {
  if (nowUs < limit.blockedUntilUs) return false;
  if (limit.blockedUntilUs > -Infinity) {
    limit.blockedUntilUs = -Infinity;
    // As in rate-limiter-flexible, a block replaces the rest of a fixed window.
    if (policy.algorithm === "fixed-window") limit.sinceUs = -Infinity;
  }
  const passes = passBy(limit, policy, nowUs);
  if (!passes && policy.blockDurationUs > 0) {
    limit.blockedUntilUs = nowUs + policy.blockDurationUs;
    limit.blocks++;
  }
  return passes;
}

function passBy(limit: Limit, { algorithm, calls, perUs, burst }: LimitPolicy, nowUs: number): boolean {
  if (algorithm === "fixed-window") {
    if (nowUs - limit.sinceUs >= perUs) {
      limit.sinceUs = nowUs;
      limit.seen = 0;
    }
    return ++limit.seen <= calls;
  }
  if (algorithm === "sliding-window") {
    slideTo(limit, perUs, nowUs);
    // Requiring room for a whole request would sustain only `calls - 1` per window, because the previous window fades last.
    if (countedParts(limit, perUs, nowUs) >= calls * perUs) return false;
    limit.seen++;
    return true;
  }
  if (algorithm === "sliding-log") {
    const { log } = limit;
    while (fifoLength(log) > 0 && nowUs - log.items[log.head]! >= perUs) dequeue(log);
    if (fifoLength(log) >= calls) return false;
    enqueue(log, nowUs);
    return true;
  }
  limit.parts = Math.min(burst * perUs, limit.parts + (nowUs - limit.filledUs) * calls);
  limit.filledUs = nowUs;
  if (limit.parts < perUs) return false;
  limit.parts -= perUs;
  return true;
}

/** Returns the requests that have passed in excess of the sustained rate. The limit starts to reject when this exhausts its allowance. */
export function borrowedRequests(
  limit: Limit,
  { algorithm, calls, perUs, burst }: LimitPolicy,
  nowUs: number,
): number {
  if (algorithm === "token-bucket")
    return Math.max(0, burst - (limit.parts + (nowUs - limit.filledUs) * calls) / perUs);
  const { log } = limit;
  const [count, sinceUs] =
    algorithm === "sliding-log"
      ? [fifoLength(log), log.items[log.head] ?? nowUs]
      : [limit.seen, limit.sinceUs];
  return Math.max(0, count - ((nowUs - sinceUs) * calls) / perUs);
}

/** Whether the current or the previous window has used up its allowance. A token bucket has no window. */
export function isWindowFull({ log, seen, before }: Limit, { algorithm, calls }: LimitPolicy): boolean {
  return (
    (algorithm === "sliding-log" ? fifoLength(log) + 1 : seen + before) >= calls &&
    algorithm !== "token-bucket"
  );
}

/** After a refusal: the time until the next request would pass if none came before it, µs. */
export function retryAfterUs(limit: Limit, policy: LimitPolicy, nowUs: number): number {
  return Math.max(limit.blockedUntilUs, nextPassUs(limit, policy)) - nowUs;
}

/** Returns the time at which the algorithm admits a request again, after it has rejected one. */
function nextPassUs(limit: Limit, { algorithm, calls, perUs, blockDurationUs }: LimitPolicy): number {
  if (algorithm === "fixed-window") return blockDurationUs > 0 ? limit.blockedUntilUs : limit.sinceUs + perUs;
  if (algorithm === "sliding-log") return limit.log.items[limit.log.head]! + perUs;
  if (algorithm === "token-bucket") return limit.filledUs + Math.ceil((perUs - limit.parts) / calls);
  const left = calls - limit.seen;
  return limit.sinceUs + perUs + 1 - (left === 0 ? 0 : Math.ceil((left * perUs) / limit.before));
}

/** Windows that slide begin at multiples of their length. */
function slideTo(limit: Limit, perUs: number, nowUs: number): void {
  const sinceUs = Math.floor(nowUs / perUs) * perUs;
  if (sinceUs === limit.sinceUs) return;
  limit.before = sinceUs - limit.sinceUs === perUs ? limit.seen : 0;
  limit.sinceUs = sinceUs;
  limit.seen = 0;
}

/** Requests in the last `perUs`, each as `perUs` parts. */
function countedParts({ before, seen, sinceUs }: Limit, perUs: number, nowUs: number): number {
  return before * (perUs - (nowUs - sinceUs)) + seen * perUs;
}
