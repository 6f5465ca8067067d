import { expect, test } from "vitest";
import {
  comparedName,
  createSession,
  differingSettings,
  formatRequestCounts,
  type Change,
  type RunInfo,
} from "../../../../src/session/index.ts";

const SHOP = `lightcone: 2
title: Shop
services: { shop: { maxInFlight: 500 } }
clients: { people: { calls: shop, rate: 10/s, policy: { timeout: 1s } } }
run: { until: 1s }`;

const BREAKER: Change = {
  do: "variant",
  name: "Circuit breaker",
  set: [["clients.people.policy.circuitBreaker", "{ consecutiveFailures: 5 }"]],
};
const LIMIT: Change = { do: "set", path: "services.shop.maxInFlight", value: "501" };
const LONGER: Change = { do: "text", text: SHOP.replace("until: 1s", "until: 2s") };

/** Returns the run after each change. */
async function runsAfter(...changes: Change[]): Promise<RunInfo[]> {
  const session = createSession(() => 0);
  await session.open({ file: "shop.yaml", text: SHOP });
  const runs: RunInfo[] = [];
  for (const change of changes) {
    const edited = await session.edit(change);
    if (!edited.ok) throw new Error(edited.error[0]!.problem);
    runs.push(edited.value);
  }
  return runs;
}

test("names every difference between two variants", async () => {
  const [baseline, , variant] = await runsAfter(LONGER, BREAKER, LIMIT);
  expect(comparedName(variant!, baseline!)).toBe("Circuit breaker + shop.maxInFlight = 501");
  expect(comparedName(baseline!, variant!)).toBe("Baseline");
  expect(differingSettings(variant!, { ...baseline!, seed: "2" })).toEqual([
    { label: "shop › maxInFlight", a: "501", b: "500" },
    { label: "people › policy › circuitBreaker", a: "consecutive failures 5", b: "not set" },
    { label: "run › seed", a: "1", b: "2" },
  ]);
});

test("does not name a change that a later one reverts", async () => {
  const runs = await runsAfter(LONGER, LIMIT, BREAKER, { ...LIMIT, value: "500" });
  expect(comparedName(runs.at(-1)!, runs[0]!)).toBe("Variant");
});

test("credits no single change if the text was edited too", async () => {
  const [baseline, , variant] = await runsAfter(BREAKER, LONGER, LIMIT);
  expect(comparedName(variant!, baseline!)).toBe("Variant");
});

test("does not take a new component's earlier settings from an old one of the same name", async () => {
  const renamed = SHOP.replaceAll("shop", "booking");
  const added = renamed.replace("500 }", "500, calls: shop }, shop: { maxInFlight: 7 }");
  const runs = await runsAfter(LIMIT, { do: "text", text: renamed }, { do: "text", text: added }, LIMIT);
  expect(runs.map((run) => run.restructuredText)).toEqual([undefined, renamed, added, added]);
});

test("counts a compare-and-set that found another value as a successful request", async () => {
  const session = createSession(() => 0);
  const text = `lightcone: 2
title: Mismatch
cluster: { nodes: 1, program: single-node }
workload: { clients: 1, script: [{ at: 100ms, client: c1, cas: [x, 1, 2] }] }
run: { until: 1s }`;
  await session.open({ file: "cas.yaml", text });
  while (!(await session.advance(50)).done);
  const report = await session.evaluate();
  expect(report.operations.fail).toBe(1);
  expect(formatRequestCounts(report).map(({ value }) => value)).toEqual(["1", "1", "0", "0", "0"]);
});

test.each([
  ["shop.maxInFlight: 7", SHOP.replace("500", "7")],
  ["added db", SHOP.replace("500 }", "500, calls: db }, db: {}")],
  ["added api; removed shop", SHOP.replaceAll("shop", "api")],
  ["edited shop, people", SHOP.replace("500", "7").replace("10/s", "5/s")],
  ["added question", `${SHOP}\npredict: { question: Why?, choices: [a, b], answer: 2 }`],
  ["edited comments or formatting", `${SHOP} # note`],
])("names a text edit after its difference from the parent: %s", async (name, text) => {
  const runs = await runsAfter(LONGER, { do: "text", text: SHOP.replace("500", "9") }, { do: "text", text });
  expect(runs.at(-1)!.branches.map((branch) => branch.name)).toEqual(["main", name]);
});

test("saves both runs when a changed seed is compared with another seed and the sides are swapped", async () => {
  const session = createSession(() => 0);
  await session.open({ file: "shop.yaml", text: SHOP });
  for (const seed of ["7", "8"]) await session.edit({ do: "seed", seed });
  for (const branch of [1, 2]) await session.show(branch);
  expect((await session.save()).branches.map(({ name }) => name)).toEqual(["seed 7", "seed 8"]);
});
