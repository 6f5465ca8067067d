import { describe, expect, it } from "vitest";
import type { Cluster, Fault } from "../../../src/runtime/index.ts";
import type { AnyMessage } from "../../../src/protocols/quorum/messages.ts";
import type { QuorumState } from "../../../src/protocols/quorum/state.ts";
import {
  contentsOf,
  MS,
  notesOf,
  operationsOf,
  runStore,
  SECOND,
  stateOf,
  type StoreSetup,
} from "../store-cluster.ts";

/** Runs with constant latency and instant fsync, so that all times can be computed by hand. */
function runOf(setup: StoreSetup): Cluster {
  const { options, ...rest } = setup;
  return runStore("quorum", {
    nodes: 5,
    latency: "5ms",
    sync: "0",
    options: { placement: "first", timeout: "50ms", ...options },
    ...rest,
  });
}

const outcomes = (cluster: Cluster): string[] =>
  operationsOf(cluster).map(
    ({ f, type, output, error }) => `${f} ${type} ${error ?? JSON.stringify(output)}`,
  );

function held(cluster: Cluster, key = "x"): Record<string, unknown> {
  return Object.fromEntries(Array.from(contentsOf(cluster), ([name, { [key]: value }]) => [name, value]));
}

const patient = {
  policy: { preset: "failover", timeout: "400ms", deadline: "400ms", retry: { maxAttempts: 1 } },
};

describe("read repair (§5)", () => {
  const workload = {
    ...patient,
    clients: 1,
    target: "n5",
    script: [
      { at: "100ms", client: "c1", write: ["x", 1] },
      { at: "500ms", client: "c1", read: "x" },
    ],
  };
  const faults: StoreSetup["faults"] = [[50 * MS, { do: "crash", nodes: ["n3"], forUs: 200 * MS }]];

  it("updates a replica that was down when a client reads the key", () => {
    const cluster = runOf({ workload, faults });
    expect(held(cluster)).toEqual({ n1: 1, n2: 1, n3: 1 });
    expect(notesOf(cluster, "read-repair").map(({ text }) => text)).toEqual(["x: n3 was stale"]);
  });

  it("can be disabled", () => {
    const cluster = runOf({ workload, faults, options: { readRepair: false } });
    expect(held(cluster)).toEqual({ n1: 1, n2: 1, n3: undefined });
  });
});

describe("sloppy quorums and hinted handoff (§4.6)", () => {
  /** Partitions n2 and n3 from the other nodes and the client. */
  const cutOff: Fault = {
    do: "partition",
    groups: [
      ["n2", "n3"],
      ["n1", "n4", "n5", "c1"],
    ],
    forUs: SECOND,
  };
  const faults: StoreSetup["faults"] = [[50 * MS, cutOff]];
  const workload = {
    ...patient,
    clients: 1,
    target: "n1",
    script: [
      { at: "100ms", client: "c1", write: ["x", 1] },
      { at: "600ms", client: "c1", read: "x" },
    ],
  };

  it("a sloppy quorum completes requests that a strict quorum cannot", () => {
    expect(outcomes(runOf({ workload, faults }))).toEqual(["write info timeout", "read fail unavailable"]);
    const sloppy = runOf({ workload, faults, options: { sloppy: true } });
    expect(outcomes(sloppy)).toEqual(["write ok 1", "read ok 1"]);
    expect(notesOf(sloppy, "hint").map(({ text }) => text)).toEqual([
      "stores a hint of x for n2",
      "stores a hint of x for n3",
    ]);
  });

  it("hints do not count toward a strict quorum", () => {
    const cluster = runOf({ workload, faults, options: { hintedHandoff: true } });
    expect(outcomes(cluster)).toEqual(["write info timeout", "read fail unavailable"]);
    expect(notesOf(cluster, "hint")).toHaveLength(2);
  });

  it("fallback replicas hand off their hints when the home replica recovers, then delete them", () => {
    const options = { sloppy: true, hintedHandoff: true, readRepair: false };
    const cluster = runOf({ workload, faults, options });
    expect(held(cluster)).toEqual({ n1: 1, n2: 1, n3: 1 });
    expect(notesOf(cluster, "handoff").map(({ text }) => text)).toEqual([
      "hands off 1 key to n2",
      "hands off 1 key to n3",
    ]);
    for (const name of ["n4", "n5"]) expect(stateOf<QuorumState>(cluster, name).hints.size).toBe(0);

    const without = runOf({ workload, faults, options: { ...options, hintedHandoff: false } });
    expect(held(without)).toEqual({ n1: 1, n2: undefined, n3: undefined, n4: 1, n5: 1 });
  });

  it("a fallback replica keeps its hints across a crash", () => {
    const options = { sloppy: true, hintedHandoff: true, readRepair: false };
    const crash: Fault = { do: "crash", nodes: ["n4", "n5"], forUs: 50 * MS };
    const cluster = runOf({ workload, faults: [...faults, [400 * MS, crash]], options });
    expect(held(cluster)).toEqual({ n1: 1, n2: 1, n3: 1 });
  });

  it("uses fallback replicas immediately while the home replicas are suspected, and switches back when they respond", () => {
    const script = [100, 300, 1_500, 1_700].map((at, value) => ({
      at: `${at}ms`,
      client: "c1",
      write: ["x", value],
    }));
    const cluster = runOf({
      workload: { ...workload, script },
      faults,
      options: { sloppy: true, hintedHandoff: true },
    });
    const waits = operationsOf(cluster).map(({ invokeUs, completeUs }) => (completeUs! - invokeUs!) / MS);
    // The first write times out and falls back. The second uses the fallback replicas immediately. The last two use the
    // home replicas, whose responses have cleared the suspicion.
    expect(waits).toEqual([70, 20, 20, 20]);
    expect(notesOf(cluster, "hint").filter(({ timeUs }) => timeUs > 1_600 * MS)).toEqual([]);
  });
});

