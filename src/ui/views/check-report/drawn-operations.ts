import { TRANSACTION } from "../../../history/index.ts";
import type { ReportedOperation, ReportedWitness, WitnessOperation } from "../../../checkers/report/index.ts";
import { formatTime } from "../../../base/index.ts";
import { formatTimestamp } from "../../shared/format/time.ts";

/** The start or end of an operation or fault, located in the history by entry, line and time where available. */
export interface HistoryPoint {
  /** Entry index in the history. Faults have none and are located by time or line. */
  readonly entry?: number;
  readonly line: number;
  readonly us?: number | undefined;
}

/**
 * An operation in the chart. It is either part of the witness (the operations that prove a violation) or a neighbor
 * that ran at about the same time.
 */
export interface DrawnOperation {
  readonly operation: ReportedOperation | WitnessOperation;
  readonly isWitness: boolean;
  /**
   * Whether to highlight the operation as incorrect. This is true for each read that helps prove the violation and
   * returned an unexpected value.
   *
   * If the violation has no such read, the operation that `culpritOf` picks is highlighted instead. Transactions are
   * excluded from this fallback.
   */
  readonly isWrong: boolean;
  /** Name of a witness transaction, such as `T1`, as used in the verdict's explanation. */
  readonly name?: string | undefined;
  readonly begin: HistoryPoint;
  /** Undefined if it is unknown whether and when the operation took effect. */
  readonly end?: HistoryPoint | undefined;
}

/** Empty witness, for drawing a history that has none. */
export const NO_WITNESS: ReportedWitness = { operations: [], relations: [] };

/**
 * Returns the operations to draw, sorted by invocation.
 *
 * @param around - Operations close in time to the witness, drawn for context. They may come from another consistency
 *   level's witness.
 */
export function drawnOperations(
  witness: ReportedWitness,
  around: readonly ReportedOperation[] = [],
): DrawnOperation[] {
  const { operations } = witness;
  const witnessIndices = new Set(operations.map(({ index }) => index));
  const { f, index: culpritIndex } = culpritOf(witness) ?? {};
  const isWrong = (one: WitnessOperation): boolean =>
    isWrongRead(one) || (one.index === culpritIndex && f !== TRANSACTION && !operations.some(isWrongRead));
  const others = around.filter(({ index }) => !witnessIndices.has(index));
  return [
    ...operations.map((one) => ({
      ...toDrawn(one, true, isWrong(one)),
      name: witnessTransactionName(witness, one.index),
    })),
    ...others.map((one) => toDrawn(one, false, false)),
  ].sort((a, b) => a.operation.invokeEntry - b.operation.invokeEntry);
}

function toDrawn(operation: ReportedOperation, isWitness: boolean, isWrong: boolean): DrawnOperation {
  const { invokeEntry, invokeLine, invokeUs, completeEntry, completeLine, completeUs, type } = operation;
  const begin = { entry: invokeEntry, line: invokeLine, us: invokeUs };
  const end = { entry: completeEntry, line: completeLine ?? invokeLine, us: completeUs };
  return {
    operation,
    isWitness,
    isWrong,
    begin,
    end: type === "info" || completeEntry < 0 ? undefined : end,
  };
}

/** Returns the name of a witness transaction (`T1`, `T2`, ...), or undefined for any other operation. */
export function witnessTransactionName({ operations }: ReportedWitness, index: number): string | undefined {
  const position = operations.findIndex((one) => one.index === index);
  return operations[position]?.f === TRANSACTION ? `T${position + 1}` : undefined;
}

/** Returns the witness operation to inspect first: the last incorrect read, or else the last successful operation. */
export function culpritOf({ operations }: ReportedWitness): WitnessOperation | undefined {
  return (
    operations.findLast(isWrongRead) ?? operations.findLast(({ type }) => type === "ok") ?? operations.at(-1)
  );
}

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
  const outputEntry = ["Output", outputJson!] as const;
  return inputJson === "null" ? [outputEntry] : [["Input", inputJson!], outputEntry];
}
