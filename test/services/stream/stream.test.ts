import { describe, expect, it } from "vitest";
import { valuesOf } from "../../../src/base/index.ts";
import { measureNode } from "../../../src/runtime/index.ts";
import type { Run } from "../../../src/scenario/index.ts";
import { collectResponses, runOf, WITH_CONNECTIONS } from "../harness.ts";

/** Returns a stream with one consumer group, and its consumers. */
function services(group: string, more = "", workers = "replicas: 2, serviceTime: 10ms"): string {
  return `orders: { program: stream${more}, consumerGroups: { billing: { consumer: workers, ${group} } } }\nworkers: { ${workers} }`;
}

const writers = (rate: string): string =>
  `people: { calls: orders, rate: ${rate}, arrivals: constant, keys: 50, mix: { write: 100 } }`;

/** Returns the time in milliseconds and the cause of each rebalance. */
function rebalancesOf({ cluster }: Run): (readonly [number, string])[] {
  return valuesOf(cluster.notes)
    .filter(({ kind }) => kind === "rebalance")
    .map(({ timeUs, text }) => [timeUs / 1000, text.replace(/^billing: (.*); .*$/, "$1")]);
}

/** Returns the stream's measures at the end of a run. */
function numbersOf({ cluster }: Run): Readonly<Record<string, number>> {
  const node = cluster.nodes[0]!;
  const values = measureNode(node, cluster.nowUs);
  return Object.fromEntries(
    Object.keys(node.program.metrics!.measures).map((name, index) => [name, values[index]!]),
  );
}

describe("a consumer", () => {
  const group = services("sessionTimeout: 6s, rebalanceDuration: 100ms", ", partitions: 4");

  it("that crashes is removed at its session timeout and rejoins with its next heartbeat", () => {
    const run = runOf(group, writers("10/s"), "faults: [{ at: 3s, crash: workers1, for: 10s }]", "20050ms");
    expect(rebalancesOf(run)).toEqual([
      [8000, "workers1 timed out"],
      [14000, "workers1 joins"],
    ]);
    expect(numbersOf(run)).toMatchObject({ "consumer-lag": 0, lost: 0 });
  });

  it("that crashes is detected no sooner with connections", () => {
    const faults = `faults: [{ at: 3s, crash: workers1, for: 10s }] ${WITH_CONNECTIONS}`;
    expect(rebalancesOf(runOf(group, writers("10/s"), faults, "20s"))).toEqual([
      [8000, "workers1 timed out"],
      [14000, "workers1 joins"],
    ]);
  });

  it("that restarts within its session timeout is detected as restarted", () => {
    const run = runOf(group, writers("10/s"), "faults: [{ at: 3s, crash: workers1, for: 500ms }]", "9050ms");
    expect(rebalancesOf(run)).toEqual([[4000, "workers1 has restarted"]]);
    expect(numbersOf(run)).toMatchObject({ "consumer-lag": 0, lost: 0 });
  });

  it("that is too slow leaves the group until it finishes, and its message is redelivered to another", () => {
    const slow = services(
      "maxPollInterval: 2s, rebalanceDuration: 100ms",
      "",
      "replicas: 2, serviceTime: 3s",
    );
    const write = "people: { calls: orders, count: [c], script: [{ at: 1s, client: c, write: [a, 1] }] }";
    const run = runOf(slow, write, "", "10s");
    expect(rebalancesOf(run)).toEqual([
      [3000, "workers1 is too slow"],
      [4000, "workers1 joins"],
      [5100, "workers2 is too slow"],
      [6100, "workers2 joins"],
      [7200, "workers1 is too slow"],
      [8200, "workers1 joins"],
      [9300, "workers2 is too slow"],
    ]);
    expect(numbersOf(run)).toMatchObject({ arrived: 1, processed: 0, redelivered: 4 });
  });
});

