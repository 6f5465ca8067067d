import { err, formatFaultLabel, formatInputError, ok, parseRate, type Result } from "../base/index.ts";
import {
  clientGroupsOf,
  ENGINE,
  initialReplicasOf,
  plannedFaults,
  systemsOf,
  type Param,
  type Scenario,
} from "../scenario/index.ts";
import { conditionSettings, parseSearchCondition } from "./threshold/condition.ts";
import { parseRange, type ValueRange } from "./threshold/range.ts";
import { constantSettings, parseCombination, type SweepSet, type SweepSource } from "./sweep/sweep.ts";

/**
 * A search for the highest load at which a scenario recovers without intervention. Rates are in requests per second.
 */
export interface LoadSearchPlan {
  readonly title: string;
  readonly engine: string;
  /**
   * The request rate to vary, and the range to search. The rate is identified by the name of a scenario parameter or by
   * its path in the scenario, such as `workload.rate`.
   */
  readonly vary: readonly [parameter: string, range: ValueRange];
  /** The caller's overrides of scenario values, except those of the request rate, which the search sets itself. */
  readonly set: SweepSet;
  /** The request rate that the scenario specifies, before the search varies it, in requests per second. */
  readonly load: number;
  /** Descriptions of the settings that are constant across runs. */
  readonly constants: readonly (readonly [name: string, value: string])[];
  readonly untilUs: number;
  /**
   * Settings that disable all faults and timed rules. Undefined if some faults are generated randomly, because those have no entry in
   * the scenario's `faults` list to disable.
   */
  readonly faultFreeSettings?: SweepSet;
}

export const RECOVERED_CONDITION = parseSearchCondition("recovered");

/** The default search range, as multiples of the scenario's load. */
const DEFAULT_RANGE_FACTORS = [0.25, 2] as const;

/**
 * Plans a search for the highest request rate at which a scenario still recovers from its faults. If the search does
 * not apply to the scenario, returns a sentence that explains why. `range` has the form `100/s..900/s`.
 */
export function planLoadSearch(source: SweepSource, range?: string): Result<LoadSearchPlan, string> {
  // Parse the scenario with its metrics and claims replaced by the single metric `recovered`, which is all that this
  // search needs. The original ones were written for the scenario's default values and may be invalid with the
  // overrides in `source.set`.
  const read = parseCombination(source, conditionSettings(RECOVERED_CONDITION));
  if (!read.ok) return err(read.error.map(formatInputError).join("\n"));
  const scenario = read.value;
  const faults = plannedFaults(scenario, scenario.seed).filter(({ disabled }) => !disabled);
  if (faults.length === 0) return err("This run has no fault to recover from. Add a fault first.");
  const varied = variedLoad(scenario);
  if (!varied.ok) return varied;
  const { parameter, load, param } = varied.value;
  const searchRange = rangeOf(load, param, range);
  if (!searchRange.ok) return searchRange;
  const hasRandomFaults = faults.some(({ entry }) => entry === undefined);
  const faultFreeSettings: SweepSet = [
    ...faults.map(({ entry }) => [`faults[${entry!}].disabled`, "true"] as const),
    ...withoutTimedRules(scenario),
  ];
  return ok({
    title: scenario.title,
    engine: ENGINE,
    vary: [parameter, searchRange.value],
    set: constantSettings(source.set, scenario.params, [parameter]),
    load,
    constants: [
      ["fault", faults.map(({ text }) => formatFaultLabel(text)).join(", ")],
      ...scenario.params
        .filter((one) => one !== param && !one.path.startsWith("faults"))
        .map(({ name, label = name, value }) => [label, value] as const),
      ...describeServices(scenario),
    ],
    untilUs: scenario.untilUs,
    ...(hasRandomFaults ? {} : { faultFreeSettings }),
  });
}

/** Returns the settings that disable the rules that act at a fixed time, as faults do. */
export function withoutTimedRules({ document }: Scenario): SweepSet {
  return Object.entries(document.controllers ?? {})
    .filter(([, { at }]) => at !== undefined)
    .map(([name]) => [`controllers.${name}.do`, "{ wait: 1us }"] as const);
}

interface VariedLoad {
  /**
   * The name of the scenario parameter that controls the request rate. If there is none, the rate's path in the
   * scenario, such as `workload.rate`.
   */
  readonly parameter: string;
  readonly path: string;
  readonly load: number;
  readonly param?: Param;
}

/** Returns the client rate to vary: the first that the scenario exposes as a parameter, or else the highest. */
function variedLoad({ document, params }: Scenario): Result<VariedLoad, string> {
  const rates = clientGroupsOf(document).flatMap(({ path, workload }) =>
    "rate" in workload ? [{ path: `${path.join(".")}.rate`, rate: workload.rate }] : [],
  );
  if (rates.length === 0)
    return err(
      "The clients have no rate: each waits for a response before sending its next request (a closed loop), so the load drops as the system slows.",
    );
  const loads = rates.flatMap(({ path, rate }): VariedLoad[] => {
    if (typeof rate !== "number") return [];
    const param = params.find((one) => one.path === path);
    const load = Number((rate * 1e6).toPrecision(12));
    return [{ parameter: param?.name ?? path, path, load, ...(param === undefined ? {} : { param }) }];
  });
  const [highest] = loads.toSorted((a, b) => b.load - a.load);
  const chosen = loads.find(({ param }) => param !== undefined) ?? highest;
  return chosen === undefined
    ? err("The load changes during the run, so it has no single value.")
    : ok(chosen);
}

function rangeOf(
  load: number,
  param: Param | undefined,
  searchRange: string | undefined,
): Result<ValueRange, string> {
  if (searchRange !== undefined) return parseRange(searchRange);
  const [low, high] = (param?.range ?? []).map((text) => parseRate(text));
  if (low?.ok === true && high?.ok === true && low.value < high.value)
    return ok({ low: toPerSecond(low.value), high: toPerSecond(high.value), unit: "/s" });
  const [from, to] = DEFAULT_RANGE_FACTORS.map((factor) => Number((factor * load).toPrecision(2)));
  return ok({ low: from!, high: to!, unit: "/s" });
}

function toPerSecond(perUs: number): number {
  return Number((perUs * 1e6).toPrecision(12));
}

/** Describes each service's capacity as a name and a text, such as `orders` and `3 × 4 slots, maxInFlight 130`. */
function describeServices({ document }: Scenario): LoadSearchPlan["constants"] {
  return systemsOf(document).flatMap((system) => {
    const {
      name,
      settings: { options, isReserved, replicaSet },
    } = system;
    const { concurrency, maxInFlight } = options as {
      readonly concurrency?: number;
      readonly maxInFlight?: unknown;
    };
    if (name === undefined || concurrency === undefined || isReserved) return [];
    const count = initialReplicasOf(system).length;
    return [
      [
        name,
        `${replicaSet === undefined ? "" : "initially "}${count} × ${concurrency} slots${typeof maxInFlight === "number" ? `, maxInFlight ${maxInFlight}` : ""}`,
      ] as const,
    ];
  });
}
