import { expect, it } from "vitest";
import { createRun } from "../../../src/scenario/index.ts";
import { storesOf } from "../../../src/scenario/topology/published-stores.ts";
import { keyNames } from "../../../src/scenario/evaluate/store-histories.ts";
import { open } from "../open.ts";

const STORE = "{ program: single-node, nodes: 1 }";

/** Returns a run in which each of the systems has a client. */
function runOf(systems: Readonly<Record<string, string>>) {
  const services = Object.entries(systems).map(([name, settings]) => `${name}: ${settings}`);
  const clients = Object.keys(systems).map((name) => `to-${name}: { calls: ${name}, rate: 1/s }`);
  return createRun(
    open(`lightcone: 2
title: Stores
services: { ${services.join(", ")} }
clients: { ${clients.join(", ")} }
run: { until: 1s }`),
  );
}

it("merges stores that a later system connects", () => {
  const { scenario, cluster } = runOf({ a: STORE, b: STORE, c: STORE, both: "{ calls: [c, a] }" });
  expect(storesOf(scenario, cluster, []).map(({ name }) => name)).toEqual(["b", "a and c and both"]);
});

it("names the keys of independent systems without scanning all nodes for each", () => {
  const { cluster } = runOf(
    Object.fromEntries(Array.from({ length: 100 }, (_, index) => [`s${index}x`, "{ serviceTime: 1ms }"])),
  );
  let reads = 0;
  const nodes = new Proxy(cluster.nodes, {
    get(target, key): unknown {
      reads++;
      return Reflect.get(target, key);
    },
  });
  expect(keyNames({ nodes })("k", cluster.nodes.length - 1)).toBe("s99x/k");
  expect(reads).toBeLessThan(10 * cluster.nodes.length);
});
