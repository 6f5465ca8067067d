import type { Operation } from "./operation.ts";
import { visitValue, type StepVisitor } from "./transaction.ts";
import { TransactionOperation } from "./transaction-operation.ts";

/**
 * Visits the steps of a transaction, including read results if it is `ok`. Copies nothing, so prefer it for scanning
 * long histories.
 */
export function visitSteps(operation: Operation, visit: StepVisitor): void {
  if (operation instanceof TransactionOperation) operation.visitSteps(visit);
  else visitValue(operation.type === "ok" ? operation.output : operation.input, visit);
}
