import { LEVEL_NAMES, type Family } from "../../checkers/index.ts";
import type { Program } from "../../runtime/index.ts";
import { unknownAt, type Diagnostic } from "../parse/diagnostic.ts";
import { programs } from "../programs.ts";
import type { CheckVerdict, Verdict } from "../scenario.ts";
import { workloadOf } from "../compile/workload.ts";

// The scenario parser needs only the names of the delivery checks. They are defined here, apart from their
// implementation in `delivery.ts`, so that the web app can load the implementation on demand.

/** The delivery checks, each with its guarantee and the anomaly that violates it. */
export const DELIVERY_CHECKS: Readonly<
  Record<
    string,
    {
      readonly description: string;
      readonly anomaly: "lost" | "doubled" | "reordered";
      readonly violationText: string;
    }
  >
> = {
  "at-least-once": {
    description:
      "Every update that was acknowledged, or took effect anywhere, has taken effect in every log behind the system that clients call, or is still in flight, queued or on the disk of a crashed node. Stores behind a call with `only: reads` or `probability` are left out, as are those that only some endpoints write to. Unknown if a write to a store is `optional` or has a `fallback`.",
    anomaly: "lost",
    violationText: "lost in",
  },
  "at-most-once": {
    description: "No update has taken effect twice in the final log of a store, however often it was sent.",
    anomaly: "doubled",
    violationText: "took effect more than once in",
  },
  "ordered-delivery": {
    description:
      "If an update starts after another update of the same key was acknowledged, it is applied after that one. Only the first application of each update counts.",
    anomaly: "reordered",
    violationText: "took effect after a later one in",
  },
};

/** The descriptions of the checks that are computed from spans. They are implemented in `endpoints/`. */
export const ENDPOINT_CHECKS = {
  "no-deadlock":
    "Requests never deadlock on connections, locks, bulkheads, shared results or the worker slots of a blocking service. A deadlock is a violation even if a timeout, crash or lease expiration later resolves it.",
  "mutual-exclusion":
    "No two holders of a lease are in their critical sections at the same time. With `fencing`, critical sections may overlap, but no system may accept a write with a stale fencing token.",
  "no-lost-updates":
    "The final value of each key equals the sum of the amounts that `update` steps applied. Keys that other writes also change are skipped. A write with an unknown outcome may or may not count.",
  "balance-conserved":
    "Each finished transfer leaves the total of the affected keys unchanged. A transfer is a request to an endpoint whose updates, including updates in downstream endpoints, add up to zero. The verdict is `unknown` while a transfer is stuck halfway.",
  "saga-atomicity":
    "In each finished saga, either every step took effect once, or every step that took effect was then compensated once. The check uses what the called systems actually executed, regardless of the responses that callers received. The verdict is `unknown` while a saga is stuck.",
} as const;

export type EndpointCheck = keyof typeof ENDPOINT_CHECKS;

export function isEndpointCheck(name: string): name is EndpointCheck {
  return Object.hasOwn(ENDPOINT_CHECKS, name);
}

/** The name of the check that replicas eventually agree. */
export const CONVERGENCE = "convergence";

/** The reason why a history check does not apply to a run without a history. */
export const NO_HISTORY = "it requires the full history, but `run.record: metrics` only counts operations";

/** The result of a check. */
export interface CheckResult {
  /** The name of the check, such as `linearizable` or `raft/election-safety`. */
  readonly name: string;
  readonly verdict: CheckVerdict;
  /** Set if the scenario expects this check to fail. */
  readonly expected?: "invalid";
  /**
   * Set if this check tests the simulator's own bookkeeping rather than the simulated system. Reports omit such a check
   * unless it fails. The flag is left unset if the scenario lists the check by name, so that the check is always
   * reported.
   */
  readonly isSelfCheck?: true;
  /**
   * The systems that the check covers, as text such as `"a", "b"`. Set only if all of these hold:
   * - The check ran by default, because the scenario lists no `checks`.
   * - The check passed.
   * - Other systems, which the check does not cover, also received requests.
   */
  readonly scope?: string;
  /**
   * The reason for the verdict. If the check stopped early with `unknown`, this names the limit that stopped it, such
   * as a time limit.
   */
  readonly why: string;
  /** The event at which the violation was observed. */
  readonly event?: number;
  /** The indexes of the history entries that form the witness. */
  readonly witness?: readonly number[];
  /** For a violated delivery check, the times at which the violating updates started. */
  readonly violationTimesUs?: readonly number[];
  /** The number of sagas that have been running for unusually long, and the age of the oldest in microseconds. */
  readonly stuckSagas?: { readonly count: number; readonly waitUs: number };
}

