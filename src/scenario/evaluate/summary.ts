/** Summarizes the result of a run in text. The command line, the web app and the library all show this summary. */
import {
  pluralize,
  formatInstant,
  formatList,
  formatAvailability,
  formatPercent,
  formatTime,
  groupDigits,
  MAX_LISTED,
} from "../../base/index.ts";
import { formatLevelVerdict, LEVEL_NAMES } from "../../checkers/index.ts";
import { formatRecovery, withCaveat, MAX_NORMAL_IN_FLIGHT, type Recovery } from "../../metrics/index.ts";
import { DELIVERY_CHECKS, type CheckResult } from "./checks.ts";
import type { StorageFindings } from "../../storage/index.ts";
import type { ClaimResult } from "../claims/claim.ts";
import type { Outcomes } from "../metrics/operation-metrics.ts";
import type { Discards } from "../metrics/recovery/recovery-evidence.ts";
import type { CheckVerdict } from "../scenario.ts";
import type { LastingDegradation, SloResult } from "./service-quality.ts";
import type { StalledDeliveries } from "./stalled-deliveries.ts";

/** A finding about a run, as plain data. */
export interface Conclusion {
  /**
   * The health of the simulated system. Unlike the run's `verdict`, it is `failed` even if the scenario expects the
   * failure. A false claim is also `failed`.
   */
  readonly status: "ok" | "degraded" | "failed" | "unknown";
  /** A short phrase that is meaningful without a status icon, such as "Not linearizable (expected)". */
  readonly title: string;
  /** The reason or the underlying numbers. May be empty. */
  readonly detail: string;
}

/** The main result of a run, and its other findings in order of importance. */
export interface Summary extends Conclusion {
  readonly others: readonly Conclusion[];
}

/** A count for one system, with a phrase that names the system, such as `in "orders"`. */
type SystemCount = readonly [count: number, where: string];

interface RunFacts {
  readonly checks: readonly CheckResult[];
  readonly claims: readonly ClaimResult[];
  readonly requests: Outcomes;
  /**
   * Whether a finished run tested nothing because it sent no requests. A scenario that deliberately has no clients and
   * tests only claims or invariants does not count as idle.
   */
  readonly isIdle?: boolean;
  /** Whether a system calls another one without a request, as with `periodic` or `lease`. */
  readonly hasBackgroundCalls?: boolean;
  /** For each system that never had a leader, the number of elections that it held. */
  readonly failedElections?: readonly (readonly [count: number, system: string | undefined])[];
  /** The nodes that an admin command promoted, but that never took over. */
  readonly failedTakeovers?: readonly string[];
  /**
   * Scripted clients whose operations overlapped in time. A session (a Jepsen-style process) has only one operation in
   * flight at a time, so these clients used several sessions.
   */
  readonly splitSessions?: readonly string[];
  readonly recovery?: Recovery | undefined;
  /** Set if the system has recovered, except that more of its responses are degraded than before the faults. */
  readonly lastingDegradation?: LastingDegradation | undefined;
  /** Describes a burst of failures that the recovery verdict, if there is one, does not account for. */
  readonly otherOutage?: string | undefined;
  /** The number of successful requests whose response was degraded. */
  readonly degraded?: number;
  /** The worst result among the SLOs that the scenario configures. */
  readonly slo?: SloResult | undefined;
  /** Names the pools and locks that hold up requests at the end of the run. */
  readonly contention?: string;
  /**
   * The number of requests still in flight at the end that have waited much longer than any completed request of the same
   * client group and operation. Undefined if not counted.
   */
  readonly overdue?: number | undefined;
  /** If the run ends in a total outage, the time since which no request has succeeded. */
  readonly outageSinceUs?: number | undefined;
  /**
   * The number of compare-and-sets whose comparison failed. The history lists them as `fail`, but they count as
   * successful requests, because a mismatch is a valid response.
   */
  readonly mismatches?: number;
  /**
   * A description of a backlog that is still growing at the end of the run. Not set if the run has a recovery verdict,
   * because that verdict already reports backlogs.
   */
  readonly growingBacklog?: string | undefined;
  /** A description of a large backlog that remains at the end. Not set together with `growingBacklog`. */
  readonly largeBacklog?: string | undefined;
  readonly stalled?: readonly StalledDeliveries[];
  readonly splitBrains?: readonly string[];
  /** If the system has not recovered, the reasons why its failover manager has promoted no node. */
  readonly refusedPromotions?: readonly string[];
  /** Describes the long waits of replica sets for their control planes. */
  readonly controlPlaneWaits?: readonly string[];
  readonly storage?: StorageFindings | undefined;
  /** One sentence for each service that misread or rejected records. */
  readonly records?: Record<"misread" | "rejected", readonly string[]> | undefined;
  /** See `RecoveryCapability.shortfalls`. */
  readonly shortfalls?: readonly Omit<Conclusion, "status">[];
  readonly discards?: readonly Discards[];
  /** For each store with a log, the number of updates that it applied more than once. */
  readonly duplicates?: readonly SystemCount[];
  /** The number of acknowledged updates that the store no longer has. Undefined if not counted. */
  readonly lostUpdates?: number | undefined;
  /**
   * What the `lostUpdates` field counts. In each case, only acknowledged updates are considered:
   *
   * - `discarded`: every update that the store dropped, even if a later write would have overwritten it anyway.
   * - `updates`: the updates that are missing from the final state.
   * - `amount`: the total size of the updates that are missing from the final state. For example, a lost "add 5" to a
   *   counter counts as 5.
   */
  readonly lossKind?: "discarded" | "updates" | "amount";
  /** The reason why lost updates cannot be counted, although some updates were acknowledged. */
  readonly whyLossIsUnknown?: string | undefined;
  /**
   * The number of client updates that are stuck in a queue, stream or cache at the end of the run. A delay of up to one
   * second (`MAX_TRANSIT_US`) is normal, so this is 0 unless a client got its acknowledgment for some undelivered
   * update earlier than that.
   */
  readonly undelivered?: number;
  /**
   * The default consistency checks that were skipped because clients reach the store through another system, which may
   * repeat or delay writes.
   */
  readonly skippedChecks?: readonly CheckResult[];
  /** The reason why the run stopped early, or undefined if it finished. */
  readonly stoppedEarly: string | undefined;
  /**
   * Distinguishes two ways of stopping early. If true, the simulation ran to its end, but the evaluation of its results
   * was interrupted. Otherwise, the simulation itself was cut short.
   */
  readonly isSimulated?: boolean;
  /**
   * Whether the scenario is mainly about correctness, as opposed to overload or availability. This selects the
   * summary's headline if nothing is wrong: a passed check such as "Linearizable" if true, and the recovery or
   * availability result if false.
   */
  readonly isAboutChecks: boolean;
  /** See `EvaluateOptions.isInteractive`. */
  readonly isInteractive?: boolean;
}

