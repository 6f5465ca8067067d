import { expect, it } from "vitest";
import { createRun } from "../../../src/scenario/index.ts";
import { openText } from "../../experiments/model-check/open-text.ts";

// n1 leads epoch 1, crashes, and then leads epoch 4. Only then does n2 reject what n1 sent in epoch 1, so the rejection
// carries epoch 4.
const text = `lightcone: 2
title: t
cluster: { nodes: 3, program: primary-backup, options: { mode: semi-sync } }
faults:
  - { at: 1ms, crash: n1 }
  - { at: 2ms, restart: n1 }
  - { at: 3ms, fire-timer: n1, timer: failover }
  - { at: 4ms, deliver: [n1, n2], type: Takeover }
  - { at: 5ms, deliver: [n2, n1], type: TakeoverReply }
  - { at: 6ms, deliver: [n1, n2], type: Append }
  - { at: 7ms, deliver: [n2, n1], type: AppendReply }
  - { at: 8ms, deliver: [n1, n2], type: Append }
  - { at: 9ms, deliver: [n2, n1], type: AppendReply }
  - { at: 10ms, deliver: [n1, n2], type: Append }
run: { until: 20ms, scheduling: manual }`;

it("does not mistake the rejection of an earlier epoch's entries for a rejection in the current epoch", () => {
  const run = createRun(openText(text), {});
  run.advance({});
  const { checks, skippedFaults } = run.result();
  expect(skippedFaults).toEqual([]);
  expect(checks.filter(({ verdict }) => verdict === "invalid")).toEqual([]);
  // The no-op entry of epoch 4 has reached n2.
  const { log } = run.cluster.nodes[1]!.state as { log: { entries: { length: number } } };
  expect(log.entries.length).toBe(1);
});
