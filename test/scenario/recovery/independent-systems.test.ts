import { describe, expect, it } from "vitest";
import { runOf } from "../../services/harness.ts";
import { scaledRuns } from "../../thorough.ts";
import { checkHealthyNeighbor, checkStoppedClients, checkTwoSystems } from "./metamorphic.ts";
import { verdictOf } from "./verdict.ts";

const SERVICE = "s: { concurrency: 1, serviceTime: 20ms }";
const OTHER = "t: { concurrency: 1, serviceTime: 5ms }";
const STORM = "p: { calls: s, rate: 25/s, until: 22s, policy: { timeout: 1s, retry: { maxAttempts: 5 } } }";
const PAUSE = "{ at: 10s, pause: s1, for: 3s }";

it.each([
  ["another service", `${SERVICE}, ${OTHER}`, "t"],
  ["the same service", SERVICE, "s"],
])("is inconclusive if a retry storm ends with its clients, while others call %s", (_, services, callee) => {
  expect(verdictOf(services, `${STORM}, r: { calls: ${callee}, rate: 2/s }`, PAUSE, 120)).toMatch(
    /^Recovery inconclusive: .*"p".*Keep the clients sending/,
  );
});

it("accepts clients that stop after the recovery", () => {
  const clients =
    "p: { calls: s, rate: 10/s, until: 30s, policy: {} }, r: { calls: s, rate: 2/s, policy: {} }";
  expect(verdictOf(SERVICE, clients, PAUSE, 40)).toMatch(/^Recovered after/);
});

it.each([
  "rate: 25/s, from: 11s, until: 22s",
  "rate: [[0s, 0/s], [11s, 0/s], [11.000001s, 25/s], [21.999999s, 25/s], [22s, 0/s]]",
])("counts the whole retry storm of a surge that starts during the fault: %s", (load) => {
  const clients = `r: { calls: s, rate: 2/s }, ${STORM.replace("rate: 25/s, until: 22s", load)}`;
  // About 275 requests with 5 attempts each take 27 s of the service's time, and the other clients add to that.
  expect(verdictOf(SERVICE, clients, "{ at: 10s, pause: s1, for: 4s }", 100)).toMatch(
    /^Recovered after (2[7-9]|3\d)(\.\d)? s: counted from 22 s \(the end of the load change of p1\)/,
  );
});

it.each([
  ["a fault just before the end", "", ", { at: 29s, pause: t1, for: 500ms }"],
  ["a fault that ends after the run", "", ", { at: 20s, pause: t1, for: 1h }"],
  ["a load that ends after the run", ", until: 1h", ""],
])("finds a retry storm even though another system has %s", (_, setting, fault) => {
  const clients = `${STORM.replace(" until: 22s,", "")}, z: { calls: t, rate: 5/s${setting} }`;
  expect(verdictOf(`${SERVICE}, ${OTHER}`, clients, PAUSE + fault, 30)).toMatch(/^No recovery within 17 s/);
});

it("measures the recovery time of each system from its own fault", () => {
  // 125 requests queue up in 5 s, and drain at 25 per second.
  const clients = "p: { calls: s, rate: 25/s, arrivals: constant, policy: {} }, z: { calls: t, rate: 50/s }";
  const faults = "{ at: 10s, pause: s1, for: 5s }, { at: 18s, pause: t1, for: 100ms }";
  expect(verdictOf(`${SERVICE}, ${OTHER}`, clients, faults, 30)).toMatch(
    /^Recovered after (4\.[89]|5|5\.1) s: counted from 15 s/,
  );
});

it("ignores the cached data of another system", () => {
  const services = `${SERVICE}, ${OTHER}, c: { program: cache, calls: t, ttl: 1h }`;
  const clients = "p: { calls: s, rate: 5/s }, z: { calls: c, rate: 5/s, keys: 3, mix: { read: 1 } }";
  expect(verdictOf(services, clients, "{ at: 10s, reconfigure: s, to: { serviceTime: 21ms } }", 20)).toMatch(
    /^Keeping up/,
  );
});

