import { err, type Result } from "../../../../base/index.ts";
import { countCombinations, readValues, type Variations } from "../../../../experiments/index.ts";
import type { Settings } from "../../../shared/navigation/route.ts";

/** More than these take the command line: their rows would not fit into a page. */
export const MOST_RUNS = 100_000;
/** More have no picture: which of them matter is to be found out first. */
export const MOST_VARIED = 4;
const MOST_SCREENED = 12;

/** The values of each parameter that varies; the problem of each that cannot be read. */
export function readVary(vary: Settings): readonly Result<readonly string[], string>[] {
  return readEach(vary, (_, text) => {
    const values = readValues(text);
    if (!values.ok) return values;
    const again = values.value.find((value, at) => values.value.indexOf(value) < at);
    return again === undefined ? values : err(`${again} is there twice`);
  });
}

/** Reads what follows the name of each parameter, where that is one and no other's. */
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

/** A plan that can be carried out in the page; undefined where a part of it is wrong, or where it is too large. */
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
