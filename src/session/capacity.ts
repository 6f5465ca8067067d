/** Estimates capacity for the editor. This module is loaded on demand. */
import {
  describeCapacity,
  estimateCapacity,
  parseScenario,
  withSimulatedValues,
  type CapacityText,
} from "../scenario/index.ts";
import type { Branch } from "./branches/branch.ts";

/** Implements `SessionApi.capacity`. */
export function capacityOf(
  text: string,
  active: Branch | undefined,
  addsSimulated: boolean,
): CapacityText | undefined {
  if (active?.scenario.text !== text) {
    const parsed = parseScenario(text, "scenario.yaml");
    return parsed.ok ? describeCapacity(estimateCapacity(parsed.value)) : undefined;
  }
  const { scenario, timeline, done } = active;
  const estimate = estimateCapacity(scenario);
  return describeCapacity(
    addsSimulated && timeline !== undefined
      ? withSimulatedValues(estimate, timeline.frontier, done)
      : estimate,
  );
}
