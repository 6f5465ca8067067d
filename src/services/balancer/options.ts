import * as z from "zod";
import type { RateLimit } from "../../rpc/index.ts";
import { duration, positiveDuration, wholeNumber, type Distribution } from "../../runtime/index.ts";

export const RULES = [
  "round-robin",
  "random",
  "power-of-two-choices",
  "least-connections",
  "hash",
  "consistent-hash",
] as const;
export type Rule = (typeof RULES)[number];

/**
 * The ways in which a request fails at a node. `refused`, `throttled` and `error` are answers; `unreachable`: no process was there to take
 * it; `disconnected`: the connection ended before an answer came.
 */
export const FAILURES = ["rejected", "throttled", "error", "unreachable", "disconnected", "timeout"] as const;
export type Failure = (typeof FAILURES)[number];

/** How a balancer spreads requests over the nodes of a system, and how it notices those that are broken. Complete. Times in µs. */
export interface BalancerOptions {
  readonly calls: string;
  readonly algorithm: Rule;
  /** Nodes drawn by the rule of two choices; 2 unless given. */
  readonly choiceCount?: number;
  /** Several of them may be the same node. */
  readonly withReplacement: boolean;
  /** By name of a node; 1 unless given. */
  readonly weights: Readonly<Record<string, number>>;
  readonly timeout: number;
  readonly retries: Retries;
  readonly healthCheck: HealthChecks | undefined;
  readonly passiveHealthCheck: Ejection | undefined;
  readonly slowStart: number;
  readonly connections: Connections | undefined;
  /** Nodes of each tenant; all unless given. */
  readonly shuffleShardSize: number | undefined;
  readonly rateLimit: RateLimit | undefined;
  /** Time that a request spends in the balancer. */
  readonly serviceTime: Distribution | undefined;
}

export interface Retries {
  readonly most: number;
  readonly to: "algorithm" | "another" | "same" | "same-then-algorithm";
  /** Before the same node is asked again. */
  readonly wait: number;
  readonly on: readonly Failure[];
  readonly onlyIdempotent: boolean;
}

/** Requests of its own, by which it finds out whether a node answers. */
export interface HealthChecks {
  readonly interval: number;
  readonly timeout: number;
  readonly unhealthyThreshold: number;
  readonly healthyThreshold: number;
}

/** Watching clients' requests: so many failures within `of` take a node out for a while. */
export interface Ejection {
  readonly maxFailures: number;
  readonly window: number;
  readonly ejectionDuration: number;
  readonly on: readonly Failure[];
}

/** Requests under way at one node. Others wait in the balancer, for `wait` at most. */
export interface Connections {
  readonly max: number;
  readonly queueTimeout: number;
}

const failures = z.array(z.enum(FAILURES));

const retries = z
  .strictObject({
    most: wholeNumber(0, 100).describe("further attempts; 0 unless given"),
    to: z
      .enum(["algorithm", "another", "same", "same-then-algorithm"])
      .describe(
        "rule: by the rule, which avoids the node that just failed if another is available (`hash` does not). another: by the rule, but to no node twice. same: to the same node. same-then-algorithm: to the same node, and the last one by the rule. Default: rule",
      ),
    wait: duration.describe(
      "delay before a retry at the same node, during which the request counts as in flight there; default: none",
    ),
    on: failures.describe(
      "failures that are tried again. Answers: refused, throttled, error. None: unreachable, where no process took the request, disconnected and timeout. refused, unreachable, disconnected and timeout unless given",
    ),
    onlyIdempotent: z
      .boolean()
      .describe(
        "what a node may have carried out is tried again only if it is a read or a write of a value; false unless given",
      ),
  })
  .partial();

const connections = z
  .strictObject({
    max: wholeNumber(1).describe("requests under way at one node"),
    queueTimeout: positiveDuration.describe("maximum time to wait for a free connection. Default: `timeout`"),
  })
  .partial();

/** Keys of a balancer that a preset may have. */
export const balancerKnobs = {
  algorithm: z
    .enum(RULES)
    .optional()
    .describe(
      "the node that gets a request: in turn; any; of two drawn ones that with fewer requests under way; the one with the fewest of all; by the key, modulo the number of nodes or on a ring. round-robin unless given",
    ),
  choiceCount: wholeNumber(2, 100)
    .optional()
    .describe("power-of-two-choices: number of nodes drawn; 2 unless given"),
  withReplacement: z
    .boolean()
    .optional()
    .describe("power-of-two-choices: the draws may give the same node; false unless given"),
  timeout: positiveDuration
    .optional()
    .describe("wait for a node's answer; then the request has failed. 60s unless given"),
  retries: z
    .union([wholeNumber(0, 100).transform((most): z.output<typeof retries> => ({ most })), retries])
    .optional()
    .describe("further attempts when a request fails at a node: 2"),
  healthCheck: z
    .strictObject({
      interval: positiveDuration.prefault("2s").describe("interval of the checks of one node"),
      timeout: positiveDuration
        .prefault("2s")
        .describe("a check that is not answered within this has failed"),
      unhealthyThreshold: wholeNumber(1).prefault(3).describe("failed checks in a row that take a node out"),
      healthyThreshold: wholeNumber(1).prefault(2).describe("passed checks in a row that bring it back"),
    })
    .optional()
    .describe(
      "active health checks. A check fails if it is refused or unanswered; any other response passes, including `throttled`. A service handles it as a request without downstream calls, and a cache answers it after its `work`. Checks count in the `utilization` of a service, but not in request counts, queue lengths or backlogs",
    ),
  passiveHealthCheck: z
    .strictObject({
      maxFailures: wholeNumber(1).describe("failed requests that take a node out; 1 unless given"),
      window: positiveDuration.describe("window in which failures are counted. Default: 10s"),
      ejectionDuration: positiveDuration.describe("time for which the node gets no requests. Default: 10s"),
      on: failures.describe("failures that count, as in `retries`; all but throttled unless given"),
    })
    .partial()
    .optional()
    .describe(
      "passive health checks: a node at which clients' requests fail is ejected, unless it is the only one",
    ),
  slowStart: duration
    .optional()
    .describe(
      "time over which the weight of a node that returns to rotation rises linearly from 1% to its full value",
    ),
  connections: z
    .union([wholeNumber(1).transform((max): z.output<typeof connections> => ({ max })), connections])
    .optional()
    .describe("requests under way at one node; others wait in the balancer: 10"),
};

export type BalancerKnobs = z.input<z.ZodObject<typeof balancerKnobs>>;
