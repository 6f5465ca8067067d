import { firstErrors, MAX_REPORTED_ERRORS, nearestName, type InputError } from "../base/index.ts";
import { isObservedMismatch, TRANSACTION, type LocatedEntry, type Operation } from "../history/index.ts";
import type { AnyModel, ModelMismatch } from "./model.ts";
import { models } from "./models/index.ts";
import { findTransactionMismatch } from "./transactions/steps.ts";
import type { LevelResult } from "./level-result.ts";

/**
 * Validates a history file against a model, reporting unknown operations and malformed values. The operations can be
 * checked only if the result is empty.
 */
export function validateHistoryForModel(
  file: string,
  entries: readonly LocatedEntry[],
  operations: readonly Operation[],
  model: AnyModel,
): InputError[] {
  const errors: InputError[] = [];
  let total = 0;
  const isTransactional = operations.some(({ f }) => f === TRANSACTION);
  for (const operation of operations) {
    const mismatch = findMismatch(operation, model, isTransactional);
    if (mismatch === undefined || total++ >= MAX_REPORTED_ERRORS) continue;
    const { line, column } =
      entries[mismatch.part === "output" ? operation.completeEntry : operation.invokeEntry]!;
    errors.push({ file, line, column, ...describeMismatch(operation, mismatch) });
  }
  return firstErrors(errors, total);
}

function findMismatch(
  operation: Operation,
  model: AnyModel,
  isTransactional: boolean,
): ModelMismatch | undefined {
  if (isTransactional && model.transactions !== undefined) {
    if (operation.f === TRANSACTION) return findTransactionMismatch(operation, model.transactions);
    const problem = `${operation.f} is not a transaction, but this history consists of transactions`;
    return { part: "f", problem, accepted: [TRANSACTION] };
  }
  if (model.operations.includes(operation.f)) return model.validate(operation);
  const known = model.transactions === undefined ? model.operations : [...model.operations, TRANSACTION];
  if (!ALL_OPERATIONS.includes(operation.f) && nearestName(operation.f, known) === undefined)
    return {
      part: "f",
      problem: `no model supports the operation "${operation.f}"`,
      accepted: ALL_OPERATIONS,
    };
  const problem = `${operation.f} is not an operation of the model ${model.name}`;
  return { part: "f", problem, accepted: known };
}

const ALL_OPERATIONS: readonly string[] = Array.from(
  new Set([...Object.values(models).flatMap(({ operations }) => operations), TRANSACTION]),
).sort();

function describeMismatch(
  operation: Operation,
  mismatch: ModelMismatch,
): Omit<InputError, "file" | "line" | "column"> {
  const { part, accepted } = mismatch;
  const wrong = mismatch.found ?? operation[part];
  const found = part === "f" ? operation.f : shorten(JSON.stringify(wrong));
  const nearest = typeof wrong === "string" ? nearestName(wrong, accepted) : undefined;
  const problem = part === "f" ? mismatch.problem : `${mismatch.problem}, not ${found}`;
  return { problem, found, accepted, ...(nearest === undefined ? {} : { nearest }) };
}

function shorten(text: string): string {
  return text.length <= 60 ? text : `${text.slice(0, 57)}…`;
}

/**
 * Returns an `unknown` result if the history contains nothing to check, or undefined if at least one operation observed
 * a result.
 */
export function checkEmptyHistory(operations: readonly Operation[]): LevelResult | undefined {
  if (operations.some((operation) => operation.type === "ok" || isObservedMismatch(operation)))
    return undefined;
  const [failed, unknown] = ["fail", "info"].map(
    (type) => operations.filter((one) => one.type === type).length,
  );
  const found =
    operations.length === 0
      ? "the history has no operations"
      : `no operation succeeded (${failed} failed, the outcome of ${unknown} is unknown)`;
  return { verdict: "unknown", why: `There is nothing to check: ${found}.` };
}
