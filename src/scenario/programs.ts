import type { ProgramEntry } from "../runtime/index.ts";
import { protocols } from "../protocols/index.ts";
import { services } from "../services/index.ts";

/**
 * All programs of replicas, by the name that a scenario writes under `program`. The page's engine begins with
 * `programs.on-demand.ts` in its place.
 */
export const programs: Readonly<Record<string, ProgramEntry>> = { ...protocols, ...services };

/** Has all programs loaded; false when none was missing, as here. */
export const loadPrograms = (): Promise<boolean> => Promise.resolve(false);
