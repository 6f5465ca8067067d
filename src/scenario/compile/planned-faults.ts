import { describeFault } from "../../runtime/index.ts";
import { flowText } from "../edit/flow-text.ts";
import { planOf } from "./plan.ts";
import type { Scenario } from "../scenario.ts";
import { withoutKeys } from "../edit/yaml-edit.ts";

/** A fault as a timeline marks it. */
export interface MarkedFault {
  readonly atUs: number;
  /** In a few words: `crash n3 for 2s`. */
  readonly text: string;
  /** Place of its entry in the document's `faults`, from 0; none when no entry says it. */
  readonly entry?: number;
  /** The entry in one line, without its time and without `disabled`, to be edited. */
  readonly yaml?: string;
  /** It stays in the plan and has no effect. */
  readonly disabled: boolean;
}

/**
 * Everything that is planned: the document's entries in order, each as often as it takes effect; then the nodes that are down from
 * the start; then what the nemesis does.
 */
export function plannedFaults(scenario: Scenario, seed: string): readonly MarkedFault[] {
  const { entries, initial, drawn } = planOf(scenario, seed);
  const yaml = scenario.writtenFaults.map((entry) => flowText(withoutKeys(entry, ["at", "disabled"])));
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
