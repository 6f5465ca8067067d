import type { RunResult } from "./run.ts";
import type { Scenario } from "../scenario.ts";

/** One column of a table of runs. */
export interface Column {
  readonly kind: "metric" | "check" | "claim";
  /**
   * The column heading, which is unique within a table. Depending on `kind`, it is the metric's text in the scenario
   * file (such as `latency p99 of c1`), the check's name or the claim's description.
   */
  readonly name: string;
  /**
   * Returns this column's cell for one run: the verdict of a check or claim, or the value of a metric. Returns null if
   * the metric has no value in that run.
   */
  valueOf(result: RunResult): number | string | null;
}

/**
 * Returns a column for each metric, check and claim, in scenario order. All runs of the scenario have the same columns.
 */
export function columnsOf({ metrics, checks, claims }: Scenario): Column[] {
  const columns: Column[] = [
    ...metrics.map(({ text }): Column => ({
      kind: "metric",
      name: text,
      valueOf: (result) => result.metrics[text]!,
    })),
    ...checks.map((name, index): Column => ({
      kind: "check",
      name,
      valueOf: (result) => result.checks[index]!.verdict,
    })),
    ...claims.map(({ description }, index): Column => ({
      kind: "claim",
      name: description,
      valueOf: (result) => result.claims[index]!.verdict,
    })),
  ];
  return withUniqueNames(columns);
}

/** Makes column names unique by appending a counter, as in `name (2)`. */
function withUniqueNames(columns: readonly Column[]): Column[] {
  const taken = new Set<string>();
  return columns.map((column) => {
    let { name } = column;
    for (let count = 2; taken.has(name); count++) name = `${column.name} (${count})`;
    taken.add(name);
    return { ...column, name };
  });
}
