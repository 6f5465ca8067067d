import { take } from "../../base/index.ts";
import { formatTransactionSteps, type NodeDescription } from "../../runtime/index.ts";
import { describeLock } from "../locks/lock-table.ts";
import { describeVersions } from "../multi-version/versions.ts";
import type { Transaction, TransactionalState } from "./state.ts";

type Row = readonly [label: string, value: string];

const MAX_ROWS = 12;

/** Describes a node for the inspector: its committed versions, active transactions and locks. */
export function describe(state: TransactionalState): NodeDescription {
  if (!state.isPrimary)
    return { role: "spare", term: 0, rows: [["data", "none: forwards requests to the primary"]] };
  const keys = take(state.versions, MAX_ROWS).map(([key, versions]): Row => [
    `key ${key}`,
    describeVersions(versions),
  ]);
  const transactions = take(state.active.values(), MAX_ROWS).map(transactionRow);
  const locks = take(state.locks.locks.keys(), MAX_ROWS).map((key): Row => [
    `lock ${key}`,
    describeLock(state.locks, key, (owner) => `T${owner}`),
  ]);
  const { isolation } = state.options;
  return {
    role: "primary",
    term: 0,
    rows: [
      ["isolation", isolation],
      ["committed", `${state.clock}, aborted ${state.aborts}`],
      ...transactions,
      ...locks,
      ...keys,
    ],
  };
}

function transactionRow({ number, results, steps, snapshot, status }: Transaction): Row {
  const done = results.length === 0 ? "begins" : formatTransactionSteps(results, true);
  const where = status === "running" ? `${results.length} of ${steps.length}` : status;
  return [`T${number}`, `${done}; ${where}, from snapshot ${snapshot}`];
}
