import {
  erfc,
  err,
  exp,
  formatPercent,
  ok,
  parseExactDuration,
  pow,
  shorten,
  unknownName,
  type QuantityError,
  type Result,
} from "../base/index.ts";
import { drawExponential, drawNormal, type RandomStream } from "./random-streams.ts";

/**
 * A distribution of durations, in microseconds before rounding.
 *
 * | Syntax | Meaning |
 * |---|---|
 * | `5ms` | constant |
 * | `uniform(3ms, 7ms)`, `3ms..7ms` | uniform between the bounds |
 * | `exponential(5ms)` | exponential with mean 5 ms |
 * | `normal(5ms, 1ms)` | mean and standard deviation; negative samples become 0 |
 * | `lognormal(5ms, 0.4)` | median, and standard deviation of the logarithm |
 * | `pareto(1ms, 1.5)` | scale (minimum) and shape |
 * | `percentiles(p0=1ms, p50=2ms, p99=20ms, p100=80ms)` | linear interpolation between percentiles |
 * | `mix(90% 1ms, 10% exponential(5ms))` | weighted mixture |
 * | `1ms + exponential(1ms)` | sum of independent samples |
 */
export type Distribution =
  | { readonly kind: "constant"; readonly us: number }
  | { readonly kind: "uniform"; readonly lowUs: number; readonly highUs: number }
  | { readonly kind: "exponential"; readonly meanUs: number }
  | { readonly kind: "normal"; readonly meanUs: number; readonly deviationUs: number }
  | { readonly kind: "lognormal"; readonly medianUs: number; readonly sigma: number }
  | { readonly kind: "pareto"; readonly scaleUs: number; readonly shape: number }
  | { readonly kind: "percentiles"; readonly points: readonly (readonly [percent: number, us: number])[] }
  | { readonly kind: "mix"; readonly parts: readonly (readonly [weight: number, part: Distribution])[] }
  | { readonly kind: "sum"; readonly parts: readonly Distribution[] };

/** Samples a nonnegative delay in whole microseconds. This is the only point where samples are rounded. */
export function sampleUs(distribution: Distribution, random: RandomStream): number {
  if (distribution.kind === "constant") return Math.round(distribution.us);
  return roundAndClampUs(draw(distribution, random));
}

/** Like {@link sampleUs}, for times such as a node's lifetime that can exceed `MAX_SAMPLE_US`. */
export function sampleUncappedUs(distribution: Distribution, random: RandomStream): number {
  return Math.min(Math.max(0, Math.round(draw(distribution, random))), Number.MAX_SAFE_INTEGER);
}

/** Rounds a sample to whole microseconds and clamps it between 0 and `MAX_SAMPLE_US`. */
function roundAndClampUs(us: number): number {
  // Equivalent to Math.round here, but avoids its branch, which is unpredictable for random inputs.
  return us >= 0.5 ? Math.min(Math.floor(us + 0.5), MAX_SAMPLE_US) : 0;
}

/** Cap on samples from heavy tails, in microseconds (about 11 days). */
const MAX_SAMPLE_US = 1e12;

function draw(distribution: Distribution, random: RandomStream): number {
  switch (distribution.kind) {
    case "constant":
      return distribution.us;
    case "uniform":
      return distribution.lowUs + (distribution.highUs - distribution.lowUs) * random();
    case "exponential":
      return distribution.meanUs * drawExponential(random);
    case "normal":
      return distribution.meanUs + distribution.deviationUs * drawNormal(random);
    case "lognormal":
      return distribution.medianUs * exp(distribution.sigma * drawNormal(random));
    case "pareto":
      return distribution.scaleUs / pow(1 - random(), 1 / distribution.shape);
    case "percentiles":
      return interpolate(distribution.points, random() * 100);
    case "mix":
      return draw(choose(distribution.parts, random()), random);
    case "sum":
      return drawSum(distribution.parts, random);
  }
}

