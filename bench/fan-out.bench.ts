import { createRun } from "../src/scenario/index.ts";
import { cpuMs, scaled } from "./measure.ts";
import { scenarioOf } from "./models/scenario.ts";
import { reportFigure } from "./row.ts";

const SIZES = [1_000, 100_000];
/** The number of messages in the larger run. Both runs make the same number of deliveries. */
const messages = Math.max(2, scaled(10));

/** Returns the CPU time per delivery in µs, without the first second, in which the subscribers connect. */
function measure(count: number, server: string, latency: string): number {
  const seconds = (messages * SIZES.at(-1)!) / count;
  const run = createRun(
    scenarioOf(`lightcone: 2
title: Fan-out
services:
  gateway: { program: push-server, heartbeatInterval: 1h, ${server} }
  phones: { program: subscribers, calls: gateway, count: ${count} }
clients: { chat: { calls: gateway, rate: 1/s, arrivals: constant, mix: { write: 100 } } }
network: { latency: ${latency} }
run: { until: ${seconds + 0.9}s, record: metrics }
metrics: [messages-delivered]
`),
  );
  run.advance({ untilUs: 900_000 });
  const startMs = cpuMs();
  run.advance();
  const elapsedMs = cpuMs() - startMs;
  return (1_000 * elapsedMs) / run.result({ omitsRecovery: true }).metrics["messages-delivered"]!;
}

const cases = [
  ["sent at once", "", "10ms..30ms"],
  ["sent one by one", "deliveryTime: 5us", "10ms..30ms"],
  ["over connections", "", "10ms..30ms, connections: {}"],
] as const;

for (const [name, server, latency] of cases) {
  const rounds = [1, 2, 3].map(() => SIZES.map((count) => measure(count, server, latency)));
  const [small, large] = SIZES.map((_, at) => Math.min(...rounds.map((round) => round[at]!)));
  reportFigure({
    what: `CPU time per delivery to 100,000 subscribers, ${name}, compared with 1,000`,
    value: large! / small!,
    unit: "×",
    atMost: 2,
    comparison: `${large!.toFixed(2)} µs, ${small!.toFixed(2)} µs with 1,000`,
  });
}
