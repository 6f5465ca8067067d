import { expect, it } from "vitest";
import { Budget } from "../../../src/checkers/budget.ts";
import { models } from "../../../src/checkers/index.ts";
import { CausalitySearch, type CausalLevel } from "../../../src/checkers/objects/causal/causality-search.ts";
import { toOperations, type HistoryEntry, type Operation, type Value } from "../../../src/history/index.ts";
import { scaledRuns } from "../../thorough.ts";
import { createDraw, type Draw } from "../random-history.ts";

const LEVELS: readonly CausalLevel[] = ["causal", "causal-memory", "causal-convergence"];
type Registers = Readonly<Record<string, Value>>;

/**
 * A handwritten reference model. `draw` generates an operation. `step` returns whether its result is legal (`isRight`)
 * and the state that follows regardless of the result (`next`).
 */
interface Thing {
  readonly draw: (draw: Draw, count: number) => { f: string; input: Value; output: Value };
  readonly step: (held: Value, operation: Operation) => { isRight: boolean; next: Value };
}

const things: Readonly<Record<string, Thing>> = {
  queue: {
    draw: (draw, count) =>
      draw(2) === 0
        ? { f: "enqueue", input: count, output: count }
        : { f: "dequeue", input: null, output: draw(4) === 0 ? null : draw(count + 1) },
    step(held, { f, input, output }) {
      const items = (held ?? []) as readonly Value[];
      if (f === "enqueue") return { isRight: true, next: [...items, input] };
      return { isRight: output === (items[0] ?? null), next: output === null ? items : items.slice(1) };
    },
  },
  mutex: {
    draw: (draw) => ({ f: draw(2) === 0 ? "acquire" : "release", input: null, output: null }),
    step: (held, { f }) => ({ isRight: (held === true) === (f === "release"), next: f === "acquire" }),
  },
  "multi-register": {
    draw(draw, count) {
      const some = (value: () => Value): Registers => ({
        x: value(),
        ...(draw(2) === 0 ? { y: value() } : {}),
      });
      if (draw(2) === 0) return { f: "write", input: some(() => count), output: null };
      return { f: "read", input: null, output: some(() => (draw(4) === 0 ? null : draw(count + 1))) };
    },
    step(held, { f, input, output }) {
      const registers = (held ?? {}) as Registers;
      if (f === "write") return { isRight: true, next: { ...registers, ...(input as Registers) } };
      const isRight = Object.entries(output as Registers).every(
        ([name, value]) => (registers[name] ?? null) === value,
      );
      return { isRight, next: registers };
    },
  },
};

const cases = Object.keys(things).flatMap((name) => LEVELS.map((level) => [level, name] as const));

it.each(cases)("%s of a %s matches its definition", (level, name) => {
  const thing = things[name]!;
  const counts = { found: 0, exhausted: 0 };
  const count = scaledRuns(150);
  for (let seed = 0; seed < count; seed++) {
    const operations = randomOperations(thing, createDraw(seed));
    const expected = someCausality(operations, thing, level) ? "found" : "exhausted";
    const outcome = new CausalitySearch(operations, models[name]!, level, new Budget({})).run();
    expect({ seed, outcome }).toEqual({ seed, outcome: expected });
    counts[expected]++;
  }
  expect(Math.min(counts.found, counts.exhausted)).toBeGreaterThan(count / 50);
});

function randomOperations(thing: Thing, draw: Draw): readonly Operation[] {
  const entries: HistoryEntry[] = [];
  for (let count = 0; count < 5; count++) {
    const { f, input, output } = thing.draw(draw, count);
    const process = draw(3);
    entries.push({ type: "invoke", process, f, value: input }, { type: "ok", process, f, value: output });
  }
  return toOperations(entries);
}

type Before = (a: Operation, b: Operation) => boolean;

/**
 * Tries every partial order that extends process order. `after` holds, for each operation, a bitmask of its successors.
 */
function someCausality(operations: readonly Operation[], thing: Thing, level: CausalLevel): boolean {
  const later = operations.map((a) => operations.filter((b) => b.index > a.index));
  const own = operations.map(({ process }, index) =>
    later[index]!.reduce((bits, one) => bits | (one.process === process ? 1 << one.index : 0), 0),
  );
  const pairs = operations.flatMap((a, index) =>
    later[index]!.filter((b) => b.process !== a.process).map((b) => [a.index, b.index] as const),
  );
  const choose = (index: number, after: readonly number[]): boolean => {
    const pair = pairs[index];
    if (pair === undefined) return isOrder(after) && isCausality(operations, after, thing, level);
    const [a, b] = pair;
    return (
      choose(index + 1, after) ||
      choose(index + 1, after.with(a, after[a]! | (1 << b))) ||
      choose(index + 1, after.with(b, after[b]! | (1 << a)))
    );
  };
  return choose(0, own);
}

function isOrder(after: readonly number[]): boolean {
  return after.every((bits, a) => {
    if ((bits >> a) & 1) return false;
    return after.every((more, b) => ((bits >> b) & 1) === 0 || (more & ~bits) === 0);
  });
}

function isCausality(
  operations: readonly Operation[],
  after: readonly number[],
  thing: Thing,
  level: CausalLevel,
): boolean {
  const isBefore: Before = (a, b) => ((after[a.index]! >> b.index) & 1) === 1;
  const pastOf = (one: Operation): readonly Operation[] =>
    operations.filter((other) => other === one || isBefore(other, one));
  const isAsked = (one: Operation, other: Operation): boolean =>
    other === one || (level === "causal-memory" && other.process === one.process);
  if (level !== "causal-convergence")
    return operations.every((one) =>
      orders(pastOf(one), isBefore, (order) => explains(order, thing, (other) => isAsked(one, other))),
    );
  return orders(operations, isBefore, (order) =>
    operations.every((one) => {
      const past = pastOf(one);
      const own = order.filter((other) => other !== one && past.includes(other));
      return explains([...own, one], thing, (other) => other === one);
    }),
  );
}

function orders(
  left: readonly Operation[],
  isBefore: Before,
  test: (order: readonly Operation[]) => boolean,
  order: readonly Operation[] = [],
): boolean {
  if (left.length === 0) return test(order);
  return left
    .filter((one) => !left.some((other) => isBefore(other, one)))
    .some((one) =>
      orders(
        left.filter((other) => other !== one),
        isBefore,
        test,
        [...order, one],
      ),
    );
}

function explains(
  order: readonly Operation[],
  thing: Thing,
  isAsked: (operation: Operation) => boolean,
): boolean {
  let held: Value = null;
  return order.every((one) => {
    const { isRight, next } = thing.step(held, one);
    held = next;
    return isRight || !isAsked(one);
  });
}
