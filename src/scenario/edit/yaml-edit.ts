import {
  isCollection,
  isMap,
  isPair,
  stringify,
  type Node,
  type Pair,
  type YAMLMap,
  type YAMLSeq,
} from "yaml";
import { hashValue, withoutKeys } from "../../base/index.ts";
import { formatFlowYaml } from "./flow-text.ts";
import { readYaml, type YamlText } from "../parse/yaml-text.ts";
import type { Scenario } from "../scenario.ts";

/**
 * A replacement of a range of YAML text. Splices use the parser's source ranges, so they preserve all other comments
 * and formatting. They do not account for anchors, block scalars and similar features, so verify the result with
 * {@link parsesTo}.
 */
export interface Splice {
  readonly from: number;
  readonly to: number;
  readonly text: string;
}

/** The content of a YAML map as a plain JavaScript object, rather than as a node of the parser's syntax tree. */
export type Entry = Readonly<Record<string, unknown>>;

/**
 * Applies splices, which must not overlap. An insertion at the start of a removed range is preserved. Inserted text
 * uses the line endings of `text`.
 */
export function splice(text: string, splices: readonly Splice[]): string {
  const fromTheEnd = [...splices].sort((a, b) => b.from - a.from || b.to - a.to);
  return fromTheEnd.reduce(
    (all, { from, to, text: piece }) => all.slice(0, from) + withLineEndsOf(text, piece) + all.slice(to),
    text,
  );
}

/** Converts the LF line endings in `written` to CRLF if `text` uses CRLF. */
export function withLineEndsOf(text: string, written: string): string {
  return text.includes("\r\n") ? written.replaceAll(/\r?\n/g, "\r\n") : written;
}

/** Returns whether `text` is valid YAML that parses to `data`. */
export function parsesTo(text: string, data: unknown): boolean {
  const read = readYaml(text, "");
  return read.ok && hashValue(read.value.data) === hashValue(data);
}

/**
 * Returns the splices that change a map's data to `after`, leaving unchanged values untouched.
 *
 * If some keys are removed and others are added, they are paired in order and treated as renames. So changing
 * `crash: n1` to `pause: n1` preserves the entry's position and comments.
 */
export function changeMap(yaml: YamlText, map: YAMLMap, before: Entry, after: Entry): Splice[] {
  const oldKeys = Object.keys(before).filter((key) => !Object.hasOwn(after, key));
  const newKeys = Object.keys(after).filter((key) => !Object.hasOwn(before, key));
  const renamed = new Map(oldKeys.slice(0, newKeys.length).map((key, index) => [key, newKeys[index]!]));
  const removed = oldKeys.slice(newKeys.length);
  const pairs = map.items;
  return [
    ...pairs.flatMap((pair) => {
      const key = String(nodeOf(pair.key).toJSON());
      if (removed.includes(key)) return [];
      const name = renamed.get(key) ?? key;
      return changePair(yaml.text, pair, name, isSame(before[key], after[name]) ? undefined : [after[name]]);
    }),
    ...removePairs(yaml.text, map, removed),
    ...addPairs(
      yaml,
      map,
      newKeys.slice(oldKeys.length).map((key) => [key, after[key]]),
    ),
  ];
}

/**
 * Returns the splices that update a pair. `value` wraps the new value in a tuple, or is undefined to leave the value
 * unchanged.
 */
function changePair(text: string, pair: Pair, name: string, value: readonly [unknown] | undefined): Splice[] {
  const key = nodeOf(pair.key);
  const isJson = isQuoted(text, key);
  const rename =
    key.toJSON() === name
      ? []
      : [{ from: startOf(key), to: endOf(text, key), text: formatFlowYaml(name, isJson) }];
  if (value === undefined || pair.value === null) return rename;
  const old = nodeOf(pair.value);
  const isBelow = /^\s*:\s*\n\s*$/.test(text.slice(endOf(text, key), startOf(old)));
  const from = isBelow ? text.indexOf(":", endOf(text, key)) + 1 : startOf(old);
  return [
    ...rename,
    { from, to: endOf(text, old), text: (isBelow ? " " : "") + formatFlowYaml(value[0], isJson) },
  ];
}

/**
 * Returns the splices that append pairs to a map: inside the braces in flow style, or on separate lines in block style.
 */
export function addPairs(
  yaml: YamlText,
  map: YAMLMap,
  added: readonly (readonly [string, unknown])[],
): Splice[] {
  const { text } = yaml;
  const last = map.items.at(-1);
  if (added.length === 0 || last === undefined) return [];
  const isJson = isQuoted(text, nodeOf(last.key));
  const lines = added.map(
    ([key, value]) => `${formatFlowYaml(key, isJson)}: ${formatFlowYaml(value, isJson)}`,
  );
  if (map.flow === true) return [insert(endOfPair(text, last), lines.map((line) => `, ${line}`).join(""))];
  const indent = `\n${" ".repeat(columnOf(yaml, map) - 1)}`;
  return [insert(lineEnd(text, endOfPair(text, last)), lines.map((line) => indent + line).join(""))];
}

function removePairs(text: string, map: YAMLMap, removed: readonly string[]): Splice[] {
  const pairs = map.items;
  let isFirst = true;
  return pairs.flatMap((pair, index) => {
    const key = nodeOf(pair.key);
    if (!removed.includes(String(key.toJSON()))) {
      isFirst = false;
      return [];
    }
    const end = endOfPair(text, pair);
    if (isFirst) {
      const next = pairs[index + 1];
      return [remove(startOf(key), next === undefined ? end : startOf(nodeOf(next.key)))];
    }
    if (map.flow === true) return [remove(endOfPair(text, pairs[index - 1]!), end)];
    return [removeLines(text, startOf(key), end)];
  });
}

