import { expect, test } from "vitest";
import { callPolicy } from "../../../src/rpc/index.ts";
import { throttleAllows, recordThrottleResult } from "../../../src/rpc/policy/throttle.ts";
import { createRollingCounts } from "../../../src/rpc/policy/rolling-counts.ts";
import { SeededRandom } from "./library-clock.ts";

const { adaptiveThrottling } = callPolicy.parse({ adaptiveThrottling: { multiplier: 2, window: "2min" } });

/** Returns how many of 100 requests per second are sent when the server accepts `capacity` per second. */
function sentPerSecond(capacity: number): number {
  const { next } = new SeededRandom("throttle");
  const counts = createRollingCounts(adaptiveThrottling!, 0);
  let sent = 0;
  let taken = 0;
  for (let request = 0; request < 60_000; request++) {
    const nowUs = request * 10_000;
    if (request % 100 === 0) taken = 0;
    if (!throttleAllows(counts, adaptiveThrottling!, next(), nowUs)) continue;
    if (nowUs >= 300e6) sent++;
    recordThrottleResult(counts, adaptiveThrottling!, taken++ < capacity, nowUs);
  }
  return sent / 300;
}

test("a client sends K requests for each one that the server accepts", () => {
  // With K = 2, the server rejects as many requests as it accepts (Site Reliability Engineering, chapter 21).
  expect(Math.abs(sentPerSecond(20) - 40)).toBeLessThan(2);
  expect(sentPerSecond(60)).toBe(100);
});

test("a client sends requests again after rejections age out of the two-minute window", () => {
  const counts = createRollingCounts(adaptiveThrottling!, 0);
  for (let request = 0; request < 50; request++) recordThrottleResult(counts, adaptiveThrottling!, false, 0);
  expect(throttleAllows(counts, adaptiveThrottling!, 0.5, 60e6)).toBe(false);
  expect(throttleAllows(counts, adaptiveThrottling!, 0.5, 121e6)).toBe(true);
});
