import { CallRecorder, type CallsCheckpoint } from "./calls.ts";
import type { CallWindow } from "./resources.ts";
import { ServerRecorder, type ServersCheckpoint } from "./servers.ts";
import { SpanRecorder, type SpansCheckpoint } from "./spans.ts";
import { UsageRecorder, type Billing, type UsageCheckpoint } from "./usage.ts";
import {
  clone,
  createAppendList,
  createDigest,
  forkList,
  mix,
  mixString,
  mixValue,
  pushTo,
  type AppendList,
  type Digest,
} from "../../base/index.ts";
import { toCanonicalJson, type HistoryEntry, type Value } from "../../history/index.ts";
import { NO_NODE, type Kernel } from "../../kernel/index.ts";
import type { Fault, WrittenValue } from "../faults/fault.ts";
import type { NodeSpec } from "../node/node.ts";
import type { NodeId } from "../program/program.ts";

/**
 * Limits what a run records in addition to its trace. By default, a run records everything. This affects neither the
 * run nor its fingerprint.
 */
export interface Recording {
  /**
   * The kinds of annotations (`Note`) to record, such as `role` or `commit`. The annotation that marks the start of a
   * fault is recorded whether or not it is listed.
   *
   * A run that is given a `Recording` keeps no history. It passes client operations to `observer` instead, which only
   * counts them.
   */
  readonly notes: ReadonlySet<string>;
  readonly observer: Observer;
}

/**
 * Receives the operations of a run in time order, without affecting the run. Its state is included in the
 * run's checkpoints.
 */
export interface Observer {
  /** Called when a client invokes or completes an operation. */
  onEntry(timeUs: number, client: NodeId, entry: ClientEntry): void;
  /**
   * Returns a snapshot that later changes do not affect. Its cost must be small or proportional to the changes since
   * the last one.
   */
  checkpoint(): unknown;
  /** Restores a snapshot that `checkpoint` returned. */
  restore(saved: unknown): void;
}

/** A history entry as a client records it. */
export interface ClientEntry extends Omit<HistoryEntry, "timeUs"> {
  /** The endpoint that the operation called, if any. */
  readonly endpoint?: string;
  /** Set on a successful completion if a fallback replaced part of the response. */
  readonly isDegraded?: true;
  /** Set on the entry that completes a successful request, if it exceeded the latency threshold of its client's SLO. */
  readonly isSlow?: true;
  readonly update?: UpdateStep;
  /**
   * The latency breakdown of a successful request, in microseconds, indexed by `LATENCY_COMPONENT`. Set on the history
   * entry that completes the request. Omitted if the entire latency is in the `store` component. Only metrics use this
   * field.
   */
  readonly spent?: readonly number[];
}

/**
 * Marks a history entry as part of a read-modify-write. Checkers see the individual operations, whereas metrics count
 * the whole read-modify-write as one request.
 */
export interface UpdateStep {
  /** The ID of the read-modify-write, which all of its history entries share. Unique within the run. */
  readonly id: number;
  /**
   * The position of this history entry within the read-modify-write:
   * - `first`: the invocation of its first read.
   * - `last`: the completion that ends it, after which the client sends nothing more for it.
   * - `inner`: any entry in between.
   */
  readonly position: "first" | "inner" | "last";
}

/** A history entry, with the event at which it was recorded and the client node that recorded it. */
export interface RecordedEntry extends ClientEntry {
  readonly timeUs: number;
  readonly event: number;
  readonly node: NodeId;
}

/** An annotation on an event, such as a role change, a commit or a fault. */
export interface Note {
  readonly event: number;
  readonly timeUs: number;
  /** `NO_NODE` if the note does not concern a particular node. */
  readonly node: NodeId;
  readonly kind: string;
  readonly text: string;
  readonly value: number;
  /** Set only on `fault` notes. */
  readonly fault?: FaultNote;
  /**
   * The outcome of a last-write-wins conflict on `key`: the write that the node dropped and the write that it kept. Set
   * only if `kind` is `discard`.
   */
  readonly discard?: { readonly key: string; readonly dropped: WrittenValue; readonly kept: WrittenValue };
}

/**
 * The record of a fault that has started. It exists even if the fault did nothing, for example because no node matched.
 */
export interface FaultNote {
  readonly fault: Fault;
  /** The nodes that the fault affects, directly or through their links. */
  readonly nodes: readonly NodeId[];
  /** The sides of a partition. */
  readonly groups?: readonly (readonly NodeId[])[];
  /** The ends of the links of a fault with `from` and `to`, such as `cut` or `slow-link`. */
  readonly senders?: readonly NodeId[];
  readonly receivers?: readonly NodeId[];
  /**
   * For an `admin` fault, the operator commands that had an effect, as pairs of node IDs. The first node executed the
   * command. The second node, if any, was the command's argument (the fault's `target`).
   */
  readonly commands?: readonly (readonly [node: NodeId, about?: NodeId])[];
  /** The reason why the fault had no effect, such as the lack of a matching node, link or message. */
  readonly missed?: string;
  /** The node of the rule that took this action. Such an action is a part of the system, not a disturbance. */
  readonly issuer?: NodeId;
}

