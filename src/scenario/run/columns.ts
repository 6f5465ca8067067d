import type { RunResult } from "./run.ts";
import type { Scenario } from "../scenario.ts";

/** One column of a table of runs. */
export interface Column {
  readonly kind: "metric" | "check" | "claim";
  /** The metric as the document has it, the check's name, or the claim's words; no two columns have the same. */
  readonly name: string;
  /** A number, null where the run gives none, or a verdict. */
  valueOf(result: RunResult): number | string | null;
}

/** Each metric, check and claim of a scenario, in the order of its document. All runs of the scenario have these columns. */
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
  return withOwnNames(columns);
}

/** A second column of one name is called `name (2)`. */
function withOwnNames(columns: readonly Column[]): Column[] {
  const taken = new Set<string>();
  return columns.map((column) => {
    let { name } = column;
    for (let count = 2; taken.has(name); count++) name = `${column.name} (${count})`;
    taken.add(name);
    return { ...column, name };
  });
}
