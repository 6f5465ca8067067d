import { formatFaultLabel, formatFaultName } from "../../../base/index.ts";
import { isInstant, type FaultInfo, type FaultSpan } from "../../../session/index.ts";

/** One fault on the timeline. */
export interface FaultMark {
  readonly key: string;
  readonly fromUs: number;
  readonly toUs: number;
  readonly text: string;
  /** Short form of `text`. */
  readonly label: string;
  /** Whether the scenario's author wrote `label`. */
  readonly hasOwnLabel?: true;
  /** Whether this is a scheduled client operation rather than a failure. */
  readonly isOperation: boolean;
  readonly isInstant: boolean;
  readonly isManual: boolean;
  readonly isDisabled: boolean;
  /** Index in the scenario's `faults` list. Of the marks of a repeating fault, only the first has it. */
  readonly entry?: number;
}

/** Number of marks that fill the width of the timeline. With more, `thinMarks` drops those that overlap. */
const MAX_MARKS = 400;

/**
 * Returns a timeline mark for each scheduled fault, followed by marks for unscheduled faults that occurred during the
 * run. A fault that took effect spans its duration. A future or disabled fault is a single point.
 */
export function faultMarks(
  faults: readonly FaultInfo[],
  spans: readonly FaultSpan[],
  computedUs: number,
): FaultMark[] {
  const affected = Map.groupBy(spans, ({ startUs, kind }) => `${startUs} ${kind}`);
  const seen = new Set<number>();
  const planned = faults.map((fault, index): FaultMark => {
    const { atUs, text, label, isManual, disabled, entry, yaml } = fault;
    const span = disabled ? undefined : affected.get(`${atUs} ${firstWord(text)}`)?.shift();
    const isFirst = entry !== undefined && !seen.has(entry);
    if (isFirst) seen.add(entry);
    return {
      key: `plan ${index}`,
      fromUs: atUs,
      toUs: span === undefined ? atUs : (span.endUs ?? computedUs),
      ...labelsOf(span?.text ?? text),
      ...(label !== undefined && { label, hasOwnLabel: true }),
      isInstant: span === undefined || isInstant(span),
      isManual,
      isDisabled: disabled,
      ...(isFirst && yaml !== undefined ? { entry } : {}),
    };
  });
  const others = Array.from(affected.values()).flat();
  return [...planned, ...others.map((span) => unscheduledMark(span, computedUs))];
}

/**
 * Reduces the number of marks to draw without leaving gaps in the timeline. If several marks of the same kind start
 * within a few pixels of each other, only the mark that ends last is kept. Marks for the scenario's first `MAX_MARKS`
 * fault entries are always kept, so that they can still be dragged.
 */
export function thinMarks(marks: readonly FaultMark[], untilUs: number): readonly FaultMark[] {
  if (marks.length <= MAX_MARKS) return marks;
  const retained = new Map<string, FaultMark>();
  for (const mark of marks) {
    const column = Math.floor(Math.min(1, mark.fromUs / untilUs) * MAX_MARKS);
    const key =
      (mark.entry ?? MAX_MARKS) < MAX_MARKS
        ? mark.key
        : `${column} ${firstWord(mark.text)} ${mark.isDisabled}`;
    if (mark.toUs > (retained.get(key)?.toUs ?? -1)) retained.set(key, mark);
  }
  return [...retained.values()];
}

function unscheduledMark(span: FaultSpan, computedUs: number): FaultMark {
  return {
    key: `span ${span.event}`,
    fromUs: span.startUs,
    toUs: span.endUs ?? computedUs,
    ...labelsOf(span.text),
    isInstant: isInstant(span),
    isManual: false,
    isDisabled: false,
  };
}

/**
 * Returns a fault's long and short labels. Omits the nodes that a selector such as `leader` resolved to, which the
 * topology view shows.
 */
function labelsOf(text: string): Pick<FaultMark, "text" | "label" | "isOperation"> {
  const isOperation = firstWord(text) === "operation";
  return { text: formatFaultLabel(text.replace(/ \[.*\]$/, "")), label: shortenFaultText(text), isOperation };
}

const MESSAGE_FAULT =
  /^(drop|delay)-message (.*?)(\S+) to (\S+) sent at \S+(?: no\. \d+)?( by \S+)?(?: \[(.*)\])?$/;

/**
 * Shortens a fault description. For example, `drop-message n1 to n2 sent at 2.097331s [AppendEntries]` becomes `Drop
 * AppendEntries n1→n2`.
 */
function shortenFaultText(text: string): string {
  const [, action, type, from, to, by = "", hit = ""] = MESSAGE_FAULT.exec(text) ?? [];
  if (action === undefined) return formatFaultName(text);
  const kind = type !== "" ? type : hit === "" || hit.startsWith("no such") ? "" : `${firstWord(hit)} `;
  return formatFaultName(`${action} ${kind}${from}→${to}${by}`);
}

function firstWord(text: string): string {
  return text.split(/\s/, 1)[0] ?? "";
}

/** Assigns each bar to the first row that is free at its start, so bars never overlap. */
export function stackBars(marks: readonly FaultMark[]): Map<FaultMark, number> {
  const freeFromUs: number[] = [];
  const rowOf = new Map<FaultMark, number>();
  for (const mark of marks.toSorted((a, b) => a.fromUs - b.fromUs)) {
    if (mark.isInstant) continue;
    const free = freeFromUs.findIndex((us) => us <= mark.fromUs);
    const row = free < 0 ? freeFromUs.length : free;
    freeFromUs[row] = mark.toUs;
    rowOf.set(mark, row);
  }
  return rowOf;
}
