import { TRANSACTION } from "../../../history/index.ts";
import type { JudgedOperation, JudgedWitness, WitnessOperation } from "../../../judge/index.ts";
import { isWrongRead } from "./operation-words.ts";

/** One end of an operation, or of a fault: its place in the history by every measure that there is. */
export interface Moment {
  /** Order in the history; a fault is found by its line. */
  readonly entry?: number;
  readonly line: number;
  readonly us?: number;
}

/** An operation of the drawing: one of the witness, or one made near it. */
export interface DrawnOperation {
  readonly operation: JudgedOperation | WitnessOperation;
  readonly isWitness: boolean;
  /** Of the witness's operations what is wrong; with nothing else to tell, the last answer of single operations. */
  readonly isWrong: boolean;
  /** Of a transaction in the witness: `T1`, as the verdict's reason calls it. */
  readonly name?: string;
  readonly begin: Moment;
  /** Undefined where nobody knows whether and when it took effect. */
  readonly end?: Moment;
}

/** For a history that is drawn without one. */
export const NO_WITNESS: JudgedWitness = { operations: [], relations: [] };

/** In order of invocation. `around`: the neighbours, which another level may hold. */
export function drawnOperations(
  witness: JudgedWitness,
  around: readonly JudgedOperation[] = [],
): DrawnOperation[] {
  const { operations } = witness;
  const own = new Set(operations.map(({ index }) => index));
  const { f, index: last } = culpritOf(witness) ?? {};
  const isWrong = (one: WitnessOperation): boolean =>
    isWrongRead(one) || (one.index === last && f !== TRANSACTION && !operations.some(isWrongRead));
  const others = around.filter(({ index }) => !own.has(index));
  return [
    ...operations.map((one) => withName(toDrawn(one, true, isWrong(one)), nameIn(witness, one.index))),
    ...others.map((one) => toDrawn(one, false, false)),
  ].sort((a, b) => a.operation.invokeEntry - b.operation.invokeEntry);
}

function withName(drawn: DrawnOperation, name: string | undefined): DrawnOperation {
  return name === undefined ? drawn : { ...drawn, name };
}

function toDrawn(operation: JudgedOperation, isWitness: boolean, isWrong: boolean): DrawnOperation {
  const { invokeEntry, invokeLine, invokeUs, completeEntry, completeLine, completeUs, type } = operation;
  const begin = toMoment(invokeEntry, invokeLine, invokeUs);
  if (type === "info" || completeEntry < 0) return { operation, isWitness, isWrong, begin };
  return {
    operation,
    isWitness,
    isWrong,
    begin,
    end: toMoment(completeEntry, completeLine ?? invokeLine, completeUs),
  };
}

function toMoment(entry: number, line: number, us: number | undefined): Moment {
  return us === undefined ? { entry, line } : { entry, line, us };
}

/** `T1`, `T2`, … for the transactions of a witness; undefined for single operations, and for those beside it. */
export function nameIn({ operations }: JudgedWitness, index: number): string | undefined {
  const place = operations.findIndex((one) => one.index === index);
  return operations[place]?.f === TRANSACTION ? `T${place + 1}` : undefined;
}

/** The operation of a witness to look at first: the last read that is wrong by itself, or the last answer. */
export function culpritOf({ operations }: JudgedWitness): WitnessOperation | undefined {
  return (
    operations.findLast(isWrongRead) ?? operations.findLast(({ type }) => type === "ok") ?? operations.at(-1)
  );
}
