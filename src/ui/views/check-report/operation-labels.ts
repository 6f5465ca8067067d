import { formatTime } from "../../../base/index.ts";
import type { ReportedOperation, WitnessOperation } from "../../../checkers/report/index.ts";
import { formatTimestamp } from "../../shared/format/time.ts";

export function isWitnessOperation(
  operation: ReportedOperation | WitnessOperation,
): operation is WitnessOperation {
  return "input" in operation;
}

/** Returns whether a read returned none of its expected values. Returns false if the expected values are unknown. */
export function isWrongRead({ expected = [] }: WitnessOperation): boolean {
  return expected.length > 0 && expected.every(({ isGiven }) => isGiven !== true);
}

/** Formats an operation's lines in the file, such as `line 4` or `lines 4 and 9`. */
export function formatOperationLines({ invokeLine, completeLine = invokeLine }: ReportedOperation): string {
  return invokeLine === completeLine ? `line ${invokeLine}` : `lines ${invokeLine} and ${completeLine}`;
}

/**
 * Formats an operation's start time, relative to the start of the history, and its duration. Returns undefined without
 * timestamps.
 */
export function formatOperationTimes(
  { invokeUs, completeUs, type }: ReportedOperation,
  startUs = 0,
): string | undefined {
  if (invokeUs === undefined) return undefined;
  const from = formatTimestamp(invokeUs - startUs);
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
  const [inputJson, outputJson] = [input, output].map((value) => JSON.stringify(value ?? null));
  if (type !== "ok" || inputJson === outputJson) return inputJson === "null" ? [] : [["Value", inputJson!]];
  const outputEntry = ["Answered", outputJson!] as const;
  return inputJson === "null" ? [outputEntry] : [["Asked", inputJson!], outputEntry];
}
