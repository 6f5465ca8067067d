import { LEVEL_NAMES, type Family } from "../../checkers/index.ts";
import type { Program } from "../../runtime/index.ts";
import { DELIVERY_CHECKS } from "./delivery-checks.ts";
import { unknownAt, type Problem } from "../parse/diagnostic.ts";
import { programs } from "../programs.ts";
import type { CheckVerdict, Verdict } from "../scenario.ts";

/** Replicas agree in the end. */
export const CONVERGENCE = "convergence";

/** Why a check of the history does not apply to a run that keeps none. */
export const NO_HISTORY = "it needs every operation, and `run.record: metrics` only counts them";

/** The result of a check. */
export interface CheckResult {
  /** `linearizable`, `raft/election-safety`. */
  readonly name: string;
  readonly verdict: CheckVerdict;
  /** Set if the scenario expects this check to fail. */
  readonly expected?: "invalid";
  /** Given for a self-check of the simulator that the scenario does not list by name. */
  readonly isSelfCheck?: true;
  /** Given for a default check that holds and that leaves out requests: the systems that it covers, such as `"a", "b"`. */
  readonly scope?: string;
  /** The reason, or the budget that ran out. */
  readonly why: string;
  /** The event that shows it. */
  readonly event?: number;
  /** Indexes of history entries that make up the witness. */
  readonly witness?: readonly number[];
}

/** A check's part in the run's verdict: an expected violation is valid, and its absence invalid. */
export function outcomeOf({ verdict, expected }: Pick<CheckResult, "verdict" | "expected">): Verdict {
  if (verdict === "unknown") return "unknown";
  const isViolated = verdict === "invalid";
  return isViolated === (expected === "invalid") ? "valid" : "invalid";
}

/** Returns true for the name of an invariant that tests the simulator itself, such as `service/littles-law`. */
export function isSelfCheck(check: string): boolean {
  const [name = "", invariant] = check.split("/");
  if (invariant === undefined || !Object.hasOwn(programs, name)) return false;
  return (
    programs[name]!.program.invariants?.some((one) => one.name === invariant && one.isSelfCheck === true) ===
    true
  );
}

/** The checks that apply to the history of one kind of workload. */
interface JudgedBy {
  /** Undefined when it has no consistency levels. */
  readonly family: Family | undefined;
  /** The model of the objects under the keys. */
  readonly model: string;
  /** The checks of a document that names none. */
  readonly unlessNamed: readonly string[];
}

/** By the name of a workload's kind; one that is not here has no consistency levels. */
const judgedBy: Readonly<Record<string, JudgedBy>> = {
  "key-value": { family: "objects", model: "key-value", unlessNamed: ["linearizable"] },
  "write-then-read": { family: "objects", model: "key-value", unlessNamed: [] },
  transactions: { family: "transactions", model: "list-append", unlessNamed: ["strict-serializable"] },
};

/** Without consistency levels, replicas can still be checked for agreement in the end. */
const WITHOUT_LEVELS: JudgedBy = { family: undefined, model: "key-value", unlessNamed: [CONVERGENCE] };

/** For a document without a workload, what the first kind has: then `checks` may still name levels. */
export function judgementOf(kind = "key-value"): JudgedBy {
  return judgedBy[kind] ?? WITHOUT_LEVELS;
}

/** The names of the levels that a workload's history can be held against. */
export function levelNamesOf(kind: string | undefined): readonly string[] {
  const { family } = judgementOf(kind);
  return family === undefined ? [] : LEVEL_NAMES[family];
}

/** The names of checks that any program's run can be put to, given its kinds of workload. */
function checksOfRuns(kinds: readonly string[]): readonly string[] {
  const levels = kinds.length === 0 ? levelNamesOf(undefined) : kinds.flatMap((kind) => levelNamesOf(kind));
  return [...new Set(levels), CONVERGENCE, ...Object.keys(DELIVERY_CHECKS)];
}

/** Every check that a run of these programs with these kinds of workload can be put to. */
export function checkNamesOf(running: readonly Program[], kinds: readonly string[]): string[] {
  return [...checksOfRuns(kinds), ...running.flatMap((program) => invariantNames(program))];
}

/** An entry of `checks`: a name, or a name with the verdict that is expected. */
type CheckEntry = string | Readonly<Record<string, "valid" | "invalid">>;

/** The checks that a document names, aliases spelt out; without any, all that apply. */
export function expandChecks(
  wanted: readonly CheckEntry[] | undefined,
  /** Programs of the systems; none where these could not be read. */
  running: readonly Program[],
  /** Kinds of workload. */
  kinds: readonly string[],
  /** Of these, the ones whose clients read and write data. */
  kindsOfData: readonly string[],
): {
  readonly names: readonly string[];
  readonly violations: readonly string[];
  readonly problems: readonly Problem[];
} {
  if (wanted === undefined) {
    const levels = kindsOfData.flatMap((kind) => judgementOf(kind).unlessNamed);
    const invariants = running.flatMap((program) => invariantNames(program));
    return { names: Array.from(new Set([...levels, ...invariants])), violations: [], problems: [] };
  }
  const aliases = new Map<string, readonly string[]>(
    running
      .filter(({ invariants = [] }) => invariants.length > 0)
      .map((program) => [`${program.name}/*`, invariantNames(program)] as const),
  );
  const entries = wanted.map((entry): Expectation =>
    typeof entry === "string" ? { name: entry } : expectationOf(entry),
  );
  const names = entries.flatMap(({ name }) => aliases.get(name) ?? [name]);
  const violations = entries.filter(({ verdict }) => verdict === "invalid").map(({ name }) => name);
  const accepted = [...checkNamesOf(running, kinds), ...aliases.keys()];
  const problems = entries.flatMap(({ name, verdict }, index): Problem[] => {
    const path = verdict === undefined ? ["checks", index] : ["checks", index, name];
    const place = { path, atKey: verdict !== undefined };
    if (running.length === 0) return [];
    if (!accepted.includes(name))
      return [{ ...unknownAt(path, "check", name, accepted), ...foreignInvariant(name, accepted), ...place }];
    if (verdict === "valid" && violations.includes(name))
      return [{ ...place, problem: `"${name}" is expected to be both valid and invalid` }];
    const invariants = aliases.get(name);
    if (invariants === undefined || verdict !== "invalid") return [];
    const problem = `"${name}" stands for several checks: name the one that is violated`;
    return [{ ...place, problem, accepted: invariants }];
  });
  return { names: Array.from(new Set(names)), violations, problems };
}

/** An invariant of a program that no system runs: the words for it, and the nearest invariant of those that are there. */
function foreignInvariant(name: string, accepted: readonly string[]): Partial<Problem> {
  const [program = "", property = ""] = name.split("/");
  const entry = Object.hasOwn(programs, program) ? programs[program] : undefined;
  if (entry === undefined || !invariantNames(entry.program).includes(name)) return {};
  const alike = accepted.find((one) => one.endsWith(`/${property}`));
  return {
    problem: `"${name}" is an invariant of the program "${program}", which no system here runs`,
    ...(alike === undefined ? {} : { elsewhere: () => `the nearest here is "${alike}"` }),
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

function invariantNames({ name: program, invariants = [] }: Program): string[] {
  return invariants.map(({ name }) => `${program}/${name}`);
}
