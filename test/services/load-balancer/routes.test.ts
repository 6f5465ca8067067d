import { describe, expect, it } from "vitest";
import { formatInputError } from "../../../src/base/index.ts";
import { createRun, parseScenario, untriggeredSettings, warningsOf } from "../../../src/scenario/index.ts";
import { estimateCapacity } from "../../../src/scenario/topology/capacity.ts";
import { open, resultOf } from "../../scenario/open.ts";

const PLAIN = "a: { concurrency: 99, serviceTime: 1ms }, b: { concurrency: 99, serviceTime: 1ms }";
const ENDPOINTS =
  "a: { endpoints: { page: [{ serviceTime: 1ms }], order: [{ serviceTime: 1ms }] } }, b: { endpoints: { order: [{ serviceTime: 1ms }] } }";

/** A client group that sends exactly 100 requests per second for 10 s. */
const group = (name: string, more = "mix: { read: 1 }", calls = "lb"): string =>
  `${name}: { calls: ${calls}, count: 1, rate: 100/s, arrivals: constant, maxOperations: 1000, policy: {}, ${more} }`;

interface Parts {
  readonly services?: string;
  readonly clients?: string;
  readonly faults?: string;
  readonly metrics?: string;
  readonly rest?: string;
}

function scenario(balancer: string, parts: Parts = {}): string {
  const { services = PLAIN, clients = group("p"), faults = "", rest = "" } = parts;
  return `lightcone: 2
title: T
services: { lb: { program: load-balancer, ${balancer} }, ${services} }
clients: { ${clients} }
faults: [${faults}]
network: { latency: 0 }
run: { until: 12s }
metrics: [${parts.metrics ?? "requests of a, requests of b, unrouted-requests, operations-ok"}]
${rest}`;
}

const measure = (balancer: string, parts?: Parts): number[] =>
  Object.values(resultOf(open(scenario(balancer, parts))).metrics) as number[];

/** Expects a count within four standard deviations of the mean of a binomial distribution. */
function expectBinomial(count: number | undefined, trials: number, p: number): void {
  expect(Math.abs(count! - trials * p)).toBeLessThanOrEqual(4 * Math.sqrt(trials * p * (1 - p)));
}

const reroute = (at: string, routes: string): string =>
  `{ at: ${at}, reconfigure: lb, to: { routes: ${routes} } }`;

describe("matching", () => {
  const clients = `${group("p", "tenant: gold, mix: { read: 1 }")}, ${group("q", "mix: { write: 1 }")}`;

  it.each([
    ["{ match: { tenant: gold }, to: a }, { to: b }", [1000, 1000, 0, 2000]],
    ["{ match: { tenant: [gold, q1] }, to: a }, { to: b }", [2000, 0, 0, 2000]],
    ["{ match: { caller: q }, to: a }, { match: { endpoint: write }, to: b }", [1000, 0, 1000, 1000]],
    ["{ match: { caller: q, endpoint: read }, to: a }, { to: b }", [0, 2000, 0, 2000]],
    ["{ to: a }, { match: { tenant: gold }, to: b }", [2000, 0, 0, 2000]],
  ])("takes the first matching route of %s", (routes, expected) => {
    expect(measure(`routes: [${routes}]`, { clients })).toEqual(expected);
  });

  it("requires an endpoint only of the services to which it is routed", () => {
    const parts = {
      services: ENDPOINTS,
      clients: `${group("p", "", "lb.page")}, ${group("q", "", "lb.order")}`,
    };
    const routes = "routes: [{ match: { endpoint: order }, to: b }, { to: a }]";
    expect(measure(routes, parts)).toEqual([1000, 1000, 0, 2000]);
  });

  it("runs one route exactly as `calls`", () => {
    const parts = { services: "a: { replicas: 3 }", metrics: "latency mean" };
    const [short, long] = ["calls: a", "routes: [{ to: a }]"].map(
      (form) => resultOf(open(scenario(`${form}, algorithm: random, healthCheck: {}`, parts))).fingerprint,
    );
    expect(long).toBe(short);
  });

  it("passes the health checks of another load balancer that match no route", () => {
    const services = `${PLAIN}, inner: { program: load-balancer, routes: [{ match: { tenant: gold }, to: [a, b] }] }`;
    const parts = {
      services,
      clients: group("p", "tenant: gold"),
      metrics: "ejections, operations-fail of p, unrouted-requests",
    };
    expect(measure("calls: inner, healthCheck: { interval: 1s }", parts)).toEqual([0, 0, 0]);
  });
});

