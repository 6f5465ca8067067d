import { TRANSACTION, transactionText, type Operation, type Value } from "../history/index.ts";

/** Operations for which null is a meaningful result. */
const QUESTIONS = ["read", "get", "dequeue", "drain"];

/** Formats an operation for display: `read x = 3`, `write x 5`, `cas x [1, 2]: fail`, `r x = 1 2, append y 3`. */
export function describeOperation(operation: Operation): string {
  const { f, input, output, type } = operation;
  const asked = f === TRANSACTION ? transactionText(input, false) : askedText(operation);
  if (type === "fail") return `${asked}: fail`;
  if (type === "info") return `${asked}: unknown`;
  if (f === TRANSACTION) return transactionText(output, true);
  // Show a null result only for queries. Other operations, such as acquiring a lock, have no return value.
  const isSilent = output === null && (input !== null || !QUESTIONS.includes(f));
  const isEcho = isSilent || (input !== null && JSON.stringify(output) === JSON.stringify(input));
  return isEcho ? asked : `${asked} = ${describeValue(output)}`;
}

function askedText({ f, key, input }: Operation): string {
  return [f, ...(key === undefined ? [] : [key]), ...(input === null ? [] : [describeValue(input)])].join(
    " ",
  );
}

/** Formats a value as abbreviated JSON, or as "nothing" for null. */
export function describeValue(value: Value): string {
  return describeText(JSON.stringify(value));
}

export function countOperations(count: number): string {
  return count === 1 ? "1 operation" : `${count} operations`;
}

const MOST_TOLD = 4;

/** Joins the first few parts and replaces the rest with "and so on". */
export function tellSome(parts: readonly string[], separator: string): string {
  const told = parts.slice(0, MOST_TOLD).join(separator);
  return parts.length > MOST_TOLD ? `${told}, and so on` : told;
}

/**
 * Abbreviates JSON text for display. Long text keeps both ends, because the most recently appended elements often
 * matter most.
 */
export function describeText(json: string): string {
  return json.length <= 80 ? json : `${json.slice(0, 38)} … ${json.slice(-38)}`;
}
