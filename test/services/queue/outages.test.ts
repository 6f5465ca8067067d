import { describe, expect, it } from "vitest";
import { open, resultOf } from "../../scenario/open.ts";

function metricsOf(body: string, metrics: readonly string[]): (number | null)[] {
  const { metrics: found } = resultOf(
    open(`lightcone: 2\ntitle: Messaging\n${body}\nchecks: []\nmetrics: [${metrics.join(", ")}]`),
  );
  return metrics.map((name) => found[name]!);
}

const ONE_MESSAGE = "clients: { p: { calls: q, script: [{ at: 1s, client: p1, write: [x, 1] }] } }";
const DB = "db: { program: single-node, nodes: 1 }";
const BROKERS = {
  queue: "{ program: queue, consumer: w }",
  stream: "{ program: stream, durable: true, consumerGroups: { g: { consumer: w } } }",
};

describe.each(Object.entries(BROKERS))("counters of a %s", (_, broker) => {
  const producer =
    "clients: { p: { calls: q, rate: 50/s, arrivals: constant, until: 2010ms, mix: { write: 1 } } }";

  it.each([
    "{ at: 3020ms, crash: q, for: 1s }",
    "{ at: 3020ms, crash: q, for: 1s }, { at: 4500ms, crash: q, for: 1s }",
    "{ at: 9s, crash: q, for: 1s }",
  ])("count every redelivery after %s", (faults) => {
    const [redelivered, requests] = metricsOf(
      `services: { q: ${broker}, w: { serviceTime: 50ms, calls: db }, ${DB} }
${producer}
faults: [${faults}]
run: { until: 20s }`,
      ["messages-redelivered", "requests of w"],
    );
    // There are 100 messages, so every additional request at the consumer is a redelivery.
    expect(redelivered).toBe(requests! - 100);
  });

  it("report the backlog while the only consumer is dead", () => {
    const [processed, served, backlog] = metricsOf(
      `services: { q: ${broker}, w: { serviceTime: 5ms } }
${producer}
faults: [{ at: 1015ms, crash: w }]
run: { until: 10s }`,
      ["messages-processed", "requests-served of w", "queue-length max of q"],
    );
    // 50 messages arrive before the crash, and one more is sent to the dead consumer.
    expect([processed, served, backlog]).toEqual([50, 50, 49]);
  });

  it("show that deliveries back off while the store has no leader", () => {
    const [attempts] = metricsOf(
      `services:
  q: ${broker.replace("queue, consumer: w", "queue, consumer: db")}
  ${broker.includes("stream") ? "w: { serviceTime: 0, calls: db }" : ""}
  db: { program: raft, options: { electionTimeout: 6s..7s } }
clients: { p: { calls: q, rate: 5/s, arrivals: constant, mix: { write: 1 } } }
run: { until: 5s }`,
      ["network-delivered"],
    );
    // The backoff is at least 20 ms, so there are at most 250 round trips, plus 25 from the producer.
    expect(attempts).toBeLessThan(2 * (250 + 25));
  });
});

describe("a consumer whose responses are cut", () => {
  const run = (cut: string, replicas = 1): ReturnType<typeof resultOf> =>
    resultOf(
      open(`lightcone: 2
title: Messaging
services: { q: { program: queue, consumer: w, visibilityTimeout: 1s, maxDeliveries: 3 }, w: { replicas: ${replicas}, serviceTime: 5ms, calls: db }, ${DB} }
${ONE_MESSAGE}
faults: [{ at: 500ms, cut: [w1, q1]${cut} }]
checks: [at-most-once]
metrics: [messages-redelivered, dead-letters]
run: { until: 20s }`),
    );

  it("gets no redelivery, and the summary reports the waiting message", () => {
    const { metrics, summary } = run("");
    expect(metrics).toMatchObject({ "messages-redelivered": 0, "dead-letters": 0 });
    expect(summary).toMatchObject({
      status: "degraded",
      title: "1 message pending at the end",
    });
  });

  it.each([
    ["the cut ends", ", for: 10s", 1],
    ["another consumer responds", "", 2],
  ])("does not strand the message if %s", (_, cut, replicas) => {
    const { metrics, summary } = run(cut, replicas);
    expect(metrics["messages-redelivered"]).toBe(1);
    expect(JSON.stringify(summary)).not.toContain("pending");
  });
});

describe("a late acknowledgment", () => {
  const deliveries = (late: string, workSeconds: number): (number | null)[] =>
    metricsOf(
      `services: { q: { program: queue, consumer: w, visibilityTimeout: 10s, lateAck: ${late} }, w: { replicas: 20, serviceTime: ${workSeconds}s } }
${ONE_MESSAGE}
run: { until: 120s }`,
      ["requests of w", "messages-redelivered", "messages-processed"],
    );

  it.each([5, 15, 25, 55])("ends the redeliveries of a job that takes %i s", (seconds) => {
    const expected = Math.ceil(seconds / 10);
    expect(deliveries("accepted", seconds)).toEqual([expected, expected - 1, expected]);
  });

  it("is ignored with lateAck: rejected", () => {
    // There is one delivery per visibility timeout from 1 s on. Those that start by 105 s finish.
    expect(deliveries("rejected", 15)).toEqual([12, 11, 11]);
  });
});

