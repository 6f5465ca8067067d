import { err, formatDuration, nearestName, ok, parseDuration, type Result } from "../../base/index.ts";
import { findMeant } from "../parse/schema-diagnostics.ts";
import type { TextProblem } from "../parse/diagnostic.ts";
import { stepAt } from "../../runtime/index.ts";
import { FRACTION_METRICS } from "./known-metrics.ts";
import { knownMetric, metricNames } from "./metric-names.ts";
import type { Scope, Unit } from "./metric.ts";

/** A metric of some nodes, in a span of time; of all nodes and the whole run unless they are given. */
export interface MetricRequest {
  readonly name: string;
  /** Names of clients or of replicas, by the metric's scope. */
  readonly of?: readonly string[];
  readonly fromUs?: number;
  /** Exclusive. */
  readonly toUs?: number;
  /** Of the operations that count only this one, from 1 in order of invocation. */
  readonly number?: number;
  /** Of a metric that waits for a level: the levels that are meant. */
  readonly atLeast?: number;
  readonly atMost?: number;
}

/** True where only a run that keeps its operations can answer. */
export function requiresHistory({ name, number }: MetricRequest): boolean {
  return number !== undefined || knownMetric(name)!.needsHistory;
}

/** Nodes and times that a request may name. */
export interface MetricNames extends Readonly<Record<Scope, readonly string[]>> {
  /** Nodes by the name of their system or group of clients. */
  readonly members?: ReadonlyMap<string, readonly string[]>;
  /** Nodes by the name of their region. A metric counts those that are in its scope. */
  readonly regions?: ReadonlyMap<string, readonly string[]>;
  /** The end of the run, µs. */
  readonly untilUs: number;
}

/** The clauses of a metric, for the reference. */
export const METRIC_CLAUSES =
  "a metric of some clients or replicas, in a span of time, or of one operation: latency p99 of c1 c2 from 2s to 6s, latency mean number 100; or the level that a time is counted to: time-until queue-length >= 100";

/** Words that begin a clause, with the key of a request that each sets. */
const KEYS = {
  of: "of",
  from: "fromUs",
  to: "toUs",
  number: "number",
  ">=": "atLeast",
  "<=": "atMost",
} as const;
const CLAUSES: readonly string[] = Object.keys(KEYS);
const FOLLOWED_BY: Readonly<Record<string, string>> = { of: "a node", fromUs: "a time", toUs: "a time" };

/** A request as its clauses are read. */
type Draft = { -readonly [key in keyof MetricRequest]: MetricRequest[key] };

const LEVEL_METRICS = metricNames.filter((name) => knownMetric(name)!.hasLevel);

interface Word {
  readonly text: string;
  readonly offset: number;
}

/** Reads `latency p99 of c1 from 2s to 6s`; clauses may come in any order, each once. Offsets count from the text's beginning. */
export function parseMetric(text: string, names: MetricNames): Result<MetricRequest, TextProblem> {
  const { name, clauses } = cut(text);
  const metric = knownMetric(name);
  if (metric === undefined) return err(unknownMetric(name));
  const request: Draft = { name };
  for (const [word, ...values] of clauses) {
    const problem = readClause(request, word!, values, names);
    if (problem !== undefined) return err(problem);
  }
  const problem = checkRequest(request, names.untilUs);
  if (problem !== undefined) return err({ problem, offset: 0 });
  // Events also occur at the last instant of a run. A span that ends there includes them, so that adjacent spans cover the run.
  if (request.toUs === names.untilUs) request.toUs++;
  return ok(request);
}

function unknownMetric(name: string): TextProblem {
  const nearest =
    findMeant(name, (known) => knownMetric(known) !== undefined) ?? nearestName(name, metricNames);
  // A claim about an error rate would mean the opposite if only the name were replaced.
  const note =
    nearest === "availability" && /^(error|failure)/i.test(name) ? ': it is 1 minus "availability"' : "";
  return {
    problem: `unknown metric "${name}"${note}${nearest === undefined ? ": see the list of metrics in docs/scenario-format.md" : ""}`,
    offset: 0,
    found: name,
    nearest,
  };
}

/** The unit to be written behind the number of a metric that a checked document asks for. */
export function unitOfMetric(text: string): Exclude<Unit, "1 or 0"> {
  const { unit } = knownMetric(cut(text).name)!;
  return unit === "1 or 0" ? "" : unit;
}

/** True for a metric that is 1 for yes and 0 for no: its mean over runs is a share of them. False for an unknown one. */
export function isYesOrNo(text: string): boolean {
  return knownMetric(cut(text).name)?.unit === "1 or 0";
}

/** Returns the greatest possible value of a metric. The least is always 0. */
export function maxOfMetric(text: string): number {
  return isYesOrNo(text) || FRACTION_METRICS.includes(cut(text).name) ? 1 : Infinity;
}

/** The metric's name, and each clause with the word that begins it. A clause has at least one value if any word follows. */
function cut(text: string): { readonly name: string; readonly clauses: readonly Word[][] } {
  const name: string[] = [];
  const clauses: Word[][] = [];
  for (const { 0: word, index: offset } of text.matchAll(/\S+/g)) {
    const last = clauses.at(-1);
    if (CLAUSES.includes(word) && name.length > 0 && last?.length !== 1)
      clauses.push([{ text: word, offset }]);
    else if (last === undefined) name.push(word);
    else last.push({ text: word, offset });
  }
  return { name: name.join(" "), clauses };
}

