/** Tells whether a run is long enough for its queues to reach their usual lengths. */
import { formatDuration, formatPercent } from "../../base/index.ts";
import { estimateCapacity, systemsOf, type Scenario } from "../../scenario/index.ts";

/** The fraction by which a run may understate the mean length of a queue. */
const MAX_BIAS = 0.1;

/**
 * Describes a queue that is so close to saturation that a run understates its length, or returns undefined.
 *
 * A run of length T that starts with an empty M/M/1 queue understates its mean length by a fraction of about
 * 1 / (μ T (1 − ρ)²) (Whitt, "Planning queueing simulations", 1989). A queue with K places fills in about K² / μ.
 */
export function describeColdQueue(scenario: Scenario, untilUs = scenario.untilUs): string | undefined {
  const { resources, hasClosedLoop } = estimateCapacity(scenario);
  if (hasClosedLoop) return undefined;
  const options = new Map(
    systemsOf(scenario.document).map(({ name, settings }) => [
      name,
      settings.options as { readonly queueSize?: number; readonly maxInFlight?: number },
    ]),
  );
  const [slowest] = resources
    .flatMap(({ system, resource, load, utilization: [utilization] = [0] }) => {
      // At a low utilization, requests rarely wait. An overload shows as a growing backlog.
      if (utilization < 0.8 || utilization >= 1) return [];
      const { queueSize = Infinity, maxInFlight = Infinity } =
        (resource === "concurrency" && options.get(system)) || {};
      const length = Math.min(1 / (1 - utilization), queueSize, maxInFlight);
      return { system, utilization, neededUs: (1e6 * length * length * utilization) / load[0] / MAX_BIAS };
    })
    .sort((a, b) => b.neededUs - a.neededUs);
  if (slowest === undefined || slowest.neededUs <= untilUs) return undefined;
  const { system, utilization, neededUs } = slowest;
  return `at ${formatPercent(utilization, 1)} utilization, the queue of "${system}" builds up slowly, so run.until must be at least ${formatDuration(Math.ceil(neededUs / 1e6) * 1e6)}`;
}
