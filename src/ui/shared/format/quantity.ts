const QUANTITY = /^\s*([+-]?\d*\.?\d+)\s*([a-zµ%/]*)\s*$/i;
export const US_PER_UNIT: Readonly<Record<string, number>> = {
  us: 1,
  µs: 1,
  ms: 1_000,
  s: 1_000_000,
  min: 60_000_000,
  h: 3_600_000_000,
};

export interface Quantity {
  readonly value: number;
  readonly unit: string;
  readonly isTime: boolean;
}

/**
 * Parses a number with an optional unit, converting durations to microseconds. Returns undefined for any other text.
 */
export function parseSliderQuantity(text: string | undefined): Quantity | undefined {
  const match = QUANTITY.exec(text ?? "");
  if (match === null) return undefined;
  const unit = match[2] ?? "";
  const isTime = unit in US_PER_UNIT;
  return { value: Number(match[1]) * (US_PER_UNIT[unit] ?? 1), unit, isTime };
}
