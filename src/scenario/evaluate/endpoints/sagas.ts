/**
 * Checks the guarantee of a saga (Garcia-Molina & Salem 1987): either every step takes effect once, or every step that
 * takes effect is then compensated once.
 */
import { formatSite } from "../../topology/endpoints.ts";
import { formatInstant, groupDigits, pluralize } from "../../../base/index.ts";
import type { Span } from "../../../runtime/index.ts";
import type { EndpointFeatures } from "../../topology/endpoint-features.ts";
import { executionsOf, type StepExecutions } from "./executions.ts";
import { describeStuck, findStuck } from "./stuck.ts";
import { endOrderOf, hasSucceeded, isInternal, type Outcome, type Traces } from "./traces.ts";

interface Instance {
  readonly saga: string;
  /** The instance's first span. */
  readonly start: Span;
  readonly steps: readonly StepAttempts[];
  /** False if the instance is in flight, or if it waits forever for one of its own calls. */
  readonly isFinished: boolean;
  /** The runs of an orchestrated saga. A choreographed saga has none. */
  readonly runs: readonly Span[];
  /** The reason why the spans cannot be matched to the saga's steps, if there is one. */
  readonly ambiguity?: string | undefined;
}

interface StepAttempts {
  readonly name: string;
  readonly actions: readonly Span[];
  readonly compensations: readonly Span[];
  /** Whether the saga can complete without running this step. */
  readonly isOptional: boolean;
  /**
   * Set for one of several steps of a service in a choreographed saga. Such a step matters only for completion, because
   * the service's compensation undoes all of its steps together.
   */
  readonly isPart?: boolean;
}

interface Finished extends Instance {
  readonly results: readonly StepResult[];
}

type Progress = "whole" | "partial" | "unknown";

interface StepResult extends StepExecutions {
  readonly name: string;
  /** A lower bound on the number of executions minus the number of compensations. */
  readonly low: number;
  /** An upper bound on the number of executions minus the number of compensations. */
  readonly high: number;
  /** Whether the step took effect after its last compensation. */
  readonly isLate: boolean;
  /** Whether the step counts as complete even without an effect, as a read does. */
  readonly needsNoEffect: boolean;
  /** Whether an attempt to compensate the step succeeded, with or without an effect. */
  readonly hasCompensated: boolean;
  readonly isPart: boolean;
  /** Whether the step is one of several in its service, and was never attempted. It may be an alternative to the others. */
  readonly isMissing: boolean;
  /** Whether a step that took effect also ran to its end. */
  readonly progress: Progress;
  /** The same for the step's compensation. */
  readonly undoProgress: Progress;
}

/** An idempotency key that lasts this long, as it does by default, is assumed to outlast all redeliveries. */
const LASTING_TTL_US = 24 * 3_600 * 1e6;

/** @param untilUs - The time up to which the run has been simulated. */
export function checkSagas(traces: Traces, features: EndpointFeatures, untilUs: number): Outcome {
  const all = [...orchestratedInstances(traces), ...choreographedInstances(traces, features)].sort(
    (a, b) => a.start.startOrder - b.start.startOrder,
  );
  const judged = all
    .filter(({ isFinished }) => isFinished)
    .map((instance) => ({
      ...instance,
      results: instance.steps.map((step) => resultOf(traces, features, step)),
    }));
  const finished = judged.map(({ saga, start, steps, runs, results }) => ({
    saga,
    start,
    steps,
    runs,
    isFinished: true,
    spans: [start, ...results.flatMap(({ done, undone }) => [done.last, undone.last])],
  }));
  const running = all
    .filter(({ isFinished }) => !isFinished)
    .map((instance) => ({
      ...instance,
      start: latestStartOf(instance),
      spans: [],
      isFailing: instance.steps.some(hasFailingCompensation),
    }));
  const stuck = findStuck(traces, [...finished, ...running], untilUs);
  const outcome = judge(traces, all.length, judged);
  if (stuck.length === 0) return outcome;
  const stuckSagas = { count: stuck.length, waitUs: untilUs - stuck[0]!.start.startUs };
  if (outcome.verdict === "invalid" || outcome.verdict === "unknown") return { ...outcome, stuckSagas };
  const failing = stuck[0]!.steps.find(hasFailingCompensation);
  const cause = failing === undefined ? "" : `, because the compensation of ${failing.name} fails`;
  const why = `${nameOf(stuck[0]!)} has neither completed nor rolled back${cause}; ${describeStuck(stuck.length, all.length, "saga")}`;
  return { verdict: "unknown", why, stuckSagas };
}

