/** Counts the replicas of a service, and checks that they share its load evenly. */
import { countLeading, mean, percentile, sum } from "../../base/index.ts";
import { Z } from "./concurrency-limit.ts";
import { sortedOf } from "./policies.ts";
import type { Request } from "./requests.ts";
import { measured, type Finding } from "./setting.ts";

export interface Replicas extends Finding {
  /** Set if the load is uneven, to the busiest replica's work as a multiple of an equal share. */
  readonly imbalance?: number;
}

/** A process counts as active for this many of its mean gaps before its first request and after its last. */
const IDLE_GAPS = 3;
/** The fraction of requests that must find the same number of active processes for it to be measured. */
const STEADY_REPLICAS = 0.6;
/** The multiple of an equal share that a replica may get, beyond the sampling error. */
const MAX_IMBALANCE = 1.1;

/** Returns the number of processes that most requests found active. Restarts and rollouts add processes, but not replicas. */
export function replicasOf(requests: readonly Request[]): Replicas {
  const traced = requests.find(({ instance }) => instance >= 0)?.instance;
  if (requests.every(({ instance }) => instance === traced || instance < 0)) return measured(1);
  const all = requests.filter(({ instance }) => instance >= 0).sort((a, b) => a.startUs - b.startUs);
  const processes = Map.groupBy(all, ({ instance }) => instance);
  const arrivals = Array.from(processes.values(), (own) => sortedOf(own.map(({ startUs }) => startUs)));
  const lifetimes = arrivals.map((own) => {
    // Long pauses between recordings do not make a process idle.
    const gapsUs = sortedOf(Array.from(own.subarray(1), (us, at) => us - own[at]!));
    const idleUs = gapsUs.length === 0 ? 0 : (IDLE_GAPS * percentile(gapsUs, 0.5)) / Math.LN2;
    return [own[0]! - idleUs, own.at(-1)! + idleUs] as const;
  });
  const [starts, ends] = [0, 1].map((side) => sortedOf(lifetimes.map((lifetime) => lifetime[side]!)));
  let [started, ended] = [0, 0];
  const active = all.map(({ startUs }) => {
    while (started < starts!.length && starts![started]! <= startUs) started++;
    while (ends![ended]! < startUs) ended++;
    return started - ended;
  });
  const counts = sortedOf(active);
  const value = percentile(counts, 0.5);
  const imbalance = value > 1 ? imbalanceOf(all, active, [...processes.values()], lifetimes) : undefined;
  if (imbalance !== undefined) {
    // Fewer replicas than this might not carry the recorded load.
    const even = Math.max(1, Math.ceil(value / imbalance - 0.1));
    return {
      value: even,
      basis: "assumed",
      detail: `the busiest of ${value} does ${imbalance.toFixed(1)} times an equal share of the work`,
      alternative: even > 1 ? even - 1 : value,
      imbalance,
    };
  }
  const last = percentile(sortedOf(active.slice(-Math.ceil(active.length / 10))), 0.5);
  if (
    last === value &&
    counts.filter((count) => count === value).length >= STEADY_REPLICAS * counts.length &&
    counts.length >= 5 * processes.size
  )
    return measured(value, "served requests at the same time");
  const [least, most] = [counts[0]!, counts.at(-1)!];
  return {
    value,
    basis: "assumed",
    detail: `${least === most ? most : `${least} to ${most}`} of ${processes.size} processes were active at a time`,
    alternative:
      last !== value
        ? last
        : value < most
          ? most
          : value < processes.size
            ? processes.size
            : Math.min(least, value - 1),
  };
}

/**
 * Returns the largest ratio of a process's work to an equal share of the work in its lifetime, unless it is near 1.
 *
 * @param all - The requests in order of arrival.
 * @param active - The number of processes that each of them found active.
 */
function imbalanceOf(
  all: readonly Request[],
  active: readonly number[],
  processes: readonly (readonly Request[])[],
  lifetimes: readonly (readonly [fromUs: number, toUs: number])[],
): number | undefined {
  // A request counts as the mean work of its endpoint, so that health checks count for little.
  const works = new Map(
    Array.from(
      Map.groupBy(all, ({ endpoint }) => endpoint),
      ([endpoint, own]) => [endpoint, mean(own.map((one) => one.endUs - one.startUs - one.queuedUs))],
    ),
  );
  const workOf = ({ endpoint }: Request): number => works.get(endpoint)!;
  const shares = [0];
  for (const [at, request] of all.entries()) shares.push(shares[at]! + workOf(request) / active[at]!);
  const shareUntil = (us: number): number =>
    shares[countLeading(all.length, (at) => all[at]!.startUs <= us)]!;
  const ratios = processes.flatMap((own, at) => {
    const share = shareUntil(lifetimes[at]![1]) - shareUntil(lifetimes[at]![0] - 1);
    const work = sum(own.map(workOf));
    const error = Math.sqrt(sum(own.map((one) => workOf(one) * workOf(one))));
    return work - (Z / 2) * error > MAX_IMBALANCE * share && work - Z * error > share ? work / share : [];
  });
  return ratios.length === 0 ? undefined : ratios.reduce((most, ratio) => Math.max(most, ratio));
}
