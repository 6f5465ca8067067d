import { addToGroup, formatFaultLabel, isLeadingRole, valueAt, valuesOf } from "../base/index.ts";
import { EventKind, type Cluster, type Note, type RecordedEntry } from "../runtime/index.ts";
import { TRANSACTION, formatTransactionSteps } from "../history/index.ts";
import { NO_CAUSE, type Trace } from "../kernel/index.ts";
import {
  convergingCopies,
  copiesOf,
  copiesWith,
  hasNoStore,
  historyMismatchOf,
  type Copy,
} from "../scenario/index.ts";
import type { CheckView, StoryLine } from "./api.ts";
import { lastingFaults } from "./exports/trace-event.ts";
import { faultSpansOf } from "./fault-spans.ts";
import { formatShortValue } from "./text/short-text.ts";

/** The run in which a violation was found: its recorded data, and access to any past state. */
export interface RecordedRun {
  readonly cluster: Cluster;
  readonly trace: Trace;
  /** Returns the cluster after `events` events. */
  readonly at: (events: number) => Cluster;
}

/** A client call: its invocation and, if there is one, its completion. */
interface Call {
  readonly invoke: RecordedEntry;
  readonly completion: RecordedEntry | undefined;
}

/**
 * The maximum numbers of faults, leaders and client calls to list in the explanation of a violation. The most recent
 * ones are shown.
 */
const MAX_FAULTS = 5;
const MAX_LEADERS = 4;
const MAX_CALLS = 6;

/** Matches instantaneous faults with a lasting effect: a clock step, or a dropped or delayed message. */
const LASTING_EFFECT = /^(clock-step|drop-message|delay-message) /;

/**
 * Returns the events that explain a violation, in chronological order:
 *
 * - the client calls that prove the violation (its witness), and the replicas that responded to them
 * - the relevant faults
 * - the leaders
 * - the value of the affected key on each replica
 *
 * For a violation at a specific `event`, such as a stale read, the values are those at the time of the server's
 * response.
 *
 * A violation without an `event`, such as replicas that never converge, shows the values at the end of the run. If it
 * has no witness either, it shows the first key on which the replicas disagree.
 */
export function storyOf(
  { event, witness = [] }: Pick<CheckView, "event" | "witness">,
  run: RecordedRun,
): StoryLine[] {
  const { cluster } = run;
  const end = event ?? cluster.events - 1;
  const entries = witness.flatMap((at) => valueAt(cluster.history, at) ?? []);
  const seen = copiesOf(cluster);
  const copies =
    event === undefined && entries.length === 0
      ? (convergingCopies(cluster).find((some) => differingKey(some) !== undefined) ?? seen)
      : seen;
  const key = event === undefined ? (entries[0]?.key ?? differingKey(copies)) : undefined;
  const calls = event === undefined && entries.length === 0 ? updatesOf(key, cluster) : callsOf(entries);
  const from = calls.reduce(
    (first, { invoke }) => Math.min(first, invoke.event),
    calls.length === 0 ? 0 : end,
  );
  return [
    ...faultsBetween(run, from, end),
    ...leadersAt(cluster, end),
    ...calls.slice(-MAX_CALLS).flatMap((call) => callLines(call, run)),
    ...(event === undefined ? stateLine(cluster, key, end, copies) : stateAtResponse(calls, event, run)),
  ].sort((a, b) => a.event - b.event);
}

function callsOf(entries: readonly RecordedEntry[]): Call[] {
  return entries.flatMap((invoke, at) => {
    if (invoke.type !== "invoke") return [];
    const next = entries.slice(at + 1).find(({ process }) => process === invoke.process);
    return [{ invoke, completion: next?.type === "invoke" ? undefined : next }];
  });
}

/** Returns the first key on which replicas disagree. */
function differingKey(copies: readonly Copy[]): string | undefined {
  const keys = new Set(copies.flatMap(({ contents }) => Array.from(contents.keys())));
  return Array.from(keys).find((key) => {
    const held = copiesWith(copies, key).map(({ contents }) => formatShortValue(contents.get(key)));
    return new Set(held).size > 1;
  });
}

/** Returns the most recent updates of a key. */
function updatesOf(key: string | undefined, { history }: Cluster): Call[] {
  const entries = valuesOf(history).filter((entry) => entry.key === key && entry.f !== "read");
  return callsOf(entries.slice(-2 * MAX_CALLS));
}

