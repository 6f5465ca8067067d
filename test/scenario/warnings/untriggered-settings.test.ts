import { describe, expect, it } from "vitest";
import { isDeepEqual, valuesOf } from "../../../src/base/index.ts";
import { createRun, parseScenario, untriggeredSettings } from "../../../src/scenario/index.ts";
import { open } from "../open.ts";

/** Runs clients that call `s` every 10 ms, and returns the untriggered settings. */
function run(
  services: string,
  policy = "{}",
  faults = "",
  mix = /queue,|stream,/.test(services) ? "write" : "read",
) {
  const scenario = open(`lightcone: 2
title: T
services: { ${services} }
clients: { p: { calls: s, rate: 100/s, arrivals: constant, keys: 5, mix: { ${mix}: 1 }, policy: ${policy} } }
faults: [${faults}]
checks: []
run: { until: 2s }`);
  const simulation = createRun(scenario);
  simulation.advance();
  return untriggeredSettings(scenario, simulation.cluster, []).map(({ setting }) => setting);
}

/** Service settings with capacities of 1,000 and 20 requests per second. */
const [FAST, SLOW] = ["serviceTime: 1ms", "serviceTime: 50ms"];

describe("untriggered settings", () => {
  it.each([
    ["services.s.concurrency", "concurrency: 4", ""],
    ["services.s.cores", "concurrency: 4, cores: 2", ""],
    ["services.s.connections", "program: load-balancer, calls: w, connections: 1", "w"],
  ])("include %s only if requests never overlap", (setting, options, backend) => {
    const services = (work: string): string =>
      backend === "" ? `s: { ${options}, ${work} }` : `s: { ${options} }, w: { ${work} }`;
    expect(run(services(FAST))).toContain(setting);
    expect(run(services(SLOW))).not.toContain(setting);
  });

  const LIMITED = `${FAST}, rateLimit: 20/s`;

  it.each([
    ["preset: aws-sdk", FAST, true],
    ["preset: aws-sdk", LIMITED, false],
    ["preset: aws-sdk, rateLimit: 10/s", FAST, true],
    ["preset: [aws-sdk, opossum]", FAST, true],
    ["preset: opossum", LIMITED, false],
    ["preset: ky, timeout: 10ms", SLOW, true],
    ["preset: grpc", FAST, true],
    ["preset: grpc, timeout: 10ms", SLOW, false],
    // The preset's `retry.retryOn` prevents the retries.
    ["preset: undici, timeout: 10ms, retry: { maxAttempts: 2 }", SLOW, false],
  ])("include the preset of { %s } in front of { %s }: %s", (policy, service, isListed) => {
    expect(run(`s: { ${service} }`, `{ ${policy} }`).includes("clients.p.policy.preset")).toBe(isListed);
    const caller = `s: { concurrency: 1000, calls: [{ to: w, policy: { ${policy} } }] }, w: { ${service} }`;
    expect(run(caller).includes("services.s.calls[0].policy.preset")).toBe(isListed);
  });

  it.each([
    ["preset: bullmq", FAST, "preset"],
    ["preset: bullmq", LIMITED, undefined],
    ["preset: bullmq, maxDeliveries: 1, maxStalledCount: 5", LIMITED, "preset"],
    ["preset: rabbitmq", LIMITED, undefined],
    ["preset: rabbitmq, requeue: tail, visibilityTimeout: 1s, lateAck: rejected", LIMITED, "preset"],
    ["nodeOptions: { s1: { preset: bullmq } }", FAST, "nodeOptions.s1.preset"],
  ])("include the preset of a queue with { %s } in front of { %s }: %s", (queue, consumer, setting) => {
    const listed = run(`s: { program: queue, consumer: w, ${queue} }, w: { ${consumer} }`);
    expect(listed.find((path) => path.endsWith(".preset"))).toBe(setting && `services.s.${setting}`);
  });

  it("include `requeue: head` if only the oldest message is requeued", () => {
    const queue = (back: string): string =>
      `s: { program: queue, consumer: w, requeue: ${back} }, w: { ${FAST}, rateLimit: 20/s }`;
    expect(run(queue("head"))).toContain("services.s.requeue");
    expect(run(queue("tail"))).not.toContain("services.s.requeue");
  });

  it("include a circuit breaker's `failureRateThreshold` only if no call succeeds", () => {
    const policy = "{ timeout: 5ms, circuitBreaker: { failureRateThreshold: 30%, openDuration: 50ms } }";
    expect(run("s: { serviceTime: 10s }", policy)).toContain(
      "clients.p.policy.circuitBreaker.failureRateThreshold",
    );
    expect(run(`s: { ${FAST}, rateLimit: 10/s }`, policy)).not.toContain(
      "clients.p.policy.circuitBreaker.failureRateThreshold",
    );
  });

  it("include `countShortCircuited` only if the circuit breaker behaves the same without it", () => {
    const policy = (keeps: string): string =>
      `{ circuitBreaker: { openDuration: 500ms, compat: { countShortCircuited: true, retainOnClose: ${keeps} } } }`;
    const service = `s: { ${FAST}, rateLimit: { rate: 5/s, burst: 1 } }`;
    expect(run(service, policy("nothing"))).toContain(
      "clients.p.policy.circuitBreaker.compat.countShortCircuited",
    );
    expect(run(service, policy("all"))).not.toContain(
      "clients.p.policy.circuitBreaker.compat.countShortCircuited",
    );
  });

  it("include a bug only if it changes no decision", () => {
    const store = "s: { program: raft, options: { bug: skip-log-check } }";
    expect(run(store, "{ timeout: 50ms }", "", "write")).toContain("services.s.options.bug");
    const isolation = "{ at: 500ms, isolate: follower, for: 1s }";
    expect(
      run(store.replace("bug:", "preVote: false, bug:"), "{ timeout: 50ms }", isolation, "write"),
    ).not.toContain("services.s.options.bug");
  });

  it.each([
    ["requeue", "tail"],
    ["lateAck", "rejected"],
    ["maxStalledCount", "1"],
  ])("include a queue's %s only if no visibility timeout expires", (key, value) => {
    const queue = `s: { program: queue, consumer: w, visibilityTimeout: 30ms, ${key}: ${value} }`;
    expect(run(`${queue}, w: { ${FAST} }`)).toContain(`services.s.${key}`);
    expect(run(`${queue}, w: { ${SLOW} }`)).toEqual([]);
  });

  it.each([
    ["timeout", "timeout: 30ms"],
    ["deadline", "deadline: 30ms"],
    ["bulkhead", "bulkhead: { maxConcurrent: 2, queueSize: 999 }"],
    ["retry", "timeout: 30ms, retry: { maxAttempts: 2 }"],
    ["hedging", "hedging: { delay: 30ms }"],
    ["bulkhead", "bulkhead: { maxConcurrent: 2 }"],
  ])("include a policy's %s only if the service keeps up", (key, policy) => {
    expect(run(`s: { ${FAST} }`, `{ ${policy} }`)).toContain(`clients.p.policy.${key}`);
    expect(run(`s: { ${SLOW} }`, `{ ${policy} }`)).toEqual([]);
    const caller = `s: { concurrency: 100, ${FAST}, calls: w, policy: { ${policy} } }`;
    expect(run(`${caller}, w: { ${FAST} }`)).toContain(`services.s.policy.${key}`);
    expect(run(`${caller}, w: { ${SLOW} }`)).toEqual([]);
  });

  it.each([
    ["maxInFlight", "maxInFlight: 3", ""],
    ["queueSize", "queueSize: 2", ""],
    ["queueTimeout", "queueTimeout: 30ms", ""],
    ["queueDiscipline", "queueDiscipline: lifo", ""],
    ["maxLength", "maxLength: 3", "queue"],
    ["ttl", "ttl: 200ms", "queue"],
    ["visibilityTimeout", "visibilityTimeout: 30ms", "queue"],
    ["orderByKey", "orderByKey: true", "queue"],
    ["prefetch", "prefetch: 4", "queue"],
  ])("include %s only without overload (%s %s)", (key, setting, program) => {
    const services = (work: string): string =>
      program === ""
        ? `s: { ${work}, ${setting} }`
        : `s: { program: queue, consumer: w, ${setting} }, w: { ${work} }`;
    expect(run(services(FAST))).toEqual([`services.s.${key}`]);
    expect(run(services(SLOW))).toEqual([]);
  });

  it.each([
    ["rateLimit", "load-balancer, calls: w, rateLimit: 500/s", "load-balancer, calls: w, rateLimit: 10/s"],
    [
      "policy.timeout",
      "load-balancer, calls: w, policy: { timeout: 1s }",
      "load-balancer, calls: w, policy: { timeout: 500us }",
    ],
    [
      "contention",
      "service, calls: w, serviceTime: 0, contention: { halfSpeedAt: 1 }",
      "service, calls: w, contention: { halfSpeedAt: 1 }, serviceTime: 1ms",
    ],
    [
      "consumerGroups.g.maxPollInterval",
      "stream, consumerGroups: { g: { consumer: w, maxPollInterval: 1s } }",
      "stream, consumerGroups: { g: { consumer: w, maxPollInterval: 500us } }",
    ],
    ["capacity", "cache, calls: w, capacity: 5", "cache, calls: w, capacity: 4"],
    ["ttl", "cache, calls: w, ttl: 3s", "cache, calls: w, ttl: 1s"],
    ["ttl", "cache, calls: w, ttl: 50ms, negativeTtl: 200ms", "cache, calls: w, ttl: 50ms"],
    [
      "retention",
      "stream, consumerGroups: { g: { consumer: w } }, retention: 3s",
      "stream, consumerGroups: { g: { consumer: w } }, retention: 1s",
    ],
  ])("include %s of a %s", (key, idle, triggered) => {
    expect(run(`s: { program: ${idle} }, w: { ${FAST} }`)).toEqual([`services.s.${key}`]);
    expect(run(`s: { program: ${triggered} }, w: { ${FAST} }`)).toEqual([]);
  });

  it("include a limit that was reached neither before nor after a crash", () => {
    expect(run(`s: { ${FAST}, maxInFlight: 2 }`, "{}", "{ at: 1s, crash: s, for: 100ms }")).toEqual([
      "services.s.maxInFlight",
    ]);
  });

  it("include the policy settings from both before and after a reconfiguration", () => {
    const change = "{ at: 1s, reconfigure: p, to: { policy: { timeout: 40ms } } }";
    expect(run(`s: { ${FAST} }`, "{ timeout: 30ms }", change)).toEqual([
      "clients.p.policy.timeout",
      "faults[0].to.policy.timeout",
    ]);
    expect(run(`s: { ${SLOW} }`, "{ timeout: 30ms }", change)).toEqual([]);
  });

  it("include a timeout that an inherited deadline preempts", () => {
    const services = (timeout: string): string =>
      `s: { concurrency: 100, ${FAST}, calls: w, policy: { timeout: ${timeout}, propagateDeadline: true } }, w: { ${SLOW} }`;
    const policy = "{ timeout: 30ms, propagateDeadline: true }";
    expect(run(services("1s"), policy)).toEqual(["services.s.policy.timeout"]);
    expect(run(services("10ms"), policy)).toEqual([]);
  });

  it("do not include a load balancer's timeout that expires while a request waits for a connection", () => {
    const balancer = "s: { program: load-balancer, calls: w, connections: 1, policy: { timeout: 60ms } }";
    expect(run(`${balancer}, w: { ${SLOW} }`)).not.toContain("services.s.policy.timeout");
    expect(run(`${balancer}, w: { ${FAST} }`)).toContain("services.s.policy.timeout");
  });

  it("include `propagateDeadline` and the limits that it propagates only if no service acts on a deadline", () => {
    const services = (work: string): string => `s: { program: load-balancer, calls: w }, w: { ${work} }`;
    const policy = "{ deadline: 30ms, propagateDeadline: true }";
    expect(run(services(FAST), policy)).toEqual([
      "clients.p.policy.deadline",
      "clients.p.policy.propagateDeadline",
    ]);
    // Every call misses its deadline, but no request is queued, so the service never checks the deadline.
    expect(run(`s: { ${SLOW}, concurrency: 99 }`, policy)).toEqual(["clients.p.policy.propagateDeadline"]);
    // A service skips an optional call after the deadline.
    const optional = `endpoints: { x: [{ ${SLOW} }, { call: w, optional: true }] }`;
    expect(run(`s: { concurrency: 99, ${optional} }, w: {}`, policy)).not.toContain(
      "clients.p.policy.propagateDeadline",
    );
    // A load balancer abandons its own call at the deadline.
    expect(run(services(`${SLOW}, concurrency: 99`), policy)).toEqual([]);
    expect(run(services(SLOW), policy)).toEqual([]);
  });

  const BREAKER = "timeout: 30ms, circuitBreaker: { failureRateThreshold: 50%";
  it.each([
    [
      "circuitBreaker.buckets",
      `${BREAKER}, openDuration: 100ms, buckets: 2, window: 3s }`,
      `${BREAKER}, openDuration: 100ms, buckets: 2, window: 1s }`,
    ],
    ["circuitBreaker.window", `${BREAKER}, window: 50 }`, `${BREAKER}, window: 10 }`],
    [
      "circuitBreaker.compat.lateResults",
      `${BREAKER}, compat: { lateResults: counts } }`,
      `${BREAKER}, compat: { lateResults: counts }, openDuration: 5ms }`,
    ],
    [
      "circuitBreaker.compat.openTimerStart",
      `${BREAKER}, compat: { openTimerStart: failure } }`,
      `${BREAKER}, compat: { openTimerStart: failure }, openDuration: 100ms }`,
    ],
    [
      "circuitBreaker.compat.countLocalRejections",
      `${BREAKER}, compat: { countLocalRejections: true } }`,
      `${BREAKER}, compat: { countLocalRejections: true } }, bulkhead: 1`,
    ],
    [
      "retryBudget.successCredit",
      "timeout: 30ms, retry: {}, retryBudget: { successCredit: 2 }",
      "bulkhead: 1, retry: { retryOn: [bulkhead-full] }, retryBudget: { successCredit: 2 }",
    ],
    [
      "retry.multiplier",
      "timeout: 30ms, retry: { multiplier: 3 }, retryBudget: { maxTokens: 5 }",
      "timeout: 30ms, retry: { multiplier: 3 }",
    ],
    ["retry", "retry: { retryOn: [timeout] }", "timeout: 30ms, retry: { retryOn: [timeout] }"],
  ])("include %s under overload with { %s }", (key, idle, triggered) => {
    expect(run(`s: { ${SLOW} }`, `{ ${idle} }`)).toContain(`clients.p.policy.${key}`);
    expect(run(`s: { ${SLOW} }`, `{ ${triggered} }`)).not.toContain(`clients.p.policy.${key}`);
  });

  it("include the part of a queue's `requeue` under which no message was requeued", () => {
    const queue =
      "s: { program: queue, consumer: w, visibilityTimeout: 30ms, requeue: { rejected: tail, expired: tail } }";
    expect(run(`${queue}, w: { ${SLOW} }`)).toEqual(["services.s.requeue.rejected"]);
  });

  it("include the options of a standby, but not those of the primary", () => {
    const services =
      "s: { program: single-node, nodes: 2, nodeOptions: { s1: { replayTime: 1ms }, s2: { replayTime: 1ms } } }";
    expect(run(services)).toEqual(["services.s.nodeOptions.s2.replayTime"]);
  });

  it("include session tokens only if the store does not use them", () => {
    const policy = "{}, session: token";
    expect(run("s: { program: raft }", policy)).toEqual(["clients.p.session"]);
    expect(run("s: { program: load-balancer, calls: w }, w: { program: raft }", policy)).toEqual([
      "clients.p.session",
    ]);
    expect(run("s: { program: primary-backup }", policy)).toEqual([]);
  });

  it("exclude a timeout that expires while the response is using the CPU", () => {
    const services = (timeout: string): string =>
      `s: { program: load-balancer, calls: w, cpuPerEvent: 2ms, policy: { timeout: ${timeout} } }, w: { serviceTime: 1ms }`;
    expect(run(services("1s"))).toEqual(["services.s.policy.timeout"]);
    expect(run(services("4ms"))).toEqual([]);
  });

  it.each([
    ["queueDiscipline", "queueDiscipline: lifo"],
    ["loadShedding.adaptiveLifo", "loadShedding: { algorithm: timeout, adaptiveLifo: true }"],
  ])("include %s if the backlog is at the CPU, where it cannot reorder requests", (setting, option) => {
    expect(run(`s: { concurrency: 1000, serviceTime: 0, cpuPerEvent: 6ms, ${option} }`)).toEqual([
      `services.s.${setting}`,
    ]);
    expect(
      run(`s: { serviceTime: 20ms, cpuPerEvent: 3ms, ${option.replace("true", "true, target: 90ms")} }`),
    ).toEqual([]);
  });

  it("exclude retries that follow only conflicts", () => {
    const services = "s: { program: single-node, nodes: 1, disk: { fsyncLatency: 30ms } }";
    expect(run(services, "{ retry: { maxAttempts: 3 } }", "", "write")).toEqual(["clients.p.policy.retry"]);
    expect(run(services, "{ retry: { maxAttempts: 3 } }", "", "update")).toEqual([]);
  });

  it("exclude an ejection that has ended", () => {
    const services = `s: { program: load-balancer, calls: w, policy: { timeout: 50ms }, passiveHealthCheck: { ejectionDuration: 100ms } }, w: { replicas: 2, ${FAST} }`;
    expect(run(services)).toEqual(["services.s.policy.timeout", "services.s.passiveHealthCheck"]);
    expect(run(services, "{}", "{ at: 500ms, pause: w1, for: 200ms }")).toEqual([]);
  });

  it("exclude a limit that was reached only before a crash, or only on one replica", () => {
    const slow = "{ at: 0s, slow-node: s1, factor: 100, for: 500ms }";
    expect(run(`s: { ${FAST}, maxInFlight: 2 }`, "{}", `${slow}, { at: 1s, crash: s, for: 100ms }`)).toEqual(
      [],
    );
    expect(run(`s: { ${FAST}, maxInFlight: 2, replicas: 2 }`, "{}", slow)).toEqual([]);
  });
});

