import { create } from "zustand";

/** Name of the system whose nodes the topology view shows, or "" to show all systems. */
export const useOpened = create<{ readonly name: string }>(() => ({ name: "" }));

export const openGroup = (name: string): void => useOpened.setState({ name });