describe("destinations", () => {
  it("divides requests by share", () => {
    const [a, b] = measure("routes: [{ to: { a: 80%, b: 20% } }]");
    expect(a! + b!).toBe(1000);
    expectBinomial(b, 1000, 0.2);
  });

  it("divides keys by share, and keeps a tenant at one destination", () => {
    const clients = group("p", "keys: 100000, mix: { read: 1 }");
    const by = (field: string): number[] =>
      measure(`routes: [{ to: { a: 80%, b: 20% }, hashBy: ${field} }]`, { clients });
    expectBinomial(by("key")[1], 1000, 0.2);
    expect([0, 1000]).toContain(by("tenant")[1]);
  });

  it("moves only the keys of a destination whose share drops to 0", () => {
    const names = Array.from({ length: 30 }, (_, index) => `k${index}`);
    const placements = ["[a, b, c]", "{ a: 50%, b: 50%, c: 0% }"].map((to) =>
      names.map((key) =>
        measure(`routes: [{ to: ${to}, hashBy: key }]`, {
          services: `${PLAIN}, c: {}`,
          clients: `p: { calls: lb, count: [u], script: [{ at: 1s, client: u, read: ${key} }] }`,
          metrics: "requests of a, requests of b, requests of c",
        }).indexOf(1),
      ),
    );
    const [before, after] = placements as [number[], number[]];
    expect(new Set(before).size).toBe(3);
    expect(after.filter((_, at) => before[at] !== 2)).toEqual(before.filter((place) => place !== 2));
    expect(after).not.toContain(2);
  });

  it("balances within a zone", () => {
    const parts = {
      services: "a: { replicas: 4, zones: [x, y], serviceTime: 1ms }",
      metrics: "requests of a1, requests of a2, requests of a3, requests of a4",
    };
    expect(measure("routes: [{ to: a.zone.y }]", parts)).toEqual([0, 500, 0, 500]);
  });

  it("rejects the requests for a version until it has a ready replica", () => {
    const parts = {
      services: "a: { replicas: 2, serviceTime: 1ms, versions: { v2: { startupTime: 4s } } }",
      faults: "{ at: 0s, deploy: a, version: v2 }",
      metrics: "requests of a.v1, operations-ok to 3.9s, availability from 4.1s",
    };
    expect(measure("routes: [{ to: a.v2 }]", parts)).toEqual([0, 0, 1]);
  });

  it.each([
    "policy: { circuitBreaker: { consecutiveFailures: 3 }, timeout: 100ms }",
    "policy: { bulkhead: 2 }",
    "connections: 1",
    "passiveHealthCheck: { ejectionDuration: 1s }, policy: { timeout: 100ms }",
  ])("isolates a hung destination with %s", (setting) => {
    const parts = {
      services: "a: { replicas: 2, serviceTime: 1ms }, b: { replicas: 2, serviceTime: 1h }",
      clients: `${group("p")}, ${group("q")}`,
      metrics: "operations-ok of p, latency max of p, operations-ok of q",
    };
    expect(measure(`routes: [{ match: { caller: p }, to: a }, { to: b }], ${setting}`, parts)).toEqual([
      1000, 1, 0,
    ]);
  });

  it("returns an ejected node to its own destination", () => {
    const parts = {
      services: "a: { replicas: 2, serviceTime: 1ms }, b: { replicas: 2, serviceTime: 1ms }",
      faults: "{ at: 1s, crash: b2, for: 1s }",
      metrics: "ejections, requests of b2 from 5s to 9s",
    };
    const settings = "passiveHealthCheck: { ejectionDuration: 3s }, policy: { timeout: 5ms }";
    expect(measure(`routes: [{ to: { a: 0%, b: 100% } }], ${settings}`, parts)).toEqual([1, 200]);
  });

  it("drains a node in every destination that contains it", () => {
    const parts = {
      services: "a: { replicas: 4, zones: [x, y], serviceTime: 1ms }",
      faults: `{ at: 0s, admin: lb, command: drain, target: a1 }, ${reroute("5s", "[{ to: a.v1 }]")}`,
      metrics: "requests of a1 from 100ms, operations-ok",
    };
    expect(measure("routes: [{ to: [a, a.zone.x] }]", parts)).toEqual([0, 1000]);
  });
});

