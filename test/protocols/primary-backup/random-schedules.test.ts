import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { Cluster, type Fault } from "../../../src/runtime/index.ts";
import { Trace } from "../../../src/kernel/index.ts";
import { plans } from "../raft/random-faults.ts";
import {
  checkHistory,
  contentsOf,
  notesOf,
  runStore,
  SECOND,
  storeSpec,
  type StoreSetup,
} from "../store-cluster.ts";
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
/** Fault plans in which Raft's leadership transfers are replaced by promotions. */
const faults = plans.map((plan) => plan.map(([at, fault]): [number, Fault] => [at, promoting(fault)]));

function promoting(fault: Fault): Fault {
  return fault.do === "admin" ? { ...fault, nodes: fault.target, request: "promote", target: [] } : fault;
}

const rebuild = fc.constantFrom(undefined, { duration: "200ms" }, { duration: "200ms", trigger: "failover" });

/** Options that guarantee linearizability. */
const safe = fc.record({
  mode: fc.constantFrom("sync", "semi-sync"),
  failover: fc.constantFrom("automatic", "automatic", "manual"),
  rebuild,
});
/** Any options, including unsafe ones. */
const any = fc.record({
  mode: fc.constantFrom("sync", "semi-sync", "async"),
  failover: fc.constantFrom("automatic", "manual"),
  fencing: fc.boolean(),
  reads: fc.constantFrom("primary", "any"),
  unreachable: fc.constantFrom("block", "skip"),
  warmUp: fc.constantFrom(undefined, { duration: "400ms" }),
  rebuild,
});

function expectConverged(cluster: Cluster): void {
  const [first, ...others] = Array.from(contentsOf(cluster).values());
  for (const other of others) expect(other).toEqual(first);
}

describe("random schedules", () => {
  it("preserve linearizability with fencing and majority acknowledgment", async () => {
    await fc.assert(
      fc.property(faults, safe, sync, seeds, (plan, options, disk, seed) => {
        const cluster = runStore("primary-backup", { ...quiet, faults: plan, options, sync: disk }, seed);
        expect(cluster.violations).toEqual([]);
        expect(checkHistory(cluster).verdict).toBe("valid");
        if (options.failover === "manual") return;
        expect(notesOf(cluster, "role").length).toBeGreaterThan(0);
        expectConverged(cluster);
      }),
      { numRuns: scaledRuns(50) },
    );
  });

  it("violate no invariant in any mode, and replicas converge with automatic failover", async () => {
    await fc.assert(
      fc.property(faults, any, seeds, (plan, options, seed) => {
        const cluster = runStore("primary-backup", { ...quiet, faults: plan, options }, seed);
        expect(cluster.violations).toEqual([]);
        if (options.failover === "automatic") expectConverged(cluster);
      }),
      { numRuns: scaledRuns(50) },
    );
  });

  it("give the same fingerprint when resumed from any checkpoint", async () => {
    const where = fc.double({ min: 0, max: 1, noNaN: true });
    await fc.assert(
      fc.property(faults, any, seeds, where, (plan, options, seed, at) => {
        const setup: StoreSetup = { ...quiet, faults: plan, options };
        const spec = storeSpec("primary-backup", setup);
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
