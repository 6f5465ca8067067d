import { expect, test } from "vitest";
import { createSession } from "../../../src/session/index.ts";

test.each([
  ["clients.p.rate", "500/s", 500],
  ["faults[0].for", "2s", 1_000],
])("a metrics-only branch that sets %s records what its own claim needs", async (path, value, count) => {
  const text = `lightcone: 2
title: A claim about a time span
clients: { p: { calls: a, count: 1, rate: 1000/s, arrivals: constant } }
services: { a: { serviceTime: constant(100us) } }
faults: [{ at: 3s, pause: a, for: 1s }]
run: { until: 4s, record: metrics }
claims:
  - { description: Counted., with: { "${path}": ${value} }, expect: "metric(operations-ok from 1s to 2s) == ${count}" }
network: { latency: 100us }`;
  const session = createSession(() => performance.now());
  expect(await session.open({ file: "span.yaml", text })).toMatchObject({ ok: true });
  while (!(await session.advance(50)).done);
  await session.edit({ do: "set", path, value });
  while (!(await session.advance(50)).done);
  expect((await session.evaluate()).claims).toMatchObject([{ verdict: "valid" }]);
});
