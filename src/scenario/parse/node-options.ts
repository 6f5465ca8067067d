import { pushAll } from "../../base/index.ts";
import type { ZodObject } from "zod";
import type { Linked, OptionProblem, ProgramEntry, SystemCall } from "../../runtime/index.ts";
import { valueAtPath, type Path } from "./source-location.ts";
import { schemaViolation, unknownKeys, type Diagnostic } from "./diagnostic.ts";
import { programs } from "../programs.ts";
import { findSystem, type System } from "../topology/systems.ts";
import type { ScenarioData } from "./yaml-text.ts";

/** Parses each replica's options: the system's options, overridden by those of its version and its `nodeOptions`. */
export function checkOptions(
  systems: readonly System[],
  yaml: ScenarioData,
): { replicaOptions: unknown[]; problems: Diagnostic[] } {
  const checked = systems.map((system) => checkOptionsOf(system, systems, yaml));
  return {
    replicaOptions: checked.flatMap(({ replicaOptions }) => replicaOptions),
    problems: checked.flatMap(({ problems }) => problems),
  };
}

function checkOptionsOf(
  system: System,
  systems: readonly System[],
  yaml: ScenarioData,
): { replicaOptions: unknown[]; problems: Diagnostic[] } {
  const { settings, replicas, path: location, optionsAt } = system;
  const { program, options, nodeOptions, replicaSet } = settings;
  const entry = programs[program]!;
  const problems: Diagnostic[] = [
    ...unknownKeys(Object.keys(nodeOptions), [...location, "nodeOptions"], "node", replicas),
    ...entry.problems(options, replicas).map((problem) => optionProblem(problem, optionsAt)),
  ];
  const common = optionsIn(valueAtPath(yaml.data, optionsAt), entry);
  const override = (own: Readonly<Record<string, unknown>>, path: Path): unknown => {
    for (const key of entry.program.config?.sharedOptions ?? [])
      if (Object.hasOwn(own, key))
        problems.push({
          path: [...path, key],
          atKey: true,
          problem:
            path.at(-2) === "versions"
              ? `"${key}" must be the same in all versions; guard the steps that differ with a \`flag\`, and set \`flags\` in this version`
              : `"${key}" must be the same on all nodes of "${program}"; set it under "options"`,
          found: key,
        });
    const parsed = entry.options.safeParse({ ...common, ...own });
    if (parsed.success) {
      const { linked } = options as { readonly linked?: Linked };
      const result =
        linked === undefined
          ? parsed.data
          : entry.link!(parsed.data, linked, Object.keys({ ...common, ...own }));
      pushAll(
        problems,
        [...entry.problems(result, replicas), ...addedCallProblems(system, parsed.data, systems)].map(
          (problem) => optionProblem(problem, path),
        ),
      );
      pushAll(problems, checkSameCallees(entry, options, parsed.data, path));
      return result;
    }
    const merged = { cluster: { program, options: { ...common, ...own } } };
    problems.push(
      schemaViolation(path, ({ toProblems }) =>
        toProblems(parsed.error.issues, OPTIONS_PATH, merged).map((one) => ({
          ...one,
          path: [...path, ...one.path.slice(OPTIONS_PATH.length)],
          ...(path.at(-2) === "versions" &&
            one.atKey === true &&
            one.missing === undefined &&
            one.path.length === OPTIONS_PATH.length + 1 && { getHint: () => VERSION_HINT }),
        })),
      ),
    );
    return undefined;
  };
  const { versions = {}, slots = [] } = replicaSet ?? {};
  const byVersion = new Map(
    Object.entries(versions).map(([version, own]) => [
      version,
      override(own, [...location, "versions", version]),
    ]),
  );
  const replicaOptions = replicas.map((name, index) => {
    const version = slots[index]?.version ?? "";
    return Object.hasOwn(nodeOptions, name)
      ? override({ ...versions[version], ...nodeOptions[name] }, [...location, "nodeOptions", name])
      : (byVersion.get(version) ?? options);
  });
  return { replicaOptions, problems };
}