function judge(traces: Traces, started: number, judged: readonly Finished[]): Outcome {
  if (judged.length === 0)
    return {
      verdict: "inapplicable",
      why: started === 0 ? "no saga started" : "every saga is still running",
    };
  const broken = judged.filter(
    ({ results, ambiguity }) =>
      ambiguity === undefined && !results.every(isComplete) && !results.every(isUndone),
  );
  const settled = broken.filter((instance) => describeRerun(traces, instance) === undefined);
  if (settled.length > 0) {
    const first = settled[0]!;
    const [problem, span] = describeViolation(first.results);
    const why = `in ${nameOf(first)}, ${problem}; ${groupDigits(broken.length)} of ${pluralize(judged.length, "finished saga")} ${broken.length === 1 ? "is" : "are"} not atomic`;
    return traces.violation(why, span?.end?.event, [first.start]);
  }
  if (broken.length > 0) {
    const first = broken[0]!;
    const why = `in ${nameOf(first)}, ${describeViolation(first.results)[0]}; its request is still in flight, and a retry or redelivery could run the saga again ${describeRerun(traces, first)}`;
    return { verdict: "unknown", why };
  }
  for (const instance of judged) {
    const { ambiguity, results } = instance;
    const completing = results.every(isUndone) ? [] : results;
    const skipped = completing.find(({ isMissing }) => isMissing);
    const cutOff = completing.find(({ progress }) => progress === "unknown");
    const doubt =
      ambiguity ??
      (skipped && `${skipped.name} never ran, and it is unknown whether the saga needs it`) ??
      results.map((step) => describeDoubt(traces, step)).find(Boolean) ??
      (cutOff && `${cutOff.name} took effect, but it is unknown whether it ran to its end`);
    if (doubt !== undefined) return { verdict: "unknown", why: `in ${nameOf(instance)}, ${doubt}` };
  }
  const completed = judged.filter(({ results }) => results.every(isComplete));
  const degraded = completed.filter(({ results }) => results.some(({ done }) => done.hasSkipped)).length;
  const counts = [
    `${groupDigits(completed.length)} completed${degraded === 0 ? "" : ` (${groupDigits(degraded)} with skipped steps)`}`,
    `${groupDigits(judged.length - completed.length)} rolled back`,
    ...(started > judged.length ? [`${groupDigits(started - judged.length)} still running`] : []),
  ];
  return { verdict: "valid", why: `${pluralize(started, "saga")}: ${counts.join(", ")}` };
}

/** Describes how a finished saga could run again, which might repair it. Returns undefined if it cannot run again. */
function describeRerun(traces: Traces, { start, runs }: Instance): string | undefined {
  if (runs.length === 0 || !traces.isInFlight(start)) return undefined;
  const { nodes, nowUs } = traces.cluster;
  const { spec, context } = nodes[start.node]!;
  const ended = runs.filter(hasEnded);
  if (context.replicas.some((id) => ended.every(({ node }) => node !== id))) return "on another replica";
  if (!ended.some((run) => hasStoredOutcome(traces, run))) return "because its outcome was not stored";
  const { idempotencyTtl } = spec.options as { readonly idempotencyTtl: number };
  return idempotencyTtl < Math.max(LASTING_TTL_US, nowUs) ? "after `idempotencyTtl` expires" : undefined;
}

/** Returns false if a run's request was canceled, or if its node crashed before it synced the idempotency key. */
function hasStoredOutcome(traces: Traces, run: Span): boolean {
  let span = traces.parentOf(run);
  if (span?.kind === "internal" && span.end?.error === "crashed") return false;
  while (span?.kind === "internal") span = traces.parentOf(span);
  return span?.end?.error !== "canceled";
}

/** Returns whether a run took its saga to the end, whether it completed or rolled back. */
function hasEnded({ end }: Span): boolean {
  return end !== undefined && end.error !== "crashed";
}

/** Returns the span with which a saga last started from its first step. */
function latestStartOf({ start, runs }: Instance): Span {
  return runs[runs.slice(0, -1).findLastIndex(hasEnded) + 1] ?? start;
}

function nameOf({ saga, start }: Instance): string {
  return `the saga "${saga}" that started at ${formatInstant(start.startUs)}`;
}