/** Availability below the first threshold is `degraded`. Below the second, it is `failed`. */
const MIN_OK_AVAILABILITY = 0.99;
const MIN_DEGRADED_AVAILABILITY = 0.5;

/**
 * Summarizes a run by ranking its findings. The first finding becomes the headline, and the rest go into `others`.
 *
 * Problems of the simulated system rank first: a violated check, lost data, no recovery, an unfinished run, an outage.
 * Failed assertions (`claims`) and unmet expectations of the scenario rank last, because they describe the scenario
 * rather than the system. They replace only an `ok` headline, which would contradict the verdict `invalid`.
 */
export function summarizeRun(facts: RunFacts): Summary {
  const checks = qualifyUnfinished(concludeChecks(facts.checks), facts);
  const availability = concludeRequests(facts);
  const quality = availability && withQuality(availability, facts);
  const requests =
    facts.recovery === undefined && (quality?.status === "ok" || quality?.status === "degraded")
      ? withOutage(quality, facts)
      : quality;
  const recovery =
    facts.recovery &&
    withOutage(qualifyRecovery(concludeRecovery(facts.recovery, availability), facts), facts);
  const stopped: Conclusion | undefined =
    facts.stoppedEarly === undefined
      ? undefined
      : {
          status: "unknown",
          title: facts.isSimulated === true ? "Evaluation interrupted" : "Stopped early",
          detail: facts.stoppedEarly,
        };
  const backlog = concludeBacklog(facts);
  const unconfirmed = concludeUnconfirmed(facts);
  const duplicates = concludeCounts(facts.duplicates ?? [], "update", "applied more than once");
  const ifStatus = (status: Conclusion["status"], one: Conclusion | undefined): Conclusion | undefined =>
    one?.status === status ? one : undefined;
  const isHealthy = requests === undefined || requests.status === "ok" || recovery?.status === "ok";
  const verdicts = new Set(reportedChecks(facts.checks).map(({ verdict }) => verdict));
  const checksLead = verdicts.has("unknown") || (facts.isAboutChecks && verdicts.has("valid"));
  const expectations = concludeExpectations(facts);
  const ranked = [
    ifStatus("failed", checks),
    concludeLoss(facts) ?? concludeUnflushed(facts),
    concludeEach("Records misread", facts.records?.misread, "failed"),
    ifStatus("failed", recovery),
    stopped,
    facts.isIdle !== true ? undefined : facts.hasBackgroundCalls === true ? ONLY_BACKGROUND : IDLE,
    recovery?.status === "ok" ? undefined : ifStatus("failed", requests),
    concludeEach("Decode errors", facts.records?.rejected),
    concludeElections(facts),
    concludeTakeovers(facts),
    facts.growingBacklog === undefined
      ? undefined
      : {
          status: "degraded" as const,
          title: "Backlog is still growing at the end",
          detail: joinDetails(facts.growingBacklog, facts.contention),
        },
    concludeStuckSagas(facts),
    concludeDiscards(facts),
    concludeUndelivered(facts),
    ...(facts.shortfalls ?? []).map((one) => ({ ...one, status: "degraded" as const })),
    // This list is in order of importance. If the run is otherwise healthy, a remaining backlog is the main news, so it
    // goes before the positive findings below. In an unhealthy run, it appears further down, or is left to the finding
    // about recovery.
    isHealthy && (recovery?.status ?? "ok") === "ok" ? backlog : undefined,
    isHealthy ? unconfirmed : undefined,
    concludeSessions(facts),
    checksLead ? checks : undefined,
    // Duplicate updates normally come after the recovery finding in this list. Put them first if the system recovered
    // while a fault is still active. That fault can keep causing duplicates, which "recovered" does not take into
    // account.
    recovery?.status === "ok" && facts.recovery?.kind === "recovered" && facts.recovery.hasLastingFault
      ? duplicates
      : undefined,
    recovery,
    requests?.status === "ok" ? undefined : requests,
    recovery === undefined || recovery.status === "degraded" ? backlog : undefined,
    unconfirmed,
    duplicates,
    requests,
    concludeRejections(facts),
    concludeEach("Writes stalled", facts.storage?.stalls),
    concludeEach("A longer run would load the disk more", facts.storage?.deferred, "unknown"),
    concludeEach("Replica changes waited for the control plane", facts.controlPlaneWaits),
    concludeEach("Split brain", facts.splitBrains),
    concludeEach("Promotion refused", facts.refusedPromotions),
    checks,
    facts.whyLossIsUnknown === undefined
      ? undefined
      : {
          status: "unknown" as const,
          title: facts.lostUpdates ? "More updates may be lost" : "Number of lost updates unknown",
          detail: facts.whyLossIsUnknown,
        },
    // Mention a skipped consistency check if the user might wrongly assume that the store's data was verified. That
    // applies in either of these cases:
    // - Lost updates were not counted either, so nothing verified the data.
    // - The same check ran for another store, and could appear to cover this store too.
    concludeChecks(
      (facts.skippedChecks ?? []).filter(
        ({ name }) => facts.lostUpdates === undefined || facts.checks.some((check) => check.name === name),
      ),
    ),
    ...expectations,
  ].filter((one) => one !== undefined);
  const [main = COMPLETED, ...others] = new Set(ranked);
  // A passed check, such as "Linearizable", would be a misleading headline if too few requests succeeded. Append the
  // finding about the requests to the headline, and downgrade the summary's status from `ok`.
  if (main === checks && main.status === "ok" && !isHealthy)
    return {
      status: requests.status === "unknown" ? "unknown" : "degraded",
      title: `${main.title}; ${requests.title}`,
      detail: requests.detail,
      others: others.filter((one) => one !== requests),
    };
  const unmet = expectations.find(({ status }) => status === "failed");
  if (main.status === "ok" && unmet !== undefined && facts.isInteractive !== true)
    return { ...unmet, others: [main, ...others.filter((one) => one !== unmet)] };
  return { ...main, others };
}

