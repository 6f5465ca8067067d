import { err, formatDuration, ok, parseDuration, type Result } from "../../base/index.ts";
import {
  splitClauses,
  validateClauses,
  type CallToken,
  type Clause,
  type Word,
} from "../expressions/tokens.ts";
import { parseError } from "../expressions/parse-expression.ts";
import type { TextDiagnostic } from "../parse/diagnostic.ts";
import { stepAt, type NodeId } from "../../runtime/index.ts";
import { ROUTER_PROGRAM } from "../../services/index.ts";
import { programs } from "../programs.ts";
import { knownMetric, metricNames } from "./metric-names.ts";
import type { Scope, Unit } from "./metric.ts";
import type { Suggestions } from "../parse/yaml-text.ts";
import { type TallyScope } from "../../metrics/index.ts";

/** A metric for a set of nodes over a time span. Defaults to all nodes and the whole run. */
export interface MetricRequest {
  readonly name: string;
  /** The names of clients or replicas, depending on the metric's scope. */
  readonly of?: readonly string[];
  /**
   * The endpoint to select. A client metric selects calls to this endpoint, and a server metric selects requests that
   * it served.
   */
  readonly endpoint?: string;
  /** A caller and a callee, as in `shop->stock`. */
  readonly edge?: string;
  /** The name of a pool or lock. */
  readonly resource?: string;
  readonly fromUs?: number;
  /** The exclusive end of the time span that the metric covers, in microseconds. */
  readonly toUs?: number;
  /**
   * Restricts the metric to a single operation: the nth that the selected clients invoked in the time span, counting
   * from 1.
   */
  readonly number?: number;
  /** For a `time-until` metric, the lower end of the range that it waits for. `atMost` is the upper end. */
  readonly atLeast?: number;
  readonly atMost?: number;
}

/** Returns whether the metric can be computed only from a run that records its history. */
export function requiresHistory({ name, number }: MetricRequest): boolean {
  return number !== undefined || knownMetric(name)!.needsHistory;
}

/** The nodes and times that the clauses of a `MetricRequest` may refer to. */
export interface MetricNames extends Readonly<Record<Scope, readonly string[]>> {
  /** The nodes of each system or client group, by name. */
  readonly members?: ReadonlyMap<string, readonly string[]>;
  /** The names of the sharded systems. */
  readonly sharded?: ReadonlySet<string>;
  /**
   * The nodes of each region, by name. A metric uses only the region's clients or only its replicas, depending on the
   * metric's scope.
   */
  readonly regions?: ReadonlyMap<string, readonly string[]>;
  /** The endpoints that each replica serves and that each client calls, by node name. */
  readonly endpointsOf?: (node: string) => readonly string[];
  /** The pools and local locks of each replica, by node name. */
  readonly resourcesOf?: (node: string) => readonly string[];
  /** The edges of the call graph. See `formatEdge`. */
  readonly edges?: readonly string[];
  /** Whether the scenario has `prices`. */
  readonly hasPrices?: boolean;
  /** The end of the run. */
  readonly untilUs: number;
  readonly suggestions?: Suggestions | undefined;
}

/** The text that describes metric clauses (`of`, `from`, `to` and so on) in the reference documentation. */
export const METRIC_CLAUSES =
  "A metric name, followed by clauses that restrict what it measures. Clauses select clients or replicas (of), an endpoint, an edge, a pool or lock (resource), a time span (from, to) or one operation (number). Examples: latency p99 of c1 c2 from 2s to 6s, availability endpoint checkout, call-error-rate edge shop->stock, resource-utilization resource db, latency mean number 100. A time-until metric takes a threshold: time-until queue-length >= 100";

/** Maps each clause keyword to the request field that it sets. */
const KEYS = {
  of: "of",
  endpoint: "endpoint",
  edge: "edge",
  resource: "resource",
  from: "fromUs",
  to: "toUs",
  number: "number",
  ">=": "atLeast",
  "<=": "atMost",
} as const;
const CLAUSES: readonly string[] = Object.keys(KEYS);
const KEYWORDS = {
  of: "a node",
  endpoint: "an endpoint",
  edge: "a caller and a callee, such as shop->stock",
  resource: "a pool or lock",
  from: "a time",
  to: "a time",
  number: "a number",
  ">=": "a number",
  "<=": "a number",
} satisfies Record<keyof typeof KEYS, string>;

/** A mutable request that is filled in as its clauses are parsed. */
type Draft = { -readonly [key in keyof MetricRequest]: MetricRequest[key] };

/**
 * Parses a request such as `latency p99 of c1 from 2s to 6s`. Clauses may appear in any order, each at most once. Error
 * offsets are relative to the start of `text`.
 */