function hasFailingCompensation({ compensations }: StepAttempts): boolean {
  return compensations.findLast(({ end }) => end !== undefined)?.end!.error !== undefined;
}

/** Describes why it is unknown whether a step ended as its saga requires. Returns undefined if that is known. */
function describeDoubt(traces: Traces, step: StepResult): string | undefined {
  const { name, done, undone, low, high, needsNoEffect, isPartial, unbalanced, omittedSystem, unrestored } =
    step;
  // A step that may be skipped is complete with or without its effect.
  const isHarmless = needsNoEffect && high <= 1 && done.hasSkipped;
  if (low !== high && !isHarmless) {
    const span = (done.doubtful ?? undone.doubtful)!;
    const subject = span === done.doubtful ? name : `the compensation of ${name}`;
    if (isInternal(span, "saga")) return `${subject} started another saga, which did not finish`;
    return isInternal(span, "write") || traces.isAtStore(span)
      ? `a store never responded to a write for ${subject}, so its outcome is unknown`
      : `"${traces.systemOf(span)}" did only a part of ${subject}, so it is unknown whether that took effect`;
  }
  if (isPartial) return `${name} or its compensation ran only in part, and their updates do not cancel out`;
  if (unbalanced !== undefined)
    return `the updates of ${name} and its compensation do not cancel out for ${unbalanced}`;
  if (unrestored !== undefined)
    return `${name} changed ${unrestored}, but its compensation did not change that key`;
  if (omittedSystem !== undefined)
    return `${name} took effect in "${omittedSystem}", but its compensation did not`;
  return step.undoProgress === "whole" || step.isRestored
    ? undefined
    : `the compensation of ${name} did only a part of its work, so the step may not be fully undone`;
}

/**
 * Groups saga runs by instance. An instance has several runs if it resumes after a crash, or if its request is retried
 * on another node.
 */
function orchestratedInstances(traces: Traces): Instance[] {
  const keyOf = (run: Span): string =>
    `${traces.systemOf(run)} ${run.attributes!["saga"]} ${run.attributes!["instance"]}`;
  return Array.from(Map.groupBy(traces.named("saga"), keyOf).values(), (runs) => {
    const start = runs[0]!;
    const byPosition = Map.groupBy(
      runs.flatMap((run) => traces.childrenOf(run)),
      ({ attributes }) => attributes?.["position"],
    );
    const steps = Array.from({ length: Number(start.attributes!["steps"]) }, (_, position): StepAttempts => {
      const spans = byPosition.get(position) ?? [];
      const label = String(spans[0]?.attributes!["step"] ?? `step ${position + 1}`);
      return {
        name: label.startsWith("step ") ? label : `step ${position + 1} (${label})`,
        actions: spans.filter(({ name }) => name === "saga-action"),
        compensations: spans.filter(({ name }) => name === "saga-undo"),
        isOptional: false,
      };
    });
    // Once one execution of the saga has ended, neither another that hangs nor a redelivery of the request keeps the instance open.
    const isFinished = runs.some(hasEnded)
      ? !runs.some((run) => traces.hasWorkInFlight(run))
      : runs.every(({ end }) => end !== undefined) && !traces.isInFlight(start);
    return { saga: String(start.attributes!["saga"]), start, steps, runs, isFinished };
  });
}

