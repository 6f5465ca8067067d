import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { Run } from "../../../src/scenario/index.ts";
import { runOf } from "./spanner-run.ts";
import { scaledRuns } from "../../thorough.ts";

const workload = fc.record({
  style: fc.constantFrom("list-append", "rw-register"),
  clients: fc.constantFrom(2, 5),
  thinkTime: fc.constant("exponential(3ms)"),
  keys: fc.constantFrom(2, 3, 6),
  length: fc.constantFrom([1, 3], [2, 5]),
  target: fc.constantFrom("leader-hint", "random", "sticky"),
  policy: fc.record({
    preset: fc.constant("failover"),
    timeout: fc.constantFrom("60ms", "400ms"),
    deadline: fc.constant("800ms"),
  }),
  until: fc.constant("2s"),
});

const network = fc.record({
  latency: fc.constantFrom("1ms", "lognormal(5ms, 0.6)"),
  loss: fc.constantFrom(0, 0.05),
  duplicate: fc.constantFrom(0, 0.1),
  reorder: fc.constantFrom(0, 0.1),
});

const nemesis = fc.record({
  kinds: fc.constant(["crash", "pause", "partition", "cut", "disk-stall"]),
  every: fc.constantFrom("exponential(200ms)", "exponential(1s)"),
  quietPeriod: fc.constant("300ms"),
});

/** Clock offsets within the uncertainty bound of 10 ms. */
const offset = fc.integer({ min: -10, max: 10 }).map((ms) => ({ offset: `${ms}ms` }));
const clocks = fc.record({ n1: offset, n2: offset, n3: offset });

const options = { clockUncertainty: "10ms", timeout: "300ms", retransmitInterval: "50ms" };

/** Returns the verdict expected if there is no violation. The check is not applicable if no operation succeeded. */
function unbroken(run: Run): string {
  return run.result().operations.ok === 0 ? "inapplicable" : "valid";
}

function verdictOf(run: Run, level: string): string {
  return run.result().checks.find(({ name }) => name === level)!.verdict;
}

describe("under random faults", () => {
  it("histories are strictly serializable if clocks stay within their bound", async () => {
    await fc.assert(
      fc.property(workload, network, nemesis, clocks, fc.nat(1000), (clients, links, trouble, off, seed) => {
        const more = { network: links, nemesis: trouble, checks: ["strict-serializable", "spanner/*"] };
        const run = runOf({ options, clocks: off, workload: clients, more }, String(seed));
        expect(run.cluster.violations).toEqual([]);
        expect(verdictOf(run, "strict-serializable")).toBe(unbroken(run));
      }),
      { numRuns: scaledRuns(40) },
    );
  });

  it("histories without commit wait still follow timestamp order, which can differ from session order", async () => {
    await fc.assert(
      fc.property(workload, network, nemesis, clocks, fc.nat(1000), (clients, links, trouble, off, seed) => {
        const more = { network: links, nemesis: trouble, checks: ["repeatable-read", "spanner/*"] };
        const hasty = { ...options, commitWait: false };
        const lists = { ...clients, style: "list-append" };
        const run = runOf({ options: hasty, clocks: off, workload: lists, more }, String(seed));
        expect(run.cluster.violations).toEqual([]);
        expect(verdictOf(run, "repeatable-read")).toBe(unbroken(run));
      }),
      { numRuns: scaledRuns(40) },
    );
  });
});

describe("strict serializability and session order are violated", () => {
  const clients = { clients: 6, thinkTime: "exponential(3ms)", keys: 3, length: [1, 3], target: "random" };
  const far = { n1: { offset: "10ms" }, n2: { offset: "-10ms" } };

  it.each([
    [
      "without commit wait, though clocks keep their bound",
      far,
      { clockUncertainty: "10ms", commitWait: false },
    ],
    ["by clocks that do not keep their bound", far, { clockUncertainty: "0" }],
  ])("%s", (_why, off, chosen) => {
    const more = { checks: ["repeatable-read", "causal", "strict-serializable"] };
    const run = runOf({ options: chosen, clocks: off, workload: clients, more });
    expect(verdictOf(run, "repeatable-read")).toBe("valid");
    expect(verdictOf(run, "causal")).toBe("invalid");
    expect(verdictOf(run, "strict-serializable")).toBe("invalid");
  });
});
