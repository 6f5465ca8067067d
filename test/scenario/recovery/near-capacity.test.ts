import { describe, expect, it } from "vitest";
import { valuesOf } from "../../../src/base/index.ts";
import { formatRecovery } from "../../../src/metrics/index.ts";
import { createRun } from "../../../src/scenario/index.ts";
import { compareWithControl } from "../../../src/scenario/metrics/recovery/control-run.ts";
import { findSubgraphs } from "../../../src/scenario/metrics/recovery/outages.ts";
import {
  recoveryEvidence,
  sampledSystems,
} from "../../../src/scenario/metrics/recovery/recovery-evidence.ts";
import { open } from "../open.ts";
import { isThorough } from "../../thorough.ts";

const FAULT_END_US = 40_000_000;

/** Each system has a capacity of 20 requests per second. */
const SYSTEMS = {
  service: "s: { serviceTime: exponential(50ms) }",
  queue: "s: { program: queue, consumer: w }, w: { serviceTime: exponential(50ms) }",
  stream:
    "s: { program: stream, partitions: 2, consumerGroups: { g: { consumer: w } } }, w: { replicas: 2, serviceTime: exponential(100ms) }",
};

function simulate(system: keyof typeof SYSTEMS, rate: number, seed: number, seconds: number, muted = false) {
  const text = `lightcone: 2
title: T
seed: ${seed}
services: { ${SYSTEMS[system]} }
clients: { p: { calls: s, rate: ${rate}/s, keys: 10000, policy: {}, mix: { write: 100 } } }
faults: [{ at: 30s, slow-node: ${system === "service" ? "s" : "w"}, factor: 10, for: 10s, disabled: ${muted} }]
checks: []
run: { until: ${seconds}s }`;
  const run = createRun(open(text), { record: "least", analyzesRecovery: true });
  run.advance();
  return run;
}

describe("a system near its capacity", () => {
  it.each([
    ["service", 19, 1, 900],
    ["stream", 18.4, 1, 650],
  ] as const)(
    "has recovered when the backlog of a %s is the same as without the fault",
    (system, rate, seed, seconds) => {
      const runs = [false, true].map((muted) => simulate(system, rate, seed, seconds, muted));
      const [found, normal] = runs.map(
        ({ cluster }) => sampledSystems(cluster).find(({ name }) => name === "s")!.backlog,
      );
      const run = runs[0]!;
      const row = found!.findLastIndex((length, index) => length !== normal![index]);
      const mergedAfterUs = valuesOf(run.cluster.samples.taken)[row]!.timeUs - FAULT_END_US;
      const recovery = run.result().recovery!;
      expect(recovery.kind).toBe("recovered");
      // The runs are compared in windows of 1 s, and the last request that differs has yet to complete.
      const { recoveryTimeUs } = recovery as { recoveryTimeUs: number };
      expect(Math.abs(recoveryTimeUs - mergedAfterUs)).toBeLessThanOrEqual(2_000_000);
    },
  );

  it("needs a longer run, not less load, if the fault has left a backlog at 97% utilization", () => {
    expect(simulate("queue", 19.4, 3, 200).result().recovery).toMatchObject({
      kind: "inconclusive",
      needsLongerRun: true,
      reason: expect.stringMatching(/Increase run\.until$/) as string,
    });
  });

  it("names the large backlog of the control run if its growth is too noisy to measure", () => {
    // The busiest consumers are about 4% over their capacity.
    const text = `lightcone: 2
title: T
services:
  kafka: { program: stream, partitions: 8, consumerGroups: { relay: { consumer: workers } } }
  workers: { replicas: 3, serviceTime: 10ms, calls: db }
  db: { concurrency: 4, serviceTime: 10ms }
clients: { web: { calls: kafka, rate: 126/s, keys: 10000, mix: { write: 100 } } }
faults: [{ at: 30s, slow-node: db, factor: 10, for: 30s }]
run: { until: 200s }`;
    const run = createRun(open(text), { record: "least", analyzesRecovery: true });
    run.advance();
    // The full verdict would also need a lookahead of 2000 s.
    const { cluster } = run;
    const evidence = recoveryEvidence(cluster, findSubgraphs(cluster.nodes)[0]!, undefined, 200_000_000)!;
    expect(compareWithControl({ cluster, options: undefined, cachedRuns: new Map() }, evidence)).toEqual({
      isAsDegraded: false,
      symptom: expect.stringMatching(/^the backlog of "kafka" is [\d,]+ at 200 s$/) as string,
    });
  });
});

