import { describe, expect, it } from "vitest";
import type { Cluster } from "../../../src/runtime/index.ts";
import {
  contentsOf,
  MS,
  notesOf,
  operationsOf,
  runStore,
  SECOND,
  type StoreSetup,
} from "../store-cluster.ts";
import { pinnedClients, findBadPattern, readResultsOf, verdictOf, workload } from "./oracle.ts";

/**
 * Writes from n1 reach n3 with an extra 300 ms of delay and writes from n2 do not, so the reply overtakes the question.
 */
const overtaken: StoreSetup = {
  latency: "5ms",
  sync: "1ms",
  faults: [[0, { do: "slow-link", from: ["n1"], to: ["n3"], factor: 1, addUs: 300 * MS }]],
  options: { antiEntropyInterval: "2s" },
  workload: {
    clients: 3,
    overrides: { c1: { target: "n1" }, c2: { target: "n2" }, c3: { target: "n3" } },
    script: [
      { at: "100ms", client: "c1", write: ["x", "question"] },
      { at: "150ms", client: "c2", read: "x" },
      { at: "200ms", client: "c2", write: ["y", "reply"] },
      { at: "250ms", client: "c3", read: "y" },
      { at: "270ms", client: "c3", read: "x" },
      { at: "600ms", client: "c3", read: "y" },
      { at: "620ms", client: "c3", read: "x" },
    ],
  },
};

describe("dependencies", () => {
  it("hide a write until everything its author had seen is visible (Ladin et al.: ready updates)", () => {
    const run = runStore("causal", overtaken);
    expect(readResultsOf(run)).toEqual(["question", null, null, "reply", "question"]);
    expect(notesOf(run, "held").map(({ node, text }) => [run.nameOf(node), text])).toEqual([
      ["n3", 'holds y "reply" back: write 1 of n1 is missing'],
    ]);
    expect(run.violations).toEqual([]);
    expect(findBadPattern(run)).toBeUndefined();
  });

  it("appear in the inspector with each held write and the write it waits for", () => {
    const script = [
      { at: "100ms", client: "c1", write: ["x", "question"] },
      { at: "150ms", client: "c2", read: "x" },
      { at: "200ms", client: "c2", write: ["y", "reply"] },
    ];
    const run = runStore("causal", {
      ...overtaken,
      untilUs: 300 * MS,
      workload: { ...overtaken.workload, script },
    });
    const n3 = run.nodes[2]!;
    const { rows, brief } = n3.program.display.describe(n3.state, (id) => run.nameOf(id), run.nowUs);
    expect(brief).toBe("holds back y");
    expect(rows).toContainEqual(["visible", "nothing"]);
    expect(rows).toContainEqual(["received", "n2 1"]);
    expect(rows).toContainEqual(['held y "reply"', "waits for write 1 of n1"]);
  });

  it("are necessary, or the reply is visible before the question", () => {
    const run = runStore("causal", {
      ...overtaken,
      options: { antiEntropyInterval: "2s", dependencies: false },
    });
    expect(readResultsOf(run)).toEqual(["question", "reply", null, "reply", "question"]);
    expect(run.violations.map(({ invariant }) => invariant)).toEqual(["causal/causal-order"]);
    expect(findBadPattern(run)).toBe("WriteCOInitRead");
  });
});

