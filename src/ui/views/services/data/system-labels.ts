import {
  cacheLoad,
  hitRatio,
  queueLoad,
  streamLoad,
  type CacheLoad,
  type CallGroup,
  type QueueLoad,
  type RateWindow,
  type RunLoad,
  type StreamLoad,
} from "../../../../session/index.ts";
import { formatTime, pluralize, toPercent } from "../../../../base/index.ts";
import { formatInteger, formatMean, formatRate } from "../../../shared/format/time.ts";
import type { SampledFact } from "./load-labels.ts";

/** Returns the labels of a cache, queue, or stream at the metrics sample with index `row`, most important first. */
export function formatSystemLabels(
  load: RunLoad,
  group: CallGroup,
  row: number,
  window?: RateWindow,
): string[] {
  const labels =
    group.kind === "cache"
      ? formatCacheLabels(cacheLoad(load, group, row, window))
      : group.kind === "queue"
        ? formatQueueLabels(queueLoad(load, group, row, window))
        : formatStreamLabels(streamLoad(load, group, row, window));
  return labels.filter((label) => label !== false);
}

/** Formats a fraction as a whole percentage, without rounding to 0% or 100%. */
export function formatWholePercent(fraction: number | undefined): string {
  if (fraction === undefined) return "–";
  const rounded = toPercent(fraction, 0);
  if (rounded === 100 && fraction < 1) return "> 99%";
  return rounded === 0 && fraction > 0 ? "< 1%" : `${rounded}%`;
}

function formatCacheLabels(now: CacheLoad): (string | false)[] {
  const { misses, stale, evicted, unwritten } = now;
  const ratio = hitRatio(now);
  return [
    ratio === undefined ? "no reads" : `${formatWholePercent(ratio)} hit ratio`,
    misses > 0 && `${formatMean(misses)} misses/s`,
    stale > 0 && `${formatMean(stale)} stale hits/s`,
    unwritten > 0 && `${formatInteger(unwritten)} unflushed`,
    evicted > 0 && `${formatMean(evicted)} evictions/s`,
  ];
}

export function cacheFacts(now: CacheLoad): readonly SampledFact[] {
  // A cache that is down reports zero capacity.
  const entries = now.capacity > 0 ? `${formatInteger(now.entries)} of ${formatInteger(now.capacity)}` : "–";
  return [
    { label: "entries", isGauge: true, value: entries },
    { label: "hits", value: formatRate(now.hits + now.stale) },
    { label: "misses", value: formatRate(now.misses) },
    { label: "stale hits", value: formatRate(now.stale) },
    { label: "evictions", value: formatRate(now.evicted) },
    { label: "writes", value: formatRate(now.writes) },
    ...(now.unwritten > 0
      ? [{ label: "unflushed keys", isGauge: true, value: formatInteger(now.unwritten) }]
      : []),
  ];
}

function formatQueueLabels(now: QueueLoad): (string | false)[] {
  const { waiting, out, blocked, rejected, dropped, lost, dead, redelivered, ageUs } = now;
  return [
    waiting > 0 ? `${formatInteger(waiting)} queued` : "empty",
    blocked > 0 && `${formatInteger(blocked)} blocked`,
    rejected > 0 && `${formatRate(rejected)} rejected`,
    dropped > 0 && `${formatRate(dropped)} dropped`,
    waiting > 0 && ageUs > 0 && `oldest: ${formatTime(ageUs)}`,
    out > 0 && `${formatInteger(out)} in flight`,
    lost > 0 && `${formatInteger(lost)} lost`,
    dead > 0 && `${formatInteger(dead)} dead-lettered`,
    redelivered > 0 && `${formatRate(redelivered)} redelivered`,
  ];
}

export function queueFacts(now: QueueLoad): readonly SampledFact[] {
  const capacitySuffix =
    now.capacity > 0 && now.waiting <= now.capacity ? ` of ${formatInteger(now.capacity)}` : "";
  return [
    { label: "queue length", isGauge: true, value: `${formatInteger(now.waiting)}${capacitySuffix}` },
    { label: "oldest message age", isGauge: true, value: now.ageUs > 0 ? formatTime(now.ageUs) : "–" },
    { label: "in flight", isGauge: true, value: formatInteger(now.out) },
    { label: "arrivals", value: formatRate(now.arrived) },
    { label: "acked", value: formatRate(now.acknowledged) },
    { label: "redelivered", value: formatRate(now.redelivered) },
    { label: "rejected", value: formatRate(now.rejected) },
    { label: "dropped", value: formatRate(now.dropped) },
    { label: "dead-lettered", value: formatInteger(now.dead) },
    ...(now.lost > 0 ? [{ label: "lost", value: formatInteger(now.lost) }] : []),
    ...(now.blocked > 0
      ? [{ label: "blocked producers", isGauge: true, value: formatInteger(now.blocked) }]
      : []),
  ];
}

function formatStreamLabels({ lag, ageUs, redelivered, lost, rebalances }: StreamLoad): (string | false)[] {
  return [
    lag > 0 ? `consumer lag ${formatInteger(lag)}` : "no lag",
    rebalances > 0 && pluralize(rebalances, "rebalance"),
    lag > 0 && `oldest: ${formatTime(ageUs)}`,
    redelivered > 0 && `${formatRate(redelivered)} redelivered`,
    lost > 0 && `${formatInteger(lost)} lost`,
  ];
}

export function streamFacts(now: StreamLoad): readonly SampledFact[] {
  return [
    { label: "consumer lag", isGauge: true, value: formatInteger(now.lag) },
    { label: "oldest message age", isGauge: true, value: now.lag > 0 ? formatTime(now.ageUs) : "–" },
    { label: "arrivals", value: formatRate(now.arrived) },
    { label: "processed", value: formatRate(now.processed) },
    { label: "redelivered", value: formatRate(now.redelivered) },
    { label: "lost", value: formatInteger(now.lost) },
    { label: "rebalances", value: formatInteger(now.rebalances) },
  ];
}
