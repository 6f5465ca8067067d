import {
  isAlias,
  isMap,
  isScalar,
  isSeq,
  LineCounter,
  parseDocument,
  type Alias,
  type Document,
  type Node,
  type Scalar,
  type YAMLError,
} from "yaml";
import { decodeUtf8, describeFirstErrors, err, ok, type InputError, type Result } from "../../base/index.ts";

/** The source text of a scenario and its parsed data. */
export interface ScenarioData {
  readonly file: string;
  readonly text: string;
  /** The parsed data. Maps become objects, and aliases are expanded into copies. */
  readonly data: unknown;
  /** The scenario's parsed data before `--set` overrides and edits in the web app were applied. Default: `data`. */
  readonly original?: unknown;
  /** Set if errors are reported. Without it, they suggest no metric or path. */
  readonly suggestions?: Suggestions;
}

/** Each function returns undefined if nothing is similar. */
export interface Suggestions {
  readonly nearestMetric: (name: string) => string | undefined;
  readonly nearestPath: (text: string, data: unknown) => string | undefined;
}

/** Parses the text of a setting, such as `3` or `{ timeout: 1s }`, into plain data. */
export type ValueParser = (text: string) => unknown;

/**
 * Scenario data, plus the parser that validation needs for override values. A claim can override settings (`with`)
 * using YAML strings such as `"{ timeout: 1s }"`.
 */
export interface DataToValidate extends ScenarioData {
  readonly parseValue: ValueParser;
}

/** A parsed YAML text with source locations. */
export interface YamlText extends ScenarioData {
  readonly document: Document;
  readonly lines: LineCounter;
  /** The node that each alias refers to. */
  readonly targets: ReadonlyMap<unknown, unknown>;
}

export const MAX_SCENARIO_BYTES = 1_000_000;

/**
 * Parses one untrusted YAML or JSON document. Nothing in it is executed, and its size, depth and alias expansion are
 * checked against limits before any data is built.
 */
export function readYaml(source: string | Uint8Array, file: string): Result<YamlText, readonly InputError[]> {
  // Callers in JavaScript can pass anything.
  if (typeof source !== "string" && !ArrayBuffer.isView(source)) {
    const problem =
      "expected YAML or JSON text as a string or Uint8Array; convert an object with JSON.stringify";
    return inputError(file, problem, source === null ? "null" : typeof source);
  }
  const decoded =
    typeof source === "string" ? withinLimit(source, source.length, file) : decodeScenarioFile(source, file);
  if (!decoded.ok) return decoded;
  return parseYaml(decoded.value, file);
}

/** Decodes a scenario file. Returns an error if it is too large or not valid UTF-8. */
export function decodeScenarioFile(bytes: Uint8Array, file: string): Result<string, readonly InputError[]> {
  const sizeCheck = withinLimit("", bytes.length, file);
  if (!sizeCheck.ok) return sizeCheck;
  const text = decodeUtf8(bytes);
  if (text.ok) return text;
  const { line, column, byte } = text.error;
  const problem = `the file is not UTF-8: byte 0x${byte.toString(16).padStart(2, "0")} is invalid here`;
  return err([{ file, line, column, problem, accepted: ["text in UTF-8"] }]);
}

function withinLimit(text: string, size: number, file: string): Result<string, readonly InputError[]> {
  if (size <= MAX_SCENARIO_BYTES) return ok(text);
  return inputError(file, `the scenario is larger than ${MAX_SCENARIO_BYTES / 1000} kB`, `${size} bytes`);
}

function inputError(file: string, problem: string, found?: string): Result<never, readonly InputError[]> {
  return err([{ file, line: 1, column: 1, problem, ...(found === undefined ? {} : { found }) }]);
}

const MAX_YAML_NODES = 100_000;
export const MAX_DEPTH = 64;

/** Parses one YAML document, with limits on its depth and on the expansion of aliases. */
export function parseYaml(text: string, file: string): Result<YamlText, readonly InputError[]> {
  const lines = new LineCounter();
  const parsed = parse(text, lines);
  if (parsed === undefined)
    return err([
      { file, line: 1, column: 1, problem: `the document is nested more than ${MAX_DEPTH} levels deep` },
    ]);
  const errors = syntaxErrors(parsed, file, text, lines);
  if (errors.length > 0) return err(errors);
  return expandAliases(parsed, file, text, lines);
}

