import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { valuesOf } from "../../src/base/index.ts";
import { Trace } from "../../src/kernel/index.ts";
import { Cluster, type Fault, type Message, type Program } from "../../src/runtime/index.ts";
import type { ConnectionSpec } from "../../src/runtime/network/connection-table.ts";
import { createRun, parseScenario } from "../../src/scenario/index.ts";
import { open } from "../scenario/open.ts";
import { scaledRuns } from "../thorough.ts";
import { distribution, link, planned, specOf } from "./chatter.ts";

const SEQUENTIAL = "thinkTime: 10ms";

/** Runs one client against a server over a link with a round trip of 100 ms. Times are in seconds. */
function simulate(connections: string, faults: string, until: string, client = SEQUENTIAL) {
  const run = createRun(
    open(`lightcone: 2
title: Connections
network: { latency: 50ms, connections: { ${connections} } }
services: { api: { serviceTime: 0 } }
clients: { app: { calls: api, count: [c], policy: { timeout: 1s }, ${client} } }
faults: [${faults}]
checks: []
run: { until: ${until} }`),
  );
  run.advance();
  const done = valuesOf(run.cluster.history)
    .filter(({ type }) => type !== "invoke")
    .map(({ timeUs, error }) => ({ at: timeUs / 1e6, error }));
  const failed = done.filter(({ error, at }) => error !== undefined && at < run.cluster.spec.untilUs / 1e6);
  return {
    failed,
    recoveredAt: done.find(({ at, error }) => error === undefined && at > (failed[0]?.at ?? 0))?.at,
  };
}

// Measured on Linux with a round trip of 100 ms. The connection goes silent 2 s after it opened, and new ones work.
describe("a black-holed connection", () => {
  const BLACK_HOLE = "{ at: 2s, cut: [app, api], connections: established }";
  /** The time after which Linux gives up retransmitting, with the default `tcp_retries2`. */
  const KERNEL = "timeout: 924600ms";

  it.each([
    { client: "Go HTTP/2", settings: KERNEL, measured: 1_011 },
    {
      client: "grpc-js with pings",
      settings: `${KERNEL}, keepalive: { interval: 10s, timeout: 3s }`,
      measured: 11.5,
    },
    {
      client: "undici HTTP/2 with an AbortSignal",
      settings: `${KERNEL}, keepalive: { interval: 60s, timeout: 60s }`,
      measured: 119,
    },
  ])("outlives the request timeout for $measured s with $client", ({ settings, measured }) => {
    const { recoveredAt } = simulate(settings, BLACK_HOLE, `${Math.ceil(measured + 5)}s`);
    expect(Math.abs(recoveredAt! - 2 - measured)).toBeLessThanOrEqual(Math.max(1, measured / 10));
  });

  it("costs one request if a timeout closes the connection, as with undici over HTTP/1.1", () => {
    const { failed } = simulate(`${KERNEL}, closeOnTimeout: true`, BLACK_HOLE, "10s");
    expect(failed.map(({ error }) => error)).toEqual(["timeout"]);
  });

  it("is replaced at its maximum age", () => {
    const { recoveredAt } = simulate(`${KERNEL}, maxAge: 7s`, BLACK_HOLE, "10s");
    // The next request follows the think time and takes one round trip.
    expect(recoveredAt).toBeCloseTo(7 + 0.01 + 0.1, 1);
  });
});

describe("a working connection", () => {
  it("loses no request to keepalive or to its maximum age", () => {
    expect(
      simulate("maxAge: 300ms, keepalive: { interval: 100ms, timeout: 150ms }", "", "10s").failed,
    ).toEqual([]);
  });

  it("is closed by keepalive if the peer's process is paused", () => {
    const { failed } = simulate(
      "keepalive: { interval: 2s, timeout: 300ms }",
      "{ at: 1900ms, pause: api }",
      "3s",
    );
    expect(failed[0]!.error).toBe("disconnected");
    expect(failed[0]!.at).toBeCloseTo(2.3, 1);
  });

  // Measured: a request fails if the client's idle time is between the server's timeout minus a round trip and that timeout.
  it.each([
    [1_890, []],
    [1_910, ["disconnected"]],
    [1_990, ["disconnected"]],
    [2_010, []],
  ])("races with an idle timeout of 2 s after %i ms", (idleMs, errors) => {
    const script = `script: [{ at: 1s, client: c, read: x }, { at: ${1_100 + idleMs}ms, client: c, read: x }]`;
    expect(simulate("idleTimeout: 2s", "", "5s", script).failed.map(({ error }) => error)).toEqual(errors);
  });
});

describe("a firewall rule", () => {
  it("blocks only the connections that are dialed in its direction", () => {
    expect(simulate("", "{ at: 1s, cut: [api, app], connections: dialed }", "5s").failed).toEqual([]);
    expect(
      simulate("timeout: 1500ms", "{ at: 1s, cut: [app, api], connections: dialed }", "9s").recoveredAt,
    ).toBeUndefined();
  });

  it("for new connections takes effect when the connection is replaced", () => {
    const { failed } = simulate("maxAge: 4s", "{ at: 1s, cut: [app, api], connections: new }", "7s");
    expect(failed[0]!.at).toBeGreaterThan(4.8);
    expect(failed[0]!.at).toBeLessThan(5.2);
  });

  it("requires connections", () => {
    const text =
      "lightcone: 2\ntitle: T\ncluster: { nodes: 3, program: raft }\nfaults: [{ at: 1s, cut: [n1, n2], connections: new }]\nrun: { until: 2s }";
    const parsed = parseScenario(text, "t.yaml");
    expect(JSON.stringify(parsed.ok || parsed.error)).toContain("network.connections");
  });
});

