/** One program with one deliberate mistake, as an exercise tells of it. */
export interface Mistake {
  /** The scenario with the mistake and the schedule that exposes it: `skip-log-check`, in `scenarios/known-bad`. */
  readonly scenario: string;
  /** What the code does instead of what it should: the right answer. */
  readonly does: string;
  /** The rule as the protocol has it, and as the code has it: pseudo-code, one step a line. */
  readonly right: string;
  readonly wrong: string;
  readonly source: string;
  /** The kind of fault to try. */
  readonly hint: string;
  /** Rules that this code keeps, told as if it broke them; the protocol's other mistakes and `others` when left out. */
  readonly others?: readonly string[];
}

/** The exercises of one protocol. Their places are in addresses and in what readers have solved: new ones go at the end. */
export interface MistakesOf {
  /** `raft`: the first part of an exercise's name, `raft-3`. */
  readonly name: string;
  readonly title: string;
  readonly mistakes: readonly Mistake[];
  /** Further wrong answers, for a protocol with few mistakes. None of its variants may break these rules. */
  readonly others: readonly string[];
}
