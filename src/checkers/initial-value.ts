import { err, ok, unknownName, type InputError, type Result } from "../base/index.ts";
import {
  toKeyString,
  microOperationsOf,
  parseJsonText,
  TRANSACTION,
  toCanonicalJson,
  type Operation,
  type Value,
} from "../history/index.ts";
import type { AnyModel } from "./model.ts";

/** The initial value of the objects: either one value for all keys or a function of the key. */
export type Initial = Value | ((key: string | undefined) => Value);

export function initialForKey(initial: Initial, key: string | undefined): Value {
  return typeof initial === "function" ? initial(key) : initial;
}

/** Returns the model for the object with the given key. */
export function modelForKey(model: AnyModel, key: string | undefined): AnyModel {
  return model.forKey?.(key) ?? model;
}

/** Returns a model whose objects start with `initial`, or an input error if the model's objects always start empty. */
export function withInitialValue(
  model: AnyModel,
  initial: Initial,
  location = FLAG_LOCATION,
): Result<AnyModel, InputError> {
  if (model.startingWith === undefined) {
    const problem = `the model ${model.name} always starts empty and takes no initial value`;
    return err({ ...location, problem });
  }
  if (typeof initial !== "function") return ok(model.startingWith(initial));
  return ok(modelByKey((key) => model.startingWith!(initial(key))));
}

function modelByKey(create: (key: string | undefined) => AnyModel): AnyModel {
  const known = new Map<string | undefined, AnyModel>();
  const forKey = (key: string | undefined): AnyModel => {
    const one = known.get(key) ?? create(key);
    known.set(key, one);
    return one;
  };
  const model = { ...forKey(undefined), forKey };
  if (model.blame !== undefined)
    model.blame = (operation, all) => forKey(operation.key).blame!(operation, all);
  if (model.inferInitial !== undefined)
    model.inferInitial = (all) =>
      modelByKey((key) => forKey(key).inferInitial!(all.filter((one) => one.key === key)));
  return model;
}

/** The wildcard for all keys that are not listed. */
const WILDCARD_KEY = "*";
const FLAG_LOCATION = { file: "--initial", line: 0, column: 0 };

/**
 * Parses a user-supplied initial value: JSON (`0`, `"0"`, `[1,2]`), pairs (`x=1,y=2`, with `*` for all other keys), or
 * plain text. Returns an error for text that starts like JSON but is not valid JSON.
 */
