import { expect, it } from "vitest";
import { retainedLength } from "../../../src/base/index.ts";
import type { SingleNodeState } from "../../../src/protocols/single-node/single-node.ts";
import { createRun, type Run } from "../../../src/scenario/index.ts";
import { evaluate, open } from "../../scenario/open.ts";

function run(disk: string, record: string): Run {
  const scenario = open(`lightcone: 2
title: T
cluster: { program: single-node, nodes: 1, disk: ${disk} }
workload: { clients: 4, rate: 10000/s, mix: { write: 60, cas: 40 }, keys: 20, policy: { preset: failover, timeout: 5ms } }
faults: [{ at: 1.1s, crash: n1, for: 20ms }]
run: { until: 1.3s, record: ${record} }
checks: []
`);
  const done = createRun(scenario);
  done.advance();
  return done;
}

function logOf({ cluster }: Run): SingleNodeState["log"] {
  return (cluster.nodes[0]!.state as SingleNodeState).log;
}

it.each(["{ fsyncLatency: 1ms }", "{ fsyncLatency: 1ms, flushInterval: 700ms }"])(
  "a metrics-only run compacts its log and recovers the same state after a crash: %s",
  (disk) => {
    const full = run(disk, "full");
    const counted = run(disk, "metrics");
    expect(evaluate(counted).fingerprint).toBe(evaluate(full).fingerprint);
    const { entries } = logOf(counted);
    expect(entries.length).toBe(logOf(full).entries.length);
    expect(entries.length).toBeGreaterThan(8_192);
    expect(retainedLength(entries)).toBeLessThan(entries.length - 7_000);
    expect(retainedLength(logOf(full).entries)).toBe(entries.length);
  },
);
