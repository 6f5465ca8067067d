import { isAlias, isMap, isScalar, isSeq, type Node, type Pair } from "yaml";
import type { YamlText } from "./yaml-text.ts";

export type Path = readonly (string | number)[];

export interface LocatePathOptions {
  readonly part?: "key" | "value";
  /** Character offset within a single-line scalar, not counting the opening quote. */
  readonly offset?: number;
}

/**
 * Returns the source location of the value at `path`, or of its key with `part: "key"`. Returns undefined for nodes
 * that an edit added.
 */
export function locatePath(
  yaml: YamlText,
  path: Path,
  { part = "value", offset = 0 }: LocatePathOptions = {},
): { line: number; column: number } | undefined {
  let node: unknown = yaml.document.contents;
  let range = rangeOf(node) ?? [0, 0];
  for (let depth = 0; depth < path.length; depth++) {
    const step = childOf(resolve(node, yaml), path[depth]!);
    if (step === undefined) break;
    const isLast = depth === path.length - 1;
    const own =
      rangeOf(isLast && part === "key" ? (step.key ?? step.value) : step.value) ?? rangeOf(step.key);
    if (own === undefined) return undefined;
    range = own;
    node = step.value;
  }
  const quote = offset > 0 && /["']/.test(yaml.text[range[0]] ?? "") ? 1 : 0;
  const isOneLine = !yaml.text.slice(range[0], range[0] + offset).includes("\n");
  const { line, col } = yaml.lines.linePos(range[0] + (isOneLine ? offset + quote : 0));
  return line < 1 ? { line: 1, column: 1 } : { line, column: col };
}

/** Returns the value at `path`, or undefined if there is none. */
export function valueAtPath(data: unknown, path: Path): unknown {
  let value = data;
  for (const part of path) {
    if (typeof value !== "object" || value === null || !Object.hasOwn(value, part)) return undefined;
    value = (value as Record<string | number, unknown>)[part];
  }
  return value;
}

/** Returns whether `data` has a value at `path`, including null. */
export function hasPath(data: unknown, path: Path): boolean {
  const last = path.at(-1);
  if (last === undefined) return true;
  const parent = valueAtPath(data, path.slice(0, -1));
  if (Array.isArray(parent)) return Number(last) in parent;
  return typeof parent === "object" && parent !== null && Object.hasOwn(parent, last);
}

/** Returns a copy of `data` with `value` at `path`. Missing ancestors are created as maps. */
export function withValueAt(data: unknown, path: Path, value: unknown): unknown {
  const [part, ...rest] = path;
  if (part === undefined) return value;
  if (Array.isArray(data)) {
    const list: readonly unknown[] = data;
    return list.map((item, index) => (index === Number(part) ? withValueAt(item, rest, value) : item));
  }
  const map = typeof data === "object" && data !== null ? (data as Readonly<Record<string, unknown>>) : {};
  return { ...map, [part]: withValueAt(map[part], rest, value) };
}

/**
 * Parses a path such as `cluster.options.heartbeatInterval`, `faults[0].at` or `faults.0.at`. Returns undefined if the
 * text is not a path.
 */
export function parsePath(text: string): Path | undefined {
  const path: (string | number)[] = [];
  for (const [index, part] of text.split(".").entries()) {
    const match = /^([^[\]]*)((?:\[\d+\])*)$/.exec(part);
    if (match === null || (match[1] === "" && (index > 0 || match[2] === ""))) return undefined;
    if (match[1] !== "") path.push(/^(0|[1-9]\d*)$/.test(match[1]!) ? Number(match[1]) : match[1]!);
    if (match[2] === "") continue;
    for (const [, digits] of match[2]!.matchAll(/\[(\d+)\]/g)) path.push(Number(digits));
  }
  return path;
}

/** Formats a path. This is the inverse of {@link parsePath}. */
export function formatPath(path: Path): string {
  return path.reduce<string>(
    (text, part) => (typeof part === "number" ? `${text}[${part}]` : text === "" ? part : `${text}.${part}`),
    "",
  );
}

function resolve(node: unknown, { targets }: YamlText): unknown {
  return isAlias(node) ? targets.get(node) : node;
}

function childOf(node: unknown, name: string | number): { key?: unknown; value: unknown } | undefined {
  if (isSeq(node)) {
    const index = Number(name);
    return index < node.items.length ? { value: node.items[index] } : undefined;
  }
  if (!isMap(node)) return undefined;
  return node.items.find((pair: Pair) => isScalar(pair.key) && String(pair.key.value) === String(name));
}

function rangeOf(node: unknown): readonly [number, number] | undefined {
  if (typeof node !== "object" || node === null) return undefined;
  const range = (node as Node).range;
  return range === undefined || range === null ? undefined : [range[0], range[1]];
}