describe("a stream consumer that exceeds maxPollInterval", () => {
  it.each([
    ["55s", [1, 1]],
    // The consumer rejoins at 61 s, receives the uncommitted message again, and leaves again.
    ["100s", [3, 2]],
  ])("stays out of its group until it is done (run of %s)", (until, expected) => {
    const found = metricsOf(
      `services: { q: { program: stream, consumerGroups: { g: { consumer: w, maxPollInterval: 5s } } }, w: { serviceTime: 60s } }
${ONE_MESSAGE}
run: { until: ${until} }`,
      ["rebalances", "requests of w"],
    );
    expect(found).toEqual(expected);
  });
});

describe("a queue in front of", () => {
  it.each([
    ["another queue", `b: { program: queue, consumer: db }, ${DB}`],
    [
      "a stream",
      `b: { program: stream, consumerGroups: { g: { consumer: w } } }, w: { serviceTime: 1ms, calls: db }, ${DB}`,
    ],
    ["a store that elects its leader late", "b: { program: raft, options: { electionTimeout: 3s..4s } }"],
  ])("%s delivers every message once", (_, services) => {
    const { checks, metrics } = resultOf(
      open(`lightcone: 2
title: Chained
services: { q: { program: queue, consumer: b, prefetch: 4 }, ${services} }
clients: { p: { calls: q, rate: 25/s, maxOperations: 50, mix: { write: 1 } } }
run: { until: 10s }
checks: [at-least-once, at-most-once]
metrics: [messages-processed of q, messages-redelivered of q]`),
    );
    expect(checks.map(({ why }) => why)).toEqual(
      checks.map(() => expect.stringMatching(/^it holds for \w+$/)),
    );
    expect(Object.values(metrics)).toEqual([50, 0]);
  });
});

describe("a restarted consumer", () => {
  const restart = (broker: string, metrics: readonly string[]): (number | null)[] =>
    metricsOf(
      `services: { q: ${broker}, w: { serviceTime: 10ms } }
clients: { p: { calls: q, rate: 10/s, arrivals: constant, mix: { write: 1 } } }
faults: [{ at: 2050ms, crash: w, for: 1s }]
run: { until: 40s }`,
      metrics,
    );

  it.each(Object.entries(BROKERS))("of a %s keeps up with the producer again", (_, broker) => {
    expect(restart(broker, ["requests of w from 15s to 25s"])).toEqual([100]);
  });

  it.each([1, 3])("receives the %i messages that it lost only after their visibility timeout", (prefetch) => {
    expect(
      restart(`{ program: queue, consumer: w, prefetch: ${prefetch} }`, [
        "messages-redelivered to 32s",
        "messages-redelivered",
      ]),
    ).toEqual([0, prefetch]);
  });

  it("receives no more than its prefetch limit if it was idle when it crashed", () => {
    expect(
      metricsOf(
        `services: { q: ${BROKERS.queue}, w: { serviceTime: 10s, concurrency: 5 } }
clients: { p: { calls: q, rate: 1/s, arrivals: constant, from: 3s, mix: { write: 1 } } }
faults: [{ at: 1s, crash: w, for: 1s }]
run: { until: 12s }`,
        ["requests of w"],
      ),
    ).toEqual([1]);
  });
});

it("includes unacknowledged messages in queue-age max, whether or not they are prefetched", () => {
  const oldestMs = (prefetch: number): number | null | undefined =>
    metricsOf(
      `services: { q: { program: queue, consumer: w, prefetch: ${prefetch} }, w: { serviceTime: 1ms } }
clients: { p: { calls: q, script: [{ at: 1s, client: p1, write: [x, 1] }, { at: 2s, client: p1, write: [y, 1] }] } }
faults: [{ at: 500ms, pause: w, for: 4500ms }]
run: { until: 10s }`,
      ["queue-age max"],
    )[0];
  // The first message is unacknowledged from 1 s to 5 s.
  expect([1, 2].map((prefetch) => Math.round(oldestMs(prefetch)! / 1000))).toEqual([4, 4]);
});

it("needs a bounded number of events per message, regardless of delivery time", () => {
  const eventsUntil = (until: string): number =>
    resultOf(
      open(`lightcone: 2
title: Slow deliveries
services: { q: { program: queue, consumer: w, prefetch: 1000, visibilityTimeout: 1h }, w: { serviceTime: 1000s } }
clients: { p: { calls: q, rate: 100/s, until: 1s, mix: { write: 1 } } }
checks: []
run: { until: ${until} }`),
    ).events;
  // Each second has one timer, one heartbeat and its response.
  expect(eventsUntil("110s") - eventsUntil("10s")).toBe(300);
});

