import { withRateLimit } from "../rate-limit.ts";
import * as z from "zod";
import { pluralize } from "../../base/index.ts";
import {
  findPreset,
  override,
  policyErrors,
  rateLimitSchema,
  toCallPolicy,
  type CallPolicy,
  type Versioned,
} from "../../rpc/index.ts";
import {
  distribution,
  holding,
  inSequence,
  NEVER_APPLIES,
  NO_DEMAND,
  wholeNumber,
  type Demand,
  type DemandContext,
  type Ineffective,
  type Linked,
  type OptionProblem,
  type RequestClass,
  type SystemCall,
  type Usage,
} from "../../runtime/index.ts";
import {
  balancerPresetFields,
  FAILURES,
  type BalancerOptions,
  type BalancerPresetOptions,
  type Ejection,
} from "./options.ts";

/** The default behavior of a real load balancer, expressed as scenario options. */
export interface BalancerPreset extends Versioned {
  readonly server: string;
  readonly options: BalancerPresetOptions;
}

/**
 * Presets by name. Settings that the real server leaves to its user are omitted: active health checks, `redispatch` and
 * connection limits.
 */
export const BALANCER_PRESETS: Readonly<Record<string, BalancerPreset>> = {
  haproxy: {
    server: "HAProxy with Debian's timeouts",
    versions: ["2.6.12"],
    options: {
      algorithm: "round-robin",
      withReplacement: true,
      policy: {
        preset: "proxy",
        timeout: "50s",
        retry: { maxAttempts: 4, target: "same", initialBackoff: "1s", retryOn: ["unreachable"] },
      },
      connections: { queueTimeout: "5s" },
    },
  },
  nginx: {
    server: "nginx",
    versions: ["1.22.1"],
    options: {
      algorithm: "round-robin",
      policy: {
        preset: "proxy",
        retry: {
          maxAttempts: 101,
          target: "another",
          retryOn: ["unreachable", "disconnected", "timeout"],
          retryMethods: "idempotent",
        },
      },
      // nginx's `fail_timeout` defaults to 10s, but the ejection lasts 11s. nginx counts whole seconds, and readmits a
      // backend only after more than `fail_timeout` has elapsed.
      passiveHealthCheck: {
        maxFailures: 1,
        window: "10s",
        ejectionDuration: "11s",
        on: ["unreachable", "disconnected", "timeout"],
      },
    },
  },
};

const presetOptions = z.strictObject(balancerPresetFields);

/** Resolves a preset name such as `haproxy` or `haproxy@2.6` to its settings. */
const balancerPresetSchema = z.string().transform((presetName, context) => {
  const preset = findPreset(BALANCER_PRESETS, presetName);
  if ("options" in preset) return presetOptions.parse(preset.options);
  const { problem, found, accepted } = preset;
  context.addIssue({ code: "custom", message: problem, params: { found, accepted, names: accepted } });
  return z.NEVER;
});

/**
 * Load balancer options as written in a scenario. Omitted keys fall back to the preset, then to the documented default.
 */
export const balancerOptions = z.strictObject({
  calls: z.string().min(1).describe("System whose nodes are the backends, by its key under `services`."),
  preset: balancerPresetSchema
    .optional()
    .describe(
      "Real load balancer whose default behavior to use, optionally with a version, such as `haproxy` or `nginx@1.22`. All other keys override the preset.",
    ),
  ...balancerPresetFields,
  weights: z
    .record(z.string(), z.number().min(0).max(1_000))
    .default({})
    .describe(
      "Weights of nodes, by name. With `round-robin` and `random`, requests are proportional to weight, and with `rendezvous-hash`, keys are. `least-response-time` divides its score by the weight. `least-connections` and `power-of-two-choices` compare requests in flight per unit of weight, and break ties in proportion to weight. Weight 0 excludes a node; `hash` and `consistent-hash` ignore other weights. Default: 1.",
    ),
  shuffleShardSize: wholeNumber(1)
    .optional()
    .describe(
      "Number of nodes that serve each tenant under shuffle sharding, selected by hashing the tenant's name. Default: all nodes.",
    ),
  rateLimit: rateLimitSchema
    .optional()
    .describe("Rate limit, such as `100/s`. Excess requests get a `throttled` response with Retry-After."),
  serviceTime: distribution
    .optional()
    .describe("Time that a request spends in the load balancer. Default: none."),
});

