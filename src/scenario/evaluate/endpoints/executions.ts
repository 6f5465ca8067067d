/** Determines how often a step of a saga took effect, from the spans of the systems that it called. */
import { groupBy } from "../../../base/index.ts";
import type { Span } from "../../../runtime/index.ts";
import { endOrderOf, isInternal, type Traces } from "./traces.ts";

/** The number of times that a step took effect. The bounds differ if the outcome of a write is unknown. */
export interface Executions {
  readonly min: number;
  readonly max: number;
  /** The span of the last effect that definitely happened. */
  readonly last: Span | undefined;
  /** Whether repeating the step changes nothing, as with a plain write to a store. */
  readonly isIdempotent: boolean;
}

interface Effect {
  /** Identifies the effect. Repetitions of one effect share an identity, and distinct effects of a step do not. */
  readonly identity: string;
  readonly span: Span;
  readonly isCertain: boolean;
  readonly isIdempotent: boolean;
}

/** Counts the executions of a step, given the spans of all attempts to run it. */
export function executionsOf(traces: Traces, attempts: readonly Span[]): Executions {
  const effects = attempts.flatMap((attempt) => effectsOf(traces, attempt));
  const certain = effects.filter(({ isCertain }) => isCertain);
  return {
    min: countRepetitions(certain),
    max: countRepetitions(effects),
    last: certain
      .map(({ span }) => span)
      .sort((a, b) => endOrderOf(a) - endOrderOf(b))
      .at(-1),
    isIdempotent: effects.length > 0 && effects.every(({ isIdempotent }) => isIdempotent),
  };
}

function countRepetitions(effects: readonly Effect[]): number {
  return Array.from(groupBy(effects, ({ identity }) => identity).values()).reduce(
    (max, same) => Math.max(max, same[0]!.isIdempotent ? 1 : same.length),
    0,
  );
}

/**
 * Returns the effects of one attempt: the updates, writes and nested sagas that it caused. A request that a service
 * executed without causing any of these counts as one effect. Reads and deduplicated requests have no effect.
 */
function effectsOf(traces: Traces, attempt: Span): Effect[] {
  const isChoreographed = isInternal(attempt, "saga-step", "saga-compensation");
  // In a choreographed saga, a message starts the step of another service.
  const isOtherStep = (span: Span): boolean =>
    isChoreographed &&
    span !== attempt &&
    (traces.isAtBroker(span) || isInternal(span, "saga-step", "saga-compensation"));
  const isUnit = (span: Span): boolean => isInternal(span, "write", "saga") || traces.isAtStore(span);
  const effects: Effect[] = [];
  /** The spans that do not count as effects, because a descendant or an earlier request already accounts for them. */
  const delegating = new Set<number>();
  for (const span of traces.subtreeOf(attempt, (one) => isUnit(one) || isOtherStep(one)).reverse()) {
    if (isOtherStep(span)) continue;
    const isDelegating = delegating.has(span.id) || isInternal(span, "deduplicated");
    const effect = isDelegating
      ? undefined
      : span === attempt
        ? localEffect(traces, span, isChoreographed)
        : effectOf(traces, span);
    if (effect !== undefined) effects.push(effect);
    if (isDelegating || effect !== undefined) delegating.add(span.parent);
  }
  return effects;
}

function effectOf(traces: Traces, span: Span): Effect | undefined {
  const { request, attributes, end } = span;
  const create = (key: unknown, isCertain: boolean, isIdempotent = false, at = span): Effect => ({
    identity: `${traces.systemOf(span)} ${span.name} ${String(key)}`,
    span: at,
    isCertain,
    isIdempotent,
  });
  if (isInternal(span, "write")) {
    const isApplied = traces.isApplied(span);
    const applying = traces.atStore(span).find((one) => one.end?.outcome === "ok");
    return isApplied === false
      ? undefined
      : create(attributes!["idempotencyKey"], isApplied === true, false, applying);
  }
  if (isInternal(span, "saga"))
    return end?.error === "compensated"
      ? undefined
      : create(attributes!["instance"], end?.error === undefined);
  // Only `call` steps send an idempotency key, so this skips the requests that maintain a lease.
  if (request?.idempotencyKey === undefined || request.f === "read" || end?.outcome === "fail")
    return undefined;
  if (traces.isAtStore(span)) return create(request.idempotencyKey, end?.outcome === "ok", true);
  return end?.outcome === "ok" ? create(request.idempotencyKey, true) : undefined;
}

/** Returns an effect for a successful step that did local work but changed no other system. */
function localEffect(traces: Traces, attempt: Span, isChoreographed: boolean): Effect | undefined {
  const hasLocalWork =
    isChoreographed || (attempt.attributes!["compensable"] === 1 && traces.childrenOf(attempt).length > 0);
  if (!hasLocalWork || attempt.end?.error !== undefined) return undefined;
  const identity = `local ${attempt.attributes!["idempotencyKey"]}`;
  return { identity, span: attempt, isCertain: true, isIdempotent: !isChoreographed };
}