function isUnfinished({ stoppedEarly, isSimulated }: RunFacts): boolean {
  return stoppedEarly !== undefined && isSimulated !== true;
}

/** Limits a passed check to the part of the run that was simulated. A later event could still violate it. */
function qualifyUnfinished(checks: Conclusion | undefined, facts: RunFacts): Conclusion | undefined {
  return checks?.status === "ok" && isUnfinished(facts)
    ? { ...checks, status: "unknown", title: `${checks.title} until the run stopped` }
    : checks;
}

const IDLE: Conclusion = { status: "unknown", title: "No request was sent", detail: "" };

const ONLY_BACKGROUND: Conclusion = {
  status: "unknown",
  title: "No client sent a request",
  detail: "to evaluate the background calls, add a claim about a metric such as `call-error-rate`",
};

const COMPLETED: Conclusion = {
  status: "ok",
  title: "Run completed",
  detail: "it has no requests and no checks",
};

/** The phrases for checks that are neither consistency levels nor invariants. */
const PHRASES: ReadonlyMap<string, readonly [valid: string, invalid: string, subject: string]> = new Map([
  ["convergence", ["Replicas converged", "Replicas diverged", "Convergence"]],
  ["at-least-once", ["No update lost", "Update lost", "At-least-once delivery"]],
  ["at-most-once", ["No duplicate delivery", "Duplicate delivery", "At-most-once delivery"]],
  ["ordered-delivery", ["Delivered in order", "Out-of-order delivery", "Ordered delivery"]],
  ["no-deadlock", ["No deadlock", "Deadlock", "Deadlock freedom"]],
  ["mutual-exclusion", ["Mutual exclusion holds", "Mutual exclusion violated", "Mutual exclusion"]],
  ["no-lost-updates", ["Updates add up", "Lost update", "Sum of updates"]],
  ["balance-conserved", ["Balance conserved", "Balance not conserved", "Balance conservation"]],
  ["saga-atomicity", ["Sagas are atomic", "Saga not atomic", "Saga atomicity"]],
]);

