import * as z from "zod";
import { counted } from "../../base/index.ts";
import { override, rateLimit } from "../../rpc/index.ts";
import {
  distribution,
  wholeNumber,
  NEVER_APPLIES,
  type Ineffective,
  type OptionProblem,
  type SystemCall,
  type Usage,
} from "../../runtime/index.ts";
import { balancerKnobs, FAILURES, type BalancerOptions, type Ejection, type Failure } from "./options.ts";
import { like } from "./presets.ts";

/** A balancer as documents describe it. What they leave out is what the preset says, and otherwise what the description says. */
export const balancerOptions = z.strictObject({
  calls: z
    .string()
    .min(1)
    .describe("the system whose nodes it spreads requests over, by its key under `services`"),
  like: like
    .optional()
    .describe("a load balancer whose behaviour is meant: haproxy, nginx@1.22. All other keys override it"),
  ...balancerKnobs,
  weights: z
    .record(z.string(), z.number().min(0).max(1_000))
    .default({})
    .describe(
      "weights of nodes, by name; default: 1. With `round-robin` and `random`, requests are proportional to weight. `least-connections` and `two-choices` compare requests in flight per unit of weight, and break ties in proportion to weight. Weight 0 excludes a node; hash rules ignore other weights",
    ),
  shards: wholeNumber(1)
    .optional()
    .describe(
      "shuffle sharding: each tenant's requests go to so many nodes, which follow from its name; to all unless given",
    ),
  limit: rateLimit
    .optional()
    .describe(
      "rate limit: 100/s. What is over it is answered `throttled`, with the time after which to ask again",
    ),
  work: distribution.optional().describe("time that a request spends in the balancer; none unless given"),
});

export type WrittenBalancer = z.output<typeof balancerOptions>;

export function completeOptions({ like: preset = {}, ...own }: WrittenBalancer): BalancerOptions {
  const { calls, weights, shards, limit, work, ...knobs } = own;
  const {
    rule,
    draws,
    drawsSame,
    timeout = 60_000_000,
    retries,
    checks,
    ejects,
    slowStart,
    connections,
  } = override(preset, knobs);
  return {
    calls,
    weights,
    shards,
    limit,
    work,
    rule: rule ?? "round-robin",
    ...(draws === undefined ? {} : { draws }),
    drawsSame: drawsSame ?? false,
    timeout,
    retries: {
      most: retries?.most ?? 0,
      to: retries?.to ?? "rule",
      wait: retries?.wait ?? 0,
      on: retries?.on ?? ["refused", "unreachable", "disconnected", "timeout"],
      onlyIdempotent: retries?.onlyIdempotent ?? false,
    },
    checks,
    ejects: ejects && completeEjection(ejects),
    slowStart: slowStart ?? 0,
    connections:
      connections?.most === undefined
        ? undefined
        : { most: connections.most, wait: connections.wait ?? timeout },
  };
}

function completeEjection(written: NonNullable<WrittenBalancer["ejects"]>): Ejection {
  return {
    failures: written.failures ?? 1,
    of: written.of ?? 10_000_000,
    for: written.for ?? 10_000_000,
    on: written.on ?? FAILURES.filter((failure) => failure !== "throttled"),
  };
}

export function balancerCalls(written: WrittenBalancer): readonly SystemCall[] {
  const { calls, weights, shards, checks, connections } = completeOptions(written);
  const membership = shards !== undefined ? "sharded" : checks === undefined ? "static" : "checked";
  const problems = (nodes: readonly string[]): readonly OptionProblem[] => [
    ...problemsOfWeights(weights, nodes),
    ...problemsOfShards(shards, calls, nodes),
  ];
  // There is no bound, because health checks and canceled requests hold no connection.
  const concurrency = connections && { option: "connections" };
  return [{ at: ["calls"], system: calls, weights, membership, concurrency, problems }];
}

/** A queue for connections is common to all tenants, so one of them would keep the others waiting. */
export function balancerProblems({ shards, connections }: WrittenBalancer): readonly OptionProblem[] {
  if (shards === undefined || connections === undefined) return [];
  const problem = "tenants with nodes of their own cannot wait for connections in one queue";
  return [{ option: "connections", problem, found: "connections", accepted: ["room of the service"] }];
}

