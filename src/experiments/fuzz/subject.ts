import { dataOf, parseScenario, storeFacts, type Scenario } from "../../scenario/index.ts";

/** A scenario document as plain data: what its YAML says. */
export type DocumentData = Readonly<Record<string, unknown>>;

/** What a search for failures knows of the document that it searches. Plain data. */
export interface Subject {
  /** The part of the document that every trial keeps: the systems under test. */
  readonly kept: DocumentData;
  readonly replicas: readonly string[];
  /** The same system with three replicas, where the document has more and allows it: less has to go wrong there. */
  readonly smaller?: Pick<Subject, "kept" | "replicas">;
  /** A fault can be aimed at whoever leads. */
  readonly hasLeader: boolean;
  readonly workload: SubjectWorkload | undefined;
  /** Checks that must hold whatever happens. */
  readonly demanded: readonly string[];
  /** Checks of the document that a search does not judge, each with the reason. */
  readonly spared: readonly (readonly [name: string, why: string])[];
  /** Time in which faults can happen, µs. */
  readonly activeUs: number;
  readonly params: readonly VariedParam[];
}

/** The clients of a document with a single system. */
export interface SubjectWorkload {
  readonly kind: string;
  /** Settings of its clients' behaviour, as written. */
  readonly kept: DocumentData;
  /** Weights of its operations, where the document gives some. */
  readonly mix: Readonly<Record<string, number>> | undefined;
  readonly keys: readonly string[];
}

/** A declared parameter and values for it, as data. */
export interface VariedParam {
  readonly path: string;
  readonly values: readonly unknown[];
}

const KEPT = ["lightcone", "cluster", "services", "network", "clients"];

/** Settings of a workload that say what is done and when: a trial has a script in their place. */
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

/** For `findSettingConflicts`: the paths that trials replace or omit. */
export const RESERVED_BY_FUZZ: Readonly<Record<string, string>> = {
  seed: "each trial has its own seed; use --seed for another search",
  ...reserve(["faults", "nemesis"], "each trial draws its own faults"),
  ...reserve(
    DRAWN_BY_TRIALS.map((key) => `workload.${key}`).filter((path) => path !== "workload.mix"),
    "each trial draws its own operations",
  ),
  ...reserve(
    ["claims", "metrics", "modelCheck", "run.limits", "run.record", "run.scheduling"],
    "trials do not use it",
  ),
};

function reserve(paths: readonly string[], reason: string): Record<string, string> {
  return Object.fromEntries(paths.map((path) => [path, reason]));
}

const LONGEST_US = 10_000_000;
const SHORTEST_US = 500_000;

export function subjectOf(scenario: Scenario): Subject {
  const data = dataOf(scenario.text);
  const { checks, untilUs } = scenario;
  const spared = sparedChecks(scenario);
  const kept = only(data, KEPT);
  const workload = workloadOf(scenario, data);
  return {
    kept,
    ...smallerOf(scenario, kept, workload),
    replicas: scenario.replicas,
    hasLeader: storeFacts(scenario).hasRoles,
    workload,
    demanded: checks.filter((name) => !spared.some(([one]) => one === name)),
    spared,
    activeUs: Math.min(LONGEST_US, Math.max(SHORTEST_US, untilUs)),
    params: variedParams(scenario),
  };
}

const FEW = 3;

function smallerOf(
  { replicas, document }: Scenario,
  kept: DocumentData,
  workload: SubjectWorkload | undefined,
): Pick<Subject, "smaller"> {
  if (document.cluster === undefined || typeof document.cluster.nodes !== "number" || replicas.length <= FEW)
    return {};
  const cluster = { ...(kept["cluster"] as DocumentData), nodes: FEW };
  // The clients may name a replica as their target.
  const clients = workload && { workload: { ...workload.kept, clients: Math.max(1, highestClientIn(kept)) } };
  const data = { ...kept, ...clients, title: "T", cluster, run: { until: "1s" } };
  const isAllowed = parseScenario("", "smaller.yaml", { data }).ok;
  return isAllowed ? { smaller: { kept: { ...kept, cluster }, replicas: replicas.slice(0, FEW) } } : {};
}

/** Returns the highest number of a client that these sections name, as in a link from `c7`; 0 if they name none. */
export function highestClientIn(kept: DocumentData): number {
  const names = JSON.stringify(kept).matchAll(/"c(\d+)"/g);
  return Array.from(names).reduce((highest, [, number]) => Math.max(highest, Number(number)), 0);
}

/**
 * A search would find these in no time, and nothing else. Consistency levels are demanded by documents that name them: not every
 * store promises any.
 */
function sparedChecks({ violations, checks, document }: Scenario): Subject["spared"] {
  return checks.flatMap((name): Subject["spared"] => {
    if (violations.includes(name)) return [[name, "the document expects its violation"]];
    if (document.checks !== undefined || name.includes("/") || name === "convergence") return [];
    return [[name, "the document does not name it under `checks`"]];
  });
}

function workloadOf(scenario: Scenario, data: DocumentData): SubjectWorkload | undefined {
  const { document } = scenario;
  if (document.workload === undefined) return undefined;
  const written = data["workload"] as DocumentData;
  return {
    kind: document.workload.kind ?? "key-value",
    kept: {
      ...(storeFacts(scenario).takesTokens ? { session: "token" } : {}),
      ...except(written, DRAWN_BY_TRIALS),
    },
    mix: written["mix"] as SubjectWorkload["mix"],
    keys: ["x", "y", "z"],
  };
}

/**
 * Parameters of the surroundings. Not a choice among a program's options: some of these decide what it promises, and a
 * document's checks belong to the one that it has.
 */
function variedParams({ document }: Scenario): VariedParam[] {
  return Object.values(document.params)
    .filter(({ path }) => /^(?:network|cluster\.disk)\b/.test(path))
    .map(({ path, range, choices = range ?? [] }) => ({ path, values: choices }))
    .filter(({ values }) => values.length > 0);
}

/** Parts of a document that tell a lesson about its own run, which a derived scenario does not have. */
const LESSON = [
  "claims",
  "concept",
  "summary",
  "keywords",
  "metrics",
  "params",
  "predict",
  "lesson",
  "next",
  "view",
];

export function withoutLesson(data: DocumentData): DocumentData {
  return except(data, LESSON);
}

function only(data: DocumentData, keys: readonly string[]): DocumentData {
  return Object.fromEntries(Object.entries(data).filter(([key]) => keys.includes(key)));
}

export function except(data: DocumentData, keys: readonly string[]): DocumentData {
  return Object.fromEntries(Object.entries(data).filter(([key]) => !keys.includes(key)));
}