function drawSum(parts: readonly Distribution[], random: RandomStream): number {
  let total = 0;
  for (let index = 0; index < parts.length; index++) {
    const part = parts[index]!;
    // Handle the common cases inline. JavaScript engines do not inline `draw` here because the call is recursive.
    if (part.kind === "constant") total += part.us;
    else if (part.kind === "exponential") total += part.meanUs * drawExponential(random);
    else total += Math.max(0, draw(part, random));
  }
  return total;
}

/** Returns the smallest possible sample, in microseconds. */
export function minSampleUs(distribution: Distribution): number {
  switch (distribution.kind) {
    case "constant":
      return distribution.us;
    case "uniform":
      return distribution.lowUs;
    case "pareto":
      return distribution.scaleUs;
    case "percentiles":
      return distribution.points[0]![1];
    case "mix":
      return Math.min(...distribution.parts.map(([, part]) => minSampleUs(part)));
    case "sum":
      return distribution.parts.reduce((total, part) => total + minSampleUs(part), 0);
    default:
      return 0;
  }
}

/** Returns the mean in microseconds. It is Infinity for a Pareto distribution with shape ≤ 1. */
export function meanUs(distribution: Distribution): number {
  switch (distribution.kind) {
    case "constant":
      return distribution.us;
    case "uniform":
      return (distribution.lowUs + distribution.highUs) / 2;
    case "exponential":
      return distribution.meanUs;
    case "normal":
      return (
        distribution.meanUs +
        distribution.deviationUs * normalLoss(distribution.meanUs / distribution.deviationUs)
      );
    case "lognormal":
      return distribution.medianUs * exp((distribution.sigma * distribution.sigma) / 2);
    case "pareto":
      return distribution.shape <= 1
        ? Infinity
        : (distribution.scaleUs * distribution.shape) / (distribution.shape - 1);
    case "percentiles":
      return meanOfPercentiles(distribution.points);
    case "mix":
      return distribution.parts.reduce((total, [weight, part]) => total + weight * meanUs(part), 0);
    case "sum":
      return distribution.parts.reduce(
        (total, part) => total + (part.kind === "normal" ? part.meanUs : meanUs(part)),
        0,
      );
  }
}

/**
 * Returns E[max(0, Z - z)] for a standard normal Z. It is what the mean gains, in standard deviations, because a
 * negative sample counts as 0. In a sum, that applies only to the total.
 */
function normalLoss(z: number): number {
  return Number.isFinite(z) ? exp((-z * z) / 2) / Math.sqrt(2 * Math.PI) - (z * erfc(z / Math.SQRT2)) / 2 : 0;
}

function choose(parts: readonly (readonly [number, Distribution])[], random: number): Distribution {
  let cumulativeWeight = 0;
  for (const [weight, part] of parts) {
    cumulativeWeight += weight;
    if (random < cumulativeWeight) return part;
  }
  return parts[parts.length - 1]![1];
}

function interpolate(points: readonly (readonly [number, number])[], percent: number): number {
  let [leftPercent, leftUs] = points[0]!;
  for (const [rightPercent, rightUs] of points) {
    if (percent <= rightPercent) {
      const width = rightPercent - leftPercent;
      return width === 0 ? rightUs : leftUs + ((rightUs - leftUs) * (percent - leftPercent)) / width;
    }
    leftPercent = rightPercent;
    leftUs = rightUs;
  }
  return leftUs;
}

function meanOfPercentiles(points: readonly (readonly [number, number])[]): number {
  let total = 0;
  for (let index = 1; index < points.length; index++) {
    const [leftPercent, leftUs] = points[index - 1]!;
    const [rightPercent, rightUs] = points[index]!;
    total += ((rightPercent - leftPercent) / 100) * ((leftUs + rightUs) / 2);
  }
  return total;
}

type Parsed = Result<Distribution, QuantityError>;

/** A lognormal distribution with this sigma, sqrt(ln 2), has the coefficient of variation of an exponential one. */
const MAX_LIGHT_SIGMA = 0.8325;

