import { expect, it } from "vitest";
import { open, resultOf } from "../../scenario/open.ts";

function run(service: string, clients: string, rest = "") {
  return resultOf(
    open(`lightcone: 2
title: Queue size
services:
  api: { concurrency: 2, ${service} }
  ${service.includes("db") ? "db: { concurrency: 100, serviceTime: 1s }" : ""}
clients: { users: { calls: api, policy: { timeout: 10s }, ${clients} } }
metrics: [requests-rejected of api, queue-length max of api]
checks: []
run: { until: 20s }
${rest}
`),
  );
}

it.each([0, 1, 5])(
  "queueSize %i admits the same requests as maxInFlight = concurrency + queueSize",
  (size) => {
    const bySize = run(`serviceTime: exponential(10ms), queueSize: ${size}`, "rate: 300/s");
    const byTotal = run(`serviceTime: exponential(10ms), maxInFlight: ${2 + size}`, "rate: 300/s");
    expect(bySize.fingerprint).toBe(byTotal.fingerprint);
    expect(bySize.metrics["requests-rejected of api"]).toBeGreaterThan(1_000);
    expect(bySize.metrics["queue-length max of api"]).toBe(size);
  },
);

it("does not count requests that have released their slot to wait for a call", () => {
  // Each request holds a slot for 1 ms of every 100 ms, while ten requests wait for `db`.
  const service = "serviceTime: 1ms, blocking: false, calls: db, policy: { timeout: 5s }";
  const clients = "rate: 10/s, arrivals: constant";
  expect(run(`${service}, queueSize: 1`, clients).metrics["requests-rejected of api"]).toBe(0);
  expect(run(`${service}, maxInFlight: 3`, clients).metrics["requests-rejected of api"]).toBeGreaterThan(100);
});

it("applies a reconfigured queueSize like the equivalent maxInFlight", () => {
  const reconfigure = (to: string) =>
    run(
      "serviceTime: exponential(10ms)",
      "rate: 300/s",
      `faults: [{ at: 0s, reconfigure: api, to: { ${to} } }]`,
    );
  const { metrics } = reconfigure("queueSize: 5");
  expect(metrics["queue-length max of api"]).toBe(5);
  expect(metrics).toEqual(reconfigure("maxInFlight: 7").metrics);
});
