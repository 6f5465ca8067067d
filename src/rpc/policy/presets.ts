import type * as z from "zod";
import type { Versioned } from "../preset.ts";
import type { writtenPolicy } from "./fields.ts";

/** The behaviour of a library with its own defaults, in the words of a document. */
export interface Preset extends Versioned {
  readonly library: string;
  readonly policy: z.input<typeof writtenPolicy>;
}

const unlimited = Number.MAX_SAFE_INTEGER;
const answers = ["error", "throttled", "refused"] as const;
const all = [...answers, "timeout", "disconnected", "breaker", "limit", "room", "throttle"] as const;

const awsRetry = {
  attempts: 3,
  wait: "50ms",
  throttledWait: "1s",
  factor: 2,
  upTo: "20s",
  jitter: "0%..100%",
  on: [...answers, "timeout", "disconnected"],
  retryAfter: { over: "5s", beyond: "wait" },
} satisfies Preset["policy"]["retry"];

const awsBudget = { tokens: 500, retry: 14, throttled: 5, success: 1, refund: true };

const cockatielBreaker = {
  openFor: "10s",
  whenAsked: true,
  keeps: "try",
  late: "counts",
  countsFull: true,
} satisfies Preset["policy"]["breaker"];

const cockatielRetry = {
  attempts: unlimited,
  wait: "128ms",
  factor: 2,
  upTo: "30s",
  on: [...all],
} satisfies Preset["policy"]["retry"];

const cockatielVersions = ["3.2.1", "4.0.0"];

/**
 * Presets by name. `test/rpc/policy` compares those whose libraries are development dependencies with the libraries themselves. What
 * a library leaves to its user is left out here, too.
 */
export const PRESETS: Readonly<Record<string, Preset>> = {
  "aws-sdk": {
    library: "AWS SDK for JavaScript v3 (@smithy/core)",
    versions: ["3.43.3", "3.43.2"],
    policy: { retry: awsRetry, budget: awsBudget },
  },
  dynamodb: {
    library: "its DynamoDB client",
    versions: ["3.43.3", "3.43.2"],
    policy: { retry: { ...awsRetry, attempts: 4, wait: "25ms" }, budget: awsBudget },
  },
  grpc: {
    library: "@grpc/grpc-js with a retryPolicy and retryThrottling, as in its documentation",
    versions: ["1.14.7"],
    policy: {
      cancels: true,
      propagates: true,
      retry: {
        attempts: 4,
        wait: "100ms",
        factor: 2,
        upTo: "1s",
        jitter: "80%..120%",
        on: ["refused", "disconnected"],
      },
      budget: { tokens: 10, retry: 0, failure: 1, success: 0.1, above: "50%" },
    },
  },
  undici: {
    library: "undici's RetryAgent",
    versions: ["7.30.5", "8.14.1"],
    policy: {
      retry: {
        attempts: 6,
        wait: "500ms",
        factor: 2,
        upTo: "30s",
        jitter: "100%",
        on: [...answers, "disconnected"],
        onlySafe: true,
        retryAfter: { upTo: "30s", beyond: "wait" },
      },
    },
  },
  got: {
    library: "got",
    versions: ["14.6.6", "16.3.2"],
    policy: {
      retry: {
        attempts: 3,
        wait: "1s",
        factor: 2,
        upTo: "1h",
        jitter: "100%",
        extra: "100ms",
        on: [...answers, "timeout", "disconnected"],
        onlySafe: true,
        retryAfter: { beyond: "give-up" },
      },
    },
  },
  ky: {
    library: "ky",
    versions: ["1.14.3", "2.2.0"],
    policy: {
      timeout: "10s",
      retry: {
        attempts: 3,
        wait: "300ms",
        factor: 2,
        upTo: "1h",
        jitter: "100%",
        on: [...answers, "disconnected"],
        onlySafe: true,
      },
    },
  },
  "axios-retry": {
    library: "axios-retry with its exponentialDelay",
    versions: ["4.5.0"],
    policy: {
      retry: {
        attempts: 4,
        wait: "200ms",
        factor: 2,
        upTo: "1h",
        jitter: "100%..120%",
        on: [...answers, "disconnected"],
        onlySafe: true,
      },
    },
  },
  "p-retry": {
    library: "p-retry",
    versions: ["7.1.1", "9.0.0"],
    policy: {
      retry: { attempts: 11, wait: "1s", factor: 2, upTo: "1h", jitter: "100%", capLast: true, on: [...all] },
    },
  },
  "exponential-backoff": {
    library: "exponential-backoff",
    versions: ["3.1.3"],
    policy: { retry: { attempts: 10, wait: "100ms", factor: 2, upTo: "1h", jitter: "100%", on: [...all] } },
  },
  "cockatiel-retry": {
    library: "cockatiel's ExponentialBackoff with full jitter",
    versions: cockatielVersions,
    policy: { retry: { ...cockatielRetry, jitter: "0%..100%" } },
  },
  "cockatiel-consecutive": {
    library: "cockatiel's ConsecutiveBreaker, of 5 failures",
    versions: cockatielVersions,
    policy: { breaker: { ...cockatielBreaker, opens: 5 } },
  },
  "cockatiel-count": {
    library: "cockatiel's CountBreaker, half of 100 calls",
    versions: cockatielVersions,
    policy: { breaker: { ...cockatielBreaker, opens: "50%", of: 100, atLeast: 100 } },
  },
  "cockatiel-sampling": {
    library: "cockatiel's SamplingBreaker, half of the calls in 10 s",
    versions: cockatielVersions,
    policy: {
      breaker: { ...cockatielBreaker, opens: "50%", of: "10s", slots: 10, movedBy: "calls", atLeast: 100 },
    },
  },
  opossum: {
    library: "opossum",
    versions: ["9.0.0", "10.0.0"],
    policy: {
      timeout: "10s",
      breaker: {
        opens: "50%",
        of: "10s",
        slots: 10,
        atLeast: 0,
        countsRefused: true,
        countsFull: true,
        openFor: "30s",
        keeps: "all",
      },
    },
  },
  brakes: {
    library: "brakes",
    versions: ["3.1.0"],
    policy: {
      timeout: "15s",
      breaker: {
        opens: "50%",
        of: "1min",
        slots: 60,
        atLeast: 101,
        atSuccess: true,
        openFor: "30s",
        tries: 0,
        late: "good-counts",
      },
    },
  },
  disyuntor: {
    library: "disyuntor",
    versions: ["3.5.0"],
    policy: {
      timeout: "2s",
      breaker: { opens: 5, openFor: ["15s", "30s"], since: "failure", whenAsked: true, goodCloses: true },
    },
  },
  mollitia: {
    library: "mollitia's SlidingCountBreaker",
    versions: ["0.1.1"],
    policy: {
      breaker: {
        opens: "50%",
        reached: true,
        of: 10,
        atLeast: 10,
        openFor: "1min",
        tries: 2,
        triesFail: "50%",
      },
    },
  },
  kafkajs: {
    library: "kafkajs",
    versions: ["2.2.4"],
    policy: {
      retry: {
        attempts: 6,
        wait: "300ms",
        factor: 2,
        upTo: "30s",
        jitter: "80%..120%",
        compounds: true,
        on: [...answers, "timeout", "disconnected"],
      },
    },
  },
  "rate-limiter-flexible": {
    library: "rate-limiter-flexible",
    versions: ["11.6.2"],
    policy: { limit: { by: "window" } },
  },
};
