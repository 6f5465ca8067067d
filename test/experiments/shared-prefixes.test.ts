import { afterEach, describe, expect, it, vi } from "vitest";
import {
  planSweep,
  runJobs,
  type SweepJob,
  type SweepRow,
  type Variations,
} from "../../src/experiments/index.ts";
import { Cluster } from "../../src/runtime/index.ts";

const MEASURED = {
  "counters and samples": "checks: []\nmetrics: [goodput from 2s, utilization of s, recovered]",
  "a history": 'metrics: [latency p99]\nclaims: [{ description: Elects, expect: "count(elected) >= 1" }]',
};

function run(more: string, jobs: readonly SweepJob[]): SweepRow[] {
  const text = `lightcone: 2
title: A service with a cache and a store
services:
  s: { concurrency: 4, serviceTime: exponential(20ms), calls: c }
  c: { program: cache, calls: db, ttl: 1s }
  db: { program: raft, nodes: 3 }
clients: { users: { calls: s, rate: 100/s, keys: 50, policy: { timeout: 500ms, circuitBreaker: {} } } }
network: { latency: exponential(1ms) }
faults: [{ at: 1s, crash: db.leader, for: 2s }, { at: 4s, pause: s, for: 300ms }]
run: { until: 8s }
${more}`;
  const rows = runJobs({ file: "service.yaml", text, set: [] }, jobs);
  if (!rows.ok) throw new Error(rows.error[0]!.problem);
  return rows.value;
}

/** Returns a function that gives the number of events that all clusters have executed since this call. */
function countEvents(): () => number {
  let events = 0;
  const original = Object.getOwnPropertyDescriptor(Cluster.prototype, "run")!.value as Cluster["run"];
  vi.spyOn(Cluster.prototype, "run").mockImplementation(function (this: Cluster, ...limits) {
    events -= this.events;
    const isAtTime = original.apply(this, limits);
    events += this.events;
    return isAtTime;
  });
  return () => events;
}

afterEach(() => vi.restoreAllMocks());

describe.each(Object.entries(MEASURED))("a sweep that records %s", (_, measured) => {
  it.each<[string, Variations, boolean]>([
    ["a fault's duration", [["faults[1].for", ["100ms", "200ms", "400ms", "800ms"]]], true],
    ["a fault's start, in any order", [["faults[1].at", ["4s", "5s", "6s", "3999999us", "2s", "4s"]]], true],
    ["the length of the run", [["run.until", ["5s", "6s", "7s", "4500ms"]]], true],
    ["the load", [["clients.users.rate", ["90/s", "100/s", "110/s"]]], false],
  ])("gives the rows of separate runs when it varies %s", (_name, vary, isShared) => {
    const jobs = planSweep(vary, ["1", "2"]);
    const events = countEvents();
    const together = run(measured, jobs);
    const eventsTogether = events();
    expect(together).toEqual(jobs.flatMap((job) => run(measured, [job])));
    expect(eventsTogether < events() - eventsTogether).toBe(isShared);
  });
});

describe("a search that extends a run", () => {
  const text = (until: string, metrics: string): string => `lightcone: 2
title: A slow drain
services: { s: { concurrency: 4, serviceTime: exponential(20ms) } }
clients: { users: { calls: s, rate: 150/s, mix: { read: 1 }, policy: {} } }
faults: [{ at: 3s, pause: s, for: 2s }]
run: { until: ${until} }
checks: []
metrics: [${metrics}]`;
  const search = (until: string, metrics: string): SweepRow => {
    const source = { file: "drain.yaml", text: text(until, metrics), set: [] };
    const rows = runJobs(source, [{ index: 0, seed: "1", set: [], isSearch: true }]);
    return rows.ok ? rows.value[0]! : expect.fail(rows.error[0]!.problem);
  };

  it.each(["recovered, recovery-time", "recovered, recovery-time, latency p99"])(
    "resumes it, and measures the recovery of a longer run (%s)",
    (metrics) => {
      const restore = vi.spyOn(Cluster, "restore");
      const extended = search("8s", metrics);
      expect(extended.extendedTo).toBe("16s");
      expect(restore.mock.calls.some(([spec, , { timeUs }]) => spec.untilUs === 16e6 && timeUs > 7e6)).toBe(
        true,
      );
      expect(extended.metrics["recovery-time"]).toBeGreaterThan(3000);
      expect(extended.metrics["recovery-time"]).toBe(search("16s", metrics).metrics["recovery-time"]);
    },
  );
});
