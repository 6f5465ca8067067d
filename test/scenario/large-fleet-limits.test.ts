import { expect, test } from "vitest";
import { createRun, parseScenario } from "../../src/scenario/index.ts";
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

test("rejects load balancers whose backends alone exceed the memory limit", () => {
  const text = textOf("replicas: 200", "replicas: 10000", "until: 1s, limits: { memory: 100MB }");
  expect(parseScenario(text, "fleet.yaml")).toMatchObject({
    error: [
      {
        line: 4,
        problem: expect.stringContaining("2,000,000 backends in total, which takes about 600 MB") as string,
      },
    ],
  });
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
