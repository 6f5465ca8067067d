/** Descriptions of Adya's anomalies (Weak Consistency, MIT 1999). */
const DESCRIPTIONS: Readonly<Record<string, string>> = {
  G0: "a write cycle: transactions overwrote each other",
  G1a: "an aborted read: a transaction read a value that was never committed",
  G1b: "an intermediate read: a transaction read a value that its writer overwrote before committing",
  G1c: "circular information flow: transactions depend on each other's writes",
  "G-single":
    "a cycle with one anti-dependency: a transaction missed a write, but saw or overwrote something that came after that write",
  "G2-item":
    "a cycle with anti-dependencies, of which write skew is one example: transactions read what others then overwrote",
  "lost-update": "two transactions read the same version of a key, and both wrote that key",
};

/** Formats the name of an anomaly, followed by its description if there is one. */
export function formatAnomalyPattern(pattern: string): string {
  const description = DESCRIPTIONS[pattern];
  return description === undefined ? pattern : `${pattern}, ${description}`;
}
