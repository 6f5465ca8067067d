import { parseDuration, withoutKeys } from "../../base/index.ts";
import {
  dataOf,
  formatFlowYaml,
  initialReplicasOf,
  isController,
  parseScenario,
  storeCapabilities,
  systemsOf,
  withoutFailures,
  type Scenario,
} from "../../scenario/index.ts";
import { findSkippedChecks } from "../applicable.ts";

/** A scenario as plain data, parsed from its YAML. */
export type RawScenario = Readonly<Record<string, unknown>>;

/** The fuzzer's view of the scenario under test, as plain data. */
export interface FuzzTarget {
  /** The scenario sections that every generated run preserves, such as `cluster` and `network`. */
  readonly preserved: RawScenario;
  readonly replicas: readonly string[];
  /** The services that `scale` and `deploy` faults can change. */
  readonly replicaSets: readonly {
    readonly name: string;
    /** 0 if the service sets no `maxReplicas`. */
    readonly maxReplicas: number;
    readonly versions: readonly string[];
  }[];
  /** The systems whose members `admin` commands can change. */
  readonly memberships: readonly Membership[];
  /**
   * The scenario's own reshardings and changes of `records` or `routes`, in time order and without their times. Every
   * trial repeats them at random times, because their destinations would otherwise be unused.
   */
  readonly reroutings: readonly RawScenario[];
  /**
   * The scenario under test, reduced to three replicas. Present only if the scenario has more and stays valid with
   * three. A smaller cluster needs fewer faults to expose a bug.
   */
  readonly smaller?: Pick<FuzzTarget, "preserved" | "replicas">;
  /** Whether a fault can target `leader`. */
  readonly hasLeader: boolean;
  readonly workload: FuzzWorkload | undefined;
  /** Checks that must pass in every trial. */
  readonly requiredChecks: readonly string[];
  /** Checks of the scenario that the fuzzer skips, each with the reason. */
  readonly skippedChecks: readonly (readonly [name: string, why: string])[];
  /** Length of the period in which faults can occur. */
  readonly faultPeriodUs: number;
  /** The minimum length of a trial, in microseconds. Scripted `clients` need the whole run. */
  readonly minUntilUs: number;
  readonly params: readonly VariedParam[];
}

export interface Membership {
  /** The replicas that can become members. A node that is permanently down could block the system. */
  readonly replicas: readonly string[];
  readonly commands: readonly string[];
  /** Those of `commands` that take several targets. */
  readonly groupCommands: readonly string[];
}

/** The workload of a single-system scenario. */
export interface FuzzWorkload {
  readonly kind: string;
  /** The settings in the scenario's `workload` section that every fuzz run copies unchanged, such as timeouts. */
  readonly preserved: RawScenario;
  /** Operation weights, if the scenario specifies them. */
  readonly mix: Readonly<Record<string, number>> | undefined;
  readonly keys: readonly string[];
}

/** A parameter from the scenario's `params` section, and the values that the fuzzer tries for it. */
export interface VariedParam {
  readonly path: string;
  readonly values: readonly unknown[];
}

const PRESERVED_SECTIONS = [
  "lightcone",
  "cluster",
  "services",
  "schemas",
  "network",
  "clients",
  "controllers",
];

/**
 * The keys of the scenario's `workload` section that fuzzing drops, because they control which client operations are
 * sent and when. Each fuzz run (trial) generates its own list of operations instead.
 */
const DRAWN_BY_TRIALS = [
  "clients",
  "rate",
  "arrivals",
  "thinkTime",
  "mix",
  "keys",
  "keyDistribution",
  "from",
  "until",
  "maxOperations",
  "overrides",
  "script",
  "length",
  "maxAmount",
  "elements",
];

/**
 * The scenario paths that `--set` must not change, each with the reason: fuzz runs replace or omit them. See
 * `findSettingConflicts`.
 */
