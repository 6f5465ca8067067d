import { expect, it } from "vitest";
import { parseScenario } from "../../src/scenario/index.ts";

const SOURCE = `lightcone: 1
title: T
services: { shop: { work: 1ms } }
clients: { p: { calls: shop, rate: 1/s } }
faults: [{ at: 1ms, crash: shop }]
run: { until: 1s }
`;

it.each([
  ["services.shop.concurrency", "services.shop.slots"],
  ["services.shop.slot", "services.shop.slots"],
  ["servces.shp.threads", "services.shop.slots"],
  ["services.shop.retries", "services.shop.policy.retry.attempts"],
  ["services.shop.breaker", "services.shop.policy.breaker"],
  ["clients.p.policy.retry.maxAttempts", "clients.p.policy.retry.attempts"],
  ["clients.p.rps", "clients.p.rate"],
  ["faults[0].crsh", "faults[0].crash"],
  ["services.shop.banana", undefined],
  ["services.warehouse.slots", undefined],
])("suggests for the path %s: %s", (path, nearest) => {
  for (const parsed of [
    parseScenario(SOURCE, "t.yaml", { set: [[path, "4"]] }),
    parseScenario(`${SOURCE}params: { x: { path: "${path}" } }`, "t.yaml"),
  ])
    expect(parsed.ok ? [] : parsed.error.map((error) => error.nearest)).toEqual([nearest]);
});

it.each([[{ lightcone: 1 }], [[]], [null], [undefined], [7]])("explains that %j is not text", (source) => {
  expect(parseScenario(source as unknown as string, "t.yaml")).toMatchObject({
    error: [{ problem: expect.stringContaining("expected YAML or JSON text") }],
  });
});
