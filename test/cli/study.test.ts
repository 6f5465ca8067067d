import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { createCliSandbox } from "./command.ts";

const { path, run, write } = createCliSandbox();

const text = `lightcone: 2
title: A small shop
prices: { replicaHour: 1 }
services:
  shop: { concurrency: 100, serviceTime: constant(20ms) }
clients:
  people: { calls: shop, rate: 20/s, policy: {} }
network: { latency: 0 }
run: { until: 5s }
study:
  seeds: 3
  candidates:
    small: {}
    large: { services.shop.replicas: 2, services.shop.serviceTime: constant(10ms) }
  require: metric(latency mean) < 15ms
`;

it.each([
  ["some candidate meets the requirements", text, [], 0, /Only "large" meets every requirement/],
  ["the decision misses one", `${text}  decision: small\n`, [], 1, /"small" misses latency mean < 15ms/],
  ["the selected candidate misses one", text, ["--candidate", "small"], 1, /"small" misses/],
  ["a change breaks every candidate", text, ["--set", "network.latency=5ms"], 1, /No candidate meets/],
  ["the runs stop early", text, ["--set", "run.limits.events=50"], 2, /do not decide/],
  ["a candidate is unknown", text, ["--candidate", "smal"], 3, /did you mean "small"/],
  [
    "the selected candidate overrides a --set",
    text,
    ["--candidate", "large", "--set", "services.shop.replicas=5"],
    3,
    /no effect/,
  ],
  ["there is no study", text.replace(/study:.*/s, ""), [], 3, /has no `study`/],
])("has an exit code for CI if %s", async (_, scenario, flags, expected, message) => {
  const { code, out, err } = await run("study", write("shop.yaml", scenario), ...flags);
  expect(out + err).toMatch(message);
  expect(code).toBe(expected);
});

it("validates every candidate", async () => {
  const { code, err } = await run(
    "validate",
    write("shop.yaml", text.replace("replicas: 2", "replicas: -2")),
  );
  expect([code, err]).toEqual([3, expect.stringMatching(/shop.yaml:14:14: .*"large"/)]);
});

it("prints JSON that rerun reproduces", async () => {
  const { out } = await run("study", write("shop.yaml", text), "--json", "--candidate", "large");
  expect(JSON.parse(out)).toMatchObject({
    candidates: [{ scenarios: [{ criteria: [{ values: [10, 10, 10] }, {}] }] }],
  });
  expect((await run("rerun", write("result.json", out))).code).toBe(0);
  expect(
    (await run("rerun", write("result.json", out.replace(/(?<="digest": ?")\w+/, "0".repeat(64))))).code,
  ).toBe(1);
});

async function report(format: string, scenario: string): Promise<string> {
  const file = write(`${format}-${scenario.length}.yaml`, scenario);
  const out = file.replace(/yaml$/, "md");
  expect((await run("report", file, "--format", format, "--out", out)).code).toBe(0);
  return readFileSync(join(path(), out), "utf8")
    .replaceAll(/\[([^\]]*)\]\[run-\d+\]/g, "<$1>")
    .replaceAll("\\", "");
}

it("writes a decision record with the sections of MADR, and leaves the decision to a person", async () => {
  const open = await report("adr", text);
  expect(open.match(/^## .*/gm)).toEqual([
    "## Context and Problem Statement",
    "## Decision Drivers",
    "## Considered Options",
    "## Decision Outcome",
    "## Pros and Cons of the Options",
    "## More Information",
  ]);
  expect(open).toContain("Chosen option: **TODO:**");
  const decided = await report("adr", `${text}  decision: large\n`);
  expect(decided).toContain('Chosen option: "large", because **TODO:**');
  const consequences = /### Consequences(.*)### Confirmation/s.exec(decided)![1];
  expect(consequences).toContain("Good, because it has the best latency mean: <10 ms>.");
  expect(consequences).toContain(
    'Bad, because cost is <1,460.00>, which is 730.00 more than "small" (that option misses a requirement).',
  );
});

it("rejects a seed, which a study does not use", async () => {
  expect((await run("report", write("shop.yaml", text), "--format", "adr", "--seeds", "0")).code).toBe(3);
  expect((await run("report", write("shop.yaml", text), "--format", "adr", "--seed", "7")).code).toBe(3);
});

it("writes the matrix, a figure and the trade-off point", async () => {
  const markdown = await report("tradeoffs", text);
  expect(markdown).toContain(
    "| small | <20 ms>; **missed** | <730.00> |\n| large | <10 ms>; met | <1,460.00> |",
  );
  expect(markdown).toMatch(/!\[Meets every requirement: large\. Misses a requirement: small\.\]\(.*\.svg\)/);
  expect(markdown).toMatch(
    /### Trade-off points.*Improves latency mean: 20 ms → 10 ms.*Worsens cost: 730.00 → 1,460.00/s,
  );
});
