import { expect, it } from "vitest";
import type { Context, HeartbeatReply, NodeId } from "../../../src/runtime/index.ts";
import { createRun } from "../../../src/scenario/index.ts";
import { findLeader, onStoreHeartbeat } from "../../../src/services/queue/consumers.ts";
import type { QueueState } from "../../../src/services/queue/state.ts";
import { open } from "../../scenario/open.ts";

// No built-in store both sends leader hints and redirects writes while it leads, so this test calls the handlers directly.
it("discards a leader hint once a heartbeat has confirmed the leader", () => {
  const run = createRun(
    open(`lightcone: 2
title: Failover
services: { q: { program: queue, consumer: w }, w: { program: chain, nodes: 4 } }
clients: { p: { calls: q, rate: 10/s, arrivals: constant, mix: { write: 1 } } }
faults: [{ at: 0s, pause: w }]
run: { until: 1s }`),
  );
  run.advance();
  const { nodes } = run.cluster;
  const state = nodes[0]!.state as QueueState;
  const store = nodes.filter(({ spec }) => spec.group === "w").map(({ id }) => id);
  const ctx = { resolve: () => store, setTimer: () => {} } as unknown as Context;
  const consumer = state.consumers[0]!;
  const leader: NodeId = store.find((id) => id !== consumer.node)!;
  const confirmLeader = (): void =>
    onStoreHeartbeat(state, leader, { value: 0, leaderTerm: 1 } as HeartbeatReply, ctx);

  findLeader(state, 0, leader, ctx);
  confirmLeader();
  // The leader redirects a write without a hint, so the queue tries the next node.
  findLeader(state, 0, undefined, ctx);
  expect(consumer.node).not.toBe(leader);
  confirmLeader();

  // No failover occurred, so the delivery in flight keeps its prefetch slot.
  expect(consumer.node).toBe(leader);
  expect(state.deliveries.items.flatMap((delivery) => delivery?.isOrphaned ?? [])).toEqual([false]);
});
