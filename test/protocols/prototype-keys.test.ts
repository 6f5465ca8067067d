import { describe, expect, it } from "vitest";
import { Cluster } from "../../src/runtime/index.ts";
import { Trace } from "../../src/kernel/index.ts";
import { contentsOf, operationsOf, SECOND, storeSpec, type StoreSetup } from "./store-cluster.ts";

/** Names that every JavaScript object inherits. */
const keys = ["constructor", "hasOwnProperty", "toString", "valueOf"];

const registers = { clients: 3, rate: "60/s", mix: { read: 50, write: 50 }, until: "1s", keys };
const transactions = { kind: "transactions", clients: 3, rate: "60/s", until: "1s", keys };

const stores: readonly (readonly [name: string, setup: StoreSetup])[] = [
  ...["abd", "causal", "chain", "multi-paxos", "primary-backup", "quorum", "raft", "single-node"].flatMap(
    (name) => [[name, { workload: registers }] as const],
  ),
  ["quorum", { workload: { ...registers, session: "token" } }],
  ["quorum", { workload: { ...registers, session: "token" }, options: { versions: "vector" } }],
  ["causal", { workload: { ...registers, session: "token" } }],
  ["primary-backup", { workload: { ...registers, session: "token" } }],
  ["spanner", { workload: transactions }],
  ["transactional", { workload: transactions }],
];

describe("keys named after Object.prototype properties", () => {
  it.each(stores)("%s stores them across a checkpoint and a restart", (name, setup) => {
    const spec = storeSpec(name, {
      ...setup,
      untilUs: 3 * SECOND,
      faults: [[1.5 * SECOND, { do: "crash", nodes: ["n1"], forUs: SECOND / 2 }]],
    });
    const whole = Cluster.create(spec, "1", "full");
    whole.run(SECOND);
    const rest = Cluster.restore(spec, "1", whole.checkpoint(), new Trace("full"));
    whole.run(Infinity);
    rest.run(Infinity);
    expect(rest.fingerprint()).toBe(whole.fingerprint());
    expect(whole.violations).toEqual([]);
    expect(operationsOf(whole).filter(({ type }) => type === "ok").length).toBeGreaterThan(50);
    const held = new Set(Array.from(contentsOf(whole).values(), (content) => Object.keys(content)).flat());
    expect(Array.from(held).sort()).toEqual(keys.toSorted());
  });
});
