/** Expected times are counted by hand, in round trips of 100 ms. */
import { describe, expect, test } from "vitest";
import { formatInputError, valuesOf } from "../../src/base/index.ts";
import { createRun, parseScenario, untriggeredSettings, warningsOf } from "../../src/scenario/index.ts";
import { RunData, createSession } from "../../src/session/index.ts";
import { createWindow, reduceWindow } from "../../src/transport/congestion.ts";
import { resolveOptions } from "../../src/transport/options.ts";
import { open, resultOf } from "../scenario/open.ts";

interface Setup {
  readonly connections: string;
  readonly server?: string;
  /** The times at which the client sends a read, in milliseconds. */
  readonly at?: readonly number[];
  readonly clients?: string;
  readonly policy?: string;
  readonly link?: string;
  readonly faults?: string;
}

function textOf({
  connections,
  server = "serviceTime: 0",
  at = [0],
  clients,
  policy = "",
  link = "",
  faults = "",
}: Setup): string {
  const script = at.map((ms) => `{ at: ${ms}ms, client: c1, read: x }`).join(", ");
  return `lightcone: 2
title: T
services:
  s: { concurrency: 1000, ${server} }
clients:
  ${clients ?? `c: { calls: s, count: 1, rate: 1/s, maxOperations: 1, from: 100s, script: [${script}], policy: { ${policy} } }`}
network:
  latency: 50ms
  connections: { ${connections} }
  ${link}
faults: [${faults}]
run: { until: 60s }
checks: []
metrics: [handshakes, handshakes-resumed, cpu-utilization]
`;
}

/** Returns the time in milliseconds and the error of each completed request, in order of completion. */
function simulate(setup: Setup) {
  const run = createRun(open(textOf(setup)));
  run.advance();
  const ends = valuesOf(run.cluster.history).filter(({ type }) => type !== "invoke");
  return {
    ms: ends.map(({ timeUs }) => timeUs / 1000),
    errors: ends.map(({ error }) => error ?? "ok"),
    metrics: run.result({ omitsRecovery: true }).metrics,
    run,
  };
}

const burst = (count: number, ms = 0): number[] => new Array<number>(count).fill(ms);

describe.each(["http1.1", "http2"])("over %s", (protocol) => {
  test("a running request outlasts the idle timeout", () => {
    const { ms, metrics } = simulate({
      connections: `protocol: ${protocol}, idleTimeout: 2s`,
      server: "serviceTime: 3s",
      at: [0, 10_000],
    });
    expect([ms, metrics["handshakes"]]).toEqual([[3200, 13_200], 2]);
  });

  test("a server does not dial a caller whose connection has closed", () => {
    const setup = {
      connections: `protocol: ${protocol}, ${protocol === "http2" ? "closeOnTimeout: true" : ""}`,
      server: "serviceTime: 3s",
    };
    const { metrics, run } = simulate({ ...setup, policy: "timeout: 1s" });
    expect(metrics["handshakes"]).toBe(1);
    expect(run.cluster.connections!.transport!.size).toBe(0);
  });

  test("a fault that selects new connections blocks a replacement, but not an open connection", () => {
    const { errors } = simulate({
      connections: `protocol: ${protocol}, maxRequests: 2`,
      at: [0, 2000, 4000],
      policy: "timeout: 1s",
      faults: "{ at: 1s, cut: [c, s], connections: new }",
    });
    expect(errors).toEqual(["ok", "ok", "timeout"]);
  });

  test.each([
    ["pause: s", "at: 120ms, for: 1s"],
    ["slow-node: s, factor: 10", "at: 0s, for: 1s"],
  ])("%s has an effect if it only delays a handshake", (fault, span) => {
    const connections = `protocol: ${protocol}, tls: 1.3, handshakeCpuTime: 10ms`;
    const { ms, run } = simulate({ connections, faults: `{ ${span}, ${fault} }` });
    expect(ms[0]).toBeGreaterThan(310);
    expect(run.result({ omitsRecovery: true }).skippedFaults).toEqual([]);
  });

  test("only the bytes that are sent are billed", () => {
    const bytesOf = (timeout: string): number => {
      const text = textOf({
        connections: `protocol: ${protocol}`,
        server: "serviceTime: 0, responseSize: 10MB",
        policy: `timeout: ${timeout}`,
        link: "regions: { a: [s], b: [c] }",
      });
      const run = createRun(
        open(text.replace(/metrics: .*/, "metrics: [traffic-cost]\nprices: { crossRegionGB: 1 }")),
      );
      run.advance();
      return (run.result({ omitsRecovery: true }).metrics["traffic-cost"]! * 1e9) / (730 * 60);
    };
    expect(bytesOf("50s")).toBeCloseTo(10e6 + 100, 0);
    // The request, and the flights of 150 ms and 250 ms.
    expect(bytesOf("300ms")).toBeCloseTo(100 + 30 * 1460, 0);
  });
});

