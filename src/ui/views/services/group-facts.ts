import { formatTime } from "../../../base/index.ts";
import { formatInteger, formatMean, formatRate } from "../../shared/format/time.ts";
import type { Fact } from "../../shared/components/facts.tsx";
import { cacheFacts, queueFacts, streamFacts } from "./data/system-labels.ts";
import {
  cacheLoad,
  queueLoad,
  streamLoad,
  type CallGroup,
  type RateWindow,
  type RunLoad,
} from "../../../session/index.ts";
import type { SampledFact } from "./data/load-labels.ts";

/**
 * Returns the metrics of a system or client group, from the last sample at or before `timeUs`. If one of its nodes has
 * crashed, paused, or come back up since that sample, gauges are shown as unknown.
 */
export function groupFacts(
  load: RunLoad,
  group: CallGroup,
  timeUs: number,
  window?: RateWindow,
): readonly Fact[] {
  const row = load.rowAt(timeUs);
  const facts = ownFacts(load, group, row, window);
  return load.isStale(group.nodes, timeUs)
    ? facts.map((fact) => (fact.isGauge === true ? { ...fact, value: "–" } : fact))
    : [...facts, ...waitFacts(load, group, row)];
}

/**
 * Returns counts of requests that are waiting for a specific resource, such as the CPU, a connection, or a bulkhead
 * slot. They supplement the group's main metrics. Counts of zero are omitted.
 */
function waitFacts(load: RunLoad, { name, kind }: CallGroup, row: number): readonly Fact[] {
  const gauge = (measure: string): number | undefined => load.series(name).at(measure, row);
  const [queued = 0, waiting] = [gauge("queued"), gauge("queue-length")];
  const counts = {
    "waiting for CPU, or paused": waiting === undefined ? queued : 0,
    "waiting for CPU": waiting === undefined ? 0 : queued - waiting,
    "waiting for a connection, or paused": kind === "load-balancer" || kind === "pooler" ? waiting : 0,
    "waiting for a key to move, or paused": kind === "router" ? waiting : 0,
    "CPU run queue length": gauge("run-queue-length"),
    "bulkhead queue length": gauge("bulkhead-queue-length"),
  };
  return Object.entries(counts).flatMap(([label, count = 0]) =>
    count > 0 ? [{ label, value: formatInteger(count) }] : [],
  );
}

function ownFacts(load: RunLoad, group: CallGroup, row: number, window?: RateWindow): readonly SampledFact[] {
  const { name, kind } = group;
  if (!["clients", "load-balancer", "service", "cache", "queue", "stream"].includes(kind)) return [];
  if (kind === "cache") return cacheFacts(cacheLoad(load, group, row, window));
  if (kind === "queue") return queueFacts(queueLoad(load, group, row, window));
  if (kind === "stream") return streamFacts(streamLoad(load, group, row, window));
  const facts = kind === "clients" ? clientFacts : kind === "load-balancer" ? balancerFacts : serviceFacts;
  return facts(load, name, row, window);
}

function clientFacts(load: RunLoad, name: string, row: number, window?: RateWindow): readonly SampledFact[] {
  const { started, ok, failed, repeated } = load.clients(name, row, window);
  return [
    { label: "request rate", value: formatRate(started) },
    { label: load.repeatsOf(name), value: formatRate(repeated) },
    { label: "goodput", value: formatRate(ok) },
    { label: "errors", value: formatRate(failed) },
    ...nonzeroRate("degraded responses", load.rate(name, "degraded", row, window)),
    ...nonzeroRate("slower than the SLO", load.rate(name, "slow", row, window)),
  ];
}

function nonzeroRate(label: string, rate = 0): Fact[] {
  return rate > 0 ? [{ label, value: formatRate(rate) }] : [];
}

function balancerFacts(
  load: RunLoad,
  name: string,
  row: number,
  window?: RateWindow,
): readonly SampledFact[] {
  const counterRate = (measure: string): string => formatRate(load.rate(name, measure, row, window) ?? 0);
  const gauge = (measure: string): string => formatInteger(load.series(name).at(measure, row) ?? 0);
  return [
    { label: "offered load", value: formatOffered(load, name, row, window) },
    { label: "responses", value: counterRate("responses") },
    { label: "no response", value: counterRate("failed") },
    { label: "retries", value: counterRate("retried") },
    { label: "in flight", isGauge: true, value: gauge("in-flight") },
    { label: "healthy backends", isGauge: true, value: formatInteger(load.serversInUse(name, row)) },
  ];
}

/** Includes the attempts that reached no replica, as the chart of the offered load does. */
function formatOffered(load: RunLoad, name: string, row: number, window?: RateWindow): string {
  const rate = (measure: string): number => load.rate(name, measure, row, window) ?? 0;
  return formatRate(rate("offered") + rate("no-replica"));
}

function serviceFacts(load: RunLoad, name: string, row: number, window?: RateWindow): readonly SampledFact[] {
  const { repeated, rejected, busy, slots, waiting, maxInFlight } = load.service(name, row, window);
  // These estimates need more requests than a short window has.
  const { inFlight, residenceUs, isSteady, capacity } = load.service(name, row);
  const littlesLaw =
    residenceUs === undefined || !isSteady
      ? ""
      : ` = ${formatRate((inFlight / residenceUs) * 1e6)} × ${formatTime(residenceUs)}`;
  // The queue holds up to `maxInFlight - slots` requests, shown as in "12 of 50". Omit that limit if `waiting` is above
  // it. That can happen because `waiting` includes requests that wait for the CPU or for a paused node, which
  // `maxInFlight` does not limit.
  const capacitySuffix =
    maxInFlight > 0 && waiting <= maxInFlight - slots ? ` of ${formatInteger(maxInFlight - slots)}` : "";
  return [
    { label: "active requests", isGauge: true, value: `${formatInteger(busy)} of ${formatInteger(slots)}` },
    { label: "queue length", isGauge: true, value: `${formatInteger(waiting)}${capacitySuffix}` },
    { label: `in flight, ${load.windowUs(row) / 1e6} s mean`, value: `${formatMean(inFlight)}${littlesLaw}` },
    { label: "offered load", value: formatOffered(load, name, row, window) },
    {
      label: "estimated capacity",
      isGauge: true,
      value: capacity === undefined ? "–" : formatRate(capacity),
    },
    { label: load.repeatsOf(name), value: formatRate(repeated) },
    { label: "rejected", value: formatRate(rejected) },
    ...nonzeroRate("degraded responses", load.rate(name, "degraded", row, window)),
  ];
}