function faultsBetween({ cluster, trace }: RecordedRun, from: number, to: number): StoryLine[] {
  const lasting = lastingFaults({ cluster, trace, faults: faultSpansOf(cluster, trace) }).filter(
    (span) => span.event <= to && span.endEvent >= from && !LASTING_EFFECT.test(span.text),
  );
  const instantFaults = valuesOf(cluster.notes).filter(
    ({ kind, text, event }) => kind === "fault" && event <= to && LASTING_EFFECT.test(text),
  );
  return [...lasting.map(({ startUs, event, text }) => ({ timeUs: startUs, event, text })), ...instantFaults]
    .sort((a, b) => a.event - b.event)
    .slice(-MAX_FAULTS)
    .map(({ timeUs, event, text }) => ({ kind: "fault", timeUs, event, text: formatFaultLabel(text) }));
}

/**
 * Returns a line of the explanation, such as "n3 leads", for each node that is a leader at the trace index `event`. The
 * timestamp of each line is the time at which the node became leader.
 */
function leadersAt(cluster: Cluster, event: number): StoryLine[] {
  const leading = new Map<number, Note>();
  for (const note of valuesOf(cluster.notes)) {
    if (note.event > event) break;
    const isDown = note.kind === "status" && note.text === "down";
    if (note.kind !== "role" && !isDown) continue;
    const leads = !isDown && isLeadingRole(note.text.split(/[\s,;:]/, 1)[0] ?? "");
    if (!leads) leading.delete(note.node);
    else if (!leading.has(note.node)) leading.set(note.node, note);
  }
  const groupOf = (node: number): string | undefined => cluster.nodes[node]!.spec.group;
  return Array.from(leading.values())
    .slice(-MAX_LEADERS)
    .map(({ timeUs, event: at, node }, index, all) => ({
      kind: "leader",
      timeUs,
      event: at,
      text: `${cluster.nameOf(node)} leads${all.slice(0, index).some((other) => groupOf(other.node) === groupOf(node)) ? ", too" : ""}`,
    }));
}

function callLines({ invoke, completion }: Call, { cluster, trace }: RecordedRun): StoryLine[] {
  const client = cluster.nameOf(invoke.node);
  const endpoint =
    hasNoStore(cluster) || historyMismatchOf(cluster) !== undefined ? invoke.endpoint : undefined;
  const requestLine: StoryLine = {
    kind: "call",
    timeUs: invoke.timeUs,
    event: invoke.event,
    text: `${client} requests: ${endpoint ?? formatCall(invoke)}`,
  };
  if (completion === undefined) return [requestLine];
  const replica = trace.kind(completion.event) === EventKind.deliver ? trace.peer(completion.event) : -1;
  const by = replica < 0 ? "" : `${cluster.nameOf(replica)} responds to `;
  return [
    requestLine,
    {
      kind: "call",
      timeUs: completion.timeUs,
      event: completion.event,
      text: `${by}${client}: ${endpoint !== undefined && completion.type === "ok" ? "ok" : formatResponse(invoke, completion)}`,
    },
  ];
}

/**
 * Describes what each replica held for the key of the call that completes at the trace index `event`. Uses the state at
 * the time that the server sent its response to that call, not at the later time that the client received it.
 */
function stateAtResponse(calls: readonly Call[], event: number, { trace, at }: RecordedRun): StoryLine[] {
  const key = calls.find(({ completion }) => completion?.event === event)?.invoke.key;
  const cause = trace.cause(event);
  const responseEvent = cause === NO_CAUSE ? event : cause;
  return key === undefined ? [] : stateLine(at(responseEvent + 1), key, responseEvent);
}

/** Describes a key's value on each replica, such as `x = 1 at n1; x = 2 at n2 n3`. */
function stateLine(
  cluster: Cluster,
  key: string | undefined,
  event: number,
  copies = copiesOf(cluster),
): StoryLine[] {
  if (key === undefined) return [];
  const holders = new Map<string, string[]>();
  for (const { name, contents } of copiesWith(copies, key)) {
    const value = contents.has(key)
      ? `${key} = ${formatShortValue(contents.get(key))}`
      : `no value for ${key}`;
    addToGroup(holders, value, name);
  }
  if (holders.size === 0) return [];
  const text = Array.from(holders, ([value, names]) => `${value} at ${names.join(" ")}`).join("; ");
  return [{ kind: "state", timeUs: cluster.nowUs, event, text }];
}

function formatCall({ f, key = "", value }: RecordedEntry): string {
  if (f === TRANSACTION) return formatTransactionSteps(value, false);
  return [f, key, formatShortValue(value)].filter((word) => word !== "").join(" ");
}

function formatResponse({ f }: RecordedEntry, { type, value, error = "" }: RecordedEntry): string {
  if (type === "info") return "outcome unknown";
  if (type === "fail" && f === "cas" && error === "") return "found a different value";
  if (type === "fail") return error === "" ? "failed" : `failed, ${error}`;
  if (f === TRANSACTION) return formatTransactionSteps(value, true);
  return f === "read" ? formatShortValue(value) || "null" : "ok";
}
