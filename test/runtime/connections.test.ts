import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  Cluster,
  EventKind,
  type ClusterSpec,
  type Fault,
  type LinkSpec,
  type Message,
  type Program,
} from "../../src/runtime/index.ts";
import { distribution, link, planned, specOf } from "./chatter.ts";
import { scaledRuns } from "../thorough.ts";

interface Sent extends Message {
  readonly kind: "Beat" | "Answer";
  readonly count: number;
}

interface TalkerState {
  sent: number;
  /** Numbers of the received messages, with arrival times in milliseconds. */
  heard: string[];
  ended: string[];
}

/** A program in which n1 sends a numbered message to n2 every 10 ms and n2 replies. Both record their disconnects. */
const talker: Program<TalkerState, Sent> = {
  name: "talker",
  messages: { Beat: { family: "append" }, Answer: { family: "append", reply: true } },
  timers: ["beat"],
  init(_options, ctx) {
    ctx.setTimer("beat", 10_000);
    return { sent: 0, heard: [], ended: [] };
  },
  onMessage(state, from, { kind, count }, ctx) {
    state.heard.push(`${count} at ${ctx.localTime() / 1000}`);
    if (kind === "Beat") ctx.send(from, { kind: "Answer", count });
  },
  onTimer(state, _name, ctx) {
    state.sent++;
    if (ctx.self === 0) ctx.send(1, { kind: "Beat", count: state.sent });
    ctx.setTimer("beat", 10_000);
  },
  onRestart(_durable, ctx) {
    ctx.setTimer("beat", 10_000);
    return { sent: 0, heard: [], ended: [] };
  },
  network: {
    onDisconnect(state, peer, reason, ctx) {
      state.ended.push(`${ctx.nameOf(peer)} ${reason} at ${ctx.localTime() / 1000}`);
    },
  },
  display: { describe: () => ({ rows: [] }) },
};

const connections = { timeoutUs: 50_000, resendUs: 20_000 };

type Faults = readonly (readonly [atMs: number, fault: Fault])[];

function specWith(faults: Faults, untilMs: number, changes: Partial<LinkSpec> = {}): ClusterSpec {
  const defaults = link({ latency: distribution("1ms"), connections, ...changes });
  return specOf(talker, {
    count: 2,
    untilUs: untilMs * 1000,
    network: { defaults, overrides: [] },
    faults: planned(...faults.map(([atMs, fault]) => [atMs * 1000, fault] as const)),
  });
}

function run(faults: Faults, untilMs = 200, changes: Partial<LinkSpec> = {}): Cluster {
  const cluster = Cluster.create(specWith(faults, untilMs, changes), "1", "full");
  cluster.run(Infinity);
  return cluster;
}

function stateOf(cluster: Cluster, node: number): TalkerState {
  return cluster.nodes[node]!.state as TalkerState;
}

function counts(cluster: Cluster, node: number): number[] {
  return stateOf(cluster, node).heard.map((text) => Number.parseInt(text, 10));
}

/** Returns the numbers of all messages delivered to a node, including those before a crash. */
function arrivedAt({ kernel: { trace } }: Cluster, node: number): number[] {
  return Array.from({ length: trace.length }, (_, index) => index)
    .filter((index) => trace.kind(index) === EventKind.deliver && trace.node(index) === node)
    .map((index) => (trace.payload(index) as Sent).count);
}

const crash: Fault = { do: "crash", nodes: ["n2"], forUs: 45_000 };
const pause: Fault = { do: "pause", nodes: ["n2"], forUs: 75_000 };
const part: Fault = { do: "partition", groups: [["n1"], ["n2"]], forUs: 75_000 };

