import { formatInputError } from "../../src/base/index.ts";
import {
  createRun,
  parseScenario,
  type Run,
  type RunResult,
  type Scenario,
  type SettingText,
} from "../../src/scenario/index.ts";

/** Cache of recently parsed scenarios, because many tests parse the same text in a loop. */
const opened = new Map<string, Scenario>();

/** Parses a scenario, and throws if it is invalid. */
export function open(source: string, set: readonly SettingText[] = [], file = "test.yaml"): Scenario {
  const key = JSON.stringify([source, set, file]);
  const known = opened.get(key);
  if (known !== undefined) return known;
  const parsed = parseScenario(source, file, { set });
  if (!parsed.ok) throw new Error(parsed.error.map(formatInputError).join("\n"));
  if (opened.size >= 20) opened.clear();
  opened.set(key, parsed.value);
  return parsed.value;
}

/** Runs a scenario to its end and returns the result. */
export function resultOf(scenario: Scenario, seed?: string): RunResult {
  const run = createRun(scenario, seed === undefined ? {} : { seed });
  run.advance();
  return evaluate(run);
}

/**
 * Returns the result of a finished run, like `run.result()`, but analyzes its recovery only if the test reads `summary`
 * or `recovery`. That analysis simulates the run several times, which would dominate the time of most tests.
 */
export function evaluate(run: Run): RunResult {
  const result = run.result({ omitsRecovery: true });
  let analyzed: RunResult | undefined;
  return {
    ...result,
    get summary() {
      return (analyzed ??= run.result()).summary;
    },
    get recovery() {
      return (analyzed ??= run.result()).recovery;
    },
  } as RunResult;
}
