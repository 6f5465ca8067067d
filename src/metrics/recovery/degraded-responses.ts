/**
 * Compares the fraction of degraded responses with its baseline. A fallback turns a failed step into a success, so
 * goodput and latency can be normal while a dependency is still unusable.
 */
import { formatPercent } from "../../base/index.ts";
import type { RequestBins } from "../request-log.ts";
import { sumBins } from "../request-queries.ts";
import { formatSystem } from "./backlogs.ts";
import type { Finding, RecoveryEvidence, SystemEvidence } from "./evidence.ts";
import { hasLossRisen, lossIn, toOutcomes } from "./message-loss.ts";
import { changeScenario } from "./recovery.ts";
import { checkOutcomes, MAX_RANDOM_FAILURES } from "./requests.ts";
import { formatSpan } from "./trend.ts";

const OWN_OBJECTIVE = changeScenario("Compare the metric `requests-degraded` with your own objective");

/**
 * Applies the goodput rule to a system's responses, counting each degraded response as a failure. Under a lasting fault
 * or load change, fallbacks are expected, so degraded responses are only reported (see `findDegradedResponses`).
 */
export function checkDegradedResponses(system: SystemEvidence, evidence: RecoveryEvidence): Finding {
  const { faultEndUs, endUs, isLasting } = evidence;
  if (isLasting || (system.degraded.at(-1) ?? 0) === 0) return { state: "normal" };
  const bins = responsesOf(system, evidence);
  const { finding, baselineUs } = checkOutcomes(bins, evidence, true);
  if (lossIn(bins, ...baselineUs) > MAX_RANDOM_FAILURES) return { state: "normal" };
  if (finding.state === "normal")
    return { ...finding, signal: `the fraction of degraded responses of ${formatSystem(system)}` };
  const middleUs = (faultEndUs + endUs) / 2;
  const fromUs = sumBins(bins, middleUs, endUs).failed > 0 ? middleUs : faultEndUs;
  return {
    ...finding,
    description: describe(system, bins, [fromUs, endUs], baselineUs),
    ...(finding.advice && { advice: OWN_OBJECTIVE }),
  };
}

/** Describes a system that ends the run with a clearly larger fraction of degraded responses than in its baseline. */
export function findDegradedResponses(evidence: RecoveryEvidence): string | undefined {
  const { systems, faultEndUs, endUs } = evidence;
  const lateUs = [(faultEndUs + endUs) / 2, endUs] as const;
  for (const system of systems.filter(({ degraded }) => degraded.at(-1)! > 0)) {
    const bins = responsesOf(system, evidence);
    const { baselineUs } = checkOutcomes(bins, evidence, true);
    if (hasLossRisen(bins, baselineUs, lateUs)) return describe(system, bins, lateUs, baselineUs);
  }
  return undefined;
}

function responsesOf({ completed, degraded }: SystemEvidence, evidence: RecoveryEvidence): RequestBins {
  const intact = completed.map((count, row) => count - degraded[row]!);
  return toOutcomes({ completed: intact, dropped: degraded }, evidence);
}

function describe(
  system: SystemEvidence,
  bins: RequestBins,
  spanUs: readonly [number, number],
  baselineUs: readonly [number, number],
): string {
  const [now, before] = [spanUs, baselineUs].map((us) => formatPercent(lossIn(bins, ...us), 1));
  return `${now!} of the successful responses of ${formatSystem(system)} ${formatSpan(...spanUs)} were degraded, against ${before!} ${formatSpan(...baselineUs)}`;
}
