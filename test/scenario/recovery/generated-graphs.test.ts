import { expect, it } from "vitest";
import { analyzeRecovery } from "../../../src/metrics/index.ts";
import type { RunResult } from "../../../src/scenario/index.ts";
import { findSubgraphs } from "../../../src/scenario/metrics/recovery/outages.ts";
import { recoveryEvidence } from "../../../src/scenario/metrics/recovery/recovery-evidence.ts";
import { isThorough, scaledRuns } from "../../thorough.ts";
import { generateAdversarialGraph, generateGraph, RUN_SECONDS } from "./graphs.ts";
import { findContradiction, runOf } from "./oracle.ts";

const GRAPHS = scaledRuns(500);
const LONG_SECONDS = 10 * RUN_SECONDS;

function simulate(graph: object, seconds: number): RunResult {
  const run = runOf(graph, seconds);
  run.advance();
  return run.result();
}

/**
 * Describes how a run ten times as long contradicts a verdict, or returns undefined. A "recovered" verdict is checked
 * against plain metrics.
 */
function contradiction(graph: object, kind: "recovered" | "not-recovered"): string | undefined {
  const [early, late] = [
    `from ${RUN_SECONDS}s to ${2 * RUN_SECONDS}s`,
    `from ${LONG_SECONDS - RUN_SECONDS}s`,
  ];
  const names = [early, late].flatMap((span) => [`availability ${span}`, `queue-length max ${span}`]);
  const run = runOf(graph, LONG_SECONDS, { metrics: names, analyzesRecovery: kind === "not-recovered" });
  expect(run.advance()).toBe("done");
  if (kind === "not-recovered") {
    // Use only the signals, because a lookahead beyond the long run could withdraw "recovered" and hide the
    // contradiction.
    const [subgraph] = findSubgraphs(run.cluster.nodes);
    const later = analyzeRecovery(recoveryEvidence(run.cluster, subgraph!, undefined, LONG_SECONDS * 1e6)!);
    return later.kind === "recovered" ? "it recovers later" : undefined;
  }
  const { metrics } = run.result({ omitsRecovery: true });
  const [answeredEarly, queueEarly, answeredLate, queueLate] = names.map((name) => metrics[name] ?? 0);
  if (Math.max(answeredEarly!, answeredLate!) < 0.8) return "the outage continues";
  // After a fault has ended, a much later collapse is a new incident. Under a lasting fault, slow growth belongs to the
  // original incident.
  const isLasting = !("for" in (graph as { faults: object[] }).faults[0]!);
  return queueEarly! > 400 || (isLasting && queueLate! > 5 * queueEarly! + 400)
    ? "a backlog keeps growing"
    : undefined;
}

it.runIf(isThorough)(
  "is never contradicted by a run ten times as long, and is rarely inconclusive",
  { timeout: 3_600_000 },
  () => {
    const verdicts = Array.from({ length: GRAPHS }, (_, index) => {
      const graph = generateGraph(`graph-${index}`);
      const { kind } = simulate(graph, RUN_SECONDS).recovery!;
      return { index, kind, contradiction: kind === "inconclusive" ? undefined : contradiction(graph, kind) };
    });
    const fraction = (wanted: string): number =>
      verdicts.filter(({ kind }) => kind === wanted).length / GRAPHS;
    expect(verdicts.filter((verdict) => verdict.contradiction !== undefined)).toEqual([]);
    expect(fraction("inconclusive")).toBeLessThanOrEqual(0.15);
    expect(fraction("not-recovered")).toBeGreaterThan(0.1);
  },
);

it("agrees with the histories of longer runs with and without the faults", { timeout: 3_600_000 }, () => {
  const verdicts = Array.from({ length: scaledRuns(300) }, (_, index) => {
    const generated = generateAdversarialGraph(`adversarial-${index}`);
    const { recovery } = simulate(generated.graph, generated.seconds);
    return { index, kind: recovery?.kind, contradiction: recovery && findContradiction(generated, recovery) };
  });
  expect(verdicts.filter((verdict) => verdict.contradiction !== undefined)).toEqual([]);
  expect(verdicts.map(({ kind }) => kind)).toEqual(expect.arrayContaining(["recovered", "not-recovered"]));
});

it(
  "finds that a lightly loaded system without retries recovers from a short pause",
  { timeout: 3_600_000 },
  () => {
    const kinds = Array.from(
      { length: GRAPHS },
      (_, index) => simulate(generateGraph(`healthy-${index}`, true), RUN_SECONDS).recovery!.kind,
    );
    expect(kinds).not.toContain("not-recovered");
    expect(kinds.filter((kind) => kind === "recovered").length).toBeGreaterThanOrEqual(0.95 * GRAPHS);
  },
);