export type BalancerConfig = z.output<typeof balancerOptions> & { readonly linked?: Linked | undefined };

export function resolveBalancerOptions({ preset = {}, ...own }: BalancerConfig): BalancerOptions {
  const { calls, weights, shuffleShardSize, rateLimit, serviceTime, ...knobs } = own;
  const {
    algorithm,
    choiceCount,
    withReplacement,
    healthCheck,
    passiveHealthCheck,
    panicThreshold,
    slowStart,
    connections,
  } = override(preset, knobs);
  const policy = policyOf({ preset, ...own });
  return {
    calls,
    weights,
    shuffleShardSize,
    rateLimit,
    serviceTime,
    algorithm: algorithm ?? "round-robin",
    ...(choiceCount === undefined ? {} : { choiceCount }),
    withReplacement: withReplacement ?? false,
    policy,
    healthCheck,
    passiveHealthCheck: passiveHealthCheck && resolveEjection(passiveHealthCheck),
    panicThreshold: panicThreshold ?? 0,
    slowStart: slowStart ?? 0,
    connections:
      connections?.max === undefined
        ? undefined
        : { max: connections.max, queueTimeout: connections.queueTimeout ?? policy.timeoutUs },
  };
}

function policyOf({ preset, policy }: BalancerConfig): CallPolicy {
  return toCallPolicy(policy ?? preset?.policy ?? { preset: "proxy" }, policy && preset?.policy);
}

function resolveEjection(config: NonNullable<BalancerConfig["passiveHealthCheck"]>): Ejection {
  return {
    maxFailures: config.maxFailures ?? 1,
    window: config.window ?? 10_000_000,
    ejectionDuration: config.ejectionDuration ?? 10_000_000,
    on: config.on ?? FAILURES.filter((failure) => failure !== "throttled"),
  };
}

export function balancerCalls(config: BalancerConfig): readonly SystemCall[] {
  const { calls, weights, shuffleShardSize, healthCheck, connections, policy } =
    resolveBalancerOptions(config);
  const membership =
    shuffleShardSize !== undefined ? "sharded" : healthCheck === undefined ? "static" : "checked";
  const problems = (nodes: readonly string[]): readonly OptionProblem[] => [
    ...validateWeights(weights, nodes),
    ...validateShardSize(shuffleShardSize, calls, nodes),
  ];
  // Name the option that limits concurrent calls, so that a warning can point to it as a bottleneck. Leave the optional
  // `bound` field unset, because `connections` is not a strict limit on a backend's requests: health checks and
  // canceled requests hold no connection.
  const concurrency = connections && policy.bulkhead === undefined ? { option: "connections" } : undefined;
  return [
    {
      at: ["calls"],
      system: calls,
      weights,
      membership,
      concurrency,
      policy,
      policyAt: ["policy"],
      problems,
    },
  ];
}

export function balancerProblems(config: BalancerConfig): readonly OptionProblem[] {
  return [...validatePolicy(config), ...validateShardedConnections(config)];
}

function validatePolicy(config: BalancerConfig): readonly OptionProblem[] {
  const { policy, preset } = config;
  if (policy === undefined) return [];
  const errors = policyErrors(policy, preset?.policy);
  if (policyOf(config).retry?.target === "failover")
    errors.push({
      path: policy.retry?.target === undefined ? ["preset"] : ["retry", "target"],
      problem:
        "a load balancer chooses nodes with its `algorithm`, so `retry.target` must be `algorithm`, `another`, `same` or `same-then-algorithm`, not `failover`",
    });
  return errors.map(({ path, problem }) => ({
    option: ["policy", ...path],
    problem,
    found: path.join("."),
    accepted: [],
  }));
}

