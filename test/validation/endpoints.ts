/** Services with endpoints, pools, locks and sagas, compared with closed-form results and with a measured system. */
import { metric, within, type Figure, type Published } from "./published.ts";
import { toPublished, type Row } from "./queues.ts";
import { mean, quantile } from "./statistics.ts";

/** The settings of a service that never queues and never retries its calls. */
const UNLIMITED = "concurrency: 100000, policy: {}";

const people = (rate: string, policy = "{}"): string =>
  `people: { calls: s, rate: ${rate}, policy: ${policy} }`;

/** A client that sends one request. */
const oneRequest = (endpoint: string): string =>
  `people: { calls: s, count: [c], script: [{ at: 0s, client: c, call: ${endpoint} }], policy: {} }`;

const sagaSteps = ["a", "b", "c"].map((name) => `{ call: ${name}.do, compensate: ${name}.undo }`).join(", ");
const participant = (name: string, errorRate: string): string =>
  `${name}: { ${UNLIMITED}, endpoints: { do: { errorRate: ${errorRate} }, undo: { serviceTime: 0 } } }`;

const rows: readonly Row[] = [
  {
    // A fraction of 0.98 · 0.95 · 0.99 of the sagas complete. A failure of the second step needs one compensation, and a
    // failure of the third step needs two.
    what: "saga whose three steps fail with 2, 5 and 1%",
    source: "Garcia-Molina & Salem 1987",
    services: `s: { ${UNLIMITED}, endpoints: { order: { saga: order, durable: false, steps: [${sagaSteps}] } } }, ${participant("a", "2%")}, ${participant("b", "5%")}, ${participant("c", "1%")}`,
    clients: people("100/s"),
    runs: 40,
    until: "40s",
    figures: [
      { metric: "sagas-completed", of: "operations", expected: 92.169, within: "0.3", scale: 100 },
      { metric: "compensations", of: "operations", expected: 0.06762, within: "3%" },
    ],
  },
  charges(false, 1.11, "1%"),
  charges(true, 1, "0.01%"),
  listPage("one at a time", "", 20 + 50 * 20),
  listPage("over six connections", ", concurrency: 50, pool: http", 20 + Math.ceil(50 / 6) * 20),
  listPage("multiplexed", ", concurrency: 50", 40),
  listPage("in one batch", ", batch: 50", 40),
  timeline("join on read", "{ serviceTime: 1ms, repeat: 200 }", "{ serviceTime: 2ms }", [200, 2]),
  timeline("fan-out on write", "{ serviceTime: 1ms }", "{ serviceTime: 2ms, repeat: 201 }", [1, 402]),
  chain(0, 99.0045),
  chain(3, 99.3021),
  {
    // An update fails if another one commits during its d = 10 ms, so commits have the rate λ / (1 + λd).
    what: "optimistic updates of one key, 50/s, 10 ms each",
    source: "1 / (1 + λd)",
    services: `s: { ${UNLIMITED}, endpoints: { add: { update: db, write: cas, steps: { serviceTime: 10ms } } } }, db: { program: single-node, nodes: 1, disk: { fsyncLatency: 0 } }`,
    clients: people("50/s"),
    runs: 20,
    until: "50s",
    figures: [{ metric: "availability", expected: 66.667, within: "1", scale: 100 }],
  },
  erlangC(100, 10, 3.61, "750s"),
  erlangC(1000, 64, 3.75, "400s"),
  tokens("provider down for 5 min", "", "1210s", {
    metric: "error-rate from 910s",
    expected: 100 / 6,
    within: "0.5",
    scale: 100,
  }),
  tokens("renewed at half, provider down", ", refreshAhead: 50%", "1210s", {
    metric: "error-rate from 910s",
    expected: 0,
    within: "0.000001",
  }),
  // All tokens are revoked at once. Each client succeeds every 2 s for the rest of its token's lifetime.
  tokens("time until a revocation applies", "", "1820s", {
    metric: "operations-ok from 910s",
    expected: 450,
    within: "1%",
    scale: 2 / 180,
  }),
  repairman(4, 386.2),
  repairman(8, 710.8),
  repairman(16, 988.9),
  {
    what: "10 ms serial, 90 ms split over 16 cores",
    source: "Amdahl 1967",
    services: `s: { ${UNLIMITED}, cores: 16, endpoints: { job: [{ serviceTime: 10ms }, { serviceTime: 1ms, repeat: 90, concurrency: 90 }] } }`,
    clients: oneRequest("job"),
    runs: 2,
    until: "1s",
    figures: [{ metric: "latency max", expected: 100 / 6.4, within: "0.01%" }],
  },
  lockOrder("opposite", "b", "a", 20, "0.6"),
  lockOrder("the same", "a", "b", 0, "0.000001"),
];

