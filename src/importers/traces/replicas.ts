/** Counts the replicas of a service, and checks that they share its load evenly. */
import { ln, mean, percentile, sum } from "../../base/index.ts";
import { Z } from "./concurrency-limit.ts";
import { sortedOf } from "./policies.ts";
import type { Request } from "./requests.ts";
import { measured, type Finding } from "./setting.ts";

export interface Replicas extends Finding {
  /** Set if the load is uneven, to the busiest replica's work as a multiple of an equal share. */
  readonly imbalance?: number;
}

/** The positions of a first and a last request, in order of arrival at the service. */
type Turn = [first: number, last: number];

/** A request with less than this fraction of the mean work can be a health check, which a standby answers too. */
const MIN_WORK = 0.1;
/** The fraction of requests that must find the same number of active processes for it to be measured. */
const STEADY_REPLICAS = 0.6;
/** The multiple of an equal share that a replica may get, beyond the sampling error. */
const MAX_IMBALANCE = 1.1;

/** Returns the number of processes that most requests found active. Restarts and rollouts add processes, but not replicas. */
export function replicasOf(requests: readonly Request[]): Replicas {
  const traced = requests.find(({ instance }) => instance >= 0)?.instance;
  if (requests.every(({ instance }) => instance === traced || instance < 0)) return measured(1);
  const all = requests.filter(({ instance }) => instance >= 0).sort((a, b) => a.startUs - b.startUs);
  const works = worksOf(all);
  const minWork = MIN_WORK * mean(works);
  const processes = [...Map.groupBy(all.keys(), (at) => all[at]!.instance).values()];
  const turns = processes.map((own) => {
    const working = own.filter((at) => works[at]! >= minWork);
    return turnsOf(working.length > 0 ? working : own, all.length);
  });
  const changes = new Int32Array(all.length + 1);
  for (const [first, last] of turns.flat()) {
    changes[first]!++;
    changes[last + 1]!--;
  }
  let running = 0;
  const active = all.map((_, at) => Math.max(1, (running += changes[at]!)));
  const counts = sortedOf(active);
  const value = percentile(counts, 0.5);
  const imbalance = value > 1 ? imbalanceOf(works, active, processes, turns) : undefined;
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
  // Near the end, a process can miss its last requests by chance.
  const last = sortedOf(active.slice(-Math.ceil(Math.min(active.length / 20, 3 * maxGapOf(value))))).at(-1)!;
  // A process that resumes can be a standby, or a replica that its callers use in turn.
  const idle = Math.round(
    sum(turns.flatMap((own) => own.slice(1).map(([first], at) => first - own[at]![1]))) / all.length,
  );
  if (
    idle === 0 &&
    last === value &&
    counts.filter((count) => count === value).length >= STEADY_REPLICAS * counts.length &&
    counts.length >= 5 * processes.length
  )
    return measured(value, "served requests at the same time");
  const [least, most] = [counts[0]!, counts.at(-1)!];
  return {
    value,
    basis: "assumed",
    detail: `${least === most ? most : `${least} to ${most}`} of ${processes.length} processes were active at a time`,
    alternative:
      last !== value
        ? last
        : value < most
          ? most
          : value < processes.length
            ? processes.length
            : Math.min(least, value - 1),
  };
}

/** Returns the mean work of each request's endpoint, so that health checks count for little. */
function worksOf(requests: readonly Request[]): number[] {
  const works = new Map(
    Array.from(
      Map.groupBy(requests, ({ endpoint }) => endpoint),
      ([endpoint, own]) => [endpoint, mean(own.map((one) => one.endUs - one.startUs - one.queuedUs))],
    ),
  );
  return requests.map(({ endpoint }) => works.get(endpoint)!);
}

/**
 * Returns the most consecutive requests that one of some replicas plausibly misses. With random balancing, n ln n
 * requests reach all of n replicas on average (the coupon collector's problem).
 */
const maxGapOf = (replicas: number): number => 2 * replicas * (ln(replicas) + 1);

/** Splits the positions of a process's requests where it misses more requests than chance explains. */
function turnsOf(positions: readonly number[], total: number): Turn[] {
  const maxGap = maxGapOf((positions.at(-1)! - positions[0]! + 1) / positions.length);
  const turns: Turn[] = [];
  for (const at of positions)
    if (at - (turns.at(-1)?.[1] ?? -Infinity) <= maxGap) turns.at(-1)![1] = at;
    else turns.push([at <= maxGap ? 0 : at, at]);
  if (total - positions.at(-1)! <= maxGap) turns.at(-1)![1] = total - 1;
  return turns;
}

/**
 * Returns the largest ratio of a process's work to an equal share of the work in its turns, unless it is near 1.
 *
 * @param works - The work of each request, in order of arrival.
 * @param active - The number of processes that each request found active.
 * @param processes - The positions of each process's requests.
 */
function imbalanceOf(
  works: readonly number[],
  active: readonly number[],
  processes: readonly (readonly number[])[],
  turns: readonly (readonly Turn[])[],
): number | undefined {
  const shares = [0];
  for (const [at, work] of works.entries()) shares.push(shares[at]! + work / active[at]!);
  const ratios = processes.flatMap((own, process) => {
    const share = sum(turns[process]!.map(([first, last]) => shares[last + 1]! - shares[first]!));
    const work = sum(own.map((at) => works[at]!));
    const error = Math.sqrt(sum(own.map((at) => works[at]! * works[at]!)));
    return work - (Z / 2) * error > MAX_IMBALANCE * share && work - Z * error > share ? work / share : [];
  });
  return ratios.length === 0 ? undefined : ratios.reduce((most, ratio) => Math.max(most, ratio));
}
