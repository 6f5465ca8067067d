import {
  microOperationsOf,
  toCanonicalJson,
  toKeyString,
  TRANSACTION,
  type Operation,
  type Value,
} from "../../history/index.ts";
import { abbreviateJson } from "../describe.ts";
import type { Model, ModelMismatch } from "../model.ts";

const READS = ["read", "get"];
const WRITES = ["write", "put"];

/** The canonical text of each register's value, by name. Registers that have not been written are omitted. */
type Registers = ReadonlyMap<string, string>;

/**
 * A read or write of one register within an operation. `text` is the value read or written, as canonical JSON. It is
 * undefined for a read with an unknown result.
 */
interface Step {
  readonly isRead: boolean;
  readonly name: string;
  readonly text: string | undefined;
}

/**
 * Knossos's `multi-register` model: one operation reads or writes several registers atomically. An operation either
 * takes or returns a map of registers, such as `{:x 1 :y 2}`, or is a transaction of micro-operations that execute in
 * order, such as `[[:r :x 1] [:w :y 2]]`.
 */
export const multiRegister = createMultiRegister(() => "null");

function createMultiRegister(initialOf: (name: string) => string): Model<Registers> {
  const held = (state: Registers, name: string): string => state.get(name) ?? initialOf(name);
  return {
    name: "multi-register",
    description: "read and write several registers atomically",
    noun: "the registers",
    operations: [...READS, ...WRITES, TRANSACTION],
    validate: findMismatch,
    init: new Map(),
    startingWith: (value) => createMultiRegister(toInitial(value)),
    partsOf: (operation) => stepsOf(operation).map(({ name }) => name),
    step(state, operation) {
      let next = state;
      for (const { isRead, name, text } of stepsOf(operation)) {
        if (!isRead) next = new Map(next).set(name, text!);
        else if (text !== undefined && held(next, name) !== text) return undefined;
      }
      return next;
    },
    key: (state) => textOf(state, initialOf),
    describe: (state) => abbreviateJson(textOf(state, initialOf)),
    isObserver: (operation) => stepsOf(operation).every(({ isRead }) => isRead),
  };
}

/** Converts an initial value, either one value for all registers or a map by name, to a lookup function. */
function toInitial(value: Value): (name: string) => string {
  if (typeof value !== "object" || value === null || Array.isArray(value))
    return () => toCanonicalJson(value);
  const texts = new Map(Object.entries(value).map(([name, one]) => [name, toCanonicalJson(one)]));
  return (name) => texts.get(name) ?? "null";
}

function textOf(state: Registers, initialOf: (name: string) => string): string {
  const fields = Array.from(state).filter(([name, text]) => text !== initialOf(name));
  return `{${fields
    .map(([name, text]) => `${JSON.stringify(name)}:${text}`)
    .sort()
    .join()}}`;
}

function stepsOf({ f, type, input, output }: Operation): Step[] {
  const isDone = type === "ok";
  if (f === TRANSACTION)
    return (microOperationsOf(isDone ? output : input) ?? []).map(([step, name, value]) => {
      const isRead = step === "r";
      return {
        isRead,
        name: toKeyString(name),
        text: isRead && !isDone ? undefined : toCanonicalJson(value),
      };
    });
  const isRead = READS.includes(f);
  const registers = isRead && isDone ? output : input;
  return Object.entries((registers ?? {}) as Readonly<Record<string, Value>>).map(([name, value]) => {
    return { isRead, name, text: isRead && !isDone ? undefined : toCanonicalJson(value) };
  });
}

function findMismatch({ f, type, input, output }: Operation): ModelMismatch | undefined {
  const accepted = ["{:x 1 :y 2}"];
  const isMap = (value: Value): boolean =>
    typeof value === "object" && value !== null && !Array.isArray(value);
  if (f === TRANSACTION) {
    const part = type === "ok" ? "output" : "input";
    const isValid = microOperationsOf(part === "output" ? output : input) !== undefined;
    if (isValid) return undefined;
    return {
      part,
      problem: "a transaction must be a list of micro-operations",
      accepted: ["[[:r :x 1] [:w :y 2]]"],
    };
  }
  if (READS.includes(f)) {
    if (type !== "ok" || isMap(output)) return undefined;
    return { part: "output", problem: "a read must return a map of registers to values", accepted };
  }
  return isMap(input)
    ? undefined
    : { part: "input", problem: "a write takes a map of registers to values", accepted };
}

/**
 * Registers that are accessed only by multi-register transactions. The model supports no standalone reads or writes, so
 * `step` and the related members are stubs. The transactions are checked in `../transactions/`.
 */
export const rwRegister: Model<Value> = {
  name: "rw-register",
  description: "transactions that read and write several registers",
  noun: "the register",
  operations: [],
  validate: () => undefined,
  transactions: "rw-register",
  init: null,
  startingWith: (value) => ({ ...rwRegister, init: value }),
  step: () => undefined,
  key: () => "",
  describe: () => "nil",
  isObserver: () => false,
};
