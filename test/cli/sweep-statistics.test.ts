import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parquetMetadata, parquetReadObjects } from "hyparquet";
import { describe, expect, it } from "vitest";
import { createCliSandbox } from "./command.ts";

const { run, write, path } = createCliSandbox();

const text = `lightcone: 2
title: One service
services: { s: { concurrency: 100, serviceTime: 10ms } }
clients: { p: { calls: s, rate: 10/s, arrivals: constant, mix: { read: 1 }, policy: {} } }
network: { latency: 1ms }
run: { until: 2s, limits: { events: 500 } }
params: { work: { path: services.s.serviceTime } }
metrics: [latency mean]
`;

const lightcone = (command: string, ...flags: string[]): ReturnType<typeof run> =>
  run(command, write("a.yaml", text), ...flags);

describe("runs that stopped early", () => {
  const rates = ["--vary", "clients.p.rate=10/s,400/s", "--seeds", "2"];

  it("are counted and excluded from a sweep's means and differences", async () => {
    const flags = [...rates, "--baseline", "clients.p.rate=10/s"];
    const { code, out } = await lightcone("sweep", ...flags, "--json");
    const { stoppedEarly, cells } = JSON.parse(out) as { stoppedEarly: number; cells: { metrics: object }[] };
    expect([code, stoppedEarly]).toEqual([2, 2]);
    expect(cells).toMatchObject([
      { stoppedEarly: 0, metrics: { "latency mean": { runs: 2, value: 12 } } },
      { stoppedEarly: 2, difference: { "latency mean": { pairs: 0 } } },
    ]);
    expect(cells[1]!.metrics).toEqual({ "latency mean": { runs: 0, missing: 0 } });
    expect((await lightcone("sweep", ...flags)).out).toContain("2 of 4 runs stopped early");
  });

  it("are reported by merge, run and sensitivity", async () => {
    for (const part of [1, 2])
      await lightcone("sweep", ...rates, "--shard", `${part}/2`, "--out", `${part}.json`);
    expect((await run("merge", "1.json", "2.json")).out).toContain("2 of 4 runs stopped early");
    const repeated = await lightcone("run", "--set", "clients.p.rate=400/s", "--precision", "5%");
    expect(repeated.out).toContain("30 of 30 runs stopped early");
    expect(repeated.out).toContain("±5% not reached: latency mean has no value");
    const screened = await lightcone("sensitivity", ...rates, "--trajectories", "5");
    expect([screened.code, screened.out]).toEqual([
      2,
      expect.stringContaining("10 of 20 runs stopped early"),
    ]);
  });
});

it("counts runs without a value", async () => {
  const { out } = await lightcone("sweep", "--vary", "work=10ms,1h", "--seeds", "3");
  expect(out).toMatch(
    /work=10ms +12 ms +covers .*; the same in 3 runs; up to 70.8% of further runs may differ/,
  );
  expect(out).toMatch(/work=1h +– +covers 0% of (\d+) requests; \1 in flight; no run gave a value/);
});

it("shows a percentile with the fraction of requests that it covers", async () => {
  // Each response takes 302 ms, and the last two of ten requests, sent 100 ms apart, are still in flight.
  const flags = [
    "--set",
    "run.until=1150ms",
    "--set",
    "clients.p.maxOperations=10",
    "--set",
    "work=300ms",
    "--metric",
    "latency p50",
  ];
  expect((await lightcone("run", ...flags, "--seeds", "3")).out).toMatch(
    /latency p50 .*covers 80% of 30 requests; 6 in flight/,
  );
  expect((await lightcone("sweep", ...flags, "--seeds", "3")).out).toMatch(
    /latency p50: .*\n.*covers 80% of 30 requests; 6 in flight/,
  );
  expect((await lightcone("sweep", ...flags, "--seeds", "1", "--rows")).out).toMatch(
    /,latency p50,latency p50 unit,latency p50 coverage,latency p50 in flight,.*\n.*,ms,0.8,2,[\d.]+,ms,0.8,2,/,
  );
});

describe("result tables", () => {
  async function parquet(...vary: string[]) {
    await lightcone("sweep", ...vary.flatMap((one) => ["--vary", one]), "--seeds", "1", "--out", "t.parquet");
    const { buffer: file } = new Uint8Array(readFileSync(join(path(), "t.parquet")));
    const { schema, key_value_metadata: entries = [] } = parquetMetadata(file);
    return {
      types: Object.fromEntries(schema.slice(1).map(({ name, type }) => [name, type])),
      metadata: Object.fromEntries(entries.map(({ key, value }) => [key, value!])),
      rows: await parquetReadObjects({ file }),
    };
  }

  it("have the same column types regardless of the values", async () => {
    const one = await parquet(
      "clients.p.rate=10/s",
      "network.loss=0.01",
      "work=0",
      "services.s.maxInFlight=5",
    );
    const other = await parquet(
      "clients.p.rate=24000/min",
      "network.loss=1%",
      "work=exponential(1ms)",
      "services.s.maxInFlight={ algorithm: aimd }",
    );
    expect(other.types).toEqual(one.types);
    expect(one.types).toMatchObject({
      exceededLimit: "BYTE_ARRAY",
      work: "BYTE_ARRAY",
      "network.loss": "DOUBLE",
    });
    expect(one.rows).toMatchObject([
      { "network.loss": 0.01, "work [ms]": 0, "services.s.maxInFlight [number]": 5, exceededLimit: null },
    ]);
    expect(other.rows).toMatchObject([
      { "network.loss": 0.01, "clients.p.rate [per s]": 400, "work [ms]": null, exceededLimit: "500 events" },
    ]);
  });

  it("store each quantity as a number with a named unit", async () => {
    const vary = "work=500us,2ms,1s";
    const units = { parameters: { work: "ms" }, metrics: { "latency mean": "ms" } };
    const { rows, metadata } = await parquet(vary);
    expect(rows).toMatchObject(
      [0.5, 2, 1000].map((ms) => ({ "work [ms]": ms, "latency mean": ms + 2, "latency mean unit": "ms" })),
    );
    expect([JSON.parse(metadata["units"]!), metadata["scenario"]]).toEqual([units, text]);
    expect(JSON.parse(metadata["lightcone"]!)).toMatchObject({ file: "a.yaml" });
    const sweep = async (...flags: string[]): Promise<string> =>
      (await lightcone("sweep", "--vary", vary, "--seeds", "1", ...flags)).out;
    expect(await sweep("--rows")).toMatch(
      /^work,work \[ms\],seed,.*,latency mean,latency mean unit,.*\n500us,0.5,1,.*,2.5,ms,/,
    );
    const numbers = [0.5, 2, 1000].map((work) => ({ quantities: { work } }));
    expect(JSON.parse(await sweep("--rows", "--json"))).toMatchObject({ units, rows: numbers });
    expect(JSON.parse(await sweep("--json"))).toMatchObject({ units, cells: numbers });
  });
});
