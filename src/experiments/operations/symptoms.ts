/** Finds the metrics by which a run with a failure differs from normal runs. It uses only metrics that monitoring can show. */
import { formatDuration, mean, ok } from "../../base/index.ts";
import { UNNAMED } from "../../runtime/index.ts";
import {
  callsBetween,
  clientGroupsOf,
  isController,
  systemsOf,
  type Scenario,
} from "../../scenario/index.ts";
import { runToEnd } from "../mitigations/jobs.ts";
import { loadEndOf } from "../study/short-run.ts";
import { parseVariant, type SweepSet, type SweepSource } from "../sweep/sweep.ts";
import { measuring, type Parsed } from "./measured-run.ts";

export interface Symptom {
  /** The metric with its `of` or `edge` clause. */
  readonly metric: string;
  /** Such as "Error rate of calls from shop to stock". */
  readonly label: string;
  readonly unit: "fraction" | "ms" | "per s" | "count";
  readonly isRise: boolean;
  /** Whether it is measured at the clients. */
  readonly isAtClients: boolean;
  /** The end of the first window in which the metric is abnormal, and its value there. */
  readonly first: { readonly toUs: number; readonly value: number };
  /** The most abnormal window, and the mean of the normal runs in it. */
  readonly worst: Readonly<Record<"fromUs" | "toUs" | "value" | "normal", number>>;
}

/** The limits beyond which a value is abnormal, given the extremes of the normal runs. */
type Limits = (min: number, max: number, seconds: number) => readonly [low: number, high: number];

const ofErrors: Limits = (_, max) => [-Infinity, max + 0.05];
const ofLatency: Limits = (_, max) => [-Infinity, 2 * max + 1];
const ofQueue: Limits = (_, max) => [-Infinity, 2 * max + 5];
const ofFraction: Limits = (min, max) => [min - 0.25, max + 0.25];
/** A count of arrivals has a standard deviation of its square root. */
const ofRate: Limits = (min, max, seconds) => [
  Math.min(min / 2, min - 3 * Math.sqrt(min / seconds)),
  Math.max(1.5 * max, max + 4 * Math.sqrt(max / seconds) + 4 / seconds),
];

type Kind = readonly [metric: string, label: string, unit: Symptom["unit"], limits: Limits];

const OF_CALLS: readonly Kind[] = [
  ["call-error-rate", "Error rate of calls", "fraction", ofErrors],
  ["call-degraded-rate", "Degraded rate of calls", "fraction", ofErrors],
  ["call-latency mean", "Mean latency of calls", "ms", ofLatency],
  ["call-rate", "Rate of completed calls", "per s", ofRate],
];

const OF_SYSTEMS: readonly Kind[] = [
  ["ready-replicas min", "Number of ready replicas", "count", (min) => [min, Infinity]],
  ["leaderless", "Time without a leader", "ms", ofLatency],
  ["elections", "Number of elections", "count", (_, max) => [-Infinity, max]],
  ["ejections", "Number of ejections", "count", (_, max) => [-Infinity, max]],
  ["queue-length max", "Queue length", "count", ofQueue],
  ["resource-waiters max", "Number of waiters for pools and locks", "count", ofQueue],
  ["consumer-lag max", "Consumer lag", "count", ofQueue],
  ["hit-ratio", "Hit ratio", "fraction", ofFraction],
  ["server-error-rate", "Server error rate", "fraction", ofErrors],
  ["server-latency mean", "Mean server latency", "ms", ofLatency],
  ["utilization", "Slot utilization", "fraction", ofFraction],
  ["server-request-rate", "Rate of completed requests", "per s", ofRate],
];

/** The number of systems, and of edges, that are examined. */
const MAX_EXAMINED = 40;
const MAX_WINDOWS = 9;
const NORMAL_SEEDS = ["1", "2", "3"];
/** Samples are taken at multiples of this time. */
const GRID_US = 100_000;

/**
 * Returns the abnormal metrics of the run with `failing`, the earliest first. The windows grow with their distance from
 * `onsetUs`. A metric is abnormal if it is far outside the values of several runs with `normal`.
 */
