import { create } from "zustand";

/** The system whose nodes the stage shows in place of all systems; "" for none. */
export const useOpened = create<{ readonly name: string }>(() => ({ name: "" }));

export const openGroup = (name: string): void => useOpened.setState({ name });
