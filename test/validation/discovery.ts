/** The time for which cached answers outlive a change of their record (RFC 1035, section 3.2.1). */
import type { Published } from "./published.ts";
import { toPublished, type Row } from "./queues.ts";

const SERVERS =
  "s: { concurrency: 1000, serviceTime: 0 }, standby: { concurrency: 1000, serviceTime: 0 }, dns: { program: registry, records: { s: s }, ttl: 30s }";
const REPOINT = "{ at: 72s, reconfigure: dns, to: { records: { s: standby } } }";
const RATE = 2;

/** Ten phases, evenly spread over the TTL, in seconds. */
const PHASES = Array.from({ length: 10 }, (_, index) => 3 * index + 1.5);

/** Returns a client that sends its first request at `from` seconds. */
function busyClient(name: string, registry: string, from: number, more = ""): string {
  return `${name}: { calls: s, discovery: ${registry}, rate: ${RATE}/s, arrivals: constant, mix: { read: 100 }, from: ${from - 1 / RATE}s, policy: {}, ${more} }`;
}

/** Expects the mean time for which a client keeps calling the old system, and no call after the maximum. */
function staleTime(clients: number, meanS: number, maxS: number): Row["figures"] {
  return [
    { metric: "requests-served of s from 72s", expected: meanS, within: "1%", scale: 1 / (clients * RATE) },
    { metric: `requests-served of s from ${72 + maxS}s`, expected: 0, within: "0.01" },
  ];
}

/** Ten caches with evenly spread phases. Each has ten clients, whose phases are evenly spread relative to it. */
function twoLayers(resetTtl: boolean): Omit<Row, "what" | "figures"> {
  const caches = PHASES.map(
    (_, i) => `cache-${i}-: { program: registry, discovery: dns, resetTtl: ${resetTtl} }`,
  );
  const clients = PHASES.flatMap((phase, i) => [
    // Until the change, a client without a cache makes its registry refresh on time.
    busyClient(`warm-${i}-`, `{ registry: cache-${i}-, maxTtl: 0 }`, phase, "until: 71s"),
    ...PHASES.map((offset, j) => busyClient(`client-${i}-${j}-`, `cache-${i}-`, phase + offset)),
  ]);
  return {
    source: "RFC 1035",
    services: [SERVERS, ...caches].join(", "),
    clients: clients.join(", "),
    faults: REPOINT,
    runs: 2,
    until: "140s",
  };
}

const rows: readonly Row[] = [
  {
    what: "time on an outdated answer, TTL 30 s",
    source: "RFC 1035",
    services: SERVERS,
    clients: PHASES.map((phase, i) => busyClient(`client-${i}-`, "dns", phase)).join(", "),
    faults: REPOINT,
    runs: 2,
    until: "140s",
    figures: staleTime(10, 15, 30),
  },
  {
    what: "outdated answers, second cache with the remaining TTL",
    ...twoLayers(false),
    figures: staleTime(100, 15, 30),
  },
  {
    what: "outdated answers, second cache that restarts the TTL",
    ...twoLayers(true),
    figures: staleTime(100, 30, 60),
  },
  {
    // A cycle is one TTL plus the wait for the next request, so each client looks up λ / (1 + λT) times per second.
    what: "lookups of clients with 0.1 requests/s, TTL 30 s",
    source: "Jung, Berger and Balakrishnan 2003",
    services:
      "s: { concurrency: 1000, serviceTime: 0 }, dns: { program: registry, records: { s: s }, ttl: 30s }",
    clients: "people: { calls: s, discovery: dns, count: 100, rate: 10/s, mix: { read: 100 }, policy: {} }",
    runs: 10,
    until: "2400s",
    figures: [{ metric: "lookups from 400s", expected: 2.5, within: "1%", scale: 1 / 2000 }],
  },
];

export const discovery: readonly Published[] = rows.map(toPublished);
