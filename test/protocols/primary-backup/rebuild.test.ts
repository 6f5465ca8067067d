import { describe, expect, it } from "vitest";
import { valuesOf } from "../../../src/base/index.ts";
import { runOf } from "../../services/harness.ts";
import { evaluate } from "../../scenario/open.ts";

const WRITER =
  "writer: { calls: db, rate: 20/s, mix: { write: 1 }, policy: { preset: failover, timeout: 100ms } }";
const PROMOTION = "{ at: 5s, admin: db2, command: promote }";
const PARTITION = "{ at: 5s, partition: [[db1], [db2, db3]], for: 2s }";

/** Returns a run's result, and its rebuilds as the node, `start` or `end`, and the time rounded to seconds. */
function simulate(options: string, faults: string, { others = "", clients = WRITER, metrics = "" } = {}) {
  const run = runOf(
    `db: { program: primary-backup, nodes: 3, options: { ${options} } }${others}`,
    clients,
    `faults: [${faults}]\nchecks: []\nmetrics: [${metrics}]`,
    "50s",
  );
  const notes = valuesOf(run.cluster.notes);
  const rebuilds = notes
    .filter(({ kind }) => kind === "rebuild")
    .map(
      ({ node, value, timeUs }) =>
        `${run.cluster.nameOf(node)} ${value ? "start" : "end"} ${Math.round(timeUs / 1e6)}`,
    )
    .sort();
  const elections = notes.filter(({ kind }) => kind === "elected");
  const result = evaluate(run);
  return { rebuilds, elections, result, metrics: Object.values(result.metrics), cluster: run.cluster };
}

describe("a rebuild", () => {
  it("restores only the old primary if its log has diverged", () => {
    const { rebuilds } = simulate("mode: async, rebuild: { duration: 10s }", PARTITION);
    expect(rebuilds).toEqual(["db1 end 17", "db1 start 7"]);
  });

  it("reports the discarded writes even if the run ends during the rebuild", () => {
    const discarded = (options: string) =>
      simulate(options, PARTITION, { metrics: "discarded-writes" }).metrics[0]!;
    expect(discarded("mode: async")).toBeGreaterThan(20);
    expect(discarded("mode: async, rebuild: { duration: 1h }")).toBe(discarded("mode: async"));
  });

  it("follows a clean handover only with `trigger: failover`", () => {
    const clients = `${WRITER.slice(0, -2)}, until: 4s }`;
    const rebuildsWith = (trigger: string) =>
      simulate(`mode: async, rebuild: { duration: 10s, trigger: ${trigger} }`, PROMOTION, { clients })
        .rebuilds;
    expect(rebuildsWith("divergence")).toEqual([]);
    expect(rebuildsWith("failover")).toEqual(["db1 end 15", "db1 start 5", "db3 end 15", "db3 start 5"]);
  });

  it("does not follow a restart of the same primary", () => {
    const options = "failover: manual, rebuild: { duration: 10s, trigger: failover }";
    const { rebuilds, elections } = simulate(options, "{ at: 5s, crash: db1, for: 1s }");
    expect([rebuilds, elections.length]).toEqual([[], 1]);
  });

  it("blocks the writes that need the node's acknowledgment", () => {
    const { metrics } = simulate(
      "mode: sync, rebuild: { duration: 10s }",
      "{ at: 5s, admin: db3, command: rebuild }",
      {
        metrics: "goodput from 5.1s to 14.9s, availability from 16s",
      },
    );
    expect(metrics).toEqual([0, 1]);
  });

  it("sends reads to the primary", () => {
    const { metrics } = simulate(
      "mode: async, reads: any, rebuild: { duration: 10s }",
      "{ at: 5s, admin: db3, command: rebuild }, { at: 10s, crash: [db1, db2] }",
      {
        clients:
          "reader: { calls: db, rate: 20/s, mix: { read: 1 }, target: db3, policy: { preset: failover, timeout: 100ms, deadline: 500ms } }",
        metrics: "availability to 9s, operations-ok from 10.1s to 14s, availability from 16s",
      },
    );
    expect(metrics).toEqual([1, 0, 1]);
  });

  it("starts over after a crash", () => {
    const faults = "{ at: 5s, admin: db3, command: rebuild }, { at: 10s, crash: db3, for: 2s }";
    expect(simulate("rebuild: { duration: 10s }", faults).rebuilds).toEqual([
      "db3 end 22",
      "db3 start 12",
      "db3 start 5",
    ]);
  });

  it("is not repeated after a later crash", () => {
    const faults = "{ at: 5s, admin: db3, command: rebuild }, { at: 20s, crash: db3, for: 2s }";
    expect(simulate("rebuild: { duration: 10s }", faults).rebuilds).toEqual(["db3 end 15", "db3 start 5"]);
  });

  it.each([
    ["automatic", "", ""],
    [
      "managed",
      "\nagent: { program: failover-manager, nodes: 3, options: { manages: db, coordinator: etcd, ttl: 4s, loopInterval: 1s, retryTimeout: 1s } }\netcd: { program: single-node }",
      ", agent1",
    ],
  ])("delays a failover that is %s until a backup is rebuilt", (failover, others, agent) => {
    const { elections } = simulate(
      `mode: async, failover: ${failover}, rebuild: { duration: 20s }`,
      `{ at: 5s, admin: [db2, db3], command: rebuild }, { at: 6s, crash: [db1${agent}] }`,
      { others },
    );
    expect(elections).toHaveLength(1);
    expect(elections[0]!.timeUs).toBeGreaterThan(25e6);
  });
});
