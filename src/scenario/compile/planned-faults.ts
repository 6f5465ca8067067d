import { describeFault } from "../../runtime/index.ts";
import { formatFlowYaml } from "../edit/flow-text.ts";
import { planOf } from "./plan.ts";
import type { Scenario } from "../scenario.ts";
import { withoutKeys } from "../../base/index.ts";

/** A fault as displayed on a timeline. */
export interface TimelineFault {
  readonly atUs: number;
  /** A short description, such as `crash n3 for 2s`. */
  readonly text: string;
  /** The zero-based index of the entry in the scenario's `faults`. Undefined if the fault has no entry. */
  readonly entry?: number;
  /** The entry as one line of YAML for editing, without its `at` and `disabled` keys. */
  readonly yaml?: string;
  /** Whether the fault is disabled. A disabled fault stays in the plan but has no effect. */
  readonly disabled: boolean;
}

/**
 * Returns all planned faults: every occurrence of the scenario's entries in order, then the crash of the initially down
 * nodes, then the faults of the nemesis.
 */
export function plannedFaults(scenario: Scenario, seed: string): readonly TimelineFault[] {
  const { entries, initial, drawn } = planOf(scenario, seed);
  const yaml = scenario.writtenFaults.map((entry) => formatFlowYaml(withoutKeys(entry, ["at", "disabled"])));
  return [
    ...entries.map(({ atUs, fault, entry, disabled }) => ({
      atUs,
      text: describeFault(fault),
      entry,
      yaml: yaml[entry]!,
      disabled: disabled,
    })),
    ...[...initial, ...drawn].map(({ atUs, fault }) => ({
      atUs,
      text: describeFault(fault),
      disabled: false,
    })),
  ];
}
