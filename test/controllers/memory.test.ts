import { expect, it } from "vitest";
import { formatInputError } from "../../src/base/index.ts";
import { parseScenario } from "../../src/scenario/index.ts";
import { simulate, textOf } from "./scenario.ts";

/** The memory limit allows exactly 10 requests in flight. */
const MEMORY = "memory: { limit: 30MiB, base: 10MiB, perRequest: 2MiB }";
const OVERLOAD = { users: "calls: shop, rate: 100/s", until: "60s", metrics: ["restarts"] };

it("kills a replica at the first request above the limit, and restarts it with backoff", () => {
  const { metrics, notes } = simulate({ ...OVERLOAD, shop: `serviceTime: 10s, ${MEMORY}` });
  expect(metrics).toEqual([4]);
  expect(notes("decision").map(({ at, text }) => [Math.floor(at), text])).toEqual([
    [0, "restarts shop1: OOM-killed with 11 requests in flight"],
    [0, "restarts shop1 in 10s: OOM-killed with 11 requests in flight"],
    [10, "restarts shop1 in 20s: OOM-killed with 11 requests in flight"],
    [30, "restarts shop1 in 40s: OOM-killed with 11 requests in flight"],
  ]);
});

it("does not kill a replica whose `maxInFlight` keeps it within the limit", () => {
  const { metrics } = simulate({ ...OVERLOAD, shop: `serviceTime: 10s, maxInFlight: 10, ${MEMORY}` });
  expect(metrics).toEqual([0]);
});

it("applies a version's own limit", () => {
  const { metrics } = simulate({
    ...OVERLOAD,
    shop: `concurrency: 100, serviceTime: 2s, versions: { v2: { ${MEMORY} } }`,
    users: "calls: shop, rate: 20/s",
    faults: "{ at: 3s, deploy: shop, version: v2 }",
    until: "10s",
    metrics: ["restarts of shop.v1", "restarts of shop.v2"],
  });
  expect(metrics).toEqual([0, 2]);
});

it("restarts a node that has a limit of its own", () => {
  const shop = `serviceTime: 10s, nodeOptions: { shop1: { ${MEMORY} } }`;
  expect(simulate({ ...OVERLOAD, shop }).metrics[0]).toBe(4);
});

it("kills a replica when it reads the requests that arrived during a pause", () => {
  const { notes } = simulate({
    ...OVERLOAD,
    shop: `serviceTime: 1ms, ${MEMORY}`,
    faults: "{ at: 5s, pause: shop1, for: 1s }",
    until: "10s",
  });
  expect(notes("decision").map(({ at }) => at)).toEqual([6]);
});

it("restarts a replica that was killed while its controller was down", () => {
  const { notes } = simulate({
    ...OVERLOAD,
    shop: `serviceTime: 10s, ${MEMORY}`,
    faults: "{ at: 1ms, crash: shop-controller, for: 4999ms }",
  });
  expect(notes("decision")[0]).toMatchObject({ at: 5, text: expect.stringContaining("OOM-killed") });
});

it.each([
  [
    textOf({ shop: "memory: { limit: 1MiB, base: 2MiB, perRequest: 1B }", until: "1s" }),
    "`base` must be at most `limit`",
  ],
  [
    `lightcone: 2\ntitle: T\ncluster: { program: service, nodes: 1, options: { ${MEMORY} } }`,
    "must be under `services`",
  ],
])("rejects an invalid memory limit (%#)", (text, expected) => {
  const parsed = parseScenario(text, "shop.yaml");
  const errors = parsed.ok ? [] : parsed.error.map((error) => formatInputError(error));
  expect(errors.find((error) => error.includes(expected))).toMatch(/^shop\.yaml:3:\d+/);
});
