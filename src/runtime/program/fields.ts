import * as z from "zod";
import {
  err,
  ok,
  parseBandwidth,
  parseBytes,
  parseDuration,
  parseDurationRange,
  parseRate,
  type QuantityError,
  type Result,
} from "../../base/index.ts";
import { DISTRIBUTION_FORMS, meanUs, parseDistribution, type Distribution } from "../../kernel/index.ts";

/**
 * Zod schemas (fields) that parse scenario text with a unit, such as `150ms`, into the engine's numeric values. Option
 * schemas are built from these fields, so all programs parse quantities the same way and editors get one JSON Schema.
 *
 * - Specify a field's default in the form that a user would write, as in `.prefault("150ms")`.
 * - A field's Zod metadata holds its `title` and its accepted `forms`.
 * - For invalid input, a field reports a Zod issue whose `params` have the type below: the value found and the accepted
 *   forms.
 */
export interface FieldParams {
  readonly found: string;
  readonly accepted: readonly string[];
}

type Text = string | number;
type Field<T> = z.ZodType<T, Text>;

/** The syntax of a node, client or key name in a scenario. */
export const NAME = /^[A-Za-z][A-Za-z0-9_-]{0,63}$/;

export const identifier = z
  .string()
  .regex(NAME, "a name must start with a letter and contain only letters, digits, _ and -")
  .meta({ title: "a name", forms: ["n1"] });

/** The `endpoint` of a health check or probe. See `healthCheckOf`. */
export const healthCheckEndpoint = identifier
  .meta({ title: "an endpoint", forms: ["read"] })
  .optional()
  .describe(
    "Makes this a deep check: a request for this endpoint, or `read` for a system without `endpoints`. It makes the endpoint's calls, counts as load, and fails on any error. The endpoint must not write. Default: the check tests only the replica itself.",
  );

/** A system, optionally followed by one of its endpoints: `stock` or `stock.reserve`. */
export const target = z
  .string()
  .regex(/^[^.\s]+(\.[^.\s]+)?$/, "expected a system, or a system and an endpoint, such as stock.reserve")
  .meta({ title: "a system or endpoint" });

/** Returns the name of one of `count` keys: x, y and z for up to three keys, and k1 to kN for more. */
export function keyName(index: number, count: number): string {
  return count <= 3 ? "xyz"[index]! : `k${index + 1}`;
}

/** A non-negative duration such as `150ms`, parsed to whole microseconds. */
export const duration: Field<number> = field("a duration", ["150ms", "2s", "400us"], (text) => {
  const us = parseDuration(text);
  return us.ok && us.value < 0 ? parseError(`the duration ${text} is negative`, ["150ms", "2s"]) : us;
});

/** A duration above 0, such as a timeout or the period of a timer. A period of 0 would keep virtual time from advancing. */
export const positiveDuration: Field<number> = duration.refine(
  (us) => us > 0,
  "the duration must be greater than 0",
);

/** A duration that may be negative, such as `-5ms`, parsed to microseconds. */
export const signedDuration: Field<number> = field("a duration", ["5ms", "-5ms"], parseDuration);

/** A range such as `150ms..300ms`, parsed to its minimum and maximum in microseconds. */
export const durationRange: Field<readonly [number, number]> = field(
  "a range of durations",
  ["150ms..300ms", "150ms"],
  parseDurationRange,
);

/** A distribution such as `lognormal(5ms, 0.4)`. See `parseDistribution` for the accepted forms. */
export const distribution: Field<Distribution> = field(
  "a distribution",
  DISTRIBUTION_FORMS,
  parseDistribution,
);

/** A distribution with a mean of at least 1 µs; see {@link positiveDuration}. */
export const positiveDistribution: Field<Distribution> = distribution.refine(
  (value) => meanUs(value) >= 1,
  "the mean must be greater than 0",
);

/** A duration range whose maximum is greater than 0; see {@link positiveDuration}. */
export const positiveDurationRange: Field<readonly [number, number]> = durationRange.refine(
  ([, maxUs]) => maxUs > 0,
  "the duration must be greater than 0",
);

/** A rate such as `20/s`, parsed to events per microsecond. */
export const rate: Field<number> = field("a rate", ["20/s", "0.5/ms", "1200/min"], parseRate);

/** A size such as `64KiB`, parsed to bytes. */
export const bytes: Field<number> = field("a size", ["512B", "64KiB", "1.5MB"], parseBytes);

/** The size of a message or a value, parsed to whole bytes. */
export const messageSize: Field<number> = bytes
  .refine((size) => Number.isSafeInteger(Math.round(size)) && size >= 1, "the size must be at least 1B")
  .transform(Math.round);

/** A bandwidth such as `10Mbit/s`, parsed to bytes per microsecond. */
export const bandwidth: Field<number> = field(
  "a bandwidth",
  ["1MB/s", "10Mbit/s", "1Gbit/s"],
  parseBandwidth,
);

