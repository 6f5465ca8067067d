import { StandardRetryStrategy } from "@smithy/util-retry";
import { ExponentialBackoff, fullJitterGenerator, halfJitterGenerator, noJitterGenerator } from "cockatiel";
import { backOff } from "exponential-backoff";
import { describe, expect, it, vi } from "vitest";
import { callPolicy } from "../../../src/rpc/index.ts";
import { recordSuccess, retryBackoffUs, retryCostOf, tryChargeRetry } from "../../../src/rpc/policy/retry.ts";
import { SeededRandom, useLibraryClock } from "./library-clock.ts";

type Written = Parameters<typeof callPolicy.parse>[0];

interface Library {
  readonly policy: Written;
  readonly wasThrottled?: boolean;
  /** Runs an operation that always fails, calling `asked` on each attempt. */
  run(asked: () => void): Promise<unknown>;
}

const wait = (ms: number): Promise<void> => new Promise((resolve) => void setTimeout(resolve, ms));
const fail = (): Promise<never> => Promise.reject(new Error("down"));

function ofSmithy(errorType: "TRANSIENT" | "THROTTLING", baseDelay?: number): Library["run"] {
  return async (asked) => {
    const strategy = new StandardRetryStrategy(
      baseDelay === undefined ? { maxAttempts: 9 } : { maxAttempts: 9, baseDelay },
    );
    let token = await strategy.acquireInitialRetryToken("");
    for (;;) {
      asked();
      token = await strategy.refreshRetryTokenForRetry(token, { errorType });
    }
  };
}

function ofCockatiel(generator: typeof fullJitterGenerator): Library["run"] {
  return async (asked) => {
    let backoff = new ExponentialBackoff({ generator: generator as never }).next();
    for (let retry = 0; retry < 12; retry++) {
      asked();
      await wait(backoff.duration);
      backoff = backoff.next(undefined);
    }
  };
}

const libraries: Readonly<Record<string, Library>> = {
  "the AWS SDK": { policy: { preset: "aws-sdk" }, run: ofSmithy("TRANSIENT") },
  "the AWS SDK when it is throttled": {
    policy: { preset: "aws-sdk" },
    wasThrottled: true,
    run: ofSmithy("THROTTLING"),
  },
  "the DynamoDB client": { policy: { preset: "dynamodb" }, run: ofSmithy("TRANSIENT", 25) },
  "exponential-backoff": {
    policy: { preset: "exponential-backoff" },
    run: (asked) => backOff(() => (asked(), fail())),
  },
  "exponential-backoff with full jitter": {
    policy: { preset: "exponential-backoff", retry: { jitter: "0%..100%" } },
    run: (asked) => backOff(() => (asked(), fail()), { jitter: "full" }),
  },
  "cockatiel without jitter": {
    policy: { preset: "cockatiel-retry", retry: { jitter: "100%" } },
    run: ofCockatiel(noJitterGenerator),
  },
  "cockatiel with full jitter": {
    policy: { preset: "cockatiel-retry" },
    run: ofCockatiel(fullJitterGenerator),
  },
  "cockatiel with half jitter": {
    policy: { preset: "cockatiel-retry", retry: { jitter: "50%..100%" } },
    run: ofCockatiel(halfJitterGenerator),
  },
};

describe("retries", () => {
  useLibraryClock();

  it.each(Object.entries(libraries))(
    "use the same backoff as %s",
    async (name, { policy, wasThrottled, run }) => {
      const { retry } = callPolicy.parse(policy);
      for (let seed = 0; seed < 5; seed++) {
        const askedMs: number[] = [];
        vi.spyOn(Math, "random").mockImplementation(new SeededRandom(`${name} ${seed}`).next);
        const over = run(() => void askedMs.push(Date.now())).catch(() => undefined);
        await vi.runAllTimersAsync();
        await over;
        const waits = askedMs.slice(1).map((ms, index) => ms - askedMs[index]!);
        expect(waits.length).toBeGreaterThanOrEqual(8);
        const drawn = new SeededRandom(`${name} ${seed}`);
        const isDrawn = retry!.jitter[0] !== retry!.jitter[1];
        waits.forEach((ms, index) => {
          const spread = isDrawn ? drawn.next() : 0;
          const mine = retryBackoffUs(retry!, index + 1, wasThrottled === true, 0, spread, 0) / 1000;
          // Libraries round up or down to whole milliseconds, and a timer takes at least 1 ms.
          expect(Math.abs(ms - Math.max(1, mine)), `seed ${seed}, retry ${index + 1}`).toBeLessThanOrEqual(1);
        });
      }
    },
  );

  it("consume the retry budget as in the AWS SDK", async () => {
    const { retryBudget: knobs } = callPolicy.parse({ preset: "aws-sdk" });
    let refused = 0;
    for (let seed = 0; seed < 5; seed++) {
      const drawn = new SeededRandom(`budget ${seed}`);
      const strategy = new StandardRetryStrategy(3);
      const budget = { tokens: knobs!.maxTokens };
      let failing = 0.5;
      for (let call = 0; call < 200; call++) {
        if (drawn.next() < 0.05) failing = drawn.next();
        let token = await strategy.acquireInitialRetryToken("");
        let price = 0;
        for (let attempt = 1; ; attempt++) {
          if (drawn.next() >= failing) {
            strategy.recordSuccess(token);
            recordSuccess(budget, knobs!, price);
            break;
          }
          const wasThrottled = drawn.next() < 0.5;
          const errorType = wasThrottled ? "THROTTLING" : "TRANSIENT";
          const next = strategy.refreshRetryTokenForRetry(token, { errorType }).catch(() => undefined);
          await vi.runAllTimersAsync();
          const renewed = await next;
          const isPaid = attempt < 3 && tryChargeRetry(budget, knobs!, wasThrottled);
          if (attempt < 3 && !isPaid) refused++;
          expect([seed, call, renewed !== undefined, strategy.getCapacity()]).toEqual([
            seed,
            call,
            isPaid,
            budget.tokens,
          ]);
          if (renewed === undefined) break;
          token = renewed;
          price = retryCostOf(knobs!, wasThrottled);
        }
      }
    }
    expect(refused).toBeGreaterThan(0);
  });
});
