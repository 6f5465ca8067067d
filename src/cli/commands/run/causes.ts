import { createRun, type CheckResult, type Run } from "../../../scenario/index.ts";
import { storyOf } from "../../../session/index.ts";

/** The causes of a violated check, a line each, in order of time. The run must have a full trace. */
export function causesOf({ cluster, scenario, seed }: Run, { event, witness }: CheckResult): string[] {
  const lines = storyOf(
    { ...(event === undefined ? {} : { event }), ...(witness === undefined ? {} : { witness }) },
    {
      cluster,
      trace: cluster.kernel.trace,
      // Nothing is kept of the past: it is computed again.
      at: (events) => {
        const again = createRun(scenario, { seed });
        again.advance({ maxEvents: events });
        return again.cluster;
      },
    },
  );
  return lines.map(({ timeUs, text }) => `${(timeUs / 1e6).toFixed(6)} s  ${text}`);
}
