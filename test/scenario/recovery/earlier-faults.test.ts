import { expect, it } from "vitest";
import { createRun, type Recovery } from "../../../src/scenario/index.ts";
import { isThorough, scaledRuns } from "../../thorough.ts";
import { open } from "../open.ts";
import { generateGraph } from "./graphs.ts";

const RESOLUTION_US = 100_000;
const USERS = { calls: "s", rate: "50/s", policy: { timeout: "1s" } };
const BLIP = { at: "1ms", pause: "s1", for: "10ms" };
const SLOW = { at: "20s", "slow-node": "s1", factor: 20 };

function simulate(scenario: object): Recovery {
  const run = createRun(open(JSON.stringify(scenario)), { record: "least", analyzesRecovery: true });
  run.advance();
  return run.result().recovery!;
}

function recoveryOf(faults: readonly object[], clients: object = { p: USERS }): Recovery {
  const services = { s: { serviceTime: "10ms", concurrency: 50 } };
  return simulate({ lightcone: 2, title: "t", services, clients, faults, run: { until: "80s" } });
}

const change = (at: string, to: object): object => ({ at, reconfigure: "s", to });

it.each([SLOW, change("20s", { serviceTime: "200ms" })])(
  "takes the baseline after an early fault for %j",
  (fault) => {
    expect(recoveryOf([BLIP, fault])).toMatchObject({
      kind: "not-recovered",
      reason: expect.stringContaining("up from 12 ms") as string,
    });
  },
);

it("is inconclusive if an early change leaves no baseline", () => {
  expect(recoveryOf([change("1ms", { concurrency: 60 }), SLOW])).toMatchObject({
    kind: "inconclusive",
    reason: expect.stringContaining("no baseline") as string,
  });
});

it.each(["200ms", "2s"])(
  "measures from the rollback of a release with a service time of %s, regardless of earlier harmless faults",
  (work) => {
    const release = [change("30s", { serviceTime: work }), change("40s", { serviceTime: "10ms" })];
    const alone = recoveryOf(release);
    if (alone.kind !== "recovered") throw new Error(alone.reason);
    expect(alone.faultEndUs).toBe(40e6);
    for (const earlier of [BLIP, change("5s", { maxInFlight: 9000 }), change("28s", { maxInFlight: 9000 })])
      expect(recoveryOf([earlier, ...release])).toEqual({
        ...alone,
        // The counts must be the same. A prefix says so if their time span may include the earlier fault.
        impact:
          alone.impact && (expect.toBeOneOf([alone.impact, `across all faults, ${alone.impact}`]) as string),
        faults: 2,
        ...(earlier !== BLIP && { hasLastingFault: true }),
      });
  },
);

it("does not wait for the remaining operations of blocked clients", () => {
  const p = { calls: "s", count: 5, thinkTime: "50ms", maxOperations: 100, policy: {} };
  const faults = [
    { at: "3s", pause: "s1", for: "500ms" },
    { at: "3400ms", crash: "s1", for: "1s" },
  ];
  expect(recoveryOf(faults, { p })).toMatchObject({
    kind: "not-recovered",
    reason: expect.stringContaining("5 of 5 clients") as string,
  });
});

it.runIf(isThorough)(
  "never improves a verdict because of a harmless earlier fault",
  { timeout: 600_000 },
  () => {
    const improved = Array.from({ length: scaledRuns(100) }, (_, index) =>
      generateGraph(`graph-${index}`),
    ).flatMap((graph) => {
      const { services, faults, title } = graph as {
        services: { a: { concurrency: number } };
        faults: object[];
        title: string;
      };
      const alone = simulate(graph);
      if (alone.kind === "inconclusive") return [];
      return [
        { at: "1us", pause: "a1", for: "1us" },
        { at: "3s", reconfigure: "a", to: { concurrency: services.a.concurrency } },
      ].flatMap((earlier) => {
        const both = simulate({ ...graph, faults: [earlier, ...faults] });
        const isImproved =
          both.kind === "recovered" &&
          (alone.kind !== "recovered" || both.recoveryTimeUs < alone.recoveryTimeUs - RESOLUTION_US);
        return isImproved ? [JSON.stringify({ title, faults: [earlier, ...faults], alone, both })] : [];
      });
    });
    expect(improved).toEqual([]);
  },
);
