import type * as z from "zod";
import type { Versioned } from "../preset.ts";
import type { policyFields } from "./fields.ts";

/** A library's default behavior, expressed as a scenario policy. */
export interface Preset extends Versioned {
  readonly library: string;
  readonly policy: z.input<typeof policyFields>;
}

const serverErrors = ["error", "throttled", "rejected"] as const;
const allFailures = [
  ...serverErrors,
  "timeout",
  "disconnected",
  "circuit-open",
  "client-rate-limited",
  "bulkhead-full",
  "client-throttled",
] as const;

const awsRetry = {
  maxAttempts: 3,
  initialBackoff: "50ms",
  throttledBackoff: "1s",
  multiplier: 2,
  maxBackoff: "20s",
  jitter: "0%..100%",
  retryOn: [...serverErrors, "timeout", "disconnected"],
  retryAfter: { maxExtra: "5s", onExceeded: "clamp" },
} satisfies Preset["policy"]["retry"];

const awsBudget = { maxTokens: 500, retryCost: 14, throttledRetryCost: 5, successCredit: 1, refund: true };

const cockatielBreaker = {
  openDuration: "10s",
  compat: { lazyHalfOpen: true, retainOnClose: "try", lateResults: "counts", countLocalRejections: true },
} satisfies Preset["policy"]["circuitBreaker"];

const cockatielRetry = {
  maxAttempts: "unlimited",
  initialBackoff: "128ms",
  multiplier: 2,
  maxBackoff: "30s",
  retryOn: [...allFailures],
} satisfies Preset["policy"]["retry"];

const cockatielVersions = ["3.2.1", "4.0.0"];

/**
 * Presets by name. For libraries that are development dependencies, `test/rpc/policy` compares the preset with the real
 * library. Settings for which a library has no default are omitted.
 */
