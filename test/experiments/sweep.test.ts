import { describe, expect, it } from "vitest";
import {
  combinationsOf,
  countCombinations,
  sweepColumns,
  csvHeader,
  csvRows,
  planSweep,
  runJobs,
  type SweepRow,
} from "../../src/experiments/index.ts";
import type { Result } from "../../src/base/index.ts";
import { parseScenario, varyScenario } from "../../src/scenario/index.ts";

const text = `
lightcone: 2
title: A small cluster
cluster: { nodes: 3, program: raft }
run: { until: 300ms }
checks: [raft/election-safety]
metrics: [time-to-leader]
claims:
  - { description: 'One leader, "at most"', expect: "check(raft/election-safety) == valid" }
  - { description: seed, expect: "metric(time-to-leader) > 1h" }
  - { description: seed, expect: "metric(time-to-leader) < 1h" }
`;
const source = { file: "small.yaml", text, set: [] };

describe("a sweep plan", () => {
  it("pairs every combination with every seed, varying the seed fastest, then the last parameter", () => {
    const vary = [
      ["a", ["1", "2"]],
      ["b", ["x", "y"]],
    ] as const;
    const all = planSweep(vary, ["1", "2"]);
    const words = all.map(({ set, seed }) => `${set.map(([, value]) => value).join("")}${seed}`);
    expect(words).toEqual(["1x1", "1x2", "1y1", "1y2", "2x1", "2x2", "2y1", "2y2"]);
    expect(planSweep(vary, ["1", "2"], 3, 6)).toEqual(all.slice(3, 6));
  });
});

describe("sweep rows", () => {
  const batchResult = runJobs(source, planSweep([], ["1"]));
  const [row] = (batchResult as { value: SweepRow[] }).value;
  const scenario = parseScenario(text, "small.yaml");
  const columns = sweepColumns([], scenario.ok ? [scenario.value] : []);

  it("have a verdict for each check and claim, under unique column names", () => {
    expect(csvHeader(columns)).toBe(
      'seed,fingerprint,events,time-to-leader,time-to-leader unit,raft/election-safety,"One leader, ""at most""",claim: seed,seed (2),verdict,exceededLimit',
    );
    expect(csvRows(columns, [row!])[0]).toMatch(
      /^1,[0-9a-f]{16},\d+,[\d.]+,ms,valid,valid,invalid,valid,invalid,$/,
    );
  });

  it("leave a column empty if it does not apply to the combination", () => {
    const wider = {
      ...columns,
      results: [{ kind: "check", name: "linearizable" } as const, ...columns.results],
    };
    expect(csvRows(wider, [row!])[0]).toMatch(
      /^1,[0-9a-f]{16},\d+,,[\d.]+,ms,valid,valid,invalid,valid,invalid,$/,
    );
  });

  it("are replaced by an error that names the combination if values are valid only individually", () => {
    const vary = [
      ["cluster.nodes", ["3"]],
      ["cluster.options.initialLeader", ["n5"]],
    ] as const;
    const wrong = runJobs(source, planSweep(vary, ["1"]));
    expect(wrong).toMatchObject({
      ok: false,
      error: [{ problem: expect.stringContaining("cluster.nodes=3") as string }],
    });
  });
});

it("varies sampled parameters together and crosses them with the other parameters", () => {
  const vary = [
    ["a", ["1", "2", "3"], "together"],
    ["b", ["x", "y"]],
    ["c", ["4", "5", "6"], "together"],
  ] as const;
  expect(countCombinations(vary)).toBe(6);
  const points = combinationsOf(vary).map((set) => set.map(([, value]) => value).join(""));
  expect(points.toSorted()).toEqual(["1x4", "1y4", "2x5", "2y5", "3x6", "3y6"]);
});

it("omits the simulator's self-checks from the CSV columns", () => {
  const scenario = parseScenario(
    "lightcone: 2\ntitle: T\nservices: { s: { serviceTime: 1ms } }\nclients: { c: { calls: s, rate: 5/s } }\nrun: { until: 1s }",
    "service.yaml",
  );
  const columns = sweepColumns([], scenario.ok ? [scenario.value] : []);
  expect(columns.results).toContainEqual({ kind: "check", name: "service/littles-law" });
  expect(csvHeader(columns)).not.toContain("littles-law");
});