const STATUSES: Readonly<Record<CheckVerdict, Conclusion["status"]>> = {
  valid: "ok",
  invalid: "failed",
  unknown: "unknown",
  inapplicable: "unknown",
};

/**
 * Returns the label for a passed delivery check, such as "No update lost" for `at-least-once`. The check passes even if
 * some updates are still queued, so showing only its name would wrongly suggest that everything was delivered.
 */
export function labelOfCheck({ name, verdict }: Pick<CheckResult, "name" | "verdict">): string | undefined {
  return verdict === "valid" && Object.hasOwn(DELIVERY_CHECKS, name) ? PHRASES.get(name)![0] : undefined;
}

/** Formats a check's verdict as a phrase that is meaningful without a status icon, such as "Duplicate delivery". */
function formatCheck({ name, verdict, isSelfCheck }: CheckResult): string {
  const phrases = PHRASES.get(name);
  if (phrases === undefined && !name.includes("/")) return formatLevelVerdict(name, verdict);
  const kind = isSelfCheck === true ? "Simulator self-check" : "Invariant";
  const property = name.slice(name.indexOf("/") + 1);
  // The verdict precedes the name, so that it survives truncation.
  const [valid, invalid, noun] = phrases ?? [
    `${kind} holds: ${property}`,
    `${kind} violated: ${property}`,
    `${kind} ${property}`,
  ];
  return { valid, invalid, unknown: `${noun} unknown`, inapplicable: `${noun} not checked` }[verdict];
}

/** Returns the checks that a report lists. Includes a simulator self-check only if it fails or is expected to fail. */
export function reportedChecks(checks: readonly CheckResult[]): CheckResult[] {
  return checks.filter(
    ({ isSelfCheck, verdict, expected }) =>
      isSelfCheck !== true || verdict === "invalid" || expected !== undefined,
  );
}

/**
 * Reports the most important check. The order is: unexpected violation, expected violation, undecided check, passed
 * check.
 */
function concludeChecks(all: readonly CheckResult[]): Conclusion | undefined {
  const checks = reportedChecks(all);
  const verdict = (["invalid", "unknown", "valid", "inapplicable"] as const).find((wanted) =>
    checks.some((check) => check.verdict === wanted),
  );
  if (verdict === undefined) return undefined;
  const matching = checks.filter((check) => check.verdict === verdict);
  const unexpected = matching.filter(({ expected }) => expected !== verdict);
  const candidates = unexpected.length > 0 ? unexpected : matching;
  // Choose the check to report. Prefer a check of client-visible behavior to a protocol's internal invariant, whose
  // name contains a slash.
  const check = candidates.find(({ name }) => !name.includes("/")) ?? candidates[0]!;
  if (verdict === "valid") {
    // A scenario that expects a violation is about that property, even if a change of settings makes it hold.
    const name = check.expected === "invalid" ? check.name : strongestPassed(check.name, matching);
    const title =
      name.includes("/") && matching.length > 1 ? "No invariant violated" : formatCheck({ ...check, name });
    const { scope } = matching.find((one) => one.name === name)!;
    return { status: "ok", title: scope === undefined ? title : `${title} in ${scope}`, detail: "" };
  }
  const more = verdict === "invalid" ? matching.length - 1 : 0;
  const notes = [
    ...(check.expected === verdict ? ["expected"] : []),
    ...(more === 0 ? [] : [`${more} more ${more === 1 ? "violation" : "violations"}`]),
  ];
  const title = `${formatCheck(check)}${notes.length === 0 ? "" : ` (${notes.join("; ")})`}`;
  return { status: STATUSES[verdict], title, detail: verdict === "invalid" ? "" : check.why };
}

/**
 * If `name` is a consistency model, returns the strongest model of the same family that passed, meaning one that no
 * other passed model implies.
 */
function strongestPassed(name: string, passed: readonly CheckResult[]): string {
  let strongest = name;
  // Replace `strongest` with the strongest consistency model of its family that passed. `LEVEL_NAMES` has two families,
  // single-object and transactional, each ordered strongest first. The model `causal` belongs to both, so both are
  // searched.
  for (const levels of Object.values(LEVEL_NAMES))
    if (levels.includes(strongest))
      strongest = levels.find((level) => passed.some((check) => check.name === level))!;
  return strongest;
}

function concludeElections({ failedElections = [] }: RunFacts): Conclusion | undefined {
  if (failedElections.length === 0) return undefined;
  const counts = failedElections.map(
    ([count, system]) => `${pluralize(count, "election")}${system === undefined ? "" : ` in "${system}"`}`,
  );
  return {
    status: "failed",
    title: "No leader was elected",
    detail: `${formatList(counts, ", ", "system")} had no winner by the end of the run`,
  };
}

