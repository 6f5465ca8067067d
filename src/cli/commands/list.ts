import type { Command } from "commander";
import { listScenarios } from "../gallery.ts";
import { printJson, printLine } from "../output/print.ts";
import { formatTable } from "../output/format-table.ts";

export function defineList(command: Command): void {
  command
    .option("--concepts", "List the concepts, each with the scenarios that teach it")
    .option("--json", "Print the list as JSON")
    .action(async (options: { concepts?: boolean; json?: boolean }) => {
      if (options.concepts === true) await printConcepts(options.json === true);
      else printScenarios(options.json === true);
    });
}

function printScenarios(asJson: boolean): void {
  const scenarios = listScenarios();
  if (asJson) printJson(scenarios);
  else printLine(formatTable(scenarios.map(({ name, title }) => [name, title])).join("\n"), false);
}

async function printConcepts(asJson: boolean): Promise<void> {
  const { concepts } = await import("virtual:concepts");
  const listed = concepts.map(({ name, title, area, summary, lessons }) => ({
    name,
    title,
    area,
    summary,
    scenarios: lessons,
  }));
  if (asJson) return printJson(listed);
  const areas = Array.from(
    Map.groupBy(listed, ({ area }) => area),
    ([area, members]) =>
      [
        area,
        ...members.flatMap(({ title, scenarios }) => [
          `  ${title}`,
          ...scenarios.map((name) => `    ${name}`),
        ]),
      ].join("\n"),
  );
  printLine(areas.join("\n\n"), false);
}
