import { metric, within, type Figure, type Published } from "./published.ts";
import { mean } from "./statistics.ts";
import type { Sweep } from "./sweeps.ts";

const folder = "scenarios/validation";

/**
 * Latency and freshness of partial quorums. Source: Bailis, Venkataraman, Franklin, Hellerstein & Stoica,
 * "Probabilistically Bounded Staleness for Practical Partial Quorums", VLDB 2012.
 */
export const quorums: readonly Published[] = [
  boundedStaleness("ssd", 2, 2, [1.62, 1.64]),
  freshAfter("disk", "10ms", 0.925),
  boundedStaleness("ssd", 1, 1, [0.66, 0.66]),
  boundedStaleness("ssd", 1, 2, [0.66, 1.63]),
  boundedStaleness("ssd", 2, 1, [1.63, 0.65]),
  boundedStaleness("ssd", 3, 1, [4.14, 0.65]),
  boundedStaleness("ssd", 1, 3, [0.65, 4.09]),
  boundedStaleness("disk", 1, 1, [0.66, 10.99]),
  boundedStaleness("disk", 1, 2, [0.65, 20.97]),
  boundedStaleness("disk", 2, 1, [1.63, 10.9]),
  boundedStaleness("disk", 2, 2, [1.64, 20.96]),
  boundedStaleness("disk", 3, 1, [4.12, 10.89]),
  boundedStaleness("disk", 1, 3, [0.65, 112.65]),
  freshAfter("ssd", "0s", 0.974),
  freshAfter("disk", "0s", 0.439),
  // The probability of a fresh read is 1 − C(n−w, r) / C(n, r).
  missedByAll({ n: 3, r: 1, w: 1 }, 1 / 3),
  missedByAll({ n: 5, r: 2, w: 2 }, 0.7),
];

type Millis = readonly [read: number, write: number];

/**
 * Reproduces the p99.9 latencies of Table 4 for N=3 by overriding scenario settings. In the WARS model (§5.1), a read
 * completes at the R-th smallest R + S, and a write at the W-th smallest W + A.
 */
function boundedStaleness(law: "ssd" | "disk", r: number, w: number, [read, write]: Millis): Published {
  const latency = (f: "read" | "write", expected: number): Figure => ({
    name: `${f} p99.9`,
    unit: "ms",
    ...within(expected, 0.04 * expected, "4%"),
    measure: (rows) => mean(metric(rows, `${f}-latency p99.9`)),
  });
  const figures = [latency("read", read), latency("write", write)];
  const set: Sweep["set"] = [
    ["r", String(r)],
    ["w", String(w)],
    ["run.until", law === "disk" ? "260s" : "60s"],
  ];
  return {
    what: `quorums, ${law}, N=3 R=${r} W=${w}`,
    source: "PBS, VLDB 2012",
    sweep: { file: `${folder}/quorums-${law}.yaml`, set, seeds: seedsFor(law, w) },
    figures: r + w > 3 ? [...figures, freshness("0s", 1, 0)] : figures,
  };
}

/**
 * Returns the number of seeds, each of which yields about 60,000 to 120,000 writes. The slowest of three disks has such
 * a heavy tail that its p99.9 needs many more samples.
 */
function seedsFor(law: "ssd" | "disk", w: number): number {
  if (law === "ssd") return 4;
  return [1, 1, 4, 10][w]!;
}

/** Reproduces §5.3: the probability that a read returns a write if it starts `after` the write's response. */
function freshAfter(law: "ssd" | "disk", after: string, expected: number): Published {
  return {
    what: `quorums, ${law}, N=3 R=1 W=1, fresh after ${after}`,
    source: "PBS, VLDB 2012",
    sweep: {
      file: `${folder}/quorums-${law}.yaml`,
      set: [
        ["thinkTime", after],
        ["run.until", law === "ssd" ? "60s" : "260s"],
      ],
      seeds: 1,
    },
    figures: [freshness(after, expected, 0.007)],
  };
}

function freshness(after: string, expected: number, by: number): Figure {
  return {
    name: `fresh after ${after}`,
    unit: "%",
    ...within(100 * expected, 100 * by, by === 0 ? "none" : `${(100 * by).toFixed(1)} points`),
    measure: (rows) => 100 * mean(metric(rows, "fresh-reads")),
  };
}

/**
 * Reproduces §3.1. A write has reached exactly w of n replicas when it is acknowledged, because the next replica is far
 * slower, and a read queries any r of them.
 */
function missedByAll({ n, r, w }: Readonly<Record<"n" | "r" | "w", number>>, expected: number): Published {
  const laws = '{ Write: "lognormal(1s, 8)", WriteReply: 0, Read: "exponential(10us)", ReadReply: 0 }';
  return {
    what: `quorums that delays do not change, N=${n} R=${r} W=${w}`,
    source: "PBS, VLDB 2012",
    sweep: {
      file: `${folder}/quorums-disk.yaml`,
      set: [
        ["cluster.nodes", String(n + 1)],
        ["workload.target", `n${n + 1}`],
        ["workload.clients", "50"],
        ["cluster.options.n", String(n)],
        ["r", String(r)],
        ["w", String(w)],
        ["network.latencyByMessage", laws],
        ["run.until", "300s"],
      ],
      seeds: 20,
    },
    figures: [freshness("0s", expected, 0.007)],
  };
}