export function findSymptoms(
  source: SweepSource,
  scenario: Scenario,
  { failing, normal }: Readonly<Record<"failing" | "normal", SweepSet>>,
  seed: string,
  onsetUs: number,
): Parsed<Symptom[]> {
  const windows = windowsOf(onsetUs, scenario.untilUs);
  const signals = signalsOf(scenario).filter(
    ({ metric }) => parseVariant(source, [...failing, ...measuring([metric])]).ok,
  );
  const texts = signals.map(({ metric }) =>
    windows.map(({ fromUs, toUs }) => `${metric} from ${formatDuration(fromUs)} to ${formatDuration(toUs)}`),
  );
  const [broken, healthy] = [failing, normal].map((set) =>
    parseVariant(source, [...set, ...measuring(texts.flat())]),
  );
  if (!broken!.ok) return broken!;
  if (!healthy!.ok) return healthy!;
  const measure = (one: Scenario, own: string) => runToEnd(one, own).result({ omitsRecovery: true }).metrics;
  const observed = measure(broken!.value, seed);
  const controls = Array.from(new Set([seed, ...NORMAL_SEEDS]), (own) => measure(healthy!.value, own));
  // After the clients have stopped, no rate is normal.
  const loadEndUs = loadEndOf(scenario);
  const symptoms = signals.flatMap(({ limits, ...signal }, index) => {
    const rows = texts[index]!.map((text) => controls.flatMap((metrics) => metrics[text] ?? []));
    const abnormal = windows.flatMap(({ fromUs, toUs }, at) => {
      const value = observed[texts[index]![at]!] ?? undefined;
      // Rates follow the load. The other metrics have too few values in a short window, so its neighbors count too.
      const usual = signal.unit === "per s" ? rows[at]! : rows.slice(Math.max(0, at - 2), at + 3).flat();
      if (value === undefined || usual.length === 0 || (signal.unit === "per s" && toUs > loadEndUs))
        return [];
      const [low, high] = limits(Math.min(...usual), Math.max(...usual), (toUs - fromUs) / 1e6);
      return value < low || value > high
        ? {
            fromUs,
            toUs,
            value,
            normal: mean(rows[at]!.length > 0 ? rows[at]! : usual),
            isRise: value > high,
          }
        : [];
    });
    const [first] = abnormal;
    if (first === undefined) return [];
    const { isRise } = first;
    const [worst] = abnormal
      .filter((one) => one.isRise === isRise)
      .sort((a, b) => (isRise ? b.value - a.value : a.value - b.value));
    return { ...signal, isRise, first, worst: worst! };
  });
  return ok(symptoms.sort((a, b) => a.first.toUs - b.first.toUs));
}

function signalsOf({ document }: Scenario) {
  const clients = clientGroupsOf(document).map(({ name = UNNAMED.client, calls = UNNAMED.replica }) => ({
    from: name,
    to: calls,
  }));
  const names = new Set(clients.map(({ from }) => from));
  const edges = [...clients, ...callsBetween(document).filter(({ from }) => !names.has(from))];
  const systems = systemsOf(document).filter((system) => !isController(system));
  const signal = (
    [metric, label, unit, limits]: Kind,
    clause: string,
    where: string,
    isAtClients = false,
  ) => ({
    metric: metric + clause,
    label: label + where,
    unit,
    limits,
    isAtClients,
  });
  return [
    ...edges
      .slice(0, MAX_EXAMINED)
      .flatMap(({ from, to }) =>
        OF_CALLS.map((kind) =>
          signal(kind, ` edge ${from}->${to}`, ` from ${from} to ${to}`, names.has(from)),
        ),
      ),
    ...systems
      .slice(0, MAX_EXAMINED)
      .flatMap(({ name }) =>
        OF_SYSTEMS.map((kind) =>
          signal(kind, name === undefined ? "" : ` of ${name}`, ` at ${name ?? "the cluster"}`),
        ),
      ),
  ];
}

/** Returns consecutive windows that end 0.2, 0.5, 1, 2, 5, … seconds after the onset. A long run omits the shortest. */
function windowsOf(onsetUs: number, untilUs: number): { readonly fromUs: number; readonly toUs: number }[] {
  const startUs = onsetUs - (onsetUs % GRID_US);
  const endsUs = [untilUs];
  for (let decadeUs = GRID_US; decadeUs < untilUs; decadeUs *= 10)
    endsUs.push(...[2, 5, 10].map((step) => startUs + step * decadeUs));
  const kept = Array.from(new Set(endsUs))
    .filter((us) => us > startUs && us <= untilUs)
    .sort((a, b) => a - b)
    .slice(-MAX_WINDOWS);
  return kept.map((toUs, at) => ({ fromUs: kept[at - 1] ?? startUs, toUs }));
}
