import { describe, expect, it } from "vitest";
import type { Cluster, Fault } from "../../../src/runtime/index.ts";
import type { QuorumState } from "../../../src/protocols/quorum/state.ts";
import { createRun, type RunResult } from "../../../src/scenario/index.ts";
import { open } from "../../scenario/open.ts";
import { contentsOf, MS, notesOf, operationsOf, runStore, SECOND, stateOf } from "../store-cluster.ts";
import { scaledRuns } from "../../thorough.ts";
import { quorumOptions, quorumProblems } from "../../../src/protocols/quorum/options.ts";

type Faults = readonly (readonly [atUs: number, fault: Fault])[];

/** Runs a script in which a client of n1 writes x at 100 ms and deletes it at 1 s. */
function runOf(
  options: object,
  faults: Faults = [],
  rest: readonly object[] = [],
  session = "none",
): Cluster {
  const script = [{ at: "100ms", write: ["x", 1] }, { at: "1s", delete: "x" }, ...rest];
  return runStore("quorum", {
    nodes: 5,
    latency: "5ms",
    sync: "0",
    untilUs: 6 * SECOND,
    options: { placement: "first", timeout: "50ms", ...options },
    workload: {
      clients: 1,
      target: "n1",
      policy: { preset: "failover", retry: { maxAttempts: 1 } },
      session,
      script: script.map((step) => ({ client: "c1", ...step })),
    },
    faults,
  });
}

const readAt = (at: string): object => ({ at, read: "x" });
const readsOf = (cluster: Cluster): unknown[] =>
  operationsOf(cluster).flatMap(({ f, type, output }) =>
    f === "read" ? [type === "ok" ? output : type] : [],
  );
const holdersOf = (cluster: Cluster): string[] =>
  Array.from(contentsOf(cluster)).flatMap(([name, held]) =>
    "x" in held ? [`${name} ${JSON.stringify(held["x"])}`] : [],
  );
const forgetting = (cluster: Cluster): string[] =>
  notesOf(cluster, "forget").map(({ node, timeUs }) => `${cluster.nameOf(node)} ${timeUs / MS}`);
const down = (atUs: number, forUs: number): Faults => [[atUs, { do: "crash", nodes: ["n3"], forUs }]];

describe("a tombstone", () => {
  it("never expires by default", () => {
    expect(holdersOf(runOf({}))).toEqual(["n1 null", "n2 null", "n3 null"]);
  });

  it("expires at each replica according to its own clock", () => {
    const cluster = runOf({ tombstoneTtl: "2s" }, [[0, { do: "clock-step", nodes: ["n3"], byUs: 500 * MS }]]);
    expect(forgetting(cluster)).toEqual(["n3 2505", "n1 3005", "n2 3005"]);
    expect(holdersOf(cluster)).toEqual([]);
  });

  it("does not expire a later write that replaced it", () => {
    const rest = [
      { at: "1.5s", write: ["x", 2] },
      { at: "2.5s", delete: "x" },
    ];
    expect(forgetting(runOf({ tombstoneTtl: "2s" }, [], rest))).toEqual(["n1 4505", "n2 4505", "n3 4505"]);
  });

  it("that expires while a replica is down is purged after the restart", () => {
    expect(forgetting(runOf({ tombstoneTtl: "2s" }, down(2 * SECOND, 2 * SECOND)))).toContain("n3 4000");
    expect(forgetting(runOf({ tombstoneTtl: "2s" }, down(1.5 * SECOND, SECOND)))).toContain("n3 3005");
  });

  it("stays purged across a restart", () => {
    expect(holdersOf(runOf({ tombstoneTtl: "1s" }, down(3 * SECOND, SECOND)))).toEqual([]);
  });

  it("does not block reads by the deleting session after it is purged", () => {
    const cluster = runOf({ tombstoneTtl: "1s" }, [], [readAt("1.5s"), readAt("4s")], "token");
    expect(readsOf(cluster)).toEqual([null, null]);
  });
});