describe("a pause near capacity", () => {
  function pause(work: string, rate: number, seed: number, seconds: number, muted = false) {
    const text = `lightcone: 2
title: T
seed: ${seed}
services: { s: { serviceTime: ${work} } }
clients: { p: { calls: s, rate: ${rate}/s, policy: {} } }
faults: [{ at: 30s, pause: s, for: 3s, disabled: ${muted} }]
checks: []
run: { until: ${seconds}s }`;
    const run = createRun(open(text), { record: "least", analyzesRecovery: true });
    run.advance();
    return run;
  }

  it.each([
    ["20ms", 45, 3],
    ["exponential(50ms)", 18, 2],
  ])("gives a range that ends with the busy period for a service time of %s at %i/s", (work, rate, seed) => {
    const run = pause(work, rate, seed, 200);
    // A work-conserving server carries work from the pause until it first becomes idle.
    const { backlog } = sampledSystems(run.cluster)[0]!;
    const emptyUs = valuesOf(run.cluster.samples.taken).find(
      ({ timeUs }, row) => timeUs > 33e6 && backlog[row] === 0,
    )!.timeUs;
    expect(run.result().recovery).toMatchObject({ kind: "recovered", busyPeriod: { toUs: emptyUs } });
  });

  it("gives a range that ends when the backlog matches that of the run without the pause", () => {
    const runs = [false, true].map((muted) => pause("exponential(50ms)", 19, 2, 200, muted));
    const [found, normal] = runs.map(({ cluster }) => sampledSystems(cluster)[0]!.backlog);
    const sameUs = valuesOf(runs[0]!.cluster.samples.taken).find(
      ({ timeUs }, row) => timeUs > 33e6 && found![row] === normal![row],
    )!.timeUs;
    expect(runs[0]!.result().recovery).toMatchObject({ kind: "recovered", busyPeriod: { toUs: sameUs } });
  });

  it("is inconclusive if the run ends before the backlogs match", () => {
    expect(pause("exponential(50ms)", 19, 2, 68).result().recovery).toMatchObject({
      kind: "inconclusive",
      needsLongerRun: true,
      reason: expect.stringContaining("still higher than in the same run without the faults") as string,
    });
  });
});

describe("a load change near capacity", () => {
  /**
   * Returns the recovery, and the times at which the backlog first falls to 2 × mean + 1, to the M/M/1 mean, and to
   * zero. Times are in microseconds after the load change ends.
   */
  function changeLoad(services: string, rate: number, to: number, seed: number) {
    const text = `lightcone: 2
title: T
seed: ${seed}
services: { ${services} }
clients: { p: { calls: s, rate: ${rate}/s, keys: 1000, policy: {}, mix: { write: 100 } } }
faults: [{ at: 30s, load: p, to: ${to}/s, for: 5s }]
checks: []
run: { until: 240s }`;
    const run = createRun(open(text), { record: "least", analyzesRecovery: true });
    run.advance();
    const { backlog } = sampledSystems(run.cluster).find(({ name }) => name === "s")!;
    const mean = (rate * rate) / (20 * (20 - rate));
    const [limitUs, meanUs, emptyUs] = [2 * mean + 1, mean, 0].map(
      (length) =>
        valuesOf(run.cluster.samples.taken).find(
          ({ timeUs }, row) => timeUs >= 35e6 && backlog[row]! <= length,
        )!.timeUs - 35e6,
    );
    const recovery = run.result().recovery!;
    if (recovery.kind !== "recovered") throw new Error(recovery.reason);
    return { recovery, limitUs: limitUs!, meanUs: meanUs!, emptyUs: emptyUs! };
  }

  it.each([33, 49])("measures the drain if the baseline of seed %i is a busy period", (seed) => {
    const services = "s: { program: queue, consumer: w }, w: { serviceTime: exponential(48ms) }";
    const { recovery, limitUs, emptyUs } = changeLoad(services, 18, 30, seed);
    expect(recovery.recoveryTimeUs).toBeGreaterThanOrEqual(limitUs);
    expect(recovery.recoveryTimeUs).toBeLessThanOrEqual(emptyUs);
  });

  it.each([
    ["a harmless rise", 18, 18.2, 15],
    ["a dip", 18, 16, 15],
    ["a surge", 19, 30, 7],
  ])("gives a range if a random busy period follows %s", (_, rate, to, seed) => {
    const { recovery, meanUs, emptyUs } = changeLoad(SYSTEMS.service, rate, to, seed);
    expect(formatRecovery(recovery).title).toMatch(/^Recovered after [\d.]+ m?s to [\d.]+ s$/);
    expect(recovery.busyPeriod!.fromUs - 35e6).toBeLessThanOrEqual(meanUs);
    expect(recovery.busyPeriod!.toUs - 35e6).toBeGreaterThanOrEqual(emptyUs);
  });

  it("gives no range for a backlog that the surge clearly caused", () => {
    expect(changeLoad(SYSTEMS.service, 17, 30, 1).recovery.busyPeriod).toBeUndefined();
  });
});

it.runIf(isThorough)(
  "does not report a failure to recover at 99% load if the backlog of the fault drains later",
  () => {
    const simulatePause = (seconds: number, muted: boolean) => {
      const text = `lightcone: 2
title: T
seed: 1
services: { api: { concurrency: 4, serviceTime: constant(20ms) } }
clients: { users: { calls: api, count: 5, rate: 198/s, policy: { timeout: 30s } } }
network: { latency: 1ms }
faults: [{ at: 5s, pause: api1, for: 3s, disabled: ${muted} }]
checks: []
run: { until: ${seconds}s }`;
      const run = createRun(open(text), { record: "least", analyzesRecovery: true });
      run.advance();
      return run;
    };
    const [found, normal] = [false, true].map((muted) =>
      sampledSystems(simulatePause(700, muted).cluster)[0]!.backlog.slice(-50),
    );
    expect(found).toEqual(normal);
    expect(simulatePause(160, false).result().recovery).toMatchObject({
      kind: "inconclusive",
      reason: expect.stringContaining("this also happens without the fault"),
    });
  },
);
