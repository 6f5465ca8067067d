import type { Operation } from "../../history/index.ts";

/**
 * Memoizes a function of an operation. A search needs the result of a long read in every state that it tries, but that
 * result depends only on the operation.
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