function concludeTakeovers({ failedTakeovers = [] }: RunFacts): Conclusion | undefined {
  if (failedTakeovers.length === 0) return undefined;
  return {
    status: "degraded",
    title: "Leader change did not complete",
    detail: `${formatList(failedTakeovers)} had not taken over as requested by the end of the run. Possible causes are an unreachable node, a missing majority (which fencing and consensus require), missing log entries and the election of another node`,
  };
}

function concludeEach(
  title: string,
  details: readonly string[] = [],
  status: Conclusion["status"] = "degraded",
): Conclusion | undefined {
  return details.length === 0 ? undefined : { status, title, detail: formatList(details, "; ") };
}

function concludeSessions({ splitSessions = [] }: RunFacts): Conclusion | undefined {
  if (splitSessions.length === 0) return undefined;
  const clients = formatList(
    splitSessions.map((name) => `"${name}"`),
    ", ",
    "client",
  );
  return {
    status: "unknown",
    title: `Overlapping operations of ${clients} ran in separate sessions`,
    detail: "sessions do not share a token, and session guarantees are checked only within each session",
  };
}

function concludeRecovery(recovery: Recovery, requests: Conclusion | undefined): Conclusion {
  const { title, reason } = formatRecovery(recovery);
  const detail = joinDetails(reason, formatIdleSpan(recovery), formatImpact(recovery));
  if (recovery.kind === "recovered" && recovery.isWithoutEffect)
    return { status: "unknown", title, detail: reason };
  if (
    recovery.kind === "recovered" &&
    ((recovery.stragglers?.inFlight ?? 0) > 0 || "splitBrain" in recovery || "earlierOutage" in recovery)
  )
    return { status: "degraded", title, detail };
  if (recovery.kind === "recovered" && recovery.hasLastingFault && recovery.saturation !== undefined)
    return { status: "degraded", title, detail };
  if (recovery.kind === "recovered" && recovery.repeatingFault !== undefined) {
    const isHarmful = recovery.recoveryTimeUs > 0 || (requests?.status ?? "ok") !== "ok";
    if (isHarmful) return { status: "degraded", title, detail };
  }
  const status = ({ recovered: "ok", "not-recovered": "failed", inconclusive: "unknown" } as const)[
    recovery.kind
  ];
  return { status, title, detail };
}

/** Extends a recovery finding with any lasting degraded responses, or else with the resource that causes a backlog. */
function qualifyRecovery(
  conclusion: Conclusion,
  { recovery, lastingDegradation, contention }: RunFacts,
): Conclusion {
  const { title, detail } = conclusion;
  if (recovery?.kind !== "recovered") return { ...conclusion, detail: joinDetails(detail, contention) };
  if (lastingDegradation === undefined) return conclusion;
  const [before, atEnd] = [lastingDegradation.before, lastingDegradation.atEnd].map((one) =>
    formatPercent(one, 1),
  );
  return {
    status: "degraded",
    title: `${title}, but responses are still degraded`,
    detail: joinDetails(
      `${atEnd} are degraded at the end, compared with ${before} before the first fault`,
      detail,
    ),
  };
}

/** Keeps a finding from reporting success for a run with an outage that it does not cover. */
function withOutage(conclusion: Conclusion, { otherOutage }: RunFacts): Conclusion {
  return otherOutage !== undefined
    ? { ...conclusion, status: "degraded", title: withCaveat(conclusion.title, otherOutage) }
    : conclusion;
}

function joinDetails(...details: readonly (string | undefined)[]): string {
  return details.filter(Boolean).join("; ");
}

function formatIdleSpan(recovery: Recovery): string {
  if (recovery.kind !== "recovered" || recovery.idleSpan === undefined) return "";
  const { fromUs, toUs } = recovery.idleSpan;
  return `no client request was in flight during the ${recovery.faults > 1 ? "faults" : "fault"} (${formatInstant(fromUs)} to ${formatInstant(toUs)})`;
}

/**
 * Describes the impact of the fault while it was active. The recovery time covers only the period after the fault.
 * Without this text, a recovery time of 0 could suggest that the fault was harmless.
 */
function formatImpact(recovery: Recovery): string {
  if (recovery.kind !== "recovered" || recovery.impact === undefined) return "";
  return recovery.recoveryTimeUs === 0
    ? `recovery is measured from ${formatInstant(recovery.faultEndUs)} on; ${recovery.impact}`
    : recovery.impact;
}

