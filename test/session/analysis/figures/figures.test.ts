import { expect, test } from "vitest";
import { bucketLowerBoundUs, bucketOf } from "../../../../src/session/analysis/figures/latency-grid.ts";
import {
  createSession,
  declaredVariants,
  figureOf,
  figureUntil,
  historyOf,
  latencyGridOf,
  overlayVariants,
  runChartOf,
  RunData,
  standardCharts,
  timeSeriesOf,
  type RunSoFar,
  type TimeSeries,
} from "../../../../src/session/index.ts";

const open = async (body: string) => {
  const session = createSession(() => performance.now());
  return { session, opened: await session.open({ file: "a.yaml", text: `lightcone: 2\ntitle: A\n${body}` }) };
};

async function run(body: string): Promise<RunSoFar> {
  const { session, opened } = await open(`network: { latency: 1ms }\n${body}`);
  if (!opened.ok) throw new Error(opened.error[0]!.problem);
  const data = new RunData(opened.value);
  for (let done = false; !done;) {
    const progress = await session.advance(50);
    data.append(progress);
    done = progress.done;
  }
  data.samples?.append(await session.samples(0));
  return { info: opened.value, data, computedUs: opened.value.untilUs, done: true };
}

/** Returns the value of each series at a whole second. */
function valuesAt(of: RunSoFar, series: string[], second: number): (number | undefined)[] {
  return timeSeriesOf(of, { series, interval: 1e6 }, Infinity).series.map(({ values }) => values[second - 1]);
}

const STEADY = "count: 1, rate: 100/s, arrivals: constant";
const PAUSED = `services: { s: { concurrency: 2, serviceTime: constant(10ms) } }
clients: { p: { calls: s, ${STEADY}, policy: { timeout: 5s } } }
faults: [{ at: 2s, pause: s, for: 2s }]
run: { until: 8s }
params: { rate: { path: clients.p.rate } }`;

test("charts load, goodput and capacity by default, up to the time played", async () => {
  const paused = await run(PAUSED);
  const { title, timesUs, series } = timeSeriesOf(paused, figureOf(paused.info), 3e6);
  expect([title, timesUs.length]).toEqual(["Load and goodput", 40]);
  expect(series.map(({ label, values }) => [label, values.length, Math.round(values[7]!)])).toEqual([
    ["Offered load", 15, 100],
    // Two slots of 10 ms.
    ["Capacity", 15, expect.closeTo(200, -1)],
    ["Goodput", 15, 100],
  ]);
  expect(series.at(-1)!.values.at(-1)).toBe(0);
});

test("draws one line per variant, and shades the open run", async () => {
  const variants = "[{ name: Full }, { name: Half, with: { rate: 50/s } }]";
  const text = `${PAUSED}\nview: { figure: { kind: time-series, series: [goodput], variants: ${variants} } }`;
  const [full, half] = [await run(text), await run(text.replace("100/s", "50/s"))];
  const figure = figureOf(full.info);
  const own = runChartOf(full, figure, 2e6);
  const linesOf = (set: RunSoFar["info"]["set"], others: RunSoFar[]) => {
    const charts = others.map((other) => runChartOf(other, figure, Infinity));
    const lines = declaredVariants({ ...full, info: { ...full.info, set } }, own, charts);
    const { series } = overlayVariants(own, lines) as TimeSeries;
    return series.map(({ label, values, area }) => [label, values.length, values[7], area !== undefined]);
  };
  const coarse = runChartOf(half, { ...figure, interval: 1e6 }, Infinity);
  expect(overlayVariants(own, [{ label: "Other axis", chart: coarse }])).toBe(own);
  expect(linesOf([], [full, half])).toEqual([
    ["Full", 10, 100, true],
    ["Half", 10, 50, false],
  ]);
  expect(linesOf([["rate", "100/s"]], [full])).toEqual([
    ["Full", 10, 100, false],
    ["Half", 0, undefined, false],
    ["This run", 10, 100, true],
  ]);
});

