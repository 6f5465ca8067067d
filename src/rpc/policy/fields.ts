import * as z from "zod";
import { err, ok, parseDuration, type QuantityError, type Result } from "../../base/index.ts";
import { duration, field, positiveDuration, probability, wholeNumber } from "../../runtime/index.ts";
import { LAYERS } from "./call-policy.ts";
import { callRate, limitFields } from "./limit-fields.ts";
import { FAILURES, type Jitter } from "./retry.ts";

const amount = z.number().min(0);
const flag = z.boolean();

const JITTERS = ["0%..100%", "80%..120%", "100%", "exponential", "decorrelated"];
/** `50%..100%` → shares, not necessarily up to 1. */
const jitter = field("a range of shares, or a kind of jitter", JITTERS, readJitter);
/** `100` calls, or `10s`. */
const span = field("a number of calls, or a time", ["100", "10s"], readSpan);
const room = z
  .strictObject({
    maxConcurrent: wholeNumber(1).describe("requests under way at most"),
    queueSize: wholeNumber(0).describe("requests that may wait for one to end; 0 unless given"),
    queueTimeout: positiveDuration.describe("the longest time that one waits there"),
  })
  .partial();

/**
 * The policy of a call as documents write it. Every key may be left out: the preset that `like` names has it, and otherwise what its
 * description says.
 */