describe("offsets", () => {
  it("are reported for each partition and group, with the assigned consumer", () => {
    const run = runOf(services("commitInterval: 1min", ", partitions: 2"), writers("10/s"), "", "3050ms");
    const { program, state } = run.cluster.nodes[0]!;
    const { partitions = [] } = program.display.describe(
      state,
      (id) => run.cluster.nameOf(id),
      run.cluster.nowUs,
    );
    expect(
      partitions.map(({ readers }) =>
        readers.map(({ name, committed, consumer }) => [name, committed, consumer]),
      ),
    ).toEqual([[["billing", 0, "workers1"]], [["billing", 0, "workers2"]]]);
    expect(partitions.reduce((sum, { end }) => sum + end, 0)).toBe(30);
    for (const { end, readers } of partitions) expect(readers[0]!.done).toBe(end);
  });

  const one = "replicas: 1, serviceTime: 10ms";
  const crash = "faults: [{ at: 3550ms, crash: workers1, for: 100ms }]";

  it("are committed periodically, so messages processed since the last commit are redelivered", () => {
    // The last commit is at 3.11 s, when the message sent at 3.1 s completes. The message sent at 3.6 s reaches a
    // crashed consumer.
    const run = runOf(
      services("commitInterval: 1s, sessionTimeout: 3s, rebalanceDuration: 0", "", one),
      writers("10/s"),
      crash,
      "6050ms",
    );
    expect(numbersOf(run)).toMatchObject({
      arrived: 60,
      processed: 64,
      redelivered: 5,
      lost: 0,
      "consumer-lag": 0,
    });
  });

  it("are not committed on behalf of a crashed consumer", () => {
    const faults = "faults: [{ at: 4950ms, crash: workers1 }]";
    const group = services(
      "commitInterval: 2s, sessionTimeout: 6s, rebalanceDuration: 0",
      "",
      "replicas: 2, serviceTime: 10ms",
    );
    // The consumer processes eight messages between its last commit, at 4.11 s, and its crash. One more is sent to it
    // after the crash.
    expect(numbersOf(runOf(group, writers("10/s"), faults, "15050ms"))).toMatchObject({
      arrived: 150,
      processed: 158,
      redelivered: 9,
      "consumer-lag": 0,
    });
  });

  it("that are committed before delivery lose the message in progress at a crash", () => {
    const text = services(
      "commit: before, sessionTimeout: 3s, rebalanceDuration: 0",
      "",
      "replicas: 1, serviceTime: 60ms",
    );
    const run = runOf(text, writers("10/s"), crash, "6090ms");
    expect(numbersOf(run)).toMatchObject({ processed: 59, redelivered: 0, lost: 1 });
  });

  it("and messages survive a crash of the stream", () => {
    const text = services(
      "commitInterval: 1s, sessionTimeout: 3s, rebalanceDuration: 0",
      ", partitions: 3",
      one,
    );
    const run = runOf(text, writers("10/s"), "faults: [{ at: 3550ms, crash: orders, for: 10ms }]", "6050ms");
    expect(numbersOf(run)).toMatchObject({ arrived: 60, lost: 0, "consumer-lag": 0 });
  });

  it("are preserved by a consumer that survives a crash of the stream, and rewind if it crashes too", () => {
    const text = services("commitInterval: 1min", "", one);
    const after = (more: string): Readonly<Record<string, number>> =>
      numbersOf(
        runOf(text, writers("10/s"), `faults: [{ at: 3105ms, crash: orders, for: 500ms }${more}]`, "9050ms"),
      );
    // The message that was in flight is redelivered.
    expect(after("")).toMatchObject({ redelivered: 1, "consumer-lag": 0 });
    // All 31 messages are redelivered. The one in flight is redelivered twice, first to the crashed process.
    expect(after(", { at: 3200ms, crash: workers1, for: 100ms }")).toMatchObject({
      redelivered: 32,
      "consumer-lag": 0,
    });
  });

  it("rewind to the first message on a replay command", () => {
    const text = services("commit: before", "", one);
    const run = runOf(
      text,
      writers("10/s"),
      "faults: [{ at: 3050ms, admin: orders, command: replay }]",
      "6050ms",
    );
    expect(numbersOf(run)).toMatchObject({ arrived: 60, processed: 90, redelivered: 30, lost: 0 });
  });
});

describe("with `commit: before`, a message has one outcome", () => {
  const write = "people: { calls: orders, count: [c], script: [{ at: 1s, client: c, write: [a, 1] }] }";
  const replay = "{ at: 3s, admin: orders, command: replay }";

  it.each([
    ["its consumer exceeds `maxPoll`", "maxPollInterval: 500ms", ""],
    ["its consumer's session expires", "sessionTimeout: 500ms", "{ at: 1100ms, pause: workers1, for: 2s }"],
    ["the stream restarts", "", "{ at: 1500ms, crash: orders, for: 100ms }"],
    ["its consumer dies during a replay", "", `${replay}, { at: 3500ms, crash: workers1, for: 1s }`],
    ["the stream dies during a replay", "", `${replay}, { at: 3500ms, crash: orders, for: 1s }`],
    [
      "a replay processes it before its first consumer restarts",
      "sessionTimeout: 500ms",
      `{ at: 1500ms, crash: workers1, for: 5s }, ${replay}`,
    ],
  ])("and is finished if %s", (_, group, faults) => {
    const text = services(
      `commit: before, rebalanceDuration: 0, ${group}`,
      "",
      "replicas: 2, serviceTime: 1s",
    );
    expect(numbersOf(runOf(text, write, `faults: [${faults}]`, "15s"))).toMatchObject({
      processed: 1,
      finished: 1,
      lost: 0,
      unconfirmed: 0,
    });
  });
});

