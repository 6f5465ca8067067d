/** Lists the parts of a scenario that could have caused an incident, each with the settings that remove it. */
import {
  asRecord,
  formatDuration,
  formatFaultLabel,
  formatInstant,
  formatList,
  isRecord,
  isSimilarRate,
  medianRate,
  type RateCurve,
  type Result,
  withoutKeys,
} from "../../base/index.ts";
import { splitTarget } from "../../runtime/index.ts";
import {
  changedValues,
  clientGroupsOf,
  DEFAULT_POLICY,
  schemasAt,
  formatFlowYaml,
  formatPath,
  hasFailures,
  isController,
  isSystem,
  parsePath,
  plannedFaults,
  scenarioJsonSchema,
  sparesOf,
  systemsOf,
  toFault,
  toSettingTexts,
  Topology,
  valueAtPath,
  type Scenario,
} from "../../scenario/index.ts";
import type { SweepSet } from "../sweep/sweep.ts";
import { describeSetting, formatValue, ownerOf, unwrittenValue } from "./setting-text.ts";

type Path = Parameters<typeof formatPath>[0];

/** A possible factor of an incident. */
export interface Candidate {
  /** A `fault` is any event that can be a trigger. `load` is a setting of the clients' traffic. A `policy` is a retry policy, and other policies are a `setting`. */
  readonly kind: "fault" | "rule" | "bug" | "policy" | "setting" | "load";
  /** Such as "crash n1 at 2 s". Candidates that change the same setting to different values have the same name. */
  readonly name: string;
  /** For one entry of `faults`, the text by which a diagnosis refers to it. */
  readonly label?: string;
  /** What the counterfactual run has instead, unless it simply lacks the candidate. */
  readonly instead?: string;
  /** Whether the fault is an operator's action, such as a command or a new setting, and not a failure. */
  readonly isAction?: boolean;
  /** Whether the setting is an optional mechanism that uses another system, such as a `lease`. */
  readonly isDependency?: boolean;
  /** Whether the setting's default is unknown, so that removing the setting may change nothing. */
  readonly mayBeDefault?: boolean;
  /** When the fault or the traffic begins, if that is known before the run. */
  readonly atUs?: number;
  /** For entries of `faults`, the times at which they begin and end. */
  readonly timesUs?: readonly number[];
  /** The setting that the candidate stands for, if it is only one. */
  readonly path?: Path;
  /** For a change to several settings, the name that each has as a candidate of its own. */
  readonly settings?: readonly string[];
  /** The overrides of the counterfactual run, apart from `entries`. */
  readonly set: SweepSet;
  /** The indexes of the entries of `faults` that the counterfactual run disables. */
  readonly entries?: readonly number[];
  /** For a group of faults, its members or smaller groups. */
  readonly parts?: readonly Candidate[];
}

/** With more entries in `faults`, consecutive ones are tested together. */
const MAX_FAULTS = 24;
/** Entries that end a fault or only steer the simulation. */
const NON_FAULTS = ["heal", "restart", "resume", "reseed", "operation", "deliver", "fire-timer", "sync"];

const ACTIONS = ["admin", "reconfigure", "scale", "deploy", "reshard"];

/** Options that define the structure of a system. Removing one would model a different system. */
const STRUCTURAL = ["program", "options", "endpoints", "versions", "nodeOptions", "routes", "shards", "disk"];
/** Quantities that turn a mechanism on, so that leaving them out is their obvious alternative. */
const OPTIONAL_LIMITS = [
  "flushInterval",
  "maxAge",
  "idleTimeout",
  "receiveBuffer",
  "queryTimeout",
  "minInSyncReplicas",
  "maxDeliveries",
  "errorRate",
];
/** Durations that decide how long a failure lasts. Their alternative is their default. */
const TIMERS = /(timeout|ttl|backoff)$/i;
const TARGET_KEYS = ["hosts", "target", "readTarget"];
/** The paths that describe the faults or the measurement rather than the system. */
const NOT_OF_SYSTEM = /^(faults|nemesis|run|seed|checks|metrics)\b|\.slo\b/;
/** The parts of a policy that can be removed. Retries are limited to one attempt instead, which also overrides a preset. */
const POLICY_PARTS = [
  "timeout",
  "deadline",
  "retryBudget",
  "hedging",
  "circuitBreaker",
  "adaptiveThrottling",
  "rateLimit",
  "bulkhead",
];

