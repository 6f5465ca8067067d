import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { valuesOf } from "../../../src/base/index.ts";
import { fuzzTargetOf } from "../../../src/experiments/index.ts";
import { createPlacement, homesOf } from "../../../src/protocols/quorum/placement.ts";
import type { QuorumState } from "../../../src/protocols/quorum/state.ts";
import { createRun, type Run } from "../../../src/scenario/index.ts";
import { evaluate, open } from "../../scenario/open.ts";
import { scaledRuns } from "../../thorough.ts";
import { contentsOf, notesOf, operationsOf, stateOf } from "../store-cluster.ts";

interface Setup {
  readonly nodes?: number;
  readonly options?: object;
  readonly workload?: object;
  readonly network?: object;
  readonly faults?: readonly object[];
  readonly until?: string;
}

const KEYS = Array.from({ length: 200 }, (_, index) => `k${index}`);
const LOAD = { clients: 4, thinkTime: "5ms", keys: 30, mix: { read: 70, write: 30 }, until: "4s" };

/** Returns a script that writes or reads each key once, within a second. */
const eachKey = (f: "read" | "write", fromMs: number): object[] =>
  KEYS.map((key, index) => ({
    at: `${fromMs + 5 * index}ms`,
    client: `c${1 + (index % 10)}`,
    [f]: f === "read" ? key : [key, index],
  }));
const FILL = { clients: 10, script: eachKey("write", 0) };

const admin = (atMs: number, node: string, command: string, target?: string): object => ({
  at: `${atMs}ms`,
  admin: node,
  command,
  target,
});

function scenarioOf({ nodes = 6, options, workload = FILL, network, faults = [], until = "6s" }: Setup) {
  const cluster = {
    nodes,
    program: "quorum",
    options: { initialMembers: 4, readRepair: false, ...options },
    disk: { fsyncLatency: "1ms" },
  };
  const checks = ["convergence", "quorum/*"];
  const rest = { network: network ?? { latency: "1ms..3ms" }, checks, metrics: ["lost-updates"] };
  return open(
    JSON.stringify({ lightcone: 2, title: "Ring", cluster, workload, faults, run: { until }, ...rest }),
  );
}

function run(setup: Setup, seed = 1): Run {
  const simulation = createRun(scenarioOf(setup), { seed: String(seed), record: "full" });
  simulation.advance();
  return simulation;
}

const ringOf = (members: number) =>
  createPlacement(
    { n: 3, placement: "ring", virtualNodes: 16 },
    Array.from({ length: members }, (_, id) => id),
    (id) => `n${id + 1}`,
  );
const membersAt = ({ cluster }: Run, node: string): string =>
  stateOf<QuorumState>(cluster, node)
    .placement.nodes.map((id) => cluster.nameOf(id))
    .join(" ");
const failures = ({ cluster }: Run): string[] => [
  ...valuesOf(cluster.notes).flatMap(({ fault }) => fault?.missed ?? []),
  ...Array.from(cluster.recorder.commands.values()).flatMap(({ failure }) => failure ?? []),
];
const verdicts = (result: Run): string[] => evaluate(result).checks.map(({ verdict }) => verdict);
const copyCounts = ({ cluster }: Run): Set<number> => {
  const contents = Array.from(contentsOf(cluster).values());
  return new Set(KEYS.map((key) => contents.filter((values) => key in values).length));
};

/** Counts the reads that return a value that an acknowledged write had replaced before they began. */
function staleReads({ cluster }: Run): number {
  const all = operationsOf(cluster);
  const writes = all.filter(({ f, type }) => f === "write" && type === "ok");
  return all.filter(({ f, type, key, output, invokeEntry }) => {
    if (f !== "read" || type !== "ok") return false;
    const sources = all.filter((one) => one.f === "write" && one.key === key && one.input === output);
    const writtenBy = Math.max(
      -1,
      ...sources.map((one) => (one.type === "ok" ? one.completeEntry : Infinity)),
    );
    return writes.some(
      (one) => one.key === key && one.invokeEntry > writtenBy && one.completeEntry < invokeEntry,
    );
  }).length;
}

