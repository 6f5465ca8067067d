import {
  err,
  formatFaultLabel,
  ok,
  formatSettingLabel,
  type InputError,
  type Result,
} from "../../base/index.ts";
import {
  appendFault,
  moveFault,
  setFaultDisabled,
  parseScenario,
  plannedFaults,
  removeFault,
  replaceFault,
  type Scenario,
} from "../../scenario/index.ts";
import { differencesAt } from "../analysis/compare/differing-settings.ts";
import type { Change } from "../api.ts";
import { hasOwnQuestion, isReplacement, redefinesLesson, settingsOf } from "./branch.ts";
import { seedError } from "./saved.ts";

/** The inputs that determine a run: a scenario and a seed. */
export interface Recipe {
  readonly scenario: Scenario;
  readonly seed: string;
}

/**
 * Applies an edit to a scenario and seed, and returns the new pair. The edit is validated by parsing the resulting
 * scenario.
 */
export function applyChange(
  { scenario, seed }: Recipe,
  change: Change,
): Result<Recipe, readonly InputError[]> {
  if (change.do === "seed") return withSeed(scenario, change.seed);
  const { file, original } = scenario;
  if (change.do === "set" || change.do === "variant") {
    const parsed = parseScenario(scenario.text, file, { set: settingsOf(change), original });
    return parsed.ok ? ok({ scenario: parsed.value, seed }) : parsed;
  }
  const text = changedText(scenario, change);
  if (!text.ok) return text;
  const parsed = parseScenario(text.value, file, { original });
  if (!parsed.ok) return parsed;
  const next = parsed.value;
  const takesSeed =
    change.do === "text" &&
    change.usesFileSeed === true &&
    (next.seed !== scenario.seed || isReplacement(scenario, next));
  return ok({ scenario: next, seed: takesSeed ? next.seed : seed });
}

function withSeed(scenario: Scenario, seed: string): Result<Recipe, readonly InputError[]> {
  const seedFailure = seedError(seed);
  return seedFailure === undefined ? ok({ scenario, seed }) : err([seedFailure]);
}

type TextChange = Exclude<Change, { do: "set" | "variant" | "seed" }>;

function changedText({ text, file }: Scenario, change: TextChange): Result<string, readonly InputError[]> {
  switch (change.do) {
    case "inject":
      return appendFault(text, file, change.atUs, change.yaml);
    case "fault-text":
      return replaceFault(text, file, change.fault, change.yaml);
    case "fault-time":
      return moveFault(text, file, change.fault, change.atUs);
    case "fault-mute":
      return setFaultDisabled(text, file, change.fault, change.muted);
    case "fault-delete":
      return removeFault(text, file, change.fault);
    case "text":
      return ok(change.text);
  }
}

/**
 * Returns a key that identifies the setting or fault that a change affects, such as `fault 2`. Consecutive edits with
 * the same key, such as the steps of dragging a slider, produce one variant of the run (a branch) instead of one each.
 *
 * Deleting a fault returns undefined, because afterward the same fault number refers to a different fault.
 */
export function subjectOf(change: Change, before: Scenario): string | undefined {
  switch (change.do) {
    case "inject":
      return `fault ${before.document.faults.length}`;
    case "set":
      return `value ${change.path}`;
    case "seed":
    case "text":
      return change.do;
    case "fault-delete":
    case "variant":
      return undefined;
    default:
      return `fault ${change.fault}`;
  }
}

/**
 * Returns whether both of these hold:
 *
 * - The user added or changed the quiz question (`predict`) in the current branch.
 * - `change` edits the scenario text and leaves that question as it is.
 *
 * Two text edits in a row are normally merged into one branch. If this function returns true, they stay separate, so
 * that the current branch preserves the settings for which the question's answer is correct.
 *
 * @param recipe - The scenario and seed of the current branch.
 * @param parent - The scenario and seed of its parent.
 */
export function keepsOwnQuestion(change: Change, recipe: Recipe, parent: Recipe): boolean {
  if (change.do !== "text" || !hasOwnQuestion(parent.scenario, recipe.scenario)) return false;
  if (!redefinesLesson(parent.scenario, recipe.scenario)) return false;
  const changed = applyChange(recipe, change);
  return changed.ok && !redefinesLesson(recipe.scenario, changed.value.scenario);
}

/**
 * Appends `change` to `changes`, dropping the changes that it supersedes. For example, dragging a slider leaves only
 * the last value.
 */
export function composeChanges(changes: readonly Change[], change: Change): readonly Change[] {
  if (change.do === "text") return [change];
  const last = changes.at(-1);
  const isReplaced = last?.do === change.do && change.do !== "inject";
  return [...(isReplaced ? changes.slice(0, -1) : changes), change];
}

/** Describes a change briefly, such as `crash n3 at 2.1 s` or `loss: 0.1`, given the recipes before and after it. */
export function formatChangeLabel(change: Change, before: Recipe, after: Recipe): string {
  switch (change.do) {
    case "inject":
      return formatFaultEntry(after, before.scenario.document.faults.length);
    case "fault-text":
    case "fault-time":
      return formatFaultEntry(after, change.fault);
    case "fault-mute":
      return `${change.muted ? "without" : "with"} ${formatFaultEntry(before, change.fault)}`;
    case "fault-delete":
      return `without ${formatFaultEntry(before, change.fault)}`;
    case "set":
      // The value of `predict` is a whole quiz question, which is too long for a branch name.
      return change.path === "predict" ? "edited question" : formatSettingLabel(change.path, change.value);
    case "variant":
      return change.name;
    case "seed":
      return `seed ${change.seed}`;
    case "text":
      return formatTextEdit(before.scenario, after.scenario);
  }
}

const MAX_NAMED_PARTS = 2;

/** Names the most significant part of a text edit: `added cache`, `db.concurrency: 8` or `edited db, faults`. */
function formatTextEdit(before: Scenario, after: Scenario): string {
  if (isReplacement(before, after)) return "replaced scenario";
  const all = differencesAt([], before.written, after.written);
  const [first] = all;
  if (first === undefined) return "edited comments or formatting";
  const list = (verb: string, differences: typeof all): string[] => {
    const names = [...new Set(differences.map(({ path }) => (path[0] === "predict" ? "question" : path[0])))];
    const rest = names.length > MAX_NAMED_PARTS ? ` and ${names.length - MAX_NAMED_PARTS} more` : "";
    return names.length === 0 ? [] : [`${verb} ${names.slice(0, MAX_NAMED_PARTS).join(", ")}${rest}`];
  };
  const whole = all.filter(({ path }) => path.length === 1);
  const structural = [
    ...list(
      "added",
      whole.filter(({ a }) => a === undefined),
    ),
    ...list(
      "removed",
      whole.filter(({ b }) => b === undefined),
    ),
  ];
  if (structural.length > 0) return structural.join("; ");
  // Students can see a branch's name, so it must not contain a question's answer.
  const isSetting = all.length === 1 && first.path.length > 1 && first.path[0] !== "predict";
  return isSetting && ["string", "number", "boolean"].includes(typeof first.b)
    ? formatSettingLabel(first.path.join("."), String(first.b))
    : list("edited", all)[0]!;
}

function formatFaultEntry({ scenario, seed }: Recipe, entry: number): string {
  const fault = plannedFaults(scenario, seed).find((planned) => planned.entry === entry);
  return fault === undefined
    ? `fault ${entry + 1}`
    : `${formatFaultLabel(fault.text)} at ${fault.atUs / 1e6} s`;
}
