/** Routing, compared with closed-form results. */
import type { Published } from "./published.ts";
import { openLoopClients, percentageOf, toPublished, type Row } from "./queues.ts";

/**
 * Each of 100 apps upgrades after an exponential time with a median of 30 days, where 10 ms stand for one day. At the
 * sunset, each sends one request.
 */
function sunset(day: number, percent: number, points: number, runs: number): Row {
  const at = `${Math.round(day * 10)}ms`;
  return {
    what: `clients broken by a sunset on day ${day}`,
    source: "exponential adoption",
    services: [
      "s: { program: load-balancer, calls: app }",
      "app: { replicas: 100, serviceTime: 0, calls: gateway, policy: {}, versions: { v2: { startupTime: exponential(432.81ms) } } }",
      "gateway: { program: load-balancer, calls: api }",
      "api: { serviceTime: 0 }",
    ].join(", "),
    clients: openLoopClients(
      "200000/s",
      `count: 1, arrivals: constant, from: ${at}, maxOperations: 100, policy: {}`,
    ),
    faults: [
      "{ at: 0s, deploy: app, version: v2, rolling: { maxSurge: 100%, maxUnavailable: 0 } }",
      `{ at: ${at}, reconfigure: gateway, to: { routes: [{ match: { caller: app.v2 }, to: api }] } }`,
    ].join(", "),
    runs,
    until: `${Math.round(day * 10) + 10}ms`,
    figures: [percentageOf("unrouted-requests", "operations", percent, points)],
  };
}

const CELLS = Array.from("abcdefgh", (letter) => `cell-${letter}`);

const rows: readonly Row[] = [
  sunset(90, 12.5, 0.375, 400),
  sunset(199.3, 1, 0.1, 500),
  {
    // The placement of tenants does not depend on the seed, so there must be many of them.
    what: "tenants affected if one of 8 cells fails",
    source: "1/n",
    services: [
      `s: { program: load-balancer, routes: [{ to: [${CELLS.join(", ")}], hashBy: tenant }] }`,
      ...CELLS.map((name, index) => `${name}: { serviceTime: 0, errorRate: ${index === 0 ? 100 : 0}% }`),
    ].join(", "),
    clients: openLoopClients("1000/s", "count: 1000000, policy: {}"),
    runs: 24,
    until: "6s",
    figures: [percentageOf("operations-fail", "operations", 12.5, 0.375)],
  },
];

export const routes: readonly Published[] = rows.map(toPublished);
