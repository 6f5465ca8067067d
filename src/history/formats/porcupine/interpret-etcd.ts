import { toKeyString, type Value } from "../../value.ts";
import type { CallInterpretation, RecordedCall } from "./recorded-call.ts";
import { addToGroup, isRecord } from "../../../base/index.ts";

/** A call and one operation derived from it. A call may yield several key-value operations, or none. */
export interface InterpretedCall {
  readonly call: RecordedCall;
  readonly interpretation: CallInterpretation;
}

export interface EtcdInterpretation {
  readonly interpreted: readonly InterpretedCall[];
  /** The number of requests omitted because they reveal nothing about current values. */
  readonly omittedCount: number;
  /** The number of multi-key requests. */
  readonly multiKeyCount: number;
}

/**
 * Converts the requests of etcd's robustness tests to single-key operations.
 *
 * - A condition on a key's revision becomes a condition on its value. Write responses and reads map revisions to
 *   values.
 * - A lease revocation becomes an indeterminate deletion of each value written under that lease.
 * - A multi-key request becomes one operation per key. This is sound because linearizability is local: if the whole
 *   history is linearizable, so is each key's. The atomicity of such requests is not checked.
 */
export function interpretEtcdCalls(calls: readonly RecordedCall[]): EtcdInterpretation {
  const history = readEtcdHistory(calls);
  const interpreted: InterpretedCall[] = [];
  let omittedCount = 0;
  let multiKeyCount = 0;
  for (const call of calls) {
    const isRevocation = toFields(call.input).Type === "leaseRevoke";
    const interpretations = interpretCall(call, history);
    if (interpretations.length === 0) omittedCount++;
    if (interpretations.length > 1 && !isRevocation) multiKeyCount++;
    for (const [part, interpretation] of interpretations.entries())
      interpreted.push({ call: isRevocation ? openCall(call) : partOfCall(call, part), interpretation });
  }
  return { interpreted, omittedCount, multiKeyCount };
}

/**
 * Returns a copy of the call that has no client and never returns, so it may take effect at any later time, or never.
 */
function openCall(call: RecordedCall): RecordedCall {
  return { ...call, client: null, returnedAt: undefined };
}

/**
 * Returns the call record for the key at index `part` of a multi-key request, which is checked as one operation per
 * key. These operations are concurrent and a client runs only one at a time, so each key after the first gets a made-up
 * client: `3.2`, `3.3` and so on for client 3.
 */
function partOfCall(call: RecordedCall, part: number): RecordedCall {
  return part === 0 ? call : { ...call, client: `${toKeyString(call.client)}.${part + 1}` };
}

function interpretCall(call: RecordedCall, history: EtcdHistory): readonly CallInterpretation[] {
  const { Type: type, Range: range, Txn: txn, LeaseRevoke: revoke } = toFields(call.input);
  if (type === "range") return readsOf(toFields(range), call, history);
  if (type === "txn") return transactionOf(toFields(txn), call, history);
  if (type !== "leaseRevoke") return [];
  const deleted = history.leased.get(toFields(revoke).LeaseID ?? null) ?? [];
  return deleted.map(([key, value]) => ({ ...casOf(key, value, null, "info"), output: null }));
}

/** Converts a range request to one read per key. Reads at an old revision are omitted. */
function readsOf(
  range: Fields,
  { output }: RecordedCall,
  { keys }: EtcdHistory,
): readonly CallInterpretation[] {
  const { Start: key, End: end = "", Revision: revision = 0 } = range;
  if (typeof key !== "string" || revision !== 0) return [];
  const error = errorOf(output);
  if (error === undefined)
    return foundIn(range, toFields(toFields(output).Range), keys).map(([one, value]) => readOf(one, value));
  return end === "" ? [{ f: "read", key, input: null, type: "fail", output: null, error }] : [];
}

/**
 * Returns the value of each key in a range, or null if it is absent. A truncated response covers the range only up to
 * its last key.
 */
function foundIn(
  { Start: start, End: end = "" }: Fields,
  { KVs: pairs, Count: count }: Fields,
  keys: readonly string[],
): (readonly [key: string, value: Value])[] {
  const found = toList(pairs).map(toFields);
  if (typeof start !== "string" || typeof end !== "string") return [];
  if (end === "") return [[start, found[0] === undefined ? null : textOf(found[0].Value)]];
  const values = new Map(found.map(({ Key: key, Value: value }) => [key, textOf(value)]));
  const isComplete = typeof count !== "number" || count <= found.length;
  const last = isComplete ? undefined : (found.at(-1)?.Key ?? "");
  const isInRange = (key: string): boolean =>
    key >= start && (end === "\0" || key < end) && (typeof last !== "string" || key <= last);
  return keys.filter(isInRange).map((key) => [key, values.get(key) ?? null]);
}

/** The values that a transaction observed at a key and wrote to it. Each is undefined if unknown. */
interface Effect {
  readonly observed?: Value;
  readonly written?: Value;
}

