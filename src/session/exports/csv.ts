import { csvLine } from "../../base/index.ts";
import { EventKind } from "../../runtime/index.ts";
import { NO_CAUSE } from "../../kernel/index.ts";
import { eventText, messageText } from "../words.ts";
import { nodeName, type ExportFacts } from "./facts.ts";
import { kindName, pendingKindName } from "./kind-name.ts";
import { isMessage } from "./record-lists.ts";

export const CSV_HEADER = "event,time_us,kind,node,from,what,cause,text";

/**
 * Every event as a row (RFC 4180: fields in quotes where they must be, lines end in CR LF). `time_us` is virtual
 * time; `from` is the sender of a message, or the other end of a connection that ended; `cause` is the event whose handler brought this one about.
 * Messages that are pending at the end follow the events, in rows without an event number.
 */
export function* csvRows(facts: ExportFacts): Generator<string> {
  const { cluster, trace } = facts;
  yield `${CSV_HEADER}\r\n`;
  for (let index = 0; index < trace.length; index++) {
    const kind = trace.kind(index);
    const cause = trace.cause(index);
    const fields = [
      String(index),
      String(trace.timeUs(index)),
      kindName(kind),
      nodeName(facts, trace.node(index)),
      isMessage(kind) || kind === EventKind.disconnect ? nodeName(facts, trace.peer(index)) : "",
      kind === EventKind.fault ? "" : (cluster.tagNames[trace.tag(index)] ?? ""),
      cause === NO_CAUSE ? "" : String(cause),
      eventText(cluster, trace, index),
    ];
    yield `${csvLine(fields)}\r\n`;
  }
  for (const message of facts.pending) {
    const { from, to, tag, cause, payload } = message;
    const fields = [
      "",
      String(cluster.nowUs),
      pendingKindName(message),
      nodeName(facts, to),
      nodeName(facts, from),
      cluster.tagNames[tag]!,
      String(cause),
      messageText(cluster, from, payload),
    ];
    yield `${csvLine(fields)}\r\n`;
  }
}
