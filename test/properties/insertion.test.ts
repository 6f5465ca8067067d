import { describe, expect, it } from "vitest";
import { isDeepEqual, valuesOf } from "../../src/base/index.ts";
import { FuzzRandom } from "../../src/experiments/fuzz/random.ts";
import { createRun, withValueAt, type Run } from "../../src/scenario/index.ts";
import { scaledRuns } from "../thorough.ts";
import { components, parse, stores, systemOf, tryParse } from "./components.ts";
import { drawScenario, type Generated } from "./draw-scenario.ts";
import type { Data } from "./draw-value.ts";
import { evaluate } from "../scenario/open.ts";

/** Intermediaries that take no time, have no limits, and leave timeouts and retries to their callers. */
const PROXIES: Readonly<Record<string, Data>> = {
  "load balancer": { program: "load-balancer" },
  service: { serviceTime: 0, concurrency: 100_000, cancellable: true, forwardSession: true, policy: {} },
};
const proxies = Object.entries(PROXIES).map(([name, proxy]) => ({ name, proxy }));

interface Edge {
  readonly from: string;
  readonly to: string;
  /** The place in the scenario that names `to`. */
  readonly path: readonly (string | number)[];
}

/** Returns the edges that carry requests. Other edges, such as a monitor's, accept only certain programs. */
function edgesOf({ services, clients }: Generated): Edge[] {
  const fromSystems = Object.entries(services).flatMap(([from, { program = "service", ...settings }]) => {
    const { isFlat, fields, options, calls } = components.find(({ name }) => name === program)!;
    const written = isFlat === true ? settings : ((settings["options"] ?? {}) as Data);
    const own = Object.fromEntries(Object.entries(written).filter(([key]) => key in fields));
    return calls(options.parse(own))
      .filter(({ accepts }) => accepts === undefined)
      .map(({ system, at }) => ({
        from,
        to: system,
        path: ["services", from, ...(isFlat === true ? [] : ["options"]), ...at],
      }));
  });
  return [
    ...Object.entries(clients).map(([from, { calls }]) => ({
      from,
      to: calls as string,
      path: ["clients", from, "calls"],
    })),
    ...fromSystems,
  ];
}

/** Inserts a proxy next to the caller, so that a request takes as long and meets the same partitions as it did before. */
function insert(data: Generated, { from, to, path }: Edge, proxy: Data): Generated {
  const links = [...((data.network["links"] ?? []) as Data[]), { between: [from, "proxy"], latency: 0 }];
  const services = { ...data.services, proxy: { ...proxy, calls: to } };
  const faults = data.faults.map((fault) => {
    const sides = fault["partition"] as string[][] | undefined;
    if (sides === undefined) return fault;
    return { ...fault, partition: sides.map((side) => (side.includes(from) ? [...side, "proxy"] : side)) };
  });
  return withValueAt(
    { ...data, services, faults, network: { ...data.network, links } },
    path,
    "proxy",
  ) as Generated;
}

/**
 * Gives a scenario up to two crashes, pauses or partitions that begin before `untilMs`. A partition separates either a
 * system from everything else or a node from its peers, because a proxy cannot be on both sides.
 */
function withFaults(data: Generated, untilMs: number): Generated {
  const random = new FuzzRandom(String(data["seed"]), "faults");
  const systems = Object.keys(data.services);
  const separate = (one: string, all: string[]): Data => ({
    partition: [[one], all.filter((name) => name !== one)],
  });
  const faults = Array.from({ length: random.between(0, 2) }, (): Data => {
    const system = random.pick(systems);
    const length = Number(nodeCount(data.services[system]!) ?? 1);
    const prefix = "shards" in data.services[system]! ? `${system}-a` : system;
    const nodes = Array.from({ length }, (_, index) => `${prefix}${index + 1}`);
    const node = length > 1 ? random.pick(nodes) : system;
    const partition =
      length > 1 && random.chance(0.5)
        ? separate(node, nodes)
        : separate(system, [...systems, ...Object.keys(data.clients)]);
    return {
      // Avoid round times. If a fault coincided with a request, the proxy's extra events could change their order.
      at: `${1_000 * random.between(50, untilMs) + 137}us`,
      for: `${random.between(5, untilMs / 2)}ms`,
      ...random.pick<Data>([{ crash: node }, { pause: node }, partition]),
    };
  });
  return { ...data, faults };
}

function runToEnd(data: Data): Run {
  const run = createRun(parse(data));
  run.advance();
  return run;
}

