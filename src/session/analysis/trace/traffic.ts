import { NO_CAUSE } from "../../../kernel/index.ts";
import { EventKind, isMessage } from "../../../runtime/index.ts";
import type { RunInfo } from "../../api.ts";
import type { RunData } from "../run-data.ts";
import { flightsAt, type Flight } from "./in-flight.ts";
import { isActiveLeader } from "./node-history.ts";
import { Operations, type Operation } from "./operations.ts";

/**
 * Returns the replica that a client relies on from `event` on: the one that serves its next operation, or else the
 * first that it ever calls. Returns −1 if the client has sent nothing.
 */
export function usualContactOf(data: RunData, client: number, event: number): number {
  const own = data.operations.ofNode(client);
  const next = own[Operations.countUntil(own, event)];
  if (next?.outcome === "ok") return contactOf(data, next, next.completeEvent);
  return data.classes.list.find(({ kind, peer }) => peer === client && isMessage(kind))?.node ?? -1;
}

/**
 * Returns the replica that has responded to an operation by `event`, or else the one that its client called last.
 * Returns −1 if the trace has no such message.
 */
export function contactOf(data: RunData, { node, completeEvent }: Operation, event: number): number {
  const { columns, classes } = data;
  if (completeEvent <= event && columns.kind[completeEvent] === EventKind.deliver)
    return columns.peer[completeEvent]!;
  const until = Math.min(event, completeEvent);
  const isSent = Uint8Array.from(classes.list, ({ kind, peer }) => Number(peer === node && isMessage(kind)));
  const arrived = classes.previousWanted(isSent, until + 1);
  const [flight] = flightsAt(data, until, 1, ({ from }) => from === node).newest;
  if (flight !== undefined && (arrived < 0 || flight.cause >= columns.causeOf(arrived))) return flight.to;
  return arrived < 0 ? -1 : columns.node[arrived]!;
}

/** A message that is more steps than this from a periodic timer does not count as its effect. */
const MAX_CAUSES = 6;

/**
 * Returns whether a message is background traffic, such as a heartbeat or an anti-entropy digest: a periodic timer
 * caused it, and it is no part of a client request or an election. Updates that a node other than a leader sends on a
 * timer are not background traffic, because gossip protocols replicate that way.
 */
export function isBackground({ nodes, tags }: RunInfo, data: RunData, flight: Flight): boolean {
  const { kind, node, tag } = data.columns;
  let { family } = tags[flight.tag]!;
  let hasUpdates = false;
  for (let record = flight.cause, step = 0; record !== NO_CAUSE && step < MAX_CAUSES; step++) {
    if (family === "client" || family === "vote" || nodes[node[record]!]?.kind === "client") return false;
    hasUpdates ||= family === "append";
    const before = data.columns.causeOf(record);
    if (kind[record] === EventKind.timer) {
      const isPeriodic = kind[before] === EventKind.timer || kind[before] === EventKind.start;
      if (isPeriodic) return !hasUpdates || isActiveLeader(data.nodes.at(node[record]!, record));
    } else if (isMessage(kind[record]!)) ({ family } = tags[tag[record]!]!);
    record = before;
  }
  return false;
}

/** Counts the requests from one set of nodes that another has handled or lost in a time span. */
export function countRequests(
  { tags }: RunInfo,
  { classes, columns }: RunData,
  [from, to]: readonly [readonly number[], readonly number[]],
  [fromUs, toUs]: readonly [number, number],
): number {
  const isRequest = Uint8Array.from(classes.list, ({ kind, node, peer, tag }) =>
    Number(isMessage(kind) && to.includes(node) && from.includes(peer) && tags[tag]?.reply === false),
  );
  const until = (timeUs: number): number => classes.countWanted(isRequest, columns.lastAt(timeUs) + 1);
  return until(toUs) - until(fromUs);
}

/** Returns whether a lesson is about the roles of the replicas, so that the data of its background load is a distraction. */
export function isAboutRoles({ figure, nodes }: RunInfo): boolean {
  return (
    figure?.lanes?.join() === "replicas" &&
    nodes.every(({ kind, hasRate }) => kind !== "client" || hasRate === true)
  );
}
