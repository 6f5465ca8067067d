import { describe, expect, it } from "vitest";
import { open, resultOf } from "../open.ts";

function metricsOf(cluster: string, faults: string, names: string): (number | null)[] {
  const scenario = open(`lightcone: 2
title: Elections
cluster: { ${cluster} }
network: { latency: 1ms }
faults: [${faults}]
metrics: [${names}]
run: { until: 6s }`);
  return Object.values(resultOf(scenario).metrics);
}

const PRIMARY_BACKUP = "program: primary-backup, nodes: [a, b, c]";

it("counts a takeover in the epoch that the backup requests", () => {
  const names = "elections, first-election-split, max-term";
  expect(metricsOf(PRIMARY_BACKUP, "{ at: 1s, crash: a }", names)).toEqual([1, 0, 2]);
});

it("finds no split vote if each epoch has one owner", () => {
  const faults = "{ at: 1s, crash: a }, { at: 1s, isolate: b, for: 3s }";
  expect(metricsOf(PRIMARY_BACKUP, faults, "split-votes, leaders")).toEqual([0, 2]);
});

it("does not count the time before a planned handover as waiting for a leader", () => {
  const names = "leaders, time-to-leader, time-to-leader from 2s";
  const promoted = metricsOf(PRIMARY_BACKUP, "{ at: 4s, admin: b, command: promote }", names);
  // The old primary steps down when it promises, one message delay before the new one takes over.
  expect(promoted).toEqual([2, 1, 1]);
});

describe.each(["raft", "multi-paxos"])("time-to-leader of %s", (program) => {
  const timeOf = (faults: string) => metricsOf(`program: ${program}, nodes: 3`, faults, "time-to-leader")[0];

  it.each([
    "{ at: 1s, partition: [[n1], [n2], [n3]] }",
    "{ at: 1s, packet-loss: all, probability: 100% }",
    "{ at: 1s, crash: follower }, { at: 2s, isolate: leader }",
  ])("has no value if no majority is left after %s", (faults) => {
    expect(timeOf(faults)).toBeNull();
  });

  it.each(["partition: [[n1], [n2], [n3]]", "packet-loss: all, probability: 100%"])(
    "includes the entire duration of %s",
    (fault) => {
      const ms = timeOf(`{ at: 1s, ${fault}, for: 3s }`);
      expect(ms).toBeGreaterThan(3000);
      expect(ms).toBeLessThan(3600);
    },
  );

  it("excludes the time in which the leader had a majority", () => {
    const ms = timeOf("{ at: 1s, pause: leader, for: 20ms }, { at: 2s, isolate: follower, for: 3s }");
    expect(ms).toBeLessThan(600);
    expect(ms).not.toBe(timeOf(""));
  });
});

it("does not measure a handover from an earlier pause that caused no election", () => {
  const faults =
    "{ at: 1s, pause: leader, for: 20ms }, { at: 5s, admin: leader, command: transfer-leadership, target: follower }";
  // The old leader steps down when it votes, one message delay before the new one wins.
  expect(metricsOf("program: raft, nodes: 3", faults, "time-to-leader")).toEqual([1]);
});

describe.each(["raft", "multi-paxos"])("an impaired leader of %s", (program) => {
  it.each([
    "slow-node: leader, add: 500ms",
    "packet-loss: [leader, followers], probability: 99%",
    "slow-link: [leader, followers], add: 3s",
  ])("is replaced within an election timeout of %s, and the metric is an upper bound", (fault) => {
    const { metrics, metricBounds } = resultOf(
      open(`lightcone: 2
title: T
cluster: { program: ${program}, nodes: 5 }
faults: [{ at: 2s, ${fault} }]
metrics: [time-to-leader]
run: { until: 6s }`),
    );
    expect(metrics["time-to-leader"]).toBeGreaterThan(100);
    expect(metrics["time-to-leader"]).toBeLessThan(400);
    expect(metricBounds?.["time-to-leader"]).toEqual([expect.any(Number), metrics["time-to-leader"]]);
  });
});