/** Groups the steps of choreographed sagas by instance. */
function choreographedInstances(traces: Traces, features: EndpointFeatures): Instance[] {
  const spans = [...traces.named("saga-step"), ...traces.named("saga-compensation")];
  const keyOf = ({ attributes }: Span): string => `${attributes!["saga"]} ${attributes!["instance"]}`;
  return Array.from(Map.groupBy(spans, keyOf).values())
    .flatMap((ofOperation) => splitByStart(traces, ofOperation))
    .map((own) => {
      const start = own[0]!;
      const saga = String(start.attributes!["saga"]);
      const bySystem = Map.groupBy(own, (span) => traces.systemOf(span));
      const participants = features.participantsOf(saga);
      const first = participants.get(traces.systemOf(start))?.find(({ path }) => path === pathOf(start));
      const steps = Array.from(participants).flatMap(([system, sites]): StepAttempts[] => {
        const named = (name: string) => bySystem.get(system)?.filter((span) => span.name === name) ?? [];
        const actions = named("saga-step");
        const whole = {
          name: `the step of "${system}"`,
          actions,
          compensations: named("saga-compensation"),
          isOptional: sites.every(({ isOptional }) => isOptional),
        };
        const parts = (sites.length === 1 ? [] : sites).flatMap((site) => {
          const attempts = actions.filter((span) => pathOf(span) === site.path);
          const isExpected = !site.isOptional && first !== undefined && features.leadsTo(first, site);
          if (attempts.length === 0 && !isExpected) return [];
          const name = `the step of "${formatSite(site)}"`;
          return { name, actions: attempts, compensations: [], isOptional: true, isPart: true };
        });
        return [whole, ...parts];
      });
      // An attempt that hangs does not matter if the service has made a later one.
      const isOpen = Array.from(bySystem.values()).some((attempts) => attempts.at(-1)!.end === undefined);
      const repeated = findRepeatedStep(traces, own);
      const ambiguity =
        repeated &&
        `"${traces.systemOf(repeated)}" ran its step for several different requests, which the check cannot match to the other steps`;
      return { saga, start, steps, runs: [], isFinished: !isOpen && !traces.isInFlight(start), ambiguity };
    });
}

function pathOf({ attributes }: Span): string {
  return String(attributes!["path"]);
}

/** Returns a span of a step that ran under more than one idempotency key, and so not only for retries of one request. */
function findRepeatedStep(traces: Traces, spans: readonly Span[]): Span | undefined {
  const actions = spans.filter(({ name }) => name === "saga-step");
  return Array.from(Map.groupBy(actions, (span) => `${traces.systemOf(span)} ${pathOf(span)}`).values()).find(
    (same) => new Set(same.map(({ attributes }) => attributes!["idempotencyKey"])).size > 1,
  )?.[0];
}

/**
 * Divides the saga spans of one client operation into instances. An operation starts several instances if it sends
 * several different requests to the endpoint that runs the saga's first step.
 */
function splitByStart(traces: Traces, spans: readonly Span[]): (readonly Span[])[] {
  if (findRepeatedStep(traces, spans) === undefined) return [spans];
  const requestsAround = (span: Span): Span[] => {
    const requests: Span[] = [];
    for (let outer = traces.parentOf(span); outer !== undefined; outer = traces.parentOf(outer)) {
      traces.step();
      if (outer.kind === "server") requests.push(outer);
    }
    return requests;
  };
  const participating = new Set(spans.map((span) => requestsAround(span)[0]));
  const starts = new Map(
    spans.map((span) => [span, requestsAround(span).findLast((one) => participating.has(one))]),
  );
  const endpoints = new Set(
    Array.from(starts.values(), (start) => start && `${traces.systemOf(start)} ${start.name}`),
  );
  if (endpoints.size > 1) return [spans];
  return Array.from(Map.groupBy(spans, (span) => starts.get(span)?.request?.idempotencyKey).values());
}

function resultOf(
  traces: Traces,
  features: EndpointFeatures,
  { name, actions, compensations, isOptional, isPart = false }: StepAttempts,
): StepResult {
  const executions = executionsOf(traces, features, actions, compensations);
  const { done, undone } = executions;
  const isCertain = done.min === done.max && undone.min === undone.max;
  const isLate =
    isCertain && done.min > 0 && undone.min > 0 && endOrderOf(done.last!) > endOrderOf(undone.last!);
  const hasSuccess = actions.some(hasSucceeded);
  // A plain write can restore a value that a step failed to change, but a step that only reads leaves nothing to restore.
  const isRead = hasSuccess && done.max === 0 && !done.hasSkipped && !done.hasLost;
  const floor = isLate && done.isIdempotent ? 1 : undone.isIdempotent && !isRead ? 0 : -Infinity;
  return {
    ...executions,
    name,
    low: Math.max(floor, done.min - undone.max),
    high: Math.max(floor, done.max - undone.min),
    isLate,
    isPart,
    isMissing: isPart && actions.length === 0,
    progress: progressOf(traces, actions, done),
    undoProgress: undone.max > 0 && undone.hasSkipped ? "unknown" : progressOf(traces, compensations, undone),
    hasCompensated: compensations.some(hasSucceeded),
    needsNoEffect:
      compensations.length === 0 && !done.hasLost && (hasSuccess || (isOptional && actions.length === 0)),
  };
}

