/** Determines how often a step of a saga took effect, from the spans of the systems that it called. */
import type { Span } from "../../../runtime/index.ts";
import type { EndpointFeatures } from "../../topology/endpoint-features.ts";
import { endOrderOf, hasSucceeded, isInternal, type Traces } from "./traces.ts";

/** The number of times that a step took effect. The bounds differ if the outcome of an attempt is unknown. */
interface Executions {
  readonly min: number;
  readonly max: number;
  /** The span of the last definite effect, and the span of the first possible effect. */
  readonly last: Span | undefined;
  readonly doubtful: Span | undefined;
  /** Whether repeating the step changes nothing, as with a plain write to a store. */
  readonly isIdempotent: boolean;
  /** Whether a step was skipped, so that a request succeeded without all of its effects. */
  readonly hasSkipped: boolean;
  /** Whether a queue, stream or cache acknowledged a message or write that then had no effect. */
  readonly hasLost: boolean;
}

export interface StepExecutions {
  readonly done: Executions;
  readonly undone: Executions;
  /** Whether the step or its compensation ran only in part, and the amounts of their updates do not cancel out. */
  readonly isPartial: boolean;
  /** Whether the step made only updates, and those of its compensation cancel them out. */
  readonly isRestored: boolean;
  /** A key that both the step and its compensation updated, by amounts that do not cancel out. */
  readonly unbalanced: string | undefined;
  /** A system that the step changed and its compensation did not, although it reached another system of the step. */
  readonly omittedSystem: string | undefined;
  /** A key that the step changed but its compensation did not. Set only if the compensation had some effect. */
  readonly unrestored: string | undefined;
}

interface Effect {
  /** Identifies the effect. Repetitions of one effect share an identity, and distinct effects of a step do not. */
  readonly identity: string;
  readonly span: Span;
  readonly isCertain: boolean;
  readonly isIdempotent: boolean;
  /**
   * - `data`: an update or a write.
   * - `work`: a request or step that succeeded, and stands for an effect that the scenario does not model.
   * - `remainder`: such work, if the steps that could have had other effects were skipped.
   */
  readonly kind: "data" | "work" | "remainder";
  /** The key and the store that a `data` effect changed. */
  readonly account?: string;
  /** The amount that an update added. */
  readonly amount?: number;
}

/** What happened below a span. */
interface Findings {
  /** Whether a descendant had an effect, or was skipped as a duplicate of an earlier request. */
  hasEffect: boolean;
  /** Whether the span's own service completed some work. */
  hasWorked: boolean;
  /** Whether a failure was tolerated, or a request succeeded without doing anything. */
  hasSkipped: boolean;
  hasLost: boolean;
  hasFailed: boolean;
}

interface Attempts extends Findings {
  readonly effects: readonly Effect[];
}

/** Counts the executions of a step and of its compensation, given the spans of all attempts to run them. */
export function executionsOf(
  traces: Traces,
  features: EndpointFeatures,
  actions: readonly Span[],
  compensations: readonly Span[],
): StepExecutions {
  const [done, undone] = [examine(traces, features, actions), examine(traces, features, compensations)];
  const isIncomplete = [done, undone].some(
    ({ hasSkipped, hasLost, hasFailed }) => hasSkipped || hasLost || hasFailed,
  );
  return {
    done: count(done, undone),
    undone: count(undone, done),
    isPartial: isIncomplete && undone.effects.length > 0 && !cancelOut([...done.effects, ...undone.effects]),
    isRestored:
      done.effects.every(({ amount }) => amount !== undefined) &&
      cancelOut([...done.effects, ...undone.effects]),
    unbalanced: findUnbalanced(done.effects, undone.effects),
    omittedSystem: findOmittedSystem(traces, done.effects, undone.effects),
    unrestored: findUnrestored(done.effects, undone.effects),
  };
}

function count({ effects: all, hasSkipped, hasLost }: Attempts, opposite: Attempts): Executions {
  // Service time alone cannot undo a data change, and a data change cannot undo service time.
  const needsData = opposite.effects.some(({ kind, isCertain }) => kind === "data" && isCertain);
  const effects = all.filter(({ kind }) => !needsData || kind !== "remainder");
  const certain = effects.filter(({ isCertain }) => isCertain);
  return {
    min: countRepetitions(certain),
    max: countRepetitions(effects),
    last: certain
      .map(({ span }) => span)
      .sort((a, b) => endOrderOf(a) - endOrderOf(b))
      .at(-1),
    doubtful: effects.find(({ isCertain }) => !isCertain)?.span,
    isIdempotent: effects.length > 0 && effects.every(({ isIdempotent }) => isIdempotent),
    hasSkipped,
    hasLost,
  };
}

