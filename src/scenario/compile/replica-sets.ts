/** Gives each service that has a replica set its reserved nodes and its controller. See docs/replica-sets.md. */
import { CONTROLLER_PROGRAM } from "../../controllers/index.ts";
import type { Diagnostic } from "../parse/diagnostic.ts";
import type { Sections } from "../parse/parsed-sections.ts";
import type { Path } from "../parse/source-location.ts";
import { programs } from "../programs.ts";
import { MAX_NODES } from "../schema/scenario-schema.ts";
import { controllerOf, type ClusterSettings } from "../topology/systems.ts";
import { optionProblem } from "../parse/node-options.ts";
import { hasEventCost, SINGLE_NODE, UNMEASURED_CPU } from "./rules.ts";

export function expandReplicaSets(sections: Sections): {
  readonly values: Sections;
  readonly problems: readonly Diagnostic[];
} {
  const managed = Object.entries<ClusterSettings>(sections.services ?? {}).filter(
    ([, settings]) => settings.managedBy !== undefined || exitOptionPaths(settings).length > 0,
  );
  const problems: Diagnostic[] = (sections.cluster ? exitOptionPaths(sections.cluster) : []).map((path) => ({
    path: ["cluster", ...path],
    atKey: true,
    problem: `\`${path.at(-1)}\` requires a replica set, so the service must be under \`services\``,
  }));
  if (managed.length === 0) return { values: sections, problems };
  const manages = programs[CONTROLLER_PROGRAM]?.manages;
  // The web app loads the remaining programs after a failure, and then tries again.
  if (manages === undefined)
    return {
      values: sections,
      problems: [{ path: ["services"], problem: "the controller of replica sets is not loaded" }],
    };
  const services: Record<string, ClusterSettings> = { ...sections.services };
  const queueNames = Object.entries(services).flatMap(([name, { program, shardOf = name }]) =>
    programs[program]!.program.forwarding?.queueLength === undefined ? [] : [shardOf, name],
  );
  const queues = Array.from(new Set(queueNames));
  const hasRegistry = Object.values(services).some(({ program }) => programs[program]!.records !== undefined);
  let reserved = 0;
  for (const [name, settings] of managed) {
    const { nodes, initiallyDown, managedBy = {} } = settings;
    const [path, controller] = [["services", settings.shardOf ?? name], controllerOf(name)];
    const report = (key: string, problem: string): void =>
      void problems.push({ path: [...path, key], atKey: true, problem });
    if (typeof nodes !== "number")
      report("replicas", "a replica set requires a number of `replicas`, not a list of names");
    if (initiallyDown !== 0)
      report("initiallyDown", "a replica set has no spares; add replicas with a `scale` fault");
    const { autoscale } = managedBy as { autoscale?: { metric?: string } };
    if (autoscale && (autoscale.metric ?? "cpu-utilization") === "cpu-utilization" && hasEventCost(settings))
      report("autoscale", UNMEASURED_CPU);
    if (controller in services)
      problems.push({
        path: ["services", controller],
        atKey: true,
        problem: `"${controller}" is the name of the controller of "${name}"`,
      });
    if (typeof nodes !== "number" || controller in services) continue;
    const replicaSet = manages.plan(managedBy, name, nodes, queues, hasRegistry);
    problems.push(...replicaSet.problems.map((problem) => optionProblem(problem, path)));
    reserved += replicaSet.slots.length;
    if (reserved > MAX_NODES) {
      report(
        "maxReplicas",
        `the replica sets reserve ${reserved} nodes for their versions, but the limit is ${MAX_NODES}`,
      );
      break;
    }
    services[name] = { ...settings, nodes: replicaSet.names as string[], replicaSet };
    services[controller] = {
      ...SINGLE_NODE,
      program: CONTROLLER_PROGRAM,
      disk: settings.disk,
      options: replicaSet.options,
      writtenIn: settings.shardOf ?? name,
    };
  }
  for (const [name, { program, options }] of Object.entries(services))
    for (const { system, membership } of programs[program]!.calls(options))
      if (membership === "sharded" && services[system]?.replicaSet !== undefined)
        problems.push({
          path: ["services", name, "shuffleShardSize"],
          atKey: true,
          problem: `\`shuffleShardSize\` requires a fixed list of backends, but "${system}" is a replica set`,
        });
  return { values: { ...sections, services }, problems };
}

/** Returns the paths at which a system sets any of its program's `exitOptions`. */
function exitOptionPaths({ program, options, nodeOptions }: ClusterSettings): Path[] {
  const { exitOptions, options: schema } = programs[program]!;
  if (exitOptions === undefined) return [];
  return [
    ...exitOptions(options).map((path) => ["options", ...path]),
    ...Object.entries(nodeOptions).flatMap(([node, own]) => {
      const parsed = schema.safeParse(own);
      return parsed.success ? exitOptions(parsed.data).map((path) => ["nodeOptions", node, ...path]) : [];
    }),
  ];
}
