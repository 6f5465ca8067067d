import {
  describeConvergence,
  describeElements,
  describeValue,
  type ElementsReport,
  type ElementHistory,
} from "../index.ts";
import type { Operation } from "../../history/index.ts";
import type { ReportedOperation } from "./check-report.ts";

/** The outcomes of set elements: counts, plus details for the anomalous elements. */
export interface ElementsSummary extends Omit<ElementsReport, "elements"> {
  /**
   * Details for at most `MAX_ELEMENTS` anomalous set elements, ordered by outcome: lost, unexpected, duplicated,
   * reappeared, stale, never read.
   */
  readonly elements: readonly ReportedElement[];
}

export interface ReportedElement extends Pick<ElementHistory, "key" | "outcome" | "isStale" | "latencyUs"> {
  /** The value of the set or queue element, formatted and truncated for display. */
  readonly text: string;
  readonly add?: ReportedOperation;
  /** The first and last reads that contained the element, and the last read that did not. */
  readonly firstRead?: ReportedOperation;
  readonly lastRead?: ReportedOperation;
  readonly lastMissing?: ReportedOperation;
  /** A read that contained the element again after the element had been seen and had then gone missing. */
  readonly reappeared?: ReportedOperation;
  /** A read whose result contained this set element more than once. */
  readonly duplicated?: ReportedOperation;
}

/** A key whose final reads disagree, although they started after all writes to it had completed. */
export interface Disagreement {
  readonly key?: string;
  readonly results: readonly { readonly text: string; readonly reads: readonly ReportedOperation[] }[];
}

export interface ConvergenceReport {
  /** Number of keys that at least two processes read after the last write. */
  readonly keys: number;
  readonly agreeing: number;
  /** The first few keys whose reads disagree. */
  readonly disagreements: readonly Disagreement[];
}

/**
 * Limits on the lists in a report:
 *
 * - `MAX_ELEMENTS`: anomalous set elements.
 * - `MAX_KEYS`: keys whose final reads disagree.
 * - `MAX_READS`: example reads for each value returned from such a key.
 */
const MAX_ELEMENTS = 100;
const MAX_KEYS = 20;
const MAX_READS = 5;

const RANKS = ["lost", "unexpected", "duplicated", "reappeared", "stale", "never-read"];

type LocateFn = (operation: Operation) => ReportedOperation;

export function reportElements(operations: readonly Operation[], locate: LocateFn): ElementsSummary {
  const { elements, ...counts } = describeElements(operations);
  const ranked = RANKS.flatMap((rank) =>
    elements.filter((elementHistory) => rankOf(elementHistory) === rank),
  );
  const at = (name: string, index: number | undefined): object =>
    index === undefined ? {} : { [name]: locate(operations[index]!) };
  return {
    ...counts,
    elements: ranked.slice(0, MAX_ELEMENTS).map((elementHistory) => ({
      ...(elementHistory.key === undefined ? {} : { key: elementHistory.key }),
      text: describeValue(elementHistory.element),
      outcome: elementHistory.outcome,
      isStale: elementHistory.isStale,
      ...(elementHistory.latencyUs === undefined ? {} : { latencyUs: elementHistory.latencyUs }),
      ...at("add", elementHistory.add),
      ...at("firstRead", elementHistory.firstRead),
      ...at("lastRead", elementHistory.lastRead),
      ...at("lastMissing", elementHistory.lastMissing),
      ...at("reappeared", elementHistory.reappeared),
      ...at("duplicated", elementHistory.duplicated),
    })),
  };
}

function rankOf({ outcome, duplicated, reappeared, isStale }: ElementHistory): string {
  if (outcome === "lost" || outcome === "unexpected") return outcome;
  if (duplicated !== undefined) return "duplicated";
  if (reappeared !== undefined) return "reappeared";
  return isStale ? "stale" : outcome;
}

/** Summarizes whether the final reads agree. Returns undefined if no key has enough reads after its last write. */
export function reportConvergence(
  operations: readonly Operation[],
  locate: LocateFn,
): ConvergenceReport | undefined {
  const checked = describeConvergence(operations).filter(({ agrees }) => agrees !== undefined);
  if (checked.length === 0) return undefined;
  const diverged = checked.filter(({ agrees }) => agrees === false);
  return {
    keys: checked.length,
    agreeing: checked.length - diverged.length,
    disagreements: diverged.slice(0, MAX_KEYS).map(({ key, results }) => ({
      ...(key === undefined ? {} : { key }),
      results: results.map(({ value, reads }) => ({
        text: describeValue(value),
        reads: reads.slice(0, MAX_READS).map((index) => locate(operations[index]!)),
      })),
    })),
  };
}
