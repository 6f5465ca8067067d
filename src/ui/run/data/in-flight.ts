import type { Columns } from "./columns.ts";
import { EventKind, NO_CAUSE } from "./kinds.ts";
import type { RunData } from "./run-data.ts";

/** A message on its way at some moment. `record` is where its flight ends; negative if the run stops before that. */
export interface Flight {
  readonly record: number;
  /** The record that sent it. */
  readonly cause: number;
  readonly from: number;
  readonly to: number;
  readonly tag: number;
  readonly sentUs: number;
  /** When it reaches its receiver. From then until `endUs` it waits there, because the node is busy or paused. */
  readonly arrivalUs: number;
  readonly endUs: number;
  /** The kind of the record that ends it: delivered, or how it is dropped. */
  readonly endKind: number;
}

/** Messages in flight or waiting at their receiver, `all` of them counted; `newest` are those sent last, in the order of their sending. */
export interface Flights {
  readonly all: number;
  readonly newest: readonly Flight[];
}

/**
 * The messages in flight right after record `event`, from the trace and the messages pending at its end: exact at every instant between two events,
 * without asking the engine. At most `most` are returned; of some only, where `isWanted` says which.
 */
export function flightsAt(
  { columns, flights, pending }: RunData,
  event: number,
  most: number,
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
  return { all: wanted.length, newest: wanted.slice(-most) };
}

/** Share of its way that a message has gone: 0 … 1. */
export function progressOf(flight: Flight, timeUs: number): number {
  const lengthUs = flight.arrivalUs - flight.sentUs;
  return lengthUs <= 0 ? 1 : Math.min(1, Math.max(0, (timeUs - flight.sentUs) / lengthUs));
}

export function flightOf(columns: Columns, record: number): Flight {
  const cause = columns.cause[record]!;
  return {
    record,
    cause,
    from: columns.peer[record]!,
    to: columns.node[record]!,
    tag: columns.tag[record]!,
    sentUs: cause === NO_CAUSE ? 0 : columns.timeUs[cause]!,
    arrivalUs: columns.timeUs[record]! - columns.waitUs[record]!,
    endUs: columns.timeUs[record]!,
    endKind: columns.kind[record]!,
  };
}
