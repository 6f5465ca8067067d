import * as z from "zod";
import { err, ok, parseDuration, type QuantityError, type Result } from "../../base/index.ts";
import { duration, field, wholeNumber } from "../../cluster/index.ts";
import { LIMIT_RULES, type LimitPolicy } from "./limit.ts";

/** `10/s` → so many in so many µs. */
export const callRate = field("a rate", ["10/s", "600/min"], readCallRate);

export const limitFields = z
  .strictObject({
    rate: callRate.describe("requests in a time"),
    by: z
      .enum(LIMIT_RULES)
      .describe(
        "bucket: tokens that fill up evenly. window: a count that begins anew with the first request after its end. sliding: two counts, of which the older one fades. log: no span of that length has more. bucket unless given",
      ),
    burst: wholeNumber(1).describe("size of the bucket; the number in `rate` unless given"),
    block: duration.describe("after a refusal everything is refused for so long"),
  })
  .partial();

/** Without a `rate` everything passes. */
export function completeLimit({ rate, by, burst, block }: z.output<typeof limitFields>): LimitPolicy {
  const { calls, perUs } = rate ?? { calls: Infinity, perUs: 1 };
  return { calls, perUs, by: by ?? "bucket", burst: burst ?? Math.max(1, calls), blockUs: block ?? 0 };
}

/** What cannot be meant; undefined for a limit that lets some requests through. */
export function problemOfLimit({ by, calls }: LimitPolicy): string | undefined {
  if (calls === Infinity) return "a limit needs its `rate`";
  if (by === "bucket" || calls >= 1) return undefined;
  return `no request ever passes this limit: a ${by} counts whole requests, so it needs a longer time, such as 1/min`;
}

/** A service's limit on the requests that it takes, for all together or for each tenant. */
export interface RateLimit extends LimitPolicy {
  readonly per: "all" | "tenant";
}

const serverFields = limitFields.extend({
  rate: callRate.describe("requests in a time"),
  per: z
    .enum(["all", "tenant"])
    .optional()
    .describe("tenant: each tenant has a limit of its own. all unless given"),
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
  const [calls = "", unit = "", ...rest] = String(text).split("/");
  const per = parseDuration(`1${unit.trim()}`);
  if (rest.length === 0 && per.ok && Number(calls) > 0) return ok({ calls: Number(calls), perUs: per.value });
  return err({ problem: `"${text}" is not a rate`, accepted: ["10/s", "600/min"] });
}