/** A probability such as `0.05` or `5%`, parsed to a number from 0 to 1. */
export const probability: Field<number> = field("a probability", ["0.05", "5%"], (text) => {
  const match = /^(\d*\.?\d+(?:e-?\d+)?)\s*(%?)$/.exec(String(text).trim());
  const value = match === null ? Number.NaN : Number(match[1]) / (match[2] === "%" ? 100 : 1);
  return value >= 0 && value <= 1
    ? ok(value)
    : parseError(`"${text}" is not a probability from 0 to 1`, ["0.05", "5%"]);
});

/** Returns a field for an integer within the given inclusive bounds. */
export function wholeNumber(min: number, max = Number.MAX_SAFE_INTEGER): Field<number> {
  const span = max === Number.MAX_SAFE_INTEGER ? `at least ${min}` : `${min} to ${max}`;
  const description = `a whole number ${max === Number.MAX_SAFE_INTEGER ? "of" : "from"} ${span}`;
  return field<number>("a whole number", [span], (text) =>
    typeof text === "number" && Number.isInteger(text) && text >= min && text <= max
      ? ok(text)
      : parseError(`expected ${description}, found ${JSON.stringify(text)}`, [span]),
  ).meta({ type: "integer", title: `a whole number, ${span}`, minimum: min, maximum: max, forms: [] });
}

/**
 * Returns a Zod schema that parses a string or number with `parse`. Input of any other type is reported in the same
 * format as text that `parse` rejects. The two accepted types are declared in the schema's metadata, from which the
 * JSON Schema is generated.
 */
export function field<T>(
  title: string,
  accepted: readonly string[],
  parse: (text: Text) => Result<T, QuantityError>,
): Field<T> {
  const input = z.unknown() as unknown as z.ZodType<Text, Text>;
  return input
    .transform((value, context) => {
      const parsed = isText(value) ? parse(value) : parseError(`${title} is expected here`, accepted);
      if (parsed.ok) return parsed.value;
      const params: FieldParams = {
        found: JSON.stringify(value) ?? "nothing",
        accepted: parsed.error.accepted,
      };
      context.addIssue({ code: "custom", message: parsed.error.problem, params });
      return z.NEVER;
    })
    .meta({ type: ["string", "number"], title: title, forms: accepted });
}

function isText(value: unknown): value is Text {
  return typeof value === "string" || typeof value === "number";
}

function parseError(problem: string, accepted: readonly string[]): Result<never, QuantityError> {
  return err({ problem, accepted });
}

type Variants = Readonly<Record<string, z.ZodObject>>;

/**
 * Returns a schema for a union of maps that are discriminated by which key is present. For example,
 * `{ at: 2s, crash: n1 }` is the variant `crash`.
 *
 * A plain union reports the errors of every variant. This one selects the intended variant and reports only its errors.
 * The variants are stored in the schema's metadata as `variants`, for JSON Schema generation.
 *
 * @param noun - The name of such a map in error messages, in the singular.
 */
export function keyedUnion<V extends Variants>(
  noun: string,
  variants: V,
): z.ZodType<z.output<V[keyof V]>, z.input<V[keyof V]>> {
  const names = Object.keys(variants);
  const input = z.unknown() as unknown as z.ZodType<z.input<V[keyof V]>, z.input<V[keyof V]>>;
  return input
    .transform((raw: unknown, context): z.output<V[keyof V]> => {
      const chosen = chooseVariant(noun, variants, raw);
      if ("problem" in chosen) {
        const params = { found: describe(raw), accepted: names };
        context.addIssue({ code: "custom", message: chosen.problem, path: chosen.path, params });
        return z.NEVER;
      }
      const parsed = chosen.variant.safeParse(raw);
      if (parsed.success) return parsed.data as z.output<V[keyof V]>;
      for (const issue of parsed.error.issues) context.issues.push({ ...issue, input: raw } as never);
      return z.NEVER;
    })
    .meta({ variants });
}

type Chosen = { readonly variant: z.ZodObject } | { readonly problem: string; readonly path: string[] };

function chooseVariant(noun: string, variants: Variants, raw: unknown): Chosen {
  if (typeof raw !== "object" || raw === null || Array.isArray(raw)) {
    return { problem: `${noun} must be a map with one of these keys`, path: [] };
  }
  const present = Object.keys(raw).filter((key) => Object.hasOwn(variants, key));
  if (present.length === 1) return { variant: variants[present[0]!]! };
  if (present.length > 1) {
    return {
      problem: `${noun} must have either "${present[0]}" or "${present[1]}", not both`,
      path: [present[1]!],
    };
  }
  const shared = commonKeys(variants);
  const unknownKey = Object.keys(raw).find((key) => !shared.has(key));
  return unknownKey === undefined
    ? { problem: `${noun} needs one of these keys`, path: [] }
    : { problem: `unknown key "${unknownKey}"`, path: [unknownKey] };
}

/** Returns the keys that every variant has. */
function commonKeys(variants: Variants): Set<string> {
  const keySets = Object.values(variants).map((variant) => Object.keys(variant.shape));
  return new Set(keySets[0]!.filter((key) => keySets.every((keys) => keys.includes(key))));
}

function describe(raw: unknown): string {
  const text = JSON.stringify(raw) ?? "nothing";
  return text.length > 60 ? `${text.slice(0, 59)}…` : text;
}
