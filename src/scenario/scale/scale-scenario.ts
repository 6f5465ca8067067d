import {
  assert,
  err,
  formatDuration,
  formatNumber,
  ok,
  type InputError,
  type RateCurve,
  type Result,
} from "../../base/index.ts";
import { meanUs, type Distribution } from "../../kernel/index.ts";
import type { Diagnostic } from "../parse/diagnostic.ts";
import { toInputErrors } from "../parse/input-errors.ts";
import { validateScenarioData } from "../validate/validate-data.ts";
import { withValueAt, type Path } from "../parse/source-location.ts";
import { readYaml } from "../parse/yaml-text.ts";
import { copyFaultLines } from "../compile/fault-lines.ts";
import { requiresRecovery } from "../compile/recording.ts";
import type { Scenario } from "../scenario.ts";
import { parseSettingValue } from "../settings/setting-value.ts";
import { clientGroupsOf, systemsOf } from "../topology/systems.ts";
import { findFleets, refusal, sizePathOf, type Fleet } from "./fleets.ts";
import type { MetricRequest } from "../metrics/metric-request.ts";
import {
  atFullSize,
  nodeGroupsOf,
  requestCountsOf,
  whyClaimDoesNotScale,
  whyMetricDoesNotScale,
} from "./scaled-metrics.ts";

/** The size of a scaled run. Both numbers are fractions of the scenario's own figures. */
export interface RunScale {
  /** The factor for the number of replicas. */
  readonly size: number;
  /** The factor for request rates and the number of closed-loop clients. Default: `size`. */
  readonly load?: number;
}

/** The sections that determine a run. The others can name nodes that a smaller fleet does not have. */
const MODEL_SECTIONS = new Set([
  "lightcone",
  "title",
  "cluster",
  "services",
  "schemas",
  "network",
  "workload",
  "clients",
  "faults",
  "run",
  "seed",
]);

/** Returns the fleets of a scenario, or an error for each component, fault, metric and claim that does not scale. */
export function fleetsOf(scenario: Scenario): Result<readonly Fleet[], readonly InputError[]> {
  const { fleets, problems } = findFleets(scenario);
  const replicaSets = systemsOf(scenario.document)
    .filter(({ settings }) => settings.replicaSet !== undefined)
    .map(({ name, path }) =>
      refusal(path, "it is a replica set, whose controller acts on single replicas", name),
    );
  // The other problems of a replica set, such as its metrics, would only follow from that one.
  const all =
    replicaSets.length > 0
      ? replicaSets
      : [
          ...problems,
          ...scenario.metrics.flatMap((metric) => {
            const reason = whyMetricDoesNotScale(metric, scenario);
            return reason === undefined ? [] : [refusal(["metrics"], reason, `the metric "${metric.text}"`)];
          }),
          ...scenario.claims.flatMap((claim) => {
            const reason = whyClaimDoesNotScale(claim, scenario);
            return reason === undefined
              ? []
              : [refusal(["claims"], reason, `the condition "${claim.expect}"`)];
          }),
        ];
  return all.length === 0 ? ok(fleets) : err(locate(all, scenario));
}

/** Returns the number of members that a fleet of `size` has in a scaled run. */
export function scaledSize(size: number, factor: number): number {
  return Math.max(1, Math.round(size * factor));
}

/**
 * Returns a smaller version of a scenario, with the same times and the same concurrency per replica. It has no checks.
 * Its claims are evaluated at full size, but its metrics are not multiplied (see `isProportionalMetric`). It also counts
 * the requests in its metrics (see `requestCountKey`). Like a result of `varyScenario`, it keeps the original `text`.
 *
 * @returns The errors of `fleetsOf` if the scenario does not scale.
 */
