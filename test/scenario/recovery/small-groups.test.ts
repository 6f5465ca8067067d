import { expect, it } from "vitest";
import { verdictOf } from "./verdict.ts";

const CRASH = "{ at: 10s, crash: s, for: 1s }";
const warmingUp = (seconds: number): string =>
  `s: { concurrency: 100, serviceTime: 20ms, warmUp: { duration: ${seconds}s, initialSpeed: 3% } }`;
const groups = (count: number, calls = "s"): string =>
  Array.from(
    { length: count },
    (_, index) => `g${index}x: { calls: ${calls}, rate: ${8 / count}/s, mix: { read: 1 } }`,
  ).join(", ");

it("detects a slow warm-up when the load is split into small groups", () => {
  // The speed rises linearly from 3%, so the latency is 3 times its baseline after 20 s × (1/3 - 0.03) / 0.97 = 6.3 s.
  const verdict = verdictOf(warmingUp(20), groups(20), CRASH, 24);
  const seconds = Number(/^Recovered.*? ([\d.]+) s/.exec(verdict)?.[1]);
  expect(seconds, verdict).toBeGreaterThan(4);
  expect(seconds, verdict).toBeLessThan(9);
});

it.each([
  ["a dead replica", "{ at: 10s, crash: s1 }", /^No recovery.*failed$/],
  ["a slow replica", "{ at: 10s, slow-node: s1, factor: 8 }", /^No recovery/],
  ["a harmless change", "{ at: 10s, reconfigure: s, to: { concurrency: 19 } }", /^Keeping up/],
  ["a short outage", "{ at: 10s, crash: s, for: 1s }", /^Recovered/],
])("gives one group and 40 groups of one client the same verdict for %s", (_name, fault, expected) => {
  const services =
    "lb: { program: load-balancer, calls: s, algorithm: round-robin }, s: { replicas: 5, concurrency: 20, serviceTime: 20ms }";
  const settings = "calls: lb, mix: { read: 1 }, policy: { timeout: 500ms }";
  const many = Array.from({ length: 40 }, (_, index) => `g${index}x: { ${settings}, rate: 0.5/s }`);
  const [whole, split] = [`p: { ${settings}, count: 40, rate: 20/s }`, many.join(", ")].map((clients) =>
    verdictOf(services, clients, fault, 40),
  ) as [string, string];
  expect(whole).toMatch(expected);
  expect(split).toMatch(expected);
  expect(Math.abs(recoverySeconds(whole) - recoverySeconds(split))).toBeLessThanOrEqual(0.5);
});

function recoverySeconds(verdict: string): number {
  const [, value = 0, unit] = /^Recovered after ([\d.]+) (m?s)/.exec(verdict) ?? [];
  return Number(value) / (unit === "ms" ? 1000 : 1);
}

it.each([
  ["timeouts 1 µs apart", "timeout", 1, /^No recovery.*"g0x" and 39 similar groups/],
  ["deadlines 1 µs apart", "deadline", 1, /^No recovery.*"g0x" and 39 similar groups/],
  // Each value is within 1% of the previous one, but only two at a time are within 1% of the lowest.
  ["timeouts 4 ms apart", "timeout", 4000, /"g\d+x" and 1 similar group\b/],
])("pools groups with %s only within one percent", (_name, key, stepUs, expected) => {
  const clients = Array.from(
    { length: 40 },
    (_, index) =>
      `g${index}x: { calls: s, rate: 0.5/s, mix: { read: 1 }, policy: { ${key}: ${500_000 + index * stepUs}us } }`,
  );
  expect(verdictOf("s: { serviceTime: 1ms }", clients.join(", "), "{ at: 10s, crash: s }", 30)).toMatch(
    expected,
  );
});

it.each([
  [10, "read: 1", 0.5],
  [40, "read: 1", 0.5],
  [40, "read: 1, write: 1", 1],
])(
  "reports no recovery if the new latency exceeds the timeout of one of %d groups with %s",
  (count, mix, rate) => {
    // The latency rises from 52 ms to 102 ms, including 2 ms on the network.
    const clients = Array.from(
      { length: count },
      (_, index) =>
        `g${index}x: { calls: s, rate: ${rate}/s, mix: { ${mix} }, policy: { timeout: ${index === 7 ? 101_900 : 102_100}us } }`,
    );
    expect(
      verdictOf(
        "s: { concurrency: 100, serviceTime: 50ms }",
        clients.join(", "),
        "{ at: 10s, reconfigure: s, to: { serviceTime: 100ms } }",
        40,
      ),
    ).toMatch(/^No recovery.*100% of the (\w+ )?requests of "g7x" from/);
  },
);

it("does not pool a group that a fault targets", () => {
  expect(verdictOf("s: { serviceTime: 1ms }", groups(40), "{ at: 10s, cut: [g7x, s] }", 150)).toMatch(
    /^No recovery.*100% of the requests of "g7x" from/,
  );
});

it("detects the one pooled group whose server stays slow", () => {
  // One client in 20 takes 82 ms instead of 12 ms, so the mean of the pool rises only to 15.5 ms.
  const settings = "calls: s, rate: 1/s, arrivals: constant, mix: { read: 1 }, target: sticky";
  const clients = Array.from({ length: 20 }, (_, index) => `g${index}x: { ${settings} }`).join(", ");
  expect(
    verdictOf("s: { replicas: 20, serviceTime: 10ms }", clients, "{ at: 12s, slow-node: s8, factor: 8 }", 30),
  ).toMatch(/^No recovery.*mean latency of requests of "g\d+x" from .* is 82 ms/);
});

it("pools the infrequent operations of one group", () => {
  const clients = "p: { calls: s, rate: 1.5/s, arrivals: constant, mix: { read: 1, write: 1 } }";
  expect(verdictOf(warmingUp(3000), clients, CRASH, 40)).toMatch(
    /mean latency of requests of "p" .* for those completed from 0 s to 10 s/,
  );
});

it.each(["9s", "12s"])("does not mistake a slow group that starts at %s for a slowdown", (from) => {
  const services = "s: { serviceTime: 1ms }, slow: { concurrency: 100, serviceTime: 300ms, calls: s }";
  const clients = `${groups(20)}, z: { calls: slow, rate: 10/s, from: ${from}, arrivals: constant, mix: { read: 1 } }`;
  expect(verdictOf(services, clients, CRASH, 40)).toMatch(/^Recovered immediately/);
});