describe.each([
  "{ at: 3s, crash: q, for: 10ms }",
  "{ at: 3s, crash: q, for: 1s }, { at: 4100ms, crash: q, for: 2s }",
  "{ at: 2200ms, disk-stall: q, for: 5s }, { at: 4500ms, crash: q, for: 1s }",
  "{ at: 3900ms, crash: q }",
])("removals that are not synced at %s", (faults) => {
  const run = (broker: string, metrics: readonly string[]) =>
    metricsOf(
      `services: { q: { ${broker} }, w: { serviceTime: 50ms, calls: db }, ${DB} }
clients: { p: { calls: q, rate: 50/s, arrivals: constant, until: 2010ms, mix: { write: 1 } } }
faults: [${faults}]
run: { until: 60s }`,
      metrics,
    );

  it.each([
    "program: queue, consumer: w, delivery: at-most-once",
    "program: stream, partitions: 1, durable: true, consumerGroups: { g: { consumer: w, commit: before } }",
  ])("do not repeat an at-most-once delivery: %s", (broker) => {
    expect(run(broker, ["updates-duplicated", "messages-redelivered"])).toEqual([0, 0]);
  });

  it.each(["at-least-once", "at-most-once"])(
    "do not count a message as dropped again, with delivery: %s",
    (mode) => {
      const [dropped, delivered, redelivered] = run(
        `program: queue, consumer: w, ttl: 1500ms, delivery: ${mode}`,
        ["messages-dropped", "requests of w", "messages-redelivered"],
      );
      // The delivery in flight at a crash has no outcome, so its message can also expire.
      const excess = dropped! + delivered! - redelivered! - 100;
      expect(mode === "at-most-once" ? [0] : [0, 1]).toContain(excess);
    },
  );
});

it("counts a message as dropped if a crash undoes its dead-lettering and it then expires", () => {
  const body = `services: { q: { program: queue, consumer: w, ttl: 1s, visibilityTimeout: 100ms, maxDeliveries: 1 }, w: { serviceTime: 5s } }
${ONE_MESSAGE}
faults: [{ at: 1200ms, crash: q, for: 2s }]
run: { until: 10s }`;
  expect(metricsOf(body, ["messages-dropped"])).toEqual([1]);
});

it.each([
  [
    "durable: true, retention: 1s",
    "",
    "{ at: 942ms, crash: q, for: 10ms }, { at: 1099ms, crash: q, for: 300ms }",
  ],
  ["durable: true, retention: 1s", "", "{ at: 600ms, crash: q, for: 2s }"],
  [
    "retention: { messages: 10 }",
    ", commit: before",
    "{ at: 353ms, disk-stall: q, for: 1500ms }, { at: 886ms, crash: q, for: 300ms }",
  ],
])(
  "does not count delivered messages as lost to the retention of a stream: %s%s, %s",
  (options, commit, faults) => {
    const [lost, updates] = metricsOf(
      `services: { q: { program: stream, partitions: 3, ${options}, consumerGroups: { g: { consumer: w, maxPollRecords: 4${commit} } } }, w: { serviceTime: 50ms, calls: db }, ${DB} }
clients: { p: { calls: q, rate: 200/s, keys: 5, arrivals: constant, until: 502ms, mix: { write: 1 } } }
faults: [${faults}]
run: { until: 90s }`,
      ["messages-lost", "updates-undelivered"],
    );
    expect(updates).toBeGreaterThan(0);
    expect(lost).toBe(updates);
  },
);

it("has no count of lost messages if an interrupted delivery expires after the last event", () => {
  const body = `services: { q: { program: stream, durable: true, retention: 5s, consumerGroups: { g: { consumer: w } } }, w: { serviceTime: 1s } }
${ONE_MESSAGE}
faults: [{ at: 1500ms, crash: [q, w] }]
run: { until: 30s }`;
  expect(metricsOf(body, ["messages-lost"])).toEqual([null]);
});

