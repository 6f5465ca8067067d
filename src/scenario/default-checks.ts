import { programs } from "./programs.ts";
import { callersOf, type ClientGroup, type System } from "./systems.ts";

/**
 * Returns the client groups that get a default consistency check: those that call a store, or a system that serves a store's data.
 * Stores that are also written through a queue are left out, because its acknowledgment does not make a write visible.
 */
export function groupsWithDefaultChecks(
  systems: readonly System[],
  groups: readonly ClientGroup[],
): readonly ClientGroup[] {
  const called = systems.filter((system) => callersOf(system, groups).length > 0);
  const behindQueues = new Set(
    called
      .filter(({ program }) => program.answersFirst === true)
      .flatMap((system) => systemsBehind(system, systems)),
  );
  return called
    .filter((system) => {
      const shown = system.program.showsData === true ? systemsBehind(system, systems) : [system];
      const data = shown.filter(({ program }) => program.contents !== undefined);
      return data.length > 0 && !data.some((one) => behindQueues.has(one));
    })
    .flatMap((system) => callersOf(system, groups));
}

/** All systems that one calls, itself or through others, each once. */
function systemsBehind(system: System, systems: readonly System[]): readonly System[] {
  const found = new Set([system]);
  for (const { settings } of found)
    for (const call of programs[settings.program]!.calls(settings.options)) {
      const next = systems.find(({ name }) => name === call.system);
      if (next !== undefined) found.add(next);
    }
  found.delete(system);
  return Array.from(found);
}
