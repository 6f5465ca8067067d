import { existsSync, readdirSync, readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { findParam } from "../../../src/scenario/migrate/v1-params.ts";
import { migrateScenarioName } from "../../../src/scenario/migrate/v1-scenarios.ts";
import { lineOf } from "../../../src/scenario/compile/fault-lines.ts";
import { parseFaultYaml } from "../../../src/scenario/edit/edit-faults.ts";
import {
  findSettingConflicts,
  migrateSource,
  parseScenario,
  type Scenario,
} from "../../../src/scenario/index.ts";
import { open } from "../open.ts";

const V1_GALLERY = "test/scenario/migrate/fixtures/v1-gallery";
/** The first version 2 text of the gallery scenarios whose model or claims have been revised since. */
const REVISED = "test/scenario/migrate/fixtures/revised";

function migrate(text: string): string | undefined {
  const migrated = migrateSource(text, "test.yaml");
  if (!migrated.ok) throw new Error(JSON.stringify(migrated.error));
  return migrated.value;
}

function errorsOf(text: string) {
  const parsed = parseScenario(text, "test.yaml");
  return parsed.ok ? [] : parsed.error;
}

/** Returns a scenario with one service and one client group. Each argument is the text of further keys. */
function scenario(version: 1 | 2, service: string, rest = ""): string {
  return `lightcone: ${version}
title: T
services:
  api: ${service}
  ${service.includes(": db") ? "db: {}" : ""}
clients: { users: { calls: api, rate: 10/s } }
run: { until: 1s }
${rest}`;
}

describe("the version 1 gallery", () => {
  const files = readdirSync(V1_GALLERY, { recursive: true, encoding: "utf8" }).filter((file) =>
    file.endsWith(".yaml"),
  );

  /** Everything that determines the fingerprint, which test/scenarios checks for the current gallery, and the results. */
  function modelOf({ document, params, checks, metrics }: Scenario, successor: Scenario): unknown {
    const currentName = (name: string): string => findParam(successor.params, name)?.name ?? name;
    const { cluster, services, network, workload, clients, faults, nemesis, modelCheck, run, seed } =
      document;
    return {
      model: { cluster, services, network, workload, clients, faults, nemesis, modelCheck, run, seed },
      params: params.map((param) => ({ ...param, name: currentName(param.name), label: undefined })),
      claims: document.claims.map((claim) => [
        Object.entries(claim.with ?? {}).map(([name, value]) => [currentName(name), value]),
        claim.expect,
      ]),
      checks,
      metrics,
    };
  }

  it("is complete", () => expect(files).toHaveLength(132));

  it.each(files)("%s loads as its successor and keeps its comments", (file) => {
    const text = readFileSync(`${V1_GALLERY}/${file}`, "utf8");
    const name = migrateScenarioName(file.replaceAll("\\", "/").slice(0, -".yaml".length));
    const folder = existsSync(`${REVISED}/${name}.yaml`) ? REVISED : "scenarios";
    const successor = open(readFileSync(`${folder}/${name}.yaml`, "utf8"));
    const current = modelOf(successor, successor);
    const migrated = migrate(text)!;
    expect(modelOf(open(text), successor)).toEqual(current);
    expect(modelOf(open(migrated), successor)).toEqual(current);
    expect(migrated.match(/(?:^|\s)# .*/gm)).toEqual(text.match(/(?:^|\s)# .*/gm));
    expect(migrate(migrated)).toBeUndefined();
  });
});

describe("migrateSource", () => {
  it("changes nothing but the renamed words", () => {
    const service = (slots: string, work: string): string =>
      `{ "${slots}":   0x10, ${work}: '1.50ms' } # slots`;
    expect(migrate(scenario(1, service("slots", "work")))).toBe(
      scenario(2, service("concurrency", "serviceTime")),
    );
  });

  it.each([
    ["opens: 5", "consecutiveFailures: 5"],
    ["opens: 25%", "failureRateThreshold: 25%"],
    ["reached: true", "compat: { inclusiveThreshold: true }"],
    ["late: counts, of: 1s, keeps: all,", "compat: { lateResults: counts, retainOnClose: all }, window: 1s,"],
    [
      "late: counts, # a, b\n      keeps: all",
      "compat: { lateResults: counts, retainOnClose: all } # a, b\n     ",
    ],
  ])("converts the circuit breaker { %s }", (before, after) => {
    const migrated = migrate(scenario(1, `{ calls: db, policy: { breaker: { ${before} } } }`));
    const expected = scenario(2, `{ calls: db, policy: { circuitBreaker: { ${after} } } }`);
    expect(migrated?.replaceAll(/\n +\}/g, "\n}")).toBe(expected.replaceAll(/\n +\}/g, "\n}"));
  });

  it.each(["\n", "\r\n"])("moves block entries under compat with their comments (%j)", (newline) => {
    const before = `
    calls: db
    policy:
      breaker:
        of: 1s
        late: counts # as in cockatiel
        tries: 2
        # keep the window
        keeps: all`;
    const after = `
    calls: db
    policy:
      circuitBreaker:
        window: 1s
        compat:
          lateResults: counts # as in cockatiel
          # keep the window
          retainOnClose: all
        halfOpenCalls: 2`;
    const withNewline = (text: string): string => text.replaceAll("\n", newline);
    expect(migrate(withNewline(scenario(1, before)))).toBe(withNewline(scenario(2, after)));
  });

  it.each([
    "{ of: 1s, ? late : counts, ? keeps : all }",
    "\n        ? late\n        : counts\n        of: 1s\n        keeps: all",
    "\n        ?\n          late\n        : counts\n        of: 1s\n        keeps: all",
    "\n        of: 1s\n        ? late\n        : counts\n        ? keeps\n        : all",
  ])("moves an explicit key under compat: %j", (breaker) => {
    const migrated = migrate(scenario(1, `\n    calls: db\n    policy:\n      breaker: ${breaker}`));
    expect(parse(migrated!)).toHaveProperty("services.api.policy.circuitBreaker", {
      window: "1s",
      compat: { lateResults: "counts", retainOnClose: "all" },
    });
  });

  it("preserves an alias that needs the same edits as its anchor", () => {
    const service = (retry: string): string =>
      `{ policy: &p { retry: { ${retry}: 2 } }, calls: { to: db, policy: *p } }`;
    expect(migrate(scenario(1, service("attempts")))).toBe(scenario(2, service("maxAttempts")));
  });

  it("expands an alias that needs other edits than its anchor", () => {
    const shared = migrate(
      scenario(1, "{ warmUp: &w { for: 1s } }", "nemesis: *w").replace("until: 1s", "until: 9s"),
    );
    expect(shared).toContain("warmUp: &w { duration: 1s }");
    expect(shared).toContain('nemesis: {"for":"1s"}');
  });

  it("converts the paths and values of parameters and claims", () => {
    const before = `params:
  safe: { path: services.api.policy.retry.onlySafe, choices: [true, false] }
  limit: { path: services.api.limit, choices: ["{ rate: 5/s, by: log }"] }
claims:
  - { say: s, with: { safe: true, services.api.policy.breaker.since: failure }, expect: "metric(throughput) > 0/s" }`;
    const after = `params:
  safe: { path: services.api.policy.retry.retryMethods, choices: [safe, all] }
  limit: { path: services.api.rateLimit, choices: ["{ rate: 5/s, algorithm: sliding-log }"] }
claims:
  - { description: s, with: { safe: safe, services.api.policy.circuitBreaker.compat.openTimerStart: failure }, expect: "metric(goodput) > 0/s" }`;
    expect(migrate(scenario(1, "{ calls: db }", before))).toBe(scenario(2, "{ calls: db }", after));
  });

  it.each([
    "params: { opens: { path: services.api.policy.breaker.opens, choices: [3, 50%] } }",
    'claims: [{ say: s, with: { services.api.policy.breaker.opens: 50% }, expect: "metric(attempts) > 0" }]',
  ])("refuses a variant that switches between two new keys: %s", (rest) => {
    const migrated = migrateSource(
      scenario(1, "{ calls: db, policy: { breaker: { opens: 3 } } }", rest),
      "test.yaml",
    );
    expect(migrated).toMatchObject({
      error: [{ problem: expect.stringContaining("=50% would be invalid") as string }],
    });
  });

  it.each(['"{ program: queue, calls: db }"', "{ program: queue, calls: db }"])(
    "follows a claim that replaces a service with %s",
    (queue) => {
      const claims = `claims: [{ say: s, with: { services.api: ${queue}, services.api.room: 3 }, expect: "metric(attempts) > 0" }]`;
      expect(migrate(scenario(1, "{ calls: db }", claims))).toContain("services.api.maxLength: 3");
    },
  );

  it("does not rename a service, parameter or tenant that is named like an old key", () => {
    const text = `lightcone: 1
title: T
services: { work: { queue: fair, weights: { slots: 2 } } }
clients: { room: { calls: work, rate: 1/s, tenant: slots } }
params: { think: { path: services.work.work } }
run: { until: 1s }`;
    expect(open(text).written).toMatchObject({
      services: { work: { tenantWeights: { slots: 2 } } },
      clients: { room: { calls: "work", tenant: "slots" } },
      params: { think: { path: "services.work.serviceTime" } },
    });
  });
});

describe("errors", () => {
  it("point into the version 1 text", () => {
    const text = scenario(1, "{ slots: 2, work: 1ms, room: many }");
    const column = text.split("\n")[3]!.indexOf("many") + 1;
    expect(errorsOf(text)).toMatchObject([{ line: 4, column }]);
  });

  it("locate a fault in the version 1 text, although the conversion adds a line", () => {
    const text = scenario(
      1,
      "\n    calls: db\n    policy:\n      breaker:\n        late: counts",
      "faults: [{ at: 0s, restart: api }]",
    );
    expect(lineOf(open(text), 0)).toBe(text.split("\n").length);
  });

  it("reject both names of one key", () => {
    expect(errorsOf(scenario(1, "{ slots: 2, concurrency: 3 }"))).toMatchObject([
      { line: 4, found: "concurrency" },
    ]);
  });

  it.each([
    ["{ slots: 2 }", "", "slots", "concurrency"],
    ["{ program: balancer, calls: db }", "", "balancer", "load-balancer"],
    ["{ program: queue, consumer: db, room: 5 }", "", "room", "maxLength"],
    ["{ program: queue, calls: db }", "", "calls", "consumer"],
    ["{ calls: db, policy: { room: 5 } }", "", "room", "bulkhead"],
    ["{ calls: db, policy: { retry: { retryOn: [refused] } } }", "", "refused", "rejected"],
    ["{ calls: db, policy: { circuitBreaker: { keeps: all } } }", "", "keeps", "compat.retainOnClose"],
    ["{}", "faults: [{ at: 0s, lossy: all, probability: 1% }]", "lossy", "packet-loss"],
    ["{}", "metrics: [comes-back]", "comes-back", "recovered"],
    ["{}", "checks: [delivered-once]", "delivered-once", "at-most-once"],
    ["{}", "also: [x]", "also", "keywords"],
    ["{}", "params: { n: { path: services.api.slots } }", "services.api.slots", "services.api.concurrency"],
  ])("name the replacement in a version 2 file: %s %s", (service, rest, found, nearest) => {
    expect(errorsOf(scenario(2, service, rest))).toContainEqual(expect.objectContaining({ found, nearest }));
  });

  it("name the replacement of an old metric in a setting", () => {
    const parsed = parseScenario(scenario(2, "{}"), "test.yaml", { set: [["metrics", "[comes-back]"]] });
    expect(parsed).toMatchObject({ error: [{ file: "--set metrics=[comes-back]", nearest: "recovered" }] });
  });

  it("do not mistake the version 2 metric throughput for an old name", () => {
    expect(errorsOf(scenario(2, "{}", "metrics: [throughput, nonsense]"))).toMatchObject([
      { found: "nonsense" },
    ]);
  });

  it.each([
    "metrics: [NAME from 9h]",
    "metrics: [NAME of api]",
    'claims: [{ description: D, expect: "metric(NAME) > 100" }]',
  ])("report the same error for throughput as for goodput in %s", (rest) => {
    const problems = (name: string): string[] =>
      errorsOf(scenario(2, "{}", rest.replace("NAME", name))).map(({ problem }) =>
        problem.replaceAll(name, "NAME"),
      );
    expect(problems("goodput")).toHaveLength(1);
    expect(problems("throughput")).toEqual(problems("goodput"));
  });

  it("keep throughput in the suggestion for a claim that also has an old name", () => {
    const claim =
      'claims: [{ description: D, expect: "metric(answered) > 0.9 and metric(throughput) > 1/s" }]';
    expect(errorsOf(scenario(2, "{}", claim))).toMatchObject([
      { nearest: "metric(availability) > 0.9 and metric(throughput) > 1/s" },
    ]);
  });
});

describe("settings and faults from links and command lines", () => {
  it.each([1, 2] as const)("accept version 1 names for a version %i scenario", (version) => {
    const { written } = open(scenario(version, "{ calls: db }"), [
      ["services.api.slots", "4"],
      ["services.api.policy", "{ breaker: { opens: 3, whenAsked: true } }"],
      ["clients.users.nodes", "2"],
    ]);
    expect(written).toMatchObject({
      services: {
        api: {
          concurrency: 4,
          policy: { circuitBreaker: { consecutiveFailures: 3, compat: { lazyHalfOpen: true } } },
        },
      },
      clients: { users: { count: 2 } },
    });
  });

  it("accept the version 1 name and value of a gallery parameter", () => {
    const text = readFileSync("scenarios/overload/fixed-window-burst.yaml", "utf8");
    expect(open(text, [["by", "log"]]).written).toHaveProperty(
      "services.api.rateLimit.algorithm",
      "sliding-log",
    );
    expect(
      findSettingConflicts(
        { text, file: "test.yaml", set: [["algorithm", "sliding-log"]] },
        { varied: ["by"] },
      ),
    ).toMatchObject([{ problem: "the same setting is given twice: --vary by overrides it" }]);
  });

  it("prefer a parameter that has the old name", () => {
    const params =
      "params: { maxInFlight: { path: services.api.maxInFlight }, room: { path: services.api.concurrency } }";
    const { written } = open(scenario(2, "{}", params), [["room", "4"]]);
    expect(written).toHaveProperty("services.api", { concurrency: 4 });
  });

  it("reject an old parameter name if the scenario lacks the new one", () => {
    expect(parseScenario(scenario(2, "{}"), "test.yaml", { set: [["room", "4"]] })).toMatchObject({
      error: [{ problem: 'unknown parameter or scenario path "room"' }],
    });
  });

  it("convert the timer of a counterexample", () => {
    expect(parseFaultYaml("{ fire: n1, timer: patience }")).toMatchObject({
      value: { "fire-timer": "n1", timer: "wait-timeout" },
    });
  });

  it("convert an injected fault", () => {
    expect(parseFaultYaml("{ ask: n1, to: transfer-leadership, about: n2 }")).toEqual({
      ok: true,
      value: { admin: "n1", command: "transfer-leadership", target: "n2" },
    });
  });
});

it("renames the message and the timer of the clocks program", () => {
  const migrated = migrate(`lightcone: 1
title: T
cluster: { program: clocks }
network: { latencyOf: { Tell: 5ms }, links: [{ from: n1, to: n2, latencyOf: { Tell: 9ms } }] }
faults:
  - { at: 1s, fire: n1, timer: act }
  - { at: 1s, drop-message: [n1, n2], sent: 999ms, type: Tell }
run: { until: 2s }`);
  expect(parse(migrated!)).toMatchObject({
    network: { latencyByMessage: { Timestamp: "5ms" }, links: [{ latencyByMessage: { Timestamp: "9ms" } }] },
    faults: [{ timer: "local-event" }, { type: "Timestamp" }],
  });
});