/** An immutable snapshot of a recorder. Its cost does not grow with the length of the run. */
export interface RecorderCheckpoint {
  readonly history: AppendList<RecordedEntry>;
  readonly notes: AppendList<Note>;
  readonly historyDigest: Digest;
  readonly arrivals: readonly number[];
  readonly droppedReplies: Recorder["droppedReplies"];
  readonly started: number;
  readonly valueBytes: number;
  readonly unusedFaults: ReadonlyMap<number, string>;
  readonly commands: Recorder["commands"];
  /**
   * The saved state of the `Observer` that aggregates metrics in a run without a history. Undefined if the run has no
   * observer.
   */
  readonly observed: unknown;
  readonly spans: SpansCheckpoint | undefined;
  readonly calls: CallsCheckpoint | undefined;
  readonly servers: ServersCheckpoint | undefined;
  readonly usage: UsageCheckpoint | undefined;
}

/** The fields of `ClusterSpec` that select the optional recorders. */
interface RecorderSpec {
  readonly nodes: readonly NodeSpec[];
  readonly recordsSpans?: boolean;
  readonly callWindows?: readonly CallWindow[] | undefined;
  readonly billing?: Billing | undefined;
}

const NO_ARRIVALS: readonly number[] = Array.from({ length: 16 }, () => 0);

/** Records a run's history and notes, and counts its messages by outcome. No other code writes them. */
export class Recorder {
  history: AppendList<RecordedEntry> = createAppendList();
  notes: AppendList<Note> = createAppendList();
  /** Message counts by outcome (delivered, or the cause of the drop), indexed by `EventKind`. */
  readonly arrivals: number[] = NO_ARRIVALS.slice();
  /**
   * The acknowledgments (successful responses) that consumers sent to a queue or stream, but that were dropped on the
   * way. Each entry is a message that was processed although the queue or stream does not know it.
   * `Context.callsInDoubt` uses this list so that such messages are not counted as lost.
   */
  droppedReplies: AppendList<{ readonly from: NodeId; readonly to: NodeId; readonly id: number }> =
    createAppendList();
  /** The number of operations that clients have invoked. */
  started = 0;
  /** The estimated size of the lists and maps among the values in the history, in bytes. */
  valueBytes = 0;
  /**
   * The faults that have started but have had no effect so far. Maps each fault's ID to an explanation for the user,
   * such as "the node was already down". The same ID is the `value` of the `Note` that records the fault's start.
   *
   * An entry is deleted as soon as the fault changes something, as when a disk stall delays a sync. The entries that
   * remain at the end of the run are reported. Network faults are tracked separately, in `Network.unusedConditions`.
   */
  unusedFaults = new Map<number, string>();
  /** The progress of admin commands, by fault ID (see `Context.reportCommand`). */
  commands = new Map<number, { readonly failure: string | undefined; readonly isDisruptive: boolean }>();
  /** Aggregates metrics when the history is not recorded. Undefined if it is. */
  readonly observer: Observer | undefined;
  /** Undefined if the run records no spans. */
  readonly spans: SpanRecorder | undefined;
  /** Undefined if the run does not count requests by endpoint and edge. */
  readonly calls: CallRecorder | undefined;
  /** Undefined if the run records neither spans nor calls, and states no message sizes. */
  readonly servers: ServerRecorder | undefined;
  /** Undefined if the scenario has no prices. */
  readonly usage: UsageRecorder | undefined;
  #historyDigest: Digest = createDigest();
  readonly #kernel: Kernel;
  readonly #recordedNoteKinds: ReadonlySet<string> | undefined;

  constructor(
    kernel: Kernel,
    recording: Recording | undefined,
    { nodes, recordsSpans, callWindows, billing }: RecorderSpec,
  ) {
    this.#kernel = kernel;
    this.spans = recordsSpans === true ? new SpanRecorder(kernel) : undefined;
    this.calls = callWindows && new CallRecorder(nodes, callWindows);
    this.servers =
      (this.spans ?? this.calls ?? nodes[0]?.sizes) &&
      new ServerRecorder(kernel, nodes, this.spans, this.calls);
    this.usage = billing && new UsageRecorder(billing, nodes);
    this.observer = recording?.observer;
    this.#recordedNoteKinds = recording?.notes;
  }

