/** Labels for Adya's dependency types. */
const RELATION_LABELS: Readonly<Record<string, string>> = {
  ww: "overwritten by (ww)",
  wr: "read by (wr)",
  rw: "read before (rw)",
};

/** Returns the arrow label that explains why one operation precedes another. */
export const formatRelation = (kind: string): string => RELATION_LABELS[kind] ?? kind;
