import {
  callerName,
  microOperationsOf,
  toKeyString,
  type LocatedEntry,
  type Operation,
  type Value,
} from "../../history/index.ts";
import type { ReportedOperation } from "./check-report.ts";
import { describeOperation } from "../index.ts";

const NO_KEYS: ReadonlySet<string | undefined> = new Set();

/**
 * Adds source locations and display text to an operation. For a long transaction, the text shows only the reads and
 * writes of the keys in `objects`.
 */
export function locateOperation(
  operation: Operation,
  entries: readonly LocatedEntry[],
  objects = NO_KEYS,
): ReportedOperation {
  const { index, process, f, key, type, invokeEntry, completeEntry, invokeUs, completeUs } = operation;
  const invoke = entries[invokeEntry]!;
  const complete = entries[completeEntry];
  return {
    index,
    process,
    caller: callerName(operation),
    f,
    ...(key === undefined ? {} : { key }),
    type,
    text: summarizeOperation(operation, objects),
    invokeEntry,
    completeEntry,
    invokeLine: invoke.line,
    ...(complete === undefined ? {} : { completeLine: complete.line }),
    ...(invoke.index === undefined ? {} : { invokeIndex: invoke.index }),
    ...(complete?.index === undefined ? {} : { completeIndex: complete.index }),
    ...(invokeUs === undefined ? {} : { invokeUs }),
    ...(completeUs === undefined ? {} : { completeUs }),
  };
}

/** A transaction with more steps than this is abbreviated to its steps on the relevant keys. */
const MAX_STEPS = 4;
/** Maximum length of a formatted operation, in characters. */
const MAX_LENGTH = 160;

/**
 * Formats an operation briefly. For a long transaction, shows only the reads and writes of the keys in `objects`,
 * followed by a count of the others.
 */
export function summarizeOperation(operation: Operation, objects: ReadonlySet<string | undefined>): string {
  const steps = microOperationsOf(operation.input) ?? [];
  const isOn = (step: readonly Value[]): boolean => objects.has(toKeyString(step[1]!));
  const shownCount = steps.filter(isOn).length;
  if (steps.length <= MAX_STEPS || shownCount === 0 || shownCount === steps.length)
    return truncateMiddle(describeOperation(operation));
  const only = (value: Value): Value => microOperationsOf(value)?.filter(isOn) ?? value;
  const part = { ...operation, input: only(operation.input), output: only(operation.output) };
  const others = steps.length - shownCount;
  return `${truncateMiddle(describeOperation(part))} and ${others} ${others === 1 ? "step" : "steps"} elsewhere`;
}

function truncateMiddle(text: string): string {
  const half = MAX_LENGTH / 2 - 2;
  return text.length <= MAX_LENGTH ? text : `${text.slice(0, half)} … ${text.slice(-half)}`;
}

/**
 * Returns the keys that an operation or its transaction steps access. The key of a single unnamed object is undefined.
 */
export function objectsOf({ key, input }: Operation): readonly (string | undefined)[] {
  return key === undefined
    ? (microOperationsOf(input)?.map(([, name]) => toKeyString(name)) ?? [key])
    : [key];
}

/** Returns the keys that at least two of the operations access. */
export function sharedObjects(operations: readonly Operation[]): ReadonlySet<string | undefined> {
  const seen = new Set<string | undefined>();
  const shared = new Set<string | undefined>();
  for (const operation of operations) {
    const keys = new Set(objectsOf(operation));
    for (const key of keys) if (seen.has(key)) shared.add(key);
    for (const key of keys) seen.add(key);
  }
  return shared;
}
