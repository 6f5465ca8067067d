import { useState, type ReactNode, type RefObject } from "react";
import type { BranchInfo } from "../../../session/index.ts";
import { compareWith } from "../../run/engine/run-controller.ts";
import { removeBranch, renameBranch } from "../../run/engine/run-edits.ts";
import { formatSeconds } from "../../shared/format/time.ts";
import { announce } from "../../shared/components/announcer.tsx";
import { useCompared, useRun } from "../../run/state/run-store.ts";
import { setBranchList, switchBranch } from "./branch-list-store.ts";
import type { TreeBranch } from "./branch-tree.ts";
import { PopoverPanel } from "../../shared/components/popover-panel.tsx";
import { Button, ToolButton } from "../../shared/components/controls.tsx";
import { NameForm } from "../../shared/components/name-form.tsx";
import "./branches.css";

/** Lists all branches in a popover, with controls to show, compare, rename, and delete them. */
export function BranchList({ button }: { readonly button: RefObject<HTMLButtonElement | null> }): ReactNode {
  const info = useRun((state) => state.info);
  return (
    <PopoverPanel
      label="Branches of this run"
      className="branch-list"
      button={button}
      onClose={() => setBranchList(false)}
    >
      <h2>Branches</h2>
      <p className="quiet">Changing the past creates a branch. The original run stays here.</p>
      <ul>
        {inTreeOrder(info?.branches ?? []).map(({ branch, depth }) => (
          <Branch key={branch.id} branch={branch} depth={depth} isShown={branch.id === info?.branch} />
        ))}
      </ul>
    </PopoverPanel>
  );
}

/** Focuses the displayed branch after the popover has been positioned, which also scrolls it into view. */
function focusSoon(button: HTMLButtonElement | null): void {
  requestAnimationFrame(() => button?.focus());
}

interface BranchProps {
  readonly branch: BranchInfo;
  readonly depth: number;
  readonly isShown: boolean;
}

const MAX_INDENT_DEPTH = 6;

function Branch({ branch, depth, isShown }: BranchProps): ReactNode {
  const [isNaming, setNaming] = useState(false);
  const { id, name } = branch;
  const show = (): void => {
    setBranchList(false);
    switchBranch(id, name);
  };
  const rename = (next = name): void => {
    if (next !== name) void renameBranch(id, next);
    setNaming(false);
  };
  return (
    <li style={{ paddingLeft: Math.min(depth, MAX_INDENT_DEPTH) * 16 }} className={isShown ? "shown" : ""}>
      {isNaming ? (
        <NameForm name={name} maxLength={60} className="branch-naming" onName={rename} />
      ) : (
        <Button
          ref={isShown ? focusSoon : undefined}
          className={`branch-show truncate ${isShown ? "strong" : ""}`}
          aria-current={isShown}
          onClick={show}
        >
          {name}
        </Button>
      )}
      <BranchDetails branch={branch} isShown={isShown} />
      <span className="branch-actions">
        {!isShown && <CompareButton branch={branch} />}
        <ToolButton aria-label={`Rename ${name}`} onClick={() => setNaming(true)}>
          Rename
        </ToolButton>
        {branch.parent !== undefined && (
          <ToolButton
            aria-label={`Delete ${name}`}
            onClick={() => void removeBranch(id).then(() => announce(`${name} is deleted`))}
          >
            Delete
          </ToolButton>
        )}
      </span>
    </li>
  );
}

/** Shows the branch's change, divergence time, and fingerprint. */
function BranchDetails({ branch, isShown }: Omit<BranchProps, "depth">): ReactNode {
  const fingerprint = useRun((state) => (isShown ? state.fingerprint : undefined)) ?? branch.fingerprint;
  const { name, description, divergeUs, parent, computedUs } = branch;
  const details = [
    isShown ? "shown" : "",
    description === name ? "" : description,
    parent === undefined ? "" : divergeUs === Infinity ? "no changes" : `from ${formatSeconds(divergeUs)} s`,
  ].filter(Boolean);
  return (
    <span className="branch-facts xs quiet">
      {details.join(" · ")}
      {details.length > 0 && " · "}
      {fingerprint === undefined ? (
        `computed to ${formatSeconds(computedUs, 1)} s`
      ) : (
        <code>{fingerprint}</code>
      )}
    </span>
  );
}

function CompareButton({ branch: { id, name } }: { readonly branch: BranchInfo }): ReactNode {
  const isCompared = useCompared((state) => state.info?.branch === id);
  return (
    <ToolButton
      aria-pressed={isCompared}
      aria-label={`Compare with ${name}`}
      onClick={() => {
        setBranchList(false);
        compareWith(isCompared ? undefined : id);
      }}
    >
      Compare
    </ToolButton>
  );
}

/** Flattens the branch tree in preorder and records each branch's depth. */
function inTreeOrder<T extends TreeBranch>(
  branches: readonly T[],
): readonly { readonly branch: T; readonly depth: number }[] {
  const ids = new Set(branches.map(({ id }) => id));
  const list: { branch: T; depth: number }[] = [];
  const add = (branch: T, depth: number): void => {
    list.push({ branch, depth });
    for (const child of branches) if (child.parent === branch.id) add(child, depth + 1);
  };
  for (const branch of branches) if (branch.parent === undefined || !ids.has(branch.parent)) add(branch, 0);
  return list;
}
