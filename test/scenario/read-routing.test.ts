import { expect, it } from "vitest";
import { open, resultOf } from "./open.ts";

it("spreads reads with `readTarget: leader-hint` over replicas that have no leader", () => {
  const { metrics } = resultOf(
    open(`lightcone: 2
title: T
services: { s: { serviceTime: 1ms, replicas: 3 } }
clients: { p: { calls: s, rate: 300/s, mix: { read: 1 }, readTarget: leader-hint } }
run: { until: 10s }
metrics: [requests of s1, requests of s2, requests of s3]`),
  );
  // Each count is Poisson with a mean of 1,000 and a standard deviation of 32.
  const share = expect.toSatisfy((count: number) => Math.abs(count - 1000) < 130);
  expect(metrics).toEqual({ "requests of s1": share, "requests of s2": share, "requests of s3": share });
});
