/**
 * Imports the recordings of a real system, and compares the scenario with its true settings and with what it did at other
 * loads. `examples/README.md` describes both.
 */
import { describe, expect, it } from "vitest";
import {
  AssumptionRanking,
  createInlineExecutor,
  assumptionJobs,
  runExperiment,
} from "../../../src/experiments/index.ts";
import { runAssumptionJob } from "../../../src/experiments/assumptions/predict.ts";
import { formatScenario, withAnswer } from "../../../src/importers/index.ts";
import { createRun, estimateCapacity, warningsOf } from "../../../src/scenario/index.ts";
import { open, resultOf } from "../../scenario/open.ts";
import { describeSystem, example, imported } from "./recording.ts";
import { isThorough } from "../../thorough.ts";

const [STEADY, INCIDENT] = [example("shop-steady.jsonl.gz"), example("shop-incident.jsonl.gz")];
const ATTEMPTS = "services.gateway.policies.stock.retry.maxAttempts";

describe("with the incident", async () => {
  const { text, at, scenario } = await imported([STEADY, INCIDENT]);

  it("finds the limit, the timeouts and the attempts that were reached, and invents none", () => {
    expect(text.match(/concurrency: (?!10000 # assumed).*? # \w+/g)).toEqual(["concurrency: 4 # measured"]);
    expect([at("services.stock.concurrency"), at("services.gateway.policies.payment.timeout")]).toEqual([
      4,
      "500ms",
    ]);
    expect(at("services.gateway.policies.stock")).toMatchObject({
      timeout: "800ms",
      retry: { maxAttempts: 3, multiplier: 2 },
    });
    const { bottleneck } = estimateCapacity(scenario);
    expect(bottleneck!.load[0] / bottleneck!.utilization![0] / 27.9).toBeCloseTo(1, 1);
  });

  it("marks every line of the system that has a number", () => {
    const lines = text.slice(text.indexOf("services:"), text.indexOf("run:")).split("\n");
    expect(
      lines.filter((line) => /\d/.test(line) && !/^ *- | # (?:measured|lower bound|assumed)/.test(line)),
    ).toEqual([]);
  });

  it.each([
    [14, [144, 360], [560, 1_627]],
    [17, [149, 451], [569, 1_610]],
  ])("predicts p50 within 10%% and p99 within 25%% at %i requests per second", (rate, product, checkout) => {
    const run = createRun(
      open(text, [
        ["clients.users.rate", `${rate}/s`],
        ["run.until", "600s"],
      ]),
      { recordsCalls: true },
    );
    run.advance();
    for (const [name, [p50, p99]] of [
      ["get-product", product],
      ["post-checkout", checkout],
    ] as const) {
      const { p50Ms, p99Ms } = run.result().endpoints!.find(({ endpoint }) => endpoint === name)!;
      expect(Math.abs(p50Ms! / p50! - 1)).toBeLessThan(0.1);
      expect(Math.abs(p99Ms! / p99! - 1)).toBeLessThan(0.25);
    }
  });

  it("predicts the recovery threshold of 9.4 requests per second within 10%", () => {
    const recoveredAt = (rate: number): number => {
      const stalled = open(text, [
        ["clients.users.rate", `${rate}/s`],
        ["clients.users.policy.timeout", "4s"],
        ["faults", "[{ at: 8s, pause: stock, for: 3s }]"],
        ["run.until", "56s"],
        ["metrics", "[availability from 41s to 51s]"],
      ]);
      return Array.from(
        { length: 40 },
        (_, seed) => Object.values(resultOf(stalled, String(seed)).metrics)[0]!,
      ).filter((one) => one >= 0.9).length;
    };
    expect(recoveredAt(0.9 * 9.4)).toBeGreaterThan(20);
    expect(recoveredAt(1.1 * 9.4)).toBeLessThan(20);
  }, 600_000);
});

it("assumes a measured limit if the user states another number of replicas", async () => {
  const { system } = await imported([STEADY]);
  expect(describeSystem(system).text).toMatch(/concurrency: 4 # measured/);
  expect(describeSystem(withAnswer(system, "services.stock.replicas", "2")).text).toContain(
    "services.stock.concurrency: { value: 4, alternative: 2 }",
  );
});

it.runIf(isThorough)(
  "warns of a load above the threshold, and reports no effect for assumptions that change no run",
  async () => {
    const { text } = await imported([STEADY, INCIDENT]);
    const ranking = new AssumptionRanking();
    await runExperiment(
      ranking,
      createInlineExecutor(assumptionJobs({ file: "s.yaml", text, set: [] }), () => 0),
    );
    const { effects, predictions } = ranking.result!;
    expect(effects.get("clients.users.policy")).toContain("the recovery threshold goes from");
    expect(effects.get("services.payment.concurrency")).toBe("none");
    expect(effects.get("services.gateway.policies.payment.retry.maxAttempts")).toBe("none");
    expect(predictions).toContainEqual(expect.stringMatching(/^The scenario's load of 14\/s is above/));
  },
  300_000,
);

it("finds that a slow service without retries recovers up to its capacity", () => {
  const text = `lightcone: 2
title: Slow
services: { api: { concurrency: 4, serviceTime: "lognormal(1.8s, 0.46)" } }
clients: { users: { calls: api, rate: 1.4/s, policy: { timeout: 2min } } }
run: { until: 2min }`;
  const job = { set: [], stalled: "api" };
  const result = runAssumptionJob({ file: "s.yaml", text, set: [] }, job);
  // Four slots carry 2/s. Step 3 is 1.82/s, and step 4 is at 99% utilization, which no short run can decide.
  expect(result).toMatchObject({ ok: true, value: { step: 3 } });
});

describe("without the incident", async () => {
  const { system, text } = await imported([STEADY]);
  const policy = "services.gateway.policies.stock";

  it.runIf(isThorough)(
    "ranks the unknown retries among the assumptions that matter, and repeats them until they are stated",
    async () => {
      const ranking = new AssumptionRanking();
      await runExperiment(
        ranking,
        createInlineExecutor(assumptionJobs({ file: "s.yaml", text, set: [] }), () => 0),
      );
      const { effects, predictions } = ranking.result!;
      // With more attempts by both the gateway and the users, the threshold is lower than with either alone.
      expect(predictions.join()).toMatch(/recovery threshold from about [2-4](?:\.\d)?\/s to/);
      const setting = [...effects.keys()].find((one) => one.startsWith(policy))!;
      expect(effects.get(setting)).toMatch(
        /^the recovery threshold goes from about (?:1[3-9]|2\d)\/s to about [6-9](?:\.\d)?\/s$|to about 10\/s$/,
      );
      expect(effects.get("services.catalog.concurrency")).toBe("none");
      const ranked = formatScenario(system, effects);
      expect(warningsOf(open(ranked)).join("\n")).toContain(`Assumes that \`${setting}\` is`);
      expect(
        warningsOf(open(ranked, [[policy, "{ timeout: 800ms, retry: { maxAttempts: 3 } }"]])).join(),
      ).not.toContain(policy);
    },
    300_000,
  );

  it("takes the attempts from a manifest or from the user", async () => {
    const stated = describeSystem(withAnswer(system, ATTEMPTS, "3"));
    for (const { at, text: own } of [stated, await imported([STEADY, example("shop-manifests.yaml")])]) {
      expect(at(ATTEMPTS)).toBe(3);
      expect(own).not.toContain(ATTEMPTS);
    }
  });
});

it("warns about an assumption whose setting does not exist", async () => {
  const { text } = await imported([INCIDENT]);
  expect(
    warningsOf(open(text.replace("  services.catalog.concurrency", "  services.katalog.concurrency"))).join(),
  ).toContain("`services.katalog.concurrency`, which the scenario does not set");
});

it("ranks assumptions by the size of their effect on the capacity", async () => {
  // Each service has 10 ms of work, so the alternatives allow 400, 100 and 200 requests per second.
  const text = `lightcone: 2
title: Chain
services:
  a: { concurrency: 8, endpoints: { get: [{ serviceTime: 10ms }] } }
  b: { concurrency: 8, endpoints: { get: [{ serviceTime: 10ms }] } }
  c: { concurrency: 8, endpoints: { get: [{ serviceTime: 10ms }] } }
  front: { concurrency: 10000, endpoints: { get: [a, b, c] } }
clients: { users: { calls: front, rate: 5000/s } }
run: { until: 1s }
assumptions:
  services.a.concurrency: { value: 8, alternative: 4 }
  services.b.concurrency: { value: 8, alternative: 1 }
  services.c.concurrency: { value: 8, alternative: 2 }`;
  const ranking = new AssumptionRanking();
  await runExperiment(
    ranking,
    createInlineExecutor(assumptionJobs({ file: "s.yaml", text, set: [] }), () => 0),
  );
  expect(ranking.result!.important).toEqual(
    Object.entries({ b: 100, c: 200, a: 400 }).map(([name, capacity]) => [
      `services.${name}.concurrency`,
      `the capacity goes from 800/s to ${capacity}/s`,
    ]),
  );
});
