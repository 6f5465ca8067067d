import { err, ok, pushAll, type InputError, type Result } from "../../base/index.ts";
import { applySettings } from "../settings/apply-settings.ts";
import { checkNames } from "../validate/names.ts";
import type { Sections } from "./parsed-sections.ts";
import { scenarioFormat, type ScenarioDocument, type SectionName } from "../schema/scenario-schema.ts";
import { missing, toProblems, unknownKey } from "./schema-diagnostics.ts";
import { schemasAt } from "../schema/json-schema.ts";
import { recordFaultLines } from "../compile/fault-lines.ts";
import { parsePath, valueAtPath } from "./source-location.ts";
import { MAX_REPORTED_ERRORS, toInputErrors, type Diagnostic } from "./diagnostic.ts";
import { expandRegions } from "../compile/regions.ts";
import type { Param, Scenario } from "../scenario.ts";
import type { SettingText } from "../settings/settings.ts";
import { explainOldNames, migrateScenario } from "../migrate/migrate.ts";
import { readYaml, type ScenarioData, type YamlText } from "./yaml-text.ts";

export interface ParseOptions {
  /** Settings that are applied to the scenario in order, before validation. */
  readonly set?: readonly SettingText[];
  /**
   * Reads the scenario's lesson, given its path as written, and returns undefined if it does not exist. If omitted, the
   * lesson is not loaded.
   */
  readonly readLesson?: (path: string) => string | undefined;
  /**
   * The plain data of the text, if it has already been parsed. Without settings or errors, the text is then not parsed
   * again.
   */
  readonly data?: unknown;
  /** The `Scenario.original` of the scenario that this text was edited from. */
  readonly original?: unknown;
}

/**
 * Parses and validates a scenario. Returns all errors together in source order, up to 20. Never throws, regardless of
 * the input.
 */
export function parseScenario(
  source: string | Uint8Array,
  file: string,
  options: ParseOptions = {},
): Result<Scenario, readonly InputError[]> {
  const { data, set = [], original } = options;
  if (data !== undefined && set.length === 0 && typeof source === "string") {
    const { scenario } = validateScenarioData({ file, text: source, data, original }, options);
    if (scenario !== undefined) return ok(scenario);
  }
  const read = readYaml(source, file);
  if (!read.ok) return read;
  const rootError = checkRoot(read.value);
  if (rootError !== undefined) return err([rootError]);
  if (valueAtPath(read.value.data, ["lightcone"]) !== 1) return parseCurrentVersion(read.value, options);
  const migrated = migrateScenario(read.value);
  if (!migrated.ok) return migrated;
  const parsed = parseCurrentVersion(migrated.value.yaml, options);
  if (!parsed.ok) return err(parsed.error.map(migrated.value.locate));
  // The conversion can move lines, and reports refer to the user's file.
  if (valueAtPath(read.value.data, ["faults", "length"]) === parsed.value.document.faults.length)
    recordFaultLines(parsed.value, read.value);
  return parsed;
}

/**
 * Converts the text of a version 1 scenario to version 2, preserving its comments and layout.
 *
 * @returns The new text, undefined if the scenario is already version 2, or errors if the scenario, a claim's settings
 *   or a parameter's choice would be invalid.
 */
export function migrateSource(
  source: string | Uint8Array,
  file: string,
): Result<string | undefined, readonly InputError[]> {
  const parsed = parseScenario(source, file);
  if (!parsed.ok) return parsed;
  const { text, claimsElsewhere, params } = parsed.value;
  const original = readYaml(source, file);
  if (original.ok && original.value.text === text) return ok(undefined);
  // One old key can have several new names, so a claim or a parameter that switches between them cannot be converted.
  const variants = [
    ...claimsElsewhere.map(({ set }) => set),
    ...params.flatMap(({ name, choices = [] }) => choices.map((choice) => [[name, choice] as const])),
  ];
  for (const set of variants) {
    const variant = parseScenario(text, file, { set });
    if (variant.ok) continue;
    const settings = set.map((setting) => setting.join("=")).join(", ");
    const problem = `the variant ${settings} would be invalid in version 2, so convert it by hand: ${variant.error[0]!.problem}`;
    return err([{ file, line: 0, column: 0, problem }]);
  }
  return ok(text);
}

