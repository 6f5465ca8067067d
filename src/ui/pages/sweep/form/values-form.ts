import type { Param } from "../../../../scenario/index.ts";
import { parseSliderQuantity } from "../../../shared/format/quantity.ts";
import type { Settings } from "../../../shared/navigation/route.ts";

/** Form state for the values of a parameter. */
export type ValuesForm =
  | { readonly kind: "list"; readonly text: string }
  | {
      readonly kind: "linear" | "log";
      readonly low: string;
      readonly high: string;
      readonly count: string;
    };

const SERIES = /^(linear|log)\s*\(\s*(.*?)\s*\.\.\s*(.*?)\s*,\s*(\d*)\s*\)$/s;

/**
 * Converts text in the syntax of `parseValueList` to form state. A single series, such as `linear(1..10, 5)`, becomes a
 * `linear` or `log` form. Any other text becomes a `list` form.
 */
export function toValuesForm(text: string): ValuesForm {
  const [, kind, low = "", high = "", count = ""] = SERIES.exec(text.trim()) ?? [];
  return kind === "linear" || kind === "log" ? { kind, low, high, count } : { kind: "list", text };
}

export function fromValuesForm(form: ValuesForm): string {
  return form.kind === "list" ? form.text : `${form.kind}(${form.low}..${form.high}, ${form.count})`;
}

/**
 * Converts the form to another kind, preserving its values where possible.
 *
 * @param values - The parsed values of the current form, if it is valid.
 */
export function changeForm(
  form: ValuesForm,
  kind: ValuesForm["kind"],
  values: readonly string[] = [],
): ValuesForm {
  if (kind === "list")
    return { kind, text: values.length > 0 && values.length <= 20 ? values.join(", ") : "" };
  if (form.kind !== "list") return { ...form, kind };
  // Use the first and last numeric values of the list as the bounds of the `linear` or `log` range. Other values, such
  // as distributions, cannot be bounds.
  const numbers = values.filter((value) => parseSliderQuantity(value) !== undefined);
  const [low = "", high = ""] = [numbers[0], numbers.at(-1)];
  return { kind, low, high, count: String(Math.max(2, values.length)) };
}

/** Minimum ratio of a range's upper to lower bound for logarithmic steps. */
const MIN_LOG_RATIO = 50;

/**
 * Returns the text that prefills a parameter's values: all of its choices if it has any, otherwise a series over its
 * range. A parameter with neither gets its value in the scenario.
 */
export function initialParamValues({
  range,
  choices,
  value,
}: Pick<Param, "range" | "choices" | "value">): string {
  if (choices !== undefined) return choices.join(", ");
  if (range === undefined) return value;
  const [low, high] = range;
  const [from, to] = [parseSliderQuantity(low), parseSliderQuantity(high)];
  const isIntegerRange = [from, to].every((end) => end?.unit === "" && Number.isInteger(end.value));
  const steps = (to?.value ?? 0) - (from?.value ?? 0);
  if (isIntegerRange && steps >= 2 && steps < 10)
    return Array.from({ length: steps + 1 }, (_, index) => from!.value + index).join(", ");
  if (isIntegerRange && steps >= 10) return `linear(${low}..${high}, ${countForIntegerSteps(steps)})`;
  const isWide = from !== undefined && from.value > 0 && to!.value / from.value >= MIN_LOG_RATIO;
  return `${isWide ? "log" : "linear"}(${low}..${high}, 5)`;
}

/**
 * Chooses how many evenly spaced values to take from an integer range of width `steps`, so that every value is an
 * integer. For example, 0..12 gets 5 values: 0, 3, 6, 9, and 12.
 *
 * Tries the counts from 3 to 8, starting with those near 5. Falls back to 2, which gives just the two bounds.
 */
function countForIntegerSteps(steps: number): number {
  return [5, 4, 6, 7, 8, 3].find((count) => steps % (count - 1) === 0) ?? 2;
}

/**
 * Converts a series such as `linear(1..10, 5)` to the range `1..10`, in the syntax of `parseFactorValues`. A list is
 * returned unchanged.
 */
function toFactorText(values: string): string {
  const form = toValuesForm(values);
  if (form.kind === "list") return form.text;
  const range = `${form.low}..${form.high}`;
  return form.kind === "log" ? `log(${range})` : range;
}

export function toFactorTexts(vary: Settings): Settings {
  return vary.map(([name, values]) => [name, toFactorText(values)] as const);
}