describe("reconfiguration", () => {
  const standby = "routes: [{ to: { a: 100%, b: 0% } }]";

  it("fails over to a standby, and keeps the new routes after a restart", () => {
    const faults = `${reroute("4s", "[{ to: b }]")}, { at: 6s, restart: lb }`;
    const metrics = "requests of b to 3.9s, requests of a from 4.1s, requests of b from 7s to 9s";
    expect(measure(standby, { faults, metrics })).toEqual([0, 0, 200]);
  });

  it("completes the requests in flight at the old destination", () => {
    const services = "a: { concurrency: 999, serviceTime: 1s }, b: { serviceTime: 1ms }";
    expect(measure(standby, { services, faults: reroute("4s", "[{ to: b }]") })[3]).toBe(1000);
  });

  it("checks the health of a standby before it gets requests", () => {
    const parts = {
      services: "a: { serviceTime: 1ms }, b: { replicas: 2, serviceTime: 1ms }",
      faults: `{ at: 0s, crash: b1 }, ${reroute("4s", "[{ to: b }]")}`,
      metrics: "operations-ok",
    };
    expect(measure(`${standby}, healthCheck: { interval: 500ms, timeout: 100ms }`, parts)).toEqual([1000]);
  });
});

describe("mirroring", () => {
  const metrics = "requests of b, mirrored-requests, operations-ok, latency max";

  it.each(["errorRate: 100%, serviceTime: 0", "serviceTime: 1h", "serviceTime: 0"])(
    "discards the outcome of a copy at a service with %s",
    (shadow) => {
      const services = `a: { serviceTime: 2ms }, b: { ${shadow} }`;
      const clients = group("p", "mix: { write: 1 }");
      expect(measure("routes: [{ to: a, mirror: b }]", { services, clients, metrics })).toEqual([
        1000, 1000, 1000, 2,
      ]);
    },
  );

  it("copies a fraction of the requests", () => {
    const [received, copied] = measure("routes: [{ to: a, mirror: { b: 10% } }]", { metrics });
    expect(received).toBe(copied);
    expectBinomial(copied, 1000, 0.1);
  });
});

describe("the traffic split of a replica set", () => {
  /** Publishes a split of the second of two replicas, as a controller would. */
  function withSplit(share: number, isMirror: boolean, hasStable = true, to = "a"): number[] {
    const services = "a: { replicas: 2, zones: [x, y], serviceTime: 1ms }";
    const metrics = "requests of a1, requests of a2, operations-ok";
    const run = createRun(
      open(
        scenario(`routes: [{ to: ${to} }]`, {
          services,
          metrics,
          clients: group("p", "mix: { read: 1 }, from: 1s"),
        }),
      ),
      {},
    );
    run.advance({ untilUs: 500_000 });
    const idOf = (name: string): number => run.cluster.nodes.find((node) => node.name === name)!.id;
    run.cluster.controlOf(idOf("a-controller1")).publish("a", {
      nodes: hasStable ? [idOf("a1")] : [],
      unready: [],
      split: { nodes: [idOf("a2")], share, isMirror },
    });
    run.advance();
    return Object.values(run.result().metrics) as number[];
  }

  it("sends the share to a canary", () => {
    const [stable, canary] = withSplit(0.2, false);
    expect(stable! + canary!).toBe(1000);
    expectBinomial(canary, 1000, 0.2);
  });

  it("copies the share to a shadow", () => {
    const [stable, shadow, successes] = withSplit(0.2, true);
    expect([stable, successes]).toEqual([1000, 1000]);
    expectBinomial(shadow, 1000, 0.2);
  });

  it("falls back to a canary, but not to a shadow, if no other replica is ready", () => {
    expect(withSplit(0.2, false, false)).toEqual([0, 1000, 1000]);
    expect(withSplit(1, true, false)).toEqual([0, 1000, 0]);
  });

  it("keeps the requests for a zone in that zone", () => {
    expect(withSplit(0.5, false, true, "a.zone.x")).toEqual([1000, 0, 1000]);
  });
});

