import type { DocumentData } from "./subject.ts";

/** The property that a system works again once all faults are over. Every other one is a check's name. */
export const PROGRESS = "progress";

export const PROGRESS_CLAIM = "Operations succeed after the last fault.";
/** The claim of a saved failure of that property. */
export const STUCK_CLAIM = "Long after the last fault, no operation succeeds.";

/** The claim's expression, given the client that does nothing but ask once all faults are over. */
export function progressBy(client: string): string {
  return `metric(operations-ok of ${client}) > 0`;
}

/** The document of a trial as a regression test: its run is valid as long as it violates the property. */
export function expectViolation(data: DocumentData, property: string): DocumentData {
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
