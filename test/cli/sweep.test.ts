import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parquetReadObjects } from "hyparquet";
import { describe, expect, it, vi } from "vitest";
import { small } from "./scenarios.ts";
import { createCliSandbox } from "./command.ts";

const { run, runAlone, runAfter, start, write, files, path } = createCliSandbox();

const read = (name: string): string => readFileSync(join(path(), name), "utf8");

interface Swept {
  readonly cells: readonly {
    readonly parameters: Record<string, string>;
    readonly runs: number;
    readonly isPrecise?: boolean;
    readonly metrics: Record<string, { value: number; low: number; high: number; tooFew?: object }>;
    readonly difference?: Record<string, { pairs: number; low: number; high: number }>;
  }[];
}

describe("means of a sweep", () => {
  it("are reported for each combination, with the difference from the baseline", async () => {
    write("small.yaml", small);
    const latency = "network.latency=1ms,20ms";
    const args = [
      "sweep",
      "small.yaml",
      "--vary",
      latency,
      "--baseline",
      "network.latency=1ms",
      "--seeds",
      "10",
    ];
    const { code, out } = await run(...args, "--metric", "latency p50");
    expect(code).toBe(0);
    expect(out).toContain(
      "latency p50: mean over the runs, 95% interval; difference from network.latency=1ms",
    );
    expect(out).toMatch(/network\.latency=20ms +[\d.]+ ms +[\d.]+ to [\d.]+ +±[\d.]+% +\+[\d.]+ ms, \+/);
    expect(out).toContain("too few successful requests:");
    const { cells } = JSON.parse((await run(...args, "--metric", "latency p50", "--json")).out) as Swept;
    expect(cells.map(({ parameters }) => parameters)).toEqual([
      { "network.latency": "1ms" },
      { "network.latency": "20ms" },
    ]);
    expect(cells[0]!.difference).toBeUndefined();
    expect(cells[1]!.difference!["latency p50"]!.low).toBeGreaterThan(20);
    expect(cells[1]!.difference).not.toHaveProperty("latency p99");
  });

  it("explain the exit code of runs without requests", async () => {
    write(
      "idle.yaml",
      "lightcone: 2\ntitle: Idle\nservices: { s: {} }\nclients: { p: { calls: s, rate: 0/s } }\nrun: { until: 1s }",
    );
    const { code, out } = await run(
      "sweep",
      "idle.yaml",
      "--vary",
      "clients.p.rate=0/s,50/s",
      "--seeds",
      "2",
    );
    expect(code).toBe(2);
    expect(out).toContain("No verdict in 2 of 4 runs: no request was sent");
  });

  it("are collapsed to one line if every run has the same value", async () => {
    write("small.yaml", small);
    const args = ["--vary", "loss=0,0.01", "--seeds", "2", "--set", "faults=[]", "--metric", "elections"];
    expect((await run("sweep", "small.yaml", ...args)).out).toContain(
      "\nelections: 1 in every run; with 95% confidence, at most 84.2% of further runs of a combination would differ\n",
    );
  });

  it("reach the requested precision, with as many runs as each combination needs", async () => {
    const args = ["sweep", "small.yaml", "--vary", "loss=0,0.2", "--metric", "time-to-leader", "--json"];
    const { cells } = JSON.parse((await run(...args, "--precision", "10%")).out) as Swept;
    for (const { metrics, isPrecise } of cells) {
      const { value, low, high } = metrics["time-to-leader"]!;
      expect(isPrecise).toBe(true);
      expect((high - low) / 2 / value).toBeLessThanOrEqual(0.1);
    }
    expect(cells[0]!.runs).not.toBe(cells[1]!.runs);
    const cut = await run(...args.slice(0, -1), "--precision", "0.1%", "--max-runs", "40");
    expect(cut.code).toBe(2);
    expect(cut.out).toContain("±0.1% not reached by loss=0 (time-to-leader), loss=0.2 (time-to-leader)");
  });
});

