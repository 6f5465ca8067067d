/** The differences between versions 1 and 2 of the scenario format. No code outside this folder uses a version 1 name. */
import { isRecord } from "../../base/index.ts";
import { valueAtPath } from "../parse/source-location.ts";
import { migrateCheckName, migrateExpression, migrateMetricName } from "./v1-names.ts";
import { migrateScenarioName } from "./v1-scenarios.ts";

/** Describes how a value and its key change. The rule for a list applies to each of its items. */
export interface Rule {
  /** The new key. `a.b` moves the entry into the nested map `a`. A function chooses the key by the value. */
  readonly key?: string | ((value: unknown) => string);
  /** Rules for the entries of a map, by old key. A string is short for `{ key }`. */
  readonly keys?: Readonly<Record<string, Rule | string>>;
  /** How to convert each value of a map whose keys are user-defined names, such as `services`. */
  readonly each?: Rule;
  /** New scalar values, by the text of the old value. */
  readonly values?: Readonly<Record<string, string>>;
  /** Converts a scalar that `values` does not list. */
  readonly convert?: (text: string) => string;
  /** Chooses the rule for an entry by its value. `get` returns the value of another key of the same map. */
  readonly choose?: (value: unknown, get: (key: string) => unknown) => Rule;
  /** Marks a map with entries that move into its `policy`. Their new keys start with `policy.`. */
  readonly policy?: PolicyMove;
  /** Rewrites a check name, which is a scalar or the only key of a map. */
  readonly check?: (text: string) => string;
  /**
   * Converts a metric name or an expression. Call it only on version 1 text. It renames `throughput` to `goodput`,
   * which is wrong in version 2, where `throughput` is a different metric.
   */
  readonly text?: (text: string) => string;
  /**
   * Marks a map that overrides settings by path. Each of its values is converted by the rule for the setting that it
   * overrides.
   *
   * - `param`: a parameter definition. In `{ path: network.loss, choices: [0, 0.1] }`, the choices are converted like
   *   values of `network.loss`.
   * - `settings`: a map from paths or parameter names to values, such as a claim's `with: { network.loss: 0.1 }`.
   */
  readonly kind?: "param" | "settings";
  /** Chooses the rule for a map by its contents. `get` returns the value of one of its keys. */
  readonly select?: (get: (key: string) => unknown) => Rule;
}

export type Data = Readonly<Record<string, unknown>>;

/** Describes the additional settings that a `policy` needs to preserve the version 1 behavior of the moved entries. */
export interface PolicyMove {
  /** The entries that the map inherits from the map around it. */
  readonly inherited?: Data;
  /**
   * Returns additional settings by dotted path. `policy` is the whole policy, `moved` holds only the moved entries, and
   * `owner` is the map that contains the policy.
   */
  readonly implied?: (policy: unknown, moved: unknown, owner: Data) => Data;
  /** Advice for a version 2 scenario that has one of the old keys. */
  readonly advice?: string;
}

type Keys = NonNullable<Rule["keys"]>;

const RATE_LIMIT: Rule = {
  key: "rateLimit",
  keys: {
    by: {
      key: "algorithm",
      values: {
        bucket: "token-bucket",
        window: "fixed-window",
        sliding: "sliding-window",
        log: "sliding-log",
      },
    },
    block: "blockDuration",
  },
};

const LAYERS = {
  hedge: "hedging",
  throttle: "adaptiveThrottling",
  breaker: "circuitBreaker",
  limit: "rateLimit",
  room: "bulkhead",
};

const ERRORS = {
  refused: "rejected",
  room: "bulkhead-full",
  limit: "client-rate-limited",
  throttle: "client-throttled",
  breaker: "circuit-open",
};

/** The values of a client's `retry`, as values of `maxAttempts`. */
const RETRY_SWITCH = { true: "unlimited", false: "1" };

