import type { ProgramEntry } from "../runtime/index.ts";
import { protocols } from "../protocols/index.ts";
import { services } from "../services/index.ts";

/** All replica programs, by their `program` name in a scenario. The web app uses `programs.on-demand.ts` instead. */
export let programs: Readonly<Record<string, ProgramEntry>> = { ...protocols, ...services };

/** Loads all programs. Resolves to false if none was missing, which is always the case in this module. */
export const loadPrograms = (): Promise<boolean> => Promise.resolve(false);

/** Replaces the active registry for the whole thread. To replace it temporarily, use `withRegistry`. */
export function setPrograms(registry: typeof programs): void {
  programs = registry;
}
