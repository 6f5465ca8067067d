import { createAppendList, type AppendList } from "../../base/index.ts";
import type { ClientRequest, Context, NodeId } from "../../runtime/index.ts";
import { createKeyValue, type KeyValue } from "../state-machines/key-value.ts";
import type { RedisOptions } from "./options.ts";

/** The state of a node, as plain data. It is entirely in memory, so a restarted node is empty. */
export interface RedisState {
  readonly options: RedisOptions;
  readonly self: NodeId;
  /** Whether the node has rejected a write because of `minReplicas`. */
  hasRejectedWrite?: true;
  /** The node that this one replicates, or its own ID if it is the primary. */
  primary: NodeId;
  /** The epoch of the configuration that assigned `primary`. */
  epoch: number;
  /** The replication ID, which identifies a history of commands. A promoted node starts a new one. */
  history: number;
  /**
   * The previous replication ID and the offset at which this node was promoted. They let replicas that still have that
   * ID resynchronize partially.
   */
  previous: { readonly history: number; readonly offset: number };
  /** All executed writes, in order. The length is the replication offset. */
  log: AppendList<ClientRequest>;
  data: KeyValue;
  /** Whether this replica has received data from its current primary. Only then does it serve replicas of its own. */
  isLinked: boolean;
  /** This node's replicas, in the order in which they connected. */
  connectedReplicas: ConnectedReplica[];
}

/** A primary's view of one replica. */
export interface ConnectedReplica {
  readonly node: NodeId;
  offset: number;
  /** Time of the replica's last report on this node's clock, in microseconds. */
  heardUs: number;
}

export function createRedisState(options: RedisOptions, ctx: Context): RedisState {
  const primary = ctx.replicas.find((node) => ctx.nameOf(node) === options.primary) ?? ctx.replicas[0]!;
  return {
    options,
    self: ctx.self,
    primary,
    epoch: 0,
    history: 0,
    previous: { history: 0, offset: 0 },
    log: createAppendList(),
    data: createKeyValue(),
    isLinked: false,
    connectedReplicas: [],
  };
}

export function isPrimary({ primary, self }: RedisState): boolean {
  return primary === self;
}

/** Returns a random nonzero replication ID. As in Redis, collisions are assumed not to occur. */
export function randomReplicationId(ctx: Context): number {
  return 1 + Math.floor(ctx.random() * 0x7fff_fffe);
}
