import { err, ok, reachable, type InputError, type Result } from "../../base/index.ts";
import type { ClusterSpec } from "../../runtime/index.ts";
import { compile, countingOnly, divergeUs, type Scenario } from "../../scenario/index.ts";
import type { BranchInfo, Change, RunInfo, SavedBranch } from "../api.ts";
import type * as changes from "./change.ts";
import type { Recipe } from "./change.ts";
import {
  toBranchInfo,
  isSameRecipe,
  newBranch,
  sharedWith,
  editsText,
  withSettings,
  type Branch,
} from "./branch.ts";
import { Timeline, type TimelineOptions } from "../timeline.ts";

/** Maximum total number of cached events for inactive branches (about 250 MB). */
const MAX_CACHED_EVENTS = 2_000_000;
/**
 * The maximum number of branches. It keeps the tree readable. It also keeps shared URLs quick to open, because a URL
 * encodes every branch.
 */
const MAX_BRANCHES = 100;
/**
 * Maximum cost of restoring a saved tree, in the units of `changeCost`. Restoring reapplies every change, and a link of
 * a few kB can contain thousands of changes. One change to a short scenario costs 30 units and takes 1 to 3 ms.
 */
const MAX_RESTORE_COST = 30_000;
/** Maximum number of replaced branches, which are reachable only through undo. */
const MAX_REPLACED = 300;

/** The functions that apply and describe changes. They are loaded lazily on the first change and passed in. */
export type ChangeFunctions = typeof changes;

/** Limits on how much simulation output a session keeps in memory. Tests use lower limits than the defaults. */
export interface RetentionLimits {
  /** The number of events above which a run is stored packed. */
  readonly largeRunEvents?: number;
  /** Initial number of events between checkpoints. */
  readonly interval?: number;
  readonly maxRetainedEvents?: number;
}

/**
 * The tree of branches. An edit never modifies a branch and always adds a new one. Computed runs are cached up to a
 * limit and recomputed on demand after eviction.
 *
 * Editing the same setting or fault again is called amending a branch. For example, moving `crash n3 at 2.1s` to 2.4s
 * adds a sibling branch that replaces the first, which is then reachable only through undo.
 */
export class Branches {
  readonly all = new Map<number, Branch>();
  active: Branch;
  #next = 1;
  #useCounter = 0;

  readonly #retention: RetentionLimits;

  constructor(recipe: Recipe, set: RunInfo["set"], retention: RetentionLimits) {
    this.#retention = retention;
    this.active = {
      ...newBranch(recipe),
      id: 0,
      name: "main",
      parent: undefined,
      changes: [],
      written: recipe,
      description: "",
      editKey: undefined,
      divergeUs: 0,
      before: undefined,
      set,
      isEdited: false,
    };
    this.all.set(0, this.active);
  }

  get main(): Branch {
    return this.all.get(0)!;
  }

  get(id: number): Branch | undefined {
    return this.all.get(id);
  }

