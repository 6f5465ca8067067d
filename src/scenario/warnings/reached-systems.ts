import { programs } from "../programs.ts";
import type { System } from "../topology/systems.ts";

/**
 * Returns the systems that a request for operation `f` reaches before it gets a response: the system that is called,
 * and those that it depends on. Leaves out calls with a `probability` below 1. Assumes that every read misses the
 * cache.
 */
export function reachedSystems(
  entrySystem: System,
  f: string,
  systems: readonly System[],
): ReadonlySet<System> {
  const reached = new Set([entrySystem]);
  // Iterating over a set also visits the elements that are added during the loop.
  for (const system of reached)
    for (const to of forwardsTo(system, f === "read")) reached.add(systems.find(({ name }) => name === to)!);
  return reached;
}

function forwardsTo({ program: { forwarding }, settings }: System, isRead: boolean): readonly string[] {
  if (forwarding?.forwards === undefined || forwarding.isAsync === true) return [];
  if (!isRead && forwarding.defersWrites?.(settings.options) === true) return [];
  const kind = isRead ? "reads" : "writes";
  return programs[settings.program]!.calls(settings.options)
    .filter(({ probability = 1, only = kind }) => probability === 1 && only === kind)
    .map(({ system }) => system);
}

/**
 * Returns the systems that operation `f` can reach, including those that it reaches after it is acknowledged. The
 * search stops at a system that does not support the operation.
 */
export function eventuallyReached(entrySystem: System, f: string, systems: readonly System[]): System[] {
  const kind = f === "read" ? "reads" : "writes";
  const reached = new Set([entrySystem]);
  for (const system of reached) {
    if (unsupportedBy(system).operations.includes(f)) continue;
    const { program, options } = system.settings;
    for (const { system: to, only = kind, probability } of programs[program]!.calls(options))
      if (only === kind && probability !== 0) reached.add(systems.find(({ name }) => name === to)!);
  }
  return Array.from(reached);
}

/** Returns the operations that a system always rejects, and the setting responsible, if any. */
export function unsupportedBy({ program, settings }: System): {
  operations: readonly string[];
  setting?: string;
} {
  return (
    program.server?.disabledOperations?.(settings.options) ?? {
      operations: program.server?.unsupportedOperations ?? [],
    }
  );
}