/** Returns whether a distribution is known to vary no more than an exponential one, so that it has no rare outliers. */
export function isLightTailed(distribution: Distribution): boolean {
  switch (distribution.kind) {
    case "constant":
    case "uniform":
    case "exponential":
      return true;
    case "normal":
      return distribution.deviationUs <= distribution.meanUs;
    case "lognormal":
      return distribution.sigma <= MAX_LIGHT_SIGMA;
    case "sum":
      return distribution.parts.every(isLightTailed);
    default:
      return false;
  }
}

/** Examples of each distribution syntax, for error messages. */
export const DISTRIBUTION_FORMS: readonly string[] = [
  "5ms",
  "3ms..7ms",
  "uniform(3ms, 7ms)",
  "exponential(5ms)",
  "normal(5ms, 1ms)",
  "lognormal(5ms, 0.4)",
  "pareto(1ms, 1.5)",
  "percentiles(p0=1ms, p50=2ms, p100=80ms)",
  "mix(90% 1ms, 10% exponential(5ms))",
  "1ms + exponential(1ms)",
];

const MAX_TEXT_LENGTH = 20_000;
const MAX_DEPTH = 8;

/** Parsers by distribution name. `depth` is the current nesting depth. */
const PARSERS: Readonly<Record<string, (args: readonly string[], depth: number) => Parsed>> = {
  constant: (args) => withDurations(args, 1, ([us]) => ({ kind: "constant", us: us! })),
  uniform: (args) =>
    withDurations(args, 2, ([lowUs, highUs]) => ({ kind: "uniform", lowUs: lowUs!, highUs: highUs! })),
  exponential: (args) => withDurations(args, 1, ([mean]) => ({ kind: "exponential", meanUs: mean! })),
  normal: (args) =>
    withDurations(args, 2, ([mean, deviation]) => ({
      kind: "normal",
      meanUs: mean!,
      deviationUs: deviation!,
    })),
  lognormal: (args) => withShape(args, (medianUs, sigma) => ({ kind: "lognormal", medianUs, sigma })),
  pareto: (args) => withShape(args, (scaleUs, shape) => ({ kind: "pareto", scaleUs, shape })),
  percentiles: parsePercentiles,
  mix: parseMix,
};

/** Parses a distribution in the syntax described on {@link Distribution}. Errors list the accepted forms. */
export function parseDistribution(text: string | number): Parsed {
  const trimmed = String(text).trim();
  if (trimmed.length > MAX_TEXT_LENGTH)
    return parseError(`the distribution has more than ${MAX_TEXT_LENGTH} characters`);
  return parseTerm(trimmed, 0);
}

function parseTerm(text: string, depth: number): Parsed {
  if (depth > MAX_DEPTH) return parseError(`the distribution is nested more than ${MAX_DEPTH} levels deep`);
  const terms = splitTopLevel(text, "+");
  if (terms.length > 1) return collect(terms, depth, (parts) => ({ kind: "sum", parts }));
  const call = /^([a-zA-Z]+)\s*\((.*)\)$/s.exec(text);
  if (call !== null) return parseCall(call[1]!, splitTopLevel(call[2]!, ","), depth);
  if (text.includes("..")) return PARSERS["uniform"]!(text.split(".."), depth);
  return withDurations([text], 1, ([us]) => ({ kind: "constant", us: us! }));
}

function parseCall(name: string, args: readonly string[], depth: number): Parsed {
  const parser = Object.hasOwn(PARSERS, name) ? PARSERS[name] : undefined;
  if (parser !== undefined) return parser(args, depth);
  const location = { file: "", line: 0, column: 0 };
  const names = Object.keys(PARSERS);
  const completion = names.find((known) => known.startsWith(name.toLowerCase()));
  const { problem, nearest = completion } = unknownName(location, "distribution", name, names);
  return parseError(nearest === undefined ? problem : `${problem}; did you mean "${nearest}"?`);
}

