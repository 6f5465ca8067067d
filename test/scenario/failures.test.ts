import { describe, expect, it } from "vitest";
import { valuesOf } from "../../src/base/index.ts";
import { fuzzTargetOf } from "../../src/experiments/fuzz/fuzz-target.ts";
import { ModelChecker } from "../../src/experiments/model-check/model-checker.ts";
import { findScheduledChange } from "../../src/experiments/steady-state/stationarity.ts";
import { formatRecovery } from "../../src/metrics/index.ts";
import { isPlanEmpty, planOf } from "../../src/scenario/compile/plan.ts";
import { createRun, untriggeredSettings, warningsOf, type Scenario } from "../../src/scenario/index.ts";
import { fleetsOf } from "../../src/scenario/scale/scale-scenario.ts";
import { estimateCapacity } from "../../src/scenario/topology/capacity.ts";
import { problemsOf } from "../services/validation-errors.ts";
import { open, resultOf } from "./open.ts";

const LOAD = "clients: { p: { calls: s, rate: 50/s, mix: { read: 1 }, policy: { timeout: 100ms } } }";

function scenarioOf(system: string, until: string, more = LOAD): Scenario {
  return open(`lightcone: 2\ntitle: T\nservices: { s: { ${system} } }\nrun: { until: ${until} }\n${more}`);
}

function crashesOf(scenario: Scenario, seed = "1") {
  return planOf(scenario, seed).drawn.flatMap(({ atUs, fault }) =>
    fault.do === "crash" ? [{ node: fault.nodes[0]!, atUs, forUs: fault.forUs! }] : [],
  );
}

/** Returns the fraction of a run in which at least `count` nodes are down. */
function downtimeOf(scenario: Scenario, seed: string, count: number): number {
  const changes = crashesOf(scenario, seed)
    .flatMap(({ atUs, forUs }) => [
      [atUs, 1] as const,
      [Math.min(atUs + forUs, scenario.untilUs), -1] as const,
    ])
    .sort(([a], [b]) => a - b);
  let [down, lastUs, totalUs] = [0, 0, 0];
  for (const [atUs, change] of changes) {
    if (down >= count) totalUs += atUs - lastUs;
    [down, lastUs] = [down + change, atUs];
  }
  return totalUs / scenario.untilUs;
}

describe("the planned failures", () => {
  it.each([
    [1, 1, 0.01],
    [1, 2, 0.01 * 0.01],
    [2, 3, 3 * 0.01 * 0.01 * 0.99 + 0.01 * 0.01 * 0.01],
  ])(
    "leave fewer than %i of %i nodes up for the binomial fraction of the time",
    (needed, replicas, expected) => {
      const scenario = scenarioOf(
        `replicas: ${replicas}, failures: { mtbf: 99min, mttr: 1min }`,
        `${900_000 / replicas}min`,
      );
      const seeds = Array.from({ length: 20 }, (_, seed) => String(seed));
      const mean =
        seeds.reduce((sum, seed) => sum + downtimeOf(scenario, seed, replicas - needed + 1), 0) / 20;
      // The rarest case has 1,800 outages of exponential length, so its standard error is √(2 / 1,800) = 3.3%.
      expect(Math.abs(mean / expected - 1)).toBeLessThan(replicas === 1 ? 0.015 : 0.1);
    },
  );

  it("are exponential by default, even with a mean of years", () => {
    const scenario = scenarioOf("replicas: 5000, failures: { mtbf: 20000h, mttr: 1min }", "20000h");
    expect(new Set(crashesOf(scenario).map(({ node }) => node)).size / 5_000).toBeCloseTo(
      1 - Math.exp(-1),
      1,
    );
  });

  it("follow other distributions, and stop at `until`", () => {
    const scenario = scenarioOf("failures: { mtbf: 3s..3s, mttr: 1s..1s, until: 11s }", "1min");
    expect(crashesOf(scenario)).toEqual([3e6, 7e6].map((atUs) => ({ node: "s1", atUs, forUs: 1e6 })));
  });

  it("do not change with a longer run or more nodes", () => {
    const crashes = (replicas: number, until: string) =>
      crashesOf(scenarioOf(`replicas: ${replicas}, failures: { mtbf: 5s, mttr: 2s }`, until));
    expect(crashes(2, "1min").length).toBeGreaterThan(5);
    expect(crashes(3, "2min").filter(({ node, atUs }) => node !== "s3" && atUs < 60e6)).toEqual(
      crashes(2, "1min"),
    );
  });

  it.each(["mtbf: 10us, mttr: 10us", 'mtbf: "mix(99.999% 1us, 0.001% 1000h)", mttr: 1us'])(
    "are limited: %s",
    (failures) => {
      expect(problemsOf(`s:\n  replicas: 5\n  failures: { ${failures} }`)).toContainEqual(
        expect.stringMatching(/^6:\d+ the run would have more than 10000 random failures/),
      );
    },
  );
});