function findOmittedSystem(
  traces: Traces,
  done: readonly Effect[],
  undone: readonly Effect[],
): string | undefined {
  const [changed, restored] = [done, undone].map((effects) =>
    Array.from(
      new Set(effects.filter(({ isCertain }) => isCertain).map(({ span }) => traces.systemOf(span))),
    ),
  ) as [string[], string[]];
  const isSubset = restored.length > 0 && restored.every((system) => changed.includes(system));
  return isSubset ? changed.find((system) => !restored.includes(system)) : undefined;
}

function findUnbalanced(done: readonly Effect[], undone: readonly Effect[]): string | undefined {
  const [added, removed] = [done, undone].map((effects) => Map.groupBy(effects, ({ account }) => account));
  return Array.from(added!).find(([account, own]) => {
    const both = [...own, ...(removed!.get(account) ?? [])];
    return both.length > own.length && both.every(({ amount }) => amount !== undefined) && !cancelOut(both);
  })?.[0];
}

/** Returns whether the updates of a step and of its compensation leave every key unchanged. */
function cancelOut(effects: readonly Effect[]): boolean {
  const updates = effects.filter(({ amount }) => amount !== undefined);
  return Array.from(Map.groupBy(updates, ({ account }) => account).values()).every(
    (same) => same.reduce((sum, { amount }) => sum + amount!, 0) === 0,
  );
}

/**
 * Finds a key that a compensation may have failed to restore. Every update needs a counterpart. For plain writes, one
 * shared key is enough, because a step may also write records that need no undoing.
 */
function findUnrestored(done: readonly Effect[], undone: readonly Effect[]): string | undefined {
  // The keys that a nested saga changes are not known here.
  if (undone.length === 0 || undone.some(({ span }) => isInternal(span, "saga"))) return undefined;
  const restored = new Set(undone.map(({ account }) => account));
  const changes = done.filter(({ kind, isCertain }) => kind === "data" && isCertain);
  const left = changes.filter(({ account }) => !restored.has(account));
  return (left.length === changes.length ? left[0] : left.find(({ amount }) => amount !== undefined))
    ?.account;
}

function countRepetitions(effects: readonly Effect[]): number {
  return Array.from(Map.groupBy(effects, ({ identity }) => identity).values()).reduce(
    (max, same) => Math.max(max, same[0]!.isIdempotent ? 1 : same.length),
    0,
  );
}

function createFindings(): Findings {
  return { hasEffect: false, hasWorked: false, hasSkipped: false, hasLost: false, hasFailed: false };
}

/**
 * Finds the effects of attempts: the updates, writes and nested sagas that they caused. A request that a service
 * executed without causing any of these counts as one effect. Reads, deduplicated requests and unconsumed messages have
 * no effect.
 */
function examine(traces: Traces, features: EndpointFeatures, attempts: readonly Span[]): Attempts {
  const effects: Effect[] = [];
  const overall = createFindings();
  const isUnit = (span: Span): boolean => isInternal(span, "write", "saga") || traces.isStoreRequest(span);
  for (const attempt of attempts) {
    // In a choreographed saga, a message starts the step of another service.
    const isOtherStep = (span: Span): boolean =>
      isChoreographed(attempt) && span !== attempt && (traces.isAtBroker(span) || isChoreographed(span));
    const findings = new Map([[attempt.parent, overall]]);
    for (const span of traces.subtreeOf(attempt, (one) => isUnit(one) || isOtherStep(one)).reverse()) {
      if (isOtherStep(span)) continue;
      const found = findings.get(span.id) ?? createFindings();
      let effect: Effect | undefined;
      if (isUnit(span)) effect = unitEffect(traces, span, found);
      else if (!found.hasEffect)
        effect =
          span === attempt ? localEffect(traces, span, found) : requestEffect(traces, features, span, found);
      if (effect !== undefined) effects.push(effect);
      const outer = findings.get(span.parent) ?? createFindings();
      findings.set(span.parent, outer);
      const hasError = span.end?.error !== undefined;
      outer.hasEffect ||= found.hasEffect || effect !== undefined || isInternal(span, "deduplicated");
      outer.hasWorked ||=
        span.kind === "internal" && (found.hasWorked || (span.name === "work" && !hasError));
      outer.hasSkipped ||= found.hasSkipped || isInternal(span, "fallback");
      outer.hasLost ||= found.hasLost;
      outer.hasFailed ||= found.hasFailed || (found.hasEffect && hasError);
    }
  }
  return { ...overall, effects };
}

