import type { Command } from "commander";
import {
  createRun,
  describeCapacity,
  estimateCapacity,
  singleRunRecording,
  withSimulatedValues,
  type CapacityText,
} from "../../scenario/index.ts";
import { withCancellation, type Cancellation } from "../cancellation.ts";
import { EXIT, type ExitCode } from "../exit-code.ts";
import { addRunFlags, openRun, type RunFlags } from "../input/open-run.ts";
import { jsonOption } from "../options/common.ts";
import { formatTable } from "../output/format-table.ts";
import { printInputErrors, printJson, printLine } from "../output/print.ts";
import { digestResult } from "../results/result-digest.ts";
import { complete, formatStopCause } from "./run/run.ts";

interface CapacityOptions extends RunFlags {
  readonly simulate?: boolean;
  readonly json?: boolean;
}

export function defineCapacity(command: Command, exit: (code: ExitCode) => void): void {
  command.description(
    "Estimate each component's load, utilization and headroom from the operational laws, without running the scenario.",
  );
  addRunFlags(command, "Wall-clock limit of --simulate; reports the values up to that point")
    .option("--simulate", "Also run the scenario, and show the simulated values beside the estimates")
    .addOption(jsonOption())
    .action(async (file: string, options: CapacityOptions) =>
      exit(await withCancellation((cancellation) => estimateFile(file, options, cancellation))),
    );
}

async function estimateFile(
  name: string,
  options: CapacityOptions,
  cancellation: Cancellation,
): Promise<ExitCode> {
  const { simulate = false, json = false, seed, until, timeLimit } = options;
  const unused = Object.entries({ "--seed": seed, "--until": until, "--time-limit": timeLimit })
    .filter(([, value]) => !simulate && value !== undefined)
    .map(([file]) => ({ file, line: 0, column: 0, problem: "this flag requires --simulate" }));
  if (unused.length > 0) return printInputErrors(unused, json);
  const opened = await cancellation.startUp(() => openRun(name, options));
  if (!opened.ok) return printInputErrors(opened.error, json);
  const { scenario, limits, record } = opened.value;
  let result = estimateCapacity(scenario);
  let isComplete = true;
  if (simulate) {
    const run = createRun(scenario, { ...limits, ...singleRunRecording(scenario), recordsCalls: true });
    isComplete = (await complete(run, limits.shouldStop, cancellation)).outcome === "done";
    result = withSimulatedValues(result, run.cluster, isComplete);
    if (run.exceededLimit !== undefined)
      printLine(`The run is incomplete: ${formatStopCause(run.exceededLimit)}.`, true);
  }
  const { title } = scenario;
  const digest = digestResult(result, isComplete);
  const lines = formatEstimate(describeCapacity(result)).map((line) => line && `  ${line}`);
  if (json) printJson({ title, ...result, ...record, digest });
  else printLine([title, ...lines].join("\n"), false);
  return result.bottleneck === undefined || !isComplete ? EXIT.unknown : EXIT.valid;
}

function formatEstimate({ headline, rows, notes, simulated }: CapacityText): string[] {
  const ifSimulated = (text: string): string[] => (simulated === undefined ? [] : [text]);
  const titles = {
    system: "system",
    resource: "resource",
    load: "load (req/s)",
    simulatedLoad: "simulated",
    demand: "demand (ms)",
    utilization: "utilization",
    simulatedUtilization: "simulated",
    headroom: "headroom",
  };
  const table = [titles, ...rows].map((row) => [
    row.system,
    row.resource,
    row.load,
    ...ifSimulated(row.simulatedLoad),
    row.demand,
    row.utilization,
    ...ifSimulated(row.simulatedUtilization),
    row.headroom,
  ]);
  return [headline, "", ...formatTable(table), "", ...notes, ...ifSimulated(simulated ?? "")];
}
