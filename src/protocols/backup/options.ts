import * as z from "zod";
import {
  bandwidth,
  duration,
  positiveDuration,
  type OptionProblem,
  type SystemCall,
} from "../../runtime/index.ts";
import { formatDuration } from "../../base/index.ts";

/** Each interval costs events, so their rate must be bounded. */
const interval = duration.refine((us) => us >= 100_000, "the duration must be at least 100ms");

export const backupOptions = z.strictObject({
  source: z
    .string()
    .min(1)
    .default("store")
    .describe("The store to back up, by its key under `services`. Its program must be `single-node`."),
  fullInterval: interval.prefault("24h").describe("Time between full backups. The first starts at time 0."),
  incrementalInterval: interval
    .optional()
    .describe(
      "Time between incremental backups, each of which has the records that changed since the previous backup. Default: none.",
    ),
  archiveInterval: interval
    .optional()
    .describe(
      "Time between copies of the write-ahead log, like `archive_timeout` in PostgreSQL. Default: the log is not archived.",
    ),
  maxArchiveLag: positiveDuration
    .optional()
    .describe(
      "Age at which the store drops log entries that have not been archived, which leaves a gap. Default: it keeps them.",
    ),
  retention: positiveDuration
    .optional()
    .describe(
      "Age after which a backup is deleted, together with the log before the next one. This happens when another backup completes. The latest full backup, and any that a newer backup depends on, remain. Default: none is deleted.",
    ),
  bandwidth: bandwidth
    .optional()
    .describe("Speed at which backups are taken and restored. Default: unlimited."),
  replayBandwidth: bandwidth
    .optional()
    .describe("Speed at which a restore replays the archived log. Default: unlimited."),
  standby: z
    .string()
    .min(1)
    .optional()
    .describe(
      "A spare node of the store that loads every backup and log segment as it arrives, so that a restore to it is fast: a warm standby.",
    ),
  pointInTime: positiveDuration
    .optional()
    .describe(
      "The point in time to which the command `restore` recovers the data. Default: the latest that the repository has.",
    ),
});

/** Times are in microseconds, and speeds in bytes per microsecond. */
export type BackupOptions = z.output<typeof backupOptions>;

export function backupCalls({ source, standby }: BackupOptions): readonly SystemCall[] {
  return [
    {
      at: ["source"],
      system: source,
      readsLog: true,
      accepts: ({ messages, store }) => store !== undefined && "Restore" in messages,
      problems(nodes) {
        const spares = nodes.slice(1);
        if (standby === undefined || spares.includes(standby)) return [];
        const problem = `the standby must be a node of "${source}" other than the first`;
        return [
          {
            option: "standby",
            problem,
            found: standby,
            accepted: spares.length > 0 ? spares : ["a store with `nodes: 2`"],
          },
        ];
      },
    },
  ];
}

export function backupProblems(
  options: BackupOptions,
  replicas: readonly string[],
): readonly OptionProblem[] {
  const { fullInterval, incrementalInterval, archiveInterval, maxArchiveLag } = options;
  const problems: OptionProblem[] = [];
  const report = (option: string, problem: string, foundUs: number, accepted: string): void =>
    void problems.push({ option, problem, found: formatDuration(foundUs), accepted: [accepted] });
  if (replicas.length > 1)
    problems.push({
      option: "source",
      problem: "a backup repository has one node",
      found: `${replicas.length} nodes`,
      accepted: ["nodes: 1"],
    });
  if (
    incrementalInterval !== undefined &&
    (incrementalInterval >= fullInterval || fullInterval % incrementalInterval !== 0)
  )
    report(
      "incrementalInterval",
      "`incrementalInterval` must be shorter than `fullInterval` and divide it evenly",
      incrementalInterval,
      `a divisor of ${formatDuration(fullInterval)}`,
    );
  if (maxArchiveLag !== undefined && maxArchiveLag < (archiveInterval ?? Infinity))
    report(
      "maxArchiveLag",
      "`maxArchiveLag` requires `archiveInterval` and must not be shorter than it",
      maxArchiveLag,
      "at least `archiveInterval`",
    );
  return problems;
}
