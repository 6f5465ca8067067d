import * as z from "zod";
import {
  distribution,
  positiveDuration,
  positiveDurationRange,
  type Distribution,
  type OptionProblem,
} from "../../runtime/index.ts";

/**
 * Injectable bugs.
 *
 * - `forget-promise`: promises and votes are not written to disk.
 * - `ignore-accepted`: a proposer proposes its own command even though a promise reported another.
 * - `accept-anything`: an acceptor ignores its promise when it votes.
 */
const BUGS = ["none", "forget-promise", "ignore-accepted", "accept-anything"] as const;

export interface PaxosOptions {
  /**
   * With `distinguished`, one node proposes and the others redirect (§2.4). With `any`, the node that receives a
   * request proposes it.
   */
  readonly proposers: "distinguished" | "any";
  readonly heartbeatIntervalUs: number;
  /**
   * Time without a heartbeat after which a node tries to become the distinguished proposer. Sampled each time the timer
   * is set.
   */
  readonly electionTimeoutUs: readonly [shortest: number, longest: number];
  /** Delay between a rejection and the next attempt. */
  readonly backoff: Distribution;
  /** Time between retransmissions in a phase that is missing replies. */
  readonly retransmitIntervalUs: number;
  /** The replica that starts phase 1 immediately at startup. */
  readonly initialLeader?: string | undefined;
  readonly bug: (typeof BUGS)[number];
}

/** Schema of the `multi-paxos` options in a scenario. */
export const paxosOptions = z
  .strictObject({
    proposers: z
      .enum(["distinguished", "any"])
      .default("distinguished")
      .describe(
        "Which nodes propose. With `distinguished`, one node proposes and the others redirect clients to it. With `any`, the node that receives a request proposes it.",
      ),
    heartbeatInterval: positiveDuration
      .prefault("50ms")
      .describe("Time between heartbeats from the distinguished proposer."),
    electionTimeout: positiveDurationRange
      .prefault("150ms..300ms")
      .describe(
        "Time without a heartbeat after which a node tries to become the distinguished proposer. Sampled uniformly from this range.",
      ),
    backoff: distribution
      .prefault("exponential(50ms)")
      .describe("Delay between a rejection and the next attempt. Applies only to `proposers: any`."),
    retransmitInterval: positiveDuration
      .prefault("100ms")
      .describe("Time between retransmissions in a phase that does not yet have replies from a majority."),
    initialLeader: z
      .string()
      .optional()
      .describe(
        "Name of the node that starts phase 1 immediately. Applies only to `proposers: distinguished`. Default: the first node whose election timeout expires.",
      ),
    bug: z.enum(BUGS).default("none").describe("Deliberate bug to inject, for the checkers to find."),
  })
  .transform(({ heartbeatInterval, electionTimeout, retransmitInterval, ...rest }): PaxosOptions => ({
    ...rest,
    heartbeatIntervalUs: heartbeatInterval,
    electionTimeoutUs: electionTimeout,
    retransmitIntervalUs: retransmitInterval,
  }));

/** Validates the options against the replica names. */
export function paxosProblems(
  { initialLeader }: PaxosOptions,
  replicas: readonly string[],
): readonly OptionProblem[] {
  if (initialLeader === undefined || replicas.includes(initialLeader)) return [];
  const problem = `there is no replica "${initialLeader}"`;
  return [{ option: "initialLeader", problem, found: initialLeader, accepted: replicas }];
}