it.each([
  [", for: 1s", 2, false],
  ["", 1, true],
])(
  "retries the promotion of an isolated backup, and reports if it never succeeds: %s",
  (end, leaders, isReported) => {
    const { metrics, summary } = resultOf(
      open(`lightcone: 2
title: T
cluster: { ${PRIMARY_BACKUP}, options: { failover: manual } }
faults: [{ at: 1s, isolate: b${end} }, { at: 1500ms, admin: b, command: promote }]
metrics: [leaders]
run: { until: 6s }`),
    );
    expect([metrics["leaders"], summary.title === "Leader change did not complete"]).toEqual([
      leaders,
      isReported,
    ]);
  },
);

it.each([
  ["", false],
  ["{ at: 2s, crash: c, for: 2s }", true],
  ["{ at: 2s, isolate: c, for: 2s }", true],
])("reports a leadership transfer only if its target is not elected: %s", (fault, isReported) => {
  const { summary } = resultOf(
    open(`lightcone: 2
title: T
cluster: { program: raft, nodes: [a, b, c], options: { preVote: true } }
faults:
  - { at: 1s, admin: leader, command: transfer-leadership, target: a }
  - { at: 3s, admin: leader, command: transfer-leadership, target: c }
${fault === "" ? "" : `  - ${fault}`}
run: { until: 6s }`),
  );
  expect(summary.title === "Leader change did not complete").toBe(isReported);
});

it.each([
  [4, "partition: [[n1, n2], [n3, n4]]"],
  [3, "cut: [followers, leader]"],
])("counts a leader of %i nodes as lost during %s", (nodes, fault) => {
  const cluster = `program: raft, nodes: ${nodes}, options: { initialLeader: n1 }`;
  const { claims } = resultOf(
    open(`lightcone: 2
title: T
cluster: { ${cluster} }
faults: [{ at: 1s, ${fault} }]
claims: [{ description: S, expect: "metric(time-to-leader) > 4s" }]
run: { until: 6s }`),
  );
  expect(claims[0]!.verdict).toBe("valid");
});

it("measures from the fault that impairs the leader, unless the leader crashes later", () => {
  const timeOf = (faults: string) => metricsOf("program: raft, nodes: 5", faults, "time-to-leader")[0];
  const slow = "{ at: 2s, slow-link: [leader, followers], add: 3s }";
  expect(timeOf(slow)).toBeGreaterThan(100);
  expect(timeOf(`${slow}, { at: 2010ms, clock-step: n5, by: 1ms }`)).toBe(timeOf(slow));
  expect(
    timeOf("{ at: 1s, slow-link: [leader, followers], add: 1ms }, { at: 4s, crash: leader }"),
  ).toBeLessThan(400);
});

describe.each([
  ["primary-backup", "db1"],
  ["raft", "[db1, db2, db3]"],
  ["multi-paxos", "[db1, db2, db3]"],
])("a slow leader of %s", (program, senders) => {
  const resultWith = (faults: string) => {
    const { metrics, metricBounds } = resultOf(
      open(`lightcone: 2
title: T
services:
  db: { program: ${program}, nodes: 3 }
  other: { program: primary-backup, nodes: 3, options: { failover: manual } }
clients: { c: { calls: db, rate: 20/s }, d: { calls: other, rate: 20/s } }
faults: [{ at: 2s, slow-link: { from: ${senders}, to: [db1, db2, db3] }, add: 2s, for: 3s }, ${faults}]
checks: []
metrics: [time-to-leader of db]
run: { until: 8s }`),
    );
    return { ms: metrics["time-to-leader of db"]!, bounds: metricBounds?.["time-to-leader of db"] };
  };

  it.each([
    "{ at: 2100ms, admin: other2, command: promote }",
    "{ at: 2100ms, isolate: other1 }",
    "{ at: 2100ms, isolate: other1, for: 10ms }",
    "{ at: 2100ms, slow-link: all, add: 1us }",
    "{ at: 2050ms, pause: db, for: 1ms }",
    "{ at: 2050ms, isolate: db1, for: 1us }",
  ])("is measured from its slowdown despite %s", (fault) => {
    const [alone, { ms, bounds }] = [resultWith(""), resultWith(fault)];
    expect(Math.abs(ms - alone.ms)).toBeLessThan(2);
    expect(bounds).toEqual([expect.any(Number), ms]);
  });
});