function unwrap<T>(result: Result<T, unknown>): T {
  if (!result.ok) throw new Error(JSON.stringify(result.error));
  return result.value;
}

describe("a variant that is made from parsed data", () => {
  const shop = `lightcone: 2
title: A shop
params: { load: { path: clients.users.rate } }
services: { api: { concurrency: 2 } }
clients: { users: { calls: api, rate: 50/s } }
faults:
  - { at: 200ms, pause: api, for: 100ms }
run: { until: 1s }
`;

  it.each<[string, string]>([
    ["load", "80/s"],
    ["services.api.serviceTime", "constant(5ms)"],
    ["clients.users.policy", "{ timeout: 50ms }"],
    ["clients.users.timeout", "50ms"],
    ["faults[0].for", "300ms"],
    ["services.api", "{ concurrency: 3 }"],
    ["services.api.concurrency", "7"],
    ["network.loss", "0.25"],
    ["faults", "[{ at: 1ms, crash: api }, { at: 5ms, restart: api }]"],
    [
      "faults",
      `[${Array.from({ length: 30 }, (_, at) => `{ at: ${at}ms, pause: api, for: 500us }`).join(", ")}]`,
    ],
  ])("equals the one from edited text: %s=%s", (...setting) => {
    const [base, edited] = [[], [setting]].map((set) => unwrap(parseScenario(shop, "shop.yaml", { set })));
    const variant = varyScenario(base!, [setting])!;
    expect([variant.written, variant.document, variant.params, variant.set]).toEqual([
      edited!.written,
      edited!.document,
      edited!.params,
      edited!.set,
    ]);
    expect(variant.written).not.toEqual(base!.written);
  });

  const anchored = shop.replace(
    "{ api: { concurrency: 2 } }",
    "{ a: &server { concurrency: &size 2, policy: &policy { timeout: 1s } }, b: *server, api: { concurrency: *size, policy: *policy, calls: [a, b] } }",
  );

  it.each<[string, [string, string][]]>([
    ["an unrelated value", [["load", "80/s"]]],
    ["a value inside nested anchors", [["services.a.policy.timeout", "2s"]]],
    ["a new key of an anchored map", [["services.a.serviceTime", "5ms"]]],
    [
      "an alias, and then its former anchor",
      [
        ["services.b", "{ concurrency: 9 }"],
        ["services.a.serviceTime", "5ms"],
      ],
    ],
  ])("equals the one from edited text with anchors: %s", (_, set) => {
    const variant = varyScenario(unwrap(parseScenario(anchored, "shop.yaml")), set);
    expect(variant?.document).toEqual(unwrap(parseScenario(anchored, "shop.yaml", { set })).document);
  });

  it.each<[string, string]>([
    ["services.a.concurrency", "3"],
    ["services.b.serviceTime", "5ms"],
    ["services.api.serviceTime", "[".repeat(70) + "]".repeat(70)],
  ])("is not made if the edited text is invalid: %s", (...setting) => {
    expect(parseScenario(anchored, "shop.yaml", { set: [setting] }).ok).toBe(false);
    expect(varyScenario(unwrap(parseScenario(anchored, "shop.yaml")), [setting])).toBeUndefined();
  });

  it("does not depend on the variants before it", () => {
    const base = unwrap(parseScenario(shop, "shop.yaml"));
    for (const load of ["10/s", "20/s", "10/s"])
      for (const concurrency of ["1", "3"]) {
        const set = [
          ["load", load],
          ["services.api.concurrency", concurrency],
        ] as const;
        expect(varyScenario(base, set)?.document).toEqual(
          unwrap(parseScenario(shop, "shop.yaml", { set })).document,
        );
      }
  });

  it("changes the aliases of an anchored value too", () => {
    const shared = shop.replace(
      "{ api: { concurrency: 2 } }",
      "{ a: &same { concurrency: 2 }, b: *same, api: { calls: [a, b] } }",
    );
    const fingerprintOf = (yaml: string, set: readonly (readonly [string, string])[]): string =>
      unwrap(runJobs({ file: "shop.yaml", text: yaml, set: [] }, [{ index: 0, seed: "1", set }]))[0]!
        .fingerprint;
    expect(fingerprintOf(shared, [["services.a.concurrency", "1"]])).toBe(
      fingerprintOf(shared.replace("concurrency: 2", "concurrency: 1"), []),
    );
  });
});
