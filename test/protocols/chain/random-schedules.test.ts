import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { Cluster } from "../../../src/runtime/index.ts";
import { Trace } from "../../../src/kernel/index.ts";
import { plansWithoutClockFaults } from "../raft/random-faults.ts";
import { checkHistory, contentsOf, operationsOf, runStore, SECOND, storeSpec } from "../store-cluster.ts";
import { scaledRuns } from "../../thorough.ts";

const workload = {
  clients: 3,
  thinkTime: "exponential(30ms)",
  keys: 2,
  until: "3.5s",
  policy: { preset: "failover", timeout: "200ms" },
};
const quiet = { nodes: 5, untilUs: 6 * SECOND, workload };
const sync = fc.constantFrom("0", "1ms..3ms", "exponential(15ms)");
const seeds = fc.nat(1_000_000);
/** Fault plans without admin commands, because a chain has no leadership to transfer. */
const faults = plansWithoutClockFaults.map((plan) => plan.filter(([, fault]) => fault.do !== "admin"));

describe("random schedules", () => {
  it("preserve linearizability and the chain invariants, and the replicas converge", async () => {
    await fc.assert(
      fc.property(faults, sync, seeds, (plan, disk, seed) => {
        const cluster = runStore("chain", { ...quiet, faults: plan, sync: disk }, seed);
        expect(cluster.violations).toEqual([]);
        expect(checkHistory(cluster).verdict).toBe("valid");
        const [first, ...others] = Array.from(contentsOf(cluster).values());
        for (const other of others) expect(other).toEqual(first);
      }),
      { numRuns: scaledRuns(50) },
    );
  });

  it("violate linearizability without faults if any server can serve reads", () => {
    const anywhere = {
      ...workload,
      clients: 6,
      readTarget: "random",
      thinkTime: "exponential(10ms)",
      keys: 1,
    };
    for (const seed of [1, 2, 3]) {
      const cluster = runStore("chain", { ...quiet, workload: anywhere, options: { reads: "any" } }, seed);
      expect(checkHistory(cluster).verdict).toBe("invalid");
      expect(operationsOf(cluster).length).toBeGreaterThan(100);
    }
  });

  it("give the same fingerprint when resumed from any checkpoint", async () => {
    const where = fc.double({ min: 0, max: 1, noNaN: true });
    await fc.assert(
      fc.property(faults, seeds, where, (plan, seed, at) => {
        const spec = storeSpec("chain", { ...quiet, faults: plan });
        const whole = Cluster.create(spec, String(seed), "off");
        whole.run(Infinity);
        const first = Cluster.create(spec, String(seed), "off");
        first.run(Infinity, Math.floor(whole.events * at));
        const again = Cluster.restore(spec, String(seed), first.checkpoint(), new Trace("off"));
        again.run(Infinity);
        expect(again.fingerprint()).toBe(whole.fingerprint());
      }),
      { numRuns: scaledRuns(20) },
    );
  });
});
