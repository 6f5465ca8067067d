import { isMap, isSeq, type YAMLMap, type YAMLSeq } from "yaml";
import { err, hashValue, ok, isRecord, type InputError, type Result } from "../../base/index.ts";
import { formatFlowYaml } from "./flow-text.ts";
import {
  addItem,
  changeMap,
  endOf,
  parsesTo,
  nodeOf,
  removeItem,
  splice,
  startOf,
  type Entry,
  type Splice,
} from "./yaml-edit.ts";
import { readYaml, type YamlText } from "../parse/yaml-text.ts";

/** Parses a scenario's text into plain data. Returns an empty object if the text is invalid or is not a map. */
export function dataOf(text: string): Entry {
  const yaml = readYaml(text, "");
  return yaml.ok && isRecord(yaml.value.data) ? yaml.value.data : {};
}

/**
 * Applies `change` to a scenario's data and returns the updated text. Rewrites only the lines whose values change, and
 * preserves all other comments and formatting. The new text is validated only when it is loaded.
 */
export function editData(
  text: string,
  file: string,
  change: (data: Entry) => Entry,
): Result<string, readonly InputError[]> {
  const yaml = readYaml(text, file);
  if (!yaml.ok) return yaml;
  const { data, document } = yaml.value;
  if (!isRecord(data) || !isMap(document.contents)) return editError(file, "a scenario must be a map");
  const wanted = change(data);
  const edited = splice(text, mapSplices(yaml.value, document.contents, data, wanted));
  return parsesTo(edited, wanted)
    ? ok(edited)
    : editError(file, "this YAML layout cannot be edited automatically; edit the scenario text");
}

function editError(file: string, problem: string): Result<string, readonly InputError[]> {
  return err([{ file, line: 0, column: 0, problem }]);
}

/**
 * Returns the text edits (splices) that change a YAML map from `before` to `after`. Recurses to the innermost maps that
 * differ.
 */
function mapSplices(yaml: YamlText, map: YAMLMap, before: Entry, after: Entry): readonly Splice[] {
  const inner = map.items.flatMap(({ key, value }): readonly (readonly [string, readonly Splice[]])[] => {
    const name = String(nodeOf(key).toJSON());
    const splices = nestedSplices(yaml, value, before[name], after[name]);
    return splices === undefined ? [] : [[name, splices]];
  });
  const unchanged = Object.fromEntries(inner.map(([name]) => [name, before[name]]));
  return [
    ...changeMap(yaml, map, before, { ...after, ...unchanged }),
    ...inner.flatMap(([, splices]) => splices),
  ];
}

/**
 * Returns the text edits (splices) that change a nested YAML map or list from `before` to `after`. Returns undefined if
 * the whole value must be replaced instead.
 */
function nestedSplices(
  yaml: YamlText,
  node: unknown,
  before: unknown,
  after: unknown,
): readonly Splice[] | undefined {
  if (
    isMap(node) &&
    isRecord(before) &&
    isRecord(after) &&
    node.items.length > 0 &&
    Object.keys(after).length > 0
  )
    return mapSplices(yaml, node, before, after);
  return isSeq(node) && Array.isArray(before) && Array.isArray(after) && after.length > 0
    ? listSplices(yaml, node, before, after)
    : undefined;
}

/**
 * Returns the splices that update a list. Supports changing items in a list of the same length, appending one item, and
 * removing items. Returns undefined for any other change.
 */
function listSplices(
  yaml: YamlText,
  list: YAMLSeq,
  before: readonly unknown[],
  after: readonly unknown[],
): readonly Splice[] | undefined {
  if (after.length === before.length)
    return list.items.flatMap((item, index) => {
      const node = nodeOf(item);
      const whole = { from: startOf(node), to: endOf(yaml.text, node), text: formatFlowYaml(after[index]) };
      if (isSame(before[index], after[index])) return [];
      return nestedSplices(yaml, item, before[index], after[index]) ?? [whole];
    });
  if (after.length === before.length + 1 && before.every((item, index) => isSame(item, after[index])))
    return [addItem(yaml, list, after.at(-1))];
  const removed = before.flatMap((item, index) =>
    after.some((other) => isSame(item, other)) ? [] : [index],
  );
  return before.length - removed.length === after.length
    ? removed.map((index) => removeItem(yaml, list, index))
    : undefined;
}

function isSame(one: unknown, other: unknown): boolean {
  return hashValue(one) === hashValue(other);
}
