import { reachable } from "../../../base/index.ts";
import { toCanonicalJson, type Value } from "../../../history/index.ts";
import type { CheckView, ReplicaValues, RunInfo } from "../../api.ts";
import type { RunData } from "../run-data.ts";
import { hasValidResponse, Operations, outcomeAt, siblingsOf, type Operation } from "./operations.ts";

/** The number of a key's updates before its latest acknowledged write that are searched for concurrent ones. */
const MAX_OVERLAP = 300;

/** Names what is wrong with a replica's values just after `event`, or returns "" if nothing is. */
export function replicaFlaw(
  info: RunInfo,
  data: RunData,
  node: number,
  values: ReplicaValues,
  event: number,
): "" | "stale" | "lacks a write" | "diverged" {
  // A diverged replica can miss writes too, but "stale" would suggest that it only has to catch up.
  if (values.hasDiverged === true) return "diverged";
  if (!isStaleReplica(info, data, node, values, event)) return "";
  // A "stale leader" is one that has been replaced, so its successor needs another label.
  return values.isLatestLeader === true ? "lacks a write" : "stale";
}

/**
 * Returns whether a replica lacks a write that was acknowledged or read, just after `event`. If the history does not decide that,
 * as for sets and counters, the replica is stale if another one has applied more updates and has a different value.
 */
function isStaleReplica(
  info: RunInfo,
  { operations }: RunData,
  node: number,
  { shown }: ReplicaValues,
  event: number,
): boolean {
  const isOwn = (write: Operation): boolean => isMeantFor(info, write, info.nodes[node]!.group);
  return shown.some(({ key, stored, isBehind }) => {
    // Values can repeat, so a read identifies a write only if another replica confirms that this one is behind.
    const seen = isBehind ? valuesRead(operations, key, event) : undefined;
    return isOverwritten(operations.updatesOf(key), isOwn, stored, event, event, seen) ?? isBehind;
  });
}

/** Returns the values that the latest reads of a key have returned by `event`, as canonical JSON. */
function valuesRead({ all }: Operations, key: string, event: number): ReadonlySet<string> {
  const count = Operations.countUntil(all, event);
  const reads = all
    .slice(Math.max(0, count - MAX_OVERLAP), count)
    .filter((one) => one.f === "read" && one.key === key && outcomeAt(one, event) === "ok");
  return new Set(reads.map(({ output }) => toCanonicalJson((output ?? null) as Value)));
}

/** Returns whether a successful read missed a write that was acknowledged before the read began. */
export function isStaleRead(info: RunInfo, { operations }: RunData, read: Operation): boolean {
  if (read.f !== "read" || read.outcome !== "ok" || read.isOpaque === true) return false;
  const isOwn = (write: Operation): boolean => isMeantFor(info, write, info.nodes[read.node]!.calls);
  const value = (read.output ?? null) as Value;
  return (
    isOverwritten(operations.updatesOf(read.key), isOwn, value, read.invokeEvent, read.completeEvent) === true
  );
}

/** Returns whether a write was sent to a system, or to a store that publishes its changes to that system. */
function isMeantFor({ nodes, calls }: RunInfo, write: Operation, system: string | undefined): boolean {
  const target = nodes[write.node]!.calls;
  if (target === system) return true;
  if (nodes.find(({ group }) => group === target)?.displayKind !== "store") return false;
  const calleesOf = (name: string | undefined) =>
    calls.filter(({ from }) => from === name).map(({ to }) => to);
  return reachable([target], calleesOf).has(system);
}

/**
 * Returns whether a register's `value` had been overwritten by `fromEvent`: it is neither the value of the latest write
 * acknowledged by then, nor that of a concurrent or later write up to `toEvent`. Returns undefined if no write was
 * acknowledged, or if the key is not a register.
 *
 * @param seen - Values that clients have read. A write of one of them counts as acknowledged.
 */
function isOverwritten(
  updates: readonly Operation[],
  isOwn: (operation: Operation) => boolean,
  value: Value,
  fromEvent: number,
  toEvent: number,
  seen?: ReadonlySet<string>,
): boolean | undefined {
  // A value may consist of the siblings of concurrent writes.
  const parts = siblingsOf(value) ?? (Array.isArray(value) ? (value as readonly Value[]) : []);
  const texts = [value, ...parts].map(toCanonicalJson);
  let latest: Operation | undefined;
  let first = 0;
  for (let index = Operations.countUntil(updates, toEvent) - 1; index >= first; index--) {
    const operation = updates[index]!;
    const { f, input, completeEvent } = operation;
    if (!isOwn(operation) || outcomeAt(operation, toEvent) === "fail") continue;
    if ((f !== "write" && f !== "cas") || operation.isOpaque === true) return undefined;
    if (latest !== undefined && completeEvent < latest.invokeEvent) continue;
    const written = (f === "cas" ? (input as readonly Value[])[1] : input) ?? null;
    const text = toCanonicalJson(written as Value);
    if (texts.includes(text)) return false;
    if (latest !== undefined || (outcomeAt(operation, fromEvent) !== "ok" && seen?.has(text) !== true))
      continue;
    latest = operation;
    first = Math.max(0, index - MAX_OVERLAP);
  }
  return latest === undefined ? undefined : true;
}

/** Returns the operation that completes the witness of each violated check. */
export function violatingOperations(
  { data }: { readonly data: RunData },
  checks: readonly CheckView[],
): ReadonlySet<Operation> {
  return new Set(
    checks.flatMap(({ verdict, witness = [] }) => {
      const operations =
        verdict === "invalid" ? witness.flatMap((entry) => data.operations.ofEntry(entry) ?? []) : [];
      const completed = operations.filter(hasValidResponse).sort((a, b) => a.completeEvent - b.completeEvent);
      // A write returns no value, so the wrong result is that of a read, even if the write completes later.
      return completed.findLast(({ f }) => f !== "write") ?? completed.at(-1) ?? [];
    }),
  );
}
