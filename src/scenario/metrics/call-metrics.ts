/** Rate, errors and duration (the RED method, Wilkie 2015) for each endpoint of a system and each edge of the call graph. */
import { requestsOf } from "./requests.ts";
import { groupDigits, pluralize } from "../../base/index.ts";
import { MAX_NORMAL_IN_FLIGHT } from "../../metrics/index.ts";
import { sumCallCounts, type CallCounts } from "../../runtime/index.ts";
import { countEnded } from "./call-totals.ts";
import type { CallSide, Metric, RunView } from "./metric.ts";
import { formatEdge } from "./metric-request.ts";
import { perSecond } from "./operation-metrics.ts";
import { scalingOfStatistic, STATISTICS, summarizeHistogram } from "./summary-statistics.ts";

const NOUNS = { server: "requests at servers", caller: "calls" } as const;

type Side = Exclude<CallSide, "resource">;

export const callMetrics: readonly Metric[] = [
  define(
    "server",
    "server-requests",
    "Requests that ended at a server. Every system is a server, including load balancers, caches, queues, streams and stores. A request ends when the server responds or drops it because the caller canceled it, or when its `crashRate` crashes the server. Each attempt counts as one request. Health checks and other requests lost in a crash are not counted. A request that passes through several systems counts once at each. Use `of` to select a system. Use `endpoint` to select one of a service's endpoints or one of a store's operations.",
    countEnded,
  ),
  rate("server", "server-request-rate", "server-requests"),
  define(
    "server",
    "server-errors",
    "Requests at servers that failed or were rejected, redirected, shed or canceled. A subset of `server-requests`.",
    ({ errors }) => errors,
  ),
  ...fractions("server", "server", "server-requests"),
  ...latencies("server", "server", "from arrival to response"),
  define(
    "caller",
    "calls",
    "Calls that clients and systems completed. Each call is counted once when it ends, regardless of retries and hedges. Health checks and heartbeats are not counted. If the policy of a queue, stream, outbox or write-behind cache holds a message back, the message counts only after it is sent. Select a caller and a callee with `edge`, as in `calls edge shop->stock`.",
    countEnded,
  ),
  rate("caller", "call-rate", "calls"),
  define(
    "caller",
    "call-attempts",
    "Attempts made for the calls, including retries, hedges and redirects.",
    ({ attempts }) => attempts,
  ),
  define(
    "caller",
    "call-errors",
    "Calls that failed, timed out, were canceled, or were rejected by the caller's own policy.",
    ({ errors }) => errors,
  ),
  ...fractions("caller", "call", "calls"),
  ...latencies(
    "caller",
    "call",
    "from the start of the call to the response, including backoff and earlier attempts",
  ),
];

function define(
  side: Side,
  name: string,
  description: string,
  valueOf: (counts: CallCounts, view: RunView) => number | null,
): Metric {
  return {
    name,
    unit: "",
    scaling: "proportional",
    description,
    hasWindow: true,
    ...(side === "server" && { scope: "replicas" }),
    side,
    compute(view) {
      const counts = countsOf(side, view);
      return counts === undefined ? null : valueOf(counts, view);
    },
    note: describeUnfinished,
  };
}

/** Warns that these metrics omit unfinished work, if a large part of the clients' requests is unfinished. */
function describeUnfinished(view: RunView): string {
  const requests = requestsOf(view);
  const inFlight = requests.filter(({ endUs }) => endUs === undefined).length;
  return inFlight > MAX_NORMAL_IN_FLIGHT * requests.length
    ? `counts only finished work; ${groupDigits(inFlight)} of ${pluralize(requests.length, "client request")} still in flight`
    : "";
}

function rate(side: Side, name: string, counted: string): Metric {
  return {
    ...define(side, name, `\`${counted}\` per second of virtual time.`, (counts, { fromUs, untilUs }) =>
      perSecond(countEnded(counts), untilUs - fromUs),
    ),
    unit: "per s",
  };
}

function fractions(side: Side, prefix: string, counted: string): Metric[] {
  const fraction = (name: string, field: "errors" | "degraded", what: string): Metric => ({
    ...define(side, `${prefix}-${name}`, `The fraction of \`${counted}\` that ${what}.`, (counts) =>
      countEnded(counts) === 0 ? null : counts[field] / countEnded(counts),
    ),
    isFraction: true,
    scaling: "independent",
  });
  return [
    fraction("error-rate", "errors", `are \`${prefix}-errors\``),
    fraction("degraded-rate", "degraded", "succeeded with a degraded response"),
  ];
}

function latencies(side: Side, prefix: string, interval: string): Metric[] {
  return Object.entries(STATISTICS).map(([statistic, { fraction, isExact }]) => ({
    ...define(
      side,
      `${prefix}-latency ${statistic}`,
      `The ${statistic} latency of successful ${NOUNS[side]}, measured ${interval}.${fraction === undefined || isExact ? "" : " The relative error is at most 1/128."}`,
      (counts) => latencyMs(counts, statistic),
    ),
    unit: "ms",
    scaling: scalingOfStatistic(statistic),
  }));
}

/** Sums the counts of the replicas, endpoint, edge and time span that `view` selects. */
function countsOf(side: Side, { cluster, replicas, part = {} }: RunView): CallCounts | undefined {
  const { calls } = cluster.recorder;
  if (calls === undefined) return undefined;
  const { fromUs = 0, toUs = Infinity, endpoint, edge } = part;
  const index = calls.indexOf({ fromUs, toUs });
  const select = <Key>(
    table: ReadonlyMap<Key, ReadonlyMap<string, readonly CallCounts[]>>,
    isSelected: (key: Key, name: string) => boolean,
  ): CallCounts[] =>
    Array.from(table).flatMap(([key, row]) =>
      Array.from(row).flatMap(([name, byWindow]) => (isSelected(key, name) ? byWindow[index]! : [])),
    );
  return sumCallCounts(
    side === "server"
      ? select(calls.endpoints, (node, name) => replicas?.has(node) !== false && name === (endpoint ?? name))
      : select(calls.edges, (caller, callee) => edge === undefined || edge === formatEdge(caller, callee)),
  );
}

function latencyMs({ latency }: CallCounts, statistic: string): number | null {
  const us = summarizeHistogram(latency, statistic);
  return us === null ? null : us / 1000;
}