test.each([
  ["resend", [200, 1190], [200, 1400], "ok"],
  ["fail", [200, 1190], [200, 1200], "rejected"],
])("an HTTP/2 request that races with the idle timeout gets GOAWAY: %s", (onGoaway, early, late, error) => {
  // The server responds at 150 ms and sends GOAWAY at 1,150 ms, which arrives at 1,200 ms.
  const at = (ms: number) =>
    simulate({ connections: `protocol: http2, idleTimeout: 1s, onGoaway: ${onGoaway}`, at: [0, ms] });
  expect(at(1090).ms).toEqual(early);
  expect([at(1110).ms, at(1110).errors[1]]).toEqual([late, error]);
  expect(at(1210).ms).toEqual([200, 1410]);
});

describe("HTTP/1.1", () => {
  test("opens a connection per concurrent request, and reuses them", () => {
    const { ms, metrics } = simulate({ connections: "protocol: http1.1", at: [0, 0, 1000, 1000] });
    expect(ms).toEqual([200, 200, 1100, 1100]);
    expect(metrics["handshakes"]).toBe(2);
  });

  test("queues requests beyond maxConnections", () => {
    expect(simulate({ connections: "protocol: http1.1, maxConnections: 2", at: burst(5) }).ms).toEqual([
      200, 200, 300, 300, 400,
    ]);
  });

  test.each([
    ["maxRequests: 1", [200, 1200, 3200]],
    ["maxAge: 2s", [200, 1100, 3200]],
    ["idleTimeout: 1500ms", [200, 1100, 3200]],
  ])("dials again after %s", (limit, expected) => {
    expect(simulate({ connections: `protocol: http1.1, ${limit}`, at: [0, 1000, 3000] }).ms).toEqual(
      expected,
    );
  });

  test("fails a request that races with the idle timeout", () => {
    // The server responds at 150 ms and closes at 1,150 ms. The client learns of it at 1,200 ms.
    const errorAt = (ms: number) =>
      simulate({ connections: "protocol: http1.1, idleTimeout: 1s", at: [0, ms] }).errors[1];
    expect([1090, 1110, 1190, 1210].map(errorAt)).toEqual(["ok", "disconnected", "disconnected", "ok"]);
  });

  test.each([
    ["http1.1", 2],
    ["http2", 1],
  ])("%s needs %i handshakes for two requests that time out", (protocol, handshakes) => {
    const { metrics, errors } = simulate({
      connections: `protocol: ${protocol}`,
      server: "serviceTime: 1s",
      policy: "timeout: 500ms",
      at: [0, 2000],
    });
    expect(errors).toEqual(["timeout", "timeout"]);
    expect(metrics["handshakes"]).toBe(handshakes);
  });

  test.each([
    ["http1.1", "ok"],
    ["http2", "timeout"],
  ])("after a timeout on a silent %s connection, the next request ends with %s", (protocol, last) => {
    const faults = "{ at: 1s, cut: [c, s], connections: established }";
    const { errors } = simulate({
      connections: `protocol: ${protocol}`,
      policy: "timeout: 1s",
      at: [0, 2000, 4000],
      faults,
    });
    expect(errors).toEqual(["ok", "timeout", last]);
  });

  test("does not time out a connection while requests only wait for it", () => {
    const { ms } = simulate({
      connections: "protocol: http1.1, maxConnections: 1, timeout: 1s",
      server: "serviceTime: 5s",
      at: [0, 0],
    });
    expect(ms).toEqual([5200, 10_300]);
  });
});

