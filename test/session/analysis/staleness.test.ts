import { expect, test } from "vitest";
import { isStaleRead } from "../../../src/session/index.ts";
import { runToEnd } from "../small-run.ts";

/**
 * Runs a script on Raft with local reads, and returns its operations and whether its only read is stale. Messages to
 * and from `slow` take 200 ms. From 900 ms on, `cutOff` reads from a follower that receives no updates.
 */
async function runScript(...script: string[]) {
  const { info, data } = await runToEnd(`lightcone: 2
title: Stale reads
cluster: { nodes: 3, program: raft, options: { initialLeader: n1, reads: local } }
workload:
  clients: [fast, slow, cutOff]
  overrides: { fast: { target: n1 }, slow: { target: n1 }, cutOff: { target: n3 } }
  policy: { timeout: 1s }
  script: [{ at: 300ms, client: fast, write: [x, 1] }, ${script.join(", ")}]
network: { latency: 1ms, links: [{ between: [slow, n1], latency: 200ms }] }
faults: [{ at: 900ms, partition: [[n1, n2], [n3]] }]
run: { until: 3s }`);
  const operations = data.operations.all.slice(1);
  const read = operations.find(({ f }) => f === "read")!;
  return { operations, value: read.output, isStale: isStaleRead(info, data, read) };
}

test("a read may miss a write that is acknowledged while the read is in flight", async () => {
  const result = await runScript(
    "{ at: 1s, client: slow, read: x }",
    "{ at: 1.3s, client: fast, write: [x, 2] }",
  );
  const [read, write] = result.operations;
  expect(write!.completeUs).toBeLessThan(read!.completeUs);
  expect(result).toMatchObject({ value: 1, isStale: false });
});

test("of two concurrent writes, the one that began first may take effect last", async () => {
  const result = await runScript(
    "{ at: 1s, client: slow, write: [x, 2] }",
    "{ at: 1.1s, client: fast, write: [x, 3] }",
    "{ at: 2s, client: fast, read: x }",
  );
  expect(result).toMatchObject({ value: 2, isStale: false });
});

test("a failed update does not explain an overwritten value", async () => {
  const result = await runScript(
    "{ at: 1s, client: fast, write: [x, 2] }",
    "{ at: 1.5s, client: fast, cas: [x, 7, 1] }",
    "{ at: 2s, client: cutOff, read: x }",
  );
  expect(result.operations.map(({ outcome }) => outcome)).toEqual(["ok", "fail", "ok"]);
  expect(result).toMatchObject({ value: 1, isStale: true });
});
