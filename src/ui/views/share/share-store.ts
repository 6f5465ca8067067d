import { create } from "zustand";

/** `isForClass` is set if the user asked for a class link, which then leads the dialog. */
export const useShare = create(() => ({ isOpen: false, isForClass: false }));

export const setShareOpen = (isOpen: boolean, isForClass = false): void =>
  useShare.setState({ isOpen, isForClass });
