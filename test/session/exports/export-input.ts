import { pendingMessages } from "../../../src/runtime/index.ts";
import { createRun, ENGINE, parseScenario } from "../../../src/scenario/index.ts";
import { exportParts, type ExportInput, type ExportFormat } from "../../../src/session/exports/index.ts";
import { faultSpansOf } from "../../../src/session/index.ts";

/** A 4 s scenario with packet loss, a crash and a partition. */
export const smallScenario = `lightcone: 2
title: A small cluster
concept: consensus
cluster: { nodes: 3, program: raft }
network: { latency: "lognormal(2ms, 0.3)", loss: 0.02 }
workload: { clients: 2, rate: 40/s, keys: 2 }
faults:
  - { at: 1s, crash: n1, for: 300ms }
  - { at: 2s, partition: [[n1], [n2, n3]], for: 400ms }
run: { until: 4s }
checks: [linearizable]
`;

/** Runs a scenario to completion and returns the input for an export. */
export function createExportInput(seed = "7", document = smallScenario): ExportInput {
  const parsed = parseScenario(document, "scenarios/small.yaml");
  if (!parsed.ok) throw new Error(parsed.error.map(({ problem }) => problem).join());
  const run = createRun(parsed.value, { seed, trace: "full" });
  run.advance();
  const { cluster } = run;
  const fingerprint = cluster.fingerprint();
  return {
    cluster,
    trace: cluster.kernel.trace,
    pending: pendingMessages(cluster),
    faults: faultSpansOf(cluster, cluster.kernel.trace),
    scenario: parsed.value,
    seed,
    engine: ENGINE,
    fingerprint,
  };
}

/** Returns the full text of an export. */
export function exportText(format: ExportFormat, facts: ExportInput): string {
  return [...exportParts(format, facts)].join("");
}
