import { expect, test } from "vitest";
import {
  createSession,
  type FollowQuery,
  type HopInfo,
  type RunInfo,
  type SessionApi,
} from "../../src/session/index.ts";
import { collectBranchData } from "./small-run.ts";

/** A scenario in which the first worker receives the message and crashes before finishing it. */
const queue = `lightcone: 2
title: Twice
services:
  jobs: { program: queue, consumer: workers, visibilityTimeout: 1s }
  workers: { replicas: 2, concurrency: 1, serviceTime: constant(20ms), calls: bank }
  bank: { program: single-node, nodes: 1 }
clients:
  people: { calls: jobs, count: [ann], script: [{ at: 100ms, client: ann, write: [x, 1] }, { at: 200ms, client: ann, write: [x, 2] }] }
network: { latency: 1ms }
faults:
  - { at: 110ms, crash: workers1, for: 100ms }
run: { until: 4s }
`;

const cache = `lightcone: 2
title: A cache
services:
  cache: { program: cache, calls: store }
  store: { program: single-node, nodes: 1 }
clients:
  people: { calls: cache, count: [ann], script: [
    { at: 100ms, client: ann, write: [x, 1] }, { at: 200ms, client: ann, read: x }, { at: 300ms, client: ann, read: x }, { at: 400ms, client: ann, read: y } ] }
network: { latency: 1ms }
run: { until: 1s }
`;

async function opened(text: string): Promise<{ session: SessionApi; info: RunInfo; events: number[] }> {
  const session = createSession(() => performance.now());
  const run = await session.open({ file: "follow.yaml", text });
  if (!run.ok) throw new Error(run.error[0]!.problem);
  const { history } = await collectBranchData(session, run.value);
  return { session, info: run.value, events: history.map(({ event }) => event) };
}

const said = ({ nodes }: RunInfo, hops: readonly HopInfo[]): string[] =>
  hops.map(
    ({ from, to, request, result = "nothing" }) =>
      `${nodes[from]!.name} ${nodes[to]!.name} ${request}: ${result}`,
  );

test("follows an update through a queue to each consumer and to the store", async () => {
  const { session, info, events } = await opened(queue);
  const of: FollowQuery = { key: "x", operationId: 0, event: events[0]! };
  const { hops, untilEvent } = await session.follow(of);
  expect(said(info, hops)).toEqual([
    "ann jobs1 write 1: ok",
    "jobs1 workers1 write 1: nothing",
    "jobs1 workers2 write 1: ok",
    "workers2 bank1 write 1: ok",
  ]);
  expect(hops[2]!.sentUs - hops[1]!.sentUs).toBe(1_000_000);
  // The queue forwards the update as soon as it arrives. Resuming from that partial result returns the remaining hops,
  // including the response to the client.
  const { result: _, ...asked } = hops[0]!;
  const before = { hops: [asked], untilEvent: hops[1]!.event };
  expect(await session.follow({ ...of, before })).toEqual({ hops, untilEvent });
});

test("does not mistake a later update with the same value for a redelivery", async () => {
  const { session, events } = await opened(queue.replace("[x, 2]", "[x, 1]"));
  const { hops } = await session.follow({ key: "x", operationId: 0, event: events[0]! });
  expect(hops).toHaveLength(4);
});

test("lists the client and cache requests for a key up to a given event", async () => {
  const { session, info, events } = await opened(cache);
  const { hops } = await session.follow({ key: "x", event: Infinity });
  const all = [
    "ann cache1 write 1: ok",
    "cache1 store1 write 1: ok",
    "ann cache1 read: = 1",
    "cache1 store1 read: = 1",
    "ann cache1 read: = 1",
  ];
  expect(said(info, hops)).toEqual(all);
  // The fourth history entry completes the first read.
  const before = await session.follow({ key: "x", event: events[3]! });
  expect(said(info, before.hops)).toEqual(all.slice(0, 4));
});
