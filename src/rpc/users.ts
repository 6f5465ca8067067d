/**
 * Lets independent users share one RPC client with one edge. Each user has its own sessions, leader hint, home replica
 * and policy state, as if it had its own node. The edge holds those of the current user, and the counters of all users.
 */
import type { Call, Edge, RpcClient } from "./call.ts";
import type { CallPolicy } from "./policy/call-policy.ts";
import { createPolicyState, type PolicyState } from "./policy/layers.ts";

/** Plain data. Users are numbered from 0. */
export interface Users {
  readonly count: number;
  /** The ID of the first session of user 0. The first sessions of the others follow it. */
  readonly firstSession: number;
  current: number;
  /** The time at which the edge's policy took effect, in microseconds. */
  policySinceUs: number;
  /** The saved state of each user, if it has any. The state of the current user is in the edge instead. */
  readonly saved: (User | undefined)[];
}

interface User extends Pick<Edge, "idle" | "hint" | "home" | "homeNode">, Pick<RpcClient, "nextSession"> {
  /** Undefined if the policy has no state, or the user has not used it yet. */
  layers: PolicyState | undefined;
}

/** Shares a new RPC client among `count` users. Its `sessionStep` must be at least `count`. */
export function shareClient(rpc: RpcClient, count: number, nowUs: number): void {
  const saved = new Array<undefined>(count).fill(undefined);
  rpc.users = { count, firstSession: rpc.nextSession, current: 0, policySinceUs: nowUs, saved };
}

/** Returns the user that made a call, or 0 if the client is not shared. */
export function userOf({ users, sessionStep }: RpcClient, { session }: Call): number {
  return users === undefined ? 0 : (session - users.firstSession) % sessionStep;
}

/** Makes a user the current one, to which new calls belong. Does nothing if the client is not shared. */
export function selectUser(rpc: RpcClient, user: number): void {
  const { users } = rpc;
  if (users === undefined || users.current === user) return;
  const edge = rpc.edges[0]!;
  const { layers, options } = edge;
  const isStateful = statefulLayers(options.policy).length > 0;
  const previous = (users.saved[users.current] ??= createUser(users, users.current, edge));
  previous.idle = edge.idle;
  previous.hint = edge.hint;
  previous.home = edge.home;
  previous.homeNode = edge.homeNode;
  previous.nextSession = rpc.nextSession;
  previous.layers = isStateful ? layers : undefined;
  const next = (users.saved[user] ??= createUser(users, user, edge));
  users.current = user;
  edge.idle = next.idle;
  edge.hint = next.hint;
  edge.home = next.home;
  edge.homeNode = next.homeNode;
  rpc.nextSession = next.nextSession;
  if (!isStateful) return;
  edge.layers = next.layers ?? createPolicyState(options.policy, users.policySinceUs);
  edge.layers.counts = layers.counts;
  edge.layers.triggered = layers.triggered;
  edge.layers.saturation = layers.saturation;
}

/** Discards the policy state of all users but the current one, because the edge has a new policy. */
export function resetUserPolicies({ users }: RpcClient, nowUs: number): void {
  if (users === undefined) return;
  users.policySinceUs = nowUs;
  for (const user of users.saved) if (user !== undefined) user.layers = undefined;
}

/** Returns the first edge's policy and its state for each user, in order. If users cannot differ, returns one entry. */
export function userPolicies({ users, edges }: RpcClient): Pick<Edge, "options" | "layers">[] {
  const edge = edges[0]!;
  const { options } = edge;
  if (users === undefined || statefulLayers(options.policy).length === 0) return [edge];
  const unused = { options, layers: createPolicyState(options.policy, users.policySinceUs) };
  return users.saved.map((user, index) => {
    if (index === users.current) return edge;
    return user?.layers === undefined ? unused : { options, layers: user.layers };
  });
}

function createUser({ firstSession }: Users, user: number, { options }: Edge): User {
  const home = options.ordinal + user;
  return {
    idle: [],
    hint: undefined,
    home,
    homeNode: undefined,
    nextSession: firstSession + user,
    layers: undefined,
  };
}

/** Returns the layers of a policy that keep state between calls, by their key. */
export function statefulLayers({ retryBudget, outerGates, innerGates }: CallPolicy): readonly string[] {
  return [...(retryBudget === undefined ? [] : ["retryBudget"]), ...outerGates, ...innerGates];
}
