import type * as z from "zod";
import { nearestName } from "../../base/index.ts";
import { NAME } from "../../runtime/index.ts";
import { keysAt, schemasAt } from "../schema/json-schema.ts";
import { findTermAlias } from "../schema/aliases.ts";
import { programs } from "../programs.ts";
import { nameable } from "../schema/scenario-schema.ts";
import { missing, type Diagnostic, type SchemaExplainer } from "./diagnostic.ts";
import { valueAtPath, type Path } from "./source-location.ts";

/** Hints for features that users know from other tools, but that Lightcone has neither as a setting nor as a fault. */
const FEATURE_HINTS: ReadonlyMap<string, string> = new Map([
  [
    "autoscale",
    'set "autoscale" and "maxReplicas" on a service under "services"; they cannot change during a run',
  ],
  [
    "errorRate",
    'set "errorRate" on a service or an endpoint step, or use a "reconfigure" fault to change the error rate of a service during a run',
  ],
  [
    "backup",
    'add a repository under "services", such as { program: backup, nodes: 1, options: { source: db } }',
  ],
  ["restore", "send a command to the backup repository, such as { admin: vault, command: restore }"],
  ["destroy", "send a command to a node of the store, such as { admin: db1, command: destroy }"],
  ["pointInTime", 'set "pointInTime" in the options of the backup repository'],
  ["recordSize", 'set "valueSize" on the store'],
]);

const UPDATE_RETRY_HINT =
  'to repeat an update after a conflict, use "maxAttempts" with "write: cas"; to retry its failed calls, use "retry" in "policy"';

const PIN_HINT =
  'to pin calls to one node of a system, make them through a pooler, such as { program: pooler, calls: db, hosts: [db1] }; see "Pinned connections" in docs/connections.md';

/** Returns whether a client's `target` or a pooler's `hosts` is written in a system, or in one of its calls or steps. */
function isAttemptToPin(map: Path, key: string): boolean {
  const isCaller = map.length === 2 || map[2] === "calls" || map[2] === "endpoints";
  const isInPolicy = map.slice(2).includes("policy");
  return map[0] === "services" && isCaller && !isInPolicy && ["target", "readTarget", "hosts"].includes(key);
}

/** Keys with which users try to select the endpoint of a step's `call`, as in `op: write`. */
const GUESSES_FOR_ENDPOINT: ReadonlySet<string> = new Set([
  "op",
  "operation",
  "method",
  "endpoint",
  "action",
  "command",
  "f",
]);

/** Explains a key such as `op: write` or `write: true` next to the `call` of a step. */
function misplacedEndpoint(path: Path, data: unknown): Diagnostic | undefined {
  const [key, value] = [String(path.at(-1)), valueAtPath(data, path)];
  const call = valueAtPath(data, [...path.slice(0, -1), "call"]);
  const isFlag = value === true && (key === "read" || key === "write");
  const endpoint = isFlag ? key : GUESSES_FOR_ENDPOINT.has(key) ? value : undefined;
  if (!path.includes("endpoints") || typeof call !== "string" || typeof endpoint !== "string")
    return undefined;
  const problem = `"${key}" does not select an endpoint: write "call: ${call.split(".")[0]!}.${endpoint}"`;
  return { path, atKey: true, problem, found: key };
}

/** Keys that users often write instead of `to`, each mapped to the kind of fault in which that error occurs. */
const GUESSES_FOR_TO: ReadonlyMap<string, string> = new Map([
  ["rate", "load"],
  ["set", "reconfigure"],
]);

const DEFAULT_UNION_MESSAGE = "Invalid input";

type Issue = z.core.$ZodIssue;

export const schemaExplainer: SchemaExplainer = { toProblems, unknownKey };

/** Converts Zod issues for the data at `prefix` into diagnostics. */
function toProblems(issues: readonly Issue[], prefix: Path, data: unknown): Diagnostic[] {
  return issues.flatMap((issue) => issueToDiagnostics(issue, [...prefix, ...(issue.path as Path)], data));
}

