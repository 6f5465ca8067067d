/** The keys of an entry of `controllers`, apart from `do`, whose schema is that of `faults`. */
import * as z from "zod";
import { formatDuration } from "../../base/index.ts";
import { duration, positiveDuration, type Condition, type Fault } from "../../runtime/index.ts";

const period = duration.refine(
  (us) => us > 0,
  "the interval must be greater than 0, or else the rule could trigger itself without delay",
);

export const ruleSchema = z
  .strictObject({
    when: z
      .string()
      .describe(
        "The condition that triggers the actions, such as `metric(availability) < 50%` or `up(db) == 0`.",
      ),
    at: duration.describe("The time at which the actions begin, as an alternative to `when`."),
    window: positiveDuration.describe(
      "The length of the sliding window over which the condition's metrics are computed. Default: one `interval`.",
    ),
    interval: period.describe("Time between evaluations. Default: 10s, or `window` if that is shorter."),
    for: duration.describe("Time for which the condition must hold at every evaluation. Default: 0."),
    delay: duration.describe(
      "Time from the trigger to the first action, such as an engineer's response time. The actions run even if the condition no longer holds. Default: 0.",
    ),
    repeatInterval: period.describe(
      "Time after the last action at which the rule can trigger again if the condition still holds. By default, the rule triggers again only after the condition has been false.",
    ),
  })
  .partial();

export type RuleConfig = z.output<typeof ruleSchema>;

export interface RuleOptions extends RuleConfig {
  /** A number is a pause, in microseconds. */
  readonly steps: readonly (Fault | number)[];
  /** The parsed conditions, by their text. */
  readonly conditions: Readonly<Record<string, Condition>>;
}

const DEFAULT_INTERVAL_US = 10_000_000;
/** Limits the readings that a rule keeps and adds up at each evaluation. */
const MAX_INTERVALS_PER_WINDOW = 1_000;

export function intervalOf({ interval, window = Infinity }: RuleConfig): number {
  return interval ?? Math.min(window, DEFAULT_INTERVAL_US);
}

export function ruleProblems(config: RuleConfig): { readonly key: string; readonly problem: string }[] {
  const { when, at, window } = config;
  if (when === undefined && at === undefined)
    return [{ key: "do", problem: "a rule needs a condition (`when`) or a time (`at`)" }];
  if (at !== undefined)
    return ["when", "window", "interval", "for", "repeatInterval"]
      .filter((key) => key in config)
      .map((key) => ({ key, problem: `\`${key}\` does not apply to a rule that begins at a fixed time` }));
  const count = (window ?? intervalOf(config)) / intervalOf(config);
  if (Number.isInteger(count) && count <= MAX_INTERVALS_PER_WINDOW) return [];
  const problem = `\`window\` must be a multiple of \`interval\` (${formatDuration(intervalOf(config))}), and at most ${MAX_INTERVALS_PER_WINDOW} times as long`;
  return [{ key: "window", problem }];
}