const POLICY: Rule = {
  keys: {
    like: "preset",
    grows: "timeoutMultipliers",
    propagates: "propagateDeadline",
    cancels: "propagateCancellation",
    retry: {
      keys: {
        // An old link can pass a boolean here, through a parameter that used to set `retry`.
        attempts: { key: "maxAttempts", values: RETRY_SWITCH },
        wait: "initialBackoff",
        upTo: "maxBackoff",
        factor: "multiplier",
        throttledWait: "throttledBackoff",
        extra: "additiveJitter",
        capLast: "capAfterJitter",
        compounds: "compoundJitter",
        on: { key: "retryOn", values: ERRORS },
        onlySafe: { key: "retryMethods", values: { true: "safe", false: "all" } },
        retryAfter: {
          keys: {
            upTo: "max",
            over: "maxExtra",
            beyond: { key: "onExceeded", values: { wait: "clamp", "give-up": "fail" } },
          },
        },
      },
    },
    budget: {
      key: "retryBudget",
      keys: {
        tokens: "maxTokens",
        retry: "retryCost",
        throttled: "throttledRetryCost",
        failure: "failureCost",
        success: "successCredit",
        above: "threshold",
      },
    },
    throttle: { key: LAYERS.throttle, keys: { factor: "multiplier", of: "window" } },
    breaker: {
      key: LAYERS.breaker,
      keys: {
        opens: {
          key: (value) => (/%\s*$/.test(String(value)) ? "failureRateThreshold" : "consecutiveFailures"),
        },
        of: "window",
        slots: "buckets",
        atLeast: "minCalls",
        openFor: "openDuration",
        tries: "halfOpenCalls",
        triesFail: "halfOpenFailureThreshold",
        movedBy: "compat.windowAdvance",
        reached: "compat.inclusiveThreshold",
        atSuccess: "compat.evaluateOnSuccess",
        countsRefused: "compat.countShortCircuited",
        countsFull: "compat.countLocalRejections",
        since: "compat.openTimerStart",
        whenAsked: "compat.lazyHalfOpen",
        keeps: "compat.retainOnClose",
        late: "compat.lateResults",
        goodCloses: "compat.closeOnLateSuccess",
      },
    },
    limit: RATE_LIMIT,
    room: { key: LAYERS.room, keys: { calls: "maxConcurrent", queue: "queueSize", wait: "queueTimeout" } },
    hedge: { key: LAYERS.hedge, keys: { after: "delay", attempts: "maxAttempts", atFailure: "onFailure" } },
    order: { values: LAYERS },
  },
};

const SERVICE: Keys = {
  slots: "concurrency",
  work: "serviceTime",
  room: {
    key: "maxInFlight",
    keys: {
      by: "algorithm",
      start: "initialLimit",
      least: "minLimit",
      most: "maxLimit",
      timeout: "latencyThreshold",
    },
  },
  queue: "queueDiscipline",
  patience: "queueTimeout",
  shed: { key: "loadShedding", keys: { by: "algorithm", newestFirst: "adaptiveLifo" } },
  limit: RATE_LIMIT,
  holds: "blocking",
  cancels: "cancellable",
  start: "coldStart",
  warmUp: { keys: { for: "duration", from: "initialSpeed" } },
  pauses: { keys: { every: "interval", for: "duration" } },
  contention: { keys: { at: "halfSpeedAt", power: "exponent" } },
  weights: "tenantWeights",
  calls: { keys: { share: "probability", policy: POLICY } },
  policy: POLICY,
};

const FAILURES: Rule = { values: { refused: ERRORS.refused } };
const REQUEUE: Rule = { values: { place: "original", front: "head", end: "tail" } };
const HEARTBEAT = { heartbeat: "heartbeatInterval" };

const isCount = (value: unknown): boolean => /^\d+$/.test(String(value));
const toAttempts = (retries: string): string => (isCount(retries) ? String(Number(retries) + 1) : retries);

const RETRIES: Rule = {
  key: "policy.retry",
  convert: (text) => (isCount(text) ? `{ maxAttempts: ${toAttempts(text)} }` : text),
  keys: {
    most: { key: "maxAttempts", convert: toAttempts },
    to: { key: "target", values: { rule: "algorithm", "same-then-rule": "same-then-algorithm" } },
    wait: "initialBackoff",
    on: { ...FAILURES, key: "retryOn" },
    onlyIdempotent: { key: "retryMethods", values: { true: "idempotent", false: "all" } },
  },
};

