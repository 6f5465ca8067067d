import { forkList, isAppendList } from "./collections/append-list.ts";
import { BugError } from "./assert.ts";
import { DenseMap } from "./collections/dense-map.ts";
import { isDenseMap, isPersistentMap } from "./collections/map-kinds.ts";

/**
 * Deep-copies plain data: primitives, arrays, plain objects, `Map`, `DenseMap`, `Set` and typed arrays. An `AppendList`
 * or `PersistentMap` is forked in constant time.
 *
 * @throws BugError for any other value, such as a closure or class instance, which programs must not store in their
 *   state.
 */
export function clone<T>(value: T): T {
  return copy(value) as T;
}

function copy(value: unknown): unknown {
  if (typeof value !== "object" || value === null) {
    if (typeof value === "function" || typeof value === "symbol") throw notPlainDataError(value);
    return value;
  }
  if (Array.isArray(value)) return copyArray(value);
  if (isAppendList(value)) return forkList(value);
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype === Object.prototype || prototype === null)
    return copyObject(value as Record<string, unknown>);
  if (value instanceof Map) return new Map(Array.from(value, ([key, item]) => [copy(key), copy(item)]));
  if (isPersistentMap(value)) return value.fork();
  if (isDenseMap(value)) return new DenseMap(Array.from(value, ([key, item]) => [key, copy(item)]));
  if (value instanceof Set) return new Set(Array.from(value, copy));
  if (ArrayBuffer.isView(value) && !(value instanceof DataView)) return (value as Uint8Array).slice();
  throw notPlainDataError(value);
}

/** Copies an array, preserving holes so that `forEach` and `map` also skip them in the copy. */
function copyArray(values: readonly unknown[]): unknown[] {
  const result = values.slice();
  for (let index = 0; index < result.length; index++) {
    const value = result[index];
    if (typeof value === "object" || typeof value === "function" || typeof value === "symbol")
      result[index] = copy(value);
  }
  return result;
}

/**
 * Copies an object with a spread, which is several times faster than assigning each key. A `__proto__` key is defined
 * as an own property, because assigning it would set the prototype.
 */
function copyObject(value: Record<string, unknown>): Record<string, unknown> {
  const result = { ...value };
  for (const key of Object.keys(result)) {
    const item = result[key];
    if (typeof item !== "object" && typeof item !== "function" && typeof item !== "symbol") continue;
    if (key === "__proto__") defineOwn(result, key, copy(item));
    else result[key] = copy(item);
  }
  return result;
}

function defineOwn(target: object, key: string, value: unknown): void {
  Object.defineProperty(target, key, { value, enumerable: true, configurable: true, writable: true });
}

function notPlainDataError(value: unknown): BugError {
  const typeName = typeof value === "object" ? (value?.constructor?.name ?? "object") : typeof value;
  return new BugError(`a program's state holds a ${typeName}; only plain data can be checkpointed`);
}
