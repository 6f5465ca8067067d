/** Chooses the two sizes of a scaled experiment, and estimates the error from the difference between their results. */
import { err, formatPercent, groupDigits, ok, type InputError, type Result } from "../../base/index.ts";
import { MIN_FLEET_SIZE, scaledSize, type Fleet } from "../../scenario/index.ts";

/** The value of `--scale`: `auto`, or a fraction between 0 and 1. */
export type ScaleRequest = "auto" | number;

export const SCALE_FORMS = ["auto", "1/100", "0.05"];

export interface Scale {
  /** The fraction of the full size. */
  readonly size: number;
  /** The size of each fleet at this scale, and at full size. */
  readonly fleets: readonly { readonly name: string; readonly size: number; readonly fullSize: number }[];
  /** The largest relative change in the load per replica that results from rounding the sizes of the fleets. */
  readonly rounding: number;
  /** Set if any fleet is pooled. See `Fleet.isPooled`. */
  readonly hasPool?: true;
}

/** The smaller scale, and the larger one from which the results are reported. */
export type ScalePair = readonly [smaller: Scale, larger: Scale];

/** The minimum number of replicas of a service with `auto`. */
const AUTO_REPLICAS = 5;
/** The minimum number of slots of a service with `auto`, and of a pooled fleet at any scale. */
const MIN_SLOTS = 16;
/** The preferred ratio of the two scales, and the ratio to use if the larger scale would exceed `MAX_SIZE`. */
const RATIOS = [3, 2];
const MAX_SIZE = 0.6;
/** The largest scale that can be requested. */
export const MAX_SCALE = MAX_SIZE / RATIOS.at(-1)!;
/** A scale may be enlarged by up to this factor to keep the fleets in proportion. */
const MAX_ADJUSTMENT = 1.5;
/** The default limit on `Scale.rounding`. */
const MAX_ROUNDING = 0.02;

/** Parses `auto`, `1/100` or `0.01`. Returns undefined for other text, and for a fraction outside (0, 1). */
export function parseScale(text: string): ScaleRequest | undefined {
  if (text === "auto") return text;
  const [, numerator, denominator = "1"] = /^(\d*\.?\d+)(?:\/(\d*\.?\d+))?$/.exec(text.trim()) ?? [];
  const size = Number(numerator) / Number(denominator);
  return size > 0 && size < 1 ? size : undefined;
}

/** Formats a scale as a fraction with three significant digits, such as `1/100` or `1/33.3`. */
export function formatScale(size: number): string {
  return `1/${Number((1 / size).toPrecision(1 / size < 1_000 ? 3 : 6))}`;
}

/** Formats a scale with its fleets, such as `1/100 (orders: 5 of 500)`. */
export function describeScale({ size, fleets }: Scale): string {
  const sizes = fleets.map((one) => `${one.name}: ${groupDigits(one.size)} of ${groupDigits(one.fullSize)}`);
  return `${formatScale(size)} (${sizes.slice(0, 3).join(", ")}${sizes.length > 3 ? ", …" : ""})`;
}

/**
 * Returns the requested scale, adjusted so that the fleets keep their proportions, and a second one that is about three
 * times as large. Returns an error for `--scale` if a fleet would be too small, or if scaling would save too little.
 */
