import { isMap, isSeq, type YAMLMap, type YAMLSeq } from "yaml";
import {
  err,
  formatDuration,
  isRecord,
  ok,
  withoutKeys,
  type InputError,
  type Result,
} from "../../base/index.ts";
import { formatFlowYaml } from "./flow-text.ts";
import {
  addItem,
  addPairs,
  columnOf,
  endOf,
  parsesTo,
  insert,
  lineEnd,
  splice,
  startOf,
  withLineEndsOf,
  type Entry,
  type Splice,
} from "./yaml-edit.ts";
import { migrateSetting } from "../migrate/migrate.ts";
import { readYaml, type YamlText } from "../parse/yaml-text.ts";

/**
 * Appends a fault to the scenario's `faults`, preserving comments and formatting. The fault is validated only when the
 * new text is parsed.
 *
 * @param faultYaml - The entry without its time, such as `crash: n1` or `{ cut: [n1, n2], for: 2s }`.
 */
export function appendFault(
  text: string,
  file: string,
  atUs: number,
  faultYaml: string,
): Result<string, readonly InputError[]> {
  const yaml = readYaml(text, file);
  if (!yaml.ok) return yaml;
  const fault = parseFaultYaml(faultYaml);
  if (!fault.ok) return fault;
  const entry = { at: formatDuration(atUs), ...fault.value };
  const { data } = yaml.value;
  if (!isMap(yaml.value.document.contents))
    return err([{ file, line: 1, column: 1, problem: "a scenario must be a map" }]);
  const after = splice(text, appendSplices(yaml.value, entry));
  const faults = [...((data as { faults?: unknown[] }).faults ?? []), entry];
  return ok(
    parsesTo(after, { ...(data as object), faults }) ? after : appendByReserializing(yaml.value, entry),
  );
}

/** Parses a fault from YAML and drops its `at` and `disabled` keys. */
export function parseFaultYaml(faultYaml: string): Result<Entry, readonly InputError[]> {
  // Links and saved runs can contain faults in version 1 syntax.
  const [, migrated] = migrateSetting(["faults[0]", faultYaml], {});
  const read = readYaml(migrated, "the fault");
  if (!read.ok) return read;
  const { data } = read.value;
  if (isRecord(data)) {
    return ok(withoutKeys(data as Entry, ["at", "disabled"]));
  }
  return err([
    {
      file: "the fault",
      line: 1,
      column: 1,
      problem: "a fault must be a map",
      accepted: ["crash: n1", "{ cut: [n1, n2], for: 2s }"],
    },
  ]);
}

function appendSplices(yaml: YamlText, entry: Entry): Splice[] {
  const root = yaml.document.contents as YAMLMap;
  const faults: unknown = yaml.document.get("faults", true);
  if (isSeq(faults) && faults.items.length > 0) return [addItem(yaml, faults, entry)];
  if (root.flow === true) return faults === undefined ? addPairs(yaml, root, [["faults", [entry]]]) : [];
  const indent = `\n${" ".repeat(columnOf(yaml, root) - 1)}`;
  const line = `${indent}  - ${formatFlowYaml(entry)}`;
  if (faults === undefined)
    return [insert(lineEnd(yaml.text, endOf(yaml.text, root)), `${indent}faults:${line}`)];
  return isSeq(faults) ? [replaceEmptyList(yaml, faults, line)] : [];
}

/** Returns the splice that turns `faults: []` into a block sequence containing `line`. */
function replaceEmptyList({ text }: YamlText, faults: YAMLSeq, line: string): Splice {
  const from = startOf(faults);
  const blanks = /[ \t]*$/.exec(text.slice(0, from))![0].length;
  return { from: from - blanks, to: endOf(text, faults), text: line };
}

/**
 * Appends the fault by reserializing the whole YAML document, including its comments. This is the fallback when
 * splicing fails.
 */
function appendByReserializing({ document, text }: YamlText, entry: Entry): string {
  const before: unknown = document.get("faults", true);
  const faults = isSeq(before) ? before : (document.createNode([]) as YAMLSeq);
  const node = document.createNode(entry);
  if (isMap(node)) node.flow = true;
  faults.items.push(node);
  document.set("faults", faults);
  return withLineEndsOf(text, document.toString({ lineWidth: 0 }));
}
