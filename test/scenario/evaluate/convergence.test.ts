import { describe, expect, it } from "vitest";
import { createRun, parseScenario, type CheckResult } from "../../../src/scenario/index.ts";

const add = (client: string, amount: number): object => ({ at: "1s", client, add: ["x", amount] });

/**
 * Returns the result of the convergence check for a replicated counter. The gossip interval lets the replicas diverge
 * briefly.
 */
function convergence(more: Record<string, unknown>, program: object = {}): CheckResult {
  const document = {
    lightcone: 2,
    title: "T",
    cluster: {
      program: "multi-leader",
      nodes: 3,
      options: { crdt: "g-counter", replication: "state", gossipInterval: "100ms", ...program },
    },
    network: { latency: "1ms" },
    workload: {
      kind: "counter",
      clients: 2,
      policy: { preset: "failover", retry: { maxAttempts: 1 } },
      overrides: { c1: { target: "n1" }, c2: { target: "n2" } },
      script: [add("c1", 1), add("c2", 2)],
    },
    run: { until: "3s" },
    ...more,
  };
  const parsed = parseScenario(JSON.stringify(document), "f.yaml");
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
  expect(parsed.value.checks).toEqual(["convergence"]);
  const run = createRun(parsed.value);
  run.advance();
  return run.result().checks[0]!;
}

describe("convergence", () => {
  it("is valid if all replicas agree at the end", () => {
    const found = convergence({});
    expect(found).toEqual({
      name: "convergence",
      verdict: "valid",
      why: "n1, n2, n3 agree on 1 key",
    });
  });

  it.each([1, 3])("is not applicable to %i replicas without keys", (nodes) => {
    const workload = { kind: "counter", clients: 1, script: [{ at: "1s", client: "c1", read: "x" }] };
    const cluster = { program: "multi-leader", nodes, options: { crdt: "g-counter" } };
    expect(convergence({ workload, cluster }).verdict).toBe("inapplicable");
  });

  it("is unknown if the last update is too recent or two replicas are partitioned", () => {
    const young = convergence({ run: { until: "1.01s" } });
    expect(young.verdict).toBe("unknown");
    expect(young.why).toMatch(
      /^x is 1 at n1 and 2 at n2, but the run ends .*ms after the last update or fault$/,
    );
    const apart = convergence({
      faults: [
        {
          at: "500ms",
          partition: [
            ["n1", "c1"],
            ["rest", "c2"],
          ],
        },
      ],
    });
    expect(apart.verdict).toBe("unknown");
    expect(apart.why).toBe("x is 1 at n1 and 2 at n2, but n2 is cut off from n1");
  });

  it("measures the settling time from the end of the last fault", () => {
    const faults = [
      {
        at: "500ms",
        partition: [
          ["n1", "c1"],
          ["n2", "n3", "c2"],
        ],
        for: "2.45s",
      },
    ];
    expect(convergence({ faults })).toMatchObject({ verdict: "unknown" });
    expect(convergence({ faults, run: { until: "3.5s" } })).toMatchObject({ verdict: "valid" });
  });

  it("is invalid if replicas still disagree after a second", () => {
    const found = convergence({}, { bug: "merge-by-sum" });
    expect(found.verdict).toBe("invalid");
    expect(found.why).toMatch(/^x is \d+ at n1 and \d+ at n\d, .*s after the last update or fault$/);
  });

  it("compares only replicas that are up, and is unknown if only one is", () => {
    const others = convergence({ faults: [{ at: "500ms", crash: "n3" }] });
    expect(others).toMatchObject({ verdict: "valid", why: "n1, n2 agree on 1 key" });
    const alone = convergence({ faults: [{ at: "2s", crash: ["n2", "n3"] }] });
    expect(alone).toMatchObject({
      verdict: "unknown",
      why: "only n1 has a copy at the end: n2, n3 are not up",
    });
  });
});
