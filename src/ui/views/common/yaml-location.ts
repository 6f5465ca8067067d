import { isAlias, isMap, isScalar, isSeq, parseDocument, type Document, type Scalar } from "yaml";

/** Location of the key or value being edited or hovered in a scenario that may be incomplete. */
export interface YamlLocation {
  /** Path of the value or, for a key, of the map that contains it. */
  readonly path: readonly (string | number)[];
  readonly part: "key" | "value";
  /** Text range of the key or value. */
  readonly from: number;
  readonly to: number;
  /** Whether the location is inside a YAML flow collection (`{ }` or `[ ]`). */
  readonly isFlow: boolean;
  /**
   * The scenario parsed into plain objects and arrays. During completion, the unfinished key or value at the cursor is
   * left out.
   */
  readonly data: unknown;
}

/** Placeholder for the word at the cursor. It does not occur in scenarios. */
const PLACEHOLDER = "‸";
/** Completion and help are disabled for longer texts. */
const MAX_CHARACTERS = 200_000;
const WORD = "[\\w./*()%+-]*";

/**
 * Returns the possible YAML locations of the cursor at `offset`, most likely first. Returns none inside a comment.
 *
 * The word at the cursor is replaced with a placeholder, both as a key and as a value. The error-tolerant YAML parser
 * then locates the placeholder.
 */
export function completionLocations(text: string, offset: number): readonly YamlLocation[] {
  if (text.length > MAX_CHARACTERS || isComment(text, offset)) return [];
  const lineStart = text.lastIndexOf("\n", offset - 1) + 1;
  const before = new RegExp(`${WORD}$`).exec(text.slice(lineStart, offset))![0];
  const after = new RegExp(`^${WORD}`).exec(text.slice(offset))![0];
  const from = offset - before.length;
  const to = offset + after.length;
  const opensLine = /^[ ]*(- +)*$/.test(text.slice(lineStart, from));
  const closesLine = /^[ \t]*(#.*)?(\n|$)/.test(text.slice(to));
  const marks = opensLine && closesLine ? [`${PLACEHOLDER}: 0`, PLACEHOLDER] : [PLACEHOLDER];
  return marks.flatMap((mark) => {
    const candidate = findPlaceholder(text.slice(0, from) + mark + text.slice(to), { from, to });
    return candidate === undefined ? [] : [candidate];
  });
}

/** Returns the location of the key or value at `offset`. */
export function yamlLocationAt(text: string, offset: number): YamlLocation | undefined {
  if (text.length > MAX_CHARACTERS) return undefined;
  const document = parse(text);
  const found = search(document.contents, [], false, (scalar) => {
    const range = scalar.range;
    return range !== null && range !== undefined && range[0] <= offset && offset <= range[1];
  });
  if (found === undefined) return undefined;
  const [from, to] = found.scalar.range!;
  return { ...found.where, from, to, data: toPlain(document) };
}

/** Returns the index of the list entry on the line containing `offset`, or -1 if none. */
export function entryOnLine(text: string, offset: number, list: string): number {
  if (text.length > MAX_CHARACTERS) return -1;
  const node: unknown = parse(text).get(list, true);
  if (!isSeq(node)) return -1;
  const lineStart = text.lastIndexOf("\n", offset - 1) + 1;
  const lineEnd = text.indexOf("\n", offset) < 0 ? text.length : text.indexOf("\n", offset);
  return node.items.findIndex((item) => {
    const [from, to] = (item as { readonly range?: readonly [number, number, number] | null }).range ?? [
      0, 0,
    ];
    return from <= lineEnd && to > lineStart;
  });
}

function isComment(text: string, offset: number): boolean {
  return /(^|\s)#[^"']*$/.test(text.slice(text.lastIndexOf("\n", offset - 1) + 1, offset));
}

function findPlaceholder(
  text: string,
  word: { readonly from: number; readonly to: number },
): YamlLocation | undefined {
  const document = parse(text);
  const found = search(document.contents, [], false, ({ value }) => String(value).includes(PLACEHOLDER));
  if (found === undefined) return undefined;
  const { scalar, where } = found;
  const data = toPlain(document);
  if (scalar.value === PLACEHOLDER && scalar.type === "PLAIN") return { ...where, ...word, data };
  // The marker inserted at the cursor (`PLACEHOLDER`) ended up inside a longer or quoted value. Extend the range that a
  // completion replaces back to the start of that value.
  const start = scalar.range![0] + (scalar.type === "PLAIN" ? 0 : 1);
  const isOneLine = !text.slice(start, scalar.range![1]).includes("\n");
  return where.part === "value" && isOneLine && start <= word.from
    ? { ...where, from: start, to: word.to, data }
    : undefined;
}

function parse(text: string): Document {
  return parseDocument(text, { prettyErrors: false, uniqueKeys: false, logLevel: "silent" });
}

interface Found {
  readonly scalar: Scalar;
  readonly where: Pick<YamlLocation, "path" | "part" | "isFlow">;
}

function search(
  node: unknown,
  path: YamlLocation["path"],
  isFlow: boolean,
  matches: (scalar: Scalar) => boolean,
): Found | undefined {
  if (isScalar(node))
    return matches(node) ? { scalar: node, where: { path, part: "value", isFlow } } : undefined;
  if (isSeq(node))
    return firstOf(node.items, (item, index) =>
      search(item, [...path, index], node.flow === true || isFlow, matches),
    );
  if (!isMap(node)) return undefined;
  const flow = node.flow === true || isFlow;
  return firstOf(node.items, ({ key, value }) => {
    if (isScalar(key) && matches(key)) return { scalar: key, where: { path, part: "key", isFlow: flow } };
    return isScalar(key) ? search(value, [...path, String(key.value)], flow, matches) : undefined;
  });
}

function firstOf<T, R>(items: readonly T[], find: (item: T, index: number) => R | undefined): R | undefined {
  for (const [index, item] of items.entries()) {
    const found = find(item, index);
    if (found !== undefined) return found;
  }
  return undefined;
}

/**
 * Converts the parsable part of the YAML document to plain data. Omits the marker that stands in for the word at the
 * cursor (`PLACEHOLDER`).
 */
function toPlain({ contents }: Document): unknown {
  return plainOf(contents, 0);
}

function plainOf(node: unknown, depth: number): unknown {
  if (depth > 60 || isAlias(node)) return undefined;
  if (isScalar(node)) return node.value === PLACEHOLDER ? undefined : node.value;
  if (isSeq(node)) return node.items.map((item) => plainOf(item, depth + 1));
  if (!isMap(node)) return undefined;
  const entries = node.items.flatMap(({ key, value }): [string, unknown][] =>
    isScalar(key) && key.value !== PLACEHOLDER ? [[String(key.value), plainOf(value, depth + 1)]] : [],
  );
  return Object.fromEntries(entries);
}
