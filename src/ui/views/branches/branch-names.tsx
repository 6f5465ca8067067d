import { ChevronDownIcon } from "lucide-react";
import { useRef, type ReactNode } from "react";
import { formatSeconds } from "../../shared/format/time.ts";
import { useRun } from "../../run/state/run-store.ts";
import { useIsHidden } from "../../run/state/view-store.ts";
import type { TimelineRows } from "../common/timeline-scale.ts";
import { setBranchList, switchBranch, useBranchList } from "./branch-list-store.ts";
import type { BranchRows } from "./branch-tree.ts";
import { onDemand } from "../../shared/components/on-demand.tsx";
import { ToolButton } from "../../shared/components/controls.tsx";
import "./branches.css";

const BranchList = onDemand(async () => (await import("./branch-list.tsx")).BranchList);

/**
 * Labels the timeline rows with their branch names. Clicking the displayed branch's label opens the list of all
 * branches. Clicking any other label switches to that branch.
 */
export function BranchNames({
  rows,
  hidden,
  heights,
}: BranchRows & { readonly heights: TimelineRows }): ReactNode {
  const { line, branches, pitch } = heights;
  return (
    <div className="branch-names">
      <BranchesButton top={line - 12} />
      {rows.map(({ branch: { id, name, description }, startUs }, index) => (
        <ToolButton
          key={id}
          className="branch-name"
          style={{ top: branches + index * pitch - 12 }}
          title={name === description || description === "" ? name : `${name}: ${description}`}
          aria-label={`Show branch ${name}, another run from ${formatSeconds(startUs)} seconds on`}
          onClick={() => switchBranch(id, name)}
        >
          <span className="truncate">{name}</span>
        </ToolButton>
      ))}
      {hidden > 0 && (
        <ToolButton
          className="branch-name"
          style={{ top: branches + rows.length * pitch - 12 }}
          onClick={() => setBranchList(true)}
        >
          {hidden} more
        </ToolButton>
      )}
    </div>
  );
}

/** Shows the displayed branch's name as a button that opens the branch list. The list loads on first use. */
export function BranchesButton({ top }: { readonly top?: number }): ReactNode {
  const name = useRun((state) => state.info?.branches.find(({ id }) => id === state.info?.branch)?.name);
  const count = useRun((state) => state.info?.branches.length ?? 1);
  const isOpen = useBranchList((state) => state.isOpen);
  const isHidden = useIsHidden("branches");
  const button = useRef<HTMLButtonElement>(null);
  if (name === undefined || isHidden) return null;
  return (
    <>
      <ToolButton
        ref={button}
        className="branch-name shown"
        style={{ top }}
        title={name}
        aria-haspopup="dialog"
        aria-expanded={isOpen}
        aria-label={`Branch ${name}, ${count} in all: list of branches`}
        onClick={() => setBranchList(!isOpen)}
      >
        <span className="truncate">{name}</span>
        <ChevronDownIcon />
      </ToolButton>
      {isOpen && <BranchList button={button} />}
    </>
  );
}
