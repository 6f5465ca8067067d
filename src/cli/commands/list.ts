import type { Command } from "commander";
import { listScenarios } from "../gallery.ts";
import { printJson, printLine } from "../output/print.ts";
import { formatTable } from "../output/format-table.ts";

export function defineList(command: Command): void {
  command.option("--json", "Print the list as JSON").action((options: { json?: boolean }) => {
    const scenarios = listScenarios();
    if (options.json === true) printJson(scenarios);
    else printLine(formatTable(scenarios.map(({ name, title }) => [name, title])).join("\n"), false);
  });
}
