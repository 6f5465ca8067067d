import { describe, expect, it } from "vitest";
import { valuesOf } from "../../src/base/index.ts";
import { createRun, allMetrics, withValueAt } from "../../src/scenario/index.ts";
import { scaledRuns } from "../thorough.ts";
import { components, parse, servicesOf, systemOf, tryParse } from "./components.ts";
import { drawScenario, type Generated } from "./draw-scenario.ts";
import { format, type Data } from "./draw-value.ts";
import { evaluate } from "../scenario/open.ts";

/** With a constant latency, events at different nodes coincide, and the order of the systems legitimately breaks the tie. */
const NETWORK = { latency: "0.2ms..9ms" };

/** Returns everything that a run reports about the systems and clients of `subject`: history, verdicts and metrics. */
function observe(data: Data, subject?: Generated): Data {
  const scopes = subject && {
    replicas: Object.keys(subject.services),
    clients: Object.keys(subject.clients),
  };
  const requested = allMetrics().flatMap(({ name, scope }) => {
    if (scopes === undefined) return [name];
    return scope === undefined ? [] : [`${name} of ${scopes[scope].join(" ")}`];
  });
  // Only requests have a price, because an idle system would add replica hours.
  const run = createRun(parse({ ...data, prices: { millionRequests: 1 }, metrics: requested }));
  if (run.advance() === "budget") return { stoppedEarly: true };
  const { checks, metrics: values } = evaluate(run);
  const history = valuesOf(run.cluster.history).map(({ timeUs, node, type, f, key, value, error }) =>
    JSON.stringify([timeUs, run.cluster.nameOf(node), type, f, key, value, error]),
  );
  return {
    history,
    verdicts: Object.fromEntries(checks.map(({ name, verdict }) => [name, verdict])),
    // Sums over nodes follow the order of the systems, which can change their least significant bits.
    metrics: Object.fromEntries(
      Object.entries(values).map(([name, value]) => [name, value?.toPrecision(12)]),
    ),
  };
}

/** Generated scenarios, without the faults that select among all nodes by position. */
const generated = Array.from({ length: scaledRuns(1_200) }, (_, index): Generated => {
  const data = drawScenario(100_000 + index);
  return { ...data, network: NETWORK, faults: data.faults.filter((fault) => !("partition" in fault)) };
}).filter((data) => tryParse(data) !== undefined);

/** Each program with its default options under load, followed by whatever it needs to call. */
const defaults = components.map((component) => {
  // A monitor always calls another system. A registry does so only if it has a lease.
  const [call] =
    component.servesClients || component.calling === undefined
      ? []
      : component.calls(
          component.options.parse(component.options.safeParse({}).success ? {} : component.calling("s1")),
        );
  const isMonitor = call !== undefined;
  const accepts = call?.accepts;
  const data: Generated = {
    lightcone: 2,
    title: component.name,
    services: servicesOf([component, ...components.filter(({ program }) => accepts?.(program)).slice(0, 1)]),
    clients:
      component.servesClients || isMonitor
        ? { app: { calls: isMonitor ? "s1" : "s0", rate: "60/s", keys: 5 } }
        : {},
    network: NETWORK,
    faults: [{ at: "700ms", crash: "s01", for: "300ms" }],
    run: { until: "2s" },
  };
  // A registry is used through `discovery`, not through `calls`.
  const discovered = {
    services: {
      s0: { program: "registry", records: { s1: "s1" }, ttl: "100ms" },
      s1: { program: "service" },
    },
    clients: { app: { calls: "s1", discovery: "s0", rate: "60/s", keys: 5 } },
  };
  const managed = {
    services: { ...data.services, s1: { program: "primary-backup", options: { failover: "managed" } } },
  };
  const special: Readonly<Record<string, Partial<Generated>>> = {
    registry: discovered,
    backup: {
      services: {
        s0: { program: "backup", nodes: 1, options: { source: "s1", archiveInterval: "100ms" } },
        s1: { program: "single-node", nodes: 1 },
      },
    },
    sentinel: { services: { ...data.services, s1: { program: "redis" } } },
    "failover-manager": managed,
  };
  return {
    name: component.name,
    component,
    data: { ...data, ...special[component.name] },
  };
});

