import type { RawScenario } from "./fuzz-target.ts";

/** The liveness property that a system recovers once all faults have ended. All other properties are check names. */
export const PROGRESS = "progress";

export const PROGRESS_CLAIM = "Operations succeed after the last fault.";
/** The claim of a saved liveness failure. */
export const STUCK_CLAIM = "Long after the last fault, no operation succeeds.";

/** Returns the liveness claim's expression, given the client that probes the system after all faults have ended. */
export function progressBy(client: string): string {
  return `metric(operations-ok of ${client}) > 0`;
}

/**
 * Turns a fuzz run's scenario into a regression test. The test expects the violation, so its verdict is `valid` as long
 * as the property is violated.
 */
export function expectViolation(data: RawScenario, property: string): RawScenario {
  const { checks: _checks, claims = [], ...rest } = data;
  if (property !== PROGRESS)
    return { ...rest, title: `Found: ${property} is violated`, checks: [{ [property]: "invalid" }] };
  const [{ expect }] = claims as readonly [{ readonly expect: string }];
  return {
    ...rest,
    title: "Found: no progress after the last fault",
    checks: [],
    claims: [{ description: STUCK_CLAIM, expect: expect.replace("> 0", "== 0") }],
  };
}
