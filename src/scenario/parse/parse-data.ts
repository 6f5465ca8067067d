/** Turns plain data into a scenario. This module does not import the YAML parser, so the web app can start without it. */
import type { z } from "zod";
import { KEY_VALUE_OPERATIONS } from "../../workloads/index.ts";
import { expandRegions } from "../compile/regions.ts";
import { parseRestartSettings } from "../compile/restart-settings.ts";
import { isPlainValue } from "../edit/flow-text.ts";
import { hasDeferredSettings, serviceSupport } from "../programs.ts";
import type { Param, Scenario } from "../scenario.ts";
import { defaultAt } from "../schema/json-schema.ts";
import { scenarioFormat, type ScenarioDocument, type SectionName } from "../schema/scenario-schema.ts";
import type { ClusterSettings } from "../topology/systems.ts";
import { countPendingChecks } from "../validate/backends.ts";
import { resolveNames, type ResolvedNames } from "./resolve-names.ts";
import { missing, schemaViolation, type Diagnostic } from "./diagnostic.ts";
import type { ParseOptions } from "./parse-scenario.ts";
import type { Sections } from "./parsed-sections.ts";
import { parsePath, valueAtPath } from "./source-location.ts";
import type { DataToValidate, ScenarioData, ValueParser } from "./yaml-text.ts";

/**
 * Creates a gallery scenario from text that has already been parsed as YAML. Tests validate the gallery, so this function
 * skips `checkNames`, and the web app can start without that code.
 *
 * @returns Undefined if the caller must use `parseScenario` instead. That is the case if the data refers to a program
 *   that is not loaded, and for a claim that sets a value with a string of YAML, such as `"{ timeout: 1s }"`.
 */
export function scenarioFromData(source: ScenarioData): Scenario | undefined {
  let needsParser = false;
  const parseValue: ValueParser = (text) => {
    needsParser ||= !isPlainValue(text);
    return text;
  };
  const { scenario } = buildScenario({ ...source, parseValue }, {}, (_sections, _yaml, { problems }) =>
    Object.values(problems).flat(),
  );
  return needsParser ? undefined : scenario;
}

/** Validates the data of one top-level section against its schema. */
export type SectionParser = (
  name: SectionName,
  schema: z.ZodType,
  data: unknown,
) => z.ZodSafeParseResult<unknown>;

export interface Validated {
  readonly scenario?: Scenario;
  readonly problems: readonly Diagnostic[];
}

/** Parses a scenario's data. The result includes the scenario only if the data matches the schema and `check` accepts it. */
export function buildScenario(
  yaml: DataToValidate,
  options: ParseOptions,
  check: (sections: Sections, yaml: DataToValidate, resolved: ResolvedNames) => readonly Diagnostic[],
  parseSection: SectionParser = (_, schema, data) => schema.safeParse(data),
): Validated {
  const { values: written, problems } = parseSections(yaml.data as Record<string, unknown>, parseSection);
  const linked = serviceSupport?.expandAndLink(written, yaml.data) ?? withoutServices(written, yaml.data);
  // Without the nodes of a replica set, every reference to its versions and zones would be a further error.
  const systems = Object.values<ClusterSettings>(linked.values.services ?? {});
  if (systems.some(({ managedBy, replicaSet }) => managedBy !== undefined && replicaSet === undefined))
    return { problems: withoutRepeats([...problems, ...linked.problems]) };
  const values = parseRestartSettings(expandRegions(linked.values), yaml.data);
  // Experiments replace the checks and metrics that a pair's outcome table refers to, and run only its first side.
  const isRemeasured = options.set?.some(([path]) => path === "checks" || path === "metrics") === true;
  const named = isRemeasured ? { ...values, pair: undefined } : values;
  const resolved = resolveNames(named, yaml, options.readLesson);
  const all = [...problems, ...linked.problems, ...check(named, yaml, resolved)];
  const hasShards = Object.values<ClusterSettings>(written.services ?? {}).some(
    ({ shards }) => shards !== undefined,
  );
  return all.length > 0
    ? { problems: hasShards ? withoutRepeats(all) : all }
    : { problems: all, scenario: toScenario(yaml, values as ScenarioDocument, resolved, options) };
}

/**
 * Returns the sections unchanged, with an error if they need `serviceSupport`. The web app then loads the
 * remaining programs, and tries again.
 */
