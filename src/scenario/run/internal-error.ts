import { shellQuote } from "../../base/index.ts";
import type { Cluster } from "../../runtime/index.ts";
import type { Scenario } from "../scenario.ts";
import { withoutOverridden } from "../settings/setting-conflicts.ts";

/** A bug in the simulator or in a program that aborted a run, with the information needed to reproduce it. */
export class InternalError extends Error {
  override readonly name = "InternalError";
  readonly seed: string;
  /** Index of the event whose handler threw. */
  readonly event: number;
  readonly timeUs: number;
  /** Shell command that reproduces the error. */
  readonly replay: string;

  constructor(cause: unknown, seed: string, event: number, timeUs: number, replay: string) {
    const causeMessage = cause instanceof Error ? cause.message : String(cause);
    super(`${causeMessage}\n  in event ${event} at ${timeUs} µs, seed ${seed}\n  replay: ${replay}`, {
      cause,
    });
    this.seed = seed;
    this.event = event;
    this.timeUs = timeUs;
    this.replay = replay;
  }
}

/** Wraps an error thrown during a run with the current event, time and seed. */
export function toInternalError(
  error: unknown,
  scenario: Scenario,
  seed: string,
  cluster: Cluster,
): InternalError {
  if (error instanceof InternalError) return error;
  return new InternalError(error, seed, cluster.events - 1, cluster.nowUs, replayCommand(scenario, seed));
}

/** Returns the command that runs the scenario with the given seed. */
export function replayCommand(scenario: Pick<Scenario, "file" | "set" | "params">, seed: string): string {
  const settings = withoutOverridden(scenario.set, scenario.params, ["seed"])
    .map(([path, value]) => ` --set ${shellQuote(`${path}=${value}`)}`)
    .join("");
  return `npx lightcone run ${shellQuote(scenario.file)} --seed ${shellQuote(seed)}${settings}`;
}
