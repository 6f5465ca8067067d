/** Decides which searches apply to a scenario, without loading the searches themselves. */
import { clientGroupsOf, plannedFaults, type Scenario } from "../scenario/index.ts";

/** Returns the searches that a run offers: a recovery threshold needs a fault and a constant rate, and fuzzing a property. */
export function applicableSearches(scenario: Scenario): ("threshold" | "fuzz")[] {
  const { document, checks, seed } = scenario;
  const hasFault = plannedFaults(scenario, seed).some(({ disabled }) => !disabled);
  const hasRate = clientGroupsOf(document).some(
    ({ workload }) => "rate" in workload && typeof workload.rate === "number",
  );
  // With a workload, the fuzzer also checks that operations succeed again after the faults.
  const hasProperty = document.workload !== undefined || checks.length > findSkippedChecks(scenario).length;
  return [
    ...(hasFault && hasRate ? (["threshold"] as const) : []),
    ...(hasProperty ? (["fuzz"] as const) : []),
  ];
}

/**
 * Returns the checks that the fuzzer skips, each with the reason. A violation of these checks need not be a bug, and
 * would end the search before it finds a real one:
 *
 * - Checks that the scenario expects to be violated.
 * - The default consistency check, such as `linearizable`, which a scenario gets if it has no `checks` section. The
 *   store may never have promised that model.
 */
export function findSkippedChecks({
  violations,
  checks,
  document,
}: Scenario): (readonly [name: string, why: string])[] {
  return checks.flatMap((name): [string, string][] => {
    if (violations.includes(name)) return [[name, "the scenario expects its violation"]];
    if (document.checks !== undefined || name.includes("/") || name === "convergence") return [];
    return [[name, "the scenario does not list it under `checks`"]];
  });
}
