import * as z from "zod";
import {
  distribution,
  positiveDuration,
  positiveDurationRange,
  type Distribution,
  type OptionProblem,
} from "../../runtime/index.ts";

/**
 * Deliberate mistakes. `forget-promise`: promises and votes are not on the disk. `ignore-accepted`: a proposer proposes its own
 * command although a promise has reported another. `accept-anything`: an acceptor forgets what it promised when it votes.
 */
const BUGS = ["none", "forget-promise", "ignore-accepted", "accept-anything"] as const;

export interface PaxosOptions {
  /** `distinguished`: one proposer at a time, the others redirect (§2.4). `anyone`: the node that is asked proposes. */
  readonly proposers: "distinguished" | "any";
  readonly heartbeatIntervalUs: number;
  /** The time without a heartbeat after which a node makes itself the distinguished proposer; drawn afresh each time. */
  readonly electionTimeoutUs: readonly [shortest: number, longest: number];
  /** From being refused to the next try. */
  readonly backoff: Distribution;
  /** A phase that lacks answers asks again after this. */
  readonly retransmitIntervalUs: number;
  /** The replica that prepares first of all, at once. */
  readonly initialLeader?: string | undefined;
  readonly bug: (typeof BUGS)[number];
}

/** The program's options in a scenario. */
export const paxosOptions = z
  .strictObject({
    proposers: z
      .enum(["distinguished", "any"])
      .default("distinguished")
      .describe(
        "distinguished: one node proposes and the others redirect; anyone: the node that is asked proposes",
      ),
    heartbeatInterval: positiveDuration
      .prefault("50ms")
      .describe("time between heartbeats of the distinguished proposer"),
    electionTimeout: positiveDurationRange
      .prefault("150ms..300ms")
      .describe("time without a heartbeat after which a node makes itself the distinguished proposer"),
    backoff: distribution
      .prefault("exponential(50ms)")
      .describe("anyone: time from a rejection to the next attempt"),
    retransmitInterval: positiveDuration
      .prefault("100ms")
      .describe("time after which a phase without a majority of answers asks again"),
    initialLeader: z
      .string()
      .optional()
      .describe(
        "distinguished: the node that starts phase 1 immediately; by default, the first node whose timeout expires",
      ),
    bug: z.enum(BUGS).default("none").describe("a deliberate mistake, for checkers to find"),
  })
  .transform(({ heartbeatInterval, electionTimeout, retransmitInterval, ...rest }): PaxosOptions => ({
    ...rest,
    heartbeatIntervalUs: heartbeatInterval,
    electionTimeoutUs: electionTimeout,
    retransmitIntervalUs: retransmitInterval,
  }));

/** Problems of the options that depend on the replicas' names. */
export function paxosProblems(
  { initialLeader }: PaxosOptions,
  replicas: readonly string[],
): readonly OptionProblem[] {
  if (initialLeader === undefined || replicas.includes(initialLeader)) return [];
  const problem = `there is no replica "${initialLeader}"`;
  return [{ option: "initialLeader", problem, found: initialLeader, accepted: replicas }];
}