describe("reordering the systems", () => {
  it("changes no result of a generated scenario", () => {
    for (const data of generated.filter(({ services }) => Object.keys(services).length > 1)) {
      const reversed = { ...data, services: Object.fromEntries(Object.entries(data.services).toReversed()) };
      expect.soft(observe(reversed), JSON.stringify(data)).toEqual(observe(data));
    }
  });
});

describe("adding an idle system before the others", () => {
  /**
   * The idle system has ten nodes, so the IDs of the other nodes gain a digit. Its timer does not fire during the run.
   */
  const ping = components.find(({ name }) => name === "ping")!;
  const withIdle = (data: Generated): Data => ({
    ...data,
    services: { idle: systemOf(ping, { interval: "1h" }, 10), ...data.services },
  });

  it.each(defaults)("changes no result and no event count of $name", ({ data }) => {
    const [alone, second] = [observe(data), observe(withIdle(data))] as { metrics: Data }[];
    // Each idle node has one event: its start.
    const events = (Number(alone!.metrics["events"]) + 10).toPrecision(12);
    expect(second).toEqual({ ...alone, metrics: { ...alone!.metrics, events } });
  });

  it("changes no result of a generated scenario", () => {
    for (const data of generated.filter((_, index) => index % 2 === 0))
      expect.soft(observe(withIdle(data), data), JSON.stringify(data)).toEqual(observe(data, data));
  });

  it("changes no metric or check of a generated scenario if the idle system has clients", () => {
    // Written values and `write-then-read` keys contain the client's number, so histories are equal only up to
    // renaming.
    const hasFixedKeys = ({ clients }: Generated): boolean =>
      Object.values(clients).every(({ kind }) => kind !== "write-then-read");
    for (const data of generated.filter((one, index) => index % 2 === 1 && hasFixedKeys(one))) {
      const extended = {
        ...data,
        services: { idle: { program: "single-node" }, ...data.services },
        clients: { inactive: { calls: "idle", count: 2, rate: "1/s", maxOperations: 0 }, ...data.clients },
      };
      const [alone, second] = [observe(data, data), observe(extended, data)];
      expect.soft(second["metrics"], JSON.stringify(data)).toEqual(alone["metrics"]);
      // The idle store adds a default check, which is not applicable.
      const decided = ({ verdicts = {} }: Data): unknown =>
        Object.fromEntries(
          Object.entries(verdicts as Data).filter(([, verdict]) => verdict !== "inapplicable"),
        );
      expect.soft(decided(second), JSON.stringify(data)).toEqual(decided(alone));
    }
  });
});

