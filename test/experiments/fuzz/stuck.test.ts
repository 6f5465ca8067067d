import { expect, it } from "vitest";
import { formatScenarioYaml, knownFailure, reduce, TrialRunner } from "../../../src/experiments/index.ts";
import {
  expectViolation,
  PROGRESS,
  PROGRESS_CLAIM,
  progressBy,
} from "../../../src/experiments/fuzz/run-trial.ts";
import { confirmStuck, stuckFinding, waitsLongEnough } from "../../../src/experiments/fuzz/stuck.ts";
import { parseScenario } from "../../../src/scenario/index.ts";

/** A trial in which one write must succeed after the first node has crashed and restarted. */
const trial = (cluster: object, outage: object = { for: "500ms" }) => ({
  lightcone: 2,
  title: "T",
  cluster,
  workload: { clients: 1, script: [{ at: "2s", client: "c1", write: ["x", 1] }] },
  faults: [{ at: "1s", crash: "n1", ...outage }],
  run: { until: "3s" },
  claims: [{ description: PROGRESS_CLAIM, expect: progressBy("c1") }],
});

it.each([
  ["raft", { electionTimeout: "60s..120s", heartbeatInterval: "5s" }],
  ["multi-paxos", { electionTimeout: "2min..4min", heartbeatInterval: "5s" }],
  ["primary-backup", { failoverTimeout: "90s", heartbeatInterval: "5s" }],
])("waits for the long timeouts of %s", (program, options) => {
  expect(confirmStuck(trial({ program, options }), new TrialRunner())).toBeUndefined();
});

it("reports a system as stuck if it makes no progress for 28 times its longest timeout", () => {
  const cluster = {
    program: "raft",
    nodes: 2,
    options: { electionTimeout: "30s..60s", heartbeatInterval: "5s" },
  };
  const stuck = confirmStuck(trial(cluster, {}), new TrialRunner())!;
  expect(stuck["run"]).toEqual({ until: `${2 + 14 * 120}s` });
  expect(waitsLongEnough(stuck)).toBe(true);
  expect(waitsLongEnough({ ...stuck, network: { latency: "5min" } })).toBe(false);
});

it("shrinks a saved liveness failure and reports it at the end of its own run", () => {
  const runner = new TrialRunner();
  const stuck = confirmStuck(trial({ program: "single-node", nodes: 1 }, {}), runner)!;
  const saved = parseScenario(formatScenarioYaml(expectViolation(stuck, PROGRESS)), "stuck.yaml");
  const find = saved.ok ? knownFailure(saved.value, runner) : undefined;
  expect(find).toMatchObject({ property: PROGRESS, atUs: (2 + 14 * 3) * 1e6 });
  const { data, atUs } = reduce({ finding: find!, requiredChecks: [], maxRuns: 50 }, runner);
  const { result, cluster } = runner.run(data)!;
  expect([result.verdict, cluster.spec.untilUs]).toEqual(["valid", atUs]);
});

it("does not report a removed first node as a lack of progress if the clients make only one attempt", () => {
  const cluster = { program: "raft", nodes: 3, options: { membership: "joint", initialLeader: "n1" } };
  const base = trial(cluster);
  const data = { ...base, workload: { ...base.workload, policy: { timeout: "1s" } } };
  const shrinks = { at: "200ms", admin: "leader", command: "set-voters", target: "n3" };
  expect(confirmStuck({ ...data, faults: [shrinks] }, new TrialRunner())).toBeUndefined();
  expect(
    confirmStuck({ ...data, faults: [shrinks, { at: "1s", crash: "n3" }] }, new TrialRunner()),
  ).toBeDefined();
});

it("does not shrink a liveness failure by making a crash permanent", () => {
  const runner = new TrialRunner();
  // The cluster is stuck because it adds a voter that never starts.
  const cluster = {
    program: "raft",
    nodes: 2,
    initiallyDown: ["n2"],
    options: { membership: "single-server", initialVoters: 1 },
  };
  const faults = [
    { at: "100ms", crash: "n1", for: "100ms" },
    { at: "1s", admin: "leader", command: "add-voter", target: "n2" },
  ];
  const stuck = confirmStuck({ ...trial(cluster), faults }, runner)!;
  const finding = stuckFinding(expectViolation(stuck, PROGRESS));
  const { data } = reduce({ finding, requiredChecks: [], maxRuns: 200 }, runner);
  expect(data["faults"] ?? []).not.toContainEqual(
    expect.objectContaining({ crash: expect.anything() as unknown }),
  );
});
