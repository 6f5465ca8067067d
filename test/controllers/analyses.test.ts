import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { formatInputError, valuesOf } from "../../src/base/index.ts";
import { fuzzTargetOf, readModelBounds } from "../../src/experiments/index.ts";
import { kindsFor } from "../../src/experiments/fuzz/draw-faults.ts";
import { drawCampaign, drawTrial } from "../../src/experiments/fuzz/draw-trial.ts";
import { FuzzRandom } from "../../src/experiments/fuzz/random.ts";
import { standardMitigations } from "../../src/experiments/mitigations/standard.ts";
import {
  createRun,
  estimateCapacity,
  fleetsOf,
  parseScenario,
  untriggeredSettings,
  warningsOf,
} from "../../src/scenario/index.ts";
import { open } from "../scenario/open.ts";
import { simulate, textOf, type Setup } from "./scenario.ts";
import { isThorough } from "../thorough.ts";

/** Each replica serves 2 requests per second. */
const SHOP = "replicas: 2, concurrency: 1, serviceTime: 500ms";
const users = (rate: number): string => `calls: shop, rate: ${rate}/s, arrivals: constant`;

function scenarioOf(keys: string, setup: Partial<Setup> = {}) {
  return open(textOf({ shop: `${SHOP}, ${keys}`, users: users(1), until: "60s", ...setup }));
}

function analyze(keys: string, setup: Partial<Setup>) {
  const scenario = scenarioOf(keys, setup);
  const run = createRun(scenario);
  run.advance();
  return { scenario, cluster: run.cluster, ...run.result({ diagnoses: true }) };
}

it("does not report a service's usual load as a burst if the service is down later", () => {
  const { diagnosis } = analyze("zones: [a]", {
    shop: "replicas: 2, concurrency: 30, serviceTime: 1s, zones: [a]",
    users: users(30),
    faults: "{ at: 10s, crash: shop }",
  });
  expect(diagnosis!.headline).toContain("shop is unavailable");
});

it("excludes the reads that a queue rejects from its consumer's demand", () => {
  const { diagnosis } = analyze("zones: [a]", {
    shop: "serviceTime: 100ms",
    others: "jobs: { program: queue, consumer: shop }",
    users: "calls: jobs, rate: 100/s, arrivals: constant, mix: { read: 1, write: 1 }",
    until: "20s",
  });
  expect(Number(/an estimated ([\d.]+) req/.exec(diagnosis!.detail)![1])).toBeCloseTo(50, -1);
});

it("does not count reserved nodes as idle consumers of a stream", () => {
  const others = "log: { program: stream, partitions: 4, consumerGroups: { g: { consumer: shop } } }";
  const setup = { others, users: "calls: log, rate: 1/s, keys: 100, mix: { write: 1 }" };
  expect(warningsOf(scenarioOf("maxReplicas: 4", setup)).join()).not.toContain("idle");
});

it.each([
  ["errorRate: 20%, versions: { v2: { errorRate: 100% } }", 2, /error rate of shop is (1[5-9]|2[0-5])%/],
  ["versions: { v2: { serviceTime: 1ms } }", 3, /busiest service is shop, at 7[4-6]% utilization/],
  ["versions: { v2: {} }", 6, /^The load exceeds the capacity of shop\. (?!.*replicas)/],
  ["versions: { v2: { serviceTime: 5s } }", 2, /shop\.v2/],
])("keeps a shadow apart from the replicas that serve callers: %s", (keys, rate, expected) => {
  const { diagnosis } = analyze(keys, {
    others: "lb: { program: load-balancer, calls: shop }",
    users: `calls: lb, rate: ${rate}/s, arrivals: constant`,
    faults: "{ at: 5s, deploy: shop, version: v2, shadow: {} }",
    until: "300s",
  });
  expect(`${diagnosis!.headline}. ${diagnosis!.detail}`).toMatch(expected);
});

it("lifts a limit that a rule sets in the control run", () => {
  const { diagnosis } = analyze("zones: [a]", {
    shop: "replicas: 2, concurrency: 4, serviceTime: 500ms",
    users: users(6),
    rules: "push: { at: 20s, do: { reconfigure: shop, to: { concurrency: 1 } } }",
    until: "120s",
  });
  expect(diagnosis?.headline).toBe("The load exceeds the capacity of shop");
});

