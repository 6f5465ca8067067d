import { useMemo } from "react";
import type { BranchInfo } from "../../../session/index.ts";
import { useIsTall } from "../../shared/browser/use-media.ts";
import { useCompared, useRun } from "../../run/state/run-store.ts";
import { branchRows, visibleBranches, type BranchRow } from "./branch-tree.ts";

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
  return useMemo(() => {
    const others = branches.length - 1;
    const availableRows = others > maxRows ? maxRows - 1 : maxRows;
    const visible = visibleBranches(branches, shown, availableRows, compared);
    const rows = branchRows(visible, shown, untilUs);
    const hidden = Math.max(0, branches.length - visible.length);
    return { rows, hidden, count: rows.length + (hidden > 0 ? 1 : 0) };
  }, [branches, shown, untilUs, maxRows, compared]);
}
