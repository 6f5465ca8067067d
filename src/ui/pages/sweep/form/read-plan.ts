import { err, type Result } from "../../../../base/index.ts";
import { countCombinations, readValues, type Variations } from "../../../../experiments/index.ts";
import type { Settings } from "../../../shared/navigation/route.ts";

/** Maximum number of runs in the browser. Larger sweeps have too many rows and require the command line. */
export const MOST_RUNS = 100_000;
/** Maximum number of parameters that the charts can show. With more, run a sensitivity analysis first. */
export const MOST_VARIED = 4;
const MOST_SCREENED = 12;

/** Parses the values of each varied parameter. Returns one result per parameter. */
export function readVary(vary: Settings): readonly Result<readonly string[], string>[] {
  return readEach(vary, (_, text) => {
    const values = readValues(text);
    if (!values.ok) return values;
    const again = values.value.find((value, at) => values.value.indexOf(value) < at);
    return again === undefined ? values : err(`${again} is there twice`);
  });
}

/** Parses each parameter's text with `read`, after checking that its name is nonempty and unique. */
export function readEach<T>(
  vary: Settings,
  read: (name: string, text: string) => Result<T, string>,
): readonly Result<T, string>[] {
  return vary.map(([name, text], index) => {
    if (name.trim() === "") return err("Which parameter?");
    if (vary.findIndex((other) => other[0] === name) < index) return err(`${name} varies already`);
    return read(name, text);
  });
}

/** Parses a sweep plan. Returns undefined if it is invalid or too large to run in the browser. */
export function readPlan(vary: Settings, seeds: number): Variations | undefined {
  if (vary.length > MOST_VARIED) return undefined;
  const variations: (readonly [string, readonly string[]])[] = [];
  for (const [index, values] of readVary(vary).entries()) {
    if (!values.ok) return undefined;
    variations.push([vary[index]![0], values.value]);
  }
  return countCombinations(variations) * seeds <= MOST_RUNS ? variations : undefined;
}

export const canVaryMore = (vary: Settings): boolean => vary.length < MOST_SCREENED;