function isChoreographed(span: Span): boolean {
  return isInternal(span, "saga-step", "saga-compensation");
}

function identityOf(traces: Traces, span: Span, key: unknown): string {
  return `${traces.systemOf(span)} ${span.name} ${String(key)}`;
}

/** Only `call` steps send an idempotency key, so this is false for the requests that maintain a lease. */
function mayHaveEffect({ request, end }: Span): boolean {
  return request?.idempotencyKey !== undefined && request.f !== "read" && end?.outcome !== "fail";
}

/** Returns the effect of an update, a nested saga or a request to a store. */
function unitEffect(traces: Traces, span: Span, found: Findings): Effect | undefined {
  const { request, attributes, end } = span;
  if (isInternal(span, "saga")) {
    if (end?.error === "compensated") return undefined;
    const identity = identityOf(traces, span, attributes!["instance"]);
    return { kind: "work", identity, span, isCertain: hasSucceeded(span), isIdempotent: false };
  }
  const applying = traces.atStore(span).filter((one) => one.end?.outcome === "ok");
  const writes = request === undefined ? applying : [span];
  found.hasLost = writes.length > 0 && writes.every((one) => traces.isLostInCache(one));
  if (found.hasLost) return undefined;
  if (request !== undefined) {
    if (!mayHaveEffect(span)) return undefined;
    const identity = identityOf(traces, span, request.idempotencyKey);
    const account = accountOf(traces, traces.systemOf(span), request.key);
    return { kind: "data", identity, span, isCertain: end?.outcome === "ok", isIdempotent: true, account };
  }
  const isApplied = traces.isApplied(span);
  if (isApplied === false) return undefined;
  const { idempotencyKey, system, key, amount } = attributes!;
  return {
    kind: "data",
    identity: identityOf(traces, span, idempotencyKey),
    span: applying[0] ?? span,
    isCertain: isApplied === true,
    isIdempotent: false,
    account: accountOf(traces, String(system), String(key)),
    amount: Number(amount),
  };
}

function accountOf(traces: Traces, system: string, key: string): string {
  return `"${key}" in "${traces.storeBehind(system)}"`;
}

/** Handles a successful request that changed no other system. Returns an effect if its own work counts as one. */
function requestEffect(
  traces: Traces,
  features: EndpointFeatures,
  span: Span,
  found: Findings,
): Effect | undefined {
  if (!mayHaveEffect(span) || span.end?.outcome !== "ok") return undefined;
  const delegates = features.delegates(traces.systemOf(span), span.name);
  if (delegates && !found.hasWorked) {
    found[traces.isAtBroker(span) ? "hasLost" : "hasSkipped"] = true;
    return undefined;
  }
  const effect = workEffect(span, identityOf(traces, span, span.request!.idempotencyKey), found);
  return effect !== undefined && delegates ? { ...effect, kind: "remainder" } : effect;
}

/** Returns an effect for a successful step that did local work but changed no other system. */
function localEffect(traces: Traces, attempt: Span, found: Findings): Effect | undefined {
  const hasLocalWork =
    isChoreographed(attempt) ||
    (attempt.attributes!["compensable"] === 1 && traces.childrenOf(attempt).length > 0);
  if (!hasLocalWork || !hasSucceeded(attempt)) return undefined;
  if (!found.hasWorked && callsOnlyReads(traces, attempt)) return undefined;
  const effect = workEffect(attempt, `local ${attempt.attributes!["idempotencyKey"]}`, found);
  return effect && { ...effect, isIdempotent: !isChoreographed(attempt) };
}

/** Returns whether an attempt ran `call` steps, and all of them were reads. */
function callsOnlyReads(traces: Traces, attempt: Span): boolean {
  const requests = traces
    .subtreeOf(attempt, ({ kind }) => kind === "server")
    .flatMap(({ request }) => (request?.idempotencyKey === undefined ? [] : [request]));
  return requests.length > 0 && requests.every(({ f }) => f === "read");
}

/**
 * Returns the effect of a span's own work. The effect is uncertain if a step was skipped or lost, because that step may
 * have been the intended effect.
 */
function workEffect(
  span: Span,
  identity: string,
  { hasWorked, hasSkipped, hasLost }: Findings,
): Effect | undefined {
  const isWhole = !hasSkipped && !hasLost;
  if (!isWhole && !hasWorked) return undefined;
  return { kind: isWhole ? "work" : "remainder", identity, span, isCertain: isWhole, isIdempotent: false };
}
