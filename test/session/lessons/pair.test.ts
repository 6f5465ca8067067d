import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { parseScenario } from "../../../src/scenario/index.ts";
import {
  createSession,
  pairBranch,
  pairHeadline,
  pairOutcome,
  type RunReport,
} from "../../../src/session/index.ts";

const source = (name: string): { file: string; text: string } => {
  const file = `scenarios/pairs/${name}.yaml`;
  return { file, text: readFileSync(file, "utf8") };
};

async function runPair(name: string) {
  const session = createSession(() => performance.now());
  const opened = await session.open(source(name));
  if (!opened.ok) throw new Error(JSON.stringify(opened.error));
  const pair = opened.value.pair!;
  const restored = await session.restore({ ...(await session.save()), branches: [pairBranch(pair)] });
  if (!restored.ok) throw new Error(JSON.stringify(restored.error));
  const report = async (index: number): Promise<RunReport> => {
    const { branch } = await session.show(restored.value.branches[index]!.id, true);
    for (let done = false; !done;) ({ done } = await session.advance(50, branch));
    return session.evaluate();
  };
  return { pair, reports: [await report(0), await report(1)] as const };
}

// The CAP script has six operations, and two of them are reads on the side that is cut off.
test("CP gives up availability, and AP gives up consistency", async () => {
  const { pair, reports } = await runPair("cap");
  expect(reports.map((report) => pair.outcomes.map((row) => pairOutcome(row, report)))).toMatchObject([
    [
      { holds: false, text: "4 of 6 operations succeeded" },
      { holds: true, text: "Linearizable" },
    ],
    [
      { holds: true, text: "6 of 6 operations succeeded" },
      { holds: false, text: "Not linearizable: 2 stale reads" },
    ],
  ]);
  expect(pairHeadline(pair, reports)).toBe("CP: not available · AP: not consistent");
});

test.each([
  ["fencing", /^Without fencing: not consistent · With fencing: not available$/],
  ["lww-or-merge", /^Last write wins: lost updates 1 · Merge: lost updates 0$/],
  ["leases", /^Slow clock: not consistent · Good clock: not available$/],
  ["prevote", /^Elections: \d+ \(Without PreVote\) · \d+ \(With PreVote\)$/],
  ["commit-wait", /^Without commit wait: not consistent · With commit wait: consistent in this run$/],
])("the two sides of %s have different outcomes", async (name, headline) => {
  const { pair, reports } = await runPair(name);
  expect(pairHeadline(pair, reports)).toMatch(headline);
});

test("computes an outcome's metric that `metrics` does not list", () => {
  const { file, text } = source("fencing");
  const parsed = parseScenario(text.replace("metric: availability }", "metric: elections }"), file);
  expect(parsed.ok && parsed.value.metrics.at(-1)?.text).toBe("elections");
});

test.each([
  ["metric: availability }", "metric: electoins }", 'unknown metric "electoins"'],
  ["primaries, with: { ", "primaries, with: { mode: async, ", 'parameter "mode" cannot change both sides'],
  [
    "primaries, with: { cluster.options.fencing: true",
    "primaries, with: { cluster.options: {}",
    "cannot change both sides",
  ],
  ["check: linearizable }", "check: causal }", '"causal" must be listed in `checks`'],
  [", check: linearizable }", " }", "an outcome requires either `check` or `metric`"],
  ["primaries, with: { cluster.options", "primaries, with: { clutser.options", "clutser"],
])("rejects a pair in which %s becomes %s", (before, after, problem) => {
  const { file, text } = source("fencing");
  const parsed = parseScenario(text.replace(before, after), file);
  expect(parsed.ok ? "" : parsed.error[0]?.problem).toContain(problem);
});

test("requests in flight do not make a run unavailable", () => {
  const holds = (failed: number): boolean | undefined =>
    pairOutcome({ label: "Available", metric: "availability" }, {
      requests: { started: 180, succeeded: 170, failed },
    } as RunReport).holds;
  expect([holds(0), holds(1)]).toEqual([undefined, false]);
});

test.each([
  ["valid", true, "Linearizable"],
  ["invalid", false, "Not linearizable"],
  ["unknown", undefined, "Unknown"],
])("shows a check whose verdict is %s as %s", (verdict, holds, text) => {
  const report = { checks: [{ name: "linearizable", verdict }], metrics: [] } as unknown as RunReport;
  expect(pairOutcome({ label: "Consistent", check: "linearizable" }, report)).toEqual({
    holds,
    text,
    brief: text,
  });
});

test("names an invariant without its program", () => {
  const check = "stream-broker/leader-completeness";
  const report = { checks: [{ name: check, verdict: "invalid" }], metrics: [] } as unknown as RunReport;
  expect(pairOutcome({ label: "Free of data loss", check }, report).text).toBe(
    "Leader completeness is violated",
  );
});

test("a side that passes every row is not said to guarantee them", async () => {
  const { pair, reports } = await runPair("cap");
  const passing = { ...reports[0], requests: reports[1].requests };
  expect(pairHeadline(pair, [passing, passing])).toBe("Both: available and consistent in this run");
  expect(pairHeadline(pair, [reports[0], passing])).toBe(
    "CP: not available · AP: available and consistent in this run",
  );
});