function concludeLoss({ lostUpdates: count = 0, lossKind = "updates" }: RunFacts): Conclusion | undefined {
  if (count === 0) return undefined;
  const updates = pluralize(count, "acknowledged update");
  const [title, outcome] = (
    {
      discarded: [
        `${updates} discarded`,
        "dropped by the store or on the way to it. The count includes updates that later writes would have overwritten",
      ],
      updates: [`${updates} lost`, "missing from the final state; the count is a lower bound"],
      amount: [
        "Acknowledged updates lost",
        `missing from the final state; their sizes (counter increments or characters) add up to at least ${count}`,
      ],
    } as const
  )[lossKind];
  return { status: "failed", title, detail: `reported to clients as successful, but ${outcome}` };
}

function concludeUnflushed({ discards = [] }: RunFacts): Conclusion | undefined {
  const counts = discards.map(({ name, unflushed }): SystemCount => [
    unflushed,
    `not yet flushed when "${name}" crashed, counting only the latest write of each key`,
  ]);
  const conclusion = concludeCounts(counts, "acknowledged write", "lost", true);
  return conclusion && { ...conclusion, status: "failed" };
}

/**
 * Reports deliveries from a queue or stream that never got a successful response, so that their work may be lost.
 *
 * Skips a queue or stream whose consumers write to a store, provided that lost updates were counted. That count already
 * shows whether any work was lost.
 */
function concludeUnconfirmed({ discards = [], lostUpdates }: RunFacts): Conclusion | undefined {
  const senders = discards.filter(
    ({ unconfirmed, hasStore }) => unconfirmed > 0 && !(hasStore && lostUpdates !== undefined),
  );
  if (senders.length === 0) return undefined;
  const total = senders.reduce((sum, { unconfirmed }) => sum + unconfirmed, 0);
  return {
    status: "unknown",
    title: `${pluralize(total, "delivery", "deliveries")} unconfirmed`,
    detail: `${formatList(
      senders.map(({ name }) => `"${name}"`),
      ", ",
      "system",
    )} got no successful response and cannot redeliver, so acknowledged work may be lost`,
  };
}

function concludeStuckSagas({ checks }: RunFacts): Conclusion | undefined {
  const stuck = checks.find(({ stuckSagas }) => stuckSagas !== undefined)?.stuckSagas;
  if (stuck === undefined) return undefined;
  return {
    status: "degraded",
    title: `${pluralize(stuck.count, "saga")} stuck at the end`,
    detail: `neither completed nor rolled back, the oldest after at least ${formatTime(Math.floor(stuck.waitUs / 1e6) * 1e6)}`,
  };
}

function concludeUndelivered({ undelivered = 0 }: RunFacts): Conclusion | undefined {
  if (undelivered === 0) return undefined;
  const detail = "queued, in flight, dead-lettered or on the disk of a crashed node at the end of the run";
  return { status: "degraded", title: `${pluralize(undelivered, "update")} still pending`, detail };
}

/**
 * Reports work that is left over at the end of the run. The first case that applies wins:
 * 1. Client updates have yet to reach a store: returns undefined, because `concludeUndelivered` reports them.
 * 2. A large backlog remains: reports the backlog.
 * 3. Some messages have waited unusually long for delivery: reports their number, even if it is small.
 */
function concludeBacklog({
  largeBacklog,
  contention,
  undelivered = 0,
  stalled = [],
}: RunFacts): Conclusion | undefined {
  if (undelivered > 0) return undefined;
  if (largeBacklog !== undefined)
    return {
      status: "degraded",
      title: "Large backlog remains at the end",
      detail: joinDetails(largeBacklog, contention),
    };
  const counts = stalled.map(({ name, count, waitUs }): SystemCount => [
    count,
    `in "${name}", the oldest for at least ${formatTime(Math.floor(waitUs / 1e6) * 1e6)}`,
  ]);
  return concludeCounts(counts, "message", "pending at the end");
}

function concludeDiscards({ discards = [], lostUpdates, lossKind }: RunFacts): Conclusion | undefined {
  const losing = discards.filter(({ discarded }) => discarded > 0);
  const isFailureOnly = ({ discarded, outcomes, hasStore, consumerGroups }: Discards): boolean =>
    hasStore && consumerGroups === 1 && outcomes.lost === discarded;
  // Avoid the word "lost" if no data was lost. A queue or stream counts a message as lost when its consumer times out
  // or crashes, but the consumer may already have written the update to the store. If the store has every update,
  // describe such messages as "abandoned without a successful response" instead.
  if (lostUpdates === 0 && lossKind === "discarded" && losing.every(isFailureOnly)) {
    const failed = losing.map(({ name, discarded }): SystemCount => [discarded, `in "${name}"`]);
    const conclusion = concludeCounts(failed, "message", "abandoned without a successful response");
    return (
      conclusion && {
        ...conclusion,
        detail: `${conclusion.detail}, but every update has reached the store or still can`,
      }
    );
  }
  const outcomeNames = Array.from(new Set(discards.flatMap(({ outcomes }) => Object.keys(outcomes))));
  const counts = discards.map(({ name, discarded, outcomes, consumerGroups }): SystemCount => {
    const parts = Object.entries(outcomes).map(([outcome, count]) => `${count} ${outcome}`);
    const scope = consumerGroups > 1 ? `, for the worst of its ${consumerGroups} consumer groups` : "";
    return [discarded, `in "${name}"${scope}${outcomeNames.length > 1 ? ` (${parts.join(", ")})` : ""}`];
  });
  const isLowerBound = discards.some(
    ({ discarded, consumerGroups, unconfirmed }) => discarded > 0 && (consumerGroups > 1 || unconfirmed > 0),
  );
  return concludeCounts(counts, "message", outcomeNames.join(" or "), isLowerBound);
}

