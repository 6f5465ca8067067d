import { isAlias, isMap, isSeq, type Pair, type YAMLSeq } from "yaml";
import { err, formatDuration, ok, withoutKeys, type InputError, type Result } from "../../base/index.ts";
import { parseDistribution } from "../../kernel/index.ts";
import { parseFaultYaml } from "./append-fault.ts";
import { locatePath } from "../parse/source-location.ts";
import {
  changeMap,
  dashLine,
  columnOf,
  endOf,
  parsesTo,
  insert,
  nodeOf,
  removeItem,
  removeLines,
  splice,
  startOf,
  type Entry,
  type Splice,
} from "./yaml-edit.ts";
import { readYaml, type YamlText } from "../parse/yaml-text.ts";

type EditResult = Result<string, readonly InputError[]>;

/**
 * Replaces one fault and preserves all other comments and formatting. The entry retains its `at` and `disabled` keys.
 * The fault is validated only when the new text is parsed.
 *
 * @param index - The zero-based index in `faults`.
 * @param faultYaml - The entry without its time, as for `appendFault`.
 */
export function replaceFault(text: string, file: string, index: number, faultYaml: string): EditResult {
  const fault = parseFaultYaml(faultYaml);
  if (!fault.ok) return fault;
  return changeEntry(text, file, index, ({ data }) =>
    ok({ ...pickKeys(data, ["at", "disabled"]), ...fault.value }),
  );
}

/**
 * Sets the time of a fault, or the start time of a repeating fault. Fails if the current time is a random distribution.
 */
export function moveFault(text: string, file: string, index: number, atUs: number): EditResult {
  return changeEntry(text, file, index, ({ data, yaml }) => {
    const { at } = data;
    const read = typeof at === "string" || typeof at === "number" ? parseDistribution(at) : undefined;
    if (read?.ok === true && read.value.kind === "constant") return ok({ ...data, at: formatDuration(atUs) });
    const problem = "the time of this fault is random, so it cannot be moved; set a fixed time instead";
    return editError(yaml, ["faults", index, "at"], problem, ["2s"]);
  });
}

/** Disables or enables a fault. A disabled fault stays in the plan but has no effect. */
export function setFaultDisabled(text: string, file: string, index: number, isDisabled: boolean): EditResult {
  return changeEntry(text, file, index, ({ data }) => {
    return ok(isDisabled ? { ...data, disabled: true } : withoutKeys(data, ["disabled"]));
  });
}

/** Removes a fault. Removing the only fault leaves an empty list. */
export function removeFault(text: string, file: string, index: number): EditResult {
  const found = findEntry(text, file, index);
  if (!found.ok) return found;
  const { yaml, faults, list } = found.value;
  const splices = list.items.length > 1 ? [removeItem(yaml, list, index)] : emptyList(yaml, list);
  return applyAndVerify(yaml, index, splices, faults.toSpliced(index, 1));
}

interface FaultList {
  readonly yaml: YamlText;
  readonly list: YAMLSeq;
  readonly faults: readonly unknown[];
}

interface FoundEntry extends FaultList {
  readonly data: Entry;
}

function changeEntry(
  text: string,
  file: string,
  index: number,
  change: (found: FoundEntry) => Result<Entry, readonly InputError[]>,
): EditResult {
  const found = findEntry(text, file, index);
  if (!found.ok) return found;
  const { yaml, list, faults } = found.value;
  const map = list.items[index];
  if (isAlias(map))
    return editError(yaml, ["faults", index], "the fault is an alias; edit the entry that it refers to");
  if (!isMap(map))
    return editError(yaml, ["faults", index], "a fault must be a map", ["{ at: 2s, crash: n1 }"]);
  const data = faults[index] as Entry;
  const after = change({ ...found.value, data });
  if (!after.ok) return after;
  return applyAndVerify(
    yaml,
    index,
    changeMap(yaml, map, data, after.value),
    faults.with(index, after.value),
  );
}

function findEntry(text: string, file: string, index: number): Result<FaultList, readonly InputError[]> {
  const read = readYaml(text, file);
  if (!read.ok) return read;
  const yaml = read.value;
  const list = pairOfFaults(yaml)?.value;
  if (isAlias(list))
    return editError(yaml, ["faults"], "the fault list is an alias; edit the list that it refers to");
  if (!isSeq(list)) return editError(yaml, ["faults"], "the scenario has no list of faults");
  const item = list.items[index];
  if (item === undefined) {
    const count = list.items.length;
    return editError(yaml, ["faults"], `there is no fault ${index}: the list has ${count}, numbered from 0`);
  }
  return ok({ yaml, list, faults: (yaml.data as { faults: unknown[] }).faults });
}

function pairOfFaults({ document }: YamlText): Pair | undefined {
  if (!isMap(document.contents)) return undefined;
  return document.contents.items.find(({ key }) => nodeOf(key).toJSON() === "faults");
}

/**
 * Returns the splices that replace a single-item `faults` list with `[]`. For a block sequence, `[]` goes on the same
 * line as the `faults:` key.
 */
function emptyList(yaml: YamlText, list: YAMLSeq): Splice[] {
  const { text } = yaml;
  const end = endOf(text, list);
  if (list.flow === true) return [{ from: startOf(list), to: end, text: "[]" }];
  const key = nodeOf(pairOfFaults(yaml)!.key);
  const from = dashLine(text, startOf(nodeOf(list.items[0])), columnOf(yaml, list));
  return [insert(text.indexOf(":", endOf(text, key)) + 1, " []"), removeLines(text, from, end)];
}

/**
 * Applies the splices and verifies that the new text has the intended data. An edit to a YAML anchor could otherwise
 * change other values.
 */
function applyAndVerify(
  yaml: YamlText,
  index: number,
  splices: readonly Splice[],
  faults: readonly unknown[],
): EditResult {
  const text = splice(yaml.text, splices);
  if (parsesTo(text, { ...(yaml.data as object), faults })) return ok(text);
  return editError(
    yaml,
    ["faults", index],
    "this fault cannot be edited in place, for example because it uses a YAML anchor or a multiline string; edit the scenario text",
  );
}

function pickKeys(data: Entry, keys: readonly string[]): Entry {
  return Object.fromEntries(Object.entries(data).filter(([key]) => keys.includes(key)));
}

function editError(
  yaml: YamlText,
  path: readonly (string | number)[],
  problem: string,
  accepted?: readonly string[],
): Result<never, readonly InputError[]> {
  const location = locatePath(yaml, path) ?? { line: 1, column: 1 };
  return err([{ file: yaml.file, ...location, problem, ...(accepted === undefined ? {} : { accepted }) }]);
}
