import type { LocatedEntry } from "../../entry.ts";
import { sortByTime } from "../../normalize/time-order.ts";
import { toKeyString, type Value } from "../../value.ts";
import type { InterpretedCall } from "./interpret-etcd.ts";

/**
 * Converts calls to history entries in time order. As in Porcupine, intervals that touch are concurrent: a call made at
 * the same time as another's return may have taken effect first.
 *
 * Porcupine does not require client IDs, and recorders that omit them report 0 for every call. A client with
 * overlapping calls therefore carries no session information, so each of its calls gets its own process.
 */
export function toTimeline(interpreted: readonly InterpretedCall[]): {
  entries: LocatedEntry[];
  overlapping: Value[];
} {
  const byClient = new Map<string, InterpretedCall[]>();
  const sorted = interpreted.toSorted((a, b) => a.call.calledAt - b.call.calledAt);
  for (const one of sorted) {
    const name = toKeyString(one.call.client);
    const calls = byClient.get(name);
    if (calls === undefined) byClient.set(name, [one]);
    else calls.push(one);
  }
  const numbers = [...byClient.values()].map(([first]) => first!.call.client);
  let nextProcess =
    numbers.reduce<number>((max, client) => Math.max(max, isNumber(client) ? client : -1), -1) + 1;
  const entries: LocatedEntry[] = [];
  const overlapping: Value[] = [];
  for (const calls of byClient.values()) {
    const { client } = calls[0]!.call;
    const isOverlapping = calls.some(({ call }, at) => at > 0 && call.calledAt < endOf(calls[at - 1]!));
    if (isOverlapping) overlapping.push(client);
    const process = isNumber(client) ? client : nextProcess++;
    const name = isNumber(client) || isOverlapping ? {} : { processName: toKeyString(client) };
    for (const [at, one] of calls.entries())
      addEntries(one, { process: isOverlapping && at > 0 ? nextProcess++ : process, ...name }, entries);
  }
  return { entries: sortByTime(entries), overlapping };
}

function isNumber(client: Value): client is number {
  return typeof client === "number" && Number.isSafeInteger(client) && client >= 0;
}

function endOf({ call }: InterpretedCall): number {
  return call.returnedAt ?? Infinity;
}

function addEntries(
  { call, interpretation }: InterpretedCall,
  caller: Pick<LocatedEntry, "process" | "processName">,
  entries: LocatedEntry[],
): void {
  const { f, key, input, type, output, error } = interpretation;
  const { calledAt, returnedAt, line, column } = call;
  const { process, processName } = caller;
  const add = (entryType: LocatedEntry["type"], value: Value, timeNs: number): void => {
    const timeUs = timeNs / 1000;
    // Use an object literal for the common case, because spreads are much slower.
    if (processName === undefined && key !== undefined)
      entries.push({ type: entryType, process, f, key, value, timeUs, line, column });
    else {
      const named = {
        ...(processName === undefined ? {} : { processName }),
        ...(key === undefined ? {} : { key }),
      };
      entries.push({ type: entryType, process, ...named, f, value, timeUs, line, column });
    }
  };
  add("invoke", input, calledAt);
  if (returnedAt === undefined) return;
  add(type, output, returnedAt);
  if (error !== undefined) entries.push({ ...entries.pop()!, error });
}