const BALANCER_POLICY: PolicyMove = {
  advice:
    "a load balancer retries as before with `policy: { preset: proxy }`, and `maxAttempts` includes the first attempt",
  implied(policy, moved, owner) {
    const retry = valueAtPath(moved, ["retry"]);
    if (!isRecord(retry)) return {};
    const preset = owner["like"] ?? owner["preset"];
    const isHaproxy = typeof preset === "string" && preset.startsWith("haproxy");
    const target = valueAtPath(policy, ["retry", "target"]);
    const staysOnNode = typeof target === "string" ? target.startsWith("same") : isHaproxy;
    const wait = valueAtPath(policy, ["retry", "initialBackoff"]) ?? (isHaproxy ? "1s" : undefined);
    const hasDefaults = preset ?? valueAtPath(policy, ["preset"]) ?? valueAtPath(owner, ["policy", "retry"]);
    return {
      ...(hasDefaults === undefined && { preset: "proxy" }),
      // In version 1, only a retry on the same node waits.
      ...(wait !== undefined &&
        ("target" in retry || "initialBackoff" in retry) && {
          "retry.initialBackoff": staysOnNode ? wait : 0,
        }),
    };
  },
};

const PROGRAM_NAMES: Readonly<Record<string, string>> = {
  balancer: "load-balancer",
  "two-phase": "two-phase-commit",
};

/** The options of each program, by its version 2 name. */
const OPTIONS: Readonly<Record<string, Keys>> = {
  service: SERVICE,
  "load-balancer": {
    like: "preset",
    rule: { key: "algorithm", values: { "two-choices": "power-of-two-choices" } },
    draws: "choiceCount",
    drawsSame: "withReplacement",
    shards: "shuffleShardSize",
    connections: { keys: { most: "max", wait: "queueTimeout" } },
    checks: {
      key: "healthCheck",
      keys: { every: "interval", down: "unhealthyThreshold", up: "healthyThreshold" },
    },
    ejects: {
      key: "passiveHealthCheck",
      keys: { failures: "maxFailures", of: "window", for: "ejectionDuration", on: FAILURES },
    },
    timeout: "policy.timeout",
    retries: {
      // A number is short for `{ most }`, so it must replace the whole of an existing map.
      choose: (value, get) =>
        isCount(value) && !isRecord(get("retries") ?? valueAtPath(get("policy"), ["retry"]))
          ? { key: "policy.retry.maxAttempts", convert: toAttempts }
          : RETRIES,
    },
    limit: RATE_LIMIT,
    work: "serviceTime",
  },
  cache: {
    entries: "capacity",
    evicts: "eviction",
    renews: "slidingTtl",
    jitter: "ttlJitter",
    absent: "negativeTtl",
    stale: "staleWhileRevalidate",
    refresh: "refreshAhead",
    delay: "flushInterval",
    writes: {
      key: "writePolicy",
      values: {
        delete: "invalidate",
        update: "write-through",
        behind: "write-behind",
        around: "write-around",
      },
    },
    work: "serviceTime",
    policy: POLICY,
  },
  queue: {
    like: "preset",
    calls: "consumer",
    room: "maxLength",
    lease: "visibilityTimeout",
    deliveries: "maxDeliveries",
    expiries: "maxStalledCount",
    back: { ...REQUEUE, key: "requeue", each: REQUEUE },
    late: { ...FAILURES, key: "lateAck" },
    pause: "redeliveryDelay",
    delay: "deliveryDelay",
    acknowledges: { key: "delivery", values: { after: "at-least-once", before: "at-most-once" } },
    perKey: "orderByKey",
    deduplicates: "deduplicationWindow",
    overflow: { values: { refuse: "reject", wait: "block" } },
  },
  stream: {
    retention: { keys: { for: "duration" } },
    groups: {
      key: "consumerGroups",
      each: {
        keys: {
          calls: "consumer",
          session: "sessionTimeout",
          maxPoll: "maxPollInterval",
          interval: "commitInterval",
          inFlight: "maxPollRecords",
          pause: "rebalanceDuration",
          retry: "retryBackoff",
        },
      },
    },
  },
  abd: { resend: "retransmitInterval", giveUp: "operationTimeout" },
  causal: { patience: "dependencyTimeout", interval: "antiEntropyInterval", batch: "maxBatch" },
  chain: { ...HEARTBEAT, bug: { values: { "answer-before-tail": "respond-before-tail" } } },
  clocks: { wait: "interval", sends: "sendProbability" },
  ping: { wait: "interval" },
  "multi-leader": { data: "crdt", interval: "gossipInterval" },
  "multi-paxos": {
    ...HEARTBEAT,
    resend: "retransmitInterval",
    timeout: "electionTimeout",
    proposers: { values: { anyone: "any" } },
  },
  "primary-backup": HEARTBEAT,
  quorum: { tombstones: "tombstoneTtl", antiEntropy: "antiEntropyInterval" },
  raft: HEARTBEAT,
  sentinel: { watches: "monitor" },
  "single-node": {
    publishes: { key: "cdc", keys: { every: "pollInterval" } },
    replay: "replayTime",
    snapshots: "snapshotEvery",
  },
  spanner: { inquiry: "retransmitInterval", uncertainty: "clockUncertainty" },
  transactional: { step: "operationTime" },
  "two-phase-commit": {
    work: "prepareTime",
    patience: "participantTimeout",
    decide: "decisionTime",
    timeout: "coordinatorTimeout",
    bug: { values: { "tell-before-sync": "send-before-sync", "abort-alone": "unilateral-abort" } },
  },
};

