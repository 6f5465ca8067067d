import { countLeading } from "../base/index.ts";
import { Cluster, type Checkpoint, type ClusterSpec, type Recording } from "../runtime/index.ts";
import { Trace } from "../kernel/index.ts";
import { Moments } from "./moments.ts";

/**
 * One run with its past: the frontier that runs ahead, the trace, and checkpoints along the way, so that any
 * moment is at most one interval of re-execution away.
 *
 * Checkpoints are taken every `interval` events; when there are more than MOST_CHECKPOINTS, every other one is
 * let go and the interval doubles. Memory stays bounded, and a seek re-executes at most `interval` events.
 */
const FIRST_INTERVAL = 2_048;
const MOST_CHECKPOINTS = 512;

export interface TimelineOptions {
  readonly interval?: number | undefined;
  /** For a run that only counts: what it counts, made anew for each cluster. Its records are moments, not events. */
  readonly counting?: ((spec: ClusterSpec) => Recording) | undefined;
}

export class Timeline {
  readonly spec: ClusterSpec;
  readonly seed: string;
  readonly frontier: Cluster;
  #checkpoints: Checkpoint[];
  #interval: number;
  /** Re-executes for `at`; left where the last seek ended, since the next is often a little later. */
  #cursor: Cluster | undefined;
  #isOver = false;

  readonly #counting: TimelineOptions["counting"];
  readonly #moments: Moments | undefined;

  private constructor(
    spec: ClusterSpec,
    seed: string,
    frontier: Cluster,
    checkpoints: Checkpoint[],
    { interval = FIRST_INTERVAL, counting }: TimelineOptions,
    moments = counting === undefined ? undefined : new Moments(spec.untilUs),
  ) {
    this.spec = spec;
    this.seed = seed;
    this.frontier = frontier;
    this.#checkpoints = checkpoints;
    this.#interval = interval;
    this.#counting = counting;
    this.#moments = moments;
  }

  static start(spec: ClusterSpec, seed: string, options: TimelineOptions = {}): Timeline {
    const { counting } = options;
    const frontier =
      counting === undefined
        ? Cluster.create(spec, seed, "full")
        : Cluster.create(spec, seed, "off", { recording: counting(spec) });
    return new Timeline(spec, seed, frontier, [frontier.checkpoint()], options);
  }

  /**
   * The run that `spec` gives when it differs from this one's only from `divergeUs` on: it shares the past up to the
   * last checkpoint before that moment.
   */
  branch(spec: ClusterSpec, seed: string, divergeUs: number): Timeline {
    const shared = this.#checkpoints.filter(
      (checkpoint) => checkpoint.events === 0 || checkpoint.timeUs < divergeUs,
    );
    const last = shared[shared.length - 1]!;
    const options = { interval: this.#interval, counting: this.#counting };
    if (last.events === 0) return Timeline.start(spec, seed, options);
    const moments = this.#moments?.fork(last.events);
    const trace = moments === undefined ? this.trace.fork(last.events) : new Trace("off");
    const frontier = Cluster.restore(spec, seed, last, trace, this.#counting?.(spec));
    return new Timeline(spec, seed, frontier, shared, options, moments);
  }

  /** Events computed so far. */
  get events(): number {
    return this.frontier.events;
  }

  /** A record an event, or a record a moment where the run only counts. */
  get trace(): Trace {
    return this.#moments?.trace ?? this.frontier.kernel.trace;
  }

  get isCounted(): boolean {
    return this.#moments !== undefined;
  }

  /** The record of an event; `trace.length` or more for one that has none yet. */
  recordOf(event: number): number {
    return this.#moments?.recordOf(event) ?? event;
  }

  /** The number of events within the first so many records. */
  eventsAt(records: number): number {
    return this.#moments?.eventsAt(records) ?? records;
  }

  /** Runs ahead by at most `events`; true when the run has reached its end. */
  advance(events: number): boolean {
    const target = this.frontier.events + events;
    while (this.frontier.events < target) {
      const next = this.#checkpoints[this.#checkpoints.length - 1]!.events + this.#interval;
      if (this.#run(Math.min(next, target))) return (this.#isOver = true);
      if (this.frontier.events >= next) this.#keep(this.frontier.checkpoint());
    }
    return false;
  }

  /** True when the run has reached its end. */
  #run(maxEvents: number): boolean {
    const moments = this.#moments;
    if (moments === undefined) return this.frontier.run(Infinity, maxEvents);
    while (this.frontier.run(moments.nextUs, maxEvents)) {
      const isLast = moments.nextUs >= this.spec.untilUs;
      moments.add(this.frontier.events);
      if (isLast) return true;
    }
    return false;
  }

  /** True when there is nothing left to compute. */
  get isOver(): boolean {
    return this.#isOver;
  }

  /** The cluster exactly as it was after so many records; to be looked at, not run. */
  at(records: number): Cluster {
    const events = this.eventsAt(records);
    // A frontier that is over has gone on past its last event, to the end of time.
    if (events === this.frontier.events && !this.#isOver) return this.frontier;
    const start = this.#nearest(events);
    let cursor = this.#cursor;
    if (cursor === undefined || cursor.events > events || cursor.events < start.events) {
      cursor = Cluster.restore(this.spec, this.seed, start, new Trace("off"), this.#counting?.(this.spec));
      this.#cursor = cursor;
    }
    cursor.run(Infinity, events);
    return cursor;
  }

  /** The last checkpoint with at most `events` events. */
  #nearest(events: number): Checkpoint {
    const checkpoints = this.#checkpoints;
    return checkpoints[
      countLeading(checkpoints.length, (index) => checkpoints[index]!.events <= events) - 1
    ]!;
  }

  #keep(checkpoint: Checkpoint): void {
    this.#checkpoints.push(checkpoint);
    if (this.#checkpoints.length <= MOST_CHECKPOINTS) return;
    this.#checkpoints = this.#checkpoints.filter((_, index) => index % 2 === 0);
    this.#interval *= 2;
  }
}
