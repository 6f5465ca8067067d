import { valuesOf } from "../../src/base/index.ts";
import { toOperations, type MicroOperation, type Operation, type Value } from "../../src/history/index.ts";
import type { Run } from "../../src/scenario/index.ts";

/** A scripted transaction: its send time, client and steps. */
export type ScriptedTransaction = readonly [
  atMs: number,
  client: string,
  ...steps: (readonly (string | number)[])[],
];

export function scriptOf(transactions: readonly ScriptedTransaction[]): object[] {
  return transactions.map(([at, client, ...txn]) => ({ at: `${at}ms`, client, txn }));
}

export function operationsOf(run: Run): readonly Operation[] {
  return toOperations(valuesOf(run.cluster.history));
}

/** Returns a transaction's reads in step order, or its error or outcome if it is not `ok`. */
export function readsOf({ type, error, output }: Operation): readonly Value[] | string {
  if (type !== "ok") return error ?? type;
  return (output as unknown as readonly MicroOperation[]).flatMap(([f, , value]) =>
    f === "r" ? [value] : [],
  );
}