/** Determines whether any attempt ran a step or a compensation to its end, even if the saga never received the response. */
function progressOf(
  traces: Traces,
  attempts: readonly Span[],
  { max, hasSkipped, hasLost }: StepResult["done"],
): Progress {
  if (max === 0) return "whole";
  const below = attempts.flatMap((attempt) =>
    traces.subtreeOf(attempt, (span) => isInternal(span, "saga-step")),
  );
  const requests = below.filter(({ kind }) => kind === "server");
  if (attempts.some((attempt) => hasSucceeded(attempt) || wasServed(traces, attempt))) {
    // In an orchestrated saga, a step includes the work of the consumers of its messages.
    const deliveries = isInternal(attempts[0]!, "saga-action", "saga-undo")
      ? requests.filter((span) => traces.isAtBroker(traces.parentOf(span)!))
      : [];
    return hasLost || neverSucceeded(traces, deliveries).length > 0 ? "unknown" : "whole";
  }
  // A timeout or a crash leaves the progress open. Only a definite failure that no step tolerated proves that work remains.
  const failures = neverSucceeded(traces, [...requests, ...below.filter((span) => isInternal(span, "work"))]);
  const hasFailed = failures.some(({ end }) => end?.outcome === "fail" || end?.error === "internal");
  return hasFailed && !hasSkipped ? "partial" : "unknown";
}

/** Returns whether an attempt consists of one call or update, and the callee completed it. */
function wasServed(traces: Traces, attempt: Span): boolean {
  return (
    attempt.attributes!["isOneCall"] === 1 &&
    traces
      .subtreeOf(attempt, ({ kind }) => kind === "server")
      .some((span) =>
        span.kind === "server"
          ? hasSucceeded(span)
          : isInternal(span, "write") && traces.isApplied(span) === true,
      )
  );
}

/** Returns the spans that failed and for which no retry succeeded either. */
function neverSucceeded(traces: Traces, spans: readonly Span[]): Span[] {
  const identityOf = (span: Span): string =>
    `${traces.systemOf(span)} ${span.name} ${span.request?.idempotencyKey}`;
  return Array.from(Map.groupBy(spans, identityOf).values()).flatMap((same) =>
    same.some(hasSucceeded) ? [] : same,
  );
}

function isComplete({ low, high, needsNoEffect, progress }: StepResult): boolean {
  return low <= 1 && high >= (needsNoEffect ? 0 : 1) && progress !== "partial";
}

function isUndone({ low, high, isLate, isPart }: StepResult): boolean {
  return isPart || (low <= 0 && high >= 0 && !isLate);
}

/** Describes why an instance is neither complete nor rolled back, and returns the span of the offending effect. */
function describeViolation(steps: readonly StepResult[]): readonly [problem: string, span: Span | undefined] {
  const times = (count: number): string => (count === 1 ? "once" : `${count} times`);
  const miscounted = steps.find(({ low, high }) => low > 1 || high < 0);
  const repeated =
    miscounted ?? steps.find(({ low, undone }) => low > 0 && undone.min > 0 && !undone.isIdempotent);
  const late = steps.find(({ isLate, done }) => isLate && done.min === 1);
  if (late !== undefined) return [`${late.name} took effect after its compensation`, late.done.last];
  if (repeated !== undefined) {
    const { name, done, undone, high } = repeated;
    const effect = done.min === 0 ? "never took effect" : `took effect ${times(done.min)}`;
    const compensation = undone.min === 0 ? "" : `, but was compensated ${times(undone.min)}`;
    return [`${name} ${effect}${compensation}`, (high < 0 ? undone : done).last];
  }
  const kept = steps.find((step) => !isUndone(step))!;
  if (kept.isLate) return [`${kept.name} took effect after its compensation`, kept.done.last];
  const missing = steps.find((step) => !isComplete(step))!;
  const fate =
    kept.hasCompensated || kept.undone.hasSkipped || kept.undone.hasLost
      ? "its compensation had no effect"
      : "was not compensated";
  if (kept === missing)
    return [`${kept.name} failed after it took effect in part, and ${fate}`, kept.done.last];
  const undoneOutcome = missing.done.min > 0 ? "was compensated" : "did not take effect";
  const outcome = missing.progress === "partial" && !isUndone(missing) ? "failed partway" : undoneOutcome;
  return [`${kept.name} took effect and ${fate}, but ${missing.name} ${outcome}`, kept.done.last];
}
