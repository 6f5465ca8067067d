import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { checkLevels, findModel } from "../../../src/checkers/index.ts";
import { Cluster } from "../../../src/runtime/index.ts";
import { Trace } from "../../../src/kernel/index.ts";
import { plans } from "../raft/random-faults.ts";
import {
  contentsOf,
  notesOf,
  operationsOf,
  runStore,
  SECOND,
  storeSpec,
  type StoreSetup,
} from "../store-cluster.ts";
import { scaledRuns } from "../../thorough.ts";

const workload = {
  clients: 3,
  thinkTime: "exponential(30ms)",
  keys: 4,
  mix: { read: 1, write: 1 },
  target: "random",
  until: "3.5s",
  policy: { preset: "failover", timeout: "200ms" },
};
const options = fc
  .record({
    r: fc.constantFrom(1, 2, 3),
    w: fc.constantFrom(1, 2, 3),
    placement: fc.constantFrom("ring", "first"),
    versions: fc.constantFrom("physical", "lamport", "vector"),
    sloppy: fc.boolean(),
    readRepair: fc.boolean(),
    session: fc.constantFrom("none", "token"),
    siblings: fc.boolean(),
  })
  .map(({ session, siblings, ...rest }) => ({
    workload: { ...workload, session },
    options: {
      ...rest,
      conflicts: siblings && rest.versions === "vector" ? "siblings" : "lww",
      hintedHandoff: rest.sloppy,
      antiEntropyInterval: "80ms",
      timeout: "60ms",
    },
  }));
const seeds = fc.nat(1_000_000);
const base: StoreSetup = { nodes: 5, sync: "1ms..3ms", untilUs: 6 * SECOND };

/** Returns, for each key, the distinct values stored and the number of nodes that store the key. */
function holdings(cluster: Cluster): Map<string, { values: Set<string>; nodes: number }> {
  const found = new Map<string, { values: Set<string>; nodes: number }>();
  for (const contents of contentsOf(cluster).values()) {
    for (const [key, value] of Object.entries(contents)) {
      const held = found.get(key) ?? { values: new Set<string>(), nodes: 0 };
      held.values.add(JSON.stringify(value));
      held.nodes++;
      found.set(key, held);
    }
  }
  return found;
}

describe("random schedules", () => {
  it("leave all home replicas of a key identical after faults end", async () => {
    await fc.assert(
      fc.property(plans, options, seeds, (faults, chosen, seed) => {
        const cluster = runStore("quorum", { ...base, ...chosen, faults }, seed);
        expect(cluster.violations).toEqual([]);
        for (const [key, { values, nodes }] of holdings(cluster)) {
          expect(values.size, key).toBe(1);
          expect(nodes, key).toBe(3);
        }
      }),
      { numRuns: scaledRuns(30) },
    );
  });

  it("keep every acknowledged blind write as a sibling", async () => {
    await fc.assert(
      fc.property(plans, seeds, (faults, seed) => {
        const siblings = {
          versions: "vector",
          conflicts: "siblings",
          antiEntropyInterval: "80ms",
          timeout: "60ms",
        };
        const writers = { ...workload, mix: { write: 1 }, keys: 1, until: "1s" };
        const cluster = runStore("quorum", { ...base, options: siblings, workload: writers, faults }, seed);
        const [{ values } = { values: new Set<string>() }] = holdings(cluster).values();
        const held = JSON.parse([...values][0] ?? "null") as { siblings?: number[] } | number | null;
        const kept = typeof held === "object" ? (held?.siblings ?? []) : [held];
        const acknowledged = operationsOf(cluster).flatMap(({ type, input }) =>
          type === "ok" ? [input as number] : [],
        );
        // Blind writes supersede nothing.
        expect(acknowledged.filter((value) => !kept.includes(value))).toEqual([]);
        expect(notesOf(cluster, "conflict").length > 0 || kept.length <= 1).toBe(true);
      }),
      { numRuns: scaledRuns(30) },
    );
  });

  describe("with a session token, for any r and w", () => {
    const guarantees = ["read-your-writes", "monotonic-reads", "monotonic-writes", "writes-follow-reads"];
    const register = findModel("register");
    if (!register.ok) throw new Error(register.error.problem);
    const model = register.value;

    /**
     * Returns the session guarantees that hold. Clients do not retry, because a retried write could reappear as a newer
     * version.
     */
    function kept(faults: StoreSetup["faults"] & object, session: string, seed: number): string[] {
      const quorum = {
        r: 1,
        w: 1,
        readRepair: false,
        timeout: "60ms",
        versions: seed % 2 ? "lamport" : "vector",
      };
      const once = {
        ...workload,
        session,
        policy: { ...workload.policy, retry: { maxAttempts: 1 } },
        keys: 1,
      };
      const cluster = runStore("quorum", { ...base, options: quorum, workload: once, faults }, seed);
      const { results } = checkLevels(operationsOf(cluster), model, guarantees);
      return guarantees.filter((name) => results[name]!.verdict === "valid");
    }

    const calm = fc.constant([] as const);
    const harm = plans.filter((plan) => !JSON.stringify(plan).includes("duplicate"));

    it("a session observes its earlier writes and reads", async () => {
      await fc.assert(
        fc.property(fc.oneof(calm, harm), seeds, (faults, seed) => {
          expect(kept(faults, "token", seed)).toEqual(guarantees);
        }),
        { numRuns: scaledRuns(30) },
      );
      const without = Array.from({ length: 10 }, (_, seed) => kept([], "none", seed).length);
      expect(Math.min(...without)).toBeLessThan(guarantees.length);
    });
  });

  it("give the same fingerprint when resumed from any checkpoint", async () => {
    const where = fc.double({ min: 0, max: 1, noNaN: true });
    await fc.assert(
      fc.property(plans, options, seeds, where, (faults, chosen, seed, at) => {
        const spec = storeSpec("quorum", { ...base, ...chosen, faults });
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
