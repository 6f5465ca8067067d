import type { InputError } from "../../base/index.ts";
import { parseIsoDateUs } from "./date-us.ts";
import { looksLikeTransaction, operationName, STEP_LISTS } from "./normalize-steps.ts";
import type { FieldName, OtherField, RawEntry } from "./raw-entry.ts";
import { errorAt, type SourceLocator } from "../formats/source.ts";
import type { Value } from "../value.ts";
import { withoutColon } from "../intern.ts";

/** Aliases for entry fields, in priority order. Names are lowercase, without `_` or `-`. */
const FIELD_ALIASES: Readonly<Record<FieldName, readonly string[]>> = {
  type: ["event", "phase", "status", "state", "kind", "outcome", "committed"],
  process: ["client", "clientid", "proc", "pid", "worker", "thread", "session", "sessionid", "sid", "p"],
  f: ["op", "operation", "action", "method", "function", "command", "cmd"],
  key: ["k", "register", "object", "obj"],
  value: ["v", "val"],
  time: ["timens", "nanos", "timestamp", "ts", "@timestamp", "t"],
  timeUs: ["timemicros", "micros"],
  error: ["err", "reason"],
};

/** Aliases for `value`. Input names apply only to invocations, and output names only to completions. */
const INPUT_ALIASES = ["input", "arg", "args", "argument"];
const OUTPUT_ALIASES = ["output", "result", "ret", "return", "returned", "response", "answer"];

/** Ambiguous aliases. They are never applied, only mentioned in error messages. */
const AMBIGUOUS_ALIASES: Readonly<Partial<Record<FieldName, readonly string[]>>> = {
  key: ["item", "row"],
  time: ["index"],
};

const IN_NANOSECONDS = ["timens", "nanos"];

interface Role {
  readonly field: FieldName;
  /**
   * If an entry has several aliases for the same field, such as `client` and `thread` for `process`, the one with the
   * lowest rank is used.
   */
  readonly rank: number;
  readonly appliesTo?: "invocation" | "completion" | "steps";
}

const roles = new Map<string, Role | undefined>();

/**
 * Fields for which a file must use the same alias in every entry. Otherwise, `client: 1` and `thread: 1` would be
 * merged into one process even if they are different clients. The same applies to keys.
 */
const CONSISTENTLY_NAMED_FIELDS = ["process", "key"] as const;

/**
 * Resolves field aliases in a file's entries, such as `client` for `process`.
 *
 * An alias applies only if the entry lacks the canonical field and the alias is unambiguous. For example, `item` is not
 * applied: one recorder uses it for the object, another for the element added to a set.
 */
export class FieldAliasResolver {
  readonly #appliedAliases = new Map<FieldName, Set<string>>();
  readonly #firstAliases = new Map<FieldName, string>();
  /** Whether any timestamp was a number whose field name does not indicate a unit. */
  hasUnitlessTimes = false;

  apply(raw: RawEntry, locator: SourceLocator): InputError | undefined {
    const found = raw.others.length === 0 ? undefined : findRoles(raw);
    if (found !== undefined) for (const [field, other] of found) this.#applyAlias(raw, field, other);
    for (const field of CONSISTENTLY_NAMED_FIELDS) {
      if (raw.fields[field] === undefined) continue;
      const name = found?.get(field)?.name ?? field;
      const before = this.#firstAliases.get(field);
      if (before === undefined) this.#firstAliases.set(field, name);
      else if (before !== name) {
        const problem = `\`${name}\` is used here for the field that earlier entries call \`${before}\`; use the same name in every entry`;
        return errorAt(locator, raw.offsets[field], problem, { found: name, accepted: [before] });
      }
    }
    return undefined;
  }

  /** Returns a note listing the aliases that were applied, or undefined if there were none. */
  describe(): string | undefined {
    const pairs = [...this.#appliedAliases].map(([field, names]) => {
      const quoted = [...names].map((name) => `\`${name}\``).join(" and ");
      return `${quoted} as \`${field}\``;
    });
    return pairs.length === 0 ? undefined : `Fields read under other names: ${pairs.join(", ")}.`;
  }

  #applyAlias(raw: RawEntry, field: FieldName, other: OtherField): void {
    const date =
      field === "time" && typeof other.value === "string" ? parseIsoDateUs(other.value) : undefined;
    const value = normalizeFieldValue(field, other.value);
    raw.fields[date === undefined ? field : "timeUs"] = date ?? value;
    raw.offsets[field] = other.offset;
    raw.others.splice(raw.others.indexOf(other), 1);
    if (field === "error" && other.value === "") raw.fields.error = null;
    if (field === "time" && date === undefined && !IN_NANOSECONDS.includes(bareName(other.name)))
      this.hasUnitlessTimes = true;
    const names = this.#appliedAliases.get(field) ?? new Set();
    this.#appliedAliases.set(field, names.add(other.name));
  }
}