function issueToDiagnostics(issue: Issue, path: Path, data: unknown): Diagnostic[] {
  switch (issue.code) {
    case "unrecognized_keys":
      return issue.keys.map(
        (key) => misplacedEndpoint([...path, key], data) ?? unknownKey([...path, key], data),
      );
    case "invalid_type":
      return [valueAtPath(data, path) === undefined ? missing(path) : wrongType(path, issue.expected, data)];
    case "invalid_value":
      return [misplacedEndpoint(path, data) ?? wrongValue(path, issue.values.map(String), data)];
    case "invalid_union":
      return wrongUnion(issue, path, data);
    case "invalid_key":
      return [
        {
          path,
          atKey: true,
          problem: issue.issues[0]?.message ?? "the key is not a valid name",
          found: String(path.at(-1)),
          nearest: toName(String(path.at(-1))),
        },
      ];
    case "custom":
      return [customIssueToDiagnostic(issue, path, data)];
    case "too_small":
      return [
        {
          path,
          ...foundAt(data, path),
          problem: `${boundSubject(issue.origin)} ${formatBound("at least", issue.minimum, issue.origin, issue.inclusive !== false)}`,
        },
      ];
    case "too_big":
      return [
        {
          path,
          ...foundAt(data, path),
          problem: `${boundSubject(issue.origin)} ${formatBound("at most", issue.maximum, issue.origin, issue.inclusive !== false)}`,
        },
      ];
    default:
      return [{ path, ...foundAt(data, path), problem: issue.message }];
  }
}

/** Suggests a valid name in place of an invalid one, such as `get-orders-id` for `GET /orders/{id}`. */
function toName(text: string): string | undefined {
  const name = text.toLowerCase().match(/\w+/g)?.join("-") ?? "";
  return NAME.test(name) && !NAME.test(text) ? name : undefined;
}

function unknownKey(path: Path, data: unknown): Diagnostic {
  const key = String(path.at(-1));
  const map = path.slice(0, -1);
  const accepted = keysAt(map, data);
  const problem = `unknown key "${key}"${isSplitRemainder(key) ? `: ${UNQUOTED_COMMA_HINT}` : ""}`;
  const unknown = { path, atKey: true, problem, found: key, accepted };
  if (
    key === "for" &&
    map.length === 2 &&
    map[0] === "faults" &&
    valueAtPath(data, [...map, "reconfigure"]) !== undefined
  )
    return {
      ...unknown,
      problem: `${problem}: to end a "reconfigure", add a second one with the original values`,
    };
  const fault = map.length === 2 && map[0] === "faults" ? GUESSES_FOR_TO.get(key) : undefined;
  if (fault !== undefined && valueAtPath(data, [...map, fault]) !== undefined)
    return { ...unknown, nearest: "to" };
  const program = valueAtPath(data, [...map, "program"]);
  const hint =
    (typeof program === "string" ? programs[program]?.hintFor?.(key) : undefined) ??
    FEATURE_HINTS.get(key) ??
    (key === "retry" && map.includes("endpoints") && valueAtPath(data, [...map, "update"]) !== undefined
      ? UPDATE_RETRY_HINT
      : undefined) ??
    (isAttemptToPin(map, key) ? PIN_HINT : undefined);
  if (hint !== undefined) return { ...unknown, getHint: () => hint };
  const suggestion = findTermAlias(key, (name) => appliesAt(map, name, data));
  if (suggestion === undefined)
    return {
      ...unknown,
      names: accepted,
      getHint: () => misplacedKeyHint(path, data) ?? otherProgramHint(path),
    };
  if (suggestion === "maxAttempts" && /retries$/i.test(key))
    return {
      ...unknown,
      problem: `${problem}: "maxAttempts" includes the first attempt, so add 1`,
      nearest: suggestion,
    };
  return suggestion.includes(".")
    ? { ...unknown, getHint: () => nestedKeyHint(map, suggestion.split("."), data) }
    : { ...unknown, nearest: suggestion };
}