test.each([
  ["Latency {latency max to 1s}, alert: {time-to-detect 1h}", "Latency 12 ms, alert: none", undefined],
  ["{goodput}", undefined, ['`view.result` has no effect, because "goodput" is not listed in `metrics`.']],
])("fills in the result %s", async (result, expected, warnings) => {
  const metrics = "metrics: [latency max to 1s, time-to-detect 1h]";
  const { session } = await open(
    `network: { latency: 1ms }\n${PAUSED}\n${metrics}\nview: { result: "${result}" }`,
  );
  while (!(await session.advance(50)).done);
  const report = await session.evaluate();
  expect([report.lessonResult, report.warnings]).toEqual([expected, warnings]);
});

test("says that the timeout of a client that retries applies to each attempt", async () => {
  const paused = await run(PAUSED.replace("timeout: 5s", "timeout: 500ms, retry: { maxAttempts: 3 }"));
  const { limits } = timeSeriesOf(paused, standardCharts(paused).main[1]!, Infinity);
  expect(limits).toEqual([{ label: "Timeout per attempt", value: 500 }]);
});

test("shows the age of the oldest request while none succeeds", async () => {
  const paused = await run(PAUSED);
  const { series, limits } = timeSeriesOf(paused, standardCharts(paused).main[1]!, Infinity);
  // The 15th point is at 3 s, one second into the pause.
  expect(series[0]!.values[14]).toBeUndefined();
  expect(series[0]!.substitute!.values[14]).toBeCloseTo(1_000, -2);
  expect(limits).toEqual([{ label: "Client timeout", value: 5_000 }]);
  expect(latencyGridOf(paused, 2e6).cells.flat(2).length).toBeCloseTo(200, -1);
});

test("shows the age of the oldest request while only a few succeed", async () => {
  const mixed = await run(`services: { a: { serviceTime: 1ms }, b: { serviceTime: 1ms } }
clients:
  many: { calls: a, rate: 100/s, policy: { timeout: 1s } }
  few: { calls: b, count: 1, rate: 20/s, arrivals: constant, policy: { timeout: 1s } }
faults: [{ at: 2s, pause: a, for: 4s }]
run: { until: 6s }`);
  const { series, timesUs } = timeSeriesOf(mixed, standardCharts(mixed).main[1]!, Infinity);
  const { values, substitute } = series[0]!;
  const [healthy, failing] = [timesUs.indexOf(1e6), timesUs.indexOf(5e6)];
  expect(values[failing]).toBeLessThan(50);
  expect(substitute!.values[failing]).toBeCloseTo(1_000, -2);
  expect([values[healthy], substitute!.values[healthy]]).toEqual([expect.any(Number), undefined]);
});

test("derives the load and the backlog of a cluster from its trace", async () => {
  const cluster = await run(`cluster: { nodes: 3, program: causal }
workload: { clients: 1, target: n1, rate: 100/s, arrivals: constant, mix: { read: 100 }, policy: { timeout: 5s } }
faults: [{ at: 2s, pause: n1, for: 2s }]
run: { until: 6s }`);
  expect(cluster.data.samples).toBeUndefined();
  expect(valuesAt(cluster, ["offered-load", "goodput"], 2)).toEqual([100, 100]);
  expect(valuesAt(cluster, ["offered-load", "goodput"], 4)).toEqual([100, 0]);
  expect(valuesAt(cluster, ["queue-length"], 3)[0]).toBeCloseTo(100, -1);
});

test("charts the mean latency of a run that records only metrics, and an error budget only with an SLO", async () => {
  const counted = await run(PAUSED.replace("until: 8s", "until: 8s, record: metrics"));
  const { main, more } = standardCharts(counted);
  // The service time and two network delays.
  expect(valuesAt(counted, main[1]!.series!, 1)).toEqual([expect.closeTo(12)]);
  expect(more.flatMap(({ series }) => series)).not.toContain("burn-rate");
  const withSlo = await run(PAUSED.replace("policy:", "slo: 99%, policy:"));
  expect(standardCharts(withSlo).more.flatMap(({ series }) => series)).toContain("burn-rate");
});

