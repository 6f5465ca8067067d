import { describe, expect, it } from "vitest";
import { createRun } from "../../src/scenario/index.ts";
import { open } from "../scenario/open.ts";
import { simulate, textOf, type Setup } from "./scenario.ts";

const USERS = "calls: shop, rate: 10/s, arrivals: constant";

function decisionsOf(setup: Setup, pattern: RegExp): number[] {
  const decisions = simulate(setup).notes("decision");
  return decisions.filter(({ text }) => pattern.test(text)).map(({ at }) => at);
}

describe.each([
  ["a cut", (from: string, to: string) => `cut: [${from}, ${to}]`],
  ["total loss", (from: string, to: string) => `packet-loss: [${from}, ${to}], probability: 100%`],
])("%s", (_, faultOf) => {
  const directions = (node: string): string[] => [faultOf(node, "shop"), faultOf("shop", node)];

  it.each(directions("guard"))("hides the servers from a rule: %s", (fault) => {
    const setup = (when: string): Setup => ({
      shop: "errorRate: 100%",
      users: USERS,
      faults: `{ at: 0s, ${fault}, for: 25s }`,
      rules: `guard: { when: ${when}, do: { heal: all }, delay: 1min }`,
      until: "40s",
    });
    expect(decisionsOf(setup("metric(server-error-rate) > 50%"), /^triggers/)).toEqual([30]);
    expect(decisionsOf(setup("up(shop) == 0"), /^triggers/)).toEqual([10]);
  });

  it.each(directions("shop-controller"))("keeps a controller from starting a replica: %s", (fault) => {
    const { notes } = simulate({
      shop: "maxReplicas: 2, startupTime: 5s",
      faults: `{ at: 1s, scale: shop, to: 2 }, { at: 2s, ${fault}, for: 9.5s }`,
      until: "20s",
    });
    // The controller tries again every second.
    expect(notes("replica").at(-1)).toMatchObject({ at: 12, node: "shop2", text: "ready" });
  });
});

describe("a rule", () => {
  it("cannot reach a node over a link that always loses its messages", () => {
    const text = textOf({
      shop: "",
      rules: "guard: { at: 1s, do: { crash: shop } }",
      until: "2s",
    });
    const run = createRun(open(`${text}\nnetwork: { links: [{ from: guard, to: shop, loss: 100% }] }`));
    run.advance();
    expect(run.result().skippedFaults).toMatchObject([{ why: "guard1 cannot reach those nodes" }]);
  });

  it.each(["slow-link: [guard, shop], add: 1min", "packet-loss: [shop, guard], probability: 50%"])(
    "reports that it ignores %s",
    (fault) => {
      const rules = "guard: { when: metric(server-requests) > 0, do: { crash: shop, for: 1s } }";
      const run = createRun(
        open(textOf({ shop: "", users: USERS, faults: `{ at: 1s, ${fault} }`, rules, until: "15s" })),
      );
      run.advance();
      expect(run.result().skippedFaults).toMatchObject([{ why: expect.stringMatching(/only a partition/) }]);
    },
  );

  it("can isolate a node that it cannot reach", () => {
    const { metrics } = simulate({
      shop: "",
      others: "front: { calls: shop }",
      users: USERS.replace("shop", "front"),
      faults: "{ at: 1s, cut: [guard, shop] }",
      rules: "guard: { at: 5s, do: { isolate: shop } }",
      until: "10s",
      metrics: ["server-requests of shop from 6s"],
    });
    expect(metrics).toEqual([0]);
  });

  it.each([1, 2, 3, 4, 5, 6])("never crashes a random node that it cannot reach (seed %i)", (seed) => {
    const { notes } = simulate({
      shop: "replicas: 2",
      faults: "{ at: 1s, cut: [guard, shop1] }",
      rules: "guard: { at: 5s, do: { crash: shop.random } }",
      until: "6s",
      seed,
    });
    expect(notes("status").map(({ node }) => node)).not.toContain("shop1");
  });

  it("leaves the options of an undeployed version alone, even if it reaches only some nodes", () => {
    const { metrics } = simulate({
      shop: "replicas: 2, versions: { v2: { errorRate: 100% } }",
      users: USERS,
      faults: "{ at: 1s, cut: [guard, shop1] }, { at: 5s, deploy: shop, version: v2 }",
      rules: "guard: { at: 2s, do: { reconfigure: shop, to: { errorRate: 1% } } }",
      until: "10s",
      metrics: ["server-error-rate of shop.v2"],
    });
    expect(metrics).toEqual([1]);
  });

  it("counts a trigger once, even if it crashes later", () => {
    const { metrics } = simulate({
      shop: "",
      faults: "{ at: 10s, crash: guard, for: 1s }, { at: 20s, crash: guard }",
      rules: "guard: { at: 5s, do: { crash: shop, for: 1s } }",
      until: "30s",
      metrics: ["rule-triggers"],
    });
    expect(metrics).toEqual([1]);
  });
});

