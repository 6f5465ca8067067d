/** Turns the trace annotations that `view.figure.annotations` selects into parts of a figure. */
import { formatTime, groupDigits, sum } from "../../../base/index.ts";
import type { Note } from "../../../runtime/index.ts";
import { parseAnnotation, type Figure } from "../../../scenario/index.ts";
import type { FaultMark, History, HistoryBar } from "./figure-data.ts";
import type { RunSoFar } from "./run-series.ts";

const MAX_LOCK_LANES = 4;
const MAX_MARKS = 200;

/** The annotations that report lost data, unless their value is 0. */
const LOSSES: readonly string[] = ["truncate", "truncation", "discards", "data-loss"];

type Annotation = Pick<Note, "node" | "timeUs" | "text" | "value">;

/** Returns the annotations of a kind. A `crash` is not recorded as one, but follows from the nodes' statuses. */
function annotationsOf({ info, data }: RunSoFar, kind: string): readonly Annotation[] {
  if (kind !== "crash") return data.notesOf(kind);
  const crashes = info.nodes.flatMap((_, node) =>
    data.nodes
      .phases(node)
      .filter((one, at, all) => one.status === "down" && !one.isUnstarted && all[at - 1]?.status !== "down")
      .map(({ timeUs }) => ({ node, timeUs, text: "crashes", value: 0 })),
  );
  return crashes.sort((a, b) => a.timeUs - b.timeUs);
}

function fillLabel(label: string | undefined, value: number): string | undefined {
  return label?.replaceAll("{value}", groupDigits(value));
}

/** Returns the marks of a time series until `seenUs`. The first of each kind has the label, and their number if several. */
export function annotationMarks(run: RunSoFar, figure: Figure, seenUs: number): FaultMark[] {
  const { annotations = [], from = 0, to = Infinity } = figure;
  return annotations.map(parseAnnotation).flatMap(({ kind, label }) => {
    const all = annotationsOf(run, kind).filter(
      ({ timeUs }) => timeUs >= from && timeUs <= Math.min(to, seenUs),
    );
    const own = fillLabel(label, sum(all.map(({ value }) => value)));
    const hasCount = all.length > 1 && label?.includes("{value}") !== true;
    return all.slice(0, MAX_MARKS).map(({ timeUs, text }, index) => ({
      label: index > 0 ? "" : hasCount ? `${own ?? kind} ×${groupDigits(all.length)}` : (own ?? text),
      fromUs: timeUs,
      toUs: timeUs,
    }));
  });
}

/** Returns the bars on a node's lane. Only a commit wait has a duration, which is its annotation's value. */
export function annotationBars(
  run: RunSoFar,
  { annotations = [] }: Figure,
  node: number,
  seenUs: number,
): HistoryBar[] {
  return annotations.map(parseAnnotation).flatMap(({ kind, label }) =>
    (kind === "lock" ? [] : annotationsOf(run, kind))
      .filter((note) => note.node === node)
      .map(({ text, value, timeUs: fromUs }): HistoryBar => {
        const own = fillLabel(label, value);
        const look = LOSSES.includes(kind) && value > 0 ? "violation" : "event";
        if (kind !== "commit-wait") return { fromUs, toUs: fromUs, label: own ?? text, kind: look };
        const wait = fromUs + value <= seenUs ? `commit wait: ${formatTime(value)}` : "commit wait";
        return { fromUs, toUs: Math.min(seenUs, fromUs + value), label: own ?? wait, kind: "candidate" };
      }),
  );
}

/** Returns one lane per locked key, with its holders and waiters from `fromUs` to `untilUs`. */
export function lockLanes(
  { data }: RunSoFar,
  { annotations = [] }: Figure,
  fromUs: number,
  untilUs: number,
): History["lanes"] {
  if (!annotations.includes("lock")) return [];
  const byLock = Map.groupBy(data.notesOf("lock"), ({ text }) => text.slice(0, text.lastIndexOf(": ")));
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