export const PRESETS: Readonly<Record<string, Preset>> = {
  failover: {
    library: "A client of a replicated store, and the default without a `policy`",
    versions: [],
    policy: {
      timeout: "500ms",
      deadline: "2s",
      acceptLateResponses: true,
      retry: {
        maxAttempts: "unlimited",
        retryOn: ["no-leader", "timeout", "disconnected"],
        target: "failover",
        initialBackoff: "20ms",
        jitter: "50%..150%",
      },
    },
  },
  proxy: {
    library: "A reverse proxy, and the default for a load balancer without a `policy`",
    versions: [],
    policy: {
      timeout: "1min",
      retry: {
        maxAttempts: 1,
        retryOn: ["rejected", "disconnected", "timeout"],
        initialBackoff: 0,
        multiplier: 1,
        maxBackoff: "1h",
        jitter: "100%",
        retryAfter: { max: 0 },
      },
    },
  },
  "aws-sdk": {
    library: "AWS SDK for JavaScript v3 (@smithy/core)",
    versions: ["3.43.3", "3.43.2"],
    policy: { retry: awsRetry, retryBudget: awsBudget },
  },
  dynamodb: {
    library: "its DynamoDB client",
    versions: ["3.43.3", "3.43.2"],
    policy: { retry: { ...awsRetry, maxAttempts: 4, initialBackoff: "25ms" }, retryBudget: awsBudget },
  },
  grpc: {
    library: "@grpc/grpc-js with a retryPolicy and retryThrottling, as in its documentation",
    versions: ["1.14.7"],
    policy: {
      propagateCancellation: true,
      propagateDeadline: true,
      retry: {
        maxAttempts: 4,
        initialBackoff: "100ms",
        multiplier: 2,
        maxBackoff: "1s",
        jitter: "80%..120%",
        retryOn: ["rejected", "disconnected"],
      },
      retryBudget: { maxTokens: 10, retryCost: 0, failureCost: 1, successCredit: 0.1, threshold: "50%" },
    },
  },
  undici: {
    library: "undici's RetryAgent",
    versions: ["7.30.5", "8.14.1"],
    policy: {
      retry: {
        maxAttempts: 6,
        initialBackoff: "500ms",
        multiplier: 2,
        maxBackoff: "30s",
        jitter: "100%",
        retryOn: [...serverErrors, "disconnected"],
        retryMethods: "safe",
        retryAfter: { max: "30s", onExceeded: "clamp" },
      },
    },
  },
  got: {
    library: "got",
    versions: ["14.6.6", "16.3.2"],
    policy: {
      retry: {
        maxAttempts: 3,
        initialBackoff: "1s",
        multiplier: 2,
        maxBackoff: "1h",
        jitter: "100%",
        additiveJitter: "100ms",
        retryOn: [...serverErrors, "timeout", "disconnected"],
        retryMethods: "safe",
        retryAfter: { onExceeded: "fail" },
      },
    },
  },
  ky: {
    library: "ky",
    versions: ["1.14.3", "2.2.0"],
    policy: {
      timeout: "10s",
      retry: {
        maxAttempts: 3,
        initialBackoff: "300ms",
        multiplier: 2,
        maxBackoff: "1h",
        jitter: "100%",
        retryOn: [...serverErrors, "disconnected"],
        retryMethods: "safe",
      },
    },
  },
  "axios-retry": {
    library: "axios-retry with its exponentialDelay",
    versions: ["4.5.0"],
    policy: {
      retry: {
        maxAttempts: 4,
        initialBackoff: "200ms",
        multiplier: 2,
        maxBackoff: "1h",
        jitter: "100%..120%",
        retryOn: [...serverErrors, "disconnected"],
        retryMethods: "safe",
      },
    },
  },
  "p-retry": {
    library: "p-retry",
    versions: ["7.1.1", "9.0.0"],
    policy: {
      retry: {
        maxAttempts: 11,
        initialBackoff: "1s",
        multiplier: 2,
        maxBackoff: "1h",
        jitter: "100%",
        capAfterJitter: true,
        retryOn: [...allFailures],
      },
    },
  },
  "exponential-backoff": {
    library: "exponential-backoff",
    versions: ["3.1.3"],
    policy: {
      retry: {
        maxAttempts: 10,
        initialBackoff: "100ms",
        multiplier: 2,
        maxBackoff: "1h",
        jitter: "100%",
        retryOn: [...allFailures],
      },
    },
  },
  "cockatiel-retry": {
    library: "cockatiel's ExponentialBackoff with full jitter",
    versions: cockatielVersions,
    policy: { retry: { ...cockatielRetry, jitter: "0%..100%" } },
  },
  "cockatiel-consecutive": {
    library: "cockatiel's ConsecutiveBreaker, 5 failures",
    versions: cockatielVersions,
    policy: { circuitBreaker: { ...cockatielBreaker, consecutiveFailures: 5 } },
  },
  "cockatiel-count": {
    library: "cockatiel's CountBreaker, half of 100 calls",
    versions: cockatielVersions,
    policy: {
      circuitBreaker: { ...cockatielBreaker, failureRateThreshold: "50%", window: 100, minCalls: 100 },
    },
  },
  "cockatiel-sampling": {
    library: "cockatiel's SamplingBreaker, half of the calls in 10 s",
    versions: cockatielVersions,
    policy: {
      circuitBreaker: {
        ...cockatielBreaker,
        failureRateThreshold: "50%",
        window: "10s",
        buckets: 10,
        minCalls: 100,
        compat: { ...cockatielBreaker.compat, windowAdvance: "calls" },
      },
    },
  },
  opossum: {
    library: "opossum",
    versions: ["9.0.0", "10.0.0"],
    policy: {
      timeout: "10s",
      circuitBreaker: {
        failureRateThreshold: "50%",
        window: "10s",
        buckets: 10,
        minCalls: 0,
        openDuration: "30s",
        compat: { countShortCircuited: true, countLocalRejections: true, retainOnClose: "all" },
      },
    },
  },
  brakes: {
    library: "brakes",
    versions: ["3.1.0"],
    policy: {
      timeout: "15s",
      circuitBreaker: {
        failureRateThreshold: "50%",
        window: "1min",
        buckets: 60,
        minCalls: 101,
        openDuration: "30s",
        halfOpenCalls: 0,
        compat: { evaluateOnSuccess: true, lateResults: "good-counts" },
      },
    },
  },
  disyuntor: {
    library: "disyuntor",
    versions: ["3.5.0"],
    policy: {
      timeout: "2s",
      circuitBreaker: {
        consecutiveFailures: 5,
        openDuration: ["15s", "30s"],
        compat: { openTimerStart: "failure", lazyHalfOpen: true, closeOnLateSuccess: true },
      },
    },
  },
  mollitia: {
    library: "mollitia's SlidingCountBreaker",
    versions: ["0.1.1"],
    policy: {
      circuitBreaker: {
        failureRateThreshold: "50%",
        window: 10,
        minCalls: 10,
        openDuration: "1min",
        halfOpenCalls: 2,
        halfOpenFailureThreshold: "50%",
        compat: { inclusiveThreshold: true },
      },
    },
  },
  kafkajs: {
    library: "kafkajs",
    versions: ["2.2.4"],
    policy: {
      retry: {
        maxAttempts: 6,
        initialBackoff: "300ms",
        multiplier: 2,
        maxBackoff: "30s",
        jitter: "80%..120%",
        compoundJitter: true,
        retryOn: [...serverErrors, "timeout", "disconnected"],
      },
    },
  },
  "rate-limiter-flexible": {
    library: "rate-limiter-flexible",
    versions: ["11.6.2", "11.10.0"],
    policy: { rateLimit: { algorithm: "fixed-window" } },
  },
};
