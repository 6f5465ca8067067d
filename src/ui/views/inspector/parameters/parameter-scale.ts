import { clamp } from "../../../../base/index.ts";
import { parseSliderQuantity, US_PER_UNIT, type Quantity } from "../../../shared/format/quantity.ts";

/** Converts between a slider's position (a step number) and the text of a parameter value, such as `0.3` or `200ms`. */
export interface ParameterSlider {
  readonly steps: number;
  toStep(text: string): number;
  fromStep(step: number): string;
}

const nearestStep = (step: number, steps: number): number => clamp(Math.round(step), 0, steps);

const STEPS = 100;
/** A slider is logarithmic if the ratio of its bounds exceeds this value. */
const LOG_SCALE_THRESHOLD = 100;

/** Returns a slider for a range, or undefined unless the bounds are ascending quantities of the same kind. */
export function sliderOf({
  range,
}: {
  readonly range?: readonly [string, string] | undefined;
}): ParameterSlider | undefined {
  const low = parseSliderQuantity(range?.[0]);
  const high = parseSliderQuantity(range?.[1]);
  if (low === undefined || high === undefined || high.value <= low.value) return undefined;
  if (low.isTime !== high.isTime || (!low.isTime && low.unit !== high.unit)) return undefined;
  return low.value > 0 && high.value / low.value > LOG_SCALE_THRESHOLD
    ? logarithmic(low, high)
    : linear(low, high);
}

function linear(low: Quantity, high: Quantity): ParameterSlider {
  const { unit } = high;
  const scale = US_PER_UNIT[unit] ?? 1;
  const span = (high.value - low.value) / scale;
  const step =
    (isCountRange(low, high) ? Math.max(1, roundStep(span / STEPS)) : roundStep(span / STEPS)) * scale;
  const steps = Math.round((high.value - low.value) / step);
  return {
    steps,
    toStep: (text) =>
      nearestStep(((parseSliderQuantity(text)?.value ?? low.value) - low.value) / step, steps),
    fromStep: (at) => `${Number(((low.value + at * step) / scale).toPrecision(6))}${unit}`,
  };
}

/** Returns a logarithmic slider whose values have two significant digits and a unit that suits their magnitude. */
function logarithmic(low: Quantity, high: Quantity): ParameterSlider {
  const decades = Math.log10(high.value / low.value);
  const steps = Math.round(STEPS * Math.max(1, decades / 2));
  const valueAt = (at: number): number => {
    if (at === 0 || at === steps) return at === 0 ? low.value : high.value;
    const value = Number((low.value * 10 ** ((at / steps) * decades)).toPrecision(2));
    return isCountRange(low, high) ? Math.round(value) : value;
  };
  return {
    steps,
    toStep: (text) => {
      const value = parseSliderQuantity(text)?.value ?? low.value;
      return nearestStep((Math.log10(Math.max(value, low.value) / low.value) / decades) * steps, steps);
    },
    fromStep: (at) => formatQuantity(valueAt(at), high),
  };
}

/**
 * Returns whether the bounds describe a count: unitless integers at least 2 apart. The range 0 to 1 describes a
 * fraction.
 */
function isCountRange(low: Quantity, high: Quantity): boolean {
  return (
    high.unit === "" &&
    Number.isInteger(low.value) &&
    Number.isInteger(high.value) &&
    high.value - low.value >= 2
  );
}

function formatQuantity(value: number, { isTime, unit }: Quantity): string {
  if (!isTime) return `${value}${unit}`;
  const best = value >= 1_000_000 ? "s" : value >= 1_000 ? "ms" : "us";
  return `${Number((value / US_PER_UNIT[best]!).toPrecision(6))}${best}`;
}

/**
 * Rounds a step down to 1, 2, or 5 times a power of ten. This keeps values round and the end of the range reachable.
 */
function roundStep(wanted: number): number {
  const decade = 10 ** Math.floor(Math.log10(wanted));
  return [5, 2, 1].map((factor) => factor * decade).find((step) => step <= wanted * 1.0001) ?? decade;
}
