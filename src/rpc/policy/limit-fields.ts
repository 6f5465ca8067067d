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
import { LIMIT_RULES, type LimitPolicy } from "./limit.ts";

const RATE_FORMS = ["10/s", "600/min", "7/5s"];

/** `10/s` or `7/5s` → a number of requests and a period in µs. */
export const callRate = field("a rate", RATE_FORMS, readCallRate);

export const limitFields = z
  .strictObject({
    rate: callRate.describe(
      "requests per period; the period is the window of every algorithm except `bucket`",
    ),
    algorithm: z
      .enum(LIMIT_RULES)
      .describe(
        "bucket: tokens that fill up evenly. window: a count that begins anew with the first request after its end. sliding: two counts, of which the older one fades. log: no span of that length has more. bucket unless given",
      ),
    burst: wholeNumber(1).describe("size of the bucket; default: the number in `rate`, at least 1"),
    blockDuration: duration.describe(
      "after a rejection, all requests are rejected for this duration. With `by: window`, a new window starts afterward, even if the old one has not ended",
    ),
  })
  .partial();

/** Without a `rate` everything passes. */
export function completeLimit({
  rate,
  algorithm,
  burst,
  blockDuration,
}: z.output<typeof limitFields>): LimitPolicy {
  const { calls, perUs } = rate ?? { calls: Infinity, perUs: 1 };
  return {
    calls,
    perUs,
    algorithm: algorithm ?? "token-bucket",
    burst: burst ?? Math.max(1, calls),
    blockDurationUs: blockDuration ?? 0,
  };
}

/** What cannot be meant; undefined for a limit that lets some requests through. */
export function problemOfLimit({ algorithm, calls, perUs }: LimitPolicy): string | undefined {
  if (calls === Infinity) return "a limit needs its `rate`";
  if (algorithm === "token-bucket" || Number.isInteger(calls)) return undefined;
  const factor = [2, 4, 5, 10, 100, 1000].find((one) => Number.isInteger(calls * one));
  const example = factor === undefined ? "7/5s" : `${calls * factor}/${formatDuration(perUs * factor)}`;
  return `\`algorithm: ${algorithm}\` counts whole requests and cannot enforce ${calls} per ${formatDuration(perUs)}: use a whole number with a longer window, such as ${example}, or \`algorithm: token-bucket\``;
}

/** A service's limit on the requests that it takes, for all together or for each tenant. */
export interface RateLimit extends LimitPolicy {
  readonly per: "all" | "tenant";
}

const serverFields = limitFields.extend({
  rate: limitFields.shape.rate.unwrap(),
  per: z
    .enum(["all", "tenant"])
    .optional()
    .describe("tenant: a separate limit for each tenant. Default: all"),
});

/** `100/s`, or the same knobs as in the policy of a call. */
export const rateLimit = z
  .union([callRate.transform((rate): z.output<typeof serverFields> => ({ rate })), serverFields])
  .transform((written, context): RateLimit => {
    const limit: RateLimit = { ...completeLimit(written), per: written.per ?? "all" };
    const problem = problemOfLimit(limit);
    if (problem !== undefined) context.addIssue({ code: "custom", message: problem });
    return limit;
  });

function readCallRate(
  text: string | number,
): Result<{ readonly calls: number; readonly perUs: number }, QuantityError> {
  const rate = parseCountPerPeriod(text);
  if (rate.ok && rate.value.count > 0) return ok({ calls: rate.value.count, perUs: rate.value.periodUs });
  return err({ problem: `"${text}" is not a rate`, accepted: RATE_FORMS });
}