type Vary = (set: SweepSet) => Result<Scenario, unknown>;

/**
 * Returns the candidates in the order of their kinds. A counterfactual scenario is not necessarily valid.
 *
 * @param vary - Applies overrides to the scenario.
 */
export function candidatesOf(scenario: Scenario, seed: string, vary: Vary): Candidate[] {
  return [
    ...faultCandidates(scenario, seed),
    ...trafficEvents(scenario),
    ...Object.keys(asRecord(valueAtPath(scenario.written, ["controllers"]))).map((name): Candidate => ({
      kind: "rule",
      name: `the rule "${name}"`,
      // The rule stays, because its actions may be the only use of a standby system.
      set: [setting(["controllers", name, "delay"], neverIn(scenario.untilUs))],
    })),
    ...policies(scenario),
    ...steps(scenario, scenario.written, []),
    ...spares(scenario),
    ...fixedTargets(scenario),
    ...options(scenario, vary),
    ...alternatives(scenario),
    ...replacedDesign(scenario),
  ];
}

/** Returns the scheduled and the random faults. */
export function faultCandidates(scenario: Scenario, seed: string): Candidate[] {
  return [...scheduledFaults(scenario, seed), ...randomFaults(scenario)];
}

/** Returns the faults and the changes in traffic that can trigger an incident. */
export function triggersOf(scenario: Scenario, seed: string): Candidate[] {
  return [...faultCandidates(scenario, seed), ...trafficEvents(scenario)].filter(
    ({ kind }) => kind === "fault",
  );
}

/** Returns the overrides that remove all of `candidates`. */
export function removalOf(candidates: readonly Candidate[]): SweepSet {
  const entries = new Set(candidates.flatMap((one) => one.entries ?? []).sort((a, b) => a - b));
  // Consecutive indexes have the same distance from their rank.
  const runs = Map.groupBy(Array.from(entries).entries(), ([rank, index]) => index - rank);
  const ranges = Array.from(
    runs.values(),
    (run) => `${run[0]![1]}${run.length > 1 ? `..${run.at(-1)![1]}` : ""}`,
  );
  const faults: SweepSet = entries.size === 0 ? [] : [[`faults[${ranges.join()}].disabled`, "true"]];
  return [...faults, ...candidates.flatMap(({ set }) => set)];
}

/** Notes that the counterfactual run of a candidate lacks others too. */
export function alsoWithout(candidate: Candidate, others: readonly Candidate[]): Candidate {
  const names = others.map(({ name }) => name);
  return { ...candidate, instead: `a run that also lacks ${formatList(names, "; ")}` };
}

/** Returns the override that keeps a client group from sending. The group stays, because faults and metrics can name it. */
export function withoutGroup({ written, untilUs }: Scenario, path: Path): SweepSet[number] {
  const keys = asRecord(valueAtPath(written, path));
  return setting(path, { ...withoutKeys(keys, ["until"]), from: neverIn(untilUs) });
}

function setting(path: Path, value: unknown): SweepSet[number] {
  return [formatPath(path), typeof value === "string" ? value : formatFlowYaml(value)];
}

/** Returns a delay that outlasts a run, and the extension of it that tests its recovery. */
function neverIn(untilUs: number): string {
  return formatDuration(100 * untilUs);
}

function scheduledFaults(scenario: Scenario, seed: string): Candidate[] {
  const all = plannedFaults(scenario, seed)
    .filter(({ entry, disabled, atUs }) => entry !== undefined && !disabled && atUs <= scenario.untilUs)
    .map((one) => ({ ...one, fault: toFault(scenario.document.faults[one.entry!]!) }))
    .sort((a, b) => a.atUs - b.atUs);
  const endsUs = endsOf(all);
  const planned = all
    .map((one, index) => ({ ...one, timesUs: [one.atUs, endsUs[index]!].filter(Number.isFinite) }))
    .filter(({ fault }) => !NON_FAULTS.includes(fault.do));
  const entries = Array.from(Map.groupBy(planned, ({ entry }) => entry).values());
  return inGroups(
    entries.map(([first, ...repetitions]): Candidate => ({
      kind: "fault",
      name: `${first!.label === undefined ? "" : `${first!.label}: `}${formatFaultLabel(first!.text)} ${repetitions.length > 0 ? "repeatedly from" : "at"} ${formatInstant(first!.atUs)}`,
      label: formatFaultLabel(first!.text),
      isAction: ACTIONS.includes(first!.fault.do),
      timesUs: [first!, ...repetitions].flatMap(({ timesUs }) => timesUs),
      atUs: first!.atUs,
      set: [],
      entries: [first!.entry!],
    })),
  );
}

