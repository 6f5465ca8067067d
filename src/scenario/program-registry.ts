/** Registries of programs. A registry is an immutable value; the engine resolves `program:` names in the active one. */
import { err, ok, type Result } from "../base/index.ts";
import type { ProgramEntry } from "../runtime/index.ts";
import { ENGINE } from "./engine.ts";
import { programs, setPrograms } from "./programs.ts";

export type ProgramRegistry = Readonly<Record<string, ProgramEntry>>;

/** A program that was defined outside Lightcone. Create one with `defineProgram`. */
export interface CustomProgram {
  readonly name: string;
}

/**
 * The key of a custom program's internals. It is a global symbol, because a plugin and the CLI that loads it may import
 * different copies of the package.
 */
const DETAILS = Symbol.for("lightcone.program");

interface WrappedProgram extends CustomProgram {
  readonly [DETAILS]: { readonly engine: string; readonly entry: ProgramEntry };
}

export function toCustomProgram(entry: ProgramEntry): CustomProgram {
  const wrapped: WrappedProgram = { name: entry.program.name, [DETAILS]: { engine: ENGINE, entry } };
  return Object.freeze(wrapped);
}

export function isCustomProgram(value: unknown): value is CustomProgram {
  return typeof value === "object" && value !== null && DETAILS in value;
}

/** Returns the active registry with additional programs, or an error message. Adding a program again has no effect. */
export function extendRegistry(added: readonly CustomProgram[]): Result<ProgramRegistry, string> {
  if (added.length === 0) return ok(programs);
  const registry = { ...programs };
  for (const program of added) {
    const { name } = program;
    const { engine, entry } = (program as WrappedProgram)[DETAILS];
    if (engine !== ENGINE)
      return err(`the program "${name}" was defined with ${engine}, but this is ${ENGINE}`);
    if (!Object.hasOwn(registry, name)) registry[name] = entry;
    else if (registry[name] !== entry) return err(`a program named "${name}" already exists`);
  }
  return ok(registry);
}

/** Makes a registry the active one while `work` runs. `work` must be synchronous, so that concurrent callers stay isolated. */
export function withRegistry<T>(registry: ProgramRegistry, work: () => T): T {
  const previous = programs;
  setPrograms(registry);
  try {
    return work();
  } finally {
    setPrograms(previous);
  }
}
