import { EventKind, isDrop, type FaultPayload, type Note } from "../../runtime/index.ts";
import { NO_CAUSE } from "../../kernel/index.ts";
import { formatMessagePayload } from "../text/event-labels.ts";
import { formatTraceEvent } from "../text/event-sentence.ts";
import { stopsProcess } from "../analysis/trace/node-history.ts";
import { EMBEDDED_RUN_KEY } from "./embedded-run.ts";
import { savedRunOf, type ExportInput } from "./export-input.ts";
import { faultSlices, LANE, line, processOf, type SliceLine } from "./trace-event.ts";
import { isMessage, kindName, messagesByCause, pendingKindName, type RecordLists } from "./record-lists.ts";
import { valuesOf } from "../../base/index.ts";
import { toCanonicalJson, toOperations, type Operation } from "../../history/index.ts";

/**
 * Yields the run in the Chrome trace event format, which Perfetto, chrome://tracing and Speedscope read. `ts` and `dur`
 * are in microseconds of virtual time.
 *
 * - Each node is a process, with threads for its events, its role, and dropped incoming messages.
 * - An event is a 1 µs slice. Events are instantaneous, but a flow needs a slice at each end.
 * - A message is a flow from send (`s`) to arrival (`f`). A client operation is an async slice (`b`, `e`).
 * - A message still pending at the end is an open async slice at its receiver, starting at its send time.
 * - Faults and invariant violations are instants. A fault with a duration is also an async slice.
 * - In-flight messages and open operations are counters.
 */
export function* perfettoLines(exportInput: ExportInput): Generator<string> {
  yield `{"displayTimeUnit":"ms","otherData":${JSON.stringify(otherData(exportInput))},"traceEvents":[\n`;
  yield nameLines(exportInput);
  const sent = messagesByCause(exportInput.trace);
  const sideStreams = [
    operationSlices(exportInput),
    roleSlices(exportInput),
    faultSlices(exportInput),
    violationInstants(exportInput),
    pendingSlices(exportInput),
  ].map(lookAhead);
  const counter = new InFlightCounter();
  const pending = new Map<number, number>();
  for (const { cause } of exportInput.pending) pending.set(cause, (pending.get(cause) ?? 0) + 1);
  for (let index = 0; index < exportInput.trace.length; index++) {
    yield counter.before(exportInput.trace.timeUs(index)) + recordLines(exportInput, sent, index);
    counter.add(sent.count(index) + (pending.get(index) ?? 0) - (endsFlight(exportInput, index) ? 1 : 0));
    for (const lines of sideStreams) yield* lines(index);
  }
  for (const lines of sideStreams) yield* lines(Infinity);
  yield `${counter.before(Infinity)}{"ph":"M","name":"process_sort_index","pid":1,"args":{"sort_index":0}}\n]}\n`;
}

function otherData(exportInput: ExportInput): Record<string, string> {
  const saved = savedRunOf(exportInput);
  return {
    [EMBEDDED_RUN_KEY]: JSON.stringify(saved),
    scenario: exportInput.scenario.file,
    title: exportInput.scenario.title,
    seed: exportInput.seed,
    engine: exportInput.engine,
    ...(exportInput.fingerprint === undefined ? {} : { fingerprint: exportInput.fingerprint }),
    durations: "an event takes no time; it is drawn 1 µs long so that flow arrows can attach to it",
  };
}

function nameLines({ cluster, scenario }: ExportInput): string {
  const noted = new Set(valuesOf(cluster.notes).map(({ node }) => node));
  // A reserved node that never had a replica has no events.
  const used = cluster.nodes.filter(({ id, spec }) => spec.slot?.isInitial !== false || noted.has(id));
  const processes = [
    [1, scenario.title] as const,
    ...used.map(({ id, name }) => [processOf(id), name] as const),
  ];
  const names = processes.flatMap(([pid, name]) => [
    line({ ph: "M", name: "process_name", pid, args: { name } }),
    line({ ph: "M", name: "process_sort_index", pid, args: { sort_index: pid } }),
    ...Object.entries(pid === 1 ? { faults: LANE.events } : LANE).map(([lane, first]) =>
      line({ ph: "M", name: "thread_name", pid, tid: first + pid, args: { name: lane } }),
    ),
  ]);
  return names.join("");
}

/**
 * Formats a record's slice, its outgoing flows and its incoming flow. Builds the JSON by hand, because creating an
 * object for each of millions of records dominated the run time.
 */
function recordLines(exportInput: ExportInput, sent: RecordLists, index: number): string {
  const kind = exportInput.trace.kind(index);
  const location = formatLocation(exportInput, index);
  const name = JSON.stringify(nameOf(exportInput, index));
  const args = formatArgs(exportInput, index);
  if (kind === EventKind.fault)
    return `{"ph":"i","s":"g",${location},"name":${name},"cat":"fault","args":${args}},\n`;
  let lines = `{"ph":"X",${location},"dur":1,"name":${name},"cat":"${kindName(kind)}","args":${args}},\n`;
  for (let at = 0; at < sent.count(index); at++)
    lines += formatFlowEvent(exportInput, sent.at(index, at), '"ph":"s"', location);
  if (isMessage(kind) && hasFlow(exportInput, index))
    lines += formatFlowEvent(exportInput, index, '"ph":"f","bp":"e"', location);
  return lines;
}

function formatArgs({ cluster, trace }: ExportInput, index: number): string {
  if (!isMessage(trace.kind(index))) return `{"event":${index}}`;
  const from = JSON.stringify(cluster.nameOf(trace.peer(index)));
  const detail = formatMessagePayload(cluster, trace.peer(index), trace.payload(index));
  return `{"event":${index},"from":${from}${detail === "" ? "" : `,"payload":${JSON.stringify(detail)}`}}`;
}

