import * as z from "zod";
import { formatDuration, withFields, type RateCurve } from "../base/index.ts";
import {
  basePolicy,
  DEFAULT_POLICY,
  DEFAULT_POLICY_CONFIG,
  policyErrors,
  policyOverride,
  toCallPolicy,
  type CallPolicy,
  type Target,
} from "../rpc/index.ts";
import {
  distribution,
  duration,
  keyName,
  positiveDuration,
  probability,
  rate,
  wholeNumber,
  type Distribution,
  type NodeId,
  type Program,
} from "../runtime/index.ts";
import { createClient } from "./client.ts";
import { createKeyChooser, type KeyPattern } from "./key-distribution.ts";
import { name } from "./workload-fields.ts";
import {
  MAX_CLIENT_NODES,
  MAX_CLIENTS,
  MAX_ROUNDED_RATE,
  type Arrivals,
  type BuiltClient,
  type ClientMemory,
  type ClientOptions,
  type LoadShape,
  type OperationGenerator,
  type Step,
  type WorkloadContext,
  type WorkloadProblem,
} from "./workload.ts";

const sloTarget = probability.refine(
  (fraction) => fraction < 1,
  "the SLO must be less than 100% to leave an error budget",
);

const sloFields = z.strictObject({
  target: sloTarget
    .optional()
    .describe("Fraction of requests that must succeed, within `latency` if that is set. Default: 99.9%."),
  latency: positiveDuration
    .optional()
    .describe(
      "Latency threshold. A slower request counts against the error budget even if it succeeds. Default: no limit.",
    ),
});

const TARGET_STRATEGIES: readonly Target[] = ["leader-hint", "random", "sticky"];

const targetWords = "leader-hint, random, sticky, or a node's name";

/** Per-client settings. */
const behavior = {
  target: z
    .string()
    .describe(
      `Target of an operation's first attempt: ${targetWords}. With a name, retries and hedges also go to that node, even while it is down. The client reaches another node only if a redirect has named it as the leader.`,
    ),
  readTarget: z
    .string()
    .describe(`Target of a read's first attempt: ${targetWords}. Default: the same as for other operations.`),
  session: z
    .enum(["none", "token"])
    .describe(
      "Session tracking. With `token`, each request carries the latest token that the store returned for its session.",
    ),
  policy: policyOverride.describe("Settings that override the group's policy key by key."),
  maxOperations: wholeNumber(0).describe("Maximum number of generated operations per client."),
};

/** Settings common to all workload kinds. Each kind adds its own mix, keys and script. */
export const clientFields = {
  clients: z
    .union([wholeNumber(1, MAX_CLIENTS), z.array(name).min(1)])
    .prefault(1)
    .describe(
      "Number of clients, named c1 to cN, or a list of client names. More than 2,000 counted clients share one node.",
    ),
  rate: z
    .union([
      rate,
      z
        .array(z.tuple([duration, rate]))
        .min(1)
        .refine(isNondecreasing, "the times of a load profile must not decrease")
        .meta({ forms: ["[[0s, 100/s], [60s, 500/s]]"] }),
    ])
    .optional()
    .describe(
      "Open-loop arrival rate, in total over all clients. A list of times and rates, such as `[[0s, 100/s], [60s, 500/s]]`, is interpolated linearly.",
    ),
  arrivals: z
    .enum(["poisson", "constant"])
    .default("poisson")
    .describe(
      "Open-loop arrival process: `poisson` for exponential interarrival times, or `constant` for even spacing.",
    ),
  thinkTime: distribution
    .optional()
    .describe(
      "Closed-loop delay between a response and the client's next operation. If it is 0, the client waits 1 ms after a request that failed without being sent.",
    ),
  from: duration.prefault("0").describe("Time at which clients start generating operations."),
  until: duration.optional().describe("Time at which clients stop generating operations."),
  maxOperations: behavior.maxOperations.optional(),
  target: behavior.target.default("leader-hint"),
  readTarget: behavior.readTarget.optional(),
  session: behavior.session.default("none"),
  policy: basePolicy
    .optional()
    .describe(
      "Timeouts, retries, retry budget, circuit breaker, limits and hedging, modeled on real libraries. Default: `{ preset: failover }`, which times out an attempt after 500ms and retries on other nodes for up to 2s.",
    ),
  tenant: name
    .optional()
    .describe(
      "Tenant sent with each request, for fair queueing, per-tenant rate limits and shuffle sharding. Default: each client is its own tenant.",
    ),
  priority: wholeNumber(0, 9)
    .optional()
    .describe(
      "Request priority, from 0 (highest) to 9 (lowest), for services that schedule by priority. Default: 5.",
    ),
  slo: z
    .union([sloTarget.transform((target): z.output<typeof sloFields> => ({ target })), sloFields])
    .optional()
    .describe(
      "Service level objective: the fraction of requests that must succeed, optionally within a latency threshold. Used for error budgets and alerts. Default: 99.9%.",
    ),
  priorRate: rate
    .optional()
    .describe(
      "Request rate of the group before the run, for error budgets and alerts. Default: estimated from its load.",
    ),
  overrides: z
    .record(name, z.strictObject(behavior).partial())
    .default({})
    .describe("Overrides for individual clients, by client name."),
};