describe("a join", () => {
  it("moves n / (N + 1) of the keys, and leaves n copies of each", () => {
    const options = { initialMembers: 9, virtualNodes: 256 };
    const result = run({ nodes: 10, options, faults: [admin(2_000, "n10", "join")] });
    const moved = Object.keys(contentsOf(result.cluster).get("n10")!).length;
    expect(Math.abs(moved - 200 * 0.3)).toBeLessThan(3 * Math.sqrt(200 * 0.3 * 0.7));
    expect(notesOf(result.cluster, "streamed").map(({ value }) => value)).toEqual([moved]);
    expect(copyCounts(result)).toEqual(new Set([3]));
    expect(verdicts(result)).toEqual(["valid", "valid"]);
  });

  it("requires w + 1 acknowledgments for the keys that move", () => {
    // The isolation of n4 keeps n5 pending. Without both, only two replicas of such a key remain.
    const faults = [admin(100, "n5", "join"), { at: "112ms", isolate: "n4" }, { at: "400ms", crash: "n5" }];
    const workload = { clients: 10, target: "n1", script: eachKey("write", 500), policy: { timeout: "1s" } };
    const { cluster } = run({ workload, faults, network: { latency: "2ms" }, until: "20s" });
    const failed = operationsOf(cluster).flatMap(({ type, key }) => (type === "ok" ? [] : key));
    const blocked = KEYS.filter(
      (key) => homesOf(ringOf(5), key).includes(4) && homesOf(ringOf(4), key).includes(3),
    );
    expect(new Set(failed)).toEqual(new Set(blocked));
    expect(blocked.length).toBeGreaterThan(50);
  });

  it("without streaming is completed by anti-entropy", () => {
    const faults = [admin(3_000, "n5", "join-without-streaming")];
    const result = run({ options: { antiEntropyInterval: "100ms" }, faults, until: "10s" });
    const owned = KEYS.filter((key) => homesOf(ringOf(5), key).includes(4));
    expect(Object.keys(contentsOf(result.cluster).get("n5")!).sort()).toEqual(owned.sort());
  });

  it("lets anti-entropy repair the differences that precede it", () => {
    const faults = [{ at: "0s", crash: "n2", for: "2s" }, admin(2_001, "n5", "join")];
    const setup = { options: { antiEntropyInterval: "1s" }, workload: { ...FILL, target: "n1" } };
    expect(verdicts(run({ ...setup, faults, until: "40s" }))).toEqual(["valid", "valid"]);
  });

  it("makes its node a pending replica, which gets writes but serves no reads", () => {
    const faults = [admin(100, "n5", "join"), { at: "112ms", isolate: "n4" }];
    const workload = { clients: 10, target: "n1", script: eachKey("write", 500) };
    const result = run({ workload, faults, network: { latency: "2ms" } });
    const pending = KEYS.filter((key) => homesOf(ringOf(5), key).includes(4));
    expect(Array.from(stateOf<QuorumState>(result.cluster, "n5").copies.keys()).sort()).toEqual(
      pending.sort(),
    );
    expect(membersAt(result, "n1")).toBe("n1 n2 n3 n4");
    expect(failures(result)).toEqual(["the change was last waiting for n4"]);
  });

  it.each(["n5", "n1", "all"])("survives a crash of %s at any step", (crash) => {
    for (let atMs = 2_003; atMs < 2_050; atMs += 7) {
      const result = run({ faults: [admin(2_000, "n5", "join"), { at: `${atMs}ms`, crash, for: "300ms" }] });
      expect([membersAt(result, "n1"), ...failures(result)]).toEqual(["n1 n2 n3 n4 n5"]);
      expect(copyCounts(result)).toEqual(new Set([3]));
    }
  });
});

describe("joins without streaming (Monzo, July 2019)", () => {
  const added = ["n4", "n5", "n6", "n7", "n8", "n9"];
  const joins = added.map((node) => admin(1_500, node, "join-without-streaming"));
  const workload = { clients: 10, script: [...eachKey("write", 0), ...eachKey("read", 5_000)] };
  const setup = (r: number, faults: object[]): Setup => ({
    nodes: 9,
    options: { initialMembers: 3, r, w: 3 },
    workload,
    faults,
    until: "7s",
  });
  const keysWithOldReplicas = (count: number): string[] =>
    KEYS.filter((key) => homesOf(ringOf(9), key).filter((node) => node < 3).length === count);

  it("hide exactly the keys that have no old replica from a read of all replicas", () => {
    const result = run(setup(3, joins));
    const missing = operationsOf(result.cluster).filter(({ f, output }) => f === "read" && output === null);
    expect(missing.map(({ key }) => key!).sort()).toEqual(keysWithOldReplicas(0).sort());
    expect(evaluate(result).metrics).toEqual({ "lost-updates": missing.length });
  });

  it("also hide a key with one old replica from a third of the quorum reads", () => {
    const [none, one] = [keysWithOldReplicas(0).length, keysWithOldReplicas(1).length];
    const stale = staleReads(run(setup(2, joins)));
    expect(Math.abs(stale - (none + one / 3))).toBeLessThan(3 * Math.sqrt((one * 2) / 9));
  });

  it("are undone by decommissioning the nodes", () => {
    const result = run(setup(2, [...joins, ...added.map((node) => admin(3_000, node, "decommission"))]));
    expect([staleReads(result), membersAt(result, "n9")]).toEqual([0, "n1 n2 n3"]);
    expect(verdicts(result)).toEqual(["valid", "valid"]);
  });
});

