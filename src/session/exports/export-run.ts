import { standaloneText } from "../../scenario/index.ts";
import { runName } from "../text/run-name.ts";
import { csvRows } from "./csv.ts";
import { savedRunOf, type ExportInput } from "./export-input.ts";
import type { ExportedFile, ExportFormat } from "./format.ts";
import { jepsenLines } from "./jepsen.ts";
import { otlpPieces } from "./otlp.ts";
import { perfettoLines } from "./perfetto.ts";
import { isDrop } from "../../runtime/index.ts";
import { formatTraceEvent } from "../text/event-sentence.ts";
import { formatEmbeddedRun } from "./embedded-run.ts";
import { messagesByCause, type RecordLists } from "./record-lists.ts";
import { NO_CAUSE, NO_NODE, type Trace } from "../../kernel/index.ts";

/** ShiViz's default pattern: the event text on one line, then the host and vector clock on the next. */
const SHIVIZ_PATTERN = "(?<event>.*)\\n(?<host>\\S*) (?<clock>{.*})";

/** The ShiViz host name under which faults are shown. */
const FAULTS = "faults";

/**
 * Yields a ShiViz log file: the pattern, an empty line for the execution delimiter, and two lines per event. A dropped
 * message is reported at its sender, because the receiver never observes it.
 */
function* shivizLines(exportInput: ExportInput): Generator<string> {
  const { cluster, trace } = exportInput;
  yield `${SHIVIZ_PATTERN}\n\n#${formatEmbeddedRun(exportInput)}\n\n`;
  const hosts = hostNames(exportInput);
  const clocks = new VectorClocks(trace, cluster.nodes.length);
  const sent = messagesByCause(trace);
  for (let index = 0; index < trace.length; index++) {
    const clock = clocks.next();
    if (clock === undefined) continue;
    const text = `${formatTraceEvent(cluster, trace, index)}${formatDrops(exportInput, sent, index)} at ${trace.timeUs(index)} µs`;
    yield `${text.replaceAll(/\s+/g, " ")}\n${hosts[clocks.processOf(index)]!} ${formatClock(clock, hosts)}\n`;
  }
}

/**
 * Returns unique host names without whitespace, because the regular expression with which ShiViz parses the log
 * (`SHIVIZ_PATTERN`) ends a host name at the first space.
 */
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

interface Format {
  /** File name suffix, after the scenario name and seed. */
  readonly suffix: string;
  readonly mime: string;
  /** Yields the file's contents in pieces of about one line. */
  readonly write: (facts: ExportInput) => Iterable<string>;
}

const FORMATS: Readonly<Record<ExportFormat, Format>> = {
  perfetto: { suffix: "perfetto.json", mime: "application/json", write: perfettoLines },
  shiviz: { suffix: "shiviz.log", mime: "text/plain", write: shivizLines },
  otlp: { suffix: "otlp.json", mime: "application/json", write: otlpPieces },
  jepsen: { suffix: "jepsen.edn", mime: "application/edn", write: jepsenLines },
  csv: { suffix: "events.csv", mime: "text/csv", write: csvRows },
  scenario: { suffix: "yaml", mime: "application/yaml", write: scenarioFile },
  run: { suffix: "run.json", mime: "application/json", write: runFile },
};

/**
 * Target size of each part in which a file is generated. It is large enough to keep the number of parts low, and small
 * enough that one part is quick to generate.
 */
const PART_CHARACTERS = 1 << 20;

/**
 * Exports a run in the given format. A million events take seconds, so this yields to the event loop between parts.
 * `exportInput` must be a snapshot if the run may advance in the meantime.
 */
export async function exportRun(format: ExportFormat, exportInput: ExportInput): Promise<ExportedFile> {
  const blobs: Blob[] = [];
  for (const part of exportParts(format, exportInput)) {
    blobs.push(new Blob([part]));
    await new Promise((resolve) => setTimeout(resolve));
  }
  return {
    name: exportedName(format, exportInput),
    content: new Blob(blobs, { type: FORMATS[format].mime }),
  };
}

/** Lazily generates the parts of an exported file. */
export function exportParts(format: ExportFormat, exportInput: ExportInput): Generator<string> {
  return joinIntoParts(FORMATS[format].write(exportInput));
}

