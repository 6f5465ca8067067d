import { serviceSupport } from "../programs.ts";
import { callersOf, isStore, systemsBehind, type ClientGroup, type System } from "../topology/systems.ts";
import type { EndpointCheck } from "./checks.ts";

/**
 * Returns the client groups that get a default consistency check: those that call a store or a proxy for a store.
 *
 * Excludes the clients of a store that is also written through a queue. A queue acknowledges a write before the store
 * has it, so a read could miss an acknowledged write and fail the check although the store is correct. Also
 * excludes clients whose history does not describe the stored data.
 */
export function groupsWithDefaultChecks(
  systems: readonly System[],
  groups: readonly ClientGroup[],
): readonly ClientGroup[] {
  const called = systems.filter((system) => callersOf(system, groups).length > 0);
  const behindQueues = new Set(
    called
      .map((system) => servingSystem(system, systems))
      .filter(({ program }) => program.forwarding?.isAsync === true)
      .flatMap((system) => systemsBehind(system, systems)),
  );
  const mismatches = serviceSupport?.findHistoryMismatches(systems, groups);
  return called
    .filter((system) => {
      if (mismatches?.has(system.name) === true) return false;
      const served = servingSystem(system, systems);
      const shown = served.program.forwarding?.isProxy === true ? systemsBehind(served, systems) : [served];
      const data = shown.filter(isStore);
      return data.length > 0 && !data.some((one) => behindQueues.has(one));
    })
    .flatMap((system) => callersOf(system, groups));
}

/** Returns the endpoint checks for the features that the systems use. */
export function defaultEndpointChecks(systems: readonly System[]): EndpointCheck[] {
  if (serviceSupport === undefined) return [];
  const features = new serviceSupport.EndpointFeatures(systems);
  const applies: Readonly<Record<EndpointCheck, boolean>> = {
    "no-deadlock": features.mayDeadlock,
    "mutual-exclusion": features.uses("lease"),
    "saga-atomicity": features.hasSagas,
    "balance-conserved": features.hasBalancedEndpoint,
    "no-lost-updates": features.uses("update"),
  };
  return (Object.keys(applies) as EndpointCheck[]).filter((name) => applies[name]);
}

/** Returns the first system on the path of a request to `system` that is not a transparent proxy. */
function servingSystem(system: System, systems: readonly System[]): System {
  return [system, ...systemsBehind(system, systems, isOpaque)].find(isOpaque) ?? system;
}

function isOpaque({ program, settings }: System): boolean {
  return program.forwarding?.isTransparent?.(settings.options) !== true;
}
