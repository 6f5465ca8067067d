import { describe, expect, it } from "vitest";
import { valueAt } from "../../../src/base/index.ts";
import { Cluster } from "../../../src/runtime/index.ts";
import { multiLeaderOptions, multiLeaderProblems } from "../../../src/protocols/multi-leader/options.ts";
import type { MultiLeaderState } from "../../../src/protocols/multi-leader/state.ts";
import {
  contentsOf,
  MS,
  notesOf,
  operationsOf,
  runStore,
  SECOND,
  stateOf,
  storeSpec,
} from "../store-cluster.ts";

const at = { c1: { target: "n1" }, c2: { target: "n2" } };
const both = ["state", "operation"] as const;

function held(options: object, workload: object, more: object = {}): unknown[] {
  const setup = { options, workload: { clients: 2, overrides: at, ...workload }, sync: "1ms", ...more };
  return Array.from(contentsOf(runStore("multi-leader", setup)).values());
}

describe.each(both)("%s-based replication", (replication) => {
  it("responds locally at every replica, even during a partition", () => {
    const cluster = runStore("multi-leader", {
      options: { replication },
      latency: "5ms",
      sync: "1ms",
      faults: [
        [
          0,
          {
            do: "partition",
            groups: [
              ["n1", "c1"],
              ["n2", "n3", "c2"],
            ],
          },
        ],
      ],
      workload: {
        clients: 2,
        overrides: at,
        script: [
          { at: "100ms", client: "c1", write: ["x", 1] },
          { at: "100ms", client: "c2", write: ["x", 2] },
        ],
      },
    });
    const operations = operationsOf(cluster);
    expect(operations.map(({ type }) => type)).toEqual(["ok", "ok"]);
    for (const { invokeUs, completeUs } of operations) expect(completeUs! - invokeUs!).toBe(11 * MS);
    expect(Array.from(contentsOf(cluster).values())).toEqual([{ x: 1 }, { x: 2 }, { x: 2 }]);
  });

  it("relays a crashed replica's updates through the other replicas", () => {
    const script = [{ at: "500ms", client: "c1", add: ["x", 1] }];
    const faults = [
      [100 * MS, { do: "cut", from: ["n1"], to: ["n3"] }],
      [800 * MS, { do: "crash", nodes: ["n1"] }],
    ];
    const workload = { kind: "counter", script };
    expect(held({ crdt: "g-counter", replication }, workload, { faults })).toEqual([{ x: 1 }, { x: 1 }]);
  });

  it("recovers acknowledged updates after a crash and continues counting from them", () => {
    const script = [
      { at: "100ms", client: "c1", add: ["x", 1] },
      { at: "1s", client: "c1", add: ["x", 2] },
    ];
    const faults = [
      [50 * MS, { do: "cut", from: ["n1"], to: ["n2", "n3"], forUs: 1_200 * MS }],
      [300 * MS, { do: "crash", nodes: ["n1"], forUs: 100 * MS }],
    ];
    const options = { crdt: "pn-counter", replication };
    expect(held(options, { kind: "counter", script }, { faults })).toEqual([{ x: 3 }, { x: 3 }, { x: 3 }]);
  });

  it("deduplicates a request retried at the same replica, even after a crash", () => {
    const script = [{ at: "100ms", client: "c1", add: ["x", 1] }];
    const lost = [[100 * MS, { do: "cut", from: ["n1"], to: ["c1"], forUs: 900 * MS }]];
    const crash = [[500 * MS, { do: "crash", nodes: ["n1"], forUs: 100 * MS }]];
    const workload = {
      kind: "counter",
      script,
      policy: { preset: "failover", timeout: "200ms", deadline: "2s" },
    };
    const options = { crdt: "g-counter", replication };
    for (const faults of [lost, [...lost, ...crash]]) {
      expect(held(options, workload, { faults })).toEqual([{ x: 1 }, { x: 1 }, { x: 1 }]);
    }
  });

  it("does not replicate an update before it is durable", () => {
    const script = [
      { at: "100ms", client: "c1", add: ["x", 1] },
      { at: "1s", client: "c1", add: ["x", 2] },
    ];
    const faults = [[150 * MS, { do: "crash", nodes: ["n1"], forUs: 100 * MS }]];
    const setup = {
      policy: { preset: "failover", deadline: "200ms", retry: { maxAttempts: 1 } },
      script,
      kind: "counter",
    };
    const options = { crdt: "g-counter", replication };
    expect(held(options, setup, { faults, sync: "80ms" })).toEqual([{ x: 2 }, { x: 2 }, { x: 2 }]);
  });
});