test("charts attempts per request, the hit ratio and consumer lag", async () => {
  const failing = await run(`services: { s: { concurrency: 9, serviceTime: 1ms, errorRate: 100% } }
clients: { p: { calls: s, ${STEADY}, policy: { retry: { maxAttempts: 3, initialBackoff: 1ms } } } }
run: { until: 3s }`);
  expect(valuesAt(failing, ["attempts"], 2)).toEqual([3]);
  const cached = await run(`services: { c: { program: cache, calls: s }, s: { serviceTime: 1ms } }
clients: { p: { calls: c, ${STEADY}, from: 1500ms, keys: 1, mix: { read: 100 } } }
run: { until: 3s }`);
  expect([1, 3].flatMap((second) => valuesAt(cached, ["hit-ratio of c"], second))).toEqual([undefined, 100]);
  const lagging =
    await run(`services: { t: { program: stream, consumerGroups: { g: { consumer: s } } }, s: { serviceTime: 1ms } }
clients: { p: { calls: t, ${STEADY}, mix: { write: 100 } } }
faults: [{ at: 1s, pause: s, for: 5s }]
run: { until: 3s }`);
  expect(valuesAt(lagging, ["consumer-lag of t"], 3)[0]).toBeCloseTo(200, -1);
  expect(valuesAt(lagging, ["message-age of t"], 3)[0]).toBeCloseTo(2_000, -2);
});

test("counts the holders and waiters of an exhausted pool", async () => {
  const pooled = await run(`services:
  s: { concurrency: 999, pools: { db: { size: 3 } }, endpoints: { get: { pool: db, serviceTime: constant(10s) } } }
clients: { p: { calls: s.get, ${STEADY}, maxOperations: 10, policy: {} } }
run: { until: 2s }`);
  expect(valuesAt(pooled, ["resource-holders", "resource-waiters", "pool-size"], 1)).toEqual([3, 7, 3]);
});

test("marks a stale read only if verdicts may be shown, and hides what has not been played", async () => {
  const cached =
    await run(`services: { edge: { program: cache, replicas: 2, calls: d }, d: { program: single-node, nodes: 1 } }
clients:
  p: { calls: edge, target: edge1, count: [ann], script: [{ at: 1s, client: ann, read: x }, { at: 3s, client: ann, read: x }] }
  q: { calls: edge, target: edge2, count: [bob], script: [{ at: 2s, client: bob, write: [x, 1] }] }
run: { until: 4s }`);
  const figure = figureOf(cached.info);
  const labels = (seenUs: number, checks?: []) =>
    historyOf(cached, figure, seenUs, checks)
      .lanes.flatMap(({ bars }) => bars)
      .map(({ label, kind }) => `${label} (${kind})`);
  expect(figure).toEqual({ kind: "history" });
  expect(labels(2_000_001)).toEqual(["read null (ok)", "write 1 (pending)"]);
  expect(labels(4e6)[1]).toBe("read null (ok)");
  expect(labels(4e6, [])[1]).toBe("read null: stale (violation)");
});

test("interrupts a leader's bar while it is paused, and ends it at a crash", async () => {
  const raft =
    await run(`cluster: { nodes: 3, program: raft, options: { initialLeader: n1, electionTimeout: 5s..6s } }
faults: [{ at: 1s, pause: n1, for: 1s }, { at: 3s, crash: n1, for: 500ms }]
run: { until: 4s }`);
  const { bars } = historyOf(raft, figureOf(raft.info), Infinity).lanes[0]!;
  expect(bars.map(({ label, fromUs, toUs }) => [label, fromUs, toUs])).toEqual([
    ["leader, term 1", 0, 1e6],
    ["paused", 1e6, 2e6],
    ["leader, term 1", 2e6, 3e6],
  ]);
});

