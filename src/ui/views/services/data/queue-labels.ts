import { formatTime } from "../../../../base/index.ts";
import { formatInteger, formatMean } from "../../../shared/format/time.ts";
import type { LabelVariants } from "../graph/pack-labels.ts";
import type { SampledFact } from "./load-labels.ts";
import { scaleTop } from "../charts/scale-top.ts";
import type { QueueLoad } from "../../../../session/index.ts";

/**
 * If a queue's capacity is at least this many times its longest length so far, the capacity is not used as the scale of
 * the drawing.
 */
const MAX_CAPACITY_RATIO = 100;

/**
 * Returns the queue length that fills the drawing. This is the queue's capacity, unless the queue is unbounded or its
 * capacity dwarfs `longest`. In those cases, it is `longest` rounded up.
 */
export function queueFullScale(
  { capacity }: Pick<QueueLoad, "capacity">,
  longest: number,
): { readonly full: number; readonly isBound: boolean } {
  const isBound = capacity > 0 && capacity < MAX_CAPACITY_RATIO * Math.max(1, longest);
  return { full: isBound ? capacity : scaleTop(longest), isBound };
}

export function formatQueueLabels(now: QueueLoad): readonly LabelVariants[] {
  const { waiting, out, blocked, dead, redelivered, ageUs } = now;
  const [waitingText, inFlight, deadLetters, redeliveredText] = [waiting, out, dead, redelivered].map(
    formatMean,
  );
  const rejectedOrDropped = now.rejected + now.dropped;
  const age = formatTime(ageUs);
  return [
    waiting < 0.5 ? ["empty"] : [`${waitingText} queued`],
    ageUs <= 0 || waiting < 0.5 ? [] : [`oldest: ${age}`, `age ${age}`],
    out < 0.5 ? [] : [`${inFlight} with consumers`, `${inFlight} out`],
    blocked < 0.5 ? [] : [`${formatInteger(blocked)} senders blocked`, `${formatInteger(blocked)} blocked`],
    rejectedOrDropped === 0 ? [] : [`${formatMean(rejectedOrDropped)} rejected`],
    now.lost === 0 ? [] : [`${formatInteger(now.lost)} lost`],
    dead < 0.5 ? [] : [dead === 1 ? "1 dead letter" : `${deadLetters} dead letters`, `${deadLetters} dead`],
    redelivered === 0 ? [] : [`${redeliveredText} redelivered`, `${redeliveredText} again`],
  ];
}

export function queueFacts(now: QueueLoad): readonly SampledFact[] {
  const rate = (value: number): string => `${formatMean(value)}/s`;
  const capacitySuffix =
    now.capacity > 0 && now.waiting <= now.capacity ? ` of ${formatInteger(now.capacity)}` : "";
  return [
    {
      label: "waiting",
      isGauge: true,
      value: `${formatInteger(now.waiting)}${capacitySuffix}`,
      isLong: true,
    },
    {
      label: "oldest message age",
      isGauge: true,
      value: now.ageUs > 0 ? formatTime(now.ageUs) : "–",
      isLong: true,
    },
    { label: "with consumers", isGauge: true, value: formatInteger(now.out), isLong: true },
    { label: "arrivals", value: rate(now.arrived) },
    { label: "done", value: rate(now.acknowledged) },
    { label: "redelivered", value: rate(now.redelivered) },
    { label: "rejected", value: rate(now.rejected) },
    { label: "dropped", value: rate(now.dropped) },
    { label: "dead letters", value: formatInteger(now.dead) },
    ...(now.lost > 0 ? [{ label: "lost", value: formatInteger(now.lost) }] : []),
    ...(now.blocked > 0 ? [{ label: "blocked", isGauge: true, value: formatInteger(now.blocked) }] : []),
  ];
}
