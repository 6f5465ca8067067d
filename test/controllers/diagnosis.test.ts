import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { runMitigationJob, type MitigationPlan } from "../../src/experiments/mitigations/jobs.ts";
import { findScheduledChange } from "../../src/experiments/steady-state/stationarity.ts";
import { createRun, untriggeredSettings, warningsOf } from "../../src/scenario/index.ts";
import { open } from "../scenario/open.ts";
import { textOf, type Setup } from "./scenario.ts";
import { isThorough } from "../thorough.ts";

/** Each replica serves 4 requests per second. */
const SLOTS = "concurrency: 2, serviceTime: 500ms";
const users = (rate: number, callee = "shop"): string =>
  `calls: ${callee}, rate: ${rate}/s, arrivals: constant`;

function textWith(setup: Partial<Setup>): string {
  return textOf({ shop: `replicas: 2, ${SLOTS}`, users: users(6), until: "120s", ...setup });
}

function finish(text: string) {
  const scenario = open(text);
  const run = createRun(scenario);
  run.advance();
  return { scenario, run };
}

function diagnose(setup: Partial<Setup>, edit = (text: string) => text) {
  return finish(edit(textWith(setup))).run.result({ diagnoses: true }).diagnosis!;
}

function mitigation(name: string, setup: Partial<Setup>) {
  const output = runMitigationJob({ file: "test.yaml", text: textWith(setup), set: [] }, { kind: "plan" });
  return (output as { value: MitigationPlan }).value.variants.find((one) => one.name === name)!;
}

describe("the actions of a rule", () => {
  it.each([
    "pause: shop",
    "pause: shop1",
    "partition: [[users], [shop]]",
    "slow-node: shop, factor: 4",
    "reconfigure: shop, to: { concurrency: 1 }",
    "load: users, to: 20/s, for: 20s",
  ])("have the same diagnosis as scheduled faults: %s", (action) => {
    const scheduled = diagnose({ faults: `{ at: 20s, ${action} }` });
    const automatic = diagnose({ rules: `push: { at: 20s, do: { ${action} } }` });
    expect(automatic.headline).toBe(scheduled.headline.replace("a fault", "an automatic action"));
    // The headline names a paused node, so a scheduled pause is not listed again. An action always is.
    const pause = action.startsWith("pause") ? `${action.replace(":", "")}.` : undefined;
    const listed = /(?:Faults|Changes) in effect: (.*)/.exec(scheduled.detail)?.[1] ?? pause;
    expect(/Automatic actions in effect: (.*)/.exec(automatic.detail)?.[1]).toBe(listed);
  });

  it("are not listed after they are undone", () => {
    const set = (slots: number) => `{ reconfigure: shop, to: { concurrency: ${slots} } }`;
    const rules = `push: { at: 10s, do: [${set(1)}, { wait: 10s }, ${set(2)}] }`;
    expect(diagnose({ users: users(12), rules }).detail).not.toContain("in effect");
  });

  it("are measured over whole cycles if they repeat", () => {
    // The service is down for 5 s of every 10 s.
    const rules = "dog: { when: up(shop) == 2, repeatInterval: 10s, do: { crash: shop, for: 5s } }";
    const { detail } = diagnose({ shop: "replicas: 2, serviceTime: 1ms", rules });
    expect(Number(/(\d+)% of the completed requests fail/.exec(detail)![1])).toBeCloseTo(50, -1);
  });

  it.each([
    ["{ reconfigure: shop, to: { concurrency: 1 } }", "do"],
    ["[{ wait: 1s }, { reconfigure: shop, to: { concurrency: 1 } }]", "do[1]"],
  ])("are changed by a mitigation of the same setting: %s", (action, path) => {
    // 6 req/s of 500 ms each need 3 slots in total.
    expect(mitigation("More capacity", { rules: `push: { at: 20s, do: ${action} }` })).toMatchObject({
      change: '2× concurrency at shop, from the reconfiguration by the rule "push"',
      set: [[`controllers.push.${path}.to.concurrency`, "2"]],
    });
  });

  it("give an effect to a fault that restores the initial value", () => {
    const faults = "{ at: 20s, reconfigure: shop, to: { concurrency: 2 } }";
    const rules = "push: { at: 10s, do: { reconfigure: shop, to: { concurrency: 1 } } }";
    expect(warningsOf(open(textWith({ faults }))).join()).toContain("already has this value");
    expect(warningsOf(open(textWith({ faults, rules })))).toEqual([]);
  });

  it("rule out a steady state if they have a fixed time", () => {
    const rules = "push: { at: 10s, do: { crash: shop1 } }";
    expect(findScheduledChange(open(textWith({ rules })))).toContain('the rule "push"');
  });
});

