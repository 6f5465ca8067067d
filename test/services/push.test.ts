import { describe, expect, it } from "vitest";
import { formatInputError } from "../../src/base/index.ts";
import { createRun, parseScenario, warningsOf } from "../../src/scenario/index.ts";
import { open, resultOf } from "../scenario/open.ts";

interface Setup {
  readonly server?: string;
  readonly subscribers?: string;
  readonly network?: string;
  readonly faults?: string;
  readonly until?: string;
}

/** A message is published once per second. It enters the log at 1.01 s, 2.01 s and so on. */
function source(setup: Setup, metrics: readonly string[] = []): string {
  const { server = "", subscribers = "", faults = "", until = "10.5s" } = setup;
  return `lightcone: 2
title: Push
services:
  s: { program: push-server, ${server} }
  u: { program: subscribers, calls: s, ${subscribers} }
clients:
  p: { calls: s, rate: 1/s, arrivals: constant, mix: { write: 100 }, policy: { timeout: 500ms } }
network: { ${setup.network ?? "latency: 10ms, connections: {}"} }
faults: [${faults}]
run: { until: ${until} }
metrics: ${JSON.stringify(metrics)}
`;
}

function expectMetrics(setup: Setup, expected: Readonly<Record<string, number>>): void {
  const { metrics, checks } = resultOf(open(source(setup, Object.keys(expected))));
  expect(metrics).toEqual(
    Object.fromEntries(Object.entries(expected).map(([name, value]) => [name, expect.closeTo(value, 6)])),
  );
  expect(checks).toMatchObject([{ name: "subscribers/monotonic-delivery", verdict: "valid" }]);
}

describe("CPU", () => {
  it("sends a message to one subscriber after another", () =>
    expectMetrics(
      { server: "deliveryTime: 1ms", subscribers: "count: 99, replicas: 2" },
      { "messages-delivered": 990, "delivery-latency mean": 10 + 50, "delivery-latency max": 10 + 99 },
    ));

  it("finishes the jobs of a large fan-out in rounds, which adds less than 1% to their mean latency", () => {
    const setup = {
      server: "deliveryTime: 10us",
      subscribers: "count: 2000",
      network: "latency: 0",
      until: "1.5s",
    };
    const { metrics } = resultOf(open(source(setup, ["delivery-latency mean", "delivery-latency max"])));
    const exactMs = (0.01 * (2_000 + 1)) / 2;
    expect(metrics["delivery-latency max"]).toBe(20);
    expect(metrics["delivery-latency mean"]).toBeGreaterThan(exactMs);
    expect(metrics["delivery-latency mean"]).toBeLessThan(1.01 * exactMs);
  });

  it("charges `acceptTime` for the first poll and `pollTime` for later ones", () =>
    expectMetrics(
      { server: "acceptTime: 300ms, pollTime: 7ms", subscribers: "method: polling, pollInterval: 1s" },
      { "time-until connected-subscribers": 320, "delivery-latency max from 3s": 17 },
    ));

  it("refuses the connections beyond `acceptQueueSize`", () =>
    expectMetrics(
      {
        server: "acceptTime: 10ms, acceptQueueSize: 3",
        subscribers: "count: 10, reconnect: { preset: mqtt }",
      },
      {
        "connected-subscribers to 1s": 4,
        "queue-length max": 3,
        reconnects: 6 + 2,
        "connected-subscribers": 10,
      },
    ));

  it("works more slowly under `slow-node`", () =>
    expectMetrics(
      { server: "deliveryTime: 5ms", faults: "{ at: 5.5s, slow-node: s, factor: 4 }" },
      { "delivery-latency max to 5s": 15, "delivery-latency mean from 6s": 30 },
    ));
});

