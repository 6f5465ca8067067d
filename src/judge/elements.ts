import {
  describeConvergence,
  describeElements,
  describeValue,
  type ElementsReport,
  type ElementStory,
} from "../checkers/index.ts";
import type { Operation } from "../history/index.ts";
import type { JudgedOperation } from "./judgement.ts";

/** The outcomes of set elements: counts, plus details for the anomalous elements. */
export interface JudgedElements extends Omit<ElementsReport, "elements"> {
  /** A bounded list, ordered by outcome: lost, unexpected, duplicated, resurrected, stale, never read. */
  readonly elements: readonly JudgedElement[];
}

export interface JudgedElement extends Pick<ElementStory, "key" | "outcome" | "isStale" | "latencyUs"> {
  /** The element, formatted and truncated for display. */
  readonly text: string;
  readonly add?: JudgedOperation;
  /** The first and last reads that contained the element, and the last read that did not. */
  readonly firstRead?: JudgedOperation;
  readonly lastRead?: JudgedOperation;
  readonly lastMissing?: JudgedOperation;
  /** The read in which the element reappeared. */
  readonly returned?: JudgedOperation;
  /** A read that returned the element more than once. */
  readonly duplicated?: JudgedOperation;
}

/** A key whose final reads disagree, although they started after all writes to it had completed. */
export interface Disagreement {
  readonly key?: string;
  readonly answers: readonly { readonly text: string; readonly reads: readonly JudgedOperation[] }[];
}

export interface ConvergenceReport {
  /** Number of keys that at least two processes read after the last write. */
  readonly keys: number;
  readonly agreeing: number;
  /** The first few keys whose reads disagree. */
  readonly disagreements: readonly Disagreement[];
}

/** Maximum numbers of elements, keys, and reads per distinct result to list in a report. */
const MOST_ELEMENTS = 100;
const MOST_KEYS = 20;
const MOST_READS = 5;

const RANKS = ["lost", "unexpected", "duplicated", "returned", "stale", "never-read"];

type Place = (operation: Operation) => JudgedOperation;

export function reportElements(operations: readonly Operation[], place: Place): JudgedElements {
  const { elements, ...counts } = describeElements(operations);
  const ranked = RANKS.flatMap((rank) => elements.filter((story) => rankOf(story) === rank));
  const at = (name: string, index: number | undefined): object =>
    index === undefined ? {} : { [name]: place(operations[index]!) };
  return {
    ...counts,
    elements: ranked.slice(0, MOST_ELEMENTS).map((story) => ({
      ...(story.key === undefined ? {} : { key: story.key }),
      text: describeValue(story.element),
      outcome: story.outcome,
      isStale: story.isStale,
      ...(story.latencyUs === undefined ? {} : { latencyUs: story.latencyUs }),
      ...at("add", story.add),
      ...at("firstRead", story.firstRead),
      ...at("lastRead", story.lastRead),
      ...at("lastMissing", story.lastMissing),
      ...at("returned", story.returned),
      ...at("duplicated", story.duplicated),
    })),
  };
}

function rankOf({ outcome, duplicated, returned, isStale }: ElementStory): string {
  if (outcome === "lost" || outcome === "unexpected") return outcome;
  if (duplicated !== undefined) return "duplicated";
  if (returned !== undefined) return "returned";
  return isStale ? "stale" : outcome;
}

/** Summarizes whether the final reads agree. Returns undefined if no key has enough reads after its last write. */
export function reportConvergence(
  operations: readonly Operation[],
  place: Place,
): ConvergenceReport | undefined {
  const judged = describeConvergence(operations).filter(({ agrees }) => agrees !== undefined);
  if (judged.length === 0) return undefined;
  const apart = judged.filter(({ agrees }) => agrees === false);
  return {
    keys: judged.length,
    agreeing: judged.length - apart.length,
    disagreements: apart.slice(0, MOST_KEYS).map(({ key, answers }) => ({
      ...(key === undefined ? {} : { key }),
      answers: answers.map(({ value, reads }) => ({
        text: describeValue(value),
        reads: reads.slice(0, MOST_READS).map((index) => place(operations[index]!)),
      })),
    })),
  };
}
