import { countLeading, packList } from "../base/index.ts";
import {
  checkpointBytes,
  Cluster,
  EventKind,
  type Checkpoint,
  type ClusterSpec,
  type Recording,
} from "../runtime/index.ts";
import { NO_CAUSE, NO_NODE, Trace } from "../kernel/index.ts";

/**
 * A metrics-only run records ten ticks per second (see `TickTrace`), or fewer if it would otherwise exceed `MAX_TICKS`.
 */
const TICK_INTERVAL_US = 100_000;
const MAX_TICKS = 20_000;

/**
 * A lightweight trace for runs with `run.record: metrics`, which do not record individual events. It holds one record,
 * called a tick, per interval of simulated time (normally 100 ms). Each tick stores the number of events so far, which
 * is enough to play back and seek in a run of millions of events.
 */
class TickTrace {
  readonly trace: Trace;
  readonly #untilUs: number;
  readonly #stepUs: number;
  /**
   * For each periodic record in `trace`, the total number of events that had been simulated when the record was added.
   */
  readonly #events: number[];

  constructor(untilUs: number, trace = new Trace("full"), events: number[] = []) {
    this.trace = trace;
    this.#untilUs = untilUs;
    this.#stepUs = Math.max(TICK_INTERVAL_US, Math.ceil(untilUs / MAX_TICKS));
    this.#events = events;
  }

