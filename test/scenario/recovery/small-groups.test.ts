import { expect, it } from "vitest";
import { verdictOf } from "./verdict.ts";

const CRASH = "{ at: 10s, crash: s, for: 1s }";
const warmingUp = (seconds: number): string =>
  `s: { slots: 100, work: 20ms, warmUp: { for: ${seconds}s, from: 3% } }`;
const groups = (count: number, calls = "s"): string =>
  Array.from(
    { length: count },
    (_, index) => `g${index}x: { calls: ${calls}, rate: ${8 / count}/s, mix: { read: 1 } }`,
  ).join(", ");

it("finds a slow warm-up when the load is split into small groups", () => {
  // The speed rises linearly from 3%, so the latency is 3 times its baseline after 20 s × (1/3 - 0.03) / 0.97 = 6.3 s.
  const verdict = verdictOf(warmingUp(20), groups(20), CRASH, 24);
  const seconds = Number(/^Recovered.*? ([\d.]+) s/.exec(verdict)?.[1]);
  expect(seconds, verdict).toBeGreaterThan(4);
  expect(seconds, verdict).toBeLessThan(9);
});

it("pools the infrequent operations of one group", () => {
  const clients = "p: { calls: s, rate: 1.5/s, arrivals: constant, mix: { read: 1, write: 1 } }";
  expect(verdictOf(warmingUp(3000), clients, CRASH, 40)).toMatch(
    /mean latency of \w+ and \w+ requests of "p"/,
  );
});

it.each(["9s", "12s"])("does not mistake a slow group that starts at %s for a slowdown", (from) => {
  const services = "s: { work: 1ms }, slow: { slots: 100, work: 300ms, calls: s }";
  const clients = `${groups(20)}, z: { calls: slow, rate: 10/s, from: ${from}, arrivals: constant, mix: { read: 1 } }`;
  expect(verdictOf(services, clients, CRASH, 40)).toMatch(/^Recovered immediately/);
});