it("does not warn that the cores of an autoscaled service have no effect", () => {
  const warnings = (keys: string) => warningsOf(scenarioOf(`cores: 8, maxReplicas: 4${keys}`)).join();
  expect(warnings("")).toContain("cores");
  expect(warnings(", autoscale: { target: 50% }")).not.toContain("cores");
});

it("reports only the limit if the versions reserve too many nodes", () => {
  const parsed = parseScenario(
    textOf({
      shop: "replicas: 10000, versions: { v2: {}, v3: {} }",
      faults: "{ at: 5s, deploy: shop, version: v2 }",
      until: "10s",
      metrics: ["requests of shop.v2"],
    }),
    "a.yaml",
  );
  expect(parsed).toMatchObject({ error: [{ problem: expect.stringContaining("reserve 30300 nodes") }] });
});

describe("the recovery verdict of a replica set", () => {
  it.each([
    [
      "startupTime: 50s, versions: { v2: { errorRate: 50% } }",
      "deploy: shop, version: v2",
      "the rollout of v2",
      "not-recovered",
    ],
    [
      "startupTime: 50s, versions: { v2: {} }",
      "deploy: shop, version: v2, recreate: {}",
      "the rollout of v2",
      "recovered",
    ],
    ["replacementDelay: 50s", "crash: [shop1, shop2]", "has not been replaced yet", "recovered"],
    ["startupTime: 50s", "crash: shop, for: 1s", "is starting", "recovered"],
  ])("waits for the controller with %s and %s", (keys, fault, pending, later) => {
    const verdictAt = (until: string) => analyze(keys, { faults: `{ at: 25s, ${fault} }`, until }).recovery;
    expect(verdictAt("50s")).toMatchObject({
      kind: "inconclusive",
      reason: expect.stringContaining(pending),
    });
    expect(verdictAt("500s")!.kind).toBe(later);
  });

  it("is not `recovered` if the autoscaler will shrink the service below the load", () => {
    const verdictAt = (until: string) =>
      analyze("maxReplicas: 2, autoscale: { target: 300% }", {
        users: users(2.5),
        faults: "{ at: 10s, slow-node: shop1, factor: 1.1, for: 1s }",
        until,
      }).recovery!.kind;
    expect([verdictAt("25s"), verdictAt("50s"), verdictAt("900s")]).not.toContain("recovered");
  });

  it("ends a crash at its `restart`, although the reserved nodes stay down", () => {
    const { recovery } = analyze("maxReplicas: 4", {
      faults: "{ at: 20s, crash: shop }, { at: 30s, restart: shop }",
    });
    expect(recovery).toMatchObject({ kind: "recovered", faultEndUs: 30e6 });
    expect(recovery).not.toHaveProperty("hasLastingFault");
  });

  it("lasts until a replica is ready, even if no request arrives in the meantime", () => {
    // Requests arrive every 4 s, and the replicas are ready 3.5 s after the crash ends.
    const { recovery } = analyze("startupTime: 3.5s", {
      users: users(0.25),
      faults: "{ at: 100s, crash: shop, for: 20.2s }",
      until: "300s",
    });
    expect(recovery).toMatchObject({ kind: "recovered", recoveryTimeUs: 3.5e6 });
  });

  it.each(["200s", "1000s"])("is inconclusive at %s if the autoscaler oscillates", (until) => {
    const { recovery } = analyze("zones: [a]", {
      shop: "replicas: 1, maxReplicas: 10, concurrency: 1, serviceTime: 500ms, startupTime: 10s, autoscale: { metric: queue-length, source: jobs, target: 5 }",
      others: "jobs: { program: queue, consumer: shop }",
      users: "calls: jobs, rate: 0.5/s, mix: { write: 1 }",
      faults: "{ at: 60s, load: users, to: 5/s }",
      until,
    });
    expect(recovery).toMatchObject({
      kind: "inconclusive",
      reason: expect.stringContaining('"shop" oscillates'),
    });
  });

  it("is inconclusive if a restart loop keeps a rollout from finishing", () => {
    const { recovery } = analyze("livenessProbe: { interval: 5s }, versions: { v2: { startupTime: 30s } }", {
      faults: "{ at: 20s, deploy: shop, version: v2, rolling: { maxSurge: 1, maxUnavailable: 0 } }",
      until: "900s",
    });
    expect(recovery).toMatchObject({
      kind: "inconclusive",
      reason: expect.stringMatching(
        /shop-v2-1 is in a restart loop.*3 liveness probes failed within 10s of the start, before the startupTime had passed/,
      ),
    });
  });

  it.each([1, 5])("is inconclusive at %d requests per second if the reserved nodes run out", (rate) => {
    // Zone c has two of the six reserved nodes.
    const { recovery, cluster } = analyze("zones: [a]", {
      shop: "replicas: 3, concurrency: 1, serviceTime: 500ms, zones: [a, b, c], replacementDelay: 2s",
      users: users(rate),
      faults: "{ at: 20s, crash: [zone.a, zone.b] }",
    });
    expect(recovery).toMatchObject({
      kind: "inconclusive",
      reason: expect.stringMatching(/no free reserved node.*Raise maxReplicas/),
      needsLongerRun: false,
    });
    expect(
      valuesOf(cluster.notes).filter(({ text }) => text.startsWith("cannot start 1 replica")),
    ).toHaveLength(1);
  });

  it.each([
    ["zones: [a]", 2, undefined],
    ["zones: [a]", 3, true],
    ["autoscale: { target: 30%, minReplicas: 2 }", 2, true],
  ])("with %s, scaling from 2 to 0 to %i replicas is a lasting change: %s", (keys, to, isLasting) => {
    const { recovery } = analyze(`maxReplicas: 3, ${keys}`, {
      faults: `{ at: 20s, scale: shop, to: 0 }, { at: 30s, scale: shop, to: ${to} }`,
      until: "120s",
    });
    expect(recovery?.kind === "recovered" && recovery.hasLastingFault).toBe(isLasting);
  });

  it.each([
    ["db-c", "not-recovered", "of the requests"],
    // No request needs db-b, but the router must list its keys.
    ["db-b", "inconclusive", 'blocked, because its commands to "db-b" fail'],
  ])("does not wait for a resharding that %s blocks", (shard, kind, reason) => {
    const { recovery } = analyze("zones: [a]", {
      shop: "concurrency: 100, calls: db",
      others:
        "db: { program: single-node, shards: { count: 2, maxCount: 3, by: directory, directory: { x: a } } }",
      users: `calls: shop, rate: 20/s, keys: ${shard === "db-c" ? 100 : "[x]"}, mix: { write: 1 }`,
      faults: `{ at: 10s, crash: ${shard} }, { at: 12s, reshard: db, to: 3, directory: { x: a } }`,
    });
    expect(recovery).toMatchObject({ kind, reason: expect.stringContaining(reason) });
    expect(recovery).not.toHaveProperty("needsLongerRun", true);
  });

  it("does not count the producers' requests as successes of a failing consumer", () => {
    const { diagnosis } = analyze("zones: [a]", {
      shop: "replicas: 2, concurrency: 1, serviceTime: 100ms",
      others: "jobs: { program: queue, consumer: shop }",
      users: "calls: jobs, rate: 10/s, mix: { write: 1 }",
      faults: "{ at: 20s, reconfigure: shop, to: { errorRate: 100% } }",
    });
    expect(diagnosis?.detail).toMatch(
      /without redeliveries, shop keeps up \S+ a load of \S+ req\/s, but 100% of its responses are errors/,
    );
  });

  it("does not report a recovery before a rule that counts over a long window triggers", () => {
    const { recovery } = analyze("zones: [a]", {
      faults: "{ at: 10s, pause: shop1, for: 1s }",
      rules: "stop: { when: metric(server-requests of shop) > 100, window: 5min, do: { crash: shop } }",
    });
    expect(recovery).toMatchObject({ kind: "inconclusive", reason: expect.stringContaining("continues") });
  });

  it("does not report a recovery while a probe keeps restarting replicas that become ready", () => {
    const { recovery } = analyze("livenessProbe: { initialDelay: 2min, timeout: 5ms }", {
      faults: "{ at: 10s, crash: shop1, for: 2s }",
      until: "600s",
    });
    expect(recovery).toMatchObject({
      kind: "inconclusive",
      reason: expect.stringMatching(/was restarted \d times.*3 liveness probes failed/),
    });
  });

  it("does not end a deployment with a rollback that a rule's pause blocks", () => {
    const { recovery } = analyze("startupTime: 15s, versions: { v2: { serviceTime: 700ms } }", {
      faults:
        "{ at: 10s, deploy: shop, version: v2, rolling: { maxSurge: 1, maxUnavailable: 0 } }, { at: 50s, deploy: shop, version: v1 }",
      rules: "hold: { at: 30s, do: { admin: shop-controller, command: pause-rollout } }",
      until: "400s",
    });
    expect(recovery).toMatchObject({ kind: "recovered", hasLastingFault: true });
    expect(JSON.stringify(recovery)).not.toContain("the end of");
  });

  it("does not wait for a rule that was down at its time", () => {
    const { recovery } = analyze("maxReplicas: 3", {
      faults: "{ at: 15s, crash: grow, for: 10s }, { at: 16s, pause: shop1, for: 1s }",
      rules: "grow: { at: 20s, do: { scale: shop, to: 3 } }",
      until: "120s",
    });
    expect(recovery).toMatchObject({ kind: "recovered" });
  });

  it.each([
    [
      "readinessProbe: { interval: 1min, failureThreshold: 12 }",
      "reconfigure: shop, to: { serviceTime: 1100ms }",
    ],
    ["livenessProbe: { interval: 4min }", "reconfigure: shop, to: { serviceTime: 1100ms }"],
    ["livenessProbe: { interval: 4min }", "pause: shop1"],
    ["readinessProbe: { interval: 1h }", "pause: shop1"],
  ])("is inconclusive with %s after %s, whose threshold lies beyond the lookahead", (probe, fault) => {
    const { recovery } = analyze("zones: [a]", {
      shop: `replicas: 2, concurrency: 40, serviceTime: 900ms, ${probe}`,
      users: users(10),
      faults: `{ at: 10s, ${fault} }`,
    });
    expect(recovery).toMatchObject({ kind: "inconclusive", reason: expect.stringContaining("Probe") });
  });

  it("is inconclusive if a rule's count can reach its limit after the lookahead", () => {
    const { recovery } = analyze("versions: { v2: { errorRate: 50% } }", {
      faults: "{ at: 10s, deploy: shop, version: v2 }",
      rules:
        "undo: { when: metric(server-errors of shop) > 400, window: 30min, do: { deploy: shop, version: v1 } }",
    });
    expect(recovery).toMatchObject({ kind: "inconclusive", reason: expect.stringContaining("its window") });
  });

  it("does not diagnose the abandoned queue of a paused replica that is no longer ready", () => {
    const { diagnosis } = analyze("readinessProbe: {}", {
      faults: "{ at: 10s, pause: shop1 }",
      until: "180s",
    });
    expect(diagnosis).toMatchObject({ isOngoing: false });
  });

  it.each(["pause: shop", "pause: shop, for: 10min"])("ends %s when a probe kills the replicas", (fault) => {
    const hang = (probe: string) =>
      analyze(`startupTime: 5s, livenessProbe: { interval: 2s${probe} }`, {
        faults: `{ at: 10s, ${fault} }`,
        until: "180s",
      });
    const { recovery } = hang(", initialDelay: 10s");
    // The replicas need their startup time after the kill.
    expect(recovery).toMatchObject({
      kind: "recovered",
      recoveryTimeUs: expect.toSatisfy((us) => us >= 3e6),
    });
    expect(recovery).not.toHaveProperty("hasLastingFault");
    // The third probe comes 4 s after each restart, before the replica has started.
    const { diagnosis } = hang("");
    expect(diagnosis).toMatchObject({
      loop: "probes",
      detail: expect.not.stringMatching(/(Faults|Changes) in effect/),
    });
  });

  it("does not wait for the abandoned backlog of a canary that was rolled back", () => {
    const { recovery } = analyze("versions: { v2: { serviceTime: 20s } }", {
      users: users(2),
      faults:
        "{ at: 20s, deploy: shop, version: v2, canary: { steps: [25%], pause: 30s, rollbackIf: metric(availability) < 99% } }",
      until: "240s",
    });
    // The rollback comes after 30 s. The grace period is 30 s, and the last request to the canary times out after 5 s.
    expect(recovery).toMatchObject({
      kind: "recovered",
      recoveryTimeUs: expect.toSatisfy((us) => us >= 30e6 && us <= 35e6),
    });
  });

  it.each([
    ["zone.a", "lb", "reconfigure: lb, to: { routes: [{ to: shop.zone.b }] }"],
    ["shop", "lb", "reconfigure: lb, to: { routes: [{ to: standby }] }"],
    ["shop", "shop, discovery: dns", "reconfigure: dns, to: { records: { shop: standby } }"],
  ])(
    "does not wait for the backlog of %s after the callers of %s have failed over",
    (slow, calls, change) => {
      const { recovery, diagnosis } = analyze("zones: [a, b]", {
        shop: "replicas: 2, zones: [a, b], serviceTime: 10ms",
        others: `standby: { serviceTime: 10ms }, ${
          calls === "lb"
            ? "lb: { program: load-balancer, routes: [{ to: { shop: 100%, standby: 0% } }] }"
            : "dns: { program: registry, records: { shop: shop }, ttl: 100ms }"
        }`,
        users: `calls: ${calls}, rate: 20/s, arrivals: constant`,
        faults: `{ at: 20s, slow-node: ${slow}, factor: 200 }, { at: 30s, ${change} }`,
      });
      expect(recovery).toMatchObject({ kind: "recovered", recoveryTimeUs: expect.closeTo(10e6, -6) });
      expect(recovery).not.toMatchObject({ lastSignal: expect.stringContaining("backlog") });
      expect(diagnosis).toMatchObject({ isOngoing: false });
    },
  );

  it("does not suspect a service that no route uses any more", () => {
    const { diagnosis } = analyze("zones: [a]", {
      others:
        "old: { concurrency: 8, maxReplicas: 1 }, lb: { program: load-balancer, routes: [{ to: { old: 100%, shop: 0% } }] }",
      users: "calls: lb, rate: 6/s",
      faults: "{ at: 10s, scale: old, to: 0 }, { at: 11s, reconfigure: lb, to: { routes: [{ to: shop }] } }",
    });
    expect(diagnosis?.headline).toBe("The load exceeds the capacity of shop");
  });

  it("names a zone as the fault does", () => {
    const { recovery } = analyze("zones: [a]", {
      shop: "replicas: 4, zones: [a, b], concurrency: 4, versions: { v2: {} }",
      faults: "{ at: 20s, pause: zone.a, for: 5s }, { at: 10s, deploy: shop, version: v2 }",
      users: users(10),
    });
    expect(JSON.stringify(recovery)).toContain("pause zone.a");
  });

  it("diagnoses an overload that a rule has ended", () => {
    const { diagnosis } = analyze("maxReplicas: 8", {
      users: users(6),
      rules: "grow: { when: metric(utilization of shop) > 80%, delay: 20s, do: { scale: shop, to: 8 } }",
      until: "200s",
    });
    expect(diagnosis).toMatchObject({
      headline: "The load exceeded the capacity of shop",
      detail: expect.stringContaining("The measurements stop at the first automatic change") as string,
    });
  });

  it("names the deployment from which it measures", () => {
    const { recovery } = analyze("startupTime: 5s, versions: { v2: {} }", {
      faults: "{ at: 20s, deploy: shop, version: v2, recreate: {} }",
    });
    expect(recovery).toMatchObject({ kind: "recovered", origin: '"deploy shop v2"' });
  });

  it("measures from the rollback of a bad version", () => {
    const { recovery } = analyze("startupTime: 5s, versions: { v2: { errorRate: 100% } }", {
      faults: "{ at: 20s, deploy: shop, version: v2 }, { at: 40s, deploy: shop, version: v1 }",
      until: "100s",
    });
    expect(recovery).toMatchObject({ kind: "recovered", faultEndUs: 40e6 });
  });
});

