import type { InputError, Result } from "../../base/index.ts";
import type { Scenario } from "../../scenario/index.ts";
import { combinationAt, parseCombination, type SweepSource, type Variations } from "./sweep.ts";

/** Returns a setting that appends metrics to the scenario's own. Metrics that it already has keep their position. */
export function metricsSetting(
  { metrics }: Scenario,
  extraMetrics: readonly string[],
): readonly [string, string] {
  const all = new Set([...metrics.map(({ text }) => text), ...extraMetrics]);
  return ["metrics", JSON.stringify(Array.from(all))];
}

/**
 * Returns the source with `metrics` added to the scenario's own. It parses only the first combination to find the
 * scenario's metrics. Other combinations are validated later.
 */
export function withMetrics(
  source: Result<SweepSource, readonly InputError[]>,
  metrics: readonly string[],
  vary: Variations = [],
): Result<SweepSource, readonly InputError[]> {
  if (!source.ok || metrics.length === 0) return source;
  const first = parseCombination(source.value, combinationAt(vary, 0));
  if (!first.ok) return first;
  const set = [...source.value.set, metricsSetting(first.value, metrics)];
  return { ok: true, value: { ...source.value, set } };
}

/**
 * Attributes errors in the generated `metrics` setting to the `--metric` option. `requested` holds the values of that
 * option. If it is empty, the errors are returned unchanged.
 */
export function asMetricErrors(
  errors: readonly InputError[],
  requested: readonly string[],
): readonly InputError[] {
  if (requested.length === 0) return errors;
  return errors.map((error) =>
    error.file.startsWith("--set metrics=") ? { ...error, file: "--metric" } : error,
  );
}
