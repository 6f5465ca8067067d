import { describe, expect, it } from "vitest";
import { formatInputError } from "../../src/base/index.ts";
import { Trace } from "../../src/kernel/index.ts";
import { Cluster } from "../../src/runtime/index.ts";
import { createRun, parseScenario } from "../../src/scenario/index.ts";
import { evaluate, open } from "../scenario/open.ts";
import { simulate, textOf, type Setup } from "./scenario.ts";

const QUEUE = "jobs: { program: queue, consumer: shop, prefetch: 4, visibilityTimeout: 5s }";
const STREAM =
  "jobs: { program: stream, partitions: 8, consumerGroups: { main: { consumer: shop, sessionTimeout: 6s } } }";
const BROKERS = [
  ["queue", QUEUE],
  ["stream", STREAM],
] as const;

/** Publishes 20 messages per second for 30 s. */
function publishing(others: string, shop: string, faults: string, metrics: readonly string[] = []): Setup {
  return {
    shop: `concurrency: 8, serviceTime: 200ms, ${shop}`,
    others,
    users: "calls: jobs, rate: 20/s, mix: { write: 1 }, keys: 100",
    faults: `${faults}, { at: 30s, load: users, to: 0/s }`,
    until: "60s",
    metrics: ["requests of jobs", "messages-processed", "messages-redelivered", ...metrics],
  };
}

/** Runs a scenario. Returns the number of messages that were sent to a node that was down, from a time on. */
function countSentToStopped(setup: Setup, fromUs: number): number {
  const { cluster } = createRun(open(textOf(setup)));
  const send = cluster.send.bind(cluster);
  let count = 0;
  cluster.send = (from, to, message) => {
    if (cluster.nowUs >= fromUs && cluster.nodes[to]!.status === "down") count++;
    send(from, to, message);
  };
  cluster.run(Infinity);
  return count;
}

