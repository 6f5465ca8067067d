/** Validates a scenario's `study`, and lists the configurations to run. */
import {
  asRecord,
  err,
  firstErrors,
  formatFaultLabel,
  formatInputError,
  formatList,
  formatTime,
  isDeepEqual,
  ok,
  unknownName,
  withoutKeys,
  type InputError,
  type Result,
} from "../../base/index.ts";
import {
  clientGroupsOf,
  defaultAt,
  findParam,
  findSettingConflicts,
  formatFlowYaml,
  formatPath,
  locatePath,
  migrateSetting,
  namesInUse,
  parsePath,
  parseSettingValue,
  plannedFaults,
  programs,
  programServesClients,
  readYaml,
  settablePaths,
  startsWith,
  systemsOf,
  toSettingTexts,
  valueAtPath,
  warningsOf,
  type Scenario,
} from "../../scenario/index.ts";
import { parseCombination, parseVariant, type SweepSet, type SweepSource } from "../sweep/sweep.ts";
import { parseSearchCondition } from "../threshold/condition.ts";
import { criteriaOf, type Criterion } from "./criteria.ts";
import { isBilledByUse } from "./short-run.ts";

/** A validated study, as plain data. */
export interface StudyPlan {
  readonly title: string;
  readonly question?: string | undefined;
  /** The name of the chosen candidate, if it is among `candidates`. */
  readonly decision?: string | undefined;
  readonly seeds: number;
  /** The scenario's `prices`, as flow YAML. */
  readonly prices?: string | undefined;
  readonly candidates: readonly StudyCandidate[];
  readonly scenarios: readonly QualityScenario[];
  /** The configurations, by candidate and then by quality scenario. */
  readonly cells: readonly (readonly StudyCell[])[];
  readonly warnings: readonly string[];
}

export interface StudyCandidate {
  readonly name: string;
  /** Whether its settings leave the scenario unchanged. */
  readonly isAsWritten: boolean;
  readonly description?: string | undefined;
  readonly set: SweepSet;
  /** The settings that do not merely restate a value of the scenario. */
  readonly changes: SweepSet;
}

/** A stimulus, an environment and the required response (Kazman, Klein & Clements, ATAM, CMU/SEI-2000-TR-004). */
export interface QualityScenario {
  readonly name: string;
  readonly description?: string | undefined;
  /** The conditions of the runs. There are several if the quality scenario has `overrides`. */
  readonly variants: readonly Conditions[];
  readonly criteria: readonly Criterion[];
  /** The settings that make a run evaluate the criteria. See `criteriaOf`. */
  readonly evaluation: SweepSet;
  readonly maximized: readonly string[];
}

/** The environment and the stimulus that some candidates share. */
interface Conditions {
  readonly candidates: readonly string[];
  readonly set: SweepSet;
  /** Descriptions of the faults, and the duration of a run, for the first of the candidates. */
  readonly faults: readonly string[];
  readonly untilUs: number;
}

/** One candidate in one quality scenario. */
export interface StudyCell {
  /** The settings of its runs. They report the metrics of the criteria. */
  readonly set: SweepSet;
  readonly perturbations: readonly Perturbation[];
}

/** Two values of a setting, close to the one that a cell has. */
export interface Perturbation {
  readonly setting: string;
  readonly values: readonly [low: string, high: string];
  /** The difference between the values, divided by their mean. */
  readonly relativeStep: number;
}

type Study = NonNullable<Scenario["document"]["study"]>;
type Path = Parameters<typeof formatPath>[0];

/** A setting, and the key of the study that it comes from. */
interface Located {
  readonly setting: SweepSet[number];
  readonly at: Path;
}

/** The settings that a study controls, each with the reason. */
const RESERVED = {
  seed: "a study runs every design with the seeds 1 to `study.seeds`",
  claims: "a study evaluates `require` instead",
  metrics: "a study reports the metrics in `require`, `minimize` and `maximize`",
};

