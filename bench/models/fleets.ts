/** Generates fleets of 50 to 100 replicas. Each has one of the features that scaled runs accept. */
import { hashValue } from "../../src/base/index.ts";

type Settings = Readonly<Record<string, unknown>>;

/** What a feature adds to a fleet with timeouts, retries and one pause. */
interface Feature {
  readonly service?: Settings;
  readonly policy?: Settings;
  readonly clients?: Settings;
  readonly others?: Settings;
  readonly fault?: Settings;
  readonly network?: Settings;
  /** Whether the feature prevents a collapse. */
  readonly isProtected?: boolean;
}

interface Shape {
  readonly replicas: number;
  readonly concurrency: number;
  /** The highest sustainable request rate, per second. */
  readonly capacity: number;
  /** The duration of the fault, in milliseconds. */
  readonly faultMs: number;
}

const MEAN_MS = 50;
const THINK_S = 5;
const RETRIES = { timeout: "500ms", retry: { maxAttempts: 3 } };

const balanced = (algorithm: string, replicas = 1): Feature => ({
  others: { proxy: { program: "load-balancer", replicas, calls: "api", algorithm } },
  clients: { calls: "proxy" },
});
const limited = (service: Settings): Feature => ({ service, isProtected: true });
const guarded = (policy: Settings): Feature => ({ policy, isProtected: true });
const frontend = ({ replicas, concurrency }: Shape, service: Settings): Feature => ({
  others: { web: { replicas, concurrency: 100 * concurrency, serviceTime: "1ms", ...service } },
  clients: { calls: "web", policy: { timeout: "5s" } },
});

const FEATURES: Readonly<Record<string, (shape: Shape) => Feature>> = {
  retries: () => ({}),
  backoff: () => ({
    policy: { retry: { maxAttempts: 4, initialBackoff: "100ms", multiplier: 2, jitter: "0%..100%" } },
  }),
  "constant service time": () => ({ service: { serviceTime: `${MEAN_MS}ms` } }),
  errors: () => ({ service: { errorRate: 0.05 } }),
  "message loss": () => ({ network: { loss: 0.005, latency: "1ms..5ms" } }),
  hedging: () => ({ policy: { retry: { maxAttempts: 1 }, hedging: { delay: "400ms", maxAttempts: 3 } } }),
  "shared cores": ({ concurrency }) => ({ service: { concurrency: 4 * concurrency, cores: concurrency } }),
  // The mean is the median times exp(σ² / 2).
  "lognormal service time": () => ({
    service: { serviceTime: `lognormal(${(MEAN_MS / 2.054).toFixed(2)}ms, 1.2)` },
  }),
  slowdown: ({ faultMs }) => ({ fault: { "slow-node": "api", factor: 5, for: `${1.3 * faultMs}ms` } }),
  "load spike": ({ capacity, faultMs }) => ({
    fault: { load: "users", to: `${1.6 * capacity}/s`, for: `${faultMs}ms` },
  }),
  crash: ({ faultMs }) => ({ fault: { crash: "api", for: `${faultMs}ms` }, isProtected: true }),
  "round robin": () => balanced("round-robin"),
  "random balancer": () => balanced("random", 2),
  "two choices": () => balanced("power-of-two-choices", 2),
  "least connections": () => balanced("least-connections"),
  "two tiers": (shape) => frontend(shape, { calls: "api", policy: RETRIES }),
  "pool and fallback": (shape) => ({
    ...frontend(shape, {
      policy: RETRIES,
      pools: { api: { size: 3 * shape.concurrency, acquireTimeout: "100ms" } },
      endpoints: { read: { parallel: [{ serviceTime: "5ms" }, { call: "api", pool: "api" }] } },
    }),
    isProtected: true,
  }),
  "queue size": ({ concurrency }) => limited({ queueSize: 2 * concurrency }),
  "adaptive limit": ({ concurrency }) =>
    limited({
      maxInFlight: {
        algorithm: "aimd",
        initialLimit: 2 * concurrency,
        minLimit: concurrency,
        latencyThreshold: "200ms",
      },
    }),
  CoDel: () => limited({ loadShedding: "codel" }),
  LIFO: () => limited({ queueDiscipline: "lifo" }),
  "queue timeout": () => limited({ queueTimeout: "200ms" }),
  "rate limit": ({ capacity, replicas }) =>
    limited({ rateLimit: `${Math.round((0.8 * capacity) / replicas)}/s` }),
  cancellation: () => ({ ...limited({ cancellable: true }), policy: { propagateCancellation: true } }),
  "retry budget": () => guarded({ retryBudget: { maxTokens: 50 } }),
  "circuit breaker": () =>
    guarded({
      circuitBreaker: { failureRateThreshold: 0.5, window: 20, minCalls: 20, openDuration: "500ms" },
    }),
  "adaptive throttling": () => guarded({ adaptiveThrottling: { multiplier: 2, window: "2s" } }),
  bulkhead: ({ concurrency }) => guarded({ bulkhead: 3 * concurrency }),
  "client rate limit": ({ capacity, replicas }) =>
    guarded({ rateLimit: `${Math.round((0.7 * capacity) / replicas)}/s` }),
  "closed loop": () => ({ clients: { thinkTime: `exponential(${THINK_S}s)` } }),
};

export const FEATURE_NAMES = Object.keys(FEATURES);

export interface GeneratedFleet {
  /** The scenario, as plain data. */
  readonly scenario: object;
  /** Whether the fleet recovers at any load below its capacity, so that it has no recovery threshold. */
  readonly isProtected: boolean;
  /** The path of the setting that determines the load. */
  readonly loadPath: string;
  /** Returns the value of that setting for a fraction of the capacity. */
  readonly loadAt: (utilization: number) => string;
}

/** Returns a fleet with the given feature. `seed` determines its size and the duration of its fault. */
export function generateFleet(feature: string, seed: number): GeneratedFleet {
  const draw = (name: string, count: number): number =>
    Number.parseInt(hashValue([feature, seed, name]).slice(0, 8), 16) % count;
  const [replicas, concurrency] = [50 + draw("replicas", 51), 3 + draw("concurrency", 4)];
  const capacity = (replicas * concurrency * 1_000) / MEAN_MS;
  const shape = { replicas, concurrency, capacity, faultMs: 600 + 50 * draw("fault", 7) };
  const {
    service,
    policy,
    clients,
    others,
    fault,
    network = {},
    isProtected = false,
  } = FEATURES[feature]!(shape);
  const isClosed = clients !== undefined && "thinkTime" in clients;
  const users = {
    calls: "api",
    count: replicas,
    ...(!isClosed && { rate: `${capacity / 2}/s` }),
    mix: { read: 1 },
    policy: { ...RETRIES, ...policy },
    ...clients,
  };
  return {
    scenario: {
      lightcone: 2,
      title: `A fleet with ${feature}`,
      services: {
        api: { replicas, concurrency, serviceTime: `exponential(${MEAN_MS}ms)`, ...service },
        ...others,
      },
      clients: { users },
      network,
      faults: [{ at: "1s", ...(fault ?? { pause: "api", for: `${shape.faultMs}ms` }) }],
      run: { until: "10s", record: "metrics" },
    },
    isProtected,
    loadPath: `clients.users.${isClosed ? "count" : "rate"}`,
    loadAt: (utilization) =>
      `${Math.round(utilization * capacity * (isClosed ? THINK_S : 1))}${isClosed ? "" : "/s"}`,
  };
}