function parseCurrentVersion(yaml: YamlText, options: ParseOptions): Result<Scenario, readonly InputError[]> {
  const { set = [], original = yaml.data } = options;
  const applied = applySettings(yaml, set);
  if (!applied.ok) return applied;
  const { edited, settings } = applied.value;
  const { scenario, problems } = validateScenarioData({ ...edited, original }, options);
  if (scenario === undefined)
    return err(explainOldNames(toInputErrors(problems, yaml, settings).slice(0, MAX_REPORTED_ERRORS), yaml));
  recordFaultLines(scenario, edited);
  return ok(scenario);
}

/** Validates a scenario's data. The result includes the scenario only if there are no diagnostics. */
function validateScenarioData(
  yaml: ScenarioData,
  options: ParseOptions,
): { readonly scenario?: Scenario; readonly problems: readonly Diagnostic[] } {
  const { values: written, problems } = parseSections(yaml.data as Record<string, unknown>);
  const values = expandRegions(written);
  const checked = checkNames(values, yaml, options.readLesson);
  const all = [...problems, ...checked.problems];
  return all.length > 0
    ? { problems: all }
    : { problems: all, scenario: toScenario(yaml, values as ScenarioDocument, checked, options) };
}

type Checked = ReturnType<typeof checkNames>;

function checkRoot({ data, file }: YamlText): InputError | undefined {
  const accepted = ["a map that begins with lightcone: 2"];
  if (data === null || data === undefined)
    return { file, line: 1, column: 1, problem: "the scenario is empty", accepted };
  if (typeof data === "object" && !Array.isArray(data)) return undefined;
  return {
    file,
    line: 1,
    column: 1,
    problem: "a scenario must be a map",
    found: JSON.stringify(data).slice(0, 60),
    accepted,
  };
}

/** Parses each section separately, so that an error in one does not hide errors in the others. */
function parseSections(data: Record<string, unknown>): {
  readonly values: Sections;
  readonly problems: readonly Diagnostic[];
} {
  const values: Record<string, unknown> = {};
  const problems: Diagnostic[] = [];
  const { sections } = scenarioFormat();
  for (const key of Object.keys(data))
    if (!Object.hasOwn(sections, key)) problems.push(unknownKey([key], data));
  for (const name of Object.keys(sections) as SectionName[]) {
    const parsed = sections[name].safeParse(data[name]);
    if (parsed.success) values[name] = parsed.data;
    else if (data[name] === undefined) problems.push(missing([name]));
    else pushAll(problems, toProblems(parsed.error.issues, [name], data));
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
  checked: Checked,
  options: ParseOptions,
): Scenario {
  const { limits, until } = document.run;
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
      events: limits.events,
      memoryBytes: limits.memory,
      pendingEventsPerOperation: limits.pendingEventsPerOperation,
    },
    replicas: checked.replicas,
    clients: checked.clients,
    replicaOptions: checked.replicaOptions,
    checks: checked.checks,
    violations: checked.violations,
    metrics: checked.metrics,
    claims: checked.claims,
    claimsElsewhere: checked.claimsElsewhere,
    params: Object.entries(document.params).map(([name, param]) => toParam(name, param, yaml)),
    ...(checked.lesson === undefined ? {} : { lesson: checked.lesson }),
  };
}

function toParam(name: string, param: ScenarioDocument["params"][string], yaml: ScenarioData): Param {
  const path = parsePath(param.path)!;
  const value =
    valueAtPath(yaml.data, path) ??
    schemasAt(path, yaml.data).find((schema) => schema.default !== undefined)?.default;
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