test("connects timestamps by their messages, and marks those from a fast clock if verdicts may be shown", async () => {
  const skewed = await run(`cluster:
  nodes: 2
  program: clocks
  options: { clock: physical, interval: 100ms, sendProbability: 1 }
  clocks: { n2: { offset: 40ms } }
run: { until: 150ms }`);
  const figure = { kind: "history", from: 0 } as const;
  const { lanes, messages } = historyOf(skewed, figure, Infinity, []);
  expect(lanes.map(({ bars }) => bars.map(({ label }) => label))).toEqual([
    ["100 ms", "101 ms: before it was sent"],
    ["140 ms", "141 ms"],
  ]);
  expect(messages.toSorted((a, b) => a.from.lane - b.from.lane)).toEqual([
    { from: { lane: 0, timeUs: 100_000 }, to: { lane: 1, timeUs: 101_000 }, isViolation: false },
    { from: { lane: 1, timeUs: 100_000 }, to: { lane: 0, timeUs: 101_000 }, isViolation: true },
  ]);
  expect(JSON.stringify(historyOf(skewed, figure, Infinity))).not.toMatch(/before it|true/);
  expect(historyOf(skewed, figure, 100_500, []).messages).toEqual([]);
});

test("labels timestamps relative to one event if verdicts may be shown", async () => {
  // Both nodes send at 100 ms and 200 ms, and receive 1 ms later. The selected event is the last receipt at 101 ms.
  const counted =
    await run(`cluster: { nodes: 2, program: clocks, options: { interval: 100ms, sendProbability: 1 } }
run: { until: 250ms }`);
  const figure = { kind: "history", relativeTo: 150_000 } as const;
  const labels = historyOf(counted, figure, Infinity, []).lanes.map(({ bars }) =>
    bars.map(({ label }) => label).join(", "),
  );
  expect(labels.toSorted()).toEqual([
    "1: before, 2: concurrent, 3: concurrent, 4: after",
    "1: before, 2: this event, 3: after, 4: after",
  ]);
  expect(JSON.stringify(historyOf(counted, figure, Infinity))).not.toContain("concurrent");
});

/** Returns the bars of a history's lane, with their times in milliseconds. */
function barsOf(of: RunSoFar, lane: string, seenUs = Infinity): string[] {
  const { bars } = historyOf(of, figureOf(of.info), seenUs, []).lanes.find(({ name }) => name === lane)!;
  return bars.map(({ label, fromUs, toUs }) => `${fromUs / 1e3}-${toUs / 1e3} ${label}`);
}

test("shows the holders and waiters of a lock until it is released or its node crashes", async () => {
  const text = `cluster: { nodes: 1, program: transactional, options: { operationTime: 10ms }, disk: { fsyncLatency: 2ms } }
workload:
  kind: transactions
  style: rw-register
  clients: 2
  script: [{ at: 9ms, client: c1, txn: [[r, x], [r, y]] }, { at: 14ms, client: c2, txn: [[w, x, 1]] }]
run: { until: 50ms }
view: { figure: { kind: history, annotations: [lock], to: 50ms } }`;
  const locked = await run(text);
  expect(barsOf(locked, "lock on x")).toEqual([
    "20-25 shared (c1)",
    "25-30 c2 waits",
    "30-32 exclusive (c2)",
  ]);
  expect(barsOf(locked, "lock on x", 22_000)).toEqual(["20-22 shared (c1)"]);
  const crashed = await run(`${text}\nfaults: [{ at: 23ms, crash: n1 }]`);
  expect(barsOf(crashed, "lock on x")).toEqual(["20-23 shared (c1)"]);
});

test.each([
  ["10ms", "20-511 prepared: blocked for 491 ms"],
  ["100ms", "20-25 prepared"],
])("marks a participant as blocked only while it waits for a crashed coordinator: %s", async (at, bar) => {
  const commit = await run(`cluster: { nodes: 2, program: two-phase-commit, disk: { fsyncLatency: 1ms } }
faults: [{ at: ${at}, crash: n1, for: 500ms }]
run: { until: 1s }`);
  expect(barsOf(commit, "n2")[1]).toBe(bar);
});

test("assigns a latency to the bucket whose range contains it", () => {
  for (const us of [1, 999, 1_000, 1_584, 1_585, 47_000, 1_000_000, 3_999_999]) {
    expect(bucketLowerBoundUs(bucketOf(us))).toBeLessThanOrEqual(us * (1 + 1e-9));
    expect(bucketLowerBoundUs(bucketOf(us) + 1)).toBeGreaterThan(us);
  }
});

