import type { NodeId } from "../runtime/index.ts";
import type { Call } from "./call.ts";
import type { Caller, Route } from "./caller.ts";

/**
 * The node that a call asks first. `leader-hint`: the node that answered last or was named as leader; `random`: any
 * replica; `sticky`: the caller's own replica, the next one after a time-out; `named`: the one that a directory named last, the
 * first replica before that; a node: always that one.
 */
export type Target = "leader-hint" | "random" | "sticky" | "named" | NodeId;

/** The node to ask first; 0 ≤ random < 1 chooses where the target leaves it open. */
export function firstNode(caller: Caller, { replicas }: Route, isReadOnly: boolean, random: number): NodeId {
  const target = targetOf(caller, isReadOnly);
  if (typeof target === "number") return target;
  if (target === "sticky") return replicas[caller.home]!;
  if (target === "named") return caller.hint ?? replicas[0]!;
  const any = replicas[Math.floor(random * replicas.length)]!;
  return target === "random" ? any : (caller.hint ?? any);
}

/**
 * Returns the node for another attempt: the next replica, or any other one if the target is `random` and 0 ≤ random < 1 is given.
 * Replicas in `excluded` are skipped unless there are no others.
 */
export function nextNode(
  caller: Caller,
  { replicas }: Route,
  { node, isReadOnly }: Call,
  random = 0,
  excluded: readonly NodeId[] = [],
): NodeId {
  const target = targetOf(caller, isReadOnly);
  if (typeof target === "number") return target;
  if (target === "named") return caller.hint ?? replicas[0]!;
  if (excluded.length > 0) {
    const start = replicas.indexOf(node) + 1;
    const others = [...replicas.slice(start), ...replicas.slice(0, start)].filter(
      (id) => !excluded.includes(id),
    );
    if (others.length > 0) return others[target === "random" ? Math.floor(random * others.length) : 0]!;
  }
  const step = target === "random" ? 1 + Math.floor(random * (replicas.length - 1)) : 1;
  return replicas[(replicas.indexOf(node) + step) % replicas.length]!;
}

/** A node has answered, or was named as the leader; only a directory changes what it has named. */
export function learn(caller: Caller, node: NodeId | undefined): void {
  if (caller.options.target !== "named") caller.hint = node;
}

/** A node that does not answer is neither the leader nor a home. */
export function forgetNode(caller: Caller, { replicas }: Route, node: NodeId): void {
  if (caller.hint === node) learn(caller, undefined);
  if (replicas[caller.home] === node) caller.home = (caller.home + 1) % replicas.length;
}

function targetOf({ options: { target, reads } }: Caller, isReadOnly: boolean): Target {
  return isReadOnly ? (reads ?? target) : target;
}