describe("HTTP/2", () => {
  test("queues requests beyond maxStreams, as grpc-js does in 3.1 s", () => {
    const { ms } = simulate({
      connections: "protocol: http2, maxStreams: 10",
      server: "serviceTime: 500ms",
      at: burst(50),
    });
    expect(ms.at(-1)).toBe(3100);
  });

  test("opens more connections for the excess streams if it may", () => {
    const { ms, metrics } = simulate({
      connections: "protocol: http2, maxStreams: 10, maxConnections: 9",
      at: burst(50),
    });
    expect([ms.at(-1), metrics["handshakes"]]).toEqual([200, 5]);
  });

  const goaway = { at: [0, 1000, 1040, 1090, 1110] };
  test("resends the requests of the round trip before a GOAWAY arrives", () => {
    const { ms, errors } = simulate({
      ...goaway,
      connections: "protocol: http2, maxRequests: 2, maxConnections: 1",
    });
    // The second connection also takes only two requests, so the last one is refused too.
    expect(ms).toEqual([200, 1100, 1300, 1300, 1500]);
    expect(new Set(errors)).toEqual(new Set(["ok"]));
  });

  test("fails refused requests with onGoaway: fail", () => {
    const { errors } = simulate({
      ...goaway,
      connections: "protocol: http2, maxRequests: 2, onGoaway: fail",
    });
    expect(errors.toSorted()).toEqual(["ok", "ok", "ok", "rejected", "rejected"]);
  });

  test("replaces a connection whose last request is abandoned during the handshake", () => {
    const { errors } = simulate({
      connections: "protocol: http2, maxRequests: 1",
      policy: "timeout: 500ms",
      at: [100, 3000],
      faults: "{ at: 50ms, cut: [c, s], for: 700ms }",
    });
    expect(errors).toEqual(["timeout", "ok"]);
  });

  const large = { server: "serviceTime: 0, responseSize: 300kB", at: burst(4) };
  test("shares the connection window among streams, but not the stream window", () => {
    const lastMs = (window: string) =>
      simulate({ ...large, connections: `protocol: http2, initialWindow: 1000, ${window}` }).ms.at(-1)!;
    // The first round carries a whole window, and each later one three quarters.
    expect(lastMs("streamWindow: 100kB")).toBe(100 * (2 + Math.ceil(200 / 75)));
    expect(lastMs("connectionWindow: 100kB")).toBe(100 * (2 + Math.ceil(1100 / 75)));
    expect(lastMs("receiveBuffer: 100kB")).toBe(100 * (1 + 12));
  });

  test("ends streams together in round-robin order, and one by one in FIFO order", () => {
    const spreadMs = (order: string): number => {
      const { ms } = simulate({
        ...large,
        connections: `protocol: http2, connectionWindow: 65535B, streamScheduling: ${order}`,
      });
      return ms[3]! - ms[0]!;
    };
    expect(spreadMs("round-robin")).toBeLessThanOrEqual(100);
    expect(spreadMs("fifo")).toBeGreaterThanOrEqual(1800);
  });

  test("gets no credit from a paused receiver", () => {
    const setup = {
      server: "serviceTime: 0, responseSize: 200kB",
      faults: "{ at: 160ms, pause: c1, for: 1s }",
    };
    const endMs = (window: string) =>
      simulate({ ...setup, connections: `protocol: http2, initialWindow: 1000${window}` }).ms;
    expect([endMs(""), endMs(", receiveBuffer: 100kB")]).toEqual([[1160], [1210]]);
  });
});