function withDurations(
  args: readonly string[],
  count: number,
  build: (us: readonly number[]) => Distribution,
): Parsed {
  if (args.length !== count)
    return parseError(`expected ${count} ${count === 1 ? "duration" : "durations"}, found ${args.length}`);
  const values: number[] = [];
  for (const arg of args) {
    const us = parseExactDuration(arg.trim());
    if (!us.ok) return parseError(us.error.problem);
    if (us.value < 0) return parseError(`the duration "${shorten(arg.trim())}" is negative`);
    values.push(us.value);
  }
  const built = build(values);
  if (built.kind === "uniform" && built.highUs < built.lowUs)
    return parseError("the range must not end before it starts");
  return ok(built);
}

function withShape(args: readonly string[], build: (us: number, shape: number) => Distribution): Parsed {
  if (args.length !== 2) return parseError(`expected a duration and a number, found ${args.length} values`);
  const shape = Number(args[1]);
  if (!(shape > 0 && shape < 1e6))
    return parseError(
      `"${shorten(args[1]!.trim())}" must be a number greater than 0 and less than 1,000,000`,
    );
  return withDurations([args[0]!], 1, ([us]) => build(us!, shape));
}

function parsePercentiles(args: readonly string[]): Parsed {
  const points: [number, number][] = [];
  for (const arg of args) {
    const match = /^p([\d.]+)\s*=(.+)$/s.exec(arg.trim());
    const us = match === null ? undefined : parseExactDuration(match[2]!.trim());
    if (match === null || us === undefined || !us.ok)
      return parseError(`"${shorten(arg.trim())}" is not a percentile`);
    if (us.value < 0) return parseError(`the percentile "${shorten(arg.trim())}" is negative`);
    points.push([Number(match[1]), us.value]);
  }
  for (let index = 1; index < points.length; index++) {
    const isIncreasing =
      points[index]![0] > points[index - 1]![0] && points[index]![1] >= points[index - 1]![1];
    if (!isIncreasing) return parseError("percentiles must be in increasing order");
  }
  if (points.length < 2 || points[0]![0] !== 0 || points[points.length - 1]![0] !== 100) {
    return parseError("percentiles must start at p0 and end at p100");
  }
  return ok({ kind: "percentiles", points });
}

function parseMix(args: readonly string[], depth: number): Parsed {
  const parts: [number, Distribution][] = [];
  for (const arg of args) {
    const match = /^([\d.]+)\s*%(.+)$/s.exec(arg.trim());
    if (match === null) return parseError(`"${shorten(arg.trim())}" must start with a weight in %`);
    const part = parseTerm(match[2]!.trim(), depth + 1);
    if (!part.ok) return part;
    parts.push([Number(match[1]) / 100, part.value]);
  }
  const total = parts.reduce((sum, [weight]) => sum + weight, 0);
  if (!(Math.abs(total - 1) <= 1e-6))
    return parseError(`the weights add up to ${formatPercent(total)}, not 100%`);
  return ok({ kind: "mix", parts });
}

function collect(
  terms: readonly string[],
  depth: number,
  build: (parts: Distribution[]) => Distribution,
): Parsed {
  const parts: Distribution[] = [];
  for (const term of terms) {
    const part = parseTerm(term.trim(), depth + 1);
    if (!part.ok) return part;
    parts.push(part.value);
  }
  return ok(build(parts));
}

/** Splits `text` at each separator that is outside parentheses and is not the sign of an exponent, as in `1e+3ms`. */
function splitTopLevel(text: string, separator: string): string[] {
  const parts: string[] = [];
  let depth = 0;
  let start = 0;
  for (let index = 0; index < text.length; index++) {
    const character = text[index]!;
    if (character === "(") depth++;
    if (character === ")") depth--;
    if (character === separator && depth === 0 && !/^[\d.]e\+$/.test(text.slice(index - 2, index + 1))) {
      parts.push(text.slice(start, index));
      start = index + 1;
    }
  }
  parts.push(text.slice(start));
  return parts;
}

function parseError(problem: string): Parsed {
  return err({ problem, accepted: DISTRIBUTION_FORMS });
}
