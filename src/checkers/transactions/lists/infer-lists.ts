import type { Operation } from "../../../history/index.ts";
import { NO_WRITER, type Inference } from "../inference.ts";
import { ListFindings } from "./list-findings.ts";
import { NONE, ListOrders } from "./list-order.ts";
import { ListReads } from "./list-reads.ts";
import { ListVersions } from "./list-versions.ts";

/**
 * Infers the direct dependencies in a history of list-append transactions. If `includeIndeterminate` is false, every
 * indeterminate transaction is treated as aborted.
 */
export function inferLists(operations: readonly Operation[], includeIndeterminate = true): Inference {
  const orders = new ListOrders(operations);
  const { keys, longest } = orders.appends;
  const findings = new ListFindings(operations, orders);
  const reads = new ListReads(operations, orders, findings).read();
  for (const key of keys.keys()) findings.checkOrder(key);
  const numbers = new Int32Array(operations.length).fill(NO_WRITER);
  const transactions: Operation[] = [];
  for (const [number, operation] of operations.entries()) {
    const { type } = operation;
    if (type === "ok" || (includeIndeterminate && type === "info" && findings.isSeen(number)))
      numbers[number] = transactions.push(operation) - 1;
  }
  const versions = new ListVersions(orders, numbers, reads);
  return {
    style: "list-append",
    transactions,
    keys,
    links: versions,
    get versions() {
      return versions.joined.versions;
    },
    get reads() {
      return versions.joined.reads;
    },
    get writes() {
      return versions.joined.writes;
    },
    findings: findings.all,
    shownBy: longest.map(({ shownBy }) => (shownBy === NONE ? undefined : numbers[shownBy]!)),
    hasRepeatedWrites: orders.hasRepeatedAppends,
  };
}
