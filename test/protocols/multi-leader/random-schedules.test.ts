import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { plans } from "../raft/random-faults.ts";
import type { Cluster } from "../../../src/runtime/index.ts";
import type { MultiLeaderState } from "../../../src/protocols/multi-leader/state.ts";
import { lostUpdates } from "../../../src/scenario/metrics/stores/lost-updates.ts";
import { contentsOf, operationsOf, runStore, SECOND, stateOf } from "../store-cluster.ts";
import { scaledRuns } from "../../thorough.ts";

const clients = {
  clients: 3,
  rate: "150/s",
  keys: 2,
  until: "3.5s",
  policy: { preset: "failover", timeout: "200ms" },
  target: "random",
};
const stores: readonly (readonly [data: string, workload: Record<string, unknown>])[] = [
  ["lww-register", { kind: "key-value", mix: { read: 20, write: 80 } }],
  ["g-counter", { kind: "counter" }],
  ["pn-counter", { kind: "counter", maxAmount: 5, mix: { add: 50, subtract: 50 } }],
  ["or-set", { kind: "set", elements: 6, mix: { add: 60, remove: 40 } }],
  ["text", { kind: "text", mix: { read: 20, insert: 60, delete: 20 } }],
];
const choices = fc.record({
  replication: fc.constantFrom("state", "operation"),
  clock: fc.constantFrom("physical", "lamport", "hybrid"),
  gossipInterval: fc.constantFrom("20ms", "100ms"),
});

/**
 * Types that never lose an update. A register holds only one value, and a decrement or deletion retried at another
 * replica can apply twice.
 */
const neverLose = ["g-counter", "or-set"];

function lostOf(cluster: Cluster, { kind }: Record<string, unknown>): number | null {
  return lostUpdates.compute({
    cluster,
    kindOf: () => String(kind),
    fromUs: 0,
    untilUs: Infinity,
    notes: [],
    operations: operationsOf(cluster),
  });
}

describe.each(stores)("%s", (data, workload) => {
  it("converges after any fault schedule and loses no acknowledged update", async () => {
    await fc.assert(
      fc.property(plans, choices, fc.nat(1_000_000), (faults, chosen, seed) => {
        const options = { crdt: data, ...chosen };
        const setup = {
          nodes: 5,
          options,
          workload: { ...clients, ...workload },
          faults,
          untilUs: 6 * SECOND,
        };
        const cluster = runStore("multi-leader", setup, seed);
        if (neverLose.includes(data)) expect(lostOf(cluster, workload)).toBe(0);
        const contents = contentsOf(cluster);
        expect(contents.size).toBe(5);
        for (const [name, held] of contents) {
          expect(held).toEqual(contents.get("n1"));
          const state = stateOf<MultiLeaderState>(cluster, name);
          expect(state.operationBased.waiting).toEqual([]);
          expect(state.storage.outbox).toEqual([]);
        }
      }),
      { numRuns: scaledRuns(25) },
    );
  });
});
