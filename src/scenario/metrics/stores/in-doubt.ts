import type { NodeId } from "../../../runtime/index.ts";
import type { Metric } from "../metric.ts";

export const inDoubtMetric: Metric = {
  name: "in-doubt max",
  unit: "ms",
  description:
    "The longest time that a `two-phase-commit` participant was prepared without knowing the decision, up to the end of the run. None if no participant prepared.",
  hasWindow: false,
  compute({ notes, untilUs }) {
    const periods = new Map<NodeId, { fromUs: number; toUs?: number }>();
    for (const { kind, node, text, timeUs } of notes) {
      if (kind !== "role") continue;
      const period = periods.get(node);
      // A participant that restarts reports again that it is prepared.
      if (text === "prepared") periods.set(node, period ?? { fromUs: timeUs });
      else if (period !== undefined) period.toUs ??= timeUs;
    }
    const durationsUs = Array.from(periods.values(), ({ fromUs, toUs = untilUs }) => toUs - fromUs);
    return periods.size === 0 ? null : Math.max(...durationsUs) / 1000;
  },
};