describe("resumption", () => {
  // The subscriber is cut off until 6.5 s, while messages 3 to 6 are published, and reconnects at about 6.6 s.
  const outage = (server: string, subscribers: string): Setup => ({
    server: `heartbeatInterval: 100ms, ${server}`,
    subscribers: `timeout: 50ms, reconnect: { preset: mqtt, initialBackoff: 50ms }, ${subscribers}`,
    network: "latency: 10ms",
    faults: "{ at: 2.5s, isolate: u, for: 4s }",
  });

  it.each([
    ["", "method: websocket", 4],
    ["", "method: websocket, resume: true", 0],
    ["", "method: sse", 0],
    ["", "method: long-polling", 0],
    ["", "method: long-polling, resume: false", 4],
    ["", "method: polling, pollInterval: 200ms", 0],
    ["replaySize: 3", "method: sse", 1],
    ["replaySize: 1", "method: long-polling", 3],
    ["replayDuration: 2s", "method: sse", 2],
  ])("with { %s } and { %s }, misses %d of the messages of an outage", (server, subscribers, missed) =>
    expectMetrics(outage(server, subscribers), {
      "messages-missed": missed,
      "messages-delivered": 10 - missed,
    }),
  );

  it("misses the messages that leave the log between two polls", () =>
    expectMetrics(
      { server: "replaySize: 2", subscribers: "method: polling, pollInterval: 5100ms" },
      { "messages-missed": 6, "messages-delivered": 4, reconnects: 0 },
    ));

  it("keeps the log across a crash", () =>
    expectMetrics(
      { subscribers: "method: polling, pollInterval: 5100ms", faults: "{ at: 3.3s, crash: s, for: 100ms }" },
      { "messages-missed": 0, "messages-delivered": 10 },
    ));
});

describe("slow consumers", () => {
  const stalled = (server: string): Setup => ({ server, faults: "{ at: 2.5s, pause: u, for: 5s }" });

  it("buffers the messages of a paused subscriber", () =>
    expectMetrics(stalled(""), { "buffered-messages max": 5, "messages-delivered": 10 }));

  it("skips the messages that do not fit", () =>
    expectMetrics(stalled("sendBuffer: 2, slowConsumer: drop"), {
      "buffered-messages max": 2,
      "buffer-overflows": 3,
      "messages-missed": 3,
      reconnects: 0,
    }));

  it("closes a stream whose buffer is full", () =>
    expectMetrics(stalled("sendBuffer: 2"), {
      "buffer-overflows": 1,
      reconnects: 1,
      "connected-subscribers": 1,
    }));

  it.each([
    ["websocket", 1],
    ["sse", 8],
  ])("with %s, the buffer for a vanished subscriber has size %d", (method, buffered) =>
    expectMetrics(
      {
        server: "heartbeatInterval: 400ms",
        subscribers: `method: ${method}`,
        network: "latency: 10ms",
        faults: "{ at: 2.5s, crash: u }",
      },
      { "buffered-messages max": buffered },
    ),
  );
});

describe("reconnects", () => {
  it.each([
    ["eventsource", [3, 6, 9]],
    ["mqtt", [1, 2, 3]],
    ["socket.io, jitter: 100%", [1, 3, 7, 12, 17]],
  ])("follows the backoff of %s", (preset, seconds) =>
    expectMetrics(
      {
        subscribers: `reconnect: { preset: ${preset} }`,
        network: "latency: 0, connections: {}",
        faults: "{ at: 1s, crash: s }",
        until: "20s",
      },
      Object.fromEntries(
        seconds.map((at, index) => [`time-until reconnects >= ${index + 1}`, 1_000 * (1 + at)]),
      ),
    ),
  );

  it("notices a silent server one heartbeat and one timeout after its last message", () =>
    expectMetrics(
      { server: "heartbeatInterval: 3s", subscribers: "timeout: 1s", faults: "{ at: 2.5s, pause: s }" },
      { "time-until connected-subscribers <= 0 from 1s": 2_020 + 4_000 - 1_000 },
    ));

  it("does not report a recovery while subscribers are disconnected", () => {
    const subscribers = "count: 20, reconnect: { preset: mqtt, initialBackoff: 1h }";
    const setup = { subscribers, faults: "{ at: 10s, crash: s, for: 1s }", until: "40s" };
    const run = createRun(open(source(setup, ["recovered"])));
    run.advance();
    expect(run.result().metrics["recovered"]).not.toBe(1);
  });
});

describe("replicas", () => {
  it("delivers a message to the subscribers of every replica, whichever replica receives it", () =>
    expectMetrics(
      { server: "replicas: 3", subscribers: "count: 30" },
      { "messages-published": 10, "messages-delivered": 300, "delivery-latency max": 20, availability: 1 },
    ));

  it("catches up on the broadcasts that a replica has missed", () =>
    expectMetrics(
      {
        server: "replicas: 2",
        subscribers: "count: 30",
        network: "latency: 10ms",
        faults: "{ at: 2.5s, cut: [s1, s2], for: 8s }",
        until: "11.5s",
      },
      { "messages-delivered": 330, "messages-missed": 0 },
    ));
});