/**
 * Returns a check's contribution to the run's verdict. If the scenario expects the check to fail, the verdict is
 * inverted: a violation counts as valid, and no violation counts as invalid.
 */
export function outcomeOf({ verdict, expected }: Pick<CheckResult, "verdict" | "expected">): Verdict {
  if (verdict === "unknown") return "unknown";
  const isViolated = verdict === "invalid";
  return isViolated === (expected === "invalid") ? "valid" : "invalid";
}

/** Returns whether `check` names an invariant that tests the simulator itself, such as `service/littles-law`. */
export function isSelfCheck(check: string): boolean {
  const [name = "", invariant] = check.split("/");
  if (invariant === undefined || !Object.hasOwn(programs, name)) return false;
  return (
    programs[name]!.program.safety?.invariants?.some(
      (one) => one.name === invariant && one.isSelfCheck === true,
    ) === true
  );
}

/** The checks that apply to the history of one kind of workload. */
interface WorkloadChecks {
  /**
   * Selects the consistency levels that apply: those for single objects, such as `linearizable`, or those for
   * transactions, such as `strict-serializable`. Undefined if none apply.
   */
  readonly family: Family | undefined;
  /** The model of the object stored under each key. */
  readonly model: string;
  /** The default checks, used if the scenario lists none. */
  readonly defaultChecks: readonly string[];
}

/** The checks for each kind of workload. Kinds that are not listed have no consistency levels. */
const CHECKS_BY_WORKLOAD: Readonly<Record<string, WorkloadChecks>> = {
  "key-value": { family: "objects", model: "key-value", defaultChecks: ["linearizable"] },
  "write-then-read": { family: "objects", model: "key-value", defaultChecks: [] },
  transactions: { family: "transactions", model: "list-append", defaultChecks: ["strict-serializable"] },
};

/** The checks for a workload that has no consistency levels. Convergence is the only default. */
const WITHOUT_LEVELS: WorkloadChecks = {
  family: undefined,
  model: "key-value",
  defaultChecks: [CONVERGENCE],
};

/**
 * Returns the checks for a kind of workload. Defaults to `key-value`, so that a scenario without a workload can still
 * list consistency levels in `checks`.
 */
export function workloadChecksOf(kind = "key-value"): WorkloadChecks {
  return CHECKS_BY_WORKLOAD[kind] ?? WITHOUT_LEVELS;
}

/** Returns the consistency levels that a workload's history can be checked against. */
export function levelNamesOf(kind: string | undefined): readonly string[] {
  const { family } = workloadChecksOf(kind);
  return family === undefined ? [] : LEVEL_NAMES[family];
}

/** Returns the names of the program-independent checks for these kinds of workload. */
function genericCheckNames(kinds: readonly string[]): readonly string[] {
  const levels = kinds.length === 0 ? levelNamesOf(undefined) : kinds.flatMap((kind) => levelNamesOf(kind));
  return [...new Set(levels), CONVERGENCE, ...Object.keys(DELIVERY_CHECKS), ...Object.keys(ENDPOINT_CHECKS)];
}

/** Returns the names of all checks available for these programs and kinds of workload. */
export function checkNamesOf(running: readonly Program[], kinds: readonly string[]): string[] {
  return [...genericCheckNames(kinds), ...running.flatMap((program) => invariantNames(program))];
}

/** An entry of `checks`: a name, or a name with its expected verdict. */
type CheckEntry = string | Readonly<Record<string, "valid" | "invalid">>;

/**
 * Returns the checks that a scenario lists, with wildcards such as `raft/*` expanded. If it has no `checks`, returns
 * the default checks.
 */
