/** Probes, rollouts and autoscaling, compared with closed-form results. */
import type { Published } from "./published.ts";
import { openLoopClients, toPublished, type ExactFigure, type Row } from "./queues.ts";

const NO_LOAD = openLoopClients("0.0001/s");
const BAD_BUILD = "replicas: 10, concurrency: 100, serviceTime: 0, versions: { v2: { errorRate: 20% } }";
const FAILOVER = "policy: { preset: failover }";
const FAILURES = "failures: { mtbf: 99min, mttr: 1min }";

/** An autoscaled service that rejects the excess load. */
const overloaded = (autoscale: string): string =>
  `s: { program: load-balancer, calls: api, algorithm: least-connections }, api: { replicas: 2, maxReplicas: 50, serviceTime: constant(20ms), maxInFlight: 3, autoscale: { ${autoscale}, behavior: {} } }`;

const desiredAfterEachDecision = (counts: readonly number[]): ExactFigure[] =>
  counts.map((expected, step) => ({
    metric: `desired-replicas mean from ${15 * step + 16}s to ${15 * step + 19}s`,
    expected,
    within: "0.01%",
  }));

const rows: readonly Row[] = [
  {
    // The first failed probe starts a uniform 0 to 10 s after the hang, and the third times out 21 s later.
    what: "time from a hang to the restart, default probe",
    source: "Kubernetes probes",
    services: "s: { replicas: 50, startupTime: 1h, livenessProbe: {} }",
    clients: NO_LOAD,
    faults: "{ at: 20s, pause: s }",
    runs: 20,
    until: "60s",
    figures: [
      { metric: "ready-replicas mean from 20s", expected: 26, within: "1.5%", scale: 40 / 50 },
      { metric: "restarts from 40.9s to 51s", expected: 50, within: "0.01%" },
    ],
  },
  {
    // Three consecutive failures take (1 − p³) / ((1 − p) p³) = 1,110 probes on average.
    what: "false restarts if 10% of the probes fail",
    source: "runs of failures",
    services:
      's: { replicas: 10, serviceTime: "mix(90% 0, 10% 20ms)", livenessProbe: { interval: 1s, timeout: 10ms, initialDelay: 1s }, restartBackoff: { initialBackoff: 0 } }',
    clients: NO_LOAD,
    runs: 100,
    until: "2220s",
    figures: [{ metric: "restarts", expected: 20, within: "7%" }],
  },
  {
    what: "a bad build for 60 s, blue/green",
    source: "exposure",
    services: `s: { ${BAD_BUILD} }`,
    clients: openLoopClients("100/s"),
    faults:
      "{ at: 0s, deploy: s, version: v2, blueGreen: { scaleDownDelay: 5min } }, { at: 60s, deploy: s, version: v1, blueGreen: {} }",
    runs: 20,
    until: "70s",
    figures: [{ metric: "operations-fail", expected: 1_200, within: "3%" }],
  },
  {
    // The new version gets 10, 20, 30 and 40% of the requests, for 15 s each.
    what: "a bad build for 60 s, one of 10 replicas per 15 s",
    source: "exposure",
    services: `s: { ${BAD_BUILD}, startupTime: constant(15s) }`,
    clients: openLoopClients("100/s"),
    faults: "{ at: 0s, deploy: s, version: v2, rolling: { maxSurge: 1, maxUnavailable: 0 } }",
    runs: 40,
    until: "75s",
    figures: [{ metric: "operations-fail", expected: 300, within: "3%" }],
  },
  {
    what: "a bad build for 60 s, 5% canary",
    source: "exposure",
    services: `s: { ${BAD_BUILD} }`,
    clients: openLoopClients("100/s"),
    faults:
      "{ at: 0s, deploy: s, version: v2, canary: { steps: [5%], pause: 60s, rollbackIf: metric(server-error-rate of s.v2) > 2% } }",
    runs: 100,
    until: "65s",
    figures: [{ metric: "operations-fail", expected: 60, within: "3%" }],
  },
  {
    what: "a bad build for 60 s, shadow",
    source: "exposure",
    services: `s: { program: load-balancer, calls: api }, api: { ${BAD_BUILD} }`,
    clients: openLoopClients("100/s"),
    faults: "{ at: 0s, deploy: api, version: v2, shadow: {} }",
    runs: 20,
    until: "60s",
    figures: [
      { metric: "operations-fail", expected: 0, within: "0.001" },
      { metric: "server-errors of api.v2", expected: 1_200, within: "3%" },
    ],
  },
  // The upper tail of the binomial distribution. Each second is one analysis.
  ...[
    { errorRate: "1%", runs: 28_000, expected: 3.11 },
    { errorRate: "3%", runs: 160, expected: 93.31 },
  ].map(({ errorRate, runs, expected }) => ({
    what: `a gate of 10 errors in 500, error rate ${errorRate}`,
    source: "binomial",
    services: `s: { concurrency: 100, serviceTime: 0, errorRate: ${errorRate} }`,
    clients: openLoopClients("500/s", "arrivals: constant, policy: {}"),
    controllers:
      "gate: { when: metric(server-errors) >= 10, interval: 1s, repeatInterval: 1ms, do: { heal: all } }",
    runs,
    until: "5s",
    figures: [{ metric: "rule-triggers", expected, within: "3%" as const, scale: 100 / 5 }],
  })),
  {
    what: "bounds of a default rolling update of 10",
    source: "Kubernetes Deployment",
    services: `s: { ${BAD_BUILD}, startupTime: exponential(10s) }`,
    clients: NO_LOAD,
    faults: "{ at: 1s, deploy: s, version: v2 }",
    runs: 20,
    until: "300s",
    figures: [
      { metric: "replicas max", expected: 13, within: "0.01%" },
      { metric: "ready-replicas min", expected: 8, within: "0.01%" },
    ],
  },
  {
    // The backlog grows by 50 requests per second for 60 s, and then shrinks as fast.
    what: "150/s, capacity from 100/s to 200/s after 60 s",
    source: "fluid model",
    services:
      "s: { program: load-balancer, calls: api, connections: { max: 1, queueTimeout: 1h }, policy: { timeout: 1h } }, api: { replicas: 10, maxReplicas: 20, serviceTime: constant(100ms), startupTime: constant(60s) }",
    clients: openLoopClients("150/s", "arrivals: constant, policy: {}"),
    faults: "{ at: 0s, scale: api, to: 20 }",
    runs: 2,
    until: "130s",
    figures: [
      { metric: "queue-length max of s", expected: 3_000, within: "1%" },
      { metric: "time-until queue-length <= 0 of s from 60s", expected: 60, within: "1%", scale: 1 / 1000 },
    ],
  },
  {
    // The work would fill 28 replicas, and a replica at 70% serves 35 requests per second.
    what: "autoscaling from 2 replicas by request rate",
    source: "Kubernetes HPA",
    services: overloaded("metric: request-rate, target: 35.5/s"),
    clients: openLoopClients("1400/s", "arrivals: constant, policy: {}"),
    runs: 2,
    until: "80s",
    figures: desiredAfterEachDecision([6, 12, 24, 40, 40]),
  },
  {
    // Utilization cannot exceed 100%, so each step multiplies the replicas by at most 100 / 70.
    what: "autoscaling from 2 replicas by utilization",
    source: "Kubernetes HPA",
    services: overloaded("target: 70%"),
    clients: openLoopClients("1400/s", "arrivals: constant, policy: {}"),
    runs: 2,
    until: "110s",
    figures: desiredAfterEachDecision([3, 5, 8, 12, 18, 26, 38]),
  },
  {
    // Only a cold start takes time, so the mean latency is the fraction of cold starts times 1 ms.
    what: "cold starts, a call per 5 min, warm for 10 min",
    source: "e^(−λT)",
    services: "s: { serviceTime: 0, coldStart: constant(1ms), idleTimeout: 10min }",
    clients: openLoopClients("12/h"),
    runs: 20,
    until: "1000h",
    figures: [{ metric: "latency mean", expected: 13.53, within: "0.3", scale: 100 }],
  },
  {
    what: "1 of 1 nodes, each down 1% of the time",
    source: "k of n",
    services: `s: { serviceTime: 0, ${FAILURES} }`,
    clients: openLoopClients("6/h", "policy: { timeout: 1ms }"),
    runs: 20,
    until: "1500h",
    figures: [{ metric: "error-rate", expected: 1, within: "0.1", scale: 100 }],
  },
  {
    what: "1 of 2 nodes, each down 1% of the time",
    source: "k of n",
    services: `s: { replicas: 2, serviceTime: 0, ${FAILURES} }`,
    clients: openLoopClients("30/h", FAILOVER),
    runs: 160,
    until: "2000h",
    figures: [{ metric: "error-rate", expected: 0.01, within: "0.001", scale: 100 }],
  },
  {
    what: "2 of 3 nodes, each down 1% of the time",
    source: "k of n",
    services: `s: { program: abd, nodes: 3, ${FAILURES} }`,
    clients: openLoopClients("12/h", FAILOVER),
    checks: "",
    runs: 120,
    until: "1800h",
    figures: [{ metric: "error-rate", expected: 0.0298, within: "0.00298", scale: 100 }],
  },
  {
    // Each replica is up for 99 s, and then needs 1 s for its repair and 10 s for its startup. The next failure can
    // interrupt the startup, so it is ready for the fraction 0.99 e^(−10 / 99) of the time.
    what: "ready replicas of 5, with failures and a startup",
    source: "renewal theory",
    services:
      "s: { replicas: 5, maxReplicas: 10, startupTime: constant(10s), failures: { mtbf: 99s, mttr: 1s } }",
    clients: NO_LOAD,
    runs: 10,
    until: "10000s",
    figures: [{ metric: "ready-replicas mean", expected: 4.4744, within: "0.5%" }],
  },
];

export const replicaSets: readonly Published[] = rows.map(toPublished);
