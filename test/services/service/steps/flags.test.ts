import { expect, it } from "vitest";
import { formatInputError, valuesOf } from "../../../../src/base/index.ts";
import { createRun, parseScenario, warningsOf } from "../../../../src/scenario/index.ts";
import { simulate, textOf, type Setup } from "../../../controllers/scenario.ts";
import { open } from "../../../scenario/open.ts";

const FAILS_IF_ON = "endpoints: { get: { flag: f, errorRate: 100% } }";
const setFlag = (at: string, share: string): string =>
  `{ at: ${at}, reconfigure: shop, to: { flags: { f: ${share} } } }`;

/** Returns the keys or clients whose requests failed in each period of 10 s, and checks that each had one outcome. */
function failedUnits(setup: Setup, unit: "key" | "node"): Set<unknown>[] {
  const run = createRun(open(textOf(setup)));
  run.advance();
  const history = valuesOf(run.cluster.history).filter(({ type }) => type !== "invoke");
  return [0, 10e6, 20e6].map((fromUs) => {
    const period = history.filter(({ timeUs }) => timeUs > fromUs + 1e5 && timeUs < fromUs + 10e6);
    const failed = new Set(period.filter(({ type }) => type !== "ok").map((entry) => entry[unit]));
    expect(period.filter((entry) => entry.type === "ok" && failed.has(entry[unit]))).toEqual([]);
    return failed;
  });
}

it.each([
  ["key", "keys: 200"],
  ["tenant", "count: 200"],
] as const)("is sticky per %s, and stays on as its percentage grows", (stickiness, units) => {
  const [low, high, off] = failedUnits(
    {
      shop: `replicas: 3, flags: { f: 20% }, flagStickiness: ${stickiness}, ${FAILS_IF_ON}`,
      others: "lb: { program: load-balancer, calls: shop }",
      users: `calls: lb, rate: 300/s, mix: { get: 1 }, ${units}`,
      faults: `${setFlag("10s", "60%")}, ${setFlag("20s", "0%")}`,
      until: "22s",
    },
    stickiness === "key" ? "key" : "node",
  );
  // Three standard deviations of the binomial distributions.
  expect(Math.abs(low!.size - 40)).toBeLessThan(17);
  expect(Math.abs(high!.size - 120)).toBeLessThan(21);
  expect([[...low!].filter((one) => !high!.has(one)), off!.size]).toEqual([[], 0]);
});

it("agrees between services on one flag, and is independent of other flags", () => {
  const { metrics } = simulate({
    shop: "flags: { f: 50%, g: 50% }, endpoints: { get: [{ flag: f, call: on }, { unlessFlag: f, call: off }, { flag: f, unlessFlag: g, call: both }] }, concurrency: 100",
    others:
      "on: { flags: { f: 50% }, endpoints: { get: { unlessFlag: f, errorRate: 100% } } }, off: { serviceTime: 0 }, both: { serviceTime: 0 }",
    users: "calls: shop, rate: 400/s, mix: { get: 1 }, keys: 100000",
    until: "10s",
    metrics: ["availability", "requests of shop", "requests of on", "requests of off", "requests of both"],
  });
  const [availability, all, ...parts] = metrics as [number, number, ...number[]];
  expect(availability).toBe(1);
  expect(parts.map((count) => count / all)).toEqual(
    [0.5, 0.5, 0.25].map((share): unknown => expect.closeTo(share, 1.3)),
  );
});

it.each([
  ["a scale-up", "{ at: 2s, scale: shop, to: 3 }", "shop3"],
  ["a rollout", "{ at: 2s, deploy: shop, version: v2 }", "shop.v2"],
  ["a crash", "{ at: 0.5s, crash: shop1, for: 2s }", "shop1"],
])("gives the new settings to a replica that starts after %s", (_, fault, replica) => {
  const { metrics } = simulate({
    shop: `maxReplicas: 3, versions: { v2: {} }, flags: { f: 0% }, ${FAILS_IF_ON}`,
    users: "calls: shop, rate: 50/s, mix: { get: 1 }",
    faults: `${setFlag("1s", "100%")}, ${fault}`,
    until: "6s",
    metrics: ["availability from 3s", `requests-failed of ${replica} from 3s`],
  });
  expect(metrics[0]).toBe(0);
  expect(metrics[1]).toBeGreaterThan(20);
});

const setupOf = (shop: string, faults = ""): string =>
  textOf({ shop, faults, users: "calls: shop, rate: 1/s, mix: { get: 1 }", until: "2s" });

it.each([
  [FAILS_IF_ON, "", 'unknown flag "f"'],
  [`flags: { f: 0% }, versions: { v2: { flags: {} } }, ${FAILS_IF_ON}`, "", 'unknown flag "f"'],
  [`flags: { f: 0%, g: 0% }, ${FAILS_IF_ON}`, setFlag("1s", "1%"), 'must also list "g"'],
  [`flags: { f: 0% }, ${FAILS_IF_ON}`, setFlag("1s", "1%, g: 1%"), 'unknown flag "g"'],
  ["flags: { f: 0% }, endpoints: { get: { flag: f, unlessFlag: f, serviceTime: 1ms } }", "", "must differ"],
])("rejects { %s } with the faults [%s]", (shop, faults, expected) => {
  const parsed = parseScenario(setupOf(shop, faults), "shop.yaml");
  expect(parsed.ok || formatInputError(parsed.error[0]!)).toContain(expected);
});

it("warns about a flag that no step tests", () => {
  const warnings = warningsOf(
    open(setupOf(`flags: { f: 0%, g: 5% }, ${FAILS_IF_ON}`, setFlag("1s", "1%, g: 5%"))),
  );
  expect(JSON.stringify(warnings)).toContain("no step has `flag: g`");
  expect(JSON.stringify(warnings)).not.toContain("flag: f");
});