describe("the diagnosis of a replica set", () => {
  it("reports the congestion of an oscillating autoscaler, even if the run ends in a quiet phase", () => {
    const { diagnosis } = analyze("zones: [a]", {
      shop: `${SHOP}, maxReplicas: 20, startupTime: 30s, autoscale: { metric: queue-length, source: jobs, target: 20 }`,
      others: "jobs: { program: queue, consumer: shop }",
      users: "calls: jobs, rate: 10/s, mix: { write: 1 }",
      until: "8min",
    });
    expect(diagnosis).toMatchObject({ bottleneck: { system: "shop" }, isOngoing: false });
  });

  it("names an OOM kill, even if the replica is back at once", () => {
    const { diagnosis } = analyze("zones: [a]", {
      shop: "replicas: 2, concurrency: 10, serviceTime: 1s, memory: { limit: 20MiB, base: 1MiB, perRequest: 2MiB }, restartBackoff: { initialBackoff: 0 }",
      users: "calls: shop, rate: 12/s",
    });
    expect(diagnosis!.headline).toMatch(/a replica of shop restarted at .*: OOM-killed/);
  });

  it("does not call a service unavailable while its draining replicas serve", () => {
    const { diagnosis } = analyze("preStopDelay: 100s, terminationGracePeriod: 100s, discoveryDelay: 100s", {
      faults: "{ at: 10s, scale: shop, to: 0 }",
    });
    expect(diagnosis!.headline).toBe("No bottleneck, but all replicas of shop are draining");
  });

  it.each([
    ["maxReplicas: 8", "scale: shop, to: 1", 1, 2],
    ["maxReplicas: 8", "scale: shop, to: 3", 3, 6],
    ["versions: { v2: { serviceTime: 250ms } }", "deploy: shop, version: v2", 2, 8],
  ])("measures the replicas that exist with %s and %s", (keys, fault, replicas, capacity) => {
    const { diagnosis } = analyze(keys, { users: users(12), faults: `{ at: 5s, ${fault} }`, until: "100s" });
    expect(diagnosis).toMatchObject({
      headline: "The load exceeds the capacity of shop",
      replicas: { shop: replicas },
    });
    expect(diagnosis!.bottleneck!.nodes).toHaveLength(replicas);
    expect(diagnosis!.bottleneck!.capacity).toBeCloseTo(capacity, 0);
  });

  it("does not report reserved nodes as unavailable", () => {
    const { diagnosis } = analyze("maxReplicas: 8, errorRate: 100%", {});
    expect(diagnosis!.headline).toBe("No bottleneck, but the error rate of shop is 100%");
  });

  it.each([
    ["livenessProbe", "A restart loop keeps replicas of shop unavailable"],
    ["readinessProbe", "Failed readiness probes keep replicas of shop unavailable"],
  ])("names a %s whose timeout is below the service time", (probe, headline) => {
    const { diagnosis } = analyze(`${probe}: { timeout: 100ms, interval: 2s }`, { until: "100s" });
    expect(diagnosis).toMatchObject({ headline, loop: "probes", path: ["shop"] });
  });

  it("does not report a probe as the cause if it restarts a hung replica", () => {
    const { diagnosis } = analyze("startupTime: 5s, livenessProbe: { interval: 5s }", {
      faults: "{ at: 20s, pause: shop1 }",
      until: "120s",
    });
    expect(diagnosis!.headline).toBe("Requests waited for shop1, which was unavailable");
  });

  it("does not report probes as the cause if the requests would fail without them", () => {
    const { diagnosis } = analyze("readinessProbe: { interval: 5s }", {
      faults: "{ at: 20s, slow-node: shop, factor: 20 }",
      until: "120s",
    });
    expect(diagnosis!.loop).not.toBe("probes");
    expect(diagnosis!.detail).toContain("without probes, 0% of the requests succeed, as in this run");
  });
});

