import { valuesOf } from "../../base/index.ts";
import { describeFault, type Cluster } from "../../runtime/index.ts";
import { lineOf } from "../compile/fault-lines.ts";
import { toFault } from "../compile/fault-plan.ts";
import { disturbancesOf } from "../metrics/recovery/disturbances.ts";
import { skippedFaultReasons } from "../metrics/skipped-faults.ts";
import { planOf } from "../compile/plan.ts";
import type { Scenario } from "../scenario.ts";

/**
 * An entry of the scenario's `faults` list that had no effect. For a repeating entry, at least one of its repetitions
 * had no effect.
 */
export interface SkippedFault {
  /** The entry's line in the scenario. */
  readonly line: number;
  /** The time of the first injection of this fault that had no effect, in microseconds. */
  readonly timeUs: number;
  /** A description of the fault, such as `crash leader for 3s`. */
  readonly text: string;
  /** The reason why the fault had no effect, for example because there was no leader. */
  readonly why: string;
  /** How many injections of this fault had no effect. Exceeds 1 only for a repeating fault. */
  readonly count: number;
  /** Set for a repeating fault if some of its injections did have an effect. */
  readonly isPartial?: true;
}

/**
 * The first entry of the scenario's `faults` list that had no effect in one particular run, such as `crash leader` at a
 * time without a leader. A repeating entry qualifies only if none of its repetitions had an effect.
 */
export interface SkippedFaultEntry extends Pick<SkippedFault, "text" | "why"> {
  /**
   * True if no fault at all had an effect in this run. Entries that only undo a fault, such as the `resume` after a
   * `pause`, are ignored.
   */
  readonly areAllMissed: boolean;
}

/**
 * Returns the entries of the scenario's `faults` list that had no effect when they were injected. They are ordered by
 * the time of each entry's first ineffective injection, and followed by the ineffective actions of rules. Excludes
 * nemesis faults, which are generated without knowing the cluster's state.
 */
export function findSkippedFaults(scenario: Scenario, seed: string, cluster: Cluster): SkippedFault[] {
  const { faults, controllers } = scenario.document;
  if (faults.length === 0 && controllers === undefined) return [];
  const reasons = skippedFaultReasons(cluster);
  if (reasons.size === 0 && cluster.spec.lateFaults === 0) return [];
  return [
    ...skippedByEntry(scenario, seed, cluster, reasons).values(),
    ...findSkippedActions(scenario, cluster, reasons),
  ];
}

/** Returns the indexes of the entries of `faults` that never had an effect. */
export function findSkippedEntries(scenario: Scenario, seed: string, cluster: Cluster): number[] {
  return Array.from(skippedByEntry(scenario, seed, cluster, skippedFaultReasons(cluster))).flatMap(
    ([entry, { isPartial }]) => (isPartial ? [] : entry),
  );
}

function skippedByEntry(
  scenario: Scenario,
  seed: string,
  cluster: Cluster,
  reasons: ReadonlyMap<number, string>,
): Map<number, SkippedFault> {
  const { faults } = scenario.document;
  const { initial, entries } = planOf(scenario, seed);
  // Match each recorded fault to its entry in `faults` by time and description. Identical faults at the same time start
  // in the order of their entries, so reverse the entries to pop them in that order.
  const pending = Map.groupBy(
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
    .filter(({ fault }) => fault !== undefined && fault.issuer === undefined)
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
  for (const [entry, fault] of skipped)
    if (fault.count < (planned.get(entry) ?? 0)) skipped.set(entry, { ...fault, isPartial: true });
  return skipped;
}

const RESTART_HINT =
  "; `restart` only ends a crash, and `crash` with `for` restarts a node that is running or paused";

function findSkippedActions(
  scenario: Scenario,
  cluster: Cluster,
  reasons: ReadonlyMap<number, string>,
): SkippedFault[] {
  const { faults, controllers = {} } = scenario.document;
  const actions = Map.groupBy(
    valuesOf(cluster.notes).filter(({ fault }) => fault?.issuer !== undefined),
    ({ fault }) => `${fault!.issuer!} ${describeFault(fault!.fault)}`,
  );
  return Array.from(actions.values()).flatMap((notes) => {
    const missed = notes.filter(({ value }) => reasons.has(value));
    if (missed.length === 0) return [];
    const { fault, timeUs, value } = missed[0]!;
    const rule = Object.keys(controllers).indexOf(cluster.nodes[fault!.issuer!]!.spec.group!);
    // Other programs also issue faults, which the scenario does not contain.
    if (rule < 0) return [];
    return {
      line: lineOf(scenario, faults.length + rule),
      timeUs,
      text: describeFault(fault!.fault),
      why: reasons.get(value)! + (fault!.fault.do === "restart" ? RESTART_HINT : ""),
      count: missed.length,
      ...(missed.length < notes.length && { isPartial: true as const }),
    };
  });
}

/**
 * Returns the first entry of the scenario's `faults` list that never had an effect in a finished run, or undefined if
 * there is none. The result also says whether the run had no effective fault at all.
 *
 * @param skipped - The result of `findSkippedFaults`. A repeating entry is ignored if any of its repetitions had an
 *   effect.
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