describe("a deployment", () => {
  const shop = "replicas: 2, maxReplicas: 4, versions: { v2: { errorRate: 100% } }";
  const deploy = (strategy: string): string => `{ at: 1s, deploy: shop, version: v2, ${strategy} }`;
  const CRASH = "{ at: 5s, crash: shop-controller, for: 1s }";

  it("removes the old replicas on time after a crash of the controller", () => {
    const faults = `${deploy("blueGreen: { scaleDownDelay: 30s }")}, ${CRASH}`;
    expect(decisionsOf({ shop, faults, until: "60s" }, /^completes/)).toEqual([31]);
  });

  it("keeps analyzing a paused canary after a crash of the controller", () => {
    const canary = "canary: { steps: [50%], pause: 20s, rollbackIf: metric(availability) < 90% }";
    const faults = `${deploy(canary)}, { at: 2s, admin: shop-controller, command: pause-rollout }, ${CRASH}`;
    expect(decisionsOf({ shop, users: USERS, faults, until: "60s" }, /^rolls back/)).toEqual([26]);
  });

  it("does not roll a canary back for a count that its step has yet to reach", () => {
    const rolledBack = (limit: number): number[] => {
      const canary = `canary: { steps: [100%], pause: 20s, interval: 1s, rollbackIf: metric(server-requests of shop.v2) < ${limit} }`;
      return decisionsOf({ shop, users: USERS, faults: deploy(canary), until: "30s" }, /^rolls back/);
    };
    expect([rolledBack(190), rolledBack(210)]).toEqual([[], [21]]);
  });

  it("can promote a shadow after the service was scaled to zero and back", () => {
    const { metrics } = simulate({
      shop,
      others: "lb: { program: load-balancer, calls: shop }",
      users: "calls: lb, rate: 1/s",
      faults: `${deploy("shadow: {}")}, { at: 5s, scale: shop, to: 0 }, { at: 10s, scale: shop, to: 2 },
        { at: 15s, deploy: shop, version: v2 }`,
      until: "30s",
      metrics: ["replicas max of shop.v1 from 20s"],
    });
    expect(metrics).toEqual([0]);
  });

  it("restores the old version while a recreate is paused, and continues when it is resumed", () => {
    const { metrics } = simulate({
      shop: "replicas: 2, preStopDelay: 10s, versions: { v2: {} }",
      faults: `${deploy("recreate: {}")}, { at: 3s, admin: shop-controller, command: pause-rollout },
        { at: 20s, admin: shop-controller, command: resume-rollout }`,
      until: "40s",
      metrics: [
        "replicas max of shop.v2 to 29s",
        "ready-replicas min of shop.v1 from 4s to 19s",
        "ready-replicas min of shop.v2 from 31s",
      ],
    });
    expect(metrics).toEqual([0, 2, 2]);
  });

  it("restores the stable version when a paused canary is scaled to zero and back", () => {
    const { metrics } = simulate({
      shop,
      faults: `${deploy("canary: { steps: [10%] }")}, { at: 2s, admin: shop-controller, command: pause-rollout },
        { at: 5s, scale: shop, to: 0 }, { at: 10s, scale: shop, to: 4 }`,
      until: "20s",
      metrics: ["ready-replicas min of shop.v1 from 11s", "replicas max of shop.v2"],
    });
    expect(metrics).toEqual([4, 1]);
  });

  it("skips a canary without a stable version, instead of giving it all traffic", () => {
    const { metrics } = simulate({
      shop,
      faults: `{ at: 0.5s, scale: shop, to: 0 }, { at: 1s, scale: shop, to: 2 }, ${deploy("canary: { steps: [10%] }")}`,
      until: "10s",
      metrics: ["replicas max of shop.v2", "skipped-faults"],
    });
    expect(metrics).toEqual([0, 1]);
  });

  it("serves the requests that are queued for a canary when it is promoted", () => {
    const { metrics } = simulate({
      shop: "replicas: 1, serviceTime: 100ms, versions: { v2: {} }",
      others: "lb: { program: load-balancer, calls: shop, connections: 1 }",
      // About 20 requests are queued at 3 s.
      users: "calls: lb, rate: 20/s, arrivals: constant, from: 1s, until: 2.99s",
      faults: deploy("canary: { steps: [100%], pause: 2s }"),
      until: "10s",
      metrics: ["availability"],
    });
    expect(metrics).toEqual([1]);
  });

  it.each([
    ["sends the requests that are queued for a canary to the old version", "canary: { steps: [100%] }", 10],
    ["does not send the copies that are queued for a shadow to the old version", "shadow: {}", 11],
  ])("after a rollback, %s", (_, strategy, requests) => {
    const { metrics } = simulate({
      shop: "replicas: 1, serviceTime: 1ms, versions: { v2: { serviceTime: 3s } }",
      others: "lb: { program: load-balancer, calls: shop, connections: 1 }",
      users: "calls: lb, rate: 10/s, arrivals: constant, from: 1.9s, until: 2.99s",
      faults: `${deploy(strategy)}, { at: 3s, deploy: shop, version: v1 }`,
      until: "10s",
      metrics: ["requests of shop", "requests of shop.v2"],
    });
    expect(metrics).toEqual([requests, 1]);
  });

  it("caches an answer that has only a canary for the TTL, and not for the negative TTL", () => {
    const { metrics } = simulate({
      shop: "replicas: 1, versions: { v2: {} }",
      others: "dns: { program: registry, records: { shop: shop }, ttl: 1min, negativeTtl: 1s }",
      users: `${USERS}, count: 1, discovery: dns, from: 3s`,
      faults: `${deploy("canary: { steps: [10%] }")}, { at: 2s, crash: shop.v1 }`,
      until: "10s",
      metrics: ["availability", "lookups"],
    });
    expect(metrics).toEqual([1, 1]);
  });

  it("does not retry at the canary that failed, with `target: another`", () => {
    const faults = deploy("canary: { steps: [50%] }");
    const text = textOf({ shop, users: USERS, faults, until: "20s", metrics: ["availability"] });
    const retry = "retry: { maxAttempts: 2, retryOn: [error], target: another }";
    const run = createRun(open(text.replace("timeout: 5s", `timeout: 5s, ${retry}`)));
    run.advance();
    expect(run.result().metrics["availability"]).toBe(1);
  });

  it("autoscales on the version that serves, while a blue/green deployment waits", () => {
    const { notes } = simulate({
      shop: "replicas: 4, maxReplicas: 20, concurrency: 10, readinessGate: true, versions: { v2: {} }, autoscale: { metric: request-rate, target: 5/s }",
      users: "calls: shop, rate: 39/s, arrivals: constant",
      faults: deploy("blueGreen: {}"),
      until: "20s",
    });
    // ceil(39 / 5). With the four idle replicas, the mean would be within the tolerance.
    expect(notes("desired-replicas").at(-1)).toMatchObject({ at: 15, value: 8 });
  });
});

