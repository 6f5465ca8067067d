import { metric, within, type Figure, type Published } from "./published.ts";
import { mean } from "./statistics.ts";
import { meanTimeInSystem, openLoopClients, toPublished, type Row } from "./queues.ts";

const THREE = "policy: { retry: { maxAttempts: 3, initialBackoff: 1ms } }";

/** Retrying clients, with expected values that were derived or measured independently. */
const rows: readonly Row[] = [
  {
    what: "no queue, retries after exponential(1) for ever, ρ = 0.8",
    source: "Falin & Templeton 1997",
    services: "s: { maxInFlight: 1, serviceTime: exponential(1s) }",
    clients: openLoopClients(
      "0.8/s",
      "policy: { retry: { maxAttempts: 1000000, initialBackoff: 1s, multiplier: 1, jitter: exponential, retryOn: [rejected] } }",
    ),
    runs: 30,
    figures: [
      meanTimeInSystem(9, 3),
      // Each waiting client retries once per second on average, so the mean number of waiting clients equals the retry
      // rate.
      {
        metric: "requests-retried from 1000s to 20000s",
        expected: 6.4,
        within: "3%",
        scale: 1 / 19000,
      },
    ],
  },
  {
    what: "five layers of three attempts",
    source: "3⁵",
    services: `${["a", "b", "c", "d"].map((name, layer) => `${name}: { concurrency: 1000, serviceTime: 0, calls: ${"bcde"[layer]!}, ${THREE} }`).join(", ")}, e: { maxInFlight: 1, serviceTime: 1000000s }`,
    clients: openLoopClients("2/s", THREE).replace("calls: s", "calls: a"),
    runs: 4,
    until: "60s",
    // The first request occupies the last layer permanently.
    figures: [{ metric: "requests of e", of: "operations", expected: 243, within: "2%" }],
  },
  {
    // With r retries per request, retries succeed as often as first attempts, and ten successes earn one retry: r = 0.1
    // · 0.49 · (1 + r).
    what: "retries for a tenth of all successes, 51% fail",
    source: "token bucket",
    services: "s: { concurrency: 1000, serviceTime: 0 }",
    clients: openLoopClients(
      "100/s",
      "count: [c], policy: { timeout: 100ms, retry: { maxAttempts: 4, initialBackoff: 1ms }, retryBudget: { maxTokens: 100, retryCost: 10, successCredit: 1 } }",
    ),
    network: "latency: 1ms, loss: 30%",
    runs: 16,
    until: "500s",
    figures: [{ metric: "attempts", of: "operations", expected: 105.15, within: "0.2", scale: 100 }],
  },
];

export const retries: readonly Published[] = [
  ...rows.map(toPublished),
  afterOutage("100/s", { name: "recovery-time", unit: "ms", ...within(20_000, 2_000, "10%") }),
  afterOutage("155/s", { name: "recovered", unit: "", ...within(0, 0, "none") }),
  backoff("full jitter", "initialBackoff: 10ms, jitter: 0%..100%", [796, 4955]),
  backoff("no jitter", "initialBackoff: 10ms, jitter: 100%", [1857, 63_616]),
  backoff("no backoff", "initialBackoff: 0ms, jitter: 100%", [2423, 2027]),
  backoff("equal jitter", "initialBackoff: 10ms, jitter: 50%..100%", [811, 6531]),
  backoff("decorrelated jitter", "initialBackoff: 5ms, jitter: decorrelated", [1003, 4617]),
];

/**
 * Returns an experiment in which a server of rate μ = 300/s stalls for T = 10 s, and each of λ requests per second is
 * sent twice. The backlog of 2λT drains in 2λT / (μ − 2λ) if 2λ < μ, and never otherwise (Bronson et al., HotOS 2021).
 */
function afterOutage(rate: string, figure: Omit<Figure, "measure">): Published {
  return {
    what: `a stall of 10 s, ${rate} requests that come twice`,
    source: "Bronson et al. 2021",
    sweep: {
      file: "scenarios/validation/metastability.yaml",
      set: [
        ["rate", rate],
        ["outage", "10s"],
        ["metrics", `[${figure.name}]`],
        ["claims", "[]"],
        ["run.record", "metrics"],
        ["run.until", "50s"],
      ],
      seeds: 40,
    },
    figures: [{ ...figure, measure: (runs) => mean(metric(runs, figure.name)) }],
  };
}

/**
 * Returns an experiment in which 100 clients each update the same row once. It checks the total number of conditional
 * writes and the completion time in milliseconds.
 */
function backoff(
  what: string,
  schedule: string,
  [calls, time]: readonly [calls: number, timeMs: number],
): Published {
  const figure = (name: string, unit: string, expected: number, percent: number): Figure => ({
    name,
    unit,
    ...within(expected, (expected * percent) / 100, `${percent}%`),
    measure: (runs) => mean(metric(runs, name)),
  });
  return {
    what: `a hundred clients update one row, ${what}`,
    source: "Brooker 2015 and its simulator",
    sweep: {
      file: "scenarios/validation/backoff-and-jitter.yaml",
      set: [
        ["clients.people.policy.retry", `{ maxAttempts: 1000000, maxBackoff: 2s, ${schedule} }`],
        ["claims", "[]"],
        ["run.until", "300s"],
      ],
      seeds: 200,
    },
    figures: [figure("cas", "", calls, 5), figure("completion-time", "ms", time, 8)],
  };
}
