import { createMoments } from "../../src/base/index.ts";
import { meanInterval, type SweepRow } from "../../src/experiments/index.ts";
import { metric, type Figure, type Published } from "./published.ts";
import { mean } from "./statistics.ts";

/**
 * A queueing model with an exact solution, built from the public components. Unless stated otherwise, arrivals are
 * Poisson and service times are exponential with a mean of 1 s.
 *
 * A figure passes if the half-width of its 95% confidence interval and the distance between its mean and the expected
 * value are both within the tolerance.
 */
export interface Row {
  readonly what: string;
  readonly source: string;
  readonly services: string;
  readonly clients: string;
  readonly schemas?: string;
  readonly faults?: string;
  readonly controllers?: string;
  readonly network?: string;
  /** Default: Little's law, which requires a service. */
  readonly checks?: string;
  readonly runs: number;
  readonly until?: string;
  /** The recording level. With "full", operation times are exact. */
  readonly record?: "full";
  readonly figures: readonly ExactFigure[];
}

export interface ExactFigure {
  readonly metric: string;
  readonly expected: number;
  /** The tolerance, as a percentage of the expected value or as an absolute amount. */
  readonly within: `${number}%` | `${number}`;
  /** A factor to apply to the metric, such as 1 / 1000 to convert a latency from milliseconds to seconds. */
  readonly scale?: number;
  /** Another metric to divide by, which makes the figure a ratio. */
  readonly of?: string;
}

export const openLoopClients = (rate: string, more = "policy: {}"): string =>
  `people: { calls: s, rate: ${rate}, mix: { read: 100 }, ${more} }`;

/**
 * The end of the measurement window. Later arrivals are excluded, because only the fast ones would complete and be
 * counted.
 */
const END = "19800s";

/** Expects a mean time in system, in seconds. */
export const meanTimeInSystem = (expected: number, percent: number, of = ""): ExactFigure => ({
  metric: `latency mean${of} from 1000s to ${END}`,
  expected,
  within: `${percent}%`,
  scale: 1 / 1000,
});

/** Expects a mean queueing delay, in seconds. */
const wait = (expected: number, percent: number, of = ""): ExactFigure => ({
  metric: `queue-time${of} from 1000s to ${END}`,
  expected,
  within: `${percent}%`,
  scale: 1 / 1000,
});

export const percentageOf = (counted: string, of: string, percent: number, points: number): ExactFigure => ({
  metric: counted,
  of,
  expected: percent,
  within: `${points}`,
  scale: 100,
});

/** The squared coefficients of variation of the service time distributions below, which all have a mean of 1. */
const squares = [0, 1, 9];
const anyLaw = [
  "1s",
  "exponential(1s)",
  "mix(94.7214% exponential(527.864ms), 5.2786% exponential(9472.14ms))",
];