describe("siblings (§4.4)", () => {
  const options = { placement: "first", versions: "vector", conflicts: "siblings" };
  const both = [
    { at: "100ms", client: "c1", write: ["x", 1] },
    { at: "100ms", client: "c2", write: ["x", 2] },
    { at: "300ms", client: "c1", read: "x" },
    { at: "400ms", client: "c1", write: ["x", 3] },
    { at: "600ms", client: "c2", read: "x" },
  ];
  const workload = { clients: 2, overrides: { c1: { target: "n1" }, c2: { target: "n2" } }, script: both };

  it("are created by concurrent writes, and superseded by a write whose session has read them", () => {
    const cluster = runOf({ nodes: 3, workload: { ...workload, session: "token" }, options });
    expect(outcomes(cluster)).toEqual([
      "write ok 1",
      "write ok 2",
      'read ok {"siblings":[1,2]}',
      "write ok 3",
      "read ok 3",
    ]);
    expect(notesOf(cluster, "conflict").length).toBeGreaterThan(0);
  });

  it("are added by a blind write without a session token", () => {
    const cluster = runOf({ nodes: 3, workload, options });
    expect(outcomes(cluster).at(-1)).toBe('read ok {"siblings":[1,2,3]}');
  });

  it("are bounded: further blind writes are rejected, but a write that supersedes them is accepted", () => {
    const blind = Array.from({ length: 110 }, (_, at) => ({
      at: `${100 + 30 * at}ms`,
      client: "c1",
      write: ["x", at],
    }));
    const resolving = [
      { at: "4s", client: "c2", read: "x" },
      { at: "4.1s", client: "c2", write: ["x", 1_000] },
      { at: "4.2s", client: "c2", read: "x" },
    ];
    const cluster = runOf({
      nodes: 3,
      options,
      untilUs: 5 * SECOND,
      workload: {
        ...patient,
        clients: 2,
        target: "n1",
        overrides: { c2: { session: "token" } },
        script: [...blind, ...resolving],
      },
    });
    const ends = outcomes(cluster);
    expect(ends.slice(0, 100).every((end) => end.startsWith("write ok"))).toBe(true);
    expect(new Set(ends.slice(100, 110))).toEqual(new Set(["write info no-leader"]));
    expect(ends.at(-1)).toBe("read ok 1000");
  });

  it("are not kept under last-write-wins, but the conflict is annotated", () => {
    const cluster = runOf({ nodes: 3, workload, options: { ...options, conflicts: "lww" } });
    expect(outcomes(cluster).at(-3)).toBe("read ok 2");
    expect(notesOf(cluster, "conflict").length).toBeGreaterThan(0);
  });

  it("a restarted coordinator uses a new actor ID, so a write lost from memory cannot mask a later one", () => {
    const crash: Fault = { do: "crash", nodes: ["n1"], forUs: 60 * MS };
    const cluster = runOf({
      nodes: 3,
      sync: "40ms",
      options: { ...options, w: 1, readRepair: false },
      workload: {
        ...patient,
        clients: 2,
        target: "n1",
        script: [
          { at: "100ms", client: "c1", write: ["x", 1] },
          { at: "300ms", client: "c2", write: ["x", 2] },
        ],
      },
      // n1 has sent the first write but has not yet synced it.
      faults: [[120 * MS, crash]],
    });
    expect(held(cluster)).toEqual({ n1: 2, n2: { siblings: [1, 2] }, n3: { siblings: [1, 2] } });
  });

  it("a coordinator accepts no writes until its new actor ID is durable, so an ID is never reused", () => {
    const setup: StoreSetup = {
      nodes: 3,
      sync: "40ms",
      options: { timeout: "200ms" },
      faults: [[50 * MS, { do: "crash", nodes: ["n1"], forUs: 50 * MS }]],
    };
    const at = (ms: number): string[] => {
      const script = [{ at: `${ms}ms`, client: "c1", write: ["x", 1] }];
      return outcomes(runOf({ ...setup, workload: { ...patient, clients: 1, target: "n1", script } }));
    };
    expect(at(120)).toEqual(["write info no-leader"]);
    expect(at(150)).toEqual(["write ok 1"]);
  });
});

