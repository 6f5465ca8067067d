import { callerName, type LocatedEntry, type Operation } from "../../history/index.ts";
import type { ReportedOperation } from "./check-report.ts";
import { summarizeOperation } from "./summarize-operation.ts";

const NO_KEYS: ReadonlySet<string | undefined> = new Set();

/**
 * Adds source locations and display text to an operation. The text of a long transaction shows only its steps on
 * `objects`.
 */
export function locateOperation(
  operation: Operation,
  entries: readonly LocatedEntry[],
  objects = NO_KEYS,
): ReportedOperation {
  const { index, process, f, key, type, invokeEntry, completeEntry, invokeUs, completeUs } = operation;
  const invoke = entries[invokeEntry]!;
  const complete = entries[completeEntry];
  return {
    index,
    process,
    caller: callerName(operation),
    f,
    ...(key === undefined ? {} : { key }),
    type,
    text: summarizeOperation(operation, objects),
    invokeEntry,
    completeEntry,
    invokeLine: invoke.line,
    ...(complete === undefined ? {} : { completeLine: complete.line }),
    ...(invoke.index === undefined ? {} : { invokeIndex: invoke.index }),
    ...(complete?.index === undefined ? {} : { completeIndex: complete.index }),
    ...(invokeUs === undefined ? {} : { invokeUs }),
    ...(completeUs === undefined ? {} : { completeUs }),
  };
}