describe("the static analyses of a replica set", () => {
  it("estimates the capacity of the initial replicas", () => {
    const { resources, omitted } = estimateCapacity(
      scenarioOf("maxReplicas: 8, autoscale: { target: 70% }, versions: { v2: {} }", {
        faults: "{ at: 1s, scale: shop, to: 3 }",
      }),
    );
    expect(resources).toMatchObject([{ system: "shop", units: 2 }]);
    expect(resources[0]!.utilization![1]).toBeCloseTo(0.25);
    expect(omitted).toEqual(["faults[0].scale", "services.shop.autoscale", "services.shop.versions"]);
  });

  it("warns only about the version that no fault deploys", () => {
    const scenario = scenarioOf("zones: [a, b], livenessProbe: {}, versions: { v2: {}, v3: {} }", {
      faults:
        "{ at: 1s, deploy: shop, version: v2 }, { at: 2s, isolate: shop-controller }, { at: 3s, isolate: zone.a }, { at: 4s, pause: shop.v2 }",
    });
    expect(warningsOf(scenario)).toEqual([
      "`services.shop.versions.v3` has no effect: no `deploy` fault rolls it out.",
    ]);
  });

  it("reports untriggered settings at the paths of the service and its versions", () => {
    const { scenario, cluster } = analyze("replacementDelay: 1min, versions: { v2: { queueSize: 50 } }", {
      faults: "{ at: 10s, deploy: shop, version: v2 }",
    });
    expect(untriggeredSettings(scenario, cluster, []).map(({ setting }) => setting)).toEqual([
      "services.shop.replacementDelay",
      "services.shop.versions.v2.queueSize",
      "clients.users.policy.timeout",
    ]);
  });

  it("rejects shuffle sharding", () => {
    expect(() =>
      scenarioOf("maxReplicas: 4", {
        others: "lb: { program: load-balancer, calls: shop, shuffleShardSize: 2 }",
      }),
    ).toThrow('requires a fixed list of backends, but "shop" is a replica set');
    expect(() =>
      scenarioOf("memory: { limit: 1GiB, perRequest: 1MiB }", {
        others: "lb: { program: load-balancer, calls: shop, shuffleShardSize: 1 }",
      }),
    ).toThrow("requires a fixed list of backends");
  });

  it("refuses scaled runs and model checking", () => {
    const scenario = scenarioOf("maxReplicas: 4", {
      faults: "{ at: 1s, scale: shop, to: 3 }",
      metrics: ["replicas max"],
    });
    const fleets = fleetsOf(scenario);
    expect(!fleets.ok && fleets.error.map(formatInputError)).toEqual([
      expect.stringContaining("shop does not scale: it is a replica set"),
    ]);
    expect(readModelBounds(scenario)).toMatchObject({ error: expect.stringContaining("is a replica set") });
  });
});

