import { nearestName, type InputError } from "../../base/index.ts";
import { keysAt, knownPaths, schemasAt } from "../schema/json-schema.ts";
import { findMeant } from "../parse/schema-diagnostics.ts";
import { formatPath, hasPath, parsePath, valueAtPath, type Path } from "../parse/source-location.ts";
import type { DocumentData } from "../parse/yaml-text.ts";

/** `path=value` as given: a parameter's name or a document path, and YAML for the value. */
export type SettingText = readonly [path: string, value: string];

/** A setting whose place in the document is known. */
export interface Setting {
  readonly path: Path;
  readonly value: string;
}

/** What is wrong with a name that stands in the document itself, in place of `--set`. */
export function findSetting(yaml: DocumentData, name: string): Path | Refusal {
  return findPath(yaml, name) ?? unknownPath(yaml, name);
}

export type Refusal = Pick<InputError, "problem" | "found" | "accepted" | "nearest">;

function findPath(yaml: DocumentData, name: string): Path | undefined {
  const params = paramPaths(yaml.data);
  const path = parsePath(params.get(name) ?? name);
  if (path === undefined) return undefined;
  return isKnownPath(yaml, path) ? path : undefined;
}

/** True for what the document has and for what the format would let it have there. */
export function isKnownPath(yaml: Pick<DocumentData, "data">, path: Path): boolean {
  if (path.length === 0) return false;
  if (hasPath(yaml.data, path)) return true;
  if (isPartOfUnknownSystem(yaml, path)) return false;
  const withinLists = path.every(
    (part, index) => typeof part === "string" || hasPath(yaml.data, path.slice(0, index + 1)),
  );
  return withinLists && schemasAt(path, yaml.data).length > 0;
}

/** A system or group of clients that is not there can be set as a whole only: a part of one is a misspelt name. */
function isPartOfUnknownSystem(yaml: Pick<DocumentData, "data">, path: Path): boolean {
  const [section] = path;
  return (
    (section === "services" || section === "clients") &&
    path.length > 2 &&
    !hasPath(yaml.data, path.slice(0, 2))
  );
}

/** Parameters by name, also of a document with errors. */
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

function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

function unknownPath(yaml: DocumentData, name: string): Refusal {
  const params = [...paramPaths(yaml.data).keys()];
  const nearest = nearestName(name, params) ?? nearestPath(name, yaml.data);
  return {
    problem: `the scenario has no parameter and no path "${name}"`,
    found: name,
    accepted: [...params, "a path such as network.loss, cluster.options.… or faults[0].at"],
    ...(nearest === undefined ? {} : { nearest }),
  };
}

/**
 * Suggests the path that was probably meant, correcting one key at a time. Comparing whole paths would be misleading, because a long
 * common prefix makes unrelated keys look similar. Returns undefined if some key has no plausible correction.
 */
export function nearestPath(text: string, data: unknown): string | undefined {
  const path: Path[number][] = [];
  for (const part of parsePath(text) ?? []) {
    const next =
      typeof part === "number" ? nearestIndex(part, valueAtPath(data, path)) : nearestKeys(part, path, data);
    if (next === undefined) return undefined;
    path.push(...next);
  }
  return formatPath(path) !== text && isKnownPath({ data }, path) ? formatPath(path) : undefined;
}

function nearestIndex(index: number, list: unknown): Path | undefined {
  return Array.isArray(list) && list.length > 0 ? [Math.min(index, list.length - 1)] : undefined;
}

/** Finds the key of the map at `path` that `key` stands for: itself, a synonym, a near match, or the same key one level down. */
function nearestKeys(key: string, path: Path, data: unknown): Path | undefined {
  const map = valueAtPath(data, path);
  const known = [...Object.keys(isRecord(map) ? map : {}), ...keysAt(path, data)];
  if (known.includes(key)) return [key];
  const isKnown = (name: string): boolean =>
    known.includes(name.split(".")[0]!) && isKnownPath({ data }, [...path, ...name.split(".")]);
  const meant = findMeant(key, isKnown) ?? nearestName(key, known);
  if (meant !== undefined) return meant.split(".");
  const parent = known.find((name) => keysAt([...path, name], data).includes(key));
  return parent === undefined ? undefined : [parent, key];
}

/** Paths to suggest: keys that the format knows, and those of the faults that are there. */
export function settablePaths(data: unknown): readonly string[] {
  return [...knownPaths(data), ...systemPaths(data), ...entryPaths(data)];
}

/** Paths into the systems and the groups of clients that are there. */
function systemPaths(data: unknown): string[] {
  if (!isRecord(data)) return [];
  const below = (path: readonly string[]): string[][] => keysAt(path, data).map((key) => [...path, key]);
  return ["services", "clients"]
    .flatMap((section) => {
      const entries = data[section];
      return isRecord(entries) ? Object.keys(entries).map((name) => [section, name]) : [];
    })
    .flatMap((path) => below(path).flatMap((key) => [key, ...below(key)]))
    .map((path) => path.join("."));
}

/** Paths into the lists that people set most. */
function entryPaths(data: unknown): string[] {
  const faults = isRecord(data) ? data["faults"] : undefined;
  if (!Array.isArray(faults)) return [];
  return faults.flatMap((fault: unknown, index) =>
    isRecord(fault) ? Object.keys(fault).map((key) => `faults[${index}].${key}`) : [],
  );
}
