import { programs } from "../programs.ts";
import type { System } from "../topology/systems.ts";

/** Options of the programs that pass a request on before they answer it. */
interface PassingOn {
  readonly calls: string | readonly (readonly CallTo[])[];
  /** Of a cache. */
  readonly writePolicy?: string;
}

interface CallTo {
  readonly to: string;
  readonly probability?: number;
  readonly only?: "reads" | "writes";
}

/**
 * The systems that a request for the operation `f` comes to: the one that is asked, and those that it needs for its answer. A call that
 * only a probability of requests makes is left out. A cache is taken to have no answer of its own.
 */
export function reachedSystems(asked: System, f: string, systems: readonly System[]): ReadonlySet<System> {
  const reached = new Set([asked]);
  // A set gives what is added while it is gone through as well.
  for (const system of reached)
    for (const to of passesTo(system, f === "read")) reached.add(systems.find(({ name }) => name === to)!);
  return reached;
}

function passesTo({ program, settings }: System, isRead: boolean): readonly string[] {
  if (!["service", "load-balancer", "cache"].includes(program.name)) return [];
  const { calls, writePolicy } = settings.options as PassingOn;
  if (typeof calls === "string") return writePolicy === "write-behind" && !isRead ? [] : [calls];
  const kind = isRead ? "reads" : "writes";
  return calls
    .flat()
    .filter(({ probability = 1, only = kind }) => probability === 1 && only === kind)
    .map(({ to }) => to);
}

/** Returns the systems that the operation `f` can reach, even after its acknowledgment. It stops at a system that refuses it. */
export function eventuallyReached(asked: System, f: string, systems: readonly System[]): System[] {
  const kind = f === "read" ? "reads" : "writes";
  const reached = new Set([asked]);
  for (const system of reached) {
    if (refusedBy(system).operations.includes(f)) continue;
    const { program, options } = system.settings;
    for (const { system: to, only = kind, share } of programs[program]!.calls(options))
      if (only === kind && share !== 0) reached.add(systems.find(({ name }) => name === to)!);
  }
  return Array.from(reached);
}

/** The operations that a system always refuses, and the setting that causes this, if any. */
export function refusedBy({ program, settings }: System): {
  operations: readonly string[];
  setting?: string;
} {
  const isBehind = program.name === "cache" && (settings.options as PassingOn).writePolicy === "write-behind";
  return isBehind
    ? { operations: ["cas"], setting: "writePolicy: write-behind" }
    : { operations: program.refuses ?? [] };
}
