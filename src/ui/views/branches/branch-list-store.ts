import { create } from "zustand";

/**
 * Whether the branch list is open. It can be opened from its button, the timeline's last row, or the command palette.
 */
export const useBranchList = create<{ readonly isOpen: boolean }>(() => ({ isOpen: false }));

export const setBranchList = (isOpen: boolean): void => useBranchList.setState({ isOpen });
