import * as z from "zod";
import { positiveDuration, wholeNumber, type OptionProblem } from "../../runtime/index.ts";

/** The backups that must have a write on disk before it is acknowledged. */
const MODES = ["sync", "semi-sync", "async"] as const;

/** Deliberate mistakes, each one line at the rule it breaks. */
const BUGS = ["none", "ack-before-backup", "ignore-epoch", "shorter-log-takes-over"] as const;

export interface PrimaryBackupOptions {
  readonly mode: (typeof MODES)[number];
  /** Semi-synchronous: backups that must acknowledge; with the primary a majority unless given. */
  readonly acks?: number | undefined;
  readonly unreachable: "block" | "skip";
  readonly failover: "manual" | "automatic";
  readonly heartbeatIntervalUs: number;
  readonly failoverTimeoutUs: number;
  readonly fencing: boolean;
  readonly reads: "primary" | "any";
  /** The replica that leads the first epoch; the first one unless given. */
  readonly initialPrimary?: string | undefined;
  readonly bug: (typeof BUGS)[number];
}

/** The program's options in a scenario. */
export const primaryBackupOptions = z
  .strictObject({
    mode: z
      .enum(MODES)
      .default("semi-sync")
      .describe(
        "backups that must have a write on disk before it is acknowledged: all (sync), some (semi-sync) or none (async)",
      ),
    acks: wholeNumber(0)
      .optional()
      .describe(
        "semi-sync: number of backups that a write waits for (default: enough for a majority with the primary). Unlike `mode: async`, 0 still confirms each read at the primary with a majority if `fencing` is on",
      ),
    unreachable: z
      .enum(["block", "skip"])
      .default("block")
      .describe(
        "a backup that was silent for the failover timeout: block, writes wait for it; skip, they do not",
      ),
    failover: z
      .enum(["manual", "automatic"])
      .default("automatic")
      .describe(
        "automatic: a backup takes over when the primary is silent; manual: when an operator asks it to promote",
      ),
    heartbeatInterval: positiveDuration.prefault("50ms").describe("time between a primary's heartbeats"),
    failoverTimeout: positiveDuration
      .prefault("300ms")
      .describe(
        "time without a heartbeat after which the next backup in order takes over; half of it more for each further backup",
      ),
    fencing: z
      .boolean()
      .default(true)
      .describe(
        "a takeover needs the promises of a majority; a node that has promised ignores earlier epochs",
      ),
    reads: z
      .enum(["primary", "any"])
      .default("primary")
      .describe("replicas that answer reads; a backup may return old values"),
    initialPrimary: z
      .string()
      .optional()
      .describe("the primary at the start; the first replica unless given"),
    bug: z.enum(BUGS).default("none").describe("a deliberate mistake, for checkers to find"),
  })
  .transform(({ heartbeatInterval, failoverTimeout, ...rest }): PrimaryBackupOptions => ({
    heartbeatIntervalUs: heartbeatInterval,
    failoverTimeoutUs: failoverTimeout,
    ...rest,
  }));

/** Problems of the options that depend on the replicas' names. */
export function primaryBackupProblems(
  { acks, initialPrimary }: PrimaryBackupOptions,
  replicas: readonly string[],
): readonly OptionProblem[] {
  const problems: OptionProblem[] = [];
  if (acks !== undefined && acks >= replicas.length) {
    problems.push({
      option: "acks",
      problem: `${replicas.length} replicas have ${replicas.length - 1} backups`,
      found: String(acks),
      accepted: [`at most ${replicas.length - 1}`],
    });
  }
  if (initialPrimary !== undefined && !replicas.includes(initialPrimary)) {
    problems.push({
      option: "initialPrimary",
      problem: `there is no replica "${initialPrimary}"`,
      found: initialPrimary,
      accepted: replicas,
    });
  }
  return problems;
}
