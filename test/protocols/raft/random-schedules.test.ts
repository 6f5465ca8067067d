import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { Cluster } from "../../../src/runtime/index.ts";
import { Trace } from "../../../src/kernel/index.ts";
import { isMember, latestConfiguration } from "../../../src/protocols/raft/configuration.ts";
import { membershipPlans, plans, plansWithoutClockFaults } from "./random-faults.ts";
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
  it("preserve all invariants and linearizability", async () => {
    await fc.assert(
      fc.property(plans, options, sync, seeds, (faults, chosen, disk, seed) => {
        const setup: Setup = { ...quiet, faults, options: chosen, sync: disk };
        expectTrusted(runOf(setup, seed));
      }),
      { numRuns: scaledRuns(60) },
    );
  });

  it("preserve the linearizability of lease reads if there are no clock faults", async () => {
    await fc.assert(
      fc.property(plansWithoutClockFaults, options, seeds, (faults, chosen, seed) => {
        const setup: Setup = { ...quiet, faults, options: { ...chosen, reads: "lease" } };
        expectTrusted(runOf(setup, seed));
      }),
      { numRuns: scaledRuns(30) },
    );
  });

  it("preserve safety and liveness with membership changes, snapshots and forwarding", async () => {
    const extensions = fc.record({
      membership: fc.constantFrom("single-server" as const, "joint" as const),
      initialVoters: fc.integer({ min: 1, max: 5 }),
      snapshot: fc.record({ threshold: fc.constantFrom(1, 4, 30), trailingEntries: fc.constantFrom(0, 3) }),
      forwarding: fc.constantFrom(undefined, { timeout: "150ms" }, { timeout: "1s" }),
      leaderSync: fc.constantFrom("parallel" as const, "before-send" as const),
      diskTimeout: fc.constantFrom(undefined, "300ms"),
      reads: fc.constantFrom("read-index" as const, "log" as const, "lease" as const),
    });
    const faults = fc.tuple(plansWithoutClockFaults, membershipPlans).map((both) => both.flat());
    await fc.assert(
      fc.property(faults, options, extensions, sync, seeds, (plan, chosen, more, disk, seed) => {
        const setup: Setup = { ...quiet, faults: plan, options: { ...chosen, ...more }, sync: disk };
        const cluster = runOf(setup, seed);
        expect(cluster.violations).toEqual([]);
        expect(checkHistory(cluster).verdict).toBe("valid");
        const leader = leadersOf(cluster).sort((a, b) => b.currentTerm - a.currentTerm)[0]!;
        const configuration = latestConfiguration(leader);
        expect(configuration.oldVoters).toBeUndefined();
        for (const { self, machine } of statesOf(cluster))
          if (isMember(configuration, self))
            expect(new Map(machine.store)).toEqual(new Map(leader.machine.store));
      }),
      { numRuns: scaledRuns(600) },
    );
  }, 200_000);

  it("give the same fingerprint when resumed from any checkpoint", async () => {
    const where = fc.double({ min: 0, max: 1, noNaN: true });
    await fc.assert(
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
