import type { Value } from "../../src/history/index.ts";
import type { ModelWorkload } from "./random-history.ts";

const VALUES = 3;

function registerKind(model: string, hasCas: boolean): ModelWorkload {
  return {
    model,
    about: "few values",
    ask(draw) {
      const lot = draw(hasCas ? 4 : 2);
      if (lot === 0) return { f: "read", input: null };
      if (lot === 1) return { f: "write", input: draw(VALUES) };
      return { f: "cas", input: [draw(VALUES), draw(VALUES)] };
    },
    create() {
      let held: Value = null;
      return (f, input) => {
        if (f === "read") return held;
        if (f === "write") return (held = input);
        const [expected, next] = input as [Value, Value];
        return held === expected ? (held = next) : undefined;
      };
    },
    corrupt: (_, draw) => draw(VALUES),
  };
}

/** Returns a register workload that never writes the same value twice. */
function uniqueRegisterKind(): ModelWorkload {
  let next = 0;
  return {
    ...registerKind("register", false),
    about: "unique values",
    ask: (draw) => (draw(2) === 0 ? { f: "read", input: null } : { f: "write", input: next++ }),
    corrupt: (output, draw) => (draw(4) === 0 ? null : Math.max(0, (output as number) + draw(5) - 2)),
  };
}

const kvKind: ModelWorkload = {
  model: "kv",
  about: "few values",
  ask(draw) {
    const lot = draw(7);
    if (lot < 3) return { f: "get", input: null };
    if (lot < 6) return { f: "append", input: "ab"[draw(2)]! };
    return { f: "put", input: ["a", "b", "ab", ""][draw(4)]! };
  },
  create() {
    let text = "";
    return (f, input) =>
      f === "get" ? text : (text = f === "put" ? (input as string) : text + (input as string)) && input;
  },
  corrupt: (output, draw) =>
    draw(2) === 0 ? (output as string).slice(0, -1) : `${output as string}${"ab"[draw(2)]!}`,
};

/** A key-value workload that uses cas and append on values of every type, including null. */
const mixedKvKind: ModelWorkload = {
  model: "kv",
  about: "values of all forms",
  ask(draw) {
    const values: Value[] = [null, "", "a", 1, [1], "[1]"];
    const lot = draw(8);
    if (lot < 3) return { f: "get", input: null };
    if (lot < 4) return { f: "append", input: "a1"[draw(2)]! };
    if (lot < 6) return { f: "put", input: values[draw(6)]! };
    return { f: "cas", input: [values[draw(6)]!, values[draw(6)]!] };
  },
  create() {
    let held: Value = null;
    const text = (value: Value): string => JSON.stringify(value ?? "");
    return (f, input) => {
      if (f === "get") return held;
      if (f === "put") return (held = input);
      if (f === "append")
        return typeof (held ?? "") === "string"
          ? (held = `${(held ?? "") as string}${input as string}`) && input
          : undefined;
      const [expected, next] = input as [Value, Value];
      if (text(held) !== text(expected)) return undefined;
      held = next;
      return input;
    };
  },
  corrupt: (output, draw) => [null, "", "a", 1, "1", "aa", [1], output][draw(8)]!,
};

const listKind: ModelWorkload = {
  model: "list-append",
  about: "few values",
  ask: (draw) => (draw(2) === 0 ? { f: "read", input: null } : { f: "append", input: draw(3) }),
  create() {
    const list: Value[] = [];
    return (f, input) => (f === "read" ? [...list] : list.push(input) && input);
  },
  corrupt: (output, draw) =>
    draw(2) === 0 ? (output as Value[]).slice(0, -1) : [...(output as Value[]), draw(3)],
};

const setKind: ModelWorkload = {
  model: "set",
  about: "few values",
  ask: (draw) => (draw(2) === 0 ? { f: "read", input: null } : { f: "add", input: draw(6) }),
  create() {
    const set = new Set<Value>();
    return (f, input) => (f === "read" ? [...set] : set.add(input) && input);
  },
  corrupt: (output, draw) =>
    draw(2) === 0 ? (output as Value[]).slice(1) : [...(output as Value[]), draw(6)],
};