test.each([
  ["kind: time-series, variants: [{ name: A }, { name: B }]", "`variants` requires `series` with one line"],
  ["kind: time-series, series: [goodput], variants: [{ name: A }, { name: A }]", "a different `name`"],
  ["kind: time-series, series: [goodput], variants: [{ name: A }, { name: B, with: { rat: 1/s } }]", "rat"],
  ["kind: history, series: [goodput]", "a history figure has no `series`"],
  ["kind: history, relativeTo: 1s", "`relativeTo` requires a program that timestamps events"],
  ["kind: history, trace: { q: 1s }", 'unknown client group "q"'],
  ["kind: history, annotations: [vote]", 'unknown annotation "vote"'],
  ["kind: history, lanes: [q]", 'unknown node, system or client group "q"'],
  ["kind: history, from: 2s, to: 1s", "`to` must be later than `from`"],
  ["kind: time-series, series: [godput]", 'unknown series "godput"'],
  ["kind: time-series, series: [goodput for p]", "malformed series"],
  ["kind: time-series, series: [goodput of s]", "`goodput` requires a client or client group"],
  ["kind: time-series, series: [hit-ratio of s]", '"s" does not report `hit-ratio`'],
  ["kind: time-series, series: [goodput, latency-p99]", "have different units"],
  ["kind: time-series, series: [latency-p99], cumulative: true", "`cumulative` requires"],
  ["kind: time-series, interval: 150ms", "multiple of 100ms"],
  ["kind: curve, metrics: [goodput]", "requires `vary` with one parameter"],
  ["kind: curve, vary: { rate: [1/s, 2/s] }", "requires `metrics`"],
  ["kind: curve, vary: { load: [1/s, 2/s] }, metrics: [goodput]", '"load" is not declared under `params`'],
  ["kind: heat-map, vary: { rate: [1/s, 2/s] }, metrics: [goodput]", "two parameters"],
])("rejects the figure { %s }", async (figure, problem) => {
  const { opened } = await open(`${PAUSED}\nview: { figure: { ${figure} } }`);
  expect(opened.ok ? "accepted" : opened.error[0]!.problem).toContain(problem);
});

test("counts delivery violations by start time once the verdicts are known", async () => {
  const paused = await run(PAUSED);
  const spec = { series: ["delivery-violations"], interval: 2e6, cumulative: true };
  const totals = (of: RunSoFar) => timeSeriesOf(of, spec, Infinity).series[0]!.values;
  const check = {
    name: "at-least-once",
    description: "",
    verdict: "invalid",
    why: "",
    violationTimesUs: [5e6, 2.5e6, 3e6],
  } as const;
  expect(totals(paused)).toEqual([0, 0, 0, 0]);
  expect(totals({ ...paused, checks: [] })).toEqual([]);
  expect(totals({ ...paused, checks: [check] })).toEqual([0, 2, 3, 3]);
});

test.each([
  [1, "200 ms peak", "Queue length"],
  [2, "Sum over replicas (200 ms peaks)", "Queue length, sum of node peaks"],
])("labels the queue length of %i replicas as %s", async (replicas, label, title) => {
  const paused = await run(PAUSED.replace("concurrency: 2", `replicas: ${replicas}, concurrency: 2`));
  const standard = timeSeriesOf(paused, standardCharts(paused).main[2]!, Infinity);
  expect([standard.title, standard.series[0]!.label]).toEqual(["Queue length at s", label]);
  expect(timeSeriesOf(paused, { series: ["queue-length as Waiting"] }, Infinity).title).toBe(title);
});

test("says whose data each standard chart shows, and prefers the bottleneck to the longest queue", async () => {
  const chain = await run(PAUSED.replace("constant(10ms) }", "1ms, calls: db }, db: { serviceTime: 1ms }"));
  expect(standardCharts(chain).main[2]!.title).toBe("Queue length at s");
  const { main, more } = standardCharts(chain, undefined, "db");
  expect(main.map(({ title }) => title)).toEqual([
    "Load and goodput at clients",
    "Latency at clients",
    "Queue length at db",
  ]);
  for (const { title } of more) expect(title).toMatch(/ at (clients|db)$/);
});

