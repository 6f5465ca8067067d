import { expect, it } from "vitest";
import { valuesOf } from "../../../src/base/index.ts";
import { formatRecovery } from "../../../src/metrics/index.ts";
import { createRun } from "../../../src/scenario/index.ts";
import { scaledRuns } from "../../thorough.ts";
import { open } from "../open.ts";
import { generateGraph, RUN_SECONDS } from "./graphs.ts";
import { requestsOf, runOf } from "./oracle.ts";
import { verdictOf } from "./verdict.ts";

const FRACTION =
  /([\d.]+)% of the (?:(\w+) )?requests of "(\w+)" from ([\d.]+) s to ([\d.]+) s (failed or are overdue|failed|are overdue)/g;

it(
  "reports failure rates that match the history over the reported time spans",
  { timeout: 3_600_000 },
  () => {
    let quotes = 0;
    for (let index = 0; index < scaledRuns(200); index++) {
      const graph = generateGraph(`graph-${index}`);
      const run = runOf(graph, RUN_SECONDS);
      run.advance();
      // The rest of the explanation describes other runs.
      const [reason = ""] = (formatRecovery(run.result().recovery!).reason ?? "").split(
        /if the run continues|without the fault|in a run of/,
      );
      expect(reason).not.toMatch(/\brecent\b/);
      for (const [quote, percent, operation, group, from, to, outcome] of reason.matchAll(FRACTION)) {
        const [fromUs, toUs] = [from, to].map((seconds) => Math.round(Number(seconds) * 1e6));
        const requests = Array.from(requestsOf(graph, RUN_SECONDS))
          .filter(([name]) => name.startsWith(`${group} ${operation ?? ""}`))
          .flatMap(([, all]) => all)
          .filter(({ startUs }) => startUs >= fromUs! && startUs < toUs!)
          .filter(({ endUs }) => outcome !== "failed" || endUs < RUN_SECONDS * 1e6);
        const expected = (100 * requests.filter(({ isOk }) => !isOk).length) / requests.length;
        expect(Math.abs(Number(percent) - expected), `graph ${index}: ${quote}`).toBeLessThan(0.1);
        quotes++;
      }
    }
    expect(quotes).toBeGreaterThan(0);
  },
);

it("includes requests that wait for the CPU in the reported backlog", () => {
  const graph = {
    lightcone: 2,
    title: "T",
    services: { db: { concurrency: 100, serviceTime: "0ms", cpuPerEvent: "10ms" } },
    clients: { p: { calls: "db", rate: "40/s", policy: { timeout: "300ms", retry: { maxAttempts: 4 } } } },
    faults: [{ at: "15s", pause: "db", for: "2s" }],
  };
  const run = runOf(graph, 60);
  run.advance();
  const { reason } = formatRecovery(run.result().recovery!);
  const quoted = Number(
    /the backlog of "db" grew .*, to ([\d,]+) at 60 s/.exec(reason)![1]!.replace(",", ""),
  );
  // A request that was sent and has no response is queued, unless it is in the network or among the 100 in service.
  const measured = createRun(open(JSON.stringify({ ...graph, run: { until: "60s" } })));
  measured.advance();
  const { columns, taken } = measured.cluster.samples;
  const total = (name: string): number =>
    valuesOf(taken).at(-1)!.values[columns.findIndex((column) => column.name === name)]!;
  expect(Math.abs(total("offered") - total("served") - 100 - quoted)).toBeLessThanOrEqual(2);
});

function afterLosingOneOfThree(app: string, rate: number, timeout: string): string {
  return verdictOf(
    `lb: { program: load-balancer, calls: app, healthCheck: {} }, app: { replicas: 3, ${app} }`,
    `p: { calls: lb, rate: ${rate}/s, mix: { read: 100 }, policy: { timeout: ${timeout} } }`,
    "{ at: 20s, crash: app3 }",
    60,
  );
}

it("does not mistake a lull at the end of a permanent overload for the current failure rate", () => {
  // The capacity is 200 requests per second and the load is 220, so at least 9.1% fail.
  expect(
    afterLosingOneOfThree("concurrency: 4, serviceTime: exponential(40ms), maxInFlight: 20", 220, "1s"),
  ).toMatch(/^No recovery.*: 1[01][.\d]*% of the requests of "p" from 40 s to 60 s failed$/);
});

it("reports no recovery if a permanent overload fails requests in bursts", () => {
  // The capacity is 50 requests per second and the load is 51.
  const graph = {
    lightcone: 2,
    title: "T",
    seed: 6,
    services: {
      lb: { program: "load-balancer", calls: "app", healthCheck: {} },
      app: { replicas: 3, concurrency: 2, serviceTime: "exponential(80ms)", maxInFlight: 10 },
    },
    clients: { p: { calls: "lb", rate: "51/s", mix: { read: 100 }, policy: { timeout: "2s" } } },
    faults: [{ at: "20s", crash: "app3" }],
  };
  const run = runOf(graph, 60);
  run.advance();
  expect(run.result().recovery!.kind).toBe("not-recovered");
});

it("does not predict when consumer lag will clear if the total falls while one partition's lag grows", () => {
  // One of the remaining consumers gets 55 messages per second and can process 50.
  expect(
    verdictOf(
      "k: { program: stream, partitions: 4, consumerGroups: { g: { consumer: w, sessionTimeout: 10s } } }, w: { replicas: 4, serviceTime: 20ms }",
      "p: { calls: k, rate: 110/s, keys: 10000, mix: { write: 100 } }",
      "{ at: 10s, crash: w4 }",
      40,
    ),
  ).toMatch(/fell by \S+ per second after 25 s, to [\d,]+ at 40 s\. Increase run.until$/);
});

it("excludes the latest requests from the failure rate if failures are slower than successes", () => {
  // Every third request goes to the dead server, and fails after three retries that are 1 s apart.
  expect(
    verdictOf(
      "lb: { program: load-balancer, calls: app, policy: { preset: proxy, timeout: 50ms, retry: { maxAttempts: 4, target: same, initialBackoff: 1s } } }, app: { replicas: 3, serviceTime: 0 }",
      "p: { calls: lb, rate: 50/s, mix: { read: 100 }, policy: { timeout: 10s } }",
      "{ at: 5s, crash: app3 }",
      30,
    ),
  ).toMatch(/^No recovery.*: 33\.\d% of the requests of "p" from 17.5 s to 2[67][.\d]* s failed$/);
});

it("describes the start of an initially down node without mentioning a crash", () => {
  expect(
    verdictOf(
      "s: { replicas: 2, initiallyDown: [s2], serviceTime: 20ms }, lb: { program: load-balancer, calls: s, healthCheck: {} }",
      "p: { calls: lb, rate: 60/s, mix: { read: 100 }, policy: { timeout: 1s } }",
      "{ at: 30s, restart: s2 }",
      70,
    ),
  ).toMatch(/counted from 30 s \(s2 started\)/);
});
