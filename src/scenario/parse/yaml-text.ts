import type { Document, LineCounter } from "yaml";
import { decodeUtf8, err, ok, type InputError, type Result } from "../../base/index.ts";
import { parseYaml } from "./parse-yaml.ts";

/** The source text of a scenario and its parsed data. */
export interface ScenarioData {
  readonly file: string;
  readonly text: string;
  /** The parsed data. Maps become objects, and aliases are expanded into copies. */
  readonly data: unknown;
  /** The data before settings and edits. Default: `data`. */
  readonly original?: unknown;
}

/** Parses the text of a setting, such as `3` or `{ timeout: 1s }`, into plain data. */
export type ValueParser = (text: string) => unknown;

/** Scenario data, with the parser for the settings of its claims. */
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