export const RESERVED_BY_FUZZ: Readonly<Record<string, string>> = {
  seed: "each trial has its own seed; use --seed for another search",
  ...reserve(["faults", "nemesis", "cluster.failures"], "each trial draws its own faults"),
  ...reserve(
    DRAWN_BY_TRIALS.map((key) => `workload.${key}`).filter((path) => path !== "workload.mix"),
    "each trial draws its own operations",
  ),
  ...reserve(
    ["claims", "metrics", "modelCheck", "run.limits", "run.record", "run.scheduling"],
    "fuzz trials ignore this setting",
  ),
};

function reserve(paths: readonly string[], reason: string): Record<string, string> {
  return Object.fromEntries(paths.map((path) => [path, reason]));
}

const MAX_FAULT_PERIOD_US = 10_000_000;
const MIN_FAULT_PERIOD_US = 500_000;

export function fuzzTargetOf(scenario: Scenario): FuzzTarget {
  const data = dataOf(scenario.text);
  const { checks, untilUs } = scenario;
  const skippedChecks = findSkippedChecks(scenario);
  const preserved = withoutFailures(pickKeys(data, PRESERVED_SECTIONS));
  const workload = workloadOf(scenario, data);
  return {
    preserved,
    ...smallerOf(scenario, preserved, workload),
    replicas: systemsOf(scenario.document).flatMap((system) =>
      isController(system) ? [] : initialReplicasOf(system),
    ),
    replicaSets: systemsOf(scenario.document).flatMap(({ name, settings: { replicaSet, managedBy } }) =>
      replicaSet === undefined
        ? []
        : {
            name: name!,
            maxReplicas: (managedBy as { maxReplicas?: number } | undefined)?.maxReplicas ?? 0,
            versions: Array.from(new Set(replicaSet.slots.map(({ version }) => version))),
          },
    ),
    memberships: membershipsOf(scenario),
    reroutings: reroutingsOf(data),
    hasLeader: storeCapabilities(scenario).hasRoles,
    workload,
    requiredChecks: checks.filter((name) => !skippedChecks.some(([one]) => one === name)),
    skippedChecks,
    faultPeriodUs: Math.min(MAX_FAULT_PERIOD_US, Math.max(MIN_FAULT_PERIOD_US, untilUs)),
    minUntilUs: Object.values(data["clients"] ?? {}).some((group: object) => "script" in group) ? untilUs : 0,
    params: variedParams(scenario),
  };
}

function membershipsOf({ document, replicas, replicaOptions }: Scenario): Membership[] {
  return systemsOf(document).flatMap(
    ({ program: { admin }, replicas: own, settings: { initiallyDown: down } }) => {
      const commands = admin?.membershipCommands?.(replicaOptions[replicas.indexOf(own[0]!)]) ?? [];
      if (commands.length === 0) return [];
      return {
        replicas: own.filter((name, at) =>
          typeof down === "number" ? at < own.length - down : !down.includes(name),
        ),
        commands,
        groupCommands: admin!.groupCommands ?? [],
      };
    },
  );
}

/** Returns `FuzzTarget.reroutings`. Entries with a random time keep their place in the list. */
function reroutingsOf(data: RawScenario): RawScenario[] {
  const startUs = ({ at }: RawScenario): number => {
    const us = parseDuration(String(at));
    return us.ok ? us.value : NaN;
  };
  return ((data["faults"] ?? []) as readonly RawScenario[])
    .filter(isRerouting)
    .sort((a, b) => startUs(a) - startUs(b) || 0)
    .map((fault) => pickKeys(fault, REROUTING_KEYS));
}

const REROUTING_KEYS = [
  "reshard",
  "reconfigure",
  "restartNodes",
  "to",
  "rate",
  "ranges",
  "directory",
  "disabled",
];

export function isRerouting(fault: RawScenario): boolean {
  const settings = "reconfigure" in fault ? Object.keys(fault["to"] as object) : [];
  return "reshard" in fault || settings.includes("records") || settings.includes("routes");
}

const SMALL_CLUSTER_SIZE = 3;