/**
 * Returns whether the key `name`, which may be dotted, is valid in the map at a path. In a step, `maxAttempts` is valid
 * only with `write: cas`.
 */
function appliesAt(map: Path, name: string, data: unknown): boolean {
  if (name === "maxAttempts" && keysAt(map, data).includes("update"))
    return valueAtPath(data, [...map, "write"]) === "cas";
  return schemasAt([...map, ...name.split(".")], data).length > 0;
}

function programsWith(option: string): string[] {
  const has = ({ options }: (typeof programs)[string]): boolean =>
    Object.hasOwn((options as Partial<z.ZodObject>).shape ?? {}, option);
  // A controller's options are written in the system that it manages.
  const isManaged = Object.values(programs).some((entry) => entry.manages !== undefined && has(entry));
  return nameable(programs).flatMap(([name, entry]) =>
    has(entry) || (isManaged && entry.isManageable === true) ? name : [],
  );
}

/** Suggests a nested key, such as `maxAttempts` in `retry` for `retries`. */
function nestedKeyHint(map: Path, names: readonly string[], data: unknown): string {
  const description = schemasAt([...map, ...names], data)[0]?.description;
  const meaning = description === undefined ? "" : ` (${description})`;
  return `use "${names.at(-1)}" in "${names.slice(0, -1).join(".")}"${meaning}`;
}

/** Suggests the same key one level up, or a similar key one level down, such as `cluster.nodes` for a top-level `nodez`. */
function misplacedKeyHint(path: Path, data: unknown): string | undefined {
  const map = path.slice(0, -1);
  const [own, parent] = [String(path.at(-1)), map.at(-1)];
  // A rule has a `for` too, but with another meaning.
  if (own === "for" && map.includes("do"))
    return 'this action has no duration. To undo it, add a "wait" and another action to "do"';
  if (map.length > 2 && typeof parent === "string" && keysAt(map.slice(0, -1), data).includes(own))
    return `"${own}" belongs one level up, next to "${parent}"`;
  const parentByKey = new Map<string, string>();
  for (const parentKey of keysAt(map, data))
    for (const key of keysAt([...map, parentKey], data))
      if (!parentByKey.has(key)) parentByKey.set(key, parentKey);
  const nearest = nearestName(own, [...parentByKey.keys()]);
  return nearest === undefined ? undefined : `"${nearest}" belongs in "${parentByKey.get(nearest)}"`;
}

/**
 * Returns a hint if the unknown key is an option of other programs. For example, if the user sets `cdc` on a service,
 * the hint says that `cdc` is an option of the `single-node` program.
 */
function otherProgramHint(path: Path): string | undefined {
  const key = String(path.at(-1));
  // Give this hint only if the unknown key is a top-level option of a system, not a key nested inside an option such as
  // `healthCheck`.
  const map = path.slice(0, path.at(-2) === "options" ? -2 : -1);
  if (map.length !== (path[0] === "services" ? 2 : path[0] === "cluster" ? 1 : -1)) return undefined;
  const owners = programsWith(key);
  if (owners.length === 0) return undefined;
  const nested = nameable(programs)
    .filter(([name]) => !owners.includes(name))
    .flatMap(([name]) => optionsWith(key, name).map((option) => `${name} (in "${option}")`));
  return `"${key}" is an option of ${[...owners, ...nested].map((name) => `program: ${name}`).join(", ")}`;
}

/** Returns the options of a program that accept a key, either directly or in entries such as `consumerGroups.NAME`. */
function optionsWith(key: string, program: string): string[] {
  const data = { cluster: { program } };
  const at = ["cluster", "options"];
  return keysAt(at, data)
    .flatMap((option) => [[option], [option, "NAME"]])
    .filter((path) => keysAt([...at, ...path], data).includes(key))
    .map((path) => path.join("."));
}

