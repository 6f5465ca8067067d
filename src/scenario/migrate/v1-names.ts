/** Converts the names of metrics, gauges, checks and claim functions from version 1 of the scenario format to version 2. */

const STATISTICS = ["mean", "sd", "min", "p10", "p25", "p50", "p75", "p90", "p95", "p99", "p99.9", "max"];

/**
 * The version 1 metric names that are converted to version 2 by replacing their first space with a hyphen. For example,
 * `cache hits` becomes `cache-hits`.
 */
const HYPHENATED_METRICS = [
  ...combine(["read latency", "write latency", "cas latency"], STATISTICS),
  ...combine(["operations", "reads", "writes", "cas"], ["ok", "fail", "info"]),
  ...combine(["requests"], ["expired", "throttled", "shed", "served"]),
  ...combine(["cache"], ["hits", "misses", "fetches", "evictions"]),
  ...combine(["messages"], ["dropped", "processed", "redelivered", "lost"]),
  "operations in-flight",
  "updates reordered",
  "cpu utilization",
  "dead letters",
  "message age max",
];

const METRICS: ReadonlyMap<string, string> = new Map([
  ...HYPHENATED_METRICS.map((name) => [name, name.replace(" ", "-")] as const),
  ...Object.entries({
    "comes-back": "recovered",
    answered: "availability",
    throughput: "goodput",
    "inside mean": "in-flight mean",
    "longest queue": "queue-length max",
    "requests repeated": "requests-retried",
    "requests waited": "requests-queued",
    "requests refused": "requests-rejected",
    "late answers": "late-responses",
    "latency queue": "queue-time",
    "latency work": "service-time",
    "latency network": "network-time",
    "latency backoff": "backoff-time",
    "latency pool": "pool-wait-time",
    "latency store": "store-time",
    "latency earlier attempts": "retry-time",
    "oldest message": "queue-age max",
    "lag max": "consumer-lag max",
    "time until waiting": "time-until queue-length",
    "time until busy": "time-until active",
    "time until lag": "time-until consumer-lag",
    "time-to-finish": "completion-time",
    "time-to-leader-heard": "time-to-leader-known",
    "term-rise": "term-increase",
    "returned-keys": "resurrected-keys",
    discarded: "discarded-writes",
    "updates lost": "updates-undelivered",
    "updates doubled": "updates-duplicated",
    delivered: "network-delivered",
    dropped: "network-dropped",
    "dropped lost": "network-dropped loss",
    "dropped cut": "network-dropped partition",
    "dropped down": "network-dropped down",
    "dropped overflow": "network-dropped overflow",
    "dropped closed": "network-dropped closed",
    "dropped by fault": "network-dropped fault",
    "missed-faults": "skipped-faults",
  }),
]);

const GAUGES: ReadonlyMap<string, string> = new Map(
  Object.entries({
    waiting: "queue-length",
    busy: "active",
    lag: "consumer-lag",
    alive: "healthy",
    room: "limit",
    slots: "concurrency",
    out: "in-flight-deliveries",
    "dead letters": "dead-letters",
    "in flight": "in-flight",
    "waiting for cpu": "run-queue-length",
    "waiting for pool": "bulkhead-queue-length",
    "burst in use": "burst-usage",
    "unconfirmed flushes": "unconfirmed-flushes",
    "overdue age": "overdue-age",
    "unacknowledged age": "unacknowledged-age",
  }),
);

/** Matches the name at the start of each term of a sum. Names with spaces come first, so that they match as a whole. */
const GAUGE_IN_SUM = new RegExp(
  String.raw`(?<=(?:^|\+)\s*)(?:${[...GAUGES.keys()].filter((name) => name.includes(" ")).join("|")}|[a-z-]+)`,
  "g",
);

const CHECKS: ReadonlyMap<string, string> = new Map(
  Object.entries({
    delivered: "at-least-once",
    "delivered-once": "at-most-once",
    "delivered-in-order": "ordered-delivery",
    "abd/tags-rise": "abd/monotonic-tags",
    "abd/one-value-a-tag": "abd/unique-tags",
    "causal/same-write": "causal/log-matching",
    "chain/acknowledged-survives": "chain/durability",
    "multi-paxos/one-command-a-slot": "multi-paxos/agreement",
    "multi-paxos/promises-hold": "multi-paxos/promise-durability",
    "multi-paxos/votes-keep-what-is-chosen": "multi-paxos/chosen-value-stability",
    "primary-backup/acknowledged-survives": "primary-backup/durability",
    "primary-backup/one-primary-an-epoch": "primary-backup/one-primary-per-epoch",
    "quorum/versions-never-go-back": "quorum/monotonic-versions",
    "spanner/timestamps-rise": "spanner/monotonic-timestamps",
    "transactional/commits-survive": "transactional/durability",
  }),
);