function withoutServices(
  values: Sections,
  data: unknown,
): {
  readonly values: Sections;
  readonly problems: readonly Diagnostic[];
} {
  const { mix = {}, script = [] } = (values.workload ?? {}) as { mix?: object; script?: readonly object[] };
  const isPlain =
    values.services === undefined &&
    !hasDeferredSettings(data) &&
    (values.workload === undefined ||
      (Object.keys(mix).every((key) => KEY_VALUE_OPERATIONS.includes(key)) &&
        !script.some((entry) => "call" in entry)));
  return { values, problems: isPlain ? [] : [{ path: [], problem: "services are not loaded" }] };
}

/** Removes the copies of a diagnostic that each shard of a system reports. */
function withoutRepeats(problems: readonly Diagnostic[]): Diagnostic[] {
  return Array.from(
    Map.groupBy(problems, ({ path, problem }) => `${path.join()} ${problem}`).values(),
    ([first]) => first!,
  );
}

/** Parses each section separately, so that an error in one does not hide errors in the others. */
function parseSections(
  data: Record<string, unknown>,
  parseSection: SectionParser,
): {
  readonly values: Sections;
  readonly problems: readonly Diagnostic[];
} {
  const values: Record<string, unknown> = {};
  const problems: Diagnostic[] = [];
  const { sections } = scenarioFormat();
  for (const key of Object.keys(data))
    if (!Object.hasOwn(sections, key))
      problems.push(schemaViolation([key], ({ unknownKey }) => [unknownKey([key], data)]));
  for (const name of Object.keys(sections) as SectionName[]) {
    const parsed = parseSection(name, sections[name], data[name]);
    if (parsed.success) values[name] = parsed.data;
    else if (data[name] === undefined) problems.push(missing([name]));
    else
      problems.push(
        schemaViolation([name], ({ toProblems }) => toProblems(parsed.error.issues, [name], data)),
      );
    if (!parsed.success && name === "faults") values[name] = parseValidFaults(data[name]);
  }
  return { values, problems };
}

/**
 * Parses each fault separately, so that an error in one does not hide errors in the others. Invalid entries become
 * undefined.
 */
function parseValidFaults(data: unknown): Sections["faults"] {
  if (!Array.isArray(data)) return undefined;
  const { faultEntry } = scenarioFormat();
  return data.map((entry) => faultEntry.safeParse(entry).data);
}

function toScenario(
  yaml: ScenarioData,
  document: ScenarioDocument,
  resolved: ResolvedNames,
  options: ParseOptions,
): Scenario {
  const { limits, until } = document.run;
  const pendingChecks = countPendingChecks(document);
  const { faults: writtenFaults = [] } = yaml.data as {
    readonly faults?: Scenario["writtenFaults"];
  };
  return {
    file: yaml.file,
    text: yaml.text,
    set: options.set ?? [],
    document,
    written: yaml.data,
    original: yaml.original ?? yaml.data,
    writtenFaults,
    title: document.title,
    concept: document.concept,
    summary: document.summary,
    seed: document.seed,
    untilUs: until,
    limits: {
      events: limits.events ?? Infinity,
      memoryBytes: limits.memory,
      pendingEventsPerOperation: limits.pendingEventsPerOperation,
      ...(pendingChecks > 0 && { pendingChecks }),
    },
    replicas: resolved.nodes.replicas,
    clients: resolved.nodes.clients,
    replicaOptions: resolved.replicaOptions,
    checks: resolved.checks,
    violations: resolved.violations,
    metrics: resolved.metrics,
    claims: resolved.claims,
    variantClaims: resolved.claimsElsewhere,
    params: Object.entries(document.params).map(([name, param]) => toParam(name, param, yaml)),
    ...(resolved.lesson === undefined ? {} : { lesson: resolved.lesson }),
  };
}

function toParam(name: string, param: ScenarioDocument["params"][string], yaml: ScenarioData): Param {
  const path = parsePath(param.path)!;
  const value = valueAtPath(yaml.data, path) ?? defaultAt(path, yaml.data);
  return {
    name,
    path: param.path,
    value: value === undefined ? "" : typeof value === "string" ? value : JSON.stringify(value),
    ...(param.range === undefined
      ? {}
      : { range: [String(param.range[0]), String(param.range[1])] as const }),
    ...(param.choices === undefined ? {} : { choices: param.choices.map(String) }),
    ...(param.label === undefined ? {} : { label: param.label }),
  };
}
