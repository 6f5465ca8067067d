import type { Value } from "../../value.ts";
import { isRecord } from "../../../base/index.ts";

export type Fields = { readonly [name: string]: Value | undefined };

/** Returns whether the input is a request from etcd's robustness tests (tests/robustness/model/types.go). */
export function isEtcdRequest(input: Value): boolean {
  const { Type: type } = toFields(input);
  return typeof type === "string" && ("Txn" in toFields(input) || "Range" in toFields(input));
}

/** Returns the key of a transaction step, or the first key of a range. */
export function keyOf({ Type: type, Put: put, Delete: deleted, Range: range }: Fields): Value | undefined {
  if (type === "put-operation") return toFields(put).Key;
  return type === "delete-operation" ? toFields(deleted).Key : toFields(range).Start;
}

/** Returns the value that a step writes, or null for a deletion. */
export function writtenBy({ Type: type, Put: put }: Fields): Value {
  return type === "put-operation" ? textOf(toFields(put).Value) : null;
}

/** Returns a value's text, or its hash if the value was too long to be recorded. */
export function textOf(value: Value | undefined): Value {
  const { Value: text, Hash: hash } = toFields(value);
  return typeof text === "string" && text !== "" ? text : (hash ?? "");
}

export function errorOf(output: Value | undefined): string | undefined {
  if (output === undefined) return "never returned";
  const { Error: error, ClientError: clientError } = toFields(output);
  const text = error ?? clientError;
  return typeof text === "string" && text !== "" ? text : undefined;
}

export function toFields(value: Value | undefined): Fields {
  return isRecord(value) ? value : {};
}

export function toList(value: Value | undefined): readonly Value[] {
  return Array.isArray(value) ? (value as readonly Value[]) : [];
}
