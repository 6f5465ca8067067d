import { valuesOf } from "../../src/base/index.ts";
import { describe, expect, it } from "vitest";
import { Cluster, describeFault, type Fault } from "../../src/runtime/index.ts";
import {
  completeSync,
  createDisk,
  issueSync,
  issueWrite,
  loseUnsynced,
  readDurable,
} from "../../src/runtime/node/disk.ts";
import { Network } from "../../src/runtime/network/network.ts";
import { linksAcross } from "../../src/runtime/network/link-set.ts";
import { RandomStreams } from "../../src/kernel/index.ts";
import { open, resultOf } from "../scenario/open.ts";
import { beat } from "./beat.ts";
import { distribution, link, planned, specOf } from "./chatter.ts";

const run = (body: string) => resultOf(open(`lightcone: 2\ntitle: T\n${body}`));
const metricsOf = (body: string) => Object.values(run(body).metrics);

describe("targets", () => {
  it.each<Fault>([
    { do: "pause", nodes: ["random", "random"], forUs: 1 },
    { do: "pause", nodes: ["random", "n1"], forUs: 1 },
    { do: "partition", groups: [["random"], ["random"]], forUs: 1 },
    { do: "cut", from: ["random"], to: ["random"], forUs: 1 },
    { do: "cut", from: ["random"], to: ["n2"], forUs: 1 },
  ])("selects distinct nodes for %j", (fault) => {
    const faults = planned(...Array.from({ length: 40 }, (_, i) => [10 * i, fault] as const));
    const cluster = Cluster.create(specOf(beat, { faults, count: 3, untilUs: 500 }), "1", "off");
    cluster.run(Infinity);
    const counts = valuesOf(cluster.notes).flatMap((note) => note.fault?.nodes.length ?? []);
    expect(counts).toEqual(new Array(40).fill(2));
  });

  it.each(["follower", "followers"])("does not count a service as %s", (word) => {
    const { skippedFaults } = run(`services:
  api: { serviceTime: 1ms, calls: [db] }
  db: { program: raft, nodes: 3, options: { initialLeader: db1 } }
clients: { users: { calls: api, rate: 100/s } }
faults: [{ at: 500ms, crash: ${word} }, { at: 1s, restart: api1 }, { at: 1s, restart: db2 }]
run: { until: 2s }`);
    expect(skippedFaults.map(({ why }) => why)).toEqual(["api1 is up"]);
  });
});

describe("links", () => {
  const networkOf = (defaults: object, override?: object) =>
    new Network(
      { defaults: link(defaults), overrides: override ? [{ from: [0], to: [1], link: override }] : [] },
      new RandomStreams("1"),
      ["a", "b"],
    );

  it("sends 1,000 messages of 100 bytes in 80 µs at 10 Gbit/s", () => {
    const network = networkOf({ latency: distribution("0"), bandwidth: 1250, bufferBytes: 100_050 });
    for (let i = 0; i < 999; i++) network.route(0, 1, 0, "M", 100);
    expect([network.delayUs, network.dropReason]).toEqual([80, 0]);
  });

  it("keeps the latencies of message kinds that an override does not name", () => {
    const latencyByMessage = { A: distribution("7ms"), B: distribution("8ms") };
    const network = networkOf({ latencyByMessage }, { latencyByMessage: { B: distribution("9ms") } });
    const delays = ["A", "B"].map((kind) => (network.route(0, 1, 0, kind, 100), network.delayUs));
    expect(delays).toEqual([7000, 9000]);
  });

  it.each(["duplicate", "reorder"] as const)("combines %s of 50%% and 50%% to 75%%", (kind) => {
    const network = networkOf({ latency: distribution("0"), reorderDelay: distribution("1ms"), [kind]: 0.5 });
    network.addCondition({ id: 1, kind, links: linksAcross([0], [1], 2), probability: 0.5 });
    let affected = 0;
    for (let i = 0; i < 10_000; i++) {
      network.route(0, 1, 0, "M", 100);
      if (network.copyDelayUs >= 0 || network.delayUs > 0) affected++;
    }
    // Three standard deviations of the binomial distribution.
    expect(Math.abs(affected - 7500)).toBeLessThan(130);
  });

  it("describes a reconfiguration with its values", () => {
    const settings = {
      concurrency: 8,
      serviceTime: { kind: "constant", us: 40_000 },
      rateLimit: { calls: 100, perUs: 1e6 },
    };
    expect(describeFault({ do: "reconfigure", nodes: ["s"], settings })).toBe(
      "reconfigure s: concurrency 8, serviceTime 40ms, rateLimit 100/s",
    );
  });

  it("does not describe a small probability as 0%", () => {
    expect(describeFault({ do: "packet-loss", from: ["a"], to: ["b"], probability: 1e-4 })).toBe(
      "packet-loss a to b 0.01%",
    );
  });
});

