import type { CheckReport, Verdict } from "./check-report.ts";

/** A comparison of the violations in two histories. */
export interface Comparison {
  /** `unknown` if no difference was found but some level is undecided or not applicable for one of the histories. */
  readonly verdict: "same" | "different" | "unknown";
  /** Levels whose verdicts differ. A verdict is undefined if the level does not belong to that history's family. */
  readonly levels: readonly {
    readonly name: string;
    readonly verdicts: readonly [Verdict | undefined, Verdict | undefined];
  }[];
  /** For each history, the anomalies that the other lacks. */
  readonly anomalies: readonly [readonly string[], readonly string[]];
}

/** Compares two reports. They are the same if they have the same verdict for every level and the same anomalies. */
export function compareCheckReports(a: CheckReport, b: CheckReport): Comparison {
  const names = Array.from(new Set([...Object.keys(a.verdicts), ...Object.keys(b.verdicts)]));
  const all = names.map((name) => ({ name, verdicts: [a.verdicts[name], b.verdicts[name]] as const }));
  const levels = all.filter(({ verdicts: [one, other] }) => one !== other);
  const anomalies = [without(a.anomalies, b.anomalies), without(b.anomalies, a.anomalies)] as const;
  const isDecided = ({ verdicts }: Comparison["levels"][number]): boolean =>
    verdicts.every((verdict) => verdict !== undefined && verdict !== "unknown");
  const isUndecided = !all.every(isDecided);
  const isDifferent = levels.some(isDecided) || (!isUndecided && anomalies.some((only) => only.length > 0));
  const verdict = isDifferent ? "different" : isUndecided ? "unknown" : "same";
  return { verdict, levels, anomalies };
}

function without(names: readonly string[] = [], others: readonly string[] = []): string[] {
  return names.filter((name) => !others.includes(name));
}