/** Returns the verdicts. Excludes service invariants, because inserting the proxy may add them. */
function verdictsOf(run: Run): Data {
  const checks = evaluate(run).checks.filter(({ name }) => !name.startsWith("service/"));
  return Object.fromEntries(checks.map(({ name, verdict }) => [name, verdict]));
}

/**
 * Returns a chain of single nodes that ends in an overloaded service. Which requests that service serves depends on
 * their tenants, priorities, deadlines and cancellations.
 */
function drawChain(seed: number): Generated {
  const random = new FuzzRandom(String(seed), "chain");
  const tiers = Array.from({ length: random.between(0, 2) }, () =>
    random.pick<Data>([
      { program: "load-balancer", serviceTime: "exponential(1ms)" },
      { program: "cache", ttl: "50ms", policy: {} },
      { serviceTime: "exponential(1ms)", concurrency: 50, cancellable: random.chance(0.7), policy: {} },
    ]),
  );
  const bottleneck = [
    { queueDiscipline: "fair" },
    { queueDiscipline: "priority" },
    { rateLimit: { rate: "15/s", per: "tenant" } },
  ][seed % 3];
  const chain = [
    ...tiers,
    { serviceTime: "exponential(15ms)", cancellable: true, policy: {}, ...bottleneck },
    { program: "single-node", nodes: 1 },
  ];
  const group = (settings: Data): Data => ({
    calls: "s0",
    keys: 20,
    policy: { timeout: "80ms", propagateDeadline: seed % 2 === 0, propagateCancellation: seed % 4 !== 0 },
    ...settings,
  });
  return {
    lightcone: 2,
    title: `Chain ${seed}`,
    seed,
    services: Object.fromEntries(
      chain.map((system, index) => [
        `s${index}`,
        index + 1 < chain.length ? { ...system, calls: `s${index + 1}` } : system,
      ]),
    ),
    clients: {
      named: group({ rate: "60/s", count: 2, tenant: "gold", priority: 1 }),
      unnamed: group({ rate: "90/s", count: 3 }),
    },
    network: { latency: "1ms" },
    faults: [],
    checks: ["linearizable", "at-most-once"],
    metrics: [`requests-expired of s${tiers.length}`, `utilization of s${tiers.length}`],
    run: { until: "600ms" },
  };
}

function observe(data: Data): Data {
  const run = runToEnd(data);
  const history = valuesOf(run.cluster.history).map(({ timeUs, node, type, f, key, value, error }) =>
    JSON.stringify([timeUs, run.cluster.nameOf(node), type, f, key, value, error]),
  );
  return { history, verdicts: verdictsOf(run), metrics: evaluate(run).metrics };
}

const chains = Array.from({ length: scaledRuns(60) }, (_, seed) => withFaults(drawChain(seed), 400));

/** Generated graphs without random loss or delay, which would affect the proxy's links differently from the original one. */
const graphs = Array.from({ length: scaledRuns(400) }, (_, index): Generated => ({
  ...drawScenario(200_000 + index),
  network: { latency: "1ms" },
  faults: [],
}))
  .filter((data) => tryParse(data) !== undefined)
  .map((data, index) => withFaults(index % 2 === 0 ? data : withSingleReplicas(data), 1_200));

/** Reduces each system other than a store to one node if the scenario stays valid, so that more edges can be compared. */
function withSingleReplicas(data: Generated): Generated {
  let result = data;
  for (const [name, system] of Object.entries(data.services)) {
    if (stores.some((store) => store.name === system["program"])) continue;
    const reduced = withValueAt(
      result,
      ["services", name, "nodes" in system ? "nodes" : "replicas"],
      1,
    ) as Generated;
    if (tryParse(reduced) !== undefined) result = reduced;
  }
  return result;
}

function nodeCount({ nodes, replicas }: Data): unknown {
  return nodes ?? replicas;
}

/** Returns a scenario in which one client at a time calls a store, so that no operation fails because of a conflict. */
function storeScenario(store: Data, clients: Data): Generated {
  return {
    lightcone: 2,
    title: "A store",
    services: { db: store },
    clients: {
      app: { calls: "db", from: "1s", rate: "20/s", arrivals: "constant", until: "2s", ...clients },
    },
    network: { latency: "1ms" },
    faults: [],
    run: { until: "4s" },
  };
}

