import type { InputError } from "../../base/index.ts";
import { parsePath, type Path } from "../parse/source-location.ts";
import { parseSettingValue } from "./setting-value.ts";
import { paramPaths, type SettingText } from "./settings.ts";
import { readYaml } from "../parse/yaml-text.ts";
import { findParam } from "../migrate/v1-params.ts";
import { migrateSetting } from "../migrate/migrate.ts";
import { dataOf } from "../edit/edit-data.ts";

/**
 * The scenario values that a CLI command sets itself for each run, such as the values of a sweep. They are applied
 * after the user's `--set` values, and so overwrite them.
 */
export interface LaterSettings {
  /** Parameter names or paths of `--vary`, in order. */
  readonly varied?: readonly string[];
  /** Paths that the command sets itself, each with the reason, as a clause: `{ seed: "--seed sets the seed" }`. */
  readonly reserved?: Readonly<Record<string, string>>;
}

/** A scenario's text and the user's `--set` values. */
interface Source {
  readonly text: string;
  readonly file: string;
  readonly set: readonly SettingText[];
}

/** A named parameter and the path that it stands for. */
interface NamedPath {
  readonly name: string;
  readonly path: string;
}

/**
 * Finds `--set` and `--vary` options that would have no effect, because a later option or the command itself sets the
 * same path.
 *
 * - The paths of two `--vary` options must not overlap at all.
 * - A `--set` option conflicts only if its whole value is overwritten. If the value is a map or list, a later option
 *   may overwrite some of its entries.
 *
 * @returns One error per conflicting option. Unknown paths and invalid YAML are left to `parseScenario`.
 */
export function findSettingConflicts(
  { text, file, set }: Source,
  { varied = [], reserved = {} }: LaterSettings = {},
): InputError[] {
  if (set.length + varied.length === 0) return [];
  const yaml = readYaml(text, file);
  if (!yaml.ok) return [];
  const { data } = yaml.value;
  const params = paramsOf(data);
  const all = [
    ...set.map(([name, value]) => ({ flag: "--set", name, value })),
    ...varied.map((name) => ({ flag: "--vary", name, value: undefined })),
  ].map((setting) => ({ ...setting, path: resolve(setting.name, params, data, setting.value) }));
  return all.flatMap(({ flag, name, value, path }, index): InputError[] => {
    const location = { file: `${flag} ${name}`, line: 0, column: 0 };
    const isOverriddenBy = (other: Path): boolean =>
      value === undefined ? overlaps(path, other) : replaces(other, path, value);
    const reason = Object.entries(reserved).find(([other]) => isOverriddenBy(resolve(other, [])))?.[1];
    if (reason !== undefined) return [{ ...location, problem: `this would have no effect: ${reason}` }];
    const later = all.slice(index + 1).find((other) => isOverriddenBy(other.path));
    if (later === undefined) return [];
    const problem =
      value === undefined
        ? `the same setting is varied twice: this option overlaps with --vary ${later.name}`
        : `the same setting is given twice: ${later.flag} ${later.name} overrides it`;
    return [{ ...location, problem, accepted: ["only one of the two"] }];
  });
}

/**
 * Returns a warning for each part of a `--set` value that the subcommand being run will overwrite (see
 * `LaterSettings.reserved`).
 *
 * For example, the user passes `--set workload={…}` with a `rate`, but the subcommand chooses the rate itself. This is
 * only a warning, because the workload may need a `rate` to pass validation.
 */
export function findIgnoredParts({ text, set }: Source, { reserved = {} }: LaterSettings): string[] {
  const data = set.length === 0 ? undefined : dataOf(text);
  return set.flatMap(([name, value]) => {
    const path = resolve(name, paramsOf(data), data, value);
    return Object.entries(reserved)
      .filter(([other]) => contains(path, value, resolve(other, [])))
      .map(([other, reason]) => `${other} in --set ${name} has no effect: ${reason}.`);
  });
}

/**
 * Removes each setting that is overwritten by a later setting or by a path in `laterNames`, so that a printed command
 * has no conflicts.
 */
export function withoutOverridden(
  set: readonly SettingText[],
  params: readonly NamedPath[],
  laterNames: readonly string[] = [],
): SettingText[] {
  const paths = [...set.map(([name]) => name), ...laterNames].map((name) => resolve(name, params));
  return set.filter(
    ([, value], index) => !paths.slice(index + 1).some((later) => replaces(later, paths[index]!, value)),
  );
}

function paramsOf(data: unknown): NamedPath[] {
  return Array.from(paramPaths(data), ([name, path]) => ({ name, path }));
}

/** Returns the version 2 path that a parameter name or a path of either version refers to in the scenario `data`. */
function resolve(name: string, params: readonly NamedPath[], data?: unknown, value = ""): Path {
  const [path] = migrateSetting([findParam(params, name)?.path ?? name, value], data);
  return parsePath(path) ?? [name];
}

/** Returns whether one path is a prefix of the other. */
function overlaps(a: Path, b: Path): boolean {
  return a.every((part, index) => index >= b.length || String(part) === String(b[index]));
}

/**
 * Returns whether a second override replaces everything that a first override wrote.
 *
 * @param later - The path of the second override.
 * @param earlier - The path of the first override.
 * @param text - The value of the first override, as YAML.
 */
function replaces(later: Path, earlier: Path, text: string): boolean {
  if (!overlaps(later, earlier)) return false;
  let value = parseSettingValue(text);
  for (const part of later.slice(earlier.length)) {
    if (typeof value !== "object" || value === null) return true;
    const keys = Object.keys(value);
    if (keys.length !== 1 || keys[0] !== String(part)) return false;
    value = Object.values(value)[0];
  }
  return true;
}

/**
 * Returns whether the override `path=text` writes a value at the path `inner`. Both paths start at the root of the
 * scenario. For example, `workload={ rate: 10/s }` writes `workload.rate`.
 */
function contains(path: Path, text: string, inner: Path): boolean {
  if (!overlaps(path, inner)) return false;
  let value = parseSettingValue(text);
  for (const part of inner.slice(path.length)) {
    if (typeof value !== "object" || value === null || !Object.hasOwn(value, part)) return false;
    value = (value as Record<string, typeof value>)[part];
  }
  return true;
}
