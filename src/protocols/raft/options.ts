import * as z from "zod";
import { formatDuration } from "../../base/index.ts";
import {
  distribution,
  durationRange,
  positiveDuration,
  positiveDurationRange,
  wholeNumber,
  type Distribution,
  type OptionProblem,
} from "../../runtime/index.ts";

/** Ways to answer a read. */
const READS = ["read-index", "lease", "log", "local"] as const;

/** Deliberate mistakes, each one line at the rule it breaks; a checker that does not find them is no checker. */
const BUGS = [
  "none",
  "forget-vote-on-restart",
  "commit-old-term",
  "ack-before-sync",
  "match-index-too-high",
  "skip-log-check",
  "commit-most-frequent",
  "cut-by-late-append",
] as const;

export interface RaftOptions {
  /** Shortest and longest election timeout; drawn afresh each time (§5.2). */
  readonly electionTimeoutUs: readonly [shortest: number, longest: number];
  readonly heartbeatIntervalUs: number;
  /** Election timeout once the connection to the leader is closed or refused; the usual one goes on unless given. */
  readonly disconnectTimeoutUs?: readonly [shortest: number, longest: number];
  /** Timers count whole ticks, as etcd's do (see `ticks`). It divides the heartbeat and both election timeouts. */
  readonly tickUs?: number;
  /** Most entries in one AppendEntries. */
  readonly maxBatch: number;
  readonly preVote: boolean;
  readonly checkQuorum: boolean;
  readonly reads: (typeof READS)[number];
  /** A lease lasts the shortest election timeout divided by this (thesis §6.4.1). */
  readonly clockDriftBound: number;
  /** Latency of the sync of a vote, for another node or for itself; as any other sync unless given. */
  readonly voteSync?: Distribution | undefined;
  readonly candidateSync?: Distribution | undefined;
  /** Entries of term 1 in each replica's log at the start, durable; the logs are prefixes of one log. */
  readonly initialLog: readonly number[];
  /** The replica that leads term 1 from the start, its heartbeats just leaving. */
  readonly initialLeader?: string | undefined;
  readonly bug: (typeof BUGS)[number];
}

const SHARE = /^\d*\.?\d+%$/;

/** `50%`: of the shortest election timeout, whatever that is in a sweep. */
const shareOfTimeout = z
  .unknown()
  .transform((value, context): { share: number } => {
    if (typeof value === "string" && SHARE.test(value) && Number.parseFloat(value) > 0)
      return { share: Number(value.slice(0, -1)) / 100 };
    const params = { found: JSON.stringify(value), accepted: ["50%"] };
    context.addIssue({
      code: "custom",
      message: "expected a percentage greater than 0",
      params,
    });
    return z.NEVER;
  })
  .meta({ type: "string", pattern: SHARE.source, title: "a share", forms: ["50%"] });