export function parseMetric(text: string, names: MetricNames): Result<MetricRequest, TextDiagnostic> {
  const name = metricNameOf(text);
  if (!metricNames().includes(name)) return err(unknownMetric(name, names));
  if (knownMetric(name)!.needsPrices && names.hasPrices !== true)
    return err({
      problem: `${name} requires \`prices\` at the top level of the scenario`,
      offset: 0,
      accepted: ["prices: { replicaHour: 0.10, crossZoneGB: 0.02 }"],
    });
  const { clauses } = splitClauses(text, KEYWORDS);
  const malformed = validateClauses(clauses, KEYWORDS);
  if (malformed !== undefined) return err(malformed);
  const request: Draft = { name };
  for (const clause of clauses) {
    const problem = parseClause(request, clause, names);
    if (problem !== undefined) return err(problem);
  }
  const endpoint = clauses.find(({ keyword }) => keyword.text === "endpoint")?.values[0];
  const unknownEndpoint = endpoint && checkEndpoint(request, endpoint, names);
  if (unknownEndpoint !== undefined) return err(unknownEndpoint);
  const resource = clauses.find(({ keyword }) => keyword.text === "resource")?.values[0];
  const unknownResource = resource && checkResource(request, resource, names);
  if (unknownResource !== undefined) return err(unknownResource);
  const problem = checkRequest(request, names.untilUs);
  if (problem !== undefined) return err({ problem, offset: 0 });
  // Spans exclude their end, but events also occur at the last instant of a run. Extend a span that ends there to
  // include those events, so that adjacent spans cover the whole run.
  if (request.toUs === names.untilUs) request.toUs++;
  return ok(request);
}

/** Returns whether a word starts a clause, so that it cannot be the name of a metric. */
export function isClauseKeyword(word: string): boolean {
  return CLAUSES.includes(word);
}

function unknownMetric(name: string, { suggestions }: MetricNames): TextDiagnostic {
  const nearest = suggestions?.nearestMetric(name);
  return {
    problem: `unknown metric "${name}"${nearest === undefined ? ": see the list of metrics in docs/scenario-format.md" : ""}`,
    offset: 0,
    found: name,
    nearest,
  };
}

/** Returns the unit to print after a metric's value. `text` must be a valid metric name, optionally with clauses. */
export function unitOfMetric(text: string): Exclude<Unit, "1 or 0"> {
  const { unit } = knownMetric(metricNameOf(text))!;
  return unit === "1 or 0" ? "" : unit;
}

/**
 * Returns whether a metric is boolean (1 or 0), so that its mean over runs is a proportion. Returns false for an
 * unknown metric.
 */
export function isBooleanMetric(text: string): boolean {
  return knownMetric(metricNameOf(text))?.unit === "1 or 0";
}

/** Returns whether a metric is a fraction from 0 to 1, such as `availability`. */
export function isFractionMetric(text: string): boolean {
  return knownMetric(metricNameOf(text))?.isFraction === true;
}

/** Returns whether a metric is printed as a percentage. Unlike a fraction, an error budget can exceed 100%. */
export function isPercentMetric(text: string): boolean {
  return isFractionMetric(text) || metricNameOf(text) === "error-budget";
}

/** Returns whether a metric is an amount of money, such as `cost`. */
export function isCostMetric(text: string): boolean {
  return knownMetric(metricNameOf(text))?.needsPrices === true;
}

/** Returns the maximum possible value of a metric. The minimum is always 0. */
export function maxOfMetric(text: string): number {
  return isBooleanMetric(text) || isFractionMetric(text) ? 1 : Infinity;
}

/** Returns the metric name without its clauses: `latency p99` for `latency p99 of c1`. */
export function metricNameOf(text: string): string {
  return splitClauses(text, KEYWORDS).subject.trim().replaceAll(/\s+/g, " ");
}

/**
 * Maps each named argument of `metric(…)` to the equivalent keyword in a metric's text. For example, `client=c1` is
 * equivalent to `of c1`.
 */
const CLAUSE_OF: Readonly<Record<string, string>> = {
  client: "of",
  node: "of",
  endpoint: "endpoint",
  edge: "edge",
  resource: "resource",
  from: "from",
  to: "to",
  number: "number",
};

/**
 * Rewrites named arguments as clauses, such as `availability, client=c1` to `availability of c1`. Pads with spaces so
 * that the values keep their offsets for error messages. Throws a `parseError` for an unknown argument.
 */
