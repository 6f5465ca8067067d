/** Checks the messages that a queue or stream discards. That keeps its backlog short and its clients content, but it is no recovery. */
import { formatPercent, mean } from "../../base/index.ts";
import { createBins, REQUEST_BIN_US, sumBins, type RequestBins } from "../request-log.ts";
import { changeScenario, OWN_OBJECTIVE } from "./advice.ts";
import { formatSystem, indexAt, timeOfIndex, toDropLevel } from "./backlogs.ts";
import type { Finding, RecoveryEvidence, SystemEvidence } from "./evidence.ts";
import { checkOutcomes } from "./requests.ts";
import { BLOCKS, formatSpan, isClearlyFewer, standardError } from "./trend.ts";

const OWN_LOSS_OBJECTIVE = changeScenario("Compare this loss with your own objective");

/** Any steady loss counts if the baseline has none. Otherwise, discarded messages are judged like failed requests. */
export function checkLoss(system: SystemEvidence, evidence: RecoveryEvidence): Finding {
  const { after, blocks, baselineMean, lateFromUs } = toDropLevel(system, evidence);
  const name = formatSystem(system);
  const countIn = (totals: readonly number[], fromUs: number, toUs: number): number =>
    (totals[indexAt(toUs + 1, evidence) - 1] ?? 0) - (totals[indexAt(fromUs, evidence) - 1] ?? 0);
  const fates = Array.from(system.droppedByFate ?? [])
    .flatMap(([fate, totals]) => (countIn(totals, lateFromUs, evidence.endUs) > 0 ? fate : []))
    .join(" or ");
  const fate = fates === "" ? "discarded" : fates;
  const signal = `the rate at which ${name} discards or refuses messages`;
  if (baselineMean > 0) return { ...checkLossFraction(system, fate, evidence), signal };
  if (mean(blocks.slice(-BLOCKS / 2)) === 0) {
    const last = after.findLastIndex((count) => count > 0) + 1;
    return { state: "normal", normalFromUs: timeOfIndex(Math.min(last, after.length - 1), evidence), signal };
  }
  const isBetterIn = (fromUs: number, toUs: number): boolean =>
    isClearlyFewer(countIn(system.dropped, fromUs, toUs), (mean(blocks) * (toUs - fromUs)) / REQUEST_BIN_US);
  return mean(blocks) > 3 * standardError(blocks)
    ? { state: "degraded", description: `messages of ${name} keep being ${fate}`, isBetterIn }
    : { state: "unclear", description: `messages of ${name} have recently been ${fate}` };
}

function checkLossFraction(system: SystemEvidence, fate: string, evidence: RecoveryEvidence): Finding {
  const { faultEndUs, endUs } = evidence;
  const bins = toOutcomes(system, evidence);
  const { finding, baselineUs } = checkOutcomes(bins, evidence);
  if (finding.state === "normal") return finding;
  const fractionIn = (fromUs: number, toUs: number): string => {
    const { failed, requests } = sumBins(bins, fromUs, toUs);
    return formatPercent(failed / Math.max(1, requests), 1);
  };
  const middleUs = (faultEndUs + endUs) / 2;
  const fromUs = sumBins(bins, middleUs, endUs).failed > 0 ? middleUs : faultEndUs;
  return {
    ...finding,
    description: `${fractionIn(fromUs, endUs)} of the messages that left ${formatSystem(system)} ${formatSpan(fromUs, endUs)} were ${fate}, against a loss of ${fractionIn(...baselineUs)} ${formatSpan(...baselineUs)}`,
    ...(finding.advice === OWN_OBJECTIVE && { advice: OWN_LOSS_OBJECTIVE }),
  };
}

/** Returns the processed messages as successes and the discarded ones as failures, in the bin that ends at their sample. */
function toOutcomes(
  { completed, dropped }: SystemEvidence,
  { sampleTimesUs }: RecoveryEvidence,
): RequestBins {
  const bins = createBins();
  sampleTimesUs.forEach((timeUs, row) => {
    const increase = (totals: readonly number[]): number =>
      Math.max(0, (totals[row] ?? 0) - (totals[row - 1] ?? 0));
    const [succeeded, failed] = [increase(completed), increase(dropped)];
    if (succeeded + failed === 0) return;
    bins.timesUs.push(timeUs - REQUEST_BIN_US);
    bins.requests.push(succeeded + failed);
    bins.succeeded.push(succeeded);
    bins.failed.push(failed);
    bins.latencyUs.push(0);
    bins.latencySquares.push(0);
    bins.lastEndUs.push(timeUs);
  });
  return bins;
}
