import * as z from "zod";
import { duration, wholeNumber, type OptionProblem } from "../../runtime/index.ts";

export interface RedisOptions {
  /** The initial primary. Default: the first replica. */
  readonly primary?: string | undefined;
  readonly minReplicas: number;
  readonly maxLagUs: number;
}

/** Schema of the `redis` options in a scenario, with the defaults of redis.conf. */
export const redisOptions = z
  .strictObject({
    primary: z.string().optional().describe("Name of the initial primary. Default: the first node."),
    minReplicas: wholeNumber(0)
      .default(0)
      .describe(
        "Minimum number of replicas that must have sent an acknowledgment within `maxLag` for the primary to accept writes. Corresponds to `min-replicas-to-write` in Redis.",
      ),
    maxLag: duration
      .prefault("10s")
      .describe(
        "Maximum age of an acknowledgment that counts toward `minReplicas`. 0 disables that check. Corresponds to `min-replicas-max-lag` in Redis.",
      ),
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
      problem: `\`minReplicas\` must not exceed the number of replicas (${replicas.length - 1} with ${replicas.length} nodes), or every write is rejected`,
      found: String(minReplicas),
      accepted: [`at most ${replicas.length - 1}`],
    });
  return problems;
}
