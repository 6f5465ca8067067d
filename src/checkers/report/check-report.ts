import type { BudgetExceeded, Family, LevelResult, LinearizableResult, Relation } from "../index.ts";
import type { Operation } from "../../history/index.ts";
import type { ConvergenceReport, ElementsSummary } from "./elements.ts";
import type { Fault, ParseSummary, StalenessReport } from "./history-summaries.ts";

export type Verdict = LevelResult["verdict"];

/**
 * The result of checking a recorded history: the verdict, its explanation and its evidence. It survives JSON
 * serialization and `structuredClone`, and its size is bounded except for the values in witnesses. Times are in
 * microseconds on the history's clock. Line numbers are one-based.
 */
export interface CheckReport {
  /** The history's file name. */
  readonly file: string;
  /** The worst verdict among the requested levels. `invalid` is worse than `unknown`. */
  readonly verdict: Verdict;
  /** A one-paragraph explanation, taken from the first level with this verdict. */
  readonly why: string;
  /** Name of the model that the history was checked against. */
  readonly model: string;
  /** A sentence explaining how the model was inferred. Absent if the model was specified. */
  readonly guess?: string;
  readonly family: Family;
  /** The verdict of each level by name, strongest level first. */
  readonly verdicts: Readonly<Record<string, Verdict>>;
  readonly levels: Readonly<Record<string, ReportedLevel>>;
  /** For transactions, the sorted names of the anomalies found, in Adya's terminology. */
  readonly anomalies?: readonly string[];
  /**
   * For an invalid history, the count and first occurrence of each kind of violation. A kind is included only if it can
   * be counted without a separate search for each instance.
   */
  readonly occurrences: readonly ReportedOccurrence[];
  /**
   * Notes for the user, as sentences. If a violation was found, they point out assumptions that may have caused it,
   * such as the initial value. Otherwise, they warn about what was not checked.
   */
  readonly hints: readonly string[];
  /** A summary of the parsed file. */
  readonly read: ParseSummary;
  /** Faults that were injected while the history was recorded, in order of their start. */
  readonly faults: readonly Fault[];
  /** The first operations of the history in invocation order, if requested. */
  readonly operations?: readonly ReportedOperation[];
  /** Read staleness, for non-transactional histories in which it can be measured. */
  readonly staleness?: StalenessReport;
  /** For sets, the outcome of each element. */
  readonly elements?: ElementsSummary;
  /**
   * Reports whether the reads made after the last write returned the same value. Set only for non-transactional
   * histories.
   */
  readonly convergence?: ConvergenceReport;
  /**
   * The shortest non-linearizable prefix and a linearization of the operations before the violation. Present only if
   * linearizability is the only requested level.
   */
  readonly linearization?: LinearizableResult;
}

/** The number of occurrences of one kind of violation. */
export interface ReportedOccurrence {
  /** An anomaly's name, or `stale read`, `unwritten value`, `key not linearizable`. */
  readonly name: string;
  /**
   * A lower bound on the number of separate violations of this kind. Depending on the kind, it counts reads, keys or
   * dependency cycles. Cycles count separately only if they share no transaction.
   */
  readonly count: number;
  /**
   * The total that `count` is out of, if known: the 200 in "3 of 200 reads".
   * - For `stale read` and `unwritten value`, it is the number of reads examined.
   * - For `key not linearizable`, it is the number of keys whose check reached a verdict.
   */
  readonly of?: number;
  /** The first operation that exhibits the violation, and the last if there are several. */
  readonly first: ReportedOperation;
  readonly last?: ReportedOperation;
}

/** The result for one consistency level. */
export interface ReportedLevel {
  readonly verdict: Verdict;
  /** A one-paragraph explanation. */
  readonly why: string;
  /** The exhausted budget, if the verdict is `unknown`. */
  readonly budget?: BudgetExceeded;
  /** The counterexample, if the verdict is `invalid`. */
  readonly witness?: ReportedWitness;
  /**
   * The consistency level from which this verdict was inferred: a weaker level that is violated or a stronger level
   * that holds. Absent if this level was checked directly.
   */
  readonly follows?: string;
}

/** The smallest set of operations found that violates a level on its own. */
export interface ReportedWitness {
  /** The operations in invocation order. */
  readonly operations: readonly WitnessOperation[];
  /** Ordering constraints between operations, which are identified by their indexes in `operations`. */
  readonly relations: readonly Relation[];
  /** The anomaly's name in the literature. */
  readonly pattern?: string;
  /**
   * Other operations on the witness's keys that are close to it in the history, in invocation order. They are displayed
   * as context. Absent if the witness is reused from another consistency level in the same report, which already lists
   * them.
   */
  readonly around?: readonly ReportedOperation[];
}

