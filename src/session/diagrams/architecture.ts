import { sum } from "../../base/index.ts";
import { UNNAMED } from "../../runtime/index.ts";
import {
  callsBetween,
  clientGroupsOf,
  initialReplicasOf,
  isController,
  sparesOf,
  systemsOf,
  type Scenario,
} from "../../scenario/index.ts";
import type { Architecture, Container } from "./diagram-data.ts";

/** Lists the client groups first. A sharded system is two containers: its router, and its shards. */
export function architectureOf({ document }: Scenario): Architecture {
  const containers: Container[] = [];
  const indexes = new Map<string | undefined, number>();
  const groups = clientGroupsOf(document);
  for (const { name = UNNAMED.client, kind, count } of groups)
    containers.push({ name, kind: "clients", program: kind, count, spares: 0 });
  const systems = systemsOf(document).filter((system) => !isController(system));
  for (const all of Map.groupBy(systems, (system) => system.settings.shardOf ?? system).values()) {
    const { name = UNNAMED.replica, program, settings } = all[0]!;
    const inUse = all.filter((system) => system.settings.isReserved !== true);
    for (const system of all) indexes.set(system.name, containers.length);
    containers.push({
      name,
      kind: program.display.kind ?? "store",
      program: settings.program,
      count: sum(inUse.map((system) => initialReplicasOf(system).length)),
      spares: sum(inUse.map((system) => sparesOf(system).length)),
      ...(settings.shardOf !== undefined && { name: `${settings.shardOf} shards`, shards: inUse.length }),
      ...(settings.companionOf !== undefined && { isCompanion: true }),
    });
  }
  const callers = new Map([...indexes, ...groups.map(({ name }, index) => [name, index] as const)]);
  // The clients of `workload` call the only system, which `callsBetween` omits if either has no name.
  const unnamed = groups.flatMap(({ name, calls }, from) =>
    name === undefined || calls === undefined ? { from, to: indexes.get(calls) ?? groups.length } : [],
  );
  const named = callsBetween(document).flatMap((call) => {
    const [from, to] = [callers.get(call.from), indexes.get(call.to)];
    return from === undefined || to === undefined ? [] : { from, to };
  });
  const distinct = new Map([...unnamed, ...named].map((call) => [`${call.from} ${call.to}`, call]));
  return { containers, calls: [...distinct.values()] };
}