describe("analyses", () => {
  const clients = "p: { calls: lb, count: 4, rate: 20/s, keys: 2, policy: { timeout: 1s } }";
  const verdictOf = (routes: string, services: string): unknown => {
    const parts = { services, clients, metrics: "operations", rest: "checks: [linearizable]" };
    return resultOf(open(scenario(`routes: [${routes}]`, parts))).checks.find(
      ({ name }) => name === "linearizable",
    )?.verdict;
  };
  const stores = "a: { program: single-node }, b: { program: single-node }";

  it.each([
    ["{ to: [a, b] }", stores],
    ["{ to: a, mirror: b }", stores],
    ["{ to: [a, b] }", "a: { program: single-node }, b: {}"],
  ])("does not check the history of %s with %s", (routes, services) => {
    expect(verdictOf(routes, services)).toBe("inapplicable");
  });

  it("checks the history if all destinations use one store", () => {
    const services = "a: { calls: db }, b: { calls: db }, db: { program: single-node }";
    expect(verdictOf("{ to: [a, b] }", services)).toBe("valid");
  });

  it("estimates the load of each destination", () => {
    const source = scenario("routes: [{ to: { a: 80%, b: 20% }, mirror: { b: 10% } }]");
    const { resources, omitted } = estimateCapacity(open(source));
    expect(resources.slice(1).map(({ load }) => Math.round(load[0]))).toEqual([80, 30]);
    expect(omitted).not.toContain("services.lb.routes");
  });

  it.each(["{ match: { caller: p }, to: a }, { to: b }", "{ to: [a, b], hashBy: tenant }"])(
    "says that the estimate omits %s",
    (routes) => {
      expect(estimateCapacity(open(scenario(`routes: [${routes}]`))).omitted).toContain("services.lb.routes");
    },
  );

  it.each([
    [
      "{ to: a }, { to: b }",
      "`services.lb.routes[1]` never applies: an earlier route matches every request.",
    ],
    [
      "{ match: { tenant: x }, to: a }, { to: b }",
      '`services.lb.routes[0].match.tenant` never applies: no request has the tenant "x".',
    ],
    [
      "{ to: a, mirror: b, hashBy: key }",
      "`services.lb.routes[0].hashBy` has no effect: the route sends all requests to one destination.",
    ],
  ])("warns about %s", (routes, warning) => {
    expect(warningsOf(open(scenario(`routes: [${routes}]`)))).toContain(warning);
  });

  it("reports a route that matched no request", () => {
    const opened = open(scenario("routes: [{ match: { endpoint: write }, to: a }, { to: b }]"));
    const run = createRun(opened, {});
    run.advance();
    expect(untriggeredSettings(opened, run.cluster, [])).toContainEqual({
      setting: "services.lb.routes[0].match",
      evidence: "matched no request",
    });
  });
});