describe("conditional settings", () => {
  const CRASH = "{ at: 500ms, crash: s2, for: 500ms }";
  const store = (program: string, options: string) => `s: { program: ${program}, options: { ${options} } }`;
  const listed = (services: string, faults = "", clients = "") => {
    const scenario = open(`lightcone: 2
title: T
services: { ${services} }
clients: { p: { calls: s, rate: 100/s, arrivals: constant, keys: 2, mix: { read: 1, write: 1 }, ${clients} } }
faults: [${faults}]
checks: []
run: { until: 2s }`);
    const simulation = createRun(scenario);
    simulation.advance();
    return untriggeredSettings(scenario, simulation.cluster, []).map(({ setting }) =>
      setting.split(".").at(-1),
    );
  };

  it.each([
    ["maxBatch", store("raft", "maxBatch: 8, initialLeader: s1"), CRASH, ""],
    [
      "isolation",
      store("transactional", "isolation: read-committed, operationTime: 1ms"),
      "{ at: 1s, disk-stall: s, for: 100ms }",
      "",
    ],
    [
      "dependencyTimeout",
      store("causal", "dependencyTimeout: 20ms"),
      "{ at: 500ms, isolate: s2, for: 500ms }",
      "target: random, session: token",
    ],
    ["fencing", store("primary-backup", "mode: async, fencing: false"), "{ at: 1s, crash: s1 }", ""],
    ["reads", store("chain", "reads: any"), "", "readTarget: s2"],
    ["reads", store("primary-backup", "reads: any"), "", "readTarget: s2"],
    ["failover", store("primary-backup", "failover: manual"), "{ at: 1s, crash: s1 }", ""],
    ["failover", store("primary-backup", "failover: manual"), "{ at: 1s, pause: s1, for: 400ms }", ""],
    ["clock", store("multi-leader", "clock: lamport"), "", "target: random"],
    ["clock", store("multi-leader", "clock: lamport"), "{ at: 1s, clock-step: all, by: -1s }", ""],
    ["maxSkew", store("multi-leader", "maxSkew: 100ms"), "{ at: 1s, clock-step: s1, by: 1s }", "target: s1"],
    ["maxBatch", store("causal", "maxBatch: 8"), "{ at: 500ms, isolate: s2, for: 500ms }", "target: s1"],
    [
      "dependencies",
      store("causal", "dependencies: false"),
      "{ at: 500ms, cut: [s1, s2], for: 50ms }",
      "target: random",
    ],
    [
      "conflicts",
      store("causal", "conflicts: arrival"),
      "{ at: 500ms, slow-link: all, add: 50ms }",
      "target: random",
    ],
    [
      "failoverTimeout",
      "s: { program: redis }, m: { program: sentinel, options: { monitor: s, downAfter: 200ms, failoverTimeout: 9s } }",
      "{ at: 500ms, crash: s1 }",
      "",
    ],
    [
      "warmUp",
      `s: { ${FAST}, warmUp: { duration: 1s, initialSpeed: 10% } }`,
      "{ at: 500ms, crash: s, for: 100ms }",
      "",
    ],
  ])("include %s only if nothing triggers it (%s, %s)", (key, services, faults, clients) => {
    expect(listed(services)).toContain(key);
    expect(listed(services, faults, clients)).not.toContain(key);
  });

  it("include acks only if the log stays empty", () => {
    const services = store("primary-backup", "acks: 2");
    expect(run(services)).toEqual(["services.s.options.acks"]);
    expect(run(services, "{}", "", "write")).toEqual([]);
  });

  it("include warmUp if the service time is zero", () => {
    const service = "s: { serviceTime: 0, warmUp: { duration: 1s, initialSpeed: 10% } }";
    expect(listed(service, "{ at: 500ms, crash: s, for: 100ms }")).toContain("warmUp");
  });

  it("include slidingTtl only if no entry outlives its TTL", () => {
    const cache = (ttl: string) =>
      `s: { program: cache, calls: w, slidingTtl: true, ttl: ${ttl} }, w: { ${FAST} }`;
    expect(run(cache("3s"))).toContain("services.s.slidingTtl");
    expect(run(cache("1s"))).not.toContain("services.s.slidingTtl");
  });
});

