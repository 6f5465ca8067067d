import { programs } from "../programs.ts";
import { callersOf, type ClientGroup, type System } from "../topology/systems.ts";

/**
 * Returns the client groups that get a default consistency check: those that call a store or a proxy for a store.
 *
 * Excludes the clients of a store that is also written through a queue. A queue acknowledges a write before the store
 * has it, so a read could miss an acknowledged write and fail the check although the store is correct.
 */
export function groupsWithDefaultChecks(
  systems: readonly System[],
  groups: readonly ClientGroup[],
): readonly ClientGroup[] {
  const called = systems.filter((system) => callersOf(system, groups).length > 0);
  const behindQueues = new Set(
    called
      .filter(({ program }) => program.forwarding?.isAsync === true)
      .flatMap((system) => systemsBehind(system, systems)),
  );
  return called
    .filter((system) => {
      const shown = system.program.forwarding?.isProxy === true ? systemsBehind(system, systems) : [system];
      const data = shown.filter(isStore);
      return data.length > 0 && !data.some((one) => behindQueues.has(one));
    })
    .flatMap((system) => callersOf(system, groups));
}

/** Returns each system that `system` calls, directly or indirectly. The search does not continue past a system that matches `isLast`. */
export function systemsBehind(
  system: System,
  systems: readonly System[],
  isLast: (system: System) => boolean = () => false,
): readonly System[] {
  const found = new Set([system]);
  for (const caller of found) {
    if (isLast(caller)) continue;
    for (const call of programs[caller.settings.program]!.calls(caller.settings.options)) {
      const next = systems.find(({ name }) => name === call.system);
      if (next !== undefined) found.add(next);
    }
  }
  found.delete(system);
  return Array.from(found);
}

export function isStore({ program }: System): boolean {
  return program.store?.contents !== undefined;
}