/**
 * The programs whose options are written directly in a `services` entry, next to `replicas`, rather than under
 * `options`. This is the same in both format versions.
 */
const FLAT_PROGRAMS = new Set(["service", "load-balancer", "cache", "queue", "stream"]);

function systemRule(section: "cluster" | "services"): Rule {
  return {
    select(get) {
      const name = get("program");
      const written = typeof name === "string" ? name : "service";
      const program = ownValue(PROGRAM_NAMES, written) ?? written;
      const keys = ownValue(OPTIONS, program) ?? {};
      const isBalancer = program === "load-balancer";
      // A node's `policy` replaces the system's policy, so it must repeat the system's settings.
      const shared = isBalancer ? ["like", "preset", "timeout", "retries", "policy"] : [];
      const inherited = Object.fromEntries(
        shared.map((key) => [key, get(key)] as const).filter(([, value]) => value !== undefined),
      );
      return {
        ...(isBalancer && { policy: BALANCER_POLICY }),
        keys: {
          ...(section === "services" && FLAT_PROGRAMS.has(program) ? keys : { options: { keys } }),
          program: { values: PROGRAM_NAMES },
          nodeOptions: { each: { keys, ...(isBalancer && { policy: { ...BALANCER_POLICY, inherited } }) } },
          down: "initiallyDown",
          cpu: "cpuPerEvent",
          disk: { keys: { sync: "fsyncLatency", flush: "flushInterval" } },
        },
      };
    },
  };
}

const CLIENT: Keys = {
  operations: "maxOperations",
  reads: "readTarget",
  timeout: "policy.timeout",
  deadline: "policy.deadline",
  backoff: "policy.retry.initialBackoff",
  retry: { key: "policy.retry.maxAttempts", values: RETRY_SWITCH },
};

const CLIENT_POLICY: PolicyMove = {
  advice: "clients keep their other defaults with `policy: { preset: failover }`",
  implied: (_policy, _moved, owner) => (owner["policy"] === undefined ? { preset: "failover" } : {}),
};

const WORKLOAD: Keys = {
  ...CLIENT,
  think: "thinkTime",
  popularity: "keyDistribution",
  objective: "slo",
  most: "maxAmount",
  policy: POLICY,
  overrides: { each: { keys: CLIENT, policy: {} } },
};