function smallerOf(
  { replicas, document }: Scenario,
  preserved: RawScenario,
  workload: FuzzWorkload | undefined,
): Pick<FuzzTarget, "smaller"> {
  if (
    document.cluster === undefined ||
    typeof document.cluster.nodes !== "number" ||
    replicas.length <= SMALL_CLUSTER_SIZE
  )
    return {};
  const cluster = { ...(preserved["cluster"] as RawScenario), nodes: SMALL_CLUSTER_SIZE };
  // Check that the scenario is still valid with three replicas. Include the clients, because their `target` may name a
  // replica that the smaller cluster does not have.
  const clients = workload && {
    workload: { ...workload.preserved, clients: Math.max(1, highestClientIn(preserved)) },
  };
  const data = { ...preserved, ...clients, title: "T", cluster, run: { until: "1s" } };
  const isAllowed = parseScenario("", "smaller.yaml", { data }).ok;
  return isAllowed
    ? { smaller: { preserved: { ...preserved, cluster }, replicas: replicas.slice(0, SMALL_CLUSTER_SIZE) } }
    : {};
}

/**
 * Returns the highest client number that appears anywhere in the given scenario data, or 0 if no client appears. For
 * example, returns 7 if the `network` section configures a link from `c7`.
 */
export function highestClientIn(preserved: RawScenario): number {
  const names = JSON.stringify(preserved).matchAll(/"c(\d+)"/g);
  return Array.from(names).reduce((highest, [, number]) => Math.max(highest, Number(number)), 0);
}

function workloadOf(scenario: Scenario, data: RawScenario): FuzzWorkload | undefined {
  const { document } = scenario;
  if (document.workload === undefined) return undefined;
  const written = data["workload"] as RawScenario;
  return {
    kind: document.workload.kind ?? "key-value",
    preserved: {
      ...(storeCapabilities(scenario).supportsSessionTokens ? { session: "token" } : {}),
      ...withoutKeys(written, DRAWN_BY_TRIALS),
    },
    mix: written["mix"] as FuzzWorkload["mix"],
    keys: ["x", "y", "z"],
  };
}

/**
 * Returns the parameters that the fuzzer varies: those of the network and the disks. Program options are not varied,
 * because some determine the program's guarantees, and the scenario's checks assume the current values.
 */
function variedParams({ document }: Scenario): VariedParam[] {
  return Object.values(document.params)
    .filter(({ path }) => /^(?:network|cluster\.disk)\b/.test(path))
    .map(({ path, range, choices = range ?? [] }) => ({ path, values: choices }))
    .filter(({ values }) => values.length > 0);
}

/** Top-level keys that describe the lesson for the original run. They do not apply to a derived scenario. */
const LESSON_KEYS = [
  "claims",
  "concept",
  "summary",
  "keywords",
  "metrics",
  "pair",
  "params",
  "predict",
  "lesson",
  "next",
  "view",
];

export function withoutLesson(data: RawScenario): RawScenario {
  return withoutKeys(data, LESSON_KEYS);
}

function pickKeys(data: RawScenario, keys: readonly string[]): RawScenario {
  return Object.fromEntries(Object.entries(data).filter(([key]) => keys.includes(key)));
}

/** Maximum line length, in characters. */
const MAX_LINE_LENGTH = 100;

/** Preferred order of top-level keys. */
const KEY_ORDER = [
  "lightcone",
  "title",
  "summary",
  "cluster",
  "services",
  "schemas",
  "network",
  "clients",
  "workload",
  "faults",
  "controllers",
];

/** Formats scenario data as readable YAML. Values that fit on one line use flow style. */
export function formatScenarioYaml(data: RawScenario): string {
  const rank = (key: string): number => (KEY_ORDER.includes(key) ? KEY_ORDER.indexOf(key) : KEY_ORDER.length);
  const entries = Object.entries(data).sort(([a], [b]) => rank(a) - rank(b));
  return entries.map(([key, value]) => `${formatEntry(key, value, "")}\n`).join("");
}

function formatEntry(key: string, value: unknown, indent: string): string {
  const line = `${indent}${key}: ${formatFlowYaml(value)}`;
  if (line.length <= MAX_LINE_LENGTH || typeof value !== "object" || value === null) return line;
  const within = Array.isArray(value)
    ? value.map((item) => `${indent}  - ${formatFlowYaml(item)}`)
    : Object.entries(value).map(([name, one]) => formatEntry(name, one, `${indent}  `));
  return [`${indent}${key}:`, ...within].join("\n");
}