it("sends one probe at a time to a hung replica", () => {
  const setup = {
    shop: "maxReplicas: 2, livenessProbe: { interval: 1s, timeout: 5s }",
    faults: "{ at: 1s, scale: shop, to: 2 }, { at: 9.5s, pause: shop2 }",
    until: "40s",
  };
  // The probes at 10 s, 15 s and 20 s each take 5 s to fail.
  expect(decisionsOf(setup, /^restarts/)).toEqual([25]);
});

describe("sticky clients", () => {
  const served = (shop: string, faults: string, count: number): number[] =>
    simulate({
      shop: `concurrency: 100, serviceTime: 0, ${shop}`,
      users: `calls: shop, count: ${count}, thinkTime: 1s, target: sticky`,
      faults,
      until: "15.5s",
      metrics: [1, 2, 3].map((node) => `server-requests of shop${node} from 14.5s`),
    }).metrics;

  it("do not return to a replica that was removed", () => {
    // The two clients of shop1 move to different replicas.
    expect(served("replicas: 3, maxReplicas: 3", "{ at: 2.5s, crash: shop1, for: 5s }", 6)).toEqual([
      0, 3, 3,
    ]);
  });

  it("spread over the new replicas after the only old one times out", () => {
    // Three clients overload a replica, so the clients keep moving until no replica has more than two.
    const { metrics } = simulate({
      shop: "concurrency: 1, serviceTime: 200ms, maxReplicas: 5",
      users: "calls: shop, count: 5, rate: 10/s, arrivals: constant, target: sticky",
      faults: "{ at: 3s, scale: shop, to: 5 }",
      until: "100s",
      metrics: ["availability from 60s"],
    });
    expect(metrics).toEqual([1]);
  });

  it("spread evenly, whatever the number of reserved nodes", () => {
    expect(served("replicas: 3, maxReplicas: 4", "", 2_400)).toEqual([800, 800, 800]);
  });
});