/** The relative change of a setting under `sensitivity`, in each direction. */
const STEP = 0.05;

/**
 * Validates every candidate in every quality scenario, without running any.
 *
 * @param only - The names of the candidates to include. Default: all.
 */
export function planStudy(
  source: SweepSource,
  only: readonly string[] = [],
): Result<StudyPlan, readonly InputError[]> {
  const base = parseCombination(source, []);
  if (!base.ok) return base;
  const { study } = base.value.document;
  if (study === undefined) {
    const problem =
      'the scenario has no `study`. Add one, such as study: { require: "metric(latency p99) < 200ms" }, and list designs under its `candidates`';
    return err([{ file: source.file, line: 0, column: 0, problem }]);
  }
  if (study.cell !== undefined) {
    const problem = `this is one run of a study (${study.cell}), and its settings would apply to every candidate. Go back to the study, or delete \`study.cell\``;
    return err([{ file: source.file, line: 0, column: 0, problem }]);
  }
  return new Planner(source, base.value, study).plan(only);
}

/** Returns the settings of a cell for a link to one of its runs. They mark the scenario as derived from the study. */
export function cellSettingsOf(plan: StudyPlan, candidate: number, scenario: number): SweepSet {
  const name = `${plan.candidates[candidate]!.name} in ${plan.scenarios[scenario]!.name}`;
  return [...plan.cells[candidate]![scenario]!.set, ["study.cell", JSON.stringify(name)]];
}

/**
 * Returns the settings of the chosen design outside any quality scenario, or none if it is the scenario as written. They
 * remove the scenario's claims and metrics, which are about another design.
 */
export function decisionSettingsOf({ candidates, decision }: StudyPlan): SweepSet {
  const chosen = candidates.find(({ name }) => name === decision);
  if (chosen === undefined || chosen.isAsWritten) return [];
  return [...chosen.set, ...evaluationOf([], []), ["study.cell", JSON.stringify(chosen.name)]];
}

class Planner {
  readonly #source: SweepSource;
  readonly #base: Scenario;
  readonly #study: Study;
  readonly #yaml: ReturnType<typeof readYaml>;
  /** The errors, by their text without the cell in which they first occurred. */
  readonly #errors = new Map<string, InputError>();
  readonly #warnings: { readonly text: string; readonly cell: string }[] = [];
  /** The settings from the command line, and those under `sensitivity`, that affect some cell. */
  readonly #effective = new Set<SweepSet[number] | string>();

  constructor(source: SweepSource, base: Scenario, study: Study) {
    this.#source = source;
    this.#base = base;
    this.#study = study;
    this.#yaml = readYaml(source.text, source.file);
  }

