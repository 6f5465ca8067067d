import { expect, it } from "vitest";
import { verdictOf } from "./verdict.ts";

const clients = (target: string, rate: number, policy = ""): string =>
  `p: { calls: ${target}, rate: ${rate}/s, mix: { write: 100 }, keys: 30, policy: { timeout: 1s, ${policy} } }`;
const balanced = (options: string): string =>
  `b: { program: balancer, calls: w, ${options} }, w: { replicas: 2, work: 10ms }`;
const store = (program: string, nodes: number, options: string): string =>
  `d: { program: ${program}, nodes: ${nodes}, options: { ${options} } }`;

const STORM = "w: { work: 50ms, room: 40 }";
const RETRY = "retry: { attempts: 4, wait: 1ms }";
const PAUSE = "{ at: 5s, pause: w, for: 4s }";
const SLOWER = "{ at: 5s, change: w, to: { work: 20ms } }";

// In each case, the reaction comes after the lookahead has ended at 200 s, and reverses the signals.
it.each([
  [
    "circuit breaker threshold",
    "w: { work: 1ms, limit: { rate: 20/s, burst: 2 } }",
    clients("w", 3, "retry: { attempts: 8, wait: 60ms }, breaker: { opens: 3000, of: 1h, openFor: 1h }"),
    "{ at: 5s, load: p, to: 15/s }",
  ],
  [
    "circuit breaker threshold",
    STORM,
    clients("w", 12, `${RETRY}, breaker: { opens: 15000, of: 1h, openFor: 10s }`),
    PAUSE,
  ],
  ["retry budget limit", STORM, clients("w", 12, `${RETRY}, budget: { tokens: 60000 }`), PAUSE],
  [
    "ejection threshold",
    balanced("timeout: 500ms, ejects: { failures: 1000, of: 1h, for: 1h }"),
    clients("b", 5),
    "{ at: 5s, crash: w1 }",
  ],
  ["health check threshold", balanced("checks: { timeout: 15ms, down: 200 }"), clients("b", 5), SLOWER],
  ["health check threshold", balanced("checks: { down: 200 }"), clients("b", 5), "{ at: 5s, crash: w1 }"],
  [
    "health check threshold",
    balanced("checks: { every: 1s, down: 1, up: 400 }"),
    clients("b", 5),
    "{ at: 5s, crash: w, for: 4s }",
  ],
  [
    "end of the slow start",
    balanced("slowStart: 24h, checks: { every: 1s, down: 1, up: 1 }"),
    clients("b", 5),
    "{ at: 5s, crash: w1, for: 3s }, { at: 9s, slow-node: w1, factor: 8 }",
  ],
  [
    "`maxLag` limit",
    store("redis", 2, "minReplicas: 1, maxLag: 10min"),
    clients("d", 3),
    "{ at: 5s, crash: d2 }",
  ],
  [
    "`downAfter` timeout",
    `${store("redis", 2, "")}, s: { program: sentinel, nodes: 1, options: { watches: d, downAfter: 10min } }`,
    clients("d", 3),
    "{ at: 5s, crash: d1 }",
  ],
  [
    "timeout for a silent backup",
    store("primary-backup", 2, "mode: sync, unreachable: skip, heartbeat: 1s, failoverTimeout: 10min"),
    clients("d", 3),
    "{ at: 5s, crash: d2 }",
  ],
])("is inconclusive while a node approaches the %s (%#)", (name, services, load, faults) => {
  expect(verdictOf(services, load, faults, 20)).toMatch(
    new RegExp(`^Recovery inconclusive: .* is still approaching the ${name}`),
  );
});

it("decides if a count is steady, or if a threshold has been reached or is out of reach", () => {
  const crash = "{ at: 5s, crash: w1 }";
  expect(verdictOf(balanced("ejects: { failures: 1000, of: 10s }"), clients("b", 5), crash, 20)).toMatch(
    /^No recovery/,
  );
  expect(verdictOf(balanced("checks: { every: 1s }"), clients("b", 5), crash, 20)).toMatch(/^Recovered/);
  const spareReplica = store("redis", 3, "minReplicas: 1, maxLag: 10min");
  expect(verdictOf(spareReplica, clients("d", 3), "{ at: 5s, crash: d2 }", 20)).toMatch(/^Keeping up/);
});

it.each([
  [
    "s: { program: stream, groups: { g: { calls: w, session: 10min, pause: 1h } } }, w: { replicas: 2, work: 1ms }",
    clients("s", 5),
    "{ at: 5s, pause: w2 }",
  ],
  [
    store("raft", 3, "heartbeat: 1s, electionTimeout: 10min..11min, initialLeader: d1"),
    clients("d", 3),
    "{ at: 5s, cut: [d1, d2] }",
  ],
])("is inconclusive while the fault keeps a timeout from being reset (%#)", (services, load, faults) => {
  expect(verdictOf(services, load, faults, 20)).toMatch(
    /^Recovery inconclusive: all signals are normal, but the (session|election) timer/,
  );
});
