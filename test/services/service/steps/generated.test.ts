import * as fc from "fast-check";
import { expect, it } from "vitest";
import { Cluster } from "../../../../src/runtime/index.ts";
import { compileUntil } from "../../../../src/scenario/run/run.ts";
import { open } from "../../../scenario/open.ts";
import { scaledRuns } from "../../../thorough.ts";
import { leaksOf } from "./harness.ts";

const action = fc.constantFrom<object>(
  { serviceTime: "exponential(3ms)" },
  { serviceTime: "2ms", errorRate: "40%" },
  { errorRate: "30%" },
  { call: "b.get" },
  { call: "b.put" },
  { call: "b.put", policy: { timeout: "4ms", bulkhead: { maxConcurrent: 1, queueSize: 2 } } },
  { call: "db.read" },
  { call: "db.write", delete: true },
  { steps: ["db.read", { ifValue: "missing", call: "b.put" }, { ifValue: "present", serviceTime: "1ms" }] },
  { update: "db", write: "cas", maxAttempts: 2 },
);

const modifier = fc.constantFrom<object>(
  { pool: "p" },
  { pool: "lazy" },
  { lock: "mutex" },
  { lock: "mutex", lockMode: "shared" },
  { lock: "mutex", acquireTimeout: "3ms" },
  { lock: "lease" },
  { idempotent: true },
  { repeat: 2 },
  { repeat: 3, concurrency: 2 },
  { cache: { ttl: "20ms", refreshAhead: "20%" } },
  { probability: "70%" },
  { flag: "f" },
  { unlessFlag: "g" },
  { keys: 2 },
);

function step(depth: number): fc.Arbitrary<object> {
  const inner = depth === 0 ? action : step(depth - 1);
  const list = fc.array(inner, { minLength: 2, maxLength: 3 });
  const body = fc.oneof(action, fc.record({ steps: list }), fc.record({ parallel: list }));
  const recovery = fc.oneof(fc.constant({}), fc.constant({ optional: true }), fc.record({ fallback: inner }));
  return fc
    .tuple(body, recovery, fc.array(modifier, { maxLength: 2 }))
    .map(([first, second, modifiers]) => Object.assign({}, first, second, ...modifiers) as object)
    .filter((one) => !("cache" in one) || !/put|update|delete|idempotent/.test(JSON.stringify(one)))
    .filter((one) => !("lockMode" in one && "lock" in one && one.lock === "lease"));
}

const saga = fc.record({
  saga: fc.constant("order"),
  durable: fc.boolean(),
  steps: fc.array(fc.record({ steps: step(0), compensate: fc.constant("b.put") }), {
    minLength: 1,
    maxLength: 3,
  }),
});

const options = fc.record(
  {
    concurrency: fc.integer({ min: 1, max: 6 }),
    blocking: fc.boolean(),
    cancellable: fc.constant(true),
    cores: fc.constant(1),
    queueTimeout: fc.constant("20ms"),
    coldStart: fc.constant("3ms"),
    cpuPerEvent: fc.constant("50us"),
    pauses: fc.constant({ interval: "1s", duration: "5ms" }),
  },
  { requiredKeys: ["concurrency"] },
);

const fault = fc
  .tuple(
    fc.integer({ min: 1, max: 200 }),
    fc.constantFrom<object>(
      ...["s", "b", "db"].flatMap((node) => [
        { crash: node, for: "10ms" },
        { pause: node, for: "30ms" },
      ]),
      { cut: ["db", "s"], for: "20ms" },
      { reconfigure: "s", to: { concurrency: 1 } },
      { reconfigure: "s", to: { concurrency: 8, serviceTime: "1ms" } },
    ),
  )
  .map(([ms, kind]) => ({ at: `${ms}ms`, ...kind }));

const scenario = fc.record({
  endpoints: fc.record({
    one: step(1),
    two: fc.oneof(saga, fc.record({ parallel: fc.tuple(saga, step(0)) })),
  }),
  service: options,
  faults: fc.array(fault, { maxLength: 4 }),
  network: fc.constantFrom({}, { duplicate: "20%", loss: "3%" }, { connections: {} }),
  timeout: fc.constantFrom("8ms", "40ms", "300ms"),
  propagateDeadline: fc.boolean(),
});

it("releases every slot, connection, lock and task after running random steps under faults", async () => {
  await fc.assert(
    fc.property(scenario, ({ endpoints, service, faults, network, timeout, propagateDeadline }) => {
      const acquireTimeout = "15ms";
      const text = JSON.stringify({
        lightcone: 2,
        title: "Random steps",
        network: { latency: "uniform(0ms, 2ms)", ...network },
        services: {
          s: {
            ...service,
            endpoints: { ...endpoints, direct: ["b.get", "db.read"] },
            policy: { timeout: "15ms" },
            flags: { f: "50%", g: "30%" },
            disk: { fsyncLatency: "1ms" },
            pools: { p: { size: 2, acquireTimeout }, lazy: { size: 2, acquireTimeout, connectTime: "3ms" } },
            locks: {
              mutex: { perKey: true, acquireTimeout },
              lease: { store: "db", ttl: "20ms", renewInterval: "4ms", retryInterval: "5ms", acquireTimeout },
            },
          },
          b: {
            concurrency: 20,
            cancellable: true,
            endpoints: {
              get: { serviceTime: "exponential(3ms)", errorRate: "20%", readOnly: true },
              put: { serviceTime: "exponential(2ms)", errorRate: "20%", idempotent: true },
            },
          },
          db: { program: "single-node" },
        },
        clients: {
          c: {
            calls: "s",
            rate: "60/s",
            until: "250ms",
            mix: { one: 2, two: 1 },
            policy: { timeout, propagateDeadline, propagateCancellation: true, retry: { maxAttempts: 2 } },
          },
        },
        faults,
        run: { until: "60s" },
      });
      const cluster = Cluster.create({ ...compileUntil(open(text), "1"), recordsSpans: true }, "1", "off");
      cluster.run(Infinity, Infinity);
      expect(leaksOf(cluster)).toEqual([]);
      const spans = cluster.recorder.spans!.all();
      expect(spans.filter(({ kind, end }) => kind !== "server" && end === undefined)).toEqual([]);
    }),
    { numRuns: scaledRuns(500), seed: 24 },
  );
});
