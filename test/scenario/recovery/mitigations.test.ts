import { expect, it } from "vitest";
import { verdictOf } from "./verdict.ts";

// A load of 20/s against a capacity of 10/s leaves a backlog of 100 requests at 10 s. A concurrency of 3 drains it at
// 10 per second.
const SERVICE = "s: { serviceTime: constant(100ms) }";
const QUEUE = `q: { program: queue, consumer: s, prefetch: 5 }, ${SERVICE}`;
const SCALE_UP = "{ at: 10s, reconfigure: s, to: { concurrency: 3 } }";
const TINY = "slow-node: s, factor: 1.0001, for: 1s";

function clients(name: string, settings: string, callee = "s"): string {
  return `${name}: { calls: ${callee}, arrivals: constant, mix: { write: 1 }, ${settings} }`;
}

const OVERLOAD = clients("c", "rate: 20/s, policy: {}");

it.each([
  ["more slots", SERVICE, OVERLOAD, SCALE_UP, 100],
  [
    "less work",
    SERVICE,
    OVERLOAD,
    "{ at: 10s, reconfigure: s, to: { serviceTime: constant(33333us) } }",
    100,
  ],
  ["more consumers of a queue", QUEUE, clients("c", "rate: 20/s", "q"), SCALE_UP, 100],
  ["a harmless fault before it", SERVICE, OVERLOAD, `{ at: 7s, ${TINY} }, ${SCALE_UP}`, 100],
  ["a harmless fault during the drain", SERVICE, OVERLOAD, `${SCALE_UP}, { at: 12s, ${TINY} }`, 100],
  ["a later, shorter incident", SERVICE, OVERLOAD, `${SCALE_UP}, { at: 28s, pause: s, for: 1s }`, 100],
  ["an earlier pause", SERVICE, OVERLOAD, `{ at: 7s, pause: s, for: 500ms }, ${SCALE_UP}`, 105],
  [
    "a second client group that causes the overload",
    SERVICE,
    `${clients("c", "rate: 5/s, policy: {}")}, ${clients("d", "rate: 15/s, from: 3s, policy: {}")}`,
    SCALE_UP,
    70,
  ],
  [
    "a baseline that begins during the overload",
    QUEUE,
    `${clients("c", "rate: 19/s", "q")}, ${clients("d", "rate: 1/s, from: 7s", "q")}`,
    SCALE_UP,
    93,
  ],
])("measures from the mitigation of an overload: %s", (_, services, groups, faults, backlog) => {
  const verdict = verdictOf(services, groups, faults, 40);
  const seconds = Number(/^(?:Recovered|Caught up) after ([\d.]+) s/.exec(verdict)?.[1]);
  // The backlog counts as normal up to twice its level in the first second, about 5, plus 3 requests.
  expect(seconds, verdict).toBeGreaterThanOrEqual((backlog - 15) / 10);
  expect(seconds, verdict).toBeLessThanOrEqual(backlog / 10);
});

it("does not restart the measurement at a harmful fault during the drain", () => {
  const groups = `${OVERLOAD}, ${clients("d", "rate: 2/s, policy: { timeout: 15s }")}`;
  // The backlog of 120 requests drains at 8 per second. A backlog of up to 17 counts as normal, and the partition loses
  // 2.
  expect(
    verdictOf(SERVICE, groups, `${SCALE_UP}, { at: 20s, partition: [[d], [c, s]], for: 1s }`, 60),
  ).toMatch(/^Recovered after 1[2-4](\.\d)? s: counted from 10 s /);
});

it("reports no recovery time for added concurrency in a healthy system", () => {
  expect(verdictOf(SERVICE, clients("c", "rate: 9/s, policy: {}"), SCALE_UP, 20)).toMatch(/^Keeping up/);
});

it("gives advice that works if an overload fails all requests of the baseline", () => {
  const policy = "policy: { timeout: 1s }";
  expect(verdictOf(SERVICE, clients("c", `rate: 20/s, ${policy}`), SCALE_UP, 40)).toMatch(
    /all of those completed from 5 s to 10 s failed.*start below the capacity and add a "load" fault$/,
  );
  const faults = `{ at: 5s, load: c, to: 20/s }, ${SCALE_UP}`;
  expect(verdictOf(SERVICE, clients("c", `rate: 5/s, ${policy}`), faults, 40)).toMatch(/^Recovered after/);
});
