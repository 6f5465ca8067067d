import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { valuesOf } from "../../../src/base/index.ts";
import type { Value } from "../../../src/runtime/index.ts";
import type { Run } from "../../../src/scenario/index.ts";
import { measureAt } from "../../../src/scenario/metrics/sampled-metrics.ts";
import { countUnsettled } from "../../../src/services/stream/consumer-group.ts";
import type { StreamState } from "../../../src/services/stream/state.ts";
import { runOf, WITH_CONNECTIONS } from "../harness.ts";
import { scaledRuns } from "../../thorough.ts";

/** Crashes, pauses and isolations of the consumers and the stream, starting in the first 6 s. */
const faults = fc.array(
  fc.record({
    at: fc.integer({ min: 1_000, max: 6_000 }),
    what: fc.constantFrom("crash", "pause", "isolate"),
    node: fc.constantFrom("workers1", "workers2", "workers3", "orders1"),
    for: fc.integer({ min: 50, max: 3_000 }),
  }),
  { maxLength: 8 },
);

const settings = fc.record({
  assignor: fc.constantFrom("range", "round-robin", "sticky"),
  rebalance: fc.constantFrom("eager", "cooperative"),
  maxPollInterval: fc.constantFrom("60ms", "400ms", "2s"),
  maxPollRecords: fc.constantFrom("1", "4"),
});

const after = fc.constantFrom("0", "300ms", "2s").map((interval) => `after, commitInterval: ${interval}`);

type Written = Readonly<Record<string, string>>;

/** Runs the stream and returns the writes that its consumers applied to the store, in order. */
function effectsOf(
  commit: string,
  options: Written,
  plan: readonly { at: number; what: string; node: string; for: number }[],
  hasConnections: boolean,
  replayAtMs?: number,
): { readonly effects: readonly (readonly [string, Value])[]; readonly run: Run } {
  const written = Object.entries({ commit, ...options }).map(([name, value]) => `, ${name}: ${value}`);
  const lines = plan.map(
    ({ at, what, node, for: ms }) => `  - { at: ${at}ms, ${what}: ${node}, for: ${ms}ms }`,
  );
  if (replayAtMs !== undefined) lines.push(`  - { at: ${replayAtMs}ms, admin: orders, command: replay }`);
  const run = runOf(
    `orders: { program: stream, partitions: 5, durable: ${replayAtMs !== undefined}, consumerGroups: { billing: { consumer: workers, sessionTimeout: 1s, rebalanceDuration: 100ms${written.join("")} } } }
workers: { replicas: 3, serviceTime: exponential(10ms), calls: bank }
bank: { nodes: 1, program: single-node }`,
    "people: { calls: orders, count: 3, rate: [[0s, 60/s], [7s, 60/s], [7s, 0/s]], keys: 12, mix: { write: 100 } }",
    [...(hasConnections ? [WITH_CONNECTIONS] : []), ...(lines.length > 0 ? ["faults:", ...lines] : [])].join(
      "\n",
    ),
    "20s",
  );
  const bank = run.cluster.nodes.find(({ name }) => name === "bank1")!;
  // A retried call appears twice in the store's log but is applied once.
  const calls = new Map(
    bank.program.store!.log!(bank.state)!.map((command) => [`${command!.session} ${command!.id}`, command!]),
  );
  const effects = Array.from(calls.values(), ({ key, value }) => [key, value] as const);
  return { effects, run };
}

describe("under random faults of the consumers and the stream", () => {
  it("loses no message with commit: after, and preserves the order of first effects per key", async () => {
    await fc.assert(
      fc.property(faults, settings, after, fc.boolean(), (plan, options, commit, hasConnections) => {
        const { effects, run } = effectsOf(commit, options, plan, hasConnections);
        const { logs } = run.cluster.nodes[0]!.state as StreamState;
        const messages = logs.flatMap((log) => valuesOf(log.messages));
        const stored = new Set(messages.map(({ value }) => value));
        const acknowledged = valuesOf(run.cluster.history).filter(({ type }) => type === "ok");
        expect(acknowledged.filter(({ value }) => !stored.has(value))).toEqual([]);

        const { program, state } = run.cluster.nodes[0]!;
        const owed = new Set(
          program.forwarding!.pendingWrites!(state, run.cluster.nowUs).map(({ value }) => value),
        );
        const processed = new Set(effects.map(([, value]) => value));
        expect(messages.filter(({ value }) => !processed.has(value) && !owed.has(value))).toEqual([]);

        // With several messages in flight, a failed one is redelivered after the others.
        if (options.maxPollRecords !== "1") return;
        for (const wanted of new Set(messages.map(({ key }) => key))) {
          const first = new Set(effects.filter(([key]) => key === wanted).map(([, value]) => value));
          const sent = messages.filter(({ key, value }) => key === wanted && first.has(value));
          expect(Array.from(first)).toEqual(sent.map(({ value }) => value));
        }
      }),
      { numRuns: scaledRuns(10) },
    );
  });

  it.each(["before", "after"])("conserves messages with `commit: %s` and a replay", async (commit) => {
    const replayAt = fc.integer({ min: 1_000, max: 8_000 });
    await fc.assert(
      fc.property(faults, settings, fc.boolean(), replayAt, (plan, options, hasConnections, at) => {
        const { effects, run } = effectsOf(commit, options, plan, hasConnections, at);
        const node = run.cluster.nodes[0]!;
        const measure = (name: string): number => measureAt(node, name, run.cluster.nowUs);
        const { logs, groups } = node.state as StreamState;
        const messages = logs.reduce((sum, log) => sum + log.messages.length, 0);
        const open = logs.reduce(
          (sum, log, partition) => sum + countUnsettled(groups[0]!, partition, 0, log.messages.length),
          0,
        );
        expect(measure("finished") + measure("lost") + measure("unconfirmed") + open).toBe(messages);
        expect(measure("finished")).toBeLessThanOrEqual(new Set(effects.map(([, value]) => value)).size);
      }),
      { numRuns: scaledRuns(10) },
    );
  });

  it("duplicates no message with commit: before", async () => {
    await fc.assert(
      fc.property(faults, settings, fc.boolean(), (plan, options, hasConnections) => {
        const { effects } = effectsOf("before", options, plan, hasConnections);
        const values = effects.map(([, value]) => value);
        expect(values.length).toBeGreaterThan(100);
        expect(new Set(values).size).toBe(values.length);
      }),
      { numRuns: scaledRuns(10) },
    );
  });
});
