import { describe, expect, it } from "vitest";
import { metricsOf, runOf } from "../harness.ts";

const COUNTS = ["requests of first", "requests of again"];

function servicesOf(steps: string): string {
  return `s: { concurrency: 10, policy: { timeout: 100ms, retry: { maxAttempts: 1 } }, endpoints: { use: [${steps}] } }
db: { program: redis, nodes: 1 }
first: { serviceTime: 200ms, concurrency: 10 }
again: { serviceTime: 1ms }`;
}

function callsOf(keys: string, times = Array.from(keys, (_, index) => index + 1)): string {
  const script = times.map(
    (at, index) => `{ at: ${at}s, client: c${index + 1}, call: use, key: ${keys[index]!} }`,
  );
  return `p: { calls: s, policy: { timeout: 5s }, count: [${times.map((_, index) => `c${index + 1}`).join(", ")}], script: [${script.join(", ")}] }`;
}

const CHARGE = "{ ifValue: missing, steps: [{ call: first, policy: { timeout: 1s } }, db.write, db.read] }";
const BRANCHES = `${CHARGE}, { ifValue: present, call: again }`;

describe("ifValue", () => {
  it("runs one branch for the first request of each key, and the other one for the rest", () => {
    expect(metricsOf(COUNTS, servicesOf(`db.read, ${BRANCHES}`), callsOf("xyxxy"))).toEqual([2, 3]);
  });

  it("repeats the work after the store has lost its data", () => {
    const faults = "faults: [{ at: 2.5s, crash: db, for: 100ms }]";
    expect(metricsOf(COUNTS, servicesOf(`db.read, ${BRANCHES}`), callsOf("xxxx"), faults)).toEqual([2, 2]);
  });

  it("repeats the work after a step has deleted the key", () => {
    const steps = `db.read, ${CHARGE}, { ifValue: present, steps: [again, { call: db.write, delete: true }] }`;
    expect(metricsOf(COUNTS, servicesOf(steps), callsOf("xxxxx"))).toEqual([3, 2]);
  });

  it("lets concurrent requests race between the read and the write", () => {
    expect(metricsOf(COUNTS, servicesOf(`db.read, ${BRANCHES}`), callsOf("xxx", [1, 1.1, 2]))).toEqual([
      2, 1,
    ]);
  });

  it("treats a failed optional read as missing, even after a read that found a value", () => {
    const steps = "db.write, db.read, { serviceTime: 600ms }, { call: db.read, optional: true }";
    const services = servicesOf(`${steps}, ${BRANCHES}`);
    expect(metricsOf(COUNTS, services, callsOf("x"))).toEqual([0, 1]);
    expect(metricsOf(COUNTS, services, callsOf("x"), "faults: [{ at: 1.5s, crash: db }]")).toEqual([1, 0]);
  });

  it.each([
    [BRANCHES, /must follow a step that reads/],
    [`db.delete, db.read, ${BRANCHES}`, /a delete is a kind of write/],
    [`{ call: db.read, delete: true }, ${BRANCHES}`, /"db.read" is not a write to a store/],
    [`{ call: again.write, delete: true }, db.read, ${BRANCHES}`, /"again.write" is not a write to a store/],
    [`db.read, { serviceTime: 1ms }, ${BRANCHES}`, /must follow a step that reads/],
    [`db.write, ${BRANCHES}`, /"db.write" is not a read of a store/],
    [`again.read, ${BRANCHES}`, /"again.read" is not a read of a store/],
    [`{ call: db.read, probability: 50% }, ${BRANCHES}`, /cannot have `probability`/],
    [`{ saga: order, steps: [db.read, ${BRANCHES}] }`, /a resumed saga does not remember/],
  ])("is rejected in [%s]", (steps, message) => {
    expect(() => runOf(servicesOf(steps), callsOf("x"))).toThrow(message);
  });
});
