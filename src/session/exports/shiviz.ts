import { isDrop } from "../../runtime/index.ts";
import { eventText } from "../words.ts";
import { carriedLine } from "./carried-run.ts";
import type { ExportFacts } from "./facts.ts";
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
export function* shivizLines(facts: ExportFacts): Generator<string> {
  const { cluster, trace } = facts;
  yield `${SHIVIZ_PATTERN}\n\n#${carriedLine(facts)}\n\n`;
  const hosts = hostNames(facts);
  const clocks = new VectorClocks(trace, cluster.nodes.length);
  const sent = messagesByCause(trace);
  for (let index = 0; index < trace.length; index++) {
    const clock = clocks.next();
    if (clock === undefined) continue;
    const text = `${eventText(cluster, trace, index)}${lossText(facts, sent, index)} at ${trace.timeUs(index)} µs`;
    yield `${text.replaceAll(/\s+/g, " ")}\n${hosts[clocks.processOf(index)]!} ${clockText(clock, hosts)}\n`;
  }
}

/** Returns unique host names without whitespace, because the pattern ends a host name at the first space. */
function hostNames({ cluster }: ExportFacts): string[] {
  const names = [...cluster.nodes.map(({ name }) => name.replaceAll(/\s+/g, "_")), FAULTS];
  return names.map((name, place) => (names.indexOf(name) === place ? name : `${name}#${place}`));
}

function clockText(clock: Uint32Array, hosts: readonly string[]): string {
  const entries: string[] = [];
  for (let process = 0; process < clock.length; process++)
    if (clock[process]! > 0) entries.push(`${JSON.stringify(hosts[process])}:${clock[process]!}`);
  return `{${entries.join(",")}}`;
}

function lossText({ cluster, trace }: ExportFacts, sent: RecordLists, index: number): string {
  let text = "";
  for (let place = 0; place < sent.count(index); place++) {
    const message = sent.at(index, place);
    if (!isDrop(trace.kind(message))) continue;
    text += `; ${cluster.tagNames[trace.tag(message)]!} to ${cluster.nameOf(trace.node(message))} is lost`;
  }
  return text;
}
