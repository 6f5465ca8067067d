import {
  toKeyString,
  microOperationsOf,
  toCanonicalJson,
  type Operation,
  type Value,
} from "../../history/index.ts";
import { Budget } from "../budget.ts";
import { describeExceeded, type LevelResult, type LevelWitness } from "../level-result.ts";
import { listAnomalies, type Anomalies } from "./anomalies.ts";
import { Assignments, type Assignment, type Choice } from "./assignments.ts";
import { createCheckState, checkIsolationLevel, type CheckContext } from "./check-level.ts";
import type { Finding } from "./inference.ts";
import type { CheckState } from "./levels.ts";

/**
 * The work limit of one search, counted in micro-operations checked. It does not depend on the time limit, so the
 * verdict is the same on every machine and in the CLI, the library and the web app.
 */
const MAX_SEARCH_STEPS = 400_000;
/**
 * Converts the isolation checker's step count to the units of `MAX_SEARCH_STEPS`. A checker step, such as visiting a
 * graph edge, is cheap, so this many of them count as one search step. One search step stands for inferring the
 * dependencies of one read or write.
 */
const CHECK_STEPS_PER_SEARCH_STEP = 8;
/** The work limit for shrinking a witness. */
const MAX_SHRINK_STEPS = 50_000;

/**
 * The possible ways to match each read to the write that it observed, when values are written more than once. It also
 * provides two versions of the history that can be checked without a search:
 *
 * - `certain` omits every read that has several possible writes.
 * - `likely` matches each such read to its most likely write.
 */
interface Space {
  readonly assignments: Assignments;
  /**
   * The isolation checker's input for a version of the history that omits all ambiguous reads (reads that could have
   * observed more than one write). Any violation found in this version is definite.
   */
  readonly certain: CheckState;
  /**
   * Returns the check state for the history in which each ambiguous read is matched to its most likely write. That is
   * the write that it would have observed if the transactions had run serially in completion order.
   */
  readonly likely: () => CheckState;
}

/**
 * The result of testing a partial assignment of reads to writes. `rejected` means that every complete assignment that
 * extends it is rejected too. `undecided` means that the check ran out of budget.
 */
type Outcome = "accepted" | "rejected" | "undecided";

/**
 * Checks a history in which the same value is written more than once, so that a read does not identify its write. It
 * searches over the possible assignments of reads to writes:
 *
 * - An isolation level holds if at least one assignment satisfies it.
 * - An anomaly is reported only if it occurs under every assignment.
 *
 * The problem is NP-complete (Gibbons & Korach, SIAM J. Comput. 1997), so the search is bounded, and the verdict for a
 * large history may be `unknown`.
 */
export class AssignmentSearch {
  readonly #operations: readonly Operation[];
  readonly #byIndex: ReadonlyMap<number, Operation>;
  readonly #context: CheckContext;
  readonly #findings: readonly Finding[];
  /**
   * The ways to match each read to a write of its value, leaving out dirty reads (of aborted or intermediate writes)
   * wherever a committed write also fits.
   *
   * These matches suffice to decide read committed and all stronger levels, because those levels forbid dirty reads.
   * Deciding read uncommitted or naming the anomaly requires the matches with dirty reads too, which are in `#all`.
   */
  readonly #committed: Space;
  #all: Space | undefined;
  #hasViolation = false;

  /**
   * @param findings - The anomalies from a first pass over the history, which did not account for values being written
   *   more than once. The constructor keeps only those that hold for every assignment of reads to writes.
   */
  constructor(operations: readonly Operation[], context: CheckContext, findings: readonly Finding[]) {
    this.#operations = operations;
    this.#byIndex = new Map(operations.map((operation) => [operation.index, operation]));
    this.#context = context;
    this.#findings = findings
      .filter(dependsOnlyOnValues)
      .map((one) => withAllAbortedWriters(one, operations));
    this.#committed = this.#createSpace(false);
  }

