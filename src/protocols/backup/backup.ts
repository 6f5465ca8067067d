import {
  countLeading,
  formatInstant,
  formatNumber,
  PersistentMap,
  pluralize,
  valueAt,
} from "../../base/index.ts";
import {
  createProgramEntry,
  type Context,
  type NodeDescription,
  type NodeId,
  type Program,
} from "../../runtime/index.ts";
import { epochIn, expire, hasValue, planRestore, type Catalog } from "./catalog.ts";
import {
  BACKUP_MESSAGES,
  describeBackupMessage,
  type Backup,
  type BackupMessage,
  type Restore,
  type RestoreReply,
  type Segment,
} from "./messages.ts";
import { backupCalls, backupOptions, backupProblems, type BackupOptions } from "./options.ts";

/** The delay before an unconfirmed `Restore` is sent again, in microseconds. For a standby, it doubles up to the maximum. */
const RETRANSMIT_US = 1_000_000;
const MAX_RETRANSMIT_US = 60_000_000;
const CELL = "repository";

interface Transfer {
  readonly to: NodeId;
  readonly message: Restore;
  /** The ID of the `restore` command. Absent for a standby. */
  readonly command?: number;
}

/** What survives a crash. It is replaced, never modified. */
interface Repository extends Catalog {
  /** The node that is backed up, its timeline, and the length of its log that has been archived or dropped. */
  readonly source: NodeId;
  readonly epoch: number;
  readonly archived: number;
  /** The number of `Restore` messages. */
  readonly restores: number;
  /** The restore in progress, which continues after a crash. */
  readonly restoring?: Transfer | undefined;
}

interface BackupState {
  options: BackupOptions;
  /** Holds the `Repository` under `CELL`. A checkpoint shares the map's values instead of copying them. */
  readonly stored: PersistentMap<string, Repository>;
  /** The restore in progress, or else the data that the standby is loading. */
  pending: (Transfer & { delayUs: number }) | undefined;
  /** When the latest `Segment` arrived, or 0 if none has since the start. */
  fetchedUs: number;
  readonly observed: { hasRestored?: true; hasGap?: true; hasExpired?: true };
}

/**
 * A backup repository with its scheduler, like a pgBackRest repository host. It takes full and incremental backups of a
 * store, archives the store's log, and restores a node from them.
 */
export const backup: Program<BackupState, BackupMessage, BackupOptions> = {
  name: "backup",
  messages: BACKUP_MESSAGES,
  timers: ["backup", "archive", "retransmit"],
  init: (options, ctx) => start(options, undefined, ctx),
  onRestart: ({ cells }, ctx, options) => start(options, cells[CELL] as Repository | undefined, ctx),
  onMessage(state, from, message, ctx) {
    if (message.kind === "RestoreReply") return onRestoreReply(state, message, ctx);
    if (message.kind !== "Backup" && message.kind !== "Segment") return;
    const { source, epoch } = repositoryOf(state);
    // Data from before a restore can still be in flight.
    if (from !== source || epochIn(message.log, message.log.length) !== epoch) return;
    if (message.kind === "Backup") onBackup(state, message, ctx);
    else onSegment(state, message, ctx);
  },
  onTimer(state, name, ctx) {
    if (name === "retransmit") return sendRestore(state, ctx);
    schedule(state.options, name, 1, ctx);
    if (name === "backup") startBackup(state, ctx);
    else ctx.send<BackupMessage>(repositoryOf(state).source, { kind: "FetchLog" });
  },
  disk: { onDisk() {} },
  timing: { ignoresWallClock: true },
  admin: {
    commands: ["restore", "corrupt"],
    commandTargets: "one",
    targetlessCommands: ["corrupt"],
    onCommand: (state, command, target, ctx, id) =>
      command === "restore" ? restore(state, target, id, ctx) : corruptLatest(state, ctx),
  },
  config: {
    reconfigurable: ["pointInTime"],
    onReconfigure(state, to) {
      state.options = { ...state.options, ...to };
    },
    ineffectiveOptions: ({ archiveInterval }, { isOperated }) => ({
      pointInTime: !isOperated && "no `restore` command is sent",
      replayBandwidth: archiveInterval === undefined && "it requires `archiveInterval`",
    }),
    untriggeredOptions: ({ observed, options }) => {
      const noRestore = observed.hasRestored !== true && "no restore";
      return {
        pointInTime: noRestore,
        replayBandwidth: options.standby === undefined && noRestore,
        maxArchiveLag: observed.hasGap !== true && "no log entry dropped",
        retention: observed.hasExpired !== true && "no backup deleted",
      };
    },
  },
  erasure: {
    retainsUntilUs: (state, key) => (hasValue(repositoryOf(state), key) ? Infinity : 0),
    copiedUntilUs: ({ options, fetchedUs }) => (options.archiveInterval === undefined ? Infinity : fetchedUs),
    isDurable: true,
  },
  recovery: {
    isRestoring: ({ pending }) => pending?.command !== undefined,
    restorable(state) {
      const repository = repositoryOf(state);
      return planRestore(repository, undefined, true).ok ? repository.source : undefined;
    },
    countdowns: ({ pending }) => (pending?.command === undefined ? [] : [{ name: "restore", elapsedUs: 0 }]),
  },
  display: {
    describe,
    describeMessage: describeBackupMessage,
    describeCell: () => "backups and archived log",
    notes: ["backup", "archive", "archive-gap", "restore"],
    keyEvents: ["archive-gap", "restore"],
    assumptions: [
      "A transfer takes its size divided by `bandwidth`, and does not use the network's bandwidth. The repository has to be reachable only at its start and end.",
      "A backup reads the store's disk, but a restore does not write through the disk's queue, apart from the replayed log.",
      "A failed backup is not retried before the next interval.",
    ],
  },
};

