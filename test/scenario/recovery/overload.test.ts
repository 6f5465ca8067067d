import { expect, it } from "vitest";
import { analyzeRecovery, formatRecovery } from "../../../src/metrics/index.ts";
import { createRun } from "../../../src/scenario/index.ts";
import { recoveryEvidence } from "../../../src/scenario/metrics/recovery/recovery-evidence.ts";
import { open } from "../open.ts";
import { generateCallGraph } from "./graphs.ts";

const PAUSE = "{ at: 10s, pause: api1, for: 1s }";

/** Runs a service with a capacity of 100 requests per second, and clients without a timeout. */
function runOf(rate: number, fault: string, service = ""): ReturnType<typeof createRun> {
  const run = createRun(
    open(`lightcone: 2
title: T
network: { latency: 1ms }
services: { api: { concurrency: 1, serviceTime: 10ms, ${service} } }
clients: { people: { calls: api, rate: ${rate}/s, policy: {} } }
faults: [${fault}]
run: { until: 40s }`),
  );
  run.advance();
  return run;
}

it("reports the backlog first if the system is overloaded with and without the fault", () => {
  // The backlog grows by 200 - 100 requests per second.
  expect(runOf(200, PAUSE).result().summary.detail).toMatch(
    /^the system does not keep up with the load: the backlog of "api" grew by (9\d|10\d)\S* per second after 20 s, to 4,\d{3} at 40 s, and also grows without the fault\. Remove the overload to test recovery\. If the overload is intended, [\w ]*$/,
  );
});

it("does not report queued requests as failed or stopped", () => {
  const { cluster } = runOf(200, PAUSE);
  const { reason } = formatRecovery(
    analyzeRecovery(recoveryEvidence(cluster, new Set(["api", "people"]), undefined, 40e6)!),
  );
  expect(reason).toMatch(/none of the cas requests of "people" from 25.5 s to 40 s has completed/);
  expect(reason).not.toMatch(/no more were sent|failed/);
});

it("does not mistake noise in a constant failure rate for a decline", () => {
  // Half of the requests are rejected. With this seed, the failure rate of the writes is lower toward the end.
  const { title } = runOf(50, "{ at: 10s, load: people, to: 200/s }", "maxInFlight: 10").result().summary;
  expect(title).toBe("No recovery within 30 s");
});

it("marks a recovery as degraded if requests without a timeout never complete", () => {
  const { status, title, detail } = runOf(50, "{ at: 10s, crash: api1, for: 5s }").result().summary;
  expect([status, title]).toEqual(["degraded", "Recovered immediately"]);
  // About 5 s × 50/s requests are lost.
  expect(detail).toMatch(
    /^new requests succeed, but the 2\d\d requests in flight at 15 s had not completed by 40 s and have no client timeout/,
  );
});

it("reports no recovery from a total outage whose small backlog has no trend", () => {
  const { graph } = generateCallGraph("g94");
  const run = createRun(
    open(JSON.stringify({ ...graph, run: { until: "40s" }, metrics: ["goodput from 26s"] })),
  );
  run.advance();
  expect(run.result()).toMatchObject({
    metrics: { "goodput from 26s": 0 },
    recovery: { kind: "not-recovered" },
  });
});