describe("conflicts", () => {
  it("resolve to the greater Lamport timestamp on every replica, regardless of arrival order (COPS §3)", () => {
    const run = runStore("causal", {
      latency: "5ms",
      workload: {
        clients: 2,
        overrides: { c1: { target: "n1" }, c2: { target: "n2" } },
        script: [
          { at: "108ms", client: "c1", write: ["z", 0] },
          { at: "110ms", client: "c1", write: ["x", 1] },
          { at: "110ms", client: "c2", write: ["x", 2] },
        ],
      },
    });
    for (const held of contentsOf(run).values()) expect(held).toEqual({ z: 0, x: 1 });
  });

  const lastToArrive = { options: { conflicts: "arrival" }, link: { loss: 0.1, duplicate: 0.2 } };

  it("can diverge if the last write to arrive wins", () => {
    const script = [
      { at: "100ms", client: "c1", write: ["x", 1] },
      { at: "100ms", client: "c2", write: ["x", 2] },
      { at: "300ms", client: "c1", read: "x" },
      { at: "300ms", client: "c2", read: "x" },
    ];
    const run = runStore("causal", {
      ...lastToArrive,
      workload: { clients: 2, overrides: { c1: pinnedClients.c1, c2: pinnedClients.c2 }, script },
    });
    expect(readResultsOf(run)).toEqual([2, 1]);
    expect(findBadPattern(run)).toBe("CyclicCF");
    expect(verdictOf(run, "causal-memory")).toBe("valid");
  });

  it("resolved by arrival preserve causal memory for pinned clients, and causal consistency for clients that move", () => {
    const until = "1s";
    const staying = { ...workload, until, overrides: pinnedClients };
    const moving = { ...workload, until, target: "random", session: "token" };
    for (const seed of [1, 2, 3, 4, 5]) {
      const runOf = (load: object): Cluster =>
        runStore("causal", { ...lastToArrive, untilUs: 3 * SECOND, workload: { ...load } }, seed);
      expect(verdictOf(runOf(staying), "causal-memory"), `seed ${seed}`).toBe("valid");
      expect(verdictOf(runOf(moving), "causal"), `seed ${seed}`).toBe("valid");
    }
  });

  it.each(["lww", "arrival"])("are not caused by a retry at another replica (%s)", (conflicts) => {
    const run = runStore("causal", {
      latency: "5ms",
      sync: "1ms",
      options: { conflicts },
      faults: [[150 * MS, { do: "cut", from: ["n1"], to: ["c1"] }]],
      workload: {
        clients: 3,
        target: "sticky",
        session: "token",
        policy: { preset: "failover", timeout: "150ms" },
        script: [
          { at: "100ms", client: "c1", read: "x" },
          { at: "160ms", client: "c1", write: ["x", 1] },
          { at: "200ms", client: "c3", read: "x" },
          { at: "220ms", client: "c3", write: ["x", 2] },
          { at: "400ms", client: "c3", read: "x" },
        ],
      },
    });
    expect(operationsOf(run).map(({ type }) => type)).toEqual(["ok", "ok", "ok", "ok", "ok"]);
    expect(readResultsOf(run)).toEqual([null, 1, 2]);
    for (const held of contentsOf(run).values()) expect(held).toEqual({ x: 2 });
  });

  it("do not occur between two writes of a client that moves without a token", () => {
    const run = runStore("causal", {
      latency: "5ms",
      options: { conflicts: "arrival", antiEntropyInterval: "1s" },
      faults: [
        [0, { do: "slow-link", from: ["n1"], to: ["n2", "n3"], factor: 1, addUs: 500 * MS }],
        [150 * MS, { do: "cut", from: ["c1"], to: ["n1"] }],
      ],
      workload: {
        clients: 1,
        target: "sticky",
        policy: { preset: "failover", timeout: "150ms" },
        script: [
          { at: "100ms", client: "c1", write: ["x", 1] },
          { at: "160ms", client: "c1", write: ["y", 2] },
        ],
      },
    });
    for (const held of contentsOf(run).values()) expect(held).toEqual({ x: 1, y: 2 });
  });

  it("cannot be resolved by cas, which is unsupported", () => {
    const script = [{ at: "100ms", client: "c1", cas: ["x", null, 1] }];
    const run = runStore("causal", { workload: { clients: 1, script } });
    expect(operationsOf(run)).toMatchObject([{ type: "fail", error: "unsupported" }]);
  });
});