/** The repair that ends each kind of fault. */
const REPAIRS: Readonly<Record<string, string>> = {
  crash: "restart",
  pause: "resume",
  isolate: "heal",
  partition: "heal",
  cut: "heal",
};

/** Returns when each fault ends: after its `for`, or at the next repair of the same target. Infinity if neither applies. */
function endsOf(sorted: readonly { atUs: number; fault: ReturnType<typeof toFault> }[]): number[] {
  const nextUs = new Map<string, number>();
  const endsUs = sorted.toReversed().map(({ atUs, fault }) => {
    const target = "nodes" in fault ? String(fault.nodes) : "all";
    nextUs.set(`${fault.do} ${target}`, atUs);
    return Math.min(
      atUs + (("forUs" in fault ? fault.forUs : undefined) ?? Infinity),
      ...[target, "all"].map((one) => nextUs.get(`${REPAIRS[fault.do]} ${one}`) ?? Infinity),
    );
  });
  return endsUs.reverse();
}

/** Combines consecutive faults so that at most `MAX_FAULTS` candidates remain. */
function inGroups(faults: readonly Candidate[]): Candidate[] {
  const size = Math.ceil(faults.length / MAX_FAULTS);
  return Array.from(Map.groupBy(faults.keys(), (index) => Math.floor(index / size)).values(), (indexes) => {
    const members = indexes.map((index) => faults[index]!);
    if (members.length === 1) return members[0]!;
    return {
      kind: "fault",
      name: `one or more of the ${members.length} faults from ${formatInstant(members[0]!.atUs!)} to ${formatInstant(members.at(-1)!.atUs!)}`,
      set: [],
      entries: members.flatMap(({ entries }) => entries!),
      timesUs: members.flatMap(({ timesUs }) => timesUs!),
      parts: inGroups(members),
    };
  });
}

function randomFaults({ document, untilUs }: Scenario): Candidate[] {
  const nemesis: Candidate = {
    kind: "fault",
    name: "the random faults of the nemesis",
    set: [setting(["nemesis", "every"], neverIn(untilUs))],
  };
  return [
    ...(document.nemesis === undefined ? [] : [nemesis]),
    ...systemsOf(document)
      .filter(hasFailures)
      .map(({ path }): Candidate => ({
        kind: "fault",
        name: `the random failures of "${path.at(-1)!}"`,
        set: [setting([...path, "failures", "until"], "1us")],
      })),
  ];
}

/** Covers the nodes that are `initiallyDown`. */
function spares({ document }: Scenario): Candidate[] {
  return systemsOf(document).flatMap((system): Candidate | [] => {
    const names = sparesOf(system);
    if (names.length === 0) return [];
    return {
      kind: "setting",
      name: `${formatList(names)} ${names.length === 1 ? "is" : "are"} initially down`,
      instead: "running from the start",
      set: [setting([...system.path, "initiallyDown"], 0)],
    };
  });
}

/** Covers the settings that tie a caller to certain nodes, so that it cannot follow a failover. */
function fixedTargets(scenario: Scenario): Candidate[] {
  const { document, written } = scenario;
  const systems = systemsOf(document);
  const nodes = new Set(systems.flatMap(({ replicas }) => replicas));
  const owners = [
    ...systems.map(({ optionsAt }) => optionsAt),
    ...clientGroupsOf(document).map(({ path }) => path),
  ];
  return owners.flatMap((owner) => {
    const all = asRecord(valueAtPath(written, owner));
    return TARGET_KEYS.filter((key) => [all[key]].flat().some((one) => nodes.has(one as string))).map(
      (key): Candidate => ({
        kind: "setting",
        name: describeSetting(scenario, [...owner, key]),
        path: [...owner, key],
        instead: "leaving it unset",
        set: [setting(owner, withoutKeys(all, [key]))],
      }),
    );
  });
}