it("gives each message the server's `valueSize`", () => {
  const [small, large] = ["1kB", "11kB"].map((size) => {
    const setup = { server: `valueSize: ${size}`, network: "latency: 10ms, bandwidth: 1MB/s" };
    return resultOf(open(source(setup, ["delivery-latency mean"]))).metrics["delivery-latency mean"]!;
  });
  expect(large! - small!).toBeCloseTo(10);
});

it("allows more pending events than a run without subscribers", () =>
  expectMetrics(
    { subscribers: "count: 110000, rampUp: 11s", until: "499950us" },
    { "subscriber-requests": 5_000 },
  ));

describe("bad input", () => {
  const errorsOf = (text: string): string => {
    const parsed = parseScenario(text, "test.yaml");
    return parsed.ok ? "" : parsed.error.map(formatInputError).join("\n");
  };

  it.each([
    ["count: 2, replicas: 3", "`count` must be at least `replicas`"],
    ["count: 200001", "1 to 200000"],
    ["method: websockets", "websocket"],
    ["pollInterval: 0", "at least 1ms"],
    ["reconnect: { preset: socketio }", 'unknown preset "socketio"'],
    ["reconnect: { jitter: decorrelated, multiplier: linear }", "`multiplier` must be a number"],
    ["valueSize: 1kB", "`valueSize` applies only to"],
  ])("rejects %s", (subscribers, problem) => {
    const errors = errorsOf(source({ subscribers }));
    expect(errors).toMatch(/^test\.yaml:5:\d+: /);
    expect(errors).toContain(problem);
  });

  it("rejects a subscription to another program", () =>
    expect(errorsOf(source({}).replace("push-server", "service"))).toMatch(/^test\.yaml:5:\d+: .*"s"/));

  it("warns about options that have no effect", () =>
    expect(
      warningsOf(open(source({ server: "slowConsumer: drop", subscribers: "pollInterval: 1s" }))),
    ).toEqual([
      expect.stringContaining("it requires `sendBuffer`"),
      expect.stringContaining("it requires `method: polling`"),
    ]));
});

describe("the subscribers' lag", () => {
  const summaryOf = (setup: Setup): string =>
    resultOf(open(source({ until: "300.5s", ...setup }))).summary.title;

  it("counts the messages that a slow subscriber has not processed", () =>
    // At 10.01 s, it has processed the messages that it finished at 3.02, 5.02, 7.02 and 9.02 s.
    expectMetrics({ subscribers: "count: 3, processingTime: 2s" }, { "subscriber-lag max": 10 - 4 }));

  it.each([
    ["deliveryTime: 200ms", "count: 10"],
    ["deliveryTime: 200ms", "count: 10, method: long-polling, timeout: 1h"],
    ["", "count: 10, processingTime: 2s"],
  ])("is a growing backlog with { %s } and { %s }", (server, subscribers) => {
    expect(summaryOf({ server, subscribers })).toBe("Backlog is still growing at the end");
  });

  it("does not count as a backlog when the fan-out keeps up", () => {
    expect(summaryOf({ server: "deliveryTime: 90ms", subscribers: "count: 10" })).toMatch(
      /requests succeeded$/,
    );
  });
});

it.each([
  ["count: 2", 1],
  ["count: 2, replicas: 2", 0],
])("warns if subscribers share a connection with a protocol: %s", (subscribers, count) => {
  const warnings = warningsOf(open(source({ subscribers, network: "connections: { protocol: tcp }" })));
  expect(warnings.filter((warning) => warning.includes("share one connection"))).toHaveLength(count);
});

it("does not warn about a fault between the replicas of a server", () => {
  const setup = { server: "replicas: 2", faults: "{ at: 1s, cut: [s1, s2] }" };
  expect(warningsOf(open(source(setup)))).toEqual([]);
});