/**
 * Matches one token of a metric specification, such as `latency p99 of c1`. Quotes are skipped, and `,` and `=` end a
 * token. This lets the pattern also handle the form used in expressions, such as `metric("latency p99", from=2s)`.
 */
const WORD = /[^\s"',=]+(?:\s*=)?|[,=]/g;
const ENDS_METRIC_NAME = /^(?:of|from|to|number|,|.*=)$/s;

/**
 * Matches a call to `metric`, `check`, `violated` or `answer` in an expression. The function name or its argument may
 * need converting from version 1 to version 2. Also matches string literals, so that their contents are skipped.
 */
const LITERAL_OR_CALL =
  /"[^"]*"|'[^']*'|\b(metric|check|violated|answer)(\s*\()((?:"[^"]*"|'[^']*'|[^"')])*)\)/g;

/**
 * Converts the name in a metric request, such as `latency queue of c1 from 10s`, and keeps its clauses as written.
 * Returns any other text unchanged.
 */
export function migrateMetricName(text: string): string {
  const words = Array.from(text.matchAll(WORD));
  const clause = words.findIndex(([word]) => ENDS_METRIC_NAME.test(word));
  const name = clause < 0 ? words : words.slice(0, clause);
  const replacement = METRICS.get(name.map(([word]) => word).join(" "));
  if (replacement === undefined) return text;
  const last = name.at(-1)!;
  return text.slice(0, name[0]!.index) + replacement + text.slice(last.index + last[0].length);
}

/** Converts the name of a gauge, such as `busy`. Returns any other text unchanged. */
export function migrateGaugeName(text: string): string {
  return GAUGES.get(text) ?? text;
}

/**
 * Converts the gauge names in a sum from version 1 to version 2. For example, `waiting + busy of orders` becomes
 * `queue-length + active of orders`.
 */
export function migrateGaugeSum(text: string): string {
  return text.replaceAll(GAUGE_IN_SUM, migrateGaugeName);
}

/** Converts the name of a check, such as `abd/tags-rise`. Returns any other text unchanged. */
export function migrateCheckName(text: string): string {
  return CHECKS.get(text) ?? text;
}

/**
 * Converts the metrics, checks and `answer(…)` calls in a claim or condition. The condition of a search may also be a bare boolean
 * metric, such as `comes-back`. Returns any other text unchanged.
 */
export function migrateExpression(text: string): string {
  if (!text.includes("(")) return migrateMetricName(text);
  return text.replaceAll(LITERAL_OR_CALL, (match, name: string | undefined, open: string, args: string) => {
    if (name === undefined) return match;
    if (name === "answer") return `result${open}${args})`;
    const migrated = name === "metric" ? migrateMetricName(args) : args.replace(/[^\s"']+/, migrateCheckName);
    return `${name}${open}${migrated})`;
  });
}

/**
 * Converts the version 1 metric and check names in the query string of a sweep URL to version 2.
 *
 * A URL with `lightcone=2` is already current and is returned unchanged. Converting it would wrongly rename the version
 * 2 metric `throughput` to `goodput`.
 */
export function migrateSweepQuery(
  query: readonly (readonly [name: string, value: string])[],
): [name: string, value: string][] {
  const isCurrent = query.some(([name]) => name === "lightcone");
  return query.map(([name, value]) => {
    if (isCurrent) return [name, value];
    if (name === "constraint" || name === "cost") return [name, migrateExpression(value)];
    if (name === "show" && !query.some(([key, metric]) => key === "metric" && metric === value))
      return [name, migrateMetricName(migrateCheckName(value))];
    return [name, ["metric", "show", "against"].includes(name) ? migrateMetricName(value) : value];
  });
}

/** Returns every `"first second"` pair. */
function combine(firsts: readonly string[], seconds: readonly string[]): string[] {
  return firsts.flatMap((first) => seconds.map((second) => `${first} ${second}`));
}
