import { expect, it } from "vitest";
import { createSession } from "../../../src/session/index.ts";

it("finds the timeout that one run retries and the other fails, although the next events are the same", async () => {
  const text = `lightcone: 2
title: A paused server
cluster: { nodes: 1, program: single-node }
workload: { clients: 1, policy: { preset: failover, timeout: 300ms, deadline: 2s, retry: { maxAttempts: 1 } }, script: [{ at: 1s, client: c1, read: x }] }
faults: [{ at: 500ms, pause: n1, for: 2s }]
run: { until: 4s }
`;
  const session = createSession(() => performance.now());
  await session.open({ file: "paused.yaml", text });
  const edited = await session.edit({
    do: "set",
    path: "workload.policy.retry.maxAttempts",
    value: "unlimited",
  });
  if (!edited.ok) throw new Error(JSON.stringify(edited.error));
  for (const branch of [0, edited.value.branch]) while (!(await session.advance(50, branch)).done);
  expect(await session.divergence(0, edited.value.branch)).toMatchObject({
    timeUs: 1_300_000,
    a: expect.stringContaining("the history records fail read x"),
    b: expect.stringContaining("nothing is added to the history"),
  });
});
