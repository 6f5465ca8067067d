import { metric, within, type Published } from "./published.ts";
import { people, toPublished, type Exact, type Row } from "./queues.ts";

/** What happens before a system is in its steady state, or when it leaves it. */
const rows: readonly Row[] = [
  {
    what: "start from empty, M/M/1, ρ = 0.9",
    source: "exact chain; Law",
    services: "s: { serviceTime: exponential(1s) }",
    clients: people("0.9/s", "maxOperations: 500, policy: {}"),
    runs: 5_600,
    until: "750s",
    record: "full",
    figures: [customer(100, 6.399), customer(500, 8.703)],
  },
];

export const transients: readonly Published[] = [
  ...rows.map(toPublished),
  // Full: 40 places. The time from full back to 5 begins with 40 requests at once, which have arrived by 100 ms.
  hittingTime("empty to full", "time-until active >= 40", 278.68, { untilS: 1_200, begunWith: 0 }),
  hittingTime("full to 5", "time-until active <= 5 from 100ms", 3405, { untilS: 3_000, begunWith: 40 }),
];

/** The time inside of one customer, from the mean wait, s. The tolerance is 3% of the wait. */
function customer(number: number, wait: number): Exact {
  return {
    metric: `latency mean number ${number}`,
    expected: wait + 1,
    within: "2.6%",
    scale: 1 / 1000,
  };
}

/**
 * A metastable service: requests slow each other down, so that it stays nearly empty or nearly full for long. The mean time to get from
 * one to the other follows from its birth–death chain, s.
 *
 * Runs end before all have got there. From its first minute on the chain leaves at a constant rate, so the mean is the time that all runs took
 * together over the number of those that got there: within 0.5% for these lengths, by the same chain.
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
        ["clients", `{ ${people("4/s", `count: [c], policy: {}, script: [${first.join(", ")}]`)} }`],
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