/** An order is charged once for each attempt, and a lost response causes another attempt: 1 + p + p². */
function charges(idempotent: boolean, expected: number, tolerance: `${number}%`): Row {
  return {
    what: `10% of responses lost, ${idempotent ? "with" : "without"} idempotency keys`,
    source: "1 + p + p²",
    services: `s: { ${UNLIMITED}, endpoints: { charge: { call: bank, idempotent: ${idempotent} } } }, bank: { ${UNLIMITED}, serviceTime: 0 }`,
    clients:
      "people: { calls: s, count: [c], rate: 100/s, until: 20s, policy: { timeout: 100ms, retry: { maxAttempts: 3, initialBackoff: 1ms } } }",
    network: "latency: 0, links: [{ from: s1, to: c, loss: 10% }]",
    runs: 10,
    until: "21s",
    figures: [{ metric: "requests of bank", of: "operations", expected, within: tolerance }],
  };
}

/** A page fetches a list and then its 50 items, with a round trip of 20 ms. */
function listPage(how: string, modifiers: string, expected: number): Row {
  const pools = modifiers.includes("pool") ? "pools: { http: 6 }, " : "";
  return {
    what: `a list and 50 items, ${how}`,
    source: "round trips",
    services: `s: { ${UNLIMITED}, ${pools}endpoints: { page: [api, { call: api, repeat: 50${modifiers} }] } }, api: { ${UNLIMITED}, serviceTime: 0 }`,
    clients: oneRequest("page"),
    network:
      "latency: 0, links: [{ from: s1, to: api1, latency: 10ms }, { from: api1, to: s1, latency: 10ms }]",
    runs: 2,
    until: "2s",
    figures: [{ metric: "latency max", expected, within: "0.001%" }],
  };
}

/** Each user follows 200 others. Both designs do the same work at 2.01 reads per post. */
function timeline(
  design: string,
  read: string,
  post: string,
  [readMs, postMs]: readonly [number, number],
): Row {
  return {
    what: `timelines, ${design}`,
    source: "work per request",
    services: `s: { ${UNLIMITED}, endpoints: { view: { readOnly: true, steps: ${read} }, post: ${post} } }`,
    clients: "people: { calls: s, rate: 100/s, until: 20s, mix: { view: 2.01, post: 1 }, policy: {} }",
    runs: 16,
    until: "21s",
    figures: [
      { metric: "read-latency max", expected: readMs, within: "0.001%" },
      { metric: "write-latency max", expected: postMs, within: "0.001%" },
      { metric: "latency mean", expected: (2.01 * 200 + 2) / 3.01, within: "3%" },
    ],
  };
}

/** Each required call multiplies the availability by 99.9%. */
function chain(optional: number, expected: number): Row {
  return {
    what: `ten calls of 99.9%, ${optional} with a fallback`,
    source: "series system",
    services: `s: { ${UNLIMITED}, endpoints: { page: [${Array.from({ length: 10 }, (_, index) => `{ call: api, optional: ${index < optional} }`).join(", ")}] } }, api: { ${UNLIMITED}, serviceTime: 0, errorRate: 0.1% }`,
    clients: people("100/s"),
    runs: 40,
    until: "25s",
    figures: [{ metric: "error-rate", expected: 100 - expected, within: "10%", scale: 100 }],
  };
}

