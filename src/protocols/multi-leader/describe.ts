import { pluralize, formatDuration } from "../../base/index.ts";
import {
  describeOperation,
  toCanonicalJson,
  type NodeDescription,
  type NodeNames,
  type Value,
} from "../../runtime/index.ts";
import type { HybridStamp } from "../timestamps.ts";
import type { ClockKind } from "./clock.ts";
import { deliveredOf } from "./operation-based.ts";
import type { Stored } from "./state-based.ts";
import { contentOf, typeOf, valueOf } from "./contents.ts";
import type { AnyMessage, Summary, Update } from "./messages.ts";
import type { SessionResult, MultiLeaderState } from "./state.ts";

const MAX_KEYS = 8;

export function describe(state: MultiLeaderState, names: NodeNames): NodeDescription {
  const { options, stateBased, operationBased } = state;
  const keys = Array.from(state.contents.keys()).slice(0, MAX_KEYS);
  const hasClock = options.crdt === "lww-register" && options.clock !== "physical";
  const progress: NodeDescription["rows"] =
    options.replication === "operation"
      ? [
          ["delivered", formatCounts(deliveredOf(state), names)],
          ["waiting for earlier updates", String(operationBased.waiting.length)],
        ]
      : [
          ["version", String(stateBased.version)],
          ["acknowledged", formatCounts(stateBased.acknowledged, names)],
        ];
  return {
    rows: [
      ["data", options.crdt],
      ...keys.map((key) => [key, formatContent(state, key, names)] as const),
      ["own updates", String(state.count)],
      ...(hasClock ? [[`${options.clock} clock`, formatStampTime(state.clock, options.clock)] as const] : []),
      ...progress,
    ],
  };
}

/** Formats a key's value, such as `7, stamped 1.605s by n2`, or `bread, milk` for a set. */
function formatContent(state: MultiLeaderState, key: string, names: NodeNames): string {
  const value = valueOf(state, key);
  const stamp = typeOf(state).stampOf?.(contentOf(state, key));
  const stamped =
    stamp === undefined
      ? ""
      : `, stamped ${formatStampTime(stamp, state.options.clock)} by ${names(stamp.node)}`;
  if (!Array.isArray(value)) return toCanonicalJson(value) + stamped;
  return value.length === 0 ? "no elements" : (value as readonly Value[]).map(formatElement).join(", ");
}

function formatElement(element: Value): string {
  return typeof element === "string" ? element : toCanonicalJson(element);
}

/** Formats a Lamport counter or a time, followed by the logical component if it is not 0. */
function formatStampTime({ l, c }: HybridStamp, clock: ClockKind): string {
  return `${clock === "lamport" ? l : formatDuration(l)}${c > 0 ? ` + ${c}` : ""}`;
}

/** Formats counts per node, such as `n1 4, n2 7`, omitting zeros. */
function formatCounts(counts: readonly number[], names: NodeNames): string {
  const shown = counts.flatMap((count, node) => (count === 0 ? [] : [`${names(node)} ${count}`]));
  return shown.length === 0 ? "none" : shown.join(", ");
}

export function describeMessage(message: AnyMessage, names: NodeNames): string {
  switch (message.kind) {
    case "Updates":
      return message.updates.length === 1
        ? formatUpdate(message.updates[0]!, names)
        : `${pluralize(message.updates.length, "update")} of ${originsOf(message.updates).map(names).join(", ")}`;
    case "Summary":
      return `has ${formatCounts(message.delivered, names)}${formatClockReport(message)}`;
    case "Contents":
      return `version ${message.version}: ${message.contents.map(([key]) => key).join(", ")}`;
    case "ContentsReply":
      return `has version ${message.version}`;
    case "Request":
      return describeOperation(message);
    case "Response":
      return message.outcome;
  }
}

function formatClockReport({ clock }: Summary): string {
  return clock === undefined ? "" : `, and its clock shows ${formatDuration(clock.localUs)}`;
}

function formatUpdate({ origin, count, key }: Update, names: NodeNames): string {
  return `${names(origin)}'s update ${count}, of ${key}`;
}

function originsOf(updates: readonly Update[]): number[] {
  return Array.from(new Set(updates.map(({ origin }) => origin)));
}

/** Describes a disk cell. A session's cell holds its latest result, and a key's cell holds its content. */
export function describeCell(cell: string, value: unknown): string {
  if (cell.startsWith("session ")) return `request ${(value as SessionResult).id}`;
  return cell.startsWith("content ") ? `version ${(value as Stored).version}` : String(value);
}