export function expandChecks(
  wanted: readonly CheckEntry[] | undefined,
  /** The programs of the systems. Empty if the systems or the workloads could not be parsed. */
  running: readonly Program[],
  /** The kinds of workload in the scenario. */
  kinds: readonly string[],
  /** The kinds of workload in the scenario whose clients read and write data. A subset of `kinds`. */
  dataKinds: readonly string[],
  /** The endpoint checks that run by default. */
  endpointChecks: readonly string[],
): {
  readonly names: readonly string[];
  readonly violations: readonly string[];
  readonly problems: readonly Diagnostic[];
} {
  if (wanted === undefined) {
    const levels = dataKinds.flatMap((kind) => workloadChecksOf(kind).defaultChecks);
    const invariants = running.flatMap((program) => invariantNames(program));
    return {
      names: Array.from(new Set([...levels, ...endpointChecks, ...invariants])),
      violations: [],
      problems: [],
    };
  }
  const aliases = new Map<string, readonly string[]>(
    running
      .filter((program) => invariantNames(program).length > 0)
      .map((program) => [`${program.name}/*`, invariantNames(program)] as const),
  );
  const entries = wanted.map((entry): Expectation =>
    typeof entry === "string" ? { name: entry } : expectationOf(entry),
  );
  const names = entries.flatMap(({ name }) => aliases.get(name) ?? [name]);
  const violations = entries.filter(({ verdict }) => verdict === "invalid").map(({ name }) => name);
  const accepted = [...checkNamesOf(running, kinds), ...aliases.keys()];
  const problems = entries.flatMap(({ name, verdict }, index): Diagnostic[] => {
    const path = verdict === undefined ? ["checks", index] : ["checks", index, name];
    const location = { path, atKey: verdict !== undefined };
    if (running.length === 0) return [];
    if (!accepted.includes(name))
      return [
        { ...unknownAt(path, "check", name, accepted), ...foreignInvariant(name, accepted), ...location },
      ];
    if (verdict === "valid" && violations.includes(name))
      return [{ ...location, problem: `"${name}" cannot be expected to be both valid and invalid` }];
    const invariants = aliases.get(name);
    if (invariants === undefined || verdict !== "invalid") return [];
    const problem = `"${name}" matches several checks: name the one that is violated`;
    return [{ ...location, problem, accepted: invariants }];
  });
  return { names: Array.from(new Set(names)), violations, problems };
}

/**
 * Improves the "unknown check" error for an invariant that exists but belongs to a program that the scenario does not
 * use. An example is `raft/election-safety` in a scenario without Raft. If one of the scenario's programs has an
 * invariant with the same name after the slash, the error suggests it.
 */
function foreignInvariant(name: string, accepted: readonly string[]): Partial<Diagnostic> {
  const [program = "", property = ""] = name.split("/");
  const entry = Object.hasOwn(programs, program) ? programs[program] : undefined;
  if (entry === undefined || !invariantNames(entry.program).includes(name)) return {};
  const similar = accepted.find((one) => one.endsWith(`/${property}`));
  return {
    problem: `"${name}" is an invariant of the program "${program}", which this scenario does not use`,
    ...(similar === undefined ? {} : { getHint: () => `the closest match is "${similar}"` }),
  };
}

interface Expectation {
  readonly name: string;
  readonly verdict?: "valid" | "invalid";
}

function expectationOf(entry: Exclude<CheckEntry, string>): Expectation {
  const [name] = Object.keys(entry);
  return { name: name!, verdict: entry[name!]! };
}

function invariantNames({ name: program, safety }: Program): string[] {
  return (safety?.invariants ?? []).map(({ name }) => `${program}/${name}`);
}

/**
 * Returns the name of the model that a workload's history is checked against, or undefined if the workload has no
 * consistency levels. For transactions, the model depends on the workload's `style`.
 */
export function historyModelOf(workload: object): string | undefined {
  const { family, model } = workloadChecksOf(workloadOf(workload).name);
  const { style } = workload as { readonly style?: string };
  return family === undefined ? undefined : (style ?? model);
}
