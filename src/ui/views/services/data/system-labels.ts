import {
  cacheLoad,
  hitRatio,
  queueLoad,
  streamLoad,
  type CacheLoad,
  type CallGroup,
  type QueueLoad,
  type RunLoad,
  type StreamLoad,
} from "../../../../session/index.ts";
import { formatTime, pluralize, toPercent } from "../../../../base/index.ts";
import { formatInteger, formatMean, formatRate } from "../../../shared/format/time.ts";
import type { SampledFact } from "./load-labels.ts";

/** Variants of a label, from longest to shortest. */
type LabelVariants = readonly string[];

/**
 * Returns the labels of a cache, queue, or stream at the metrics sample with index `row`, most important first. Returns
 * undefined for other groups.
 */
export function formatSystemLabels(
  load: RunLoad,
  group: CallGroup,
  row: number,
): readonly LabelVariants[] | undefined {
  if (group.kind === "cache") return formatCacheLabels(cacheLoad(load, group, row));
  if (group.kind === "queue") return formatQueueLabels(queueLoad(load, group, row));
  return group.kind === "stream" ? formatStreamLabels(streamLoad(load, group, row)) : undefined;
}

/** Formats a fraction as a whole percentage, without rounding to 0% or 100%. */
export function formatWholePercent(fraction: number | undefined): string {
  if (fraction === undefined) return "–";
  const rounded = toPercent(fraction, 0);
  if (rounded === 100 && fraction < 1) return "> 99%";
  return rounded === 0 && fraction > 0 ? "< 1%" : `${rounded}%`;
}

function formatCacheLabels(now: CacheLoad): readonly LabelVariants[] {
  const { misses, stale, evicted, unwritten } = now;
  const ratio = hitRatio(now);
  const [percent, missesText, staleText, evictedText] = [
    formatWholePercent(ratio),
    ...[misses, stale, evicted].map(formatMean),
  ];
  return [
    ratio === undefined ? ["no reads"] : [`${percent} hit ratio`, `${percent} hits`, percent],
    misses === 0 ? [] : [`${missesText} misses/s`, `${missesText} miss/s`],
    stale === 0 ? [] : [`${staleText} stale hits/s`, `${staleText}/s stale`],
    unwritten < 0.5
      ? []
      : [pluralize(Math.round(unwritten), "unflushed write"), `${formatInteger(unwritten)} dirty`],
    evicted === 0 ? [] : [`${evictedText} evictions/s`, `${evictedText}/s evicted`],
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
      ? [{ label: "unflushed writes", isGauge: true, value: formatInteger(now.unwritten) }]
      : []),
  ];
}

function formatQueueLabels(now: QueueLoad): readonly LabelVariants[] {
  const { waiting, out, blocked, dead, redelivered, ageUs } = now;
  const [waitingText, inFlight, deadLetters, redeliveredText] = [waiting, out, dead, redelivered].map(
    formatMean,
  );
  const age = formatTime(ageUs);
  return [
    waiting < 0.5 ? ["empty"] : [`${waitingText} queued`],
    ageUs <= 0 || waiting < 0.5 ? [] : [`oldest: ${age}`, `age ${age}`],
    out < 0.5 ? [] : [`${inFlight} in flight`],
    blocked < 0.5
      ? []
      : [pluralize(Math.round(blocked), "blocked producer"), `${formatInteger(blocked)} blocked`],
    now.rejected === 0 ? [] : [`${formatRate(now.rejected)} rejected`],
    now.dropped === 0 ? [] : [`${formatRate(now.dropped)} dropped`],
    now.lost === 0 ? [] : [`${formatInteger(now.lost)} lost`],
    dead < 0.5 ? [] : [`${deadLetters} dead-lettered`, `${deadLetters} in DLQ`],
    redelivered === 0 ? [] : [`${redeliveredText}/s redelivered`, `${redeliveredText}/s resent`],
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

function formatStreamLabels({ lag, ageUs, redelivered, lost }: StreamLoad): readonly LabelVariants[] {
  const [lagText, redeliveredText, lostText] = [lag, redelivered, lost].map(formatMean);
  const age = formatTime(ageUs);
  return [
    lag < 0.5 ? ["no lag"] : [`consumer lag ${lagText}`, `lag ${lagText}`],
    lag < 0.5 ? [] : [`oldest: ${age}`, `age ${age}`],
    redelivered === 0 ? [] : [`${redeliveredText}/s redelivered`, `${redeliveredText}/s resent`],
    lost < 0.5 ? [] : [`${lostText} lost`],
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