/** The options as a scenario writes them. */
export const raftOptions = z
  .strictObject({
    electionTimeout: positiveDurationRange
      .prefault("150ms..300ms")
      .describe("shortest and longest election timeout"),
    heartbeatInterval: z
      .union([positiveDuration, shareOfTimeout])
      .prefault("50ms")
      .describe("time between a leader's heartbeats; or a share of the shortest election timeout"),
    disconnectTimeout: durationRange
      .optional()
      .describe(
        "shortest and longest election timeout once the connection to the leader is closed or refused; needs network.connections, and has no effect under leases; nothing changes unless given",
      ),
    tick: positiveDuration
      .optional()
      .describe(
        "timers count whole ticks of this length, each process at a phase of its own, as etcd's do; exact unless given",
      ),
    maxBatch: wholeNumber(1).prefault(64).describe("most entries in one AppendEntries"),
    preVote: z
      .boolean()
      .default(false)
      .describe("ask before an election whether it can be won (thesis §9.6)"),
    checkQuorum: z
      .boolean()
      .default(false)
      .describe(
        "a leader that hears no majority steps down; a leader that is heard is not deposed (thesis §6.2)",
      ),
    reads: z
      .enum(READS)
      .default("read-index")
      .describe("how reads are answered: read-index, lease, log are linearizable; local is stale"),
    clockDriftBound: z
      .number()
      .min(1)
      .default(1)
      .describe("how much faster one clock may run than another; shortens leases"),
    voteSync: distribution
      .optional()
      .describe(
        "latency of the sync of a vote for another, once syncs under way are done; that of disk.sync unless given",
      ),
    candidateSync: distribution.optional().describe("the same for a candidate's own vote"),
    initialLog: z
      .array(wholeNumber(0, 100_000))
      .default([])
      .describe("entries of term 1 in each replica's log at the start"),
    initialLeader: z.string().optional().describe("the replica that leads term 1 from the start"),
    bug: z.enum(BUGS).default("none").describe("a deliberate mistake, for checkers to find"),
  })
  .transform(({ electionTimeout, disconnectTimeout, heartbeatInterval, tick, ...rest }): RaftOptions => {
    const heartbeatIntervalUs =
      typeof heartbeatInterval === "number"
        ? heartbeatInterval
        : Math.round(electionTimeout[0] * heartbeatInterval.share);
    const ticks = tick === undefined ? {} : { tickUs: tick };
    const disconnect = disconnectTimeout === undefined ? {} : { disconnectTimeoutUs: disconnectTimeout };
    return { electionTimeoutUs: electionTimeout, heartbeatIntervalUs, ...disconnect, ...ticks, ...rest };
  });

/** Entries of all initial logs together: about 60 MB. */
const MOST_INITIAL_ENTRIES = 1_000_000;

/** Problems of options that are valid one by one, given the replicas' names. */
export function raftProblems(options: RaftOptions, replicas: readonly string[]): readonly OptionProblem[] {
  const problems: OptionProblem[] = tickProblems(options);
  const { initialLog, initialLeader } = options;
  if (initialLog.length > replicas.length) {
    problems.push({
      option: "initialLog",
      problem: `${initialLog.length} logs for ${replicas.length} replicas`,
      found: `${initialLog.length} numbers`,
      accepted: [`at most ${replicas.length} numbers`],
    });
  }
  const entries = initialLog.reduce((sum, length) => sum + length, 0);
  if (entries > MOST_INITIAL_ENTRIES) {
    problems.push({
      option: "initialLog",
      problem: `the logs have ${entries} entries together`,
      found: `${entries} entries`,
      accepted: [`at most ${MOST_INITIAL_ENTRIES} entries together`],
    });
  }
  if (initialLeader === undefined) return problems;
  const index = replicas.indexOf(initialLeader);
  if (index < 0) {
    problems.push({
      option: "initialLeader",
      problem: `there is no replica "${initialLeader}"`,
      found: initialLeader,
      accepted: replicas,
    });
  } else if (initialLog.some((length) => length > (initialLog[index] ?? 0))) {
    problems.push({
      option: "initialLog",
      problem: `${initialLeader} leads the term in which all entries were made, so no log can be longer than its own`,
      found: initialLog.join(", "),
      accepted: [`the longest log at ${initialLeader}`],
    });
  }
  return problems;
}

/** Raft counts heartbeats and timeouts in ticks, so each must be a whole number of them. */
function tickProblems({ tickUs, heartbeatIntervalUs, electionTimeoutUs }: RaftOptions): OptionProblem[] {
  const counted = [heartbeatIntervalUs, ...electionTimeoutUs];
  const partial = tickUs === undefined ? undefined : counted.find((us) => us % tickUs !== 0);
  if (tickUs === undefined || partial === undefined) return [];
  const which = partial === heartbeatIntervalUs ? "the heartbeat" : "an election timeout";
  return [
    {
      option: "tick",
      problem: `${which} of ${formatDuration(partial)} is not a whole number of ticks`,
      found: formatDuration(tickUs),
      accepted: [`${formatDuration(counted.reduce(greatestCommonDivisor))}, or a part of it`],
    },
  ];
}

function greatestCommonDivisor(a: number, b: number): number {
  return b === 0 ? a : greatestCommonDivisor(b, a % b);
}
