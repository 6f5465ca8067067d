import { describe, expect, it } from "vitest";
import { toOperations, type Operation } from "../../../src/history/index.ts";
import { valuesOf } from "../../../src/base/index.ts";
import { createRun, parseScenario } from "../../../src/scenario/index.ts";

/**
 * Returns an array whose element k is the fraction of reads that are at least k versions stale. Replication takes 500
 * ms and all other messages are almost instant, so staleness depends only on which replicas take part.
 */
function shares(r: number): number[] {
  const text = `lightcone: 2
title: T
cluster:
  nodes: 3
  program: quorum
  options: { n: 3, r: ${r}, w: 1, placement: first, readRepair: false, timeout: 2s }
network: { latency: 100us..200us, links: [{ within: replicas, latencyByMessage: { Write: 500ms } }] }
workload: { clients: 1, target: random, mix: { read: 9, write: 1 }, thinkTime: 1ms }
run: { until: 40s }
checks: [quorum/*]
`;
  const parsed = parseScenario(text, "f.yaml");
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
  const run = createRun(parsed.value);
  run.advance();
  const counts = versionsBehind(toOperations(valuesOf(run.cluster.history)));
  return [0, 1, 2, 3, 4].map((k) => counts.filter((count) => count >= k).length / counts.length);
}

/**
 * Returns how many versions stale each read is. There is one sequential client, so the nth write is the nth version.
 */
function versionsBehind(operations: readonly Operation[]): number[] {
  const counts: number[] = [];
  const order = new Map<string, number>();
  for (const { f, input, output } of operations) {
    if (f === "write") order.set(JSON.stringify(input), order.size + 1);
    else if (order.size > 50) counts.push(order.size - order.get(JSON.stringify(output))!);
  }
  return counts;
}

describe("k-staleness without write propagation (Bailis et al., VLDB 2012, §3)", () => {
  for (const [r, missed] of [
    [1, 2 / 3],
    [2, 1 / 3],
    [3, 0],
  ] as const) {
    it(`with n = 3, w = 1 and r = ${r}, a read misses the last k writes with probability (C(2, ${r}) / C(3, ${r}))ᵏ`, () => {
      shares(r).forEach((share, k) => expect(share, `k = ${k}`).toBeCloseTo(missed ** k, 1.5));
    });
  }
});
