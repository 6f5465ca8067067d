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
/** `5` failures, or `50%` of the calls. */
const opens = field("a number of failures, or a share of the calls", ["5", "50%"], readOpens);
/** `100` calls, or `10s`. */
const span = field("a number of calls, or a time", ["100", "10s"], readSpan);
const room = z
  .strictObject({
    calls: wholeNumber(1).describe("requests under way at most"),
    queue: wholeNumber(0).describe("requests that may wait for one to end; 0 unless given"),
    wait: positiveDuration.describe("the longest time that one waits there"),
  })
  .partial();

/**
 * The policy of a call as documents write it. Every key may be left out: the preset that `like` names has it, and otherwise what its
 * description says.
 */
export const writtenPolicy = z
  .strictObject({
    like: z
      .union([z.string(), z.array(z.string()).min(1)])
      .describe(
        "a library whose behaviour is meant, or several: aws-sdk, aws-sdk@3.43. All other keys override it",
      ),
    timeout: positiveDuration.describe("timeout of one attempt. Default: none"),
    grows: z.array(z.number().min(0.001)).min(1).describe("factors of the time-out by attempt: [1, 4, 5, 6]"),
    deadline: positiveDuration.describe("timeout of the whole call, including retries. Default: none"),
    cancels: flag.describe("a server is told when its answer is no longer waited for; false unless given"),
    propagates: flag.describe("each request says for how long its answer is waited for; false unless given"),
    retry: z
      .strictObject({
        attempts: wholeNumber(1).describe("attempts in all; 3 unless given"),
        wait: duration.describe("wait before the first retry; 50ms unless given"),
        throttledWait: duration.describe("the same after a server said `throttled`; as `wait` unless given"),
        factor: z
          .union([z.literal("linear"), z.number().min(1)])
          .describe(
            "each wait is so many times the one before; linear: the n-th is n times the first. 2 unless given, 3 with decorrelated jitter",
          ),
        upTo: positiveDuration.describe(
          "cap on the backoff, including the first wait. Jitter above 100%, `extra` and a server's Retry-After can exceed it. Default: 20s",
        ),
        jitter: jitter.describe(
          "the wait is multiplied by a share drawn from this range (0%..100% is full jitter, 50%..100% equal jitter, 100% none); exponential: by an exponential number with mean 1; decorrelated: it is drawn from the first wait to `factor` times the last one. 0%..100% unless given",
        ),
        extra: duration.describe("a time drawn from 0 to this is added"),
        capLast: flag.describe("`upTo` holds after the jitter, not before"),
        compounds: flag.describe("each wait grows from the last one as it was drawn"),
        on: z
          .array(z.enum(FAILURES))
          .describe(
            "failures that are tried again. A server's: error, throttled, refused. Nobody knows: timeout, disconnected. This caller's own: breaker, limit, room, throttle. The first five unless given",
          ),
        onlySafe: flag.describe("only what changes nothing is tried again"),
        retryAfter: z
          .strictObject({
            upTo: duration.describe("the longest time that is obeyed; 0: none; without bound unless given"),
            over: duration.describe("at most so much longer than the caller's own wait"),
            beyond: z
              .enum(["wait", "give-up"])
              .describe("when a server asks for more: the longest wait allowed, or no retry"),
          })
          .partial()
          .describe("obedience to a server that says when to ask again"),
      })
      .partial()
      .describe("what fails is tried again; without it one attempt is all"),
    budget: z
      .strictObject({
        tokens: wholeNumber(1).describe("tokens at the start, and at most; 500 unless given"),
        retry: amount.describe("price of a retry; 5 unless given"),
        throttled: amount.describe(
          "price of a retry after a server said `throttled`; as `retry` unless given",
        ),
        failure: amount.describe("price of each request that fails before the deadline, retried or not"),
        success: amount.describe("gain from a success; 1 unless given"),
        refund: flag.describe("a success after retries gives back the price of the last one instead"),
        above: probability.describe(
          "retries are sent only while more than this share of the tokens is there",
        ),
      })
      .partial()
      .describe("a budget of tokens for retries, common to all calls of a client"),
    throttle: z
      .strictObject({
        factor: z
          .number()
          .min(1)
          .describe("K: requests for each accepted one before any is refused; 2 unless given"),
        of: positiveDuration.describe("sliding window in which requests are counted. Default: 2min"),
      })
      .partial()
      .describe(
        "client-side throttling: requests are refused here in proportion to those that the server rejected or did not answer",
      ),
    breaker: z
      .strictObject({
        opens: opens.describe(
          "opens at so many failures, or at more than a share of the calls; 50% unless given",
        ),
        of: span.describe(
          "the results looked at: the last calls, or a time; unless given 10s for a share, and failures in a row for a number",
        ),
        slots: wholeNumber(1, 1_000).describe("parts in which a time passes; 10 unless given"),
        movedBy: z.enum(["clock", "calls"]).describe("calls: a time passes only when there are calls"),
        reached: flag.describe("opens when the share is reached, not only when it is exceeded"),
        atLeast: wholeNumber(0).describe("calls before a share is looked at; 10 unless given"),
        atSuccess: flag.describe("the share is looked at after successes, too"),
        countsRefused: flag.describe("calls that the breaker refused are calls"),
        countsFull: flag.describe(
          "calls rejected by a rate limit, bulkhead or throttle inside the breaker count as failures",
        ),
        openFor: z
          .union([positiveDuration, z.array(positiveDuration).min(1)])
          .describe(
            "for how long it refuses; a list: for the first opening, the next without a success, …; 30s unless given",
          ),
        since: z
          .enum(["opening", "failure"])
          .describe("that time begins with the opening, or the last failure"),
        tries: wholeNumber(0).describe("calls let through then; 0: it closes by itself; 1 unless given"),
        triesFail: probability.describe(
          "share of failures among them that opens it again; otherwise the first result decides",
        ),
        whenAsked: flag.describe("half-open from the next call on, not by a timer"),
        keeps: z.enum(["nothing", "try", "all"]).describe("what it remembers when it closes"),
        late: z
          .enum(["decides", "counts", "good-counts"])
          .describe("what a result does whose call began before the last change of state"),
        goodCloses: flag.describe("such a result closes an open breaker if it is good"),
      })
      .partial()
      .describe("a circuit breaker"),
    limit: z
      .union([callRate.transform((rate): z.output<typeof limitFields> => ({ rate })), limitFields])
      .describe("a rate limit on this side: 10/s"),
    room: z
      .union([wholeNumber(1).transform((calls): z.output<typeof room> => ({ calls })), room])
      .describe("a bulkhead: requests under way at most"),
    hedge: z
      .strictObject({
        after: duration.describe(
          "a request that is not answered by then is sent again beside it; 50ms unless given",
        ),
        attempts: wholeNumber(2, 100).describe("maximum number of attempts, including the first. Default: 2"),
        atFailure: flag.describe("a failure sends the next copy at once; true unless given"),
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

function readOpens(
  text: string | number,
): Result<{ readonly opens: number; readonly isShare: boolean }, QuantityError> {
  const isShare = typeof text === "string" && text.trim().endsWith("%");
  const value = toShare(String(text));
  if (isShare ? value <= 1 : value >= 1 && Number.isInteger(value)) return ok({ opens: value, isShare });
  const problem = `"${text}" is neither a number of failures nor a share of the calls`;
  return err({ problem, accepted: ["5", "50%"] });
}

function readSpan(
  text: string | number,
): Result<{ readonly calls: number } | { readonly us: number }, QuantityError> {
  if (typeof text === "number" && Number.isInteger(text) && text >= 1) return ok({ calls: text });
  const us = parseDuration(text);
  if (us.ok && us.value > 0) return ok({ us: us.value });
  return err({ problem: `"${text}" is neither a number of calls nor a time`, accepted: ["100", "10s"] });
}
