import type { Comparison, CheckReport } from "../../../checkers/report/index.ts";

const VERDICTS: Readonly<Record<Comparison["verdict"], string>> = {
  same: "✓ the same",
  different: "✗ different",
  unknown: "? unknown",
};

/** Formats a comparison of two histories: whether their violations match, and which occur in only one of them. */
export function describeComparison(
  [a, b]: readonly [CheckReport, CheckReport],
  { verdict, levels, anomalies }: Comparison,
): string {
  const violated = Object.keys(a.verdicts).filter((name) => a.verdicts[name] === "invalid");
  const both = violated.filter((name) => b.verdicts[name] === "invalid");
  return [
    `${VERDICTS[verdict]}  ${a.file} and ${b.file}`,
    both.length === 0 ? "  no violation is common to both" : `  both violate: ${both.join(", ")}`,
    ...levels.map(({ name, verdicts }) => {
      const [one, other] = verdicts.map((found) => found ?? "no such level");
      return `  ${name}: ${one} in ${a.file}, ${other} in ${b.file}`;
    }),
    ...[a, b].flatMap(({ file }, index) => {
      const only = anomalies[index]!;
      return only.length === 0 ? [] : [`  anomalies found only in ${file}: ${only.join(", ")}`];
    }),
  ].join("\n");
}