/** Covers the triggers that are part of a workload: a changing rate, a group that joins later, and scripted requests. */
function trafficEvents(scenario: Scenario): Candidate[] {
  const { document, written } = scenario;
  const groups = clientGroupsOf(document).map(({ path, workload }) => ({
    path,
    keys: asRecord(valueAtPath(written, path)),
    points: (workload as { rate?: RateCurve }).rate,
    fromUs: (workload as { from?: number }).from ?? 0,
    scriptUs: (workload as { script?: readonly { at?: number }[] }).script?.[0]?.at,
  }));
  const loaded = groups.filter(({ keys }) => "rate" in keys || "thinkTime" in keys);
  const firstUs = loaded.reduce((us, { fromUs }) => Math.min(us, fromUs), Infinity);
  return groups.flatMap(({ path, keys, fromUs, scriptUs, points }) => {
    const owner = ownerOf(scenario, path).name;
    const found: Candidate[] = [];
    const curve = Array.isArray(keys["rate"]) ? (keys["rate"] as readonly (readonly unknown[])[]) : [];
    const rates = curve.map(([, rate]) => String(rate)).filter((rate) => Number.parseFloat(rate) > 0);
    // Traffic that only fluctuates can make an incident worse, but a fault is its trigger.
    const isBackground = document.faults.length > 0 && curve.length > 3 && isSteady(points!);
    if (new Set(rates).size > 1)
      found.push({
        kind: isBackground ? "load" : "fault",
        name: `the changing request rate of ${owner}`,
        instead: `a constant ${rates[0]!}`,
        set: [setting([...path, "rate"], rates[0])],
      });
    if (fromUs > firstUs)
      found.push({
        kind: "fault",
        name: `the load of ${owner} from ${formatInstant(fromUs)}`,
        atUs: fromUs,
        set: [withoutGroup(scenario, path)],
      });
    if (loaded.length > 0 && "script" in keys)
      found.push({
        kind: "fault",
        name: `the scripted requests of ${owner}`,
        ...(scriptUs !== undefined && { atUs: scriptUs }),
        set: [
          "rate" in keys || "thinkTime" in keys
            ? setting([...path, "script"], [])
            : setting(path, withoutLoad(keys)),
        ],
      });
    return found;
  });
}

function isSteady(curve: RateCurve): boolean {
  const median = medianRate(curve);
  return curve.every(([, rate]) => isSimilarRate(rate, median));
}

/** Returns a scripted client group that sends nothing. It must remain, because metrics and faults may name it. */
function withoutLoad(keys: Readonly<Record<string, unknown>>): Record<string, unknown> {
  // The mix must name what the script calls, because the callee need not have the endpoints of the default mix.
  const names = (keys["script"] as readonly Record<string, unknown>[]).map(
    (entry) => (entry["call"] as string | undefined) ?? ("read" in entry ? "read" : "write"),
  );
  return {
    ...withoutKeys(keys, ["script"]),
    rate: [["0s", "0/s"]],
    ...(splitTarget(String(keys["calls"])).endpoint === undefined && { mix: { [names[0] ?? "write"]: 100 } }),
  };
}

function policies(scenario: Scenario): Candidate[] {
  return new Topology(scenario).edges.flatMap((edge): Candidate[] => {
    const { from, policyAt, retriesByDefault } = edge;
    const policy = edge.policy ?? (retriesByDefault === true ? DEFAULT_POLICY : undefined);
    // An omitted policy must name its preset, or the change would also remove its timeout.
    const isDefault = retriesByDefault === true || !isSystem(from);
    const written = valueAtPath(scenario.written, policyAt) ?? (isDefault ? "failover" : undefined);
    const retries: Candidate = {
      kind: "policy",
      name: `${retriesAt(scenario, policyAt.at(-1) === "policy" ? policyAt.slice(0, -1) : policyAt)}, ${formatAttempts(policy?.retry?.maxAttempts ?? 1, policy?.deadlineUs)}${valueAtPath(scenario.written, policyAt) === undefined ? ", by default" : ""}`,
      instead: "one attempt",
      path: [...policyAt, "retry", "maxAttempts"],
      set: [
        typeof written === "string"
          ? setting(policyAt, { preset: written, retry: { maxAttempts: 1 } })
          : setting([...policyAt, "retry", "maxAttempts"], 1),
      ],
    };
    const parts = asRecord(written);
    return [
      ...((policy?.retry?.maxAttempts ?? 1) > 1 ? [retries] : []),
      ...POLICY_PARTS.filter((key) => key in parts).map((key): Candidate => ({
        kind: "setting",
        name: describeSetting(scenario, [...policyAt, key]),
        instead: `no ${key}`,
        path: [...policyAt, key],
        set: [setting(policyAt, withoutKeys(parts, [key, "order"]))],
      })),
    ];
  });
}

