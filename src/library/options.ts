/** Validates the arguments of library functions, which may be called from untyped JavaScript. */
import * as z from "zod";
import {
  InvalidInputError,
  shorten,
  validateSeed,
  unknownName,
  type InputError,
  type Result,
} from "../base/index.ts";

/** A value as it would appear in a scenario, such as `3`, `"50ms"` or `{ timeout: "1s" }`. */
export type SettingValue = string | number | boolean | null | object;

/** Converts a `SettingValue` to the text that `--set` would take. */
export const settingSchema = z.union([z.string(), z.json().transform((value) => JSON.stringify(value))], {
  error: "expected a string, a finite number, a boolean, or an array or object of these",
});

export const seedSchema = z
  .union([z.string(), z.number()], { error: "expected a string or a number" })
  .transform(String)
  .superRefine((seed, context) => {
    const message = validateSeed(seed);
    if (message !== undefined) context.addIssue({ code: "custom", message });
  });

/**
 * Parses an options object.
 *
 * @throws InvalidInputError if an option is unknown or has an invalid value.
 */
export function parseOptions<Shape extends z.ZodRawShape>(
  shape: Shape,
  options: unknown,
  { argument, member } = { argument: "options", member: "option" },
): z.output<z.ZodObject<Shape>> {
  const parsed = z.strictObject(shape).safeParse(options, { error: describeIssue });
  if (parsed.success) return parsed.data;
  throw new InvalidInputError(
    parsed.error.issues.flatMap((issue) => {
      const name = issue.path.join(".") || argument;
      return issue.code === "unrecognized_keys" && issue.path.length === 0
        ? issue.keys.map((key) => unknownName(at(name), member, key, Object.keys(shape)))
        : { ...at(name), problem: issue.message.replace(/^Invalid \w+: /, "") };
    }),
  );
}

const TYPE_NAMES: Readonly<Record<string, string>> = {
  array: "an array",
  boolean: "true or false",
  int: "a whole number",
  number: "a finite number",
  object: "an object",
  record: "a plain object",
  string: "a string",
};

/** Words the issues for which a schema has no message of its own. */
function describeIssue(issue: z.core.$ZodRawIssue): string | undefined {
  if (issue.code === "invalid_type")
    return `expected ${TYPE_NAMES[issue.expected] ?? issue.expected}, found ${describeValue(issue.input)}`;
  if (issue.code === "invalid_value")
    return `expected one of ${issue.values.join(", ")}; found ${describeValue(issue.input)}`;
  if (issue.code === "invalid_union") return `this option does not accept ${describeValue(issue.input)}`;
  if (issue.code === "unrecognized_keys") return `unknown name: ${issue.keys.join(", ")}`;
  if (issue.code === "too_big")
    return `must be at most ${issue.maximum}, found ${describeValue(issue.input)}`;
  if (issue.code !== "too_small") return undefined;
  return typeof issue.input === "number"
    ? `must be at least ${issue.minimum}, found ${issue.input}`
    : "must not be empty";
}

function describeValue(value: unknown): string {
  if (typeof value === "string") return JSON.stringify(shorten(value));
  if (typeof value === "function") return "a function";
  if (typeof value !== "object" || value === null) return String(value);
  if (Array.isArray(value)) return "an array";
  const type = Object.prototype.toString.call(value).slice("[object ".length, -1);
  return type === "Object" ? "an object" : `an instance of ${type}`;
}

/** Returns the error for an argument or option. */
export function invalid(name: string, problem: string): InvalidInputError {
  return new InvalidInputError([{ ...at(name), problem }]);
}

/** Returns the value of an engine result, or throws its errors. */
export function unwrap<T>(result: Result<T, readonly InputError[]>): T {
  if (result.ok) return result.value;
  throw new InvalidInputError(result.error);
}

export function at(file: string): Pick<InputError, "file" | "line" | "column"> {
  return { file, line: 0, column: 0 };
}