export const entry = createProgramEntry({
  program: backup,
  options: backupOptions,
  problems: backupProblems,
  calls: backupCalls,
});

function start(options: BackupOptions, saved: Repository | undefined, ctx: Context): BackupState {
  schedule(options, "backup", 0, ctx);
  schedule(options, "archive", 1, ctx);
  const source = ctx.resolve(options.source)[0]!;
  const repository = saved ?? { backups: [], segments: [], source, epoch: 0, archived: 0, restores: 0 };
  const pending = saved?.restoring && { ...saved.restoring, delayUs: RETRANSMIT_US };
  const state = {
    options,
    stored: new PersistentMap<string, Repository>([[CELL, repository]]),
    pending,
    fetchedUs: 0,
    observed: {},
  };
  if (pending !== undefined) sendRestore(state, ctx);
  return state;
}

/** Sets a timer for the next multiple of its interval that is at least `minDelayUs` away. */
function schedule(options: BackupOptions, timer: string, minDelayUs: number, ctx: Context): void {
  const { archiveInterval, fullInterval, incrementalInterval = fullInterval } = options;
  const intervalUs = timer === "backup" ? incrementalInterval : archiveInterval;
  const nowUs = ctx.monotonicTime();
  if (intervalUs !== undefined)
    ctx.setTimer(timer, Math.ceil((nowUs + minDelayUs) / intervalUs) * intervalUs - nowUs);
}

function repositoryOf({ stored }: BackupState): Repository {
  return stored.get(CELL)!;
}

function save(state: BackupState, change: Partial<Repository>, ctx: Context): void {
  const repository = { ...repositoryOf(state), ...change };
  state.stored.set(CELL, repository);
  ctx.disk.write(CELL, repository);
  ctx.disk.sync(0);
}

/** Starts a full backup if the current `fullInterval` or timeline has none, and otherwise an incremental one. */
function startBackup(state: BackupState, ctx: Context): void {
  const { fullInterval, bandwidth = Infinity } = state.options;
  const { backups, source, epoch } = repositoryOf(state);
  const last = backups.at(-1);
  const periodOf = (timeUs: number): number => Math.floor(timeUs / fullInterval);
  const isIncremental =
    last !== undefined &&
    epochIn(last.log, last.log.length) === epoch &&
    periodOf(backups.findLast(({ isFull }) => isFull)!.startedUs) === periodOf(ctx.monotonicTime());
  const since = isIncremental ? last.log.length : undefined;
  ctx.send<BackupMessage>(source, { kind: "StartBackup", since, bytesPerUs: bandwidth });
}

function onBackup(state: BackupState, message: Backup, ctx: Context): void {
  const { backups, segments } = repositoryOf(state);
  const { isFull, bytes, startedUs } = message;
  // The network can duplicate or reorder messages.
  if (startedUs <= (backups.at(-1)?.startedUs ?? -1)) return;
  const nowUs = ctx.monotonicTime();
  const all = { backups: [...backups, { ...message, storedUs: nowUs }], segments };
  const kept = expire(all, nowUs - (state.options.retention ?? Infinity));
  if (kept !== all) state.observed.hasExpired = true;
  save(state, kept, ctx);
  const text = `stores ${isFull ? "a full" : "an incremental"} backup of ${formatNumber(bytes / 1e6)} MB`;
  ctx.annotate("backup", text, bytes);
  updateStandby(state, ctx);
}

function onSegment(state: BackupState, { log }: Segment, ctx: Context): void {
  const { segments, archived } = repositoryOf(state);
  state.fetchedUs = ctx.monotonicTime();
  if (log.length <= archived) return;
  const oldestUs = ctx.monotonicTime() - (state.options.maxArchiveLag ?? Infinity);
  const dropped = countLeading(
    log.length - archived,
    (at) => valueAt(log.entries, archived + at)!.timeUs! < oldestUs,
  );
  if (dropped > 0) {
    state.observed.hasGap = true;
    ctx.annotate(
      "archive-gap",
      `has a gap, because the store dropped ${pluralize(dropped, "log record")}`,
      dropped,
    );
  }
  save(state, { segments: [...segments, { from: archived + dropped, log }], archived: log.length }, ctx);
  ctx.annotate("archive", `archives the log up to ${log.length}`, log.length);
  updateStandby(state, ctx);
}

