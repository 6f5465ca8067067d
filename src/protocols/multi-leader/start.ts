import { PersistentMap } from "../../base/index.ts";
import type { Context, Durable, NodeId } from "../../runtime/index.ts";
import { HYBRID_START } from "../timestamps/hybrid.ts";
import { replay } from "./operation-based.ts";
import { recover } from "./state-based.ts";
import type { MultiLeaderOptions } from "./options.ts";
import type { Lead, MultiLeaderState } from "./state.ts";
import { createStorage } from "./storage.ts";

export function start(options: MultiLeaderOptions, ctx: Context): MultiLeaderState {
  ctx.setTimer("gossip", options.intervalUs);
  return {
    options,
    self: ctx.self,
    observed: {},
    contents: new PersistentMap(),
    sessions: new PersistentMap(),
    count: 0,
    clock: HYBRID_START,
    ...(options.maxSkewUs === undefined ? {} : { leads: new Map<NodeId, Lead>() }),
    rounds: 0,
    storage: createStorage(),
    byOperation: { logs: [], waiting: [] },
    byState: { version: 0, changed: new PersistentMap(), acknowledged: [] },
  };
}

/** Restores a replica from disk after a crash. Gossip recovers the rest. */
export function restart(durable: Durable, ctx: Context, options: MultiLeaderOptions): MultiLeaderState {
  const state = start(options, ctx);
  if (options.replication === "state") {
    recover(state, durable, ctx);
  } else {
    replay(state, durable, ctx);
    state.count = state.byOperation.logs[ctx.self]?.length ?? 0;
  }
  return state;
}
