import type { InputError } from "../../../base/index.ts";
import { yamlLocationAt, type YamlLocation } from "../common/yaml-location.ts";
import { formatWordList } from "../../shared/format/list.ts";

type Path = readonly (string | number)[];

/**
 * Singular and plural nouns for scenario lists whose entries are described by a count, such as "two claims", instead of
 * by name.
 */
const COUNTED: Readonly<Record<string, readonly [one: string, many: string]>> = {
  claims: ["claim", "claims"],
  script: ["step of the script", "steps of the script"],
};
const NUMBERS = ["no", "a", "two", "three", "four", "five", "six"];

/**
 * Describes the distinct scenario elements that the errors point to, such as `initialLeader`, `c1's target`, or
 * `two claims`.
 */
export function describeReferences(
  text: string,
  errors: readonly Pick<InputError, "line" | "column">[],
): string {
  const paths = errors.flatMap(({ line, column }) => pathAt(text, line, column) ?? []);
  const counts = new Map<string, Set<string>>();
  const descriptions = new Set<string>();
  for (const { path, data } of paths) {
    const list = path.find((key) => Object.hasOwn(COUNTED, key));
    if (list === undefined) descriptions.add(describePath(path, data));
    else {
      const entries = counts.get(String(list)) ?? new Set();
      counts.set(String(list), entries.add(path.slice(0, path.indexOf(list) + 2).join(" ")));
    }
  }
  const counted = Array.from(counts, ([list, { size }]) => {
    const [one, many] = COUNTED[list]!;
    return `${NUMBERS[size] ?? size} ${size === 1 ? one : many}`;
  });
  return formatWordList([...descriptions, ...counted]);
}

function pathAt(text: string, line: number, column: number): YamlLocation | undefined {
  if (line === 0) return undefined;
  const before = text.split("\n").slice(0, line - 1);
  const offset = before.reduce((sum, { length }) => sum + length + 1, column - 1);
  return yamlLocationAt(text, offset);
}

function describePath(path: Path, data: unknown): string {
  const keys = path.filter((key) => typeof key === "string");
  const last = keys.at(-1) ?? "the scenario";
  if (keys[0] === "faults") return `the ${kindOf(path, data) ?? "fault"}`;
  const at = keys.indexOf("overrides");
  return at >= 0 && keys.length > at + 2 ? `${keys[at + 1]}'s ${last}` : last;
}

/** Returns the key that identifies a fault entry's kind. */
function kindOf(path: Path, data: unknown): string | undefined {
  const key = path[2];
  const { faults = [] } = data as { readonly faults?: readonly object[] };
  return typeof key === "string"
    ? key
    : Object.keys(faults[Number(path[1])] ?? {}).find((one) => one !== "at" && one !== "for");
}
