import { describe, expect, it } from "vitest";
import { valuesOf } from "../../src/base/index.ts";
import { createRun } from "../../src/scenario/index.ts";
import { open } from "../scenario/open.ts";

/** Runs two clients that update one key concurrently, and returns the outcome of each request. */
function requestsOf(policy: string): readonly string[] {
  const run = createRun(
    open(`lightcone: 2
title: T
cluster: { nodes: 1, program: single-node }
network: { latency: 1ms }
workload: { clients: 2, thinkTime: 0s, maxOperations: 1, mix: { update: 1 }, ${policy} }
run: { until: 2s }
checks: [linearizable]
metrics: [completion-time]
`),
  );
  run.advance();
  expect(run.result().verdict).toBe("valid");
  return valuesOf(run.cluster.history).flatMap(({ type, f, timeUs, process }) =>
    type === "invoke" ? [] : [`${timeUs / 1000}ms ${process} ${f} ${type}`],
  );
}

const FIRST = ["2ms 0 read ok", "2ms 1 read ok", "4ms 0 cas ok", "4ms 1 cas fail"];

describe("an update", () => {
  it("is retried after a conflict, following the policy's backoff", () => {
    expect(requestsOf("policy: { retry: { initialBackoff: 10ms, jitter: 100% } }")).toEqual([
      ...FIRST,
      "16ms 1 read ok",
      "18ms 1 cas ok",
    ]);
  });

  it("is abandoned after a conflict without retries", () => {
    expect(requestsOf("policy: {}")).toEqual(FIRST);
    expect(requestsOf("policy: { preset: failover, retry: { maxAttempts: 1 } }")).toEqual(FIRST);
  });

  it("uses the client's backoff if there is no policy", () => {
    expect(requestsOf("policy: { preset: failover, retry: { initialBackoff: 10ms } }")).toHaveLength(6);
  });
});
