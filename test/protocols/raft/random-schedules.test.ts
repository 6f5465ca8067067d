import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { Cluster } from "../../../src/runtime/index.ts";
import { Trace } from "../../../src/kernel/index.ts";
import { plans, plansWithoutClockFaults } from "./random-faults.ts";
import { checkHistory, leadersOf, runOf, SECOND, specOf, statesOf, type Setup } from "./raft-cluster.ts";
import { scaledRuns } from "../../thorough.ts";

const workload = {
  clients: 3,
  thinkTime: "exponential(30ms)",
  keys: 2,
  until: "3.5s",
  policy: { preset: "failover", timeout: "200ms" },
};
const quiet = { untilUs: 6 * SECOND, workload };
const options = fc.record({
  preVote: fc.boolean(),
  checkQuorum: fc.boolean(),
  tick: fc.constantFrom(undefined, "50ms"),
  reads: fc.constantFrom("read-index" as const, "log" as const),
  maxBatch: fc.constantFrom(1, 3, 64),
});
const sync = fc.constantFrom("0", "1ms..3ms", "exponential(15ms)");
const seeds = fc.nat(1_000_000);

/**
 * Asserts that all invariants held, that the history is linearizable, and that all nodes end up following a single
 * leader.
 */
function expectTrusted(cluster: Cluster): void {
  expect(cluster.violations).toEqual([]);
  expect(checkHistory(cluster).verdict).toBe("valid");
  expect(leadersOf(cluster)).toHaveLength(1);
  const [leader] = leadersOf(cluster);
  for (const state of statesOf(cluster)) {
    expect(state.currentTerm).toBe(leader!.currentTerm);
    expect(state.log.entries.length).toBe(leader!.log.entries.length);
  }
}

describe("random schedules", () => {
  it("preserve all invariants and linearizability", () => {
    fc.assert(
      fc.property(plans, options, sync, seeds, (faults, chosen, disk, seed) => {
        const setup: Setup = { ...quiet, faults, options: chosen, sync: disk };
        expectTrusted(runOf(setup, seed));
      }),
      { numRuns: scaledRuns(60) },
    );
  });

  it("preserve the linearizability of lease reads if there are no clock faults", () => {
    fc.assert(
      fc.property(plansWithoutClockFaults, options, seeds, (faults, chosen, seed) => {
        const setup: Setup = { ...quiet, faults, options: { ...chosen, reads: "lease" } };
        expectTrusted(runOf(setup, seed));
      }),
      { numRuns: scaledRuns(30) },
    );
  });

  it("give the same fingerprint when resumed from any checkpoint", () => {
    const where = fc.double({ min: 0, max: 1, noNaN: true });
    fc.assert(
      fc.property(plans, options, seeds, where, (faults, chosen, seed, at) => {
        const spec = specOf({ ...quiet, faults, options: chosen });
        const whole = Cluster.create(spec, String(seed), "off");
        whole.run(Infinity);
        const first = Cluster.create(spec, String(seed), "off");
        first.run(Infinity, Math.floor(whole.events * at));
        const again = Cluster.restore(spec, String(seed), first.checkpoint(), new Trace("off"));
        first.run(Infinity);
        again.run(Infinity);
        expect(first.fingerprint()).toBe(whole.fingerprint());
        expect(again.fingerprint()).toBe(whole.fingerprint());
        expect(again.violations).toEqual([]);
      }),
      { numRuns: scaledRuns(25) },
    );
  });
});
