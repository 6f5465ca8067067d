import { expect, it } from "vitest";
import { createRun, parseScenario, type RunResult } from "../../src/scenario/index.ts";

const parse = (text: string): ReturnType<typeof parseScenario> =>
  parseScenario(`lightcone: 2\ntitle: Test\n${text}`, "test.yaml");

function run(text: string): RunResult {
  const scenario = parse(text);
  if (!scenario.ok) throw new Error(JSON.stringify(scenario.error));
  const simulation = createRun(scenario.value);
  simulation.advance();
  return simulation.result();
}

it.each([
  ["edge", [true, true, true]],
  ["[edge1, edge3]", [true, false, true]],
])("drains every backend in the target %s", (about, isIdle) => {
  const { metrics } =
    run(`services: { lb: { program: load-balancer, calls: edge }, edge: { replicas: 3, serviceTime: 1ms } }
clients: { c: { calls: lb, rate: 50/s } }
faults: [{ at: 1s, admin: lb, command: drain, target: ${about} }]
run: { until: 3s }
metrics: [requests of edge1 from 2s, requests of edge2 from 2s, requests of edge3 from 2s]`);
  expect(Object.values(metrics).map((count) => count === 0)).toEqual(isIdle);
});

it.each([
  ["raft", "transfer-leadership", "[db2, db3]", "takes one node"],
  ["raft", "transfer-leadership", "db", "takes one node"],
  ["raft", "transfer-leadership", "db.followers", "takes one node"],
  ["primary-backup", "promote", "db2", 'takes no "target"'],
])("rejects %s %s with the target %s", (program, command, about, problem) => {
  const scenario = parse(`services: { db: { program: ${program}, nodes: 3 } }
clients: { c: { calls: db, rate: 1/s } }
faults: [{ at: 1s, admin: db1, command: ${command}, target: ${about} }]
run: { until: 2s }`);
  expect(!scenario.ok && scenario.error[0]!.problem).toContain(problem);
});

it("fires the timer of every named node", () => {
  const scenario = parse(`cluster: { program: raft, nodes: 3 }
faults: [{ at: 1ms, fire-timer: [n1, n3], timer: election }]
run: { until: 1001us }`);
  if (!scenario.ok) throw new Error(JSON.stringify(scenario.error));
  const simulation = createRun(scenario.value);
  simulation.advance();
  const roles = simulation.cluster.nodes.map(
    ({ program, state }) => program.replication!.roleOf!(state).role,
  );
  expect(roles.map((role) => role === "follower")).toEqual([false, true, false]);
});
