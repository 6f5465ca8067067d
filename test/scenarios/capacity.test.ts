/** Compares the capacity estimates of the gallery with runs at the highest load and without faults. */
import { readdirSync, readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { parse, stringify } from "yaml";
import { parseDuration } from "../../src/base/index.ts";
import { createRun, estimateCapacity, withSimulatedValues } from "../../src/scenario/index.ts";
import { open } from "../scenario/open.ts";

interface Group {
  readonly rate?: string | readonly (readonly [time: string, rate: string])[];
  readonly from?: string;
}

interface Data {
  readonly services?: object;
  readonly schemas?: object;
  readonly cluster?: { readonly cpuPerEvent?: string };
  readonly network?: object;
  readonly faults?: readonly { readonly to?: { readonly records?: object } }[];
  readonly controllers?: Readonly<Record<string, { readonly do?: NonNullable<Data["faults"]>[number] }>>;
  readonly workload?: Group;
  readonly clients?: Readonly<Record<string, Group>>;
}

const EVENTS = 15_000;

/** Scenarios that break an assumption which every estimate states, even without faults. */
const EXCEPTIONS: Readonly<Record<string, string>> = {
  "overload/aggressive-timeouts.yaml": "retries multiply the load",
};

const scenarios = readdirSync("scenarios", { recursive: true, encoding: "utf8" })
  .filter((file) => file.endsWith(".yaml") && !(file in EXCEPTIONS))
  .map((file) => [file, parse(readFileSync(`scenarios/${file}`, "utf8")) as Data] as const)
  .filter(([, { services, cluster }]) => services !== undefined || cluster?.cpuPerEvent !== undefined);

function atPeak({ rate, ...group }: Group): object {
  const rates = typeof rate === "object" ? rate.map(([, one]) => one) : [rate];
  const [peak] = rates.toSorted((a = "", b = "") => Number.parseFloat(b) - Number.parseFloat(a));
  return { ...group, rate: peak, until: undefined, script: undefined };
}

function startUs({ from = "0s" }: Group = {}): number {
  const parsed = parseDuration(from);
  return parsed.ok ? parsed.value : 0;
}

it.each(scenarios)("%s: the estimate agrees with a run, or states what it omits", (_, data) => {
  const { services, schemas, cluster, network, workload, clients = {} } = data;
  const groups = [workload ?? [], Object.values(clients)].flat();
  if (groups.every((group) => !("rate" in group || "thinkTime" in group))) return;
  const steady = Object.entries(clients).filter(([, group]) => "rate" in group || "thinkTime" in group);
  const load = workload
    ? { workload: atPeak(workload) }
    : { clients: Object.fromEntries(steady.map(([name, group]) => [name, atPeak(group)])) };
  // A standby is valid only with the fault that fails over to it.
  const actions = Object.values(data.controllers ?? {}).map((rule) => ({ at: "1s", ...rule.do }));
  const faults = [...(data.faults ?? []), ...actions].flatMap((one) => (one.to?.records ? { ...one, disabled: true } : []));
  const scenario = open(
    stringify({ lightcone: 2, title: "T", services, schemas, cluster, network, faults, ...load, checks: [], run: { until: "3600s" } }),
  );
  const estimate = estimateCapacity(scenario);
  // An overloaded resource holds back the load of everything behind it.
  const canOverload = estimate.resources.some(({ utilization }) => (utilization?.[1] ?? 0) > 1);
  if (estimate.omitted.length > 0 || canOverload) return;
  const run = createRun(scenario, { recordsCalls: true });
  run.advance({ untilUs: Math.max(...groups.map(startUs)) });
  const first = withSimulatedValues(estimate, run.cluster, false);
  const isDone = run.advance({ maxEvents: run.cluster.events + EVENTS }) === "done";
  const last = withSimulatedValues(estimate, run.cluster, isDone);
  const [fromUs, toUs] = [first.simulated?.untilUs ?? 0, last.simulated!.untilUs];
  for (const [index, row] of last.resources.entries()) {
    const before = first.resources[index]!.simulated;
    const since = (early = 0, late = 0): number => (late * toUs - early * fromUs) / (toUs - fromUs);
    const rate = since(before?.load, row.simulated!.load);
    // Four standard deviations for Poisson arrivals and exponential service times.
    const error = 4 * Math.sqrt(2 / Math.max(1, (rate * (toUs - fromUs)) / 1e6));
    const expectWithin = (value: number, low: number, high: number): void => {
      expect.soft(value, `${row.system} ${row.resource}`).toBeGreaterThanOrEqual(low * (1 - error));
      expect.soft(value, `${row.system} ${row.resource}`).toBeLessThanOrEqual(high * (1 + error));
    };
    expectWithin(rate, estimate.hasClosedLoop ? 0 : row.load[0], row.load[1]);
    if (row.utilization === undefined || row.simulated!.utilization === undefined) continue;
    expectWithin(
      since(before?.utilization, row.simulated!.utilization),
      estimate.hasClosedLoop ? 0 : row.utilization[0],
      row.includesWaiting === true ? 1 : row.utilization[1],
    );
  }
});