/** Returns a phrase such as `"api" retries in endpoints.pay.steps[0]`. */
function retriesAt(scenario: Scenario, path: Path): string {
  const { name, key } = ownerOf(scenario, path);
  return `${name} retries${key === "" ? "" : ` in ${key}`}`;
}

function formatAttempts(count: number, deadlineUs = Infinity): string {
  if (count < Number.MAX_SAFE_INTEGER) return `with up to ${count} attempts`;
  return deadlineUs === Infinity ? "without a limit" : `for up to ${formatDuration(deadlineUs)}`;
}

/** Covers the steps that can form a feedback loop: updates that repeat after a conflict, and work that grows. */
function steps(scenario: Scenario, value: unknown, path: Path): Candidate[] {
  if (typeof value !== "object" || value === null || (path.length === 1 && path[0] !== "services")) return [];
  const { update, maxAttempts = 1, itemsOf } = asRecord(value);
  const found = Object.entries(value).flatMap(([key, part]) =>
    steps(scenario, part, [...path, Array.isArray(value) ? Number(key) : key]),
  );
  if (update !== undefined && maxAttempts !== 1)
    found.unshift({
      kind: "policy",
      name: `${retriesAt(scenario, path)} after a conflict, ${formatAttempts(Number(maxAttempts))}`,
      instead: "one attempt",
      path: [...path, "maxAttempts"],
      set: [setting([...path, "maxAttempts"], 1)],
    });
  if (typeof itemsOf === "string") {
    const { name, key } = ownerOf(scenario, path);
    found.unshift({
      kind: "setting",
      name: `the work of ${name} in ${key} grows with the size of "${itemsOf}"`,
      instead: "no time per item",
      path: [...path, "serviceTimePerItem"],
      set: [setting([...path, "serviceTimePerItem"], "0ms")],
    });
  }
  return found;
}

/** Covers the options that select a behavior: switches, modes, timers and optional mechanisms. A size cannot be turned off. */
function options(scenario: Scenario, vary: Vary): Candidate[] {
  const { document, written } = scenario;
  const systems = systemsOf(document);
  const names = new Set(systems.flatMap(({ path, replicas }) => [String(path.at(-1)), ...replicas]));
  const namesIn = (value: unknown): string[] =>
    typeof value === "object" && value !== null
      ? Object.values(value).flatMap(namesIn)
      : String(value)
          .split(".", 1)
          .filter((name) => names.has(name));
  const mapsIn = (path: Path): Path[] =>
    Object.entries(asRecord(valueAtPath(written, path))).flatMap(([key, value]) =>
      isRecord(value) ? [[...path, key]] : [],
    );
  const isMechanism = (key: string): boolean => !/polic(y|ies)$|^failures$/i.test(key);
  // A map with names as its keys, such as `consumerGroups`, and its entries connect the systems.
  const hasFixedKeys = (path: Path): boolean =>
    schemasAt(scenarioJsonSchema(), path, written).some((one) => "properties" in one);
  const owners = systems
    .filter((system) => !isController(system))
    .flatMap(({ path, optionsAt }) => [
      optionsAt,
      [...path, "disk"],
      [...path, "shards"],
      ...mapsIn(optionsAt).filter(
        (one) => isMechanism(String(one.at(-1))) && !STRUCTURAL.includes(String(one.at(-1))),
      ),
      ...mapsIn([...path, "nodeOptions"]),
    ]);
  const links = document.network.links.map((_, index) => ["links", index]);
  const connections = [[], ["clients"], ...links].map((at): Path => ["network", ...at, "connections"]);
  return [...owners, ...connections].flatMap((owner) => {
    const all = asRecord(valueAtPath(written, owner));
    return Object.entries(all).flatMap(([key, value]): Candidate | [] => {
      const path = [...owner, key];
      const name = describeSetting(scenario, path);
      if (key === "bug") return { kind: "bug", name, path, set: [setting(path, "none")] };
      if (typeof value === "boolean")
        return { kind: "setting", name, path, instead: String(!value), set: [setting(path, !value)] };
      // A 0 or 1, as in `priority: 0` or `acks: 1`, usually turns something off.
      const isMode =
        value === 0 || value === 1 || (typeof value === "string" && /^[a-z][a-z-]*$/.test(value));
      const isTimer = typeof value === "string" && TIMERS.test(key);
      const isOptional = isTimer || OPTIONAL_LIMITS.includes(key) || (isRecord(value) && isMechanism(key));
      if (!(isMode || isOptional) || STRUCTURAL.includes(key)) return [];
      const used = namesIn(value);
      const isDependency = used.length > 0;
      if (isDependency && !(isOptional && hasFixedKeys(owner) && hasFixedKeys(path))) return [];
      const removal = [setting(owner, withoutKeys(all, [key]))];
      const set = isDependency && !vary(removal).ok ? [...removal, ...used.map(idleClient)] : removal;
      const changed = vary(set);
      const fallback = changed.ok
        ? unwrittenValue(changed.value, path, typeof value === "number")
        : undefined;
      if (fallback === formatValue(value)) return [];
      const instead = fallback === undefined ? "leaving it unset" : `the default, ${fallback}`;
      return {
        kind: "setting",
        name,
        path,
        instead,
        isDependency,
        mayBeDefault: fallback === undefined && (isMode || (isTimer && !OPTIONAL_LIMITS.includes(key))),
        set,
      };
    });
  });
}

