/** Warns about the `directory` entries and `ranges` of a sharded system that match no request. */
import { formatList } from "../../base/index.ts";
import { keyNamesOf } from "../../workloads/index.ts";
import { allFaultsOf } from "../compile/fault-plan.ts";
import { formatPath } from "../parse/source-location.ts";
import { programs } from "../programs.ts";
import { EndpointGraph } from "../topology/endpoints.ts";
import type { System } from "../topology/systems.ts";
import { tenantsOf, type Flow } from "./request-flow.ts";
import { settingsOf, type Topology } from "./topology.ts";

/** The most keys that are compared with the ranges. */
const MAX_KEYS = 100_000;

/** @param flows - The requests that reach `router`. */
export function placementWarnings(router: System, flows: readonly Flow[], topology: Topology): string[] {
  const { program, options } = router.settings;
  const { repeats } = programs[program]!;
  const { by, shardKey } = options as { by?: string; shardKey?: string };
  if (repeats === undefined || (by !== "range" && by !== "directory")) return [];
  const used = shardKey === "tenant" ? flows.flatMap((flow) => tenantsOf(flow)) : keysOf(flows, topology);
  if (used.length === 0) return [];
  const distinct = Array.from(new Set(used));
  const layouts = [
    { path: [...router.path, "shards"], layout: options },
    ...allFaultsOf(topology.scenario.document).flatMap(({ fault, path }) =>
      "reshard" in fault && fault.reshard === router.name ? { path, layout: fault } : [],
    ),
  ];
  return layouts.flatMap(({ path, layout }) => {
    const unmatched = repeats.unmatchedEntries(layout, distinct);
    return unmatched.length === 0
      ? []
      : `\`${formatPath([...path, by === "range" ? "ranges" : by])}\`: no request matches ${formatList(unmatched)}. The ${shardKey!}s in use are ${formatList(distinct)}.`;
  });
}

/** Returns the keys of the requests, or nothing if a script or a step chooses some of them, or there are too many. */
function keysOf(flows: readonly Flow[], { systems }: Topology): readonly string[] {
  const graph = new EndpointGraph(systems);
  const hasOwnKeys = systems.some((system) =>
    graph.callsOf(system).some(({ keySource, use }) => keySource !== undefined || use === "lease"),
  );
  const lists = Array.from(new Set(flows.map(({ group }) => group)), (group) => {
    const { keys, script = [] } = settingsOf(group);
    return script.length > 0 || (typeof keys === "number" && keys > MAX_KEYS) ? undefined : keys;
  });
  return hasOwnKeys || lists.includes(undefined) ? [] : lists.flatMap((keys) => keyNamesOf(keys!));
}
