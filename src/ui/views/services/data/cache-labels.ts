import { toPercent } from "../../../../base/index.ts";
import { formatInteger, formatMean } from "../../../shared/format/time.ts";
import type { LabelVariants } from "../graph/pack-labels.ts";
import type { SampledFact } from "./load-labels.ts";
import { hitRatio, type CacheLoad } from "../../../../session/index.ts";

/** Formats a fraction as a whole percentage, without rounding to 0% or 100%. */
export function formatWholePercent(fraction: number | undefined): string {
  if (fraction === undefined) return "–";
  const rounded = toPercent(fraction, 0);
  if (rounded === 100 && fraction < 1) return "> 99%";
  return rounded === 0 && fraction > 0 ? "< 1%" : `${rounded}%`;
}

export function formatCacheLabels(now: CacheLoad): readonly LabelVariants[] {
  const { misses, stale, evicted, unwritten } = now;
  const ratio = hitRatio(now);
  const [percent, missesText, staleText, evictedText] = [
    formatWholePercent(ratio),
    ...[misses, stale, evicted].map(formatMean),
  ];
  return [
    ratio === undefined ? ["no reads"] : [`${percent} hit ratio`, `${percent} hits`, percent],
    misses === 0 ? [] : [`${missesText} misses/s`, `${missesText} misses`],
    stale === 0 ? [] : [`${staleText} stale`],
    unwritten < 0.5
      ? []
      : [`${formatInteger(unwritten)} not written yet`, `${formatInteger(unwritten)} unwritten`],
    evicted === 0 ? [] : [`${evictedText} evicted`],
  ];
}

export function cacheFacts(now: CacheLoad): readonly SampledFact[] {
  // A cache that is down reports zero capacity.
  const entries = now.capacity > 0 ? `${formatInteger(now.entries)} of ${formatInteger(now.capacity)}` : "–";
  const rate = (value: number): string => `${formatMean(value)}/s`;
  return [
    { label: "entries", isGauge: true, value: entries, isLong: true },
    { label: "hits", value: rate(now.hits + now.stale) },
    { label: "misses", value: rate(now.misses) },
    { label: "stale", value: rate(now.stale) },
    { label: "evicted", value: rate(now.evicted) },
    { label: "writes", value: rate(now.writes) },
    ...(now.unwritten > 0
      ? [{ label: "not written yet", isGauge: true, value: formatInteger(now.unwritten) }]
      : []),
  ];
}
