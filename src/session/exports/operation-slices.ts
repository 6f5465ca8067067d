import { valuesOf } from "../../base/index.ts";
import { toOperations, toCanonicalJson, type Operation } from "../../history/index.ts";
import type { ExportInput } from "./export-input.ts";
import { LANE, line, processOf, type SliceLine } from "./trace-event.ts";

/**
 * Yields client operations as async slices, with a counter of open operations. An operation that never completes stays
 * open.
 */
export function* operationSlices({ cluster }: ExportInput): Generator<SliceLine> {
  const entries = valuesOf(cluster.history);
  const byEntry = new Map<number, Operation>();
  for (const operation of toOperations(entries)) {
    byEntry.set(operation.invokeEntry, operation);
    if (operation.completeEntry >= 0) byEntry.set(operation.completeEntry, operation);
  }
  let open = 0;
  for (const [entryIndex, { event, timeUs: ts, node, type }] of entries.entries()) {
    const operation = byEntry.get(entryIndex);
    if (operation === undefined) continue;
    const pid = processOf(node);
    const at = { pid, tid: LANE.events + pid, ts };
    const slice = { ...at, id: operation.index, name: operation.f, cat: "operation" };
    open += type === "invoke" ? 1 : -1;
    const count = line({ ph: "C", pid: 1, ts, name: "open operations", args: { operations: open } });
    yield {
      event,
      text: line({ ph: type === "invoke" ? "b" : "e", ...slice, args: argsOf(operation, type) }) + count,
    };
  }
}

function argsOf(operation: Operation, type: string): Record<string, unknown> {
  if (type === "invoke") {
    const { process, key, input } = operation;
    return { process, ...(key === undefined ? {} : { key }), input: toCanonicalJson(input) };
  }
  const { output, error } = operation;
  const result = type === "ok" ? { output: toCanonicalJson(output) } : {};
  return { outcome: type, ...result, ...(error === undefined ? {} : { error }) };
}
