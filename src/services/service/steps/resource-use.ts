import type { ResourceView } from "../../../runtime/index.ts";
import type { ServiceState } from "../state.ts";
import { leaseUseOf } from "./lease.ts";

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

function semaphoreUse({ semaphores }: ServiceState, name: string): ResourceView {
  const use = { name, held: 0, waiting: 0 };
  for (const [resource, { held, waiting }] of semaphores) {
    if (resource !== name && !resource.startsWith(`${name}/`)) continue;
    use.held += held;
    use.waiting += waiting;
  }
  return use;
}