describe("a failover", () => {
  const DNS = "dns: { program: registry, records: { shop: shop }, ttl: 5s }";
  const CRASH = "{ at: 20s, crash: shop }";
  const RECORDS = `${CRASH}, { at: 25s, reconfigure: dns, to: { records: { shop: standby } } }`;

  it("is followed to a standby behind another service", () => {
    const web =
      "web: { concurrency: 4, serviceTime: 1ms, calls: shop, discovery: dns, policy: { timeout: 5s } }";
    const others = `standby: { ${SLOTS} }, ${DNS}, ${web}`;
    const { path, bottleneck } = diagnose({ others, users: users(6, "web"), faults: RECORDS });
    expect(path).toEqual(["web", "standby"]);
    expect(bottleneck!.offered).toBeCloseTo(6, 0);
    expect(bottleneck!.capacity).toBeCloseTo(4, 0);
  });

  it("has a control run without the retries to the standby", () => {
    const { bottleneck } = diagnose(
      { others: `standby: { ${SLOTS} }, ${DNS}`, users: `${users(6)}, discovery: dns`, faults: RECORDS },
      (text) => text.replace("timeout: 5s", "timeout: 2s, retry: { maxAttempts: 3 }"),
    );
    expect(bottleneck!.offered).toBeCloseTo(18, 0);
    expect(bottleneck!.firstAttempts).toBeCloseTo(6, 0);
  });

  it.each([
    [DNS, `${users(6)}, discovery: dns`, RECORDS],
    [
      "lb: { program: load-balancer, routes: [{ to: { shop: 100%, standby: 0% } }] }",
      users(6, "lb"),
      `${CRASH}, { at: 25s, reconfigure: lb, to: { routes: [{ to: standby }] } }`,
    ],
  ])("does not blame the system that it left: %s", (router, clients, faults) => {
    const others = `standby: { serviceTime: 1ms, errorRate: 100% }, ${router}`;
    expect(diagnose({ others, users: clients, faults }).headline).toBe(
      "No bottleneck, but the error rate of standby is 100%",
    );
  });

  it("blames that system while a cached answer points to it", () => {
    const others = `standby: { ${SLOTS} }, ${DNS.replace("5s", "500s")}`;
    const { headline } = diagnose({ others, users: `${users(6)}, discovery: dns`, faults: RECORDS });
    expect(headline).toBe("No bottleneck, but shop is unavailable");
  });
});

it("does not blame a mirror that is down", () => {
  const { headline } = diagnose({
    shop: "serviceTime: 1ms, errorRate: 100%",
    others:
      "copy: { serviceTime: 1ms }, lb: { program: load-balancer, routes: [{ to: shop, mirror: copy }] }",
    users: users(6, "lb"),
    faults: "{ at: 20s, crash: copy }",
  });
  expect(headline).toBe("No bottleneck, but the error rate of shop is 100%");
});

it("names an error rate next to a system that is down", () => {
  const { headline } = diagnose({
    shop: "serviceTime: 1ms, errorRate: 100%",
    others: "dns: { program: registry, records: { shop: shop }, ttl: 500s }",
    users: `${users(6)}, discovery: dns`,
    faults: "{ at: 20s, crash: dns }",
  });
  expect(headline).toBe("No bottleneck, but dns is unavailable, and the error rate of shop is 100%");
});

it("counts the requests that find no ready replica as demand", () => {
  const { bottleneck } = diagnose({
    shop: `replicas: 2, ${SLOTS}, readinessProbe: { interval: 2s }`,
    users: users(20),
    until: "300s",
  });
  expect(bottleneck!.offered).toBeCloseTo(20, 0);
});

describe("a restart loop", () => {
  const STUCK = {
    shop: `replicas: 2, ${SLOTS}, startupProbe: { interval: 2s }, versions: { v2: { startupTime: 30s } }`,
    faults: "{ at: 20s, deploy: shop, version: v2 }",
  };

  it("is named although no request fails", () => {
    expect(diagnose(STUCK).detail).toMatch(/shop-v2-1 is in a restart loop.*startup probes failed/);
  });

  it("is named behind a queue", () => {
    const { detail } = diagnose({
      shop: `${SLOTS}, startupTime: 1s, memory: { limit: 100MiB, base: 50MiB, perRequest: 20MiB }`,
      others: "jobs: { program: queue, consumer: shop, prefetch: 4 }",
      users: `${users(10, "jobs")}, mix: { write: 1 }`,
    });
    expect(detail).toContain("OOM-killed");
  });
});

describe("a change in the number of replicas", () => {
  const overloaded = { shop: `replicas: 2, ${SLOTS}, maxReplicas: 12`, users: users(12) };

  it("does not count the replicas that join just before the end", () => {
    const found = diagnose({ ...overloaded, rules: "fix: { at: 118s, do: { scale: shop, to: 8 } }" });
    expect(found).toMatchObject({ headline: "The load exceeds the capacity of shop", replicas: { shop: 2 } });
    expect(found.bottleneck!.capacity).toBeCloseTo(8, 0);
  });

  it("reports the overload that a scheduled change ends", () => {
    const { headline } = diagnose({
      ...overloaded,
      shop: `${overloaded.shop}, queueSize: 2`,
      faults: "{ at: 20s, scale: shop, to: 12 }",
    });
    expect(headline).toBe("The load exceeded the capacity of shop before the change at 20 s");
  });

  it("diagnoses the failures of a finished rollout, although the verdict is inconclusive", () => {
    const text = readFileSync("scenarios/outages/skipper-rolling-update.yaml", "utf8");
    const { fromUs, toUs } = finish(text).run.result({ diagnoses: true }).diagnosis!;
    // The old replicas stop at 15 s, 25 s and 35 s.
    expect(fromUs).toBeGreaterThan(14e6);
    expect(toUs).toBeLessThan(40e6);
  });

  it("lists only the nodes of a crash that are still down", () => {
    const { detail } = diagnose({
      shop: `replicas: 3, ${SLOTS}`,
      users: users(10),
      faults: "{ at: 5s, crash: [shop1, shop2] }, { at: 8s, restart: shop1 }",
    });
    expect(detail).toContain("Faults in effect: crash shop2.");
  });

  it("counts the requests to replicas that are deleted during the failures", () => {
    const { headline, detail } = diagnose({
      shop: "replicas: 4, concurrency: 10, serviceTime: 5ms, startupTime: 2s, versions: { v2: {} }",
      others: "dns: { program: registry, records: { shop: shop }, ttl: 40s }",
      users: "calls: shop, discovery: dns, rate: 40/s",
      faults: "{ at: 10s, deploy: shop, version: v2 }",
    });
    // No request fails for another reason.
    const misdirected = Number(/(\d+)% of the requests to shop went to deleted/.exec(headline)![1]);
    expect(Math.abs(misdirected - Number(/(\d+)% of the requests failed/.exec(detail)![1]))).toBeLessThan(4);
  });

  it("names the requests that go to deleted replicas", () => {
    const { headline } = diagnose({
      shop: "replicas: 4, maxReplicas: 4, serviceTime: 1ms",
      others: "dns: { program: registry, records: { shop: shop }, ttl: 500s }",
      users: `${users(6)}, discovery: dns`,
      faults: "{ at: 20s, scale: shop, to: 2 }",
    });
    expect(headline).toMatch(/but (4[5-9]|5[0-5])% of the requests to shop go to deleted replicas/);
  });
});

