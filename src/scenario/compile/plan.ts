import { describeFault, type PlannedFault } from "../../runtime/index.ts";
import { RandomStreams } from "../../kernel/index.ts";
import { serviceSupport } from "../programs.ts";
import { planFaults, type PlannedEntry } from "./fault-plan.ts";
import type { Scenario } from "../scenario.ts";
import { hasFailures, initialReplicasOf, isController, sparesOf, systemsOf } from "../topology/systems.ts";
import { formatFlowYaml } from "../edit/flow-text.ts";
import { withoutKeys } from "../../base/index.ts";

/** All faults of a run, determined before it starts. */
export interface Plan {
  /** The crash of the nodes in `initiallyDown`, which occurs at time 0 before any other fault. */
  readonly initial: readonly PlannedFault[];
  /** The scenario's faults in source order, including disabled ones. */
  readonly entries: readonly PlannedEntry[];
  /** The faults that the nemesis generates, followed by the random failures of nodes. */
  readonly drawn: readonly PlannedFault[];
}

/**
 * Builds the fault plan. Fault times use the random stream `fault-times`, and the nemesis uses the stream `nemesis`.
 */
export function planOf({ document, untilUs }: Scenario, seed: string): Plan {
  const { faults, nemesis } = document;
  // Create the random streams only if there are faults to plan. A sweep has many short runs, often without faults, for
  // which this setup cost would be significant.
  const streams = faults.length === 0 && nemesis === undefined ? undefined : new RandomStreams(seed);
  const systems = systemsOf(document);
  const nodes = systems.flatMap(sparesOf);
  return {
    initial: nodes.length === 0 ? [] : [{ atUs: 0, fault: { do: "crash", nodes } }],
    entries: faults.length === 0 ? [] : planFaults(faults, untilUs, streams!.get("fault-times")),
    drawn: [
      ...(nemesis === undefined
        ? []
        : serviceSupport!.planNemesis(nemesis, nemesisTargetsOf(document), untilUs, streams!.get("nemesis"))),
      ...(systems.some(hasFailures) ? serviceSupport!.planFailures(systems, untilUs, seed) : []),
    ],
  };
}

/** Returns a selector for each initial replica. Those of a replica set select a node that is up when the fault starts. */
function nemesisTargetsOf(document: Scenario["document"]): string[] {
  return systemsOf(document)
    .filter((system) => !isController(system))
    .flatMap((system) =>
      initialReplicasOf(system).map((name) => (system.settings.replicaSet ? `${system.name!}.random` : name)),
    );
}

/**
 * Returns whether the scenario has no faults, nemesis or random failures, so that the plan does not depend on the seed.
 */
export function isPlanEmpty({ document }: Scenario): boolean {
  return (
    document.faults.length === 0 && document.nemesis === undefined && !systemsOf(document).some(hasFailures)
  );
}

/** Returns the enabled faults, excluding the `drawn` ones. Their order breaks ties between simultaneous faults. */
export function enabledFaults({ initial, entries }: Plan): PlannedFault[] {
  const enabled = entries.filter(({ disabled }) => !disabled);
  return [
    ...initial,
    ...enabled.map(({ atUs, fault, series, label }) => ({
      atUs,
      fault,
      ...(series && { series }),
      ...labeled(label),
    })),
  ];
}

function labeled(label: string | undefined): false | { label: string } {
  return label !== undefined && { label };
}

/** A fault as displayed on a timeline. */
export interface TimelineFault {
  readonly atUs: number;
  /** A short description, such as `crash n3 for 2s`. */
  readonly text: string;
  /** The zero-based index of the entry in the scenario's `faults`. Undefined if the fault has no entry. */
  readonly entry?: number;
  /**
   * The fault's entry in the scenario's `faults` list, as one line of YAML for editing, without its `at` and `disabled`
   * keys.
   */
  readonly yaml?: string;
  /** Whether the fault is disabled. A disabled fault stays in the plan but has no effect. */
  readonly disabled: boolean;
  /** The name to display instead of one that is derived from `text`. */
  readonly label?: string;
}

/**
 * Returns all planned faults: every occurrence of the scenario's entries in order, then the crash of the initially down
 * nodes, then the faults of the nemesis and the random failures.
 */
export function plannedFaults(scenario: Scenario, seed: string): readonly TimelineFault[] {
  const { entries, initial, drawn } = planOf(scenario, seed);
  const yaml = scenario.writtenFaults.map((entry) => formatFlowYaml(withoutKeys(entry, ["at", "disabled"])));
  const notStarted = (crash: string): string => `${crash.split(" ").slice(1).join(", ")} not started`;
  return [
    ...entries.map(({ atUs, fault, entry, disabled, label }) => ({
      atUs,
      text: describeFault(fault),
      entry,
      yaml: yaml[entry]!,
      disabled: disabled,
      ...labeled(label),
    })),
    ...[...initial, ...drawn].map(({ atUs, fault }, index) => ({
      atUs,
      text: describeFault(fault),
      disabled: false,
      ...labeled(index < initial.length ? notStarted(describeFault(fault)) : undefined),
    })),
  ];
}