it("lets a closed-loop client without a think time fail once per millisecond while no replica is ready", () => {
  const { metrics } = simulate({
    shop: "replicas: 1, maxReplicas: 1",
    users: "calls: shop, count: 1, thinkTime: 0, from: 2s, until: 2.1s",
    faults: "{ at: 1s, scale: shop, to: 0 }",
    until: "3s",
    metrics: ["operations-fail"],
  });
  expect(metrics).toEqual([100]);
});

it.each([
  ["shop", 0, 20],
  ["shop.v2", 10, 10],
])("matches the route caller %s to all shards of a system", (caller, ...expected) => {
  const { metrics } = simulate({
    shop: "calls: lb, versions: { v2: {} }, shards: { count: 2 }",
    others: `lb: { program: load-balancer, routes: [{ match: { caller: ${caller} }, to: b }, { to: a }] }, a: {}, b: {}`,
    users: "calls: shop, rate: 1/s, arrivals: constant, keys: 100",
    faults: "{ at: 10.5s, deploy: shop-a, version: v2 }, { at: 10.5s, deploy: shop-b, version: v2 }",
    until: "20.5s",
    metrics: ["requests of a", "requests of b"],
  });
  expect(metrics).toEqual(expected);
});

it("autoscales although the controller is late for every reading", () => {
  // The load needs 0.8 slots, which is 2 replicas at the target of 50%.
  const { metrics } = simulate({
    shop: "maxReplicas: 8, concurrency: 1, serviceTime: 200ms, autoscale: { target: 50% }",
    users: "calls: shop, rate: 4/s, arrivals: constant",
    faults: "{ at: 1s, slow-node: shop-controller, add: 8s }",
    until: "90s",
    metrics: ["desired-replicas max"],
  });
  expect(metrics).toEqual([2]);
});
