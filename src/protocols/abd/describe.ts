import { take } from "../../base/index.ts";
import { toCanonicalJson, type NodeDescription, type NodeNames } from "../../runtime/index.ts";
import { describeRequest } from "../state-machines/key-value.ts";
import type { AnyMessage } from "./messages.ts";
import { SESSION_CELL } from "./replica.ts";
import type { AbdState } from "./state.ts";
import { INITIAL_VERSION, type Version } from "./version.ts";

/** Maximum number of keys, and of calls, to list. */
const MAX_ROWS = 8;

export function describe({ copies, calls }: AbdState, names: NodeNames): NodeDescription {
  const shownCopies = take(copies, MAX_ROWS);
  const inFlight = take(calls.values(), MAX_ROWS);
  return {
    rows: [
      ["keys", String(copies.size)],
      ...shownCopies.map(([key, version]) => [key, formatVersion(version, names)] as const),
      ...inFlight.map(
        ({ request, phase, answered }) =>
          [
            `${request.f} ${describeRequest(request)}`,
            `${phase} phase, responses from ${answered.map(names).join(", ") || "no node yet"}`,
          ] as const,
      ),
    ],
  };
}

/** Formats a version, such as `7 (tag 3 of n1)`. */
function formatVersion(version: Version, names: NodeNames): string {
  if (version.number === INITIAL_VERSION.number) return "nothing";
  return `${toCanonicalJson(version.value)} (tag ${version.number} of ${names(version.writer)})`;
}

export function describeMessage(message: AnyMessage, names: NodeNames): string {
  switch (message.kind) {
    case "Query":
      return message.key;
    case "QueryReply":
      return formatVersion(message.version, names);
    case "Update":
      return `${message.key} ${formatVersion(message.version, names)}`;
    case "UpdateReply":
      return "kept";
    case "Request":
      return `${message.f} ${describeRequest(message)}`;
    case "Response":
      return message.outcome;
  }
}

export function describeCell(cell: string, value: unknown, names: NodeNames): string {
  if (!cell.startsWith(SESSION_CELL)) return formatVersion(value as Version, names);
  return `operation ${value as number}`;
}
