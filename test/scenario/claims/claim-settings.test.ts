import { describe, expect, it } from "vitest";
import { createRun, parseScenario } from "../../../src/scenario/index.ts";

const text = (claims: string): string => `lightcone: 2
title: Claims of other settings
cluster: { nodes: 3, program: raft }
workload: { clients: 1, rate: 10/s }
run: { until: 1s }
params: { load: { path: workload.rate, range: [1/s, 100/s] } }
claims:
${claims}
`;

const claims = `  - { description: "Ten come", expect: "metric(operations) < 30" }
  - { description: "A hundred come", with: { load: 100/s }, expect: "metric(operations) > 30" }
  - { description: "One node also serves them", with: { "cluster.nodes": 1, load: 100/s }, expect: "metric(operations-ok) > 30" }`;

function evaluateWith(set: readonly (readonly [string, string])[]): { own: string[]; elsewhere: string[] } {
  const parsed = parseScenario(text(claims), "claims.yaml", { set });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
  const run = createRun(parsed.value);
  run.advance();
  return {
    own: run.result().claims.map(({ description, verdict }) => `${verdict}: ${description}`),
    elsewhere: parsed.value.variantClaims.map(({ description }) => description),
  };
}

describe("a claim with settings", () => {
  it("applies only to the run with those settings", () => {
    expect(evaluateWith([])).toEqual({
      own: ["valid: Ten come"],
      elsewhere: ["A hundred come", "One node also serves them"],
    });
    expect(evaluateWith([["workload.rate", "100/s"]])).toEqual({
      own: ["valid: A hundred come"],
      elsewhere: ["Ten come", "One node also serves them"],
    });
    const both = [
      ["workload.rate", "100/s"],
      ["cluster.nodes", "1"],
    ] as const;
    expect(evaluateWith(both).own).toEqual(["valid: One node also serves them"]);
  });

  it("rejects an unknown parameter and suggests the nearest name", () => {
    const wrong = `  - { description: "x", with: { laod: 100/s }, expect: "metric(operations) > 30" }`;
    const parsed = parseScenario(text(wrong), "claims.yaml");
    expect(parsed.ok ? [] : parsed.error).toMatchObject([{ line: 8, column: 33, nearest: "load" }]);
  });
});
