/** Finds circuit breakers and retry budgets, which let a system recover at loads at which it otherwise would not. */
import { countLeading, pluralize } from "../../base/index.ts";
import { formatMeasured } from "./distribution.ts";
import { attemptsOf, medianOf, sortedOf } from "./policies.ts";
import type { Request } from "./requests.ts";
import type { Finding } from "./setting.ts";

export interface Protection {
  /** The key in the caller's policy. */
  readonly key: "circuitBreaker" | "retryBudget";
  /** It is always assumed, because traces show the effect and not the rule. Its alternative never takes effect. */
  readonly finding: Finding;
  /** The rest of a sentence about the calls. */
  readonly note: string;
}

/** The number of requests without their usual call that shows an open breaker. */
const MIN_SKIPPED = 10;
/** A call is usual for an endpoint if this fraction of its successful requests outside outages make it. */
const USUAL = 0.5;
/** The number of failed calls without their retries that shows a budget. */
const MIN_UNRETRIED = 10;
const NEVER = 1_000_000;

/**
 * @param requests - The requests of the calling service.
 * @param calls - The first attempts of their calls to one other service.
 */
export function findProtection(
  requests: readonly Request[],
  calls: readonly Request[],
): Protection | undefined {
  return findBreaker(requests, calls) ?? findBudget(calls);
}

/** Looks for periods after a failure in which a replica receives requests, but makes none of their usual calls. */
function findBreaker(requests: readonly Request[], calls: readonly Request[]): Protection | undefined {
  const callers = new Set(calls.map(({ caller }) => caller!));
  const shares = new Map(
    Array.from(
      Map.groupBy(
        requests.filter(
          ({ hasFailed, outage, source }) => !hasFailed && outage === undefined && source !== "lost",
        ),
        ({ endpoint }) => endpoint,
      ),
      ([endpoint, own]) => [endpoint, own.filter((one) => callers.has(one)).length / own.length],
    ),
  );
  const skipping = Map.groupBy(
    requests.filter(
      (one) =>
        !callers.has(one) && !one.isShed && one.source !== "lost" && (shares.get(one.endpoint) ?? 0) >= USUAL,
    ),
    ({ instance }) => instance,
  );
  const periods = Array.from(Map.groupBy(calls, ({ caller }) => caller!.instance)).flatMap(
    ([instance, own]) => {
      const skippedUs = sortedOf(skipping.get(instance)?.map(({ endUs }) => endUs) ?? []);
      if (skippedUs.length < MIN_SKIPPED) return [];
      const attempts = own.flatMap(attemptsOf).sort((a, b) => a.sentUs - b.sentUs);
      const skippedBefore = (us: number): number =>
        countLeading(skippedUs.length, (at) => skippedUs[at]! < us);
      return attempts.flatMap(({ sentUs, outcome }, at) => {
        const nextUs = attempts[at + 1]?.sentUs ?? skippedUs.at(-1)!;
        const skipped = skippedBefore(nextUs) - skippedBefore(sentUs);
        return outcome !== "ok" && skipped >= MIN_SKIPPED ? { us: nextUs - sentUs, skipped } : [];
      });
    },
  );
  if (periods.length === 0) return undefined;
  const openDuration = formatMeasured(Number(medianOf(periods.map(({ us }) => us)).toPrecision(2)));
  const skipped = periods.reduce((count, period) => count + period.skipped, 0);
  return {
    key: "circuitBreaker",
    finding: {
      value: { failureRateThreshold: "50%", window: 20, openDuration },
      basis: "assumed",
      detail: `${pluralize(skipped, "request")} made no call after failures`,
      alternative: { consecutiveFailures: NEVER },
    },
    note: `stop for about ${openDuration} after failures, as with a circuit breaker. The scenario has one with an assumed threshold, and the recovery threshold depends on it.`,
  };
}

/** Looks for calls that were not retried after a timeout, although others were and no deadline explains it. */
function findBudget(calls: readonly Request[]): Protection | undefined {
  const timedOut = calls.filter(({ outcome }) => outcome === "timeout");
  // A caller that has been abandoned can have had a deadline.
  const unretried = timedOut.filter(
    ({ retry, caller }) => retry === undefined && caller!.outcome !== "timeout",
  );
  const retried = timedOut.filter(({ retry }) => retry !== undefined);
  const endpoints = new Set(retried.map(({ endpoint }) => endpoint));
  const { length } = unretried.filter(({ endpoint }) => endpoints.has(endpoint));
  if (length < Math.max(MIN_UNRETRIED, 0.2 * timedOut.length)) return undefined;
  return {
    key: "retryBudget",
    finding: {
      value: { maxTokens: 100, retryCost: 10, successCredit: 1 },
      basis: "assumed",
      detail: `${length} of ${timedOut.length} calls that timed out were not retried`,
      alternative: { maxTokens: NEVER, retryCost: 1 },
    },
    note: "are retried after only some timeouts, as with a retry budget or a deadline. The scenario assumes a budget of 10%, and the recovery threshold depends on it.",
  };
}
