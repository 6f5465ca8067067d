import { metric, within, type Published } from "./published.ts";
import { openLoopClients, toPublished, type ExactFigure, type Row } from "./queues.ts";

/** Transient behavior, before a system reaches its steady state or when it leaves it. */
const rows: readonly Row[] = [
  {
    what: "start from empty, M/M/1, ρ = 0.9",
    source: "exact chain; Law",
    services: "s: { serviceTime: exponential(1s) }",
    clients: openLoopClients("0.9/s", "maxOperations: 500, policy: {}"),
    runs: 5_600,
    until: "750s",
    record: "full",
    figures: [customer(100, 6.399), customer(500, 8.703)],
  },
];

export const transients: readonly Published[] = [
  ...rows.map(toPublished),
  // The service is full with 40 requests. The run from full to 5 starts with 40 simultaneous requests, which have all
  // arrived by 100 ms.
  hittingTime("empty to full", "time-until active >= 40", 278.68, { untilS: 1_200, begunWith: 0 }),
  hittingTime("full to 5", "time-until active <= 5 from 100ms", 3405, { untilS: 3_000, begunWith: 40 }),
];

/**
 * Expects the time in system of the given customer, computed from its mean wait in seconds. The tolerance is about 3%
 * of the wait.
 */
function customer(number: number, wait: number): ExactFigure {
  return {
    metric: `latency mean number ${number}`,
    expected: wait + 1,
    within: "2.6%",
    scale: 1 / 1000,
  };
}

/**
 * Returns an experiment with a metastable service, in which contention keeps the service nearly empty or nearly full
 * for long periods. The mean hitting time from one state to the other, in seconds, follows from its birth–death chain.
 *
 * Some runs end before they reach the target state. After the first minute, the chain leaves its state at a constant
 * rate, so the mean is estimated as the total time of all runs divided by the number that reached the target. By the
 * same chain, this estimate is within 0.5% for these run lengths.
 */
function hittingTime(
  way: string,
  name: string,
  expected: number,
  { untilS, begunWith }: Readonly<Record<"untilS" | "begunWith", number>>,
): Published {
  const first = Array.from({ length: begunWith }, () => "{ at: 0s, client: c, read: x }");
  return {
    what: `a metastable service, ${way}`,
    source: "birth–death chain",
    sweep: {
      file: "scenarios/validation/service.yaml",
      set: [
        [
          "services",
          "{ s: { concurrency: 40, maxInFlight: 40, serviceTime: exponential(1s), contention: { halfSpeedAt: 10, exponent: 2 } } }",
        ],
        ["clients", `{ ${openLoopClients("4/s", `count: [c], policy: {}, script: [${first.join(", ")}]`)} }`],
        ["metrics", JSON.stringify([name])],
        ["claims", "[]"],
        ["run.record", "metrics"],
        ["run.until", `${untilS}s`],
      ],
      seeds: 1_000,
    },
    figures: [
      {
        name: "mean",
        unit: "s",
        ...within(expected, 0.08 * expected, "8%"),
        measure(runs) {
          const times = metric(runs, name).map((ms) => ms / 1000);
          const total = times.reduce((sum, time) => sum + time, (runs.length - times.length) * untilS);
          return total / times.length;
        },
      },
    ],
  };
}
