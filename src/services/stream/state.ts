import { PersistentMap, valueAt, type AppendList } from "../../base/index.ts";
import { callsBefore } from "../../calls/index.ts";
import type { ClientRequest, Context, Durable, NodeId, SyncedSteps } from "../../cluster/index.ts";
import { createGroup, type ConsumerGroup } from "./consumer-group.ts";
import type { StreamOptions } from "./options.ts";
import { keptOf } from "./kept.ts";
import { fileOf, openLog, type PartitionLog, type StoredMessage } from "./partition-log.ts";

/** A client whose message is to be acknowledged when it is on disk; undefined for what nobody waits for. */
type Waiting = { readonly client: NodeId; readonly request: ClientRequest } | undefined;

export interface StreamState extends SyncedSteps<Waiting> {
  readonly options: StreamOptions;
  /** By partition. */
  readonly logs: readonly PartitionLog[];
  /** The last message of each session of clients: one that comes again is not appended again. */
  readonly newest: PersistentMap<number, number>;
  readonly groups: readonly ConsumerGroup[];
  /** Messages in all partitions, those included that are no longer kept. */
  appended: number;
  /** Of these, the ones that this process found on disk when it started. */
  readonly restored: number;
  /** The number of the last request to a consumer. */
  sent: number;
}

const NOTHING: Durable = { cells: {}, files: {} };

/** With what a disk has of it: logs, and the offsets that were committed. `reached` is each group's field of that name at the crash. */
export function createStream(
  options: StreamOptions,
  ctx: Context,
  { cells, files } = NOTHING,
  reached?: readonly Float64Array[],
): StreamState {
  const partitions = Array.from({ length: options.partitions }, (_, partition) => partition);
  const logs = partitions.map((partition) =>
    openLog(files[fileOf(partition)] as AppendList<StoredMessage> | undefined),
  );
  const newest = new PersistentMap<number, number>();
  for (const { messages, first } of logs) {
    for (let offset = first; offset < messages.length; offset++) {
      const { session, id } = valueAt(messages, offset)!;
      newest.set(session, Math.max(id, newest.get(session) ?? 0));
    }
  }
  const restored = logs.reduce((sum, { messages }) => sum + messages.length, 0);
  return {
    options,
    logs,
    newest,
    unsynced: [],
    syncing: [],
    groups: Object.entries(options.groups).map(([name, own], index) => {
      const group = createGroup(name, index, own, keptOf(name, partitions, cells), ctx);
      logs.forEach(({ messages }, partition) => {
        group.reached[partition] = Math.min(messages.length, reached?.[index]![partition] ?? 0);
      });
      return group;
    }),
    appended: restored,
    restored,
    sent: callsBefore(ctx.monotonicTime()),
  };
}

/** Messages that a group has not processed. */
export function lagOf({ appended }: StreamState, { doneSum }: ConsumerGroup): number {
  return appended - doneSum;
}

/** One sync is under way at a time, so all have one number. */
export function syncToken(): number {
  return 1;
}
