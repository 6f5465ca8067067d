import { expect, test } from "vitest";
import { RunData } from "../../../../src/session/analysis/run-data.ts";
import { estimateThroughputLimit } from "../../../../src/session/analysis/load/bottleneck.ts";
import { RunLoad } from "../../../../src/session/analysis/load/run-load.ts";
import { loadInfo, samplesOf } from "./load-info.ts";

const info = loadInfo([
  { name: "site", kind: "service", calls: ["stock", "reviews"] },
  { name: "stock", kind: "service" },
  { name: "reviews", kind: "service" },
  { name: "people", kind: "clients", calls: ["site"] },
]);

/**
 * Requests per second at each service, which has a concurrency of 10. The site calls `reviews` for only one request in
 * ten.
 */
const ASKED = [100, 100, 10];
/** The time for which a request holds a slot at each service, in seconds. */
const WORK = [0.01, 0.08, 0.05];

/** Returns the cumulative slot time in microseconds. `stock` fails requests immediately for 2 of the 10 seconds. */
function timeInSlots(node: number, seconds: number): number {
  const working = node === 1 ? Math.min(seconds, 4) + Math.max(0, seconds - 6) : seconds;
  return working * ASKED[node]! * WORK[node]! * 1e6;
}

function value(node: number, name: string, row: number): number {
  const seconds = (row + 1) / 10;
  if (name === "concurrency") return 10;
  if (name === "busy-slot-time") return timeInSlots(node, seconds);
  return name === "offered" || name === "served" ? ASKED[node]! * seconds : 0;
}

test("estimates the throughput limit from the bottleneck service, ignoring the effect of a fault", () => {
  const data = new RunData(info);
  data.samples!.append(samplesOf(info, 100, value));
  const load = new RunLoad(info, data);
  load.extend();
  const { service, perSecond } = estimateThroughputLimit(load, "site", 0)!;
  expect(service).toBe("stock");
  expect(perSecond).toBeCloseTo(125);
  // The capacity of `reviews` is 200 calls per second, and each call corresponds to ten requests to the site.
  expect(estimateThroughputLimit(load, "reviews", 0)!.perSecond).toBeCloseTo(200);
  expect(load.service("stock", 60).capacity).toBeGreaterThan(300);
});

test("has no estimate for a run without samples", () => {
  expect(estimateThroughputLimit(new RunLoad(info, new RunData(info)), "site", 0)).toBeUndefined();
});

test("has no estimate behind a cache that was still filling when an outage began", () => {
  const cached = loadInfo([
    { name: "site", kind: "service", calls: ["cache"] },
    { name: "cache", kind: "cache", calls: ["db"] },
    { name: "db", kind: "service" },
    { name: "people", kind: "clients", calls: ["site"] },
  ]);
  /** The site receives 100 requests per second until `outageAt`. The cache's misses fall from 100 to 20 per second. */
  const estimate = (outageAt: number) => {
    const data = new RunData(cached);
    const valueOf = (node: number, name: string, row: number): number => {
      const seconds = (row + 1) / 10;
      const healthy = Math.min(seconds, outageAt);
      const served = node === 2 ? 20 * healthy + 80 * (1 - Math.exp(-healthy)) : 100 * healthy;
      if (name === "concurrency") return 10;
      if (name === "busy-slot-time") return served * (node === 2 ? 0.1 : 0.01) * 1e6;
      return name === "served" ? served : name === "offered" ? (node === 0 ? 100 * seconds : served) : 0;
    };
    data.samples!.append(samplesOf(cached, 300, valueOf));
    const load = new RunLoad(cached, data);
    load.extend();
    return estimateThroughputLimit(load, "site", 0);
  };
  // The database serves 100 requests per second, and receives a fifth of the load.
  expect(estimate(Infinity)).toEqual({ service: "db", perSecond: expect.closeTo(500, 0) as number });
  expect(estimate(3)).toBeUndefined();
});
