import { take } from "../../base/index.ts";
import {
  toCanonicalJson,
  type ClientReply,
  type ClientRequest,
  type LogCell,
  type NodeNames,
} from "../../runtime/index.ts";
import { describeCommand, describeRequest, type KeyValue } from "../state-machine.ts";
import { entryAt, lastIndex, type DurableLog } from "./log.ts";

type Row = readonly [label: string, value: string];

/** Maximum number of recent log entries, and of keys, to show. */
const MAX_CELLS = 64;
const MAX_KEYS = 16;

/** Returns the most recent entries for the inspector. Those up to `committed` are marked as committed. */
export function logCells(log: DurableLog, committed: number): LogCell[] {
  const last = lastIndex(log);
  const first = Math.max(1, last - MAX_CELLS + 1);
  return Array.from({ length: last - first + 1 }, (_, offset) => {
    const index = first + offset;
    const { epoch, command } = entryAt(log, index)!;
    const label = command === null ? "–" : describeRequest(command);
    return { index, term: epoch, label, committed: index <= committed };
  });
}

export function logRow(log: DurableLog): Row {
  const count = lastIndex(log);
  return ["log", `${count === 1 ? "1 entry" : `${count} entries`}, durable to ${log.durable}`];
}

/** Returns inspector rows for the store's keys and values, up to a limit. */
export function keyRows(store: KeyValue): Row[] {
  const rows = take(store, MAX_KEYS).map(([key, value]): Row => [`key ${key}`, toCanonicalJson(value)]);
  return store.size > MAX_KEYS ? [...rows, ["…", `${store.size} keys in total`]] : rows;
}

/** Returns a short summary of a client request or response. */
export function describeClientMessage(message: ClientRequest | ClientReply, names: NodeNames): string {
  if (message.kind === "Request") return describeCommand(message);
  return message.outcome === "redirect" && message.leader !== undefined
    ? `redirect to ${names(message.leader)}`
    : message.outcome;
}