describe("with r + w > n, no read is stale", () => {
  it.each([
    { r: 2, w: 2 },
    { r: 1, w: 3 },
    { r: 3, w: 1 },
    { r: 2, w: 2, placement: "first" },
  ])("during joins and decommissions on a lossy network, with %o", (options) => {
    const faults = [
      admin(300, "n5", "join"),
      admin(300, "n6", "join"),
      admin(300, "n1", "decommission"),
      admin(1_000, "n3", "decommission", "n2"),
    ];
    // No duplicates: a duplicated request writes its value again later, which looks stale even on a fixed ring.
    const network = { latency: "lognormal(2ms, 1)", loss: 0.03 };
    const workload = { ...LOAD, keys: 8, until: "6s", policy: { timeout: "100ms" } };
    for (let seed = 1; seed <= scaledRuns(30); seed++) {
      const result = run({ options, workload, network, faults, until: "12s" }, seed);
      expect([staleReads(result), membersAt(result, "n3")]).toEqual([0, "n3 n4 n5 n6"]);
    }
  });
});

describe("a decommission", () => {
  it("waits for a write that began under the old ring before it streams", () => {
    const options = { n: 1, r: 1, w: 1, placement: "first", timeout: "500ms" };
    const workload = { clients: 1, target: "n3", script: [{ at: "1s", client: "c1", write: ["x", 1] }] };
    const slow = { at: "0s", "slow-link": ["n3", "n1"], add: "300ms" };
    const { cluster } = run({ options, workload, faults: [slow, admin(1_010, "n2", "decommission", "n1")] });
    expect(Object.fromEntries(contentsOf(cluster))).toEqual({ n2: { x: 1 } });
  });
});

describe("`remove`", () => {
  it("restores n copies, and the removed node learns of it when it returns", () => {
    const faults = [{ at: "1.5s", crash: "n2", for: "2s" }, admin(2_000, "n1", "remove", "n2")];
    const result = run({ faults, until: "10s" });
    expect([membersAt(result, "n2"), ...failures(result)]).toEqual(["n1 n3 n4"]);
    expect(copyCounts(result)).toEqual(new Set([3]));
  });

  it("replaces a dead member of a ring of n nodes after a `join`", () => {
    const faults = [
      { at: "1.5s", crash: "n2" },
      admin(2_000, "n4", "join"),
      admin(2_500, "n1", "remove", "n2"),
    ];
    const result = run({ options: { initialMembers: 3 }, faults });
    expect([membersAt(result, "n1"), ...failures(result)]).toEqual(["n1 n3 n4"]);
    expect(copyCounts(result)).toEqual(new Set([3]));
  });

  it("cancels the join of a node that has died", () => {
    const faults = [
      admin(2_000, "n5", "join"),
      { at: "2015ms", crash: "n5" },
      admin(3_000, "n1", "remove", "n5"),
    ];
    const { ring, placement } = stateOf<QuorumState>(run({ faults }).cluster, "n2");
    expect([placement.nodes, ring!.pendingPlacement]).toEqual([[0, 1, 2, 3], undefined]);
  });

  it("sends the hints for the removed node to the current replicas", () => {
    const options = { n: 1, r: 1, w: 1, placement: "first", sloppy: true, hintedHandoff: true };
    const workload = { clients: 1, target: "n3", script: [{ at: "1s", client: "c1", write: ["x", 1] }] };
    const faults = [{ at: "0s", crash: "n1" }, admin(2_000, "n3", "remove", "n1")];
    const { cluster } = run({ options, workload, faults });
    expect(stateOf<QuorumState>(cluster, "n2").hints.size).toBe(0);
    expect(Object.fromEntries(contentsOf(cluster))).toEqual({ n2: { x: 1 } });
  });
});

