import { addToGroup } from "../../../base/index.ts";
import type { Value } from "../../value.ts";
import { errorOf, keyOf, textOf, toFields, toList, writtenBy } from "./etcd-request.ts";
import type { RecordedCall } from "./recorded-call.ts";

/** Facts derived from all requests in an etcd history. */
export interface EtcdHistory {
  /** All keys in the history, sorted. */
  readonly keys: readonly string[];
  /** The value written to each key at each revision, keyed by `revisionName`. */
  readonly revisions: ReadonlyMap<string, Value>;
  /** The key-value pairs written under each lease. */
  readonly leased: ReadonlyMap<Value, readonly (readonly [key: string, value: Value])[]>;
}

export function readEtcdHistory(calls: readonly RecordedCall[]): EtcdHistory {
  const keys = new Set<string>();
  const revisions = new Map<string, Value>();
  const leased = new Map<Value, (readonly [string, Value])[]>();
  const add = (revision: Value | undefined, key: Value | undefined, value: Value): void => {
    if (typeof key !== "string") return;
    keys.add(key);
    if (typeof revision === "number") revisions.set(revisionName(revision, key), value);
  };
  for (const { input, output } of calls) {
    const { Txn: response, Range: range, Revision: revision } = toFields(output);
    const request = toFields(toFields(input).Txn);
    const hasFailed = toFields(response).Failure === true;
    const isKnown = response !== null && response !== undefined && errorOf(output) === undefined;
    for (const step of toList(hasFailed ? request.OperationsOnFailure : request.OperationsOnSuccess).map(
      toFields,
    ))
      if (step.Type !== "range-operation") add(isKnown ? revision : undefined, keyOf(step), writtenBy(step));
    for (const found of [toFields(range), ...toList(toFields(response).Results).map(toFields)])
      for (const { Key: key, Value: value, ModRevision: written } of toList(found.KVs).map(toFields))
        add(written, key, textOf(value));
    for (const { Put: put } of toList(request.OperationsOnSuccess).map(toFields)) {
      const { LeaseID: lease = 0, Key: key, Value: value } = toFields(put);
      if (lease === 0 || typeof key !== "string") continue;
      addToGroup(leased, lease, [key, textOf(value)]);
    }
  }
  return { keys: [...keys].sort(), revisions, leased };
}

export function revisionName(revision: number, key: string): string {
  return `${revision} ${key}`;
}