describe("transfers", () => {
  test.each([
    [true, 80 * 0.85],
    [false, 80],
  ])(
    "with fastConvergence: %s, a loss at 80 segments after one at 100 lowers the plateau to %d",
    (fastConvergence, plateau) => {
      const options = resolveOptions({ protocol: "tcp", segmentSize: 1, fastConvergence });
      const window = { ...createWindow(options), cwnd: 80, maxWindow: 100 };
      reduceWindow(window, options);
      expect([window.maxWindow, window.cwnd]).toEqual([expect.closeTo(plateau), expect.closeTo(80 * 0.7)]);
    },
  );

  test("a long transfer fills the link, and does not time out", () => {
    const { ms } = simulate({
      connections: "protocol: tcp, timeout: 2s, idleTimeout: 1s",
      server: "serviceTime: 0, responseSize: 30MB",
      link: "bandwidth: 1MB/s",
    });
    // Slow start leaves the link idle for less than five round trips.
    expect(ms[0]).toBeGreaterThan(30_200);
    expect(ms[0]).toBeLessThan(30_700);
  });

  test("takes one event per round trip", () => {
    const eventsOf = (size: string) =>
      simulate({ connections: "protocol: tcp", server: `serviceTime: 0, responseSize: ${size}` }).run.cluster
        .events;
    expect(eventsOf("1MB") - eventsOf("1kB")).toBe(6);
  });

  test("retransmits a lost segment after one round trip, and a lost tail after the timeout", () => {
    const endMs = (interval: number) =>
      simulate({
        connections: `protocol: tcp, lossInterval: ${interval}`,
        server: "serviceTime: 0, responseSize: 14kB",
      }).ms;
    expect([endMs(6), endMs(10)]).toEqual([[300], [500]]);
  });

  test.each(["tcp", "http1.1", "http2", "http3"])("%s resumes a transfer after a cut", (protocol) => {
    const { ms, errors } = simulate({
      connections: `protocol: ${protocol}`,
      server: "serviceTime: 0, responseSize: 1MB",
      faults: "{ at: 400ms, cut: [c, s], for: 2s }",
    });
    expect(errors).toEqual(["ok"]);
    expect(ms[0]).toBeGreaterThan(2400);
  });

  test("keeps the window while idle if slowStartAfterIdle is false", () => {
    const setup = { server: "serviceTime: 0, responseSize: 1MB", at: [0, 5000] };
    expect(simulate({ ...setup, connections: "protocol: tcp, slowStartAfterIdle: false" }).ms).toEqual([
      800, 5100,
    ]);
  });
});

