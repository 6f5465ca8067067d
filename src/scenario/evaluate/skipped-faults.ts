import { groupBy, valuesOf } from "../../base/index.ts";
import { describeFault, type Cluster } from "../../runtime/index.ts";
import { lineOf } from "../compile/fault-lines.ts";
import { toFault } from "../compile/fault-plan.ts";
import { disturbancesOf } from "../metrics/recovery/disturbances.ts";
import { skippedFaultReasons } from "../metrics/skipped-faults.ts";
import { planOf } from "../compile/plan.ts";
import type { Scenario } from "../scenario.ts";

/** An entry of `faults` that had no effect on at least one occurrence. */
export interface SkippedFault {
  /** The entry's line in the scenario. */
  readonly line: number;
  /** The first time that the entry had no effect. */
  readonly timeUs: number;
  /** A description of the fault, such as `crash leader for 3s`. */
  readonly text: string;
  /** The reason why the fault had no effect, for example because there was no leader. */
  readonly why: string;
  /** The number of occurrences without effect. Exceeds 1 only for a repeating entry. */
  readonly count: number;
  /** Whether another occurrence of the entry had an effect. */
  readonly isPartial?: true;
}

/** The first entry of `faults` that had no effect on any occurrence in a run. */
export interface SkippedFaultEntry extends Pick<SkippedFault, "text" | "why"> {
  /**
   * Whether no other fault had an effect either. A repair, such as `resume`, counts as part of the fault that it ends.
   */
  readonly areAllMissed: boolean;
}

/**
 * Returns the entries that had no effect, ordered by when they were first skipped. Excludes nemesis faults, which are
 * generated without knowing the cluster's state.
 */
export function findSkippedFaults(scenario: Scenario, seed: string, cluster: Cluster): SkippedFault[] {
  const { faults } = scenario.document;
  if (faults.length === 0) return [];
  const reasons = skippedFaultReasons(cluster);
  if (reasons.size === 0 && cluster.spec.lateFaults === 0) return [];
  const { initial, entries } = planOf(scenario, seed);
  // Identical faults at the same time start in the order of their entries.
  const pending = groupBy(
    entries.filter(({ disabled }) => !disabled).toReversed(),
    ({ atUs, fault }) => `${atUs} ${describeFault(fault)}`,
  );
  const skipped = new Map<number, SkippedFault>();
  const add = (entry: number, timeUs: number, text: string, why: string): void => {
    const first = skipped.get(entry) ?? { line: lineOf(scenario, entry), timeUs, text, why, count: 0 };
    skipped.set(entry, { ...first, count: first.count + 1 });
  };
  // A run with spare nodes starts with an implicit crash fault that keeps the spares down. Skip that fault.
  for (const note of valuesOf(cluster.notes)
    .filter(({ fault }) => fault !== undefined)
    .slice(initial.length)) {
    const text = describeFault(note.fault!.fault);
    const entry = pending.get(`${note.timeUs} ${text}`)?.pop()?.entry;
    const reason = reasons.get(note.value);
    if (entry !== undefined && reason !== undefined) add(entry, note.timeUs, text, reason);
  }
  for (const { entry, atUs, fault, disabled: isDisabled } of entries)
    if (atUs > scenario.untilUs && !isDisabled)
      add(
        entry,
        atUs,
        describeFault(fault),
        `the ${faults[entry]!.at.kind === "constant" ? "" : "sampled "}time is after the end of the run`,
      );
  const planned = new Map<number, number>();
  for (const { entry } of entries) planned.set(entry, (planned.get(entry) ?? 0) + 1);
  faults.forEach((fault, entry) => {
    if (!planned.has(entry) && !fault.disabled)
      add(
        entry,
        fault.until ?? scenario.untilUs,
        describeFault(toFault(fault)),
        "the sampled time is not before `until`",
      );
  });
  return Array.from(skipped, ([entry, fault]) =>
    fault.count < (planned.get(entry) ?? 0) ? { ...fault, isPartial: true } : fault,
  );
}

/**
 * Reduces the `skippedFaults` of a finished run to a constant-size summary. Returns undefined if every entry had an
 * effect at least once.
 */
export function firstSkippedEntry(
  cluster: Cluster,
  skipped: readonly SkippedFault[],
): SkippedFaultEntry | undefined {
  const first = skipped.find(({ isPartial }) => !isPartial);
  if (first === undefined) return undefined;
  const { text, why } = first;
  const faults = disturbancesOf(cluster, cluster.spec.untilUs).filter(({ id }) => id !== undefined);
  return { text, why, areAllMissed: faults.every(({ hadEffect }) => !hadEffect) };
}
