import { expect, it } from "vitest";
import { createCliSandbox } from "./command.ts";
import { formatMetric } from "../../src/session/index.ts";

const { run, write } = createCliSandbox();

it.each([
  ["availability", 0.8729, "87.3%"],
  ["availability", 0.999896, "99.989%"],
  ["availability from 5s", 0.29, "29%"],
  ["availability", 0.9999, "99.99%"],
  ["availability", 1, "100%"],
  ["utilization", 0.8729, "87.3%"],
  ["error-rate", 0, "0%"],
  ["error-rate", 0.0000078, "0.00078%"],
  ["latency p99", 11_186.05, "11.2 s"],
  ["latency p99", 101.745, "102 ms"],
  ["latency p99", 0.4321, "0.432 ms"],
  ["goodput", 1_418.33, "1,418 per s"],
  ["requests", 4_258, "4,258"],
])("formats %s of %d as %s", (name, value, text) => {
  expect(formatMetric(name, value)).toBe(text);
});

it("aligns the metrics of a run and explains a missing value", async () => {
  write(
    "stuck.yaml",
    `lightcone: 2
title: Stuck
services: { orders: { concurrency: 1, serviceTime: 1h } }
clients: { users: { calls: orders, rate: 10/s, arrivals: constant, policy: { timeout: 50ms } } }
run: { until: 2s }
metrics: [utilization of orders from 1s, availability, latency p99]`,
  );
  const { out } = await run("run", "stuck.yaml");
  expect(out.split("Metrics\n")[1]!.split("\n")).toEqual([
    "  utilization of orders from 1s  100%",
    "  availability                   0%    covers 95% of 20 requests; 1 in flight",
    "  latency p99                    –     covers 0% of 20 requests; 1 in flight; no request succeeded",
    "",
  ]);
});
