import { expect, it } from "vitest";
import { formatScenarioYaml, knownFailure, reduce, TrialRunner } from "../../../src/experiments/index.ts";
import { isSmaller, shrinkScenario } from "../../../src/experiments/shrink/scenario-passes.ts";
import { toSketch } from "../../../src/experiments/shrink/sketch.ts";
import { open, resultOf } from "../../scenario/open.ts";
import { isThorough } from "../../thorough.ts";

const runner = new TrialRunner();

const store = `lightcone: 2
title: Two nodes of three are no majority here
cluster: { nodes: 5, program: abd, options: { bug: minority-quorum } }
network: { latency: 5ms }
workload: { clients: 3, rate: 40/s, keys: 2 }
faults:
  - { at: 300ms, partition: [[n1, n2], [n3, n4, n5]], for: 700ms }
  - { at: 1s, crash: n4, for: 100ms }
run: { until: 1200ms }
checks: [linearizable]
`;

it("shrinks a failing scenario to two operations and at most one fault, and it still fails", () => {
  const finding = knownFailure(open(store), runner)!;
  const { data, properties } = reduce({ finding, requiredChecks: ["linearizable"], maxRuns: 500 }, runner);
  expect(properties).toEqual(["linearizable"]);
  const { document, replicas } = open(formatScenarioYaml(data));
  expect(document.workload).toMatchObject({ script: [{ write: ["x", 1] }, { read: "x" }] });
  expect(document.faults.length).toBeLessThanOrEqual(1);
  expect(replicas.length).toBeLessThanOrEqual(3);
  expect(resultOf(open(formatScenarioYaml(data))).verdict).toBe("valid");
});

it("replaces a fault with a second client that targets another node", () => {
  const reordered = {
    lightcone: 2,
    title: "Of two writes, the last to arrive wins",
    cluster: { nodes: 3, program: "quorum", options: { r: 1, w: 3, bug: "newest-by-arrival" } },
    workload: {
      clients: 1,
      script: [
        { at: "0s", client: "c1", write: ["x", 1] },
        { at: "0s", client: "c1", write: ["x", 2] },
      ],
    },
    faults: [{ at: "0s", reorder: "all", probability: 0.1, for: "20ms" }],
    run: { until: "20ms" },
    checks: [{ "quorum/monotonic-versions": "invalid" }],
  };
  expect(runner.run(reordered)!.result.verdict).toBe("valid");
  const { value } = shrinkScenario(reordered, runner);
  expect(value["faults"]).toBeUndefined();
  expect(value["workload"]).toMatchObject({ clients: 2, overrides: { c1: { target: "n2" } } });
});

it("finds nothing to shrink in a run without a violation", () => {
  expect(knownFailure(open(store.replace("bug: minority-quorum", "")), runner)).toBeUndefined();
});

const database = `lightcone: 2
title: A database that shows uncommitted data
cluster: { nodes: 1, program: transactional, options: { isolation: read-committed, operationTime: 10ms, bug: dirty-read } }
workload: { kind: transactions, style: rw-register, clients: 3, rate: 100/s }
run: { until: 1s }
checks: [read-committed]
`;

it.runIf(isThorough)("returns a result that a brute-force search cannot shrink further", () => {
  const finding = knownFailure(open(database), runner)!;
  const { data } = reduce({ finding, requiredChecks: ["read-committed"], maxRuns: 2_000 }, runner);
  const smallest = toSketch(data);
  const failing = [...shortScripts()]
    .map((script) => ({ ...data, workload: { ...(data["workload"] as object), script } }))
    .filter((other) => isSmaller(toSketch(other), smallest))
    .filter((other) => runner.run(other)?.result.verdict === "valid");
  expect(failing).toEqual([]);
});

/**
 * Yields every script of up to three steps on one key, in one or two transactions. The second transaction starts 0 to
 * 10 ms after the first.
 */
function* shortScripts(): Iterable<readonly object[]> {
  for (const steps of [1, 2, 3].flatMap(stepsOf))
    for (let first = 1; first <= steps.length; first++)
      for (const at of ["0s", "1ms", "2ms", "5ms", "10ms"]) {
        const begin = { at: "0s", client: "c1", txn: steps.slice(0, first) };
        const rest = steps.slice(first);
        yield rest.length === 0 ? [begin] : [begin, { at, client: "c1", txn: rest }];
      }
}

function stepsOf(count: number): readonly (readonly unknown[])[][] {
  const each = [
    ["r", "x"],
    ["w", "x", 1],
    ["w", "x", 2],
  ];
  return count === 0 ? [[]] : stepsOf(count - 1).flatMap((before) => each.map((step) => [...before, step]));
}

it("reports a replayable violation before the runs that prepare it for shrinking", () => {
  const stopping = new TrialRunner();
  stopping.run = () => {
    throw new Error("interrupted");
  };
  let text = "";
  expect(() => knownFailure(open(store), stopping, ({ data }) => (text = formatScenarioYaml(data)))).toThrow(
    "interrupted",
  );
  expect(resultOf(open(text)).checks).toMatchObject([{ name: "linearizable", verdict: "invalid" }]);
});