describe("settings that take effect only after a failure", () => {
  function runWith(set: [string, string][]) {
    const parsed = parseScenario(
      `lightcone: 2
title: T
services: { lb: { program: load-balancer, calls: s }, s: { replicas: 2, serviceTime: 1ms } }
clients: { p: { calls: lb, rate: 50/s, mix: { read: 1 } } }
run: { until: 2s }`,
      "t.yaml",
      { set },
    );
    if (!parsed.ok) throw new Error(parsed.error[0]!.problem);
    const simulation = createRun(parsed.value);
    simulation.advance();
    return {
      history: valuesOf(simulation.cluster.history).map(({ type, timeUs }) => [type, timeUs]),
      untriggered: untriggeredSettings(parsed.value, simulation.cluster, []).map(({ setting }) => setting),
    };
  }

  it.each([
    ["network.connections.timeout", "100ms", "pause: s1"],
    ["network.connections.retransmitTimeout", "10ms", "isolate: s1"],
    ["clients.p.policy", "{ preset: failover, retry: { maxAttempts: 1 } }", "pause: lb"],
    ["services.lb.preset", "nginx", "crash: s1"],
  ])("include %s only while it leaves the history unchanged", (setting, value, fault) => {
    for (const faults of ["[]", `[{ at: 500ms, for: 1s, ${fault} }]`]) {
      const common: [string, string][] = [
        ["network.connections", "{}"],
        ["faults", faults],
      ];
      const { history, untriggered } = runWith([...common, [setting, value]]);
      expect(untriggered.some((path) => path.startsWith(setting))).toBe(faults === "[]");
      expect(isDeepEqual(history, runWith(common).history)).toBe(faults === "[]");
    }
  });

  it.each([
    // All calls fail, so the breaker opens at the 20th call instead of the preset's 100th.
    ["minCalls", "cockatiel-count", "minCalls: 20"],
    // The preset closes without trial calls.
    ["halfOpenCalls", "brakes", "minCalls: 1, openDuration: 50ms, halfOpenCalls: 3"],
  ])("exclude a circuit breaker's `%s` that overrides the value of the preset %s", (key, like, breaker) => {
    const policy = `{ preset: ${like}, timeout: 5ms, circuitBreaker: { ${breaker} } }`;
    expect(run("s: { serviceTime: 10s }", policy)).not.toContain(`clients.p.policy.circuitBreaker.${key}`);
  });

  it("include `minCalls` if neither it nor the preset's value kept the circuit breaker closed", () => {
    const policy = "{ preset: opossum, timeout: 5ms, circuitBreaker: { minCalls: 1 } }";
    expect(run("s: { serviceTime: 10s }", policy)).toContain("clients.p.policy.circuitBreaker.minCalls");
  });
});