function problemsOfShards(
  shards: number | undefined,
  system: string,
  nodes: readonly string[],
): readonly OptionProblem[] {
  if (shards === undefined || shards <= nodes.length) return [];
  const problem = `"${system}" has fewer nodes than each tenant would get`;
  return [{ option: "shards", problem, found: String(shards), accepted: [`1 to ${nodes.length}`] }];
}

function problemsOfWeights(
  weights: WrittenBalancer["weights"],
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
  const problem = "these weights sum to nothing: no node would get a request";
  return [{ option: "weights", problem, found: JSON.stringify(weights), accepted: [`${nodes[0]}: 1`] }];
}

export function ineffectiveBalancerOptions(written: WrittenBalancer, usage: Usage): Ineffective {
  const { rule, retries, checks, ejects, connections, limit, weights, shards } = completeOptions(written);
  const isAlone = usage.calleeReplicas === 1 && `"${written.calls}" has only one node`;
  const shares = Object.values(weights);
  const eligible =
    usage.calleeReplicas === 0
      ? Infinity
      : usage.calleeReplicas - shares.filter((share) => share === 0).length;
  // The number of nodes that one request can go to.
  const choices = Math.min(eligible, shards ?? Infinity);
  const hasNoChoice =
    isAlone ||
    (eligible === 1 && `only one node of "${written.calls}" has a weight above 0`) ||
    (shards === 1 && "with `shards: 1`, each tenant has only one node");
  const isHashed = (rule === "hash" || rule === "consistent-hash") && `\`rule: ${rule}\` ignores weights`;
  const common = shares.length < usage.calleeReplicas ? 1 : shares[0];
  const areEqual =
    shares.length > 0 && shares.every((share) => share === common) && "all nodes have the same weight";
  const drawsNone =
    (rule !== "two-choices" && "it applies only to `rule: two-choices`") ||
    hasNoChoice ||
    (connections?.most === 1 && `${NEVER_APPLIES}with \`connections.most: 1\`, only idle nodes are drawn`);
  const retriesNone = retries.most === 0 && "`retries.most` is 0";
  const neverOccur = (on: readonly Failure[]): string | false =>
    !usage.hasConnections &&
    on.length > 0 &&
    on.every((failure) => failure === "unreachable" || failure === "disconnected") &&
    // The setting may replace one of the preset that has an effect.
    `${written.like === undefined ? "" : NEVER_APPLIES}\`unreachable\` and \`disconnected\` require \`network.connections\``;
  const ignoredWeights = Object.keys(weights).filter((name) => shares.includes(0) && weights[name] !== 1);
  return {
    ...Object.fromEntries(ignoredWeights.map((name) => [`weights.${name}`, hasNoChoice || isHashed])),
    // Some rules consume a random draw even without a choice.
    rule: hasNoChoice && NEVER_APPLIES + hasNoChoice,
    draws: drawsNone,
    drawsSame: drawsNone,
    weights: !shares.includes(0) && (hasNoChoice || isHashed || areEqual),
    ejects: isAlone || (ejects !== undefined && neverOccur(ejects.on)),
    "ejects.of":
      ejects?.failures === 1 && "the first failure ejects a node; it requires `ejects.failures` above 1",
    slowStart:
      hasNoChoice ||
      isHashed ||
      (checks === undefined &&
        ejects === undefined &&
        !usage.isOperated &&
        "without `checks` or `ejects`, no node is taken out of rotation"),
    shards:
      shards !== undefined &&
      shards >= eligible &&
      // Each tenant still has its own round-robin position.
      `${NEVER_APPLIES}every tenant gets all nodes${shares.includes(0) ? " with a weight above 0" : ""}`,
    retries: !retriesNone && ((retries.to === "another" && hasNoChoice) || neverOccur(retries.on)),
    "retries.most":
      retries.to === "another" &&
      !hasNoChoice &&
      retries.most >= choices &&
      `${NEVER_APPLIES}with \`to: another\` and ${choices} nodes to choose from, a request is retried at most ${counted(choices - 1, "time")}`,
    "retries.to": retriesNone,
    "retries.on": retriesNone,
    "retries.onlyIdempotent": retriesNone,
    "retries.wait":
      retriesNone || (!retries.to.startsWith("same") && "it applies only to retries on the same node"),
    "connections.wait": connections === undefined && "it requires `connections.most`",
    "limit.per": limit?.per === "tenant" && usage.tenantProblem,
    "limit.burst": limit?.by !== "bucket" && "it applies only to `by: bucket`",
  };
}
