/** What a repository holds, and what it can restore from that. The rules follow pgBackRest and PostgreSQL. */
import { err, formatInstant, ok, sum, valueAt, valuesOf, type Result } from "../../base/index.ts";
import type { Backup, LogPrefix } from "./messages.ts";

export interface StoredBackup extends Backup {
  /** When the backup became usable, in microseconds. */
  readonly storedUs: number;
  readonly isCorrupt?: true;
}

/** The entries of `log` after the first `from`. */
export interface StoredSegment {
  readonly from: number;
  readonly log: LogPrefix;
}

/** Both lists are in the order of arrival. An incremental backup depends on the one before it. */
export interface Catalog {
  readonly backups: readonly StoredBackup[];
  readonly segments: readonly StoredSegment[];
}

export interface RestorePlan {
  readonly log: LogPrefix;
  /** The length of the log that the backups cover, and their total size in bytes. */
  readonly baseLength: number;
  readonly baseBytes: number;
  /** Whether the archive continues after a gap at the end of `log`. */
  readonly endsAtGap: boolean;
}

/** Returns the timeline of the entry at a 1-based index. */
export function epochIn({ entries }: LogPrefix, index: number): number {
  return valueAt(entries, index - 1)?.epoch ?? 0;
}

/** Returns whether two logs both have their first `length` entries, and agree on them. */
export function haveSamePrefix(one: LogPrefix, other: LogPrefix, length: number): boolean {
  return length <= Math.min(one.length, other.length) && epochIn(one, length) === epochIn(other, length);
}

/**
 * Chooses the latest backup that was complete at `targetUs`, and replays the archive along the newest timeline. The
 * replay ends at the target or at the first gap. Without a target, a gap is not an error.
 */
export function planRestore(
  { backups, segments }: Catalog,
  targetUs: number | undefined,
  hasArchive: boolean,
): Result<RestorePlan, string> {
  const last = backups.findLastIndex(({ storedUs }) => storedUs <= (targetUs ?? Infinity));
  if (last < 0)
    return err(
      targetUs === undefined ? "there is no backup" : `no backup was complete at ${formatInstant(targetUs)}`,
    );
  const chain = backups.slice(
    backups.findLastIndex(({ isFull }, at) => isFull && at <= last),
    last + 1,
  );
  const { log: base, startedUs, whyUnsupported } = chain.at(-1)!;
  if (whyUnsupported !== undefined) return err(whyUnsupported);
  const corrupt = chain.find(({ isCorrupt }) => isCorrupt);
  if (corrupt !== undefined)
    return err(`it needs the backup of ${formatInstant(corrupt.startedUs)}, which is corrupt`);
  const latest = segments.at(-1)?.log ?? base;
  const isNewer =
    epochIn(latest, latest.length) > epochIn(base, base.length) || haveSamePrefix(latest, base, base.length);
  const timeline = isNewer ? latest : base;
  if (!haveSamePrefix(timeline, base, base.length))
    return err(`the newest timeline forked before the backup of ${formatInstant(startedUs)}`);
  let length = base.length;
  for (const { from, log } of segments) {
    if (from > length) continue;
    while (haveSamePrefix(log, timeline, length + 1)) length++;
  }
  const archived = valuesOf(timeline.entries, base.length, length);
  const reached = targetUs === undefined ? -1 : archived.findIndex(({ timeUs }) => timeUs! > targetUs);
  if (targetUs !== undefined && hasArchive && reached < 0)
    return err(`the archived log ends or has a gap before it passes ${formatInstant(targetUs)}`);
  return ok({
    log: { entries: timeline.entries, length: reached < 0 ? length : base.length + reached },
    baseLength: base.length,
    baseBytes: sum(chain.map(({ bytes }) => bytes)),
    endsAtGap: reached < 0 && length < timeline.length,
  });
}

/** Removes each backup chain whose last backup started by `limitUs`, and the log that no remaining backup needs. */
export function expire(catalog: Catalog, limitUs: number): Catalog {
  const first = catalog.backups.findLastIndex(
    ({ isFull }, at) => isFull && at > 0 && catalog.backups[at - 1]!.startedUs <= limitUs,
  );
  if (first < 0) return catalog;
  const backups = catalog.backups.slice(first);
  const { log: oldest } = backups[0]!;
  const isNeeded = ({ log }: StoredSegment): boolean =>
    (epochIn(log, log.length) - epochIn(oldest, oldest.length) || log.length - oldest.length) > 0;
  return { backups, segments: catalog.segments.filter(isNeeded) };
}

/** Returns whether a backup has a value for a key, or a log segment has a write of one. */
export function hasValue({ backups, segments }: Catalog, key: string): boolean {
  return (
    backups.some(({ contents }) => (contents.get(key) ?? null) !== null) ||
    segments.some(({ from, log }) =>
      valuesOf(log.entries, from, log.length).some(
        ({ command }) => command?.key === key && command.value !== null,
      ),
    )
  );
}