function transactionOf(
  { Conditions: conditions, OperationsOnSuccess: onSuccess, OperationsOnFailure: onFailure }: Fields,
  { output }: RecordedCall,
  history: EtcdHistory,
): readonly CallInterpretation[] {
  const { Failure: hasFailed, Results: results } = toFields(toFields(output).Txn);
  const error = errorOf(output);
  const isConditionFalse = hasFailed === true && error === undefined;
  const expected = toList(conditions).map(toFields);
  const effects = new Map<string, Effect>();
  const observe = (key: Value | undefined, observed: Value | undefined): void => {
    if (typeof key === "string" && observed !== undefined && !effects.has(key))
      effects.set(key, { observed });
  };
  if (!isConditionFalse)
    for (const condition of expected) observe(condition.Key, expectedValue(condition, history));
  for (const [at, step] of toList(isConditionFalse ? onFailure : onSuccess)
    .map(toFields)
    .entries()) {
    const response = toFields(toList(results)[at]);
    const key = keyOf(step);
    if (step.Type === "range-operation") {
      if (error !== undefined) continue;
      for (const [one, value] of foundIn(toFields(step.Range), response, history.keys)) observe(one, value);
    } else if (step.Type === "delete-operation" && error === undefined && response.Deleted === 0) {
      observe(key, null);
    } else if (typeof key === "string") {
      effects.set(key, { ...effects.get(key), written: writtenBy(step) });
    }
  }
  const interpreted = Array.from(effects).flatMap(([key, effect]) => interpretEffect(key, effect, error));
  return isConditionFalse && interpreted.length === 0
    ? toFailedCas(expected, toList(onSuccess), history)
    : interpreted;
}

function interpretEffect(
  key: string,
  { observed, written }: Effect,
  error: string | undefined,
): CallInterpretation[] {
  if (written === undefined)
    return observed === undefined || error !== undefined ? [] : [readOf(key, observed)];
  const type = error === undefined ? "ok" : "info";
  const interpretation =
    observed === undefined
      ? ({ f: "write", key, input: written, type, output: written } as const)
      : casOf(key, observed, written, type);
  return [error === undefined ? interpretation : { ...interpretation, error }];
}

/** Converts a transaction whose only condition did not hold to a failed cas. */
function toFailedCas(
  expected: readonly Fields[],
  onSuccess: readonly Value[],
  history: EtcdHistory,
): readonly CallInterpretation[] {
  const [condition] = expected;
  const key = condition?.Key;
  const old = condition === undefined ? undefined : expectedValue(condition, history);
  if (expected.length !== 1 || typeof key !== "string" || old === undefined) return [];
  const write = onSuccess
    .map(toFields)
    .find((step) => step.Type !== "range-operation" && keyOf(step) === key);
  return [casOf(key, old, write === undefined ? old : writtenBy(write), "fail")];
}

function readOf(key: string, value: Value): CallInterpretation {
  return { f: "read", key, input: null, type: "ok", output: value };
}

function casOf(key: string, old: Value, value: Value, type: CallInterpretation["type"]): CallInterpretation {
  return { f: "cas", key, input: [old, value], type, output: [old, value] };
}

/**
 * Converts a condition of an etcd transaction, such as "key x is at revision 7", to the value that the key must have.
 * Returns null if the key must be absent, and undefined if the history does not reveal the value.
 */
function expectedValue(
  { Key: key, ExpectedRevision: revision = 0, ExpectedVersion: version = 0 }: Fields,
  { revisions }: EtcdHistory,
): Value | undefined {
  if (revision === 0) return version === 0 ? null : undefined;
  if (typeof revision !== "number" || typeof key !== "string") return undefined;
  return revisions.get(revisionName(revision, key));
}

/** Facts derived from all requests in an etcd history. */
interface EtcdHistory {
  /** All keys in the history, sorted. */
  readonly keys: readonly string[];
  /** The value written to each key at each revision, keyed by `revisionName`. */
  readonly revisions: ReadonlyMap<string, Value>;
  /** The key-value pairs written under each lease. */
  readonly leased: ReadonlyMap<Value, readonly (readonly [key: string, value: Value])[]>;
}

function readEtcdHistory(calls: readonly RecordedCall[]): EtcdHistory {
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

function revisionName(revision: number, key: string): string {
  return `${revision} ${key}`;
}

type Fields = { readonly [name: string]: Value | undefined };

/** Returns whether the input is a request from etcd's robustness tests (tests/robustness/model/types.go). */
export function isEtcdRequest(input: Value): boolean {
  const { Type: type } = toFields(input);
  return typeof type === "string" && ("Txn" in toFields(input) || "Range" in toFields(input));
}

/** Returns the key of a transaction step, or the first key of a range. */
function keyOf({ Type: type, Put: put, Delete: deleted, Range: range }: Fields): Value | undefined {
  if (type === "put-operation") return toFields(put).Key;
  return type === "delete-operation" ? toFields(deleted).Key : toFields(range).Start;
}

/** Returns the value that a step writes, or null for a deletion. */
function writtenBy({ Type: type, Put: put }: Fields): Value {
  return type === "put-operation" ? textOf(toFields(put).Value) : null;
}

/** Returns a value's text, or its hash if the value was too long to be recorded. */
function textOf(value: Value | undefined): Value {
  const { Value: text, Hash: hash } = toFields(value);
  return typeof text === "string" && text !== "" ? text : (hash ?? "");
}

function errorOf(output: Value | undefined): string | undefined {
  if (output === undefined) return "never returned";
  const { Error: error, ClientError: clientError } = toFields(output);
  const text = error ?? clientError;
  return typeof text === "string" && text !== "" ? text : undefined;
}

function toFields(value: Value | undefined): Fields {
  return isRecord(value) ? value : {};
}

function toList(value: Value | undefined): readonly Value[] {
  return Array.isArray(value) ? (value as readonly Value[]) : [];
}
