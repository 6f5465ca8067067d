/** Validates `reconfigure` faults. Every setting is either applied or rejected with the reason. */
import type { ZodObject, ZodPipe } from "zod";
import { isRecord } from "../../base/index.ts";
import { CONTROLLER_PROGRAM } from "../../controllers/index.ts";
import {
  changedOptions,
  withSettings,
  writtenOptions,
  writtenSettings,
} from "../compile/restart-settings.ts";
import { schemaViolation, unknownAt, type Diagnostic } from "../parse/diagnostic.ts";
import {
  addedCallerProblems,
  addedCallProblems,
  checkBackgroundTargets,
  optionProblem,
} from "../parse/node-options.ts";
import { systemsSelectedBy, type Nodes } from "../parse/parsed-sections.ts";
import { formatPath, type Path } from "../parse/source-location.ts";
import { programs, serviceSupport } from "../programs.ts";
import type { FaultEntry } from "../schema/fault-schema.ts";
import { findSystem, type ClientGroup, type System } from "../topology/systems.ts";

type Reconfigure = Extract<FaultEntry, { reconfigure: readonly string[] }>;
type Settings = Readonly<Record<string, unknown>>;

const RESIZE = 'use a "scale" fault, and set "maxReplicas" on the service';
const INITIAL_STATE = "it describes the state at the start of the run";

/** Why the keys of a system that are not options of its program cannot be reconfigured. */
const SYSTEM_KEYS: ReadonlyMap<string, string> = new Map([
  ["replicas", RESIZE],
  ["nodes", 'list spare nodes in "initiallyDown", and start them with a "restart" fault'],
  ["program", "a node keeps its program; add a second system, and move the traffic with `routes`"],
  ["preset", "a preset only supplies defaults; list the options that change"],
  ["options", 'write the options directly under "to"'],
  ["nodeOptions", 'name the node in "reconfigure" instead'],
  ["initiallyDown", INITIAL_STATE],
  ["disk", 'use a "disk-slow", "disk-stall" or "disk-lose-writes" fault'],
  ["storage", "a node keeps its storage engine; add a second system, and move the traffic with `routes`"],
  ["clocks", 'use a "clock-step" or "clock-drift" fault'],
  ["cpuPerEvent", 'use a "slow-node" fault'],
  ["failures", 'random failures are planned before the run; end them with "failures.until"'],
  ["shards", 'use a "reshard" fault'],
  ["versions", 'list all versions from the start, and use a "deploy" fault'],
  ...["requestSize", "responseSize", "valueSize"].map(
    (key) => [key, "message sizes are fixed at the start of the run"] as const,
  ),
]);

export function checkReconfigure(fault: Reconfigure, nodes: Nodes, path: Path, data: unknown): Diagnostic[] {
  const written = writtenSettings(data, path);
  if (Object.keys(written).length === 0)
    return [{ path: [...path, "to"], problem: '"to" must contain at least one setting' }];
  const isSystem = (selector: string): boolean =>
    nodes.replicas.includes(selector) || nodes.systems.some(({ name }) => name === selector);
  const selected = new Set<System>();
  const problems = fault.reconfigure.flatMap((selector): Diagnostic[] => {
    const groups = nodes.groups.filter(
      ({ name, clients }) => name === selector || clients.includes(selector),
    );
    if (groups.length > 0) return checkClients(selector, groups, fault, written, path);
    // An unrecognized target may be defined in a section that failed to parse.
    if (!(nodes.areReplicasKnown && (nodes.areClientsKnown || isSystem(selector)))) return [];
    const systems = systemsSelectedBy(selector, nodes);
    for (const system of systems) selected.add(system);
    const rejected = Object.keys(written).flatMap(
      (key) =>
        checkMisplaced(key, systems, nodes, path, data) ??
        checkKey(key, selector, systems, nodes, fault.restartNodes === true, [...path, "to", key]),
    );
    return rejected.length > 0 ? rejected : checkNames(fault.to, systems, nodes, path);
  });
  // Several targets can have the same problem with a setting. Report the first.
  if (problems.length > 0)
    return Array.from(
      Map.groupBy(problems, (one) => JSON.stringify([one.path, one.found])).values(),
      ([first]) => first!,
    );
  if (fault.restartNodes === true) return checkRestart([...selected], written, nodes, path, data);
  return [...selected].flatMap((system) => checkLive(system, written, nodes, path, data));
}