describe("invalid routes", () => {
  const strangler = "routes: [{ match: { endpoint: order }, to: b }, { to: a }]";
  const withEndpoints = { services: ENDPOINTS, clients: group("p", "", "lb.page") };
  const looping = {
    services: "a: { endpoints: { page: [lb.order] } }, b: { endpoints: { order: [{ serviceTime: 1ms }] } }",
    clients: withEndpoints.clients,
  };

  it.each<[string, Parts, string]>([
    ["algorithm: random", {}, 'requires either "calls" or "routes"'],
    ["calls: a, routes: [{ to: b }]", {}, "but not both"],
    ["routes: [{ to: { a: 50%, b: 40% } }]", {}, "must add up to 100%"],
    ["routes: [{ to: [a, b, c] }]", {}, 'unknown system "c"'],
    ["routes: [{ to: [a, b.v2] }]", {}, 'unknown version or zone "b.v2"'],
    ["routes: [{ to: [a, b.zone.x] }]", {}, 'unknown version or zone "b.zone.x"'],
    ["routes: [{ to: [a, b, lb] }]", {}, "no request in this cycle"],
    ["routes: [{ match: { caller: x }, to: [a, b] }]", {}, 'unknown caller "x"'],
    ["routes: [{ to: [a, b] }], weights: { a1: 2 }", {}, "the routes name several systems"],
    ["routes: [{ match: { endpoint: ordr }, to: b }, { to: a }]", withEndpoints, 'unknown endpoint "ordr"'],
    ["routes: [{ to: a, mirror: b }]", withEndpoints, 'unknown endpoint "page" of "b"'],
    ["routes: [{ to: a.page }, { to: b }]", withEndpoints, "cannot change a request's endpoint"],
    [
      strangler,
      { ...withEndpoints, faults: reroute("1s", "[{ to: b }]") },
      'send "page" to "b", which has no such endpoint',
    ],
    [strangler, { ...looping, faults: reroute("1s", "[{ to: a }]") }, 'send "order" to "a"'],
    [
      strangler,
      { ...withEndpoints, faults: reroute("1s", "[{ to: a.v2 }]") },
      'unknown version or zone "a.v2"',
    ],
    [
      "calls: a",
      { services: "a: { calls: b }, b: {}", faults: reroute("1s", "[{ to: b }]") },
      "add it there with a share of 0%",
    ],
    [
      "routes: [{ match: { endpoint: order }, to: b }, { to: a }]",
      {
        ...looping,
        services: looping.services.replace("[lb.order]", "[lb.order], order: [lb.page]"),
        faults: reroute("1s", "[{ to: a }]"),
      },
      "create a cycle of calls",
    ],
  ])("rejects %s with %j", (balancer, parts, message) => {
    const parsed = parseScenario(scenario(balancer, parts), "test.yaml");
    const text = parsed.ok ? "" : parsed.error.map(formatInputError).join("\n");
    expect(text).toContain(message);
    expect(text).toMatch(/test\.yaml:\d+:\d+/);
  });
});

describe("the diagnosis", () => {
  const diagnose = (balancer: string, services: string, clients = group("p")) => {
    const run = createRun(
      open(scenario(balancer, { services, clients, metrics: "" }).replace("until: 12s", "until: 10s")),
    );
    run.advance();
    return run.result({ diagnoses: true }).diagnosis!;
  };
  const FAILING = "a: { replicas: 6, zones: [x, y, z], concurrency: 9, serviceTime: 1ms, errorRate: 100% }";

  it.each(["routes: [{ to: a.zone.x }]", "calls: a, passiveHealthCheck: {}, panicThreshold: 100%"])(
    "does not blame ejections with %s",
    (balancer) => {
      expect(diagnose(balancer, FAILING).headline).toBe("No bottleneck, but the error rate of a is 100%");
    },
  );

  it("names the requests that match no route", () => {
    const clients = `${group("p")}, ${group("q", "mix: { write: 1 }")}`;
    expect(
      diagnose("routes: [{ match: { endpoint: write }, to: a }]", "a: { serviceTime: 1ms }", clients)
        .headline,
    ).toBe("No bottleneck, but 50% of the requests to lb match no route");
  });

  it("names the requests for a version without replicas", () => {
    const clients = `${group("p")}, ${group("q", "mix: { write: 1 }")}`;
    const routes = "routes: [{ match: { endpoint: write }, to: a.v1 }, { to: a.v2 }]";
    expect(diagnose(routes, "a: { serviceTime: 1ms, versions: { v2: {} } }", clients).headline).toBe(
      "No bottleneck, but 50% of the requests to lb go to a destination without a ready, healthy replica",
    );
  });
});

describe("the recovery verdict while a destination is down", () => {
  it.each([
    ["b", "recovered"],
    ["{ a: 0%, b: 100% }", "recovered"],
    ["{ a: 50%, b: 50% }", "not-recovered"],
  ])("after a reroute to %s is %s", (to, kind) => {
    const text = scenario("routes: [{ to: { a: 100%, b: 0% } }]", {
      clients: "p: { calls: lb, rate: 20/s, arrivals: constant, policy: { timeout: 200ms } }",
      faults: `{ at: 4s, crash: a }, ${reroute("5s", `[{ to: ${to} }]`)}`,
      metrics: "recovered",
    });
    expect(resultOf(open(text.replace("until: 12s", "until: 20s"))).recovery?.kind).toBe(kind);
  });
});