export function argumentsToClauses({
  argumentText,
  argumentOffset,
}: Pick<CallToken, "argumentText" | "argumentOffset">): string {
  return argumentText
    .replaceAll(/["',]/g, " ")
    .replaceAll(/(\s*)(\w+)(\s*=)/g, (all, before, name, _, at) => {
      const clause = Object.hasOwn(CLAUSE_OF, name as string) ? CLAUSE_OF[name as string]! : undefined;
      const offset = argumentOffset + Number(at) + String(before).length;
      if (clause === undefined)
        throw parseError(
          `unknown argument "${String(name)}"`,
          { offset },
          Object.keys(CLAUSE_OF).map((one) => `${one}=`),
          String(name),
        );
      return `${" ".repeat(String(before).length)}${clause}`.padEnd(all.length);
    });
}

function parseClause(
  request: Draft,
  { keyword, values }: Clause,
  names: MetricNames,
): TextDiagnostic | undefined {
  const key = KEYS[keyword.text as keyof typeof KEYS];
  const [first, second] = [values[0]!, values[1]];
  if (key === "of") {
    const isOfRouter = programs[ROUTER_PROGRAM]?.metrics?.some(({ name }) => name === request.name) === true;
    request.of = values.flatMap(({ text }) =>
      isOfRouter && names.sharded?.has(text) === true
        ? `${text}1`
        : resolveNodes(text, knownMetric(request.name)!.scope, names),
    );
    return checkNodes(request.name, values, names);
  }
  if (key === "edge") {
    request.edge = values.map(({ text }) => text).join("");
    return checkEdge(request.name, { text: request.edge, offset: first.offset }, names);
  }
  if (second !== undefined)
    return { problem: `"${second.text}" is not expected here`, offset: second.offset, accepted: CLAUSES };
  if (key === "endpoint" || key === "resource") {
    request[key] = first.text;
    return undefined;
  }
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

/** Returns the name of an edge in metrics. */
export function formatEdge(caller: string, callee: string): string {
  return `${caller}->${callee}`;
}

function checkEdge(
  name: string,
  { text, offset }: Word,
  { edges = [] }: MetricNames,
): TextDiagnostic | undefined {
  if (knownMetric(name)!.side !== "caller")
    return {
      problem: `${name} cannot be limited to an edge`,
      offset,
      accepted: ["calls", "call-error-rate", "call-latency p99"],
    };
  return edges.includes(text)
    ? undefined
    : { problem: `unknown edge "${text}"`, offset, found: text, accepted: edges };
}

/** Checks that at least one of the metric's selected nodes calls or serves the endpoint. */
function checkEndpoint(
  { name, of }: MetricRequest,
  { text, offset }: Word,
  names: MetricNames,
): TextDiagnostic | undefined {
  const { scope, side, isSampled } = knownMetric(name)!;
  if (scope === undefined || isSampled || (scope === "replicas" && side !== "server"))
    return {
      problem: `${name} cannot be limited to an endpoint`,
      offset,
      accepted: ["request-rate", "latency p99", "server-request-rate", "server-latency p99"],
    };
  const endpointsOf = (nodes: readonly string[]): string[] =>
    Array.from(new Set(nodes.flatMap((node) => names.endpointsOf?.(node) ?? [])));
  const accepted = endpointsOf(of ?? names[scope]);
  if (accepted.includes(text)) return undefined;
  if (!endpointsOf(names.replicas).includes(text))
    return { problem: `unknown endpoint "${text}"`, offset, found: text, accepted };
  const subject = `${of === undefined ? "no" : "no selected"} ${scope === "clients" ? "client calls" : "service has"}`;
  const hint =
    scope === "clients" ? "; to measure it at its service, use a metric such as server-latency p99" : "";
  return { problem: `${subject} the endpoint "${text}"${hint}`, offset, accepted };
}

function checkResource(
  { name, of }: MetricRequest,
  { text, offset }: Word,
  { resourcesOf, replicas }: MetricNames,
): TextDiagnostic | undefined {
  if (knownMetric(name)!.side !== "resource")
    return {
      problem: `${name} cannot be limited to a pool or lock`,
      offset,
      accepted: ["resource-utilization", "resource-waiters mean", "resource-waiters max"],
    };
  const accepted = Array.from(new Set((of ?? replicas).flatMap((node) => resourcesOf?.(node) ?? [])));
  return accepted.includes(text)
    ? undefined
    : { problem: `unknown pool or local lock "${text}"`, offset, found: text, accepted };
}

/** Validates a clause such as `number 100`, which limits a metric to a single operation. */
function checkNumber(name: string, { text, offset }: Word): TextDiagnostic | undefined {
  const { scope, isSampled } = knownMetric(name)!;
  if (scope !== "clients" || isSampled)
    return { problem: `${name} cannot be limited to a single operation`, offset };
  return /^[1-9]\d*$/.test(text)
    ? undefined
    : { problem: `"${text}" is not a valid operation number`, offset, accepted: ["1", "100"] };
}

/** Validates a `>=` or `<=` clause. */
function checkLevel(name: string, { text, offset }: Word): TextDiagnostic | undefined {
  if (!knownMetric(name)!.hasLevel)
    return {
      problem: `${name} does not take a threshold`,
      offset,
      accepted: metricNames().filter((one) => knownMetric(one)!.hasLevel),
    };
  return /^\d+(\.\d+)?$/.test(text) ? undefined : { problem: `"${text}" is not a number`, offset };
}

/** Maps client metrics to the closest service metric, which an error message suggests instead. */
const COUNTERPARTS = [
  [/^(goodput|throughput|availability|operations-ok)$/, "requests-served"],
  [/^(operations|request-rate|offered-load)$/, "requests"],
] as const;

/** Validates the nodes of an `of` clause. */
function checkNodes(name: string, nodes: readonly Word[], names: MetricNames): TextDiagnostic | undefined {
  const { scope } = knownMetric(name)!;
  if (scope === undefined)
    return { problem: `${name} cannot be limited to specific nodes`, offset: nodes[0]!.offset };
  const isCounted = ({ text }: Word): boolean =>
    resolveNodes(text, scope, names).every((node) => names[scope].includes(node));
  const unknown = nodes.find((node) => !isCounted(node));
  if (unknown === undefined) return undefined;
  const { text: found, offset } = unknown;
  const other = scope === "clients" ? "replicas" : "clients";
  const groups = Array.from(names.members?.keys() ?? []).filter((group) =>
    names.members!.get(group)!.every((node) => names[scope].includes(node)),
  );
  const accepted = [...names[scope], ...groups];
  const [member = found] = names.members?.get(found) ?? names.regions?.get(found) ?? [];
  const [system = "", endpoint = ""] = found.split(".");
  if (names.members?.get(system)?.some((node) => names.endpointsOf?.(node).includes(endpoint)))
    return {
      problem: `"${found}" is an endpoint; select it as in "server-requests of ${system} endpoint ${endpoint}"`,
      offset,
    };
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
  // The name in the `of` clause exists, but refers to the wrong kind of node. Leave the `found` field out of the error,
  // so that no spelling correction is suggested.
  return { problem: `${name} is measured at ${scope}, but "${found}" is a ${kind}${hint}`, offset, accepted };
}

/** Resolves the name of a node, system, client group or region. */
function resolveNodes(name: string, scope: Scope | undefined, names: MetricNames): readonly string[] {
  const inRegion =
    names.regions?.get(name)?.filter((node) => scope !== undefined && names[scope].includes(node)) ?? [];
  return inRegion.length > 0 ? inRegion : (names.members?.get(name) ?? [name]);
}

/**
 * Validates a fully parsed metric request. The `>=` and `<=` thresholds must not contradict each other, and the time
 * span given by `from` and `to` must be valid for the metric and the run.
 */
function checkRequest(
  { name, fromUs, toUs, atLeast = 0, atMost = Infinity }: MetricRequest,
  untilUs: number,
): string | undefined {
  if (atLeast > atMost) return `no value is both >= ${atLeast} and <= ${atMost}`;
  if (fromUs === undefined && toUs === undefined) return undefined;
  if (!knownMetric(name)!.hasWindow) return `${name} can only be measured over the whole run`;
  const unalignedUs = [fromUs, toUs].find(
    (us) => us !== undefined && us !== untilUs && us % stepAt(us) !== 0,
  );
  if (knownMetric(name)!.isSampled && unalignedUs !== undefined)
    return `${name} is sampled every ${formatDuration(stepAt(unalignedUs))}, so a time span cannot start or end at ${formatDuration(unalignedUs)}`;
  return validateTimeSpan(fromUs, toUs, untilUs);
}

/** Returns an error message if a time span is empty or extends beyond the run, and undefined otherwise. */
export function validateTimeSpan(fromUs = 0, toUs: number | undefined, untilUs: number): string | undefined {
  if (toUs !== undefined && toUs <= fromUs)
    return `the span from ${formatDuration(fromUs)} to ${formatDuration(toUs)} is empty`;
  const last = toUs ?? fromUs;
  return last > untilUs || fromUs >= untilUs
    ? `${formatDuration(last)} is after the end of the run at ${formatDuration(untilUs)}`
    : undefined;
}

/** Returns the time span, clients and endpoint that a metric's clauses select. */
export function partOfRequest(
  { of, fromUs = 0, toUs = Infinity, endpoint }: MetricRequest,
  nodes: NamedNodes,
): TallyScope {
  return { fromUs, toUs, endpoint, ...(of !== undefined && { clients: idsOf(of, nodes) }) };
}

type NamedNodes = readonly { readonly name: string }[];

export function idsOf(names: readonly string[], nodes: NamedNodes): ReadonlySet<NodeId> {
  const selected = new Set(names);
  return new Set(Array.from(nodes.keys()).filter((id) => selected.has(nodes[id]!.name)));
}
