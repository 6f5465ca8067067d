/**
 * Compares the message loss of a queue or stream with its baseline. A system that discards messages can have a short backlog and no
 * failed requests even though it has not recovered.
 */
import { pluralize, formatPercent, mean } from "../../base/index.ts";
import { createBins, REQUEST_BIN_US, type RequestBins } from "../request-log.ts";
import { sumBins } from "../request-queries.ts";
import { changeScenario, OWN_OBJECTIVE, RUN_LONGER } from "./recovery.ts";
import { countIn, formatSystem, indexAt, timeOfIndex, summarizeDropRate } from "./backlogs.ts";
import type { Finding, RecoveryEvidence, SystemEvidence } from "./evidence.ts";
import { checkOutcomes } from "./requests.ts";
import { blockBounds, BLOCKS, formatSpan, isClearlyFewer, maximum, standardError } from "./trend.ts";

const CHECK_LOSS_AT_STORE = changeScenario(
  "State the acceptable loss in a claim about `updates-undelivered`, which needs a store behind the consumers",
);
const OWN_LOSS_OBJECTIVE = changeScenario("Compare this loss with your own objective");

/**
 * Checks the message loss of a system. If the baseline has no loss, any steady loss is a degradation. Otherwise, the
 * loss rate is checked in the same way as the failure rate of requests.
 */
export function checkLoss(system: SystemEvidence, evidence: RecoveryEvidence): Finding {
  const finding = checkDiscards(system, evidence);
  return finding.state === "normal" ? (findUnconfirmed(system, evidence) ?? finding) : finding;
}

/**
 * Returns a finding if unconfirmed deliveries (those that never got a response) keep accumulating faster than they did
 * before the fault. The sender cannot know whether these messages are lost.
 */
function findUnconfirmed(system: SystemEvidence, evidence: RecoveryEvidence): Finding | undefined {
  const { baselineStartUs, faultStartUs, faultEndUs, endUs } = evidence;
  const { unconfirmed = [] } = system;
  const middleUs = (faultEndUs + endUs) / 2;
  const rise = (fromUs: number, toUs: number): number => countIn(unconfirmed, fromUs, toUs, evidence);
  const count = rise(middleUs, endUs);
  // Report a problem only if the number of unconfirmed deliveries ends at a new high, above every value in the first
  // half of the time after the fault. A smaller rise may be a fluctuation, because the number also falls when late
  // responses arrive.
  const earlier = unconfirmed.slice(indexAt(faultEndUs, evidence), indexAt(middleUs, evidence));
  if (count <= 0 || rise(0, endUs) <= maximum(earlier)) return undefined;
  const before = rise(baselineStartUs, faultStartUs - 1);
  if (before > 0 && !isClearlyFewer((before * (endUs - middleUs)) / (faultStartUs - baselineStartUs), count))
    return undefined;
  // Distinguish an ongoing problem from a single late wave of timeouts caused by the fault. The problem is ongoing only
  // if the number of unconfirmed deliveries rises in both the third and the fourth quarter of the time after the fault.
  const quarterUs = (endUs - faultEndUs) / 4;
  const isSteady = [1, 2].every(
    (quartersAgo) => rise(endUs - quartersAgo * quarterUs, endUs - (quartersAgo - 1) * quarterUs) > 0,
  );
  return {
    state: "unclear",
    description: `${pluralize(count, "more delivery", "more deliveries")} of ${formatSystem(system)} became unconfirmed ${formatSpan(middleUs, endUs)}, and may be lost`,
    advice:
      isSteady && (evidence.isLasting || rise(faultEndUs + quarterUs, middleUs) > 0)
        ? CHECK_LOSS_AT_STORE
        : RUN_LONGER,
  };
}

function checkDiscards(system: SystemEvidence, evidence: RecoveryEvidence): Finding {
  const { after, blocks, baselineMean } = summarizeDropRate(system, evidence);
  const name = formatSystem(system);
  const cause = describeLossCauses(system, evidence);
  const signal = `the rate at which ${name} discards or rejects messages`;
  if (baselineMean > 0) return { ...checkLossFraction(system, evidence), signal };
  if (mean(blocks.slice(-BLOCKS / 2)) === 0) {
    const last = after.findLastIndex((count) => count > 0) + 1;
    return { state: "normal", normalFromUs: timeOfIndex(Math.min(last, after.length - 1), evidence), signal };
  }
  const isBetterIn = (fromUs: number, toUs: number): boolean =>
    isClearlyFewer(
      countIn(system.dropped, fromUs, toUs, evidence),
      (mean(blocks) * (toUs - fromUs)) / REQUEST_BIN_US,
    );
  return mean(blocks) > 3 * standardError(blocks)
    ? { state: "degraded", description: `messages of ${name} keep being ${cause}`, isBetterIn }
    : { state: "unclear", description: `messages of ${name} have recently been ${cause}` };
}

