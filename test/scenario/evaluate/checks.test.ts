import { describe, expect, it } from "vitest";
import { formatInputError } from "../../../src/base/index.ts";
import { createRun, evaluateRun, parseScenario } from "../../../src/scenario/index.ts";
import { open, resultOf } from "../open.ts";

/** A leader that serves reads locally is partitioned together with a client, which then reads a stale value. */
const STALE = `lightcone: 2
title: T
cluster: { program: raft, nodes: 3, options: { initialLeader: n1, reads: local } }
network: { latency: 1ms }
workload:
  clients: 2
  target: random
  script:
    - { at: 100ms, client: c1, write: [x, 1] }
    - { at: 1500ms, client: c2, write: [x, 2] }
    - { at: 2500ms, client: c1, read: x }
faults: [{ at: 500ms, partition: [[n1, c1], [n2, n3, c2]] }]
run: { until: 3s }
checks: [CHECKS]
`;

function withChecks(checks: string, claims = ""): string {
  return STALE.replace("CHECKS", checks) + claims;
}

describe("checks named after consistency levels", () => {
  it("report a verdict, an explanation and the witness entries", () => {
    const [causal, linearizable] = resultOf(open(withChecks("causal, linearizable"))).checks;
    expect(causal).toMatchObject({ name: "causal", verdict: "valid" });
    expect(linearizable).toMatchObject({
      name: "linearizable",
      verdict: "invalid",
      witness: [0, 1, 2, 3, 4, 5],
    });
    expect(linearizable!.why).toMatch(/^read x = 1 by c1 cannot be linearized: [^]*\.$/);
    expect(linearizable!.event).toBeGreaterThan(0);
  });

  it("can be used in a claim without being listed or affecting the run's verdict", () => {
    const expected = "check(linearizable) == invalid and check(sequential) == valid";
    const claims = `claims: [{ description: The past is read, expect: ${expected} }]\n`;
    const result = resultOf(open(withChecks("causal", claims)));
    expect(result.checks.map(({ name }) => name)).toEqual(["causal"]);
    expect(result.claims[0]).toMatchObject({ verdict: "valid" });
    expect(result.verdict).toBe("valid");
  });

  it("can be omitted for a program invariant that a claim uses", () => {
    const claims = `claims: [{ description: Logs match, expect: "check(raft/log-matching) == valid" }]\n`;
    const result = resultOf(open(withChecks("causal", claims)));
    expect(result.claims[0]).toMatchObject({ verdict: "valid" });
  });

  it("reject a level that does not apply to the workload, and suggest the nearest name", () => {
    const parsed = parseScenario(withChecks("casual"), "t.yaml");
    expect(!parsed.ok && parsed.error.map(formatInputError).join()).toMatch(
      /unknown check "casual"[^]*"causal"/,
    );
    const other = parseScenario(withChecks("snapshot-isolation"), "t.yaml");
    expect(other.ok).toBe(false);
  });

  it("can be evaluated before any operation has run", () => {
    const text = `lightcone: 2
title: T
cluster: { program: single-node, nodes: 3 }
workload: { kind: transactions, clients: 1, rate: 1/s }
run: { until: 2s }
checks: [serializable]
`;
    const scenario = open(text);
    expect(evaluateRun(scenario, createRun(scenario).cluster).checks).toMatchObject([
      { name: "serializable", verdict: "inapplicable", why: "no operation got a response" },
    ]);
  });
});

it("a run has an unknown verdict if none of its checks is applicable", () => {
  const text = (checks: string): string => `lightcone: 2
title: No request gets a response
cluster: { program: raft, nodes: 1 }
workload: { rate: 20/s }
faults: [{ at: 1ms, crash: n1 }]
run: { until: 1s }
checks: [${checks}]
`;
  const alone = resultOf(open(text("linearizable")));
  expect(alone).toMatchObject({ verdict: "unknown", checks: [{ verdict: "inapplicable" }] });
  // Invariants also hold in a total outage, so they decide the verdict only if nothing else is checked.
  expect(resultOf(open(text("linearizable, raft/*"))).verdict).toBe("unknown");
  expect(resultOf(open(text("raft/*"))).verdict).toBe("valid");
});

describe("a check that expects a violation", () => {
  it("passes if the violation occurs", () => {
    const result = resultOf(open(withChecks("linearizable: invalid, causal")));
    expect(result.checks).toMatchObject([
      { name: "linearizable", verdict: "invalid", expected: "invalid" },
      { name: "causal", verdict: "valid" },
    ]);
    expect(result.verdict).toBe("valid");
  });

  it("makes the run invalid if the violation does not occur", () => {
    const result = resultOf(open(withChecks("causal: invalid")));
    expect(result.checks).toMatchObject([{ verdict: "valid", expected: "invalid" }]);
    expect(result.verdict).toBe("invalid");
  });

  it.each([
    ["liniarizable: invalid", 'unknown check "liniarizable"'],
    ["raft/*: invalid", '"raft/*" matches several checks: name the one that is violated'],
    ["linearizable: vaild", 'unknown verdict "vaild"'],
    [
      "linearizable: invalid, linearizable: valid",
      '"linearizable" cannot be expected to be both valid and invalid',
    ],
  ])("rejects %s", (checks, problem) => {
    const parsed = parseScenario(withChecks(checks), "t.yaml");
    expect(parsed.ok ? [] : parsed.error.map((error) => error.problem)).toEqual([problem]);
  });
});

describe("a conditional invariant", () => {
  const withOptions = (options: string, checks = "primary-backup/*"): string => `lightcone: 2
title: T
cluster: { nodes: 3, program: primary-backup, options: { ${options} } }
workload: { clients: 1, rate: 10/s }
run: { until: 1s }
checks: [${checks}]
`;

  it.each([
    ["mode: async, fencing: true", "a write is acknowledged by 1 of 3 replicas, which is not a majority"],
    ["mode: sync, fencing: false", "without fencing an acknowledged write may be discarded"],
    ["mode: sync, unreachable: skip", "a write does not wait for backups that are unreachable"],
  ])("is not applicable with %s", (options, why) => {
    const result = resultOf(open(withOptions(options)));
    expect(result.checks.at(-1)).toEqual({
      name: "primary-backup/durability",
      verdict: "inapplicable",
      why,
    });
    expect(result.verdict).toBe("valid");
  });

  it("is checked if its condition is met", () => {
    const result = resultOf(open(withOptions("mode: semi-sync, fencing: true")));
    expect(result.checks.map(({ verdict }) => verdict)).toEqual(["valid", "valid", "valid"]);
  });

  it("fails an expected violation if it is not applicable", () => {
    const checks = "primary-backup/durability: invalid";
    expect(resultOf(open(withOptions("mode: async", checks))).verdict).toBe("invalid");
  });
});
