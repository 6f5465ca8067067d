import { expect, it } from "vitest";
import { Cluster, type NodeSpec } from "../../src/runtime/index.ts";
import { type ServiceState } from "../../src/services/index.ts";
import { arrivals } from "../services/arrivals.ts";
import { distribution, specOf } from "./chatter.ts";
import { programs } from "../../src/scenario/index.ts";

function nodeOf(name: string, program: string, options: unknown = {}): NodeSpec {
  const entry = programs[program]!;
  return { name, kind: "replica", program: entry.program, options: entry.options.parse(options) };
}

/** Runs a three-node store with all its invariants, alongside two services of which only one receives requests. */
function run(store: string): Cluster {
  const nodes: NodeSpec[] = [
    nodeOf("s1", "service", { serviceTime: "1ms" }),
    { ...nodeOf("s2", "service", { serviceTime: "1ms" }), group: "called" },
    ...["n1", "n2", "n3"].map((name) => nodeOf(name, store)),
    {
      name: "caller",
      kind: "client",
      program: arrivals,
      options: { gap: distribution("10ms") },
      calls: "called",
    },
  ];
  const invariants = programs[store]!.program.safety!.invariants.map(({ name }) => `${store}/${name}`);
  const cluster = Cluster.create({ ...specOf(undefined), nodes, invariants }, "1", "off");
  cluster.run(Infinity);
  return cluster;
}

it.each(["raft", "multi-paxos"])("%s counts and checks only its own nodes", (store) => {
  const cluster = run(store);
  const roles = cluster.nodes
    .slice(2, 5)
    .map(({ program, state }) => program.replication!.roleOf!(state).role);
  expect(roles.filter((role) => role === "leader")).toHaveLength(1);
  expect(cluster.violations).toEqual([]);
  const [idle, called] = cluster.nodes.map(({ state }) => state as ServiceState);
  expect(idle!.sojourn.count).toBe(0);
  expect(called!.sojourn.count).toBeGreaterThan(100);
});
