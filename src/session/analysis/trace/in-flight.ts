import type { Columns } from "./columns.ts";
import { EventKind } from "../../../runtime/index.ts";
import { NO_CAUSE } from "../../../kernel/index.ts";
import type { RunData } from "../run-data.ts";

/**
 * A message in flight. `record` is the index of its delivery or drop record. It is negative if the message is still in
 * flight when the run ends.
 */
export interface Flight {
  readonly record: number;
  /** The trace index of the event that sent the message. */
  readonly cause: number;
  readonly from: number;
  readonly to: number;
  readonly tag: number;
  readonly sentUs: number;
  /** Arrival time at the receiver. The message is then queued until `endUs` if the node is busy or paused. */
  readonly arrivalUs: number;
  readonly endUs: number;
  /** Kind of the final record: a delivery or a type of drop. */
  readonly endKind: number;
}

/**
 * The messages that are in flight or queued at their receiver. `all` is their total count. `newest` lists the most
 * recently sent ones, in send order.
 */
export interface Flights {
  readonly all: number;
  readonly newest: readonly Flight[];
}

/**
 * Returns the messages that are in flight just after the event at trace index `event`. Includes only those that satisfy
 * `isWanted`, and lists at most `limit` of them. The result is exact and needs no engine query: it is derived from the
 * trace and from the messages still pending at the end of the run.
 */
export function flightsAt(
  { columns, flights, pending }: RunData,
  event: number,
  limit: number,
  isWanted: (flight: Flight) => boolean = () => true,
): Flights {
  const open = flights.at(columns, event).map((record) => flightOf(columns, record));
  const lastUs = columns.timeUs[columns.length - 1] ?? 0;
  pending.forEach(({ from, to, tag, cause, dueUs, arrivalUs }, index) => {
    if (cause === NO_CAUSE || cause > event) return;
    const sentUs = columns.timeUs[cause]!;
    const endUs = Math.max(dueUs, lastUs + 1);
    open.push({
      record: -1 - index,
      cause,
      from,
      to,
      tag,
      sentUs,
      arrivalUs,
      endUs,
      endKind: EventKind.deliver,
    });
  });
  const wanted = open.filter(isWanted).sort((a, b) => a.cause - b.cause || a.record - b.record);
  return { all: wanted.length, newest: wanted.slice(-limit) };
}

/** Returns the fraction of its transit time that a message has completed, in [0, 1]. */
export function progressOf(flight: Flight, timeUs: number): number {
  const lengthUs = flight.arrivalUs - flight.sentUs;
  return lengthUs <= 0 ? 1 : Math.min(1, Math.max(0, (timeUs - flight.sentUs) / lengthUs));
}

export function flightOf(columns: Columns, record: number): Flight {
  const cause = columns.causeOf(record);
  return {
    record,
    cause,
    from: columns.peer[record]!,
    to: columns.node[record]!,
    tag: columns.tag[record]!,
    sentUs: cause === NO_CAUSE ? 0 : columns.timeUs[cause]!,
    arrivalUs: columns.timeUs[record]! - columns.waitUs(record),
    endUs: columns.timeUs[record]!,
    endKind: columns.kind[record]!,
  };
}
