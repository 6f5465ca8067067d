import { csvFormatRow } from "d3-dsv";
import { EventKind } from "../../runtime/index.ts";
import { NO_CAUSE } from "../../kernel/index.ts";
import { formatMessagePayload } from "../text/event-labels.ts";
import { formatTraceEvent } from "../text/event-sentence.ts";
import { nodeName, type ExportInput } from "./export-input.ts";
import { isMessage, kindName, pendingKindName } from "./record-lists.ts";

export const CSV_HEADER = "event,time_us,kind,node,from,what,cause,text";

/**
 * Yields one CSV row per event (RFC 4180, with CRLF line endings). After these, yields one row for each message that
 * was still undelivered when the run ended, with an empty `event` column.
 *
 * - `time_us` is virtual time.
 * - `from` is a message's sender or the peer of a closed connection.
 * - `cause` is the event whose handler scheduled this one.
 */
export function* csvRows(exportInput: ExportInput): Generator<string> {
  const { cluster, trace } = exportInput;
  yield `${CSV_HEADER}\r\n`;
  for (let index = 0; index < trace.length; index++) {
    const kind = trace.kind(index);
    const cause = trace.cause(index);
    const fields = [
      String(index),
      String(trace.timeUs(index)),
      kindName(kind),
      nodeName(exportInput, trace.node(index)),
      isMessage(kind) || kind === EventKind.disconnect ? nodeName(exportInput, trace.peer(index)) : "",
      kind === EventKind.fault ? "" : (cluster.tagNames[trace.tag(index)] ?? ""),
      cause === NO_CAUSE ? "" : String(cause),
      formatTraceEvent(cluster, trace, index),
    ];
    yield `${csvFormatRow(fields)}\r\n`;
  }
  for (const message of exportInput.pending) {
    const { from, to, tag, cause, payload } = message;
    const fields = [
      "",
      String(cluster.nowUs),
      pendingKindName(message),
      nodeName(exportInput, to),
      nodeName(exportInput, from),
      cluster.tagNames[tag]!,
      String(cause),
      formatMessagePayload(cluster, from, payload),
    ];
    yield `${csvFormatRow(fields)}\r\n`;
  }
}
