/** The results that docs/studies.md states. They come from `precomputed/`, which precomputed.test.ts keeps up to date. */
import { expect, test } from "vitest";
import { createExperimentWorker, runExperiment, Study, studyJobs } from "../../src/experiments/index.ts";
import { drawTradeOffs, findingsOf, summarizeStudy } from "../../src/reports/index.ts";
import { tradeOffsOf } from "../../src/reports/study/trade-offs.ts";
import { widthOf } from "../../src/reports/svg.ts";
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
  return { ...summary, result, cell, mean };
}

test("synchronous replication trades write latency and availability for durability", async () => {
  const { headline, cell, mean, tradeOffPoints, sensitivityPoints } = await load("replication");
  expect(headline).toBe('Only "synchronous" meets every requirement.');
  // 50 writes per second, for the 0.5 s between the failure of the link and that of the region.
  const { low, high } = cell("asynchronous", "region loss").criteria[0]!.estimate!;
  expect([low! < 25, high! > 25]).toEqual([true, true]);
  expect(mean("asynchronous", "normal")).toBeLessThan(10);
  // One round trip of about 70 ms, at its 99th percentile.
  expect(mean("synchronous", "normal") / 70).toBeCloseTo(1.25, 1);
  expect(mean("synchronous", "standby loss")).toBeLessThan(0.9);
  expect(["asynchronous", "synchronous"].flatMap((name) => cell(name, "normal").criteria[1]!.versusBest?.order ?? [])).toEqual(["same"]);
  expect(tradeOffPoints).toHaveLength(1);
  expect(sensitivityPoints[0]!.effects[0]!.elasticity!.value).toBeCloseTo(1, 1);
});

test("only separate services survive both a slow provider and a crash of the checkout", async () => {
  const { verdict, risks, mean } = await load("checkout");
  expect(verdict).toBe("valid");
  expect(risks.map(({ candidate, text }) => [candidate, /"(.*?)"/.exec(text)![1]])).toEqual([
    ["monolith", "slow provider"],
    ["monolith", "checkout crash"],
    ["monolith with bulkhead", "checkout crash"],
  ]);
  expect(mean("services", "normal", 2) / mean("monolith with bulkhead", "normal", 2)).toBeCloseTo(3, 6);
  expect(mean("services", "normal", 1)).toBeGreaterThan(mean("monolith", "normal", 1));
});

test("a cache is the cheapest way to scale reads, and only shards scale writes", async () => {
  const { candidates, mean, result } = await load("read-scaling");
  expect(findingsOf(result).front[1]).toMatch(/^"one database" is left out/);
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
  const { headline, candidates, cell, mean, tradeOffPoints } = await load("stores");
  expect(headline).toBe("No single winner: 8 of 11 candidates are on the Pareto front.");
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

/** Returns each row of a study's figure: its group, its name, and the panels in which it is not among the best. */
async function figureOf(name: string) {
  const { rows, panels } = tradeOffsOf((await load(name)).result);
  const flawsOf = (row: number): string[] =>
    panels.flatMap(({ scenario, label, cells }) => (cells[row]!.rating === "best" ? [] : `${cells[row]!.rating} ${label.split(" ")[0]!} in ${scenario}`));
  return rows.map((row, index) => [row.group, row.name, flawsOf(index)] as const);
}

test("the figure shows which candidates meet the requirements, what each gives up, and which are dominated", async () => {
  expect(await figureOf("checkout")).toEqual([
    ["Meets every requirement", "services (chosen)", ["worse latency in normal", "worse cost in normal"]],
    ["Misses a requirement", "monolith", ["missed availability in slow provider", "missed availability in checkout crash"]],
    ["Misses a requirement", "monolith with bulkhead", ["missed availability in checkout crash", "worse availability in sale"]],
  ]);
  const scaling = await figureOf("read-scaling");
  // One database is cheaper than the cache, and has no stale reads, but only because it serves nothing.
  expect(scaling[0]![2]).toEqual(["worse availability in write-heavy"]);
  expect(scaling[3]![2]).toEqual(expect.arrayContaining(["idle stale-reads in growth", "idle cost in growth"]));
  expect(scaling.map(([group, name]) => [group, name])).toEqual([
    ["Meets every requirement", "cache"],
    ["Meets every requirement", "shards"],
    ["Meets every requirement; dominated by shards", "read replicas"],
    ["Misses a requirement", "one database"],
  ]);
});

test("the figure of the stores shows CAP and PACELC", async () => {
  const flaws = new Map((await figureOf("stores")).map(([, name, own]) => [name, own]));
  const [weaker, unavailable, slower] = ["worse strongest in all scenarios", "worse availability in majority partition", "worse write-latency in no fault"];
  for (const [name, own] of flaws) expect(own.includes(weaker) || own.includes(unavailable), name).toBe(true);
  expect(flaws.get("Raft")).toEqual([slower, unavailable, "worse latency in slow replica"]);
  expect(flaws.get("multi-leader")).toEqual([weaker, "unranked lost-updates in clock skew"]);
  // Without this panel, a single node would seem to dominate the replicated stores that are linearizable.
  expect(flaws.get("single node")).toContain("worse availability in node crash");
});

test.each(["replication", "checkout", "read-scaling", "stores"])("the labels in the figure of %s do not overlap at any width", async (name) => {
  const { result } = await load(name);
  for (let width = 300; width <= 1900; width += 37) {
    const { svg } = drawTradeOffs(result, width);
    expect(svg).not.toMatch(/NaN|undefined|Infinity/);
    const labels = Array.from(svg.matchAll(/<text x="(.*?)" y="(.*?)"(.*?)>(.*?)</g), ([, x, y, style, text]) => {
      const size = widthOf(text!.replaceAll(/&.*?;/g, "x"));
      const left = Number(x) - (style!.includes("end") ? size : 0);
      return { text, left, right: left + size, y: Number(y) };
    });
    expect(labels.length).toBeGreaterThan(20);
    const overlapping = labels.filter(
      (one) => one.right > width || labels.some((other) => other !== one && Math.abs(other.y - one.y) < 12 && one.left < other.right && other.left < one.right),
    );
    expect(overlapping, `${width} px`).toEqual([]);
  }
});

test.each(["replication", "checkout", "read-scaling", "stores"])("the figure of %s fits a screen of 1280 x 720", async (name) => {
  // The page's margins and a scroll bar leave 1,217 px, and its headings and the caption leave 410 px.
  const { svg } = drawTradeOffs((await load(name)).result, 1217);
  expect(Number(/ height="(.*?)"/.exec(svg)![1])).toBeLessThanOrEqual(410);
  expect(svg).not.toContain("…");
});
