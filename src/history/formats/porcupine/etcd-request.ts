import type { Value } from "../../value.ts";

export type Fields = { readonly [name: string]: Value | undefined };

/** True for a request of etcd's robustness tests (tests/robustness/model/types.go). */
export function isEtcdRequest(input: Value): boolean {
  const { Type: type } = toFields(input);
  return typeof type === "string" && ("Txn" in toFields(input) || "Range" in toFields(input));
}

/** The key that one step of a transaction is about; of a range the first. */
export function keyOf({ Type: type, Put: put, Delete: deleted, Range: range }: Fields): Value | undefined {
  if (type === "put-operation") return toFields(put).Key;
  return type === "delete-operation" ? toFields(deleted).Key : toFields(range).Start;
}

/** Nothing for a deletion. */
export function writtenBy({ Type: type, Put: put }: Fields): Value {
  return type === "put-operation" ? textOf(toFields(put).Value) : null;
}

/** Long values are kept by their hashes. */
export function textOf(value: Value | undefined): Value {
  const { Value: text, Hash: hash } = toFields(value);
  return typeof text === "string" && text !== "" ? text : (hash ?? "");
}

export function errorOf(output: Value | undefined): string | undefined {
  if (output === undefined) return "never returned";
  const { Error: error, ClientError: refused } = toFields(output);
  const text = error ?? refused;
  return typeof text === "string" && text !== "" ? text : undefined;
}

export function toFields(value: Value | undefined): Fields {
  return typeof value === "object" && value !== null && !Array.isArray(value) ? (value as Fields) : {};
}

export function toList(value: Value | undefined): readonly Value[] {
  return Array.isArray(value) ? (value as readonly Value[]) : [];
}
