import { formatTime } from "../../../../base/index.ts";
import { formatInteger, formatMean } from "../../../shared/format/time.ts";
import type { LabelVariants } from "../graph/pack-labels.ts";
import type { CallGroup } from "./call-graph.ts";
import { RATE_WINDOW_US, type RunLoad, type SampledFact } from "./run-load.ts";
import { scaleTop } from "../charts/scale-top.ts";

/** A queue's load at one sample. Rates are per second, averaged over the last few seconds. */
export interface QueueLoad {
  readonly arrived: number;
  readonly acknowledged: number;
  readonly redelivered: number;
  /** Rates of messages rejected or dropped because the queue was full or they expired. */
  readonly refused: number;
  readonly dropped: number;
  readonly waiting: number;
  /** Messages in flight at consumers. */
  readonly out: number;
  /** Producers blocked on a full queue. */
  readonly blocked: number;
  readonly dead: number;
  /** Messages lost so far, in a crash or because a consumer acknowledged them and then failed. */
  readonly lost: number;
  /** Age of the oldest queued message. */
  readonly ageUs: number;
  /** Maximum queue length, or 0 if unbounded. */
  readonly room: number;
  /** Maximum queue length of the largest replica. */
  readonly replicaRoom: number;
}

export function queueLoad(
  load: RunLoad,
  { name, nodes }: CallGroup,
  row: number,
  meanUs = RATE_WINDOW_US,
): QueueLoad {
  const rate = (measure: string): number => load.rate(name, measure, row, meanUs) ?? 0;
  const level = (measure: string, at = row): number => load.series(name).at(measure, at) ?? 0;
  return {
    arrived: rate("offered"),
    acknowledged: rate("acknowledged"),
    redelivered: rate("redelivered"),
    refused: rate("refused"),
    dropped: rate("dropped"),
    waiting: level("queued"),
    out: level("out"),
    blocked: level("blocked"),
    dead: level("dead-letters"),
    lost: level("lost"),
    ageUs: Math.max(0, ...load.levels("age", nodes, row)),
    room: level("limit", Math.max(0, row)),
    replicaRoom: Math.max(0, ...load.levels("limit", nodes, Math.max(0, row))),
  };
}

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
  { room }: Pick<QueueLoad, "room">,
  longest: number,
): { readonly full: number; readonly isBound: boolean } {
  const isBound = room > 0 && room < MAX_CAPACITY_RATIO * Math.max(1, longest);
  return { full: isBound ? room : scaleTop(longest), isBound };
}

export function formatQueueLabels(now: QueueLoad): readonly LabelVariants[] {
  const { waiting, out, blocked, dead, redelivered, ageUs } = now;
  const [wait, inFlight, deadLetters, again] = [waiting, out, dead, redelivered].map(formatMean);
  const rejectedOrDropped = now.refused + now.dropped;
  const age = formatTime(ageUs);
  return [
    waiting < 0.5 ? ["empty"] : [`${wait} queued`],
    ageUs <= 0 || waiting < 0.5 ? [] : [`oldest: ${age}`, `age ${age}`],
    out < 0.5 ? [] : [`${inFlight} with consumers`, `${inFlight} out`],
    blocked < 0.5 ? [] : [`${formatInteger(blocked)} senders blocked`, `${formatInteger(blocked)} blocked`],
    rejectedOrDropped === 0 ? [] : [`${formatMean(rejectedOrDropped)} rejected`],
    now.lost === 0 ? [] : [`${formatInteger(now.lost)} lost`],
    dead < 0.5 ? [] : [dead === 1 ? "1 dead letter" : `${deadLetters} dead letters`, `${deadLetters} dead`],
    redelivered === 0 ? [] : [`${again} redelivered`, `${again} again`],
  ];
}

export function queueFacts(now: QueueLoad): readonly SampledFact[] {
  const rate = (value: number): string => `${formatMean(value)}/s`;
  const capacitySuffix = now.room > 0 && now.waiting <= now.room ? ` of ${formatInteger(now.room)}` : "";
  return [
    {
      label: "waiting",
      isLevel: true,
      value: `${formatInteger(now.waiting)}${capacitySuffix}`,
      isLong: true,
    },
    {
      label: "oldest message age",
      isLevel: true,
      value: now.ageUs > 0 ? formatTime(now.ageUs) : "–",
      isLong: true,
    },
    { label: "with consumers", isLevel: true, value: formatInteger(now.out), isLong: true },
    { label: "arrivals", value: rate(now.arrived) },
    { label: "done", value: rate(now.acknowledged) },
    { label: "redelivered", value: rate(now.redelivered) },
    { label: "rejected", value: rate(now.refused) },
    { label: "dropped", value: rate(now.dropped) },
    { label: "dead letters", value: formatInteger(now.dead) },
    ...(now.lost > 0 ? [{ label: "lost", value: formatInteger(now.lost) }] : []),
    ...(now.blocked > 0 ? [{ label: "blocked", isLevel: true, value: formatInteger(now.blocked) }] : []),
  ];
}