describe("operations", () => {
  it("are delivered after everything their origin had delivered (Birman, Schiper & Stephenson 1991)", () => {
    const script = [
      { at: "100ms", client: "c1", add: ["x", 1] },
      { at: "200ms", client: "c2", remove: ["x", 1] },
    ];
    const setup = {
      options: { crdt: "or-set", gossipInterval: "2s" },
      workload: { kind: "set", clients: 2, overrides: at, script },
      faults: [[0, { do: "slow-link", from: ["n1"], to: ["n3"], factor: 1, addUs: 500 * MS }]],
    } as const;
    const cluster = Cluster.create(storeSpec("multi-leader", setup), "1", "off");
    cluster.run(400 * MS);
    const waiting = stateOf<MultiLeaderState>(cluster, "n3").operationBased.waiting;
    expect(waiting).toMatchObject([{ origin: 1, count: 1, after: [1] }]);
    expect(contentsOf(cluster).get("n3")).toEqual({});
    cluster.run(Infinity);
    expect(contentsOf(cluster).get("n3")).toEqual({ x: [] });
  });

  it("are resent by anti-entropy if all copies were lost", () => {
    const script = [{ at: "100ms", client: "c1", write: ["x", 1] }];
    const faults = [
      [50 * MS, { do: "packet-loss", from: ["n1"], to: ["all"], probability: 1, forUs: 200 * MS }],
    ];
    expect(
      held({}, { script, overrides: { c1: { target: "n1", policy: { timeout: "100ms" } } } }, { faults }),
    ).toEqual([{ x: 1 }, { x: 1 }, { x: 1 }]);
  });

  it("are not duplicated by a retry at a replica that has already received the original", () => {
    const script = [{ at: "100ms", client: "c1", add: ["x", 1] }];
    const faults = [[100 * MS, { do: "cut", from: ["n1"], to: ["c1"] }]];
    const overrides = { c1: { target: "sticky", policy: { timeout: "200ms" } } };
    const workload = { kind: "counter", clients: 1, overrides, script };
    expect(held({ crdt: "g-counter" }, workload, { faults })).toEqual([{ x: 1 }, { x: 1 }, { x: 1 }]);
  });
});

describe("state updates", () => {
  it("are resent only until they are acknowledged", () => {
    const script = [{ at: "100ms", client: "c1", write: ["x", 1] }];
    const setup = {
      options: { replication: "state" },
      workload: { clients: 1, overrides: { c1: { target: "n1" } }, script },
    };
    const cluster = Cluster.create(storeSpec("multi-leader", setup), "1", "off");
    cluster.run(1 * SECOND);
    for (const name of ["n1", "n2", "n3"]) {
      const { version, acknowledged } = stateOf<MultiLeaderState>(cluster, name).stateBased;
      expect(version).toBe(1);
      expect(acknowledged.filter((one) => one === version)).toHaveLength(2);
    }
    const before = cluster.arrivals.slice();
    cluster.run(Infinity);
    expect(cluster.arrivals).toEqual(before);
  });
});

describe("state after a crash", () => {
  const restart = [[500 * MS, { do: "crash", nodes: ["n1"], forUs: 100 * MS }]] as const;

  it("continues from the versions that peers may have acknowledged", () => {
    const writes = ["x", "y", "z"].map((key, index) => ({
      at: `${index + 1}00ms`,
      client: "c1",
      write: [key, 1],
    }));
    const setup = {
      options: { replication: "state" },
      workload: { clients: 1, overrides: { c1: { target: "n1" } }, script: writes },
      faults: restart,
    };
    const cluster = Cluster.create(storeSpec("multi-leader", setup), "1", "off");
    cluster.run(1 * SECOND);
    expect(stateOf<MultiLeaderState>(cluster, "n1").stateBased.version).toBe(3);
    const before = cluster.arrivals.slice();
    cluster.run(Infinity);
    expect(cluster.arrivals).toEqual(before);
  });

  it("does not reuse tags for new additions", () => {
    const script = [
      { at: "100ms", client: "c1", add: ["x", 1] },
      { at: "1s", client: "c1", add: ["x", 2] },
    ];
    const options = { crdt: "or-set", replication: "state" };
    const all = { x: [1, 2] };
    expect(held(options, { kind: "set", script }, { faults: restart })).toEqual([all, all, all]);
  });
});

