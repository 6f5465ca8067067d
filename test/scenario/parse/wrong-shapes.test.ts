import { expect, it } from "vitest";
import { parseScenario, type SettingText } from "../../../src/scenario/index.ts";

const SOURCE = `lightcone: 2
title: T
services: { pay: { serviceTime: 1ms }, q: { program: queue, consumer: pay } }
clients: { u: { calls: q, rate: 10/s } }
run: { until: 5s }`;

const parse = (...setting: SettingText) => parseScenario(SOURCE, "a.yaml", { set: [setting] });

it.each([
  ["clients.u.keys", "{ count: 100, zipf: 1.1 }", 'belongs in "keyDistribution"', undefined],
  ["clients.u.keyDistribution", "{ zipf: 1.1 }", "a key distribution is expected", "zipf(1.1)"],
  ["clients.u.keyDistribution", "{ alpha: 1.1 }", "a key distribution is expected", undefined],
  ["services.pay.serviceTime", "{ uniform: [1ms, 2ms] }", "a distribution is expected", "uniform(1ms, 2ms)"],
  ["services.q.order", "lifo", 'only the "queueDiscipline" of a service', undefined],
  ["services.q.order", "fifp", "unknown order", "fifo"],
  ["faults", "[{ at: 1s, cut: pay1 }]", 'two ends; for a node, use "isolate"', undefined],
  ["faults", "[{ at: 1s, packet-loss: [pay1], probability: 1% }]", "two ends", undefined],
  ["faults", "[{ at: 1s, packet-loss: al, probability: 1% }]", "two ends", "all"],
  ["faults", "[{ at: 1s, partition: pay1 }]", "list the groups", undefined],
  ["metrics", "[goodput of pay]", 'is a system; for a service, see "requests-served of pay"', undefined],
  ["metrics", "[utilization of u]", '"u" is a client group', undefined],
])("explains %s: %s", (path, value, problem, nearest) => {
  const parsed = parse(path, value);
  const errors = parsed.ok ? [] : parsed.error.map((error) => [error.problem, error.nearest]);
  expect(errors).toEqual([[expect.stringContaining(problem), nearest]]);
});
