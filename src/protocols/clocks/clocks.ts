import * as z from "zod";
import {
  createProgramEntry,
  positiveDistribution,
  probability,
  type Context,
  type Message,
  type NodeDescription,
  type NodeId,
  type NodeNames,
  type Program,
} from "../../runtime/index.ts";
import { compareVector, entryOf, increment, merge, type VectorClock } from "../timestamps.ts";
import {
  CLOCK_NAMES,
  CLOCKS,
  formatClockTime,
  type Clock,
  type ClocksOptions,
  type ClocksState,
  type Stamp,
} from "./clock.ts";
import { clockCondition, hybridBound } from "./invariants.ts";

/** The program's only message, which carries the sender's timestamp. */
interface Timestamp extends Message {
  readonly kind: "Timestamp";
  readonly stamp: Stamp;
  readonly past: VectorClock;
  /** The formatted timestamp and its size, for display. */
  readonly text: string;
  readonly sizeBytes: number;
}

/** Schema of the `clocks` options in a scenario. */
export const clocksOptions: z.ZodType<ClocksOptions> = z.strictObject({
  clock: z
    .enum(CLOCK_NAMES)
    .default("lamport")
    .describe("Clock that timestamps events: physical, Lamport, vector or hybrid logical."),
  interval: positiveDistribution
    .prefault("exponential(100ms)")
    .describe("Time between the events that a node generates itself."),
  sendProbability: probability
    .prefault(0.5)
    .describe("Probability that a generated event sends a message to a random other node."),
});

/**
 * Nodes that generate events and timestamp them with a physical clock, a Lamport clock (Lamport 1978), a vector clock
 * (Fidge 1988, Mattern 1989) or a hybrid logical clock (Kulkarni et al. 2014).
 *
 * An observer tracks the true happens-before relation, and counts the cases in which timestamps contradict it or order
 * concurrent events.
 */
export const clocks: Program<ClocksState, Timestamp, ClocksOptions> = {
  name: "clocks",
  messages: { Timestamp: { family: "other" } },
  timers: ["local-event"],
  init: start,
  onRestart: (_durable, ctx, options) => start(options, ctx),
  onMessage: onTimestamp,
  onTimer: (state, _name, ctx) => onLocalEvent(state, ctx),
  network: { sizeBytes: ({ sizeBytes }) => 100 + sizeBytes },
  timing: { usesTimeOfDay: () => true },
  config: {
    sharedOptions: ["clock"],
    ineffectiveOptions: (_, { replicas }) => ({
      sendProbability: replicas === 1 && "the system has only one node",
    }),
  },
  safety: { invariants: [clockCondition, hybridBound] },
  display: {
    describe,
    describeMessage: ({ text }) => `stamped ${text}`,
    notes: ["backwards", "stamp", "ordered", "concurrent"],
    keyEvents: ["backwards"],
    assumptions: [
      "Every message also carries its causal history, for observation only; no clock reads it.",
      "A node that restarts loses its state; a real node would persist its logical clock.",
    ],
  },
};

export const entry = createProgramEntry({ program: clocks, options: clocksOptions });

function start(options: ClocksOptions, ctx: Context): ClocksState {
  const physicalUs = ctx.localTime();
  const stamp = CLOCKS[options.clock].start({ node: ctx.index, physicalUs });
  ctx.setTimer("local-event", ctx.sampleUs(options.interval));
  return {
    options,
    replicas: ctx.replicas,
    events: 0,
    stamp,
    previous: stamp,
    received: null,
    from: ctx.self,
    past: [],
    physicalUs,
    maxPhysicalUs: physicalUs,
    ordered: 0,
    unordered: 0,
    backwards: 0,
  };
}

/** Generates an event, which is either local or a send. */
function onLocalEvent(state: ClocksState, ctx: Context): void {
  const { options } = state;
  const clock = CLOCKS[options.clock];
  const physicalUs = ctx.localTime();
  recordEvent(state, clock.tick(state.stamp, { node: ctx.index, physicalUs }), state.past, physicalUs, ctx);
  const isSend = ctx.random() < options.sendProbability;
  const peer = ctx.peers[Math.floor(ctx.random() * ctx.peers.length)];
  if (isSend && peer !== undefined) {
    const { stamp, past } = state;
    const sizeBytes = clock.sizeBytes(stamp);
    ctx.send<Timestamp>(peer, { kind: "Timestamp", stamp, past, text: clock.format(stamp), sizeBytes });
  }
  ctx.setTimer("local-event", ctx.sampleUs(options.interval));
}