  /**
   * Applies `change` to the active branch and activates the result, which is normally a new branch. There are two
   * exceptions:
   *
   * - If the change has no effect, the active branch stays active.
   * - If the change restores the parent's scenario and seed, the parent is activated.
   *
   * @returns The activated branch, and in `keepFrom` the ID of a branch whose run starts identically. The front end can
   *   reuse the trace data that it has for that common part.
   */
  edit(
    change: Change,
    { applyChange, formatChangeLabel, composeChanges, keepsOwnQuestion, subjectOf }: ChangeFunctions,
  ): Result<{ readonly branch: Branch; readonly keepFrom: number }, readonly InputError[]> {
    const from = this.active;
    const editKey = subjectOf(change, from.scenario);
    const isSameSubject = editKey !== undefined && from.editKey === editKey;
    const amends =
      isSameSubject &&
      from.parent !== undefined &&
      !this.#hasChildren(from.id) &&
      !keepsOwnQuestion(change, from, this.get(from.parent)!);
    const parent = amends ? this.get(from.parent)! : from;
    // Most changes apply to the active branch (`from`). A `text` change replaces the whole scenario, so the new branch
    // is saved as just `parent` plus this one change. Apply it to `parent` here too, so that restoring the saved run
    // gives the same result.
    const base = change.do === "text" ? parent : from;
    const changed = applyChange(base, change);
    if (!changed.ok) return changed;
    if (!amends && this.listed(this.active).length >= MAX_BRANCHES) return err([tooManyBranches]);
    if (isSameRecipe(changed.value, from)) return ok({ branch: from, keepFrom: from.id });
    if (isSameRecipe(changed.value, parent)) {
      this.#revertToParent(from, parent);
      return ok({ branch: parent, keepFrom: parent.id });
    }
    const branch = this.#add(changed.value, {
      parent,
      changes: amends ? composeChanges(from.changes, change) : [change],
      description: formatChangeLabel(change, base, changed.value),
      editKey,
      before: from.id,
      set: withSettings(from.set, change),
      isEdited: from.isEdited || editsText(change),
    });
    if (this.#restoreCost(this.listed(branch), amends ? from : undefined) > MAX_RESTORE_COST) {
      this.all.delete(branch.id);
      return err([tooManyChanges]);
    }
    if (amends) this.#replace(from, branch);
    parent.isReplaced = false;
    from.after = branch.id;
    branch.timeline = this.timelineOf(from).branch(
      specOf(branch),
      branch.seed,
      divergeUs(from, branch),
      countingFor(branch.scenario),
    );
    branch.sent = sharedWith(from, branch.timeline);
    this.show(branch);
    return ok({ branch, keepFrom: from.id });
  }

  /** Adds a saved branch. Its run is computed when it is activated. */
  addSaved(
    parent: Branch,
    { name, changes }: Pick<SavedBranch, "name" | "changes">,
    { applyChange, formatChangeLabel, subjectOf }: ChangeFunctions,
  ): Result<Branch, readonly InputError[]> {
    if (this.listed(this.active).length >= MAX_BRANCHES) return err([tooManyBranches]);
    let recipe: Recipe = parent;
    let description = "";
    let editKey: string | undefined;
    let { set, isEdited } = parent;
    let cost = this.#restoreCost(this.listed(this.active));
    for (const [index, change] of changes.entries()) {
      const remainingCost = (changes.length - index) * changeCost(recipe);
      if (cost + remainingCost > MAX_RESTORE_COST) return err([tooManyChanges]);
      cost += changeCost(recipe);
      const changed = applyChange(recipe, change);
      if (!changed.ok) return changed;
      editKey = subjectOf(change, recipe.scenario);
      description = formatChangeLabel(change, recipe, changed.value);
      set = withSettings(set, change);
      isEdited ||= editsText(change);
      recipe = changed.value;
    }
    const branch = this.#add(recipe, {
      parent,
      changes,
      description,
      editKey,
      before: parent.id,
      set,
      isEdited,
    });
    branch.isNamed = name !== branch.name;
    branch.name = name;
    return ok(branch);
  }

  show(branch: Branch): void {
    this.active = branch;
    this.#touch(branch);
  }

  rename(branch: Branch, name: string): void {
    branch.name = name;
    branch.isNamed = true;
  }

  /** Returns a branch's timeline. An evicted timeline is recomputed up to the point that it had reached. */
  timelineOf(branch: Branch): Timeline {
    this.#touch(branch);
    if (branch.timeline !== undefined) return branch.timeline;
    const spec = specOf(branch);
    const timeline = Timeline.start(spec, branch.seed, {
      interval: this.#retention.interval,
      largeRunEvents: this.#retention.largeRunEvents,
      counting: countingFor(branch.scenario),
    });
    branch.timeline = timeline;
    if (branch.done) while (!timeline.advance(RECOMPUTE_BATCH));
    else timeline.advance(branch.eventsAtEviction);
    return timeline;
  }

  /**
   * Deletes a branch and its descendants. Also deletes the hidden branches that it replaced, which come from earlier
   * edits of the same setting or fault. If the active branch is deleted, activates the parent of `branch`.
   */
  remove(branch: Branch): void {
    if (branch.parent === undefined) return;
    const all = Array.from(this.all.values());
    const removed = reachable([branch.id], (one) =>
      all.filter(({ parent }) => parent === one).map(({ id }) => id),
    );
    for (const version of this.#versionsBefore(branch)) {
      if (version !== this.active) removed.add(version.id);
      else version.isReplaced = false;
    }
    if (removed.has(this.active.id)) this.show(this.get(branch.parent)!);
    for (const id of removed) this.all.delete(id);
  }

  infos(): BranchInfo[] {
    return this.listed(this.active).map((branch) => toBranchInfo(branch));
  }

  /** Returns the branches that are visible to the user, always including the active branch and `also`. */
  listed(also: Branch): Branch[] {
    return Array.from(this.all.values()).filter(
      (branch) => !branch.isReplaced || branch === this.active || branch === also,
    );
  }

  /**
   * Returns the branch that undo switches to, which is the one that was active when `branch` was created. If that
   * branch has been deleted, returns the parent of `branch`.
   *
   * The result can differ from the parent. For example, if the user adds a crash at 2.1s and then moves it to 2.4s, the
   * two branches are siblings, and undo goes back to the one with 2.1s.
   */
  before(branch: Branch): Branch | undefined {
    const before = branch.before === undefined ? undefined : this.get(branch.before);
    return before ?? (branch.parent === undefined ? undefined : this.get(branch.parent));
  }

  /** Returns the latest branch in the undo history of `branch` that added, removed or renamed a component. */
  lastRestructured(branch: Branch): Branch | undefined {
    const before = this.before(branch);
    if (before === undefined) return undefined;
    return componentNames(before) === componentNames(branch) ? this.lastRestructured(before) : branch;
  }

  after(branch: Branch): Branch | undefined {
    return branch.after === undefined ? undefined : this.get(branch.after);
  }

  /**
   * Handles an edit that makes the branch `from` identical to its parent, for example by restoring a setting's old
   * value. Activates the parent and hides `from`, which redo can still bring back.
   */
  #revertToParent(from: Branch, parent: Branch): void {
    from.isReplaced = true;
    parent.isReplaced = false;
    parent.after = from.id;
    this.show(parent);
  }

  /**
   * Puts `branch` in the place of `from`, which is hidden but kept for undo. If more than `MAX_REPLACED` branches are
   * hidden, deletes the oldest.
   */
  #replace(from: Branch, branch: Branch): void {
    from.isReplaced = true;
    if (from.isNamed) this.rename(branch, from.name);
    else branch.name = this.#uniqueName(branch.description, [from.id, branch.id]);
    const replaced = Array.from(this.all.values()).filter((other) => other.isReplaced);
    for (const old of replaced.slice(0, Math.max(0, replaced.length - MAX_REPLACED))) this.all.delete(old.id);
  }

  /**
   * Returns the earlier versions of `branch`, newest first. When the user edits one setting or fault several times in a
   * row, each edit creates a new version. Only the latest is shown in the tree, and the others are kept for undo.
   */
  #versionsBefore(branch: Branch): Branch[] {
    const versions: Branch[] = [];
    let at = branch.before === undefined ? undefined : this.get(branch.before);
    while (at !== undefined && at.isReplaced && at.parent === branch.parent) {
      versions.push(at);
      at = at.before === undefined ? undefined : this.get(at.before);
    }
    return versions;
  }

  #hasChildren(id: number): boolean {
    return Array.from(this.all.values()).some((branch) => branch.parent === id);
  }

  #add(
    recipe: Recipe,
    fields: Pick<Branch, "changes" | "description" | "editKey" | "before" | "set" | "isEdited"> & {
      readonly parent: Branch;
    },
  ): Branch {
    const { parent, ...rest } = fields;
    const isTyped = fields.changes.some((change) => change.do === "text");
    const branch: Branch = {
      ...newBranch(recipe),
      ...rest,
      id: this.#next++,
      written: isTyped ? recipe : parent.written,
      parent: parent.id,
      name: this.#uniqueName(fields.description),
      divergeUs: divergeUs(parent, recipe),
    };
    this.all.set(branch.id, branch);
    return branch;
  }

  /**
   * Estimates the work of reopening a saved run with these branches, which requires reapplying all of their edits. The
   * result is in the arbitrary units of `changeCost`, where 30 units take 1 to 3 ms.
   *
   * @param replaced - A branch to leave out, because the current edit supersedes it and it will not be saved.
   */
  #restoreCost(branches: readonly Branch[], replaced?: Branch): number {
    return branches
      .filter((branch) => branch !== replaced)
      .reduce((sum, branch) => sum + branch.changes.length * changeCost(branch), 0);
  }

  #uniqueName(wanted: string, ignored: readonly number[] = []): string {
    const names = new Set(this.infos().flatMap(({ id, name }) => (ignored.includes(id) ? [] : name)));
    let name = wanted;
    for (let count = 2; names.has(name); count++) name = `${wanted} (${count})`;
    return name;
  }

  /**
   * Records an access to a branch, and evicts the least recently used simulation results (`timeline`) if the inactive
   * branches hold too many events. The default limit is `MAX_CACHED_EVENTS`. An evicted branch stays in the tree.
   *
   * The most recently used inactive branch is never evicted, because the user may be comparing it with the active one.
   */
  #touch(branch: Branch): void {
    branch.usedAt = ++this.#useCounter;
    const others = Array.from(this.all.values())
      .filter((other) => other !== this.active && other.timeline !== undefined)
      .sort((a, b) => b.usedAt - a.usedAt)
      .slice(1);
    let cachedEvents = 0;
    for (const other of others) {
      cachedEvents += other.timeline!.events;
      if (cachedEvents <= (this.#retention.maxRetainedEvents ?? MAX_CACHED_EVENTS)) continue;
      other.eventsAtEviction = other.timeline!.events;
      other.timeline = undefined;
    }
  }
}

