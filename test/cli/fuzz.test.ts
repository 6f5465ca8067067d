import { expect, it } from "vitest";
import { describeFuzz } from "../../src/cli/commands/fuzz/format-fuzz.ts";
import { createCliSandbox } from "./command.ts";

const { run, runAlone, write, files } = createCliSandbox();

const store = (options: string): string => `lightcone: 2
title: One database
cluster: { nodes: 1, program: transactional, options: { isolation: read-committed, operationTime: 10ms${options} } }
workload: { kind: transactions, style: rw-register, clients: 2, rate: 20/s }
run: { until: 1s }
checks: [read-committed]
`;

it("finds a failure and saves it as a regression test", async () => {
  write("dirty.yaml", store(", bug: dirty-read"));
  const found = await run("fuzz", "dirty.yaml", "--max-runs", "50", "--out", "found.yaml", "--json");
  expect(found.code).toBe(1);
  const { failures, runs } = JSON.parse(found.out) as { failures: { properties: string[] }[]; runs: number };
  expect(failures.map(({ properties }) => properties)).toEqual([["read-committed"]]);
  expect(runs).toBeLessThanOrEqual(50);
  expect(await run("run", "found.yaml")).toMatchObject({ code: 0 });
});

it("is inconclusive if a check gave no verdict in any run", async () => {
  write(
    "idle.yaml",
    "lightcone: 2\ntitle: No clients\ncluster: { nodes: 3, program: raft }\nrun: { until: 1s }\nchecks: [linearizable]\n",
  );
  const { code, out } = await run("fuzz", "idle.yaml", "--max-runs", "3");
  expect([code, out]).toEqual([2, expect.stringContaining("no run gave a verdict on linearizable")]);
});

it("reports its coverage and writes no file if it finds no failure", async () => {
  write("good.yaml", store(""));
  const { code, out } = await run("fuzz", "good.yaml", "--max-runs", "20", "--out", "nothing.yaml");
  expect(code).toBe(0);
  expect(out).toMatch(/20 runs, .* with the seed 1\n {2}faults .*\n {2}operations .*\n/);
  // The campaigns have 16 and 4 runs.
  expect(out).toContain("first seen in the last 4 runs\n  checked      read-committed, progress\n");
  expect(out).toMatch(/Nothing found\.\n$/);
  expect(files()).not.toContain("nothing.yaml");
});

it("reports that an interrupted search is incomplete", async () => {
  write("good.yaml", store(""));
  const { out } = await run("fuzz", "good.yaml", "--max-runs", "3", "--json");
  const result = JSON.parse(out) as Parameters<typeof describeFuzz>[0] & Parameters<typeof describeFuzz>[1];
  expect(describeFuzz(result, { ...result, ended: "interrupted" })).toMatch(
    /\nInterrupted: no failure in the 3 runs that finished, but the search is incomplete\.$/,
  );
});

it("rejects invalid arguments, and a scenario with no failure to shrink", async () => {
  write("good.yaml", store(""));
  expect(await run("fuzz", "good.yaml", "--time-limit", "soon")).toMatchObject({ code: 3 });
  expect(await run("fuzz", "missing.yaml")).toMatchObject({ code: 3 });
  const { code, err } = await run("shrink", "good.yaml");
  expect(code).toBe(3);
  expect(err).toContain(
    "no check found a violation when this scenario was run, so there is nothing to shrink",
  );
});

it("rejects settings that trials override, and a scenario with nothing to check", async () => {
  write("good.yaml", store(""));
  for (const setting of ["workload.rate=5/s", "faults=[]", "run.limits.events=5"])
    expect(await run("fuzz", "good.yaml", "--max-runs", "1", "--set", setting)).toMatchObject({
      code: 3,
      err: expect.stringContaining("this would have no effect") as string,
    });
  const workload = "workload={ kind: transactions, style: list-append, rate: 5/s }";
  expect(await run("fuzz", "good.yaml", "--max-runs", "1", "--set", workload)).toMatchObject({ code: 0 });
  const { code, err } = await run("fuzz", "validation/service", "--max-runs", "1", "--set", "checks=[]");
  expect([code, err]).toEqual([3, expect.stringContaining("there is no property")]);
});

it("reports when shrinking reaches its candidate limit", async () => {
  const { code, out } = await run("shrink", "known-bad/abd-no-write-back", "--max-runs", "2");
  expect([code, out]).toEqual([2, expect.stringContaining("Shrinking did not finish")]);
});

it.each([
  "workload: { rate: 10/s, target: n4 }",
  "workload: { rate: 10/s, clients: 8 }\nnetwork: { links: [{ from: c7, to: n1, latency: 50ms }] }",
])("keeps the nodes that the scenario names: %j", async (sections) => {
  write(
    "named.yaml",
    `lightcone: 2\ntitle: T\ncluster: { nodes: 4, program: quorum }\n${sections}\nrun: { until: 1s }`,
  );
  for (const seed of ["1", "2"])
    expect(await run("fuzz", "named.yaml", "--max-runs", "1", "--seed", seed)).toMatchObject({ code: 0 });
});

it("is inconclusive if no run finishes", () => {
  // The time limit expires before a real worker thread has started.
  const { code, out } = runAlone(
    "fuzz",
    write("good.yaml", store("")),
    "--time-limit",
    "1us",
    "--workers",
    "1",
  );
  expect([code, out]).toEqual([2, expect.stringContaining("Inconclusive: no run finished.")]);
});