function checkLossFraction(system: SystemEvidence, evidence: RecoveryEvidence): Finding {
  const { faultEndUs, endUs } = evidence;
  const bins = toOutcomes(system, evidence);
  const { finding, baselineUs } = checkOutcomes(bins, evidence);
  if (finding.state === "normal") return finding;
  const middleUs = (faultEndUs + endUs) / 2;
  const fromUs = sumBins(bins, middleUs, endUs).failed > 0 ? middleUs : faultEndUs;
  return {
    ...finding,
    description: describeLoss(system, bins, [fromUs, endUs], baselineUs, evidence),
    ...(finding.advice === OWN_OBJECTIVE && { advice: OWN_LOSS_OBJECTIVE }),
  };
}

/**
 * Returns a note for the verdict "recovered" if a system loses clearly more messages than before the fault, though too
 * few to change the verdict. Returns undefined otherwise.
 *
 * @param normalFromUs - The time of the recovery. Only later losses are examined.
 */
export function findLossIncrease(evidence: RecoveryEvidence, normalFromUs: number): string | undefined {
  const { systems, faultEndUs, endUs } = evidence;
  const lateUs = [Math.max(normalFromUs, (faultEndUs + endUs) / 2), endUs] as const;
  for (const system of systems.filter(({ isAsync, dropped }) => isAsync && dropped.at(-1)! > 0)) {
    const bins = toOutcomes(system, evidence);
    const { baselineUs } = checkOutcomes(bins, evidence);
    if (hasLossRisen(bins, baselineUs, lateUs))
      return describeLoss(system, bins, lateUs, baselineUs, evidence);
  }
  return undefined;
}

/** Returns whether the fraction of failures in `lateUs` exceeds that in `baselineUs` by three standard errors. */
export function hasLossRisen(
  bins: RequestBins,
  baselineUs: readonly [number, number],
  lateUs: readonly [number, number],
): boolean {
  const [before, after] = [sumBins(bins, ...baselineUs), sumBins(bins, ...lateUs)];
  const pooled = (before.failed + after.failed) / (before.requests + after.requests);
  const binomial = pooled * (1 - pooled) * (1 / before.requests + 1 / after.requests);
  // The binomial variance assumes independent losses, but a full queue drops messages in bursts. So use the measured
  // variance of the loss rate if it is larger.
  const variance = Math.max(binomial, varianceIn(bins, ...baselineUs) + varianceIn(bins, ...lateUs));
  return lossIn(bins, ...lateUs) > lossIn(bins, ...baselineUs) + 3 * Math.sqrt(variance);
}

export function lossIn(bins: RequestBins, fromUs: number, toUs: number): number {
  const { failed, requests } = sumBins(bins, fromUs, toUs);
  return failed / Math.max(1, requests);
}

/**
 * Estimates the variance of the fraction of messages lost in a time span. It splits the span into equal blocks and
 * compares their fractions (the method of batch means).
 */
function varianceIn(bins: RequestBins, fromUs: number, toUs: number): number {
  const boundsUs = blockBounds(fromUs, toUs);
  const error = standardError(boundsUs.slice(1).map((us, block) => lossIn(bins, boundsUs[block]!, us)));
  return error * error;
}

function describeLoss(
  system: SystemEvidence,
  bins: RequestBins,
  spanUs: readonly [number, number],
  baselineUs: readonly [number, number],
  evidence: RecoveryEvidence,
): string {
  const [now, before] = [spanUs, baselineUs].map((us) => formatPercent(lossIn(bins, ...us), 1));
  return `${now!} of the messages that left ${formatSystem(system)} ${formatSpan(...spanUs)} were ${describeLossCauses(system, evidence)}, against a loss of ${before!} ${formatSpan(...baselineUs)}`;
}

/**
 * Names the ways in which a system loses messages in the second half of the time after the fault, such as "lost or
 * dead-lettered".
 */
function describeLossCauses({ droppedByOutcome }: SystemEvidence, evidence: RecoveryEvidence): string {
  const { faultEndUs, endUs } = evidence;
  const causes = Array.from(droppedByOutcome ?? []).flatMap(([cause, totals]) =>
    countIn(totals, (faultEndUs + endUs) / 2, endUs, evidence) > 0 ? cause : [],
  );
  return causes.length === 0 ? "discarded" : causes.join(" or ");
}

/**
 * Converts a system's message counts to the format of client request counts (totals per 100 ms bin), so that the same
 * checks apply. Completed messages become successes, and discarded messages become failures. The counts of each sample
 * go into the bin that ends at that sample.
 */
export function toOutcomes(
  { completed, dropped }: Pick<SystemEvidence, "completed" | "dropped">,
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
    bins.longestUs.push(0);
  });
  return bins;
}