const rows: readonly Row[] = [
  {
    what: "M/M/1, ρ = 0.8",
    source: "1/(μ−λ)",
    services: "s: { serviceTime: exponential(1s) }",
    clients: openLoopClients("0.8/s"),
    runs: 60,
    figures: [
      meanTimeInSystem(5, 2),
      { metric: `latency sd from 1000s to ${END}`, expected: 5, within: "4%", scale: 1 / 1000 },
    ],
  },
  {
    what: "M/M/1, ρ = 0.5",
    source: "−ln(1−p)/(μ−λ)",
    services: "s: { serviceTime: exponential(1s) }",
    clients: openLoopClients("0.5/s"),
    runs: 60,
    figures: [
      { metric: `latency p50 from 1000s to ${END}`, expected: 1.3863, within: "2%", scale: 1 / 1000 },
      { metric: `latency p90 from 1000s to ${END}`, expected: 4.6052, within: "2%", scale: 1 / 1000 },
      { metric: `latency p99 from 1000s to ${END}`, expected: 9.2103, within: "2%", scale: 1 / 1000 },
    ],
  },
  {
    what: "M/M/2, a = 1.6",
    source: "Erlang C",
    services: "s: { concurrency: 2, serviceTime: exponential(1s) }",
    clients: openLoopClients("1.6/s"),
    runs: 56,
    figures: [wait(1.77778, 2), percentageOf("requests-queued", "requests", 71.111, 0.5)],
  },
  {
    what: "M/M/10, a = 8",
    source: "Erlang C",
    services: "s: { concurrency: 10, serviceTime: exponential(1s) }",
    clients: openLoopClients("8/s"),
    runs: 36,
    figures: [wait(0.20459, 2), percentageOf("requests-queued", "requests", 40.918, 0.8)],
  },
  ...anyLaw.map((work, index): Row => ({
    what: `M/G/5/5, a = 3, C² = ${squares[index]!}`,
    source: "Erlang B",
    services: `s: { concurrency: 5, maxInFlight: 5, serviceTime: "${work}" }`,
    clients: openLoopClients("3/s"),
    runs: [10, 10, 24][index]!,
    figures: [percentageOf("requests-rejected", "requests", 11.0054, 0.2)],
  })),
  {
    what: "M/M/1/5, ρ = 0.8",
    source: "birth–death chain",
    services: "s: { maxInFlight: 5, serviceTime: exponential(1s) }",
    clients: openLoopClients("0.8/s"),
    runs: 40,
    figures: [percentageOf("requests-rejected", "requests", 8.8819, 0.17)],
  },
  {
    what: "M/D/1, ρ = 0.8",
    source: "Pollaczek–Khinchine",
    services: "s: { serviceTime: 1s }",
    clients: openLoopClients("0.8/s"),
    runs: 44,
    figures: [wait(2, 2)],
  },
  {
    what: "two priorities, 0.4 each",
    source: "Cobham 1954",
    services: "s: { serviceTime: exponential(1s), queueDiscipline: priority }",
    clients:
      "first: { calls: s, rate: 0.4/s, mix: { read: 100 }, policy: {}, priority: 0 }, last: { calls: s, rate: 0.4/s, mix: { read: 100 }, policy: {}, priority: 1 }",
    runs: 100,
    figures: [wait(1.3333, 2, " of first"), wait(6.6667, 2, " of last")],
  },
  {
    what: "newest first, ρ = 0.8",
    source: "Kingman 1962",
    services: "s: { serviceTime: exponential(1s), queueDiscipline: lifo }",
    clients: openLoopClients("0.8/s"),
    runs: 240,
    // The second moment of the wait is 200, compared with 40 for FIFO. The time in system also includes the variance of
    // the service time.
    figures: [
      wait(4, 2),
      {
        metric: `latency sd from 1000s to ${END}`,
        expected: Math.sqrt(200 - 16 + 1),
        within: "4%",
        scale: 1 / 1000,
      },
    ],
  },
  ...anyLaw.map((work, index): Row => ({
    what: `processor sharing, C² = ${squares[index]!}`,
    source: "insensitivity",
    services: `s: { concurrency: 100000, cores: 1, serviceTime: "${work}" }`,
    clients: openLoopClients("0.8/s"),
    runs: [40, 60, 200][index]!,
    figures: [meanTimeInSystem(5, 3)],
  })),
  {
    what: "M/D/2, ρ = 0.8",
    source: "Crommelin 1932",
    services: "s: { concurrency: 2, serviceTime: 1s }",
    clients: openLoopClients("1.6/s"),
    runs: 28,
    figures: [wait(0.9033, 2), percentageOf("requests-queued", "requests", 70.19, 0.7)],
  },
  {
    what: "a client leaves the queue after 5",
    source: "Barrer 1957",
    services: "s: { serviceTime: exponential(1s), queueTimeout: 5s }",
    clients: openLoopClients("0.8/s"),
    runs: 30,
    figures: [percentageOf("requests-expired", "requests", 7.7, 0.2)],
  },
  {
    what: "patience, exponential, 10 servers, a = 10",
    source: "Garnett et al. 2002",
    services: "s: { concurrency: 10, serviceTime: exponential(1s), queueTimeout: exponential(1s) }",
    clients: openLoopClients("10/s"),
    runs: 4,
    figures: [
      percentageOf("requests-queued", "requests", 54.21, 0.4),
      percentageOf("requests-expired", "requests", 12.51, 0.4),
    ],
  },
  {
    what: "round robin, 2 servers, ρ = 0.8",
    source: "Erlang arrivals",
    services: "b: { program: load-balancer, calls: s }, s: { replicas: 2, serviceTime: exponential(1s) }",
    clients: openLoopClients("1.6/s").replace("calls: s", "calls: b"),
    runs: 32,
    figures: [meanTimeInSystem(3.844, 2)],
  },
  {
    what: "least connections, 2 servers, ρ = 0.8",
    source: "exact chain",
    services:
      "b: { program: load-balancer, calls: s, algorithm: least-connections }, s: { replicas: 2, serviceTime: exponential(1s) }",
    clients: openLoopClients("1.6/s").replace("calls: s", "calls: b"),
    runs: 32,
    figures: [meanTimeInSystem(2.956, 2)],
  },
  ...[
    { load: 0.9, draws: 2, expected: 2.614 },
    { load: 0.95, draws: 2, expected: 3.383 },
    { load: 0.9, draws: 3, expected: 2.028 },
  ].map(({ load, draws, expected }): Row => ({
    what: `the best of ${draws}, 500 servers, ρ = ${load}`,
    source: "Mitzenmacher 1996",
    services: `b: { program: load-balancer, calls: s, algorithm: power-of-two-choices, choiceCount: ${draws} }, s: { replicas: 500, serviceTime: exponential(1s) }`,
    clients: openLoopClients(`${500 * load}/s`).replace("calls: s", "calls: b"),
    runs: 8,
    until: "300s",
    figures: [{ metric: "latency mean from 60s", expected, within: "3%", scale: 1 / 1000 }],
  })),
  {
    what: "two concurrent copies, the slower one canceled",
    source: "Gardner et al. 2017",
    services: "s: { replicas: 10, serviceTime: exponential(1s), cancellable: true }",
    clients: openLoopClients(
      "7/s",
      "target: random, policy: { hedging: { delay: 0, maxAttempts: 2 }, propagateCancellation: true }",
    ),
    runs: 4,
    figures: [meanTimeInSystem(1.102, 2)],
  },
  // Without cancellation, sending two copies helps below ρ = 1/3 and hurts above it. The mean latency with one copy is
  // 1/(1−ρ).
  ...[0.32, 0.345].map((load): Row => ({
    what: `two copies of everything, ρ = ${load}, one copy ${(1 / (1 - load)).toFixed(3)}`,
    source: "Vulimiri et al. 2013",
    services: "s: { replicas: 200, serviceTime: exponential(1s) }",
    clients: openLoopClients(
      `${200 * load}/s`,
      "target: random, policy: { hedging: { delay: 0, maxAttempts: 2 } }",
    ),
    runs: 16,
    until: "400s",
    figures: [
      {
        metric: "latency mean from 50s to 380s",
        expected: 1 / (2 * (1 - 2 * load)),
        within: "2%",
        scale: 1 / 1000,
      },
    ],
  })),
  {
    what: "four attempts, of which 51% fail",
    source: "(1−f⁴)/(1−f)",
    services: "s: { concurrency: 100000, serviceTime: 0 }",
    clients: openLoopClients(
      "50/s",
      "policy: { timeout: 100ms, retry: { maxAttempts: 4, initialBackoff: 1ms } }",
    ),
    // An attempt fails if the request or the response is lost, with probability 1 − 0.7².
    network: "latency: 1ms, loss: 30%",
    runs: 8,
    until: "500s",
    figures: [
      { metric: "attempts", of: "operations", expected: 190.27, within: "1", scale: 100 },
      { metric: "operations-ok", of: "operations", expected: 93.235, within: "0.5", scale: 100 },
    ],
  },
  {
    what: "wait for both of two parallel calls",
    source: "Flatto & Hahn 1984",
    services:
      "s: { concurrency: 100000, serviceTime: 0, calls: [[a, b]], policy: {} }, a: { serviceTime: exponential(1s) }, b: { serviceTime: exponential(1s) }",
    clients: openLoopClients("0.8/s"),
    runs: 40,
    figures: [meanTimeInSystem(7, 3)],
  },
  {
    what: "ten parallel calls, one in a hundred takes a second",
    source: "1 − (1−p)ⁿ",
    services: `s: { concurrency: 100000, serviceTime: 0, calls: [[${new Array(10).fill("a").join(", ")}]], policy: {} }, a: { concurrency: 100000, serviceTime: "mix(99% constant(0s), 1% constant(1s))" }`,
    clients: openLoopClients("20/s"),
    runs: 24,
    until: "200s",
    figures: [{ metric: "latency mean", expected: 95.618, within: "3%" }],
  },
  {
    what: "off when idle, start takes 10",
    source: "Welch 1964",
    services: "s: { serviceTime: exponential(1s), coldStart: 10s }",
    clients: openLoopClients("0.5/s"),
    runs: 20,
    figures: [meanTimeInSystem(7.8333, 2)],
  },
  {
    what: "pauses as a higher priority",
    source: "Cobham 1954",
    services: "s: { serviceTime: exponential(10ms), pauses: { interval: exponential(2s), duration: 200ms } }",
    clients: openLoopClients("60/s"),
    runs: 64,
    until: "1000s",
    figures: [{ metric: "latency mean from 10s", expected: 70.4, within: "3%" }],
  },
  {
    what: "a slot held during a call",
    source: "exact chain",
    services:
      "s: { concurrency: 3, serviceTime: exponential(1s), calls: d, policy: {} }, d: { serviceTime: exponential(500ms) }",
    clients: openLoopClients("1.2/s"),
    runs: 20,
    figures: [meanTimeInSystem(2.984, 3)],
  },
  {
    what: "three calls in a row, none holds a slot",
    source: "Reich 1957",
    services:
      "s: { serviceTime: exponential(10ms), blocking: false, calls: t, policy: {} }, t: { serviceTime: exponential(10ms), blocking: false, calls: u, policy: {} }, u: { serviceTime: exponential(10ms) }",
    clients: openLoopClients("80/s"),
    runs: 16,
    until: "600s",
    figures: [
      { metric: "latency mean from 10s", expected: 150, within: "2%" },
      { metric: "latency p50 from 10s", expected: 133.7, within: "2%" },
      { metric: "latency p99 from 10s", expected: 420.3, within: "4%" },
    ],
  },
  {
    what: "20 users who think for 10",
    source: "Reiser & Lavenberg 1980",
    services: "s: { serviceTime: exponential(1s) }",
    clients: "people: { calls: s, count: 20, thinkTime: exponential(10s), mix: { read: 100 }, policy: {} }",
    runs: 8,
    figures: [
      meanTimeInSystem(10.04, 2),
      { metric: `goodput from 1000s to ${END}`, expected: 0.9981, within: "2%" },
    ],
  },
  {
    what: "one hedge after p95",
    source: "S(t)·S(t−d)",
    services: "s: { replicas: 2, concurrency: 100000, serviceTime: exponential(1s) }",
    clients: openLoopClients(
      "20/s",
      "target: random, policy: { hedging: { delay: 2995732us, maxAttempts: 2 } }",
    ),
    runs: 8,
    until: "2000s",
    figures: [
      { metric: "latency p99.9 from 10s", expected: 4952, within: "2%" },
      { metric: "attempts", of: "operations", expected: 105, within: "0.2", scale: 100 },
    ],
  },
];

