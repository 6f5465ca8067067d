import type { ResourceView } from "../../../runtime/index.ts";
import type { ServiceOptions } from "../options.ts";
import type { ServiceState } from "../state.ts";
import { leaseUseOf } from "./lease.ts";
import type { Claim } from "./resources.ts";

/** Describes the current use of a node's pools, locks and leases. */
export function describeResources(state: ServiceState): ResourceView[] {
  const { pools, locks } = state.options;
  return [
    ...Object.entries(pools).map(([name, { size }]) => ({ ...semaphoreUse(state, `pool ${name}`), size })),
    ...Object.entries(locks).map(([name, { store }]) =>
      store === undefined
        ? semaphoreUse(state, `lock ${name}`)
        : { name: `lease ${name}`, ...leaseUseOf(state, name) },
    ),
  ];
}

/**
 * Describes the requests that hold a pool or lock while they wait for one whose holder also waits. These are the edges
 * of a deadlock's cycle. Resources that a parallel branch inherits from its parent are not considered.
 */
export function describeNestedWaits({ tasks, resourceWaiters }: ServiceState): string[] {
  if (resourceWaiters === 0) return [];
  const waits: (readonly [held: string, wanted: string])[] = [];
  for (const task of tasks.items) {
    if (task?.waitsFor !== "resource") continue;
    const { resource } = task.frame.data as Claim;
    for (let frame = task.frame.outer; frame !== undefined; frame = frame.outer) {
      const claim = frame.data as Partial<Claim> | undefined;
      if (claim?.isHeld === true) waits.push([claim.resource!, resource]);
    }
  }
  const held = new Set(waits.map(([resource]) => resource));
  const nameOf = (resource: string): string => resource.slice(resource.indexOf(" ") + 1);
  const groups = Map.groupBy(
    waits.filter(([, wanted]) => held.has(wanted)),
    (wait) => wait.join(),
  );
  return Array.from(groups.values(), (same) => {
    const [from, to] = same[0]!;
    const s = same.length === 1 ? "s" : "";
    return `${same.length} hold${s} ${nameOf(from)}, wait${s} for ${from === to ? "more" : nameOf(to)}`;
  });
}

function semaphoreUse({ semaphores }: ServiceState, name: string): ResourceView {
  const use = { name, held: 0, waiting: 0 };
  for (const [resource, { held, waiting }] of semaphores) {
    if (resource !== name && !resource.startsWith(`${name}/`)) continue;
    use.held += held;
    use.waiting += waiting;
  }
  return use;
}

/** Returns the kind, name and size of each pool and local lock. A lock with `perKey` has no fixed size, and so has 0. */
export function localResources({ pools, locks }: ServiceOptions): (readonly [string, string, number])[] {
  return [
    ...Object.entries(pools).map(([name, { size }]) => ["pool", name, size] as const),
    ...Object.entries(locks)
      .filter(([, { store }]) => store === undefined)
      .map(([name, { perKey }]) => ["lock", name, perKey ? 0 : 1] as const),
  ];
}

/**
 * Returns the pool or local lock with the most waiters, unless the slots are the bottleneck. The slots are the
 * bottleneck if more requests wait for a slot than for that resource, and the resource's waiters occupy fewer than half
 * of the slots.
 */
export function contendedResource(state: ServiceState) {
  const { options, queue } = state;
  const [most] = localResources(options)
    .map(([kind, name]) => ({ kind, name, waiters: semaphoreUse(state, `${kind} ${name}`).waiting }))
    .sort((a, b) => b.waiters - a.waiters);
  if (most === undefined || most.waiters === 0) return undefined;
  const fillsSlots = options.blocking && 2 * most.waiters >= options.concurrency;
  return fillsSlots || most.waiters >= queue.length ? most : undefined;
}
