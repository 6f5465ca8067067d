import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { percentile } from "../src/base/index.ts";
import { createRun, loadPrograms, parseScenario, type Scenario } from "../src/scenario/index.ts";
import { cpuMs } from "./measure.ts";
import { reportFigure, formatFigure } from "./row.ts";

await loadPrograms();

const costs = readdirSync("scenarios", { recursive: true, encoding: "utf8" })
  .filter((file) => file.endsWith(".yaml"))
  .sort()
  .flatMap((file) => {
    const parsed = parseScenario(readFileSync(join("scenarios", file), "utf8"), file);
    if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
    // Claims and checks have their own cost, and a recovery metric would trigger the analysis in both runs.
    const scenario = { ...parsed.value, claims: [], checks: [], metrics: [] };
    // The first run warms up the JIT.
    if (!timeRun(scenario, true).hasVerdict) return [];
    return [{ file, plainMs: timeRun(scenario, false).ms, ms: timeRun(scenario, true).ms }];
  })
  .map((cost) => ({ ...cost, ratio: cost.ms / cost.plainMs }))
  .sort((a, b) => a.ratio - b.ratio);

const ratios = costs.map(({ ratio }) => ratio);
const worst = costs.at(-1)!;
const total = (key: "ms" | "plainMs"): number => costs.reduce((sum, cost) => sum + cost[key], 0);
reportFigure({
  what: `CPU time with ÷ without the recovery verdict, ${costs.length} scenarios`,
  value: percentile(ratios, 0.5),
  spread: [percentile(ratios, 0.25), percentile(ratios, 0.75)],
  unit: "×",
  comparison: `in total ${formatFigure(total("ms") / total("plainMs"))} ×; at most ${formatFigure(worst.ratio)} × (${worst.file})`,
});
reportFigure({
  what: "the same, most CPU time added to a run",
  value: Math.max(...costs.map(({ ms, plainMs }) => ms - plainMs)) / 1000,
  unit: "s",
});

function timeRun(scenario: Scenario, analyzesRecovery: boolean): { ms: number; hasVerdict: boolean } {
  const startMs = cpuMs();
  const run = createRun(scenario, { record: "least", analyzesRecovery });
  run.advance();
  const hasVerdict = run.result().recovery !== undefined;
  return { ms: cpuMs() - startMs, hasVerdict };
}
