import type { Judgement, Verdict } from "./judgement.ts";

/** Whether two histories violate the same. */
export interface Comparison {
  /** `unknown` where nothing differs, but some level was not decided for one of them, or does not exist for it. */
  readonly verdict: "same" | "different" | "unknown";
  /** Levels with different verdicts. Undefined: not one of that history's family. */
  readonly levels: readonly {
    readonly name: string;
    readonly verdicts: readonly [Verdict | undefined, Verdict | undefined];
  }[];
  /** Anomalies that only one of them has. */
  readonly anomalies: readonly [readonly string[], readonly string[]];
}

/** Two histories violate the same when the same levels hold for both and they have the same anomalies. */
export function compareJudgements(a: Judgement, b: Judgement): Comparison {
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
