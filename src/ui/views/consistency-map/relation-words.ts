/** Adya's names of what joins transactions, as words. */
const WORDS: Readonly<Record<string, string>> = {
  ww: "overwritten by (ww)",
  wr: "read by (wr)",
  rw: "read before (rw)",
};

/** Why one operation comes before another, on an arrow from the one to the other. */
export const relationWords = (kind: string): string => WORDS[kind] ?? kind;
