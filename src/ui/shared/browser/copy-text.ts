import { create } from "zustand";

/** Text that could not be written to the clipboard and must be copied manually. */
interface DeniedCopy {
  readonly text: string;
  /** Name of the text for use in a sentence, such as `the link`. */
  readonly label: string;
}

export const useDeniedCopy = create<{ readonly denied: DeniedCopy | undefined }>(() => ({
  denied: undefined,
}));

/**
 * Copies text to the clipboard and returns whether it succeeded. Browsers deny access without permission or over plain
 * HTTP, in which case the text is shown for manual copying.
 */
export async function copyText(text: string, label: string): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    useDeniedCopy.setState({ denied: { text, label } });
    return false;
  }
}