describe("a run with failures", () => {
  const PERIODIC = "serviceTime: 1ms, failures: { mtbf: 9s..9s, mttr: 1s..1s }";

  it("fails the requests that arrive while the node is down", () => {
    const { metrics } = resultOf(scenarioOf(PERIODIC, "100s", `${LOAD}\nmetrics: [availability]`));
    expect(Math.abs(metrics["availability"]! - 0.9)).toBeLessThan(0.015);
  });

  it.each(["replicas: 3, initiallyDown: 2", "replicas: 1, maxReplicas: 3"])(
    "starts no unused node: %s",
    (nodes) => {
      const run = createRun(scenarioOf(`${nodes}, ${PERIODIC}`, "15s"));
      run.advance();
      expect(
        run.cluster.nodes
          .filter(({ spec, status }) => spec.group === "s" && status === "up")
          .map(({ name }) => name),
      ).toEqual(["s1"]);
    },
  );

  it("keeps a Raft cluster linearizable", () => {
    const run = createRun(
      open(`lightcone: 2
title: T
cluster: { program: raft, failures: { mtbf: 2s, mttr: 500ms } }
workload: { clients: 2, rate: 20/s }
run: { until: 10s }`),
    );
    run.advance();
    expect(
      valuesOf(run.cluster.notes).filter(({ fault }) => fault?.fault.do === "crash").length,
    ).toBeGreaterThan(5);
    expect(run.result().verdict).toBe("valid");
  });

  it.each([
    ["", true],
    [", until: 25s", false],
  ])("says in its recovery verdict whether failures continue%s", (until, continues) => {
    const system = `serviceTime: 1ms, failures: { mtbf: 20s..20s, mttr: 1s..1s${until} }`;
    const run = createRun(scenarioOf(system, "40s"), { analyzesRecovery: true });
    run.advance();
    const { recovery } = run.result();
    expect(recovery?.kind).toBe("recovered");
    expect(formatRecovery(recovery!).reason.includes("`failures` keeps crashing nodes")).toBe(continues);
  });

  it("reports failures that did not occur", () => {
    const scenario = scenarioOf("failures: { mtbf: 1000h, mttr: 1s }", "1s");
    const run = createRun(scenario);
    run.advance();
    expect(untriggeredSettings(scenario, run.cluster, [])).toContainEqual({
      setting: "services.s.failures",
      evidence: "no node failed",
    });
  });
});

describe("the tools account for failures, even if this seed has none", () => {
  const RARE = "failures: { mtbf: 1000h, mttr: 1s }";
  const service = (): Scenario => scenarioOf(`replicas: 100, ${RARE}`, "1s");
  const store = (failures = RARE): Scenario =>
    open(`lightcone: 2
title: T
cluster: { program: raft, disk: { flushInterval: 1s }, ${failures} }
workload: { clients: 1, rate: 10/s }
run: { until: 1s }`);

  it("plans each seed separately", () => expect(isPlanEmpty(service())).toBe(false));

  it("finds no steady state", () => expect(findScheduledChange(service())).toContain("`failures`"));

  it("refuses to scale", () => expect(JSON.stringify(fleetsOf(service()))).toContain("services.s.failures"));

  it("lists them as omitted from a capacity estimate", () => {
    expect(estimateCapacity(service()).omitted).toContain("services.s.failures");
  });

  it("does not warn that no node crashes", () => {
    expect([store(""), store()].map((one) => warningsOf(one).join().includes("no node crashes"))).toEqual([
      true,
      false,
    ]);
  });

  it("leaves them out of fuzzing and model checking", () => {
    expect(JSON.stringify(fuzzTargetOf(store()).preserved)).not.toContain("failures");
    expect(JSON.stringify(fuzzTargetOf(service()).preserved)).not.toContain("failures");
    expect(new ModelChecker(store()).finish("states").ignored).toContain("cluster.failures");
  });
});
