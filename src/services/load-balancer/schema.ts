import { withRateLimit } from "../rate-limit.ts";
import * as z from "zod";
import { pluralize, sum } from "../../base/index.ts";
import {
  destinationsOf,
  findPreset,
  override,
  policyErrors,
  rateLimitSchema,
  routesSchema,
  splitDestination,
  toCallPolicy,
  type CallPolicy,
  type Route,
  type Versioned,
} from "../../rpc/index.ts";
import {
  distribution,
  holding,
  inBackground,
  inSequence,
  NEVER_APPLIES,
  NO_DEMAND,
  scaleDemand,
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
  calls: z
    .string()
    .min(1)
    .optional()
    .describe(
      "System whose nodes are the backends, by its key under `services`. Shorthand for one route. Required unless `routes` is set.",
    ),
  routes: routesSchema
    .optional()
    .describe(
      "Route table. A request takes the first route that it matches, and is rejected if there is none. All other settings, except `rateLimit` and `serviceTime`, apply to each destination separately. See routing.md.",
    ),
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
  const { calls: _, routes: __, weights, shuffleShardSize, rateLimit, serviceTime, ...knobs } = own;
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

/** Returns the initial route table. It is empty only if the options are invalid. */
export function routesOf({ calls, routes = [] }: BalancerConfig): readonly Route[] {
  return calls === undefined ? routes : [{ match: {}, to: { [calls]: 1 }, mirror: {} }];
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

/** Analyses query the calls once for each system, and a route table can name thousands of systems. */
const callsCache = new WeakMap<BalancerConfig, readonly SystemCall[]>();

export function balancerCalls(config: BalancerConfig): readonly SystemCall[] {
  if (!callsCache.has(config)) callsCache.set(config, listCalls(config));
  return callsCache.get(config)!;
}

function listCalls(config: BalancerConfig): readonly SystemCall[] {
  const { weights, shuffleShardSize, healthCheck, connections, policy } = resolveBalancerOptions(config);
  const membership =
    shuffleShardSize !== undefined ? "sharded" : healthCheck === undefined ? "static" : "checked";
  // Name the option that limits concurrent calls, so that a warning can point to it as a bottleneck. Leave the optional
  // `bound` field unset, because `connections` is not a strict limit on a backend's requests: health checks and
  // canceled requests hold no connection.
  const concurrency = connections && policy.bulkhead === undefined ? { option: "connections" } : undefined;
  const { calls, routes = [] } = config;
  const checked = healthCheck?.endpoint;
  const callTo = (system: string, at: SystemCall["at"]): SystemCall => ({
    at,
    system,
    weights,
    membership,
    deepCheck: checked === undefined ? undefined : { at: ["healthCheck", "endpoint"], endpoint: checked },
    concurrency,
    policy,
    policyAt: ["policy"],
    problems: (nodes) => [
      ...(bySystem.size > 1 ? [] : validateWeights(weights, nodes)),
      ...validateShardSize(shuffleShardSize, system, nodes),
    ],
  });
  const bySystem = Map.groupBy(destinationsOf(routes), ({ name }) => splitDestination(name).system);
  if (calls !== undefined) return [callTo(calls, ["calls"])];
  // A `reconfigure` fault can send requests to any of the systems, so the calls do not reflect shares and mirrors.
  return Array.from(bySystem, ([system, uses]) => ({
    ...callTo(system, ["routes", ...uses[0]!.at]),
    isConditional: bySystem.size > 1,
    isIdle: !uses.some(({ name, at: [index, key] }) => key === "to" && routes[index]!.to[name]! > 0),
    routesEndpoint: (endpoint) => {
      const last = routes.findIndex(({ match }) => hasEndpoint(match, endpoint) && !needsSender(match));
      return uses.some(
        ({ at: [index] }) => (last < 0 || index <= last) && hasEndpoint(routes[index]!.match, endpoint),
      );
    },
  }));
}

function hasEndpoint(match: Route["match"], endpoint: string): boolean {
  return match.endpoint?.includes(endpoint) !== false;
}

/** Returns whether a route matches only the requests of some tenants or callers. */
function needsSender({ tenant, caller }: Route["match"]): boolean {
  return (tenant ?? caller) !== undefined;
}

function validateRoutes(config: BalancerConfig): readonly OptionProblem[] {
  const { calls, routes, weights } = config;
  if ((calls === undefined) === (routes === undefined))
    return [
      {
        option: routes === undefined ? [] : "routes",
        problem: `a load balancer requires either "calls" or "routes"${routes === undefined ? "" : ", but not both"}`,
        found: routes === undefined ? "neither" : "both",
        accepted: ["calls: SYSTEM", "routes: [{ to: SYSTEM }]"],
        names: [],
      },
    ];
  if (Object.keys(weights).length === 0 || balancerCalls(config).length === 1) return [];
  const problem = "`weights` applies to the nodes of one system, but the routes name several systems";
  return [{ option: "weights", problem, found: "weights", accepted: ["shares in a route's `to`"] }];
}

function ineffectiveRoutes(routes: readonly Route[], usage: Usage): Ineffective {
  const last = routes.findIndex(({ match }) => match.endpoint === undefined && !needsSender(match));
  return Object.fromEntries(
    routes.flatMap(({ match, to, hashBy }, index) => {
      const { tenant: tenants = [] } = match;
      const strangers = tenants.map((tenant, at): [string, string | false] => [
        tenants.length === 1 ? ".match.tenant" : `.match.tenant.${at}`,
        !usage.hasTenant(tenant) && `${NEVER_APPLIES}no request has the tenant "${tenant}"`,
      ]);
      return Object.entries({
        "": last >= 0 && index > last && `${NEVER_APPLIES}an earlier route matches every request`,
        ...Object.fromEntries(strangers),
        ".hashBy":
          hashBy !== undefined &&
          Object.values(to).filter((share) => share > 0).length === 1 &&
          "the route sends all requests to one destination",
      }).map(([key, reason]) => [`routes.${index}${key}`, reason]);
    }),
  );
}

export function balancerProblems(config: BalancerConfig): readonly OptionProblem[] {
  return [...validateRoutes(config), ...validatePolicy(config), ...validateShardedConnections(config)];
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
  const callee = balancerCalls(config)[0]!.system;
  const hasOneBackend = usage.calleeReplicas === 1 && `"${callee}" has only one node`;
  const weightValues = Object.values(weights);
  const eligible =
    usage.calleeReplicas === 0
      ? Infinity
      : usage.calleeReplicas - weightValues.filter((value) => value === 0).length;
  // The number of backends eligible for one request.
  const choices = Math.min(eligible, shuffleShardSize ?? Infinity);
  const hasNoChoice =
    hasOneBackend ||
    (eligible === 1 && `only one node of "${callee}" has a weight above 0`) ||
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
    ...ineffectiveRoutes(config.routes ?? [], usage),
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
  const { connections, serviceTime, rateLimit, healthCheck, weights, algorithm, shuffleShardSize } =
    resolveBalancerOptions(config);
  context.omit({
    healthCheck,
    shuffleShardSize,
    weights: Object.keys(weights).length > 0,
    algorithm: algorithm.endsWith("hash") || algorithm === "least-response-time",
  });
  const own =
    serviceTime === undefined ? NO_DEMAND : inSequence([context.delay(serviceTime), context.event()]);
  const callTo = (name: string): Demand => {
    const { system, selector } = splitDestination(name);
    context.omit({ routes: selector !== undefined });
    const limit = connections && connections.max * context.replicasOf(system);
    const resource = config.routes === undefined ? "connections" : `connections to ${system}`;
    return holding(context.call(system, request), resource, limit);
  };
  const callsTo = (shares: Route["to"]): (readonly [Demand, number])[] =>
    Object.entries(shares).flatMap(([name, share]) => (share === 0 ? [] : [[callTo(name), share] as const]));
  // The estimate does not distinguish senders, so it prefers the route that takes the requests of all other senders.
  const routes = routesOf(config).filter(({ match }) => hasEndpoint(match, request.endpoint ?? request.f));
  const route = routes.find(({ match }) => !needsSender(match)) ?? routes[0];
  context.omit({ routes: route && (needsSender(routes[0]!.match) || route.hashBy !== undefined) });
  const copies = callsTo(route?.mirror ?? {}).map(([call, share]) => inBackground(scaleDemand(call, share)));
  return withRateLimit(inSequence([own, oneOf(callsTo(route?.to ?? {})), ...copies]), rateLimit, context);
}

/** Returns the demand of a request that makes exactly one of several calls, each with its probability. */
function oneOf(calls: readonly (readonly [Demand, number])[]): Demand {
  const total = inSequence(calls.map(([call, share]) => scaleDemand(call, share)));
  const variances = calls.map(([{ latencyUs, variance = 0 }, share]) => {
    const deviationUs = latencyUs - total.latencyUs;
    return share * (variance + deviationUs * deviationUs);
  });
  return calls.length === 1 ? calls[0]![0] : { ...total, variance: sum(variances) };
}