describe("a replica that was down", () => {
  const away = down(500 * MS, 3 * SECOND);

  it.each([
    ["read repair", {}, [readAt("4s")]],
    ["anti-entropy", { readRepair: false, antiEntropyInterval: "100ms" }, []],
  ])("resurrects a deleted key through %s after the tombstone is purged", (_way, options, rest) => {
    const everywhere = ["n1 1", "n2 1", "n3 1"];
    expect(holdersOf(runOf({ tombstoneTtl: "2s", ...options }, away, rest))).toEqual(everywhere);
    expect(holdersOf(runOf({ tombstoneTtl: "4s", ...options }, away, rest))).toEqual([]);
    expect(holdersOf(runOf(options, away, rest))).toEqual(["n1 null", "n2 null", "n3 null"]);
  });

  it("resurrects a deleted key through a late hinted handoff", () => {
    const missed = down(50 * MS, 500 * MS);
    const standIn: Faults = [...missed, [300 * MS, { do: "crash", nodes: ["n4"], forUs: 4 * SECOND }]];
    const hinted = { hintedHandoff: true, readRepair: false };
    expect(holdersOf(runOf({ tombstoneTtl: "2s", ...hinted }, standIn))).toEqual(["n3 1"]);
    expect(holdersOf(runOf({ tombstoneTtl: "4s", ...hinted }, standIn))).toEqual([]);
  });
});

it("Merkle trees converge after a tombstone is purged, despite clock skew", () => {
  const late: Faults = [[0, { do: "clock-step", nodes: ["n2"], byUs: -300 * MS }]];
  const cluster = runOf({ tombstoneTtl: "1s", antiEntropyInterval: "50ms" }, late);
  const forgotten = notesOf(cluster, "forget").at(-1)!.timeUs;
  expect(notesOf(cluster, "anti-entropy").filter(({ timeUs }) => timeUs > forgotten + 100 * MS)).toEqual([]);
  for (const name of ["n1", "n2", "n3"]) {
    const { trees, tombstones } = stateOf<QuorumState>(cluster, name);
    for (const tree of trees.values()) expect(tree.every((digest) => digest === 0)).toBe(true);
    expect(tombstones!.byTimer.size).toBe(0);
  }
});

it("tombstoneTtl requires physical timestamps", () => {
  const problemsOf = (options: object): unknown[] =>
    quorumProblems(quorumOptions.parse(options), ["n1", "n2", "n3"]).map(({ option }) => option);
  expect(problemsOf({ tombstoneTtl: "1s" })).toEqual([]);
  expect(problemsOf({ tombstoneTtl: "1s", versions: "lamport" })).toEqual(["tombstoneTtl"]);
  expect(problemsOf({ tombstoneTtl: "1s", versions: "vector" })).toEqual(["tombstoneTtl"]);
});

describe("under faults that a quorum tolerates", () => {
  /** Clients do not retry, because a retried write could arrive after the deletion. */
  function resultOf(tombstones: string, seed: number): RunResult {
    const run = createRun(
      open(`lightcone: 2
title: T
cluster: { nodes: 5, program: quorum, options: { r: 2, w: 2, antiEntropyInterval: 200ms, timeout: 50ms${tombstones} } }
workload: { clients: 3, rate: 60/s, keys: 10, mix: { read: 50, write: 25, delete: 25 }, target: random, policy: { preset: failover, retry: { maxAttempts: 1 } }, until: 9s }
nemesis: { kinds: [crash, pause, isolate, partition, cut, slow-link, packet-loss], every: 1s, for: 1s, quietPeriod: 2s }
run: { until: 10s }
checks: [quorum/*]
metrics: [resurrected-keys]
`),
      { seed: String(seed) },
    );
    run.advance();
    expect(run.result().verdict).toBe("valid");
    return run.result();
  }
  const seeds = Array.from({ length: scaledRuns(12) }, (_, seed) => seed);
  const returned = (tombstones: string): number =>
    seeds.reduce((sum, seed) => sum + resultOf(tombstones, seed).metrics["resurrected-keys"]!, 0);

  it("deleted keys are resurrected with a short tombstone TTL, but never with permanent tombstones", () => {
    expect(returned("")).toBe(0);
    expect(returned(", tombstoneTtl: 100ms")).toBeGreaterThan(0);
  });
});
