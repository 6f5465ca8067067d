import { expect, it } from "vitest";
import { FuzzRandom } from "../../src/experiments/fuzz/random.ts";
import { callsBetween } from "../../src/scenario/index.ts";
import { scaledRuns } from "../thorough.ts";
import { checkRun } from "./check-run.ts";
import { tryParse } from "./components.ts";
import { drawScenario, type Generated } from "./draw-scenario.ts";
import type { Data } from "./draw-value.ts";

const RUNS = scaledRuns(1_000);

/** Makes the clients and services of a generated scenario use unreliable registries, and repoints one record. */
function drawDiscovery(seed: number): Generated | undefined {
  const base = drawScenario(seed);
  const parsed = tryParse(base);
  if (parsed === undefined) return undefined;
  const random = new FuzzRandom(String(seed), "discovery");
  const time = (max: number): string => `${random.between(0, max)}ms`;
  const resolver = (registry: string): Data => ({
    registry,
    timeout: `${random.between(1, 200)}ms`,
    maxAttempts: random.between(1, 3),
    ...random.pick([{}, { minTtl: time(300) }, { maxTtl: time(100) }]),
    ...(random.chance(0.5) && { serveStale: { responseTimeout: time(50), recheckInterval: time(300) } }),
  });
  const withResolver = (settings: Data): Data => ({
    ...settings,
    discovery: resolver(random.pick(["dns", "stub"])),
  });
  const calls = callsBetween(parsed.document);
  const isCaller = (name: string): boolean =>
    base.services[name]?.["program"] === "service" && calls.some(({ from }) => from === name);
  const names = calls.filter(({ from }) => from in base.clients || isCaller(from)).map(({ to }) => to);
  const records = Object.fromEntries(names.map((name) => [name, name]));
  const moved = random.pick(names);
  const services = Object.fromEntries(
    Object.entries(base.services).map(([name, settings]) => [
      name,
      isCaller(name) ? withResolver(settings) : settings,
    ]),
  );
  const hasStandby = services[moved]?.["program"] === "service";
  const data = {
    ...base,
    services: {
      ...services,
      ...(hasStandby && { standby: services[moved]! }),
      dns: {
        program: "registry",
        records,
        ttl: time(400),
        propagationDelay: time(100),
        serviceTime: time(20),
        queueSize: 3,
      },
      stub: { program: "registry", replicas: 2, discovery: resolver("dns"), resetTtl: random.chance(0.5) },
    },
    clients: Object.fromEntries(
      Object.entries(base.clients).map(([name, settings]) => [name, withResolver(settings)]),
    ),
    faults: [
      ...base.faults,
      {
        at: time(1_000),
        reconfigure: "dns",
        to: { records: { ...records, [moved]: hasStandby ? "standby" : [] } },
      },
      { at: "1100ms", reconfigure: "dns", to: { records } },
      {
        at: time(1_000),
        [random.pick(["crash", "pause", "isolate"])]: random.pick(["dns", "stub", "stub1"]),
        for: "400ms",
      },
    ],
  };
  return tryParse(data) === undefined ? undefined : data;
}

const drawn = Array.from({ length: RUNS }, (_, seed) => drawDiscovery(seed) ?? []).flat();

it("adds registries to many scenarios", () => {
  expect(drawn.length).toBeGreaterThan(RUNS / 4);
});

it("runs registries next to any component without a crash, a hang, a false violation or an impossible metric", () => {
  const failures = drawn.flatMap((data) =>
    checkRun(data).failures.map((failure) => `${failure}\n${JSON.stringify(data)}`),
  );
  expect(failures).toEqual([]);
}, 600_000);
