/** The messages between a backup repository and the store that it protects. Sizes are in bytes. */
import type { AppendList } from "../../base/index.ts";
import type { MessageStyle } from "../../runtime/index.ts";
import type { Entry } from "../replicated-log/log.ts";
import type { KeyValue } from "../state-machine.ts";

/**
 * The first `length` entries of a log. Backups and archive segments refer to the whole log up to their end, which costs
 * nothing, but count as holding only their own part. The epoch of an entry is its timeline: each restore starts a new one.
 */
export interface LogPrefix {
  readonly entries: AppendList<Entry>;
  readonly length: number;
}

export interface StartBackup {
  readonly kind: "StartBackup";
  /** For an incremental backup, the length of the log at the previous backup. */
  readonly since: number | undefined;
  readonly bytesPerUs: number;
}

export interface Backup {
  readonly kind: "Backup";
  readonly isFull: boolean;
  readonly log: LogPrefix;
  readonly contents: KeyValue;
  readonly bytes: number;
  /** The time whose state the backup has, in microseconds. */
  readonly startedUs: number;
  /** Set if the model cannot restore this store. */
  readonly whyUnsupported: string | undefined;
}

export interface FetchLog {
  readonly kind: "FetchLog";
}

export interface Segment {
  readonly kind: "Segment";
  readonly log: LogPrefix;
}

/** Loads data into a node. It is sent again until the node confirms it, and once more when the node reports `isReady`. */
export interface Restore {
  readonly kind: "Restore";
  readonly id: number;
  readonly log: LogPrefix;
  /** The length of the log that the backups cover, and the time to transfer them in microseconds. */
  readonly baseLength: number;
  readonly baseUs: number;
  /** Undefined if the log is not archived. */
  readonly replayBytesPerUs: number | undefined;
  /** The timeline on which the node then accepts requests. Undefined if it remains a standby. */
  readonly epoch: number | undefined;
}

export interface RestoreReply {
  readonly kind: "RestoreReply";
  readonly id: number;
  /** `transferred` asks the repository to confirm that it was reachable until the end. */
  readonly status: "transferred" | "done";
}

export type BackupMessage = StartBackup | Backup | FetchLog | Segment | Restore | RestoreReply;

export const BACKUP_MESSAGES: Readonly<Record<BackupMessage["kind"], MessageStyle>> = {
  StartBackup: { family: "other" },
  Backup: { family: "append", reply: true },
  FetchLog: { family: "other" },
  Segment: { family: "append", reply: true },
  Restore: { family: "vote" },
  RestoreReply: { family: "vote", reply: true },
};

export function describeBackupMessage(message: BackupMessage): string {
  if (message.kind === "RestoreReply") return message.status;
  return "log" in message ? `log up to ${message.log.length}` : "";
}
