import { expect, it } from "vitest";
import { verdictOf } from "./verdict.ts";

// The service holds 25 requests and completes 250 per second. A burst brings 400 in 100 ms.
const TICKETS = "s: { slots: 5, work: 20ms, room: 25 }";
const retry = (factor: number): string =>
  `{ retry: { attempts: 20, wait: 1s, factor: ${factor}, jitter: 100% } }`;

function group(name: string, load: string, policy: string): string {
  return `${name}: { calls: s, nodes: 20, arrivals: constant, mix: { read: 1 }, ${load}, policy: ${policy} }`;
}

function curve(seconds: number, base: number): string {
  const points = [
    [0, base],
    [seconds, base],
    [`${seconds}.000001`, 4000 + base],
    [`${seconds}.099999`, 4000 + base],
    [`${seconds}.1`, base],
  ];
  return `rate: [${points.map(([at, rate]) => `[${at}s, ${rate}/s]`).join(", ")}]`;
}

function recoverySeconds(verdict: string): number {
  return Number(/^Recovered after ([\d.]+) s/.exec(verdict)?.[1]);
}

it.each([1, 10])("counts the waves of retries after a burst at %i s toward its recovery time", (seconds) => {
  // Each wave places 25 requests, plus 20 to 25 in the 100 ms that it lasts, so 400 take 8 or 9 waves, of which the last can be harmless.
  const time = recoverySeconds(verdictOf(TICKETS, group("p", curve(seconds, 5), retry(1)), "", 40));
  expect(time).toBeGreaterThanOrEqual(6);
  expect(time).toBeLessThan(8.5);
});

it.each([
  [1, 6],
  [2, 40],
])(
  "reports no recovery time between waves with a backoff factor of %i, in a run of %i s",
  (factor, seconds) => {
    expect(verdictOf(TICKETS, group("p", curve(1, 5), retry(factor)), "", seconds)).toMatch(
      /^Recovery inconclusive: .*Increase run.until$/,
    );
  },
);