describe("a connection", () => {
  it("to a crashed process closes after the one-way latency, and a new one is refused after a round trip", () => {
    const cluster = run([[35, crash]], 95);
    expect(stateOf(cluster, 0).ended).toEqual([
      "n2 closed at 36",
      "n2 refused at 42",
      "n2 refused at 52",
      "n2 refused at 62",
      "n2 refused at 72",
    ]);
    expect(counts(cluster, 1)).toEqual([8, 9]);
  });

  it("to a paused process stays open until the connection timeout", () => {
    const cluster = run([[35, pause]], 115);
    expect(stateOf(cluster, 0).ended).toEqual(["n2 silent at 90"]);
    // When the process resumes, it reads its buffered messages and then sees that the connection is closed.
    expect(stateOf(cluster, 1).heard.slice(3)).toEqual([
      "4 at 110",
      "5 at 110",
      "6 at 110",
      "7 at 110",
      "8 at 110",
      "9 at 110",
      "10 at 110",
      "11 at 111",
    ]);
    expect(stateOf(cluster, 1).ended).toEqual(["n1 closed at 110"]);
  });

  it("across a partition times out, and its in-flight messages are dropped", () => {
    const cluster = run([[35, part]], 200);
    expect(stateOf(cluster, 0).ended).toEqual(["n2 silent at 90"]);
    expect(counts(cluster, 1).slice(0, 5)).toEqual([1, 2, 3, 9, 10]);
    expect(cluster.arrivals[EventKind.dropClosed]).toBe(5);
    expect(cluster.arrivals[EventKind.dropCut]).toBe(0);
  });

  it("that has timed out delivers nothing, regardless of how long the partition lasts", () => {
    for (let forMs = 60; forMs <= 240; forMs += 5) {
      const heard = counts(run([[35, { ...part, forUs: forMs * 1000 }]], 500), 1);
      expect(heard.filter((count) => count >= 4 && count <= 8)).toEqual([]);
    }
  });

  it("survives a short partition, and all messages arrive late but in order", () => {
    const cluster = run([[35, { ...part, forUs: 20_000 }]], 100);
    expect(stateOf(cluster, 0).ended).toEqual([]);
    expect(stateOf(cluster, 1).heard.slice(2, 7)).toEqual([
      "3 at 31",
      "4 at 61",
      "5 at 61",
      "6 at 61",
      "7 at 71",
    ]);
  });
});

describe("retransmission", () => {
  const patient = { connections: { ...connections, timeoutUs: 3_600_000_000 } };
  const forward = { from: ["n1"], to: ["n2"] };
  const backward = { from: ["n2"], to: ["n1"] };

  // Message 4 is due at 41 ms. The retransmission timeouts are 20, 40, 80 ms and so on, up to 512 × 20 ms.
  it.each([
    [10, 61],
    [30, 101],
    [70, 181],
    [150, 341],
    [21_000, 41 + 20 * (1023 + 512)],
  ])("doubles its timeout: after a cut of %d ms, the message arrives at %d ms", (forMs, atMs) => {
    const cluster = run([[35, { do: "cut", ...forward, forUs: forMs * 1000 }]], atMs + 1, patient);
    expect(stateOf(cluster, 1).heard[3]).toBe(`4 at ${atMs}`);
  });

  it("treats 100% loss as a cut, in either direction", () => {
    for (const links of [forward, backward])
      for (const atMs of [35, 40.5])
        for (const forUs of [200, 10_000, 30_000, 150_000]) {
          const cut = run([[atMs, { do: "cut", ...links, forUs }]], 400);
          const lossy = run([[atMs, { do: "packet-loss", ...links, probability: 1, forUs }]], 400);
          for (const node of [0, 1]) expect(stateOf(lossy, node)).toEqual(stateOf(cut, node));
        }
  });

  it("continues during a cut of the reverse direction, which drops the acknowledgments", () => {
    const cluster = run([[35, { do: "cut", ...backward, forUs: 30_000 }]], 102, patient);
    expect(stateOf(cluster, 1).heard[3]).toBe("4 at 101");
  });

  // A cut from 35 ms to 65 ms drops message 4 at 40 ms and at 60 ms. The transmission at 100 ms gets through.
  it.each([
    ["only the dropped transmissions", 36, 20, 101],
    ["only the transmission that gets through", 70, 40, 601],
    ["all transmissions", 36, 100, 601],
  ])(
    "uses the link delay at the time of each transmission: a slow-link fault covers %s",
    (_, fromMs, forMs, atMs) => {
      const slow: Fault = { do: "slow-link", ...forward, factor: 1, addUs: 500_000, forUs: forMs * 1000 };
      const faults: Faults = [
        [35, { do: "cut", ...forward, forUs: 30_000 }],
        [fromMs, slow],
      ];
      expect(stateOf(run(faults, 700, patient), 1).heard[3]).toBe(`4 at ${atMs}`);
    },
  );

  it("never delivers a message sooner than a slow link allows", () => {
    const spec = specWith([[0, { do: "slow-link", ...forward, factor: 1, addUs: 300_000 }]], 2000, {
      ...patient,
      loss: 0.5,
    });
    const latenciesMs = Array.from({ length: 20 }, (_, seed) => {
      const cluster = Cluster.create(spec, `${seed}`, "off");
      cluster.run(Infinity);
      return stateOf(cluster, 1).heard.map((text, index) => Number(text.split(" at ")[1]) - 10 * (index + 1));
    });
    expect(Math.min(...latenciesMs.flat())).toBe(301);
  });

  it("succeeds on the first attempt after a packet-loss fault ends", () => {
    const spec = specWith(
      [[35, { do: "packet-loss", ...forward, probability: 0.8, forUs: 100_000 }]],
      300,
      patient,
    );
    for (let seed = 1; seed <= 50; seed++) {
      const cluster = Cluster.create(spec, `${seed}`, "off");
      cluster.run(Infinity);
      // At worst, the message due at 71 ms fails at 71, 91 and 131 ms, and arrives at 211 ms.
      expect(stateOf(cluster, 1).heard[20]).toBe("21 at 211");
    }
  });

  it("loses each attempt with the link's loss probability", () => {
    const spec = specWith([], 75, { ...patient, loss: 0.5 });
    const arrivals = Array.from({ length: 1000 }, (_, seed) => {
      const cluster = Cluster.create(spec, `${seed}`, "off");
      cluster.run(Infinity);
      return stateOf(cluster, 1).heard[0];
    });
    // The attempts follow a geometric distribution. The tolerance of ±0.05 is at least three standard errors.
    for (const [attempt, atMs] of [11, 31, 71].entries())
      expect(arrivals.filter((text) => text === `1 at ${atMs}`).length / 1000).toBeCloseTo(
        0.5 / 2 ** attempt,
        1,
      );
  });
});

