import * as z from "zod";
import { duration, wholeNumber, type OptionProblem } from "../../runtime/index.ts";

export interface RedisOptions {
  /** The primary at the start; the first replica unless given. */
  readonly primary?: string | undefined;
  readonly minReplicas: number;
  readonly maxLagUs: number;
}

/** The program's options in a scenario, with the defaults of redis.conf. */
export const redisOptions = z
  .strictObject({
    primary: z.string().optional().describe("the primary at the start; the first node unless given"),
    minReplicas: wholeNumber(0)
      .default(0)
      .describe(
        "min-replicas-to-write: a primary refuses writes while fewer replicas have acknowledged something lately",
      ),
    maxLag: duration
      .prefault("10s")
      .describe("min-replicas-max-lag: what counts as lately; 0 disables `minReplicas`"),
  })
  .transform(({ maxLag, ...rest }): RedisOptions => ({ maxLagUs: maxLag, ...rest }));

export function redisProblems(
  { primary, minReplicas }: RedisOptions,
  replicas: readonly string[],
): readonly OptionProblem[] {
  const problems: OptionProblem[] = [];
  if (primary !== undefined && !replicas.includes(primary))
    problems.push({
      option: "primary",
      problem: `there is no node "${primary}"`,
      found: primary,
      accepted: replicas,
    });
  if (minReplicas >= replicas.length)
    problems.push({
      option: "minReplicas",
      problem: `${replicas.length} nodes have ${replicas.length - 1} replicas, so no write would be taken`,
      found: String(minReplicas),
      accepted: [`at most ${replicas.length - 1}`],
    });
  return problems;
}
