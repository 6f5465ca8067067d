/** Suggests what a user meant by an unknown name. Only reported errors need this, so the web app loads it on demand. */
import { isRecord, nearestName } from "../../base/index.ts";
import { knownMetric, metricNames } from "../metrics/metric-names.ts";
import { migrateMetricName } from "../migrate/v1-names.ts";
import { findTermAlias } from "../schema/aliases.ts";
import { keysAt } from "../schema/json-schema.ts";
import { isKnownPath } from "../settings/settings.ts";
import { formatPath, parsePath, valueAtPath, type Path } from "./source-location.ts";
import type { Suggestions } from "./yaml-text.ts";

export const suggestions: Suggestions = { nearestMetric, nearestPath };

/** Returns the metric that an unknown name most likely refers to. */
export function nearestMetric(name: string): string | undefined {
  const renamed = migrateMetricName(name);
  if (renamed !== name) return renamed;
  return findTermAlias(name, (known) => knownMetric(known) !== undefined) ?? nearestName(name, metricNames());
}

/**
 * Suggests the path that was probably meant, correcting one key at a time. Comparing whole paths would be misleading, because a long
 * common prefix makes unrelated keys look similar. Returns undefined if some key has no plausible correction.
 */
function nearestPath(text: string, data: unknown): string | undefined {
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

/**
 * Finds the key that `key` probably means in the map at `path`. Tries, in order: `key` itself, a synonym, a similar
 * spelling, and the same key one level down.
 */
function nearestKeys(key: string, path: Path, data: unknown): Path | undefined {
  const map = valueAtPath(data, path);
  const known = [...Object.keys(isRecord(map) ? map : {}), ...keysAt(path, data)];
  if (known.includes(key)) return [key];
  const isKnown = (name: string): boolean =>
    known.includes(name.split(".")[0]!) && isKnownPath({ data }, [...path, ...name.split(".")]);
  const suggestion = findTermAlias(key, isKnown) ?? nearestName(key, known);
  if (suggestion !== undefined) return suggestion.split(".");
  const parent = known.find((name) => keysAt([...path, name], data).includes(key));
  return parent === undefined ? undefined : [parent, key];
}
