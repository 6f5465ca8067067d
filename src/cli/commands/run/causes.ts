import { createRun, type CheckResult, type Run } from "../../../scenario/index.ts";
import { storyOf } from "../../../session/index.ts";

/** Formats the events that led to a violation, one per line in chronological order. The run must have a full trace. */
export function formatViolationCauses(
  { cluster, scenario, seed }: Run,
  { event, witness }: CheckResult,
): string[] {
  const lines = storyOf(
    { ...(event === undefined ? {} : { event }), ...(witness === undefined ? {} : { witness }) },
    {
      cluster,
      trace: cluster.kernel.trace,
      // Past states are not stored, so replay the run up to this event.
      at: (events) => {
        const replay = createRun(scenario, { seed });
        replay.advance({ maxEvents: events });
        return replay.cluster;
      },
    },
  );
  return lines.map(({ timeUs, text }) => `${(timeUs / 1e6).toFixed(6)} s  ${text}`);
}
