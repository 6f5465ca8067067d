import { UNNAMED, type CallOutcome } from "../recording/calls.ts";
import { NO_SPAN, type SpanStart } from "../recording/spans.ts";
import { BugError, foldList, hashText } from "../../base/index.ts";
import { sampleUs, type Distribution, type RandomStream } from "../../kernel/index.ts";
import { readClock, readWorkClock } from "../node/clock.ts";
import { confirmSettings } from "../faults/unused-faults.ts";
import type { Cluster } from "../cluster.ts";
import type { Control, Members } from "../node/control.ts";
import { issueWrite, sync } from "../node/disk.ts";
import { selectorsOfSlot } from "../faults/select-nodes.ts";
import type { Groups } from "../groups.ts";
import { closeAfterTimeout, closeConnection } from "../network/connections.ts";
import { callsInDoubt } from "../network/message-outcome.ts";
import { DEFAULT_MESSAGE_BYTES } from "../network/message-size.ts";
import type { Node, NodeStatus } from "../node/node.ts";
import { isUnusedShard } from "../node/shard-use.ts";
import type {
  AfterRead,
  ClientReply,
  ClientRequest,
  ClientResponse,
  Context,
  Disk,
  Message,
  NodeId,
  Program,
  Mechanism,
} from "./program.ts";
import { cancelTimer, setTimer } from "../node/timers.ts";
import type { Scan, WrittenValue } from "../faults/fault.ts";
import type { ClientEntry } from "../recording/recorder.ts";

const OUTCOMES: readonly ClientResponse["outcome"][] = ["ok", "fail", "info", "redirect"];

/** The implementation of `Context` for one node. */
export class NodeContext implements Context {
  // The fields that every event reads come first, for cache locality: with a thousand nodes, memory access dominates
  // the cost of an event. For the same reason, `status`, `state`, `program` and `costUs` are stored here, although they
  // are properties of the `Node`.
  status: NodeStatus = "up";
  state: unknown = undefined;
  readonly program: Program;
  costUs: number;
  readonly self: NodeId;
  readonly #cluster: Cluster;
  readonly #node: Node;
  readonly traced: boolean;
  readonly recordsHistory: boolean;
  readonly recordsSpans: boolean;
  readonly recordsCalls: boolean;
  readonly nodeCount: number;
  readonly seedHash: number;
  readonly replicas: readonly NodeId[];
  readonly index: number;
  #disk: Disk | undefined;
  #peers: readonly NodeId[] | undefined;
  readonly #groups: Groups;
  /** The last result of `resolve`, which an RPC needs several times. */
  #resolvedName = "";
  #resolved: readonly NodeId[] | undefined;

  constructor(cluster: Cluster, node: Node, groups: Groups) {
    this.program = node.program;
    this.costUs = node.spec.costUs ?? 0;
    this.self = node.id;
    this.#cluster = cluster;
    this.#node = node;
    this.replicas = groups.replicasOf(node.spec);
    this.index = groups.indexOf(node.id);
    this.#groups = groups;
    this.traced = cluster.kernel.trace.level !== "off";
    this.recordsHistory = cluster.observer === undefined;
    this.recordsSpans = cluster.recorder.spans !== undefined;
    this.recordsCalls = cluster.recorder.calls !== undefined;
    this.nodeCount = cluster.spec.nodes.length;
    this.seedHash = hashText(cluster.kernel.seed);
  }