function concludeRejections({ discards = [] }: RunFacts): Conclusion | undefined {
  const full = discards.filter(({ rejected }) => rejected > 0);
  if (full.length === 0) return undefined;
  const total = full.reduce((sum, { rejected }) => sum + rejected, 0);
  const detail = `capacity reached in ${formatList(
    full.map(({ name }) => `"${name}"`),
    ", ",
    "system",
  )}; every attempt counts, even if a retry succeeded`;
  return { status: "degraded", title: `${pluralize(total, "send")} rejected`, detail };
}

/**
 * Builds a finding, such as "5 updates applied more than once", from one count per system. The finding's title shows
 * the largest count and not the sum, because the same message or update can be counted in several systems.
 */
function concludeCounts(
  all: readonly SystemCount[],
  noun: string,
  outcome: string,
  isLowerBound = false,
): Conclusion | undefined {
  const counts = all.filter(([count]) => count > 0);
  if (counts.length === 0) return undefined;
  const maxCount = counts.reduce((max, [count]) => Math.max(max, count), 0);
  const title = `${isLowerBound || counts.length > 1 ? "At least " : ""}${pluralize(maxCount, noun)} ${outcome}`;
  // The detail text lists at most `MAX_LISTED` systems. If there are more, list those with the most messages or
  // updates first, so that the number in the finding's title also appears in the detail.
  if (counts.length > MAX_LISTED) counts.sort(([a], [b]) => b - a);
  const detail = formatList(
    counts.map(([count, where]) => (counts.length === 1 ? where : `${count} ${where}`)),
    "; ",
    "system",
  );
  return { status: "degraded", title, detail };
}

function concludeRequests(facts: RunFacts): Conclusion | undefined {
  const { requests, overdue = 0, mismatches = 0, outageSinceUs } = facts;
  const { started, succeeded, failed } = requests;
  if (started === 0) return undefined;
  const inFlight = started - succeeded - failed;
  const hasBacklog = inFlight > MAX_NORMAL_IN_FLIGHT * started;
  const isInTitle = succeeded > 0 && hasBacklog && inFlight > failed;
  const detail = [
    `${groupDigits(succeeded)} succeeded, ${groupDigits(failed)} failed or timed out${inFlight === 0 || isInTitle ? "" : `, ${groupDigits(inFlight)} in flight`}`,
    ...(outageSinceUs === undefined || succeeded === 0
      ? []
      : [`none succeeded after ${formatInstant(outageSinceUs)}`]),
    ...(mismatches === 0
      ? []
      : [
          `${pluralize(mismatches, "compare-and-set")} found another value, which is "fail" in the history but a valid response`,
        ]),
  ].join("; ");
  if (succeeded === 0)
    return {
      status: failed === 0 && isUnfinished(facts) ? "unknown" : "failed",
      title: failed === 0 ? "No request completed" : "No request succeeded",
      detail,
    };
  const completed = succeeded + failed;
  // Compute the success rate that determines the status: `ok` from 99%, `degraded` from 50%, and `failed` below that.
  // Requests in flight are normally excluded, but count as failures if their share of all requests exceeds
  // `MAX_NORMAL_IN_FLIGHT`. The percentage shown to the user always excludes them.
  const fraction = succeeded / (hasBacklog ? started : completed);
  // A high success rate can hide a hang, because a client that is blocked on a request sends no further requests that
  // could fail. So withhold the status `ok` if any request is overdue, meaning that it has waited much longer than any
  // similar completed request.
  const mayBeStuck = fraction >= MIN_OK_AVAILABILITY && overdue > 0;
  const isOk = fraction >= MIN_OK_AVAILABILITY && !mayBeStuck;
  // Many requests can be in flight just because the run is short relative to their latency. If there is no other sign
  // of trouble, report the status as `unknown` instead of `degraded` or `failed`.
  const isCensored =
    hasBacklog &&
    succeeded / completed >= MIN_OK_AVAILABILITY &&
    facts.overdue === 0 &&
    facts.growingBacklog === undefined &&
    facts.recovery?.kind !== "not-recovered";
  const severity = fraction >= MIN_DEGRADED_AVAILABILITY ? "degraded" : "failed";
  const status = isOk ? "ok" : isCensored ? "unknown" : severity;
  const percent = formatAvailability(succeeded / completed);
  const amount =
    completed < 100 || percent === "0%"
      ? `${groupDigits(succeeded)} of ${groupDigits(completed)}`
      : `${percent} of`;
  const qualifier = mayBeStuck || inFlight > started / 100 ? "completed " : "";
  const title = `${amount} ${qualifier}${completed === 1 ? "request" : "requests"} succeeded`;
  if (mayBeStuck)
    return {
      status,
      title: `${title}, but ${groupDigits(overdue)} ${overdue === 1 ? "is" : "are"} overdue`,
      detail: `${detail}; ${groupDigits(overdue)} waited for longer than any completed request of the same client group and operation`,
    };
  if (!isInTitle) return { status, title, detail };
  const backlog = `${groupDigits(inFlight)} of ${groupDigits(started)} requests ${inFlight === 1 ? "is" : "are"} still in flight`;
  return { status, title: `${backlog}; ${title}`, detail };
}

