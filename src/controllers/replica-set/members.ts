/** Maintains the list of replicas that callers use. Each update touches only the replicas that have changed. */
import { countLeading } from "../../base/index.ts";
import type { NodeId, TrafficSplit } from "../../runtime/index.ts";
import { splitOf } from "./canary.ts";
import type { Controller, ControllerState } from "./state.ts";

/** The part of `Members` that lists a node. */
type Listing = "nodes" | "unready" | undefined;

/** A change of the member list that callers learn of at `dueUs`. */
export interface MemberUpdate {
  readonly dueUs: number;
  readonly changes: readonly (readonly [NodeId, Listing])[];
  readonly split: TrafficSplit | undefined;
}

/** Sends the list of ready replicas to the callers, if it has changed. */
export function updateMembers(controller: Controller): void {
  const { state, ctx } = controller;
  if (!state.hasMembersChanged) return;
  state.hasMembersChanged = false;
  state.unpublished.push({
    dueUs: ctx.monotonicTime() + state.options.discoveryDelay,
    changes: Array.from(state.changedNodes, (node) => [node, listingOf(state, node)] as const),
    split: splitOf(state),
  });
  state.changedNodes.clear();
  publish(controller);
}

function listingOf({ replicas, sets }: ControllerState, node: NodeId): Listing {
  const replica = replicas.get(node);
  if (replica === undefined || replica.phase === "draining" || sets[replica.set]!.isStandby) return undefined;
  return replica.phase === "ready" ? "nodes" : "unready";
}

/** Publishes the updates that are due. */
export function publish({ state: { unpublished, options }, ctx }: Controller): void {
  const nowUs = ctx.monotonicTime();
  while (unpublished.length > 0 && unpublished[0]!.dueUs <= nowUs) {
    const { changes, split } = unpublished.shift()!;
    const { nodes = [], unready = [] } = ctx.membersOf(options.system) ?? {};
    ctx.control.publish(options.system, {
      nodes: withChanges(nodes, "nodes", changes),
      unready: withChanges(unready, "unready", changes),
      ...(split && { split }),
    });
  }
  if (unpublished.length > 0) ctx.setTimer("publish", unpublished[0]!.dueUs - nowUs);
}

/** Returns a changed copy of an ascending list, or the list itself if no change concerns it. */
function withChanges(
  list: readonly NodeId[],
  own: Listing,
  changes: MemberUpdate["changes"],
): readonly NodeId[] {
  let copy: NodeId[] | undefined;
  for (const [node, listing] of changes) {
    const current = copy ?? list;
    const at = countLeading(current.length, (index) => current[index]! < node);
    const isListed = current[at] === node;
    if (isListed === (listing === own)) continue;
    if (copy === undefined) copy = isListed ? list.toSpliced(at, 1) : list.toSpliced(at, 0, node);
    else if (isListed) copy.splice(at, 1);
    else copy.splice(at, 0, node);
  }
  return copy ?? list;
}
