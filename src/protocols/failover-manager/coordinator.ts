/**
 * An agent's requests to the coordinator. Leases and watches are built from reads and compare-and-sets, so any store
 * that orders its writes can be the coordinator. Expiration times are read from the ideal monotonic clock, which stands
 * for the coordinator's own.
 */
import {
  callDownstream,
  callPolicy,
  callsInFlight,
  cancelCall,
  createRpcClient,
  edgeTo,
  type CallResult,
} from "../../rpc/index.ts";
import type { Context, Operation } from "../../runtime/index.ts";
import type { ManagerOptions } from "./options.ts";
import type { AgentState, LeaderRecord, LeaseState, MemberRecord } from "./state.ts";

/** The handles of calls. The read of a member key has that member's position as its handle. */
export const HANDLE = { watch: -1, read: -2, propose: -3, touch: -4 } as const;

/** The maximum delay between retries, in microseconds. An agent gives up early if it has no time for another retry. */
const MAX_BACKOFF_US = 1_000_000;

const RETRY_POLICY = callPolicy.parse({
  acceptLateResponses: true,
  retry: {
    maxAttempts: "unlimited",
    retryOn: ["no-leader", "timeout", "disconnected", "error"],
    target: "failover",
    initialBackoff: "100ms",
    multiplier: 2,
    maxBackoff: "1s",
    jitter: "50%..100%",
  },
});

export function createLease(options: ManagerOptions, ctx: Context): LeaseState {
  const { coordinator, coordinatorHosts, retryTimeout, ttl } = options;
  const nodes = ctx
    .resolve(coordinator!)
    .filter((node) => coordinatorHosts?.includes(ctx.nameOf(node)) ?? true);
  const policy = { ...RETRY_POLICY, timeoutUs: Math.ceil(retryTimeout / 3) };
  return {
    rpc: createRpcClient([{ ...edgeTo(coordinator!, policy, ctx), nodes }], ctx),
    record: null,
    minVersion: 0,
    members: ctx.replicas.map(() => null),
    // The initial primary gets one `ttl` to create the leader key.
    graceUntilUs: ttl,
    wasRefused: false,
    step: "idle",
    isDue: false,
    cycleUs: 0,
    pending: 0,
    isWatching: false,
    proposal: undefined,
  };
}

export function isLeaseHeld({ record, graceUntilUs }: LeaseState, nowUs: number): boolean {
  // The limit of a handover is not a lease of the coordinator, so no grace period extends it.
  if (record?.isHandedOver === true) return nowUs < record.expiresUs;
  return record?.isReleased !== true && nowUs < Math.max(record?.expiresUs ?? 0, graceUntilUs);
}

/** Returns the `syncPriority` that the agent at `position` has published, or 0 if its member key has expired. */
export function syncPriorityOf(
  { members, graceUntilUs }: LeaseState,
  position: number,
  nowUs: number,
): number {
  const member = members[position];
  return member && nowUs < Math.max(member.expiresUs, graceUntilUs) ? member.syncPriority : 0;
}

/** Starts a cycle's reads: the leader key and, for a synchronous primary, the member keys. */
export function readKeys(state: AgentState, ctx: Context): void {
  beginStep(state, "read", ctx);
  call(state, HANDLE.read, { f: "read", key: leaderKey(state), value: null }, ctx);
  if (state.options.synchronous === false || state.primary !== state.database) return;
  for (const position of ctx.replicas.keys())
    if (position !== ctx.index)
      call(state, position, { f: "read", key: memberKey(state, position), value: null }, ctx);
}

export function watchLeaderKey(state: AgentState, ctx: Context): void {
  state.lease!.isWatching = true;
  call(state, HANDLE.watch, { f: "read", key: leaderKey(state), value: null }, ctx);
}

/** The time for which only the successor of a switchover can take over. After that, any healthy node can. */
const HAND_OVER_US = 5_000_000;

/** Replaces the leader key, unless it has changed since this agent read it. The new lease lasts for at most `ttl`. */
export function propose(
  state: AgentState,
  fields: Omit<LeaderRecord, "version" | "expiresUs">,
  standby: number | undefined,
  ctx: Context,
): void {
  const lease = state.lease!;
  const version = Math.max(lease.record?.version ?? 0, state.configuration) + 1;
  const ttlUs = Math.min(state.options.ttl, fields.isHandedOver ? HAND_OVER_US : Infinity);
  const record = { ...fields, version, expiresUs: ctx.monotonicTime() + ttlUs };
  lease.proposal = { record, standby };
  beginStep(state, "write", ctx);
  call(state, HANDLE.propose, { f: "cas", key: leaderKey(state), value: [lease.record, record] }, ctx);
}

export function touchMemberKey(state: AgentState, ctx: Context): void {
  const { ttl, syncPriority } = state.options;
  const value: MemberRecord = { expiresUs: ctx.monotonicTime() + ttl, syncPriority };
  beginStep(state, "write", ctx);
  call(state, HANDLE.touch, { f: "write", key: memberKey(state, ctx.index), value }, ctx);
}

/** Abandons the requests of the current step. */
export function cancelStep({ lease }: AgentState, ctx: Context): void {
  const { rpc } = lease!;
  for (const { slot, handle } of callsInFlight(rpc))
    if (handle !== HANDLE.watch) cancelCall({ rpc, ctx }, slot, handle);
}

/** Stores what a call has returned. Returns false if the coordinator did not execute it. */
export function recordResult(state: AgentState, result: CallResult, ctx: Context): boolean {
  const lease = state.lease!;
  const { type, value, error } = result;
  const { handle, retries } = result.call;
  lease.wasRefused ||= (retries?.lastError ?? "timeout") !== "timeout";
  if (error !== undefined || type === "info") return false;
  // etcd renews all leases when it restarts or elects a leader. Clients see both as refused requests.
  if (lease.wasRefused) {
    state.observed.refusal = true;
    if (state.options.failureDetector === "lease")
      lease.graceUntilUs = ctx.monotonicTime() + state.options.ttl;
  }
  lease.wasRefused = false;
  if (handle >= 0) lease.members[handle] = value as MemberRecord | null;
  else if (handle === HANDLE.propose && type === "fail") lease.minVersion = 0;
  else if (handle === HANDLE.propose) adopt(state, lease.proposal!.record);
  else if (handle !== HANDLE.touch) adopt(state, value as LeaderRecord | null);
  return true;
}

function adopt(state: AgentState, record: LeaderRecord | null): void {
  const lease = state.lease!;
  if ((record?.version ?? 0) < lease.minVersion) return;
  lease.record = record;
  if (record === null) return;
  lease.minVersion = record.version;
  state.epoch = Math.max(state.epoch, record.epoch);
  state.publishedOffset = record.offset;
}

function beginStep({ lease, options }: AgentState, step: LeaseState["step"], ctx: Context): void {
  const { retryTimeout } = options;
  lease!.step = step;
  lease!.pending = 0;
  const earlyUs = Math.floor(ctx.random() * Math.min(MAX_BACKOFF_US, retryTimeout / 3));
  ctx.setTimer("give-up", retryTimeout - earlyUs);
}

function call({ lease }: AgentState, handle: number, operation: Operation, ctx: Context): void {
  if (handle !== HANDLE.watch) lease!.pending++;
  callDownstream({ rpc: lease!.rpc, ctx }, 0, handle, operation, undefined);
}

function leaderKey({ options }: AgentState): string {
  return `${options.manages}/leader`;
}

function memberKey({ options }: AgentState, position: number): string {
  return `${options.manages}/members/${position + 1}`;
}