it("says that a mitigation changes all shards, and by which factor", () => {
  // Each shard receives about 10 req/s, which need 5 slots.
  const setup = { shop: `${SLOTS}, shards: { count: 2 }`, users: `${users(20)}, keys: 1000`, until: "60s" };
  expect(mitigation("More capacity", setup)).toMatchObject({
    change: "4× concurrency at shop",
    set: [["services.shop.concurrency", "8"]],
  });
});

it.each([
  ["", "", true],
  [", autoscale: { target: 50% }", "", false],
  [", autoscale: { metric: request-rate, target: 5/s }", "", true],
  ["", "metric(cpu-utilization of shop) > 90%", false],
  ["", "metric(cpu-utilization of db) > 90%", true],
  ["", "metric(utilization of shop) > 90%", true],
])("lists `cores` as untriggered only if no controller reads it: %s %s", (keys, when, isListed) => {
  const { scenario, run } = finish(
    textWith({
      shop: `concurrency: 8, cores: 4, serviceTime: 1ms, calls: db, maxReplicas: 4${keys}`,
      others: "db: { serviceTime: 1ms }",
      until: "20s",
      ...(when !== "" && { rules: `alert: { when: ${when}, do: { crash: db } }` }),
    }),
  );
  const settings = untriggeredSettings(scenario, run.cluster, []).map(({ setting }) => setting);
  expect(settings.includes("services.shop.cores")).toBe(isListed);
});

it("does not blame probes for the requests that are in flight at the end", () => {
  const { diagnosis } = finish(`lightcone: 2
title: T
services:
  shop:
    replicas: 2
    maxReplicas: 6
    serviceTime: 10ms
    coldStart: 1s
    startupTime: 30s
    warmPool: { resumeTime: 2s }
    livenessProbe: { interval: 1s }
    startupProbe: { interval: 5s, failureThreshold: 10, initialDelay: 1s }
clients: { users: { calls: shop, rate: 2/s, policy: { timeout: 3s } } }
faults: [{ at: 10s, scale: shop, to: 6 }]
run: { until: 60s }`).run.result({ diagnoses: true });
  expect(diagnosis!.headline).toBe("No bottleneck, but part of shop (4 of 6 replicas) is unavailable");
});

it("names no busiest service if the only one has no replicas", () => {
  const shop = `replicas: 2, maxReplicas: 2, ${SLOTS}`;
  expect(diagnose({ shop, faults: "{ at: 5s, scale: shop, to: 0 }" }).detail).not.toContain("busiest");
});

describe("the faults in effect after a rollout", () => {
  const shop = "replicas: 2, serviceTime: 10ms, zones: [a, b], versions: { v2: { serviceTime: 200ms } }";
  const deploy = "{ at: 10s, deploy: shop, version: v2, recreate: {} }";
  const errors = (at: string, target: string, rate: string): string =>
    `{ at: ${at}, reconfigure: ${target}, to: { errorRate: ${rate} } }`;

  it.each([
    [errors("5s", "zone.a", "100%"), errors("30s", "zone.a", "0%")],
    [errors("5s", "zone.a", "100%"), errors("30s", "shop", "0%")],
    [errors("5s", "shop1", "100%")],
    ["{ at: 5s, slow-node: shop.v1, factor: 2 }"],
  ])("omit a fault that was undone or whose replicas were deleted: %s", (...faults) => {
    const { detail } = diagnose({ shop, faults: [deploy, ...faults].join(", "), until: "50s" });
    expect(detail).toMatch(/Changes in effect: deploy shop v2\.$/);
  });
});

it("advises ending endless failures instead of a longer run", () => {
  const { detail } = diagnose({
    shop: "replicas: 3, serviceTime: 10ms, failures: { mtbf: 500ms, mttr: 50ms }",
    until: "30s",
  });
  expect(detail).toMatch(/too short to measure\. `failures` keeps crashing nodes: set its "until"/);
});

it.each([
  ["all", "Probes and health checks use another 2 req/s of the limit."],
  ["tenant", undefined],
])("reports the probes that share a rate limit with per: %s", (per, sentence) => {
  const limit = `rateLimit: { rate: 10/s, per: ${per}, algorithm: fixed-window }`;
  // The probes come first in each window, so the limit admits all of them.
  const { headline, detail } = diagnose({
    shop: `replicas: 2, serviceTime: 1ms, ${limit}, readinessProbe: { interval: 1s }`,
    users: users(22),
  });
  expect(headline).toBe("The bottleneck is the rate limit of shop");
  expect(/Probes.*limit\./.exec(detail)?.[0]).toBe(sentence);
});