describe("disks", () => {
  it("does not flush an older value over one that was synced immediately", () => {
    const disk = createDisk();
    for (const value of ["lazy", "immediate"]) {
      issueWrite(disk, { do: "write", cell: "vote", value });
      issueSync(disk, 0, value === "immediate");
      completeSync(disk, 0);
    }
    loseUnsynced(disk, 1);
    expect(readDurable(disk).cells).toEqual({ vote: "immediate" });
  });

  it.each([
    ["add: 5ms", "factor: 10"],
    ["factor: 10", "add: 5ms"],
  ])("multiplies only the disk's own latency with %s and then %s", (first, second) => {
    expect(
      metricsOf(`cluster: { nodes: 1, program: single-node, disk: { fsyncLatency: 2ms } }
workload: { clients: 1, thinkTime: 50ms, mix: { write: 1 } }
faults: [{ at: 0, disk-slow: n1, ${first} }, { at: 0, disk-slow: n1, ${second} }]
run: { until: 1s }
metrics: [latency p50]`),
    ).toEqual([2 + 2 * 10 + 5]);
  });

  it.each([
    ["1500ms", 1],
    ["2500ms", 0],
  ])("with a flush at 2s and disk-lose-writes from %s, loses %i writes", (at, lost) => {
    expect(
      metricsOf(`cluster: { nodes: 1, program: raft, disk: { fsyncLatency: 1ms, flushInterval: 1s }, options: { initialLeader: n1 } }
workload: { clients: [c], script: [{ at: 1200ms, client: c, write: [x, 1] }] }
faults: [{ at: ${at}, disk-lose-writes: n1 }, { at: 3500ms, crash: n1, for: 100ms }]
run: { until: 6s }
metrics: [discarded-writes]`),
    ).toEqual([lost]);
  });
});

describe("faults that overlap on one node", () => {
  /** Runs a single write, sent at 1 s, with 1 ms network latency. */
  const once = (faults: string, system: string) =>
    run(`network: { latency: 1ms }
services: { s: ${system} }
clients: { p: { calls: s, script: [{ at: 1s, client: p1, write: [x, 1] }], policy: { preset: failover, timeout: 9s, deadline: 9s } } }
faults: [${faults}]
metrics: [latency max]
run: { until: 8s }`);
  const [SERVICE, STORE] = [
    "{ serviceTime: 1s }",
    "{ program: single-node, nodes: 1, disk: { fsyncLatency: 10ms } }",
  ];

  it.each([
    ["{ at: 1.5s, pause: s, for: 2s }, { at: 2.5s, pause: s, for: 2s }", SERVICE, 1002 + 3000],
    ["{ at: 0.5s, pause: s, for: 2s }, { at: 2s, pause: s, for: 2s }", SERVICE, 3000 + 1001],
    ["{ at: 1.5s, pause: s, for: 2s }, { at: 2s, slow-node: s, factor: 3 }", SERVICE, 2500 + 3 * 501 + 1],
    [
      "{ at: 1.5s, pause: s, for: 2s }, { at: 2s, resume: s }, { at: 2.2s, pause: s, for: 3s }",
      SERVICE,
      1002 + 3500,
    ],
    ["{ at: 0.1s, crash: s, for: 0.5s }, { at: 0.2s, slow-node: s, factor: 3 }", SERVICE, 3002],
    [
      "{ at: 0.1s, crash: s, for: 0.5s }, { at: 0.2s, reconfigure: s, to: { serviceTime: 2s } }",
      SERVICE,
      2002,
    ],
    ["{ at: 0.5s, disk-stall: s }, { at: 4.5s, heal: all }", STORE, 3500 + 11],
    ["{ at: 0.5s, disk-stall: s, for: 1h }, { at: 4.5s, heal: all }", STORE, 3500 + 11],
    [
      "{ at: 0.5s, disk-stall: s, for: 2s }, { at: 2s, disk-stall: s }, { at: 4.5s, heal: all }",
      STORE,
      3500 + 11,
    ],
    ["{ at: 0.5s, disk-stall: s, for: 4s }, { at: 0.6s, crash: s, for: 0.1s }", STORE, 3500 + 11],
    ["{ at: 0.5s, disk-stall: s, for: 4s }, { at: 0.6s, disk-slow: s, factor: 3 }", STORE, 3500 + 31],
  ])("all have an effect: %s", (faults, system, latencyMs) => {
    const { metrics, skippedFaults } = once(faults, system);
    expect([metrics["latency max"], skippedFaults]).toEqual([latencyMs, []]);
  });

  it("does not report disk-lose-writes as skipped if its writes are lost during a later one", () => {
    const faults =
      "{ at: 0.5s, disk-lose-writes: s, for: 2s }, { at: 2s, disk-lose-writes: s }, { at: 3s, crash: s, for: 1s }";
    expect(once(faults, STORE).skippedFaults).toEqual([]);
  });

  it("starts the ramp of a paused client at the time of the fault", () => {
    // The rate rises from 50/s at 6 s to 70/s at 8 s.
    expect(
      metricsOf(`services: { s: { serviceTime: 1ms } }
clients: { p: { calls: s, rate: 10/s, arrivals: constant } }
faults: [{ at: 1s, pause: p, for: 4s }, { at: 2s, load: p, to: 110/s, ramp: 10s }]
metrics: [requests from 6s to 8s]
run: { until: 9s }`),
    ).toEqual([120]);
  });
});

it("divides a load among the clients that have a rate", () => {
  expect(
    metricsOf(`services: { s: { serviceTime: 0 } }
clients:
  open: { calls: s, rate: 100/s, arrivals: constant }
  closed: { calls: s, thinkTime: 1h }
faults: [{ at: 1s, load: [open, closed], to: 1000/s }]
run: { until: 4s }
metrics: [goodput from 2s to 3s]`),
  ).toEqual([1000]);
});

describe("plans", () => {
  it("does not restart nodes for a nemesis that cannot start", () => {
    expect(
      metricsOf(`services: { s: { initiallyDown: 1 } }
clients: { users: { calls: s, rate: 100/s } }
nemesis: {}
run: { until: 3s }
metrics: [goodput]`),
    ).toEqual([0]);
  });

  it("reports a repeated fault whose sampled time is after `until`", () => {
    const { skippedFaults } = run(`services: { s: {} }
clients: { users: { calls: s, rate: 10/s } }
faults: [{ at: 1s..2s, every: 100ms, until: 1001ms, crash: s }]
run: { until: 3s }`);
    expect(skippedFaults).toMatchObject([{ why: "the sampled time is not before `until`" }]);
  });
});