function checkClients(
  selector: string,
  groups: readonly ClientGroup[],
  { restartNodes }: Reconfigure,
  written: Settings,
  path: Path,
): Diagnostic[] {
  if (restartNodes === true)
    return [{ path: [...path, "restartNodes"], atKey: true, problem: "clients change without a restart" }];
  return Object.keys(written).flatMap((key): Diagnostic[] => {
    const at = { path: [...path, "to", key], atKey: true };
    if (key === "policy")
      return groups.some(({ workload }) => (workload as { policy?: unknown }).policy === undefined)
        ? [
            {
              ...at,
              problem: `${selector} has no policy to reconfigure`,
              accepted: ["policy: {} for these clients"],
            },
          ]
        : [];
    const reason =
      key === "rate"
        ? 'use a "load" fault'
        : 'only the policy of clients can change; end this group with "until", and start another one with "from"';
    return [{ ...at, problem: fixed(key, selector, reason), found: key, accepted: ["policy"] }];
  });
}

/** Reports a key that is not an option of the systems, but part of one, such as the `maxAttempts` of a step. */
function checkMisplaced(
  key: string,
  systems: readonly System[],
  nodes: Nodes,
  path: Path,
  data: unknown,
): Diagnostic[] | undefined {
  if (SYSTEM_KEYS.has(key) || systems.some(({ settings }) => optionNamesOf(settings.program).includes(key)))
    return undefined;
  for (const one of systems) {
    const system = findSystem(nodes.systems, one.settings.companionOf ?? one.name) ?? one;
    const options = optionNamesOf(system.settings.program);
    const at = [writtenOptions(system, data, path), system.settings.options as Settings]
      .flatMap((all) => options.flatMap((option) => pathsTo(key, all[option], [option])))
      .at(0);
    if (at === undefined) continue;
    const isPartial = system.program.config?.partialOptions?.[at[0]!] !== undefined;
    const change = isPartial ? `{ ${at[0]}: { ${at[1]}: … } }` : `{ ${at[0]}: … }`;
    const name = system.name ?? "cluster";
    const problem = `"${key}" is part of an option of "${name}", at \`${formatPath(at)}\`: reconfigure "${name}" with to: ${change}`;
    return [{ path: [...path, "to", key], atKey: true, found: key, problem }];
  }
  return undefined;
}

function pathsTo(key: string, value: unknown, at: Path): Path[] {
  if (Array.isArray(value)) return value.flatMap((item, index) => pathsTo(key, item, [...at, index]));
  if (!isRecord(value)) return [];
  return Object.entries(value).flatMap(([name, inner]) =>
    name === key ? [[...at, name]] : pathsTo(key, inner, [...at, name]),
  );
}

/** A key is accepted if one of the systems accepts it, because a selector such as `all` can cover different programs. */
function checkKey(
  key: string,
  selector: string,
  systems: readonly System[],
  nodes: Nodes,
  restarts: boolean,
  path: Path,
): Diagnostic[] {
  const live = [...new Set(systems.flatMap(({ program }) => program.config?.reconfigurable ?? []))];
  if (live.includes(key)) return [];
  const owner = systems.find((system) => optionNamesOf(system.settings.program).includes(key));
  const isManaged = systems.some(({ settings }) => programs[settings.program]!.isManageable);
  const reason =
    SYSTEM_KEYS.get(key) ??
    whyDerived(systems, nodes) ??
    (owner !== undefined
      ? whyFixed(key, owner)
      : isManaged && optionNamesOf(CONTROLLER_PROGRAM).includes(key)
        ? "the controller of a replica set reads its settings only at the start of the run"
        : undefined);
  const at = { path, atKey: true, found: key };
  if (reason !== undefined) return [{ ...at, problem: fixed(key, selector, reason) }];
  if (owner === undefined) {
    const known = systems.flatMap(({ settings }) => optionNamesOf(settings.program));
    return [{ ...unknownAt(path, "setting", key, [...new Set(known)]), atKey: true }];
  }
  const problem = `"${selector}" reads "${key}" only when a node starts: add "restartNodes: true" to this fault`;
  return restarts ? [] : [{ ...at, problem }];
}

