/** Push servers and subscribers with random options, networks and faults. */
import { expect, test } from "vitest";
import { FuzzRandom } from "../../src/experiments/fuzz/random.ts";
import { createRun } from "../../src/scenario/index.ts";
import { METHODS } from "../../src/services/push/messages.ts";
import { scaledRuns } from "../thorough.ts";
import { checkRun } from "./check-run.ts";
import { parse } from "./components.ts";
import type { Generated } from "./draw-scenario.ts";

const COUNT = 5;
const NETWORKS = [
  { latency: "1ms..40ms" },
  { latency: "1ms..40ms", duplicate: "20%" },
  { latency: "1ms..40ms", connections: { timeout: "500ms" } },
];
const FAULTS = [
  { crash: "s1" },
  { crash: "s" },
  { pause: "s1" },
  { pause: "u1" },
  { isolate: "s1" },
  { isolate: "u2" },
  { "packet-loss": ["s1", "u1"], probability: "30%" },
];

/** Messages are published from 1 s to 3 s. The faults end by then, and the subscribers have time to catch up. */
function draw(method: string, seed: number): { readonly data: Generated; readonly isLossless: boolean } {
  const random = new FuzzRandom(`${method} ${seed}`, "push");
  const limits = random.pick([
    {},
    { sendBuffer: 2 },
    { sendBuffer: 2, slowConsumer: "drop" },
    { replaySize: 2 },
  ]);
  const resume = random.pick([true, true, false]);
  const data = {
    lightcone: 2,
    title: "Push",
    seed,
    services: {
      s: {
        program: "push-server",
        replicas: random.between(1, 3),
        heartbeatInterval: "300ms",
        ...limits,
        ...random.pick([{}, { acceptTime: "5ms", pollTime: "1ms", deliveryTime: "exponential(100us)" }]),
      },
      u: {
        program: "subscribers",
        calls: "s",
        count: COUNT,
        replicas: 2,
        method,
        pollInterval: "200ms",
        timeout: "200ms",
        resume,
        reconnect: {
          preset: random.pick(["grpc", "socket.io"]),
          initialBackoff: "50ms",
          maxBackoff: "200ms",
        },
        ...random.pick([{}, { processingTime: "exponential(30ms)" }]),
      },
    },
    clients: { p: { calls: "s", rate: "15/s", from: "1s", until: "3s", mix: { write: 1 } } },
    network: random.pick(NETWORKS),
    faults: [1, 2].map(() => ({
      ...random.pick(FAULTS),
      at: `${random.between(1_000, 2_400)}ms`,
      for: `${random.between(10, 600)}ms`,
    })),
    run: { until: "9s", limits: { events: 100_000 } },
    metrics: ["messages-published", "messages-delivered", "messages-missed", "connected-subscribers"],
  };
  return {
    data,
    isLossless: resume && !("replaySize" in limits || "slowConsumer" in limits),
  };
}

test.each(METHODS)("%s accounts for every message under faults, and resumes from checkpoints", (method) => {
  for (let seed = 1; seed <= scaledRuns(50); seed++) {
    const { data, isLossless } = draw(method, seed);
    const text = JSON.stringify(data);
    expect(checkRun(data).failures, text).toEqual([]);

    const whole = createRun(parse(data));
    whole.advance({ untilUs: 2_000_000 });
    const resumed = createRun(whole.scenario, { from: whole.cluster.checkpoint() });
    for (const run of [whole, resumed]) run.advance();
    expect(resumed.cluster.stateHash(), text).toBe(whole.cluster.stateHash());

    const { metrics } = whole.result({ omitsRecovery: true });
    const [published, delivered, missed, connected] = Object.values(metrics) as [
      number,
      number,
      number,
      number,
    ];
    expect(connected, text).toBe(COUNT);
    // Dropped messages at the end of the log are not followed by a response that would reveal the gap.
    const unnoticed = COUNT * published - delivered - missed;
    expect(text.includes('"drop"') ? Math.min(0, unnoticed) : unnoticed, text).toBe(0);
    expect(isLossless ? missed : 0, text).toBe(0);
  }
});
