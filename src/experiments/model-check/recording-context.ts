import { BugError, foldList } from "../../base/index.ts";
import {
  Groups,
  issueSync,
  issueWrite,
  NO_SPAN,
  type ClientResponse,
  type ClusterSpec,
  type Context,
  type Disk,
  type Message,
  type NodeId,
  type NodeSpec,
} from "../../runtime/index.ts";
import type { NodeImage } from "./node-image.ts";

/** A message that a handler has sent. */
export interface Sent {
  readonly to: NodeId;
  readonly message: Message;
}

/**
 * The handler context for model checking, which records the handler's effects. Time stays at 0, so a node's wall clock
 * always reads its configured skew (`clockOffsetUs`). `random` returns a fixed value.
 */
export class RecordingContext implements Context {
  readonly self: NodeId;
  readonly index: number;
  readonly replicas: readonly NodeId[];
  readonly peers: readonly NodeId[];
  readonly traced = false;
  readonly recordsHistory = true;
  readonly recordsSpans = false;
  readonly recordsCalls = false;
  readonly seedHash = 0;
  readonly nodeCount: number;
  readonly disk: Disk;
  /** The value that `random` returns, in [0, 1). */
  randomValue = 0.5;
  /** Number of random draws that handlers have made. */
  draws = 0;
  sent: Sent[] = [];
  /** The operations, by index, to which the handler responded with `ok`. */
  succeeded: number[] = [];
  #image: NodeImage | undefined;
  readonly #environment: NodeEnvironment;

  constructor(self: NodeId, environment: NodeEnvironment) {
    this.self = self;
    this.nodeCount = environment.nodes.length;
    this.#environment = environment;
    this.replicas = environment.groups.replicasOf(environment.nodes[self]!);
    this.index = environment.groups.indexOf(self);
    this.peers = this.replicas.filter((id) => id !== self);
    this.disk = this.#createDisk();
  }

  /**
   * Makes subsequent handlers apply their timer and disk changes to `image`, a snapshot of this node. Also clears the
   * record of sent messages and successful operations.
   */
  enter(image: NodeImage): void {
    this.#image = image;
    this.sent = [];
    this.succeeded = [];
  }

  resolve(group: string): readonly NodeId[] {
    return this.#environment.groups.named(group);
  }

  hasRoles(group: string): boolean {
    return this.#programOf(group)?.replication?.roleOf !== undefined;
  }

  isStore(group: string): boolean {
    return this.#programOf(group)?.store !== undefined;
  }

  cancels(node: NodeId): boolean {
    return this.#environment.nodes[node]?.program.server?.cancels === true;
  }

  suppresses(): boolean {
    return false;
  }

  /** Always false, because the model checker ignores `initiallyDown` and starts every node. */
  isStoppedSpare(): boolean {
    return false;
  }

  selectorsOf(): readonly string[] {
    return [];
  }

  membersOf(): undefined {
    return undefined;
  }

  /** Always 0, because only the duration of a step depends on it, and the model checker has no time. */
  sizeOf(): number {
    return 0;
  }

  get control(): never {
    throw new BugError("the model checker does not support controllers");
  }

  /** Always empty, because only metrics need these calls and the model checker computes no metrics. */
  callsInDoubt(): ReadonlySet<number> {
    return new Set();
  }

  nameOf(id: NodeId): string {
    return this.#environment.nameOf(id);
  }

  send(to: NodeId, message: Message): void {
    if (this.#environment.nodes[to]?.kind === "replica") this.sent.push({ to, message });
    // The client that sends operation i has the ID `nodes.length + i`.
    const operation = to - this.#environment.nodes.length;
    if (operation >= 0 && (message as Partial<ClientResponse>).outcome === "ok")
      this.succeeded.push(operation);
  }

  /**
   * Records whether the client's operation succeeded. The response itself is dropped, because the model checker does
   * not model clients.
   */
  /** A read's delay adds no interleavings, because any message or timer can already be late. */
  afterRead(): this {
    return this;
  }

  respond(to: NodeId, response: ClientResponse): void {
    this.send(to, { ...response, kind: "Response" });
  }

  setTimer(name: string, _delayUs: number, key = 0): void {
    const { timers } = this.#image!;
    if (!timers.some((timer) => timer.name === name && timer.key === key)) timers.push({ name, key });
  }

  cancelTimer(name: string, key = 0): boolean {
    const { timers } = this.#image!;
    const at = timers.findIndex((timer) => timer.name === name && timer.key === key);
    if (at >= 0) timers.splice(at, 1);
    return at >= 0;
  }

  random(): number {
    this.draws++;
    return this.randomValue;
  }

  sampleUs(): number {
    this.draws++;
    return 1 + Math.floor(1_000 * this.randomValue);
  }

  localTime(): number {
    return this.#environment.nodes[this.self]!.clockOffsetUs ?? 0;
  }

  intervalStart(): number {
    return this.localTime();
  }

  monotonicTime(): number {
    return 0;
  }

  workTime(): number {
    return 0;
  }

  nextOperationId(): number {
    return 0;
  }

  startSpan(): number {
    return NO_SPAN;
  }

  endSpan(): void {}
  recordCanceled(): void {}
  recordNoReplica(): void {}
  recordResource(): void {}
  recordCall(): void {}
  annotate(): void {}
  reportCommand(): void {}

  confirmSettings(): void {}

  noteDiscard(): void {}
  record(): void {}

  #programOf(group: string) {
    const [first] = this.resolve(group);
    return first === undefined ? undefined : this.#environment.nodes[first]!.program;
  }

  #createDisk(): Disk {
    const currentDisk = () => this.#image!.disk;
    return {
      write: (cell, value) => issueWrite(currentDisk(), { do: "write", cell, value }),
      append: (file, value) => issueWrite(currentDisk(), { do: "append", file, value }),
      truncate: (file, length) => issueWrite(currentDisk(), { do: "truncate", file, length }),
      compact(file, count, result) {
        const values = currentDisk().files[file];
        if (values !== undefined && values.length >= count) foldList(values, count, result);
      },
      sync: (token) => void issueSync(currentDisk(), token, false),
      put() {},
      usage: () => ({ recordBytes: 0 }),
    };
  }
}

/** The cluster's nodes and groups, as handlers see them during model checking. */
export interface NodeEnvironment {
  /** Replicas first, then clients, as in the cluster. */
  readonly nodes: readonly NodeSpec[];
  readonly groups: Groups;
  nameOf(id: NodeId): string;
}

export function nodeEnvironmentOf({ nodes }: ClusterSpec): NodeEnvironment {
  return { nodes, groups: new Groups(nodes), nameOf: (id) => nodes[id]?.name ?? "a client" };
}
