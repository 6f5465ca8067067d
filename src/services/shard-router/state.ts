import { createSlab, type Slab } from "../../base/index.ts";
import {
  callPolicy,
  createRpcClient,
  edgeTo,
  type Caller,
  type Incoming,
  type RpcClient,
  type ServerResponse,
} from "../../rpc/index.ts";
import type { Context, Value } from "../../runtime/index.ts";
import type { Layout, RouterOptions } from "./options.ts";
import { shardOf } from "./placement.ts";

export interface RouterState {
  readonly options: RouterOptions;
  /** Has an edge for the requests to each shard. For a store, an edge for the migration commands to each follows. */
  readonly rpc: RpcClient;
  readonly pending: Slab<Pending>;
  /** The handles of the requests that wait because their key is moving. */
  held: number[];
  layout: Layout;
  migration: Migration | undefined;
  /** The number of migrations that this process has completed. */
  generation: number;
  /** Increases with every migration command, and across restarts. A shard rejects commands of an earlier epoch. */
  epoch: number;
  /** The number of requests that were routed to each shard. */
  readonly routed: number[];
  /** The first keys that were routed, and whether `moved` has counted each. For display only. */
  sample: Map<string, boolean>;
  hasScattered: boolean;
  arrived: number;
  repeated: number;
  responded: number;
  moved: number;
  /** For `moved` only: the keys whose drop was unacknowledged when the router crashed. */
  unconfirmed: readonly string[];
}

export interface Pending extends Incoming {
  readonly isScattered: boolean;
  /** The key's shard, and `RouterState.generation`, when the request was last sent. */
  shard: number;
  generation: number;
  /** The number of calls in flight. */
  calls: number;
  /** The response of the key's shard, or the first failure. */
  response: ServerResponse | undefined;
  wasRerouted: boolean;
}

/** The part of a migration that is stored on disk. */
export interface Progress {
  readonly layout: Layout;
  readonly perUs: number;
  /** The shard whose keys are leaving. Earlier shards are done, and later ones have not begun. */
  readonly source: number;
}

export interface Migration extends Progress {
  step: "save" | "list" | "wait" | "export" | "import" | "drop";
  /** The keys that have yet to leave the source, with their new shards, in the order in which they will. */
  readonly remaining: Map<string, number>;
  /** The remaining keys that are being copied. They all have the same new shard. */
  batch: Set<string>;
  exported: Value;
  /** The earliest start of the next batch, in microseconds. */
  nextBatchUs: number;
  /** Whether the current command has failed, with all of its attempts. */
  hasFailed?: boolean;
}

export interface Router extends Caller {
  readonly state: RouterState;
}

const MIGRATION_POLICY = callPolicy.parse({
  timeout: "1s",
  retry: { maxAttempts: 10, initialBackoff: "50ms" },
});

export function createRouter(options: RouterOptions, ctx: Context): RouterState {
  const { systems, policy, isStore, count, ranges, directory } = options;
  const edges = [
    ...systems.map((system) => edgeTo(system, policy, ctx)),
    ...(isStore ? systems : []).map((system) => ({
      ...edgeTo(system, MIGRATION_POLICY, ctx),
      isProbe: true,
    })),
  ];
  return {
    options,
    rpc: createRpcClient(edges, ctx),
    pending: createSlab(),
    held: [],
    layout: { count, ranges, directory },
    migration: undefined,
    generation: 0,
    epoch: ctx.monotonicTime(),
    routed: systems.map(() => 0),
    sample: new Map(),
    hasScattered: false,
    arrived: 0,
    repeated: 0,
    responded: 0,
    moved: 0,
    unconfirmed: [],
  };
}

/** Returns the shard that has a key now, or undefined while the key is frozen. */
export function locate({ options, layout, migration }: RouterState, key: string): number | undefined {
  const from = shardOf(options, layout, key);
  if (migration === undefined || from > migration.source) return from;
  const to = shardOf(options, migration.layout, key);
  if (from === to || from < migration.source) return to;
  if (migration.step === "save") return from;
  if (migration.step === "list" || (migration.batch.has(key) && options.bug !== "skip-freeze"))
    return undefined;
  return migration.remaining.has(key) ? from : to;
}

/** Returns the number of shards that can have keys now. */
export function countInUse({ layout, migration }: RouterState): number {
  return Math.max(layout.count, migration?.layout.count ?? 0);
}
