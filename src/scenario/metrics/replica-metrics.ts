/** The metrics of replica sets. They are computed from the recorded phase changes, so they are exact. */
import type { Node, Note } from "../../runtime/index.ts";
import type { Metric, RunView } from "./metric.ts";

/** A change in a count, at a time in microseconds. */
type Step = readonly [timeUs: number, by: number];

const COMMON = { unit: "", hasWindow: true, scope: "replicas" } as const;
const whyNone = (): string => "none of these nodes belongs to a replica set";

export const replicaMetrics: readonly Metric[] = [
  ...levelMetrics("ready-replicas", "ready replicas of replica sets", (view) =>
    phaseSteps(view, (phase) => phase === "ready"),
  ),
  ...levelMetrics(
    "replicas",
    "replicas of replica sets, whether ready or not, without those that drain",
    (view) => phaseSteps(view, (phase) => phase !== "gone" && phase !== "draining"),
  ),
  ...levelMetrics("desired-replicas", "replicas that the controllers of replica sets want", desiredSteps).map(
    (metric): Metric => ({
      ...metric,
      compute: (view) => (isPartial(view) ? null : metric.compute(view)),
      whyUnknown: (view) => (isPartial(view) ? "it applies only to whole services" : undefined),
    }),
  ),
  {
    ...COMMON,
    name: "restarts",
    description:
      "Times that a controller decided to restart a replica after a failed probe or the exit of its process. Each counts at that time, before any backoff. The end of a `crash` fault does not count.",
    compute(view) {
      const ids = new Set(selectedNodes(view).map(({ id }) => id));
      const isRestart = ({ kind, text, node, timeUs }: Note): boolean =>
        kind === "replica" &&
        text === "restarting" &&
        ids.has(node) &&
        timeUs >= view.fromUs &&
        timeUs < endOf(view);
      return ids.size === 0 ? null : allNotes(view).filter(isRestart).length;
    },
    whyNone,
  },
];

function levelMetrics(name: string, noun: string, stepsOf: (view: RunView) => Step[]): Metric[] {
  const levelsOf = (view: RunView): Level[] =>
    selectedNodes(view).length === 0 ? [] : toLevels(stepsOf(view), view);
  const metric = (statistic: string, word: string, combine: (levels: Level[]) => number): Metric => ({
    ...COMMON,
    name: `${name} ${statistic}`,
    description: `The ${word} number of ${noun}.`,
    compute(view) {
      const levels = levelsOf(view);
      return levels.length === 0 ? null : combine(levels);
    },
    whyNone,
  });
  return [
    metric("min", "lowest", (levels) => levels.reduce((min, { count }) => Math.min(min, count), Infinity)),
    metric("mean", "time-weighted mean", (levels) =>
      levels.reduce((total, { count, share }) => total + count * share, 0),
    ),
    metric("max", "highest", (levels) => levels.reduce((max, { count }) => Math.max(max, count), 0)),
  ];
}

/** A count, and the fraction of the time span for which it lasts. */
interface Level {
  readonly count: number;
  readonly share: number;
}

/** Leaves out the counts between the steps of one instant. */
function toLevels(steps: readonly Step[], { fromUs, untilUs }: RunView): Level[] {
  let count = 0;
  return steps.flatMap(([timeUs, by], index) => {
    count += by;
    const durationUs = Math.min(untilUs, steps[index + 1]?.[0] ?? Infinity) - Math.max(fromUs, timeUs);
    return durationUs > 0 ? { count, share: durationUs / (untilUs - fromUs) } : [];
  });
}

function phaseSteps(view: RunView, isCounted: (phase: string) => boolean): Step[] {
  const counts = new Map(selectedNodes(view).map(({ id, spec }) => [id, Number(spec.slot!.isInitial)]));
  const initial = Array.from(counts.values()).filter(Boolean).length;
  return [[0, initial], ...changesOf(view, "replica", counts, ({ text }) => Number(isCounted(text)))];
}

function desiredSteps(view: RunView): Step[] {
  const counts = new Map(selectedNodes(view).map(({ spec }) => [spec.slot!.controller, 0]));
  return changesOf(view, "desired-replicas", counts, ({ value }) => value);
}

/** @param counts - The initial count of each node to include. It is updated in place. */
function changesOf(
  view: RunView,
  kind: string,
  counts: Map<number, number>,
  countOf: (note: Note) => number,
): Step[] {
  return allNotes(view)
    .filter((note) => note.kind === kind && counts.has(note.node))
    .map((note) => {
      const by = countOf(note) - counts.get(note.node)!;
      counts.set(note.node, countOf(note));
      return [note.timeUs, by];
    });
}

function selectedNodes({ cluster, replicas }: RunView): Node[] {
  return cluster.nodes.filter(({ id, spec }) => spec.slot !== undefined && replicas?.has(id) !== false);
}

/** Returns whether a view selects some, but not all, nodes of a service. */
function isPartial(view: RunView): boolean {
  const groups = new Set(selectedNodes(view).map(({ spec }) => spec.group));
  return view.cluster.nodes.some(
    ({ id, spec }) => groups.has(spec.group) && view.replicas?.has(id) === false,
  );
}

function allNotes(view: RunView): readonly Note[] {
  return (view.whole ?? view).notes;
}

function endOf({ part }: RunView): number {
  return part?.toUs ?? Infinity;
}
