/**
 * Converts version 1 scenarios and settings to version 2. The conversion edits the source text in place rather than serializing
 * the parsed YAML, so comments, layout and the spelling of numbers are preserved.
 */
import {
  isAlias,
  isCollection,
  isMap,
  isNode,
  isScalar,
  isSeq,
  visit as visitNodes,
  type Node,
  type Pair,
  type Scalar,
  type YAMLMap,
} from "yaml";
import { err, isRecord, ok, pushAll, type InputError, type Result } from "../../base/index.ts";
import { parseYaml, type YamlText } from "../parse/yaml-text.ts";
import { formatPath, parsePath, valueAtPath, withValueAt, type Path } from "../parse/source-location.ts";
import { findParamPath, type SettingText } from "../settings/settings.ts";
import { formatFlowYaml, isPlainValue } from "../edit/flow-text.ts";
import { addPairs, withLineEndsOf } from "../edit/yaml-edit.ts";
import { isPlainNumber, parseSettingValue } from "../settings/setting-value.ts";
import {
  impliedEntries,
  movesToPolicy,
  toPolicy,
  withEntries,
  type PolicyEntry,
  type PolicyOwner,
} from "./v1-policy.ts";
import { entryRule, ownValue, SCENARIO, type Rule } from "./v1-table.ts";

/** A scenario converted to version 2. */
export interface Migration {
  readonly yaml: YamlText;
  /** Moves an error in the converted text to its position in the original text. */
  readonly locate: (error: InputError) => InputError;
}

/** Replaces the characters in [from, to) of the source text. */
interface Edit {
  readonly from: number;
  readonly to: number;
  readonly text: string;
}

interface Rename {
  readonly offset: number;
  readonly old: string;
  readonly replacement: string;
  readonly advice?: string | undefined;
}

/** The state of one pass over a YAML text. */
interface Pass {
  readonly yaml: YamlText;
  /** The whole scenario as plain data, even if `yaml` holds only the value of one setting. */
  readonly data: unknown;
  /**
   * Whether to also convert metric names and expressions (see `Rule.text`). That is safe only if the text is known to
   * be in version 1.
   */
  readonly rewritesText: boolean;
  readonly edits: Edit[];
  readonly renames: Rename[];
  /** The edits made to each node that has an anchor. */
  readonly anchors: Map<Node, readonly Edit[]>;
  /**
   * The `policy` entries that parameters need, by the YAML map that gets the policy. For example, a parameter that sets
   * `workload.timeout` needs `preset: failover` in the policy of `workload`.
   */
  readonly paramEntries: Map<unknown, readonly PolicyEntry[]>;
}

/**
 * Converts a scenario with `lightcone: 1`. Unknown keys and invalid values are left for validation to report.
 *
 * @returns Errors if the converted text is not valid YAML, as when a map has both the old and the new name of a key.
 */
export function migrateScenario(yaml: YamlText): Result<Migration, readonly InputError[]> {
  const { edits } = visitScenario(yaml);
  const version = resolve(yaml.document.get("lightcone", true), yaml);
  if (isScalar(version)) edits.push(replaceNode(yaml.document.get("lightcone", true) as Node, "2", yaml));
  const text = applyEdits(yaml.text, edits);
  const locate = (error: InputError): InputError => {
    if (error.line < 1 || error.file !== yaml.file) return error;
    const lineStart = text.split("\n", error.line - 1).reduce((sum, line) => sum + line.length + 1, 0);
    const { line, col } = yaml.lines.linePos(originalOffset(lineStart + error.column - 1, edits));
    return { ...error, line, column: col };
  };
  const converted = parseYaml(text, yaml.file);
  return converted.ok ? ok({ yaml: converted.value, locate }) : err(converted.error.map(locate));
}

