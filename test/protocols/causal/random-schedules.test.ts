import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { Cluster } from "../../../src/runtime/index.ts";
import { plans } from "../raft/random-faults.ts";
import { contentsOf, MS, runStore, SECOND, type StoreSetup } from "../store-cluster.ts";
import { pinnedClients, findBadPattern, workload } from "./oracle.ts";
import { isThorough, scaledRuns } from "../../thorough.ts";

const options = fc.record({
  antiEntropyInterval: fc.constantFrom("20ms", "150ms"),
  maxBatch: fc.constantFrom(1, 64),
});
const links = fc.record({ loss: fc.constantFrom(0, 0.2), duplicate: fc.constantFrom(0, 0.3) });
const sync = fc.constantFrom("0", "1ms..3ms", "exponential(15ms)");
const seeds = fc.nat(1_000_000);

function expectConverged(cluster: Cluster): void {
  const contents = Array.from(contentsOf(cluster).values());
  expect(contents).toHaveLength(cluster.nodes.filter(({ isReplica }) => isReplica).length);
  for (const held of contents) expect(held).toEqual(contents[0]);
}

describe("random schedules", () => {
  it("preserve causal convergence at any replica if sessions carry tokens", async () => {
    await fc.assert(
      fc.property(
        plans,
        options,
        links,
        sync,
        fc.constantFrom("random", "sticky"),
        seeds,
        (faults, chosen, link, disk, target, seed) => {
          const run = runStore(
            "causal",
            {
              nodes: 5,
              options: chosen,
              link,
              sync: disk,
              faults,
              untilUs: 6 * SECOND,
              workload: {
                ...workload,
                target,
                session: "token",
                policy: { preset: "failover", timeout: "150ms" },
              },
            },
            seed,
          );
          expect(run.violations).toEqual([]);
          expect(findBadPattern(run)).toBeUndefined();
          expectConverged(run);
        },
      ),
      { numRuns: scaledRuns(60) },
    );
  });

  it("preserve causal convergence without tokens if each client uses one replica", async () => {
    await fc.assert(
      fc.property(plans, options, links, sync, seeds, (faults, chosen, link, disk, seed) => {
        const run = runStore(
          "causal",
          {
            nodes: 5,
            options: chosen,
            link,
            sync: disk,
            faults,
            untilUs: 6 * SECOND,
            workload: { ...workload, overrides: pinnedClients },
          },
          seed,
        );
        expect(run.violations).toEqual([]);
        expect(findBadPattern(run)).toBeUndefined();
        expectConverged(run);
      }),
      { numRuns: scaledRuns(40) },
    );
  });

  it("expose a store that ignores dependencies, and clients that move without a token", () => {
    const moving = { ...workload, target: "random" };
    const patternsOf = (setup: StoreSetup): Set<string | undefined> =>
      new Set(
        (isThorough ? [1, 2, 3, 4, 5] : [1, 2]).map((seed) =>
          findBadPattern(runStore("causal", setup, seed)),
        ),
      );
    const latency = "lognormal(2ms, 1)";
    const faults = [[0, { do: "slow-link", from: ["n1"], to: ["n3"], factor: 1, addUs: 100 * MS }]] as const;
    const common = { latency, faults, untilUs: 4 * SECOND };
    expect(patternsOf({ ...common, workload: moving })).not.toContain(undefined);
    const readers = {
      clients: 9,
      thinkTime: "exponential(3ms)",
      keys: 4,
      mix: { read: 4, write: 1 },
      until: "1s",
    };
    const sticky = { ...workload, ...readers, target: "sticky", session: "token" };
    const slowly = { antiEntropyInterval: "1s" };
    expect(patternsOf({ ...common, options: slowly, workload: sticky })).toEqual(new Set([undefined]));
    const forgetful = { ...slowly, dependencies: false };
    const isFound = (seed: number): boolean =>
      findBadPattern(runStore("causal", { ...common, options: forgetful, workload: sticky }, seed)) ===
      "WriteCORead";
    expect([1, 2, 3, 4, 5].some(isFound)).toBe(true);
  });
});
