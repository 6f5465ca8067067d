import type { InputError } from "../../base/index.ts";
import { dateUs } from "./date-us.ts";
import { operationName } from "./operation-names.ts";
import type { FieldName, OtherField, RawEntry } from "./raw-entry.ts";
import { errorAt, type Places } from "../formats/source.ts";
import { looksLikeTransaction, STEP_LISTS } from "./told-steps.ts";
import type { Value } from "../value.ts";
import { withoutColon } from "../words.ts";

/** Names that recorders give to the fields of an entry, in lower case without `_` and `-`, the surest first. */
const USUAL: Readonly<Record<FieldName, readonly string[]>> = {
  type: ["event", "phase", "status", "state", "kind", "outcome", "committed"],
  process: ["client", "clientid", "proc", "pid", "worker", "thread", "session", "sessionid", "sid", "p"],
  f: ["op", "operation", "action", "method", "function", "command", "cmd"],
  key: ["k", "register", "object", "obj"],
  value: ["v", "val"],
  time: ["timens", "nanos", "timestamp", "ts", "@timestamp", "t"],
  timeUs: ["timemicros", "micros"],
  error: ["err", "reason"],
};

/** What is given and what is answered. Each is the value of one kind of entry only. */
const GIVEN = ["input", "arg", "args", "argument"];
const ANSWERED = ["output", "result", "ret", "return", "returned", "response", "answer"];

/** Names that may mean a field, and may mean something else: never read, and named in errors. */
const PERHAPS: Readonly<Partial<Record<FieldName, readonly string[]>>> = {
  key: ["item", "row"],
  time: ["index"],
};

const IN_NANOSECONDS = ["timens", "nanos"];

interface Role {
  readonly field: FieldName;
  /** Less is surer. */
  readonly rank: number;
  readonly only?: "given" | "answered" | "steps";
}

const roles = new Map<string, Role | undefined>();

/** Two clients or two objects may not be told apart by two names of one field, so these may not change within a file. */
const STEADY = ["process", "key"] as const;

/**
 * Reads the fields of a file's entries that have another usual name, such as `client` for `process`.
 *
 * Decision: only where the entry has no field of the true name, and where the other name can mean nothing else. Counter-example to
 * reading all that come near: `item` is the object of one recorder, and what another one adds to a set.
 */
export class UsualNames {
  readonly #read = new Map<FieldName, Set<string>>();
  readonly #steady = new Map<FieldName, string>();
  /** Some time was a number whose unit its name does not tell. */
  hasUnitlessTimes = false;

  apply(raw: RawEntry, places: Places): InputError | undefined {
    const found = raw.others.length === 0 ? undefined : findRoles(raw);
    if (found !== undefined) for (const [field, other] of found) this.#take(raw, field, other);
    for (const field of STEADY) {
      if (raw.fields[field] === undefined) continue;
      const name = found?.get(field)?.name ?? field;
      const before = this.#steady.get(field);
      if (before === undefined) this.#steady.set(field, name);
      else if (before !== name) {
        const problem = `\`${name}\` stands here for what was called \`${before}\` before`;
        return errorAt(places, raw.offsets[field], problem, { found: name, accepted: [before] });
      }
    }
    return undefined;
  }

  /** One sentence; undefined where every field had its own name. */
  describe(): string | undefined {
    const pairs = [...this.#read].map(([field, names]) => {
      const quoted = [...names].map((name) => `\`${name}\``).join(" and ");
      return `${quoted} as \`${field}\``;
    });
    return pairs.length === 0 ? undefined : `Fields read under other names: ${pairs.join(", ")}.`;
  }

  #take(raw: RawEntry, field: FieldName, other: OtherField): void {
    const date = field === "time" && typeof other.value === "string" ? dateUs(other.value) : undefined;
    const value = meantBy(field, other.value);
    raw.fields[date === undefined ? field : "timeUs"] = date ?? value;
    raw.offsets[field] = other.offset;
    raw.others.splice(raw.others.indexOf(other), 1);
    if (field === "error" && other.value === "") raw.fields.error = null;
    if (field === "time" && date === undefined && !IN_NANOSECONDS.includes(bareName(other.name)))
      this.hasUnitlessTimes = true;
    const names = this.#read.get(field) ?? new Set();
    this.#read.set(field, names.add(other.name));
  }
}

function meantBy(field: FieldName, value: Value): Value {
  if (field === "f" && typeof value === "string") return operationName(value);
  // `committed`
  if (field === "type" && typeof value === "boolean") return value ? "ok" : "fail";
  return value;
}

/** The fields of an entry that are missing under their own names, with the surest other one. */
function findRoles(raw: RawEntry): Map<FieldName, OtherField> | undefined {
  let found: Map<FieldName, OtherField> | undefined;
  for (const other of raw.others) {
    const role = roleOf(other.name);
    if (role === undefined || raw.fields[role.field] !== undefined || !fits(role, raw, other)) continue;
    found ??= new Map();
    const before = found.get(role.field);
    if (before === undefined || role.rank < roleOf(before.name)!.rank) found.set(role.field, other);
  }
  return found;
}

/** An input is the value of an invocation, an output that of a completion. A transaction has no key of its own. */
function fits({ field, only }: Role, { fields, others }: RawEntry, { value }: OtherField): boolean {
  if (field === "time") return fields.timeUs === undefined;
  if (only === undefined) return true;
  if (only === "steps") return looksLikeTransaction(value);
  const type = fields.type ?? others.find(({ name }) => roleOf(name)?.field === "type")?.value;
  return (entryTypeOf(type) === "invoke") === (only === "given");
}

function roleOf(name: string): Role | undefined {
  if (!roles.has(name)) roles.set(name, findRole(bareName(name)));
  return roles.get(name);
}

function findRole(name: string): Role | undefined {
  for (const [field, names] of Object.entries(USUAL) as [FieldName, readonly string[]][]) {
    const rank = names.indexOf(name);
    if (rank >= 0) return { field, rank };
  }
  if (GIVEN.includes(name)) return { field: "value", rank: 10, only: "given" };
  if (STEP_LISTS.includes(name)) return { field: "value", rank: 0, only: "steps" };
  return ANSWERED.includes(name) ? { field: "value", rank: 10, only: "answered" } : undefined;
}

/** True when `other` is a usual name for what an entry calls `field`, also one that is not sure enough to be read. */
export function isOtherNameOf(field: FieldName, other: string): boolean {
  const name = bareName(other);
  return roleOf(other)?.field === field || (PERHAPS[field]?.includes(name) ?? false);
}

function bareName(name: string): string {
  return name.toLowerCase().replace(/[_-]/g, "");
}

/** Words for the type of an entry. An error may have come after the operation took effect: nobody knows. */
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

/** The type that a word means; undefined for any other. */
export function entryTypeOf(word: unknown): "invoke" | "ok" | "fail" | "info" | undefined {
  if (typeof word !== "string") return undefined;
  const bare = withoutColon(word);
  const name = Object.hasOwn(TYPES, bare) ? bare : bare.toLowerCase();
  return Object.hasOwn(TYPES, name) ? TYPES[name] : undefined;
}