export function parseInitial(text: string): Result<Value, InputError> {
  const plainValue = (part: string): Value => {
    const json = parseJsonText(part, FLAG_LOCATION.file);
    return json.ok ? json.value : part;
  };
  if (/^\s*[{["]/.test(text)) return parseJsonText(text, FLAG_LOCATION.file);
  if (!text.includes("=")) return ok(plainValue(text));
  // A comma separates two pairs only if a name and `=` follow, so a value may be a list.
  const pairs = text.split(/,(?=[^,="[\]{}]+=)/).map((pair) => /^\s*([^\s,=]+)\s*=\s*(.*?)\s*$/.exec(pair));
  if (pairs.includes(null))
    return err({
      ...FLAG_LOCATION,
      problem: "expected key=value pairs",
      found: text,
      accepted: ["x=1,y=2", '"text with ="'],
    });
  return ok({
    [WILDCARD_KEY]: null,
    ...Object.fromEntries(pairs.map((pair) => [pair![1]!, plainValue(pair![2]!)])),
  });
}

/**
 * Determines each key's initial value from the value that the user supplied.
 *
 * - A JSON object sets values by key. For example, `{"x": 1, "*": 0}` starts key x at 1 and every other key at 0.
 *   Without the "*" entry, the other keys start as null.
 * - If the model keeps several named values under one key, such as the accounts of a bank, the JSON object can set
 *   those values by name in the same way.
 * - Any other value is the initial value of every key.
 *
 * Returns an error for a name that is not in the history or a value that the model cannot hold.
 */
export function resolveInitialValue(
  value: Value,
  operations: readonly Operation[],
  model: AnyModel,
): Result<Initial, InputError> {
  const validate = (initial: Initial, values: readonly Value[]): Result<Initial, InputError> => {
    for (const one of values) {
      const accepted = model.rejectInitial?.(one);
      const problem = `${toCanonicalJson(one)} is not an initial value for the model ${model.name}`;
      if (accepted !== undefined)
        return err({ ...FLAG_LOCATION, problem, found: toCanonicalJson(one), accepted });
    }
    return ok(initial);
  };
  if (typeof value !== "object" || value === null || Array.isArray(value)) return validate(value, [value]);
  const { [WILDCARD_KEY]: others, ...named } = value as { readonly [name: string]: Value };
  const given = new Map(Object.entries(named));
  const names = [...given.keys()];
  const isIn = (all: ReadonlySet<string>, name: string): boolean => all.has(name) || all.has(`:${name}`);
  const objects = new Set(operations.flatMap((operation) => keysOf(operation, model)));
  const isByObject = names.some((name) => isIn(objects, name));
  const isByPart = model.partsOf !== undefined && !isByObject;
  if (!isByObject && !isByPart && others === undefined) return validate(value, [value]);
  const keys = isByPart ? new Set(operations.flatMap((operation) => model.partsOf!(operation))) : objects;
  const unknownKey = names.find((name) => !isIn(keys, name));
  if (unknownKey !== undefined && keys.size === 0)
    return err({
      ...FLAG_LOCATION,
      problem: `the history has no keys, so "${unknownKey}" cannot have its own initial value; give a single value instead`,
    });
  if (unknownKey !== undefined)
    return err(unknownName(FLAG_LOCATION, "key", unknownKey, [...keys].slice(0, MAX_LISTED_KEYS)));
  const valueOf = (key = ""): Value => {
    const name = [key, key.replace(/^:/, "")].find((one) => given.has(one));
    return name === undefined ? (others ?? null) : given.get(name)!;
  };
  if (!isByPart) return validate(valueOf, Object.values(value));
  const parts = Object.fromEntries([...keys].map((key) => [key, valueOf(key)]));
  return validate(parts, [parts]);
}

/** The maximum number of keys listed in an error. */
const MAX_LISTED_KEYS = 20;

function keysOf({ f, key, input }: Operation, model: AnyModel): readonly string[] {
  if (f === TRANSACTION && model.partsOf === undefined)
    return (microOperationsOf(input) ?? []).map(([, name]) => toKeyString(name));
  return key === undefined ? [] : [key];
}

/** The maximum number of keys for which `suggestInitial` proposes separate initial values. */
const MAX_SUGGESTED_KEYS = 8;

/**
 * Guesses the initial value of the keys. If a read returned a value that was never written to its key, the key probably
 * started with that value.
 *
 * Returns one value, such as `0`, if the guess is the same for every key. Otherwise, returns the guesses by key, such
 * as `{"x": 1, "y": 2}`. Returns undefined if there is no guess, if one key has conflicting guesses, or if there are
 * too many keys to list.
 */
export function suggestInitial(operations: readonly Operation[]): Value | undefined {
  const written = new Set<string>();
  const read = new Map<string, Access>();
  for (const access of operations.flatMap(accessesOf)) {
    const name = `${access.key ?? ""} ${toCanonicalJson(access.value)}`;
    if (!access.isRead) written.add(name);
    else if (access.value !== null) read.set(name, access);
  }
  const unwritten = [...read].filter(([name]) => !written.has(name)).map(([, access]) => access);
  const [first] = unwritten;
  if (first === undefined) return undefined;
  if (unwritten.every(({ value }) => toCanonicalJson(value) === toCanonicalJson(first.value)))
    return first.value;
  const keys = new Set(unwritten.map(({ key }) => key));
  if (keys.size < unwritten.length || keys.size > MAX_SUGGESTED_KEYS || keys.has(undefined)) return undefined;
  return Object.fromEntries(unwritten.map(({ key, value }) => [key!, value]));
}

interface Access {
  readonly key: string | undefined;
  readonly value: Value;
  readonly isRead: boolean;
}

function accessesOf({ f, key, type, input, output }: Operation): Access[] {
  if (f === TRANSACTION)
    return (microOperationsOf(type === "ok" ? output : input) ?? [])
      .filter(([step]) => step !== "r" || type === "ok")
      .map(([step, name, value]) => ({ key: toKeyString(name), value, isRead: step === "r" }));
  if (f === "read" || f === "get") return type === "ok" ? [{ key, value: output, isRead: true }] : [];
  if (f !== "cas") return [{ key, value: input, isRead: false }];
  const [expected, next] = input as readonly [Value, Value];
  const found = { key, value: expected, isRead: true };
  return [...(type === "ok" ? [found] : []), { key, value: next, isRead: false }];
}