describe("timestamps", () => {
  const skewed = [[50 * MS, { do: "clock-step", nodes: ["n1"], byUs: 1 * SECOND }]];
  const script = [
    { at: "100ms", client: "c1", write: ["x", 1] },
    { at: "500ms", client: "c2", write: ["x", 2] },
  ];

  it("from a fast physical clock let an earlier write beat a later one, with an annotation", () => {
    const setup = { workload: { clients: 2, overrides: at, script }, faults: skewed as never };
    const cluster = runStore("multi-leader", { options: { clock: "physical" }, ...setup });
    expect(contentsOf(cluster).get("n2")).toEqual({ x: 1 });
    expect(notesOf(cluster, "conflict").map(({ text }) => text)).toEqual([
      "drops write x 2, older than the stored value",
    ]);
  });

  it.each(["lamport", "hybrid"])(
    "from a %s clock let the later write win once its replica has seen the earlier one",
    (clock) => {
      const workload = { script };
      for (const replication of both)
        expect(held({ clock, replication }, workload, { faults: skewed })).toEqual([
          { x: 2 },
          { x: 2 },
          { x: 2 },
        ]);
    },
  );

  it.each(["lamport", "hybrid"])("from a %s clock remain monotonic after a crash", (clock) => {
    const writes = [...script, { at: "1s", client: "c1", write: ["x", 3] }];
    const faults = [...skewed, [600 * MS, { do: "crash", nodes: ["n1"], forUs: 100 * MS }]];
    for (const replication of both)
      expect(held({ clock, replication }, { script: writes }, { faults })).toEqual([
        { x: 3 },
        { x: 3 },
        { x: 3 },
      ]);
  });
});

describe("maxSkew", () => {
  const ahead = (untilUs: number): unknown => [50 * MS, { do: "clock-step", nodes: ["n1"], byUs: untilUs }];
  const script = [
    { at: "500ms", client: "c1", write: ["x", 1] },
    { at: "600ms", client: "c2", write: ["x", 2] },
  ];
  const run = (options: object, ...faults: unknown[]): Cluster =>
    runStore("multi-leader", {
      options: { maxSkew: "200ms", ...options },
      workload: { clients: 2, overrides: at, script },
      faults: faults as never,
    });

  it.each(both)(
    "redirects writes away from a replica with a fast clock under %s-based replication",
    (replication) => {
      const cluster = run({ replication }, ahead(1 * SECOND));
      expect(notesOf(cluster, "clock-limit").map(({ node }) => node)).toEqual([0]);
      expect(operationsOf(cluster).map(({ type }) => type)).toEqual(["ok", "ok"]);
      expect(stateOf<MultiLeaderState>(cluster, "n1").count, "its own updates").toBe(0);
      for (const contents of contentsOf(cluster).values()) expect(contents).toEqual({ x: 2 });
    },
  );

  it("does not affect a replica whose clock is slow or within the limit", () => {
    for (const byUs of [100 * MS, -1 * SECOND])
      expect(notesOf(run({}, ahead(byUs)), "clock-limit")).toEqual([]);
  });

  it("does not mistake message delay for clock skew", () => {
    expect(notesOf(run({ maxSkew: "1ms" }), "clock-limit")).toEqual([]);
  });

  it("lets a replica accept writes again after its clock is corrected", () => {
    const right = [300 * MS, { do: "clock-step", nodes: ["n1"], byUs: -1 * SECOND }];
    const cluster = run({}, ahead(1 * SECOND), right);
    expect(notesOf(cluster, "clock-limit")).toHaveLength(2);
    expect(stateOf<MultiLeaderState>(cluster, "n1").count).toBe(1);
  });

  it("is rejected if the CRDT or clock does not use wall-clock time", () => {
    const problems = (options: object): readonly object[] =>
      multiLeaderProblems(multiLeaderOptions.parse({ maxSkew: "1s", ...options }));
    expect(problems({ clock: "hybrid" })).toEqual([]);
    expect(problems({ clock: "lamport" })).toMatchObject([
      {
        option: "maxSkew",
        problem: expect.stringContaining("a lamport clock does not use wall-clock time") as string,
      },
    ]);
    expect(problems({ crdt: "or-set" })).toHaveLength(1);
  });
});

it("logs every update by origin", () => {
  const script = [
    { at: "100ms", client: "c2", write: ["x", 1] },
    { at: "200ms", client: "c2", write: ["x", 2] },
  ];
  const cluster = runStore("multi-leader", { workload: { clients: 2, overrides: at, script } });
  const { logs } = stateOf<MultiLeaderState>(cluster, "n3").operationBased;
  expect(logs.map(({ length }) => length)).toEqual([0, 2]);
  expect(valueAt(logs[1]!, 1)).toMatchObject({ origin: 1, count: 2, key: "x", answer: 2 });
});