/** An operation with its source locations. */
export interface ReportedOperation {
  /** Index among all operations, in invocation order. */
  readonly index: number;
  readonly process: number;
  /** The client's display name: its name in the file, or a label such as `process 3`. */
  readonly caller: string;
  readonly f: string;
  readonly key?: string;
  /** `fail` means that the operation definitely did not take effect. `info` means that the outcome is indeterminate. */
  readonly type: Operation["type"];
  /** A short description of the call and its result, such as `read x = 3`. */
  readonly text: string;
  /**
   * Indexes of the operation's two entries, which order operations even when timestamps do not. `completeEntry` is -1
   * if the operation never completed.
   */
  readonly invokeEntry: number;
  readonly completeEntry: number;
  readonly invokeLine: number;
  readonly completeLine?: number;
  /** The `:index` fields of the entries, if the file has them. */
  readonly invokeIndex?: number;
  readonly completeIndex?: number;
  readonly invokeUs?: number;
  readonly completeUs?: number;
}

/** A witness operation, including its full input and output. */
export interface WitnessOperation extends Operation, ReportedOperation {
  /** For a read, results that it could have returned. The list may be incomplete. */
  readonly expected?: readonly ExpectedReadResult[];
}

/** A result that a read could have returned. */
export interface ExpectedReadResult {
  /** In a transaction, the key that was read. */
  readonly key?: string;
  /** The result, formatted and truncated for display. */
  readonly text: string;
  /** The write that produced the result shown in `text`. Absent if that result is the initial value. */
  readonly after?: ReportedOperation;
  /**
   * True if the expected result in `text` equals the result that the read actually returned. This happens when the read
   * itself is correct and appears in the witness only as evidence against another operation.
   */
  readonly isGiven?: true;
  /**
   * Whether the `text` field states a rule that the read must satisfy, such as a bank's total balance, instead of a
   * value that the read could have returned.
   */
  readonly isRule?: true;
}

/** A comparison of the violations in two histories. */
export interface Comparison {
  /** `unknown` if no difference was found but some level is undecided or not applicable for one of the histories. */
  readonly verdict: "same" | "different" | "unknown";
  /**
   * The consistency levels on which the two histories have different verdicts. A history's verdict is undefined if the
   * level does not apply to it, such as an isolation level for a history without transactions.
   */
  readonly levels: readonly {
    readonly name: string;
    readonly verdicts: readonly [Verdict | undefined, Verdict | undefined];
  }[];
  /** For each history, the anomalies that the other lacks. */
  readonly anomalies: readonly [readonly string[], readonly string[]];
}

/** Compares two reports. They are the same if they have the same verdict for every level and the same anomalies. */
export function compareCheckReports(a: CheckReport, b: CheckReport): Comparison {
  const names = Array.from(new Set([...Object.keys(a.verdicts), ...Object.keys(b.verdicts)]));
  const all = names.map((name) => ({ name, verdicts: [a.verdicts[name], b.verdicts[name]] as const }));
  const levels = all.filter(({ verdicts: [one, other] }) => one !== other);
  const anomalies = [without(a.anomalies, b.anomalies), without(b.anomalies, a.anomalies)] as const;
  const isDecided = ({ verdicts }: Comparison["levels"][number]): boolean =>
    verdicts.every((verdict) => verdict !== undefined && verdict !== "unknown");
  const isUndecided = !all.every(isDecided);
  const isDifferent = levels.some(isDecided) || (!isUndecided && anomalies.some((only) => only.length > 0));
  const verdict = isDifferent ? "different" : isUndecided ? "unknown" : "same";
  return { verdict, levels, anomalies };
}

function without(names: readonly string[] = [], others: readonly string[] = []): string[] {
  return names.filter((name) => !others.includes(name));
}

/** Matches the script element that holds the reports in the HTML template. */
const REPORTS_ELEMENT = /(<script id="reports" type="application\/json">)[^<]*/;

/** Renders check reports as a self-contained HTML page by embedding them in `template`. */
export function writeReport(template: string, reports: readonly CheckReport[]): string {
  // Escape `<` so that history data cannot close the script element.
  const json = JSON.stringify(reports).replaceAll("<", "\\u003c");
  return template.replace(REPORTS_ELEMENT, (_, begin: string) => begin + json);
}
