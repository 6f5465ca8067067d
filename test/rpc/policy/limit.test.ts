import { TokenBucket } from "limiter";
import { RateLimiterMemory } from "rate-limiter-flexible";
import { describe, expect, it, vi } from "vitest";
import { callPolicy } from "../../../src/rpc/index.ts";
import {
  createRateLimitState,
  RATE_LIMIT_ALGORITHMS,
  rateLimitAllows,
  retryAfterUs,
} from "../../../src/rpc/policy/limit.ts";
import { SeededRandom, nowUs, useLibraryClock } from "./library-clock.ts";

interface Library {
  readonly policy: Parameters<typeof callPolicy.parse>[0];
  readonly perUs?: number;
  create(): () => boolean | Promise<boolean>;
}

function ofFlexible(blockDuration: number): Library["create"] {
  return () => {
    const limiter = new RateLimiterMemory({ points: 10, duration: 1, blockDuration });
    return () =>
      limiter.consume("caller").then(
        () => true,
        () => false,
      );
  };
}

const libraries: Readonly<Record<string, Library>> = {
  "rate-limiter-flexible": {
    policy: { preset: "rate-limiter-flexible@11", rateLimit: { rate: "10/s" } },
    create: ofFlexible(0),
  },
  "rate-limiter-flexible that blocks": {
    policy: { preset: "rate-limiter-flexible", rateLimit: { rate: "10/s", blockDuration: "3s" } },
    create: ofFlexible(3),
  },
  "rate-limiter-flexible that blocks for less than its window": {
    policy: { preset: "rate-limiter-flexible", rateLimit: { rate: "10/s", blockDuration: "250ms" } },
    create: ofFlexible(0.25),
  },
  "limiter's TokenBucket": {
    policy: { rateLimit: "8/s" },
    // The library's tokens are floating-point fractions. They are exact with an interval of 1024 ms, but with 1 s a
    // token can arrive slightly late.
    perUs: 1_024_000,
    create: () => {
      const bucket = new TokenBucket({ bucketSize: 8, tokensPerInterval: 8, interval: 1024 });
      bucket.content = 8;
      return () => bucket.tryRemoveTokens(1);
    },
  },
};

describe("the rate limiter admits the same requests as", () => {
  useLibraryClock();

  it.each(Object.entries(libraries))("%s", async (name, { policy, perUs, create }) => {
    const { rateLimit } = callPolicy.parse(policy);
    const knobs = { ...rateLimit!, perUs: perUs ?? rateLimit!.perUs };
    const differences: [run: number, request: number][] = [];
    for (let run = 0; run < 4; run++) {
      const drawn = new SeededRandom(`${name} ${run}`);
      const passes = create();
      const model = createRateLimitState(knobs, nowUs());
      let gaps = [1, 90, 110];
      for (let request = 0; request < 250; request++) {
        if (drawn.next() < 0.03)
          gaps = drawn.oneOf([
            [1, 3],
            [80, 95, 99, 128],
            [100, 101],
            [30, 60, 250],
            [500, 1001, 3001],
          ]);
        if (rateLimitAllows(model, knobs, nowUs()) !== (await passes())) differences.push([run, request]);
        await vi.advanceTimersByTimeAsync(drawn.oneOf(gaps));
      }
    }
    expect(differences).toEqual([]);
  });
});

describe.each(RATE_LIMIT_ALGORITHMS)("%s under overload", (by) => {
  const admitted = (limit: { rate: string; blockDuration?: string }): number => {
    const policy = callPolicy.parse({ rateLimit: { ...limit, algorithm: by } }).rateLimit!;
    const model = createRateLimitState(policy, 0);
    const timesUs = Array.from({ length: 20_000 }, (_, index) => index * 10_000);
    return timesUs.filter((us) => rateLimitAllows(model, policy, us) && us >= 100e6).length;
  };

  it.each([
    ["1/s", 100],
    ["2/s", 200],
    ["7/5s", 140],
    ["10/10s", 100],
    ["1/500ms", 200],
  ])("%s admits %i requests in 100 s", (rate, expected) => expect(admitted({ rate })).toBe(expected));

  if (by === "fixed-window") return;
  it("a short block duration does not raise the rate", () => {
    expect(admitted({ rate: "10/10s", blockDuration: "10ms" })).toBe(100);
  });
});