  plan(only: readonly string[]): Result<StudyPlan, readonly InputError[]> {
    const { question, decision, seeds, scenarios } = this.#study;
    this.#checkNames(only);
    const names = Object.keys(this.#study.candidates).filter(
      (name) => only.length === 0 || only.includes(name),
    );
    const planned = names.map((candidate) =>
      Object.keys(scenarios).map((name) => this.#planCell(candidate, name)),
    );
    if (this.#errors.size === 0) this.#checkEffects(only.length === 0);
    if (this.#errors.size > 0)
      return err(
        firstErrors([...this.#errors.values()].sort((a, b) => a.line - b.line || a.column - b.column)),
      );
    const cellCount = planned.flat().length;
    return ok({
      title: this.#base.title,
      question,
      decision: names.find((name) => name === decision),
      seeds,
      prices: this.#base.document.prices && formatFlowYaml(valueAtPath(this.#base.written, ["prices"])),
      candidates: names.map((name) => ({
        name,
        description: this.#study.candidates[name]!.description,
        set: this.#designOf(name).map(({ setting }) => setting),
        changes: this.#changesOf(name),
        isAsWritten: this.#isAsWritten(name),
      })),
      scenarios: planned[0]!.map((first, at) => {
        const groups = Map.groupBy(
          planned.map((row) => row[at]!),
          ({ override, scenario }) => JSON.stringify([override, scenario.variants[0]!.untilUs]),
        );
        const variants = Array.from(groups.values(), (cells) => {
          const all = cells.flatMap(({ scenario }) => scenario.variants);
          return { ...all[0]!, candidates: all.flatMap(({ candidates }) => candidates) };
        });
        return { ...first!.scenario, variants };
      }),
      cells: planned.map((row) => row.map((one) => one!.cell)),
      warnings: Array.from(
        Map.groupBy(this.#warnings, ({ text }) => text),
        ([text, [first, ...others]]) =>
          others.length + 1 === cellCount
            ? text
            : `${first!.cell}${others.length === 0 ? "" : ` and ${others.length} more`}: ${text}`,
      ),
    });
  }

  #checkNames(only: readonly string[]): void {
    const { candidates, scenarios, decision } = this.#study;
    const names = Object.keys(candidates);
    const check = (name: string, location: () => Pick<InputError, "file" | "line" | "column">): void => {
      if (!names.includes(name)) this.#report(unknownName(location(), "candidate", name, names));
    };
    for (const name of only) check(name, () => ({ file: "--candidate", line: 0, column: 0 }));
    if (decision !== undefined) check(decision, () => this.#locate(["decision"]));
    for (const [scenario, { overrides = {} }] of Object.entries(scenarios))
      for (const name of Object.keys(overrides))
        check(name, () => this.#locate(["scenarios", scenario, "overrides", name]));
    for (const error of findSettingConflicts(this.#source, { reserved: RESERVED })) this.#report(error);
  }

  /** @param hasAll - Whether every candidate was planned. A setting under `sensitivity` may belong to only some. */
  #checkEffects(hasAll: boolean): void {
    for (const setting of this.#source.set)
      if (!this.#effective.has(setting)) {
        const problem = "this would have no effect: the study overrides it in every run";
        this.#report({ file: `--set ${setting[0]}`, line: 0, column: 0, problem });
      }
    for (const [index, name] of this.#study.sensitivity.entries()) {
      if (!hasAll || this.#effective.has(name)) continue;
      const names = [...this.#base.params.map((param) => param.name), ...settablePaths(this.#base.written)];
      const { nearest, ...error } = unknownName(this.#locate(["sensitivity", index]), "setting", name, names);
      this.#report({
        ...error,
        ...(nearest !== undefined && nearest !== name && { nearest }),
        problem: `"${name}" must be a setting whose value is a positive number, duration, rate or size that can be varied`,
        accepted: [],
      });
    }
  }

  #designOf(candidate: string): Located[] {
    const entry = this.#study.candidates[candidate]!;
    const at = ["candidates", candidate];
    return [
      ...locate(withoutKeys(entry, ["description", "with"]), at),
      ...locate(entry.with, [...at, "with"]),
    ];
  }

  #changesOf(candidate: string): SweepSet {
    const set = this.#designOf(candidate).map(({ setting }) => setting);
    return set.filter(([name, text]) => {
      const path = this.#resolve(name);
      const isReplaced = set.some(([other]) => other !== name && startsWith(path, this.#resolve(other)));
      const { written } = this.#base;
      const before = valueAtPath(written, path) ?? defaultAt(path, written);
      return isReplaced || !isDeepEqual(before, parseSettingValue(text));
    });
  }

  #isAsWritten(candidate: string): boolean {
    const set = this.#designOf(candidate).map(({ setting }) => setting);
    const parsed = parseCombination(this.#source, set);
    return parsed.ok && isDeepEqual(parsed.value.document, this.#base.document);
  }

  /** Returns undefined if the cell is invalid. */
  #planCell(
    candidate: string,
    name: string,
  ): { cell: StudyCell; scenario: QualityScenario; override: object } | undefined {
    const quality = this.#study.scenarios[name]!;
    const override = Object.hasOwn(quality.overrides ?? {}, candidate) ? quality.overrides![candidate]! : {};
    const pathOf = (key: "with" | "faults"): Path =>
      override[key] === undefined
        ? ["scenarios", name, key]
        : ["scenarios", name, "overrides", candidate, key];
    const where = `"${candidate}" in "${name}"`;
    const design = this.#designOf(candidate);
    const environment = locate(override.with ?? quality.with, pathOf("with"));
    const settings = [...design, ...environment];
    if (!this.#checkOverlaps(design, environment)) return undefined;
    const configured = this.#parse(settings, where);
    if (configured === undefined) return undefined;
    const faults = override.faults ?? quality.faults ?? [];
    if (faults.length > 0) {
      const setting = ["faults", JSON.stringify([...configured.writtenFaults, ...faults])] as const;
      settings.push({ setting, at: pathOf("faults") });
    }
    const stimulated = faults.length === 0 ? configured : this.#parse(settings, where);
    const evaluated = stimulated && this.#parseCriteria(settings, name, where);
    if (stimulated === undefined || evaluated === undefined) return undefined;
    const { scenario, evaluation, maximized } = evaluated;
    const criteria = criteriaOf(scenario, maximized).map(({ criterion }) => criterion);
    for (const text of warningsOf(scenario, { recordsLeast: true }))
      this.#warnings.push({ text, cell: where });
    const load = design.find(({ setting: [key] }) =>
      /^(clients|workload)\b.*\.(rate|thinkTime|from|until|maxOperations)$/.test(
        formatPath(this.#resolve(key)),
      ),
    );
    if (load !== undefined)
      this.#warnings.push({
        text: `The candidate sets ${load.setting[0]}, so the designs may not get the same load.`,
        cell: where,
      });
    for (const { setting } of design) {
      const [section, system, ...option] = this.#resolve(setting[0]);
      const isReconfigured = scenario.document.faults.some(
        (fault) =>
          "reconfigure" in fault &&
          !fault.disabled &&
          fault.reconfigure.includes(String(system)) &&
          Object.hasOwn(fault.to, option[0] ?? ""),
      );
      const text = `A \`reconfigure\` fault replaces ${setting[0]}, so the candidate's value applies only until then.`;
      if (section === "services" && isReconfigured) this.#warnings.push({ text, cell: where });
    }
    for (const { setting } of settings) {
      const path = this.#resolve(setting[0]);
      const [before, after] = [this.#base, scenario].map(({ written }) =>
        asRecord(valueAtPath(written, path)),
      );
      const isSystem = path.length === 2 && (path[0] === "services" || path[0] === "clients");
      // Another `program` has other options.
      if (!isSystem || after === undefined || before?.["program"] !== after["program"]) continue;
      const dropped = Object.keys(before ?? {}).filter((key) => !Object.hasOwn(after, key));
      const text = `${setting[0]} is replaced as a whole, so it loses its ${formatList(dropped)}. To keep them, set paths such as ${setting[0]}.${Object.keys(after)[0] ?? "KEY"}.`;
      if (dropped.length > 0) this.#warnings.push({ text, cell: where });
    }
    for (const { name: flattered, isHigherBetter, text } of FLATTERING_METRICS)
      if (
        criteria.some(
          (one) => one.isHigherBetter === isHigherBetter && one.metric?.split(" ")[0] === flattered,
        )
      )
        this.#warnings.push({ text, cell: where });
    for (const system of findUnbilledRouters(scenario, criteria))
      this.#warnings.push({
        text: `The cost of "${system}" omits the responses that its router sends across zones and regions. Compare the total \`cost\`.`,
        cell: where,
      });
    for (const system of findUnreached(scenario))
      this.#warnings.push({
        text: `No request reaches "${system}", but it still counts in costs and metrics. ${REMOVAL_ADVICE}.`,
        cell: where,
      });
    const unkeyed = findUnstatedKeys(scenario);
    if (unkeyed !== undefined) {
      const problem = `the effect of a cache or of shards depends on the number of keys, which is 1 by default. Set ${unkeyed}`;
      this.#report({ ...this.#locate(["candidates", candidate]), problem }, where);
    }
    if (isBilledByUse(scenario) && hasClosedLoop(scenario))
      this.#warnings.push({ text: CLOSED_LOOP_COST_WARNING, cell: where });
    if (
      isBilledByUse(scenario) &&
      describeFaults(scenario).length > 0 &&
      criteria.some(({ metric = "" }) => /^(?:request-|traffic-)?cost\b(?!.* (?:from|to) )/.test(metric))
    )
      this.#warnings.push({ text: FAULT_COST_WARNING, cell: where });
    if (hidesOutages(scenario)) this.#warnings.push({ text: CLOSED_LOOP_WARNING, cell: where });
    const metrics = Array.from(new Set(criteria.flatMap(({ metric }) => metric ?? [])));
    const set: SweepSet = [...settings.map(({ setting }) => setting), ...evaluationOf([], metrics)];
    const perturbations = this.#study.sensitivity.flatMap((setting) => {
      const found = this.#perturb(setting, scenario, set);
      const text = `The sensitivity to ${setting} is not measured, because it has no value that can be varied.`;
      if (found.length === 0) this.#warnings.push({ text, cell: where });
      return found;
    });
    return {
      cell: { set, perturbations },
      override,
      scenario: {
        name,
        description: quality.description,
        variants: [
          {
            candidates: [candidate],
            set: environment.map(({ setting }) => setting),
            faults: describeFaults(scenario),
            untilUs: scenario.untilUs,
          },
        ],
        criteria,
        evaluation,
        maximized,
      },
    };
  }

  /** Returns whether the settings leave each other, and those that the study controls, in effect. */
  #checkOverlaps(design: readonly Located[], environment: readonly Located[]): boolean {
    const pathOf = ([name]: SweepSet[number]): Path => this.#resolve(name);
    const all = [...design, ...environment];
    const problems = all.flatMap(({ setting, at }, index) => {
      const path = pathOf(setting);
      const reason = Object.entries({ ...RESERVED, study: "a study cannot change itself" }).find(
        ([key]) => key === path[0],
      )?.[1];
      const later = all.slice(index + 1).find((other) => startsWith(path, pathOf(other.setting)));
      const cause = reason ?? (later && `${formatPath(["study", ...later.at])} overrides it`);
      return cause === undefined
        ? []
        : { ...this.#locate(at), problem: `${setting[0]} would have no effect: ${cause}` };
    });
    for (const problem of problems) this.#report(problem);
    for (const common of this.#source.set)
      if (!all.some(({ setting }) => startsWith(pathOf(common), pathOf(setting))))
        this.#effective.add(common);
    return problems.length === 0;
  }

  #parseCriteria(settings: readonly Located[], name: string, where: string) {
    const listOf = (key: "require" | "minimize" | "maximize") => [
      ...this.#study.scenarios[name]![key].map((text, index) => ({
        text,
        at: ["scenarios", name, key, index],
      })),
      ...this.#study[key].map((text, index) => ({ text, at: [key, index] })),
    ];
    const [requirements, maximized] = [listOf("require"), listOf("maximize")];
    const metrics = [...maximized, ...listOf("minimize"), ...this.#defaultCost(name)];
    const textsOf = (list: typeof metrics): string[] => Array.from(new Set(list.map(({ text }) => text)));
    const both = listOf("minimize").find(({ text }) => textsOf(maximized).includes(text));
    if (both !== undefined || requirements.length + metrics.length === 0) {
      const problem = both
        ? `"${both.text}" cannot be both minimized and maximized`
        : `the scenario "${name}" needs \`require\`, \`minimize\` or \`maximize\``;
      return void this.#report({ ...this.#locate(both?.at ?? ["scenarios", name]), problem });
    }
    const evaluation = evaluationOf(textsOf(requirements), textsOf(metrics));
    const parsed = parseVariant(this.#source, [...settings.map(({ setting }) => setting), ...evaluation]);
    if (parsed.ok) return { scenario: parsed.value, evaluation, maximized: textsOf(maximized) };
    // Parse each criterion on its own to locate the errors.
    for (const { text, at } of requirements)
      if (text.includes("(") || text === "recovered")
        this.#parse(settings, where, evaluationOf([text], []), at);
      else
        this.#report({
          ...this.#locate(at),
          problem: "a requirement must refer to a metric or a check",
          found: text,
          accepted: ["metric(latency p99) < 200ms", "check(linearizable) == valid", "recovered"],
        });
    for (const { text, at } of metrics) this.#parse(settings, where, evaluationOf([], [text]), at);
    if (this.#errors.size === 0) this.#parse(settings, where, evaluation, ["scenarios", name]);
    return undefined;
  }

  /** A study with prices compares the cost in its first scenario without faults, unless it compares the total elsewhere. */
  #defaultCost(name: string): { text: string; at: Path }[] {
    const { scenarios } = this.#study;
    const isStated = [this.#study, ...Object.values(scenarios)].some(({ require, minimize }) =>
      [...require.flatMap(limitedMetricsOf), ...minimize].some((metric) => TOTAL_COST.test(metric)),
    );
    const hasPrices = this.#base.document.prices !== undefined;
    const names = Object.keys(scenarios);
    const typical = names.find((one) => (scenarios[one]!.faults ?? []).length === 0) ?? names[0];
    return hasPrices && !isStated && name === typical ? [{ text: "cost", at: [] }] : [];
  }

  /**
   * Parses the scenario with some settings, and reports each error at the key of the study that causes it.
   *
   * @param evaluation - Replaces the scenario's claims and metrics, which a candidate can make invalid.
   */
  #parse(
    settings: readonly Located[],
    where: string,
    evaluation = evaluationOf([], []),
    evaluationAt: Path = [],
  ): Scenario | undefined {
    const all = [...settings, ...evaluation.map((setting) => ({ setting, at: evaluationAt }))];
    const set = all.map(({ setting }) => setting);
    const parsed = parseVariant(this.#source, set);
    if (parsed.ok) return parsed.value;
    const values = ` (with ${set.map((one) => one.join("=")).join(" ")})`;
    for (const error of parsed.error) {
      const cause = all.findLast(({ setting }) => {
        const [migrated] = migrateSetting(setting, this.#base.written);
        const keys = [setting[0], formatPath(this.#resolve(migrated))];
        return keys.some((key) => error.file.startsWith(`--set ${key}=`));
      });
      const problem = error.problem.replace(values, "") + this.#adviceOn(error, cause?.at ?? []);
      this.#report({ ...error, ...(cause && this.#locate(cause.at)), problem }, where);
    }
    return undefined;
  }

  /** Returns how a study can fix an error, as a suffix of its message. `at` is the key of the study that causes it. */
  #adviceOn({ problem }: InputError, at: Path): string {
    if (problem.includes(" is unused")) return `. ${REMOVAL_ADVICE}`;
    const isShared =
      at[0] === "scenarios" && at[2] === "faults" && Object.keys(this.#study.candidates).length > 1;
    return isShared && /^unknown (node|system|service)/.test(problem)
      ? `. If only some candidates have it, give the others their own \`faults\` under ${formatPath(["study", "scenarios", at[1]!, "overrides"])}`
      : "";
  }

  /** Returns the values between which a setting's effect is measured, unless the cell has no such setting. */
  #perturb(setting: string, { written }: Scenario, set: SweepSet): Perturbation[] {
    const path = this.#resolve(setting);
    const hasOwner =
      path.length <= 2 || path[0] === "network" || valueAtPath(written, path.slice(0, 2)) !== undefined;
    const value = valueAtPath(written, path) ?? (hasOwner ? defaultAt(path, written) : undefined);
    if (typeof value !== "string" && typeof value !== "number") return [];
    const text = String(value);
    const options: Perturbation[] = [
      { setting, values: [scaleValue(text, 1 - STEP), scaleValue(text, 1 + STEP)], relativeStep: 2 * STEP },
    ];
    if (Number.isInteger(value) && Number(value) > 0) {
      const [count, step] = [Number(value), Math.max(1, Math.round(STEP * Number(value)))];
      for (const [low, high] of [
        [count - step, count + step],
        [count, count + step],
        [count - step, count],
      ] as const)
        options.push({
          setting,
          values: [`${low}`, `${high}`],
          relativeStep: (2 * (high - low)) / (low + high),
        });
    }
    const valid = options.find(
      ({ values }) =>
        values[0] !== values[1] &&
        values.every((one) => parseVariant(this.#source, [...set, [setting, one]]).ok),
    );
    if (valid !== undefined) this.#effective.add(setting);
    return valid === undefined ? [] : [valid];
  }

  #resolve(name: string): Path {
    return parsePath(findParam(this.#base.params, name)?.path ?? name) ?? [name];
  }

  #locate(path: Path): Pick<InputError, "file" | "line" | "column"> {
    const position = this.#yaml.ok
      ? locatePath(this.#yaml.value, ["study", ...path], { part: "key" })
      : undefined;
    return { file: this.#source.file, line: 0, column: 0, ...position };
  }

  #report(error: InputError, where?: string): void {
    const key = formatInputError({ ...error, accepted: [] });
    if (!this.#errors.has(key))
      this.#errors.set(
        key,
        where === undefined ? error : { ...error, problem: `${error.problem} (${where})` },
      );
  }
}

const REMOVAL_ADVICE = "To remove a system from a candidate, set all of `services` there";

/** The metrics that can look good for a design whose requests fail. */
const FLATTERING_METRICS = [
  {
    name: "throughput",
    isHigherBetter: true,
    text: "`throughput` includes failed requests. To count only successful ones, use `goodput`.",
  },
  ...["requests-failed", "server-errors"].map((name) => ({
    name,
    isHigherBetter: false,
    text: `\`${name}\` is counted at the servers, so it omits some failures that clients see. To count all of them, use \`error-rate\`.`,
  })),
];

const CLOSED_LOOP_WARNING =
  "Closed-loop clients send nothing while they wait, so an outage barely affects availability or latency percentiles. Give them a `rate`, or compare `goodput`.";

/** Matches a cost that covers all systems and all prices. */
const TOTAL_COST = /^\s*cost(?:-per-million-requests)?(?![\w-])(?!.*\bof\b)/;

/** Returns the arguments of the metrics that a requirement limits directly, so that their values are compared. */
function limitedMetricsOf(requirement: string): string[] {
  return requirement
    .split(/\band\b/)
    .flatMap(
      (part) => /^\s*(?:[\d.]+\s*>=?\s*)?metric\(([^()]*)\)\s*(?:<=?\s*[\d.]+\s*)?$/.exec(part)?.[1] ?? [],
    );
}

const FAULT_COST_WARNING =
  "The cost is that of a month in which the faults repeat with the run. Compare it in a quality scenario without faults, or give it a `from` and a `to`.";

const CLOSED_LOOP_COST_WARNING =
  "Closed-loop clients send fewer requests to a slower design, which makes it look cheaper. Give them a `rate`, or compare `cost-per-million-requests`.";

/** If the scenario has a cache or shards, returns the path of a `keys` setting that a client group does not state. */
function findUnstatedKeys({ written, document }: Scenario): string | undefined {
  const entriesOf = (section: string) => Object.entries(asRecord(valueAtPath(written, [section])));
  const isKeyed =
    entriesOf("services").some(
      ([, system]) =>
        programs[String(asRecord(system)["program"])]?.program.display.kind === "cache" ||
        "shards" in asRecord(system),
    ) ||
    systemsOf(document).some(({ program, settings }) =>
      program.forwarding?.localCaches?.(settings.options).some((cache) => cache.isKeyed),
    );
  const [name] =
    entriesOf("clients").find(
      ([, group]) =>
        ["rate", "thinkTime"].some((key) => key in asRecord(group)) && !("keys" in asRecord(group)),
    ) ?? [];
  const path = ["clients", name ?? "", "keys"];
  return isKeyed && name !== undefined && defaultAt(path, written) === 1 ? formatPath(path) : undefined;
}

/** Returns the sharded systems whose traffic a criterion bills by their name, which selects only the shards. */
function findUnbilledRouters({ document }: Scenario, criteria: readonly Criterion[]): string[] {
  if ((document.prices?.crossZoneGB ?? document.prices?.crossRegionGB) === undefined) return [];
  const named = criteria.flatMap(
    ({ metric = "" }) => /^(?:traffic-)?cost .*?\bof (\S+)/.exec(metric)?.[1] ?? [],
  );
  return named.filter((name) => systemsOf(document).some(({ settings }) => settings.shardOf === name));
}

/** Returns the systems that serve clients, but that no request can reach. */
function findUnreached({ document }: Scenario): string[] {
  const used = namesInUse(document);
  return systemsOf(document).flatMap(({ name = "", program }) =>
    used.has(name) || !programServesClients(program) ? [] : name,
  );
}

/** Describes each enabled fault, and a repeating one only once. */
function describeFaults(scenario: Scenario): string[] {
  const planned = plannedFaults(scenario, "1").filter(({ disabled }) => !disabled);
  return Array.from(Map.groupBy(planned, (fault) => fault.entry ?? fault).values(), ([first]) => {
    const { at, every, until } = scenario.document.faults[first!.entry ?? -1] ?? {};
    const isFixed = at?.kind === "constant";
    const start = first!.atUs === 0 || !isFixed ? "" : ` at ${formatTime(first!.atUs)}`;
    const repeats = every === undefined ? "" : `, every ${formatTime(every)}`;
    return (
      formatFaultLabel(first!.text) +
      start +
      repeats +
      (until === undefined ? "" : ` until ${formatTime(until)}`)
    );
  });
}

function hasClosedLoop({ document }: Scenario): boolean {
  return clientGroupsOf(document).some(
    ({ workload }) => "thinkTime" in workload && workload.thinkTime !== undefined,
  );
}

function hidesOutages(scenario: Scenario): boolean {
  return plannedFaults(scenario, "1").some(({ disabled }) => !disabled) && hasClosedLoop(scenario);
}

function locate(settings: Readonly<Record<string, unknown>> = {}, at: Path): Located[] {
  return toSettingTexts(settings).map((setting) => ({ setting, at: [...at, setting[0]] }));
}

function evaluationOf(requirements: readonly string[], metrics: readonly string[]): SweepSet {
  const claims = requirements.map(parseSearchCondition).map(({ kind, text }) => ({
    description: text,
    expect: kind === "metric" && text === "recovered" ? `metric(${text}) == 1` : text,
  }));
  return [
    ["claims", JSON.stringify(claims)],
    ["metrics", JSON.stringify(metrics)],
  ];
}

/** The numbers that determine the size of a value: the rates of a load curve, or the durations of a distribution. */
const SCALED_NUMBERS = [
  /(?:\d*\.)?\d+(?:e[+-]?\d+)?(?=\s*[A-Za-z]*\/\s*[\d.]*[a-zµ])/g,
  /(?:\d+\.|(?<!\.)\.)?\d+(?:e[+-]?\d+)?(?=\s*(?:[µunm]?s|min|m|h|d)\b)/g,
  /^(?:\d*\.)?\d+(?:e[+-]?\d+)?(?=\s*(?:%|[A-Za-z]*B|[KMGT]i)?$)/g,
];

/** Multiplies a setting's value by a factor. Returns other text unchanged. */
function scaleValue(text: string, factor: number): string {
  const pattern = SCALED_NUMBERS.find((one) => text.search(one) >= 0);
  return pattern
    ? text.replaceAll(pattern, (number) => String(Number((factor * Number(number)).toPrecision(12))))
    : text;
}
