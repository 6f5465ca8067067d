import { create } from "zustand";
import { showBranch } from "../../run/engine/run-controller.ts";
import { announce } from "../../shared/components/announcer.tsx";

/**
 * Whether the branch list is open. It can be opened from its button, the timeline's last row, or the command palette.
 */
export const useBranchList = create<{ readonly isOpen: boolean }>(() => ({ isOpen: false }));

export const setBranchList = (isOpen: boolean): void => useBranchList.setState({ isOpen });

export function switchBranch(id: number, name: string): void {
  void showBranch(id).then(() => announce(`Branch ${name}, at the same time`));
}
