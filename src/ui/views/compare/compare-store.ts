import { create } from "zustand";

/** Whether the comparison dialog is open. */
export const useCompareChooser = create<{ readonly isOpen: boolean }>(() => ({ isOpen: false }));

export const setCompareChooser = (isOpen: boolean): void => useCompareChooser.setState({ isOpen });