function corruptLatest(state: BackupState, ctx: Context): string | undefined {
  const { backups } = repositoryOf(state);
  if (backups.length === 0) return "there is no backup";
  save(state, { backups: backups.with(backups.length - 1, { ...backups.at(-1)!, isCorrupt: true }) }, ctx);
  return undefined;
}

/** Starts a restore to `target`, which defaults to the standby and then to the node that is backed up. */
function restore(
  state: BackupState,
  target: NodeId | undefined,
  command: number,
  ctx: Context,
): string | undefined {
  const to = target ?? standbyOf(state, ctx) ?? repositoryOf(state).source;
  const { source, pointInTime } = state.options;
  if (!ctx.resolve(source).includes(to)) return `${ctx.nameOf(to)} is not a node of "${source}"`;
  state.observed.hasRestored = true;
  const earlier = state.pending?.command;
  const plan = load(state, to, pointInTime, command, ctx);
  if (!plan.ok) {
    ctx.annotate("restore", `cannot restore: ${plan.error}`);
    return `the restore failed: ${plan.error}`;
  }
  ctx.reportCommand(earlier, "a later restore replaced it", true);
  const { log, endsAtGap } = plan.value;
  const timeUs = valueAt(log.entries, log.length - 1)?.timeUs ?? 0;
  const end = `${formatInstant(timeUs)}${endsAtGap ? ", where the archive has a gap" : ""}`;
  ctx.annotate("restore", `restores ${ctx.nameOf(to)} up to the commit at ${end}`, log.length);
  ctx.reportCommand(command, `the restore of ${ctx.nameOf(to)} has not finished`, true);
  return undefined;
}

/** Returns the warm standby, unless it has become the node that is backed up. */
function standbyOf(state: BackupState, ctx: Context): NodeId | undefined {
  const { source, standby } = state.options;
  return ctx.resolve(source).find((id) => ctx.nameOf(id) === standby && id !== repositoryOf(state).source);
}

function updateStandby(state: BackupState, ctx: Context): void {
  const standby = standbyOf(state, ctx);
  if (standby !== undefined && state.pending === undefined) load(state, standby, undefined, undefined, ctx);
}

/** Sends a node the data up to `targetUs`. With a `command`, the node then accepts requests. */
function load(
  state: BackupState,
  to: NodeId,
  targetUs: number | undefined,
  command: number | undefined,
  ctx: Context,
): ReturnType<typeof planRestore> {
  const { archiveInterval, bandwidth = Infinity, replayBandwidth = Infinity } = state.options;
  const repository = repositoryOf(state);
  const plan = planRestore(repository, targetUs, archiveInterval !== undefined);
  if (!plan.ok) return plan;
  const { log, baseLength, baseBytes } = plan.value;
  const id = repository.restores + 1;
  const epoch = command === undefined ? undefined : repository.epoch + 1;
  // The new timeline is backed up from now on. The node ignores requests for its data until it has been restored.
  const moved = epoch !== undefined && { source: to, epoch, archived: log.length };
  const baseUs = Math.ceil(baseBytes / bandwidth);
  const message = {
    kind: "Restore",
    id,
    log,
    baseLength,
    baseUs,
    replayBytesPerUs: archiveInterval && replayBandwidth,
    epoch,
  } as const;
  const restoring = command === undefined ? undefined : { to, message, command };
  save(state, { restores: id, restoring, ...moved }, ctx);
  state.pending = { to, message, ...restoring, delayUs: RETRANSMIT_US };
  sendRestore(state, ctx);
  return plan;
}

function sendRestore({ pending }: BackupState, ctx: Context): void {
  ctx.send(pending!.to, pending!.message);
  ctx.setTimer("retransmit", pending!.delayUs);
  if (pending!.command === undefined) pending!.delayUs = Math.min(MAX_RETRANSMIT_US, 2 * pending!.delayUs);
}

function onRestoreReply(state: BackupState, { id, status }: RestoreReply, ctx: Context): void {
  const { pending } = state;
  if (pending?.message.id !== id) return;
  if (status === "transferred") return ctx.send(pending.to, pending.message);
  ctx.cancelTimer("retransmit");
  ctx.reportCommand(pending.command, undefined, true);
  state.pending = undefined;
  if (pending.command !== undefined) save(state, { restoring: undefined }, ctx);
  // Backups and segments may have arrived while the standby was loading.
  const { backups, segments } = repositoryOf(state);
  const latest = planRestore({ backups, segments }, undefined, true);
  if (latest.ok && latest.value.log.length > pending.message.log.length) updateStandby(state, ctx);
}

function describe(state: BackupState): NodeDescription {
  const { backups, segments } = repositoryOf(state);
  const last = backups.at(-1);
  return {
    role: "",
    term: 0,
    brief: pluralize(backups.length, "backup"),
    rows: [
      [
        "backups",
        `${backups.filter(({ isFull }) => isFull).length} full, ${backups.filter(({ isFull }) => !isFull).length} incremental`,
      ],
      ["latest backup", last === undefined ? "none" : formatInstant(last.startedUs)],
      ["log segments", String(segments.length)],
    ],
  };
}