it.each([
  ["adding a healthy system", checkHealthyNeighbor],
  ["stopping clients", checkStoppedClients],
  ["combining two systems", checkTwoSystems],
])("does not change a verdict by %s", { timeout: 3_600_000 }, (_, check) => {
  expect(Array.from({ length: scaledRuns(40) }, (_unused, index) => check(index)).filter(Boolean)).toEqual(
    [],
  );
});

it.each([
  ["is down", ", initiallyDown: [t1]", "timeout: 1s"],
  ["is slower than the timeout", "", "timeout: 1ms"],
  ["rejects most requests", ", rateLimit: 1/s", "timeout: 1s"],
  [
    "is behind an open circuit breaker",
    ", initiallyDown: [t1]",
    "timeout: 1s, circuitBreaker: { consecutiveFailures: 3, openDuration: 1h }",
  ],
])("does not report a recovery while a system without a fault %s", (_, setting, policy) => {
  const clients = `p: { calls: s, rate: 10/s }, z: { calls: t, rate: 10/s, policy: { ${policy} } }`;
  expect(verdictOf(`${SERVICE}, t: { serviceTime: 5ms${setting} }`, clients, PAUSE, 40)).toMatch(
    /^Recovery inconclusive: considering only "t", "z"/,
  );
});

it.each([
  ["is slightly overloaded", "t: { serviceTime: 115ms }", "rate: 10/s, policy: {}"],
  ["is overloaded by 5%", "t: { serviceTime: 105ms }", "rate: 10/s, policy: {}"],
  [
    "never responds to its few requests",
    "t: { serviceTime: 5ms, initiallyDown: [t1] }",
    "rate: 0.1/s, policy: {}",
  ],
  [
    "fails a fifth of its requests",
    "t: { serviceTime: exponential(5ms) }",
    "rate: 20/s, policy: { timeout: 10ms }",
  ],
  [
    "has a growing backlog until its clients stop after the run",
    "t: { program: queue, consumer: w }, w: { serviceTime: 100ms }",
    "rate: 30/s, mix: { write: 1 }, until: 41s",
  ],
  [
    "keeps dropping messages",
    "t: { program: queue, consumer: w, maxLength: 5, overflow: drop-newest }, w: { serviceTime: 200ms }",
    "rate: 10/s, mix: { write: 1 }",
  ],
])("is inconclusive if a system without a fault %s", (_, services, load) => {
  const clients = `p: { calls: s, rate: 10/s }, z: { calls: t, ${load} }`;
  expect(verdictOf(`${SERVICE}, ${services}`, clients, PAUSE, 40)).toMatch(
    /^Recovery inconclusive: considering only "t"/,
  );
});

it("refers to the last fault if every system recovers immediately, in any order", () => {
  const clients = ["s", "t"].map(
    (name) => `${name}c: { calls: ${name}, rate: 20/s, policy: { timeout: 100ms } }`,
  );
  const services = ["s", "t"].map((name) => `${name}: { concurrency: 4, serviceTime: 10ms }`);
  const faults = "faults: [{ at: 5s, crash: t1, for: 15s }, { at: 10s, pause: s1, for: 20ms }]";
  for (const order of [(lines: string[]) => lines, (lines: string[]) => lines.toReversed()])
    expect(
      runOf(order(services).join("\n"), order(clients).join("\n"), faults, "30s").result().recovery,
    ).toMatchObject({ kind: "recovered", recoveryTimeUs: 0, faultEndUs: 20_000_000 });
});

