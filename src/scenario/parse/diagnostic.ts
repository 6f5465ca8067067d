import { nearestName, type InputError } from "../../base/index.ts";
import { formatPath, placeOfPath, type Path } from "./source-location.ts";
import type { Setting } from "../settings/settings.ts";
import type { YamlText } from "./yaml-text.ts";

/** Something wrong at a path of a document; {@link toInputErrors} finds its place in the text. */
export interface Problem {
  readonly path: Path;
  /** Point at the key rather than at its value. */
  readonly atKey?: boolean;
  /** Characters from the beginning of the text at the path to the place to point at. */
  readonly offset?: number;
  readonly problem: string;
  readonly found?: string;
  readonly accepted?: readonly string[];
  /** Known names, of which the nearest to the one that was found is suggested. */
  readonly names?: readonly string[];
  /** The one that is meant, where that is certain. */
  readonly nearest?: string | undefined;
  /** The key that the map at the path lacks. */
  readonly missing?: string;
  /** The place where the name belongs, when none of `names` is near. Asked for reported problems only: it takes time. */
  readonly elsewhere?: () => string | undefined;
}

/** Something wrong with a text, and where: characters from its beginning. */
export interface TextProblem {
  readonly problem: string;
  readonly offset: number;
  readonly found?: string;
  readonly accepted?: readonly string[];
  /** See `Problem.nearest`. */
  readonly nearest?: string | undefined;
}

/** The same as a problem of the document that has the text at `path`. */
export function problemInText(path: Path, problem: TextProblem): Problem {
  const { found, accepted } = problem;
  return found === undefined || accepted === undefined
    ? { path, ...problem }
    : { path, ...problem, names: accepted };
}

/** An unknown name. */
export function unknownAt(path: Path, what: string, found: string, accepted: Iterable<string>): Problem {
  const names = [...accepted];
  return { path, problem: `unknown ${what} "${found}"`, found, accepted: names, names };
}

/** Unknown keys of the map at `path`. */
export function unknownKeys(
  found: readonly string[],
  path: Path,
  what: string,
  accepted: readonly string[],
): Problem[] {
  return found
    .filter((name) => !accepted.includes(name))
    .map((name) => ({ ...unknownAt([...path, name], what, name, accepted), atKey: true }));
}

/** Unknown items of the list at `path`. */
export function unknownItems(
  found: readonly string[],
  path: Path,
  what: string,
  accepted: readonly string[],
): Problem[] {
  return found.flatMap((name, index) =>
    accepted.includes(name) ? [] : [unknownAt([...path, index], what, name, accepted)],
  );
}

/** The value at `path`, if it is unknown. */
export function unknownValue(
  found: string,
  path: Path,
  what: string,
  accepted: readonly string[],
): Problem[] {
  return accepted.includes(found) ? [] : [unknownAt(path, what, found, accepted)];
}

/** Accepted names beyond this are not listed; the nearest one is still suggested. */
const MOST_ACCEPTED = 40;

/** Problems that are located in the text, which takes time; further ones are left out. */
const MOST_PROBLEMS = 1000;

/**
 * Problems as input errors in the order of the text; those that a setting brought in point at the setting. A key that is there
 * misspelt is not missing as well.
 */
export function toInputErrors(
  problems: readonly Problem[],
  yaml: YamlText,
  settings: readonly Setting[],
): InputError[] {
  const located = problems.slice(0, MOST_PROBLEMS);
  const errors = located.map((problem) => toInputError(problem, yaml, settings));
  const misspelt = new Set(
    located.flatMap(({ path, atKey }, index) => {
      const { nearest } = errors[index]!;
      return atKey === true && nearest !== undefined ? [formatPath([...path.slice(0, -1), nearest])] : [];
    }),
  );
  return errors
    .filter((_, index) => {
      const { path, missing } = located[index]!;
      return missing === undefined || !misspelt.has(formatPath([...path, missing]));
    })
    .sort((a, b) => a.line - b.line || a.column - b.column);
}

function toInputError(
  { path, atKey, offset, problem, found, accepted = [], names = [], nearest: meant, elsewhere }: Problem,
  yaml: YamlText,
  settings: readonly Setting[],
): InputError {
  const setting = settings.findLast((one) => one.path.every((part, index) => part === path[index]));
  const place =
    setting === undefined
      ? placeOfPath(yaml, path, { part: atKey === true ? "key" : "value", offset: offset ?? 0 })
      : undefined;
  const nearest = meant ?? (found === undefined ? undefined : nearestName(found, names));
  const hint = nearest === undefined ? elsewhere?.() : undefined;
  return {
    file: setting === undefined ? yaml.file : `--set ${formatPath(setting.path)}=${setting.value}`,
    ...(place ?? { line: 0, column: 0 }),
    problem: hint === undefined ? problem : `${problem}: ${hint}`,
    ...(found === undefined ? {} : { found }),
    ...(accepted.length === 0 ? {} : { accepted: shorten(accepted) }),
    ...(nearest === undefined || nearest === found ? {} : { nearest }),
  };
}

function shorten(accepted: readonly string[]): readonly string[] {
  if (accepted.length <= MOST_ACCEPTED) return accepted;
  return [...accepted.slice(0, MOST_ACCEPTED), `… ${accepted.length - MOST_ACCEPTED} more`];
}

/** Maximum number of errors reported for one scenario. */
export const MOST_ERRORS = 20;
