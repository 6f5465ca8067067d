/** Routing, compared with closed-form results. */
import type { Published } from "./published.ts";
import { openLoopClients, percentageOf, toPublished, type Row } from "./queues.ts";

/** One second stands for one day. Each app upgrades after an exponential time with a median of 30 days. */
function sunset(day: number, percent: number, points: number, runs: number): Row {
  // The window is centered on the day, so the route is removed at its start.
  const window = `from ${day - 1}s to ${day + 1}s`;
  return {
    what: `requests broken by a sunset on day ${day}`,
    source: "exponential adoption",
    services: [
      "s: { replicas: 200, serviceTime: 0, calls: gateway, policy: {}, versions: { v2: { startupTime: exponential(43.281s) } } }",
      "gateway: { program: load-balancer, calls: api }",
      "api: { serviceTime: 0 }",
    ].join(", "),
    clients: openLoopClients("0.0001/s"),
    faults: [
      "{ at: 0s, deploy: s, version: v2, rolling: { maxSurge: 100%, maxUnavailable: 0 } }",
      `{ at: ${day - 1}s, reconfigure: gateway, to: { routes: [{ match: { caller: s.v2 }, to: api }] } }`,
      `{ at: ${day - 1}s, load: people, to: 250/s }`,
    ].join(", "),
    runs,
    until: `${day + 1}s`,
    figures: [percentageOf(`unrouted-requests ${window}`, `requests of gateway ${window}`, percent, points)],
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
    clients: openLoopClients("1000/s", "count: 200000, policy: {}"),
    runs: 20,
    until: "10s",
    figures: [percentageOf("operations-fail", "operations", 12.5, 0.375)],
  },
];

export const routes: readonly Published[] = rows.map(toPublished);