describe.each(BROKERS)("a %s whose consumer is a replica set", (_, broker) => {
  const SCALING = publishing(
    broker,
    "replicas: 2, maxReplicas: 4, startupTime: 5s",
    "{ at: 5s, scale: shop, to: 4 }, { at: 20s, scale: shop, to: 1 }",
    [
      "requests of shop3 shop4 to 10s",
      "requests of shop3 shop4 from 10s to 12s",
      "requests of shop2 shop3 shop4 from 20.1s",
    ],
  );

  it("delivers each message once, and only to ready replicas", () => {
    const [published, processed, redelivered, early, promptly, late] = simulate(SCALING).metrics;
    expect(published).toBeGreaterThan(500);
    expect([processed, redelivered, early, late]).toEqual([published, 0, 0, 0]);
    expect(promptly).toBeGreaterThan(0);
  });

  it("sends no heartbeats to nodes that are gone", () => {
    expect(countSentToStopped(SCALING, 0)).toBe(0);
  });

  it.each([
    ["a rolling update", "{ at: 5s, deploy: shop, version: v2 }"],
    ["a recreation", "{ at: 5s, deploy: shop, version: v2, recreate: {} }"],
    ["a blue/green switch", "{ at: 5s, deploy: shop, version: v2, blueGreen: { scaleDownDelay: 2s } }"],
    ["a time without replicas", "{ at: 5s, scale: shop, to: 0 }, { at: 15s, scale: shop, to: 3 }"],
    ["a pause of the broker", "{ at: 4s, pause: jobs, for: 3s }, { at: 5s, scale: shop, to: 1 }"],
    ["a time of unreadiness", "{ at: 5s, admin: shop-controller, command: unready, target: shop1 }"],
  ])("delivers each message once during %s", (_name, faults) => {
    const shop = "replicas: 3, maxReplicas: 3, startupTime: 2s, versions: { v2: {} }";
    for (const network of ["", "\nnetwork: { connections: {} }"]) {
      const run = createRun(open(textOf(publishing(broker, shop, faults)) + network));
      run.advance();
      const { metrics } = evaluate(run);
      expect(metrics).toMatchObject({
        "messages-processed": metrics["requests of jobs"],
        "messages-redelivered": 0,
      });
    }
  });

  it.each([
    ["crashes", "replacementDelay: 2s", "{ at: 9s, crash: shop2 }"],
    [
      "is killed while it drains",
      "preStopDelay: 0, terminationGracePeriod: 0",
      "{ at: 9s, scale: shop, to: 1 }",
    ],
    [
      "is killed, and its node is reused",
      "preStopDelay: 0, terminationGracePeriod: 0",
      "{ at: 9s, scale: shop, to: 1 }, { at: 9.5s, scale: shop, to: 2 }",
    ],
  ])("redelivers the messages of a replica that %s", (_name, shop, faults) => {
    const setup = publishing(broker, `replicas: 2, maxReplicas: 2, ${shop}`, faults, [
      "message-age max from 55s",
    ]);
    const [published, processed, redelivered, age] = simulate(setup).metrics;
    expect(processed).toBeGreaterThanOrEqual(published!);
    expect(redelivered).toBeGreaterThan(0);
    expect(age).toBe(0);
    expect(countSentToStopped(setup, 16e6)).toBe(0);
  });

  it("rediscovers the ready replicas after it restarts", () => {
    const faults = "{ at: 5s, crash: jobs, for: 3s }, { at: 6s, deploy: shop, version: v2, recreate: {} }";
    const setup = publishing(broker, "replicas: 2, versions: { v2: {} }", faults, [
      "message-age max from 55s",
    ]);
    expect(simulate(setup).metrics[3]).toBe(0);
    expect(countSentToStopped(setup, 8.1e6)).toBe(0);
  });

  it("continues from a checkpoint taken before a membership change reaches it", () => {
    const faults = "{ at: 4s, pause: jobs, for: 3s }, { at: 5s, scale: shop, to: 1 }";
    const { cluster } = createRun(open(textOf(publishing(broker, "replicas: 2, maxReplicas: 2", faults))));
    cluster.run(6e6);
    const checkpoint = cluster.checkpoint();
    cluster.run(Infinity);
    const copy = Cluster.restore(cluster.spec, "1", checkpoint, new Trace("off"));
    copy.run(Infinity);
    expect([copy.fingerprint(), copy.stateHash()]).toEqual([cluster.fingerprint(), cluster.stateHash()]);
  });
});

describe("a consumer group", () => {
  const rebalancesOf = (faults: string) =>
    simulate(publishing(STREAM, "replicas: 4, maxReplicas: 4", faults))
      .notes("rebalance")
      .map(({ at, text }) => [Math.floor(at), text]);

  it("rebalances once for the replicas that are deleted together", () => {
    expect(rebalancesOf("{ at: 5s, scale: shop, to: 1 }")).toEqual([
      [5, "main: 3 consumers leave; 1 of 1 consumers"],
    ]);
  });

  it("keeps a crashed replica until its session expires", () => {
    // The last heartbeat is at 4 s, and the session lasts 6 s.
    expect(rebalancesOf("{ at: 5s, crash: shop4 }")).toEqual([
      [10, "main: shop4 timed out; 3 of 3 consumers"],
    ]);
  });
});

it.each([
  ["a cache", "front: { program: cache, calls: shop, writePolicy: write-behind, policy: { timeout: 1s } }"],
  ["an outbox", "front: { program: single-node, nodes: 1, options: { cdc: shop } }"],
])("%s forwards its writes after a period without replicas", (_, others) => {
  const setup = {
    ...publishing(others, "", "{ at: 5s, scale: shop, to: 0 }, { at: 40s, scale: shop, to: 1 }"),
    shop: "replicas: 2, maxReplicas: 2, serviceTime: 1ms",
    users: "calls: front, rate: 20/s, mix: { write: 1 }, keys: 100",
    metrics: ["requests of shop from 5.1s to 40s", "requests of shop from 40s"],
  };
  const [without, after] = simulate(setup).metrics;
  expect(without).toBe(0);
  expect(after).toBeGreaterThan(90);
  expect(countSentToStopped(setup, 0)).toBe(0);
});