export function chooseScales(
  fleets: readonly Fleet[],
  request: ScaleRequest,
  maxRounding = MAX_ROUNDING,
): Result<ScalePair, readonly InputError[]> {
  const fail = (problem: string): Result<never, InputError[]> =>
    err([{ file: "--scale", line: 0, column: 0, problem }]);
  if (fleets.length === 0) return fail("the scenario has no fleet of service replicas to scale down");
  const required = ({ concurrency, isPooled }: Fleet): number =>
    concurrency !== undefined && (request === "auto" || isPooled === true)
      ? Math.max(request === "auto" ? AUTO_REPLICAS : MIN_FLEET_SIZE, Math.ceil(MIN_SLOTS / concurrency))
      : MIN_FLEET_SIZE;
  const limiting = fleets.reduce((a, b) => (required(b) / b.size > required(a) / a.size ? b : a));
  const minSize = required(limiting) / limiting.size;
  const members = limiting.concurrency === undefined ? "clients" : "replicas";
  const poolHint = ` (behind this load balancer, a fleet needs ${MIN_SLOTS} slots in total)`;
  const isPoolLimit = request !== "auto" && required(limiting) > MIN_FLEET_SIZE;
  const hint = members === "clients" ? " (each client keeps its own state)" : isPoolLimit ? poolHint : "";
  const tooSmall = `${limiting.name} has too few ${members} to scale down: ${limiting.size}${hint}. Run it at full size`;
  if (minSize > MAX_SCALE) return fail(tooSmall);
  const size = request === "auto" ? minSize : request;
  if (scaledSize(limiting.size, size) < required(limiting))
    return fail(
      `at ${formatScale(size)}, ${limiting.name} would have fewer than ${required(limiting)} ${members}${hint}. Use auto, or at least ${required(limiting)}/${limiting.size}`,
    );
  if (size > MAX_SCALE)
    return fail(
      `the error is estimated from a second scale that is at least twice as large, so the scale must be at most ${formatScale(MAX_SCALE)}`,
    );
  const smaller = nearestScale(fleets, size, maxRounding);
  const larger =
    smaller && RATIOS.flatMap((ratio) => nearestScale(fleets, smaller.size * ratio, maxRounding) ?? []);
  if (smaller !== undefined && larger?.[0] !== undefined) return ok([smaller, larger[0]]);
  const sizes = fleets.map(({ name, size: count }) => `${name}: ${count}`).join(", ");
  return fail(
    `no pair of scales near ${formatScale(size)} keeps the fleets (${sizes}) in proportion to within ${formatPercent(maxRounding)}. Use another scale, or sizes with a common divisor`,
  );
}

/** Returns the first scale from `size` up that divides the smallest fleet exactly and the others nearly so. */
function nearestScale(fleets: readonly Fleet[], size: number, maxRounding: number): Scale | undefined {
  const smallest = Math.min(...fleets.map((fleet) => fleet.size));
  const first = scaledSize(smallest, size);
  for (let count = first; count <= Math.min(first * MAX_ADJUSTMENT, smallest * MAX_SIZE); count++) {
    const exact = count / smallest;
    const sizes = fleets.map(({ name, size: fullSize }) => ({
      name,
      size: scaledSize(fullSize, exact),
      fullSize,
    }));
    const errors = sizes.map((one) => Math.abs((one.size * smallest) / (one.fullSize * count) - 1));
    const rounding = Math.max(...errors);
    if (rounding <= maxRounding)
      return {
        size: exact,
        fleets: sizes,
        rounding,
        ...(fleets.some(({ isPooled }) => isPooled) && { hasPool: true }),
      };
  }
  return undefined;
}

/**
 * Estimates how far a result at the larger scale is from the result at full size, given its `difference` from the
 * result at the smaller scale.
 *
 * This is Richardson extrapolation, used as an error estimate. It assumes that the effect of a finite size shrinks at
 * least as fast as one over the square root of the size, as it does for a pool of servers (Halfin & Whitt, "Heavy-traffic
 * limits for queues with many exponential servers", 1981). A pool reaches that rate only when it is large, so for a
 * pooled fleet the assumed rate is the fourth root.
 */
export function sizeError([smaller, larger]: ScalePair, difference: number): number {
  const effectAt = ({ size, hasPool }: Scale): number => 1 / Math.sqrt(hasPool ? Math.sqrt(size) : size);
  const [from, to] = [effectAt(smaller), effectAt(larger)];
  return (Math.abs(difference) * (to - 1)) / (from - to);
}