it("does not call the action of a rule a fault", () => {
  const { diagnosis, whyUnknown } = finish(
    textWith({
      shop: "replicas: 2, concurrency: 8, serviceTime: 10ms, calls: db",
      others: "db: {}",
      users: users(20),
      rules: "r: { when: metric(goodput) > 5/s, delay: 20s, do: { crash: db, for: 20s } }",
      until: "60s",
      metrics: ["recovery-time"],
    }),
  ).run.result({ diagnoses: true });
  expect(diagnosis!.headline).toBe(
    "Requests backed up at shop during an automatic action: crash db for 20 s",
  );
  expect(whyUnknown!["recovery-time"]).toMatch(/^only automatic actions took effect/);
});

it("names a resource of some replicas without repeating `part of`", () => {
  const { headline } = diagnose({
    shop: "replicas: 4, concurrency: 1000, cores: 1, serviceTime: 100ms",
    users: users(20),
    faults: "{ at: 1s, slow-node: [shop1, shop2], factor: 2.2 }",
    until: "60s",
  });
  expect(headline).toContain("the CPU of shop (2 of 4 replicas)");
});

it("lists a permanent crash after its replicas have been deleted", () => {
  const shop = `replicas: 2, maxReplicas: 2, ${SLOTS}, replacementDelay: 20s`;
  expect(diagnose({ shop, faults: "{ at: 5s, crash: shop }" }).detail).toContain(
    "Faults in effect: crash shop.",
  );
});

it("names the saturated version of a fleet whose versions have different numbers of slots", () => {
  // Each of the two ready replicas gets 6.5 requests/s. That of v1 can serve 10/s, and that of v2 can serve 10 / 2 s.
  const { headline, bottleneck } = diagnose({
    shop: "replicas: 2, concurrency: 1, serviceTime: 100ms, readinessGate: true, versions: { v2: { concurrency: 10, serviceTime: 2s } }",
    users: users(13),
    faults: `{ at: 10s, deploy: shop, version: v2, rolling: { maxSurge: 1, maxUnavailable: 0 } },
      { at: 11s, admin: shop-controller, command: ready, target: shop-v2-1 }`,
    until: "40s",
  });
  expect(headline).toBe("The bottleneck is shop-v2-1");
  expect(bottleneck!.capacity).toBeCloseTo(5, 0);
});

it("blames unsupported operations for the failures that remain without the bottleneck", () => {
  const { headline } = diagnose({
    shop: "concurrency: 1, serviceTime: 200ms",
    others: "jobs: { program: queue, consumer: shop }",
    users: `${users(20, "jobs")}, mix: { read: 1, write: 1 }`,
    until: "30s",
  });
  expect(headline).toMatch(/shop.*; in addition, jobs gets operations that it does not support$/);
});

it("includes a new replica that is overloaded too in the bottleneck", () => {
  const { bottleneck } = diagnose({
    shop: "replicas: 2, maxReplicas: 3, concurrency: 1, serviceTime: 200ms..200ms",
    users: users(22),
    faults: "{ at: 85s, scale: shop, to: 3 }",
    until: "100s",
  });
  expect(bottleneck!.nodes).toEqual(["shop1", "shop2", "shop3"]);
  expect(bottleneck!.capacity).toBeCloseTo(15, 0);
});

it("lists a deployment whose rollback is paused", () => {
  const { detail } = diagnose({
    shop: "replicas: 2, serviceTime: 10ms, versions: { v2: { errorRate: 100% } }",
    faults: `{ at: 10s, deploy: shop, version: v2 }, { at: 20s, admin: shop-controller, command: pause-rollout },
      { at: 30s, deploy: shop, version: v1 }`,
    until: "60s",
  });
  expect(detail).toContain("Changes in effect: deploy shop v2;");
});

it.each([
  [10, undefined],
  [150, expect.closeTo(100, -1) as number],
])("does not count cold starts as service time, at %i requests/s", (rate, capacity) => {
  const shop = "concurrency: 1, serviceTime: 10ms..10ms, coldStart: 4s, idleTimeout: 50ms";
  const { bottleneck } = diagnose({ shop, users: users(rate), until: "60s" });
  expect(bottleneck!.capacity).toEqual(capacity);
});

it("names a restart loop in a run with few requests", () => {
  const { headline, detail } = diagnose({
    shop: "replicas: 2, serviceTime: 100ms, livenessProbe: { interval: 1s, timeout: 50ms }, startupTime: 5s",
    users: users(0.1),
  });
  expect(headline).toBe("Replicas of shop restart repeatedly");
  expect(detail).toContain("3 liveness probes failed");
});

it("reports the scale-down of a stalled service, and the backlog that leaves with a replica", () => {
  const text = textWith({
    shop: "replicas: 8, maxReplicas: 8, concurrency: 2, serviceTime: 100ms, calls: db, autoscale: { target: 60%, minReplicas: 1 }",
    others: "db: { concurrency: 100, serviceTime: 300ms }",
    users: users(20),
    faults: "{ at: 10s, crash: db, for: 2s }",
    until: "620s",
  });
  const { diagnosis, recovery } = finish(text).run.result({ diagnoses: true });
  expect(diagnosis!.detail).toContain("its desired size was 8 earlier, and 1 from 600 s");
  // Two replicas serve 10 of 20 requests per second for 300 s, so each has about 1,500 waiting.
  expect(recovery).toHaveProperty("reason", expect.stringMatching(/after a sudden drop of 1,[45]\d\d/));
});

it("reports that a control run was interrupted", () => {
  const { run } = finish(textWith({ shop: `replicas: 2, ${SLOTS}, livenessProbe: {}`, users: users(12) }));
  const { detail } = run.result({ diagnoses: true, shouldStop: () => true }).diagnosis!;
  expect(detail).toMatch(/The diagnosis is incomplete, because the control run without .* was interrupted/);
});