const fixed = (key: string, selector: string, reason: string): string =>
  `"${key}" of "${selector}" cannot be changed during a run: ${reason}`;

/** Returns why an option cannot be changed even with a restart, or undefined if it can. */
function whyFixed(key: string, { program }: System): string | undefined {
  if (key.startsWith("initial") || program.config?.initialOptions?.includes(key)) return INITIAL_STATE;
  if (!program.config?.sharedOptions?.includes(key) || program.config.partialOptions?.[key]) return undefined;
  return (
    program.config.fixedReasons?.[key] ??
    "all nodes must agree on it, and the model has no protocol for changing it"
  );
}

/** Returns why nothing can be changed on systems that another one has added, such as the brokers of a stream. */
function whyDerived(systems: readonly System[], nodes: Nodes): string | undefined {
  const names = systems.map(({ settings }) => settings.companionOf);
  const parent = names.includes(undefined) ? undefined : findSystem(nodes.systems, names[0]);
  if (parent === undefined) return undefined;
  const { program, options } = parent.settings;
  const { option } = programs[program]!.companions!(options, parent.name!)!;
  return `its settings come from "${option}" of "${parent.name}", so reconfigure that system instead`;
}

function optionNamesOf(program: string): string[] {
  const schema = programs[program]?.options as ZodObject | ZodPipe<ZodObject> | undefined;
  let object = schema;
  while (object !== undefined && "in" in object) object = object.in;
  return Object.keys(object?.shape ?? {});
}

/** Validates the systems and flags that the new settings name. */
function checkNames(
  to: Reconfigure["to"],
  systems: readonly System[],
  nodes: Nodes,
  path: Path,
): Diagnostic[] {
  return systems.flatMap((system) => [
    ...((to.routes && serviceSupport?.checkNewRoutes(to.routes, system, nodes, [...path, "to", "routes"])) ??
      []),
    ...(serviceSupport?.checkFlags(to.flags, system, path) ?? []),
  ]);
}

/** Returns the problems that a change without a restart adds to a system's options. */
function checkLive(system: System, written: Settings, nodes: Nodes, path: Path, data: unknown): Diagnostic[] {
  const { program, settings } = system;
  // A selector such as `all` can cover programs that accept only some of the settings.
  // A new `queueDiscipline` is always valid: it suspends the options that need the old one, such as `adaptiveLifo`.
  // New `routes` replace `calls`, and `checkNames` validates them.
  const own = Object.entries(written).filter(
    ([key]) => program.config?.reconfigurable?.includes(key) && key !== "queueDiscipline" && key !== "routes",
  );
  if (own.length === 0) return [];
  const problemsWith = (options: Settings): Diagnostic[] => {
    const parsed = programs[settings.program]!.options.safeParse(options).data as Settings | undefined;
    const all = { ...(settings.options as object), ...parsed };
    const refused = changeProblems(system, all, path);
    return refused.length > 0 ? refused : optionProblems(system, all, nodes, path);
  };
  const before = writtenOptions(system, data, path);
  const after = withSettings(system, before, Object.fromEntries(own));
  // The schema of a fault cannot validate the keys that only the system's own schema knows.
  const invalid = own.some(([key]) => program.config!.partialOptions?.[key])
    ? checkSchema(system, after, path)
    : [];
  if (invalid.length > 0) return invalid;
  const existing = new Set(problemsWith(before).map(({ problem }) => problem));
  return problemsWith(after).filter(
    (one) => Object.hasOwn(written, one.path[path.length + 1]!) || !existing.has(one.problem),
  );
}