/**
 * Converts the path and value of a setting, such as `services.api.slots=4`, from version 1 of the scenario format to
 * version 2. A setting that is already in version 2 is returned unchanged.
 *
 * Metric names and claim expressions are never converted, because there is no way to tell which version they use. For
 * example, `throughput` is valid in both versions, but only version 1's `throughput` means `goodput`.
 *
 * @param data - The scenario as plain data, in either version.
 */
export function migrateSetting([name, value]: SettingText, data: unknown): SettingText {
  const { path, rule } = resolveSetting(name, value, data);
  return [path, migrateValueText(value, rule, { data, rewritesText: false })];
}

/**
 * Returns the additional settings that a converted setting needs to keep its version 1 behavior. For example,
 * `workload.timeout` becomes `workload.policy.timeout`, which needs `workload.policy.preset=failover`.
 */
export function impliedSettings([name, value]: SettingText, data: unknown): SettingText[] {
  // The converted scenario already has the entries that its parameters need.
  if (findParamPath(data, name) !== undefined) return [];
  const { owner, entries } = impliedBy(name, value, data);
  return entries.map(([path, one]) => [formatPath([...owner, "policy", ...path]), formatFlowYaml(one)]);
}

function impliedBy(name: string, value: string, data: unknown): { owner: Path; entries: PolicyEntry[] } {
  const { rule, move } = resolveSetting(name, value, data);
  if (move === undefined) return { owner: [], entries: [] };
  const converted = parseSettingValue(migrateValueText(value, rule, { data, rewritesText: false }));
  return { owner: move.at, entries: impliedEntries(move.owner, [move.path, converted]) };
}

/**
 * Improves the errors of a version 2 scenario that still uses version 1 names. Each error at an old name is replaced
 * with one that gives the new name.
 */
export function explainOldNames(errors: readonly InputError[], { text, file }: YamlText): InputError[] {
  // Parse the original text again, because `--set` overrides may have modified the parsed document.
  const parsed = parseYaml(text, file);
  if (!parsed.ok) return [...errors];
  const yaml = parsed.value;
  const explained = visitScenario(yaml).renames.flatMap(
    ({ offset, old, replacement: converted, advice }): InputError[] => {
      const replacement = keepThroughput(old, converted);
      if (replacement === old) return [];
      const { line, col } = yaml.lines.linePos(offset);
      const hint = old === "slow" ? 'to slow down a node instead of a link, use "slow-node"' : advice;
      const problem = `"${old}" was renamed in format version 2${hint === undefined ? "" : `; ${hint}`}`;
      return [{ file: yaml.file, line, column: col, problem, found: old, nearest: replacement }];
    },
  );
  const byLine = new Map<number, InputError[]>();
  for (const error of explained) byLine.set(error.line, [...(byLine.get(error.line) ?? []), error]);
  const replaced = errors.map((error) => {
    const onLine = error.file === yaml.file ? (byLine.get(error.line) ?? []) : [];
    const isAt = ({ column, found }: InputError): boolean =>
      error.column >= column && error.column <= column + found!.length;
    return onLine.find(isAt) ?? error;
  });
  return Array.from(new Set(replaced));
}

/**
 * Undoes the rename of `throughput` to `goodput` in `converted`, the converted form of the text `old`.
 *
 * To find outdated names in a version 2 scenario, `explainOldNames` runs the version 1 conversion and reports what
 * changed. But `throughput` is also a valid version 2 metric, so it must not be reported.
 */
function keepThroughput(old: string, converted: string): string {
  const written = old.match(/\b(?:throughput|goodput)\b/g) ?? [];
  return converted.replaceAll(/\bgoodput\b/g, (name) => written.shift() ?? name);
}

function visitScenario(yaml: YamlText): Pass {
  const pass = createPass(yaml, yaml.data, true);
  for (const { value: param } of entriesOf(yaml.document.get("params", true))) {
    const { owner, entries } = impliedByParam(param, pass);
    const map = yaml.document.getIn(owner, true);
    if (entries.length > 0 && entries.every(isPreset)) pass.paramEntries.set(map, entries);
  }
  visit(yaml.document.contents, SCENARIO, pass);
  return pass;
}