it("measures the load after the requests that a paused router releases", () => {
  const pausedFrom = (seconds: number, timeout = "5s") =>
    diagnose(
      {
        shop: "replicas: 2, concurrency: 4, serviceTime: 100ms, shards: { count: 1 }",
        users: users(10),
        faults: `{ at: ${seconds}s, pause: shop1, for: ${35 - seconds}s }`,
        until: "60s",
      },
      (text) => text.replace("timeout: 5s", `timeout: ${timeout}`),
    );
  // The pause is shorter than the timeout.
  const { fromUs, bottleneck } = pausedFrom(25, "20s");
  expect(fromUs).toBe(35.1e6);
  expect(bottleneck!.offered).toBeCloseTo(10);
  // The requests that time out during a longer pause do not fail because of the drain.
  expect(pausedFrom(25).bottleneck?.kind).toBe("unavailable");
  // The short drain after a long pause does not represent the outage.
  expect(pausedFrom(10)).toMatchObject({ fromUs: 22.5e6, bottleneck: { kind: "unavailable" } });
});

it.each([
  ["Changes", { faults: "{ at: 20s, reconfigure: gw, to: { routes: [{ to: shop }] } }" }],
  [
    "Automatic actions",
    { rules: "move: { at: 20s, do: { reconfigure: gw, to: { routes: [{ to: shop }] } } }" },
  ],
])("lists a change of routes that overloads a service under %s", (heading, setup) => {
  const { headline, detail } = diagnose({
    others: `other: { replicas: 2, ${SLOTS} }, gw: { program: load-balancer, routes: [{ to: [shop, other] }] }`,
    users: users(12, "gw"),
    ...setup,
  });
  expect(headline).toBe("The load exceeds the capacity of shop");
  expect(detail).toContain(`${heading} in effect: reconfigure gw`);
});

it.each(["clock-step: shop, by: 1ms", "scale: shop, to: 1"])(
  "does not credit an action with the end of an overload: %s",
  (action) => {
    const { headline, detail } = diagnose({
      shop: "replicas: 2, maxReplicas: 10, serviceTime: 10ms, rateLimit: 10/s, autoscale: { metric: request-rate, target: 8/s }",
      users: users(40),
      rules: `act: { at: 5s, do: { ${action} } }`,
      until: "90s",
    });
    expect(headline).toBe("The bottleneck was the rate limit of shop");
    expect(detail).toContain("they do not show when or why the congestion ended");
  },
);

describe("the automatic changes of another service", () => {
  const other = "other: { maxReplicas: 4, concurrency: 1, serviceTime: 200ms, autoscale: { target: 30% } }";
  const withClients = (text: string) =>
    text.replace("clients: { ", "clients: { u2: { calls: other, rate: 2/s }, ");

  it("do not shorten the diagnosed time", () => {
    const setup = {
      others: other,
      users: users(12),
      rules: "grow: { at: 110s, do: { scale: other, to: 4 } }",
    };
    expect(diagnose(setup, withClients).fromUs).toBeCloseTo(60e6, -6);
  });
});

it("does not call a replica a bottleneck because of one request", () => {
  const text = `lightcone: 2
title: T
services: { shop: { replicas: 4, concurrency: 1, serviceTime: 500ms } }
clients: { users: { calls: shop, rate: 4/s, policy: { timeout: 3s } } }
faults: [{ at: 10s, pause: shop1, for: 1s }]
run: { until: 40s }`;
  expect(finish(text).run.result({ diagnoses: true }).diagnosis!.bottleneck).toBeUndefined();
});

it("states by how much its own retries occupy a service", () => {
  const { detail } = diagnose({
    shop: "replicas: 1, concurrency: 8, serviceTime: 5ms, calls: db",
    others: "db: { concurrency: 64, serviceTime: 600ms }",
    users: users(20),
  });
  // Each of 8 slots would be held for 5 ms and the default timeout of 500 ms.
  expect(detail).toContain("even by a timeout, it would complete 15.8 req/s");
});

it.each([
  ["rate: 18/s", "0%", "The probes of shop cause most of the failed requests"],
  [
    "rate: 14/s, mix: { write: 1 }",
    "3%",
    "No bottleneck, but replicas of shop have repeatedly failed their readiness probes",
  ],
])(
  "does not single out the flapping replicas that are unready at the end, with %s and %s errors",
  (load, errors, headline) => {
    const text = `lightcone: 2
title: T
services:
  shop: { replicas: 3, concurrency: 1, serviceTime: 100ms, errorRate: ${errors}, readinessProbe: { interval: 1s, timeout: 200ms, failureThreshold: 1 } }
clients: { users: { calls: shop, ${load}, policy: { timeout: 2s } } }
run: { until: 101s }`;
    expect(finish(text).run.result({ diagnoses: true }).diagnosis!.headline).toContain(headline);
  },
);

it("finds probes that fail only a few percent of the requests", () => {
  const probe = "livenessProbe: { interval: 2s, timeout: 700ms, failureThreshold: 2 }";
  const { headline, loop } = diagnose({
    shop: `replicas: 10, concurrency: 4, serviceTime: exponential(500ms), startupTime: 1s, restartBackoff: { initialBackoff: 0s }, ${probe}`,
    users: "calls: shop, rate: 30/s, mix: { write: 1 }",
    until: "180s",
  });
  expect(headline).toBe("The probes of shop cause most of the failed requests");
  expect(loop).toBe("probes");
});