describe("a session token", () => {
  /** c1 writes at n1, then reads at n3 before the write arrives there. */
  const workload = {
    ...patient,
    clients: 1,
    target: "n1",
    readTarget: "n3",
    script: [
      { at: "100ms", client: "c1", write: ["x", 1] },
      { at: "200ms", client: "c1", read: "x" },
    ],
  };
  const faults: StoreSetup["faults"] = [
    [0, { do: "slow-link", from: ["n1", "n2"], to: ["n3"], factor: 1, addUs: 130 * MS }],
  ];
  const options = { r: 1, w: 1, timeout: "300ms" };

  for (const versions of ["physical", "lamport", "vector"]) {
    it(`makes a read wait for the session's writes, with ${versions} versions`, () => {
      const setup = { nodes: 3, faults, options: { ...options, versions } };
      expect(outcomes(runOf({ ...setup, workload })).at(-1)).toBe("read ok null");
      expect(outcomes(runOf({ ...setup, workload: { ...workload, session: "token" } })).at(-1)).toBe(
        "read ok 1",
      );
    });
  }

  it("orders a session's writes regardless of the coordinators' clocks", () => {
    const swap = {
      ...workload,
      readTarget: "n1",
      script: [
        { at: "100ms", client: "c1", write: ["x", 1] },
        { at: "300ms", client: "c1", write: ["x", 2] },
        { at: "500ms", client: "c1", read: "x" },
      ],
    };
    const back: StoreSetup["faults"] = [[200 * MS, { do: "clock-step", nodes: ["n1"], byUs: -SECOND }]];
    const last = (session: string): string =>
      outcomes(runOf({ nodes: 3, faults: back, workload: { ...swap, session } })).at(-1)!;
    expect(last("none")).toBe("read ok 1");
    expect(last("token")).toBe("read ok 2");
  });
});

describe("anti-entropy with Merkle trees (§4.7)", () => {
  const keys = Array.from({ length: 300 }, (_, index) => `k${index}`);
  const writes = keys.map((key, value) => ({ at: `${10 + value}ms`, client: "c1", write: [key, value] }));
  const late = [{ at: "600ms", client: "c1", write: ["k7", 1_000] }];
  const workload = { ...patient, clients: 1, target: "n1", script: [...writes, ...late] };
  const cut: Fault = { do: "isolate", nodes: ["n3"], forUs: 200 * MS };

  for (const placement of ["first", "ring"]) {
    it(`synchronizes all home replicas, sending only keys in ranges that differ (placement ${placement})`, () => {
      const cluster = runOf({
        options: { placement, readRepair: false, w: 1, antiEntropyInterval: "100ms" },
        workload,
        faults: [[590 * MS, cut]],
        untilUs: 4 * SECOND,
      });
      const copies = Array.from(contentsOf(cluster).values(), (contents) => Object.keys(contents).length);
      expect(copies.reduce((sum, count) => sum + count)).toBe(3 * keys.length);
      expect(new Set(Object.values(held(cluster, "k7")).filter((value) => value !== undefined))).toEqual(
        new Set([1_000]),
      );
      const sent = notesOf(cluster, "anti-entropy").filter(({ timeUs }) => timeUs > 600 * MS);
      expect(sent.length).toBeGreaterThan(0);
      // With 300 keys in 256 ranges, each range contains only a few keys.
      expect(sent.every(({ value }) => value <= 10)).toBe(true);
    });
  }

  it("compares only the roots when the replicas are equal", () => {
    const cluster = runOf({ options: { antiEntropyInterval: "50ms" }, workload, untilUs: 3 * SECOND });
    const { trace } = cluster.kernel;
    const later = Array.from({ length: trace.length }, (_, event) => event).slice(trace.firstAfter(SECOND));
    const sent = later.map((event) => trace.payload(event) as AnyMessage | undefined).filter(Boolean);
    const levels = sent.map((message) => (message!.kind === "Digests" ? message.level : message!.kind));
    expect(levels.length).toBeGreaterThan(50);
    expect(new Set(levels)).toEqual(new Set([0]));
  });

  it("is required for convergence when there are no reads and no hints", () => {
    const faults: NonNullable<StoreSetup["faults"]> = [[590 * MS, cut]];
    const cluster = runOf({ workload, faults, untilUs: 4 * SECOND, options: { w: 1 } });
    expect(held(cluster, "k7")).toEqual({ n1: 1_000, n2: 1_000, n3: 7 });
  });

  it("rebuilds its trees after a crash", () => {
    const cluster = runOf({
      options: { readRepair: false, w: 1, antiEntropyInterval: "100ms" },
      workload,
      faults: [[590 * MS, { do: "crash", nodes: ["n3"], forUs: 200 * MS }]],
      untilUs: 4 * SECOND,
    });
    expect(held(cluster, "k7")).toEqual({ n1: 1_000, n2: 1_000, n3: 1_000 });
    const sent = notesOf(cluster, "anti-entropy").filter(({ timeUs }) => timeUs > 600 * MS);
    expect(sent.every(({ value }) => value <= 10)).toBe(true);
  });
});
