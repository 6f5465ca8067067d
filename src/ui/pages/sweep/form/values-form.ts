import type { Param } from "../../../../scenario/index.ts";
import { quantity } from "../../../views/inspector/parameters/parameter-scale.ts";

/** The values of a parameter as a form has them. */
export type ValuesForm =
  | { readonly kind: "list"; readonly text: string }
  | {
      readonly kind: "linear" | "log";
      readonly low: string;
      readonly high: string;
      readonly count: string;
    };

const SERIES = /^(linear|log)\s*\(\s*(.*?)\s*\.\.\s*(.*?)\s*,\s*(\d*)\s*\)$/s;

/** The form of a text that `readValues` takes; of one that is no single series, a list. */
export function toValuesForm(text: string): ValuesForm {
  const [, kind, low = "", high = "", count = ""] = SERIES.exec(text.trim()) ?? [];
  return kind === "linear" || kind === "log" ? { kind, low, high, count } : { kind: "list", text };
}

export function fromValuesForm(form: ValuesForm): string {
  return form.kind === "list" ? form.text : `${form.kind}(${form.low}..${form.high}, ${form.count})`;
}

/** The same values in another form, as far as it can hold them. `values`: what the text stands for, if it can be read. */
export function changeForm(
  form: ValuesForm,
  kind: ValuesForm["kind"],
  values: readonly string[] = [],
): ValuesForm {
  if (kind === "list")
    return { kind, text: values.length > 0 && values.length <= 20 ? values.join(", ") : "" };
  if (form.kind !== "list") return { ...form, kind };
  // A series has no place for a distribution or a word.
  const numbers = values.filter((value) => quantity(value) !== undefined);
  const [low = "", high = ""] = [numbers[0], numbers.at(-1)];
  return { kind, low, high, count: String(Math.max(2, values.length)) };
}

/** From this ratio of its ends on, equal steps of a range are equal ratios. */
const LOGARITHMIC_FROM = 50;

/** Values to begin with: all choices, a series over the range, or else what the document has. */
export function firstValues({ range, choices, value }: Pick<Param, "range" | "choices" | "value">): string {
  if (choices !== undefined) return choices.join(", ");
  if (range === undefined) return value;
  const [low, high] = range;
  const [from, to] = [quantity(low), quantity(high)];
  const isWhole = [from, to].every((end) => end?.unit === "" && Number.isInteger(end.value));
  const steps = (to?.value ?? 0) - (from?.value ?? 0);
  if (isWhole && steps >= 2 && steps < 10)
    return Array.from({ length: steps + 1 }, (_, index) => from!.value + index).join(", ");
  if (isWhole && steps >= 10) return `linear(${low}..${high}, ${wholeCount(steps)})`;
  const isWide = from !== undefined && from.value > 0 && to!.value / from.value >= LOGARITHMIC_FROM;
  return `${isWide ? "log" : "linear"}(${low}..${high}, 5)`;
}

/** A number of values whose steps are whole, where there is one. */
function wholeCount(steps: number): number {
  return [5, 4, 6, 7, 8, 3].find((count) => steps % (count - 1) === 0) ?? 2;
}
