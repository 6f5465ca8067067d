import type { InputError } from "../../../base/index.ts";
import { countCombinations, type Shard, type Variations } from "../../../experiments/index.ts";
import { MOST_RUNS } from "../../options/precision-options.ts";
import { thousands } from "../../output/print.ts";
import type { Settings } from "../../options/settings.ts";

/** What is asked of a scenario. The rows and the summary follow from the two, and from the engine. */
export interface SweepQuestion {
  readonly vary: Variations;
  readonly set: Settings;
  readonly metric: readonly string[];
  readonly seeds: number;
  readonly precision?: number | undefined;
  readonly maxRuns: number;
  readonly confidence?: number | undefined;
  readonly baseline?: readonly [path: string, value: string] | undefined;
}

export interface SweepOptions extends SweepQuestion {
  readonly shard?: Shard;
  readonly timeLimit?: string;
  readonly workers: number;
  readonly redis?: string;
  readonly rows?: boolean;
  readonly json?: boolean;
  readonly out?: string;
  readonly resume?: boolean;
}

/** More combinations are refused: the means of each are held in memory. */
const MOST_COMBINATIONS = 100_000;

/** What is wrong with a question whatever the scenario is. */
export function checkQuestion({ vary, seeds, baseline, metric }: SweepQuestion): InputError[] {
  const errors: InputError[] = [];
  const count = countCombinations(vary);
  const tooMany = (number: number, what: string, most: number): void => {
    const problem = `that would be ${thousands(number)} ${what}; at most ${thousands(most)}`;
    errors.push({ ...placeOf("--vary"), problem, accepted: ["fewer values, such as linear(0..0.3, 7)"] });
  };
  if (count > MOST_COMBINATIONS) tooMany(count, "combinations", MOST_COMBINATIONS);
  else if (count * seeds > MOST_RUNS) tooMany(count * seeds, "runs", MOST_RUNS);
  if (metric.length > 0 && vary.some(([path]) => path === "metrics"))
    errors.push({
      ...placeOf("--metric"),
      problem: "--vary metrics overrides it; add it to each varied list",
    });
  for (const [path, values, together] of vary) {
    if (together !== undefined) continue;
    const seen = new Set<string>();
    const again = values.find((value) => seen.size === seen.add(value).size);
    if (again !== undefined)
      errors.push({ ...placeOf("--vary"), problem: `a value of ${path} is given twice`, found: again });
  }
  if (
    baseline !== undefined &&
    !vary.some(([path, values]) => path === baseline[0] && values.includes(baseline[1]))
  )
    errors.push({
      ...placeOf("--baseline"),
      problem: "combinations are compared with a value that varies",
      found: baseline.join("="),
      accepted: vary.flatMap(([path, values]) => values.map((value) => `${path}=${value}`)),
    });
  return errors;
}

function placeOf(file: string): { file: string; line: number; column: number } {
  return { file, line: 0, column: 0 };
}
