/** Accounts for the state that each load balancer keeps about each of its backends, which grows with their product. */
import { groupDigits, sum } from "../../base/index.ts";
import type { Diagnostic } from "../parse/diagnostic.ts";
import { programs } from "../programs.ts";
import type { ScenarioDocument } from "../schema/scenario-schema.ts";
import { systemsOf } from "../topology/systems.ts";

const BYTES_PER_BACKEND = 300;
/** A health check has a message and a timeout, and the next check has a timer. */
const EVENTS_PER_CHECK = 3;

/** Returns the number of pairs of a load balancer and a backend, for each call of each system that has any. */
function backendCounts(document: ScenarioDocument) {
  const systems = systemsOf(document);
  return systems.flatMap(({ nodesAt, settings, replicas }) =>
    programs[settings.program]!.calls(settings.options)
      .filter(({ membership }) => membership !== undefined)
      .map(({ system, membership }) => ({
        nodesAt,
        membership,
        pairs: replicas.length * systems.find(({ name }) => name === system)!.replicas.length,
      })),
  );
}

/** Returns the number of pending events that health checks can cause at one time. */
export function countPendingChecks(document: ScenarioDocument): number {
  const checked = backendCounts(document).filter(({ membership }) => membership === "checked");
  return EVENTS_PER_CHECK * sum(checked.map(({ pairs }) => pairs));
}

/** Returns an error if the load balancers alone exceed the memory limit. They allocate it before a run can be stopped. */
export function checkBackendMemory(document: ScenarioDocument): Diagnostic[] {
  const counts = backendCounts(document);
  const pairs = sum(counts.map((one) => one.pairs));
  const megabytes = Math.round((pairs * BYTES_PER_BACKEND) / 1e6);
  if (megabytes <= document.run.limits.memory / 1e6) return [];
  return [
    {
      path: counts.reduce((a, b) => (b.pairs > a.pairs ? b : a)).nodesAt,
      problem: `the load balancers track ${groupDigits(pairs)} backends in total, which takes about ${groupDigits(megabytes)} MB and exceeds run.limits.memory`,
      accepted: ["fewer load balancers or backends", "a higher run.limits.memory"],
    },
  ];
}