function createPass(yaml: YamlText, data: unknown, rewritesText: boolean): Pass {
  return { yaml, data, rewritesText, edits: [], renames: [], anchors: new Map(), paramEntries: new Map() };
}

function visit(node: unknown, rule: Rule, outer: Pass): void {
  const pass: Pass = { ...outer, edits: [] };
  if (isAlias(node)) visitAlias(node, rule, pass);
  else if (rule.kind === "param") visitParam(node, pass);
  else if (rule.kind === "settings") visitSettings(node, pass);
  else if (isSeq(node)) for (const item of node.items) visit(item, rule, pass);
  else if (isMap(node)) visitMap(node, rule, pass);
  else if (isScalar(node))
    replaceScalar(node, migrateScalar(String(node.value), rule, pass.rewritesText), pass);
  if (isNode(node) && node.anchor !== undefined && !pass.anchors.has(node))
    pass.anchors.set(node, pass.edits);
  pushAll(outer.edits, pass.edits);
}

/**
 * Replaces a YAML alias with its expanded value if it needs different edits than its anchor. For example, a service and
 * a queue can share a map that has the version 1 key `room`. That key becomes `maxInFlight` for the service, but
 * `maxLength` for the queue.
 */
function visitAlias(alias: Node, rule: Rule, pass: Pass): void {
  const { yaml } = pass;
  const target = resolve(alias, yaml) as Node;
  const made = pass.anchors.get(target) ?? [];
  const needed: Pass = { ...pass, edits: [], renames: [] };
  visit(target, rule, needed);
  if (JSON.stringify(made) === JSON.stringify(needed.edits)) return;
  const json = JSON.stringify(dataOf(target, yaml));
  pass.edits.push(replaceNode(alias, migrateValueText(json, rule, pass), yaml));
}

function visitMap(map: YAMLMap, given: Rule, pass: Pass): void {
  const get = (key: string): unknown => dataOf(map.get(key, true), pass.yaml);
  const rule = given.select?.(get) ?? given;
  const nested = new Map<string, Pair[]>();
  const moved: Pair[] = [];
  for (const pair of entriesOf(map)) {
    const old = String(pair.key.value);
    const entry = entryRule(rule, old, plainValue(pair.value, pass.yaml), get);
    if (movesToPolicy(old, entry.path)) {
      const replacement = entry.path.join(".");
      pass.renames.push({ offset: pair.key.range![0], old, replacement, advice: rule.policy?.advice });
      moved.push(pair);
      dropAnchors(pair.value, pass);
      continue;
    }
    const [name, parent] = entry.path.toReversed();
    const key = rule.check?.(old) ?? name!;
    replaceScalar(pair.key, key, pass, parent === undefined ? key : entry.path.join("."));
    if (parent !== undefined) nested.set(parent, [...(nested.get(parent) ?? []), pair]);
    visit(pair.value, entry.rule, pass);
  }
  for (const [parent, pairs] of nested)
    (map.flow === true ? nestInFlowMap : nestInBlockMap)(parent, pairs, map, pass);
  // Version 1 does not allow the moved keys next to a `policy`. Leave them for validation to report.
  if (rule.policy !== undefined && !map.has("policy")) writePolicy(map, moved, rule, pass);
}

/** Marks each anchor inside a removed value as edited, so that `visitAlias` expands the aliases that refer to it. */
function dropAnchors(value: unknown, { anchors, yaml }: Pass): void {
  if (isNode(value))
    visitNodes(value, { Node: (_, node) => void anchors.set(node, [replaceNode(value, "", yaml)]) });
}

