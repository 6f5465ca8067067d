import type { SystemCall } from "../../runtime/index.ts";
import { hasPath, type Path } from "../parse/source-location.ts";
import { missing, type Diagnostic } from "../parse/diagnostic.ts";
import { programs, serviceSupport } from "../programs.ts";
import type { Nodes, Sections } from "../parse/parsed-sections.ts";
import type { System } from "../topology/systems.ts";
import type { ScenarioData } from "../parse/yaml-text.ts";

/**
 * Checks that a scenario uses either `cluster` and `workload`, or `services` and `clients`, and that all calls are
 * valid.
 */
export function checkSystems(sections: Sections, nodes: Nodes, yaml: ScenarioData): Diagnostic[] {
  const has = (key: string): boolean => hasPath(yaml.data, [key]);
  if (!has("cluster") && !has("services")) return [missing(["cluster"])];
  if (has("cluster") && has("services")) return [conflictingSections("services", "cluster")];
  // Clients belong under `clients` if the scenario has `services`, and under `workload` if it has `cluster`. If they
  // are in the other section, report only that, because their calls cannot be validated.
  if (has("services") && has("workload")) return [conflictingSections("workload", "services", "clients")];
  if (has("cluster") && has("clients")) return [conflictingSections("clients", "cluster", "workload")];
  return sections.services === undefined
    ? checkSingleSystem(nodes)
    : (serviceSupport?.checkCalls(nodes, sections) ?? []);
}

function conflictingSections(found: string, otherSection: string, instead?: string): Diagnostic {
  const problem =
    instead === undefined
      ? `a scenario must have either "cluster" (one system) or "services" (several), but not both`
      : `with "${otherSection}", clients must be defined under "${instead}"`;
  return {
    path: [found],
    atKey: true,
    problem,
    found,
    ...(instead === undefined ? {} : { accepted: [instead] }),
  };
}

/**
 * Reports an error if the program in the scenario's `cluster` section calls another system. That section defines only
 * one system, so there is nothing to call.
 */
function checkSingleSystem({ systems }: Nodes): Diagnostic[] {
  return systems
    .filter((system) => callsOf(system).length > 0)
    .map(({ program, path }) => ({
      path: [...path, "program"],
      problem: `the program "${program.name}" calls another system: define both under "services"`,
      found: program.name,
    }));
}

export interface CallEdge {
  readonly from: string | undefined;
  /** The name of the calling program. */
  readonly callerProgram: string;
  readonly to: string;
  readonly accepts: SystemCall["accepts"];
  readonly problems: SystemCall["problems"];
  readonly readsLog: SystemCall["readsLog"];
  readonly path: Path;
  readonly optionsAt: Path;
}

/** Returns the calls that a system's program makes, according to its options. */
export function callsOf({ name, optionsAt, settings }: System): CallEdge[] {
  const { program, options } = settings;
  const calls = programs[program]!.calls(options);
  return calls.map(({ at, system, accepts, problems, readsLog }) => ({
    from: name,
    callerProgram: program,
    to: system,
    accepts,
    problems,
    readsLog,
    path: [...optionsAt, ...at],
    optionsAt,
  }));
}
