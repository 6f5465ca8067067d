import { expect, test } from "vitest";
import { createRun, parseScenario } from "../../src/scenario/index.ts";
import {
  createSession,
  exportFactsOf,
  exportParts,
  formatClientOperation,
  RunData,
  sumResources,
} from "../../src/session/index.ts";
import { applyValidEdit, finish } from "./small-run.ts";

/** Two requests compete for one connection. Messages take no time, so all durations follow from the service times. */
const scenarioWith = (checks: string): string => `lightcone: 2
title: Steps
services:
  shop:
    concurrency: 4
    pools: { db: 1 }
    locks: { cart: { perKey: true } }
    endpoints:
      page: [{ lock: cart, pool: db, call: catalog.item }, { call: reviews, optional: true }]
  catalog: { endpoints: { item: { serviceTime: 10ms } } }
  reviews: { serviceTime: 2ms, errorRate: 100% }
clients:
  people: { calls: shop, count: 2, script: [
    { at: 100ms, client: people1, call: page, key: x },
    { at: 104ms, client: people2, call: page, key: y } ] }
network: { latency: 0 }
run: { until: 1s }
checks: [${checks}]
`;

async function open(text: string) {
  const session = createSession(() => 0, { interval: 3 });
  const opened = await session.open({ file: "lessons/steps.yaml", text });
  if (!opened.ok) throw new Error(opened.error[0]!.problem);
  const data = new RunData(opened.value);
  const progress = await session.advance(5);
  data.append(progress);
  return { session, operations: data.operations.all, events: progress.events };
}

test.each([
  ["recorded spans", "no-deadlock"],
  ["a replay that starts while another request is in flight", ""],
])("finds the steps of a request from %s", async (_, checks) => {
  const { session, operations } = await open(scenarioWith(checks));
  expect(formatClientOperation(operations[1]!, "ok")).toBe("page");
  const { steps } = await session.steps(operations[1]!);
  expect(
    steps.map(({ depth, text, startUs, endUs, error = "ok" }) => [
      depth,
      text,
      (endUs - startUs) / 1000,
      error,
    ]),
  ).toEqual([
    [0, "call shop.page", 18, "ok"],
    [1, "hold lock cart/y", 16, "ok"],
    [2, "wait for pool db", 6, "ok"],
    [2, "hold pool db", 10, "ok"],
    [3, "call catalog.item", 10, "ok"],
    [4, "work", 10, "ok"],
    [1, "call reviews", 2, "internal"],
    [2, "work", 2, "internal"],
    [1, "fall back after internal", 0, "ok"],
  ]);
});

test("reports pools and locks at the playhead, and the totals and traces of a batch run at the end", async () => {
  const text = scenarioWith("");
  const { session, operations, events } = await open(text);
  const waiting = await session.frame({ event: operations[1]!.invokeEvent + 1 });
  expect(sumResources(waiting.nodes.flatMap(({ resources = [] }) => resources))).toEqual([
    { name: "pool db", held: 1, size: 1, waiting: 1 },
    { name: "lock cart", held: 2, waiting: 0 },
  ]);
  const scenario = parseScenario(text, "steps.yaml");
  if (!scenario.ok) throw new Error(scenario.error[0]!.problem);
  const run = createRun(scenario.value, { recordsCalls: true, trace: "full" });
  run.advance();
  const { endpoints, edges } = run.result();
  expect(endpoints![0]).toMatchObject({ endpoint: "page", requests: 2, degraded: 2 });
  expect(await session.frame({ event: events - 1 })).toMatchObject({ endpoints, edges });
  // The first resource holds the data for reopening the run, which differs.
  const withoutHeader = (otlp: string): string[] => otlp.split("\n").slice(2);
  expect(withoutHeader(await (await session.exportRun("otlp")).content.text())).toEqual(
    withoutHeader([...exportParts("otlp", exportFactsOf(run, "done"))].join("")),
  );
});

test("runs again from the start when an edit adds a metric of endpoints with a time span", async () => {
  const text = scenarioWith("");
  const { session } = await open(text);
  await applyValidEdit(session, { do: "text", text: `${text}metrics: [server-requests of shop from 115ms]` });
  await finish(session);
  expect((await session.evaluate()).metrics.map(([, value]) => value)).toEqual([1]);
});
