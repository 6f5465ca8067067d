import { nearestName, isRecord, type InputError } from "../../base/index.ts";
import { keysAt, knownPaths, schemasAt } from "../schema/json-schema.ts";
import { hasPath, parsePath, type Path } from "../parse/source-location.ts";
import type { ScenarioData } from "../parse/yaml-text.ts";
import { findParam } from "../migrate/v1-params.ts";

/** A `path=value` argument: a parameter name or scenario path, and the value as YAML. */
export type SettingText = readonly [path: string, value: string];

/** A setting with a resolved path. */
export interface Setting {
  readonly path: Path;
  readonly value: string;
}

/** Resolves a parameter name or path, or returns the reason that it is invalid. */
export function findSetting(yaml: ScenarioData, name: string): Path | SettingError {
  return findPath(yaml, name) ?? unknownPath(yaml, name);
}

export type SettingError = Pick<InputError, "problem" | "found" | "accepted" | "nearest">;

function findPath(yaml: ScenarioData, name: string): Path | undefined {
  const path = parsePath(findParamPath(yaml.data, name) ?? name);
  if (path === undefined) return undefined;
  return isKnownPath(yaml, path) ? path : undefined;
}

/** Returns whether the path exists in the scenario or is allowed by the format. */
export function isKnownPath(yaml: Pick<ScenarioData, "data">, path: Path): boolean {
  if (path.length === 0) return false;
  if (hasPath(yaml.data, path)) return true;
  if (isPartOfUnknownSystem(yaml, path)) return false;
  const withinLists = path.every(
    (part, index) => typeof part === "string" || hasPath(yaml.data, path.slice(0, index + 1)),
  );
  return withinLists && schemasAt(path, yaml.data).length > 0;
}

/**
 * Returns whether a `--set` path points inside a system or client group that the scenario does not define, such as
 * `services.db.replicas` when there is no `db`. The name is then taken to be a typo. A new system can be added only as
 * a whole, with `services.db={…}`.
 */
function isPartOfUnknownSystem(yaml: Pick<ScenarioData, "data">, path: Path): boolean {
  const [section] = path;
  return (
    (section === "services" || section === "clients") &&
    path.length > 2 &&
    !hasPath(yaml.data, path.slice(0, 2))
  );
}

/** Returns the path of each parameter by name. Tolerates an invalid scenario. */
export function paramPaths(data: unknown): Map<string, string> {
  const found = new Map<string, string>();
  const params = isRecord(data) ? data["params"] : undefined;
  if (!isRecord(params)) return found;
  for (const name of Object.keys(params)) {
    const param = params[name];
    if (isRecord(param) && typeof param["path"] === "string") found.set(name, param["path"]);
  }
  return found;
}

/** Returns the path of the parameter `name`, or undefined if the scenario has no such parameter. */
export function findParamPath(data: unknown, name: string): string | undefined {
  const params = Array.from(paramPaths(data), ([key, path]) => ({ name: key, path }));
  return findParam(params, name)?.path;
}

function unknownPath(yaml: ScenarioData, name: string): SettingError {
  const params = [...paramPaths(yaml.data).keys()];
  const nearest = nearestName(name, params) ?? yaml.suggestions?.nearestPath(name, yaml.data);
  return {
    problem: `unknown parameter or scenario path "${name}"`,
    found: name,
    accepted: [...params, "a path such as network.loss, cluster.options.… or faults[0].at"],
    ...(nearest === undefined ? {} : { nearest }),
  };
}

/** Returns paths to suggest: the keys of the format, and those of the scenario's systems, client groups and faults. */
export function settablePaths(data: unknown): readonly string[] {
  return [...knownPaths(data), ...systemPaths(data), ...faultPaths(data)];
}

/**
 * Returns the paths that `--set` accepts inside each of the scenario's systems and client groups, up to two keys deep,
 * such as `services.api.concurrency`.
 */
function systemPaths(data: unknown): string[] {
  if (!isRecord(data)) return [];
  const childPaths = (path: readonly string[]): string[][] => keysAt(path, data).map((key) => [...path, key]);
  return ["services", "clients"]
    .flatMap((section) => {
      const entries = data[section];
      return isRecord(entries) ? Object.keys(entries).map((name) => [section, name]) : [];
    })
    .flatMap((path) => childPaths(path).flatMap((key) => [key, ...childPaths(key)]))
    .map((path) => path.join("."));
}

/**
 * Returns the path of each key in the scenario's faults, such as `faults[0].at`, to suggest for `--set`. `faults` is
 * the only list whose items are suggested, because users override the others less often.
 */
function faultPaths(data: unknown): string[] {
  const faults = isRecord(data) ? data["faults"] : undefined;
  if (!Array.isArray(faults)) return [];
  return faults.flatMap((fault: unknown, index) =>
    isRecord(fault) ? Object.keys(fault).map((key) => `faults[${index}].${key}`) : [],
  );
}
