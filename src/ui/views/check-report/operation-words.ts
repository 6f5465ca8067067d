import { formatTime } from "../../../base/index.ts";
import type { JudgedOperation, WitnessOperation } from "../../../judge/index.ts";
import { momentText } from "../../shared/format/time.ts";

export function isWitnessOperation(
  operation: JudgedOperation | WitnessOperation,
): operation is WitnessOperation {
  return "input" in operation;
}

/** Whether a read returned what it could not have returned, as far as that is known. */
export function isWrongRead({ expected = [] }: WitnessOperation): boolean {
  return expected.length > 0 && expected.every(({ isGiven }) => isGiven !== true);
}

/** `line 4`, `lines 4 and 9`. */
export function linesText({ invokeLine, completeLine = invokeLine }: JudgedOperation): string {
  return invokeLine === completeLine ? `line ${invokeLine}` : `lines ${invokeLine} and ${completeLine}`;
}

/** Since the history began, and how long it took; undefined without a clock. */
export function timesText({ invokeUs, completeUs, type }: JudgedOperation, startUs = 0): string | undefined {
  if (invokeUs === undefined) return undefined;
  const from = momentText(invokeUs - startUs);
  return completeUs === undefined || type === "info"
    ? `from ${from}`
    : `${from}, for ${formatTime(completeUs - invokeUs)}`;
}

/** What was asked and answered, whole; once where both are the same. */
export function fullValues({
  input,
  output,
  type,
}: WitnessOperation): readonly (readonly [string, string])[] {
  const [asked, answered] = [input, output].map((value) => JSON.stringify(value ?? null));
  if (type !== "ok" || asked === answered) return asked === "null" ? [] : [["Value", asked!]];
  const answer = ["Answered", answered!] as const;
  return asked === "null" ? [answer] : [["Asked", asked!], answer];
}
