import { valuesOf } from "../../base/index.ts";
import { EventKind, type RecordedEntry } from "../../runtime/index.ts";
import { toOperations, type Operation } from "../../history/index.ts";
import { NO_CAUSE } from "../../kernel/index.ts";
import type { ExportInput } from "./export-input.ts";
import { isMessage } from "./record-lists.ts";

/** A client operation with the trace events at which it started and completed. */
export interface TracedOperation extends Operation {
  readonly node: number;
  readonly invokeEvent: number;
  /** Infinity if the operation never completed. */
  readonly completeEvent: number;
}

/**
 * Groups the simulator's event records into distributed traces (in the OpenTelemetry sense).
 *
 * - An event that starts a client operation is the root of a trace.
 * - A trace propagates through messages and disk completions.
 * - A timer or disconnect starts a new trace. Otherwise, all heartbeats of a leader would belong to the first request
 *   that the leader handled.
 * - As an exception, a client's timer or disconnect stays in the trace while the client's operation is open, because it
 *   is that operation's timeout or retry.
 */
export interface OperationTraces {
  readonly operations: readonly TracedOperation[];
  /** For each record, the root record of its trace. */
  readonly root: Uint32Array;
  /**
   * For each record, the index of the nearest message record in its chain of causes, which may be the record itself. If
   * its trace has no such message, the index of the trace's root record.
   */
  readonly parent: Uint32Array;
}

export function traceOperations(exportInput: ExportInput): OperationTraces {
  const { trace } = exportInput;
  const operations = tracedOperations(exportInput);
  const operationByInvokeEvent = new Map(operations.map((operation) => [operation.invokeEvent, operation]));
  const root = new Uint32Array(trace.length);
  const parent = new Uint32Array(trace.length);
  for (let index = 0; index < trace.length; index++) {
    const cause = trace.cause(index);
    const inheritsTrace =
      !operationByInvokeEvent.has(index) &&
      cause !== NO_CAUSE &&
      propagatesTrace(exportInput, index, operationByInvokeEvent.get(root[cause]!));
    root[index] = inheritsTrace ? root[cause]! : index;
    parent[index] = inheritsTrace && !isMessage(trace.kind(index)) ? parent[cause]! : index;
  }
  return { operations, root, parent };
}

function propagatesTrace(
  { trace }: ExportInput,
  index: number,
  operation: TracedOperation | undefined,
): boolean {
  const kind = trace.kind(index);
  if (kind !== EventKind.timer && kind !== EventKind.disconnect)
    return kind !== EventKind.fault && kind !== EventKind.start;
  return operation !== undefined && operation.node === trace.node(index) && index <= operation.completeEvent;
}

function tracedOperations({ cluster }: ExportInput): TracedOperation[] {
  const entries: readonly RecordedEntry[] = valuesOf(cluster.history);
  return toOperations(entries).map((operation) => {
    const { node, event } = entries[operation.invokeEntry]!;
    const completeEvent = entries[operation.completeEntry]?.event ?? Infinity;
    return { ...operation, node, invokeEvent: event, completeEvent };
  });
}
