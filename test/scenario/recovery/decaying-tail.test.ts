import { expect, it } from "vitest";
import { mean } from "../../../src/base/index.ts";
import type { Recovery } from "../../../src/metrics/index.ts";
import { createRun } from "../../../src/scenario/index.ts";
import { open } from "../open.ts";

function recoveryOf(services: string, load: string, fault: string, seconds: number, seed: number): Recovery {
  const text = `lightcone: 2\ntitle: T\nservices: { ${services} }\nclients: { u: { calls: s, mix: { read: 1 }, ${load} } }\nfaults: [${fault}]\nchecks: []\nrun: { until: ${seconds}s }`;
  const run = createRun(open(text), { record: "least", analyzesRecovery: true, seed: `${seed}` });
  run.advance();
  return run.result().recovery!;
}

function recoverySeconds(...scenario: Parameters<typeof recoveryOf>): number {
  const recovery = recoveryOf(...scenario);
  return recovery.kind === "recovered" ? recovery.recoveryTimeUs / 1e6 : NaN;
}

/**
 * Returns the recovery time in seconds after a cache purge. A request misses with probability exp(-t / decay), so the
 * p99 is a miss until decay × ln 100.
 */
function afterPurge(rate: number, decay: number, observedDecays: number, seed: number): number {
  return recoverySeconds(
    "s: { program: cache, calls: d }, d: { concurrency: 100, serviceTime: 50ms }",
    `rate: ${rate}/s, keys: ${rate * decay}`,
    `{ at: ${12 * decay}s, admin: s, command: purge }`,
    (12 + observedDecays) * decay,
    seed,
  );
}

it.each([
  [50, 6],
  [100, 3],
  [300, 1],
])("ends a decaying tail when the p99 is a hit again: %i/s, time constant %i s", (rate, decay) => {
  const errors = [1, 2, 3, 4, 5, 6].map((seed) => afterPurge(rate, decay, 9, seed) / decay - Math.log(100));
  // Only 3 of the 300 keys are still missing at that time, so a single run has an uncertainty of about 0.6 time
  // constants.
  expect(Math.max(...errors.map(Math.abs))).toBeLessThan(1.5);
  expect(Math.abs(mean(errors))).toBeLessThan(0.5);
});

it("gives a decaying tail the same end in a longer run", () => {
  expect(afterPurge(50, 6, 40, 1)).toBe(afterPurge(50, 6, 8, 1));
});

it("does not merge the busy periods of a queue at 90% utilization into a slow tail", () => {
  // With this seed, the baseline is quiet, and busy periods cover most of the 33 s after the pause.
  const load = "rate: 45/s, keys: 50, policy: { timeout: 1h }";
  expect(
    recoverySeconds(
      "s: { serviceTime: exponential(20ms) }",
      load,
      "{ at: 10s, pause: s, for: 100ms }",
      50,
      7,
    ),
  ).toBe(0);
});

it.each([
  [2.15, 1],
  [2.15, 2],
  [2.3, 3],
  [2.5, 1],
])(
  "does not mistake a lull for the end of a slow tail under a lasting slowdown by %f, seed %i",
  (factor, seed) => {
    // The system is stationary after the fault, and its p99 is 4 to 7 times the baseline.
    const recovery = recoveryOf(
      "s: { program: load-balancer, calls: d }, d: { replicas: 3, concurrency: 100, cores: 2, serviceTime: 10ms }",
      "rate: 200/s, policy: { timeout: 2s }",
      `{ at: 20s, slow-node: d, factor: ${factor} }`,
      100,
      seed,
    );
    expect(recovery).toMatchObject({ kind: "not-recovered", reason: expect.stringContaining("p99 latency") });
  },
);
