import { inFirstTerm, inSecondTerm, withPreVote } from "./etcd-failovers.ts";
import { metric, within, type Figure, type Published } from "./published.ts";
import { distance, mean, quantile } from "./statistics.ts";

/** Measurements of real systems, each with the sweep that must match its distribution rather than only its mean. */
export const measured: readonly Published[] = [
  etcdFailover(false, [...inFirstTerm, ...inSecondTerm], inSecondTerm.length),
  etcdFailover(true, withPreVote, 0),
  zookeeperFailover("pause", "stopped", 10, {
    expected: 9_900,
    low: 0.9 * 9_900,
    high: 1.1 * 9_900,
    tolerance: "± 10%",
  }),
  // The measurement lasts until ZooKeeper serves requests again. The simulation ends with the election, so it gives a
  // lower bound.
  zookeeperFailover("crash", "killed", 25, {
    expected: 460,
    low: 200,
    high: 460,
    tolerance: "200 to 460",
  }),
  sentinelFailover("crash: store1", "killed", 40, {
    "time-to-leader": 1389,
    "time-to-leader-known": 2297,
  }),
  sentinelFailover("pause: store1, for: 4s", "stopped", 12, {
    "time-to-leader": 1778,
    "split-brain": 10_040,
  }),
];

/**
 * Compares the median failover time with ZooKeeper 3.8.0, measured with default settings, three servers on one machine,
 * and SIGSTOP or SIGKILL.
 */
function zookeeperFailover(
  fault: "pause" | "crash",
  what: string,
  measurements: number,
  bounds: Pick<Figure, "expected" | "low" | "high" | "tolerance">,
): Published {
  return {
    what: `ZooKeeper failover, leader ${what}`,
    source: `ZooKeeper 3.8.0, ${measurements} times`,
    sweep: {
      file: "scenarios/validation/zookeeper-failover.yaml",
      set: [["faults[0]", `{ at: "uniform(2s, 3s)", ${fault}: n1 }`]],
      seeds: 1_000,
    },
    figures: [
      {
        name: "p50",
        unit: "ms",
        ...bounds,
        measure: (rows) => quantile(metric(rows, "time-to-leader"), 0.5),
      },
    ],
  };
}

/**
 * Compares the distribution of failover times with etcd's. The Kolmogorov–Smirnov distance must be below the 5%
 * critical value, 1.36 / √n. The simulated sample is so much larger than the measured one that its own sampling error
 * is negligible.
 */
function etcdFailover(preVote: boolean, timesMs: readonly number[], secondTerms: number): Published {
  const simulated: (rows: Parameters<Figure["measure"]>[0]) => number[] = (rows) =>
    metric(rows, "time-to-leader");
  const quantileOf = (fraction: number, percent: number): Figure => {
    const expected = quantile(timesMs, fraction);
    return {
      name: `p${100 * fraction}`,
      unit: "ms",
      ...within(expected, (expected * percent) / 100, `${percent}%`),
      measure: (rows) => quantile(simulated(rows), fraction),
    };
  };
  const largest = 1.36 / Math.sqrt(timesMs.length);
  return {
    what: `etcd failover, ${preVote ? "with" : "without"} PreVote`,
    source: `etcd 3.4.23, ${timesMs.length} kills`,
    sweep: {
      file: "scenarios/validation/etcd-failover.yaml",
      set: [["preVote", String(preVote)]],
      seeds: 2_000,
    },
    figures: [
      quantileOf(0.1, 5),
      quantileOf(0.5, 5),
      quantileOf(0.9, preVote ? 10 : 5),
      {
        name: "second terms",
        unit: "%",
        ...within((100 * secondTerms) / timesMs.length, preVote ? 1 : 3, preVote ? "1 point" : "3 points"),
        measure: (rows) => 100 * mean(metric(rows, "term-increase").map((rise) => (rise > 1 ? 1 : 0))),
      },
      {
        name: "distance",
        unit: "",
        expected: 0,
        low: 0,
        high: largest,
        tolerance: `≤ ${largest.toFixed(3)}`,
        measure: (rows) => distance(simulated(rows), timesMs),
      },
    ],
  };
}

/**
 * Compares medians with Redis Sentinel, in milliseconds and to within 10%: the time until a replica is promoted, the
 * time until the promotion is announced, and the duration for which the old primary also accepts writes.
 */
function sentinelFailover(
  fault: string,
  what: string,
  measurements: number,
  medians: Readonly<Record<string, number>>,
): Published {
  return {
    what: `redis with three Sentinels, primary ${what}`,
    source: `redis 7.0.15, ${measurements} failovers`,
    sweep: {
      file: "scenarios/validation/sentinel-failover.yaml",
      set: [["faults[0]", `{ at: 11s..13s, ${fault} }`]],
      seeds: 200,
    },
    figures: Object.entries(medians).map(([name, expected]) => ({
      name,
      unit: "ms",
      ...within(expected, expected / 10, "10%"),
      measure: (rows) => quantile(metric(rows, name), 0.5),
    })),
  };
}
