import type { Settings } from "../../../shared/navigation/route.ts";
import { toValuesForm } from "../form/values-form.ts";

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