const shape = z.strictObject(clientFields);
type ClientFields = z.output<typeof shape> & {
  /** The name to which the numbers of counted clients are appended. Default: c. */
  readonly prefix?: string;
};

/** The start time and client of a script entry. */
export const stepFields = {
  at: duration.describe("Start time of the operation, from the beginning of the run."),
  client: name.describe("Client that issues the operation."),
};

/** A parsed script entry. */
export interface ScriptEntry {
  readonly at: number;
  readonly client: string;
}

/** The workload options that concern clients. */
type WithScript = ClientFields & { readonly script: readonly ScriptEntry[] };

/** Validates combinations of client options and the names that they refer to. */
export function clientProblems(
  options: WithScript,
  { nodeIds, untilUs }: WorkloadContext,
): WorkloadProblem[] {
  const clients = clientNamesOf(options);
  const targets = [...TARGET_STRATEGIES.map(String), ...nodeIds.keys()];
  return [
    ...arrivalProblems(options),
    ...checkName(["target"], "target", options.target, targets),
    ...checkName(["readTarget"], "target", options.readTarget ?? "random", targets),
    ...Object.entries(options.overrides).flatMap(([client, { target, readTarget, policy = {} }]) => [
      ...checkName(["overrides", client], "client", client, clients),
      ...checkName(["overrides", client, "target"], "target", target ?? "random", targets),
      ...checkName(["overrides", client, "readTarget"], "target", readTarget ?? "random", targets),
      ...policyErrors(policy, options.policy ?? DEFAULT_POLICY_CONFIG).map(({ path, problem }) => ({
        path: ["overrides", client, "policy", ...path],
        problem,
      })),
    ]),
    ...options.script.flatMap((entry, index) => stepProblems(entry, index, clients, untilUs)),
  ];
}

function arrivalProblems({ rate: perUs, thinkTime, script }: WithScript): WorkloadProblem[] {
  const accepted = ["rate (open loop)", "thinkTime (closed loop)"];
  if (perUs !== undefined && thinkTime !== undefined) {
    return [
      {
        path: ["thinkTime"],
        atKey: true,
        problem: "clients must be either open loop (rate) or closed loop (thinkTime), not both",
        accepted,
      },
    ];
  }
  if (perUs !== undefined || thinkTime !== undefined || script.length > 0) return [];
  return [
    {
      path: [],
      atKey: true,
      problem: "the workload does nothing: it needs rate, thinkTime or script",
      accepted: [...accepted, "script"],
    },
  ];
}

function stepProblems(
  entry: ScriptEntry,
  index: number,
  clients: readonly string[],
  untilUs: number,
): WorkloadProblem[] {
  const path = ["script", index];
  const late = {
    path: [...path, "at"],
    problem: `the operation is at ${formatDuration(entry.at)}, but the run ends at ${formatDuration(untilUs)}`,
  };
  return [
    ...checkName([...path, "client"], "client", entry.client, clients),
    ...(entry.at < untilUs ? [] : [late]),
  ];
}

function checkName(
  path: WorkloadProblem["path"],
  what: string,
  found: string,
  accepted: readonly string[],
): WorkloadProblem[] {
  return accepted.includes(found)
    ? []
    : [{ path, problem: `unknown ${what} "${found}"`, found, accepted, names: accepted }];
}

