import { describe, expect, it } from "vitest";
import type { SpannerState } from "../../../src/protocols/spanner/state.ts";
import type { Run } from "../../../src/scenario/index.ts";
import { scriptOf } from "../transaction-scripts.ts";
import { runOf } from "./spanner-run.ts";

/** Counts the transactions, locks and reads that are still pending in the cluster at the end of a run. */
function unfinished(run: Run): Record<string, number> {
  const states = run.cluster.nodes
    .filter(({ isReplica }) => isReplica)
    .map(({ state }) => state as SpannerState);
  const sum = (count: (state: SpannerState) => number): number =>
    states.reduce((total, state) => total + count(state), 0);
  return {
    coordinated: sum(({ coordinated }) => coordinated.size),
    parts: sum(({ shard }) => shard.participations.size),
    locks: sum(({ shard }) => shard.locks.locks.size),
    readers: sum(({ readers }) => readers.size),
    reads: sum(({ shard }) => shard.blocked.length),
  };
}

const nothing = { coordinated: 0, parts: 0, locks: 0, readers: 0, reads: 0 };

describe("two-phase commit over an unreliable network", () => {
  const workload = { clients: 4, rate: "100/s", until: "1s" };

  it("finishes every transaction despite message loss", () => {
    const run = runOf({
      workload,
      more: { network: { latency: "1ms", loss: 0.1, duplicate: 0.05 }, run: { until: "6s" } },
    });
    expect(run.result().operations.ok).toBeGreaterThan(50);
    expect(unfinished(run)).toEqual(nothing);
  });

  it("finishes every transaction even if its coordinator or a shard restarts", () => {
    const faults = [
      { at: "300ms", crash: "n1", for: "200ms" },
      { at: "600ms", crash: "n2", for: "200ms" },
    ];
    const run = runOf({
      workload,
      faults,
      more: { network: { latency: "1ms", loss: 0.05 }, run: { until: "6s" } },
    });
    expect(unfinished(run)).toEqual(nothing);
  });

  it("acknowledges a commit only after it is durable, even if it is retransmitted", () => {
    const script = scriptOf([[100, "c1", ["append", "x", 1], ["append", "y", 1]]]);
    for (let crashMs = 120; crashMs < 220; crashMs += 4) {
      const run = runOf({
        options: { retransmitInterval: "3ms" },
        workload: { script },
        faults: [{ at: `${crashMs}ms`, crash: "n2", for: "100ms" }],
        more: {
          cluster: {
            nodes: 3,
            program: "spanner",
            options: { retransmitInterval: "3ms" },
            disk: { fsyncLatency: "20ms" },
          },
          run: { until: "2s" },
        },
      });
      const [x, y] = run.cluster.nodes.map((node) =>
        (node.state as SpannerState).shard?.versions.entries().next().value?.at(-1),
      );
      expect(y, `n2 crashes at ${crashMs} ms`).toEqual(x);
      expect(unfinished(run)).toEqual(nothing);
    }
  });
});