describe("experiments on a replica set", () => {
  it("lets the nemesis target the replicas that exist after a rollout", () => {
    const text = textOf({
      shop: `${SHOP}, maxReplicas: 20, versions: { v2: {} }`,
      faults: "{ at: 1s, deploy: shop, version: v2 }",
      until: "60s",
    });
    const run = createRun(open(`${text}\nnemesis: { kinds: [crash], from: 10s, every: 5s, for: 1s }`));
    run.advance();
    const hit = valuesOf(run.cluster.notes).flatMap(({ fault }) =>
      fault?.fault.do === "crash" ? fault.nodes : [],
    );
    expect(new Set(hit.map((id) => run.cluster.nameOf(id)))).toEqual(new Set(["shop-v2-1", "shop-v2-2"]));
  });

  it("accepts the faults of the nemesis in a scenario", () => {
    const faults =
      "{ at: 1s, partition: [[shop.random], [shop.random]] }, { at: 2s, cut: [shop.random, shop.random] }";
    expect(() => scenarioOf("maxReplicas: 4", { faults })).not.toThrow();
  });

  it("fuzzes the initial replicas", () => {
    expect(fuzzTargetOf(scenarioOf("maxReplicas: 8")).replicas).toEqual(["shop1", "shop2"]);
  });

  it("fuzzes with `scale` and `deploy` faults that are valid", () => {
    const target = fuzzTargetOf(scenarioOf("maxReplicas: 8, versions: { v2: {} }"));
    const random = new FuzzRandom("1", "test");
    const kinds = kindsFor(2, target.replicaSets);
    const trials = Array.from({ length: 30 }, (_, seed) =>
      drawTrial(target, drawCampaign(target, kinds, random), seed, random),
    );
    expect(trials.filter((data) => !parseScenario("", "trial.yaml", { data }).ok)).toEqual([]);
    for (const key of ["scale", "deploy", "recreate"]) expect(JSON.stringify(trials)).toContain(`"${key}":`);
    expect(kindsFor(2, fuzzTargetOf(scenarioOf("startupTime: 1s")).replicaSets)).toEqual(kindsFor(2));
  });

  it.runIf(isThorough)("ends a liveness-probe death spiral with a mitigation", () => {
    const file = "scenarios/services/liveness-death-spiral.yaml";
    const runWith = (set: readonly (readonly [string, string])[]) => {
      const parsed = parseScenario(readFileSync(file), file, { set });
      if (!parsed.ok) throw new Error(formatInputError(parsed.error[0]!));
      const run = createRun(parsed.value);
      run.advance();
      return { scenario: parsed.value, ...run.result({ diagnoses: true }) };
    };
    const { scenario, diagnosis } = runWith([]);
    const mitigation = standardMitigations(scenario, diagnosis).find(
      ({ name }) => name === "Tolerant liveness probes",
    )!;
    expect(runWith("set" in mitigation ? mitigation.set : []).metrics["restarts"]).toBe(0);
  });

  it("derives mitigations from the replicas that exist", () => {
    const { scenario, diagnosis } = analyze("maxReplicas: 8, versions: { v2: { concurrency: 3 } }", {
      users: users(12),
      faults: "{ at: 5s, scale: shop, to: 3 }",
    });
    const sets = new Map(
      standardMitigations(scenario, diagnosis).map((one) => [one.name, "set" in one ? one.set : []]),
    );
    // 90% of a replica's 2 requests per second.
    expect(sets.get("Rate limit")).toEqual([["services.shop.rateLimit", "1.8/s"]]);
    expect(sets.get("More capacity")).toEqual([
      ["services.shop.concurrency", "2"],
      ["services.shop.versions.v2.concurrency", "6"],
    ]);
  });
});