describe("the summary", () => {
  const summaryOf = (setup: Setup): string => {
    const { title, detail } = resultOf(open(source(setup))).summary;
    return `${title}: ${detail}`;
  };

  it.each(["pause", "crash"])("reports the subscribers that are offline after a %s", (fault) => {
    expect(summaryOf({ subscribers: "count: 10, replicas: 2", faults: `{ at: 3s, ${fault}: u1 }` })).toBe(
      'Subscribers are offline at the end: 5 of 10 in "u" are down, paused or reconnecting',
    );
  });

  it("reports missed messages", () => {
    const setup = { server: "replaySize: 0", subscribers: "count: 1, method: polling, pollInterval: 5s" };
    expect(summaryOf(setup)).toBe('Subscribers missed messages: 9 of 9 deliveries to "u"');
  });

  it("counts the messages that a partitioned replica lacks as a backlog", () => {
    const faults = "{ at: 10s, partition: [[s1], [s2]] }";
    const text = source({ server: "replicas: 2", subscribers: "count: 10", faults, until: "100.5s" });
    const { summary } = resultOf(open(text.replace("calls: s, rate", "calls: s, target: s1, rate")));
    expect(summary).toMatchObject({
      status: "failed",
      detail: expect.stringContaining("to 91 at") as string,
    });
  });
});

it("the diagnosis names the CPU of a server that cannot keep up", () => {
  const run = createRun(
    open(source({ server: "deliveryTime: 20ms", subscribers: "count: 100", until: "60s" })),
  );
  run.advance();
  expect(run.result({ diagnoses: true }).diagnosis?.headline).toBe(
    "At s, messages are published faster than the CPU can send them",
  );
});

it("counts the dropped end of a burst as missed", () => {
  const text = source(
    { server: "sendBuffer: 5, slowConsumer: drop", subscribers: "count: 10, processingTime: 1s" },
    ["messages-delivered", "messages-missed"],
  ).replace("rate: 1/s,", "rate: 100/s, from: 1s, maxOperations: 50,");
  expect(resultOf(open(text)).metrics).toEqual({ "messages-delivered": 50, "messages-missed": 450 });
});

it("has no maximum latency without a delivery", () => {
  const { metrics } = resultOf(open(source({ until: "500ms" }, ["delivery-latency max"])));
  expect(metrics).toEqual({ "delivery-latency max": null });
});

it("counts the messages that wait for a stream's window as a backlog", () => {
  const network = "latency: 1s, connections: { protocol: http2, streamWindow: 10kB }";
  const run = createRun(
    open(
      source({
        server: "valueSize: 10kB",
        subscribers: "count: 1, timeout: 1h",
        network,
        until: "300s",
      }).replace("timeout: 500ms", ""),
    ),
  );
  run.advance();
  const { summary, diagnosis } = run.result({ diagnoses: true });
  expect(summary.title).toBe("Backlog is still growing at the end");
  expect(diagnosis?.detail).toContain("`streamWindow`");
});

it("warns that polls ignore the request limit of a connection", () => {
  const network = "connections: { protocol: http1.1, maxRequests: 1 }";
  expect(warningsOf(open(source({ subscribers: "count: 1, method: polling", network })))).toContain(
    '`maxRequests` does not apply to the polls and streams of "u".',
  );
});

it("a subscriber that times out escapes a cut of the established connections", () =>
  expectMetrics(
    {
      subscribers: "count: 1, method: polling, pollInterval: 1s, timeout: 2s",
      network: "latency: 10ms, connections: { timeout: 15min }",
      faults: "{ at: 5s, cut: [s, u], connections: established }",
      until: "30.5s",
    },
    { reconnects: 1, "connected-subscribers": 1 },
  ));

it("a system does not recover while its only subscriber is offline", () => {
  const setup = { subscribers: "count: 1, timeout: 1s", server: "heartbeatInterval: 1s", until: "100s" };
  const { recovery } = resultOf(open(source({ ...setup, faults: "{ at: 10s, isolate: u1 }" })));
  expect(recovery?.kind).toBe("not-recovered");
});

it.each([
  ["200ms", "No bottleneck at this load"],
  ["2s", "At u, messages arrive faster than the subscribers process them"],
])("the diagnosis blames pollers that need %s per message only if they are saturated", (time, headline) => {
  const subscribers = `count: 10, method: polling, pollInterval: 20s, processingTime: ${time}`;
  const run = createRun(open(source({ subscribers, until: "200s" })));
  run.advance();
  expect(run.result({ diagnoses: true }).diagnosis?.headline).toBe(headline);
});