  check(level: string): LevelResult {
    const result = this.#decide(level, this.#createBudget(MAX_SEARCH_STEPS));
    if (result !== undefined && result.verdict !== "invalid") return result;
    this.#hasViolation = true;
    if (result === undefined) return this.#explainExhaustion(level);
    const all = this.#spaceWithDirtyReads();
    const known = all === this.#committed ? result : checkIsolationLevel(level, all.certain);
    if (known.verdict !== "invalid") return this.#explainDirtyAlternative(level, result.witness!);
    const witness = known.witness!;
    return { ...known, witness: { ...witness, operations: witness.operations.map(this.#untag) } };
  }

  /**
   * Lists the anomalies that occur under every assignment of reads to writes. If a level is violated but the
   * assignments have no anomaly in common, the result contains only the placeholder name `no-order`.
   */
  listAnomalies(isValid: boolean): Anomalies {
    if (isValid) return { names: new Set(), occurrences: [] };
    const { assignments, certain } = this.#spaceWithDirtyReads();
    const known = listAnomalies(certain, false);
    const likely =
      assignments.choices.length === 0 ? [] : graphAnomalies(this.#committed.likely()).occurrences;
    const budget = this.#createBudget(MAX_SEARCH_STEPS);
    const shared = likely.filter(({ name }) => {
      const lacksIt = (assignment: Assignment): Outcome => {
        const { names } = graphAnomalies(this.#createState(assignments.apply(assignment)));
        return names.has(name) ? "rejected" : "accepted";
      };
      return !known.names.has(name) && searchAssignments(assignments, lacksIt, budget) === "rejected";
    });
    // The anomalies in `shared` occur however the reads are matched to writes, but different matchings may involve
    // different transactions. There is no definite example to show, so report just their names.
    const names = new Set([...known.names, ...shared.map(({ name }) => name)]);
    if (this.#hasViolation && names.size === 0) names.add("no-order");
    for (const occurrence of known.occurrences) {
      occurrence.first = this.#untag(occurrence.first);
      occurrence.last = this.#untag(occurrence.last);
    }
    return { names, occurrences: known.occurrences };
  }

  /**
   * Checks an isolation level by trying the ways to match reads to writes. Returns:
   *
   * - `valid` if some matching satisfies the level.
   * - `invalid`, with a witness, if the level is violated even without the ambiguous reads.
   * - Undefined if every matching violates the level. This also means invalid, but each matching may fail for a
   *   different reason, so there is no witness yet. The caller must build one.
   * - `unknown` if the budget runs out.
   */
  #decide(level: string, budget: Budget): LevelResult | undefined {
    const { assignments, certain } =
      level === "read-uncommitted" ? this.#spaceWithDirtyReads() : this.#committed;
    const { choices } = assignments;
    const known = checkIsolationLevel(level, certain);
    if (known.verdict !== "valid" || choices.length === 0) return known;
    const test = (assignment: Assignment): Outcome => {
      const operations = [...assignments.prefixReaders(assignment), ...assignments.apply(assignment)];
      const state = this.#createState(operations);
      const { verdict } = checkIsolationLevel(level, state);
      budget.spend(Math.floor(state.budget.steps / CHECK_STEPS_PER_SEARCH_STEP));
      return verdict === "valid" ? "accepted" : verdict === "invalid" ? "rejected" : "undecided";
    };
    const isLikelyValid = checkIsolationLevel(level, this.#committed.likely()).verdict === "valid";
    const outcome = isLikelyValid ? "accepted" : searchAssignments(assignments, test, budget);
    if (outcome === "rejected") return undefined;
    if (outcome === "accepted")
      return {
        verdict: "valid",
        why: `Some values are written more than once, and there is an assignment of reads to writes that satisfies ${level}.`,
      };
    const { exceeded } = budget;
    if (exceeded?.kind === "stopped")
      return {
        verdict: "unknown",
        why: `This was not decided: ${describeExceeded(exceeded)}.`,
        budget: exceeded,
      };
    return {
      verdict: "unknown",
      why: `More than one write can explain ${choices.length} of the values read, such as ${choices[0]!.describe()}, and there are too many assignments of reads to writes to try them all. Write each value only once per key, or check a shorter history.`,
    };
  }

  /**
   * Builds a small witness for a history that violates `level` no matter how its reads are matched to writes. It drops
   * transactions one at a time as long as the violation persists. A transaction is kept if a remaining transaction read
   * a value that it wrote.
   */
  #explainExhaustion(level: string): LevelResult {
    const budget = this.#createBudget(MAX_SHRINK_STEPS);
    const { size } = this.#committed.assignments;
    let operations = this.#operations;
    for (const candidate of this.#operations.toReversed()) {
      if (!budget.spend(size) || budget.steps > budget.maxSteps) break;
      const rest = operations.filter((operation) => operation !== candidate);
      if (isObserved(candidate, rest)) continue;
      const result = new AssignmentSearch(rest, this.#context, []).#decide(level, budget);
      if (result === undefined || result.verdict === "invalid") operations = rest;
    }
    return this.#explainAmbiguity(level, operations, "");
  }

  /**
   * Builds the `invalid` result for a history that violates the isolation level in one of two ways, when it is unknown
   * which.
   *
   * For example, a read returned 5, and both a committed and an aborted transaction wrote 5. If the read saw the
   * committed write, the history has the anomaly named by `pattern`. If it saw the aborted write, the history has a
   * dirty read (G1a, or G1b for an intermediate write).
   *
   * The result lists the transactions in `operations`, plus every transaction that wrote a value that one of them read.
   */
  #explainDirtyAlternative(level: string, { operations, pattern = "no-order" }: LevelWitness): LevelResult {
    const readers = operations.map(this.#untag);
    const members = new Set(readers);
    return this.#explainAmbiguity(
      level,
      this.#operations.filter((one) => members.has(one) || isObserved(one, readers)),
      pattern === "no-order"
        ? ""
        : ` Either a read observed an aborted or intermediate write (G1a or G1b), or the anomaly is ${pattern}.`,
    );
  }

  /**
   * Builds an `invalid` result whose witness lists transactions but no dependency edges. The edges would depend on
   * which write each ambiguous read observed.
   */
  #explainAmbiguity(level: string, operations: readonly Operation[], alternatives: string): LevelResult {
    const [choice] = new Assignments(operations, this.#context, true).choices;
    const example =
      choice === undefined ? "" : `A read of ${choice.describe()} has more than one possible source. `;
    const subject =
      operations.length === 1
        ? "this transaction violates"
        : `these ${operations.length} transactions violate`;
    return {
      verdict: "invalid",
      why: `${example}Whichever write each read observed, ${subject} ${level}.${alternatives}`,
      witness: { operations, relations: [], pattern: "no-order" },
    };
  }

  #spaceWithDirtyReads(): Space {
    this.#all ??= this.#committed.assignments.hasDirtyAlternatives
      ? this.#createSpace(true)
      : this.#committed;
    return this.#all;
  }

  #createSpace(allowsDirty: boolean): Space {
    const assignments = new Assignments(this.#operations, this.#context, allowsDirty);
    const state = createCheckState(assignments.apply(new Map()), this.#context);
    const others = state.inference.findings.filter(({ anomaly }) =>
      this.#findings.every((finding) => finding.anomaly !== anomaly),
    );
    const inference = { ...state.inference, findings: [...this.#findings, ...others] };
    let likely: CheckState | undefined;
    return {
      assignments,
      certain: { ...state, inference },
      likely: () =>
        (likely ??= this.#createState(
          assignments.apply(new Map(assignments.choices.map((one) => [one, one.likely]))),
        )),
    };
  }

  #createState(operations: readonly Operation[]): CheckState {
    return { ...createCheckState(operations, this.#context), isVerdictOnly: true };
  }

  #createBudget(maxSteps: number): Budget {
    return new Budget(this.#context.options).child(maxSteps);
  }

  readonly #untag = ({ index }: Operation): Operation => this.#byIndex.get(index)!;
}

/**
 * Searches depth first for a complete assignment that `test` accepts. The ambiguous read that has caused the most
 * rejections is assigned first (Boussemart et al., ECAI 2004), so that a conflict is not rediscovered under every
 * combination of unrelated choices.
 */
function searchAssignments(
  { choices, size }: Assignments,
  test: (assignment: Assignment) => Outcome,
  budget: Budget,
): Outcome {
  const assignment = new Map<Choice, Value>();
  const conflicts = new Map(choices.map((choice) => [choice, 0]));
  const nextChoice = (): Choice | undefined => {
    let best: Choice | undefined;
    for (const choice of choices) {
      if (assignment.has(choice) || (choice.after !== undefined && !assignment.has(choice.after))) continue;
      if (best === undefined || conflicts.get(choice)! > conflicts.get(best)!) best = choice;
    }
    return best;
  };
  const extend = (choice: Choice): Outcome => {
    let outcome: Outcome = "rejected";
    for (const tag of choice.candidates(assignment)) {
      if (!budget.spend(size)) return "undecided";
      assignment.set(choice, tag);
      const tested = test(assignment);
      const next = tested === "rejected" ? undefined : nextChoice();
      const found = next === undefined ? tested : extend(next);
      if (found === "accepted") return found;
      if (found === "undecided") outcome = found;
      if (tested === "rejected")
        for (let one: Choice | undefined = choice; one !== undefined; one = one.after)
          conflicts.set(one, conflicts.get(one)! + 1);
    }
    assignment.delete(choice);
    return outcome;
  };
  return extend(nextChoice()!);
}

/**
 * Returns the anomalies of a history in which each read has been matched to one write. Ignores the anomalies that
 * earlier level checks recorded in `state`, so the result does not depend on which checks have run.
 */
function graphAnomalies(state: CheckState): Anomalies {
  return listAnomalies({ ...state, anomalies: new Set() }, false);
}

/**
 * Returns whether an anomaly follows from the values alone, regardless of which write each read observed. For example,
 * reading a value that was never written is always an anomaly.
 *
 * An `incompatible-order` finding qualifies if it only compares two reads that disagree on a list's order. If the
 * finding has dependency edges (`relations`), it relies on knowing which transaction appended an element, so it does
 * not qualify.
 */
function dependsOnlyOnValues({ anomaly, relations }: Finding): boolean {
  if (anomaly === "incompatible-order") return relations.length === 0;
  return ["garbage-read", "internal", "G1a"].includes(anomaly);
}

/**
 * Adds every possible writer to a G1a (aborted read) finding. If several aborted transactions wrote the value, the read
 * is definitely an aborted read, but its writer is unknown.
 */
function withAllAbortedWriters(finding: Finding, history: readonly Operation[]): Finding {
  if (finding.anomaly !== "G1a") return finding;
  const reader = finding.operations[finding.relations[0]!.to]!;
  const operations = history.filter(
    (one) => one === reader || (one.type === "fail" && isObserved(one, [reader])),
  );
  if (operations.length === 2) return finding;
  const why = `T${operations.indexOf(reader) + 1} read a value that only aborted transactions wrote (G1a, an aborted read).`;
  return { ...finding, why, operations, relations: [] };
}

/** Returns whether any of `readers` read a value that `writer` wrote. */
function isObserved(writer: Operation, readers: readonly Operation[]): boolean {
  const nameOf = (key: Value, value: Value): string => `${toKeyString(key)} ${toCanonicalJson(value)}`;
  const writes = microOperationsOf(writer.input)!.filter(([f]) => f !== "r");
  const written = new Set(writes.map(([, key, value]) => nameOf(key, value)));
  const isList = writes[0]?.[0] === "append";
  return readers.some(({ output }) =>
    (microOperationsOf(output) ?? []).some(
      ([f, key, value]) =>
        f === "r" &&
        (isList ? ((value ?? []) as readonly Value[]) : [value]).some((one) => written.has(nameOf(key, one))),
    ),
  );
}
