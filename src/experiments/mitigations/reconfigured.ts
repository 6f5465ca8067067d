/**
 * Makes mitigations work with `reconfigure` faults. Such a fault replaces a setting, and would undo a change to its
 * initial value. Mitigations are therefore derived from the settings that are in force, and change the fault instead.
 */
import { formatTime } from "../../base/index.ts";
import {
  formatFlowYaml,
  formatPath,
  isSystem,
  plannedFaults,
  Topology,
  valueAtPath,
  type Scenario,
} from "../../scenario/index.ts";
import type { SweepSet } from "../sweep/sweep.ts";
import type { Mitigation } from "./mitigation.ts";

/** One setting of a system or client group that a `reconfigure` fault replaces. */
interface Replacement {
  readonly atUs: number;
  /** The index of the fault in `faults`. */
  readonly index: number;
  /** The path of the initial value. */
  readonly path: string;
  /** The path of the new value in the fault. */
  readonly faultPath: string;
  readonly value: string;
  /** Whether a mitigation gives this setting the same value as the initial one. False if it derives a value from each. */
  readonly isLikeInitial: boolean;
  /** Whether the value applies to all nodes of its owner at the time of interest. */
  readonly isInForce: boolean;
}

interface RuleAction {
  readonly reconfigure?: string | readonly string[];
  readonly to?: object;
}

/** The settings from whose values mitigations are derived. */
const DERIVED = ["policy", "concurrency"];

export class Reconfigurations {
  /** In order of time. */
  readonly #replacements: readonly Replacement[];
  /** The settings that rules replace. A mitigation leaves the actions of a rule unchanged. */
  readonly #byRules: readonly { readonly rule: string; readonly path: string }[];

  /** @param atUs - The time whose settings the mitigations address. */
  constructor(scenario: Scenario, seed: string, atUs: number) {
    const topology = new Topology(scenario);
    const planned = plannedFaults(scenario, seed);
    this.#byRules = Object.entries(scenario.document.controllers ?? {}).flatMap(([rule, config]) =>
      [(config as { readonly do: RuleAction | readonly RuleAction[] }).do]
        .flat()
        .flatMap(({ reconfigure, to }) =>
          reconfigure === undefined
            ? []
            : topology.ownersOf([reconfigure].flat()).flatMap((owner) =>
                Object.keys(to!).map((key) => ({
                  rule,
                  path: formatPath([...(isSystem(owner) ? owner.optionsAt : owner.path), key]),
                })),
              ),
        ),
    );
    this.#replacements = scenario.document.faults
      .flatMap((fault, index): Replacement[] => {
        const fromUs = planned.find(({ entry }) => entry === index)?.atUs;
        if (!("reconfigure" in fault) || fault.disabled || fromUs === undefined) return [];
        const isNamed = (name: string | undefined): boolean =>
          name !== undefined && fault.reconfigure.includes(name);
        return topology.ownersOf(fault.reconfigure).flatMap((owner) => {
          const [nodes, all] = isSystem(owner) ? [owner.replicas, "replicas"] : [owner.clients, "clients"];
          const isWhole = isNamed(owner.name) || isNamed(all) || nodes.every(isNamed);
          return Object.keys(fault.to).map((key) => {
            const path = [...(isSystem(owner) ? owner.optionsAt : owner.path), key];
            const value = formatFlowYaml(valueAtPath(scenario.writtenFaults, [index, "to", key]));
            const initial = valueAtPath(scenario.written, path);
            return {
              atUs: fromUs,
              index,
              path: formatPath(path),
              faultPath: formatPath(["faults", index, "to", key]),
              value,
              isLikeInitial:
                !DERIVED.includes(key) || (initial !== undefined && value === formatFlowYaml(initial)),
              isInForce: fromUs <= atUs && isWhole,
            };
          });
        });
      })
      .sort((a, b) => a.atUs - b.atUs);
  }

  /** The overrides that disable the faults whose settings are in force. */
  get disabled(): SweepSet {
    const indexes = new Set(this.#replacements.flatMap(({ isInForce, index }) => (isInForce ? index : [])));
    return Array.from(indexes, (index) => [formatPath(["faults", index, "disabled"]), "true"]);
  }

  /** The overrides that make the settings in force the initial ones. */
  get inForce(): SweepSet {
    return Array.from(
      new Map(
        this.#replacements.filter(({ isInForce }) => isInForce).map(({ path, value }) => [path, value]),
      ),
    );
  }

  /** Moves a mitigation's changes into the faults that set those values, and names a fault that still replaces one. */
  redirect(mitigation: Mitigation): Mitigation {
    const notes = new Set<string>();
    const set = mitigation.set.flatMap(([path, value]) => {
      const all = this.#replacements.filter((one) => `${path}.`.startsWith(`${one.path}.`));
      const current = all.findLast(({ isInForce }) => isInForce);
      const isFromStart = current?.isLikeInitial ?? true;
      const relevant = isFromStart ? all : all.slice(all.indexOf(current!));
      const changed = relevant.filter((one) =>
        isFromStart ? one.isLikeInitial : one.value === current!.value,
      );
      const other = relevant.find((one) => !changed.includes(one));
      if (!isFromStart) notes.add(`from the reconfiguration at ${formatTime(current!.atUs)}`);
      if (other !== undefined) notes.add(`except after the reconfiguration at ${formatTime(other.atUs)}`);
      for (const one of this.#byRules)
        if (`${path}.`.startsWith(`${one.path}.`))
          notes.add(`until the rule "${one.rule}" replaces this setting`);
      const paths = changed.map((one) => one.faultPath + path.slice(one.path.length));
      return (isFromStart ? [path, ...paths] : paths).map((one) => [one, value] as const);
    });
    return { ...mitigation, change: [mitigation.change, ...notes].join(", "), set: Array.from(new Map(set)) };
  }
}