it.each([
  ["a mirror", "routes: [{ to: shop, mirror: dark }]", "", "dark"],
  ["a shadow deployment", "calls: shop", "{ at: 5s, deploy: shop, version: v2, shadow: {} }", "shop"],
])("names the copies that %s sends to a shared dependency", (_, routes, faults, destination) => {
  const app = "concurrency: 100, serviceTime: 1ms, calls: db";
  const { detail } = diagnose({
    shop: `${app}, versions: { v2: {} }`,
    others: `gw: { program: load-balancer, ${routes} }, dark: { ${app} }, db: { concurrency: 1, serviceTime: 50ms }`,
    users: users(14, "gw"),
    faults,
    until: "40s",
  });
  expect(detail).toContain(`Its load includes the copies of requests that gw sends to ${destination}.`);
});

it("does not blame a mirror for the overload of the primary", () => {
  const { detail, bottleneck } = diagnose({
    others:
      "gw: { program: load-balancer, routes: [{ to: shop, mirror: dark }] }, dark: { concurrency: 100 }",
    users: users(12, "gw"),
  });
  expect(bottleneck?.system).toBe("shop");
  expect(detail).not.toContain("copies");
});

it("names a negative answer that outlasts its record", () => {
  const record = (at: number, to: string) =>
    `{ at: ${at}s, reconfigure: dns, to: { records: { shop: ${to} } } }`;
  const { headline } = diagnose({
    others: "dns: { program: registry, records: { shop: shop }, ttl: 5s, negativeTtl: 5min }",
    users: `${users(4)}, discovery: dns`,
    faults: `${record(20, "[]")}, ${record(30, "shop")}`,
  });
  expect(headline).toBe('No bottleneck, but a cached negative answer for "shop" fails the calls of users');
});

it("measures one size of a service that two rules scale up and down", () => {
  const rule = (condition: string, to: number) =>
    `{ when: metric(utilization of shop) ${condition}, do: { scale: shop, to: ${to} } }`;
  const { bottleneck, detail } = diagnose({
    shop: `replicas: 4, maxReplicas: 10, startupTime: 5s, ${SLOTS}`,
    users: users(12),
    rules: `down: ${rule("< 50%", 2)}, up: ${rule("> 70%", 8)}`,
    until: "300s",
  });
  expect(bottleneck?.capacity).toBeCloseTo(8, 0);
  expect(detail).toContain('The size of "shop" oscillates');
});

it.runIf(isThorough)("describes a later, larger outage instead of a brief pause", () => {
  const { headline, detail } = diagnose(
    {
      shop: "replicas: 4, concurrency: 2, serviceTime: 100ms, startupTime: 30s, versions: { v2: {} }",
      users: users(30),
      faults: "{ at: 20s, pause: shop1, for: 5s }, { at: 60s, deploy: shop, version: v2, recreate: {} }",
      until: "240s",
    },
    (text) => text.replace("timeout: 5s", "timeout: 1s"),
  );
  expect(headline).toMatch(/^No bottleneck during the failures from 60 s to 9[01]/);
  expect(detail).toMatch(/Separately, requests waited for shop1/);
  expect(detail).toMatch(/shop had no ready replica from 60 s to 9[01] s/);
});

it.each([
  [
    "{ at: 5s, admin: shop-controller, command: pause-rollout }, { at: 9s, deploy: shop, version: v2 }",
    "0 of its 2",
  ],
  [
    "{ at: 5s, deploy: shop, version: v2, canary: { steps: [1%], pause: 1h } }, { at: 9s, crash: shop-controller }",
    "1 of its 3",
  ],
  ["{ at: 5s, deploy: shop, version: v2 }, { at: 20s, deploy: shop, version: v1 }", undefined],
  ["{ at: 5s, deploy: shop, version: v2, blueGreen: { scaleDownDelay: 1h } }", undefined],
  ["{ at: 5s, deploy: shop, version: v2, shadow: {} }", undefined],
  [
    "{ at: 5s, deploy: shop, version: v2, canary: { steps: [50%], pause: 9s, rollbackIf: up(shop) > 0 } }",
    undefined,
  ],
])("names a deployment only if it is unfinished: %s", (faults, count) => {
  const { detail } = diagnose({
    shop: `replicas: 2, ${SLOTS}, versions: { v2: {} }`,
    others: "gw: { program: load-balancer, calls: shop }",
    users: users(2, "gw"),
    faults,
    until: "60s",
  });
  expect(/is unfinished when the run ends: (\d+ of its \d+)/.exec(detail)?.[1]).toBe(count);
});

it("names the limit that fails both the probes and the requests", () => {
  const { detail } = diagnose(
    {
      shop: `replicas: 2, ${SLOTS}, readinessProbe: { interval: 1s }`,
      faults: "{ at: 5s, deploy: shop, version: v2 }",
      until: "40s",
    },
    (text) => text.replace("replicas: 2,", "replicas: 2, versions: { v2: { rateLimit: 1/min } },"),
  );
  expect(detail).toContain("The bottleneck there is the rate limit of shop.");
});

it("counts the replicas of an overloaded service that are still starting", () => {
  const shop = `replicas: 2, maxReplicas: 3, ${SLOTS}, startupTime: 1min, autoscale: { target: 50% }`;
  expect(diagnose({ shop, users: users(12), until: "50s" }).detail).toContain(
    "At 50 s, 1 replica of shop was still starting.",
  );
});