/** Builds the clients in order, from an operation generator and a converter for script entries. */
export function buildClients(
  options: WithScript,
  generator: OperationGenerator,
  toOperation: (entry: ScriptEntry) => Omit<Step, "atUs" | "client">,
  surroundings: WorkloadContext,
): readonly BuiltClient[] {
  const clients = clientNamesOf(options);
  const { before, count } = surroundings.others ?? { before: 0, count: 0 };
  const program: Program = createClient({
    clients: clientCountOf(options) + count,
    ...(surroundings.discovery === undefined ? {} : { hasDirectory: true }),
    ...(surroundings.resolver === undefined ? {} : { hasResolver: true }),
    arrivals: toArrivals(options, clients.length),
    generator,
    fromUs: options.from,
    untilUs: options.until ?? Infinity,
    steps: options.script.map((entry) => ({
      atUs: entry.at,
      client: before + clients.indexOf(entry.client),
      ...toOperation(entry),
    })),
  });
  const policies = clientPolicies(options);
  return clients.map((client, index) => ({
    name: client,
    program,
    options: withFields(toClientOptions(options, client, before + index, surroundings), {
      policy: policies.overrides.get(client) ?? policies.group,
      ordinal: (surroundings.earlierCallers ?? 0) + index,
      // Stagger the clients so that the group's operations are evenly spaced.
      ...(options.arrivals === "constant" ? { phase: (index + 1) / clients.length } : {}),
    }),
  }));
}

/** The policy of a client group, and the policies of the clients that override it, by name. */
interface ClientPolicies {
  readonly group: CallPolicy;
  readonly overrides: ReadonlyMap<string, CallPolicy>;
}

/** Resolves the policies in the validated options of a workload. */
export function clientPolicies(options: unknown): ClientPolicies {
  const { policy, overrides = {} } = options as Partial<ClientFields>;
  const base = policy ?? DEFAULT_POLICY_CONFIG;
  return {
    group: policy === undefined ? DEFAULT_POLICY : toCallPolicy(policy),
    overrides: new Map(
      Object.entries(overrides).flatMap(([client, own]) =>
        own.policy === undefined ? [] : [[client, toCallPolicy(own.policy, base)] as const],
      ),
    ),
  };
}

/** Whether the times are nondecreasing. Two points at the same time form a step. */
function isNondecreasing(points: readonly (readonly [atUs: number, perUs: number])[]): boolean {
  return points.every(([atUs], index) => index === 0 || atUs >= points[index - 1]![0]);
}

function toArrivals({ rate: perUs, arrivals, thinkTime }: ClientFields, clients: number): Arrivals {
  if (Array.isArray(perUs) || (perUs ?? 0) / clients > MAX_ROUNDED_RATE)
    return { kind: "open", gap: unitGap(arrivals), followsCurve: true };
  if (perUs !== undefined && perUs > 0) {
    const gapUs = clients / perUs;
    const gap =
      arrivals === "poisson"
        ? { kind: "exponential" as const, meanUs: gapUs }
        : { kind: "constant" as const, us: gapUs };
    return { kind: "open", gap };
  }
  return thinkTime === undefined ? { kind: "none" } : { kind: "closed", thinkTime };
}

/** Returns the interarrival distribution at one operation per second. */
function unitGap(arrivals: ClientFields["arrivals"]): Distribution {
  return arrivals === "poisson" ? { kind: "exponential", meanUs: 1e6 } : { kind: "constant", us: 1e6 };
}

function toClientOptions(
  options: ClientFields,
  client: string,
  index: number,
  { nodeIds, discovery, resolver, areAlike, system }: WorkloadContext,
): Omit<ClientOptions, "ordinal" | "policy"> {
  const own = options.overrides[client] ?? {};
  const toTarget = (target: string): Target => nodeIds.get(target) ?? (target as Exclude<Target, NodeId>);
  const reads = own.readTarget ?? options.readTarget;
  const { tenant, priority, slo, priorRate, prefix = "c" } = options;
  const users = isShared(options) ? clientCountOf(options) : 1;
  const limit = own.maxOperations ?? options.maxOperations ?? Infinity;
  return {
    index,
    ...(users > 1 && { users: { count: users, prefix } }),
    ...targetOf(toTarget(own.target ?? options.target), discovery, areAlike),
    ...(reads === undefined ? {} : { reads: targetOf(toTarget(reads), undefined, areAlike).target }),
    ...((own.session ?? options.session) === "token" ? { hasToken: true } : {}),
    to: system,
    ...(resolver === undefined ? {} : { resolver }),
    ...(tenant === undefined ? {} : { tenant }),
    ...(priority === undefined ? {} : { priority }),
    ...(slo?.target === undefined ? {} : { slo: slo.target }),
    ...(slo?.latency === undefined ? {} : { sloLatencyUs: slo.latency }),
    ...(priorRate === undefined ? {} : { priorRate }),
    ...loadShapeOf(options),
    limit: Math.min(users * limit, Number.MAX_SAFE_INTEGER),
  };
}

