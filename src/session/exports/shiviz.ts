import { isDrop } from "../../runtime/index.ts";
import { formatTraceEvent } from "../event-labels.ts";
import { formatEmbeddedRun } from "./embedded-run.ts";
import type { ExportInput } from "./export-input.ts";
import { messagesByCause, type RecordLists } from "./record-lists.ts";
import { VectorClocks } from "./vector-clocks.ts";

/** ShiViz's default pattern: the event text on one line, then the host and vector clock on the next. */
const SHIVIZ_PATTERN = "(?<event>.*)\\n(?<host>\\S*) (?<clock>{.*})";

/** The host name of the fault plan. */
const FAULTS = "faults";

/**
 * Yields a ShiViz log file: the pattern, an empty line for the execution delimiter, and two lines per event. A dropped
 * message is reported at its sender, because the receiver never observes it.
 */
export function* shivizLines(facts: ExportInput): Generator<string> {
  const { cluster, trace } = facts;
  yield `${SHIVIZ_PATTERN}\n\n#${formatEmbeddedRun(facts)}\n\n`;
  const hosts = hostNames(facts);
  const clocks = new VectorClocks(trace, cluster.nodes.length);
  const sent = messagesByCause(trace);
  for (let index = 0; index < trace.length; index++) {
    const clock = clocks.next();
    if (clock === undefined) continue;
    const text = `${formatTraceEvent(cluster, trace, index)}${formatDrops(facts, sent, index)} at ${trace.timeUs(index)} µs`;
    yield `${text.replaceAll(/\s+/g, " ")}\n${hosts[clocks.processOf(index)]!} ${formatClock(clock, hosts)}\n`;
  }
}

/** Returns unique host names without whitespace, because the pattern ends a host name at the first space. */
function hostNames({ cluster }: ExportInput): string[] {
  const names = [...cluster.nodes.map(({ name }) => name.replaceAll(/\s+/g, "_")), FAULTS];
  return names.map((name, position) => (names.indexOf(name) === position ? name : `${name}#${position}`));
}

function formatClock(clock: Uint32Array, hosts: readonly string[]): string {
  const entries: string[] = [];
  for (let process = 0; process < clock.length; process++)
    if (clock[process]! > 0) entries.push(`${JSON.stringify(hosts[process])}:${clock[process]!}`);
  return `{${entries.join(",")}}`;
}

function formatDrops({ cluster, trace }: ExportInput, sent: RecordLists, index: number): string {
  let text = "";
  for (let position = 0; position < sent.count(index); position++) {
    const message = sent.at(index, position);
    if (!isDrop(trace.kind(message))) continue;
    text += `; ${cluster.tagNames[trace.tag(message)]!} to ${cluster.nameOf(trace.node(message))} is lost`;
  }
  return text;
}
