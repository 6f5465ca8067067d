/** Resharding and skew, compared with closed-form results. */
import type { Published } from "./published.ts";
import { openLoopClients, percentageOf, toPublished, type Row } from "./queues.ts";

const KEYS = 10_000;

/** Writes almost all keys, and then adds an eleventh shard under load. A key is missed with a probability of e^-7.
 * test/services/shard-router.test.ts checks that such a history is linearizable. */
function growth(by: string, percent: number, points: number): Row {
  return {
    what: `keys moved from 10 to 11 shards, ${by}`,
    source: "Karger et al. 1997",
    services: `s: { program: single-node, nodes: 1, shards: { count: 10, maxCount: 11, by: ${by} } }`,
    clients: `people: { calls: s, rate: 1000/s, keys: ${KEYS}, mix: { write: 100 }, policy: {} }`,
    faults: "{ at: 70s, reshard: s, to: 11, rate: 10000/s }",
    checks: "",
    runs: 2,
    until: "72s",
    figures: [{ metric: "keys-moved", expected: percent, within: `${points}`, scale: 100 / KEYS }],
  };
}

function skew(what: string, shards: string, shard: string, percent: number): Row {
  return {
    what,
    source: "Zipf 0.99",
    services: `s: { concurrency: 100, serviceTime: 0, shards: { ${shards} } }`,
    clients: openLoopClients("1000/s", `keys: ${KEYS}, keyDistribution: zipf(0.99), policy: {}`),
    runs: 10,
    until: "5s",
    figures: [percentageOf(`requests of s-${shard}`, "operations-ok", percent, 0.8)],
  };
}

const equalRanges = Array.from({ length: 10 }, (_, index) => ({
  ...(index > 0 && { from: `k${1_000 * index + 1}` }),
  ...(index < 9 && { to: `k${1_000 * index + 1_001}` }),
}));

const rows: readonly Row[] = [
  // The tolerances are three standard deviations: 0.29 points from sampling the keys, and on a ring another 0.68 from
  // the 160 points of the new shard.
  growth("hash", 90.91, 0.9),
  growth("consistent-hash", 9.09, 2.2),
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
