import { create } from "zustand";

/** A text that the browser did not let the page copy: the reader copies it by hand. */
interface Refused {
  readonly text: string;
  /** Its name in a sentence: `the link`. */
  readonly what: string;
}

export const useRefusedCopy = create<{ readonly refused: Refused | undefined }>(() => ({
  refused: undefined,
}));

/**
 * Copies a text; true when it is copied. Without permission, or on a page that came over plain http, browsers refuse: then
 * the text is shown, selected.
 */
export async function copyText(text: string, what: string): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    useRefusedCopy.setState({ refused: { text, what } });
    return false;
  }
}