function formatFlowEvent(exportInput: ExportInput, message: number, end: string, location: string): string {
  return `{${end},${location},"cat":"message","name":${JSON.stringify(tagName(exportInput, message))},"id":${message}},\n`;
}

function endsFlight({ trace }: ExportInput, index: number): boolean {
  return isMessage(trace.kind(index)) && trace.cause(index) !== NO_CAUSE;
}

/**
 * Returns whether a message is drawn as a flow arrow. A message sent by a fault is not, because a fault has no slice
 * for the arrow to start from.
 */
function hasFlow({ trace }: ExportInput, message: number): boolean {
  const cause = trace.cause(message);
  return cause !== NO_CAUSE && trace.kind(cause) !== EventKind.fault;
}

function formatLocation({ trace }: ExportInput, index: number): string {
  const pid = processOf(trace.node(index));
  const tid = (isDrop(trace.kind(index)) ? LANE.lost : LANE.events) + pid;
  return `"pid":${pid},"tid":${tid},"ts":${trace.timeUs(index)}`;
}

function nameOf(exportInput: ExportInput, index: number): string {
  const kind = exportInput.trace.kind(index);
  if (kind === EventKind.fault)
    return (exportInput.trace.payload(index) as FaultPayload | undefined)?.text ?? "fault";
  if (kind === EventKind.disconnect) return formatTraceEvent(exportInput.cluster, exportInput.trace, index);
  return tagName(exportInput, index) || kindName(kind);
}

function tagName({ cluster, trace }: ExportInput, index: number): string {
  return cluster.tagNames[trace.tag(index)] ?? "";
}

function* violationInstants({ cluster }: ExportInput): Generator<SliceLine> {
  for (const { event, timeUs, invariant, message, node } of cluster.violations) {
    const pid = processOf(node);
    const at = { pid, tid: LANE.events + pid, ts: timeUs };
    yield {
      event,
      text: line({ ph: "i", s: "g", ...at, name: invariant, cat: "violation", args: { message } }),
    };
  }
}

function* pendingSlices({ cluster, trace, pending }: ExportInput): Generator<SliceLine> {
  for (const [id, message] of pending.entries()) {
    const { from, to, tag, cause, payload } = message;
    const pid = processOf(to);
    const at = { pid, tid: LANE.events + pid, ts: trace.timeUs(cause) };
    const args = {
      from: cluster.nameOf(from),
      state: pendingKindName(message),
      description: formatMessagePayload(cluster, from, payload),
    };
    yield {
      event: cause,
      text: line({ ph: "b", ...at, name: cluster.tagNames[tag], cat: "pending", id, args }),
    };
  }
}

/**
 * Takes lines sorted by event number and returns a reader. Each call to the reader yields the lines not yet read, up to
 * and including the given event.
 */
function lookAhead(lines: Generator<SliceLine>): (event: number) => Generator<string> {
  let next = lines.next();
  return function* (event) {
    while (next.done !== true && next.value.event <= event) {
      yield next.value.text;
      next = lines.next();
    }
  };
}

/** Counts the messages in flight. A changed count is written when virtual time advances. */
class InFlightCounter {
  #count = 0;
  #written = 0;
  #timeUs = 0;

  add(change: number): void {
    this.#count += change;
  }

  before(timeUs: number): string {
    if (timeUs === this.#timeUs) return "";
    const ts = this.#timeUs;
    this.#timeUs = timeUs;
    if (this.#count === this.#written) return "";
    this.#written = this.#count;
    return line({ ph: "C", pid: 1, ts, name: "messages in flight", args: { messages: this.#count } });
  }
}

/** Yields each node's status over time as consecutive slices: its role and term or its replica phase, down, or paused. */
function* roleSlices({ cluster }: ExportInput): Generator<SliceLine> {
  const roles: (string | undefined)[] = cluster.nodes.map(() => undefined);
  const shown: (string | undefined)[] = roles.slice();
  const stopped = new Set<number>();
  for (const note of valuesOf(cluster.notes)) {
    if (!["role", "status", "replica"].includes(note.kind)) continue;
    const isManaged = cluster.nodes[note.node]!.spec.slot !== undefined;
    if (note.kind === "replica") {
      roles[note.node] = note.text === "gone" ? undefined : note.text;
      if (stopsProcess(note.text)) stopped.add(note.node);
      else if (shown[note.node] === "down" && note.text !== "starting") continue;
    } else if (note.text === "up") stopped.delete(note.node);
    else if (stopped.has(note.node)) continue;
    if (note.kind === "role") roles[note.node] = `${note.text}, term ${note.value}`;
    if (note.text === "down" && !isManaged) roles[note.node] = undefined;
    const name = note.kind === "status" && note.text !== "up" ? note.text : roles[note.node];
    if (name === shown[note.node]) continue;
    const lines = [
      ...(shown[note.node] === undefined ? [] : [edge(note, "E")]),
      ...(name === undefined ? [] : [edge(note, "B", name)]),
    ];
    shown[note.node] = name;
    yield { event: note.event, text: lines.join("") };
  }
  for (const [node, name] of shown.entries())
    if (name !== undefined) yield { event: cluster.events, text: edge({ node, timeUs: cluster.nowUs }, "E") };
}

function edge({ node, timeUs }: Pick<Note, "node" | "timeUs">, ph: "B" | "E", name?: string): string {
  const pid = processOf(node);
  return line({
    ph,
    pid,
    tid: LANE.role + pid,
    ts: timeUs,
    ...(name === undefined ? {} : { name, cat: "role" }),
  });
}

/**
 * Yields client operations as async slices, with a counter of open operations. An operation that never completes stays
 * open.
 */
function* operationSlices({ cluster }: ExportInput): Generator<SliceLine> {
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