const MESSAGE_TYPES = { Tell: "Timestamp" };

const LINK: Keys = {
  latencyOf: { key: "latencyByMessage", keys: MESSAGE_TYPES },
  reorderBy: "reorderDelay",
  connections: { keys: { silence: "timeout", retransmission: "retransmitTimeout" } },
};

const FAULT_KINDS = {
  ask: "admin",
  change: "reconfigure",
  slow: "slow-link",
  lossy: "packet-loss",
  "disk-lose": "disk-lose-writes",
  fire: "fire-timer",
};

const FAULT: Rule = {
  select: (get) => ({
    keys: {
      ...FAULT_KINDS,
      muted: "disabled",
      about: "target",
      over: "ramp",
      timer: { values: { patience: "wait-timeout", act: "local-event" } },
      type: { values: MESSAGE_TYPES },
      to: (get("ask") ?? get("admin")) === undefined ? { keys: SERVICE } : "command",
    },
  }),
};

/** Renames the program in `two-phase/consistency`, alone or inside an expression. */
const migrateCheckPrefix = (text: string): string =>
  text.replaceAll(/(?<![\w-])two-phase\//g, "two-phase-commit/");

/** Describes how to convert a whole scenario from format version 1 to version 2. */
export const SCENARIO: Rule = {
  keys: {
    also: "keywords",
    next: { text: migrateScenarioName },
    cluster: systemRule("cluster"),
    services: { each: systemRule("services") },
    network: { keys: { ...LINK, clients: { keys: LINK }, links: { keys: LINK } } },
    workload: { keys: WORKLOAD, policy: CLIENT_POLICY },
    clients: {
      each: { keys: { ...WORKLOAD, nodes: "count", directory: "discovery" }, policy: CLIENT_POLICY },
    },
    faults: FAULT,
    nemesis: { keys: { quiet: "quietPeriod", kinds: { values: FAULT_KINDS } } },
    explore: {
      key: "modelCheck",
      keys: {
        crashes: "maxCrashes",
        duplicates: "maxDuplicates",
        timeouts: "maxTimeouts",
        terms: "maxTerms",
        entries: "maxEntries",
      },
    },
    run: {
      keys: {
        budget: { key: "limits", keys: { underWay: "pendingEventsPerOperation" } },
        order: { key: "scheduling", values: { planned: "manual" } },
      },
    },
    params: { each: { kind: "param" } },
    checks: { check: (text) => migrateCheckPrefix(migrateCheckName(text)) },
    metrics: { text: migrateMetricName },
    claims: {
      keys: {
        say: "description",
        with: { kind: "settings" },
        expect: { text: (text) => migrateCheckPrefix(migrateExpression(text)) },
      },
    },
    predict: { keys: { ask: "question", why: "explanation", seen: "revealAt" } },
  },
};

/**
 * Looks up how to convert one entry of a map to format version 2. Returns the entry's version 2 key, as a path, and the
 * conversion rule for its value. `key` may be in either version.
 */
export function entryRule(
  map: Rule,
  key: string,
  value: unknown,
  get: (key: string) => unknown,
): { path: readonly string[]; rule: Rule } {
  const found = ownValue(map.keys, key);
  if (found === undefined) {
    const renamed = Object.values(map.keys ?? {}).find(
      (rule) => typeof rule === "object" && rule.key === key,
    );
    // A version 2 key already has a version 2 value, so do not apply `convert`.
    const { convert: _, ...rule } = (renamed as Rule | undefined) ?? map.each ?? {};
    return { path: [key], rule };
  }
  const rule = typeof found === "string" ? { key: found } : (found.choose?.(value, get) ?? found);
  const name = typeof rule.key === "function" ? rule.key(value) : rule.key;
  return { path: name?.split(".") ?? [key], rule };
}

/** Looks up a user-supplied key, ignoring inherited properties such as `constructor`. */
export function ownValue<T>(record: Readonly<Record<string, T>> | undefined, key: string): T | undefined {
  return record !== undefined && Object.hasOwn(record, key) ? record[key] : undefined;
}
