import type * as z from "zod";
import { nearestName, type InputError } from "../../base/index.ts";
import type { Path } from "./source-location.ts";

/** An error at a path in a scenario. {@link toInputErrors} resolves its source location. */
export interface Diagnostic {
  readonly path: Path;
  /** Whether to point at the key rather than its value. */
  readonly atKey?: boolean;
  /** The character offset of the error within the string at `path`. */
  readonly offset?: number;
  readonly problem: string;
  readonly found?: string;
  readonly accepted?: readonly string[];
  /** Known names. The one closest to `found` is suggested. */
  readonly names?: readonly string[];
  /** The name to suggest, if it is known for certain. */
  readonly nearest?: string | undefined;
  /** The key that is missing from the map at `path`. */
  readonly missing?: string;
  /**
   * Returns a hint to append to the message, such as where a misplaced key belongs. Used only if there is no similar
   * name to suggest. It is a function because it is expensive and many diagnostics are never reported.
   */
  readonly getHint?: () => string | undefined;
  /** Returns the detailed diagnostics that replace this one in a report. See `schemaViolation`. */
  readonly explain?: (explainer: SchemaExplainer) => readonly Diagnostic[];
}

/** Describes how data violates the scenario's schema. */
export interface SchemaExplainer {
  readonly toProblems: (issues: readonly z.core.$ZodIssue[], prefix: Path, data: unknown) => Diagnostic[];
  readonly unknownKey: (path: Path, data: unknown) => Diagnostic;
}

/**
 * Returns a diagnostic that is described only if it is reported. The web app can then open a valid scenario without
 * loading the code that describes invalid ones.
 */
export function schemaViolation(path: Path, explain: NonNullable<Diagnostic["explain"]>): Diagnostic {
  return { path, problem: "the value does not match the schema", explain };
}

export function missing(path: Path): Diagnostic {
  const key = String(path.at(-1));
  return { path: path.slice(0, -1), atKey: true, problem: `"${key}" is missing`, missing: key };
}

/** An error in a string, with its character offset. */
export interface TextDiagnostic {
  readonly problem: string;
  readonly offset: number;
  readonly found?: string;
  readonly accepted?: readonly string[];
  /** The name to suggest in place of `found`, if it is known for certain. */
  readonly nearest?: string | undefined;
}

/** Converts an error in the string at `path` to a scenario diagnostic. */
export function diagnosticInText(path: Path, problem: TextDiagnostic): Diagnostic {
  const { found, accepted } = problem;
  return found === undefined || accepted === undefined
    ? { path, ...problem }
    : { path, ...problem, names: accepted };
}

/** Converts an error in the value of a command-line flag, such as `--gauge`, to an input error. */
export function errorInFlag(flag: string, { offset, nearest, ...details }: TextDiagnostic): InputError {
  const { found, accepted = [] } = details;
  const suggestion = nearest ?? (found === undefined ? undefined : nearestName(found, accepted));
  return {
    file: flag,
    line: 1,
    column: offset + 1,
    ...details,
    ...(suggestion !== undefined && { nearest: suggestion }),
  };
}

/** Returns a diagnostic for an unknown name. */
export function unknownAt(path: Path, noun: string, found: string, accepted: Iterable<string>): Diagnostic {
  const names = [...accepted];
  return { path, problem: `unknown ${noun} "${found}"`, found, accepted: names, names };
}

/** Returns a diagnostic for each unknown key of the map at `path`. */
export function unknownKeys(
  found: readonly string[],
  path: Path,
  noun: string,
  accepted: readonly string[],
): Diagnostic[] {
  return found
    .filter((name) => !accepted.includes(name))
    .map((name) => ({ ...unknownAt([...path, name], noun, name, accepted), atKey: true }));
}

/** Returns a diagnostic for each unknown item of the list at `path`. */
export function unknownItems(
  found: readonly string[],
  path: Path,
  noun: string,
  accepted: readonly string[],
): Diagnostic[] {
  return found.flatMap((name, index) =>
    accepted.includes(name) ? [] : [unknownAt([...path, index], noun, name, accepted)],
  );
}

/** Returns a diagnostic if `found`, the value at `path`, is not one of the `accepted` names. */
export function unknownValue(
  found: string,
  path: Path,
  noun: string,
  accepted: readonly string[],
): Diagnostic[] {
  return accepted.includes(found) ? [] : [unknownAt(path, noun, found, accepted)];
}