describe("the receive buffer", () => {
  interface Chunk extends Message {
    readonly index: number;
  }

  /** n1 sends 1 MB to n2 at 10 ms, in 1,000 chunks. */
  const upload: Program<{ received: number[]; lastUs: number }, Chunk> = {
    name: "upload",
    messages: { Chunk: { family: "other" } },
    timers: ["start"],
    init(_options, ctx) {
      if (ctx.self === 0) ctx.setTimer("start", 10_000);
      return { received: [], lastUs: 0 };
    },
    onMessage(state, _from, { index }, ctx) {
      state.received.push(index);
      state.lastUs = ctx.monotonicTime();
    },
    onTimer(_state, _name, ctx) {
      for (let index = 0; index < 1_000; index++) ctx.send<Chunk>(1, { kind: "Chunk", index });
    },
    onRestart: () => ({ received: [], lastUs: 0 }),
    network: { sizeBytes: () => 1_000 },
    display: { describe: () => ({ rows: [] }) },
  };
  const connections: ConnectionSpec = { timeoutUs: 60e6, resendUs: 200_000, receiveBufferBytes: 65_535 };

  function create(faults: readonly (readonly [atUs: number, fault: Fault])[], loss = 0): Cluster {
    const network = { defaults: link({ latency: distribution("50ms"), connections, loss }), overrides: [] };
    return Cluster.create(
      specOf(upload, { count: 2, untilUs: 50e6, network, faults: planned(...faults) }),
      "1",
      "full",
    );
  }

  function finish(cluster: Cluster): { received: number[]; lastUs: number } {
    cluster.run(Infinity);
    return cluster.nodes[1]!.state as { received: number[]; lastUs: number };
  }

  it("limits a transfer to one buffer per round trip, as measured with HAProxy's window of 65,535 B", () => {
    const roundTrips = (finish(create([])).lastUs - 10_000) / 100_000 + 0.5;
    expect(roundTrips).toBe(Math.ceil(1_000 / 65));
    expect(Math.abs(roundTrips - 16.5)).toBeLessThan(1.65);
  });

  it("delivers everything in order despite loss and pauses", () => {
    const pauses = ["n1", "n2"].map(
      (node, index) => [100_000 + index * 400_000, { do: "pause", nodes: [node], forUs: 700_000 }] as const,
    );
    expect(finish(create(pauses, 0.05)).received).toEqual(Array.from({ length: 1_000 }, (_, index) => index));
  });

  it.each(["pause", "crash"] as const)(
    "gives a paused receiver only one buffer if its sender stops with a %s",
    (kind) => {
      const cluster = create([
        [0, { do: "pause", nodes: ["n2"], forUs: 5e6 }],
        [4e6, { do: kind, nodes: ["n1"] }],
      ]);
      expect(finish(cluster).received).toHaveLength(65);
      expect(cluster.connections!.unsentCount).toBe(kind === "pause" ? 935 : 0);
    },
  );

  it("continues identically from a checkpoint with unsent messages", () => {
    const cluster = create([], 0.05);
    cluster.run(300_000);
    const copy = Cluster.restore(cluster.spec, "1", cluster.checkpoint(), new Trace("off"));
    expect(copy.connections!.unsentCount).toBeGreaterThan(0);
    expect(finish(cluster)).toEqual(finish(copy));
  });
});

it("keeps a store behind a pooler linearizable, and available after the faults, with any connection settings", async () => {
  const settings = fc.subarray([
    "receiveBuffer: 300B",
    "keepalive: { interval: 200ms, timeout: 100ms }",
    "maxAge: 700ms",
    "idleTimeout: 150ms",
    "closeOnTimeout: true",
  ]);
  const ends = fc.constantFrom("app, pg", "pg, db", "db, pg", "db1, [db2, db3]", "[db1, db3], db2");
  const filter = fc.constantFrom("dialed", "new", "established");
  const action = fc.oneof(
    fc.tuple(ends, filter).map(([pair, kind]) => `cut: [${pair}], connections: ${kind}`),
    fc
      .tuple(ends, filter)
      .map(([pair, kind]) => `packet-loss: [${pair}], connections: ${kind}, probability: 50%`),
    fc
      .tuple(fc.constantFrom("crash", "pause"), fc.constantFrom("pg", "db1", "db2"))
      .map((fault) => fault.join(": ")),
  );
  const fault = fc.tuple(fc.integer({ min: 1, max: 2_000 }), fc.integer({ min: 1, max: 1_500 }), action);
  await fc.assert(
    fc.property(settings, fc.array(fault, { maxLength: 5 }), (chosen, faults) => {
      const run = createRun(
        open(`lightcone: 2
title: Connections
network: { latency: 1ms..3ms, connections: { ${["timeout: 1s", ...chosen].join(", ")} } }
services:
  pg: { program: pooler, calls: db, poolSize: 3, queryTimeout: 500ms, connectTimeout: 500ms }
  db: { program: raft, nodes: 3 }
clients: { app: { calls: pg, rate: 20/s, policy: { timeout: 400ms, retry: { maxAttempts: 3, initialBackoff: 10ms } } } }
faults: [${faults.map(([at, span, text]) => `{ at: ${at}ms, for: ${span}ms, ${text} }`).join(", ")}]
checks: [linearizable]
metrics: [availability from 6s]
run: { until: 8s }`),
      );
      expect(run.advance()).toBe("done");
      const { checks, metrics } = run.result();
      expect(checks.map(({ verdict }) => verdict)).toEqual(["valid"]);
      expect(Object.values(metrics)[0]).toBeGreaterThan(0.9);
    }),
    { numRuns: scaledRuns(100) },
  );
});