/** Validates `options` against the systems that they call. Leaves out the problems of the system's own options. */
export function addedCallProblems(
  { settings, replicas }: System,
  options: unknown,
  systems: readonly System[],
): OptionProblem[] {
  const problemsOf = (one: unknown): OptionProblem[] =>
    programs[settings.program]!.calls(one).flatMap(({ system, accepts, problems }) => {
      const callee = findSystem(systems, system);
      if (callee === undefined || accepts?.(callee.program) === false) return [];
      const { program, settings: own } = callee;
      return problems?.(callee.replicas, { program, options: own.options, callers: replicas.length }) ?? [];
    });
  const initial = new Set(problemsOf(settings.options).map(({ problem }) => problem));
  return problemsOf(options).filter(({ problem }) => !initial.has(problem));
}

/** Returns the problems that new `options` of a system add to the systems that call it, such as its failover manager. */
export function addedCallerProblems(callee: System, options: unknown, systems: readonly System[]): string[] {
  const { name, program, replicas } = callee;
  return systems.flatMap((caller) => {
    const problemsWith = (one: unknown): string[] =>
      programs[caller.settings.program]!.calls(caller.settings.options)
        .filter(({ system, accepts }) => system === name && accepts?.(program) !== false)
        .flatMap(
          ({ problems }) =>
            problems?.(replicas, { program, options: one, callers: caller.replicas.length }) ?? [],
        )
        .map(({ problem }) => problem);
    const initial = new Set(problemsWith(callee.settings.options));
    return problemsWith(options).flatMap((problem) =>
      initial.has(problem) ? [] : `this change conflicts with "${caller.name!}": ${problem}`,
    );
  });
}

/**
 * Reports per-node options (`nodeOptions`) that make a node call an additional system. Calls are defined between
 * systems, so a node may call only the systems that its system-level options name.
 */
function checkSameCallees(entry: ProgramEntry, common: unknown, own: unknown, path: Path): Diagnostic[] {
  const background = checkBackgroundTargets(entry, common, own, path);
  if (background.length > 0) return background;
  const { calls } = entry;
  const callees = calls(common).map(({ system }) => system);
  return calls(own)
    .filter(({ system }) => !callees.includes(system))
    .map(({ at, system }) => ({
      path: [...path, ...at],
      problem: path.includes("versions")
        ? `this version cannot call "${system}", because v1 does not: to switch the calls, guard them with a feature flag`
        : `this node cannot call "${system}", because the other nodes in its system do not call "${system}"; move this node to a separate system`,
      found: system,
      accepted: callees,
    }));
}

/** Reports background calls in the options `own` whose targets were not resolved and validated with `common`. */
export function checkBackgroundTargets(
  { calls }: ProgramEntry,
  common: unknown,
  own: unknown,
  path: Path,
): Diagnostic[] {
  const targetOf = ({ system, endpoint }: SystemCall): string =>
    endpoint === undefined ? system : `${system}.${endpoint}`;
  const known = Array.from(new Set(calls(common).map(targetOf)));
  return calls(own)
    .filter((call) => call.use === "background" && !known.includes(targetOf(call)))
    .map((call) => ({
      path: [...path, ...call.at],
      problem: `\`${call.at.join(".")}\` must be a target that the system calls from the start: to switch between targets, call a load balancer and reconfigure its \`routes\``,
      found: targetOf(call),
      accepted: known,
    }));
}

/**
 * Returns a program's options as written in the scenario. A service's options share a mapping with other keys, such as
 * `replicas`; those keys are removed.
 */
export function optionsIn(written: unknown, { isFlat, options }: ProgramEntry): Record<string, unknown> {
  const all = (written ?? {}) as Record<string, unknown>;
  if (isFlat !== true) return all;
  const keys = Object.keys((options as ZodObject).shape).filter((key) => Object.hasOwn(all, key));
  return Object.fromEntries(keys.map((key) => [key, all[key]]));
}

const OPTIONS_PATH: Path = ["cluster", "options"];
const VERSION_HINT = 'a version can override only "startupTime" and the options below';

export function optionProblem(
  { option, key, problem, found, accepted, names }: OptionProblem,
  path: Path,
): Diagnostic {
  const at = path.concat(option);
  const location = key === undefined ? { path: at } : { path: [...at, key], atKey: true };
  // Phrases such as "at most 1s" describe the accepted values, and cannot replace a misspelled one.
  return {
    ...location,
    problem,
    found,
    accepted,
    names: names ?? accepted.filter((one) => !one.includes(" ")),
  };
}
