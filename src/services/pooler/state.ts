import { createFifo, type Fifo } from "../../base/index.ts";
import {
  createRpcClient,
  edgeTo,
  type Caller,
  type Cancelable,
  type Incoming,
  type RpcClient,
} from "../../rpc/index.ts";
import type { Context, NodeId } from "../../runtime/index.ts";
import { timeoutPolicy, type PoolerOptions } from "./options.ts";

/** The indexes of the RPC edges. */
export const EDGES = { requests: 0, connects: 1 } as const;

/** The time after its start at which an unused pool begins to open `minPoolSize` connections, as in HikariCP. */
const FIRST_FILL_US = 100_000;

export interface PoolerState {
  options: PoolerOptions;
  /** The hosts from `options.hosts` or from a later `reload` command. */
  hosts: readonly NodeId[] | undefined;
  readonly rpc: RpcClient;
  /** The requests that wait for a connection or hold one, by handle. Handles are not reused. */
  readonly pending: Map<number, Pending>;
  readonly handlesByClient: Map<NodeId, Set<number>>;
  readonly cancelable: Cancelable;
  nextHandle: number;
  /** The handles of the waiting requests, oldest first. It can also have handles that are no longer in `pending`. */
  readonly queue: Fifo<number>;
  /** A stack, so the connection that has been idle longest comes first. */
  idle: ServerConnection[];
  /** The number of connections that requests hold. */
  busy: number;
  /** The attempt to open a connection. `slot` is that of its call, and is undefined during the `connectTime`. */
  connecting: { readonly node: NodeId; slot: number | undefined } | undefined;
  /** The start of the latest connection attempt, in microseconds. */
  connectStartUs: number;
  hasConnectFailed: boolean;
  /** Whether a connection has opened since the start, or since the last `reload`, `reconnect` or `kill`. */
  hasConnected: boolean;
  /** The number of connection attempts, which selects the next host. */
  connects: number;
  /** Connections of an earlier generation are closed when they are released. */
  generation: number;
  isPaused: boolean;
  /** The time at which the `pool` timer fires, or Infinity. */
  armedUs: number;
  /** The options that have affected the run so far. */
  readonly triggered: Set<keyof PoolerOptions>;
  arrived: number;
  repeated: number;
  responded: number;
  failed: number;
  queueTimeouts: number;
  queryTimeouts: number;
  misdirected: number;
  connectFailures: number;
}

/** A logical connection. All of those to one node share the network's connection, if there is one. */
export interface ServerConnection {
  node: NodeId;
  readonly generation: number;
  readonly openedUs: number;
  releasedUs: number;
}

export interface Pending extends Incoming {
  /** The request's connection and the slot of its call. Undefined while it waits. */
  active: { readonly connection: ServerConnection; readonly slot: number } | undefined;
  /** Set if the client no longer expects a response. */
  isAbandoned: boolean;
}

export interface Pooler extends Caller {
  readonly state: PoolerState;
}

export function createPooler(options: PoolerOptions, ctx: Context): PoolerState {
  const { calls, queryTimeout, connectTimeout } = options;
  const edges = [
    edgeTo(calls, timeoutPolicy(queryTimeout), ctx),
    { ...edgeTo(calls, timeoutPolicy(connectTimeout), ctx), isProbe: true },
  ];
  const state: PoolerState = {
    options,
    hosts: undefined,
    rpc: createRpcClient(edges, ctx),
    pending: new Map(),
    handlesByClient: new Map(),
    cancelable: new Map(),
    nextHandle: 0,
    queue: createFifo(),
    idle: [],
    busy: 0,
    connecting: undefined,
    connectStartUs: 0,
    hasConnectFailed: false,
    hasConnected: false,
    connects: 0,
    generation: 0,
    isPaused: false,
    armedUs: Infinity,
    triggered: new Set(),
    arrived: 0,
    repeated: 0,
    responded: 0,
    failed: 0,
    queueTimeouts: 0,
    queryTimeouts: 0,
    misdirected: 0,
    connectFailures: 0,
  };
  setHosts(state, configuredHosts(options, ctx));
  if (options.minPoolSize > 0) ctx.setTimer("pool", FIRST_FILL_US);
  return state;
}

function configuredHosts({ calls, hosts }: PoolerOptions, ctx: Context): NodeId[] | undefined {
  const ids = hosts && new Map(ctx.resolve(calls).map((node) => [ctx.nameOf(node), node]));
  return hosts?.map((name) => ids!.get(name)!);
}

export function setHosts(state: PoolerState, hosts: readonly NodeId[] | undefined): void {
  const edge = state.rpc.edges[EDGES.requests]!;
  state.hosts = hosts;
  edge.options = { ...edge.options, returnsRedirects: hosts !== undefined };
}

export function countOpen({ idle, busy }: PoolerState): number {
  return idle.length + busy;
}

export function countWaiting({ pending, busy }: PoolerState): number {
  return pending.size - busy;
}

/** Returns the earliest time of the next connection attempt, in microseconds. */
export function nextConnectUs({ hasConnectFailed, connectStartUs, options }: PoolerState): number {
  return hasConnectFailed ? connectStartUs + options.connectBackoff : 0;
}
