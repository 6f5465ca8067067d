import { expect, it } from "vitest";
import { BranchPoints, runReactiveTrial } from "../../../src/experiments/fuzz/campaign.ts";
import { kindsFor } from "../../../src/experiments/fuzz/draw-faults.ts";
import { branchTrial, drawCampaign, drawTrial } from "../../../src/experiments/fuzz/draw-trial.ts";
import { FuzzRandom } from "../../../src/experiments/fuzz/random.ts";
import { fuzzTargetOf, TrialRunner } from "../../../src/experiments/index.ts";
import { open } from "../../scenario/open.ts";
import { isThorough } from "../../thorough.ts";

const target = fuzzTargetOf(
  open(`lightcone: 2
title: T
cluster: { nodes: 3, program: raft, disk: { fsyncLatency: 1ms } }
network: { latency: "lognormal(5ms, 0.4)" }
workload: { clients: 2, rate: 20/s }
run: { until: 2s }
`),
);
const runner = new TrialRunner();

it("a trial that branches from a rare state matches a run of its scenario from the start", () => {
  const random = new FuzzRandom("1", "branches");
  const campaign = drawCampaign(target, kindsFor(3), random);
  const branchPoints = new BranchPoints(campaign.faultPeriodUs);
  const first = drawTrial(target, campaign, 1, random);
  runner.run(first, { onObserve: (cluster) => branchPoints.observe(cluster, first) });
  expect(branchPoints.states.length).toBeGreaterThan(3);
  for (let branch = 0; branch < (isThorough ? 10 : 3); branch++) {
    const { data, atUs, checkpoint } = branchPoints.pick(random)!;
    const other = branchTrial(data, atUs, target, campaign, random);
    const look = {
      onObserve: (cluster: Parameters<typeof branchPoints.observe>[0]) =>
        branchPoints.observe(cluster, other),
    };
    const branched = runner.run(other, { from: checkpoint, ...look })!.result;
    expect(branched).toEqual(runner.run(other)!.result);
  }
});

it("a trial with reactive faults matches a run of its scenario", () => {
  const random = new FuzzRandom("1", "pursuits");
  const campaign = drawCampaign(target, kindsFor(3), random);
  const states = new Set<string>();
  for (let trial = 2; trial < (isThorough ? 12 : 5); trial++) {
    const { data, run } = runReactiveTrial({ target, campaign, trial, random, runner }, states);
    const { fingerprint, checks } = run!.result;
    expect(data["faults"]).not.toEqual([]);
    expect(runner.run(data)!.result).toMatchObject({ fingerprint, checks });
  }
  expect(states.size).toBeGreaterThan(10);
});