/**
 * For a scenario with `run.record: metrics`, returns the factory for a recorder that only counts events. Returns
 * undefined if every event is traced.
 */
function countingFor(scenario: Scenario): TimelineOptions["counting"] {
  return scenario.document.run.record === "metrics" ? (spec) => countingOnly(scenario, spec) : undefined;
}

function componentNames({ scenario: { document } }: Branch): string {
  return Object.keys({ ...document.services, ...document.clients }).join();
}

/** Number of events per step when recomputing an evicted run. */
const RECOMPUTE_BATCH = 100_000;

/**
 * Estimates the work of applying one edit to a scenario, which involves parsing the scenario again and comparing its
 * fault plan with the previous one. The unit is arbitrary: a short scenario costs about 30 units, or 1 to 3 ms.
 */
function changeCost({ scenario }: Recipe): number {
  return 30 + scenario.document.faults.length + scenario.text.length / 1_000;
}

const tooManyChanges: InputError = {
  file: "the branches",
  line: 0,
  column: 0,
  problem: `the branches have too many changes to restore (the limit is ${MAX_RESTORE_COST / 30} for a short scenario): delete a branch or reopen the scenario`,
};

const tooManyBranches: InputError = {
  file: "the branches",
  line: 0,
  column: 0,
  problem: `there are ${MAX_BRANCHES} branches already: delete a branch or reopen the scenario`,
};

/**
 * Compiles a branch with extra recording for the web app: the peaks of the charted gauges, and the totals of endpoints
 * and edges. The recording does not affect the run.
 */
function specOf({ scenario, seed }: Branch): ClusterSpec {
  const spec = compile(scenario, seed);
  const charted = ["queued", "consumer-lag", "age", "entries"].map((measure) => ({
    measure,
    isAge: measure === "age",
  }));
  return {
    ...spec,
    trackedGauges: [...spec.trackedGauges!, ...charted],
    callWindows: spec.callWindows ?? (scenario.document.services === undefined ? undefined : []),
  };
}
