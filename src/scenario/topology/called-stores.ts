// Only the checks need this module. It is separate from `store-histories.ts` so that the web app can load it on demand.
import type { Cluster } from "../../runtime/index.ts";
import type { Operation } from "../../history/index.ts";
import { workloadChecksOf } from "../evaluate/checks.ts";
import { groupsWithDefaultChecks } from "../evaluate/default-checks.ts";
import type { Scenario } from "../scenario.ts";
import { callerOf, mergeOverlapping, type Store } from "../evaluate/store-histories.ts";
import { dataReplicasOf } from "./stores.ts";
import { callersOf, clientGroupsOf, systemsOf } from "./systems.ts";

/** Returns the stores that clients call. Systems that expose the same data are merged into one store. */
export function storesOf(
  { document }: Pick<Scenario, "document">,
  cluster: Cluster,
  operations: readonly Operation[],
): readonly Store[] {
  const groups = clientGroupsOf(document);
  if (groups.length === 0) return [];
  const all = systemsOf(document);
  const checked = new Set(groupsWithDefaultChecks(all, groups));
  const called = all.filter((system) => callersOf(system, groups).length > 0);
  const joined = mergeOverlapping(
    called.map((system) => ({ systems: [system], data: new Set(dataReplicasOf(system.name, cluster)) })),
  );
  const operationsByClient = new Map<string, Operation[]>();
  const stores = joined.map(({ systems, data }) => {
    const callers = systems.flatMap((system) => callersOf(system, groups));
    const own: Operation[] = [];
    for (const client of callers.flatMap((group) => group.clients)) operationsByClient.set(client, own);
    return {
      name: systems[0]!.name === undefined ? undefined : systems.map(({ name }) => name).join(" and "),
      entrySystems: systems.map(({ name }) => name),
      defaultChecks: callers.flatMap((group) =>
        checked.has(group) ? workloadChecksOf(group.kind).defaultChecks : [],
      ),
      kind: callers[0]!.kind,
      replicas: new Set(Array.from(data, ({ id }) => id)),
      operations: joined.length === 1 ? operations : own,
    };
  });
  if (stores.length > 1)
    for (const operation of operations)
      operationsByClient.get(cluster.nameOf(callerOf(operation, cluster)))?.push(operation);
  return stores;
}
