import { expect, it } from "vitest";
import {
  formatScenarioYaml,
  Fuzzer,
  runFuzzJob,
  fuzzTargetOf,
  TrialRunner,
  type FuzzPlan,
  type FuzzResult,
} from "../../../src/experiments/index.ts";
import { open, resultOf } from "../../scenario/open.ts";

const store = (program: string): string => `lightcone: 2
title: T
cluster: { nodes: 3, ${program} }
network: { latency: 5ms }
workload: { clients: 2, rate: 20/s }
run: { until: 2s }
checks: [linearizable]
`;

const dirtyReads = `lightcone: 2
title: T
cluster: { nodes: 1, program: transactional, options: { isolation: read-committed, operationTime: 10ms, bug: dirty-read } }
workload: { kind: transactions, style: rw-register, clients: 2, rate: 20/s }
run: { until: 1s }
checks: [read-committed]
`;

const runner = new TrialRunner();

/** Runs a search that starts `ahead` jobs at a time and completes them out of order, as threads do. */
function search(
  text: string,
  plan: Omit<FuzzPlan, "target" | "seed">,
  { ahead = 1, reduces = true } = {},
): FuzzResult {
  const fuzz = new Fuzzer({ target: fuzzTargetOf(open(text)), seed: "1", ...plan });
  for (;;) {
    const jobs = Array.from({ length: ahead }, () => fuzz.next()).flat();
    if (jobs.length === 0 || (!reduces && jobs.some((job) => "reduce" in job))) return fuzz.result();
    for (const job of jobs.reverse()) fuzz.take([runFuzzJob(job, runner)]);
  }
}

it("finds a dirty read and shrinks it to a reproducible scenario with two transactions", () => {
  const { failures } = search(dirtyReads, { runs: 50 });
  expect(failures.map(({ properties }) => properties)).toEqual([["read-committed"]]);
  const found = open(formatScenarioYaml(failures[0]!.data));
  expect(found.document.workload).toMatchObject({
    script: [
      {
        txn: [
          ["w", "x", 1],
          ["w", "x", 2],
        ],
      },
      { txn: [["r", "x"]] },
    ],
  });
  const { verdict, checks } = resultOf(found);
  expect(verdict).toBe("valid");
  expect(checks).toMatchObject([{ name: "read-committed", verdict: "invalid", why: failures[0]!.why }]);
});

it("gives the same result for any job completion order", () => {
  const [inTurn, atOnce] = [1, 3].map((ahead) =>
    search(dirtyReads, { runs: 100 }, { ahead, reduces: false }),
  );
  expect(inTurn!.unfinished).toBeDefined();
  expect(atOnce).toEqual(inTurn);
});

it("finds no failure in a correct store", () => {
  expect(search(store("program: raft"), { runs: 30 })).toMatchObject({ runs: 30, failures: [] });
});

it("skips checks that the scenario expects to be violated", () => {
  const text = store("program: quorum, options: { r: 1, w: 1 }").replace(
    "linearizable",
    "linearizable: invalid",
  );
  const { skippedChecks, requiredChecks } = fuzzTargetOf(open(text));
  expect(skippedChecks).toEqual([["linearizable", "the scenario expects its violation"]]);
  expect(requiredChecks).toEqual([]);
  expect(search(text, { runs: 50 }).failures).toEqual([]);
});

it.each([
  "faults: [{ at: 2s, reshard: db, to: 2, directory: { x: b } }]",
  "controllers: { move: { at: 2s, do: { reshard: db, to: 2, directory: { x: b } } } }",
])("finds a bug in the resharding of %s", (change) => {
  const text = `lightcone: 2
title: T
services:
  db: { program: single-node, nodes: 1, shards: { count: 1, maxCount: 2, by: directory, directory: { x: a }, bug: skip-freeze } }
network: { latency: 10ms }
clients:
  people: { calls: db, count: 3, thinkTime: 10ms, keys: 1, mix: { read: 50, write: 50 } }
${change}
run: { until: 3s }
checks: [linearizable]
`;
  const [failure] = search(text, { runs: 64 }).failures;
  expect(failure!.properties).toEqual(["linearizable"]);
  expect(resultOf(open(formatScenarioYaml(failure!.data))).checks[0]).toMatchObject({ verdict: "invalid" });
});