  note(node: NodeId, kind: string, text: string, value: number): void {
    if (this.#recordedNoteKinds?.has(kind) === false) return;
    const { current: event, queue } = this.#kernel;
    pushTo(this.notes, { event, timeUs: queue.nowUs, node, kind, text, value });
  }

  noteDiscard(node: NodeId, discard: NonNullable<Note["discard"]>): void {
    if (this.#recordedNoteKinds?.has("discard") === false) return;
    const text = `keeps ${discard.key} = ${toCanonicalJson(discard.kept.value)}, drops ${toCanonicalJson(discard.dropped.value)}`;
    pushTo(this.notes, { ...this.#noteOrigin(node), kind: "discard", text, value: 0, discard });
  }

  noteFault(fault: FaultNote, text: string, value: number): void {
    pushTo(this.notes, { ...this.#noteOrigin(NO_NODE), kind: "fault", text, value, fault });
  }

  #noteOrigin(node: NodeId): Pick<Note, "event" | "timeUs" | "node"> {
    return { event: this.#kernel.current, timeUs: this.#kernel.queue.nowUs, node };
  }

  recordHistory(node: NodeId, entry: ClientEntry): void {
    const { nowUs: timeUs } = this.#kernel.queue;
    if (this.observer === undefined) this.#appendToHistory(node, entry, timeUs);
    else this.observer.onEntry(timeUs, node, entry);
    const { type, process, f, key, value } = entry;
    if (type === "invoke") this.started++;
    const digest = this.#historyDigest;
    mixString(digest, type);
    mixString(digest, f);
    mixString(digest, key ?? "");
    mix(digest, process);
    const bytes = mixAndMeasure(digest, value);
    if (this.observer === undefined) this.valueBytes += bytes;
  }

  #appendToHistory(node: NodeId, entry: ClientEntry, timeUs: number): void {
    const { type, process, f, key, value, error, update, spent, endpoint, isDegraded, isSlow } = entry;
    const event = this.#kernel.current;
    // For speed, create the entry with its common fields in one object literal. Spreading `entry` and appending fields
    // is slow, and fields that are assigned after an object's creation need a separate allocation.
    const recorded: { -readonly [field in keyof RecordedEntry]: RecordedEntry[field] } =
      key === undefined
        ? { type, process, f, value, timeUs, event, node }
        : { type, process, f, key, value, timeUs, event, node };
    if (error !== undefined) recorded.error = error;
    if (update !== undefined) recorded.update = update;
    if (spent !== undefined) recorded.spent = spent;
    if (endpoint !== undefined) recorded.endpoint = endpoint;
    if (isDegraded !== undefined) recorded.isDegraded = isDegraded;
    if (isSlow !== undefined) recorded.isSlow = isSlow;
    pushTo(this.history, recorded);
  }

  /** Mixes the whole history into a run's fingerprint. */
  mixInto(digest: Digest): void {
    mix(digest, this.#historyDigest.high);
    mix(digest, this.#historyDigest.low);
  }

  checkpoint(): RecorderCheckpoint {
    return {
      history: forkList(this.history),
      notes: forkList(this.notes),
      historyDigest: clone(this.#historyDigest),
      arrivals: this.arrivals.slice(),
      droppedReplies: forkList(this.droppedReplies),
      started: this.started,
      valueBytes: this.valueBytes,
      unusedFaults: new Map(this.unusedFaults),
      commands: new Map(this.commands),
      observed: this.observer?.checkpoint(),
      spans: this.spans?.checkpoint(),
      calls: this.calls?.checkpoint(),
      servers: this.servers?.checkpoint(),
      usage: this.usage?.checkpoint(),
    };
  }

  restore({
    history,
    notes,
    historyDigest,
    arrivals,
    droppedReplies,
    started,
    valueBytes,
    unusedFaults,
    commands,
    observed,
    spans,
    calls,
    servers,
    usage,
  }: RecorderCheckpoint): void {
    this.history = forkList(history);
    this.notes = forkList(notes);
    this.#historyDigest = clone(historyDigest);
    arrivals.forEach((count, kind) => (this.arrivals[kind] = count));
    this.droppedReplies = forkList(droppedReplies);
    this.started = started;
    this.valueBytes = valueBytes;
    this.unusedFaults = new Map(unusedFaults);
    this.commands = new Map(commands);
    this.observer?.restore(observed);
    if (spans !== undefined) this.spans?.restore(spans);
    if (calls !== undefined) this.calls?.restore(calls);
    if (servers !== undefined) this.servers?.restore(servers);
    if (usage !== undefined) this.usage?.restore(usage);
  }
}

/**
 * Mixes a history value into the digest. An object counts as the multiset of its values, so field names and order do not matter.
 *
 * @returns The estimated size of the value's lists and maps, in bytes.
 */
function mixAndMeasure(digest: Digest, value: Value): number {
  if (typeof value !== "object" || value === null) {
    mixValue(digest, value);
    return 0;
  }
  let bytes = 50;
  if (Array.isArray(value)) {
    mix(digest, 0x40);
    mix(digest, value.length);
    for (const element of value as readonly Value[]) bytes += 8 + mixAndMeasure(digest, element);
  } else {
    let [high, low] = [0, 0];
    for (const field of Object.values(value)) {
      const own = createDigest();
      bytes += 8 + mixAndMeasure(own, field);
      high = (high + own.high) | 0;
      low = (low + own.low) | 0;
    }
    mix(digest, high);
    mix(digest, low);
  }
  return bytes;
}