describe("validation", () => {
  it.each([
    [{ initialMembers: undefined }, [admin(1, "n5", "join")], "it requires the option `initialMembers`"],
    [{}, [admin(1, "n1", "join")], "n1 is already in the ring"],
    [{}, [admin(1, "n5", "decommission")], "n5 is not in the ring"],
    [{}, [admin(1, "n6", "join", "n5")], "n6 is not in the ring"],
    [
      {},
      [admin(1, "n1", "remove")],
      "it requires a `target` that is down; a running node leaves with `decommission`",
    ],
    [{}, [admin(1, "n1", "remove", "n2")], "n2 is up: use `decommission`"],
    [{}, [admin(1, "n5", "join"), admin(2, "n5", "join")], "`join` is in progress for n5"],
    [{}, [admin(1, "n1", "decommission"), admin(2, "n1", "repair")], "a ring change is in progress"],
    [{}, [admin(1, "n1", "repair"), admin(2, "n1", "decommission")], "the repair failed: the ring changed"],
    [
      {},
      [admin(1, "n1", "decommission"), admin(1, "n2", "decommission")],
      "the ring would have fewer than n = 3 members",
    ],
    [{ initialMembers: 3 }, [admin(1, "n1", "decommission")], "the ring would have fewer than n = 3 members"],
  ])("reports an invalid command with its reason (%#)", (options, faults, reason) => {
    expect(failures(run({ options, faults, until: "2s" }))).toEqual([reason]);
  });

  it.each([
    [{ options: { initialMembers: 2 } }, "at least n = 3 members"],
    [{ options: { initialMembers: 7 } }, "the cluster has 6 nodes"],
    [{ options: { tombstoneTtl: "1s" } }, "tombstones are never purged"],
    [{ faults: [admin(1, "n1", "repair", "n2")] }, "takes no"],
  ])("rejects %j", (setup, problem) => {
    expect(() => scenarioOf(setup)).toThrow(problem);
  });

  it("lets the fuzzer change the ring only with `initialMembers`", () => {
    expect(fuzzTargetOf(scenarioOf({})).memberships).toMatchObject([{ commands: ["join", "decommission"] }]);
    expect(fuzzTargetOf(scenarioOf({ options: { initialMembers: undefined } })).memberships).toEqual([]);
  });
});

describe("under random ring changes, crashes and partitions", () => {
  const names = ["n1", "n2", "n3", "n4", "n5", "n6"];
  const node = fc.constantFrom(...names);
  const atMs = fc.integer({ min: 100, max: 1_500 });
  const at = atMs.map((ms) => `${ms}ms`);
  const outage = fc.oneof(
    fc.record({ at, crash: node, for: at }),
    fc.record({ at, isolate: fc.uniqueArray(node, { minLength: 1, maxLength: 3 }), for: at }),
  );
  const options = fc.record({
    placement: fc.constantFrom("ring", "first"),
    hintedHandoff: fc.boolean(),
    antiEntropyInterval: fc.constantFrom("0", "1s"),
    versions: fc.constantFrom("physical", "vector"),
  });

  it.each([[["join", "decommission"]], [["join", "decommission", "join-without-streaming", "remove"]]])(
    "the replicas converge after healing and repair, with %j",
    async (commands) => {
      const command = fc.tuple(atMs, node, fc.constantFrom(...commands), node).map((args) => admin(...args));
      const changes = fc.array(command, { minLength: 4, maxLength: 12 });
      const repairs = names.map((name, index) => admin(12_000 + 200 * index, name, "repair"));
      const workload = { ...LOAD, thinkTime: "20ms", policy: { timeout: "200ms" } };
      const property = fc.property(
        options,
        changes,
        fc.array(outage, { maxLength: 5 }),
        (chosen, ringChanges, outages) => {
          const faults = [ringChanges, outages];
          const result = run({
            options: chosen,
            network: { latency: "1ms..3ms", duplicate: commands.length === 2 ? 0 : 0.05 },
            workload,
            faults: [...faults.flat(), ...repairs],
            until: "15s",
          });
          const states = names.map((name) => stateOf<QuorumState>(result.cluster, name));
          expect(new Set(names.map((name) => membersAt(result, name))).size).toBe(1);
          expect(states.flatMap(({ ring }) => ring!.changes.filter(({ step }) => step !== "done"))).toEqual(
            [],
          );
          expect(verdicts(result)).toEqual(["valid", "valid"]);
          if (commands.length === 2 && chosen.versions === "physical") expect(staleReads(result)).toBe(0);
        },
      );
      await fc.assert(property, { seed: 1, numRuns: scaledRuns(300), endOnFailure: true });
    },
  );
});

it("does not finish a decommission until the node has handed off its hints", () => {
  const failuresWith = (...cuts: object[]): string[] =>
    failures(
      run({
        nodes: 5,
        options: { initialMembers: 5, hintedHandoff: true },
        workload: { ...FILL, target: "n2" },
        faults: [{ at: "0s", crash: "n1", for: "2s" }, ...cuts, admin(3_000, "n2", "decommission", "n5")],
      }),
    );
  expect(failuresWith()).toEqual([]);
  expect(failuresWith({ at: "1500ms", cut: ["n5", "n1"] })).toEqual(["the change was last waiting for n5"]);
});