function onTimestamp(state: ClocksState, from: NodeId, message: Timestamp, ctx: Context): void {
  const clock = CLOCKS[state.options.clock];
  const physicalUs = ctx.localTime();
  if (state.events > 0) compareWithLast(state, clock, from, message, ctx);
  const stamp = clock.receive(state.stamp, message.stamp, { node: ctx.index, physicalUs });
  recordEvent(state, stamp, merge(state.past, message.past), physicalUs, ctx);
  state.received = message.stamp;
  state.from = from;
  if (clock.compare(message.stamp, stamp) === "before") return;
  state.backwards++;
  ctx.annotate(
    "backwards",
    `receives at ${clock.format(stamp)} a message that ${ctx.nameOf(from)} sent at ${clock.format(message.stamp)}`,
  );
}

function recordEvent(
  state: ClocksState,
  stamp: Stamp,
  before: VectorClock,
  physicalUs: number,
  ctx: Context,
): void {
  state.events++;
  state.previous = state.stamp;
  state.stamp = stamp;
  state.received = null;
  state.past = increment(before, ctx.index);
  state.physicalUs = physicalUs;
  state.maxPhysicalUs = Math.max(state.maxPhysicalUs, physicalUs);
  if (ctx.traced) {
    const text = CLOCKS[state.options.clock].format(stamp);
    ctx.annotate("stamp", `event ${state.events} is stamped ${text}`);
  }
}

/**
 * Compares the send event of a received message with this node's last event. If the two are concurrent, records whether
 * their timestamps order them anyway.
 */
function compareWithLast(
  state: ClocksState,
  clock: Clock,
  from: NodeId,
  sent: Timestamp,
  ctx: Context,
): void {
  if (compareVector(state.past, sent.past) !== "concurrent") return;
  const order = clock.compare(state.stamp, sent.stamp);
  const isOrdered = order === "before" || order === "after";
  if (isOrdered) state.ordered++;
  else state.unordered++;
  const pair = `event ${state.events} (${clock.format(state.stamp)}) and event ${entryOf(sent.past, ctx.replicas.indexOf(from))} of ${ctx.nameOf(from)} (${clock.format(sent.stamp)})`;
  if (isOrdered)
    ctx.annotate(
      "ordered",
      `${pair} are concurrent, but their timestamps order the first ${order} the second`,
    );
  else ctx.annotate("concurrent", `${pair} are concurrent, and their timestamps show it`);
}

/**
 * Describes a node for the inspector: its clock, and counts of how often the timestamps disagreed with the true
 * happens-before order of events.
 */
function describe(state: ClocksState, names: NodeNames): NodeDescription {
  const clock = CLOCKS[state.options.clock];
  const { stamp, received, from, past, ordered, unordered, backwards } = state;
  const lastEvent =
    received === null ? "local" : `received from ${names(from)}, sent at ${clock.format(received)}`;
  // A physical clock has moved on since the last timestamp, whereas a counter has not.
  const label = ["physical", "hybrid"].includes(state.options.clock) ? "last event" : "clock";
  const rounded = clock.format(stamp).replace(/\d+\.\d+/, (ms) => String(Math.round(Number(ms))));
  return {
    brief: state.events === 0 ? "no events" : `${label} ${rounded}`,
    rows: [
      ["clock", state.options.clock],
      ["timestamp", clock.format(stamp)],
      ["timestamp size in bytes", String(clock.sizeBytes(stamp))],
      ["physical clock", formatClockTime(state.physicalUs)],
      ["events", String(state.events)],
      ["last event", state.events === 0 ? "none yet" : lastEvent],
      [
        "causal past",
        past.map((count, index) => `${names(state.replicas[index]!)} ${count}`).join(", ") || "nothing",
      ],
      ["concurrent pairs seen", String(ordered + unordered)],
      ["of these, ordered by timestamp", String(ordered)],
      ["received before sent", String(backwards)],
    ],
  };
}
