import { toCanonicalJson, type NodeDescription, type NodeId, type NodeNames } from "../../runtime/index.ts";
import { valueAt } from "../../base/index.ts";
import { describeCommand } from "../state-machine.ts";
import type { VectorClock } from "../timestamps.ts";
import { awaitedBy, describeWrite, firstMissing, type Missing } from "./visibility.ts";
import type { CausalMessage, Write } from "./messages.ts";
import type { CausalState } from "./state.ts";
import { seenBy } from "./requests.ts";

type Row = readonly [label: string, value: string];

/** Returns the name of the replica with the given index in the group. */
type OriginNames = (origin: number) => string;

/** Maximum number of keys to list, and of writes to list individually for one message. */
const MAX_KEYS = 16;
const MAX_WRITES = 3;

/** Describes a replica for the inspector: its visible data, and the writes and requests that are blocked. */
export function describe(state: CausalState, names: NodeNames): NodeDescription {
  const origins: OriginNames = (origin) => names(state.replicas[origin]!);
  const received = state.logs.map(({ length }) => length);
  const held = heldWrites(state);
  const blocked = held.find((write) => awaitedBy(state, write) !== undefined);
  const [waiting] = state.waiting;
  return {
    ...(waiting !== undefined && { brief: `delays ${names(waiting.client)}` }),
    ...(blocked !== undefined && { brief: `holds back ${blocked.key}` }),
    rows: [
      ["visible", formatCounts(state.visible, origins)],
      ["received", formatCounts(received, origins)],
      ["Lamport clock", String(state.clock)],
      ...held.map((write) => heldRow(state, write, origins)),
      ...waitingRows(state, names, origins),
      ...keyRows(state),
    ],
  };
}

/**
 * Returns the writes that have arrived but are being held back. For each origin replica, these are the next log entry
 * that is not yet visible and any writes that arrived out of order.
 */
function heldWrites(state: CausalState): Write[] {
  return state.logs.flatMap((log, origin) => {
    const next = valueAt(log, state.visible[origin]!);
    return [...(next === undefined ? [] : [next]), ...state.outOfOrder[origin]!.values()];
  });
}

function heldRow(state: CausalState, write: Write, origins: OriginNames): Row {
  const missing = awaitedBy(state, write);
  return [
    `held ${describeWrite(write)}`,
    missing === undefined ? "waits for the disk" : formatWait(missing, origins),
  ];
}

function waitingRows(state: CausalState, names: NodeNames, origins: OriginNames): Row[] {
  return state.waiting.map(({ client, request }) => [
    `${names(client)} ${describeCommand(request)}`,
    formatWait(firstMissing(state, seenBy(request))!, origins),
  ]);
}

function formatWait({ origin, number }: Missing, origins: OriginNames): string {
  return `waits for write ${number} of ${origins(origin)}`;
}

function keyRows({ store }: CausalState): Row[] {
  const rows: Row[] = [];
  for (const [key, { value, stamp }] of store) {
    if (rows.length === MAX_KEYS) return [...rows, ["…", `${store.size} keys in total`]];
    rows.push([`key ${key}`, `${toCanonicalJson(value)}, stamp ${stamp.counter}`]);
  }
  return rows;
}

/** Returns a short summary of a message. */
export function describeMessage(
  message: CausalMessage,
  names: NodeNames,
  replicas: readonly NodeId[],
): string {
  const origins: OriginNames = (origin) => names(replicas[origin]!);
  switch (message.kind) {
    case "Writes":
      return message.writes.length > MAX_WRITES
        ? `${message.writes.length} writes`
        : message.writes.map((write) => formatWrite(write, origins)).join("; ");
    case "Digest":
      return `has ${formatCounts(message.received, origins)}`;
    case "Request":
      return describeCommand(message);
    case "Response":
      return message.outcome === "redirect" && message.leader !== undefined
        ? `redirect to ${names(message.leader)}`
        : message.outcome;
  }
}

function formatWrite(write: Write, origins: OriginNames): string {
  const depends = formatCounts(write.dependencies, origins);
  return `${describeWrite(write)}, write ${write.number} of ${origins(write.origin)}${depends === "nothing" ? "" : ` after ${depends}`}`;
}

/** Formats the number of writes per replica, such as `n1 3, n3 1`. */
function formatCounts(clock: VectorClock, origins: OriginNames): string {
  const counts = clock.flatMap((count, origin) => (count === 0 ? [] : [`${origins(origin)} ${count}`]));
  return counts.length === 0 ? "nothing" : counts.join(", ");
}
