import type { BranchInfo, Change, RunInfo } from "./api.ts";
import type { Recipe } from "./change.ts";
import type { Timeline } from "./timeline.ts";
import { hasOtherSettings, type Scenario } from "../scenario/index.ts";

/**
 * A branch in the tree of runs: its recipe (scenario and seed), the changes from its parent, and how much of its run
 * has been computed and sent.
 */
export interface Branch extends Recipe {
  readonly id: number;
  name: string;
  /** Whether the user named the branch. If a later edit replaces this branch, the replacement inherits the name. */
  isNamed: boolean;
  readonly parent: number | undefined;
  /** The changes from the parent's recipe to this one. */
  readonly changes: readonly Change[];
  /** The scenario and seed as they were opened or last typed in the editor, without later changes. */
  readonly written: Recipe;
  readonly description: string;
  readonly editKey: string | undefined;
  readonly divergeUs: number;
  /** The IDs of the branches that undo (`before`) and redo (`after`) activate. */
  readonly before: number | undefined;
  after: number | undefined;
  /**
   * Whether a later edit of the same setting or fault replaced this branch. A replaced branch is hidden from the tree
   * unless it is active.
   */
  isReplaced: boolean;
  /** The current overrides that can be expressed on the command line. */
  readonly set: RunInfo["set"];
  readonly isEdited: boolean;
  timeline: Timeline | undefined;
  /**
   * Number of events that had been computed when the timeline was evicted. `timelineOf` recomputes up to this point.
   */
  eventsAtEviction: number;
  done: boolean;
  fingerprint: string | undefined;
  /** The part of the run that was already sent to the caller. */
  sent: { records: number; notes: number; history: number; violations: number };
  /** Logical time of the last use. */
  usedAt: number;
}

export function newBranch(
  recipe: Recipe,
): Pick<
  Branch,
  | "scenario"
  | "seed"
  | "isNamed"
  | "after"
  | "isReplaced"
  | "timeline"
  | "eventsAtEviction"
  | "done"
  | "fingerprint"
  | "sent"
  | "usedAt"
> {
  return {
    scenario: recipe.scenario,
    seed: recipe.seed,
    isNamed: false,
    after: undefined,
    isReplaced: false,
    timeline: undefined,
    eventsAtEviction: 0,
    done: false,
    fingerprint: undefined,
    sent: { records: 0, notes: 0, history: 0, violations: 0 },
    usedAt: 0,
  };
}

/**
 * Returns how much of a new branch's data the caller already has, because the branch shares a prefix with the given
 * branch. Violations are few, so they are always sent again.
 */
export function sharedWith(
  { sent }: Branch,
  { trace, frontier: { notes, history } }: Timeline,
): Branch["sent"] {
  const records = Math.min(sent.records, trace.length);
  if (records === 0) return { records: 0, notes: 0, history: 0, violations: 0 };
  return {
    records,
    notes: Math.min(sent.notes, notes.length),
    history: Math.min(sent.history, history.length),
    violations: 0,
  };
}

export function isSameRecipe(a: Recipe, b: Recipe): boolean {
  return a.seed === b.seed && a.scenario.text === b.scenario.text;
}

export function withValue(
  set: RunInfo["set"],
  { path, value }: { path: string; value: string },
): RunInfo["set"] {
  return [...set.filter(([name]) => name !== path), [path, value]];
}

export function toBranchInfo(branch: Branch): BranchInfo {
  const { id, name, parent, seed, description, done, fingerprint, timeline } = branch;
  return {
    id,
    name,
    ...(parent === undefined ? {} : { parent }),
    divergeUs: branch.divergeUs,
    seed,
    description,
    computedUs: done ? branch.scenario.untilUs : (timeline?.frontier.nowUs ?? 0),
    done,
    ...(fingerprint === undefined ? {} : { fingerprint }),
  };
}

/**
 * Returns whether `after` is a different scenario rather than an edit of `before`: its title and systems both differ,
 * and it does not use the same lesson.
 */
export function isReplacement(before: Scenario, after: Scenario): boolean {
  const systems = ({ document }: Scenario): string => JSON.stringify([document.cluster, document.services]);
  return before.title !== after.title && !sharesLesson(before, after) && systems(before) !== systems(after);
}

/** Returns whether the lesson for `before` no longer applies to `after`. */
export function isLessonDetached(before: Scenario, after: Scenario): boolean {
  return before.document.lesson === undefined ? isReplacement(before, after) : !sharesLesson(before, after);
}

/** Returns whether `after` has a prediction question that it did not inherit from `before`. */
export function hasOwnQuestion(before: Scenario, after: Scenario): boolean {
  const { predict } = after.document;
  if (predict === undefined) return false;
  return (
    isLessonDetached(before, after) || JSON.stringify(predict) !== JSON.stringify(before.document.predict)
  );
}

/**
 * Returns the run for which a branch's prediction question was written. Returns undefined if the branch has the same
 * settings and seed as that run.
 */
export function questionWrittenFor(
  branch: Branch,
  all: ReadonlyMap<number, Branch>,
): RunInfo["questionWrittenFor"] {
  let first = branch;
  while (first.parent !== undefined && !hasOwnQuestion(all.get(first.parent)!.scenario, first.scenario))
    first = all.get(first.parent)!;
  const { original, written, text } = first.scenario;
  const differs =
    branch.seed !== first.seed ||
    hasOtherSettings(branch.scenario.written, first.parent === undefined ? original : written);
  return differs ? { branch: first.id, text, seed: first.seed } : undefined;
}

function sharesLesson({ document: { lesson } }: Scenario, after: Scenario): boolean {
  return lesson !== undefined && lesson === after.document.lesson;
}
