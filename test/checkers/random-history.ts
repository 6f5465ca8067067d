import type { HistoryEntry, Value } from "../../src/history/index.ts";

/** A small seeded generator, so that the seed printed by a failing test reproduces its history. */
export type Draw = (bound: number) => number;

/** Returns a xorshift generator of integers n with 0 ≤ n < bound. */
export function createDraw(seed: number): Draw {
  let word = (Math.imul(seed + 1, 0x9e3779b1) ^ 0x5bd1e995) | 1;
  return (bound) => {
    word ^= word << 13;
    word ^= word >>> 17;
    word ^= word << 5;
    return (word >>> 0) % bound;
  };
}

/** A workload for one model, with a correct reference implementation. */
export interface ModelWorkload {
  readonly model: string;
  /** A description of the workload, for test titles. */
  readonly about: string;
  /** Generates a request. */
  ask(draw: Draw): { f: string; input: Value };
  /**
   * Creates a reference object as a function that applies a request and returns its result. The result is `undefined`
   * for a cas whose comparison fails.
   */
  create(): (f: string, input: Value) => Value | undefined;
  /** Replaces a correct result with a wrong one. */
  corrupt(output: Value, draw: Draw): Value;
}

export interface Shape {
  readonly operations: number;
  readonly processes: number;
  readonly keys: number;
  /** Percentages of completions that are indeterminate, failed and corrupted. */
  readonly info: number;
  readonly fail: number;
  readonly corrupted: number;
}

interface Call {
  process: number;
  f: string;
  key: string | undefined;
  input: Value;
  output: Value | undefined;
  isDone: boolean;
}

/**
 * Generates a history of clients that call a correct object. Each call takes effect at one point between its invocation
 * and completion, so the history is linearizable unless results are corrupted.
 */
export function randomHistory(kind: ModelWorkload, shape: Shape, draw: Draw): HistoryEntry[] {
  const entries: HistoryEntry[] = [];
  const objects = new Map<string | undefined, ReturnType<ModelWorkload["create"]>>();
  const calls: Call[] = [];
  let nextProcess = shape.processes;
  const idle = Array.from({ length: shape.processes }, (_, process) => process);
  let started = 0;
  while (started < shape.operations || calls.length > 0) {
    const action = draw(3);
    if (action === 0 && started < shape.operations && idle.length > 0) {
      const process = idle.splice(draw(idle.length), 1)[0]!;
      const key = shape.keys === 0 ? undefined : `k${draw(shape.keys)}`;
      const { f, input } = kind.ask(draw);
      calls.push({ process, f, key, input, output: undefined, isDone: false });
      entries.push({ type: "invoke", process, f, ...(key === undefined ? {} : { key }), value: input });
      started++;
    } else if (action === 1 && calls.length > 0) {
      const call = calls[draw(calls.length)]!;
      if (!call.isDone) takeEffect(call, kind, objects);
    } else if (action === 2 && calls.length > 0) {
      const index = draw(calls.length);
      const call = calls[index]!;
      const lot = draw(100);
      if (!call.isDone && lot >= shape.info + shape.fail) continue;
      if (call.isDone && lot >= shape.info && lot < shape.info + shape.fail) continue;
      calls.splice(index, 1);
      entries.push(...complete(call, kind, shape, lot, draw));
      idle.push(lot < shape.info ? nextProcess++ : call.process);
    }
  }
  return entries;
}

function takeEffect(
  call: Call,
  kind: ModelWorkload,
  objects: Map<string | undefined, ReturnType<ModelWorkload["create"]>>,
): void {
  let object = objects.get(call.key);
  if (object === undefined) objects.set(call.key, (object = kind.create()));
  call.output = object(call.f, call.input);
  call.isDone = true;
}

function complete(call: Call, kind: ModelWorkload, shape: Shape, lot: number, draw: Draw): HistoryEntry[] {
  const { process, f, key, input, output } = call;
  const base = { process, f, ...(key === undefined ? {} : { key }), value: input };
  if (lot < shape.info) return draw(3) === 0 ? [] : [{ ...base, type: "info", error: "timed-out" }];
  if (lot < shape.info + shape.fail) return [{ ...base, type: "fail", error: "unavailable" }];
  const isCorrupted = draw(100) < shape.corrupted;
  if (f === "cas") {
    const happened = (output !== undefined) !== isCorrupted;
    return [{ ...base, type: happened ? "ok" : "fail" }];
  }
  const isMute = output === undefined || output === input;
  return [
    { ...base, type: "ok", value: isMute || !isCorrupted ? (output ?? input) : kind.corrupt(output, draw) },
  ];
}
