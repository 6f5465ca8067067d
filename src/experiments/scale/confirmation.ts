import { addTrial, type Trials } from "../threshold/trials.ts";

/** A value of the varied parameter, and whether the condition is predicted to hold in most full-size runs there. */
export interface Prediction {
  readonly at: number;
  readonly holds: boolean;
}

interface Test {
  readonly holds: boolean;
  trials: Trials;
}

/**
 * The lead of agreeing runs that confirms a prediction, and that of disagreeing runs that contradicts it. If 3 of 4 runs
 * agree on average, about 1% of the tests end in a contradiction. If 1 of 4 does, about 4% end in a confirmation.
 */
const [CONFIRMING_LEAD, CONTRADICTING_LEAD] = [3, 4];
/** The test of a value ends after `MAX_RUNS` runs, or after `MAX_UNDECIDED` runs that give no verdict. */
const [MAX_RUNS, MAX_UNDECIDED] = [20, 3];

/**
 * Tests predictions with a sequential probability ratio test (Wald, "Sequential tests of statistical hypotheses", 1945).
 * Close to a threshold, some runs go either way, so a fixed, small number of them would often contradict a true result.
 */
export class Confirmation {
  readonly #tests: readonly Test[];

  constructor(predictions: readonly Prediction[]) {
    this.#tests = predictions.map(({ at, holds }) => ({
      holds,
      trials: { at, passed: 0, runs: 0, undecided: 0 },
    }));
  }

  /** Returns the parameter value of each run that is certainly needed. There are none once the test is over. */
  next(): number[] {
    return this.#batch().map(({ trials }) => trials.at);
  }

  /** @param outcomes - For each run of `next`, whether the condition held. Undefined if the run gave no verdict. */
  take(outcomes: readonly (boolean | undefined)[]): void {
    const batch = this.#batch();
    outcomes.forEach((didHold, run) => (batch[run]!.trials = addTrial(batch[run]!.trials, didHold)));
  }

  #batch(): Test[] {
    if (this.result().isConfirmed === false) return [];
    return this.#tests.flatMap((test) => {
      const { runs, undecided } = test.trials;
      const lead = leadOf(test);
      const needed = Math.min(CONFIRMING_LEAD - lead, CONTRADICTING_LEAD + lead, MAX_RUNS - runs - undecided);
      return undecided >= MAX_UNDECIDED ? [] : Array.from({ length: needed }, () => test);
    });
  }

  /** `isConfirmed` is undefined if the runs so far neither confirm every prediction nor contradict one. */
  result(): { readonly isConfirmed: boolean | undefined; readonly trials: readonly Trials[] } {
    const lead = Math.min(...this.#tests.map(leadOf));
    return {
      isConfirmed: lead <= -CONTRADICTING_LEAD ? false : lead >= CONFIRMING_LEAD || undefined,
      trials: this.#tests.map(({ trials }) => trials),
    };
  }
}

/** Returns the number of runs that agree with a prediction, less the number that disagree. */
function leadOf({ holds, trials: { passed, runs } }: Test): number {
  return (holds ? 1 : -1) * (2 * passed - runs);
}
