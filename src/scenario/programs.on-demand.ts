import { loadProtocols, protocols } from "../protocols/index.ts";
import type * as whole from "./programs.ts";

/**
 * Lazy version of `programs.ts`. It starts with only the preloaded protocols. When a scenario needs any other program,
 * all programs are loaded.
 */
export let programs: typeof whole.programs = protocols;

export const loadPrograms: typeof whole.loadPrograms = async () => {
  const [{ services }, isLoaded] = await Promise.all([import("../services/index.ts"), loadProtocols()]);
  if (isLoaded) programs = { ...protocols, ...services };
  return isLoaded;
};

export const setPrograms: typeof whole.setPrograms = (registry) => {
  programs = registry;
};
