import { toPercent } from "../../../../base/index.ts";
import { formatInteger, formatMean } from "../../../shared/format/time.ts";
import type { LabelVariants } from "../graph/pack-labels.ts";
import type { CallGroup } from "./call-graph.ts";
import { RATE_WINDOW_US, type RunLoad, type SampledFact } from "./run-load.ts";

/** A cache's load at one sample. Rates are per second, averaged over the last few seconds. */
export interface CacheLoad {
  readonly hits: number;
  readonly misses: number;
  /** Reads served from an expired entry. */
  readonly stale: number;
  readonly writes: number;
  readonly evicted: number;
  readonly entries: number;
  readonly room: number;
  /** Acknowledged writes that have not yet reached the store. */
  readonly unwritten: number;
}

export function cacheLoad(
  load: RunLoad,
  { name }: CallGroup,
  row: number,
  meanUs = RATE_WINDOW_US,
): CacheLoad {
  const rate = (measure: string): number => load.rate(name, measure, row, meanUs) ?? 0;
  const level = (measure: string, at = row): number => load.series(name).at(measure, at) ?? 0;
  return {
    hits: rate("hits"),
    misses: rate("misses"),
    stale: rate("stale"),
    writes: rate("writes"),
    evicted: rate("evicted"),
    entries: level("entries"),
    room: level("limit", Math.max(0, row)),
    unwritten: level("unwritten"),
  };
}

export const readsOf = ({ hits, misses, stale }: CacheLoad): number => hits + misses + stale;

/** Returns the fraction of reads served from the cache, including stale hits, or undefined if there were no reads. */
export function hitRatio(now: CacheLoad): number | undefined {
  const reads = readsOf(now);
  return reads > 0 ? (now.hits + now.stale) / reads : undefined;
}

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
  const [percent, missed, old, gone] = [
    formatWholePercent(ratio),
    ...[misses, stale, evicted].map(formatMean),
  ];
  return [
    ratio === undefined ? ["no reads"] : [`${percent} hit ratio`, `${percent} hits`, percent],
    misses === 0 ? [] : [`${missed} misses/s`, `${missed} misses`],
    stale === 0 ? [] : [`${old} stale`],
    unwritten < 0.5
      ? []
      : [`${formatInteger(unwritten)} not written yet`, `${formatInteger(unwritten)} unwritten`],
    evicted === 0 ? [] : [`${gone} evicted`],
  ];
}

export function cacheFacts(now: CacheLoad): readonly SampledFact[] {
  // A cache that is down reports zero capacity.
  const entries = now.room > 0 ? `${formatInteger(now.entries)} of ${formatInteger(now.room)}` : "–";
  const rate = (value: number): string => `${formatMean(value)}/s`;
  return [
    { label: "entries", isLevel: true, value: entries, isLong: true },
    { label: "hits", value: rate(now.hits + now.stale) },
    { label: "misses", value: rate(now.misses) },
    { label: "stale", value: rate(now.stale) },
    { label: "evicted", value: rate(now.evicted) },
    { label: "writes", value: rate(now.writes) },
    ...(now.unwritten > 0
      ? [{ label: "not written yet", isLevel: true, value: formatInteger(now.unwritten) }]
      : []),
  ];
}