function loadShapeOf({
  clients,
  rate: load,
  thinkTime,
  from: fromUs,
  until: untilUs,
  mix,
}: ClientFields & Partial<Pick<LoadShape, "mix">>): Pick<ClientOptions, "load"> {
  if (!Array.isArray(load) && (load ?? 0) === 0)
    return thinkTime === undefined ? {} : { load: { thinkTime, fromUs, untilUs, mix } };
  const count = isShared({ clients }) ? 1 : clientCountOf({ clients });
  const curve: RateCurve = Array.isArray(load) ? load : [[0, load!]];
  const perClientRate = curve.map(([us, perUs]) => [us, perUs / count] as const);
  return { load: { fromUs, untilUs, mix, rate: perClientRate } };
}

/**
 * Resolves a client's `target` setting, which selects the node that gets an operation's first attempt. The default
 * setting, `leader-hint`, is replaced in two cases. The first that applies wins:
 *
 * - The replicas are interchangeable and have no leader (`areAlike`): the client picks a `random` replica.
 * - Service discovery is configured: the client uses the node that discovery reports (the `named` target).
 *
 * Any other setting is returned unchanged.
 */
function targetOf(
  target: Target,
  directory: WorkloadContext["discovery"],
  areAlike = false,
): Pick<ClientOptions, "target" | "directory"> {
  if (areAlike && target === "leader-hint") return { target: "random" };
  return directory === undefined || target !== "leader-hint" ? { target } : { target: "named", directory };
}

/** Returns the names of a group's nodes. A shared node is named after the range of its clients, such as c1-100000. */
export function clientNamesOf({
  clients,
  prefix = "c",
}: Pick<ClientFields, "clients" | "prefix">): readonly string[] {
  if (typeof clients !== "number") return clients;
  if (isShared({ clients })) return [`${prefix}1-${clients}`];
  return Array.from({ length: clients }, (_, index) => `${prefix}${index + 1}`);
}

/** Returns the number of clients in a group, including those that share a node. */
export function clientCountOf({ clients }: Pick<ClientFields, "clients">): number {
  return typeof clients === "number" ? clients : clients.length;
}

function isShared({ clients }: Pick<ClientFields, "clients">): boolean {
  return typeof clients === "number" && clients > MAX_CLIENT_NODES;
}

/**
 * Returns a function that maps a random number in [0, 1) to a key. It does not store the names of counted keys. With
 * sequential keys, the clients of a group take turns, and each operation starts at the next key.
 *
 * @param span - The length of a range of keys. The function returns the key at `offset` in the range that starts at the
 *   chosen key, or in the last range if that one would not fit.
 */
export function createKeyPicker(
  options: KeyOptions,
  span = 1,
): (random: number, memory: ClientMemory, step?: number, offset?: number) => string {
  const { keys, keyDistribution: pattern } = options;
  const [count, clients] = [typeof keys === "number" ? keys : keys.length, clientCountOf(options)];
  const choose = pattern.kind === "sequential" ? undefined : createKeyChooser(count, pattern);
  return (random, { index, drawn }, step = 0, offset = 0) => {
    const chosen = choose?.(random) ?? ((index % clients) + clients * (drawn - 1) + step) % count;
    const at = Math.min(chosen, count - span) + offset;
    return typeof keys === "number" ? keyName(at, keys) : keys[at]!;
  };
}

export interface KeyOptions extends Pick<ClientFields, "clients"> {
  readonly keys: number | readonly string[];
  readonly keyDistribution: KeyPattern;
}

export function keyNamesOf(keys: number | readonly string[]): readonly string[] {
  return typeof keys === "number" ? Array.from({ length: keys }, (_, index) => keyName(index, keys)) : keys;
}