describe("handshakes", () => {
  const tls = "protocol: http1.1, tls: 1.3, handshakeCpuTime: 100ms";

  test("share a service's cores", () => {
    const { ms, metrics } = simulate({ connections: tls, server: "serviceTime: 0, cores: 2", at: burst(6) });
    expect(ms).toEqual(burst(6, 600));
    expect(metrics["cpu-utilization"]).toBeCloseTo(0.6 / 120, 6);
    expect(simulate({ connections: tls, at: burst(6) }).ms).toEqual(burst(6, 400));
  });

  test("run one at a time on other programs", () => {
    const text = textOf({ connections: tls, at: burst(3) })
      .replace(/s: \{ conc.*/u, "s: { program: single-node, nodes: 1 }")
      .replace(", cpu-utilization", "");
    const run = createRun(open(text));
    run.advance();
    const ends = valuesOf(run.cluster.history).filter(({ type }) => type === "ok");
    // The first request arrives at 350 ms, and waits for the third handshake.
    expect(ends.map(({ timeUs }) => timeUs / 1000)).toEqual([500, 500, 600]);
  });

  test("cost CPU time even if the client has given up", () => {
    const { errors, metrics } = simulate({
      connections: tls,
      server: "serviceTime: 0, cores: 1",
      policy: "timeout: 120ms",
      at: burst(6),
    });
    expect(new Set(errors)).toEqual(new Set(["timeout"]));
    expect(metrics["cpu-utilization"]).toBeCloseTo(0.6 / 60, 6);
  });

  test.each([
    ["t1", 1, 3410],
    ["s1", 0, 3500],
  ])("are repeated after a crash of %s, and %i is resumed", (node, resumed, endMs) => {
    const { ms, metrics } = simulate({
      connections: "",
      server: "serviceTime: 0, calls: t }\n  t: { serviceTime: 0",
      link: `links: [{ between: [s, t], connections: { ${tls}, resumption: tickets, resumptionCpuTime: 10ms } }]`,
      at: [0, 3000],
      faults: `{ at: 1s, crash: ${node}, for: 1s }`,
    });
    expect(metrics["handshakes-resumed"]).toBe(resumed);
    expect(ms).toEqual([500, endMs]);
  });

  test("are refused by a crashed server after one round trip", () => {
    const { ms, errors } = simulate({ connections: tls, at: [1000], faults: "{ at: 1ms, crash: s1 }" });
    expect([ms, errors]).toEqual([[1100], ["unreachable"]]);
  });

  test("repeat a lost SYN after 1 s", () => {
    expect(
      simulate({ connections: "protocol: tcp", at: [100], faults: "{ at: 50ms, cut: [c, s], for: 100ms }" })
        .ms,
    ).toEqual([1300]);
  });
});

test("a request's steps show its phases", async () => {
  const text = textOf({
    connections: "protocol: http1.1, tls: 1.2, maxConnections: 1",
    server:
      "serviceTime: 10ms, responseSize: 100kB }\n  dns: { program: registry, records: { s: s }, serviceTime: 0",
    clients:
      "c: { calls: s, count: 1, discovery: dns, rate: 100/s, arrivals: constant, maxOperations: 2, mix: { read: 1 }, policy: {} }",
    link: "links: [{ between: [c, dns], connections: {} }]",
  });
  const session = createSession(() => 0, { interval: 3 });
  const opened = await session.open({ file: "steps.yaml", text });
  if (!opened.ok) throw new Error(opened.error[0]!.problem);
  const data = new RunData(opened.value);
  data.append(await session.advance(5));
  const stepsOf = async (index: number) =>
    (await session.steps(data.operations.all[index]!)).steps.map(
      (step) => `${step.depth} ${step.text} ${(step.endUs - step.startUs) / 1000}`,
    );
  expect(await stepsOf(0)).toEqual([
    "0 DNS lookup 100",
    "0 call s 610",
    "1 TCP handshake 100",
    "1 TLS handshake 200",
    "1 send request 50",
    "1 work 10",
    "1 receive response 250",
  ]);
  expect(await stepsOf(1)).toContain("1 wait for a connection 610");
});

test.each([
  ["protocol: http3, tls: 1.2", "tls", "HTTP/3 requires TLS 1.3"],
  ["protocol: http3, tls: none", "tls", "HTTP/3 requires TLS 1.3"],
  ["tls: 1.3", "tls", '"tls" requires a "protocol"'],
  ["protocol: http1.1, maxStreams: 5", "maxStreams", '"maxStreams" does not apply to http1.1'],
  ["protocol: tcp, maxConnections: 5", "maxConnections", '"maxConnections" does not apply to tcp'],
  ["protocol: http2, tls: 1.2, resumption: 0-rtt", "resumption", "0-RTT requires TLS 1.3"],
  ["protocol: http2, resumption: tickets", "resumption", '"resumption" requires TLS'],
  ["protocol: http2, handshakeCpuTime: 1ms", "handshakeCpuTime", '"handshakeCpuTime" requires TLS'],
  [
    "protocol: http3, resumptionCpuTime: 1ms",
    "resumptionCpuTime",
    '"resumptionCpuTime" requires "resumption"',
  ],
  ["protocol: http2, onGoaway: fail", "onGoaway", '"onGoaway" requires "maxRequests" or "idleTimeout"'],
  [
    "protocol: tcp, congestion: reno, fastConvergence: false",
    "fastConvergence",
    '"fastConvergence" does not apply to Reno',
  ],
])("rejects { %s }", (connections, key, problem) => {
  const parsed = parseScenario(textOf({ connections }), "t.yaml");
  const column = "  connections: { ".length + connections.indexOf(key) + 1;
  expect(parsed.ok ? [] : parsed.error.map((error) => formatInputError(error).split("\n")[0])).toEqual([
    `t.yaml:9:${column}: ${problem}`,
  ]);
});

test("reports the limits that a run never reaches", () => {
  const { run } = simulate({
    connections: "protocol: http2, maxStreams: 1, streamWindow: 1MB, congestion: reno",
    at: burst(2),
  });
  const reported = untriggeredSettings(run.scenario, run.cluster, warningsOf(run.scenario)).map(
    ({ setting }) => setting,
  );
  expect(reported.filter((setting) => setting.startsWith("network"))).toEqual([
    "network.connections.streamWindow",
    "network.connections.congestion",
  ]);
});

describe("an overloaded connection", () => {
  const diagnose = (setup: Setup) => {
    const clients = "c: { calls: s, rate: 40/s, mix: { read: 100 }, policy: {} }";
    const run = createRun(open(textOf({ clients, ...setup }).replace("until: 60s", "until: 10s")));
    run.advance();
    return run.result({ diagnoses: true }).diagnosis!;
  };

  test.each([
    ["protocol: http1.1, maxConnections: 2", "", "from c to s", "`maxConnections`"],
    ["protocol: http2, maxStreams: 2", "", "from c to s", "`maxStreams`"],
    ["protocol: http2, maxRequests: 2", "", "from c to s", "`maxRequests`"],
    ["protocol: http2, connectionWindow: 64kB", "responseSize: 50kB", "from s to c", "`connectionWindow`"],
    ["protocol: tcp, lossInterval: 20", "responseSize: 50kB", "from s to c", "the congestion window"],
  ])("is the bottleneck with %s", (connections, size, ends, limit) => {
    expect(diagnose({ connections, server: `serviceTime: 0, ${size}` })).toMatchObject({
      headline: `The bottleneck is the connection ${ends}`,
      detail: expect.stringContaining(limit) as string,
    });
  });

  test("is not blamed for a saturated server", () => {
    const setup = {
      connections: "protocol: http1.1, maxConnections: 10",
      server: "cores: 1, serviceTime: 50ms",
    };
    expect(diagnose(setup).bottleneck).toMatchObject({ system: "s", kind: "cores" });
  });

  test("is not found below the limit", () => {
    const { headline } = diagnose({ connections: "protocol: http1.1, maxConnections: 6" });
    expect(headline).toBe("No bottleneck at this load");
  });
});

test.each([
  ["", 330],
  ["{ at: 1200ms, pause: lb, for: 100ms }", 430],
])("a load balancer's events wait for its handshakes, with the faults [%s]", (faults, ms) => {
  // The handshake uses the CPU from 1,050 to 1,400 ms. The other request arrives at 1,090 ms, and needs 15 ms after that.
  const run = createRun(
    open(`lightcone: 2
title: T
services:
  lb: { program: load-balancer, calls: s }
  s: { serviceTime: 0 }
clients:
  cold: { calls: lb, count: [a], script: [{ at: 1s, client: a, read: x }], policy: {} }
  warm: { calls: lb, count: [b], script: [{ at: 1085ms, client: b, read: x }], policy: {} }
network:
  latency: 5ms
  links: [{ between: [cold, lb], latency: 50ms, connections: { protocol: http3, handshakeCpuTime: 350ms } }]
faults: [${faults}]
run: { until: 3s }
metrics: [latency max of warm]
`),
  );
  run.advance();
  expect(run.result().metrics["latency max of warm"]).toBe(ms);
});

test("a slow link does not time out while its segments arrive", () => {
  const setup = {
    connections: "protocol: tcp",
    server: "serviceTime: 0, responseSize: 20kB",
    link: "bandwidth: 900B/s",
  };
  // The handshake and the request take 0.26 s, and the response 22.2 s and half a round trip.
  expect(simulate(setup)).toMatchObject({ errors: ["ok"], ms: [expect.closeTo(22_530, -2)] });
});

test("closeOnTimeout is rejected with HTTP/1.1", () => {
  expect(() => open(textOf({ connections: "protocol: http1.1, closeOnTimeout: true" }))).toThrow(
    "does not apply to http1.1",
  );
});

test.each([
  ["http2", 140, Infinity],
  ["http3", 105, 111],
])("a late packet delays other streams over %s only if they share its order", (protocol, least, most) => {
  // 2% of the packets are 200 ms late, which adds 8 ms to an independent request and its response.
  const text = textOf({
    connections: `protocol: ${protocol}`,
    clients: "c: { calls: s, rate: 100/s, until: 20s, mix: { read: 100 }, policy: {} }",
    link: "reorder: 2%\n  reorderDelay: 200ms..200ms",
  });
  const { metrics } = resultOf(open(text, [["metrics", "[latency mean from 3s]"]]));
  expect(metrics["latency mean from 3s"]).toBeGreaterThan(least);
  expect(metrics["latency mean from 3s"]).toBeLessThan(most);
});

test("the diagnosis states no capacity for a store that handshakes overload", () => {
  const text = textOf({
    connections:
      "protocol: http3, maxRequests: 1, maxConnections: 10000, maxStreams: 1, handshakeCpuTime: 10ms",
    clients: "c: { calls: s, rate: 200/s, mix: { read: 100 }, policy: {} }",
  });
  const run = createRun(
    open(
      text
        .replace(/s: \{ conc.*/u, "s: { program: single-node, nodes: 1 }")
        .replace(", cpu-utilization", "")
        .replace("until: 60s", "until: 10s"),
    ),
  );
  run.advance();
  const { bottleneck, detail } = run.result({ diagnoses: true }).diagnosis!;
  expect(bottleneck).toMatchObject({ system: "s", kind: "cpu" });
  expect(bottleneck).not.toHaveProperty("capacity");
  expect(detail).toContain("handshakes needed");
});

describe.each(["http1.1", "http2", "http3"])("%s gives the result of plain connections", (protocol) => {
  const WORKER = "w: { serviceTime: 10ms }";
  test.each([
    [
      "for a stream",
      `s: { program: stream, consumerGroups: { g: { consumer: w } } }, ${WORKER}`,
      "",
      "requests of w",
    ],
    [
      "for a queue whose delivery expires",
      `s: { program: queue, consumer: w, visibilityTimeout: 1s }, ${WORKER}`,
      "{ at: 5s, pause: w, for: 2s }",
      "requests of w",
    ],
    ["for late responses", "s: { concurrency: 100, serviceTime: 2s }", "", "late-responses"],
  ])("%s", (_, services, faults, metric) => {
    const measure = (connections: string): number =>
      resultOf(
        open(`lightcone: 2
title: T
services: { ${services} }
clients: { c: { calls: s, rate: 5/s, arrivals: constant, until: 10s, mix: { write: 1 }, policy: { timeout: 1s } } }
network: { connections: { ${connections} } }
faults: [${faults}]
run: { until: 20s }
metrics: [${metric}]
`),
      ).metrics[metric]!;
    expect([measure(""), measure(`protocol: ${protocol}`)]).toEqual([49, 49]);
  });
});

test("a replica that is scaled down finishes sending its responses", () => {
  const { errors } = simulate({
    connections: "protocol: http1.1",
    server: "replicas: 2, maxReplicas: 2, serviceTime: 0, responseSize: 1MB, terminationGracePeriod: 30s",
    link: "bandwidth: 1MB/s",
    at: burst(8),
    faults: "{ at: 1s, scale: s, to: 1 }",
  });
  expect(errors).toEqual(new Array<string>(8).fill("ok"));
});

test("a server that is down resumes no session", () => {
  const connections = "protocol: http2, tls: 1.3, resumption: tickets";
  const { metrics } = simulate({ connections, at: [0, 2000], faults: "{ at: 1s, crash: s }" });
  expect(metrics).toMatchObject({ handshakes: 2, "handshakes-resumed": 0 });
});

test("a connection is not idle while a slow link carries its data", () => {
  const setup = { server: "serviceTime: 0, responseSize: 100kB", link: "bandwidth: 10kB/s" };
  expect(simulate({ ...setup, connections: "protocol: tcp, idleTimeout: 1s" }).errors).toEqual(["ok"]);
});
