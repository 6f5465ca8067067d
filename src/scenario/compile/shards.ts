/** Replaces each system that has `shards` with a router of the same name and a system for each shard. See docs/sharding.md. */
import { ROUTER_PROGRAM } from "../../services/index.ts";
import type { Diagnostic } from "../parse/diagnostic.ts";
import type { Sections } from "../parse/parsed-sections.ts";
import { programs } from "../programs.ts";
import { MAX_NODES } from "../schema/scenario-schema.ts";
import type { ClusterSettings } from "../topology/systems.ts";
import { optionProblem } from "../validate/nodes.ts";

export function expandShards(sections: Sections): {
  readonly values: Sections;
  readonly problems: readonly Diagnostic[];
} {
  const written: Readonly<Record<string, ClusterSettings>> = sections.services ?? {};
  if (Object.values(written).every(({ shards }) => shards === undefined))
    return { values: sections, problems: [] };
  const services: Record<string, ClusterSettings> = {};
  const problems: Diagnostic[] = [];
  let total = 0;
  for (const [name, { shards, ...settings }] of Object.entries(written)) {
    services[name] = settings;
    if (shards === undefined) continue;
    const { program, nodes, nodeOptions, clocks, cpuPerEvent, initiallyDown, disk } = settings;
    const path = ["services", name, "shards"];
    const plan = programs[ROUTER_PROGRAM]!.repeats!.plan(shards, name, programs[program]!.program);
    const taken = plan.systems.find((system) => system in written);
    total += plan.systems.length * (typeof nodes === "number" ? nodes : 0);
    const entry = programs[program]!;
    const isWarm = (entry.program.forwarding?.initialEntries?.(settings.options) ?? 0) > 0;
    const problem =
      entry.records !== undefined
        ? "a registry cannot have `shards`; give it more `replicas`"
        : isWarm
          ? "a cache with `shards` cannot start `warm`; let the clients fill it before the first fault"
          : typeof nodes !== "number" || typeof initiallyDown !== "number"
            ? "`shards` requires a number of nodes and of spares, not a list of names"
            : taken !== undefined
              ? `"${taken}" is the name of a shard and of another system`
              : total > MAX_NODES
                ? `the shards have ${total} nodes, but the limit is ${MAX_NODES}`
                : undefined;
    problems.push(...plan.problems.map((one) => optionProblem(one, path)));
    if (problem !== undefined) {
      problems.push({ path, atKey: true, problem });
      continue;
    }
    services[name] = {
      program: ROUTER_PROGRAM,
      nodes: 1,
      nodeOptions: {},
      initiallyDown: 0,
      disk: { fsyncLatency: disk.fsyncLatency },
      clocks: {},
      cpuPerEvent: 0,
      options: plan.options,
    };
    for (const system of plan.systems) {
      // An entry for another shard's node is left out. Any other entry stays, so that validation sees it.
      const own = <T>(byNode: Readonly<Record<string, T>>): Record<string, T> =>
        Object.fromEntries(
          Object.entries(byNode).filter(([node]) => {
            const owner = node.replace(/\d+$/, "");
            return owner === system || owner === node || !plan.systems.includes(owner);
          }),
        );
      services[system] = {
        ...settings,
        shardOf: name,
        nodeOptions: own(nodeOptions),
        clocks: own(clocks),
        cpuPerEvent: typeof cpuPerEvent === "number" ? cpuPerEvent : own(cpuPerEvent),
      };
    }
  }
  return { values: { ...sections, services }, problems };
}
