import type { Param } from "../../../../scenario/index.ts";
import { parseSliderQuantity } from "../../../views/inspector/parameters/parameter-scale.ts";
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
  // A series cannot contain distributions or non-numeric values.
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
 * Returns how many evenly spaced values a range can have so that all of them are integers. `steps` is the width of the
 * range. If no count from 3 to 8 works, returns 2, for just the two bounds.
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
