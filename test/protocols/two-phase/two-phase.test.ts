import { expect, it } from "vitest";
import { open, resultOf } from "../../scenario/open.ts";
import { runCluster } from "../cluster-of.ts";

// Gray & Lamport, "Consensus on Transaction Commit", 2006, §3.

const phasesOf = (options: object): unknown[] =>
  runCluster("two-phase-commit", options, 4, 5_000_000).nodes.map(
    ({ state }) => (state as { phase: string }).phase,
  );

it("commits at every node when all resource managers are prepared", () => {
  expect(phasesOf({})).toEqual(["committed", "committed", "committed", "committed"]);
});

it("aborts at every node if a resource manager times out before it is prepared", () => {
  expect(phasesOf({ prepareTime: "uniform(10ms, 2s)", participantTimeout: "50ms" })).toEqual([
    "aborted",
    "aborted",
    "aborted",
    "aborted",
  ]);
});

it("aborts if the transaction manager times out waiting for a vote", () => {
  expect(phasesOf({ prepareTime: "1s", participantTimeout: "3s", coordinatorTimeout: "100ms" })).toContain(
    "aborted",
  );
  expect(
    phasesOf({ prepareTime: "1s", participantTimeout: "3s", coordinatorTimeout: "100ms" }),
  ).not.toContain("committed");
});

it("does not postpone the decision when a restarted resource manager resends its vote", () => {
  const { claims } = resultOf(
    open(`lightcone: 2
title: T
cluster: { program: two-phase-commit, nodes: 3, options: { decisionTime: 500ms } }
faults: [{ at: 300ms, crash: n2, for: 50ms }]
claims: [{ description: It decides, expect: count(decision) == 1 }]
run: { until: 600ms }`),
  );
  expect(claims[0]!.verdict).toBe("valid");
});
