import type { Cluster } from "../../cluster/index.ts";
import { analyzeRecovery, type Recovery } from "../../metrics/index.ts";
import type { Metric, RunView } from "./metric.ts";
import { recoveryEvidence } from "./recovery-evidence.ts";

const CRITERIA =
  "A system has recovered when, for every client group and operation, goodput is at least 95% of the rate of new requests and mean " +
  "latency is within 3 times its baseline, and every backlog is back near its baseline (see recovery.md). `from` replaces the end of the last fault";

const common = {
  hasWindow: true,
  readsRecovery: true,
  whyUnknown(view: RunView): string | undefined {
    const recovery = recoveryOfView(view);
    return recovery?.kind === "inconclusive" ? recovery.reason : undefined;
  },
} as const;

export const recoveryMetrics: readonly Metric[] = [
  {
    ...common,
    name: "recovery-time",
    unit: "ms",
    says: `Time from the end of the last fault until the system has recovered. A reconfiguration or load change counts as a fault, unless it follows one as a mitigation. ${CRITERIA}. None if it does not recover or the run is inconclusive.`,
    compute(view) {
      const recovery = recoveryOfView(view);
      return recovery?.kind === "recovered" ? recovery.recoveryTimeUs / 1000 : null;
    },
  },
  {
    ...common,
    name: "comes-back",
    unit: "1 or 0",
    says: `1 if the system recovers after the last fault, reconfiguration or load change; 0 if it stays degraded and is not improving. ${CRITERIA}. None if the run has no fault or is inconclusive, for example while a backlog is still draining.`,
    compute(view) {
      const kind = recoveryOfView(view)?.kind;
      return kind === "recovered" ? 1 : kind === "not-recovered" ? 0 : null;
    },
  },
];

/** Verdicts by the whole view of a run and the time span: the metrics, the claims and the result all need the same one. */
const verdicts = new WeakMap<RunView, Map<string, Recovery | undefined>>();

/** Returns the recovery verdict of a run or of a time span of it; undefined if it has no fault, no load, or no samples. */
export function recoveryOfView(view: RunView): Recovery | undefined {
  const { cluster, fromUs, untilUs, whole = view } = view;
  const known = verdicts.get(whole) ?? new Map<string, Recovery | undefined>();
  verdicts.set(whole, known);
  const span = `${fromUs} ${untilUs}`;
  if (!known.has(span)) known.set(span, analyze(cluster, fromUs, untilUs));
  return known.get(span);
}

function analyze(cluster: Cluster, fromUs: number, toUs: number): Recovery | undefined {
  const evidence = cluster.samples.nextUs === Infinity ? undefined : recoveryEvidence(cluster, fromUs, toUs);
  return evidence && analyzeRecovery(evidence);
}
