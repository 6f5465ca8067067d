import { sum } from "../../base/index.ts";
import { programs } from "../programs.ts";
import type { ScenarioDocument } from "../schema/scenario-schema.ts";
import { findSystem, systemsOf } from "../topology/systems.ts";

/** A health check has a message and a timeout, and the next check has a timer. */
const EVENTS_PER_CHECK = 3;

/** Returns the number of pending events that the load balancers' health checks can cause at one time. */
export function countPendingChecks(document: ScenarioDocument): number {
  const systems = systemsOf(document);
  const pairs = systems.flatMap(({ settings, replicas }) =>
    programs[settings.program]!.calls(settings.options)
      .filter(({ membership }) => membership === "checked")
      .map(({ system }) => replicas.length * findSystem(systems, system)!.replicas.length),
  );
  return EVENTS_PER_CHECK * sum(pairs);
}