/** Validates a system's new options, as written, against the schema of its program. */
function checkSchema({ settings: { program } }: System, options: Settings, path: Path): Diagnostic[] {
  const { error } = programs[program]!.options.safeParse(options);
  if (error === undefined) return [];
  const [at, to] = [
    ["cluster", "options"],
    [...path, "to"],
  ];
  const locate = (one: Diagnostic): Diagnostic => ({ ...one, path: [...to, ...one.path.slice(at.length)] });
  return [
    schemaViolation(to, ({ toProblems }) =>
      toProblems(error.issues, at, { cluster: { program, options } }).map(locate),
    ),
  ];
}

/** Validates the options with which the nodes restart, as if the scenario had started with them. */
function checkRestart(
  systems: readonly System[],
  written: Settings,
  nodes: Nodes,
  path: Path,
  data: unknown,
): Diagnostic[] {
  const to = [...path, "to"];
  const differ = (valueOf: (system: System) => unknown): boolean =>
    new Set(systems.map((system) => JSON.stringify(valueOf(system)))).size > 1;
  if (differ((system) => [system.settings.program, changedOptions(system, data, path)]))
    return [
      {
        path: [...path, "reconfigure"],
        problem: 'with "restartNodes", a fault applies to one system: write a fault for each',
        accepted: systems.flatMap(({ name, program }) =>
          program.display.kind === "controller" ? [] : name!,
        ),
      },
    ];
  for (const system of systems) {
    const { program, options: initial } = system.settings;
    const entry = programs[program]!;
    const merged = withSettings(system, writtenOptions(system, data, path), written);
    const parsed = entry.options.safeParse(merged);
    if (!parsed.success) return checkSchema(system, merged, path);
    const options = { ...(initial as object), ...(parsed.data as object) };
    const refused = [
      ...changeProblems(system, options, path),
      ...checkBackgroundTargets(entry, initial, options, to),
    ];
    if (refused.length > 0) return refused;
    const callsOf = (one: unknown): string =>
      JSON.stringify([
        [...new Set(entry.calls(one).map((call) => call.system))].sort(),
        entry.discovery?.(one),
      ]);
    if (callsOf(options) !== callsOf(initial) && !("routes" in written))
      return [
        {
          path: to,
          problem:
            "the systems that a node calls cannot be changed during a run: switch between them with `routes` or a feature flag",
        },
      ];
    const deepCheckOf = (one: unknown) => entry.calls(one)[0]?.deepCheck;
    const check = deepCheckOf(options);
    if (check !== undefined && check.endpoint !== deepCheckOf(initial)?.endpoint)
      return [
        {
          path: [...to, ...check.at],
          problem:
            "the endpoint of a health check can be removed during a run, but not added or changed: set it from the start",
        },
      ];
    const [exit] = entry.exitOptions?.(options) ?? [];
    if (exit !== undefined && system.settings.replicaSet === undefined) {
      const reason = "the service has no controller to restart it; set this option from the start";
      return [
        { path: [...to, ...exit], atKey: true, problem: fixed(String(exit.at(-1)), system.name!, reason) },
      ];
    }
    const problems = optionProblems(system, options, nodes, path);
    if (problems.length > 0) return problems;
  }
  return [];
}

/** Returns the changes to a system's `partialOptions` that its program refuses. */
function changeProblems({ program, settings }: System, options: unknown, path: Path): Diagnostic[] {
  return Object.values(program.config?.partialOptions ?? {})
    .flatMap((check) => check(settings.options, options))
    .map((one) => optionProblem(one, [...path, "to"]));
}

/** Validates a system's new options, by themselves and against the systems that it calls or that call it. */
function optionProblems(system: System, options: unknown, nodes: Nodes, path: Path): Diagnostic[] {
  const { settings, replicas } = system;
  const entry = programs[settings.program]!;
  const added = addedCallProblems(system, options, nodes.systems);
  const to = [...path, "to"];
  return [
    ...[...entry.problems(options, replicas), ...added].map((one) => optionProblem(one, to)),
    ...addedCallerProblems(system, options, nodes.systems).map((problem) => ({ path: to, problem })),
  ];
}
