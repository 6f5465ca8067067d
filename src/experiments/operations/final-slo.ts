/** Judges whether an SLO is still missed at the end of a run. Studies, SLO reports and runbooks share this verdict. */
import { sum } from "../../base/index.ts";
import type { GroupSlo } from "../../scenario/index.ts";
import { CONFIDENCE } from "../experiment.ts";
import { minSampleSize, proportionInterval } from "../statistics/confidence-intervals.ts";

type Requests = Pick<GroupSlo, "good" | "bad">;

/**
 * - `missed`: significantly more requests are bad than the SLO allows, and than in normal operation.
 * - `suspect`: too many requests are bad, but that can be due to chance.
 * - `untested`: the requests are too few to show that the target is reached.
 * - `normal`: none of the above. The SLO is met, or is missed no more than in normal operation.
 */
export type FinalSlo = "missed" | "suspect" | "untested" | "normal";

/** Fewer bad requests can be due to chance. */
const MIN_BAD = 5;

/** @param usual - The requests of normal operation. Default: none of them is bad. */
export function judgeFinalSlo({ good, bad }: Requests, target: number, usual?: Requests): FinalSlo {
  const total = good + bad;
  const steady = usual?.bad ? proportionInterval(usual.bad, usual.good + usual.bad, CONFIDENCE) : undefined;
  if (
    bad >= MIN_BAD &&
    proportionInterval(bad, total, CONFIDENCE)!.low > Math.max(1 - target, steady?.high ?? 0)
  )
    return "missed";
  if (bad > Math.max(1 - target, 2 * (steady?.value ?? 0)) * total) return "suspect";
  return target === 1 || total < minSampleSize(target, CONFIDENCE) ? "untested" : "normal";
}

/**
 * Counts the requests of a client group at the end of some runs. Overdue and late requests in flight count as bad.
 *
 * @param steps - The length of the final window, in intervals of `GroupSlo.completed`.
 */
export function finalRequestsOf(runs: readonly GroupSlo[], steps = 1): Requests {
  const [good, bad] = (["good", "bad"] as const).map((key) =>
    sum(runs.map(({ completed }) => completed.at(-1)![key] - completed.at(-1 - steps)![key])),
  );
  return { good: good!, bad: bad! + sum(runs.map((one) => one.undecided + lateOf(one))) };
}

/** Returns the requests that are still in flight, but already bad because they exceed the latency threshold. */
export const lateOf = ({ bad, completed }: GroupSlo): number => Math.max(0, bad - completed.at(-1)!.bad);
