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

/** Ways to serve a read. */
const READS = ["read-index", "lease", "log", "local"] as const;

/** Injectable bugs for testing the checkers. Each is implemented as a short check next to the rule that it breaks. */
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
  /** Minimum and maximum election timeout. A new value is sampled each time the timer is set (§5.2). */
  readonly electionTimeoutUs: readonly [shortest: number, longest: number];
  readonly heartbeatIntervalUs: number;
  /**
   * Range of the election timeout that applies after the connection to the leader is closed or refused. Default: the
   * regular timer keeps running.
   */
  readonly disconnectTimeoutUs?: readonly [shortest: number, longest: number];
  /**
   * Tick length, if timers count whole ticks as in etcd (see `timers.ts`). It must divide the heartbeat interval and
   * both election timeout bounds.
   */
  readonly tickUs?: number;
  /** Maximum number of entries in one AppendEntries. */
  readonly maxBatch: number;
  readonly preVote: boolean;
  readonly checkQuorum: boolean;
  readonly reads: (typeof READS)[number];
  /** The factor by which a lease is shorter than the minimum election timeout (thesis §6.4.1). */
  readonly clockDriftBound: number;
  /**
   * Fsync latency for persisting a vote for another node (`voteSync`) or a candidate's vote for itself
   * (`candidateSync`). Default: the disk's regular fsync latency.
   */
  readonly voteSync?: Distribution | undefined;
  readonly candidateSync?: Distribution | undefined;
  /**
   * The number of durable term 1 entries in each replica's initial log. All of these logs are prefixes of the same log.
   */
  readonly initialLog: readonly number[];
  /** The replica that starts as leader of term 1 and sends heartbeats immediately. */
  readonly initialLeader?: string | undefined;
  readonly bug: (typeof BUGS)[number];
}

const PERCENTAGE = /^\d*\.?\d+%$/;

/** A percentage of the minimum election timeout, such as `50%`, which scales with that timeout in a sweep. */
const percentOfTimeout = z
  .unknown()
  .transform((value, context): { share: number } => {
    if (typeof value === "string" && PERCENTAGE.test(value) && Number.parseFloat(value) > 0)
      return { share: Number(value.slice(0, -1)) / 100 };
    const params = { found: JSON.stringify(value), accepted: ["50%"] };
    context.addIssue({
      code: "custom",
      message: "expected a percentage greater than 0",
      params,
    });
    return z.NEVER;
  })
  .meta({ type: "string", pattern: PERCENTAGE.source, title: "a percentage", forms: ["50%"] });

/** Schema of the `raft` options in a scenario. */
export const raftOptions = z
  .strictObject({
    electionTimeout: positiveDurationRange
      .prefault("150ms..300ms")
      .describe("Minimum and maximum election timeout. Each timeout is sampled uniformly from this range."),
    heartbeatInterval: z
      .union([positiveDuration, percentOfTimeout])
      .prefault("50ms")
      .describe(
        "Time between the leader's heartbeats, as a duration or a percentage of the minimum election timeout.",
      ),
    disconnectTimeout: durationRange
      .optional()
      .describe(
        "Minimum and maximum election timeout after the connection to the leader is closed or refused. Requires `network.connections`, and has no effect with `reads: lease`. Default: the regular election timeout keeps running.",
      ),
    tick: positiveDuration
      .optional()
      .describe(
        "Tick length. Timers count whole ticks, as in etcd, and each process ticks at its own phase. Default: timers are exact.",
      ),
    maxBatch: wholeNumber(1).prefault(64).describe("Maximum number of entries in one AppendEntries message."),
    preVote: z
      .boolean()
      .default(false)
      .describe(
        "Whether a candidate first checks that it can win before it starts an election (PreVote, thesis §9.6).",
      ),
    checkQuorum: z
      .boolean()
      .default(false)
      .describe(
        "Whether a leader steps down when it loses contact with a majority. Followers in contact with a leader also withhold their votes (thesis §6.2).",
      ),
    reads: z
      .enum(READS)
      .default("read-index")
      .describe(
        "How reads are served. `read-index`, `lease` and `log` are linearizable. `local` may return stale values.",
      ),
    clockDriftBound: z
      .number()
      .min(1)
      .default(1)
      .describe(
        "Assumed maximum ratio between the rates of any two clocks. The lease duration is divided by this factor.",
      ),
    voteSync: distribution
      .optional()
      .describe(
        "Latency of the fsync that persists a vote for another candidate. It starts after any fsync in flight. Default: `disk.fsyncLatency`.",
      ),
    candidateSync: distribution
      .optional()
      .describe(
        "Latency of the fsync that persists a candidate's vote for itself. It starts after any fsync in flight. Default: `disk.fsyncLatency`.",
      ),
    initialLog: z
      .array(wholeNumber(0, 100_000))
      .default([])
      .describe("Number of term 1 entries in each replica's initial log."),
    initialLeader: z.string().optional().describe("Name of the replica that starts as leader of term 1."),
    bug: z.enum(BUGS).default("none").describe("Deliberate bug to inject, for the checkers to find."),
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

/** Maximum total number of entries in all initial logs, which take about 60 MB. */
const MAX_INITIAL_ENTRIES = 1_000_000;

/** Validates the options against each other and the replica names. */
export function raftProblems(options: RaftOptions, replicas: readonly string[]): readonly OptionProblem[] {
  const problems: OptionProblem[] = tickProblems(options);
  const { initialLog, initialLeader } = options;
  if (initialLog.length > replicas.length) {
    problems.push({
      option: "initialLog",
      problem: `\`initialLog\` lists ${initialLog.length} logs, but there are only ${replicas.length} replicas`,
      found: `${initialLog.length} numbers`,
      accepted: [`at most ${replicas.length} numbers`],
    });
  }
  const entries = initialLog.reduce((sum, length) => sum + length, 0);
  if (entries > MAX_INITIAL_ENTRIES) {
    problems.push({
      option: "initialLog",
      problem: `\`initialLog\` is too large: the logs have ${entries} entries in total`,
      found: `${entries} entries`,
      accepted: [`at most ${MAX_INITIAL_ENTRIES} entries in total`],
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
      problem: `${initialLeader} must have the longest log, because it leads the term in which all entries were created`,
      found: initialLog.join(", "),
      accepted: [`the longest log at ${initialLeader}`],
    });
  }
  return problems;
}

/** Checks that the heartbeat interval and the election timeouts are whole numbers of ticks. */
function tickProblems({ tickUs, heartbeatIntervalUs, electionTimeoutUs }: RaftOptions): OptionProblem[] {
  const counted = [heartbeatIntervalUs, ...electionTimeoutUs];
  const partial = tickUs === undefined ? undefined : counted.find((us) => us % tickUs !== 0);
  if (tickUs === undefined || partial === undefined) return [];
  const which = partial === heartbeatIntervalUs ? "the heartbeat interval" : "an election timeout";
  return [
    {
      option: "tick",
      problem: `${which} of ${formatDuration(partial)} must be a multiple of \`tick\``,
      found: formatDuration(tickUs),
      accepted: [`${formatDuration(counted.reduce(greatestCommonDivisor))}, or a divisor of it`],
    },
  ];
}

function greatestCommonDivisor(a: number, b: number): number {
  return b === 0 ? a : greatestCommonDivisor(b, a % b);
}
