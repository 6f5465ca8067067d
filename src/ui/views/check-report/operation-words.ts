import { formatTime } from "../../../base/index.ts";
import type { JudgedOperation, WitnessOperation } from "../../../judge/index.ts";
import { momentText } from "../../shared/format/time.ts";

export function isWitnessOperation(
  operation: JudgedOperation | WitnessOperation,
): operation is WitnessOperation {
  return "input" in operation;
}

/** Returns whether a read returned none of its expected values. Returns false if they are unknown. */
export function isWrongRead({ expected = [] }: WitnessOperation): boolean {
  return expected.length > 0 && expected.every(({ isGiven }) => isGiven !== true);
}

/** Formats an operation's lines in the file, such as `line 4` or `lines 4 and 9`. */
export function linesText({ invokeLine, completeLine = invokeLine }: JudgedOperation): string {
  return invokeLine === completeLine ? `line ${invokeLine}` : `lines ${invokeLine} and ${completeLine}`;
}

/**
 * Formats an operation's start time, relative to the start of the history, and its duration. Returns undefined without
 * timestamps.
 */
export function timesText({ invokeUs, completeUs, type }: JudgedOperation, startUs = 0): string | undefined {
  if (invokeUs === undefined) return undefined;
  const from = momentText(invokeUs - startUs);
  return completeUs === undefined || type === "info"
    ? `from ${from}`
    : `${from}, for ${formatTime(completeUs - invokeUs)}`;
}

/** Returns the full input and output as title-value pairs, or a single pair if they are equal. */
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