test("counts reads without the writes", async () => {
  const scripted = await run(`cluster: { nodes: 1, program: single-node }
workload: { clients: 1, script: [{ at: 100ms, client: c1, write: [x, 1] }, { at: 200ms, client: c1, read: x }] }
run: { until: 2s }`);
  expect(valuesAt(scripted, ["goodput", "reads"], 1)).toEqual([2, 1]);
});

test.each(["history", "time-series"] as const)("a %s that ends early shows nothing later", async (kind) => {
  const whole = await run(`cluster: { nodes: 3, program: quorum }
workload: { clients: 1, script: [{ at: 3.2s, client: c1, read: x }, { at: 6s, client: c1, read: x }] }
faults: [{ at: 3s, crash: n2 }, { at: 5s, crash: n1 }]
run: { until: 7s }`);
  const chart = runChartOf(whole, figureUntil(whole, { kind, series: ["goodput"] }, 3.2e6)!, 3.2e6);
  expect(chart.faults.map(({ label }) => label)).toEqual(["n2 crashed"]);
  expect(("lanes" in chart ? chart.toUs : chart.untilUs) / 1e6).toBeCloseTo(3.2);
  expect(chart.fromUs).toBeLessThan(3.2e6);
  expect(figureUntil(whole, { kind, from: 4e6 }, 3.2e6)).toBeUndefined();
});

test("draws the errors of servers and of clients in different colors", async () => {
  const { series } = timeSeriesOf(await run(PAUSED), { series: ["server-errors of s", "errors"] }, Infinity);
  expect(series.map(({ tone }) => tone)).toEqual([undefined, "fault"]);
});

test("draws the mean of the measurements in each interval over their series", async () => {
  const observed = "{ goodput of p: [[1s, 10], [3s, 30]], errors: [[0s, 1]] }";
  const paused = await run(`${PAUSED}\nview: { observed: ${observed} }`);
  const { series } = timeSeriesOf(paused, { series: ["goodput"], interval: 1e6 }, 4e6);
  expect(series[1]).toMatchObject({ label: "Goodput, observed", values: [undefined, 15, 25, undefined] });
  // The default charts have goodput, but not errors.
  expect(
    standardCharts(paused)
      .main.map(({ title }) => title)
      .slice(0, 2),
  ).toEqual(["Simulated and observed errors", "Load and goodput at clients"]);
});

test.each([
  ["clients", "", "s"],
  ["a service", "front: { calls: s, concurrency: 1000, serviceTime: 1ms, policy: { timeout: 1s } }", "front"],
  ["a load balancer", "front: { program: load-balancer, calls: s }", "front"],
])("keeps the offered load from %s while no replica is ready", async (_name, front, calls) => {
  const outage = await run(`services:
  ${front}
  s: { replicas: 2, startupTime: 60s, endpoints: { get: { crashRate: 100% } } }
clients: { p: { calls: ${calls}, rate: 100/s, arrivals: constant, policy: { timeout: 1s } } }
run: { until: 10s }`);
  const series = ["offered-load", "offered-load of s", "offered-load of s1", "goodput"];
  expect(valuesAt(outage, series, 8)).toEqual([100, 100, 0, 0]);
});

test("counts the holders of a lock as holders, and does not call a store of one node a primary", async () => {
  const locked = await run(`
services:
  api: { locks: { row: {} }, endpoints: { get: { lock: row, call: db.read } } }
  db: { program: single-node, nodes: 1 }
clients: { users: { calls: api, rate: 10/s } }
run: { until: 1s }`);
  expect(timeSeriesOf(locked, { series: ["resource-holders of api"] }, 1e6).unit).toBe("holders");
  const db = locked.info.nodes.findIndex(({ group }) => group === "db");
  expect(locked.data.nodes.phases(db).at(-1)!.role).toBe("store");
});
