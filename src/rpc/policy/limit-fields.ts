import * as z from "zod";
import {
  err,
  formatDuration,
  ok,
  parseCountPerPeriod,
  type QuantityError,
  type Result,
} from "../../base/index.ts";
import { duration, field, wholeNumber } from "../../runtime/index.ts";
import { RATE_LIMIT_ALGORITHMS, type RateLimitPolicy } from "./limit.ts";

const RATE_FORMS = ["10/s", "600/min", "7/5s"];

/** A rate such as `10/s` or `7/5s`, parsed into a request count and a period in microseconds. */
export const callRate = field("a rate", RATE_FORMS, parseCallRate);

export const limitFields = z
  .strictObject({
    rate: callRate.describe(
      "Number of requests per period, such as `10/s` or `7/5s`. The period is the window length for every algorithm except `token-bucket`.",
    ),
    algorithm: z
      .enum(RATE_LIMIT_ALGORITHMS)
      .describe(
        "Rate limiting algorithm. `token-bucket` refills tokens at a constant rate. `fixed-window` counts requests in a window that restarts with the first request after it ends. `sliding-window` adds the previous window's count, weighted by its overlap. `sliding-log` enforces the limit exactly over every interval of the window's length. Default: token-bucket.",
      ),
    burst: wholeNumber(1).describe(
      "Capacity of the token bucket. Default: the request count in `rate`, and at least 1.",
    ),
    blockDuration: duration.describe(
      "Time for which all requests are rejected after one rejection. With `algorithm: fixed-window`, a new window starts afterward, even if the old one has not ended. Default: 0.",
    ),
  })
  .partial();

/** Applies the defaults of a rate limit. Without a `rate`, the limit admits every request. */
export function resolveRateLimit({
  rate,
  algorithm,
  burst,
  blockDuration,
}: z.output<typeof limitFields>): RateLimitPolicy {
  const { calls, perUs } = rate ?? { calls: Infinity, perUs: 1 };
  return {
    calls,
    perUs,
    algorithm: algorithm ?? "token-bucket",
    burst: burst ?? Math.max(1, calls),
    blockDurationUs: blockDuration ?? 0,
  };
}

/** Returns an error message if the rate limit is invalid. */
export function validateRateLimit({ algorithm, calls, perUs }: RateLimitPolicy): string | undefined {
  if (calls === Infinity) return "`rateLimit` requires `rate`";
  if (algorithm === "token-bucket" || Number.isInteger(calls)) return undefined;
  const factor = [2, 4, 5, 10, 100, 1000].find((one) => Number.isInteger(calls * one));
  const example = factor === undefined ? "7/5s" : `${calls * factor}/${formatDuration(perUs * factor)}`;
  return `\`algorithm: ${algorithm}\` counts whole requests and cannot enforce ${calls} per ${formatDuration(perUs)}: use a whole number with a longer window, such as ${example}, or \`algorithm: token-bucket\``;
}

/** A server-side rate limit, either global or per tenant. */
export interface RateLimit extends RateLimitPolicy {
  readonly per: "all" | "tenant";
}

const serverFields = limitFields.extend({
  rate: limitFields.shape.rate.unwrap(),
  per: z
    .enum(["all", "tenant"])
    .optional()
    .describe("Scope of the limit: `all` requests together, or each `tenant` separately. Default: all."),
});

/**
 * Schema of a server's rate limit in a scenario. It accepts either of these:
 * - A rate, such as `100/s`.
 * - An object with `rate` and optionally `algorithm`, `burst`, `blockDuration` and `per`. The `per` key selects one
 *   limit for all requests or one for each tenant.
 */
export const rateLimitSchema = z
  .union([callRate.transform((rate): z.output<typeof serverFields> => ({ rate })), serverFields])
  .transform((config, context): RateLimit => {
    const limit: RateLimit = { ...resolveRateLimit(config), per: config.per ?? "all" };
    const problem = validateRateLimit(limit);
    if (problem !== undefined) context.addIssue({ code: "custom", message: problem });
    return limit;
  });

function parseCallRate(
  text: string | number,
): Result<{ readonly calls: number; readonly perUs: number }, QuantityError> {
  const rate = parseCountPerPeriod(text);
  if (rate.ok && rate.value.count > 0) return ok({ calls: rate.value.count, perUs: rate.value.periodUs });
  return err({ problem: `"${text}" is not a rate`, accepted: RATE_FORMS });
}