/** Returns the splice that removes an item and its trailing comment. The list must have other items. */
export function removeItem(yaml: YamlText, list: YAMLSeq, index: number): Splice {
  const { text } = yaml;
  const item = nodeOf(list.items[index]);
  if (list.flow !== true)
    return removeLines(text, dashLine(text, startOf(item), columnOf(yaml, list)), endOf(text, item));
  const next = list.items[index + 1];
  if (next !== undefined) return remove(startOf(item), startOf(nodeOf(next)));
  return remove(endOf(text, nodeOf(list.items[index - 1])), endOf(text, item));
}

/** Returns the splice that appends an item to a nonempty list, in the style of the existing items. */
export function addItem(yaml: YamlText, list: YAMLSeq, value: unknown): Splice {
  const { text } = yaml;
  const last = nodeOf(list.items.at(-1));
  const end = endOf(text, last);
  const item = formatFlowYaml(
    value,
    isMap(last) && last.items.length > 0 && isQuoted(text, nodeOf(last.items[0]!.key)),
  );
  if (list.flow === true) return insert(end, `, ${item}`);
  return insert(lineEnd(text, end), `\n${" ".repeat(columnOf(yaml, list) - 1)}- ${item}`);
}

export function nodeOf(value: unknown): Node {
  return value as Node;
}

export function startOf(node: Node): number {
  return node.range?.[0] ?? 0;
}

/**
 * Returns the offset after a node's last non-whitespace character. The parser includes trailing line breaks in the
 * ranges of some nodes.
 */
export function endOf(text: string, node: Node): number {
  if (isCollection(node) && node.flow !== true && node.items.length > 0) {
    const last: unknown = node.items.at(-1);
    return isPair(last) ? endOfPair(text, last) : endOf(text, nodeOf(last));
  }
  const start = startOf(node);
  return start + text.slice(start, node.range?.[1] ?? start).trimEnd().length;
}

function endOfPair(text: string, { key, value }: Pair): number {
  return endOf(text, nodeOf(value ?? key));
}

export function columnOf({ lines }: YamlText, node: Node): number {
  return lines.linePos(startOf(node)).col;
}

function lineStart(text: string, at: number): number {
  return text.lastIndexOf("\n", at - 1) + 1;
}

/** Returns the offset of the line ending (LF or CRLF) of the line that contains `at`. */
export function lineEnd(text: string, at: number): number {
  const end = text.indexOf("\n", at);
  if (end < 0) return text.length;
  return end > at && text[end - 1] === "\r" ? end - 1 : end;
}

/**
 * Returns the offset of the start of the line that holds a list item's dash. The item's content starts at offset `at`,
 * which can be on a later line than the dash.
 */
export function dashLine(text: string, at: number, column: number): number {
  let start = lineStart(text, at);
  while (start > 0 && text.slice(start, start + column).trim() !== "-") start = lineStart(text, start - 1);
  return start;
}

export function insert(at: number, text: string): Splice {
  return { from: at, to: at, text };
}

/** Returns the splice that removes the lines spanning `from` to `to`, along with the preceding line ending. */
export function removeLines(text: string, from: number, to: number): Splice {
  const start = lineStart(text, from);
  return remove(Math.max(0, text[start - 2] === "\r" ? start - 2 : start - 1), lineEnd(text, to));
}

function remove(from: number, to: number): Splice {
  return { from, to, text: "" };
}

function isQuoted(text: string, node: Node): boolean {
  return text[startOf(node)] === '"';
}

function isSame(one: unknown, other: unknown): boolean {
  return hashValue(one) === hashValue(other);
}

/**
 * Returns a self-contained scenario file that reproduces a run. Sets the run's seed and removes the `lesson` key,
 * because that key refers to another file. Preserves comments and formatting.
 */
export function standaloneText({ text, file, document }: Scenario, seed: string): string {
  const withoutLesson = applyChange(text, file, (data) => withoutKeys(data, ["lesson"]));
  return document.seed === seed
    ? withoutLesson
    : applyChange(withoutLesson, file, (data) => ({ ...data, seed: seedValue(seed) }));
}

/** Converts an integer seed to a number, so that it is written without quotes: `seed: 42`. */
function seedValue(seed: string): string | number {
  return /^\d+$/.test(seed) && String(Number(seed)) === seed ? Number(seed) : seed;
}

/**
 * Applies `change` to the text. If the change affects a YAML anchor, the scenario is reserialized and loses its
 * comments.
 */
function applyChange(text: string, file: string, change: (data: Entry) => Entry): string {
  const before = parseValidScenario(text, file);
  const data = before.data as Entry;
  const after = change(data);
  const spliced = splice(text, changeMap(before, before.document.contents as YAMLMap, data, after));
  return parsesTo(spliced, after) ? spliced : withLineEndsOf(text, stringify(after, { lineWidth: 0 }));
}

/** Parses text that is already known to be a valid scenario. */
function parseValidScenario(text: string, file: string): YamlText {
  const read = readYaml(text, file);
  if (!read.ok || !isMap(read.value.document.contents)) throw new Error(`${file} is not a scenario`);
  return read.value;
}
