/** Resharding and skew, compared with closed-form results. */
import type { Published } from "./published.ts";
import { openLoopClients, percentageOf, toPublished, type Row } from "./queues.ts";

const KEYS = 10_000;

/**
 * Writes almost all keys, and then adds an eleventh shard under load. A key is missed with a probability of e^-7.
 * test/services/shard-router.test.ts checks that such a history is linearizable.
 */
function growth(by: string, percent: number, keys: number, ring = ""): Row {
  return {
    what: `keys moved from 10 to 11 shards, ${by}`,
    source: "Karger et al. 1997",
    services: `s: { program: single-node, nodes: 1, shards: { count: 10, maxCount: 11, by: ${by}, ${ring} } }`,
    clients: `people: { calls: s, rate: ${keys / 10}/s, keys: ${keys}, mix: { write: 100 }, policy: {} }`,
    faults: `{ at: 70s, reshard: s, to: 11, rate: ${keys}/s }`,
    checks: "",
    runs: 2,
    until: "72s",
    figures: [
      { metric: "keys-moved", expected: percent, within: by === "hash" ? "1%" : "3%", scale: 100 / keys },
    ],
  };
}

function skew(what: string, shards: string, shard: string, percent: number): Row {
  return {
    what,
    source: "Zipf 0.99",
    services: `s: { concurrency: 100, serviceTime: 0, shards: { ${shards} } }`,
    clients: openLoopClients("1000/s", `keys: ${KEYS}, keyDistribution: zipf(0.99), policy: {}`),
    runs: 40,
    until: "5s",
    figures: [percentageOf(`requests of s-${shard}`, "operations-ok", percent, 0.29)],
  };
}

const equalRanges = Array.from({ length: 10 }, (_, index) => ({
  ...(index > 0 && { from: `k${1_000 * index + 1}` }),
  ...(index < 9 && { to: `k${1_000 * index + 1_001}` }),
}));

const rows: readonly Row[] = [
  growth("hash", 90.91, KEYS),
  // The share of the new shard has a relative standard deviation of 1 / √virtualNodes, and sampling the keys adds 1.4%.
  growth("consistent-hash", 9.09, 5 * KEYS, "virtualNodes: 90000"),
  skew(
    "load of the first of 10 ranges",
    `count: 10, by: range, ranges: ${JSON.stringify(equalRanges)}`,
    "a",
    75.59,
  ),
  skew(
    "load of a shard with only the hottest key",
    "count: 2, by: range, ranges: [{ to: k2 }, { from: k2 }]",
    "a",
    9.78,
  ),
];

export const shards: readonly Published[] = rows.map(toPublished);
