import { expect, it } from "vitest";
import { createRun, parseScenario, type Run } from "../../src/scenario/index.ts";

const text = (nodes: number, rate: string): string => `
lightcone: 2
title: A small cluster
cluster: { nodes: ${nodes}, program: raft }
workload: { clients: 2, rate: ${rate} }
faults: [{ at: 300ms, crash: n1, for: 200ms }]
run: { until: 1s }
`;

function runOf(nodes: number, rate: string, seed: string, used?: Run, untilUs = Infinity): Run {
  const parsed = parseScenario(text(nodes, rate), "small.yaml");
  if (!parsed.ok) throw new Error(parsed.error[0]!.problem);
  const run = createRun(parsed.value, { seed, ...(used === undefined ? {} : { used }) });
  run.advance({ untilUs });
  return run;
}

it("produces the same run when reusing the memory of an unfinished or much larger run", () => {
  const fresh = runOf(3, "50/s", "7").result();
  const half = runOf(5, "100/s", "1", undefined, 400_000);
  const second = runOf(3, "50/s", "7", half);
  expect(second.result()).toEqual(fresh);
  const large = runOf(9, "20000/s", "2", second, 400_000);
  expect(runOf(3, "50/s", "7", large).result()).toEqual(fresh);
});

it("produces the same run when reusing the seed-independent state of the previous run", () => {
  const parsed = parseScenario(`${text(3, "50/s")}checks: [raft/*, linearizable]`, "small.yaml");
  if (!parsed.ok) throw new Error(parsed.error[0]!.problem);
  let used: Run | undefined;
  for (const seed of ["1", "2", "3"]) {
    const again: Run = createRun(parsed.value, { seed, ...(used === undefined ? {} : { used }) });
    const fresh = createRun(parsed.value, { seed });
    again.advance();
    fresh.advance();
    expect(again.result()).toEqual(fresh.result());
    used = again;
  }
});
