import { formatInputError, groupDigits, type InputError } from "../../../base/index.ts";

/** A field of an experiment's form. */
export interface Field {
  /** The key in `Values` and in the URL. */
  readonly name: string;
  readonly label: string;
  /** How the engine's messages refer to the field: by its CLI flag or its scenario path. */
  readonly alias?: string;
  /** Default: empty. */
  readonly initial?: string;
  readonly hint?: string;
  readonly placeholder?: string;
  readonly isRequired?: boolean;
  /** Whether the field is under "More options". */
  readonly isAdvanced?: boolean;
  /** Restricts the value to a whole number in this range. */
  readonly range?: readonly [min: number, max: number];
  /** Restricts the value to one of these. */
  readonly choices?: readonly (readonly [value: string, label: string])[];
  readonly suggestions?: readonly string[];
  /** Whether the field is a checkbox. Its value is `true` or empty. */
  readonly isCheckbox?: boolean;
  /** Returns what is required of an invalid value. */
  readonly validate?: (value: string) => string | undefined;
}

/** The text of each field, by name. */
export type Values = Readonly<Record<string, string>>;

/** Reads the fields from a query string. A field that it lacks has its initial value. */
export function readValues(fields: readonly Field[], query: string): Values {
  const given = new URLSearchParams(query);
  return Object.fromEntries(fields.map(({ name, initial = "" }) => [name, given.get(name) ?? initial]));
}

/** Returns the values that a URL has to contain for `readValues` to restore them all. */
export function changedValues(fields: readonly Field[], values: Values): Values {
  return Object.fromEntries(
    fields.flatMap(({ name, initial = "" }) => (values[name] === initial ? [] : [[name, values[name]!]])),
  );
}

/** Returns what is required of an invalid value, or undefined if it is valid. */
export function validateField(
  { isRequired, range, choices, validate }: Field,
  text: string,
): string | undefined {
  if (validate !== undefined) return validate(text.trim());
  if (choices !== undefined)
    return choices.some(([value]) => value === text)
      ? undefined
      : `"${text}" is not available. Choose an option.`;
  const value = text.trim();
  if (value === "" && isRequired !== true) return undefined;
  if (range === undefined) return value === "" ? "Enter a value." : undefined;
  const [min, max] = range;
  return /^\d+$/.test(value) && Number(value) >= min && Number(value) <= max
    ? undefined
    : `Enter a whole number from ${min} to ${groupDigits(max)}.`;
}

/** Replaces the flags and scenario paths in a message with the labels of their fields. */
export function withLabels(message: string, fields: readonly Field[]): string {
  return fields
    .reduce(
      (text, { alias, label }) => (alias === undefined ? text : text.replaceAll(alias, `“${label}”`)),
      message,
    )
    .replaceAll("`", "");
}

/** Formats errors without their line and column, since the form shows no file. */
export function formatFormErrors(errors: readonly InputError[]): string {
  return errors
    .map((error) => formatInputError({ ...error, file: error.file.replace(/^--set /, ""), line: 0 }))
    .join("\n");
}