describe.each(BROKERS)("autoscaling on the length of a %s", (_, broker) => {
  /** No replica is ready after 0.5 s, so all messages, which are published from 1 s to 10 s, keep waiting. */
  const stalled = (target: number, faults = ""): Setup => ({
    shop: `replicas: 2, maxReplicas: 40, readinessGate: true, autoscale: { metric: queue-length, source: jobs, target: ${target} }`,
    others: broker,
    users: "calls: jobs, rate: 0.001/s, mix: { write: 1 }, keys: 100",
    faults: `${["shop1", "shop2"].map((node) => `{ at: 0.5s, admin: shop-controller, command: unready, target: ${node} }`).join(", ")},
      { at: 1s, load: users, to: 40/s, for: 9s }${faults}`,
    until: "70s",
    metrics: ["requests of jobs"],
  });
  const desiredOf = (setup: Setup) =>
    simulate(setup)
      .notes("desired-replicas")
      .map(({ at, value }) => [at, value]);
  let published: number | undefined;
  const waiting = (): number => (published ??= simulate(stalled(1000)).metrics[0]!);

  it("goes from 2 to 4 replicas and stays there at twice the target, as Kubernetes 1.34 does", () => {
    expect(desiredOf(stalled(Math.ceil(waiting() / 4)))).toEqual([
      [0, 2],
      [15, 4],
    ]);
  });

  it("ignores a length within 10% of the target", () => {
    expect(desiredOf(stalled(Math.ceil(waiting() / 2.1)))).toEqual([[0, 2]]);
  });

  it("doubles the replicas until the queue length per replica meets the target", () => {
    const setup = stalled(30);
    expect(desiredOf(setup)).toEqual([
      [0, 2],
      [15, 4],
      [30, 8],
      [45, Math.ceil(waiting() / 30)],
    ]);
    expect(simulate(setup).notes("decision")[0]!.text).toContain(
      `queue-length of jobs is ${waiting()} for 2 replicas`,
    );
  });

  it.each(["crash: jobs", "pause: jobs", "isolate: jobs"])("changes nothing during { %s }", (fault) => {
    const setup = stalled(Math.ceil(waiting() / 4), `, { at: 12s, ${fault}, for: 25s }`);
    expect(desiredOf(setup)).toEqual([
      [0, 2],
      [45, 4],
    ]);
  });
});

it("does not autoscale on the backlog of another service's consumer group", () => {
  const { metrics } = simulate({
    shop: "replicas: 2, maxReplicas: 9, autoscale: { metric: queue-length, source: jobs, target: 10 }",
    others:
      "slow: { serviceTime: 10s }, jobs: { program: stream, consumerGroups: { main: { consumer: shop }, other: { consumer: slow } } }",
    users: "calls: jobs, rate: 10/s, mix: { write: 1 }",
    until: "40s",
    metrics: ["desired-replicas max"],
  });
  expect(metrics).toEqual([2]);
});

it.each(["job", "shop"])("rejects `source: %s`", (source) => {
  const shop = `maxReplicas: 4, autoscale: { metric: queue-length, source: ${source}, target: 5 }`;
  const text = textOf({ shop, others: QUEUE, until: "10s" });
  const parsed = parseScenario(text, "shop.yaml");
  const column = text.split("\n")[2]!.indexOf("source: ") + "source: ".length + 1;
  expect(parsed.ok || formatInputError(parsed.error[0]!)).toMatch(
    new RegExp(`^shop\\.yaml:3:${column}\\b.*must name a queue or a stream.*jobs`, "s"),
  );
});