function readClause(
  request: Draft,
  { text: clause, offset }: Word,
  values: readonly Word[],
  names: MetricNames,
): TextProblem | undefined {
  const key = KEYS[clause as keyof typeof KEYS];
  if (request[key] !== undefined) return { problem: `"${clause}" is given twice`, offset };
  const [first, second] = values;
  if (first === undefined)
    return { problem: `"${clause}" is followed by ${FOLLOWED_BY[key] ?? "a number"}`, offset };
  if (key === "of") {
    request.of = values.flatMap(({ text }) => nodesMeant(text, knownMetric(request.name)!.scope, names));
    return checkNodes(request.name, values, names);
  }
  if (second !== undefined)
    return { problem: `"${second.text}" is not expected here`, offset: second.offset, accepted: CLAUSES };
  if (key !== "fromUs" && key !== "toUs") {
    request[key] = Number(first.text);
    return key === "number" ? checkNumber(request.name, first) : checkLevel(request.name, first);
  }
  const us = parseDuration(first.text);
  if (!us.ok) return { ...us.error, offset: first.offset };
  if (us.value < 0) return { problem: `the time ${first.text} is negative`, offset: first.offset };
  request[key] = us.value;
  return undefined;
}

/** The operation that a metric can be limited to. */
function checkNumber(name: string, { text, offset }: Word): TextProblem | undefined {
  const { scope, isSampled } = knownMetric(name)!;
  if (scope !== "clients" || isSampled)
    return { problem: `${name} is not about operations, of which one could be meant`, offset };
  return /^[1-9]\d*$/.test(text)
    ? undefined
    : { problem: `"${text}" is not the number of an operation`, offset, accepted: ["1", "100"] };
}

/** The level that a time is counted to. */
function checkLevel(name: string, { text, offset }: Word): TextProblem | undefined {
  if (!knownMetric(name)!.hasLevel)
    return { problem: `${name} is not a time until something is reached`, offset, accepted: LEVEL_METRICS };
  return /^\d+(\.\d+)?$/.test(text) ? undefined : { problem: `"${text}" is not a number`, offset };
}

/** Metrics of clients, each with the closest metric of a service. */
const COUNTERPARTS = [
  [/^(goodput|availability|operations-ok)$/, "requests-served"],
  [/^operations$/, "requests"],
] as const;

/** The nodes that a metric can be limited to. */
function checkNodes(name: string, nodes: readonly Word[], names: MetricNames): TextProblem | undefined {
  const { scope } = knownMetric(name)!;
  if (scope === undefined)
    return { problem: `${name} is counted over all nodes together`, offset: nodes[0]!.offset };
  const isCounted = ({ text }: Word): boolean =>
    nodesMeant(text, scope, names).every((node) => names[scope].includes(node));
  const unknown = nodes.find((node) => !isCounted(node));
  if (unknown === undefined) return undefined;
  const { text: found, offset } = unknown;
  const other = scope === "clients" ? "replicas" : "clients";
  const groups = Array.from(names.members?.keys() ?? []).filter((group) =>
    names.members!.get(group)!.every((node) => names[scope].includes(node)),
  );
  const accepted = [...names[scope], ...groups];
  const [member = found] = names.members?.get(found) ?? names.regions?.get(found) ?? [];
  if (![found, member].some((node) => names[other].includes(node)))
    return { problem: `unknown ${scope.slice(0, -1)} "${found}"`, offset, found, accepted };
  const group =
    names.members?.has(found) !== true
      ? `region without ${scope}`
      : scope === "clients"
        ? "system"
        : "client group";
  const kind = names[other].includes(found) ? other.slice(0, -1) : group;
  const counterpart = COUNTERPARTS.find(([pattern]) => pattern.test(name))?.[1];
  const hint = counterpart === undefined ? "" : `; for a service, see "${counterpart} of ${found}"`;
  // The name exists, so `found` is omitted and no similar name is suggested.
  return { problem: `${name} is measured at ${scope}, but "${found}" is a ${kind}${hint}`, offset, accepted };
}

/** Resolves the name of a node, system, client group or region. */
function nodesMeant(name: string, scope: Scope | undefined, names: MetricNames): readonly string[] {
  const inRegion =
    names.regions?.get(name)?.filter((node) => scope !== undefined && names[scope].includes(node)) ?? [];
  return inRegion.length > 0 ? inRegion : (names.members?.get(name) ?? [name]);
}

/** Checks the level and the span of time, once the whole request is known. */
function checkRequest(
  { name, fromUs, toUs, atLeast = 0, atMost = Infinity }: MetricRequest,
  untilUs: number,
): string | undefined {
  if (atLeast > atMost) return `no value is both >= ${atLeast} and <= ${atMost}`;
  if (fromUs === undefined && toUs === undefined) return undefined;
  if (!knownMetric(name)!.hasWindow) return `${name} can only be taken over the whole run`;
  const between = [fromUs, toUs].find((us) => us !== undefined && us !== untilUs && us % stepAt(us) !== 0);
  if (knownMetric(name)!.isSampled && between !== undefined)
    return `${name} is counted every ${formatDuration(stepAt(between))}, so ${formatDuration(between)} cannot be the end of a span`;
  return spanProblem(fromUs, toUs, untilUs);
}

/** Why no moment of the run is in a span of time; undefined when some are. */
export function spanProblem(fromUs = 0, toUs: number | undefined, untilUs: number): string | undefined {
  if (toUs !== undefined && toUs <= fromUs)
    return `the span from ${formatDuration(fromUs)} to ${formatDuration(toUs)} is empty`;
  const last = toUs ?? fromUs;
  return last > untilUs || fromUs >= untilUs
    ? `${formatDuration(last)} is after the end of the run at ${formatDuration(untilUs)}`
    : undefined;
}
