/** Formats a setting for display. A JSON value is shown without quotes, such as `{at: 14s, change: orders}`. */
export function formatSettingLabel(name: string, value: string): string {
  const plain =
    value.startsWith("{") || value.startsWith("[") ? value.replaceAll(/"([^",:{}[\]]*)"/gu, "$1") : value;
  return `${name}: ${plain.replaceAll(/([:,])(?=\S)/gu, "$1 ")}`;
}

/** The mechanisms that name a variant, each with a pattern for its settings. The first match wins. */
const MECHANISMS: readonly (readonly [RegExp, string])[] = [
  [/retryBudget/, "Retry budget"],
  [/circuitBreaker/, "Circuit breaker"],
  [/bulkhead/, "Bulkhead"],
  [/initialBackoff/, "Backoff"],
  [/queueTimeout|loadShedding/, "Load shedding"],
  [/\blifo\b/, "LIFO queue"],
  [/maxInFlight|queueSize|maxLength/, "Queue limit"],
  [/singleFlight/, "Request coalescing"],
  [/propagateDeadline/, "Deadline propagation"],
  [/concurrency/, "Concurrency"],
  [/"load":/, "Traffic change"],
  [/policy/, "Policy change"],
];

/**
 * Returns a short name for a variant, such as "Retry budget". A single plain value is named by its setting, as in
 * "maxAttempts: 1".
 */
export function formatVariantName(set: readonly (readonly [name: string, value: string])[]): string {
  const [name = "", value = ""] = set[0] ?? [];
  if (set.length === 1 && !/^[[{]/.test(value)) return formatSettingLabel(name.replace(/^.*\./, ""), value);
  const text = set.flat().join(" ");
  // A variant that turns a mechanism off must not be named after it.
  return (
    (/\bfalse\b/.test(text) ? undefined : MECHANISMS.find(([pattern]) => pattern.test(text))?.[1]) ??
    "Variant"
  );
}