it.each([
  ["100s", "The utilization of shop is uneven: shop1 is at 88%."],
  ["400s", "The utilization of shop1 is 93% on average."],
])("names the replica of a zone that gets 9 of 10 requests, in a run of %s", (until, sentence) => {
  const text = `lightcone: 2
title: T
services:
  shop: { replicas: 3, zones: [a, b, c], concurrency: 1, serviceTime: 100ms }
  gw: { program: load-balancer, routes: [{ to: { shop.zone.a: 90%, shop.zone.b: 10% } }] }
clients: { users: { calls: gw, rate: 10/s, policy: { timeout: 1s } } }
run: { until: ${until} }`;
  expect(finish(text).run.result({ diagnoses: true }).diagnosis!.detail).toContain(sentence);
});

it("does not take a chance queue during a harmless fault for a bottleneck", () => {
  const behavior = "{ scaleUp: { policies: [{ type: replicas, value: 1, period: 60s }] } }";
  const text = `lightcone: 2
title: T
services:
  shop: { replicas: 2, maxReplicas: 8, concurrency: 1, serviceTime: 100ms, autoscale: { target: 50%, minReplicas: 2, behavior: ${behavior} } }
clients: { users: { calls: shop, rate: 18/s, policy: { timeout: 1s } } }
faults: [{ at: 20s, crash: shop-controller, for: 1s }]
run: { until: 70s }`;
  expect(finish(text).run.result({ diagnoses: true }).diagnosis!.headline).toBe("No bottleneck at this load");
});

it("explains a lasting outage instead of a pause within it", () => {
  const { headline } = diagnose({
    shop: "replicas: 4, concurrency: 8, serviceTime: 1ms, calls: db",
    others: "db: { concurrency: 100, serviceTime: 2s }",
    faults: "{ at: 20s, pause: db, for: 1s }",
    until: "60s",
  });
  expect(headline).toBe("No bottleneck, but most responses to shop arrive after its timeout");
});

it("lists only the keys of the intended fault after an unknown key", () => {
  expect(() => open(textWith({ faults: "{ at: 5s, load: users, rate: 9/s }" }))).toThrow(
    /expected: at, every, until, disabled, label, load, to, [a-z, ]{0,12}$/m,
  );
});

