import { useEffect } from "react";
import { create } from "zustand";

/** A destination or command that the search can find. */
export interface SearchItem {
  readonly id: string;
  /** Short category name, such as `lesson` or `key event`. */
  readonly kind: string;
  readonly title: string;
  /** Additional text to display and search, such as a time, a role, or a shortcut. */
  readonly detail?: string;
  /** Other names of the item. They are searched but not displayed. */
  readonly keywords?: readonly string[];
  /** A description. It is searched with the lowest weight and not displayed. */
  readonly summary?: string;
  readonly run: () => void;
}

/** The commands that a page adds to the search. */
export interface PageCommands {
  /** Returns the commands that apply when the search opens. */
  readonly list: (isPhone: boolean) => SearchItem[];
  /** Returns commands that are made from the query itself, such as "Go to 2.1 s". They are listed first. */
  readonly parse: (query: string) => SearchItem[];
}

interface SearchState {
  readonly isOpen: boolean;
  /** The commands of the open run. Undefined on pages without a run. */
  readonly loadCommands: (() => Promise<PageCommands>) | undefined;
}

export const useSearch = create<SearchState>(() => ({ isOpen: false, loadCommands: undefined }));

export const setSearchOpen = (isOpen: boolean): void => useSearch.setState({ isOpen });

/** Adds commands to the search while the calling component is mounted. `loadCommands` must be a stable function. */
export function useSearchCommands(loadCommands: () => Promise<PageCommands>): void {
  useEffect(() => {
    useSearch.setState({ loadCommands });
    return () => useSearch.setState({ loadCommands: undefined });
  }, [loadCommands]);
}