describe("a message targeted by a fault", () => {
  const meant = { from: ["n1"], to: ["n2"], sentUs: 30_000 };

  it("is retransmitted if it is dropped, and blocks the messages behind it", () => {
    const cluster = run([[30.5, { do: "drop-message", ...meant }]], 70);
    expect(stateOf(cluster, 1).heard.slice(1, 5)).toEqual(["2 at 21", "3 at 51", "4 at 51", "5 at 51"]);
  });

  it("blocks the messages behind it if it is delayed", () => {
    const cluster = run([[30.5, { do: "delay-message", ...meant, byUs: 15_000 }]], 70);
    expect(stateOf(cluster, 1).heard.slice(1, 5)).toEqual(["2 at 21", "3 at 46", "4 at 46", "5 at 51"]);
  });
});

describe("a connection under random faults", () => {
  const nodes = fc.constantFrom(["n1"], ["n2"]);
  const span = fc.integer({ min: 1_000, max: 120_000 });
  const ends = fc.constantFrom({ from: ["n1"], to: ["n2"] }, { from: ["n2"], to: ["n1"] });
  const fault: fc.Arbitrary<Fault> = fc.oneof(
    span.map((forUs): Fault => ({ do: "crash", nodes: ["n2"], forUs })),
    fc.tuple(nodes, span).map(([which, forUs]): Fault => ({ do: "pause", nodes: which, forUs })),
    span.map((forUs): Fault => ({ ...part, forUs })),
    fc.tuple(ends, span).map(([links, forUs]): Fault => ({ do: "cut", ...links, forUs })),
    fc
      .tuple(fc.constantFrom("packet-loss" as const, "duplicate" as const, "reorder" as const), ends, span)
      .map(([kind, links, forUs]): Fault => ({ do: kind, ...links, probability: 0.4, forUs })),
  );
  const plan = fc.array(fc.tuple(fc.integer({ min: 0, max: 400 }), fault), { maxLength: 6 });

  it("delivers messages in order and loses none without reporting a disconnect", async () => {
    await fc.assert(
      fc.property(plan, (faults) => {
        const cluster = run(faults, 500, { latency: distribution("exponential(4ms)") });
        const heard = arrivedAt(cluster, 1);
        expect(heard).toEqual(Array.from(new Set(heard)).toSorted((a, b) => a - b));
        const isWhole = heard.every((count, index) => count === index + 1);
        if (!isWhole) expect(stateOf(cluster, 0).ended.length).toBeGreaterThan(0);
      }),
      { numRuns: scaledRuns(150) },
    );
  });
});
