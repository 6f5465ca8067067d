import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { Run } from "../../../src/scenario/index.ts";
import { runOf } from "./transactional-run.ts";
import { scaledRuns } from "../../thorough.ts";
import { evaluate } from "../../scenario/open.ts";

const levels = [
  ...["read-uncommitted", "read-committed", "repeatable-read", "snapshot-isolation", "serializable"].map(
    (isolation) => [isolation, "pessimistic"],
  ),
  ["serializable", "optimistic"],
] as [string, string][];

/**
 * The consistency model that an isolation level must satisfy, if the names differ. Two-phase locking also respects
 * real-time order. With scans, the checker cannot decide repeatable read.
 */
const promised: Readonly<Record<string, string>> = {
  serializable: "strict-serializable",
  "repeatable-read": "read-committed",
};

/**
 * Registers do not reveal the order of writes, and searching for an order that satisfies snapshot isolation is too
 * slow.
 */
const stylesUnder = (isolation: string): readonly string[] =>
  isolation === "snapshot-isolation" ? ["list-append"] : ["list-append", "rw-register"];

const workload = {
  clients: fc.constantFrom(2, 5),
  thinkTime: fc.constant("exponential(3ms)"),
  keys: fc.constantFrom(2, 4),
  length: fc.constantFrom([1, 3], [2, 5]),
  mix: fc.constantFrom({ read: 1, write: 1 }, { read: 1, write: 2, scan: 1 }),
  scan: fc.constantFrom({ length: 3 }, { pageSize: 1 }, { pageSize: 2, pagination: "offset" }),
  target: fc.constantFrom("leader-hint", "random"),
  policy: fc.record({
    preset: fc.constant("failover"),
    timeout: fc.constantFrom("60ms", "400ms"),
    deadline: fc.constant("600ms"),
  }),
  until: fc.constant("1500ms"),
};

const more = fc.record({
  network: fc.record({
    latency: fc.constantFrom("1ms", "lognormal(5ms, 0.6)"),
    loss: fc.constantFrom(0, 0.05),
    duplicate: fc.constantFrom(0, 0.1),
  }),
  nemesis: fc.record({
    kinds: fc.constant(["crash", "pause", "disk-stall"]),
    every: fc.constantFrom("exponential(150ms)", "exponential(1s)"),
    quietPeriod: fc.constant("300ms"),
  }),
});

/** Returns the verdict expected if there is no violation. The check is not applicable if no operation succeeded. */
function unbroken(run: Run): string {
  return evaluate(run).operations.ok === 0 ? "inapplicable" : "valid";
}

function verdictOf(run: Run, level: string): string {
  return evaluate(run).checks.find(({ name }) => name === level)!.verdict;
}

describe.each(levels)("%s, %s", (isolation, concurrencyControl) => {
  const level = promised[isolation] ?? isolation;

  it("holds despite crashes and lost or duplicated messages", async () => {
    const style = fc.constantFrom(...stylesUnder(isolation));
    await fc.assert(
      fc.property(fc.record({ ...workload, style }), more, fc.nat(1000), (clients, trouble, seed) => {
        const checks = [level, "transactional/*"];
        const options = { isolation, concurrencyControl, operationTime: "exponential(2ms)" };
        const run = runOf({ options, workload: clients, more: { ...trouble, checks } }, String(seed));
        expect(verdictOf(run, level)).toBe(unbroken(run));
        expect(run.cluster.violations).toEqual([]);
      }),
      { numRuns: scaledRuns(25) },
    );
  });
});

describe("a level stronger than the configured one", () => {
  it.each([
    ["read-uncommitted", "read-committed"],
    ["read-committed", "read-atomic"],
    ["read-committed", "snapshot-isolation"],
    ["snapshot-isolation", "serializable"],
    ["snapshot-isolation", "repeatable-read"],
  ])("is violated: %s does not provide %s", (isolation, stronger) => {
    const clients = {
      style: "list-append",
      clients: 5,
      thinkTime: "exponential(3ms)",
      keys: 3,
      length: [2, 4],
    };
    const options = { isolation, operationTime: "exponential(2ms)" };
    const run = runOf({ options, workload: clients, more: { checks: [stronger] } });
    expect(verdictOf(run, stronger)).toBe("invalid");
  });
});
