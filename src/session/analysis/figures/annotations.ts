/** Turns the trace annotations that `view.figure.annotations` selects into parts of a figure. */
import { formatTime, groupBy, pluralize } from "../../../base/index.ts";
import type { Figure } from "../../../scenario/index.ts";
import type { FaultMark, History, HistoryBar } from "./figure-data.ts";
import type { RunSoFar } from "./run-series.ts";

const MAX_LOCK_LANES = 4;
const MAX_MARKS = 200;

/** Returns the marks of a time series until `seenUs`. The last of each kind is labeled with their number. */
export function annotationMarks(
  { data }: RunSoFar,
  { annotations = [] }: Figure,
  seenUs: number,
): FaultMark[] {
  return annotations.flatMap((kind) =>
    data
      .notesOf(kind)
      .slice(0, MAX_MARKS)
      .filter(({ timeUs }) => timeUs <= seenUs)
      // Where labels collide, the first one is drawn.
      .toReversed()
      .map(({ timeUs }, index, all) => ({
        label: index === 0 ? pluralize(all.length, kind) : "",
        fromUs: timeUs,
        toUs: timeUs,
      })),
  );
}

/** Returns the bars on a node's lane. Only a commit wait has a duration, which is its annotation's value. */
export function annotationBars(
  { data }: RunSoFar,
  { annotations = [] }: Figure,
  node: number,
  seenUs: number,
): HistoryBar[] {
  return annotations
    .flatMap((kind) => (kind === "lock" ? [] : data.notesOf(kind)))
    .filter((note) => note.node === node)
    .map(({ kind, text, value, timeUs: fromUs }) => {
      if (kind !== "commit-wait") return { fromUs, toUs: fromUs, label: text, kind: "event" };
      const label = fromUs + value <= seenUs ? `commit wait: ${formatTime(value)}` : "commit wait";
      return { fromUs, toUs: Math.min(seenUs, fromUs + value), label, kind: "candidate" };
    });
}

/** Returns one lane per locked key, with its holders and waiters from `fromUs` to `untilUs`. */
export function lockLanes(
  { data }: RunSoFar,
  { annotations = [] }: Figure,
  fromUs: number,
  untilUs: number,
): History["lanes"] {
  if (!annotations.includes("lock")) return [];
  const byLock = groupBy(data.notesOf("lock"), ({ text }) => text.slice(0, text.lastIndexOf(": ")));
  return Array.from(byLock)
    .slice(0, MAX_LOCK_LANES)
    .map(([name, notes]) => ({
      name,
      bars: notes
        .flatMap(({ node, event, text, value: waiters, timeUs }, index): HistoryBar[] => {
          // A waiter does not change the holders, which the previous bar shows.
          const label = text
            .slice(name.length + 2)
            .split("; ")
            .at(-1)!;
          const crash = data.nodes
            .phases(node)
            .find((phase) => phase.event > event && phase.status === "down");
          const toUs = Math.min(untilUs, notes[index + 1]?.timeUs ?? Infinity, crash?.timeUs ?? Infinity);
          if (label === "free" || toUs <= Math.max(fromUs, timeUs)) return [];
          const kind = waiters > 0 ? "candidate" : label.startsWith("exclusive") ? "leader" : "event";
          return [{ fromUs: timeUs, toUs, label, kind }];
        })
        .map(withShortLabel),
    }));
}

/** Shortens the label of a shared lock to the holders that joined since the previous bar, such as `+ ben`. */
function withShortLabel(bar: HistoryBar, index: number, bars: readonly HistoryBar[]): HistoryBar {
  const previous = bars[index - 1];
  const before = previous?.toUs === bar.fromUs ? sharersOf(previous) : [];
  const after = sharersOf(bar);
  const joined = after.filter((holder) => !before.includes(holder));
  const hasGrown = before.length > 0 && joined.length > 0 && before.every((holder) => after.includes(holder));
  return hasGrown ? { ...bar, shortLabel: `+ ${joined.join(", ")}` } : bar;
}

function sharersOf({ label }: HistoryBar): string[] {
  return /^shared \((.*)\)$/.exec(label)?.[1]!.split(", ") ?? [];
}