/**
 * Rejects shuffle sharding combined with a connection limit. Tenants share the connection queue, so one could block the
 * others.
 */
function validateShardedConnections({
  shuffleShardSize,
  connections,
}: BalancerConfig): readonly OptionProblem[] {
  if (shuffleShardSize === undefined || connections === undefined) return [];
  const problem =
    "`connections` cannot be combined with `shuffleShardSize`: tenants with different backends cannot share one connection queue";
  return [{ option: "connections", problem, found: "connections", accepted: ["maxInFlight on the service"] }];
}

function validateShardSize(
  shards: number | undefined,
  system: string,
  nodes: readonly string[],
): readonly OptionProblem[] {
  if (shards === undefined || shards <= nodes.length) return [];
  const problem = `\`shuffleShardSize\` must not exceed the number of nodes in "${system}"`;
  return [{ option: "shuffleShardSize", problem, found: String(shards), accepted: [`1 to ${nodes.length}`] }];
}

function validateWeights(
  weights: BalancerConfig["weights"],
  nodes: readonly string[],
): readonly OptionProblem[] {
  const unknown = Object.keys(weights).filter((name) => !nodes.includes(name));
  const problems = unknown.map((key) => ({
    option: "weights",
    key,
    problem: `unknown node "${key}"`,
    found: key,
    accepted: nodes,
  }));
  if (problems.length > 0 || nodes.some((name) => weights[name] !== 0)) return problems;
  const problem = "at least one node must have a weight greater than 0";
  return [{ option: "weights", problem, found: JSON.stringify(weights), accepted: [`${nodes[0]}: 1`] }];
}

