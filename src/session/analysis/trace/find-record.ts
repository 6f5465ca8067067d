import type { InFlight } from "../../api.ts";
import type { Columns } from "./columns.ts";
import { EventKind, isMessage } from "../../../runtime/index.ts";

/** Returns the record at which a message is delivered or dropped, or −1 if it has not been simulated yet. */
export function recordOfFlight(columns: Columns, { from, to, cause, tag, arrivesUs }: InFlight): number {
  return findAt(
    columns,
    arrivesUs,
    (record) =>
      columns.node[record] === to &&
      columns.peer[record] === from &&
      columns.tag[record] === tag &&
      columns.cause[record] === cause &&
      isMessage(columns.kind[record]!),
  );
}

/** Returns the record at which a timer due at `dueUs` fires, or −1 if it was reset or canceled. */
export function recordOfTimer(columns: Columns, node: number, tag: number, dueUs: number): number {
  return findAt(
    columns,
    dueUs,
    (record) =>
      columns.node[record] === node &&
      columns.tag[record] === tag &&
      columns.kind[record] === EventKind.timer,
  );
}

/** Returns the first fault record at time `us`, or −1 if there is none. */
export function recordOfFault(columns: Columns, us: number): number {
  let first = -1;
  for (let record = columns.lastAt(us); record >= 0 && columns.timeUs[record] === us; record--) {
    if (columns.kind[record] === EventKind.fault) first = record;
  }
  return first;
}

/** Returns the last record at time `us` that satisfies the predicate, or −1. */
function findAt(columns: Columns, us: number, isWanted: (record: number) => boolean): number {
  for (let record = columns.lastAt(us); record >= 0 && columns.timeUs[record] === us; record--) {
    if (isWanted(record)) return record;
  }
  return -1;
}