/** Adds a client group that sends nothing. A system must have a caller, and must remain because faults may name it. */
function idleClient(system: string): SweepSet[number] {
  return setting(["clients", `idle-${system}`], { calls: system, rate: [["0s", "0/s"]] });
}

/** Covers the single settings for which the scenario itself suggests another value: in `pair`, `claims` or `params`. */
function alternatives(scenario: Scenario): Candidate[] {
  const { document, params, variantClaims } = scenario;
  const suggested: SweepSet[] = [
    toSettingTexts(document.pair?.sides[1].with ?? {}),
    ...variantClaims.map(({ set }) => set),
    ...params.flatMap(({ name, choices = [] }) =>
      choices.filter((choice) => /^[a-z]/.test(choice)).map((choice): SweepSet => [[name, choice]]),
    ),
  ];
  const workloads = clientGroupsOf(document).map(({ path }) => `${formatPath(path)}.`);
  return suggested.flatMap(([first, ...others]): Candidate | [] => {
    if (first === undefined || others.length > 0 || /^[[{]/.test(first[1])) return [];
    const [key, instead] = first;
    const text = params.find(({ name }) => name === key)?.path ?? key;
    const path = parsePath(text);
    if (path === undefined || NOT_OF_SYSTEM.test(text)) return [];
    const isLoad =
      workloads.some((prefix) => text.startsWith(prefix)) && /\.(rate|thinkTime|count)$/.test(text);
    return {
      kind: isLoad ? "load" : "setting",
      name: describeSetting(scenario, path),
      path,
      instead,
      set: [[formatPath(path), instead]],
    };
  });
}

/** Covers everything that the second side of a pair replaces, as one candidate. */
function replacedDesign(scenario: Scenario): Candidate[] {
  const { document, params } = scenario;
  const second = document.pair?.sides[1];
  const set = toSettingTexts(second?.with ?? {});
  const paths = set.map(([key]) => params.find(({ name }) => name === key)?.path ?? key);
  if (second === undefined || paths.some((path) => NOT_OF_SYSTEM.test(path))) return [];
  const changes = set.flatMap((one) => changedValues(scenario, one));
  if (changes.length === 0) return [];
  const names = changes.map(({ path }) => describeSetting(scenario, path));
  const values = formatList(
    changes.map(({ value }) => (value === undefined ? "leaving it unset" : formatValue(value))),
    "; ",
  );
  return [
    {
      kind: "setting",
      name: formatList(names, ", and "),
      ...(names.length > 1 ? { settings: names } : { path: changes[0]!.path }),
      instead: `${values}, as in "${second.name}"${second.description === undefined ? "" : `: ${second.description}`}`,
      set,
    },
  ];
}
