/** Builds the `policy` that replaces the version 1 timeout and retry keys of clients and load balancers. */
import { isDeepEqual, isRecord } from "../../base/index.ts";
import { valueAtPath, withValueAt, type Path } from "../parse/source-location.ts";
import { entryRule, type Data, type Rule } from "./v1-table.ts";

/** A path within a policy, and its version 2 value. */
export type PolicyEntry = readonly [path: Path, value: unknown];

/** A map whose rule has `policy`, such as a client group. */
export interface PolicyOwner {
  readonly data: Data;
  readonly rule: Rule;
  /** Converts the value of one of its entries. */
  readonly convert: (value: unknown, rule: Rule) => unknown;
}

/** Returns whether the entry with this version 1 key and version 2 path moves into `policy`. */
export function movesToPolicy(key: string, path: readonly string[]): boolean {
  return key !== "policy" && path[0] === "policy";
}

/** Returns the version 2 policy of a map, after applying the `changes` that version 1 settings make to it. */
export function toPolicy({ data, rule, convert }: PolicyOwner, changes: readonly PolicyEntry[] = []): Data {
  const owner = { ...rule.policy!.inherited, ...data };
  const entries = Object.entries(owner).flatMap(([key, value]): PolicyEntry[] => {
    const entry = entryRule(rule, key, value, (other) => owner[other]);
    return movesToPolicy(key, entry.path) ? [[entry.path.slice(1), convert(value, entry.rule)]] : [];
  });
  const moved = [...entries, ...changes];
  const policy = withEntries(owner["policy"], moved);
  const implied = rule.policy!.implied?.(policy, withEntries({}, moved), owner) ?? {};
  const { preset, ...rest } = withEntries(
    policy,
    Object.entries(implied).map(([path, value]) => [path.split("."), value]),
  );
  return preset === undefined ? rest : { preset, ...rest };
}

/** Returns the additional entries that `change` needs to keep its version 1 behavior. */
export function impliedEntries(owner: PolicyOwner, change: PolicyEntry): PolicyEntry[] {
  const { data, rule } = owner;
  const hasPolicy = Object.entries(data).some(
    ([key, value]) => entryRule(rule, key, value, (other) => data[other]).path[0] === "policy",
  );
  const actual = withEntries(hasPolicy ? toPolicy(owner) : {}, [change]);
  return leavesOf(toPolicy(owner, [change])).filter(
    ([path, value]) => !isDeepEqual(path, change[0]) && !isDeepEqual(value, valueAtPath(actual, path)),
  );
}

export function withEntries(policy: unknown, entries: readonly PolicyEntry[]): Data {
  return entries.reduce<Data>(
    (all, [path, value]) => withValueAt(all, path, value) as Data,
    isRecord(policy) ? policy : {},
  );
}

function leavesOf(value: unknown, path: Path = []): PolicyEntry[] {
  if (!isRecord(value)) return [[path, value]];
  return Object.entries(value).flatMap(([key, child]) => leavesOf(child, [...path, key]));
}