it("reports the OOM kills during the pause of a dependency", () => {
  const { detail } = diagnose({
    shop: "replicas: 2, memory: { limit: 20Mi, perRequest: 1Mi }, calls: db, blocking: false, policy: { timeout: 1min }",
    others: "db: { concurrency: 100, serviceTime: 5ms }",
    users: users(20),
    faults: "{ at: 5s, pause: db, for: 3s }",
    until: "25s",
  });
  expect(detail).toMatch(
    /The run has 2 restarts at shop, most recently at 7\S* s \(the last time, it was OOM-killed/,
  );
});

it("names the only replica that returns errors", () => {
  const faults = "{ at: 5s, reconfigure: shop1, to: { errorRate: 100% } }";
  const { headline } = diagnose({ users: `${users(4)}, mix: { write: 1 }`, faults });
  expect(headline).toMatch(/the error rate of shop is \d+%, all at shop1$/);
});

it("names every cause of the failures if there is no bottleneck", () => {
  const { headline } = diagnose({
    shop: "replicas: 2, concurrency: 8, versions: { v2: { errorRate: 100% } }",
    others: "gw: { program: load-balancer, routes: [{ to: { shop.v1: 20%, shop.v2: 80% } }] }",
    users: users(20, "gw"),
    faults: "{ at: 1s, deploy: shop, version: v2 }",
    until: "30s",
  });
  expect(headline).toMatch(/without a ready, healthy replica, and the error rate of shop is 100%$/);
});

it("reports the reading of an autoscaler that does not respond to an overload", () => {
  const shop =
    "replicas: 1, maxReplicas: 9, concurrency: 1, serviceTime: 500ms, autoscale: { target: 50%, cpuRequest: 4 }";
  expect(diagnose({ shop, until: "60s" }).detail).toContain(
    "had a desired size of 1 at 60 s, and had last compared a utilization of 25% with its target.",
  );
});

describe("a recurring pause that a liveness probe ends", () => {
  const setup = (keys: string, faults: string): Partial<Setup> => ({
    shop: `concurrency: 4, serviceTime: 10ms, ${keys}`,
    users: `${users(10)}, mix: { write: 1 }`,
    faults,
    until: "70s",
  });
  const PROBE = "livenessProbe: { interval: 1s }";

  it("does not hide the crash loop that follows it", () => {
    const keys = `replicas: 1, startupTime: 5s, restartBackoff: { initialBackoff: 1s, maxBackoff: 5s }, ${PROBE}`;
    expect(diagnose(setup(keys, "{ at: 10s, pause: shop1, every: 30s }")).loop).toBe("probes");
  });

  it("lasts as scheduled in the control run", () => {
    const faults = "{ at: 10s, pause: shop1, every: 20s, for: 18s }";
    const { headline, detail } = diagnose(setup(`replicas: 2, startupTime: 1s, ${PROBE}`, faults));
    const [, without, withProbes] = /without probes, (\d+)% of the requests succeed instead of (\d+)%/.exec(
      detail,
    )!;
    expect(headline).not.toContain("loop");
    expect(Number(without)).toBeLessThan(Number(withProbes));
  });
});

it("does not count the long requests of a control run as failures", () => {
  const { loop, detail } = diagnose(
    {
      shop: "replicas: 2, concurrency: 500, serviceTime: exponential(90s), livenessProbe: {}",
      users: users(5),
      until: "90s",
    },
    (text) => text.replace("timeout: 5s", "timeout: 1h"),
  );
  expect(loop).toBe("probes");
  expect(detail).toMatch(
    /without probes, 0% of the requests fail instead of \d+%, but some are still in flight/,
  );
});

it.each([
  ["errorRate: 100%", "headline", /the error rates of (shop-[a-f], ){5}.* are 100%$/],
  ["serviceTime: 1s", "detail", /all 6 shards of shop that received requests were congested/],
] as const)("does not single out one of six equal shards with %s", (keys, part, pattern) => {
  const shop = `concurrency: 1, ${keys}, shards: { count: 6 }`;
  expect(diagnose({ shop, users: `${users(20)}, keys: 1000`, until: "30s" })[part]).toMatch(pattern);
});

it("names a resharding that is blocked when the run ends", () => {
  const { detail } = diagnose({
    shop: "program: single-node, nodes: 1, shards: { count: 2, maxCount: 3 }",
    users: `${users(20)}, keys: 50, mix: { write: 1 }`,
    faults: "{ at: 4s, crash: shop-c }, { at: 5s, reshard: shop, to: 3 }",
    until: "30s",
  });
  expect(detail).toContain('a resharding is blocked, because its commands to "shop-c" fail.');
});

it("explains that a version cannot call another system", () => {
  const text = textWith({ shop: "calls: a, versions: { v2: { calls: b } }", others: "a: {}, b: {}" });
  expect(() => open(text)).toThrow('this version cannot call "b", because v1 does not');
});

describe("an outage that has ended", () => {
  const DB = "db: { program: single-node, nodes: 1 }";
  const ENDPOINTS = "policy: { timeout: 200ms }, endpoints: { get: [db.read], static: { serviceTime: 1ms } }";
  const replaced = (startupTime: number, initialDelay: number): string =>
    `replicas: 3, startupTime: ${startupTime}s, ${ENDPOINTS}, livenessProbe: { endpoint: get, action: replace, interval: 2s, initialDelay: ${initialDelay}s }`;
  const outage = (shop: string, target: string, seconds: number, others = DB) =>
    diagnose(
      {
        shop,
        others,
        users: `calls: ${target}, rate: 10/s, arrivals: constant`,
        faults: `{ at: 10s, crash: db, for: ${seconds}s }`,
      },
      (text) => text.replace("mix: { read: 1 }, ", ""),
    );

  it("is diagnosed instead of the healthy time after it", () => {
    const { headline, fromUs, toUs, isOngoing } = outage(`concurrency: 10, ${ENDPOINTS}`, "shop.get", 20);
    expect(headline).toMatch(
      /^No bottleneck during the failures .*, but requests failed during a fault: crash db/,
    );
    expect(fromUs).toBeCloseTo(10e6, -6);
    expect(toUs).toBeCloseTo(30e6, -6);
    expect(isOngoing).toBe(false);
  });

  it("is attributed to the deep health checks of a load balancer", () => {
    const lb = "lb: { program: load-balancer, calls: shop, healthCheck: { endpoint: get, interval: 1s } }";
    expect(outage(`replicas: 3, ${ENDPOINTS}`, "lb.static", 20, `${DB}, ${lb}`).headline).toMatch(
      /, but the health checks of lb ejected the running replicas of shop$/,
    );
  });

  it("names the ejections that follow an overload", () => {
    const { headline } = diagnose(
      {
        shop: "replicas: 3, concurrency: 200, cores: 4, flags: { bad: 0% }, endpoints: { home: { readOnly: true, steps: [{ serviceTime: 10ms }, { flag: bad, serviceTime: 6s }] } }",
        others:
          "lb: { program: load-balancer, preset: haproxy, calls: shop, healthCheck: { endpoint: home } }",
        users: "calls: lb.home, rate: 5/s, arrivals: constant",
        faults: ["100%", "0%"]
          .map((bad, at) => `{ at: ${10 + 30 * at}s, reconfigure: shop, to: { flags: { bad: ${bad} } } }`)
          .join(),
      },
      (text) => text.replace("mix: { read: 1 }, ", ""),
    );
    expect(headline).toMatch(
      /^The bottleneck was the CPU of shop; during the failures .*the health checks of lb ejected the running replicas of shop$/,
    );
  });

  it("is attributed to replacements if the requests do not need the failed dependency", () => {
    const { headline, detail, loop } = outage(replaced(20, 25), "shop.static", 10);
    expect(headline).toBe("Replacements kept replicas of shop unavailable");
    expect(detail).toContain("3 replacements in total, mostly because 3 liveness probes failed");
    expect(loop).toBe("probes");
  });

  it("shows a replacement loop", () => {
    // The first replicas last until about 15 s, and each later generation for 14 s.
    const { headline, detail } = outage(replaced(5, 10), "shop.get", 40);
    expect(`${headline} ${detail}`).toMatch(/9 replacements.*replacement loop, 6 of the new replicas/);
  });
});

describe("deep health checks", () => {
  it("are named as the source of a leak, even if the run has few requests", () => {
    // The 101st probe of each process, after about 10 s, exceeds the limit.
    const { detail } = diagnose({
      shop: "memory: { limit: 200B, base: 100B, leakPerRequest: 1B }, livenessProbe: { interval: 100ms, endpoint: read }",
      users: "calls: shop, rate: 0.1/s",
      until: "25s",
    });
    expect(detail).toMatch(/2 restarts at shop.*OOM-killed after 101 requests.*leak includes health checks/);
  });

  it("are named as part of an error rate", () => {
    // Of 4 requests per second, one is a probe.
    const { headline } = diagnose({
      shop: "livenessProbe: { endpoint: ready, interval: 1s }, endpoints: { ready: { serviceTime: 1ms }, read: { errorRate: 100% } }",
      users: users(3),
    });
    expect(headline).toBe(
      "No bottleneck, but the error rate of shop is 75%, including health checks (25% of the requests)",
    );
  });
});
