import { InvalidInputError, ok, type InputError, type Result } from "../../base/index.ts";
import { observeRun, type ObservedRun, type ObservedSource } from "../../reports/index.ts";
import { createSession } from "../../session/index.ts";
import { loadThreadPrograms } from "../../../workers/plugins.node.ts";

await loadThreadPrograms();

/** Simulates a scenario for the figures and the timeline of a report. Publishes the simulated fraction. */
export default async function observe(
  source: ObservedSource,
  publish: (fraction: number) => void,
): Promise<Result<ObservedRun, readonly InputError[]>> {
  try {
    return ok(
      await observeRun(
        createSession(() => performance.now()),
        source,
        publish,
      ),
    );
  } catch (error) {
    // An error loses its class on the way to the main thread.
    if (error instanceof InvalidInputError) return { ok: false, error: error.errors };
    throw error;
  }
}