export function ineffectiveBalancerOptions(config: BalancerConfig, usage: Usage): Ineffective {
  const {
    algorithm,
    policy: { retry },
    healthCheck,
    passiveHealthCheck,
    connections,
    rateLimit,
    weights,
    shuffleShardSize,
  } = resolveBalancerOptions(config);
  const hasOneBackend = usage.calleeReplicas === 1 && `"${config.calls}" has only one node`;
  const weightValues = Object.values(weights);
  const eligible =
    usage.calleeReplicas === 0
      ? Infinity
      : usage.calleeReplicas - weightValues.filter((value) => value === 0).length;
  // The number of backends eligible for one request.
  const choices = Math.min(eligible, shuffleShardSize ?? Infinity);
  const hasNoChoice =
    hasOneBackend ||
    (eligible === 1 && `only one node of "${config.calls}" has a weight above 0`) ||
    (shuffleShardSize === 1 && "with `shuffleShardSize: 1`, each tenant has only one node");
  const isHashed =
    (algorithm === "hash" || algorithm === "consistent-hash") &&
    `\`algorithm: ${algorithm}\` ignores weights`;
  const isUnchecked =
    (healthCheck ?? passiveHealthCheck) === undefined &&
    "without `healthCheck` or `passiveHealthCheck`, no node is taken out of rotation";
  const common = weightValues.length < usage.calleeReplicas ? 1 : weightValues[0];
  const areEqual =
    weightValues.length > 0 &&
    weightValues.every((value) => value === common) &&
    "all nodes have the same weight";
  const samplingUnused =
    (algorithm !== "power-of-two-choices" && "it applies only to `algorithm: power-of-two-choices`") ||
    hasNoChoice ||
    (connections?.max === 1 && `${NEVER_APPLIES}with \`connections.max: 1\`, only idle nodes are drawn`);
  const retries = (retry?.maxAttempts ?? 1) - 1;
  const triesEachOnce = retries > 0 && retry!.target === "another";
  const neverOccur = (on: readonly string[]): string | false =>
    !usage.hasConnections &&
    on.length > 0 &&
    on.every((failure) => failure === "unreachable" || failure === "disconnected") &&
    // The warning for a list of failure types (`retryOn` or `passiveHealthCheck.on`) that names only connection
    // failures, in a scenario that does not model connections. With a preset, the list still matters, because it
    // replaces the preset's own list. The warning then uses the weaker wording "never applies" instead of "has no
    // effect".
    `${config.preset === undefined ? "" : NEVER_APPLIES}\`unreachable\` and \`disconnected\` require \`network.connections\``;
  const ignoredWeights = Object.keys(weights).filter(
    (name) => weightValues.includes(0) && weights[name] !== 1,
  );
  return {
    ...Object.fromEntries(ignoredWeights.map((name) => [`weights.${name}`, hasNoChoice || isHashed])),
    // With only one eligible backend, the algorithm has no choice to make. The `NEVER_APPLIES` prefix keeps the warning
    // from claiming that the option has no effect at all: some algorithms still draw a random number, which changes the
    // rest of the run.
    algorithm: hasNoChoice && NEVER_APPLIES + hasNoChoice,
    choiceCount: samplingUnused,
    withReplacement: samplingUnused,
    weights: !weightValues.includes(0) && (hasNoChoice || isHashed || areEqual),
    passiveHealthCheck:
      hasOneBackend || (passiveHealthCheck !== undefined && neverOccur(passiveHealthCheck.on)),
    "passiveHealthCheck.window":
      passiveHealthCheck?.maxFailures === 1 &&
      "the first failure ejects a node, so the window matters only if `passiveHealthCheck.maxFailures` is above 1",
    panicThreshold: isUnchecked,
    slowStart:
      hasNoChoice ||
      isHashed ||
      (algorithm === "rendezvous-hash" && "`algorithm: rendezvous-hash` uses only the configured weights") ||
      (!usage.isOperated && isUnchecked),
    shuffleShardSize:
      shuffleShardSize !== undefined &&
      shuffleShardSize >= eligible &&
      // Shuffle sharding isolates no tenant if every tenant gets all backends. The option still gives each tenant its
      // own round-robin position, so the warning uses the weaker wording "never applies" instead of "has no effect".
      `${NEVER_APPLIES}every tenant gets all nodes${weightValues.includes(0) ? " with a weight above 0" : ""}`,
    "policy.retry": retries > 0 && ((triesEachOnce && hasNoChoice) || neverOccur(retry!.retryOn)),
    "policy.retry.maxAttempts":
      triesEachOnce &&
      !hasNoChoice &&
      retries >= choices &&
      `${NEVER_APPLIES}with \`target: another\` and ${choices} nodes to choose from, a request is retried at most ${pluralize(choices - 1, "time")}`,
    "connections.queueTimeout": connections === undefined && "it requires `connections.max`",
    "rateLimit.per": rateLimit?.per === "tenant" && usage.tenantProblem,
    "rateLimit.burst":
      rateLimit?.algorithm !== "token-bucket" && "it applies only to `algorithm: token-bucket`",
  };
}

export function balancerDemand(
  config: BalancerConfig,
  request: RequestClass,
  context: DemandContext,
): Demand {
  const { calls, connections, serviceTime, rateLimit, healthCheck, weights, algorithm, shuffleShardSize } =
    resolveBalancerOptions(config);
  context.omit({
    healthCheck,
    shuffleShardSize,
    weights: Object.keys(weights).length > 0,
    algorithm: algorithm.endsWith("hash") || algorithm === "least-response-time",
  });
  const own =
    serviceTime === undefined ? NO_DEMAND : inSequence([context.delay(serviceTime), context.event()]);
  const call = holding(
    context.call(calls, request),
    "connections",
    connections && connections.max * context.replicasOf(calls),
  );
  return withRateLimit(inSequence([own, call]), rateLimit, context);
}
