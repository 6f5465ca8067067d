/**
 * OpenAI's outage of December 11, 2024, with assumed sizes and a shorter timeline. A new telemetry agent overloads the
 * Kubernetes API servers. DNS depends on them, and so does the rollback of the agent.
 */
import { expect, it } from "vitest";
import { open, resultOf } from "./open.ts";

/** The agents offer 40 × 1 s / 2 s = 20 slots of load to 4 slots, so a request that is admitted waits for 25 s. */
const OUTAGE = `lightcone: 2
title: A telemetry agent overloads the control plane
services:
  apiserver:
    concurrency: 4
    endpoints: { list: { serviceTime: 1s }, get: { serviceTime: 5ms } }
    queueSize: 100
  telemetry:
    replicas: 40
    flags: { inventory: 0% }
    versions: { v2: { flags: { inventory: 100% } } }
    periodic:
      inventory: { call: apiserver.list, interval: 2s, flag: inventory, policy: { timeout: 1500ms } }
    controlPlane: { call: apiserver.get, policy: { timeout: 1s } }
  dns:
    program: registry
    records: { model: model }
    ttl: 60s
    lease: { call: apiserver.get, ttl: 10s, policy: { timeout: 1s } }
  api: { replicas: 4, concurrency: 50, calls: model, discovery: dns, policy: { timeout: 1s } }
  model: { concurrency: 50, serviceTime: 50ms }
clients:
  users: { calls: api, rate: 10/s, policy: { timeout: 3s } }
faults:
  - { at: 65s, deploy: telemetry, version: v2, recreate: {} }
  - { at: 140s, deploy: telemetry, version: v1, recreate: {} }
`;

/** Operators scale up the API servers, which lets the rollback through. */
const FIX = "  - { at: 200s, reconfigure: apiserver, to: { concurrency: 32 } }\n";

const METRICS = [
  "availability from 80s to 115s",
  "availability from 130s to 200s",
  "availability from 220s",
  "ready-replicas min of telemetry.v2 from 70s to 200s",
  "ready-replicas max of telemetry.v2 from 220s",
];

function replay(scenario: string): unknown[] {
  const { metrics } = resultOf(open(`${scenario}run: { until: 240s }\nmetrics: [${METRICS.join(", ")}]`));
  return METRICS.map((name) => metrics[name]);
}

it("fails once the DNS caches expire, and cannot roll back", () => {
  // The lease has expired by 80 s, but the answers from about 60 s are cached until about 120 s.
  expect(replay(OUTAGE)).toEqual([1, 0, 0, 40, 40]);
});

it("rolls back and recovers once the API servers have more capacity", () => {
  expect(replay(OUTAGE + FIX)).toEqual([1, 0, 1, 40, 0]);
});
