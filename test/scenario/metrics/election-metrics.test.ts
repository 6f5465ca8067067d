import { expect, it } from "vitest";
import { open, resultOf } from "../open.ts";

function metricsOf(cluster: string, faults: string, names: string): (number | null)[] {
  const scenario = open(`lightcone: 1
title: Elections
cluster: { ${cluster} }
network: { latency: 1ms }
faults: [${faults}]
metrics: [${names}]
run: { until: 6s }`);
  return Object.values(resultOf(scenario).metrics);
}

const PRIMARY_BACKUP = "program: primary-backup, nodes: [a, b, c]";

it("counts a takeover in the epoch that the backup asks for", () => {
  const names = "elections, first-election-split, max-term";
  expect(metricsOf(PRIMARY_BACKUP, "{ at: 1s, crash: a }", names)).toEqual([1, 0, 2]);
});

it("finds no split vote where each epoch has one owner", () => {
  const faults = "{ at: 1s, crash: a }, { at: 1s, isolate: b, for: 3s }";
  expect(metricsOf(PRIMARY_BACKUP, faults, "split-votes, leaders")).toEqual([0, 2]);
});

it("does not count the time before a planned handover as a wait for a leader", () => {
  const names = "leaders, time-to-leader, time-to-leader from 2s";
  const promoted = metricsOf(PRIMARY_BACKUP, "{ at: 4s, ask: b, to: promote }", names);
  expect(promoted).toEqual([2, null, null]);
});