describe("a neutral setting", () => {
  it.each(defaults)("such as an explicit default changes no result of $name", ({ component, data }) => {
    const path = component.isFlat === true ? ["services", "s0"] : ["services", "s0", "options"];
    const fields = [
      ...Object.entries(component.fields).map(([key, schema]) => ({ path: [...path, key], schema })),
      ...Object.entries(format.properties!["network"]!.properties!).map(([key, schema]) => ({
        path: ["network", key],
        schema,
      })),
    ];
    const expected = observe(data);
    const explicit = fields
      .filter(
        ({ path: at, schema }) =>
          schema.default !== undefined && !["calls", "consumer", "monitor", "latency"].includes(at.at(-1)!),
      )
      .map(({ path: at, schema }) => withValueAt(data, at, schema.default) as Data)
      // The parser rejects a setting that cannot have an effect.
      .filter((one) => tryParse(one) !== undefined);
    expect(explicit.length).toBeGreaterThan(0);
    for (const one of explicit) expect(observe(one), JSON.stringify(one)).toEqual(expected);
  });

  it.each(defaults.filter(({ component }) => component.isFlat === true))(
    "such as a wrong wall clock changes no result of $name",
    ({ data }) => {
      const skewed = withValueAt(data, ["services", "s0", "clocks"], {
        s01: { offset: "-5s", drift: "10%" },
      });
      expect(observe(skewed as Data)).toEqual(observe(data));
    },
  );

  /** Limits that are never reached and mechanisms that never trigger. */
  const INERT: readonly Data[] = [
    { cores: 2 },
    { warmUp: { duration: "1s" } },
    { coldStart: "0" },
    { maxInFlight: 100_000 },
    { queueSize: 100_000 },
    { rateLimit: { rate: "1000000/s", burst: 100_000 } },
    { queueTimeout: "1h" },
  ];

  it.each(INERT)("such as %j changes no result of an overloaded service", (setting) => {
    const overloaded = (settings: Data): Data => ({
      lightcone: 2,
      title: "Overload with cancellation",
      services: { api: { concurrency: 2, serviceTime: "exponential(20ms)", cancellable: true, ...settings } },
      clients: {
        app: { calls: "api", rate: "150/s", policy: { timeout: "100ms", propagateCancellation: true } },
      },
      network: NETWORK,
      run: { until: "3s" },
    });
    expect(observe(overloaded(setting))).toEqual(observe(overloaded({})));
  });
});

describe("adding an idle store with clients", () => {
  const stores = components.filter(({ servesClients, program }) => servesClients && program.store?.contents);
  const NEIGHBORS = ["single-node", "quorum", "abd"];

  // These metrics have no `of` clause, so they cover both stores.
  it.each(stores)("neither hides nor adds data loss in $name", (component) => {
    const report = (neighbor?: string): unknown => {
      const run = createRun(
        parse({
          lightcone: 2,
          title: component.name,
          services: { ...servicesOf([component]), ...(neighbor && { idle: { program: neighbor } }) },
          clients: {
            app: { calls: "s0", rate: "20/s", mix: { write: 1 }, keys: 100, until: "3s" },
            ...(neighbor && { inactive: { calls: "idle", rate: "0/s" } }),
          },
          network: NETWORK,
          faults: [
            { at: "1s", "disk-lose-writes": "s0", for: "3s" },
            { at: "3500ms", crash: "s0", for: "1s" },
          ],
          metrics: ["discarded-writes", "lost-updates"],
          run: { until: "8s" },
        }),
      );
      run.advance();
      const { metrics: values, summary, verdict } = evaluate(run);
      return { values, verdict, title: summary.title };
    };
    const alone = report();
    for (const neighbor of NEIGHBORS) expect.soft(report(neighbor), neighbor).toEqual(alone);
  });
});

it("an idle system with clients changes neither the verdict nor the loss counts of a generated scenario", () => {
  const counts = ["discarded-writes", "updates-undelivered", "updates-duplicated", "updates-reordered"];
  const report = (data: Data) => {
    const run = createRun(parse({ ...data, metrics: counts }));
    if (run.advance() === "budget") return undefined;
    return {
      ...run.result({ omitsRecovery: true }),
      hasUpdates: valuesOf(run.cluster.history).some(({ f }) => f !== "read"),
    };
  };
  for (const [index, data] of generated.entries()) {
    const alone = report(data);
    if (alone === undefined || alone.operations.invoke === 0) continue;
    const extended = report({
      ...data,
      services: { ...data.services, idle: { program: ["single-node", "abd", "service"][index % 3] } },
      clients: { ...data.clients, inactive: { calls: "idle", rate: "0/s" } },
    })!;
    expect.soft(extended.verdict, JSON.stringify(data)).toBe(alone.verdict);
    // The idle store can turn a null count into 0, or 0 into null if no client sends updates.
    if (alone.metrics["updates-undelivered"] !== null && alone.hasUpdates)
      expect.soft(extended.metrics, JSON.stringify(data)).toEqual(alone.metrics);
  }
});