function normalizeFieldValue(field: FieldName, value: Value): Value {
  if (field === "f" && typeof value === "string") return operationName(value);
  // A boolean type comes from the `committed` alias.
  if (field === "type" && typeof value === "boolean") return value ? "ok" : "fail";
  return value;
}

/** Maps each missing canonical field to the entry's highest-priority alias for it. */
function findRoles(raw: RawEntry): Map<FieldName, OtherField> | undefined {
  let found: Map<FieldName, OtherField> | undefined;
  for (const other of raw.others) {
    const role = roleOf(other.name);
    if (role === undefined || raw.fields[role.field] !== undefined || !aliasApplies(role, raw, other))
      continue;
    found ??= new Map();
    const before = found.get(role.field);
    if (before === undefined || role.rank < roleOf(before.name)!.rank) found.set(role.field, other);
  }
  return found;
}

/**
 * Returns whether an alternative field name, such as `result` for `value`, may be used in this entry.
 *
 * - An input name, such as `args`, applies only to an invocation.
 * - An output name, such as `result`, applies only to a completion.
 * - A name for a list of transaction steps applies only if the field's value looks like such a list.
 */
function aliasApplies(
  { field, appliesTo }: Role,
  { fields, others }: RawEntry,
  { value }: OtherField,
): boolean {
  if (field === "time") return fields.timeUs === undefined;
  if (appliesTo === undefined) return true;
  if (appliesTo === "steps") return looksLikeTransaction(value);
  const type = fields.type ?? others.find(({ name }) => roleOf(name)?.field === "type")?.value;
  return (entryTypeOf(type) === "invoke") === (appliesTo === "invocation");
}

function roleOf(name: string): Role | undefined {
  if (!roles.has(name)) roles.set(name, findRole(bareName(name)));
  return roles.get(name);
}

function findRole(name: string): Role | undefined {
  for (const [field, names] of Object.entries(FIELD_ALIASES) as [FieldName, readonly string[]][]) {
    const rank = names.indexOf(name);
    if (rank >= 0) return { field, rank };
  }
  if (INPUT_ALIASES.includes(name)) return { field: "value", rank: 10, appliesTo: "invocation" };
  if (STEP_LISTS.includes(name)) return { field: "value", rank: 0, appliesTo: "steps" };
  return OUTPUT_ALIASES.includes(name) ? { field: "value", rank: 10, appliesTo: "completion" } : undefined;
}

/**
 * Returns whether `other` looks like another name for `field`. This includes ambiguous names, such as `item` for `key`,
 * which the parser mentions in error messages but does not accept as that field.
 */
export function isFieldAlias(field: FieldName, other: string): boolean {
  const name = bareName(other);
  return roleOf(other)?.field === field || (AMBIGUOUS_ALIASES[field]?.includes(name) ?? false);
}

function bareName(name: string): string {
  return name.toLowerCase().replace(/[_-]/g, "");
}

/** Aliases for entry types. `error` maps to `info` because the operation may have taken effect before the error. */
const TYPES: Readonly<Record<string, "invoke" | "ok" | "fail" | "info">> = {
  invoke: "invoke",
  invocation: "invoke",
  call: "invoke",
  start: "invoke",
  begin: "invoke",
  request: "invoke",
  ok: "ok",
  return: "ok",
  response: "ok",
  success: "ok",
  succeeded: "ok",
  complete: "ok",
  completed: "ok",
  end: "ok",
  commit: "ok",
  committed: "ok",
  abort: "fail",
  aborted: "fail",
  fail: "fail",
  failed: "fail",
  failure: "fail",
  info: "info",
  error: "info",
  timeout: "info",
  unknown: "info",
  indeterminate: "info",
  ambiguous: "info",
  pending: "info",
};
const TYPES_BY_NAME = new Map(Object.entries(TYPES));

/** Returns the entry type that `word` denotes, or undefined if it is not recognized. */
export function entryTypeOf(word: unknown): "invoke" | "ok" | "fail" | "info" | undefined {
  if (typeof word !== "string") return undefined;
  const bare = withoutColon(word);
  return TYPES_BY_NAME.get(bare) ?? TYPES_BY_NAME.get(bare.toLowerCase());
}
