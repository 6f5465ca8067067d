import {
  format,
  readDurable,
  type ClientRequest,
  type Message,
  type NodeId,
  type NodeSpec,
  type Role,
} from "../../runtime/index.ts";
import {
  completeOldest,
  copyImage,
  crashImage,
  createImage,
  imageKey,
  valueKey,
  type NodeImage,
} from "./node-image.ts";
import { RecordingContext, type NodeEnvironment, type Sent } from "./recording-context.ts";

/** An event at one node. */
export type NodeEvent =
  | { readonly do: "deliver"; readonly from: NodeId; readonly to: NodeId; readonly message: Message }
  | { readonly do: "timer"; readonly name: string; readonly key: number }
  | { readonly do: "sync" | "crash" | "restart" | "lose" }
  | {
      readonly do: "operation";
      readonly index: number;
      readonly from: NodeId;
      readonly request: ClientRequest;
    };

/** The effect of an event at one node. */
export interface LocalStep {
  /** The ID of the node's state after the event. */
  readonly local: number;
  readonly sent: readonly Sent[];
  /** The operations, by index, that succeeded in this step. */
  readonly succeeded: readonly number[];
  /**
   * Whether the program ignored the event: its handler sent no message to a replica and wrote nothing to the node's
   * state.
   */
  readonly isIgnored: boolean;
}

/**
 * Maximum number of steps that are rerun with other random values to detect whether a node's behavior depends on
 * randomness.
 */
const MAX_RANDOMNESS_PROBES = 2_000;

/**
 * Interns local node states and runs the program's handlers on them. An event's effect depends only on the local state,
 * so each handler runs once per state and event.
 */
export class LocalSteps {
  readonly images: NodeImage[] = [];
  readonly nodeOf: NodeId[] = [];
  /**
   * Nodes whose behavior, and not only timing, depends on randomness. Only one outcome of their choices is explored.
   */
  readonly randomizedNodes = new Set<NodeId>();
  readonly #ids = new Map<string, number>();
  readonly #specs: readonly NodeSpec[];
  readonly #contexts: readonly RecordingContext[];
  readonly #isDiskInstant: boolean;
  #randomnessProbes = 0;

  constructor(environment: NodeEnvironment, isDiskInstant: boolean) {
    this.#specs = environment.nodes;
    this.#contexts = environment.nodes.map((_, id) => new RecordingContext(id, environment));
    this.#isDiskInstant = isDiskInstant;
  }

  /** Number of nodes, including clients. */
  get count(): number {
    return this.#specs.length;
  }

  roleOf(local: number): Role | undefined {
    const { state, isUp } = this.images[local]!;
    return isUp ? this.#specs[this.nodeOf[local]!]!.program.replication?.roleOf?.(state) : undefined;
  }

  /** Returns the length of the node's log, or 0 for a program without one. */
  entriesOf(local: number): number {
    const { state, isUp } = this.images[local]!;
    const { program } = this.#specs[this.nodeOf[local]!]!;
    return isUp ? (program.store?.log?.(state)?.length ?? 0) : 0;
  }

  /** Initializes a node's program, and returns the node's initial state and the messages that it sent at startup. */
  start(node: NodeId): LocalStep {
    const image = createImage();
    const context = this.#contexts[node]!;
    const { program, options } = this.#specs[node]!;
    context.enter(image);
    if (program.disk?.formatDisk !== undefined) format(image.disk, program.disk.formatDisk(options, context));
    image.state = program.init(options, context);
    return this.#finish(node, image);
  }

  step(local: number, event: NodeEvent): LocalStep {
    const node = this.nodeOf[local]!;
    const context = this.#contexts[node]!;
    context.draws = 0;
    const result = this.#run(local, event);
    if (context.draws > 0 && this.#randomnessProbes < MAX_RANDOMNESS_PROBES)
      this.#probeRandomness(local, event, result);
    if (result.local !== local || result.sent.length > 0) return result;
    return { ...result, isIgnored: this.#isIgnored(local, event) };
  }

  #run(local: number, event: NodeEvent): LocalStep {
    const node = this.nodeOf[local]!;
    const image = copyImage(this.images[local]!);
    this.#contexts[node]!.enter(image);
    this.#handle(node, image, event);
    return this.#finish(node, image);
  }

  #handle(node: NodeId, image: NodeImage, event: NodeEvent): void {
    const context = this.#contexts[node]!;
    const { program, options } = this.#specs[node]!;
    switch (event.do) {
      case "deliver":
        program.onMessage(image.state, event.from, event.message, context);
        return;
      case "operation":
        program.onMessage(image.state, event.from, event.request, context);
        return;
      case "timer":
        context.cancelTimer(event.name, event.key);
        program.onTimer(image.state, event.name, context, event.key);
        return;
      case "sync":
        program.disk?.onDisk?.(image.state, completeOldest(image.disk), context);
        return;
      case "crash":
        crashImage(image);
        return;
      case "restart":
        image.isUp = true;
        image.state = program.onRestart(readDurable(image.disk), context, options);
        return;
      case "lose":
    }
  }

  #finish(node: NodeId, image: NodeImage): LocalStep {
    const context = this.#contexts[node]!;
    const { program } = this.#specs[node]!;
    while (this.#isDiskInstant && image.disk.syncs.length > 0)
      program.disk?.onDisk?.(image.state, completeOldest(image.disk), context);
    if (image.isUp) program.modelChecking?.canonical?.(image.state);
    const { sent, succeeded } = context;
    return { local: this.numberOf(node, image), sent, succeeded, isIgnored: false };
  }

  /** Returns the ID of a local state, interning it if it is new. */
  numberOf(node: NodeId, image: NodeImage): number {
    image.timers.sort((a, b) => (a.name === b.name ? a.key - b.key : a.name < b.name ? -1 : 1));
    const key = `${node} ${imageKey(image)}`;
    const known = this.#ids.get(key);
    if (known !== undefined) return known;
    this.images.push(image);
    this.nodeOf.push(node);
    this.#ids.set(key, this.images.length - 1);
    return this.images.length - 1;
  }

  #probeRandomness(local: number, event: NodeEvent, { local: next, sent }: LocalStep): void {
    this.#randomnessProbes++;
    const node = this.nodeOf[local]!;
    const context = this.#contexts[node]!;
    const original = context.randomValue;
    for (const randomValue of [0, 0.99]) {
      context.randomValue = randomValue;
      const other = this.#run(local, event);
      if (other.local !== next || valueKey(other.sent) !== valueKey(sent)) this.randomizedNodes.add(node);
    }
    context.randomValue = original;
  }

  /**
   * Returns whether the event's handler makes no assignment to the node's state. Even an assignment that leaves a
   * field's value unchanged makes the result false. To detect assignments, the handler runs on a frozen copy of the
   * state, where any write throws.
   */
  #isIgnored(local: number, event: NodeEvent): boolean {
    const node = this.nodeOf[local]!;
    const image = copyImage(this.images[local]!);
    deepFreeze(image.state);
    this.#contexts[node]!.enter(image);
    try {
      this.#handle(node, image, event);
      return true;
    } catch (error) {
      if (error instanceof TypeError) return false;
      throw error;
    }
  }
}

/** Recursively freezes objects and arrays so that writes throw. Maps, sets and typed arrays cannot be frozen. */
function deepFreeze(value: unknown): void {
  if (typeof value !== "object" || value === null || ArrayBuffer.isView(value) || Object.isFrozen(value))
    return;
  Object.freeze(value);
  for (const child of Object.values(value)) deepFreeze(child);
}
