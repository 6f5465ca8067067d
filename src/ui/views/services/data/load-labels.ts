import type { Fact } from "../../../shared/components/facts.tsx";
import { RunLoad } from "../../../../session/index.ts";
import type { Firing } from "../../../../metrics/index.ts";

export interface SampledFact extends Fact {
  /** Whether this is a gauge reading rather than a rate or a total. */
  readonly isGauge?: boolean;
}

/**
 * Describes the nodes that are not running at a time: `down` if all are down, and otherwise counts such as
 * `1 of 3 paused`.
 */
export function describeStopped(load: RunLoad, nodes: readonly number[], timeUs: number): string[] {
  return ["down", "paused"].flatMap((status) => {
    const count = nodes.filter((node) => load.statusOf(node, timeUs) === status).length;
    return count === 0 ? [] : count === nodes.length ? status : `${count} of ${nodes.length} ${status}`;
  });
}

/** Formats an alert, such as `SLO alert: 14.4× burn rate over 1 h`. */
export function formatAlertLabel({ alert }: Firing): string {
  return `SLO alert: ${alert.burnRate}× burn rate over ${alert.name.replace(/\D/, " $&")}`;
}