/** `expected` is the percentage of requests that wait. With one slot less, it would exceed 5%. */
function erlangC(rate: number, slots: number, expected: number, until: string): Row {
  return {
    what: `${rate}/s of exponential(50ms), ${slots} slots`,
    source: "Erlang C",
    services: `s: { concurrency: ${slots}, endpoints: { get: { serviceTime: exponential(50ms) } } }`,
    clients: people(`${rate}/s`),
    runs: 20,
    until,
    figures: [{ metric: "requests-queued", of: "requests", expected, within: "3%", scale: 100 }],
  };
}

/**
 * Tokens live for 15 minutes. 180 clients log in at even intervals during the first 15, so the ages of their tokens are
 * uniform. Then each sends a request every 2 s, and the provider starts to fail.
 */
function tokens(what: string, renewal: string, until: string, figure: Row["figures"][number]): Row {
  return {
    what: `tokens of 15 min, ${what}`,
    source: "uniform token age",
    services: `s: { ${UNLIMITED}, endpoints: { get: { call: auth, cache: { ttl: 15min, per: tenant${renewal} } } } }, auth: { ${UNLIMITED}, serviceTime: 0 }`,
    clients: "people: { calls: s, count: 180, rate: 12/min, arrivals: constant, policy: {} }",
    faults: `{ at: 900001ms, load: people, to: 90/s }, { at: 910s, reconfigure: auth, to: { errorRate: 100% } }`,
    runs: 2,
    until,
    figures: [figure],
  };
}

/** Threads alternate between 9 ms without the lock and 1 ms with it. */
function repairman(threads: number, expected: number): Row {
  return {
    what: `${threads} threads share one lock`,
    source: "machine repairman model",
    services: `s: { ${UNLIMITED}, locks: { shared: {} }, endpoints: { work: [{ serviceTime: exponential(9ms) }, { lock: shared, serviceTime: exponential(1ms) }] } }`,
    clients: `people: { calls: s, count: ${threads}, thinkTime: 0, policy: {} }`,
    runs: 8,
    until: "20s",
    figures: [{ metric: "goodput from 1s", expected, within: "2%" }],
  };
}

/**
 * Each second, two requests take two locks 10 ms apart, and start up to 50 ms apart. In opposite orders, they deadlock
 * if they start within 10 ms of each other. The first timeout then frees the other request.
 */
function lockOrder(
  order: string,
  first: string,
  second: string,
  expected: number,
  tolerance: `${number}`,
): Row {
  const both = (outer: string, inner: string): string =>
    `{ lock: ${outer}, steps: [{ serviceTime: 10ms }, { lock: ${inner}, serviceTime: 0 }] }`;
  const pair = (name: string): string =>
    `${name}: { calls: s.${name}, rate: 1/s, arrivals: constant, until: 1000500ms, policy: {} }`;
  return {
    what: `two locks taken in ${order} order`,
    source: "overlap of intervals",
    services: `s: { ${UNLIMITED}, locks: { a: { acquireTimeout: 200ms }, b: { acquireTimeout: 300ms } }, endpoints: { one: [{ serviceTime: 50ms }, ${both("a", "b")}], other: [{ serviceTime: 0ms..100ms }, ${both(first, second)}] } }`,
    clients: `${pair("one")}, ${pair("other")}`,
    runs: expected === 0 ? 2 : 40,
    until: "1001s",
    figures: [
      { metric: "acquire-timeouts", of: "operations of one", expected, within: tolerance, scale: 100 },
    ],
  };
}

/** Returns the sweep of a row with a single figure, for a statistic other than the mean of its metric. */
function withFigure(row: Omit<Row, "figures">, name: string, figure: Figure): Published {
  return {
    ...toPublished({ ...row, figures: [{ metric: name, expected: 0, within: "0" }] }),
    figures: [figure],
  };
}