const queueKind: ModelWorkload = {
  model: "queue",
  about: "few values",
  ask: (draw) => (draw(2) === 0 ? { f: "dequeue", input: null } : { f: "enqueue", input: draw(4) }),
  create() {
    const items: Value[] = [];
    return (f, input) => (f === "dequeue" ? (items.shift() ?? null) : items.push(input) && input);
  },
  corrupt: (_, draw) => [null, 0, 1, 2, 3][draw(5)]!,
};

/** Returns a queue workload that never enqueues the same value twice. */
function uniqueQueueKind(): ModelWorkload {
  let next = 0;
  return {
    ...queueKind,
    about: "unique values",
    ask: (draw) => (draw(2) === 0 ? { f: "dequeue", input: null } : { f: "enqueue", input: next++ }),
    corrupt: (output, draw) =>
      draw(4) === 0 ? null : Math.max(0, ((output as number) ?? next) + draw(5) - 2),
  };
}

/** A queue that returns elements in any order. */
const unorderedQueueKind: ModelWorkload = {
  ...queueKind,
  model: "unordered-queue",
  create() {
    const items: Value[] = [];
    return (f, input) =>
      f === "dequeue"
        ? (items.splice((items.length * 7) % 3, 1)[0] ?? items.pop() ?? null)
        : items.push(input) && input;
  },
};

const counterKind: ModelWorkload = {
  model: "counter",
  about: "up and down",
  ask(draw) {
    const lot = draw(6);
    if (lot < 3) return { f: "read", input: null };
    return lot === 3 ? { f: "inc", input: null } : { f: lot === 4 ? "add" : "dec", input: 1 + draw(3) };
  },
  create() {
    let held = 0;
    return (f, input) => {
      if (f === "read") return held;
      held += (f === "dec" ? -1 : 1) * ((input as number | null) ?? 1);
      return input;
    };
  },
  corrupt: (output, draw) => (output as number) + draw(5) - 2,
};

/** Returns a mutex workload that alternates acquire and release, but occasionally repeats one. */
function mutexKind(): ModelWorkload {
  let isHeld = false;
  return {
    model: "mutex",
    about: "mostly in turn",
    ask(draw) {
      if (draw(8) > 0) isHeld = !isHeld;
      return { f: isHeld ? "acquire" : "release", input: null };
    },
    create: () => () => null,
    corrupt: (output) => output,
  };
}

const multiRegisterKind: ModelWorkload = {
  model: "multi-register",
  about: "one or two registers per operation",
  ask(draw) {
    const lot = draw(5);
    if (lot < 2) return { f: "read", input: null };
    if (lot < 4) return { f: "write", input: lot === 2 ? { x: draw(3) } : { x: draw(3), y: draw(3) } };
    return {
      f: "txn",
      input: [
        ["r", "x", null],
        ["w", "y", draw(3)],
      ],
    };
  },
  create() {
    let held: Record<string, Value> = { x: null, y: null };
    return (f, input) => {
      if (f === "read") return held;
      const before = held["x"]!;
      if (f === "write") held = { ...held, ...(input as Record<string, Value>) };
      else held = { ...held, y: (input as Value[][])[1]![2]! };
      return f === "write" ? input : [["r", "x", before], (input as Value[][])[1]!];
    };
  },
  corrupt: (output, draw) =>
    Array.isArray(output)
      ? [["r", "x", draw(3)], (output as Value[])[1]!]
      : { ...(output as Record<string, Value>), x: draw(3) },
};

/** Returns a key-value workload in which every put or appended string is unique. */
function uniqueKvKind(): ModelWorkload {
  let count = 0;
  return {
    ...kvKind,
    about: "unique values",
    ask(draw) {
      const lot = draw(20);
      if (lot < 9) return { f: "get", input: null };
      return { f: lot < 19 ? "append" : "put", input: `x ${draw(50)} ${count++} y` };
    },
  };
}

/**
 * Returns a workload for each model, plus variants with unique values. Some are stateful, so call this once per
 * history.
 */
export function createModelWorkloads(): ModelWorkload[] {
  const registers = [
    registerKind("register", false),
    registerKind("cas-register", true),
    uniqueRegisterKind(),
  ];
  const queues = [
    queueKind,
    uniqueQueueKind(),
    unorderedQueueKind,
    { ...uniqueQueueKind(), model: "unordered-queue", create: unorderedQueueKind.create },
  ];
  const others = [listKind, setKind, counterKind, mutexKind(), multiRegisterKind];
  return [...registers, kvKind, uniqueKvKind(), mixedKvKind, ...queues, ...others];
}
