import { describeOperation } from "../index.ts";
import { toKeyString, microOperationsOf, type Operation, type Value } from "../../history/index.ts";

/** A transaction with more steps than this is abbreviated to its steps on the relevant keys. */
const MAX_STEPS = 4;
/** Maximum length of a formatted operation, in characters. */
const MAX_LENGTH = 160;

/** Formats an operation briefly. For a long transaction, shows the steps on `objects` and counts the rest. */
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