const NOUNS: Readonly<Record<string, string>> = {
  string: "text",
  number: "a number",
  int: "a whole number",
  boolean: "true or false",
  object: "a map",
  record: "a map",
  array: "a list",
  tuple: "a list",
  null: "nothing",
};

function wrongType(path: Path, expected: string, data: unknown): Diagnostic {
  const { title, examples } = schemasAt(path, data).find(({ type }) => type === expected) ?? {};
  const noun = (examples && title) ?? NOUNS[expected] ?? expected;
  const keys = expected === "object" ? keysAt(path, data) : [];
  const accepted = keys.length === 0 ? noun : `${noun} with keys from { ${keys.join(", ")} }`;
  // In a `mix`, suggest `30` for `30%`. The entries are weights, so the meaning is the same.
  const weight = path.at(-2) === "mix" ? /^([\d.]+) ?%$/.exec(String(valueAtPath(data, path))) : null;
  return {
    path,
    problem: `${noun} is expected here`,
    ...foundAt(data, path),
    accepted: examples?.map(String) ?? [accepted],
    nearest: weight?.[1] ?? asCall(path, data),
  };
}

/** Rewrites a map such as `{ zipf: 1.1 }` as `zipf(1.1)`, if that form is accepted at `path`. */
function asCall(path: Path, data: unknown): string | undefined {
  const value = valueAtPath(data, path);
  const [entry, ...others] = typeof value === "object" && value !== null ? Object.entries(value) : [];
  if (entry === undefined || others.length > 0) return undefined;
  const [name, args] = [entry[0], [entry[1] as unknown].flat()];
  const forms = schemasAt(path, data).flatMap(({ examples = [] }) => examples.map(String));
  return forms.some((form) => form.startsWith(`${name}(`)) && args.every((arg) => typeof arg !== "object")
    ? `${name}(${args.join(", ")})`
    : undefined;
}

function wrongValue(path: Path, accepted: readonly string[], data: unknown): Diagnostic {
  const value = valueAtPath(data, path);
  if (value === undefined) return { ...missing(path), accepted };
  const name = typeof value === "string" ? value : JSON.stringify(value);
  if (path[0] === "lightcone") {
    return {
      path,
      problem: `unsupported format version; the current version is ${accepted.join(", ")}`,
      found: name,
    };
  }
  return {
    path,
    problem: `unknown ${nounAt(path)} "${name}"`,
    getHint: () => valueHint(path, name),
    found: name,
    accepted,
    names: accepted,
    nearest: findTermAlias(name, (known) => accepted.includes(known)),
  };
}

function valueHint(path: Path, value: string): string | undefined {
  if (path.at(-1) === "order" && /^lifo$/i.test(value))
    return 'only the "queueDiscipline" of a service can be lifo';
  if (path[0] === "faults" && path.at(-1) === "partition") return "list the groups, as in [[n1], [rest]]";
  return undefined;
}

/**
 * Returns the noun for the value at `path`: its key, such as `program`, or the singular for a list item (`kind` for
 * `kinds`).
 */
function nounAt(path: Path): string {
  if (path[0] === "checks") return "verdict";
  const key = path.findLast((part) => typeof part === "string") ?? "value";
  return typeof path.at(-1) === "number" ? key.replace(/s$/, "") : key;
}

/**
 * Returns the diagnostics of the union member that was most likely intended: the one with the most deeply nested
 * issues.
 */
