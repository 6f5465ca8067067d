import type { Operation } from "../../history/index.ts";

/**
 * Caches the result of `compute` for each operation. The linearization search examines the same operation many times,
 * so costly work, such as encoding the long list that a read returned, should be done only once.
 */
export function memoizeByOperation<T>(compute: (operation: Operation) => T): (operation: Operation) => T {
  const known = new WeakMap<Operation, { readonly value: T }>();
  return (operation) => {
    const found = known.get(operation);
    if (found !== undefined) return found.value;
    const value = compute(operation);
    known.set(operation, { value });
    return value;
  };
}
