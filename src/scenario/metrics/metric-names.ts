import { KNOWN_METRICS } from "./known-metrics.ts";
import type { Level, Scope, Unit } from "./metric.ts";

/** A metric as documents are read with it: without its computation. */
interface KnownMetric {
  readonly unit: Unit;
  readonly hasWindow: boolean;
  readonly scope: Scope | undefined;
  /** Only a run that is recorded in full has it. */
  readonly needsHistory: boolean;
  /** Its span begins and ends when a sample is taken. */
  readonly isSampled: boolean;
  /** It follows from the recovery verdict. */
  readonly readsRecovery: boolean;
  /** It is a time until some level is reached, which a request names. */
  readonly hasLevel: boolean;
}

const byName = new Map<string, KnownMetric>(
  KNOWN_METRICS.flatMap(([unit, hasWindow, scope, needs, names]) => {
    const known = {
      unit,
      hasWindow,
      scope,
      needsHistory: needs === "history",
      isSampled: needs === "samples" || needs === "level",
      readsRecovery: needs === "recovery",
      hasLevel: needs === "level",
    };
    return names.map((name) => [name, known] as const);
  }),
);

export const metricNames: readonly string[] = Array.from(byName.keys());

/** Undefined for an unknown name. */
export function knownMetric(name: string): KnownMetric | undefined {
  return byName.get(name);
}

/** The measure behind each metric that is a maximum or a first-crossing time. A run tracks it only if such a metric is requested. */
export const TRACKED_MEASURES: Readonly<Record<string, string>> = {
  "dead-letters": "dead-letters",
  "queue-length max": "queued",
  "queue-age max": "age",
  "consumer-lag max": "consumer-lag",
  "message-age max": "age",
  "time-until active": "active",
  "time-until queue-length": "queued",
  "time-until consumer-lag": "consumer-lag",
};

/** Returns the range of levels that a request waits for; undefined unless its metric is a first-crossing time. */
export function rangeOf({
  name,
  atLeast,
  atMost,
}: { readonly name: string } & Partial<Level>): Level | undefined {
  if (!knownMetric(name)!.hasLevel) return undefined;
  return { atLeast: atLeast ?? (atMost === undefined ? 1 : 0), atMost: atMost ?? Infinity };
}
