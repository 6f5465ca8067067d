/** Generated scenarios whose connections have a `protocol`. Independently drawn keys would rarely be valid together. */
import { expect, test } from "vitest";
import { valuesOf } from "../../src/base/index.ts";
import { FuzzRandom } from "../../src/experiments/fuzz/random.ts";
import { Cluster, EventKind, pendingMessages } from "../../src/runtime/index.ts";
import { createRun } from "../../src/scenario/index.ts";
import { transportFields, transportProblems } from "../../src/transport/index.ts";
import { scaledRuns } from "../thorough.ts";
import { checkRun } from "./check-run.ts";
import { parse, tryParse } from "./components.ts";
import { drawScenario, type Generated } from "./draw-scenario.ts";
import type { Data } from "./draw-value.ts";

const VALUES: Record<keyof typeof transportFields, readonly unknown[]> = {
  protocol: ["tcp", "http1.1", "http2", "http3"],
  tls: [1.2, 1.3, "1.3"],
  resumption: ["tickets", "0-rtt"],
  handshakeCpuTime: ["1ms", "20ms"],
  resumptionCpuTime: ["0", "1ms"],
  maxConnections: [1, 2, 5],
  maxStreams: [1, 3],
  maxRequests: [1, 2, 10],
  onGoaway: ["resend", "fail"],
  streamWindow: ["1kB", "20kB"],
  connectionWindow: ["1kB", "64kB"],
  streamScheduling: ["round-robin", "fifo"],
  congestion: ["reno", "cubic"],
  fastConvergence: [true, false],
  initialWindow: [1, 32],
  segmentSize: ["500B", "9kB"],
  slowStartAfterIdle: [true, false],
  lossInterval: [7, 100],
};
const TIMERS = {
  maxAge: ["300ms"],
  idleTimeout: ["150ms"],
  timeout: ["500ms"],
  closeOnTimeout: [true],
  keepalive: [{ interval: "200ms", timeout: "300ms" }],
};

function drawConnections(random: FuzzRandom, values: Record<string, readonly unknown[]>): Data {
  let connections: Data = { protocol: random.pick(VALUES.protocol) };
  for (const [key, choices] of Object.entries(values)) {
    const extended = { [key]: random.pick(choices), ...connections };
    if (random.chance(key in TIMERS ? 0.2 : 0.5) && transportProblems(extended).length === 0)
      connections = extended;
  }
  return connections;
}

test("any components stay correct over any protocol, and resume from checkpoints", () => {
  let handshakes = 0;
  for (let seed = 1; seed <= scaledRuns(200); seed++) {
    const base = drawScenario(seed);
    const connections = drawConnections(new FuzzRandom(`${seed}`, "transport"), { ...VALUES, ...TIMERS });
    const data: Generated = { ...base, network: { ...base.network, connections } };
    if (tryParse(data) === undefined) continue;
    expect(checkRun(data).failures, JSON.stringify(data)).toEqual([]);

    const whole = createRun(parse(data));
    whole.advance({ untilUs: 700_000 });
    const { spec } = whole.cluster;
    const resumed = createRun(whole.scenario, { from: whole.cluster.checkpoint() });
    const traced = Cluster.create({ ...spec, recordsSpans: true }, whole.seed, "full");
    for (const run of [whole, resumed]) run.advance();
    traced.run(spec.untilUs, whole.cluster.events);
    for (const other of [resumed.cluster, traced])
      expect(other.fingerprint(), JSON.stringify(data)).toBe(whole.cluster.fingerprint());
    handshakes += whole.cluster.connections!.transport!.counts.handshakes;
  }
  expect(handshakes).toBeGreaterThan(0);
});

test("after faults, every request ends, no message is left over, and new requests succeed", () => {
  for (let seed = 1; seed <= scaledRuns(600); seed++) {
    const random = new FuzzRandom(`${seed}`, "transport");
    const fault = () => ({
      at: `${random.between(100, 1500)}ms`,
      for: `${random.between(10, 500)}ms`,
      ...random.pick([
        { crash: "s1" },
        { crash: "app1" },
        { pause: "s1" },
        { pause: "app1" },
        { cut: ["app", "s"] },
        { "packet-loss": ["s", "app"], probability: "40%" },
      ]),
    });
    const policy = random.pick([
      {},
      { timeout: "80ms", propagateCancellation: true, retry: { maxAttempts: 2 } },
      { hedging: { delay: "20ms" } },
    ]);
    const data = {
      lightcone: 2,
      title: "Transport",
      seed,
      services: {
        app: {
          concurrency: 100,
          cores: 2,
          policy,
          endpoints: { busy: { call: "s", repeat: 3, concurrency: 3 }, calm: { call: "s", policy: {} } },
        },
        s: {
          concurrency: 100,
          cores: 1,
          cancellable: true,
          serviceTime: "exponential(2ms)",
          requestSize: random.pick(["100B", "5kB"]),
          responseSize: random.pick(["100B", "40kB"]),
        },
      },
      clients: {
        early: { calls: "app.busy", count: 2, rate: "10/s", until: "2s", policy: {} },
        late: {
          calls: "app.calm",
          rate: "1/s",
          arrivals: "constant",
          from: "200s",
          maxOperations: 1,
          policy: {},
        },
      },
      network: {
        latency: "1ms..5ms",
        ...(random.chance(0.3) && { bandwidth: "5MB/s" }),
        connections: drawConnections(random, VALUES),
      },
      faults: [fault(), fault()],
      run: { until: "220s" },
      checks: [],
      metrics: ["availability of late"],
    };
    const run = createRun(parse(data));
    run.advance();
    const { cluster } = run;
    const message = JSON.stringify(data);
    expect(pendingMessages(cluster), message).toEqual([]);
    expect(cluster.arrivals[EventKind.deliver], message).toBeGreaterThan(0);
    const open = valuesOf(cluster.history).reduce((sum, { type }) => sum + (type === "invoke" ? 1 : -1), 0);
    expect(open, message).toBe(0);
    expect(run.result({ omitsRecovery: true }).metrics["availability of late"], message).toBe(1);
  }
});
