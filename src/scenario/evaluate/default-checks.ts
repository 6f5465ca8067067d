import { findHistoryMismatches } from "../topology/history-mismatch.ts";
import { callersOf, isStore, systemsBehind, type ClientGroup, type System } from "../topology/systems.ts";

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
      .filter(({ program }) => program.forwarding?.isAsync === true)
      .flatMap((system) => systemsBehind(system, systems)),
  );
  const mismatches = findHistoryMismatches(systems, groups);
  return called
    .filter((system) => {
      if (mismatches.has(system.name)) return false;
      const shown = system.program.forwarding?.isProxy === true ? systemsBehind(system, systems) : [system];
      const data = shown.filter(isStore);
      return data.length > 0 && !data.some((one) => behindQueues.has(one));
    })
    .flatMap((system) => callersOf(system, groups));
}
