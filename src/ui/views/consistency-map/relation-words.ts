/** Labels for Adya's dependency types. */
const WORDS: Readonly<Record<string, string>> = {
  ww: "overwritten by (ww)",
  wr: "read by (wr)",
  rw: "read before (rw)",
};

/** Returns the arrow label that explains why one operation precedes another. */
export const relationWords = (kind: string): string => WORDS[kind] ?? kind;
