import { describe, expect, it } from "vitest";
import { parseScenario } from "../../../src/scenario/index.ts";
import { parseMetric } from "../../../src/scenario/metrics/metric-request.ts";
import { suggestions } from "../../../src/scenario/parse/suggestions.ts";
import { open, resultOf } from "../open.ts";

const names = { replicas: ["n1", "n2", "to"], clients: ["c1", "c2"], untilUs: 10_000_000 };

describe("a metric request", () => {
  it.each([
    ["latency p99", { name: "latency p99" }],
    ["latency p99 of c1 from 2s to 6s", { name: "latency p99", of: ["c1"], fromUs: 2e6, toUs: 6e6 }],
    ["availability to 6s  of c1 c2", { name: "availability", of: ["c1", "c2"], toUs: 6e6 }],
    ["latency mean number 100 of c1", { name: "latency mean", of: ["c1"], number: 100 }],
    [
      "time-until queue-length >= 40 of n1 from 1s",
      { name: "time-until queue-length", atLeast: 40, of: ["n1"], fromUs: 1e6 },
    ],
    ["leaders of to", { name: "leaders", of: ["to"] }],
  ])("parses %s", (text, request) => {
    expect(parseMetric(text, names)).toEqual({ ok: true, value: request });
  });

  it.each([
    ["latency p98 of c1", '0: unknown metric "latency p98"'],
    ["", '0: unknown metric "": see the list of metrics in docs/scenario-format.md'],
    ["availability of c3", '16: unknown client "c3"'],
    [
      "availability of c1 n1",
      '19: availability is measured at clients, but "n1" is a replica; for a service, see "requests-served of n1"',
    ],
    ["leaders of c1", '11: leaders is measured at replicas, but "c1" is a client'],
    ["messages of n1", "12: messages cannot be limited to specific nodes"],
    ["messages from 2s", "0: messages can only be measured over the whole run"],
    ["availability of", '13: "of" must be followed by a node'],
    ["availability from 2s from 3s", '21: "from" is given twice'],
    ["availability from 2", "18: the duration 2 has no unit"],
    ["availability from 2s 3s", '21: "3s" is not expected here'],
    ["availability from -2s", "18: the time -2s is negative"],
    ["availability number 0", '20: "0" is not a valid operation number'],
    ["leaders number 2", "15: leaders cannot be limited to a single operation"],
    ["availability >= 2", "16: availability does not take a threshold"],
    ["time-until active <= few", '21: "few" is not a number'],
    ["availability from 6s to 2s", "0: the span from 6s to 2s is empty"],
    ["availability to 11s", "0: 11s is after the end of the run at 10s"],
    ["availability from 10s", "0: 10s is after the end of the run at 10s"],
  ])("rejects %s", (text, problem) => {
    const parsed = parseMetric(text, { ...names, suggestions });
    expect(parsed.ok ? "fine" : `${parsed.error.offset}: ${parsed.error.problem}`).toBe(problem);
  });

  it("is reported with its location and the nearest name if it is invalid", () => {
    const text = `lightcone: 2\ntitle: T\ncluster: { program: raft }\nworkload: { clients: [ann, ben], rate: 1/s }\nrun: { until: 1s }\nmetrics: [availability of bne]\n`;
    const parsed = parseScenario(text, "f.yaml");
    expect(parsed.ok ? [] : parsed.error).toMatchObject([
      { line: 6, column: 27, problem: 'unknown client "bne"', nearest: "ben" },
    ]);
  });
});

/** n1 leads until 1 s, and c1 is partitioned from 2 s to 3 s. */
const SOURCE = `lightcone: 2
title: T
cluster: { program: raft, nodes: 3, options: { initialLeader: n1 } }
network: { latency: 1ms }
workload: { clients: 2, rate: 100/s, mix: { write: 1 }, policy: { preset: failover, timeout: 100ms, deadline: 100ms } }
faults:
  - { at: 1s, crash: n1 }
  - { at: 2s, partition: [[c1], [n1, n2, n3, c2]], for: 1s }
run: { until: 4s }
metrics: [METRICS]
`;

describe("scoped metrics", () => {
  const metricsOf = (...wanted: string[]): (number | null)[] =>
    Object.values(resultOf(open(SOURCE.replace("METRICS", wanted.join(", ")))).metrics);

  it("count the operations of selected clients in a time span", () => {
    const [all, one, other] = metricsOf("operations", "operations of c1", "operations of c2");
    expect(one! + other!).toBe(all);
    expect(metricsOf("availability of c1 from 2s to 2.9s", "availability of c2 from 2s to 2.9s")).toEqual([
      0, 1,
    ]);
  });

  it("select one operation by its number in invocation order", () => {
    const [first, second] = metricsOf("latency mean to 500ms number 1", "latency mean to 500ms number 2");
    const both = metricsOf("latency min to 500ms", "latency max to 500ms");
    expect([first, second]).not.toContain(null);
    expect(first).toBeGreaterThanOrEqual(both[0]!);
    expect(metricsOf("operations number 2", "operations number 9999", "writes of c1 number 1")).toEqual([
      1, 0, 1,
    ]);
  });

  it("include the roles that nodes had at the start of the span", () => {
    expect(metricsOf("leaders of n1 from 500ms to 900ms", "leaders of n2 n3 to 900ms")).toEqual([1, 0]);
    expect(metricsOf("max-term from 500ms to 900ms", "leaders of n1 from 2s")).toEqual([1, 0]);
    expect(metricsOf("leaderless from 500ms to 900ms", "leaderless of n1 from 500ms to 1500ms")).toEqual([
      0, 500,
    ]);
  });
});