/** Replaces the pairs in `moved` with one `policy` entry at the position of the first pair. Keeps their comments. */
function writePolicy(map: YAMLMap, moved: readonly Pair[], rule: Rule, pass: Pass): void {
  const { yaml, edits } = pass;
  const needed = pass.paramEntries.get(map) ?? [];
  if (moved.length === 0) {
    if (needed.length > 0) edits.push(...addEntries(map, [["policy", withEntries({}, needed)]], yaml));
    return;
  }
  const policy = withEntries(toPolicy(policyOwner(dataOf(map, yaml), rule)), needed);
  const isJson = yaml.text[rangeOf(moved[0]!)[0]] === '"';
  const written = `${formatFlowYaml("policy", isJson)}: ${formatFlowYaml(policy, isJson)}`;
  moved.forEach((pair, index) => {
    edits.push(replacePair(pair, index === 0 ? written : "", map, yaml));
  });
}

/**
 * Replaces a pair with `written`, or removes the pair if `written` is empty. Comments inside the pair are moved in
 * front of it.
 */
function replacePair(pair: Pair, written: string, map: YAMLMap, { text, lines }: YamlText): Edit {
  const [start, end] = rangeOf(pair);
  const to = start + text.slice(start, end).trimEnd().length;
  const indent = (text.includes("\r\n") ? "\r\n" : "\n") + " ".repeat(lines.linePos(start).col - 1);
  const comments = text.slice(start, to).match(/(?<=\s)#.*/g) ?? [];
  const kept = comments.map((comment) => comment + indent).join("");
  if (written !== "") return { from: start, to, text: kept + written };
  if (map.flow === true) {
    const from = rangeOf(map.items[map.items.indexOf(pair) - 1]!)[1];
    const separator = text.slice(from, start).replace(/#.*|,/g, (part) => (part === "," ? "" : part));
    return { from, to, text: separator.includes("#") || kept !== "" ? `${separator} ${kept}` : "" };
  }
  const rest = /^[ \t]*(#|\r?\n|$)/.exec(text.slice(to, text.indexOf("\n", to) + 1 || text.length));
  if (kept === "" && rest !== null && rest[1] !== "#")
    return { from: text.lastIndexOf("\n", start) + 1, to: to + rest[0].length, text: "" };
  return { from: start, to: rest?.[1] === "#" ? to + rest[0].length - 1 : to, text: kept };
}

function addEntries(map: YAMLMap, entries: readonly (readonly [string, unknown])[], yaml: YamlText): Edit[] {
  if (map.items.length === 0) return [replaceNode(map, formatFlowYaml(Object.fromEntries(entries)), yaml)];
  return addPairs(yaml, map, entries).map((edit) => ({
    ...edit,
    text: withLineEndsOf(yaml.text, edit.text),
  }));
}

function policyOwner(data: unknown, rule: Rule): PolicyOwner {
  const convert = (value: unknown, valueRule: Rule): unknown =>
    parseSettingValue(migrateValueText(formatFlowYaml(value), valueRule, { data: {}, rewritesText: false }));
  return { data: isRecord(data) ? data : {}, rule, convert };
}

function migrateScalar(text: string, rule: Rule, rewritesText: boolean): string {
  return (
    ownValue(rule.values, text) ??
    rule.convert?.(text) ??
    rule.check?.(text) ??
    (rewritesText ? rule.text?.(text) : undefined) ??
    text
  );
}

/** Converts a value that is given as YAML text, as in `--set`. */
function migrateValueText(
  text: string,
  rule: Rule,
  { data, rewritesText }: Pick<Pass, "data" | "rewritesText">,
): string {
  const parsed = isPlainValue(text) || isPlainNumber(text) ? undefined : parseYaml(text, "");
  if (parsed?.ok !== true) return migrateScalar(text, rule, rewritesText);
  const pass = createPass(parsed.value, data, rewritesText);
  visit(parsed.value.document.contents, rule, pass);
  return applyEdits(text, pass.edits);
}

interface ResolvedSetting {
  readonly path: string;
  readonly rule: Rule;
  /** Set if the setting moves into a `policy`: the map that has the policy, its path, and the path within the policy. */
  readonly move?: { readonly owner: PolicyOwner; readonly at: Path; readonly path: Path } | undefined;
}

/**
 * Converts the path of a setting to version 2, and returns it with the rule for converting its value. The name of a
 * parameter is returned unchanged.
 */
function resolveSetting(name: string, value: unknown, data: unknown): ResolvedSetting {
  const param = findParamPath(data, name);
  const old = parsePath(param ?? name) ?? [];
  const path: Path[number][] = [];
  let rule = SCENARIO;
  let current = data;
  let moved: { owner: PolicyOwner; at: Path } | undefined;
  for (const [index, part] of old.entries()) {
    const map = current;
    const get = (key: string): unknown => valueAtPath(map, [key]);
    const selected = rule.select?.(get) ?? rule;
    const ownedValue = index === old.length - 1 ? value : undefined;
    const isIndex = typeof part === "number" && selected.each === undefined;
    const entry = isIndex ? { path: [part], rule } : entryRule(selected, String(part), ownedValue, get);
    if (selected.policy !== undefined && movesToPolicy(String(part), entry.path.map(String)))
      moved = { owner: policyOwner(map, selected), at: [...path] };
    const keys = entry.path.join(".") === String(part) ? [part] : entry.path;
    path.push(...keys);
    current = valueAtPath(map, [part]) ?? valueAtPath(map, keys);
    rule = entry.rule;
  }
  const isSame = formatPath(path) === formatPath(old);
  const move = moved && { ...moved, path: path.slice(moved.at.length + 1) };
  return { path: param !== undefined || isSame ? name : formatPath(path), rule, move };
}

function visitParam(param: unknown, pass: Pass): void {
  const { data } = pass;
  const path = childOf(param, "path");
  if (!isScalar(path)) return;
  // A parameter sets one path. If its values need further settings, leave its old path for validation to report.
  const { owner, entries } = impliedByParam(param, pass);
  if (entries.length > 0 && !(entries.every(isPreset) && isMap(pass.yaml.document.getIn(owner, true))))
    return;
  const values = valuesOf(param);
  const old = String(path.value);
  const sample = valueAtPath(data, parsePath(old) ?? []) ?? plainValue(values[0], pass.yaml) ?? "50%";
  // Convert the scenario path that this parameter controls. `resolveSetting` would first try the path as a parameter
  // name, and could match a parameter with the same spelling. Hide the `params` section to prevent that.
  const setting = resolveSetting(old, sample, withValueAt(data, ["params"], {}));
  replaceScalar(path, setting.path, pass);
  for (const value of values) visitSettingValue(value, setting.rule, pass);
}

/** Returns the policy entries that any value of a parameter needs, and the path of the map that has the policy. */
function impliedByParam(param: unknown, { data, yaml }: Pass): { owner: Path; entries: PolicyEntry[] } {
  const path = plainValue(childOf(param, "path"), yaml);
  if (typeof path !== "string") return { owner: [], entries: [] };
  const values = valuesOf(param).map((value) => settingText(value, yaml));
  const current = formatFlowYaml(valueAtPath(data, parsePath(path) ?? []) ?? 0);
  const all = [current, ...values].map((value) => impliedBy(path, value, withValueAt(data, ["params"], {})));
  return { owner: all[0]!.owner, entries: all.flatMap(({ entries }) => entries) };
}

function valuesOf(param: unknown): unknown[] {
  return [childOf(param, "choices"), childOf(param, "range")].flatMap((list) =>
    isSeq(list) ? list.items : [],
  );
}

const isPreset = ([path]: PolicyEntry): boolean => path[0] === "preset";

/**
 * Converts the settings in a claim's `with`. They are processed in order, because an earlier setting can change a
 * system's `program`, which determines how later settings are converted.
 */
function visitSettings(map: unknown, pass: Pass): void {
  let { data } = pass;
  const implied = new Map<string, unknown>();
  const paths = new Set<string>();
  for (const { key, value } of entriesOf(map)) {
    const name = String(key.value);
    const text = settingText(value, pass.yaml);
    const { path, rule } = resolveSetting(name, plainValue(value, pass.yaml), data);
    replaceScalar(key, path, pass);
    visitSettingValue(value, rule, pass);
    paths.add(path);
    for (const [other, one] of impliedSettings([name, text], data))
      implied.set(other, parseSettingValue(one));
    const parsed = parseYaml(text, "");
    const target = parsePath(findParamPath(data, name) ?? name) ?? [name];
    if (parsed.ok) data = withValueAt(data, target, parsed.value.data);
  }
  const added = Array.from(implied).filter(([path]) => !paths.has(path));
  if (isMap(map) && added.length > 0) pushAll(pass.edits, addEntries(map, added, pass.yaml));
}

/** Returns the value of a setting as YAML text. */
function settingText(node: unknown, yaml: YamlText): string {
  const plain = plainValue(node, yaml);
  return isCollection(plain) ? JSON.stringify(dataOf(plain, yaml)) : String(plain);
}

/** Converts the value of a setting, which may be a string that contains YAML, such as `"{ attempts: 1 }"`. */
function visitSettingValue(node: unknown, rule: Rule, pass: Pass): void {
  if (isScalar(node) && typeof node.value === "string")
    replaceScalar(node, migrateValueText(node.value, rule, pass), pass);
  else if (isScalar(node) && rule.convert?.(String(node.value)).startsWith("{") === true)
    // A parameter's choices must be scalars, so a shorthand that expands to a map becomes a string.
    pass.edits.push(replaceNode(node, JSON.stringify(rule.convert(String(node.value))), pass.yaml));
  else visit(node, rule, pass);
}

/** Replaces the value of a scalar, preserving its quotes where possible. */
function replaceScalar(node: Scalar, value: string, pass: Pass, replacement = value): void {
  const old = String(node.value);
  if (value === old) return;
  const { yaml, edits, renames } = pass;
  const [from, to] = node.range!;
  const source = yaml.text.slice(from, to);
  const isBlock = node.type === "BLOCK_FOLDED" || node.type === "BLOCK_LITERAL";
  const index = source.lastIndexOf(old);
  const comment = isBlock && typeof node.comment === "string" ? ` #${node.comment}` : "";
  const quoted = typeof node.value === "string" ? JSON.stringify(value) + comment : value;
  edits.push(
    index < 0
      ? replaceNode(node, quoted, yaml)
      : { from: from + index, to: from + index + old.length, text: value },
  );
  renames.push({ offset: from, old, replacement });
}

function replaceNode(node: Node, text: string, yaml: YamlText): Edit {
  const [from, to] = node.range!;
  return { from, to: from + yaml.text.slice(from, to).trimEnd().length, text };
}

/**
 * Moves `pairs` of a flow-style map, such as `{ a: 1, b: 2 }`, into a nested map named `parent`. The nested map takes
 * the position of the first pair. Comments stay where they are.
 */
function nestInFlowMap(parent: string, pairs: readonly Pair[], map: YAMLMap, pass: Pass): void {
  const { text } = pass.yaml;
  const ranges = pairs.map(rangeOf);
  const entries = ranges.map(([from, to]) => cut(from, to, pass));
  const [[from, to], ...others] = ranges as [[number, number], ...[number, number][]];
  pass.edits.push({ from, to, text: `${parent}: { ${entries.join(", ")} }` });
  others.forEach(([start, end], index) => {
    const previousEnd = rangeOf(map.items[map.items.indexOf(pairs[index + 1]!) - 1]!)[1];
    const separator = text.slice(previousEnd, start);
    const comments = separator.includes("#")
      ? separator.replace(/#.*|,/g, (part) => (part === "," ? "" : part))
      : "";
    pass.edits.push({ from: previousEnd, to: end, text: comments });
  });
}

/**
 * Moves `pairs` of a block-style map into a nested map named `parent`, together with the comments above and next to
 * them. The nested map takes the position of the first pair.
 */
function nestInBlockMap(parent: string, pairs: readonly Pair[], map: YAMLMap, pass: Pass): void {
  const { text } = pass.yaml;
  const newline = text.includes("\r\n") ? "\r\n" : "\n";
  const lineStart = (offset: number): number => text.lastIndexOf("\n", offset - 1) + 1;
  const nextLine = (pair: Pair): number => text.indexOf("\n", rangeOf(pair)[1] - 1) + 1 || text.length;
  // Use the start of the map rather than of its first key, to include the `?` of an explicit key (`? key`).
  const [mapStart] = map.range!;
  const ranges = pairs.map((pair): [number, number] => {
    const previous = map.items[map.items.indexOf(pair) - 1];
    return [previous === undefined ? lineStart(mapStart) : nextLine(previous), nextLine(pair)];
  });
  const lines = ranges.map(([from, to]) =>
    cut(from, to, pass)
      .trimEnd()
      .replaceAll(/^(?=.)/gm, "  "),
  );
  const indent = /^ */.exec(text.slice(lineStart(mapStart)))![0];
  const heading = `${indent}${parent}:`;
  const moved = [heading, ...lines, ""].join(newline);
  ranges.forEach(([from, to], index) => pass.edits.push({ from, to, text: index === 0 ? moved : "" }));
}

/** Returns the text in [from, to) with its edits applied, and removes those edits from the pass. */
function cut(from: number, to: number, { yaml, edits }: Pass): string {
  const isInside = (edit: Edit): boolean => edit.from >= from && edit.to <= to;
  const all = edits.splice(0);
  pushAll(
    edits,
    all.filter((edit) => !isInside(edit)),
  );
  const shifted = all
    .filter(isInside)
    .map((edit) => ({ ...edit, from: edit.from - from, to: edit.to - from }));
  return applyEdits(yaml.text.slice(from, to), shifted);
}

function applyEdits(text: string, edits: readonly Edit[]): string {
  let result = "";
  let end = 0;
  for (const edit of inOrder(edits)) {
    result += text.slice(end, edit.from) + edit.text;
    end = edit.to;
  }
  return result + text.slice(end);
}

/** Maps an offset in the edited text to the original text. An offset inside a replacement stays inside the replaced range. */
function originalOffset(offset: number, edits: readonly Edit[]): number {
  let shift = 0;
  for (const { from, to, text } of inOrder(edits)) {
    if (offset < from + shift) break;
    if (offset < from + shift + text.length) return Math.min(offset - shift, to - 1);
    shift += text.length - (to - from);
  }
  return offset - shift;
}

const inOrder = (edits: readonly Edit[]): Edit[] => edits.toSorted((a, b) => a.from - b.from);

const rangeOf = ({ key, value }: Pair): [number, number] => [
  (key as Node).range![0],
  ((value ?? key) as Node).range![1],
];

const resolve = (node: unknown, { targets }: YamlText): unknown => (isAlias(node) ? targets.get(node) : node);

const childOf = (map: unknown, key: string): unknown => (isMap(map) ? map.get(key, true) : undefined);

/**
 * Returns the entries of a map. The cast is safe, because the parser has already rejected keys that are not scalars.
 */
const entriesOf = (map: unknown): Pair<Scalar>[] => (isMap(map) ? (map.items as Pair<Scalar>[]) : []);

const dataOf = (node: unknown, { document }: YamlText): unknown =>
  isNode(node) ? node.toJS(document, { maxAliasCount: -1 }) : undefined;

/** Returns the value of a scalar, or the node itself for a collection. */
function plainValue(node: unknown, yaml: YamlText): unknown {
  const target = resolve(node, yaml);
  return isScalar(target) ? target.value : isCollection(target) ? target : undefined;
}