  get disk(): Disk {
    return (this.#disk ??= new NodeDisk(this.#cluster, this.#node));
  }

  afterRead(keys: string | readonly string[], plan?: Scan["plan"], isBackground = false): AfterRead {
    const node = this.#node;
    return (
      node.device?.afterRead(
        this.#cluster,
        node,
        typeof keys === "string" ? [keys] : keys,
        plan,
        isBackground,
      ) ?? this
    );
  }

  /** Computed lazily, because the lists of all nodes together are quadratic in the cluster size. */
  get peers(): readonly NodeId[] {
    return (this.#peers ??= this.replicas.filter((id) => id !== this.self));
  }

  resolve(group: string): readonly NodeId[] {
    if (this.#resolved === undefined || group !== this.#resolvedName) {
      this.#resolvedName = group;
      this.#resolved = this.#groups.named(group);
    }
    return this.#resolved;
  }

  membersOf(group: string): Members | undefined {
    const { members } = this.#cluster;
    return members.size === 0 ? undefined : members.get(group);
  }

  sizeOf(group: string): number {
    const { nodes, nowUs } = this.#cluster;
    const ids = this.#groups.named(group);
    const { forwarding } = nodes[ids[0]!]!.program;
    if (forwarding?.queueLength === undefined) return this.#cluster.replicaCount(group, ids);
    return ids.reduce((total, id) => {
      const { status, state } = nodes[id]!;
      return status === "down" ? total : total + forwarding.queueLength!(state, "", nowUs);
    }, 0);
  }

  selectorsOf(node: NodeId): readonly string[] {
    const { group, slot, shard } = this.#cluster.nodes[node]!.spec;
    return [group, shard?.of].flatMap((name) =>
      name === undefined ? [] : [name, ...(slot === undefined ? [] : selectorsOfSlot(name, slot))],
    );
  }

  get control(): Control {
    return this.#cluster.controlOf(this.self);
  }

  hasRoles(group: string): boolean {
    const [first] = this.resolve(group);
    return first !== undefined && this.#cluster.nodes[first]!.program.replication?.roleOf !== undefined;
  }

  isStore(group: string): boolean {
    const [first] = this.resolve(group);
    return first !== undefined && this.#cluster.nodes[first]!.program.store !== undefined;
  }

  cancels(node: NodeId): boolean {
    return this.#cluster.nodes[node]!.program.server?.cancels === true;
  }

  isStoppedSpare(id: NodeId): boolean {
    const { spec, status } = this.#cluster.nodes[id]!;
    if (spec.slot !== undefined) return status === "down";
    // A spare is a replica that starts out down, which is implemented as a crash at time 0. Programs build their member
    // lists in `init`, before that crash. So at time 0, report a spare as stopped even if it is still up.
    return spec.isSpare === true && (status === "down" || this.#cluster.nowUs === 0);
  }

  suppresses(mechanism: Mechanism, callee: NodeId): boolean {
    const { suppression } = this.#cluster.spec;
    return (
      suppression !== undefined &&
      this.#cluster.nowUs >= suppression.fromUs &&
      suppression.mechanisms.includes(mechanism) &&
      suppression.callees.has(callee)
    );
  }

  callsInDoubt(callee: NodeId, isOwn: (session: number) => boolean): ReadonlySet<number> {
    return callsInDoubt(this.#cluster, this.self, callee, isOwn);
  }

  nameOf(id: NodeId): string {
    return this.#cluster.nameOf(id);
  }

  send(to: NodeId, message: Message): void {
    this.#cluster.send(this.self, to, message);
  }

  closeConnection(peer: NodeId): void {
    closeConnection(this.#cluster, this.self, peer);
  }

  closeAfterTimeout(peer: NodeId): boolean {
    return closeAfterTimeout(this.#cluster, this.self, peer);
  }

  redial(peer: NodeId): void {
    const { connections, network, nowUs } = this.#cluster;
    const connection = connections?.at(this.self, peer);
    if (
      connection !== undefined &&
      network.blocks(connection) &&
      !network.blocks({ ...connection, openedUs: nowUs })
    )
      this.closeConnection(peer);
  }

  endAttempt(
    peer: NodeId,
    call: Pick<ClientRequest, "session" | "id">,
    attempt: number,
    hasTimedOut: boolean,
  ): void {
    this.#cluster.connections?.transport?.endAttempt(this.self, peer, call, attempt, hasTimedOut);
  }

  finishHandshake(token: number): void {
    this.#cluster.connections!.transport!.finishHandshake(token);
  }

  respond(to: NodeId, response: ClientResponse): void {
    if (!OUTCOMES.includes(response.outcome))
      throw new BugError(
        `the outcome of a response must be one of ${OUTCOMES.join(", ")}, not ${response.outcome}`,
      );
    this.#cluster.send(this.self, to, replyOf(response));
  }

  setTimer(name: string, delayUs: number, key = 0): void {
    // A custom program can pass anything, and NaN would corrupt the order of events.
    if (typeof delayUs !== "number" || Number.isNaN(delayUs))
      throw new BugError(
        `the delay of the timer "${name}" must be a number of microseconds, not ${String(delayUs)}`,
      );
    setTimer(this.#cluster, this.#node, name, delayUs, key);
  }

  cancelTimer(name: string, key = 0): boolean {
    return cancelTimer(this.#cluster, this.#node, name, key);
  }

  random(): number {
    return this.#stream()();
  }

  sampleUs(distribution: Distribution): number {
    return sampleUs(distribution, this.#stream());
  }

  #stream(): RandomStream {
    const node = this.#node;
    return (node.stream ??= this.#cluster.kernel.streams.get(
      `${node.program.timing?.stream ?? "timer"}:${node.name}`,
    ));
  }

  localTime(): number {
    const node = this.#node;
    if (node.unreadClockFaults.length > 0) {
      for (const id of node.unreadClockFaults) this.#cluster.recorder.unusedFaults.delete(id);
      node.unreadClockFaults = [];
    }
    return this.intervalStart();
  }

  intervalStart(): number {
    return readClock(this.#node.clock, this.#cluster.nowUs);
  }

  monotonicTime(): number {
    return this.#cluster.nowUs;
  }

  workTime(): number {
    return readWorkClock(this.#node.workClock, this.#cluster.nowUs);
  }

  annotate(kind: string, text: string, value = 0): void {
    const { name, display } = this.#node.program;
    if (display.notes?.includes(kind) === false)
      throw new BugError(`${name} writes a note "${kind}", which it does not declare`);
    this.#cluster.recorder.note(this.self, kind, text, value);
  }

  confirmSettings(node: NodeId, settings: Readonly<Record<string, unknown>>): void {
    confirmSettings(this.#cluster, this.#cluster.nodes[node]!, settings);
  }

  reportCommand(command: number | undefined, failure: string | undefined, isDisruptive = false): void {
    if (command === undefined) return;
    const { commands } = this.#cluster.recorder;
    const earlier = commands.get(command);
    if (earlier === undefined || earlier.failure !== undefined)
      commands.set(command, { failure, isDisruptive: isDisruptive || earlier?.isDisruptive === true });
  }

  noteDiscard(key: string, dropped: WrittenValue, kept: WrittenValue): void {
    this.#cluster.recorder.noteDiscard(this.self, { key, dropped, kept });
  }

  startSpan(fields: SpanStart): number {
    return this.#cluster.recorder.spans?.start(this.self, fields) ?? NO_SPAN;
  }

  endSpan(id: number, error?: string): void {
    this.#cluster.recorder.spans?.end(id, error);
  }

  recordCanceled(request: ClientRequest): void {
    this.#cluster.recorder.servers?.onCanceled(this.self, request);
  }

  recordNoReplica(first: NodeId): void {
    this.#cluster.nodes[first]!.noReplica++;
    this.#cluster.samples.markChanged(first);
  }

  recordResource(name: string, size: number, held: number, waiters: number): void {
    const { recorder, nowUs, nodes } = this.#cluster;
    recorder.calls?.resources.onChange(
      nowUs,
      this.self,
      name,
      size,
      held,
      waiters,
      isUnusedShard(nodes[this.self]!),
    );
  }

  recordCall(callee: string | undefined, outcome: CallOutcome, durationUs: number, attempts: number): void {
    const { recorder, nowUs } = this.#cluster;
    recorder.calls?.onCall(nowUs, this.self, callee ?? UNNAMED.replica, outcome, durationUs, attempts);
  }

  nextOperationId(): number {
    return this.#cluster.recorder.started;
  }

  record(entry: ClientEntry): void {
    this.#cluster.recorder.recordHistory(this.self, entry);
  }
}

/** The implementation of `Disk` for one node. It is a class because per-node closures would never be inlined. */
class NodeDisk implements Disk {
  readonly #cluster: Cluster;
  readonly #node: Node;

  constructor(cluster: Cluster, node: Node) {
    this.#cluster = cluster;
    this.#node = node;
  }

  write(cell: string, value: unknown): void {
    issueWrite(this.#node.disk, { do: "write", cell, value });
  }

  append(file: string, value: unknown): void {
    issueWrite(this.#node.disk, { do: "append", file, value });
  }

  put(key: string): void {
    this.#node.device?.put(this.#cluster, this.#node, key);
  }

  usage(): ReturnType<Disk["usage"]> {
    const node = this.#node;
    return {
      recordBytes: node.spec.sizes?.valueBytes ?? DEFAULT_MESSAGE_BYTES,
      storedBytes: node.device?.measure(node, this.#cluster.nowUs)["stored-bytes"],
    };
  }

  compact(file: string, count: number, result: unknown): void {
    const values = this.#node.disk.files[file];
    if (values !== undefined && values.length >= count) foldList(values, count, result);
  }

  truncate(file: string, length: number): void {
    issueWrite(this.#node.disk, { do: "truncate", file, length });
  }

  sync(token: number, latency?: Distribution): void {
    sync(this.#cluster, this.#node, token, latency);
  }
}

/**
 * Converts a response to a message. Fields are copied explicitly, because this is a hot path and object spread is slow.
 */
function replyOf(response: ClientResponse): ClientReply {
  const { session, id, outcome, value, error, leader, token, retryAfterUs, attempt } = response;
  const reply: { -readonly [field in keyof ClientReply]: ClientReply[field] } =
    value === undefined
      ? { kind: "Response", session, id, outcome }
      : { kind: "Response", session, id, outcome, value };
  if (error !== undefined) reply.error = error;
  if (leader !== undefined) reply.leader = leader;
  if (token !== undefined) reply.token = token;
  if (retryAfterUs !== undefined) reply.retryAfterUs = retryAfterUs;
  if (attempt !== undefined) reply.attempt = attempt;
  if (response.executesRetries === true) reply.executesRetries = true;
  return reply;
}
