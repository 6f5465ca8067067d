/** Probes, rollouts and autoscaling, compared with closed-form results. */
import type { Published } from "./published.ts";
import { openLoopClients, toPublished, type Row } from "./queues.ts";

const NO_LOAD = openLoopClients("0.0001/s");
const BAD_BUILD = "replicas: 10, concurrency: 100, serviceTime: 0, versions: { v2: { errorRate: 20% } }";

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
  // The upper tail of the binomial distribution. Each second is one analysis.
  ...[
    { errorRate: "1%", seconds: 6_000, expected: 3.11, within: "10%" as const },
    { errorRate: "3%", seconds: 200, expected: 93.31, within: "3%" as const },
  ].map(({ errorRate, seconds, ...figure }) => ({
    what: `a gate of 10 errors in 500, error rate ${errorRate}`,
    source: "binomial",
    services: `s: { concurrency: 100, serviceTime: 0, errorRate: ${errorRate} }`,
    clients: openLoopClients("500/s", "arrivals: constant, policy: {}"),
    controllers:
      "gate: { when: metric(server-errors) >= 10, interval: 1s, repeatInterval: 1ms, do: { heal: all } }",
    runs: 2,
    until: `${seconds}s`,
    figures: [{ metric: "rule-triggers", scale: 100 / seconds, ...figure }],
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
];

export const replicaSets: readonly Published[] = rows.map(toPublished);