describe("a rebalance", () => {
  it("stops all partitions if eager, and only the reassigned ones if cooperative", () => {
    const lagWith = (rebalance: string): number => {
      const group = `sessionTimeout: 500ms, commitInterval: 0, assignor: sticky, rebalance: ${rebalance}, rebalanceDuration: 2s`;
      const faults = "faults: [{ at: 3s, crash: workers1 }]";
      return numbersOf(runOf(services(group, ", partitions: 4"), writers("100/s"), faults, "5300ms"))[
        "consumer-lag"
      ]!;
    };
    expect(lagWith("eager")).toBeGreaterThan(190);
    expect(lagWith("cooperative")).toBeGreaterThan(50);
    expect(lagWith("cooperative")).toBeLessThan(150);
  });
});

describe("messages", () => {
  it("that fail are redelivered in order only if a consumer polls one at a time", () => {
    const effectsWith = (inFlight: number): readonly unknown[] => {
      const text = `${services(`maxPollRecords: ${inFlight}`, "", "serviceTime: 5ms, calls: bank, policy: { timeout: 100ms }")}
bank: { nodes: 1, program: single-node }`;
      const { cluster } = runOf(text, writers("60/s"), "faults: [{ at: 1s, crash: bank, for: 400ms }]", "4s");
      const { program, state } = cluster.nodes.find(({ name }) => name === "bank1")!;
      return Array.from(new Set(program.store!.log!(state)!.map((command) => command!.value)));
    };
    const inOrder = effectsWith(1);
    expect(inOrder.length).toBeGreaterThan(200);
    expect(inOrder).toEqual(inOrder.toSorted((one, other) => Number(one) - Number(other)));
    const others = effectsWith(10);
    expect(others.toSorted((one, other) => Number(one) - Number(other))).not.toEqual(others);
  });

  it("are retransmitted and processed once if the delivery or its response is lost", () => {
    const cut = "faults: [{ at: 2990ms, cut: [orders1, workers1], for: 30ms }]";
    for (const work of ["10ms", "25ms", "2500ms"]) {
      const group = services("", "", `replicas: 1, serviceTime: ${work}`);
      const script = "[{ at: 2985ms, client: c, write: [a, 1] }, { at: 3s, client: c, write: [a, 2] }]";
      const write = `people: { calls: orders, count: [c], script: ${script} }`;
      const run = runOf(group, write, cut, "12s");
      expect(numbersOf(run)).toMatchObject({ arrived: 2, processed: 2, redelivered: 0, "consumer-lag": 0 });
      expect((run.cluster.nodes[1]!.state as { served: number }).served).toBe(2);
    }
  });

  it("are delivered to one consumer in every group", () => {
    const run = runOf(
      `orders: { program: stream, partitions: 2, consumerGroups: { billing: { consumer: a }, mail: { consumer: b } } }
a: { replicas: 2, serviceTime: 1ms }
b: { serviceTime: 2ms }`,
      writers("10/s"),
      "",
      "3050ms",
    );
    expect(numbersOf(run)).toMatchObject({ arrived: 30, processed: 60, "consumer-lag": 0 });
    const served = run.cluster.nodes.slice(1, 4).map(({ state }) => (state as { served: number }).served);
    expect(served[0]! + served[1]!).toBe(30);
    expect(served[2]).toBe(30);
  });

  it("are dropped by count or age retention, so a late group loses them", () => {
    for (const [retention, lost] of [
      ["{ messages: 5 }", 28],
      ["1s", 23],
    ]) {
      const text = services(
        "sessionTimeout: 1s, rebalanceDuration: 0",
        `, retention: ${retention}`,
        "initiallyDown: 1, serviceTime: 1ms",
      );
      const run = runOf(text, writers("10/s"), "faults: [{ at: 3050ms, restart: workers1 }]", "6050ms");
      expect(numbersOf(run)).toMatchObject({
        arrived: 60,
        processed: 60 - Number(lost),
        lost,
        "consumer-lag": 0,
      });
    }
  });

  it("are acknowledged after the fsync only if the stream is durable", () => {
    const write = "people: { calls: orders, count: [c], script: [{ at: 1s, client: c, write: [a, 1] }] }";
    const disk = ", disk: { fsyncLatency: 20ms }";
    expect(collectResponses(services("", disk), write, "", "2s")).toEqual([["a", 1000]]);
    expect(collectResponses(services("", `${disk}, durable: true`), write, "", "2s")).toEqual([["a", 1020]]);
  });

  it("are appended once even if the client retries", () => {
    const write =
      "people: { calls: orders, count: [c], policy: { preset: failover, timeout: 100ms, deadline: 2s }, script: [{ at: 1s, client: c, write: [a, 1] }] }";
    const run = runOf(services("", ", disk: { fsyncLatency: 350ms }, durable: true"), write, "", "2s");
    expect(numbersOf(run)).toMatchObject({
      arrived: 4,
      "arrived-retries": 3,
      processed: 1,
      "consumer-lag": 0,
    });
  });
});
