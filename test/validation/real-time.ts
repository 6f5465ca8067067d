/** Polling, long polling and push, compared with closed-form results and with gRPC's connection backoff. */
import type { Published } from "./published.ts";
import { toPublished, type ExactFigure, type Row } from "./queues.ts";

const SECONDS = 400;

/** One subscriber receives a Poisson stream of messages. The start, at which it connects, is not measured. */
function delivery(
  subscriber: string,
  source: string,
  [perSecond, rttMs]: readonly [number, number],
  delayMs: number,
  requestsPerSecond?: number,
): Row {
  const requests: ExactFigure = {
    metric: "subscriber-requests from 10s",
    expected: requestsPerSecond ?? 0,
    within: "2%",
    scale: 1 / SECONDS,
  };
  return {
    what: `delivery of ${perSecond}/s over an RTT of ${rttMs} ms, ${subscriber}`,
    source,
    services: `s: { program: push-server, heartbeatInterval: 1h }, u: { program: subscribers, calls: s, ${subscriber} }`,
    clients: `people: { calls: s, rate: ${perSecond}/s, mix: { write: 100 }, policy: {} }`,
    network: `latency: ${rttMs / 2}ms`,
    checks: "subscribers/monotonic-delivery",
    runs: 20,
    until: `${10 + SECONDS}s`,
    figures: [
      { metric: "delivery-latency mean from 10s", expected: delayMs, within: "2%" },
      ...(requestsPerSecond === undefined ? [] : [requests]),
    ],
  };
}

/** A cycle is a round trip R, and a wait if no message arrived in it. The messages that arrive in it wait R/2 on average. */
function longPolling(perSecond: number, rttMs: number): Row {
  const cycleMs = rttMs + (1_000 * Math.exp((-perSecond * rttMs) / 1_000)) / perSecond;
  const delayMs = (rttMs / 2) * (1 + rttMs / cycleMs);
  return delivery(
    "method: long-polling",
    "cycle R + e^(−λR)/λ",
    [perSecond, rttMs],
    delayMs,
    1_000 / cycleMs,
  );
}

/** The server is down from 10 s to 40 s. The times of the attempts are those of a clock that starts at the crash. */
const ATTEMPTS_MS = [0, 1_000, 2_600, 5_160, 9_256, 15_809.6, 26_295.36, 43_072.576];

const exactly = (metric: string, expected: number): ExactFigure => ({ metric, expected, within: "0.0001%" });

const rows: readonly Row[] = [
  delivery("method: websocket", "R/2", [5, 100], 50),
  delivery("method: sse", "R/2", [5, 100], 50),
  longPolling(5, 100),
  longPolling(8, 300),
  delivery("method: polling, pollInterval: 5s", "T/2 + R/2", [5, 100], 2_550, 0.2),
  {
    what: "gRPC connection backoff without jitter, outage of 30 s",
    source: "1 s × 1.6ⁿ",
    services:
      "s: { program: push-server }, u: { program: subscribers, calls: s, reconnect: { preset: grpc, jitter: 100% } }",
    clients: "people: { calls: s, rate: 1/s, mix: { write: 100 }, policy: {} }",
    network: "latency: 0, connections: {}",
    faults: "{ at: 10s, crash: s, for: 30s }",
    checks: "subscribers/monotonic-delivery",
    runs: 2,
    until: "60s",
    figures: [
      ...ATTEMPTS_MS.map((timeMs, index) =>
        exactly(`time-until reconnects >= ${index + 1}`, 10_000 + timeMs),
      ),
      exactly("time-until connected-subscribers >= 1 from 11s", ATTEMPTS_MS.at(-1)! - 1_000),
      exactly("reconnects", ATTEMPTS_MS.length),
    ],
  },
];

export const realTime: readonly Published[] = rows.map(toPublished);