it.each(["crash: leader", "pause: leader", "admin: leader, command: transfer-leadership, target: follower"])(
  "does not measure from a harmless slowdown that precedes %s",
  (fault) => {
    const faults = `{ at: 1s, slow-link: all, add: 1ms }, { at: 4s, ${fault} }`;
    expect(metricsOf("program: raft, nodes: 5", faults, "time-to-leader")[0]).toBeLessThan(400);
  },
);

it("measures from the isolation of a leader despite a later pause", () => {
  const faults = "{ at: 2s, isolate: a }";
  const [alone] = metricsOf(PRIMARY_BACKUP, faults, "time-to-leader");
  expect(alone).toBeGreaterThan(200);
  expect(
    metricsOf(PRIMARY_BACKUP, `${faults}, { at: 2200ms, pause: a, for: 1us }`, "time-to-leader"),
  ).toEqual([alone]);
});

it("reports the failed promotion of a former primary", () => {
  const { summary } = resultOf(
    open(`lightcone: 2
title: T
cluster: { ${PRIMARY_BACKUP}, options: { failover: manual } }
faults: [{ at: 1s, admin: b, command: promote }, { at: 2s, admin: c, command: promote }, { at: 3s, isolate: b }, { at: 4s, admin: b, command: promote }]
run: { until: 6s }`),
  );
  expect(summary.detail).toMatch(/^b had not taken over/);
});

it("does not fail over automatically after a completed manual promotion", () => {
  const cluster = `${PRIMARY_BACKUP}, options: { failover: manual }`;
  expect(
    metricsOf(cluster, "{ at: 1s, admin: b, command: promote }, { at: 3s, crash: b }", "leaders"),
  ).toEqual([2]);
});

it("counts an election after the end of a fault, however that end is written", () => {
  const [timed, healed] = [
    "{ at: 0s, isolate: n3, for: 3s }",
    "{ at: 0s, isolate: n3 }, { at: 3s, heal: all }",
  ].map((faults) =>
    metricsOf(
      "program: raft, nodes: 3",
      faults,
      "time-to-leader, time-to-leader from 2s, leaderless from 2s",
    ),
  );
  expect(timed).toEqual(healed);
  expect(timed![2]).toBeGreaterThan(0);
  expect(new Set(timed).size).toBe(1);
});

it("reports the time that it measures from, and ignores faults that do not affect the system", () => {
  const resultWith = (faults: string, loss: string) =>
    resultOf(
      open(`lightcone: 2
title: T
cluster: { program: raft, nodes: 3 }
network: { loss: ${loss} }
workload: { clients: 1, rate: 5/s }
faults: [${faults}]
metrics: [time-to-leader, time-to-leader from 2s, time-to-leader from 2050ms, leaders]
run: { until: 20s }`),
    );
  expect(resultWith("{ at: 2s, crash: leader }", "0%").metricNotes).toMatchObject({
    "time-to-leader from 2s": "counted from the loss of a leader at 2 s",
    "time-to-leader from 2050ms": "counted from 2.05 s, when the system was already waiting for a leader",
  });
  const { metrics } = resultWith("", "40%");
  expect(metrics["leaders"]).toBeGreaterThan(2);
  expect(resultWith("{ at: 2s, pause: c1, for: 1us }", "40%").metrics).toEqual(metrics);
});