/** Joins short pieces of text into parts of about a megabyte, without splitting a piece. */
export function* joinIntoParts(pieces: Iterable<string>): Generator<string> {
  let part = "";
  for (const piece of pieces) {
    part += piece;
    if (part.length < PART_CHARACTERS) continue;
    yield part;
    part = "";
  }
  if (part !== "") yield part;
}

/**
 * Returns an export's file name, such as `first-election.seed-42.perfetto.json`. For an edited run it includes the
 * branch: `first-election.crash-n1-at-1-s.seed-42.perfetto.json`.
 */
export function exportedName(
  format: ExportFormat,
  { scenario, fileName = scenario.file, seed }: ExportInput,
): string {
  return `${runName(fileName, seed)}.${FORMATS[format].suffix}`;
}

function scenarioFile({ scenario, seed }: ExportInput): string[] {
  return [standaloneText(scenario, seed)];
}

function runFile(exportInput: ExportInput): string[] {
  return [`${JSON.stringify(savedRunOf(exportInput), undefined, 2)}\n`];
}

/**
 * Computes vector clocks (Fidge 1988, Mattern 1989) over a trace. Entry h of an event's clock counts the events of
 * process h that happened before that event, including the event itself.
 *
 * Happens-before is the order of events on each node plus the edges from causes to their effects (Lamport 1978). The
 * fault plan is an extra process after the nodes, which causes events but receives none. A dropped message is not an
 * event, because its receiver never observes it.
 *
 * Clocks are computed in trace order and discarded once all their effects have been processed. The number of stored
 * clocks therefore depends on the pending events, not on the length of the trace.
 */
export class VectorClocks {
  readonly #trace: Trace;
  readonly #nodes: number;
  /** The clock of each process's latest event. Processes without events share one clock of zeros. */
  readonly #latest: Uint32Array[];
  readonly #waiting = new Map<number, { clock: Uint32Array; effects: number }>();
  readonly #effects: Uint32Array;
  #next = 0;

  constructor(trace: Trace, nodes: number) {
    this.#trace = trace;
    this.#nodes = nodes;
    const zeros = new Uint32Array(nodes + 1);
    this.#latest = Array.from({ length: nodes + 1 }, () => zeros);
    this.#effects = countEffects(trace);
  }

  /**
   * Returns the vector clock position for the trace record at `index`. This is the record's node ID. Faults belong to
   * no node, so they get one extra position after the last node.
   */
  processOf(index: number): number {
    const node = this.#trace.node(index);
    return node === NO_NODE ? this.#nodes : node;
  }

  /**
   * Advances to the next trace record and returns its vector clock, or undefined if the record is a dropped message.
   * The caller must not modify the result.
   */
  next(): Uint32Array | undefined {
    const index = this.#next++;
    const cause = this.#trace.cause(index);
    const causeClock = cause === NO_CAUSE ? undefined : this.#take(cause);
    if (isDrop(this.#trace.kind(index))) return undefined;
    const process = this.processOf(index);
    const clock = this.#latest[process]!.slice();
    if (causeClock !== undefined) mergeInto(clock, causeClock);
    clock[process]!++;
    this.#latest[process] = clock;
    const effects = this.#effects[index]!;
    if (effects > 0) this.#waiting.set(index, { clock, effects });
    return clock;
  }

  #take(cause: number): Uint32Array | undefined {
    const waiting = this.#waiting.get(cause);
    if (waiting !== undefined && --waiting.effects === 0) this.#waiting.delete(cause);
    return waiting?.clock;
  }
}

function mergeInto(clock: Uint32Array, other: Uint32Array): void {
  for (let process = 0; process < clock.length; process++)
    if (other[process]! > clock[process]!) clock[process] = other[process]!;
}

/** Counts the records that each record caused. */
function countEffects(trace: Trace): Uint32Array {
  const effects = new Uint32Array(trace.length);
  for (let index = 0; index < trace.length; index++) {
    const cause = trace.cause(index);
    if (cause !== NO_CAUSE) effects[cause]!++;
  }
  return effects;
}