export const queues: readonly Published[] = rows.map(toPublished);

export function toPublished({
  what,
  source,
  services,
  clients,
  schemas,
  faults,
  controllers,
  network,
  checks,
  runs,
  until,
  record,
  figures,
}: Row): Published {
  const metrics = figures.flatMap((figure) => [
    figure.metric,
    ...(figure.of === undefined ? [] : [figure.of]),
  ]);
  return {
    what,
    source,
    sweep: {
      file: "scenarios/validation/service.yaml",
      set: [
        ["services", `{ ${services} }`],
        ["clients", `{ ${clients} }`],
        ...(schemas === undefined ? [] : [["schemas", `{ ${schemas} }`] as const]),
        ...(network === undefined ? [] : [["network", `{ ${network} }`] as const]),
        ...(faults === undefined ? [] : [["faults", `[${faults}]`] as const]),
        ...(controllers === undefined ? [] : [["controllers", `{ ${controllers} }`] as const]),
        ["metrics", JSON.stringify(metrics)],
        ["claims", "[]"],
        ...(checks === undefined ? [] : [["checks", `[${checks}]`] as const]),
        ["run.record", record ?? "metrics"],
        ["run.until", until ?? "20000s"],
      ],
      seeds: runs,
    },
    figures: figures.map(toFigure),
  };
}

function toFigure({ metric: name, expected, within, scale = 1, of }: ExactFigure): Figure {
  const isPercent = within.endsWith("%");
  const tolerance = isPercent ? (expected * Number.parseFloat(within)) / 100 : Number(within);
  const valuesOf = (runs: readonly SweepRow[]): number[] => {
    const values = metric(runs, name);
    const wholes = of === undefined ? undefined : metric(runs, of);
    return values.map((value, index) => (scale * value) / (wholes?.[index] ?? 1));
  };
  return {
    name: name.replace(/ from .*/u, ""),
    unit: isPercent ? "" : "%",
    expected,
    low: expected - tolerance,
    high: expected + tolerance,
    tolerance: isPercent ? within : `${within} points`,
    measure: (runs) => mean(valuesOf(runs)),
    precision: (runs) => {
      const { low, high } = meanInterval(createMoments(valuesOf(runs)), 0.95)!;
      return (high - low) / 2 / tolerance;
    },
  };
}