it.each([
  ["c: { calls: db, rate: 5/s }", "{ at: 3s, load: c, to: 200/s, for: 1s }"],
  ["c: { calls: db, rate: [[0s, 5/s], [3s, 5/s], [3001ms, 200/s], [4s, 200/s], [4001ms, 5/s]] }", ""],
  ["c: { calls: db, rate: 5/s }, s: { calls: db, rate: 195/s, from: 3s, until: 4s }", ""],
])("counts an election that a load change causes: %s %s", (clients, faults) => {
  const { metrics, metricNotes } = resultOf(
    open(`lightcone: 2
title: T
services: { db: { program: raft, nodes: 3, cpuPerEvent: 10ms } }
clients: { ${clients} }
faults: [${faults}]
checks: []
metrics: [time-to-leader, time-to-leader from 3s, leaders]
run: { until: 20s }`),
  );
  expect(metrics["leaders"]).toBeGreaterThan(1);
  expect(metrics["time-to-leader"]).toBe(metrics["time-to-leader from 3s"]);
  expect(metricNotes?.["time-to-leader"]).toMatch(/^counted from the loss of a leader/);
});

it("measures from a disk stall that may have caused an election", () => {
  const { metricNotes } = resultOf(
    open(`lightcone: 2
title: T
cluster: { program: raft, nodes: 3, options: { initialLeader: n1 } }
workload: { clients: 1, rate: 50/s, mix: { write: 1 } }
faults: [{ at: 1s, disk-stall: n1, for: 4s }, { at: 2s, slow-link: [n1, followers], add: 3s }]
checks: []
metrics: [time-to-leader]
run: { until: 4s }`),
  );
  expect(metricNotes?.["time-to-leader"]).toMatch(/^an upper bound: counted from 1 s/);
});

it("explains that a program does not record elections", () => {
  const { whyUnknown } = resultOf(
    open(`lightcone: 2
title: T
cluster: { program: chain, nodes: 3 }
faults: [{ at: 1s, crash: n1 }]
metrics: [time-to-leader]
run: { until: 4s }`),
  );
  expect(whyUnknown?.["time-to-leader"]).toMatch(/does not record/);
});

it("ignores a load change of another system", () => {
  const metricsWith = (faults: string) =>
    resultOf(
      open(`lightcone: 2
title: T
services: { db: { program: raft, nodes: 3 }, s: { serviceTime: 1ms } }
clients: { c: { calls: db, rate: 1/s }, d: { calls: s, rate: 1/s } }
network: { loss: 40% }
faults: [${faults}]
checks: []
metrics: [time-to-leader, leaders]
run: { until: 20s }`),
    ).metrics;
  expect(metricsWith("")["leaders"]).toBeGreaterThan(2);
  expect(metricsWith("{ at: 2s, load: d, to: 5/s }")).toEqual(metricsWith(""));
});

describe("a failed leadership transfer", () => {
  const isReported = (faults: string): boolean =>
    resultOf(
      open(`lightcone: 2
title: T
cluster: { program: raft, nodes: [a, b, c], options: { initialLeader: a } }
faults: [${faults}]
run: { until: 6s }`),
    ).summary.title === "Leader change did not complete";
  const transfer = (at: string, to: string) =>
    `{ at: ${at}, admin: a, command: transfer-leadership, target: ${to} }`;

  it("is not reported if its target already leads", () => {
    // One of the two followers replaces the isolated leader.
    const reported = ["b", "c"].filter((to) => isReported(`{ at: 2s, isolate: a }, ${transfer("4s", to)}`));
    expect(reported).toHaveLength(1);
  });

  it("is not reported after a later transfer has succeeded", () => {
    const failed = `{ at: 1s, crash: c }, ${transfer("2s", "c")}`;
    expect([failed, `${failed}, ${transfer("4s", "b")}`].map(isReported)).toEqual([true, false]);
  });
});

it("reports a failed promotion despite a later one in another system", () => {
  const store = "{ program: primary-backup, nodes: 3, options: { failover: manual } }";
  const { summary } = resultOf(
    open(`lightcone: 2
title: T
services: { a: ${store}, b: ${store} }
clients: { c: { calls: a, rate: 1/s }, d: { calls: b, rate: 1/s } }
faults: [{ at: 1s, isolate: a2 }, { at: 2s, admin: a2, command: promote }, { at: 3s, admin: b2, command: promote }]
run: { until: 6s }`),
  );
  expect(summary.detail).toMatch(/^a2 had not taken over/);
});
