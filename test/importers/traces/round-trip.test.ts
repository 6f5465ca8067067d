/** Exports the traces of generated systems, and imports them again. */
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { reachable } from "../../../src/base/index.ts";
import { createRun, type Scenario } from "../../../src/scenario/index.ts";
import { open } from "../../scenario/open.ts";
import { createExportInput, exportText } from "../../session/exports/export-input.ts";
import { imported } from "./recording.ts";

const SERVICES = ["front", "alpha", "beta", "gamma", "delta", "omega"];
const ENDPOINTS = ["get", "put"];

/** A step of a service that can call only those after it. */
function stepOf(index: number): fc.Arbitrary<unknown> {
  const target = fc
    .tuple(fc.constantFrom(...SERVICES.slice(index + 1)), fc.constantFrom(...ENDPOINTS))
    .map((parts) => parts.join("."));
  return fc.oneof(
    target,
    fc.record({ parallel: fc.uniqueArray(target, { minLength: 2, maxLength: 2 }) }),
    fc.record({ call: target, repeat: fc.integer({ min: 2, max: 3 }) }),
    fc.record({ call: target, probability: fc.constant("50%") }),
    fc.constant(index < 2 ? "jobs" : { serviceTime: "1ms" }),
  );
}

const work = fc.integer({ min: 2, max: 20 }).map((ms) => ({ serviceTime: `lognormal(${ms}ms, 0.3)` }));

const system = fc.tuple(
  ...SERVICES.map((_, index) => {
    const calls =
      index === SERVICES.length - 1
        ? fc.constant([])
        : fc.array(stepOf(index), { minLength: Number(index === 0), maxLength: 2 });
    const steps = fc.tuple(work, calls).map(([first, rest]) => [first, ...rest]);
    return fc.record({
      replicas: fc.integer({ min: 1, max: 2 }),
      concurrency: fc.constant(1_000),
      policy: fc.constant({ timeout: "10s" }),
      endpoints: fc.record({ get: steps, put: steps }),
    });
  }),
);

/** Returns the calls that each endpoint makes to each other per request, with queues left out. */
function callGraphOf({ written }: Scenario): Map<string, number> {
  const { services, clients } = written as Record<string, Record<string, Record<string, never>>>;
  const resolve = (target: string): string => {
    const [service, endpoint] = target.split(".") as [string, string?];
    const { consumer, endpoints = {} } = services![service]!;
    return consumer === undefined ? `${service}.${endpoint ?? Object.keys(endpoints)[0]}` : resolve(consumer);
  };
  const callsOf = (step: unknown, times: number): [string, number][] => {
    if (typeof step === "string") return [[resolve(step), times]];
    if (Array.isArray(step)) return step.flatMap((one) => callsOf(one, times));
    const { call, parallel, steps, repeat = 1, probability = "100%" } = step as Record<string, never>;
    return callsOf(call ?? parallel ?? steps ?? [], (times * repeat * Number.parseFloat(probability)) / 100);
  };
  const graph = new Map<string, number>();
  const reached = new Set(Object.keys(clients!["users"]!["mix"]!).map((endpoint) => `front.${endpoint}`));
  for (const from of reached) {
    const [service, endpoint] = from.split(".") as [string, string];
    for (const [to, times] of callsOf(services![service]!["endpoints"]![endpoint], 1)) {
      graph.set(`${from} → ${to}`, (graph.get(`${from} → ${to}`) ?? 0) + times);
      reached.add(to);
    }
  }
  return graph;
}

it("recovers the call graph of 100 generated systems", async () => {
  const property = fc.property(system, async (services) => {
    const all: Record<string, unknown> = {
      ...Object.fromEntries(SERVICES.map((name, at) => [name, services[at]])),
      jobs: { program: "queue", consumer: "worker.process-jobs", prefetch: 100 },
      worker: { concurrency: 100, endpoints: { "process-jobs": [{ serviceTime: "5ms" }, "omega.put"] } },
    };
    const used = reachable(["front"], (name) =>
      Object.keys(all).filter((other) => JSON.stringify(all[name]).includes(`"${other}`)),
    );
    const text = JSON.stringify({
      lightcone: 2,
      title: "Generated",
      services: Object.fromEntries(Object.entries(all).filter(([name]) => used.has(name))),
      clients: {
        users: {
          calls: "front",
          rate: "20/s",
          until: "10s",
          mix: { get: 1, put: 1 },
          policy: { timeout: "10s" },
        },
      },
      run: { until: "15s" },
    });
    const file = exportText("otlp", createExportInput("1", text)).replace('"lightcone.run"', '"removed"');
    const { scenario } = await imported([file]);
    const [expected, found] = [callGraphOf(open(text)), callGraphOf(scenario)];
    expect([...found.keys()].sort()).toEqual([...expected.keys()].sort());
    // A probability is measured from as few as 10 requests, so only certain calls have exact counts.
    const hasChance = (edge: string): boolean => {
      const [service, endpoint] = edge.split(/[. ]/) as [string, "get"];
      return JSON.stringify(services[SERVICES.indexOf(service)]?.endpoints[endpoint] ?? "").includes(
        "probability",
      );
    };
    for (const [edge, times] of expected)
      if (!hasChance(edge)) expect([edge, found.get(edge)]).toEqual([edge, times]);
    expect(createRun(scenario, { untilUs: 1e6 }).advance()).toBe("done");
  });
  await fc.assert(property, { numRuns: 100, seed: 1, endOnFailure: true });
}, 300_000);
