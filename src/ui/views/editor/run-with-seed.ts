import { edit } from "../../run/engine/run-edits.ts";
import { announce } from "../../shared/components/announcer.tsx";

/** Upper bound for a randomly chosen seed. It keeps seeds short enough to read aloud. */
const MAX_SEED = 100_000;

/**
 * Returns a random seed that differs from the current one. Only the choice of seed is random; a run with that seed is
 * deterministic.
 */
export function anotherSeed(seed: string): string {
  const drawn = String(1 + Math.floor(Math.random() * MAX_SEED));
  return drawn === seed ? `${drawn}0` : drawn;
}

/** Reruns the scenario with another seed. Returns an error message, or an empty string on success. */
export async function runWithSeed(next: string, seed: string): Promise<string> {
  if (next === "" || next === seed) return "";
  const errors = await edit({ do: "seed", seed: next }, false);
  if (errors.length === 0) announce(`Seed changed from ${seed} to ${next}: new run, same playhead time`);
  return errors[0]?.problem ?? "";
}