const headSampling = withFigure(
  {
    what: "1% head sampling of 100 failed requests",
    source: "1 − (1 − s)ⁿ",
    services: `s: { ${UNLIMITED}, endpoints: { get: [{ call: collector, probability: 1% }, { errorRate: 100% }] } }, collector: { serviceTime: 0 }`,
    clients: "people: { calls: s, thinkTime: 1ms, maxOperations: 100, policy: {} }",
    runs: 3000,
    until: "200ms",
  },
  "requests of collector",
  {
    name: "any traced",
    unit: "%",
    ...within(63.4, 1.9, "3%"),
    measure: (runs) => 100 * mean(metric(runs, "requests of collector").map(Math.sign)),
  },
);

/** The writer stops after 1,000 to 2,000 events, so the distance from the last snapshot is uniform. A read waits for the replay. */
const snapshots = toPublished({
  what: "a snapshot every 1,000 events, replay of 1 ms each",
  source: "uniform position",
  services:
    "s: { program: single-node, nodes: 1, disk: { fsyncLatency: 0 }, options: { snapshotEvery: 1000, replayTime: 1ms } }",
  clients:
    "writer: { calls: s, rate: 1000/s, arrivals: constant, mix: { write: 1 }, policy: {} }, reader: { calls: s, count: [c], script: [{ at: 2002ms, client: c, read: x }], policy: { timeout: 4ms, retry: { maxAttempts: 1000, initialBackoff: 0 } } }",
  faults: '{ at: "uniform(1s, 2s)", pause: writer }, { at: 2001ms, crash: s, for: 1ms }',
  checks: "",
  runs: 1600,
  until: "3100ms",
  figures: [{ metric: "read-latency max", expected: 499.5, within: "3%" }],
});

const SHOP = "scenarios/validation/measured-shop.yaml";
const SHOP_SOURCE = "four Node.js 24 services over HTTP";

/** `measured` holds latencies in milliseconds: p50 and p99 of `product` (a read), then p50 and p99 of `checkout` (a write). */
function shopLatencies(rate: number, measured: readonly number[]): Published {
  const names = ["read-latency p50", "read-latency p99", "write-latency p50", "write-latency p99"];
  return {
    what: `a measured shop at ${rate}/s`,
    source: SHOP_SOURCE,
    sweep: { file: SHOP, set: [["rate", `${rate}/s`]], seeds: 20 },
    figures: names.map((name, index) => {
      const percent = name.endsWith("p50") ? 10 : 25;
      return {
        name,
        unit: "ms",
        ...within(measured[index]!, (measured[index]! * percent) / 100, `${percent}%`),
        measure: (runs) => quantile(metric(runs, name), 0.5),
      };
    }),
  };
}

/**
 * After `stock` stalled for 3 s, half of the real runs recovered at 9.4 requests per second. The simulated threshold is
 * within 10% of that if most runs recover at 10% less, and most do not at 10% more.
 */
function shopRecovery(factor: 0.9 | 1.1): Published {
  const rate = `${(9.4 * factor).toFixed(2)}/s`;
  const name = "availability from 41s to 51s";
  return {
    what: `a measured shop after a stall, ${rate}`,
    source: SHOP_SOURCE,
    sweep: {
      file: SHOP,
      set: [
        ["rate", rate],
        ["faults", "[{ at: 8s, pause: stock, for: 3s }]"],
        ["metrics", `[${name}]`],
        ["claims", "[]"],
        ["run.until", "56s"],
      ],
      seeds: 100,
    },
    figures: [
      {
        name: "recovered",
        unit: "%",
        expected: 50,
        ...(factor < 1
          ? { low: 50, high: 100, tolerance: "≥ 50%" }
          : { low: 0, high: 50, tolerance: "≤ 50%" }),
        measure: (runs) => 100 * mean(metric(runs, name).map((availability) => Number(availability >= 0.9))),
      },
    ],
  };
}

export const endpoints: readonly Published[] = [
  ...rows.map(toPublished),
  snapshots,
  headSampling,
  shopLatencies(14, [144, 360, 560, 1627]),
  shopLatencies(17, [149, 451, 569, 1610]),
  shopRecovery(0.9),
  shopRecovery(1.1),
];
