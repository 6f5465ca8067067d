import { expect, test } from "vitest";
import { createRun } from "../../src/scenario/index.ts";
import { open } from "./open.ts";

const textOf = (balancers: string, api: string, run: string): string => `lightcone: 2
title: A fleet
services:
  proxy: { program: load-balancer, calls: api, ${balancers} }
  api: { ${api} }
clients: { users: { calls: proxy, rate: 50/s, mix: { read: 1 }, policy: { timeout: 20s } } }
run: { record: metrics, ${run} }
`;

test("the health checks of a large fleet do not exceed the limit on pending events", () => {
  const text = textOf("replicas: 120, healthCheck: { interval: 100ms }", "replicas: 500", "until: 101ms");
  expect(createRun(open(text), { record: "least", trace: "off" }).advance()).toBe("done");
});

test("the diagnosis does not count requests in flight in a control run as failures", () => {
  const run = createRun(
    open(textOf("algorithm: random", "replicas: 100, serviceTime: 10s, queueSize: 0", "until: 2s")),
    { analyzesRecovery: true },
  );
  run.advance();
  const { diagnosis } = run.result({ diagnoses: true });
  expect(diagnosis?.headline).toContain("api");
  expect(JSON.stringify(diagnosis)).not.toContain("fail even with unlimited capacity");
});
