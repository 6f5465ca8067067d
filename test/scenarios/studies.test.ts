/** The results that docs/studies.md states. They come from `precomputed/`, which precomputed.test.ts keeps up to date. */
import { expect, test } from "vitest";
import { createExperimentWorker, runExperiment, Study, studyJobs } from "../../src/experiments/index.ts";
import { findingsOf, summarizeStudy } from "../../src/reports/index.ts";
import { openResultTable } from "../../src/ui/run/worker-pool/result-cache.ts";
import { loadRunSource } from "../../src/ui/run/worker-pool/run-source.ts";
import { createInlineWorkerPool } from "../ui/pages/sweep/inline-worker-pool.ts";

async function load(name: string) {
  const from = await loadRunSource({ of: `studies/${name}` });
  if (!from.ok) throw new Error(from.error);
  const study = new Study();
  const pool = createInlineWorkerPool([createExperimentWorker(() => 0)], openResultTable);
  await runExperiment(study, pool.executor(studyJobs(from.value.source)));
  const result = study.result()!;
  const summary = summarizeStudy(result, findingsOf(result));
  const cell = (candidate: string, scenario: string) =>
    summary.candidates.find((one) => one.name === candidate)!.scenarios.find((one) => one.name === scenario)!;
  const mean = (candidate: string, scenario: string, index = 0): number =>
    cell(candidate, scenario).criteria[index]!.estimate!.value;
  return { ...summary, cell, mean };
}

test("synchronous replication trades write latency and availability for durability", async () => {
  const { headline, cell, mean, tradeOffPoints, sensitivityPoints } = await load("replication");
  expect(headline).toBe('Only "synchronous" meets every requirement.');
  // 50 writes per second, for the 0.5 s between the failure of the link and that of the region.
  const { low, high } = cell("asynchronous", "region loss").criteria[0]!.estimate!;
  expect([low! < 25, high! > 25]).toEqual([true, true]);
  expect(mean("asynchronous", "normal")).toBeLessThan(10);
  expect(mean("synchronous", "normal") / 70).toBeCloseTo(2, 0);
  expect(mean("synchronous", "standby loss")).toBeLessThan(0.9);
  expect(["asynchronous", "synchronous"].flatMap((name) => cell(name, "normal").criteria[1]!.versusBest?.order ?? [])).toEqual(["noise"]);
  expect(tradeOffPoints).toHaveLength(1);
  expect(sensitivityPoints[0]!.effects[0]!.elasticity!.value).toBeCloseTo(1, 1);
});

test("only separate services survive both a slow provider and a sale", async () => {
  const { verdict, risks, mean } = await load("checkout");
  expect(verdict).toBe("valid");
  expect(risks.map(({ candidate, text }) => [candidate, /"(.*?)"/.exec(text)![1]])).toEqual([
    ["monolith", "slow provider"],
    ["monolith with bulkhead", "sale"],
  ]);
  expect(mean("services", "normal", 2) / mean("monolith with bulkhead", "normal", 2)).toBeCloseTo(3, 6);
  expect(mean("services", "normal", 1)).toBeGreaterThan(mean("monolith", "normal", 1));
});

test("a cache is the cheapest way to scale reads, and only shards scale writes", async () => {
  const { candidates, mean } = await load("read-scaling");
  expect(candidates.map(({ name, verdict, dominatedBy }) => [name, verdict, dominatedBy])).toEqual([
    ["one database", "invalid", []],
    ["cache", "valid", []],
    ["read replicas", "valid", ["shards"]],
    ["shards", "valid", []],
  ]);
  expect(["cache", "read replicas", "shards"].map((name) => Math.round(mean(name, "growth", 2)))).toEqual([438, 1095, 1095]);
  expect(mean("read replicas", "growth", 1)).toBeGreaterThan(0);
  expect(candidates.filter(({ name }) => mean(name, "write-heavy") > 0.5).map(({ name }) => name)).toEqual(["shards"]);
});

test("no store is both linearizable and available when the majority is cut off", async () => {
  const { candidates, cell, mean, tradeOffPoints } = await load("stores");
  expect(tradeOffPoints.map(({ title }) => title)).toContain('"sloppy quorum" instead of "strict quorum" (cluster.options)');
  const partition = "majority partition";
  const linearizable = candidates.filter(({ name }) => cell(name, partition).consistency === "linearizable");
  expect(linearizable.map(({ name }) => name)).toEqual(expect.arrayContaining(["Raft", "Multi-Paxos", "ABD", "fenced backups"]));
  for (const { name } of linearizable) expect(mean(name, partition), name).toBeLessThan(0.9);
  expect(mean("causal", partition)).toBe(1);
  expect(cell("causal", partition).consistency).toBe("causal-memory, causal-convergence");
  expect([mean("asynchronous backups", partition, 1) > 0, mean("fenced backups", partition, 1)]).toEqual([true, 0]);
  // One round trip of about 10 ms to the client, and another to the replicas.
  expect(mean("Raft", "no fault") / mean("single node", "no fault")).toBeCloseTo(2, 0);
});
