import { pluralize } from "../../../base/index.ts";
import { FORMAT_TITLES } from "../../../history/index.ts";
import type { ParseSummary } from "../../../checkers/report/index.ts";
import { formatThousands } from "../../output/print.ts";

/** Formats a parse summary as one line, followed by one line per note. */
export function describeParseSummary(report: ParseSummary): string[] {
  const { format, model, operations, ok, fail, unknown, processes, keys, notes } = report;
  const on = keys > 1 ? ` on ${formatThousands(keys)} keys` : "";
  const size = `${pluralize(operations, "operation")} of ${pluralize(processes, "process", "processes")}${on}`;
  return [
    `  read: ${size} (${formatThousands(ok)} ok, ${formatThousands(fail)} failed, ${formatThousands(unknown)} unknown) from ${FORMAT_TITLES[format]}, as ${model}`,
    ...notes.map((note) => `  note: ${note}`),
  ];
}