export const writtenPolicy = z
  .strictObject({
    preset: z
      .union([z.string(), z.array(z.string()).min(1)])
      .describe(
        "a library whose behaviour is meant, or several: aws-sdk, aws-sdk@3.43. All other keys override it",
      ),
    timeout: positiveDuration.describe("timeout of one attempt. Default: none"),
    timeoutMultipliers: z
      .array(z.number().min(0.001))
      .min(1)
      .describe("factors of the time-out by attempt: [1, 4, 5, 6]"),
    deadline: positiveDuration.describe("timeout of the whole call, including retries. Default: none"),
    propagateCancellation: flag.describe(
      "a server is told when its answer is no longer waited for; false unless given",
    ),
    propagateDeadline: flag.describe(
      "each request says for how long its answer is waited for; false unless given",
    ),
    retry: z
      .strictObject({
        maxAttempts: wholeNumber(1).describe("attempts in all; 3 unless given"),
        initialBackoff: duration.describe("wait before the first retry; 50ms unless given"),
        throttledBackoff: duration.describe(
          "the same after a server said `throttled`; as `wait` unless given",
        ),
        multiplier: z
          .union([z.literal("linear"), z.number().min(1)])
          .describe(
            "each wait is so many times the one before; linear: the n-th is n times the first. 2 unless given, 3 with decorrelated jitter",
          ),
        maxBackoff: positiveDuration.describe(
          "cap on the backoff, including the first wait. Jitter above 100%, `extra` and a server's Retry-After can exceed it. Default: 20s",
        ),
        jitter: jitter.describe(
          "the wait is multiplied by a share drawn from this range (0%..100% is full jitter, 50%..100% equal jitter, 100% none); exponential: by an exponential number with mean 1; decorrelated: it is drawn from the first wait to `factor` times the last one. 0%..100% unless given",
        ),
        additiveJitter: duration.describe("a time drawn from 0 to this is added"),
        capAfterJitter: flag.describe("`upTo` holds after the jitter, not before"),
        compoundJitter: flag.describe("each wait grows from the last one as it was drawn"),
        retryOn: z
          .array(z.enum(FAILURES))
          .describe(
            "failures that are tried again. A server's: error, throttled, refused. Nobody knows: timeout, disconnected. This caller's own: breaker, limit, room, throttle. The first five unless given",
          ),
        retryMethods: z
          .enum(["all", "safe"])
          .describe("Requests that may be retried. `safe` retries only reads. Default: `all`."),
        retryAfter: z
          .strictObject({
            max: duration.describe("the longest time that is obeyed; 0: none; without bound unless given"),
            maxExtra: duration.describe("at most so much longer than the caller's own wait"),
            onExceeded: z
              .enum(["clamp", "fail"])
              .describe("when a server asks for more: the longest wait allowed, or no retry"),
          })
          .partial()
          .describe("obedience to a server that says when to ask again"),
      })
      .partial()
      .describe("what fails is tried again; without it one attempt is all"),
    retryBudget: z
      .strictObject({
        maxTokens: wholeNumber(1).describe("tokens at the start, and at most; 500 unless given"),
        retryCost: amount.describe("price of a retry; 5 unless given"),
        throttledRetryCost: amount.describe(
          "price of a retry after a server said `throttled`; as `retry` unless given",
        ),
        failureCost: amount.describe("price of each request that fails before the deadline, retried or not"),
        successCredit: amount.describe("gain from a success; 1 unless given"),
        refund: flag.describe("a success after retries gives back the price of the last one instead"),
        threshold: probability.describe(
          "retries are sent only while more than this share of the tokens is there",
        ),
      })
      .partial()
      .describe("a budget of tokens for retries, common to all calls of a client"),
    adaptiveThrottling: z
      .strictObject({
        multiplier: z
          .number()
          .min(1)
          .describe("K: requests for each accepted one before any is refused; 2 unless given"),
        window: positiveDuration.describe("sliding window in which requests are counted. Default: 2min"),
      })
      .partial()
      .describe(
        "client-side throttling: requests are refused here in proportion to those that the server rejected or did not answer",
      ),
    circuitBreaker: z
      .strictObject({
        failureRateThreshold: probability.describe(
          "The breaker opens when the failure rate in the window exceeds this percentage. Default: 50%.",
        ),
        consecutiveFailures: wholeNumber(1).describe(
          "The breaker opens after this many consecutive failures, or this many failures in `window` if that is set. Excludes `failureRateThreshold`.",
        ),
        window: span.describe(
          "the results looked at: the last calls, or a time; unless given 10s for a share, and failures in a row for a number",
        ),
        buckets: wholeNumber(1, 1_000).describe("parts in which a time passes; 10 unless given"),
        minCalls: wholeNumber(0).describe("calls before a share is looked at; 10 unless given"),
        openDuration: z
          .union([positiveDuration, z.array(positiveDuration).min(1)])
          .describe(
            "for how long it refuses; a list: for the first opening, the next without a success, …; 30s unless given",
          ),
        halfOpenCalls: wholeNumber(0).describe(
          "calls let through then; 0: it closes by itself; 1 unless given",
        ),
        halfOpenFailureThreshold: probability.describe(
          "share of failures among them that opens it again; otherwise the first result decides",
        ),
        compat: z
          .strictObject({
            windowAdvance: z
              .enum(["clock", "calls"])
              .describe("calls: a time passes only when there are calls"),
            inclusiveThreshold: flag.describe(
              "opens when the share is reached, not only when it is exceeded",
            ),
            evaluateOnSuccess: flag.describe("the share is looked at after successes, too"),
            countShortCircuited: flag.describe("calls that the breaker refused are calls"),
            countLocalRejections: flag.describe(
              "calls rejected by a rate limit, bulkhead or throttle inside the breaker count as failures",
            ),
            openTimerStart: z
              .enum(["opening", "failure"])
              .describe("that time begins with the opening, or the last failure"),
            lazyHalfOpen: flag.describe("half-open from the next call on, not by a timer"),
            retainOnClose: z.enum(["nothing", "try", "all"]).describe("what it remembers when it closes"),
            lateResults: z
              .enum(["decides", "counts", "good-counts"])
              .describe("what a result does whose call began before the last change of state"),
            closeOnLateSuccess: flag.describe("such a result closes an open breaker if it is good"),
          })
          .partial()
          .describe("Details in which circuit breaker libraries differ. Presets set them."),
      })
      .partial()
      .refine(
        (breaker) => breaker.failureRateThreshold === undefined || breaker.consecutiveFailures === undefined,
        {
          message: "set either `failureRateThreshold` or `consecutiveFailures`, not both",
          path: ["consecutiveFailures"],
        },
      )
      // A flat result lets a policy override single `compat` keys of its preset, and one threshold with the other.
      .transform(({ failureRateThreshold, consecutiveFailures, compat, ...rest }) => {
        const threshold = failureRateThreshold ?? consecutiveFailures;
        const isRate = failureRateThreshold !== undefined;
        return { ...rest, ...compat, ...(threshold !== undefined && { threshold, isRate }) };
      })
      .describe("a circuit breaker"),
    rateLimit: z
      .union([callRate.transform((rate): z.output<typeof limitFields> => ({ rate })), limitFields])
      .describe("a rate limit on this side: 10/s"),
    bulkhead: z
      .union([wholeNumber(1).transform((maxConcurrent): z.output<typeof room> => ({ maxConcurrent })), room])
      .describe("a bulkhead: requests under way at most"),
    hedging: z
      .strictObject({
        delay: duration.describe(
          "a request that is not answered by then is sent again beside it; 50ms unless given",
        ),
        maxAttempts: wholeNumber(2, 100).describe(
          "maximum number of attempts, including the first. Default: 2",
        ),
        onFailure: flag.describe("a failure sends the next copy at once; true unless given"),
      })
      .partial()
      .describe("hedged requests: the first answer counts"),
    order: z
      .array(z.enum(LAYERS))
      .describe(`layers from the outermost in, as far as they differ from ${LAYERS.join(", ")}`),
  })
  .partial();

export type WrittenPolicy = z.output<typeof writtenPolicy>;

/** A number or a percentage; NaN for anything else. */
function toShare(text: string): number {
  const match = /^(\d*\.?\d+)\s*(%?)$/.exec(text.trim());
  return match === null ? Number.NaN : Number(match[1]) / (match[2] === "%" ? 100 : 1);
}

function readJitter(text: string | number): Result<Jitter, QuantityError> {
  if (text === "exponential" || text === "decorrelated") return ok(text);
  const parts = String(text).split("..").map(toShare);
  const [low = Number.NaN, high = low] = parts;
  if (parts.length <= 2 && low <= high) return ok([low, high]);
  return err({ problem: `"${text}" is neither a range of shares nor a kind of jitter`, accepted: JITTERS });
}

function readSpan(
  text: string | number,
): Result<{ readonly calls: number } | { readonly us: number }, QuantityError> {
  if (typeof text === "number" && Number.isInteger(text) && text >= 1) return ok({ calls: text });
  const us = parseDuration(text);
  if (us.ok && us.value > 0) return ok({ us: us.value });
  return err({ problem: `"${text}" is neither a number of calls nor a time`, accepted: ["100", "10s"] });
}
