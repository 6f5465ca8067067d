import type { Fact } from "../../../shared/components/facts.tsx";
import { formatInteger } from "../../../shared/format/time.ts";
import { RunLoad, type RunInfo } from "../../../../session/index.ts";
import type { Firing } from "../../../../metrics/index.ts";

export interface SampledFact extends Fact {
  /** Whether this is a gauge reading rather than a rate or a total. */
  readonly isGauge?: boolean;
}

/**
 * Describes the nodes that are not running at a time: `down` if all are down, and otherwise counts such as
 * `1 of 3 paused`.
 */
export function describeStopped(load: RunLoad, all: readonly number[], timeUs: number): string[] {
  const nodes = load.existing(all, timeUs);
  return ["down", "paused"].flatMap((status) => {
    const count = nodes.filter((node) => load.statusOf(node, timeUs) === status).length;
    return count === 0 ? [] : count === nodes.length ? status : `${count} of ${nodes.length} ${status}`;
  });
}

/** Counts the replicas of a replica set by a property, such as `3 v1` and `1 v2`. Undefined values are left out. */
export function formatCounts(values: readonly (string | undefined)[]): string[] {
  return Array.from(Map.groupBy(values, (value) => value)).flatMap(([value, { length }]) =>
    value === undefined ? [] : `${formatInteger(length)} ${value}`,
  );
}

/** Formats an alert, such as `SLO alert: 14.4× burn rate over 1 h`. */
export function formatAlertLabel({ alert }: Firing): string {
  return `SLO alert: ${alert.burnRate}× burn rate over ${alert.name.replace(/\D/, " $&")}`;
}

/** Returns whether the scenario lists a service's concurrency limit as an assumption. Its capacity is then a guess. */
export function hasAssumedLimit(
  info: Pick<RunInfo, "assumedSettings"> | undefined,
  service: string,
): boolean {
  return info?.assumedSettings?.some(({ setting }) => setting === `services.${service}.concurrency`) === true;
}
