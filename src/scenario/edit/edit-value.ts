import { isAlias, isMap, isSeq } from "yaml";
import { hashValue } from "../../base/index.ts";
import { formatFlowYaml } from "./flow-text.ts";
import { parseSettingValue } from "../settings/setting-value.ts";
import { withValueAt, type Path } from "../parse/source-location.ts";
import type { Setting } from "../settings/settings.ts";
import { changeMap, endOf, nodeOf, splice, startOf, type Entry, type Splice } from "./yaml-edit.ts";
import { readYaml, type YamlText } from "../parse/yaml-text.ts";

/**
 * Applies settings to a scenario's text by replacing only the values at their paths, which preserves comments and
 * formatting. Returns undefined if splicing is not enough, as with YAML aliases. The caller must then reserialize the
 * scenario.
 */
export function withValues(text: string, settings: readonly Setting[]): YamlText | undefined {
  let yaml = parseCached(text);
  for (const { path, value } of settings) {
    if (yaml === undefined) return undefined;
    const wanted = withValueAt(yaml.data, path, parseSettingValue(value));
    const splices = splicesFor(yaml, path, wanted);
    const after: YamlText | undefined =
      splices === undefined ? undefined : parseCached(splice(yaml.text, splices));
    yaml = after !== undefined && hashValue(after.data) === hashValue(wanted) ? after : undefined;
  }
  return yaml;
}

/**
 * An LRU cache of parsed texts. A sweep edits the same scenario repeatedly, and its runs often start by applying the
 * same settings.
 */
const parseCache = new Map<string, YamlText | undefined>();
const MAX_CACHE_SIZE = 16;

function parseCached(text: string): YamlText | undefined {
  const yaml = parseCache.has(text) ? parseCache.get(text) : parseUncached(text);
  parseCache.delete(text);
  parseCache.set(text, yaml);
  if (parseCache.size > MAX_CACHE_SIZE) parseCache.delete(parseCache.keys().next().value!);
  return yaml;
}

function parseUncached(text: string): YamlText | undefined {
  const yaml = readYaml(text, "");
  return yaml.ok ? yaml.value : undefined;
}

/** Returns the splices that update the innermost existing map or list on `path`. */
function splicesFor(yaml: YamlText, path: Path, wanted: unknown): Splice[] | undefined {
  let node: unknown = yaml.document.contents;
  let before: unknown = yaml.data;
  let after = wanted;
  for (const part of path) {
    const child = isMap(node) || isSeq(node) ? node.get(part, true) : undefined;
    if (isAlias(child)) return undefined;
    const isLast = !isMap(child) && !isSeq(child);
    if (isMap(node) && (isLast || part === path.at(-1)))
      return changeMap(yaml, node, before as Entry, after as Entry);
    if (isSeq(node) && child !== undefined && (isLast || part === path.at(-1))) {
      const item = nodeOf(child);
      const text = formatFlowYaml((after as readonly unknown[])[Number(part)]);
      return [{ from: startOf(item), to: endOf(yaml.text, item), text }];
    }
    if (isLast) return undefined;
    node = child;
    before = (before as Record<string | number, unknown>)[part];
    after = (after as Record<string | number, unknown>)[part];
  }
  return undefined;
}