it.each(["Infinity/s", "1/0s", "1/1.5us", "1/e3s", "1/"])("rejects the rate %s", (limit) => {
  expect(callPolicy.safeParse({ rateLimit: limit }).success).toBe(false);
});

describe("a sliding log", () => {
  it("enforces the limit in every interval of the window's length", () => {
    const { rateLimit: knobs } = callPolicy.parse({ rateLimit: { rate: "3/s", algorithm: "sliding-log" } });
    const model = createRateLimitState(knobs!, 0);
    const passed = [0, 0.5, 0.9, 0.95, 1, 1.4, 1.5, 1.9].filter((s) =>
      rateLimitAllows(model, knobs!, s * 1e6),
    );
    expect(passed).toEqual([0, 0.5, 0.9, 1, 1.5, 1.9]);
  });
});

describe("a token bucket", () => {
  it("admits at most the burst size plus the refill in any interval", () => {
    const { rateLimit: knobs } = callPolicy.parse({ rateLimit: { rate: "10/s", burst: 4 } });
    const drawn = new SeededRandom("bucket");
    const model = createRateLimitState(knobs!, 0);
    const passed: number[] = [];
    for (let us = 0; us < 20_000_000; us += drawn.oneOf([1, 30_000, 99_999, 700_000]))
      if (rateLimitAllows(model, knobs!, us)) passed.push(us);
    const excess = passed.flatMap((from, first) =>
      passed.slice(first).map((to, count) => count + 1 - (4 + (to - from) / 100_000)),
    );
    expect(Math.max(...excess)).toBeLessThanOrEqual(0);
  });
});

describe("a sliding window", () => {
  it("weights the previous window by its overlap with the sliding window", () => {
    const { rateLimit: knobs } = callPolicy.parse({
      rateLimit: { rate: "10/s", algorithm: "sliding-window" },
    });
    const drawn = new SeededRandom("sliding");
    const model = createRateLimitState(knobs!, 0);
    const passed: number[] = [];
    for (let ms = 0; ms < 30_000; ms += drawn.oneOf([1, 5, 20, 300])) {
      const begin = Math.floor(ms / 1000) * 1000;
      const before = passed.filter((one) => one >= begin - 1000 && one < begin).length;
      const now = passed.filter((one) => one >= begin).length;
      const mayPass = before * (1000 - (ms - begin)) + now * 1000 < 10 * 1000;
      expect([ms, rateLimitAllows(model, knobs!, ms * 1000)]).toEqual([ms, mayPass]);
      if (mayPass) passed.push(ms);
    }
  });
});

describe("the retry-after delay", () => {
  const knobs = RATE_LIMIT_ALGORITHMS.flatMap((by) =>
    ["1/s", "7/s", "100/min"].flatMap((rate) =>
      ["0", "50ms"].map(
        (block) => callPolicy.parse({ rateLimit: { rate, algorithm: by, blockDuration: block } }).rateLimit!,
      ),
    ),
  );

  it.each([...knobs, callPolicy.parse({ rateLimit: { rate: "3/s", blockDuration: "5s" } }).rateLimit!])(
    "is exact: $algorithm, $calls in $perUs µs, blocks for $blockDurationUs µs",
    (policy) => {
      const drawn = new SeededRandom(`${policy.algorithm} ${policy.calls}`);
      for (let run = 0, timeUs = 0; run < 60; run++) {
        const limit = createRateLimitState(policy, timeUs);
        for (let asked = 0; asked < 40; asked++) {
          timeUs += drawn.oneOf([0, 1, 999, 80_123, 333_333]);
          if (rateLimitAllows(limit, policy, timeUs)) continue;
          const againUs = timeUs + retryAfterUs(limit, policy, timeUs);
          expect(rateLimitAllows(structuredClone(limit), policy, againUs - 1)).toBe(false);
          expect(rateLimitAllows(limit, policy, againUs)).toBe(true);
          timeUs = againUs;
        }
      }
    },
  );
});
