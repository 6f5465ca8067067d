import { Columns } from "../../../src/session/analysis/trace/columns.ts";
import { EventKind } from "../../../src/runtime/index.ts";
import { NO_CAUSE } from "../../../src/kernel/index.ts";

/** A trace record in the abbreviated form that tests use. */
export interface TestRecord {
  readonly timeUs: number;
  readonly node: number;
  readonly peer?: number;
  readonly kind?: number;
  readonly tag?: number;
  readonly cause?: number;
}

/** Builds a chunk of columns in the format that the engine sends. */
export function chunkOf(records: readonly TestRecord[], from = 0): Parameters<Columns["append"]>[0] {
  return {
    from,
    count: records.length,
    timeUs: Float64Array.from(records, (record) => record.timeUs),
    kind: Uint8Array.from(records, (record) => record.kind ?? EventKind.deliver),
    node: Uint16Array.from(records, (record) => record.node),
    peer: Uint16Array.from(records, (record) => record.peer ?? record.node),
    tag: Uint16Array.from(records, (record) => record.tag ?? 0),
    cause: Uint32Array.from(records, (record) => record.cause ?? NO_CAUSE),
    waitUs: new Float64Array(records.length),
  };
}

export function columnsOf(records: readonly TestRecord[]): Columns {
  const columns = new Columns();
  columns.append(chunkOf(records));
  return columns;
}