describe("concurrency settings behind an upstream limit", () => {
  const CONSUMER = "concurrency: 3, serviceTime: exponential(20ms)";
  const stream = (groups: string): string =>
    `s: { program: stream, partitions: 4, consumerGroups: { ${groups} } }`;

  function runAt(services: string, rate: number, policy = "{}") {
    const scenario = open(`lightcone: 2
title: T
services: { ${services} }
clients: { p: { calls: s, count: 1, rate: ${rate}/s, keys: 200, mix: { write: 1 }, policy: ${policy} } }
checks: []
run: { until: 5s }`);
    const simulation = createRun(scenario);
    simulation.advance();
    const limits = untriggeredSettings(scenario, simulation.cluster, []).flatMap(({ setting, evidence }) => {
      const limit = /`(.+)` held requests back/.exec(evidence)?.[1];
      return limit === undefined ? [] : `${setting} ${limit}`;
    });
    return { limits, fingerprint: simulation.result().fingerprint };
  }

  // Each caller keeps two requests in flight per replica, which allows about 90 per second.
  it.each([
    ["s.partitions", stream("g: { consumer: w }"), 2],
    [
      "s.consumerGroups.g.maxPollRecords",
      "s: { program: stream, partitions: 1, consumerGroups: { g: { consumer: w, maxPollRecords: 2 } } }",
      1,
    ],
    ["s.prefetch", "s: { program: queue, consumer: w, prefetch: 2 }", 1],
    [
      "s.prefetch",
      "s: { program: queue, consumer: w, prefetch: 2, delivery: at-most-once, deliveryDelay: 1s }",
      1,
    ],
    ["s.connections", "s: { program: load-balancer, calls: w, connections: 2 }", 1],
    [
      "s.connections",
      "s: { program: load-balancer, calls: w, connections: { max: 2, queueTimeout: 40ms } }",
      1,
    ],
    ["s.policy.bulkhead", "s: { concurrency: 999, serviceTime: 0ms, calls: w, policy: { bulkhead: 2 } }", 1],
    [
      "s.policy.bulkhead",
      "s: { concurrency: 999, serviceTime: 0ms, calls: w, policy: { bulkhead: { maxConcurrent: 2, queueSize: 999 } } }",
      1,
    ],
    ["s.policy.bulkhead", "s: { program: cache, calls: w, policy: { bulkhead: 2 } }", 1],
  ])("name %s only if it is the bottleneck (%#)", (limit, caller, replicas) => {
    const runWith = (slots: number, rate: number) =>
      runAt(
        `${caller}, w: { replicas: ${replicas}, concurrency: ${slots}, serviceTime: exponential(20ms) }`,
        rate * replicas,
      );
    const overloaded = runWith(3, 150);
    expect(overloaded.limits).toEqual([`services.w.concurrency services.${limit}`]);
    expect(runWith(30, 150).fingerprint).toBe(overloaded.fingerprint);
    expect(runWith(1, 150).limits).toEqual([]);
    // A bulkhead without a queue rejects 4% of this load (Erlang B).
    expect(runWith(3, 15).limits).toEqual([]);
  });

  it.each([
    ["rateLimit", "rateLimit: 20/s"],
    ["rateLimit", "rateLimit: 20/s, retry: { maxAttempts: 3 }"],
    ["bulkhead", "bulkhead: 1"],
    ["bulkhead", "bulkhead: { maxConcurrent: 1, queueSize: 999 }"],
  ])("name the %s of a broker with the policy { %s }", (layer, policy) => {
    const limitsOf = (broker: string) =>
      runAt(`${broker}, w: { concurrency: 99, serviceTime: 50ms }`, 150).limits;
    for (const prefetch of [5, 1000])
      expect(
        limitsOf(`s: { program: queue, consumer: w, prefetch: ${prefetch}, policy: { ${policy} } }`),
      ).toEqual([`services.w.concurrency services.s.policy.${layer}`]);
    expect(limitsOf(stream(`g: { consumer: w, policy: { ${policy} } }`))).toEqual([
      `services.w.concurrency services.s.consumerGroups.g.policy.${layer}`,
    ]);
  });

  it("name no limit for messages that wait for their key", () => {
    const queue = "s: { program: queue, consumer: w, prefetch: 1000, orderByKey: true }";
    expect(runAt(`${queue}, w: { concurrency: 999, serviceTime: 3s }`, 150).limits).toEqual([]);
  });

  it("ignore the short queues of a stream at 60% utilization", () => {
    expect(runAt(`${stream("g: { consumer: w }")}, w: { replicas: 2, ${CONSUMER} }`, 110).limits).toEqual([]);
  });

  it("name the bulkhead of a client", () => {
    expect(runAt(`s: { ${CONSUMER} }`, 150, "{ bulkhead: 2 }").limits).toEqual([
      "services.s.concurrency clients.p.policy.bulkhead",
    ]);
  });

  it.each([
    ["partitions", stream("a: { consumer: v }, b: { consumer: w }")],
    ["policy.bulkhead", "s: { concurrency: 999, serviceTime: 0ms, calls: [v, w], policy: { bulkhead: 2 } }"],
  ])("are listed only for the callee whose calls saturate %s", (limit, caller) => {
    const services = `${caller}, v: { concurrency: 8, serviceTime: 1ms }, w: { concurrency: 8, serviceTime: 50ms }`;
    expect(runAt(services, 150).limits).toEqual([`services.w.concurrency services.s.${limit}`]);
  });
});

it.each([
  ["100ms", false],
  ["30s", true],
])("lists `negativeTtl` unless it keeps an entry beyond a TTL of %s", (ttl, isListed) => {
  const services = `s: { program: cache, calls: d, ttl: ${ttl}, negativeTtl: 1min }, d: { program: single-node, nodes: 1 }`;
  expect(run(services).includes("services.s.negativeTtl")).toBe(isListed);
});

it.each([
  [3e6, []],
  [9e6, ["faults[0].to.policy.timeout"]],
])("lists the settings of a reconfiguration at 5 s in a run that stops at %d µs: %j", (untilUs, expected) => {
  const scenario = open(`lightcone: 2
title: T
services: { s: { calls: t, policy: { timeout: 1s } }, t: { serviceTime: 1ms } }
clients: { p: { calls: s, rate: 10/s } }
faults: [{ at: 5s, reconfigure: s, to: { policy: { timeout: 2s } } }]
run: { until: 10s }`);
  const simulation = createRun(scenario, { untilUs });
  simulation.advance();
  const settings = untriggeredSettings(scenario, simulation.cluster, []).map(({ setting }) => setting);
  expect(settings.filter((one) => one.startsWith("faults"))).toEqual(expected);
});