it("does not average the load over the time before a rule redirects it", () => {
  const scenario = open(`lightcone: 2
title: Failover
services:
  edge: { program: load-balancer, routes: [{ to: { east: 100%, west: 0% } }] }
  east: { replicas: 4, concurrency: 1, serviceTime: constant(200ms) }
  west: { maxReplicas: 4, concurrency: 1, serviceTime: constant(200ms), queueSize: 2, startupTime: 20s }
clients: { users: { calls: edge, rate: 10/s, arrivals: constant, policy: { timeout: 2s } } }
faults: [{ at: 10s, crash: east }]
controllers:
  failover:
    at: 25s
    do: [{ reconfigure: edge, to: { routes: [{ to: west }] } }, { wait: 20s }, { scale: west, to: 4 }]
run: { until: 120s }`);
  const run = createRun(scenario);
  run.advance();
  const { diagnosis } = run.result({ diagnoses: true });
  expect(diagnosis!.headline).toContain("The load exceeded the capacity of west");
  expect(diagnosis!.bottleneck!.capacity).toBeCloseTo(5, 0);
});

it.each([2, 4, 5])("does not report a recovery while a small canary keeps failing, with seed %i", (seed) => {
  const canary = "{ steps: [5%], pause: 65s, rollbackIf: metric(server-error-rate of shop.v2) > 2% }";
  const run = createRun(
    open(
      textOf({
        shop: "replicas: 4, serviceTime: 10ms, versions: { v2: { errorRate: 50% } }",
        users: "calls: shop, rate: 50/s, mix: { read: 1, write: 1, cas: 1 }",
        faults: `{ at: 30s, deploy: shop, version: v2, canary: ${canary} }`,
        until: "110s",
        seed,
      }),
    ),
  );
  run.advance();
  expect(run.result().recovery).toMatchObject({ kind: "recovered", faultEndUs: 30e6, recoveryTimeUs: 65e6 });
});

it("measures the pool of a shard only while the shard is in use", () => {
  const { metrics } = simulate({
    shop: "concurrency: 100, serviceTime: 0ms, pools: { p: 4 }, endpoints: { read: [{ serviceTime: 40ms, pool: p }] }, shards: { count: 1, maxCount: 3 }",
    users: "calls: shop, rate: 50/s, keys: 200",
    faults: "{ at: 3s, reshard: shop, to: 2 }",
    until: "6s",
    metrics: ["resource-utilization of shop-b", "requests of shop-b", "resource-utilization of shop-c"],
  });
  const [utilization, requests, unused] = metrics;
  expect(utilization).toBeCloseTo((requests! * 0.04) / (4 * 3), 2);
  expect(unused).toBeNull();
});
