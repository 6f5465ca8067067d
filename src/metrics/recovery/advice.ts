/** The change that an inconclusive verdict recommends to the user. */
export interface Advice {
  /** An imperative sentence without a final period. */
  readonly text: string;
  /** Whether a longer run of the same scenario can give a conclusive verdict. If so, sweeps extend the run. */
  readonly needsLongerRun: boolean;
}

export const RUN_LONGER: Advice = { text: "Increase run.until", needsLongerRun: true };
export const LATER_FAULT = changeScenario("Start the first fault later");
export const KEEP_SENDING = changeScenario("Keep the clients sending after the fault");
export const NO_LOAD_LEFT = changeScenario(
  "Keep the clients sending after the fault: a longer run alone adds no requests",
);
export const OWN_OBJECTIVE = changeScenario("Compare the metric `availability` with your own objective");
export const RUN_WITHOUT_FAULT = changeScenario(
  "Compare with a run without the fault to see whether the fault is the cause",
);

/** Returns advice that requires editing the scenario, because a longer run would not help. */
export function changeScenario(text: string): Advice {
  return { text, needsLongerRun: false };
}
