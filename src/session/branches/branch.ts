import type { BranchInfo, Change, RunInfo } from "../api.ts";
import type { Recipe } from "./change.ts";
import type { Timeline } from "../timeline.ts";
import { hasOtherSettings, type Scenario } from "../../scenario/index.ts";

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
  /** The edits that turn the parent branch's scenario and seed into this branch's. */
  readonly changes: readonly Change[];
  /**
   * The scenario and seed as they were opened, or as last changed in the editor. Excludes later changes made with
   * other controls, such as injecting a fault or setting a parameter.
   */
  readonly written: Recipe;
  readonly description: string;
  readonly editKey: string | undefined;
  readonly divergeUs: number;
  /**
   * Links in the undo history. Undo switches to the branch with ID `before`, and redo switches to the branch with ID
   * `after`.
   */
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
   * The number of events that had been simulated when `timeline` was discarded to save memory. When the branch is used
   * again, `Branches.timelineOf` reruns the simulation up to this point.
   */
  eventsAtEviction: number;
  done: boolean;
  fingerprint: string | undefined;
  /** How many trace records, annotations, history entries and violations have already been sent to the front end. */
  sent: { records: number; notes: number; history: number; violations: number };
  /**
   * Orders branches by their last access: a higher number means more recently used. To save memory, the least recently
   * used branches have their `timeline` discarded first.
   */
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
 * Returns how many trace records, annotations and history entries of a newly created branch the front end already has.
 * The new branch's run starts the same way as the run of the branch that was edited, so that common part need not be
 * sent again. Violations are always sent again, because a run has few of them.
 *
 * The first argument is the branch that was edited, and the second is the new branch's timeline.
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

/** Returns the settings that a change overrides. */
export function settingsOf(change: Change): RunInfo["set"] {
  if (change.do === "variant") return change.set;
  return change.do === "set" ? [[change.path, change.value]] : [];
}

/** Returns the overrides in `set`, followed by those of `change`, which replace earlier ones of the same setting. */
export function withSettings(set: RunInfo["set"], change: Change): RunInfo["set"] {
  const added = settingsOf(change);
  return [...set.filter(([name]) => added.every(([path]) => path !== name)), ...added];
}

/** Returns whether a change goes beyond what `--set` and `--seed` can reproduce. */
export function editsText(change: Change): boolean {
  return change.do !== "set" && change.do !== "variant" && change.do !== "seed";
}

function kindOf(change: Change): BranchInfo["edits"][number] {
  if (change.do === "set") return change.path === "predict" ? "question" : "setting";
  return change.do === "text" || change.do === "seed" || change.do === "variant" ? change.do : "fault";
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
    edits: branch.changes.map(kindOf),
    computedUs: done ? branch.scenario.untilUs : (timeline?.frontier.nowUs ?? 0),
    done,
    ...(fingerprint === undefined ? {} : { fingerprint }),
  };
}

/**
 * Returns whether `after` is a different scenario rather than an edit of `before`. It counts as an edit if the two have
 * any of these in common:
 *
 * - the title
 * - the simulated systems
 * - the tutorial file that their `lesson` key links to
 */
export function isReplacement(before: Scenario, after: Scenario): boolean {
  const systems = ({ document }: Scenario): string => JSON.stringify([document.cluster, document.services]);
  return before.title !== after.title && !sharesLesson(before, after) && systems(before) !== systems(after);
}

/** Returns whether the lesson for `before` no longer applies to `after`. */
export function isLessonDetached(before: Scenario, after: Scenario): boolean {
  return before.document.lesson === undefined ? isReplacement(before, after) : !sharesLesson(before, after);
}

/**
 * Returns whether an edited scenario (`after`) has a quiz question (`predict`) of its own, as opposed to none or the
 * one inherited from the scenario before the edit (`before`).
 */
export function hasOwnQuestion(before: Scenario, after: Scenario): boolean {
  const { predict } = after.document;
  if (predict === undefined) return false;
  return (
    isLessonDetached(before, after) || JSON.stringify(predict) !== JSON.stringify(before.document.predict)
  );
}

/**
 * Returns whether an edit gives the lesson a new run, by replacing the scenario or by changing the question, its
 * choices or its answer. The explanation and the times do not count, because they leave the answer key as it was.
 */
export function redefinesLesson(before: Scenario, after: Scenario): boolean {
  const keyOf = ({ document: { predict } }: Scenario): string =>
    JSON.stringify([predict?.question, predict?.choices, predict?.answer]);
  return isLessonDetached(before, after) || (hasOwnQuestion(before, after) && keyOf(before) !== keyOf(after));
}

/**
 * Returns the run that a branch's lesson and question were written for, or undefined if the branch has that run's
 * settings and seed. The result is the nearest ancestor that has them, so that it includes later edits of the wording.
 * If there is none, it is the main branch, whose overrides must then be removed.
 */
export function questionWrittenFor(
  branch: Branch,
  all: ReadonlyMap<number, Branch>,
): RunInfo["questionWrittenFor"] {
  const path = [branch];
  let first = branch;
  while (first.parent !== undefined && !redefinesLesson(all.get(first.parent)!.scenario, first.scenario)) {
    first = all.get(first.parent)!;
    path.push(first);
  }
  const settings = first.parent === undefined ? first.scenario.original : first.scenario.written;
  const nearest = path.find(
    ({ seed, scenario }) => seed === first.seed && !hasOtherSettings(scenario.written, settings),
  );
  const { id, scenario, seed } = nearest ?? first;
  return nearest === branch ? undefined : { branch: id, text: scenario.text, seed };
}

function sharesLesson({ document: { lesson } }: Scenario, after: Scenario): boolean {
  return lesson !== undefined && lesson === after.document.lesson;
}
