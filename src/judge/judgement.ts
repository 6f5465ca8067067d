import type { BudgetExceeded, Family, LevelResult, LinearizableResult, Relation } from "../checkers/index.ts";
import type { Operation } from "../history/index.ts";
import type { ConvergenceReport, JudgedElements } from "./elements.ts";
import type { Fault } from "./faults.ts";
import type { ReadingReport } from "./reading.ts";
import type { StalenessReport } from "./staleness.ts";

export type Verdict = LevelResult["verdict"];

/**
 * The answer to one question about one recorded history: the verdict, why, and where. Plain data that JSON and `structuredClone`
 * keep whole, of bounded size save for the values in witnesses. Times are µs on the clock of the history; lines count from 1.
 */
export interface Judgement {
  /** The name under which the history was given. */
  readonly file: string;
  /** The worst verdict of all levels asked for: invalid, then unknown. */
  readonly verdict: Verdict;
  /** One paragraph in whole sentences: that of the first level with this verdict. */
  readonly why: string;
  /** What the store was taken to promise. */
  readonly model: string;
  /** One sentence on how the model was guessed; absent where the question named it. */
  readonly guess?: string;
  readonly family: Family;
  /** The verdicts of `levels` alone, by name, the strongest level first. */
  readonly verdicts: Readonly<Record<string, Verdict>>;
  readonly levels: Readonly<Record<string, JudgedLevel>>;
  /** Transactions: Adya's names of what was found, sorted. */
  readonly anomalies?: readonly string[];
  /** With `invalid`: what went wrong how often, and since when, as far as that can be counted without a search for each. */
  readonly occurrences: readonly JudgedOccurrence[];
  /** Assumptions that decide an invalid verdict, or a warning about what was not checked. Whole sentences. */
  readonly hints: readonly string[];
  /** The contents of the file as they were understood. */
  readonly read: ReadingReport;
  /** Faults that were injected while the history was recorded, in order of their start. */
  readonly faults: readonly Fault[];
  /** Where the question asks for them: the first operations of the history, in order of invocation. */
  readonly operations?: readonly JudgedOperation[];
  /** Single operations whose reads tell how old they were. */
  readonly staleness?: StalenessReport;
  /** Sets: what became of each element. */
  readonly elements?: JudgedElements;
  /** Single operations: whether the last reads of all processes agree, where they were made after the last write. */
  readonly convergence?: ConvergenceReport;
  /** With linearizability asked for alone: the shortest beginning that violates it, and an order of everything before. */
  readonly linearization?: LinearizableResult;
}

/** How often something went wrong. */
export interface JudgedOccurrence {
  /** An anomaly's name, or `stale read`, `unwritten value`, `key not linearizable`. */
  readonly name: string;
  /** Those that stand for themselves: reads, keys, or cycles that share no transaction. At least so many. */
  readonly count: number;
  /** The number of those that could have been wrong, where it is known. */
  readonly of?: number;
  /** The first operation that shows it, and the last one where there are several. */
  readonly first: JudgedOperation;
  readonly last?: JudgedOperation;
}

/** One consistency level. */
export interface JudgedLevel {
  readonly verdict: Verdict;
  /** One paragraph in whole sentences. */
  readonly why: string;
  /** With `unknown`: the budget that ran out. */
  readonly budget?: BudgetExceeded;
  /** With `invalid`. */
  readonly witness?: JudgedWitness;
  /** The other level whose verdict decided it; absent when it was judged itself. */
  readonly follows?: string;
}

/** The fewest operations found that violate a level by themselves. */
export interface JudgedWitness {
  /** In order of invocation. */
  readonly operations: readonly WitnessOperation[];
  /** Why one comes before another: indexes into `operations`. */
  readonly relations: readonly Relation[];
  /** Its name in the literature. */
  readonly pattern?: string;
  /**
   * Other operations near those of the witness, in order of invocation, to draw beside them. Absent in a level that `follows`
   * another one of the same judgement: there they stand.
   */
  readonly around?: readonly JudgedOperation[];
}

/** One operation, and its places in the file. */
export interface JudgedOperation {
  /** Its place among all operations of the history, in order of invocation. */
  readonly index: number;
  readonly process: number;
  /** The caller as people read it: its name in the file, or `process 3`. */
  readonly caller: string;
  readonly f: string;
  readonly key?: string;
  /** `fail`: it certainly did not take effect; `info`: nobody knows. */
  readonly type: Operation["type"];
  /** What was asked and answered, shortened: `read x = 3`. */
  readonly text: string;
  /** Order in the history, which times may leave open: places of its two entries. `completeEntry` is −1 when it never ended. */
  readonly invokeEntry: number;
  readonly completeEntry: number;
  readonly invokeLine: number;
  readonly completeLine?: number;
  /** `:index` of the entries, where a file numbers them. */
  readonly invokeIndex?: number;
  readonly completeIndex?: number;
  readonly invokeUs?: number;
  readonly completeUs?: number;
}

/** An operation of a witness, with all that was asked and answered. */
export interface WitnessOperation extends Operation, JudgedOperation {
  /** For a read: the answers that it could have given, as far as they were found. */
  readonly expected?: readonly RightAnswer[];
}

/** An answer that a read could have given. */
export interface RightAnswer {
  /** In a transaction, the key that was read. */
  readonly key?: string;
  /** The answer as people read it, shortened. */
  readonly text: string;
  /** The operation right after which it would have been the answer; absent for the value at first. */
  readonly after?: JudgedOperation;
  /** The read did return it: another operation is what is wrong. */
  readonly isGiven?: true;
  /** Not one answer, but what every right one is like, such as the sum of a bank. */
  readonly isRule?: true;
}