describe("a crash", () => {
  const n1 = { clients: 2, target: "n1", policy: { preset: "failover", timeout: "150ms" } };

  it("never loses a value that was read, because only durable writes are visible", () => {
    const run = runStore("causal", {
      latency: "5ms",
      sync: "50ms",
      faults: [[165 * MS, { do: "crash", nodes: ["n1"], forUs: 20 * MS }]],
      workload: {
        ...n1,
        script: [
          { at: "80ms", client: "c1", write: ["y", 1] },
          { at: "100ms", client: "c1", write: ["x", 1] }, // Part of the second fsync, from 135 ms to 185 ms.
          { at: "150ms", client: "c2", read: "x" },
          { at: "190ms", client: "c2", read: "x" },
        ],
      },
    });
    expect(readResultsOf(run)).toEqual([null, null]);
    expect(operationsOf(run).map(({ type }) => type)).toEqual(["ok", "ok", "ok", "ok"]);
  });

  it("does not cause a request to execute twice, because the replica recovers it from disk", () => {
    const run = runStore("causal", {
      latency: "5ms",
      sync: "1ms",
      faults: [
        [0, { do: "cut", from: ["n1"], to: ["c1"], forUs: 200 * MS }],
        [150 * MS, { do: "crash", nodes: ["n1"], forUs: 20 * MS }],
      ],
      workload: {
        ...n1,
        script: [
          { at: "100ms", client: "c1", write: ["x", 1] },
          { at: "180ms", client: "c2", write: ["x", 2] },
          { at: "300ms", client: "c2", read: "x" },
        ],
      },
    });
    expect(operationsOf(run).map(({ type }) => type)).toEqual(["ok", "ok", "ok"]);
    expect(readResultsOf(run)).toEqual([2]);
  });
});

describe("the invariants", () => {
  it("detect a reused sequence number after the disk loses writes", () => {
    const run = runStore("causal", {
      latency: "5ms",
      sync: "1ms",
      options: { antiEntropyInterval: "1s" },
      faults: [
        [50 * MS, { do: "disk-lose-writes", nodes: ["n1"], forUs: 300 * MS }],
        [150 * MS, { do: "crash", nodes: ["n1"], forUs: 20 * MS }],
      ],
      workload: {
        clients: 2,
        target: "n1",
        script: [
          { at: "100ms", client: "c1", write: ["x", 1] },
          { at: "200ms", client: "c2", write: ["x", 2] },
        ],
      },
    });
    expect(run.violations.map(({ invariant }) => invariant)).toEqual(["causal/log-matching"]);
  });
});

describe("a session token", () => {
  const moving = (session: string, patience = "100ms"): StoreSetup => ({
    latency: "5ms",
    options: { dependencyTimeout: patience, antiEntropyInterval: "50ms" },
    faults: [[0, { do: "slow-link", from: ["n1"], to: ["n2"], factor: 1, addUs: 80 * MS }]],
    workload: {
      clients: 1,
      target: "n1",
      readTarget: "n2",
      session,
      script: [
        { at: "100ms", client: "c1", write: ["x", 1] },
        { at: "130ms", client: "c1", read: "x" },
      ],
    },
  });

  it("makes a replica wait until it has everything the session has seen (Ladin et al.: prev)", () => {
    const run = runStore("causal", moving("token"));
    expect(readResultsOf(run)).toEqual([1]);
    expect(notesOf(run, "session-waits").map(({ text }) => text)).toEqual([
      "blocks c1, which has already seen write 1 of n1",
    ]);
  });

  it("is necessary for a client to read its own write at another replica", () => {
    expect(readResultsOf(runStore("causal", moving("none")))).toEqual([null]);
  });

  it("is issued before the session's first write, so the write has the same identity at every replica", () => {
    const run = runStore("causal", {
      latency: "5ms",
      sync: "0",
      workload: { clients: 1, session: "token", script: [{ at: "100ms", client: "c1", write: ["x", 1] }] },
    });
    const [write] = operationsOf(run);
    expect(write!.completeUs! - write!.invokeUs!).toBe(20 * MS);
  });

  it("redirects the client to the replica that has its write after the dependency timeout", () => {
    const run = runStore("causal", moving("token", "20ms"));
    expect(readResultsOf(run)).toEqual([1]);
    const { invokeUs, completeUs } = operationsOf(run)[1]!;
    expect(completeUs! - invokeUs!).toBeLessThan(60 * MS);
  });
});
