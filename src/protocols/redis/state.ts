import { createAppendList, type AppendList } from "../../base/index.ts";
import type { ClientRequest, Context, NodeId } from "../../runtime/index.ts";
import { createKeyValue, type KeyValue } from "../state-machines/key-value.ts";
import type { RedisOptions } from "./options.ts";

/** One node. Plain data, and all of it in memory: a restart begins with nothing. */
export interface RedisState {
  readonly options: RedisOptions;
  readonly self: NodeId;
  /** It has rejected a write because of `minReplicas`. */
  hasRejectedWrite?: true;
  /** The node that it copies; itself when it is the primary. */
  primary: NodeId;
  /** Number of the configuration that made it so. */
  epoch: number;
  /** Identifies the history of commands: a node that becomes primary begins another one (replication id). */
  history: number;
  /** The history before its promotion, and its length then: replicas of that history go on without a full copy. */
  before: { readonly history: number; readonly offset: number };
  /** Every write that was carried out, in order. Their number is the offset. */
  log: AppendList<ClientRequest>;
  data: KeyValue;
  /** Whether this replica has received data from its current primary. Only then does it serve replicas of its own. */
  isLinked: boolean;
  /** The replicas that copy this node, in the order of their first request. */
  copies: Copy[];
}

/** A primary's knowledge of one replica. */
export interface Copy {
  readonly node: NodeId;
  offset: number;
  /** On this node's clock, µs. */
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
    before: { history: 0, offset: 0 },
    log: createAppendList(),
    data: createKeyValue(),
    isLinked: false,
    copies: [],
  };
}

export function isPrimary({ primary, self }: RedisState): boolean {
  return primary === self;
}

/** A number that no other history has, as likely as not to be drawn twice as a replication id. */
export function drawHistory(ctx: Context): number {
  return 1 + Math.floor(ctx.random() * 0x7fff_fffe);
}