describe("lightcone sweep", () => {
  it("prints one row per run, identical for any number of workers", async () => {
    write("small.yaml", small);
    const args = [
      "sweep",
      "small.yaml",
      "--vary",
      "loss=0,0.1",
      "--vary",
      "network.latency=1ms,uniform(1ms, 2ms)",
    ];
    const one = await run(...args, "--seeds", "5", "--rows", "--workers", "1");
    const two = runAlone(...args, "--seeds", "5", "--rows", "--workers", "2");
    const lines = one.out.trim().split("\n");
    expect(one.code).toBe(0);
    expect(two.out).toBe(one.out);
    expect(lines).toHaveLength(1 + 2 * 2 * 5);
    expect(lines[0]).toMatch(
      /^loss,network\.latency,network\.latency \[ms\],seed,fingerprint,events,time-to-leader,time-to-leader unit,latency p99,latency p99 unit,latency p99 coverage,latency p99 in flight,linearizable,raft\/election-safety,/,
    );
    expect(lines[6]).toMatch(/^0,"uniform\(1ms, 2ms\)",,1,[0-9a-f]{16},/);
    expect(new Set(lines.map((line) => line.split(",").slice(-20).join())).size).toBe(lines.length);
  });

  it("gives the same fingerprint as run", async () => {
    const [row] = (
      JSON.parse(
        (await run("sweep", "small.yaml", "--vary", "loss=0.1", "--seeds", "1", "--rows", "--json")).out,
      ) as {
        rows: { fingerprint: string; parameters: object }[];
      }
    ).rows;
    const single = JSON.parse(
      (await run("run", "small.yaml", "--set", "loss=0.1", "--seed", "1", "--json")).out,
    ) as {
      fingerprint: string;
    };
    expect(row).toMatchObject({ fingerprint: single.fingerprint, parameters: { loss: "0.1" } });
  });

  it("has a column for each claim and each --metric", async () => {
    const metric = "latency p50 of c1 from 1s to 2s";
    const { out } = await run("sweep", "small.yaml", "--rows", "--metric", metric);
    const [header, row] = out.trimEnd().split("\n");
    expect(header).toMatch(
      /,latency p99,.*,latency p50 of c1 from 1s to 2s,.*,linearizable,.*,Nothing is lost,verdict,exceededLimit$/,
    );
    expect(row).toMatch(/,valid,valid,$/);
  });

  it("writes the output file and its sidecar, and leaves no temporary file", async () => {
    const before = files();
    const { code, out } = await run("sweep", "small.yaml", "--seeds", "3", "--out", "rows.csv");
    expect(code).toBe(0);
    expect(out).toContain("3, with the seeds 1 to 3, in ");
    expect(files().filter((name) => !before.includes(name))).toEqual(["rows.csv", "rows.csv.meta.json"]);
    expect(read("rows.csv").split("\n")).toHaveLength(1 + 3 + 1);
  });

  it("gives the same verdicts as run: unknown for an exhausted budget, invalid for a false claim", async () => {
    write("budget.yaml", small.replace("until: 2s", "until: 2s, limits: { events: 300 }"));
    write("claim.yaml", small.replace("== valid", "== invalid"));
    const budget = await run("sweep", "budget.yaml", "--seeds", "2", "--rows");
    expect(budget.code).toBe(2);
    expect(budget.out.split("\n")[0]).toMatch(/,verdict,exceededLimit$/);
    expect(budget.out.split("\n")[1]).toMatch(/,unknown,300 events$/);
    const claim = await run("sweep", "claim.yaml", "--seeds", "2", "--rows", "--json");
    expect(claim.code).toBe(1);
    const { rows } = JSON.parse(claim.out) as { rows: object[] };
    expect(rows[1]).toMatchObject({ verdicts: { linearizable: "valid" }, verdict: "invalid" });
    expect(rows[1]).not.toHaveProperty("exceededLimit");
  });

  it("writes a JSON file", async () => {
    await run("sweep", "small.yaml", "--seeds", "2", "--out", "rows.json");
    expect(JSON.parse(read("rows.json"))).toMatchObject({ rows: [{ seed: "1" }, { seed: "2" }] });
  });

  it("writes a Parquet file", async () => {
    await run("sweep", "small.yaml", "--seeds", "2", "--out", "rows.parquet");
    const { buffer } = new Uint8Array(readFileSync(join(path(), "rows.parquet")));
    expect(await parquetReadObjects({ file: buffer })).toMatchObject([{ seed: 1 }, { seed: 2 }]);
  });

  it("rejects an invalid combination of valid values before any run", async () => {
    const [nodes, leader] = ["cluster.nodes=5,3", "cluster.options.initialLeader=n1,n5"];
    const args = ["sweep", "small.yaml", "--vary", nodes, "--vary", leader, "--seeds", "400"];
    const { code, out, err } = await run(...args, "--out", "mixed.csv");
    expect(code).toBe(3);
    expect(out).toBe("");
    expect(err).toContain('there is no replica "n5" (with cluster.nodes=3 cluster.options.initialLeader=n5)');
    expect(err).not.toContain("Terminating");
    expect(files().filter((file) => file.startsWith("mixed"))).toEqual([]);
  });

  it("exits with 4, prints a replay command and leaves no file when a worker fails", () => {
    const plant = `import { isMainThread } from "node:worker_threads";
      if (!isMainThread) Math.clz32 = () => { throw new Error("planted"); };`;
    const { code, err } = runAfter(
      plant,
      "sweep",
      "small.yaml",
      "--seeds",
      "9",
      "--workers",
      "1",
      "--out",
      "bug.csv",
    );
    expect(code).toBe(4);
    expect(err).toContain("planted");
    expect(err).toContain("replay: npx lightcone ");
    expect(files().filter((file) => file.startsWith("bug"))).toEqual([]);
  });

  /** Starts or resumes a long sweep, and interrupts it once it has recorded more rows. */
  async function interrupt(out: string): Promise<void> {
    const recorded = (): number => (files().includes(`${out}.resume`) ? read(`${out}.resume`).length : 0);
    const before = recorded();
    const sweep = start(
      "sweep",
      "small.yaml",
      "--seeds",
      "100000",
      "--workers",
      "1",
      "--out",
      out,
      "--resume",
    );
    await vi.waitFor(() => expect(recorded()).toBeGreaterThan(before + 2000), 300_000);
    sweep.kill("SIGINT");
    expect(await once(sweep, "exit")).toEqual([2, null]);
  }

  it("writes the finished runs after Ctrl+C, and extends that table when resumed", async () => {
    write("small.yaml", small);
    await interrupt("ended.csv");
    const first = read("ended.csv");
    expect(first.trimEnd().split("\n").length).toBeGreaterThan(1);
    await interrupt("ended.csv");
    expect(read("ended.csv").startsWith(first)).toBe(true);
    expect(read("ended.csv").length).toBeGreaterThan(first.length);
  });

  it("never replaces a complete table with a partial one", async () => {
    write("small.yaml", small);
    await run("sweep", "small.yaml", "--seeds", "2", "--out", "whole.csv");
    const complete = read("whole.csv");
    await interrupt("whole.csv");
    await interrupt("whole.csv");
    expect(read("whole.csv")).toBe(complete);
  });
});