/** Every store with every kind of workload that it supports. */
const workloads = stores.flatMap((store) =>
  (store.fields["crdt"]?.enum?.map((crdt) => ({ crdt })) ?? [{}]).flatMap((options) =>
    (store.program.server?.workloads?.(store.options.parse(options)) ?? ["key-value"])
      .filter((kind) => kind !== "write-then-read")
      .map((kind) => ({
        name: `${store.name} ${JSON.stringify(options)} with the workload ${kind}`,
        data: storeScenario(systemOf(store, options), {
          kind,
          ...(kind === "key-value" && { mix: { read: 1, write: 1 } }),
        }),
      })),
  ),
);

/** For each store that honors session tokens, options that allow stale reads if a client sends no token. */
const STALE_READS: Readonly<Record<string, Data>> = {
  causal: {},
  "primary-backup": { reads: "any", mode: "async" },
  quorum: { r: 1, w: 1 },
};

/** Returns a scenario in which a load balancer spreads a session over replicas that lag behind each other. */
function sessions(program: string, session: string): Generated {
  const data = storeScenario({ program, options: STALE_READS[program] }, {});
  return {
    ...data,
    services: { lb: { program: "load-balancer", calls: "db" }, ...data.services },
    network: { latency: "1ms", links: [{ between: ["db", "db"], latency: "40ms" }] },
    clients: {
      app: { calls: "lb", from: "1s", thinkTime: "5ms", until: "3s", mix: { read: 2, write: 1 }, session },
    },
    checks: ["read-your-writes", "monotonic-reads"],
  };
}

describe.each(proxies)("inserting a zero-cost $name", ({ proxy }) => {
  it("into any edge of an overloaded chain does not change the responses or the work done", () => {
    for (const data of chains) {
      const expected = observe(data);
      for (const edge of edgesOf(data))
        expect(observe(insert(data, edge, proxy)), JSON.stringify([edge, data])).toEqual(expected);
    }
  });

  it("into any edge of a generated graph changes no verdict", () => {
    let compared = 0;
    for (const data of graphs) {
      const expected = verdictsOf(runToEnd(data));
      // Whether a weak store shows an anomaly can depend on how it breaks ties between sessions, which a service renames.
      for (const name of Object.keys(expected))
        if (expected[name] === "invalid") expected[name] = expect.stringMatching(/valid$/);
      // With several nodes, the proxy chooses among them differently, which can expose or hide an anomaly.
      for (const edge of edgesOf(data).filter(({ to }) => nodeCount(data.services[to]!) === 1)) {
        const inserted = insert(data, edge, proxy);
        // A setting such as `target` or `weights` can name a node of the former callee.
        if (tryParse(inserted) === undefined) continue;
        expect.soft(verdictsOf(runToEnd(inserted)), JSON.stringify([edge, data])).toEqual(expected);
        compared++;
      }
    }
    expect(compared).toBeGreaterThan(graphs.length / 2);
  });

  it.each(workloads)("in front of $name changes no verdict and fails no operation", ({ data }) => {
    const [direct, behind] = [runToEnd(data), runToEnd(insert(data, edgesOf(data)[0]!, proxy))];
    const guaranteed = Object.entries(verdictsOf(direct)).filter(([, verdict]) => verdict === "valid");
    expect(Object.keys(verdictsOf(behind))).toEqual(Object.keys(verdictsOf(direct)));
    expect(verdictsOf(behind)).toMatchObject(Object.fromEntries(guaranteed));
    expect(evaluate(behind).operations.ok).toBeGreaterThan(10);
    expect(evaluate(behind).operations).toEqual(evaluate(direct).operations);
  });

  it.each(Object.keys(STALE_READS))("in front of %s keeps the guarantees of session tokens", (store) => {
    const [without, withTokens] = [sessions(store, "none"), sessions(store, "token")];
    for (const edge of edgesOf(withTokens)) {
      const run = runToEnd(insert(withTokens, edge, proxy));
      expect(verdictsOf(run)).toEqual({ "read-your-writes": "valid", "monotonic-reads": "valid" });
      expect(evaluate(run).operations.ok).toBeGreaterThan(10);
    }
    const control = runToEnd(insert(without, edgesOf(without)[0]!, proxy));
    expect(verdictsOf(control)).toMatchObject({ "read-your-writes": "invalid" });
  });
});

it.each([
  { drops: "cancellations", settings: { cancellable: false } },
  { drops: "deadlines", settings: { policy: { propagateDeadline: false } } },
])("detects a service that drops $drops", ({ settings }) => {
  const isChanged = (data: Generated): boolean =>
    !isDeepEqual(
      observe(insert(data, edgesOf(data)[0]!, { ...PROXIES["service"], ...settings })),
      observe(data),
    );
  expect(chains.some(isChanged)).toBe(true);
});
