import { formatDuration, take } from "../../base/index.ts";
import {
  formatTransactionSteps,
  toCanonicalJson,
  type NodeDescription,
  type NodeNames,
} from "../../runtime/index.ts";
import { describeLock } from "../lock-table.ts";
import { describeClientMessage } from "../multi-version/requests.ts";
import { describeVersions } from "../multi-version/versions.ts";
import type { AnyMessage, Write } from "./messages.ts";
import { coordinatorOf } from "./placement.ts";
import type { SpannerState } from "./state.ts";

type Row = readonly [label: string, value: string];

const MAX_ROWS = 12;

/**
 * Describes a node for the inspector: its shard and the transactions that it coordinates. Times are in microseconds on
 * the nodes' clocks.
 */
export function describe(state: SpannerState, names: NodeNames): NodeDescription {
  const { shard, options } = state;
  return {
    role: "shard",
    term: 0,
    rows: [
      ["commit wait", options.commitWait ? "yes" : "no"],
      ["uncertainty", formatDuration(options.clockUncertaintyUs)],
      ["last timestamp", String(shard.lastTimestamp)],
      ["promised to readers", String(shard.promised)],
      ["coordinated", `${state.commits} committed, ${state.aborts} aborted`],
      ...coordinatedRows(state, names),
      ...participationRows(state, names),
      ...lockRows(state, names),
      ...take(shard.versions, MAX_ROWS).map(([key, list]): Row => [`key ${key}`, describeVersions(list)]),
    ],
  };
}

function coordinatedRows(state: SpannerState, names: NodeNames): Row[] {
  return take(state.coordinated.values(), MAX_ROWS).map(({ id, phase, request, timestamp }): Row => {
    const at = timestamp === 0 ? "" : ` at ${timestamp}`;
    return [formatId(state, id, names), `${formatTransactionSteps(request.value, false)}: ${phase}${at}`];
  });
}

function participationRows(state: SpannerState, names: NodeNames): Row[] {
  return take(state.shard.participations.values(), MAX_ROWS).map(({ id, phase, writes, timestamp }): Row => {
    const at = timestamp === 0 ? "" : ` at ${timestamp}`;
    return [`${formatId(state, id, names)} here`, [`${phase}${at}`, ...writes.map(formatWrite)].join(", ")];
  });
}

function lockRows(state: SpannerState, names: NodeNames): Row[] {
  const { locks } = state.shard;
  return take(locks.locks.keys(), MAX_ROWS).map((key): Row => [
    `lock ${key}`,
    describeLock(locks, key, (owner) => formatId(state, owner, names)),
  ]);
}

/** Formats a transaction ID as its coordinator and its start time on that node's clock, such as `n1@105200`. */
function formatId(state: SpannerState, id: number, names: NodeNames): string {
  return `${names(coordinatorOf(state, id))}@${Math.floor(id / state.replicas.length)}`;
}

export function describeMessage(message: AnyMessage): string {
  switch (message.kind) {
    case "Request":
    case "Response":
      return describeClientMessage(message);
    case "Forward":
      return describeClientMessage(message.request);
    case "Lock":
      return `${message.key}, ${message.mode}`;
    case "LockReply":
      return `${message.key} = ${toCanonicalJson(message.value)}`;
    case "Wounded":
      return message.why;
    case "Prepare":
      return formatPrepare(message.reads, message.writes);
    case "Prepared":
    case "Commit":
      return `at ${message.timestamp}`;
    case "Read":
      return `${message.keys.join(" ")} at ${message.timestamp}`;
    case "ReadReply":
      return message.values.map(formatWrite).join(", ");
    case "Committed":
    case "Abort":
      return "";
  }
}

function formatPrepare(reads: readonly string[], writes: readonly Write[]): string {
  const read = reads.length === 0 ? [] : [`read ${reads.join(" ")}`];
  const written = writes.length === 0 ? [] : [`writes ${writes.map(formatWrite).join(", ")}`];
  return [...read, ...written].join("; ");
}

function formatWrite([key, value]: Write): string {
  return `${key} ${toCanonicalJson(value)}`;
}
