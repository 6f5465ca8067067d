import { formatRecovery } from "../../metrics/index.ts";
import type { Conclusion, Judgement } from "../../session/index.ts";

/** Returns the run's recovery verdict, unless it has none or the verdict is already the main result. */
export function secondaryRecovery({
  recovery,
  summary,
}: Pick<Judgement, "recovery" | "summary">): Conclusion | undefined {
  if (recovery === undefined) return undefined;
  const { title } = formatRecovery(recovery);
  return summary.others.find((other) => other.title === title);
}