  get nextUs(): number {
    return Math.min(this.#untilUs, (this.#events.length + 1) * this.#stepUs);
  }

  add(events: number): void {
    this.trace.append(this.nextUs, EventKind.timeMarker, NO_NODE, NO_NODE, 0, NO_CAUSE, events);
    this.#events.push(events);
  }

  /**
   * Returns the number of events simulated up to tick number `records`, counting from 1. With a tick every 100 ms,
   * `eventsAt(3)` is the number of events in the first 300 ms.
   */
  eventsAt(records: number): number {
    return records === 0 ? 0 : this.#events[Math.min(records, this.#events.length) - 1]!;
  }

  /**
   * Returns the index of the trace record that covers the event with the number `event`. For example, with one record
   * per 100 ms, an event at 250 ms maps to index 2. If that record has not been added yet, returns the length of the
   * trace.
   */
  recordOf(event: number): number {
    return countLeading(this.#events.length, (index) => this.#events[index]! <= event);
  }

  /**
   * Returns a copy of this trace for a run that branches off after `events` events. The copy keeps only the ticks up to
   * that point. Both runs must have the same end time.
   */
  fork(events: number): TickTrace {
    const count = countLeading(this.#events.length, (index) => this.#events[index]! <= events);
    return new TickTrace(this.#untilUs, this.trace.fork(count), this.#events.slice(0, count));
  }
}

/**
 * A timeline holds one run: its trace, periodic checkpoints, and the frontier, which is the cluster at the latest point
 * simulated so far.
 *
 * A checkpoint is taken every `interval` events. When there are more than `MAX_CHECKPOINTS`, or they take more than
 * `MAX_CHECKPOINT_BYTES`, every other one is discarded and the interval doubles. This bounds checkpoint memory, and a seek replays at most `interval` events.
 * The interval also grows with the size of the state, so that copying a large fleet takes a small part of a run's time.
 *
 * A run of more than `LARGE_RUN_EVENTS` is *large*. It keeps fewer checkpoints, packs its trace, history and samples,
 * and discards the contents of its messages. When one of those is needed, the *window* from the checkpoint before it to
 * the next checkpoint is executed again.
 */
const INITIAL_INTERVAL = 2_048;
const MAX_CHECKPOINTS = 512;
const MAX_CHECKPOINT_BYTES = 300e6;
/** The most state that checkpoints copy per event, in bytes. Copying this much takes less time than an event. */
const CHECKPOINT_BYTES_PER_EVENT = 200;
const LARGE_RUN_EVENTS = 200_000;
const MAX_CHECKPOINTS_OF_LARGE_RUN = 64;
/** The number of windows that are kept. A request's attempts, or an event's causes, can span several. */
const MAX_WINDOWS = 3;

/** The estimated size of each checkpoint, in bytes. Branches share checkpoints. */
const sizes = new WeakMap<Checkpoint, number>();

export interface TimelineOptions {
  readonly interval?: number | undefined;
  /** The number of events above which the run is large. */
  readonly largeRunEvents?: number | undefined;
  /**
   * Creates the object that collects a cluster's metrics. Passing this function makes the run collect only metrics
   * instead of tracing every event (`run.record: metrics`).
   *
   * Each cluster needs its own collector, so the function is called again for each cluster that is restored from a
   * checkpoint.
   */
  readonly counting?: ((spec: ClusterSpec) => Recording) | undefined;
}

export class Timeline {
  readonly spec: ClusterSpec;
  readonly seed: string;
  readonly frontier: Cluster;
  #checkpoints: Checkpoint[];
  #interval: number;
  /**
   * The cluster that `at` uses for replay. It stays where the last seek ended, because the next seek is often slightly
   * later.
   */
  #cursor: Cluster | undefined;
  /** A checkpoint shortly before the end of the last long replay, which makes stepping back from there cheap. */
  #nearby: Checkpoint | undefined;
  /** The traces of the windows that were last executed again, most recent first. */
  #windows: { readonly from: number; readonly trace: Trace }[] = [];
  #isOver = false;
  readonly #largeRunEvents: number;

  readonly #counting: TimelineOptions["counting"];
  readonly #ticks: TickTrace | undefined;

  private constructor(
    spec: ClusterSpec,
    seed: string,
    frontier: Cluster,
    checkpoints: Checkpoint[],
    { interval = INITIAL_INTERVAL, largeRunEvents = LARGE_RUN_EVENTS, counting }: TimelineOptions,
    ticks = counting === undefined ? undefined : new TickTrace(spec.untilUs),
  ) {
    this.spec = spec;
    this.seed = seed;
    this.frontier = frontier;
    this.#checkpoints = checkpoints;
    this.#interval = interval;
    this.#counting = counting;
    this.#ticks = ticks;
    this.#largeRunEvents = largeRunEvents;
    if (ticks === undefined) this.trace.recoverPayload = (event) => this.#replayPayload(event);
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
   * Creates a timeline for a `spec` that differs from this one only from `divergeUs` onward. It shares this timeline's
   * past up to the last checkpoint before that time. `counting` is not inherited, because the metrics may differ.
   */
  branch(
    spec: ClusterSpec,
    seed: string,
    divergeUs: number,
    counting?: TimelineOptions["counting"],
  ): Timeline {
    const shared = this.#checkpoints.filter(
      (checkpoint) => checkpoint.events === 0 || checkpoint.timeUs < divergeUs,
    );
    const last = shared[shared.length - 1]!;
    const options = { interval: this.#interval, largeRunEvents: this.#largeRunEvents, counting };
    if (last.events === 0) return Timeline.start(spec, seed, options);
    const ticks = this.#ticks?.fork(last.events);
    const trace = ticks === undefined ? this.trace.fork(last.events) : new Trace("off");
    const frontier = Cluster.restore(spec, seed, last, trace, counting?.(spec));
    return new Timeline(spec, seed, frontier, shared, options, ticks);
  }

  /** Number of events computed so far. */
  get events(): number {
    return this.frontier.events;
  }

  /**
   * The trace. It has one record per event, except in a metrics-only run, where it has one record per fixed interval of
   * time (normally 100 ms).
   */
  get trace(): Trace {
    return this.#ticks?.trace ?? this.frontier.kernel.trace;
  }

  get isCounted(): boolean {
    return this.#ticks !== undefined;
  }

  /**
   * Converts an event number to an index in `trace`. The two are equal, except in a metrics-only run, where one record
   * stands for all events in an interval of time. The result is at least `trace.length` if the event has no record yet.
   */
  recordOf(event: number): number {
    return this.#ticks?.recordOf(event) ?? event;
  }

  /**
   * Returns the number of simulated events that the first `records` trace records stand for. This equals `records`,
   * except in a metrics-only run, where one record stands for all events in an interval of time.
   */
  eventsAt(records: number): number {
    return this.#ticks?.eventsAt(records) ?? records;
  }

  /** The estimated memory use of the checkpoints, in bytes. */
  get checkpointBytes(): number {
    return this.#checkpoints.reduce((sum, checkpoint) => sum + (sizes.get(checkpoint) ?? 0), 0);
  }

  /**
   * Simulates up to `events` more events, or until `Cluster.work` reaches `maxWork`. Returns true if the run has ended.
   */
  advance(events: number, maxWork = Infinity): boolean {
    const target = this.frontier.events + events;
    while (this.frontier.events < target && this.frontier.work < maxWork) {
      const next = this.#checkpoints[this.#checkpoints.length - 1]!.events + this.#interval;
      if (this.#run(Math.min(next, target), maxWork)) return (this.#isOver = true);
      if (this.frontier.events >= next) this.#keep(this.frontier.checkpoint());
    }
    // The newest records stay as they are, because the front end has yet to fetch them.
    if (this.#isLarge && !this.isCounted) this.trace.pack(this.events - Math.ceil(this.#largeRunEvents / 4));
    return false;
  }

  get #isLarge(): boolean {
    return this.events > this.#largeRunEvents;
  }

  /** Packs all that a large run has recorded. Call it after reading the whole history or all samples, which unpacks them. */
  pack(): void {
    if (!this.#isLarge) return;
    const { history, samples } = this.frontier;
    this.#nearby = this.#cursor = undefined;
    if (!this.isCounted) this.trace.pack(this.events);
    packList(
      history,
      this.#checkpoints.map(({ recorded }) => recorded.history),
    );
    samples.pack(this.#checkpoints.map((checkpoint) => checkpoint.samples));
  }

  /** Simulates until the total event count reaches `maxEvents`, or the work `maxWork`. Returns true if the run has ended. */
  #run(maxEvents: number, maxWork: number): boolean {
    const ticks = this.#ticks;
    if (ticks === undefined) return this.frontier.run(Infinity, maxEvents, maxWork);
    while (this.frontier.run(ticks.nextUs, maxEvents, maxWork)) {
      const isLast = ticks.nextUs >= this.spec.untilUs;
      ticks.add(this.frontier.events);
      if (isLast) return true;
    }
    return false;
  }

  /** Whether the run has ended. */
  get isOver(): boolean {
    return this.#isOver;
  }

  /** Returns the cluster's exact state after `records` records. The caller must not run or modify it. */
  at(records: number): Cluster {
    const events = this.eventsAt(records);
    // The live cluster (`frontier`) is already at the latest event, so no replay is needed. A finished run is the
    // exception: its clock has moved past the last event to the run's end time, so the state must be replayed from a
    // checkpoint.
    if (events === this.frontier.events && !this.#isOver) return this.frontier;
    let start = this.#nearest(events);
    if (this.#nearby !== undefined && this.#nearby.events > start.events && this.#nearby.events <= events)
      start = this.#nearby;
    let cursor = this.#cursor;
    if (cursor === undefined || cursor.events > events || cursor.events < start.events) {
      cursor = Cluster.restore(this.spec, this.seed, start, new Trace("off"), this.#counting?.(this.spec));
      this.#cursor = cursor;
    }
    if (events - cursor.events > Math.max(4 * INITIAL_INTERVAL, this.#minInterval)) {
      cursor.run(Infinity, events - 2 * INITIAL_INTERVAL);
      this.#nearby = cursor.checkpoint();
    }
    cursor.run(Infinity, events);
    return cursor;
  }

  /**
   * Returns a cluster with spans for the requests that start at or after `event`. If the run does not already record
   * spans, replays it from that event until `untilUs` or for at most `maxEvents` events.
   */
  withSpans(event: number, untilUs: number, maxEvents: number): Cluster {
    const { frontier } = this;
    if (frontier.recorder.spans !== undefined) return frontier;
    const spec = { ...this.spec, recordsSpans: true };
    const start = this.#nearest(event);
    const replay = Cluster.restore(spec, this.seed, start, new Trace("off"), this.#counting?.(spec));
    replay.run(Math.min(untilUs, frontier.nowUs), event + maxEvents);
    return replay;
  }

  /** Returns a new cluster at the last checkpoint before a time, or at the first. It records spans and a trace from there on. */
  replayBefore(timeUs: number): Cluster {
    const spec = { ...this.spec, recordsSpans: true };
    const start = this.#checkpoints.findLast((one) => one.timeUs < timeUs) ?? this.#checkpoints[0]!;
    return Cluster.restore(spec, this.seed, start, new Trace("summary"), this.#counting?.(spec));
  }

  #replayPayload(event: number): unknown {
    let window = this.#windows.find(({ from, trace }) => from <= event && event < from + trace.length);
    if (window === undefined) {
      const start = this.#nearest(event);
      const end = this.#checkpoints[this.#checkpoints.indexOf(start) + 1]?.events ?? this.events;
      window = { from: start.events, trace: new Trace("full") };
      Cluster.restore(this.spec, this.seed, start, window.trace).run(Infinity, end);
      this.#windows = [window, ...this.#windows].slice(0, MAX_WINDOWS);
    }
    return window.trace.payload(event - window.from);
  }

  /** Returns the last checkpoint with at most `events` events. */
  #nearest(events: number): Checkpoint {
    const checkpoints = this.#checkpoints;
    return checkpoints[
      countLeading(checkpoints.length, (index) => checkpoints[index]!.events <= events) - 1
    ]!;
  }

  /** The fewest events that justify the cost of a checkpoint like the latest. */
  get #minInterval(): number {
    return (sizes.get(this.#checkpoints.at(-1)!) ?? 0) / CHECKPOINT_BYTES_PER_EVENT;
  }

  #keep(checkpoint: Checkpoint): void {
    this.#checkpoints.push(checkpoint);
    sizes.set(checkpoint, checkpointBytes(this.frontier));
    // A metrics-only run can be so long that fewer checkpoints would make seeks too slow.
    const limit = this.#isLarge && !this.isCounted ? MAX_CHECKPOINTS_OF_LARGE_RUN : MAX_CHECKPOINTS;
    while (this.#checkpoints.length > limit || this.checkpointBytes > MAX_CHECKPOINT_BYTES) {
      this.#checkpoints = this.#checkpoints.filter((_, index) => index % 2 === 0);
      this.#interval *= 2;
    }
    while (this.#interval < this.#minInterval) this.#interval *= 2;
  }
}
