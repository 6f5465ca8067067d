/** A deliberate bug in a protocol implementation, as presented in an exercise. */
export interface ExerciseBug {
  /**
   * Name of the scenario in `scenarios/known-bad` that contains the bug and a schedule that exposes it, such as
   * `skip-log-check`.
   */
  readonly scenario: string;
  /** Description of the buggy behavior. It is the correct answer to the exercise's multiple-choice question. */
  readonly description: string;
  /** The correct rule and its buggy variant, as pseudocode with one step per line. */
  readonly correctRule: string;
  readonly buggyRule: string;
  readonly source: string;
  /** Suggestion for which faults to try. */
  readonly hint: string;
  /**
   * Wrong answers for the multiple-choice question: bugs that this code does not have. Default: the protocol's other
   * bugs, followed by `ProtocolExercises.distractors`.
   */
  readonly distractors?: readonly string[];
}

/**
 * The exercises of one protocol. Add new ones at the end of `bugs`, because their indexes appear in URLs and saved
 * progress.
 */
export interface ProtocolExercises {
  /** Prefix of the exercise names, such as `raft` in `raft-3`. */
  readonly name: string;
  readonly title: string;
  readonly bugs: readonly ExerciseBug[];
  /**
   * Additional wrong answers for a protocol that has few bugs to choose from. No variant of the protocol may actually
   * have these bugs.
   */
  readonly distractors: readonly string[];
}
