import { describe, expect, it } from "vitest";
import { formatOptimizeResult } from "../../../../src/experiments/index.ts";
import { formatCombination } from "../../../../src/ui/pages/sweep/measure.ts";
import {
  runOptimization,
  INITIAL_OPTIMIZATION_STATE,
  type OptimizationState,
} from "../../../../src/ui/pages/sweep/optimize/run-optimization.ts";
import {
  runSensitivityAnalysis,
  INITIAL_SENSITIVITY_STATE,
  type SensitivityState,
} from "../../../../src/ui/pages/sweep/sensitivity/run-sensitivity.ts";
import { createInlineWorkerPool } from "./inline-worker-pool.ts";

const text = `lightcone: 2
title: A small cluster
cluster: { nodes: 3, program: raft, options: { electionTimeout: 150ms..300ms } }
network: { latency: 1ms }
run: { until: 500ms }
metrics: [messages, time-to-leader]
`;
const source = { file: "small.yaml", text, set: [] };

it("warns about skipped faults after each kind of search", async () => {
  // No election ends before 150 ms.
  const missed = { ...source, text: `${text}faults: [{ at: 1ms, crash: leader }]\n` };
  const question = {
    vary: [["cluster.nodes", ["3"]]],
    constraint: "metric(messages) < 0",
    cost: "cluster.nodes",
  } as const;
  let [cheapest, matter] = [INITIAL_OPTIMIZATION_STATE, INITIAL_SENSITIVITY_STATE];
  await runOptimization(
    createInlineWorkerPool(),
    missed,
    question,
    (news) => (cheapest = { ...cheapest, ...news }),
  );
  await runSensitivityAnalysis(
    createInlineWorkerPool(),
    missed,
    [["cluster.nodes", "3,5"]],
    [],
    1,
    (news) => (matter = { ...matter, ...news }),
  );
  for (const { warnings, runs } of [cheapest, matter])
    expect(warnings).toEqual([expect.stringContaining(`no fault had an effect in ${runs} of ${runs} runs`)]);
});

describe("optimization", () => {
  const vary = [["cluster.nodes", ["3", "5", "7"]]] as const;

  async function ask(constraint: string, cost: string): Promise<OptimizationState | string> {
    let found = INITIAL_OPTIMIZATION_STATE;
    const error = await runOptimization(
      createInlineWorkerPool(),
      source,
      { vary, constraint, cost },
      (news) => {
        found = { ...found, ...news };
      },
    );
    return error ?? found;
  }

  it("returns the lowest-cost combination that meets the constraint, if any", async () => {
    const kept = (await ask("metric(messages) > 0", "2*cluster.nodes")) as OptimizationState;
    expect(formatOptimizeResult(kept.result!, formatCombination)).toMatch(
      /^The cheapest for runs of \w+: nodes 3, at a cost of 6\./,
    );
    expect(kept.failed.size).toBe(0);
    const none = (await ask("metric(messages) > 1000000", "2*cluster.nodes")) as OptimizationState;
    expect(formatOptimizeResult(none.result!, formatCombination)).toMatch(
      /^No combination meets the constraint for runs of \w+\.$/,
    );
    expect(none.failed.size).toBe(3);
  });

  it("requires a valid constraint and cost", async () => {
    expect(await ask("messages", "cluster.nodes")).toBe(
      'Constraint: "messages" is a metric, not a condition; compare it, as in "metric(messages) < 50"',
    );
    expect(await ask("metric(messages) > 1", "2*nodez")).toMatch(
      /^Minimize:1:3: "nodez" is not a varied parameter/,
    );
  });
});

it("distinguishes influential settings from those with no detectable effect", async () => {
  let found: SensitivityState = INITIAL_SENSITIVITY_STATE;
  const vary = [
    ["cluster.nodes", "3, 9"],
    ["network.loss", "linear(0..0.000001, 3)"],
  ] as const;
  const error = await runSensitivityAnalysis(
    createInlineWorkerPool(),
    source,
    vary,
    ["messages"],
    1,
    (news) => {
      found = { ...found, ...news };
    },
  );
  expect(error).toBeUndefined();
  const [nodes, loss] = found.result!.metrics["messages"]!.effects;
  expect(nodes!.size!.low).toBeGreaterThan(0);
  expect(loss!.verdict).toBe("not-detected");
});
