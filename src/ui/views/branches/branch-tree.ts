import { useMemo } from "react";
import type { BranchInfo } from "../../../session/index.ts";
import { useIsTall } from "../../shared/browser/use-media.ts";
import { useCompared, useRun } from "../../run/state/run-store.ts";
import { useIsHidden } from "../../run/state/view-store.ts";

/** The branch fields needed to lay out the tree. */
export interface TreeBranch {
  readonly id: number;
  readonly parent?: number;
  /** Time until which the branch is identical to its parent. */
  readonly divergeUs: number;
}

/** One timeline row for a branch. Rows are numbered from 0, below the displayed branch, which is row −1. */
export interface BranchRow<T extends TreeBranch> {
  readonly branch: T;
  /** Time at which this branch diverges from the branch that is drawn in timeline row `fromRow`. */
  readonly startUs: number;
  readonly fromRow: number;
}

/**
 * Lays out the timeline's branch tree: the displayed branch is on top, and every other branch gets a row below it.
 *
 * - A row starts at the simulated time at which its run begins to differ from the displayed run. This need not be the
 *   time at which the user created the branch.
 * - Rows that fork from the same row are ordered by start time, latest on top, so that no lines cross.
 */
export function branchRows<T extends TreeBranch>(
  branches: readonly T[],
  shown: number,
  untilUs: number,
): BranchRow<T>[] {
  const lines = linesOf(branches, shown, untilUs);
  const rows: BranchRow<T>[] = [];
  const add = (line: Line<T>, row: number): void => {
    const forks = lines.filter((other) => other.forksFrom === line);
    forks.sort((a, b) => b.startUs - a.startUs || a.branch.id - b.branch.id);
    for (const other of forks) {
      rows.push({ branch: other.branch, startUs: other.startUs, fromRow: row });
      add(other, rows.length - 1);
    }
  };
  const root = lines[0];
  if (root !== undefined) add(root, -1);
  return rows;
}

interface Line<T> {
  readonly branch: T;
  readonly startUs: number;
  readonly forksFrom: Line<T> | undefined;
}

/**
 * Returns a horizontal line for each branch in the timeline, with its start time and the line that it forks from. The
 * displayed branch's line starts at time 0.
 *
 * A line normally forks from the line of its parent or child branch. If that line has not started yet, the fork moves
 * up to the nearest line that has. For example:
 *
 * - C is displayed, and B diverges from C at 5 s. B's line starts at 5 s.
 * - A diverges from B at 2 s. B has no line at 2 s because it is still identical to C, so A's line forks from C's.
 */
function linesOf<T extends TreeBranch>(
  branches: readonly T[],
  shown: number,
  untilUs: number,
): readonly Line<T>[] {
  const links = linksOf(branches);
  const root = branches.find(({ id }) => id === shown);
  if (root === undefined) return [];
  const lines: Line<T>[] = [{ branch: root, startUs: 0, forksFrom: undefined }];
  const visited = new Set([shown]);
  for (const near of lines) {
    for (const { branch, divergeUs } of links.get(near.branch.id) ?? []) {
      if (visited.has(branch.id)) continue;
      visited.add(branch.id);
      const startUs = Math.min(divergeUs, untilUs);
      let forksFrom: Line<T> = near;
      while (forksFrom.startUs > startUs && forksFrom.forksFrom !== undefined)
        forksFrom = forksFrom.forksFrom;
      lines.push({ branch, startUs, forksFrom });
    }
  }
  return lines;
}

interface Link<T> {
  readonly branch: T;
  readonly divergeUs: number;
}

/**
 * Builds an undirected adjacency list of the tree. A branch whose parent is missing is attached to the first branch.
 */
function linksOf<T extends TreeBranch>(branches: readonly T[]): Map<number, Link<T>[]> {
  const byId = new Map(branches.map((branch) => [branch.id, branch]));
  const links = new Map<number, Link<T>[]>(branches.map(({ id }) => [id, []]));
  for (const branch of branches) {
    const parent = branch === branches[0] ? undefined : (byId.get(branch.parent ?? -1) ?? branches[0]);
    if (parent === undefined) continue;
    links.get(branch.id)!.push({ branch: parent, divergeUs: branch.divergeUs });
    links.get(parent.id)!.push({ branch, divergeUs: branch.divergeUs });
  }
  return links;
}

/**
 * Returns the branches that fit in `maxRows`, in their original order. The displayed branch, the main branch, and the
 * branch `pinnedId` are always included. The newest of the others fill the remaining rows.
 *
 * Children of a hidden branch are reattached to their nearest visible ancestor.
 */
export function visibleBranches<T extends TreeBranch>(
  branches: readonly T[],
  shown: number,
  maxRows: number,
  pinnedId = -1,
): T[] {
  const first = branches[0];
  const isRequired = (branch: T): boolean =>
    branch === first || branch.id === shown || branch.id === pinnedId;
  const others = branches.filter((branch) => !isRequired(branch));
  const usedRows = branches.filter((branch) => isRequired(branch) && branch.id !== shown).length;
  const newest = new Set(others.slice(Math.max(0, others.length - Math.max(0, maxRows - usedRows))));
  const isVisible = (branch: T): boolean => isRequired(branch) || newest.has(branch);
  const byId = new Map(branches.map((branch) => [branch.id, branch]));
  return branches.filter(isVisible).map((branch) => reattachToVisibleAncestor(branch, byId, isVisible));
}

function reattachToVisibleAncestor<T extends TreeBranch>(
  branch: T,
  byId: ReadonlyMap<number, T>,
  isVisible: (branch: T) => boolean,
): T {
  let { divergeUs } = branch;
  let parent = byId.get(branch.parent ?? -1);
  while (parent !== undefined && !isVisible(parent)) {
    divergeUs = Math.min(divergeUs, parent.divergeUs);
    parent = byId.get(parent.parent ?? -1);
  }
  return parent === undefined ? branch : { ...branch, parent: parent.id, divergeUs };
}

/** The branches that the timeline shows below the displayed run. */
export interface BranchRows {
  readonly rows: readonly BranchRow<BranchInfo>[];
  readonly hidden: number;
  /** Number of rows, including one for the count of hidden branches. */
  readonly count: number;
}

const NONE: readonly BranchInfo[] = [];
const MAX_ROWS = 3;
const MAX_ROWS_SHORT_WINDOW = 2;

/**
 * Returns rows for only the newest branches, so that a large tree does not displace the topology view. The branch list
 * shows all of them.
 */
export function useBranchRows(): BranchRows {
  const branches = useRun((state) => state.info?.branches ?? NONE);
  const shown = useRun((state) => state.info?.branch ?? 0);
  const untilUs = useRun((state) => state.info?.untilUs ?? 0);
  const compared = useCompared((state) => state.info?.branch);
  const maxRows = useIsTall() ? MAX_ROWS : MAX_ROWS_SHORT_WINDOW;
  const isHidden = useIsHidden("branches");
  return useMemo(() => {
    if (isHidden) return { rows: [], hidden: 0, count: 0 };
    const others = branches.length - 1;
    const availableRows = others > maxRows ? maxRows - 1 : maxRows;
    const visible = visibleBranches(branches, shown, availableRows, compared);
    const rows = branchRows(visible, shown, untilUs);
    const hidden = Math.max(0, branches.length - visible.length);
    return { rows, hidden, count: rows.length + (hidden > 0 ? 1 : 0) };
  }, [branches, shown, untilUs, maxRows, compared, isHidden]);
}
