import { expect, it } from "vitest";
import { createRun, parseScenario, type Scenario, type SettingText } from "../../../src/scenario/index.ts";
import { applyChange } from "../../../src/session/branches/change.ts";

const TEXT = `lightcone: 2
title: Test
services: { api: { concurrency: 100, serviceTime: 5ms } }
clients: { users: { calls: api, rate: 20/s, mix: { read: 100 } } }
network: { latency: 1ms }
run: { until: 1s }
params: { serviceTime: { path: services.api.serviceTime, range: [1ms, 1s] } }
claims:
  - { description: "Requests are fast.", expect: "metric(latency p50) < 10ms" }
  - { description: "Slow work is fast.", with: { serviceTime: 50ms, clients.users.policy.timeout: 1s }, expect: "metric(latency p50) < 10ms" }
`;
const WITH: readonly SettingText[] = [
  ["services.api.serviceTime", "50ms"],
  ["clients.users.policy.timeout", "1s"],
];

function parse(set: readonly SettingText[]): Scenario {
  const parsed = parseScenario(TEXT, "test.yaml", { set });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
  return parsed.value;
}

it.each<[string, readonly SettingText[], string]>([
  ["a changed setting", [["serviceTime", "20ms"]], "1 claim written for other settings"],
  ["the settings of its `with`", WITH, "Claim is false"],
  ["its `with` and another seed", [...WITH, ["seed", "2"]], "Claim is false"],
  ["its `with` and an unchanged value", [...WITH, ["network.latency", "1ms"]], "Claim is false"],
  ["more than its `with`", [...WITH, ["run.until", "2s"]], "1 claim written for other settings"],
])("a claim that fails with %s makes the run invalid", (_, set, title) => {
  const run = createRun(parse(set));
  run.advance();
  const { verdict, summary } = run.result();
  expect([verdict, summary.status, summary.title]).toEqual(["invalid", "failed", title]);
});

it("does not report a false claim for other settings as a failure in an interactive session", () => {
  const run = createRun(parse([["serviceTime", "20ms"]]));
  run.advance();
  const { summary } = run.result({ isInteractive: true });
  expect(summary.status).toBe("ok");
  expect(summary.others.at(-1)).toMatchObject({ status: "unknown", detail: "1 no longer holds" });
});

it.each([
  ["< 1s", "3.85s"],
  ["< 3851ms", "3.852s"],
  ["< 3852ms", "3.8521s"],
  ["< 3852099us", "3.852099s"],
  ["- 3852ms < 1us", "3.852099s"],
])("shows as many digits of a duration as `%s` needs", (comparison, shown) => {
  const run = createRun(
    parse([
      ["services.api.serviceTime", "3850099us"],
      ["clients.users.policy", "{}"],
      ["run.until", "5s"],
      ["claims", `[{ description: Fails., expect: metric(latency min) ${comparison} }]`],
    ]),
  );
  run.advance();
  expect(run.result().claims[0]!.found).toContain(`metric(latency min) is ${shown} `);
});

it("says which of the requests in flight make the availability unknown", () => {
  const run = createRun(
    parse([
      ["clients.users.policy", "{}"],
      ["faults", "[{ at: 2s, crash: api }]"],
      ["run.until", "10s"],
      ["claims", "[{ description: Unknown., expect: metric(availability) > 99% }]"],
    ]),
  );
  run.advance();
  const { claims, operations } = run.result();
  expect(claims[0]!.found).toContain(
    ` of the ${operations.inFlight} requests in flight at the end have waited unusually long`,
  );
});

it("compares a series of edits with the original scenario", () => {
  let recipe = { scenario: parse([]), seed: "1" };
  const after = (path: string, value: string): boolean => {
    const changed = applyChange(recipe, { do: "set", path, value });
    if (changed.ok) recipe = changed.value;
    return recipe.scenario.claims[0]!.isForOtherSettings === true;
  };
  expect([after("serviceTime", "20ms"), after("title", "Other"), after("serviceTime", "5ms")]).toEqual([
    true,
    true,
    false,
  ]);
});

it("counts an undecided claim without quoting it if the settings have changed", () => {
  const run = createRun(parse([["serviceTime", "1s"]]));
  run.advance();
  const { summary } = run.result();
  expect([summary, ...summary.others].at(-1)).toMatchObject({
    status: "unknown",
    title: "1 claim written for other settings",
    detail: "1 is undecided",
  });
});

it("reports the value of a fraction as a percentage", () => {
  const run = createRun(parse([["claims", "[{ description: Fails., expect: metric(availability) < 0.5 }]"]]));
  run.advance();
  expect(run.result().claims[0]!.found).toMatch(/^metric\(availability\) is 100%/);
});
