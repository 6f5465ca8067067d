/** Handshakes, congestion control and multiplexing, compared with the RFCs and with measurements on Linux. */
import type { Published } from "./published.ts";
import { percentageOf, toPublished, type Row } from "./queues.ts";

const linkOf = (connections: string, more = ""): string =>
  `latency: 50ms, connections: { ${connections} }${more}`;

/** Sends requests one at a time over a link with a round trip of 100 ms, and expects the round trips of the last. */
function transfer(
  what: string,
  source: string,
  connections: string,
  size: string,
  [expected, within = 0.001]: readonly [number, number?],
  { requests = 1, pause = "0" } = {},
): Row {
  return {
    what,
    source,
    services: `s: { serviceTime: 0, responseSize: ${size} }`,
    clients: `people: { calls: s, count: 1, thinkTime: ${pause}, maxOperations: ${requests}, mix: { read: 100 }, policy: {} }`,
    network: linkOf(connections),
    record: "full",
    runs: 2,
    until: "20s",
    figures: [{ metric: "latency min", expected, within: `${within}`, scale: 1 / 100 }],
  };
}

const [TCP, TLS12, TLS13] = ["", ", tls: 1.2", ", tls: 1.3"].map((tls) => `protocol: http1.1${tls}`) as [
  string,
  string,
  string,
];
const SECOND = { requests: 2 };

const firstByte = (what: string, connections: string, roundTrips: number, requests = 1): Row =>
  transfer(
    `round trips to the first byte, ${what}`,
    "RFC 5246, 8446, 9001",
    connections,
    "1kB",
    [roundTrips],
    { requests, pause: "2s" },
  );

/** Round trips to the last byte of a cold GET from nginx 1.31 with CUBIC. */
const MEASURED = [
  ["TCP", TCP, { "14kB": 3, "100kB": 5, "1MB": 8.1 }],
  ["TLS 1.2", TLS12, { "14kB": 4, "100kB": 6.5, "1MB": 10.4 }],
  ["TLS 1.3", TLS13, { "14kB": 4, "100kB": 6, "1MB": 9.2 }],
] as const;

/** Fetches a list and then its 50 items, over open connections with a round trip of 20 ms. */
function page(what: string, connections: string, items: string, ms: number): Row {
  return {
    what: `a list and 50 items over HTTP, ${what}`,
    source: "round trips",
    services: `app: { policy: {}, endpoints: { page: [s, { call: s, repeat: 50, ${items} }] } }, s: { concurrency: 100, serviceTime: 0 }`,
    clients: "people: { calls: app.page, count: 1, thinkTime: 0, policy: {} }",
    network: `latency: 10ms, connections: { ${connections} }, clients: { latency: 0 }`,
    record: "full",
    runs: 2,
    until: "4s",
    figures: [{ metric: "latency mean from 1.5s", expected: ms, within: "0.1%" }],
  };
}

/**
 * Downloads 200,000 segments at a time. The first downloads, in which slow start overshoots, are not measured. If the
 * number of round trips is within 9%, the mean window is within 10%.
 */
function meanWindow(congestion: string, segments: number): Row {
  return {
    what: `mean window when every 10,000th segment is lost, ${congestion}`,
    source: "RFC 9438, 5.1",
    services: "s: { serviceTime: 0, responseSize: 292MB }",
    clients: "people: { calls: s, count: 1, thinkTime: 0, mix: { read: 100 }, policy: {} }",
    network: linkOf(`protocol: tcp, lossInterval: 10000, ${congestion}`),
    record: "full",
    runs: 2,
    until: "1000s",
    figures: [
      { metric: "latency mean from 400s", expected: 200_000 / segments, within: "9%", scale: 1 / 100 },
    ],
  };
}

/** Makes 10 concurrent calls. A call that waits for a retransmission misses a timeout of 1.5 round trips. */
function headOfLine(protocol: string, percent: number, points: number): Row {
  return {
    what: `delayed streams of 10 at 2% loss, ${protocol}`,
    source: "in-order delivery",
    services:
      "app: { policy: { timeout: 150ms }, endpoints: { page: { call: s, repeat: 10, concurrency: 10, optional: true } } }, s: { concurrency: 100, serviceTime: 0 }",
    clients: "people: { calls: app.page, rate: 0.5/s, arrivals: constant, policy: {} }",
    network: `latency: 0, links: [{ between: [app, s], ${linkOf(`protocol: ${protocol}`)} }, { from: s, to: app, loss: 2% }]`,
    runs: 60,
    until: "2000s",
    figures: [
      percentageOf("call-errors edge app->s from 20s", "calls edge app->s from 20s", percent, points),
    ],
  };
}

const rows: readonly Row[] = [
  page("one at a time", TCP, "concurrency: 1", 1020),
  page("6 connections", `${TCP}, maxConnections: 6`, "concurrency: 50", 200),
  page("batched", TCP, "batch: 50", 40),
  page("multiplexed", "protocol: http2", "concurrency: 50", 40),
  firstByte("TCP", TCP, 2),
  firstByte("TLS 1.2", TLS12, 4),
  firstByte("TLS 1.2 resumed", `${TLS12}, resumption: tickets, idleTimeout: 1s`, 3, 2),
  firstByte("TLS 1.3", TLS13, 3),
  firstByte("TLS 1.3 resumed", `${TLS13}, resumption: tickets, idleTimeout: 1s`, 3, 2),
  firstByte("QUIC", "protocol: http3", 2),
  firstByte("QUIC with 0-RTT", "protocol: http3, resumption: 0-rtt, idleTimeout: 1s", 1, 2),
  firstByte("an open connection", TLS13, 1, 2),
  ...Object.entries({ "14kB": 1, "100kB": 3, "1MB": 7 }).map(([size, rounds]) =>
    transfer(`handshake and slow start, ${size}`, "RFC 5681, 6928", "protocol: tcp", size, [1 + rounds]),
  ),
  ...MEASURED.flatMap(([name, connections, bySize]) =>
    Object.entries(bySize).map(([size, roundTrips]) =>
      transfer(`cold ${size} over ${name}, within a round trip`, "nginx 1.31", connections, size, [
        roundTrips,
        1,
      ]),
    ),
  ),
  transfer("a second 1MB, within a round trip", "Linux", TCP, "1MB", [1.2, 1], SECOND),
  transfer("1MB after 3 s idle, within a round trip", "Linux", TCP, "1MB", [7.1, 1], {
    ...SECOND,
    pause: "3s",
  }),
  transfer(
    "1MB with a 65,535 B window, 19 to 25 round trips",
    "Node 24 from nginx, Caddy, HAProxy",
    "protocol: http2, streamWindow: 65535B, connectionWindow: 65535B",
    "1MB",
    [22, 3],
    SECOND,
  ),
  meanWindow("congestion: reno", 120),
  meanWindow("fastConvergence: false", 187),
  headOfLine("http2", 10.37, 0.3),
  headOfLine("http3", 2, 0.1),
];

/** `toPublished` labels every absolute tolerance as percentage points. */
function inRoundTrips(published: Published): Published {
  const figures = published.figures.map((figure) =>
    figure.name === "latency min"
      ? { ...figure, name: "round trips", unit: "", tolerance: figure.tolerance.replace("points", "RTT") }
      : figure,
  );
  return { ...published, figures };
}

export const transport: readonly Published[] = rows.map(toPublished).map(inRoundTrips);
