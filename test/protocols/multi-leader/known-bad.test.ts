import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { toCanonicalJson } from "../../../src/runtime/index.ts";
import {
  dataTypeOf,
  multiLeaderOptions,
  multiLeaderProblems,
  type Bug,
} from "../../../src/protocols/multi-leader/options.ts";
import type { DataName, DataType } from "../../../src/protocols/multi-leader/data-types.ts";
import { deliverAll, Replicas, stepsOf } from "../crdt/replicas.ts";
import { contentsOf, runStore } from "../store-cluster.ts";

const deliveryOrders = fc.array(fc.nat(100), { minLength: 1, maxLength: 24 });

function hasCounterexample<Ts extends [unknown, ...unknown[]]>(property: fc.Property<Ts>): Promise<boolean> {
  return fc.assert(property, { numRuns: 500, seed: 1 }).then(
    () => false,
    () => true,
  );
}

/** Returns whether a random search finds a merge that is not commutative or not idempotent. */
function breaksMerge(data: DataName, type: DataType): Promise<boolean> {
  const property = fc.property(stepsOf(data), (steps) => {
    const replicas = new Replicas(type);
    for (const step of steps) replicas.take(step);
    const [a, b] = replicas.merged;
    const text = (one: unknown, other: unknown): string =>
      toCanonicalJson(type.valueOf(type.merge(one, other)));
    expect(text(a, b)).toBe(text(b, a));
    expect(text(a, a)).toBe(toCanonicalJson(type.valueOf(a)));
  });
  return hasCounterexample(property);
}

/** Returns whether a random search finds two delivery orders that give different states. */
function breaksDelivery(data: DataName, type: DataType): Promise<boolean> {
  const property = fc.property(stepsOf(data), deliveryOrders, deliveryOrders, (steps, one, other) => {
    const replicas = new Replicas(type);
    for (const step of steps) replicas.take(step);
    const contents = [one, other].map((order) => deliverAll(type, replicas.operations, order));
    expect(toCanonicalJson(type.valueOf(contents[0]))).toBe(toCanonicalJson(type.valueOf(contents[1])));
  });
  return hasCounterexample(property);
}

const knownBugs: readonly (readonly [DataName, Bug, typeof breaksMerge])[] = [
  ["g-counter", "merge-by-sum", breaksMerge],
  ["pn-counter", "merge-by-sum", breaksMerge],
  ["lww-register", "tie-by-arrival", breaksMerge],
  ["lww-register", "tie-by-arrival", breaksDelivery],
  ["or-set", "remove-by-value", breaksDelivery],
  ["or-set", "no-causal-order", breaksDelivery],
  ["text", "no-causal-order", breaksDelivery],
];

describe("known-bad variants", () => {
  it.each(knownBugs)(
    "a %s with %s violates a law that the correct implementation satisfies",
    async (data, bug, breaks) => {
      expect(await breaks(data, dataTypeOf(data, bug))).toBe(true);
      expect(await breaks(data, dataTypeOf(data, "none"))).toBe(false);
    },
  );

  it.each(["state", "operation"])(
    "a merge-by-sum counter with %s replication is correct only if it never merges states",
    (replication) => {
      const add = (client: string): object => ({ at: "100ms", client, add: ["x", 1] });
      const cluster = runStore("multi-leader", {
        options: { crdt: "g-counter", bug: "merge-by-sum", replication },
        workload: {
          kind: "counter",
          clients: 2,
          overrides: { c1: { target: "n1" }, c2: { target: "n2" } },
          script: [add("c1"), add("c2")],
        },
      });
      const counts = Array.from(contentsOf(cluster).values(), ({ x }) => x);
      expect(counts.every((count) => count === 2)).toBe(replication === "operation");
    },
  );

  it("are rejected for data types that they do not apply to", () => {
    const options = multiLeaderOptions.parse({ crdt: "text", bug: "merge-by-sum" });
    expect(multiLeaderProblems(options)).toMatchObject([
      { option: "bug", accepted: ["none", "no-causal-order"] },
    ]);
    expect(multiLeaderProblems(multiLeaderOptions.parse({ crdt: "or-set", bug: "remove-by-value" }))).toEqual(
      [],
    );
  });
});