/** Adds the degraded responses and the SLO to the finding about availability. Either can lower its status from `ok`. */
function withQuality(availability: Conclusion, { requests, degraded = 0, slo }: RunFacts): Conclusion {
  const { succeeded, failed } = requests;
  const completed = succeeded + failed;
  let { status, title } = availability;
  if (degraded > 0) {
    const fraction = degraded / succeeded;
    const percent = fraction < 0.001 ? "less than 0.1%" : formatAvailability(fraction);
    title += `; ${percent} of the successful responses were degraded`;
    if (status === "ok" && (succeeded - degraded) / completed < MIN_OK_AVAILABILITY) status = "degraded";
  }
  if (slo === undefined) return { ...availability, status, title };
  if (slo.verdict === "missed" && status !== "failed") status = "degraded";
  if (slo.verdict === "undecided" && status === "ok") status = "unknown";
  return {
    status,
    title: `${title}; SLO ${slo.verdict}`,
    detail: joinDetails(availability.detail, slo.detail),
  };
}

/**
 * Reports claims that do not hold and expected violations that did not occur. If there are any, the run's overall
 * verdict cannot be `valid`.
 */
function concludeExpectations({
  checks,
  claims,
  stoppedEarly,
  isInteractive = false,
}: RunFacts): Conclusion[] {
  if (stoppedEarly !== undefined) return [];
  // A user who explores a scenario usually removes its violation on purpose.
  const missing = (isInteractive ? [] : checks)
    .filter(
      ({ expected, verdict }) =>
        expected === "invalid" && (verdict === "valid" || verdict === "inapplicable"),
    )
    .map(({ name }): Conclusion => ({
      status: "failed",
      title: "Expected violation did not occur",
      detail: name,
    }));
  const open = claims
    .filter(({ verdict, isForOtherSettings }) => verdict !== "valid" && !isForOtherSettings)
    .map(({ verdict, description }): Conclusion => {
      const title = verdict === "invalid" ? "Claim is false" : "Claim is undecided";
      return { status: STATUSES[verdict], title, detail: description };
    });
  return [
    ...mergeRepeated(missing),
    ...mergeRepeated(open),
    ...concludeOutdatedClaims(claims, isInteractive),
  ];
}

/**
 * Reports the claims that were written for other settings as one finding, unless all of them hold. In an interactive
 * session the finding is neutral, because such claims are expected to fail when a change fixes a lesson's problem.
 */
function concludeOutdatedClaims(claims: readonly ClaimResult[], isInteractive: boolean): Conclusion[] {
  const outdated = claims.filter(({ isForOtherSettings }) => isForOtherSettings);
  const count = (wanted: ClaimResult["verdict"], singular: string, plural: string): string[] => {
    const { length } = outdated.filter(({ verdict }) => verdict === wanted);
    return length === 0 ? [] : [pluralize(length, singular, plural)];
  };
  const open = [
    ...count("invalid", "no longer holds", "no longer hold"),
    ...count("unknown", "is undecided", "are undecided"),
  ];
  if (open.length === 0) return [];
  const title = `${pluralize(outdated.length, "claim")} written for other settings`;
  const detail = open.join(", ");
  return !isInteractive && outdated.some(({ verdict }) => verdict === "invalid")
    ? [{ status: "failed", title, detail: `${detail}, so the run is invalid` }]
    : [{ status: "unknown", title, detail }];
}

/** Merges findings with the same title into one with a count, if there are too many to list. */
function mergeRepeated(findings: readonly Conclusion[]): Conclusion[] {
  return Array.from(Map.groupBy(findings, ({ title }) => title)).flatMap(([title, matching]) => {
    if (matching.length <= MAX_LISTED) return matching;
    const detail = formatList(
      matching.map((one) => one.detail),
      "; ",
    );
    return {
      ...matching[0]!,
      title: `${title} (and ${pluralize(matching.length - 1, "more", "more")})`,
      detail,
    };
  });
}