it("does not count the failures of a system without a fault toward the impact", () => {
  const impactOf = (more: string): string | undefined => {
    const clients = `p: { calls: s, rate: 10/s, policy: {} }\n${more}`;
    const services = `${SERVICE}\nt: { concurrency: 9, serviceTime: exponential(4ms) }`;
    const { recovery } = runOf(services, clients, `faults: [${PAUSE}]`, "40s").result();
    return recovery?.kind === "recovered" ? recovery.impact : undefined;
  };
  const alone = impactOf("z: { calls: t, rate: 0/s }");
  expect(alone).toMatch(/^of the [\d,]+ requests from 9.9 s to 13.1 s, the slowest took at least [\d.]+ s$/);
  // About 1% of these requests time out.
  expect(impactOf("z: { calls: t, rate: 100/s, policy: { timeout: 20ms } }")).toBe(
    `${alone!} (not counting systems that no fault affected)`,
  );
});

it("gives a range if the uncertain recovery of one system may be longer than the exact one of another", () => {
  // 40 requests queue up at "s", and drain in 1.6 s. On its own, "t" recovers after 0 ms to 1.9 s.
  const { recovery, metricBounds } = runOf(
    `${SERVICE}\nt: { concurrency: 1, serviceTime: exponential(20ms) }`,
    "p: { calls: s, rate: 25/s, arrivals: constant, policy: {} }\nz: { calls: t, rate: 44/s, policy: {} }",
    "seed: 4\nmetrics: [recovery-time]\nfaults: [{ at: 10s, pause: t1, for: 500ms }, { at: 40s, pause: s1, for: 1600ms }]",
    "60s",
  ).result();
  expect(recovery).toMatchObject({ recoveryTimeUs: 1_600_000, origin: 'the end of "pause s1"' });
  expect(metricBounds?.["recovery-time"]).toEqual([1600, 1900]);
});

it.each([
  ["s1", undefined],
  ["t1", 25_000],
])("bounds the recovery time by an overload only if the fault applies to it: pause %s", (node, low) => {
  const metrics = ["recovery-time", "recovery-time from 15s"];
  const { metricBounds } = runOf(
    `${SERVICE}\nt: { serviceTime: 50ms }`,
    "p: { calls: s, rate: 10/s }\nz: { calls: t, rate: 40/s, policy: { timeout: 1s } }",
    `metrics: [${metrics.join()}]\nfaults: [{ at: 14s, pause: ${node}, for: 1s }]`,
    "40s",
  ).result();
  expect(metrics.map((name) => metricBounds?.[name]?.[0])).toEqual([low, low]);
});

it("keeps the exact recovery time of one system as the lower bound if another is sampled coarsely", () => {
  const { metricBounds } = runOf(
    "s: { serviceTime: 100ms }\nt: { serviceTime: 5ms }",
    "p: { calls: s, rate: 5/s, arrivals: constant, policy: {} }\nz: { calls: t, rate: 5/s, policy: {} }",
    "metrics: [recovery-time]\nfaults: [{ at: 10s, pause: s1, for: 800ms }, { at: 700s, pause: t1, for: 1050ms }]",
    "740s",
  ).result();
  // On its own, "s" recovers after 500 ms, and "t" within 950 ms.
  expect(metricBounds?.["recovery-time"]).toEqual([500, 950]);
});

it("mentions a fault that keeps repeating in the system with the shorter recovery", () => {
  const clients = "p: { calls: s, rate: 25/s, policy: {} }, z: { calls: t, rate: 10/s }";
  const faults = `${PAUSE}, { at: 5s, every: 30s, pause: t1, for: 200ms }`;
  expect(verdictOf(`${SERVICE}, ${OTHER}`, clients, faults, 50)).toMatch(/^Recovered after .*t1.* repeat/);
});

it("ignores a system without a fault whose only symptom is its own periodic pause at the end of the run", () => {
  const services = `${SERVICE}, t: { serviceTime: 5ms, pauses: { interval: 37s, duration: 4s } }`;
  const clients = "p: { calls: s, rate: 10/s }, z: { calls: t, rate: 50/s, policy: {} }";
  expect(verdictOf(services, clients, PAUSE, 40)).toMatch(/^Recovered after/);
});

