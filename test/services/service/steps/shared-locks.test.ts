import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { scaledRuns } from "../../../thorough.ts";
import { metricsOf, runOf } from "../../harness.ts";
import { cancelAfter, simulate } from "./harness.ts";

const service = (
  exclusive = "",
): string => `concurrency: 99, cancellable: true, locks: { m: {} }, endpoints: {
  long: { lock: m, lockMode: shared, serviceTime: 100ms },
  get: { lock: m, lockMode: shared, serviceTime: 10ms },
  put: { lock: m, serviceTime: 7ms${exclusive} } }`;

describe("a shared lock", () => {
  it("starts each step once it has arrived and all earlier conflicting steps have ended", async () => {
    const DURATIONS_MS = { long: 100, get: 10, put: 7 };
    const arrival = fc.tuple(fc.integer({ min: 1, max: 30 }), fc.constantFrom("long", "get", "put"));
    await fc.assert(
      fc.property(fc.array(arrival, { minLength: 1, maxLength: 12 }), (arrivals) => {
        const steps: { atMs: number; endMs: number; endpoint: string }[] = [];
        for (const [gapMs, endpoint] of arrivals) {
          const atMs = (steps.at(-1)?.atMs ?? 0) + gapMs;
          const conflicts = steps.filter((one) => one.endpoint === "put" || endpoint === "put");
          const startMs = Math.max(atMs, ...conflicts.map(({ endMs }) => endMs));
          steps.push({ atMs, endMs: startMs + DURATIONS_MS[endpoint], endpoint });
        }
        const requests = steps.map(({ atMs, endpoint }) => `${atMs} ${endpoint}`);
        const { received, leaks } = simulate({ s: service(), requests });
        expect(received("s")).toEqual(steps.map((one) => `${one.endpoint} ${one.atMs}-${one.endMs}`));
        expect(leaks).toEqual([]);
      }),
      { numRuns: scaledRuns(60), seed: 1 },
    );
  });

  it("admits the shared waiters up to the next exclusive one when an exclusive waiter times out", () => {
    const requests = ["0 long", "1 put", "2 get", "3 get", "9 put", "10 get"];
    expect(simulate({ s: service(", acquireTimeout: 20ms"), requests })).toMatchObject({
      responses: ["fail 21 lock-timeout", "fail 29 lock-timeout", "ok 31", "ok 31", "ok 39", "ok 100"],
      leaks: [],
    });
  });

  it("stays held until its last holder is canceled", () => {
    const requests = ["0 long", "10 long", "20 put"];
    const { received, leaks } = simulate({ s: service(), requests, policy: cancelAfter(30) });
    expect([received("s").at(-1), leaks]).toEqual(["put 20-47", []]);
  });

  it("is free after a restart", () => {
    const faults = "{ at: 10ms, crash: s, for: 10ms }";
    const { responses } = simulate({ s: service(), requests: ["0 long", "1 long", "30 put"], faults });
    expect(responses[0]).toBe("ok 37");
  });

  it.each([
    // The readers hold the lock from 1 s to 5 s, and the writer from then until 6 s.
    ["", [0.5, 0.2]],
    // The node is up for 8 s, and the lock is held from 1 s to 3.5 s.
    ["faults: [{ at: 3500ms, crash: s, for: 2s }]", [2.5 / 8, 0.05]],
  ])("counts overlapping holders once in its utilization %s", (faults, expected) => {
    const s = `s: { concurrency: 9, locks: { m: {} }, endpoints: { get: { lock: m, lockMode: shared, serviceTime: 3s }, put: { lock: m, serviceTime: 1s } } }`;
    const steps = ["get", "get", "put"].map(
      (call, at) => `{ at: ${at + 1}s, client: c${at + 1}, call: ${call} }`,
    );
    const clients = `c: { calls: s, count: 3, policy: {}, script: [${steps.join(", ")}] }`;
    const names = ["resource-utilization of s", "resource-waiters mean of s"];
    expect(metricsOf(names, s, clients, faults, "10s")).toEqual(expected);
  });

  it("is reported as deadlocked exactly if a request never ends", async () => {
    const hold = fc.oneof(
      fc.record({
        lock: fc.constantFrom("a", "b"),
        lockMode: fc.constantFrom("shared", "shared", "exclusive"),
      }),
      fc.constant({ pool: "p" }),
    );
    const request = fc.tuple(hold, hold, fc.integer({ min: 1, max: 9 }));
    const verdicts = new Set<string>();
    await fc.assert(
      fc.property(fc.array(request, { minLength: 2, maxLength: 6 }), (requests) => {
        const endpoints = requests.map(([outer, inner, ms], index) => {
          const steps = [{ serviceTime: `${ms}ms` }, { ...inner, serviceTime: "3ms" }];
          return `e${index}: ${JSON.stringify({ ...outer, steps })}`;
        });
        const s = `s: { concurrency: 9, locks: { a: {}, b: {} }, pools: { p: 2 }, endpoints: { ${endpoints.join(", ")} } }`;
        const calls = requests.map((_, at) => `{ at: ${at}ms, client: c${at + 1}, call: e${at} }`);
        const run = runOf(
          s,
          `c: { calls: s, count: ${calls.length}, policy: {}, script: [${calls.join(", ")}] }`,
        );
        const { verdict } = run.result().checks.find(({ name }) => name === "no-deadlock")!;
        expect(verdict).toBe(run.cluster.history.length < 2 * requests.length ? "invalid" : "valid");
        verdicts.add(verdict);
      }),
      { numRuns: scaledRuns(150), seed: 2 },
    );
    expect(verdicts.size).toBe(2);
  });
});

describe("a step's `acquireTimeout`", () => {
  it.each([
    ["pools: { p: { size: 1, acquireTimeout: 5ms } }", "pool: p", "pool-timeout"],
    ["locks: { m: { acquireTimeout: 1s } }", "lock: m", "lock-timeout"],
    ["locks: { m: { store: db, acquireTimeout: 5ms } }", "lock: m", "lock-timeout"],
  ])("replaces that of %s", (options, hold, error) => {
    const s = `concurrency: 9, ${options}, endpoints: { go: { ${hold}, acquireTimeout: 20ms, serviceTime: 50ms } }`;
    expect(simulate({ s, requests: ["0 go", "1 go"] })).toMatchObject({
      responses: [`fail 21 ${error}`, "ok 50"],
      leaks: [],
    });
  });
});
