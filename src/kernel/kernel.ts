import { clone, createDigest, mixFour, type Digest } from "../base/index.ts";
import { EventQueue, type QueueSnapshot } from "./event-queue.ts";
import { RandomStreams, type StreamsSnapshot } from "./random-streams.ts";
import { NO_CAUSE, Trace, type TraceLevel } from "./trace.ts";

/** The state needed to resume a kernel. It is immutable and shareable, and its size is O(pending events). */
export interface KernelCheckpoint {
  readonly events: number;
  readonly digest: Digest;
  readonly queue: QueueSnapshot;
  readonly streams: StreamsSnapshot;
}

/**
 * Initial queue capacity. A queue that has grown is not reused, because the cost of clearing it grows with its size.
 */
const QUEUE_CAPACITY = 1024;

/**
 * The virtual time, event queue, random streams, trace and fingerprint of one run.
 *
 * Virtual time is an integer number of microseconds and advances only when an event is popped. Recording an event
 * assigns it an index, mixes it into the digest and appends it to the trace.
 */
export class Kernel {
  readonly seed: string;
  readonly queue: EventQueue;
  readonly streams: RandomStreams;
  readonly trace: Trace;
  /** Number of events recorded so far. */
  events = 0;
  /** Index of the event being handled. It is recorded as the cause of every event that the handler schedules. */
  current: number = NO_CAUSE;
  readonly digest: Digest;

  private constructor(seed: string, queue: EventQueue, streams: RandomStreams, trace: Trace, digest: Digest) {
    this.seed = seed;
    this.queue = queue;
    this.streams = streams;
    this.trace = trace;
    this.digest = digest;
  }

  /**
   * Creates a kernel. To save allocations, pass the kernel of a finished run as `previous`. Its event queue is reused,
   * so that run can no longer be resumed. Set `reuseStreams` if the new run will need mostly the same random streams.
   */
  static create(
    seed: string,
    level: TraceLevel,
    firstSequence = 0,
    {
      previous,
      reuseStreams = false,
    }: { readonly previous?: Kernel | undefined; readonly reuseStreams?: boolean } = {},
  ): Kernel {
    let queue = previous?.queue;
    if (queue?.capacity === QUEUE_CAPACITY) queue.clear(firstSequence);
    else queue = new EventQueue(QUEUE_CAPACITY, firstSequence);
    let streams = reuseStreams ? previous?.streams : undefined;
    if (streams?.isReusable === true) streams.reseed(seed);
    else streams = new RandomStreams(seed);
    return new Kernel(seed, queue, streams, new Trace(level), createDigest());
  }

  /** Creates a kernel that resumes from `checkpoint` and records into `trace`. */
  static restore(seed: string, checkpoint: KernelCheckpoint, trace: Trace): Kernel {
    const streams = RandomStreams.restore(checkpoint.streams);
    const kernel = new Kernel(
      seed,
      EventQueue.restore(checkpoint.queue),
      streams,
      trace,
      clone(checkpoint.digest),
    );
    kernel.events = checkpoint.events;
    return kernel;
  }

  get nowUs(): number {
    return this.queue.nowUs;
  }

  /** Records the popped event. Must be called once for every event, before it is handled. */
  record(kind: number, node: number, peer: number, tag: number, cause: number, payload: unknown): void {
    const timeUs = this.queue.nowUs;
    const highUs = timeUs < 4294967296 ? 0 : timeUs / 4294967296;
    // Leave the tag out of the digest, so that cosmetic edits do not change the run's fingerprint. For a message or
    // timer, the tag depends on the order in which their names are declared. For a fault, it is a hash of the
    // description.
    mixFour(this.digest, timeUs | 0, node | (peer << 16), highUs | (kind << 24), cause);
    if (this.trace.level !== "off") this.trace.append(timeUs, kind, node, peer, tag, cause, payload);
    this.current = this.events++;
  }

  checkpoint(): KernelCheckpoint {
    return {
      events: this.events,
      digest: clone(this.digest),
      queue: this.queue.snapshot(),
      streams: this.streams.snapshot(),
    };
  }
}