it.each([
  ["a clock step", ", { at: 10s, clock-step: t1, by: 1s }"],
  ["a disk stall", ", { at: 10s, disk-stall: t1, for: 1s }"],
  ["a cut of an unused link", ", { at: 10s, cut: [s1, t1] }"],
])("does not attribute the busy periods of another system to a fault because of %s", (_, fault) => {
  const recoveryOf = (load: string, more: string) =>
    runOf(
      `${SERVICE}\nt: { serviceTime: exponential(10ms) }`,
      `p: { calls: s, rate: 10/s, policy: {} }\nz: { calls: t, ${load}, policy: {} }`,
      `faults: [${PAUSE}${more}]`,
      "30s",
    ).result().recovery;
  expect(recoveryOf("rate: 90/s", fault)).toEqual(recoveryOf("rate: 1/s", ""));
});

describe.each([
  ["s", "t"],
  ["t", "s"],
])("with the systems in the order %s, %s", (...names) => {
  const resultOf = (service: string, loads: Record<string, string>, faults: string) =>
    runOf(
      names.map((name) => `${name}: { ${service} }`).join("\n"),
      names.map((name) => `${name}c: { calls: ${name}, ${loads[name] ?? loads["s"]!} }`).join("\n"),
      `metrics: [recovery-time]\nfaults: [${faults}]`,
      "40s",
    ).result();
  const pauses = "{ at: 10s, pause: t1, for: 3s }, { at: 22s, pause: s1, for: 3s }";

  it.each([
    ["two retry storms", { s: "rate: 25/s, policy: { timeout: 1s, retry: { maxAttempts: 5 } }" }],
    ["two overloads", { s: "rate: 100/s, policy: {}" }],
    [
      "an overload and a draining backlog",
      { s: "rate: 47/s, arrivals: constant, policy: {}", t: "rate: 100/s, policy: {}" },
    ],
  ])("the recovery time after %s is at least the longest observation", (_, loads) => {
    expect(resultOf("serviceTime: 20ms", loads, pauses).metricBounds?.["recovery-time"]?.[0]).toBe(27_000);
  });

  it("the verdict names the slowdown of each system", () => {
    const changes =
      "{ at: 10s, reconfigure: s, to: { serviceTime: 12ms } }, { at: 10s, reconfigure: t, to: { serviceTime: 28ms } }";
    const { recovery } = resultOf(
      "concurrency: 9, serviceTime: 10ms",
      { s: "rate: 20/s, policy: {}" },
      changes,
    );
    expect(recovery).toMatchObject({
      slowdown: expect.stringMatching(/"sc" .* is 12 ms.*; .*"tc" .* is 28 ms/),
    });
  });
});

it.each([
  [
    "a cache hides it",
    "t: { program: cache, calls: u, ttl: 10min }",
    "rate: 20/s, keys: 3, mix: { read: 1 }",
    "still serves data",
  ],
  [
    "the clients have stopped",
    "t: { serviceTime: 1ms, calls: u }",
    "rate: 20/s, until: 15s",
    "no request started",
  ],
])(
  "is inconclusive if a lasting fault in another system has no effect because %s",
  (_, front, load, reason) => {
    const clients = `p: { calls: s, rate: 10/s }, z: { calls: t, ${load} }`;
    const faults = `${PAUSE}, { at: 20s, cut: [t1, u1] }`;
    expect(verdictOf(`${SERVICE}, ${front}, u: { serviceTime: 5ms }`, clients, faults, 40)).toMatch(
      new RegExp(`^Recovery inconclusive: .*${reason}`),
    );
  },
);

it("mentions a repeating fault that has had no effect on another system yet", () => {
  const clients = "p: { calls: s, rate: 10/s }, z: { calls: t, rate: 1/s, arrivals: constant }";
  const faults = `${PAUSE}, { at: 20500ms, every: 25s, pause: t1, for: 200ms }`;
  expect(verdictOf(`${SERVICE}, ${OTHER}`, clients, faults, 40)).toMatch(/^Recovered after .*t1.* repeat/);
});
