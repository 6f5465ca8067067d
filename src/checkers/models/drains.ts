import type { Operation, Value } from "../../history/index.ts";

/**
 * Expands each `drain`, which dequeues until the queue is empty, into one dequeue per element, all spanning the drain's
 * interval. A final dequeue finds the queue empty and may take effect at any time until the end of the history. A lost
 * element is thus a violation, because the queue never becomes empty. An indeterminate drain may have taken every
 * element that no other operation took.
 */
export function expandDrains(operations: readonly Operation[]): readonly Operation[] {
  if (!operations.some(({ f }) => f === "drain")) return operations;
  const end =
    operations.reduce((latest, one) => Math.max(latest, one.invokeEntry, one.completeEntry), -1) + 1;
  const enqueued = operations.filter(({ f }) => f === "enqueue").length;
  return operations.flatMap((operation) => {
    if (operation.f !== "drain") return [operation];
    if (operation.type === "fail") return [];
    const dequeue = { ...operation, f: "dequeue", input: null };
    if (operation.type === "info") return Array.from({ length: enqueued }, () => ({ ...dequeue }));
    const taken = ((operation.output ?? []) as readonly Value[]).map((output) => ({ ...dequeue, output }));
    return [...taken, { ...dequeue, output: null, completeEntry: end }];
  });
}