/** Parses YAML text. Returns undefined if it is nested too deeply for the parser. */
function parse(text: string, lines: LineCounter): Document | undefined {
  if (isTooDeep(text)) return undefined;
  try {
    return parseDocument(text, {
      lineCounter: lines,
      prettyErrors: false,
      uniqueKeys: false, // Set `uniqueKeys` to false because the YAML library's check for duplicate keys takes quadratic time. `toRecord` finds duplicate keys instead.
      logLevel: "error",
    });
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}

/**
 * Returns whether the text is nested too deeply, using a cheap upper bound before the parser recurses. Counts open
 * brackets and the depth of leading `- ` and `? ` markers.
 */
function isTooDeep(text: string): boolean {
  let open = 0;
  for (let index = 0; index < text.length; index++) {
    const character = text[index];
    if (character === "[" || character === "{") open++;
    else if (character === "]" || character === "}") open--;
    if (open > 1000) return true;
  }
  return /^[ \t]*(?:[-?:][ \t]+){65}/m.test(text) || /^ {2000}/m.test(text);
}

const ERROR_MESSAGES: Readonly<Record<string, string>> = {
  TAB_AS_INDENT: "tabs are not allowed as indentation; use spaces",
  MULTIPLE_DOCS: "a second YAML document begins here; a scenario file must contain only one",
  BAD_ALIAS: "an alias must refer to an anchor that is defined before it",
  TAG_RESOLVE_FAILED: "YAML tags are not allowed: a scenario is plain data",
  BAD_INDENT: "the indentation does not match the lines above",
  MISSING_CHAR: "a closing quote or bracket, a colon or a comma is missing",
  BLOCK_AS_IMPLICIT_KEY: "a map cannot begin here; quote text that contains a colon",
  MULTILINE_IMPLICIT_KEY: "a key must be on one line; is a colon missing?",
  UNEXPECTED_TOKEN: "unexpected token",
  RESOURCE_EXHAUSTION: "the document is nested too deeply",
};

function syntaxErrors(document: Document, file: string, text: string, lines: LineCounter): InputError[] {
  const errors = [...document.errors, ...document.warnings].sort((a, b) => a.pos[0] - b.pos[0]);
  const distinct = new Map(errors.map((error) => [`${error.pos[0]} ${problemOf(error)}`, error]));
  return describeFirstErrors(Array.from(distinct.values()), (error) =>
    toInputError(error, file, text, lines),
  );
}

function problemOf({ code, message }: YAMLError): string {
  if (code === "BAD_INDENT" && message.startsWith("Flow")) return "a [ or { is not closed";
  return ERROR_MESSAGES[code] ?? message.split("\n")[0]!;
}

function toInputError(error: YAMLError, file: string, text: string, lines: LineCounter): InputError {
  const offset = Math.min(error.pos[0], text.length);
  const { line, col } = lines.linePos(offset);
  const found = excerptAt(text, offset);
  return {
    file,
    line: Math.max(1, line),
    column: Math.max(1, col),
    problem: problemOf(error),
    ...(found === "" ? {} : { found }),
  };
}

function excerptAt(text: string, offset: number): string {
  const line = /^[^\r\n]*/.exec(text.slice(offset, offset + 60))![0].trim();
  return line.length > 40 ? `${line.slice(0, 39)}…` : line;
}

/** The state of alias expansion: the number of nodes visited, the anchors seen and the collections being expanded. */
interface ExpansionState {
  nodes: number;
  readonly ancestors: Set<unknown>;
  readonly anchors: Map<string, unknown>;
  readonly duplicateKeys: Scalar[];
  readonly targets: Map<unknown, unknown>;
}

/**
 * Thrown when the YAML document cannot be expanded, for example because it exceeds a limit. `node` is the location of
 * the error.
 */
class ExpansionError extends Error {
  readonly node: Node;
  constructor(node: Node, problem: string) {
    super(problem);
    this.node = node;
  }
}

function expandAliases(
  document: Document,
  file: string,
  text: string,
  lines: LineCounter,
): Result<YamlText, readonly InputError[]> {
  try {
    const targets = new Map<unknown, unknown>();
    const state: ExpansionState = {
      nodes: 0,
      ancestors: new Set(),
      anchors: new Map(),
      duplicateKeys: [],
      targets,
    };
    const data = toPlain(document.contents, state, 0);
    const { duplicateKeys } = state;
    if (duplicateKeys.length === 0) return ok({ file, text, document, lines, targets, data });
    return err(describeFirstErrors(duplicateKeys, (key) => duplicateKeyError(key, file, lines)));
  } catch (error) {
    if (!(error instanceof ExpansionError)) throw error;
    const { line, col } = lines.linePos(error.node.range?.[0] ?? 0);
    return err([{ file, line: Math.max(1, line), column: Math.max(1, col), problem: error.message }]);
  }
}

function duplicateKeyError(key: Scalar, file: string, lines: LineCounter): InputError {
  const { line, col } = lines.linePos(key.range?.[0] ?? 0);
  const name = String(key.value);
  return { file, line, column: col, problem: `duplicate key "${name}"`, found: name };
}

function toPlain(node: unknown, state: ExpansionState, depth: number): unknown {
  if (isAlias(node)) return toPlain(targetOf(count(node, state, depth), state), state, depth + 1);
  if (!isScalar(node) && !isMap(node) && !isSeq(node)) return null;
  count(node, state, depth);
  if (node.anchor !== undefined) state.anchors.set(node.anchor, node);
  if (isScalar(node)) return plainScalar(node.value);
  state.ancestors.add(node);
  const plain = isSeq(node)
    ? node.items.map((item) => toPlain(item, state, depth + 1))
    : toRecord(node, state, depth);
  state.ancestors.delete(node);
  return plain;
}

/**
 * Returns the node that an alias refers to, which is the last preceding node with that anchor. The target is resolved
 * and cached when the alias is first visited in source order, so later visits during expansion reuse it.
 */
function targetOf(alias: Alias, { anchors, targets, ancestors }: ExpansionState): unknown {
  const target = targets.get(alias) ?? anchors.get(alias.source);
  if (target === undefined)
    throw new ExpansionError(
      alias,
      `the alias *${alias.source} must refer to an anchor that is defined before it`,
    );
  if (ancestors.has(target)) throw new ExpansionError(alias, `the alias *${alias.source} contains itself`);
  targets.set(alias, target);
  return target;
}

/** Converts infinities and NaN to strings. They are invalid in a scenario, and validation rejects them in this form. */
function plainScalar(value: unknown): unknown {
  if (typeof value !== "number" || Number.isFinite(value)) return value;
  return Number.isNaN(value) ? ".nan" : value > 0 ? ".inf" : "-.inf";
}

type MapNode = Extract<Node, { items: { key: unknown; value: unknown }[] }>;

function toRecord(node: MapNode, state: ExpansionState, depth: number): Record<string, unknown> {
  const record: Record<string, unknown> = {};
  for (const { key, value } of node.items) {
    const name = isScalar(key) ? String(key.value) : undefined;
    if (name === undefined) throw new ExpansionError(isNode(key) ? key : node, "a key must be a scalar");
    if (Object.hasOwn(record, name)) state.duplicateKeys.push(key as Scalar);
    const plain = toPlain(value, state, depth + 1);
    Object.defineProperty(record, name, {
      value: plain,
      enumerable: true,
      configurable: true,
      writable: true,
    });
  }
  return record;
}

function isNode(value: unknown): value is Node {
  return typeof value === "object" && value !== null && "range" in value;
}

function count<N extends Node>(node: N, state: ExpansionState, depth: number): N {
  state.nodes++;
  if (state.nodes > MAX_YAML_NODES)
    throw new ExpansionError(node, `the document expands to more than ${MAX_YAML_NODES} values`);
  if (depth > MAX_DEPTH)
    throw new ExpansionError(node, `the document is nested more than ${MAX_DEPTH} levels deep`);
  return node;
}