export function scaleScenario(
  scenario: Scenario,
  { size, load = size }: RunScale,
): Result<Scenario, readonly InputError[]> {
  const fleets = fleetsOf(scenario);
  if (!fleets.ok) return fleets;
  const sparse = requiresRecovery(scenario) ? sparseGroups(scenario, load) : [];
  if (sparse.length > 0) return err(locate(sparse, scenario));
  const { file, text, document, written, set } = scenario;
  const rate = (perUs: number): string => `${Number((perUs * 1e6 * load).toPrecision(12))}/s`;
  const changes: (readonly [Path, unknown])[] = [
    ...fleets.value.map((fleet) => [fleet.path, scaledSize(fleet.size, size)] as const),
    ...clientGroupsOf(document).flatMap((group): (readonly [Path, unknown])[] => {
      const { rate: perUs } = group.workload as GroupLoad;
      const count = group.count;
      if (perUs === undefined) return [[sizePathOf(group), scaledSize(count, load)]];
      const scaled =
        typeof perUs === "number" ? rate(perUs) : perUs.map(([us, one]) => [formatDuration(us), rate(one)]);
      return [
        [sizePathOf(group), scaledSize(count, size)],
        [[...group.path, "rate"], scaled],
      ];
    }),
    ...document.faults.flatMap((fault, index): (readonly [Path, unknown])[] => {
      // A disabled fault can name a node that the smaller fleet does not have.
      if (fault.disabled) return [[["faults", index], { at: "0s", heal: "all", disabled: true }]];
      return "load" in fault ? [[["faults", index, "to"], rate(fault.to)]] : [];
    }),
  ];
  const changed = changes.reduce((data, [path, value]) => withValueAt(data, path, value), written) as object;
  const data = {
    ...Object.fromEntries(Object.entries(changed).filter(([key]) => MODEL_SECTIONS.has(key))),
    checks: [],
  };
  const { scenario: small, problems } = validateScenarioData(
    { file, text, data },
    { set },
    parseSettingValue,
  );
  if (small === undefined) return err(locate(problems, scenario));
  copyFaultLines(scenario, small);
  const [before, after] = [nodeGroupsOf(scenario), nodeGroupsOf(small)];
  const select = <Request extends MetricRequest>(request: Request): Request =>
    request.of === undefined
      ? request
      : { ...request, of: after.filter((_, index) => request.of!.includes(before[index]![0]!)).flat() };
  const claims = scenario.claims.map((claim) => ({
    ...claim,
    expression: atFullSize(claim.expression, 1 / size, select),
  }));
  return ok({
    ...small,
    metrics: [...scenario.metrics, ...requestCountsOf(scenario)].map(select),
    claims,
    params: scenario.params,
  });
}

/** The fewest requests that each of several client groups must send in a scaled run. */
const MIN_GROUP_REQUESTS = 100;

/** Refuses the client groups that send so little at a scale that the recovery verdict could miss their failure. */
function sparseGroups({ document, untilUs }: Scenario, load: number): Diagnostic[] {
  const groups = clientGroupsOf(document);
  return (groups.length > 1 ? groups : []).flatMap(({ name = "", path, count, workload }) => {
    const { rate, thinkTime, from = 0, until = untilUs } = workload as GroupLoad;
    const own = thinkTime === undefined ? (rate ?? 0) : count / Math.max(1, meanUs(thinkTime));
    const rates = [
      ...(typeof own === "number" ? [own] : own.map(([, perUs]) => perUs)),
      ...document.faults.flatMap((one) =>
        "load" in one && !one.disabled && one.load.includes(name) ? one.to : [],
      ),
    ];
    const requests = Math.min(...rates.filter((one) => one > 0)) * (Math.min(until, untilUs) - from) * load;
    if (!(requests > 0 && requests < MIN_GROUP_REQUESTS)) return [];
    const reason = `at its lowest rate, it would send ${formatNumber(requests)} requests in a scaled run, and ${MIN_GROUP_REQUESTS} are needed to tell whether it recovers. Use a larger scale or a longer run, or remove the group`;
    return [refusal(path, reason)];
  });
}

/** Rates are per microsecond. */
interface GroupLoad {
  readonly rate?: number | RateCurve;
  readonly thinkTime?: Distribution;
  readonly from?: number;
  readonly until?: number;
}

function locate(problems: readonly Diagnostic[], { text, file }: Scenario): readonly InputError[] {
  const yaml = readYaml(text, file);
  assert(yaml.ok, "the text of a parsed scenario is valid YAML");
  return toInputErrors(problems, yaml.value, []);
}
