import type { ReactNode } from "react";
import type { BranchInfo } from "../../../session/index.ts";
import { runOf } from "../../run/engine/branch-runs.ts";
import { usePlayhead } from "../../run/state/playhead-store.ts";
import { useCompared } from "../../run/state/run-store.ts";
import { groupKeyEvents } from "../common/key-event-groups.ts";
import type { TimelineRows, TimeScale } from "../common/timeline-scale.ts";
import type { BranchRow } from "./branch-tree.ts";
import "./branches.css";

interface Props {
  readonly rows: readonly BranchRow<BranchInfo>[];
  readonly x: TimeScale;
  readonly heights: TimelineRows;
}

/**
 * Draws each branch other than the displayed one as a timeline row that forks off at the time of divergence. The line
 * is solid as far as the branch has been simulated.
 */
export function BranchLines({ rows, x, heights }: Props): ReactNode {
  const compared = useCompared((state) => state.info?.branch);
  const { line, branches, pitch } = heights;
  const yOf = (row: number): number => (row < 0 ? line : branches + row * pitch);
  return rows.map(({ branch, startUs, fromRow }, index) => {
    const from = x(startUs);
    const y = yOf(index);
    const bend = Math.min(6, pitch / 3);
    const until = x.range()[1]!;
    const computed = Math.max(from + bend + 2, x(branch.computedUs));
    const start = `M${from} ${yOf(fromRow)}V${y - bend}q0 ${bend} ${bend} ${bend}`;
    return (
      <g key={branch.id} className={branch.id === compared ? "branch-line compared" : "branch-line"}>
        {!branch.done && <path className="to-compute" d={`M${computed} ${y}H${until}`} />}
        <path className="branch-path" d={`${start}H${computed}`} />
        {branch.id === compared && <path className="branch-core" d={`${start}H${computed}`} />}
        <Leaders branch={branch.id} fromUs={startUs} x={x} y={y} />
      </g>
    );
  });
}

interface LeadersProps {
  readonly branch: number;
  readonly fromUs: number;
  readonly x: TimeScale;
  readonly y: number;
}

/** Marks a branch's leader changes up to the furthest time played, so that no branch reveals future events. */
function Leaders({ branch, fromUs, x, y }: LeadersProps): ReactNode {
  const data = runOf(branch)?.data;
  const count = usePlayhead(({ seenUs }) =>
    data === undefined ? 0 : data.keyEvents.rankFrom("leader", data.columns.lastAt(seenUs) + 1),
  );
  if (data === undefined) return null;
  const firstRank = data.keyEvents.rankFrom("leader", data.columns.lastAt(fromUs) + 1);
  return groupKeyEvents(data.keyEvents, "leader", count, x, firstRank).map(({ first }) => (
    <circle key={first.event} className="leader-mark" cx={x(first.timeUs)} cy={y} r="3" />
  ));
}
