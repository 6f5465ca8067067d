import type { Command } from "commander";
import { listScenarios } from "../gallery.ts";
import { printJson, printLine } from "../output/print.ts";

export function defineList(command: Command): void {
  command.option("--json", "Print the list as JSON").action((options: { json?: boolean }) => {
    const scenarios = listScenarios();
    if (options.json === true) printJson(scenarios);
    else for (const { name, title } of scenarios) printLine(`${name.padEnd(52)} ${title}`, false);
  });
}
