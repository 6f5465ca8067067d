import { readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, it } from "vitest";
import { workplace } from "./command.ts";

const { interrupt, run, write, files, path } = workplace();

/** None of these commands would end within the test's time limit without the signal. */
beforeAll(() => {
  write(
    "endless.yaml",
    `lightcone: 1
title: Endless
services: { s: { work: exponential(1ms) } }
clients: { users: { calls: s, rate: 800/s, policy: {} } }
run: { until: 1000h, budget: { events: 2000000000, memory: 100GB } }
metrics: [latency p99]
`,
  );
});

it("run keeps its metrics", () => {
  const { code, out } = interrupt(300, "run", "endless.yaml", "--json");
  expect(code).toBe(2);
  const result = JSON.parse(out) as { metrics: Record<string, number> };
  expect(result).toMatchObject({ verdict: "unknown", budget: "interrupted" });
  expect(result.metrics["latency p99"]).toBeGreaterThan(1);
});

it("verify reports an unknown result", () => {
  const { code, out } = interrupt(200, "verify", "endless.yaml", "--json");
  expect([code, JSON.parse(out)]).toMatchObject([2, { same: null, budget: "interrupted" }]);
});

it("export leaves a valid file", () => {
  expect(interrupt(400, "export", "endless.yaml", "--to", "otlp", "--out", "spans.json").code).toBe(2);
  expect(files().filter((file) => file.startsWith("spans"))).toEqual(["spans.json"]);
  expect(JSON.parse(readFileSync(join(path(), "spans.json"), "utf8"))).toHaveProperty("resourceSpans");
});

it("fuzz prints its summary although a file is open for --out", () => {
  const { code, out } = interrupt(
    200,
    "fuzz",
    "consensus/first-election",
    "--time",
    "1h",
    "--workers",
    "1",
    "--out",
    "found.yaml",
    "--json",
  );
  expect([code, JSON.parse(out)]).toMatchObject([2, { ended: "interrupted" }]);
  expect(files().filter((file) => file.startsWith("found"))).toEqual([]);
});

it("shrink writes the smallest failing scenario so far", async () => {
  write(
    "stale.yaml",
    `lightcone: 1
title: Stale reads
cluster: { nodes: 9, program: quorum, options: { r: 1, w: 1 } }
workload: { clients: 20, rate: 20/s }
network: { latency: exponential(20ms) }
checks: [linearizable]
run: { until: 20s }
`,
  );
  const { code, out } = interrupt(1_500, "shrink", "stale.yaml", "--out", "small.yaml", "--json");
  expect([code, JSON.parse(out)]).toMatchObject([2, { ended: "interrupted", isSmallest: false }]);
  const replayed = await run("run", "small.yaml", "--json");
  expect(JSON.parse(replayed.out)).toMatchObject({ checks: [{ name: "linearizable", verdict: "invalid" }] });
});