function wrongUnion(
  issue: Extract<Issue, { code: "invalid_union" }>,
  path: Path,
  data: unknown,
): Diagnostic[] {
  const { discriminator, options } = issue as { discriminator?: string; options?: readonly unknown[] };
  if (discriminator !== undefined) {
    const at = path.at(-1) === discriminator ? path : [...path, discriminator];
    // Leave `undefined` out of the accepted values in the error message. Zod includes it if the key that selects the
    // union member may be omitted.
    const known = (options ?? constants(at, data)).filter((option) => option !== undefined);
    return [wrongValue(at, known.map(String), data)];
  }
  const link = wrongLink(path, data);
  if (link !== undefined) return [link];
  const forms = issue.errors.map((issues) => ({ issues, depth: depthOf(issues) }));
  const best = forms.reduce((a, b) => (b.depth > a.depth ? b : a));
  const examples = schemasAt(path, data).flatMap((form) => (form.type === "array" && form.examples) || []);
  // If a list is expected, show complete examples of valid lists in the error message. For a nested list, an example is
  // more helpful than "a list is expected here".
  const explain = (one: Issue): Diagnostic[] =>
    toProblems([one], path, data).map((problem) =>
      examples.length === 0 || one.code === "custom"
        ? problem
        : { ...problem, accepted: examples.map(String) },
    );
  const problems = best.issues.flatMap(explain);
  if (best.depth > 0) return problems;
  // Prefer a union's custom message to the list of its alternatives, which can contain dozens of keys.
  if (issue.message !== DEFAULT_UNION_MESSAGE)
    return [{ path, problem: issue.message, ...foundAt(data, path) }];
  const others = forms.flatMap(({ issues }) => issues.flatMap(explain));
  const accepted = Array.from(new Set(others.flatMap((problem) => problem.accepted ?? [])));
  return [{ ...problems[0]!, accepted }];
}

/** The node fault to suggest for each link fault. */
const NODE_FAULTS: Readonly<Record<string, string>> = { "slow-link": "slow-node", cut: "isolate" };

/** Reports a link fault whose value is not a pair of endpoints. */
function wrongLink(path: Path, data: unknown): Diagnostic | undefined {
  if (path.length !== 3 || path[0] !== "faults" || keysAt(path, data).join() !== "from,to") return undefined;
  const ends = [valueAtPath(data, path)].flat();
  if (ends.length === 2 || ends.some((end) => typeof end === "object")) return undefined;
  const fault = String(path[2]);
  const words = schemasAt(path, data).flatMap((form) => (typeof form.const === "string" ? form.const : []));
  const node = ends.length === 1 ? String(ends[0]) : undefined;
  const links = node === undefined ? ["[FROM, TO]"] : [`[${node}, TO]`, `[FROM, ${node}]`];
  const hint = fault in NODE_FAULTS ? `; for a node, use "${NODE_FAULTS[fault]}"` : "";
  return {
    path,
    problem: `"${fault}" requires a directed link with two ends${hint}`,
    ...foundAt(data, path),
    accepted: [...links, "{ from: FROM, to: TO }", ...words],
    nearest: node === undefined ? undefined : nearestName(node, words),
  };
}

/** Returns the length of the longest path among the issues, including those of nested unions. */
function depthOf(issues: readonly Issue[]): number {
  return issues.reduce((maxDepth, issue) => {
    const nested = issue.code === "invalid_union" ? depthOf(issue.errors.flat()) : 0;
    return Math.max(maxDepth, issue.path.length + nested);
  }, 0);
}

function constants(path: Path, data: unknown): readonly string[] {
  return keysAt(path, data);
}

const UNQUOTED_COMMA_HINT = "a comma ends a value inside braces, so put the whole value in quotes";

const KEY_DISTRIBUTION_HINT =
  '"keys" is a count, and the distribution belongs in "keyDistribution", as in { keys: 1000, keyDistribution: zipf(1) }';

const PURGE_HINT = 'to empty a cache or a queue, use "admin" with "command: purge"';

/** Hints for actions that users expect to be fault kinds but are not. */
const FAULT_HINTS: ReadonlyMap<string, string> = new Map([
  ["flush", PURGE_HINT],
  ["purge", PURGE_HINT],
  ...FEATURE_HINTS,
]);

