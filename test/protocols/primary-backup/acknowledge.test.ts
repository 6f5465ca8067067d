import { expect, it } from "vitest";
import { createRun } from "../../../src/scenario/index.ts";
import { acknowledge } from "../../../src/protocols/primary-backup/replication.ts";
import type { PrimaryBackupState } from "../../../src/protocols/primary-backup/state.ts";
import { open } from "../../scenario/open.ts";

const text = `lightcone: 2
title: t
cluster: { nodes: 3, program: primary-backup, options: { mode: semi-sync } }
workload: { clients: 1, script: [{ at: 10ms, client: c1, write: [x, 1] }] }
run: { until: 1s }`;

it("does not acknowledge entries from an earlier epoch by counting replicas (Raft, Figure 8)", () => {
  const { cluster } = createRun(open(text), {});
  cluster.run(Infinity);
  const state = cluster.nodes[0]!.state as PrimaryBackupState;
  const { epoch, acknowledged } = state;
  expect(acknowledged).toBeGreaterThan(0);
  const acknowledgedIn = (later: number): number => {
    Object.assign(state, { acknowledged: 0, epoch: later });
    acknowledge(state, cluster.contexts[0]!);
    return state.acknowledged;
  };
  expect([acknowledgedIn(epoch + 3), acknowledgedIn(epoch)]).toEqual([0, acknowledged]);
});
