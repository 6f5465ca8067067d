import { Popover } from "radix-ui";
import { useState, type FormEvent, type ReactNode } from "react";
import type { BranchInfo } from "../../../session/index.ts";
import { compareWith, removeBranch, renameBranch, showBranch } from "../../run/engine/run-controller.ts";
import { formatSeconds } from "../../shared/format/time.ts";
import { announce } from "../../shared/components/announcer.tsx";
import { useCompared, useRun } from "../../run/state/run-store.ts";
import { setBranchList } from "./branch-list-store.ts";
import type { TreeBranch } from "./branch-tree.ts";

/** Lists all branches in a popover, with controls to show, compare, rename, and delete them. */
export function BranchList({ children }: { readonly children: ReactNode }): ReactNode {
  const info = useRun((state) => state.info);
  return (
    <Popover.Root open onOpenChange={setBranchList}>
      <Popover.Anchor asChild>{children}</Popover.Anchor>
      <Popover.Portal>
        <Popover.Content
          className="branch-list popover"
          align="start"
          side="top"
          collisionPadding={8}
          aria-label="Branches of this run"
          onOpenAutoFocus={focusShownBranch}
          onInteractOutside={(event) => isOpener(event.target) && event.preventDefault()}
        >
          <h2>Branches</h2>
          <p className="quiet">Changing the past creates a branch. The original run stays here.</p>
          <ul>
            {inTreeOrder(info?.branches ?? []).map(({ branch, depth }) => (
              <Branch key={branch.id} branch={branch} depth={depth} isShown={branch.id === info?.branch} />
            ))}
          </ul>
        </Popover.Content>
      </Popover.Portal>
    </Popover.Root>
  );
}

/** Focuses the displayed branch and scrolls it into view. */
function focusShownBranch(event: Event): void {
  const list = event.currentTarget instanceof Element ? event.currentTarget : undefined;
  const shown = list?.querySelector<HTMLElement>('[aria-current="true"]');
  if (shown === undefined || shown === null) return;
  event.preventDefault();
  shown.focus();
  shown.scrollIntoView({ block: "nearest" });
}

/**
 * Returns whether the target is the list's toggle button. A click on that button must not count as an outside click:
 * that would close the list, and the button would then reopen it.
 */
function isOpener(target: EventTarget | null): boolean {
  return target instanceof Element && target.closest(".branch-name.shown") !== null;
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
    void showBranch(id).then(() => announce(`Branch ${name}, at the same time`));
  };
  return (
    <li style={{ paddingLeft: Math.min(depth, MAX_INDENT_DEPTH) * 16 }} className={isShown ? "shown" : ""}>
      {isNaming ? (
        <NameField branch={branch} onDone={() => setNaming(false)} />
      ) : (
        <button type="button" className="branch-show" aria-current={isShown} onClick={show}>
          {name}
        </button>
      )}
      <BranchDetails branch={branch} isShown={isShown} />
      <span className="branch-actions">
        {!isShown && <CompareButton branch={branch} />}
        <button type="button" className="small" aria-label={`Rename ${name}`} onClick={() => setNaming(true)}>
          Rename
        </button>
        {branch.parent !== undefined && (
          <button
            type="button"
            className="small"
            aria-label={`Delete ${name}`}
            onClick={() => void removeBranch(id).then(() => announce(`${name} is deleted`))}
          >
            Delete
          </button>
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
    <span className="branch-facts">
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
    <button
      type="button"
      className="small"
      aria-pressed={isCompared}
      aria-label={`Compare with ${name}`}
      onClick={() => {
        setBranchList(false);
        compareWith(isCompared ? undefined : id);
      }}
    >
      Compare
    </button>
  );
}

function NameField({
  branch,
  onDone,
}: {
  readonly branch: BranchInfo;
  readonly onDone: () => void;
}): ReactNode {
  const [text, setText] = useState(branch.name);
  const submit = (event: FormEvent): void => {
    event.preventDefault();
    const name = text.trim();
    if (name !== "" && name !== branch.name) void renameBranch(branch.id, name);
    onDone();
  };
  return (
    <form onSubmit={submit} className="branch-naming">
      <input
        type="text"
        value={text}
        onChange={(event) => setText(event.currentTarget.value)}
        maxLength={60}
        aria-label={`Name of ${branch.name}`}
        // The user just opened this field, so it should have focus.
        // oxlint-disable-next-line jsx-a11y/no-autofocus
        autoFocus
        onKeyDown={(event) => {
          if (event.key !== "Escape") return;
          event.stopPropagation();
          onDone();
        }}
      />
      <button type="submit" className="small">
        Save
      </button>
    </form>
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
