import { describe, expect, it } from "vitest";
import { verdictOf } from "./verdict.ts";

const WARM_UP = "warmUp: { duration: 3000s, initialSpeed: 5% }";
/**
 * Duration of the slow phase. The speed rises linearly from 5%, and 50 ms of work takes less than the 500 ms limit once
 * the speed exceeds 10%.
 */
const SLOW_S = (3000 * (0.1 - 0.05)) / 0.95;
/**
 * The last sample of a message can be up to 100 ms before it completes, so samples are only guaranteed to exceed the
 * limit while processing takes at least 600 ms.
 */
const SURELY_SLOW_S = (3000 * (50 / 600 - 0.05)) / 0.95;

const consumer = (warmUp = ""): string => `s: { serviceTime: 50ms, concurrency: 20, ${warmUp} }`;
/** With constant arrivals, no message waits for another one in its partition. */
const producer = (rate: string): string =>
  `p: { calls: q, rate: ${rate}, arrivals: constant, mix: { write: 1 } }`;
const crash = (atS: number): string => `{ at: ${atS}s, crash: s1, for: 2s }`;

describe.each([
  ["a queue", "q: { program: queue, consumer: s, prefetch: 20 }"],
  ["an at-most-once queue", "q: { program: queue, consumer: s, prefetch: 20, delivery: at-most-once }"],
  ["a stream", "q: { program: stream, partitions: 8, consumerGroups: { g: { consumer: s } } }"],
])("a consumer that warms up behind %s", (_, broker) => {
  it.each([
    ["0.5/s", 60],
    ["0.5/s", 2],
    ["0.9/s", 60],
  ])("at %s delays the recovery from a crash at %i s", (rate, atS) => {
    const verdict = verdictOf(`${broker}, ${consumer(WARM_UP)}`, producer(rate), crash(atS), 600);
    const recoveryS = Number(
      /^Recovered after ([\d.]+) s: .*the age of the pending work of "q"/.exec(verdict)?.[1],
    );
    expect(recoveryS, verdict).toBeGreaterThan(SURELY_SLOW_S);
    expect(recoveryS, verdict).toBeLessThan(SLOW_S + 2);
  });

  it("is inconclusive while its messages are slow", () => {
    expect(verdictOf(`${broker}, ${consumer(WARM_UP)}`, producer("0.5/s"), crash(60), 150)).toMatch(
      /^Recovery inconclusive: the age of the pending work of "q" repeatedly exceeded 500 ms/,
    );
  });

  it("is not masked by a persistent load increase", () => {
    const faults = `${crash(60)}, { at: 61s, load: p, to: 0.51/s }`;
    const verdict = verdictOf(`${broker}, ${consumer(WARM_UP)}`, producer("0.5/s"), faults, 1200);
    expect(verdict).not.toMatch(/^Recovered (immediately|after \d\d?(\.\d+)? s:)/);
  });
});

it.each([1, 2, 3])(
  "does not mistake a long latency tail for a series of slow messages (%i s pause)",
  (seconds) => {
    const services = `q: { program: queue, consumer: s, prefetch: 50 }, s: { serviceTime: "lognormal(200ms, 1.2)", concurrency: 50 }`;
    const verdict = verdictOf(services, producer("1/s"), `{ at: 5s, pause: q, for: ${seconds}s }`, 200);
    expect(verdict).toMatch(/^Recovered (immediately|after (\d+ ms|\d(\.\d+)? s))/);
  },
);