function customIssueToDiagnostic(
  issue: Extract<Issue, { code: "custom" }>,
  path: Path,
  data: unknown,
): Diagnostic {
  const { found, accepted, names } = (issue.params ?? {}) as {
    found?: string;
    accepted?: readonly string[];
    names?: readonly string[];
  };
  if (
    valueAtPath(data, path) === undefined &&
    path.length > 0 &&
    valueAtPath(data, path.slice(0, -1)) !== undefined
  ) {
    return { ...missing(path), ...(accepted === undefined ? {} : { accepted }) };
  }
  const isKey = issue.message.startsWith("unknown key");
  const perSecond = /^"([\d.]+) ?(?:[rqt]ps|(?:req|requests|ops)\/s|\/sec)" is not a rate$/i.exec(
    issue.message,
  );
  const hint =
    isKey && path.length === 3 && path[0] === "faults"
      ? FAULT_HINTS.get(String(path[2]))
      : numberHint(path.at(-1), found ?? "");
  return {
    path,
    ...(isKey ? { atKey: true } : {}),
    ...(hint === undefined ? {} : { getHint: () => hint }),
    problem:
      isSplitAtComma(found) || (isKey && isSplitRemainder(String(path.at(-1))))
        ? `${issue.message}: ${UNQUOTED_COMMA_HINT}`
        : issue.message,
    ...(isKey ? { found: String(path.at(-1)) } : found === undefined ? foundAt(data, path) : { found }),
    ...(accepted === undefined ? {} : { accepted }),
    ...(accepted === undefined || !isKey || hint !== undefined
      ? names === undefined
        ? {}
        : { names }
      : { names: accepted }),
    nearest: isKey
      ? findTermAlias(String(path.at(-1)), (known) => accepted?.includes(known) === true)
      : asCall(path, data),
    ...(perSecond === null ? {} : { nearest: `${perSecond[1]}/s` }),
  };
}

/**
 * Returns a hint if a numeric setting was given a value that belongs under a different key, such as `zipf(1)` under
 * `keys`. `found` is the value as JSON.
 */
function numberHint(key: Path[number] | undefined, found: string): string | undefined {
  if (key === "keys" && /^(\{|"(zipf|uniform))/i.test(found)) return KEY_DISTRIBUTION_HINT;
  const mode = key === "acks" ? /^"(async|sync|semi-sync|all)"$/.exec(found)?.[1] : undefined;
  return mode && `use "mode: ${mode === "all" ? "sync" : mode}" instead of "acks"`;
}

/** Returns whether YAML cut the value at a comma, as it does in the flow mapping `{ latency: uniform(1ms, 9ms) }`. */
function isSplitAtComma(found: string | undefined): boolean {
  return found !== undefined && /^"[^)]*\([^)]*"$/.test(found);
}

/** Returns whether a key is the remainder of a value that YAML cut at a comma, such as `9ms)`. */
function isSplitRemainder(key: string): boolean {
  return /^[^(]*\)$/.test(key);
}

function boundSubject(origin: string): string {
  if (origin === "array" || origin === "set") return "the list must have";
  return origin === "string" ? "the text must have" : "the number must be";
}

function formatBound(word: string, limit: number | bigint, origin: string, inclusive: boolean): string {
  const units = limit === 1 ? [" entry", " character"] : [" entries", " characters"];
  const unit = origin === "array" ? units[0]! : origin === "string" ? units[1]! : "";
  const strict = word === "at least" ? "more than" : "less than";
  return `${inclusive ? word : strict} ${limit}${unit}`;
}

function foundAt(data: unknown, path: Path): { found: string } | Record<string, never> {
  const value = valueAtPath(data, path);
  if (value === undefined) return {};
  const text = JSON.stringify(value) ?? "nothing";
  return { found: text.length > 60 ? `${text.slice(0, 59)}…` : text };
}
