/** Runs the checks that are computed from spans. */
import { Budget, describeExceeded } from "../../../checkers/index.ts";
import type { Operation } from "../../../history/index.ts";
import type { Cluster } from "../../../runtime/index.ts";
import { EndpointFeatures } from "../../topology/endpoint-features.ts";
import type { System } from "../../topology/systems.ts";
import { NO_HISTORY, type EndpointCheck } from "../checks.ts";
import { checkDeadlock } from "./deadlock.ts";
import { checkMutualExclusion } from "./mutual-exclusion.ts";
import { checkSagas } from "./sagas.ts";
import { CheckStopped, Traces, type Outcome } from "./traces.ts";
import { accountsOf, checkBalance, checkLostUpdates, type Account } from "./updates.ts";

/** Returns a function that runs an endpoint check. The checks share one index of the spans, which is built on demand. */
export function endpointChecker(
  cluster: Cluster,
  systems: readonly System[],
  operations: readonly Operation[],
  untilUs: number,
  shouldStop = (): boolean => false,
): (name: EndpointCheck) => Outcome {
  let traces: Traces | undefined;
  let accounts: readonly Account[] | undefined;
  const budget = new Budget({ maxSteps: Infinity, shouldStop });
  const check = (name: EndpointCheck): Outcome => {
    const { spans } = cluster.recorder;
    if (spans === undefined) return { verdict: "inapplicable", why: NO_HISTORY };
    traces ??= new Traces(cluster, spans.all(), operations, budget);
    switch (name) {
      case "no-deadlock":
        return checkDeadlock(traces);
      case "mutual-exclusion":
        return checkMutualExclusion(traces);
      case "no-lost-updates":
        return checkLostUpdates(traces, (accounts ??= accountsOf(traces)));
      case "balance-conserved":
        return checkBalance(
          traces,
          (accounts ??= accountsOf(traces)),
          new EndpointFeatures(systems),
          untilUs,
        );
      case "saga-atomicity":
        return checkSagas(traces, new EndpointFeatures(systems), untilUs);
    }
  };
  return (name) => {
    try {
      if (budget.exceeded === undefined) return check(name);
    } catch (error) {
      if (!(error instanceof CheckStopped)) throw error;
    }
    return {
      verdict: "unknown",
      why: `the check did not finish because ${describeExceeded(budget.exceeded!)}`,
    };
  };
}