describe("an at-most-once stream", () => {
  const run = (fault: string) =>
    metricsOf(
      `services: { q: { program: stream, consumerGroups: { g: { consumer: w, commit: before, maxPollRecords: 10 } } }, w: { serviceTime: 5ms, calls: db }, ${DB} }
${ONE_MESSAGE}
faults: [{ at: 500ms, crash: w${fault} }]
run: { until: 10s }`,
      ["messages-lost", "updates-undelivered", "requests-served of w"],
    );

  it("delivers a message that it sent after its consumer had restarted", () => {
    expect(run(", for: 100ms")).toEqual([0, 0, 1]);
  });

  it.each(["2900ms", "3500ms"])(
    "does not count a message as lost at %s while it is still being retransmitted",
    (until) => {
      const body = `services: { q: { program: stream, consumerGroups: { g: { consumer: w, commit: before, maxPollInterval: 2s } } }, w: { serviceTime: 5ms, calls: db }, ${DB} }
${ONE_MESSAGE}
faults: [{ at: 900ms, isolate: w1, for: 1500ms }]
run: { until: ${until} }`;
      expect(metricsOf(body, ["updates-undelivered"])).toEqual([0]);
    },
  );

  it("does not wait for the session timeout to count a message for a dead consumer", () => {
    expect(run("")).toEqual([null, 1, 0]);
  });
});

it.each([
  "program: queue, consumer: w, delivery: at-most-once",
  "program: stream, consumerGroups: { g: { consumer: w, commit: before } }",
])("does not treat a dropped response as a definite loss when its consumer restarts: %s", (broker) => {
  const { summary, metrics } = resultOf(
    open(`lightcone: 2
title: T
services: { q: { ${broker} }, w: { serviceTime: 10ms } }
${ONE_MESSAGE}
faults: [{ at: 900ms, cut: [w1, q1], for: 1500ms }, { at: 2300ms, crash: w1, for: 1s }]
metrics: [messages-lost]
run: { until: 10s }`),
  );
  expect(metrics["messages-lost"]).toBeNull();
  expect(summary.title).toBe("1 delivery unconfirmed");
});

describe("messages that expire while an at-most-once consumer is down", () => {
  const resultWith = (fault: string) =>
    resultOf(
      open(`lightcone: 2
title: T
services:
  q: { program: stream, retention: 1s, consumerGroups: { g: { consumer: w, commit: before } } }
  w: { serviceTime: 5ms }
  db: { program: raft, nodes: 3 }
clients: { c: { calls: q, rate: 20/s, keys: 1000, mix: { write: 1 } }, d: { calls: db, rate: 1/s } }
faults: [{ at: 4s, crash: w, for: 5s }, ${fault}]
checks: []
metrics: [messages-lost]
run: { until: 25s }`),
    );

  it("are definite losses despite dropped messages in another system", () => {
    const [alone, withCut] = ["", "{ at: 15s, cut: [db1, db2], for: 1s }"].map(resultWith);
    expect(alone!.summary.title).toBe(`${alone!.metrics["messages-lost"]} messages lost`);
    expect([withCut!.summary.title, withCut!.metricBounds]).toEqual([alone!.summary.title, undefined]);
  });

  it("are definite losses, unlike a message whose response was dropped before the crash", () => {
    const { metrics, metricBounds, metricNotes, summary } = resultWith(
      "{ at: 3500ms, cut: [w1, q1], for: 500ms }",
    );
    const lost = metrics["messages-lost"]!;
    expect(metricBounds).toEqual({ "messages-lost": [lost, lost + 1] });
    expect(metricNotes).toEqual({ "messages-lost": "a lower bound: 1 delivery unconfirmed" });
    expect(summary.title).toBe(`At least ${lost} messages lost`);
    expect(summary.others.map(({ title }) => title)).toContain("1 delivery unconfirmed");
  });
});

it.each([
  ["is dropped on its way", "1ms", "{ at: 500ms, cut: [q1, w1], for: 1s }", "1 delivery unconfirmed"],
  ["is still being processed", "1h", "", "1 message pending at the end"],
])(
  "reports an at-most-once delivery that %s before its visibility timeout expires",
  (_, work, faults, title) => {
    const { summary } = resultOf(
      open(`lightcone: 2
title: T
services: { q: { program: queue, consumer: w, delivery: at-most-once, visibilityTimeout: 1min }, w: { serviceTime: ${work} } }
clients: { p: { calls: q, count: [c], script: [{ at: 1s, client: c, write: [k, 1] }] } }
faults: [${faults}]
run: { until: 20s }`),
    );
    expect(summary.title).toBe(title);
    expect(JSON.stringify(summary).match(/unconfirmed|pending/g)).toHaveLength(1);
  },
);

it("does not confuse another queue's delivery with a dropped one", () => {
  const queue = "program: queue, consumer: w, delivery: at-most-once, visibilityTimeout: 1min";
  const scenario = `services: { q: { ${queue} }, r: { ${queue} }, w: { serviceTime: 1h } }
clients:
  p: { calls: q, count: [c], script: [{ at: 1s, client: c, write: [k, 1] }] }
  o: { calls: r, count: [d], script: [{ at: 1s, client: d, write: [k, 2] }] }
faults: [{ at: 500ms, cut: [q1, w1], for: 1s }]
run: { until: 20s }`;
  expect(metricsOf(scenario, ["messages-lost of q", "messages-lost of r"])).toEqual([null, 0]);
});
