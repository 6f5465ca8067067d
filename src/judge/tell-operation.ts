import { describeOperation } from "../checkers/index.ts";
import { keyText, microOperationsOf, type Operation, type Value } from "../history/index.ts";

/** Longer transactions are abbreviated to their steps on the relevant objects. */
const MOST_STEPS = 4;
/** Maximum length of a formatted operation, in characters. */
const MOST_CHARACTERS = 160;

/** Formats an operation briefly. For a long transaction, shows the steps on `objects` and counts the rest. */
export function tellOperation(operation: Operation, objects: ReadonlySet<string | undefined>): string {
  const steps = microOperationsOf(operation.input) ?? [];
  const isOn = (step: readonly Value[]): boolean => objects.has(keyText(step[1]!));
  const told = steps.filter(isOn).length;
  if (steps.length <= MOST_STEPS || told === 0 || told === steps.length)
    return withoutMiddle(describeOperation(operation));
  const only = (value: Value): Value => microOperationsOf(value)?.filter(isOn) ?? value;
  const part = { ...operation, input: only(operation.input), output: only(operation.output) };
  const others = steps.length - told;
  return `${withoutMiddle(describeOperation(part))} and ${others} ${others === 1 ? "step" : "steps"} elsewhere`;
}

function withoutMiddle(text: string): string {
  const half = MOST_CHARACTERS / 2 - 2;
  return text.length <= MOST_CHARACTERS ? text : `${text.slice(0, half)} … ${text.slice(-half)}`;
}
