import { describe, expect, it } from "vitest";
import { formatLevelVerdict, levelsOf, weakerThan } from "../../../src/checkers/index.ts";
import {
  createRun,
  describeChecks,
  parseScenario,
  reportedChecks,
  type CheckResult,
  type RunResult,
} from "../../../src/scenario/index.ts";
import { summarizeRun } from "../../../src/scenario/evaluate/summary.ts";
import { groupDigits } from "../../../src/base/index.ts";

function run(text: string, maxEvents = Infinity): RunResult {
  const scenario = parseScenario(`lightcone: 2\ntitle: Test\n${text}`, "test.yaml");
  if (!scenario.ok) throw new Error(JSON.stringify(scenario.error));
  const simulation = createRun(scenario.value);
  simulation.advance({ maxEvents });
  return simulation.result();
}

type Facts = Parameters<typeof summarizeRun>[0];

function summarize(facts: Partial<Facts>): ReturnType<typeof summarizeRun> {
  const requests = { started: 1000, succeeded: 1000, failed: 0 };
  return summarizeRun({
    checks: [],
    claims: [],
    requests,
    recovery: undefined,
    stoppedEarly: undefined,
    isAboutChecks: true,
    ...facts,
  });
}

const check = (
  name: string,
  verdict: CheckResult["verdict"],
  more: Partial<CheckResult> = {},
): CheckResult => ({ name, verdict, why: "", ...more });

const service = (settings: string, clients: string, rest = ""): string =>
  `services: { s: { ${settings} } }\nclients: { c: { calls: s, ${clients} } }\nrun: { until: 10s }\n${rest}`;

describe("the headline of a run's summary", () => {
  it.each([
    [0, 0, "ok"],
    [0, 100, "degraded"],
    [0, 600, "failed"],
    [2e6, 0, "degraded"],
  ])(
    "under a repeating fault, with a recovery of %d µs and %d failures, is %s",
    (recoveryTimeUs, failed, status) => {
      const recovery = {
        kind: "recovered",
        faultEndUs: 5e6,
        recoveryTimeUs,
        faults: 3,
        repeatingFault: "it repeats",
      } as const;
      const requests = { started: 1000, succeeded: 1000 - failed, failed };
      expect(summarize({ recovery, requests }).status).toBe(status);
    },
  );

  it("is an outage, not a passing self-check, when every request times out without a fault", () => {
    for (const record of ["full", "metrics"]) {
      const text = service("serviceTime: 200ms, concurrency: 100", "rate: 20/s, policy: { timeout: 100ms }");
      const { summary, checks } = run(text.replace("until: 10s", `until: 10s, record: ${record}`));
      expect(summary).toMatchObject({ status: "failed", title: "No request succeeded", others: [] });
      expect([checks.map(({ name }) => name), reportedChecks(checks)]).toEqual([["service/littles-law"], []]);
    }
  });

  it("reports a growing backlog even if no request fails", () => {
    // 40 requests arrive per second, and the server completes 10.
    const { summary, operations } = run(service("serviceTime: 100ms", "rate: 40/s, policy: {}"));
    const { invoke, ok } = operations;
    expect([summary.status, summary.title]).toEqual([
      "failed",
      `${groupDigits(invoke - ok)} of ${groupDigits(invoke)} requests are still in flight; ${ok} of ${ok} completed requests succeeded`,
    ]);
  });

  it("states the number of requests in flight once", () => {
    expect(summarize({ requests: { started: 1000, succeeded: 800, failed: 0 } })).toMatchObject({
      title: "200 of 1,000 requests are still in flight; 100% of completed requests succeeded",
      detail: "800 succeeded, 0 failed or timed out",
    });
  });

  it("excludes requests in flight from the success percentage", () => {
    expect(summarize({ requests: { started: 1000, succeeded: 200, failed: 600 } })).toMatchObject({
      title: "25% of completed requests succeeded",
      detail: "200 succeeded, 600 failed or timed out, 200 in flight",
    });
  });

  it("is a growing backlog when a queue accepts every request and its consumer cannot keep up", () => {
    const queue = (work: string): string =>
      `services: { q: { program: queue, consumer: s }, s: { serviceTime: ${work} } }
clients: { c: { calls: q, rate: 50/s, mix: { write: 1 } } }
run: { until: 10s }`;
    expect(run(queue("100ms")).summary).toMatchObject({
      status: "degraded",
      title: "Backlog is still growing at the end",
    });
    expect(run(queue("1ms")).summary).toMatchObject({ status: "ok", title: "100% of requests succeeded" });
  });

  it("is a growing backlog only if the flushes of a write-behind cache are overdue", () => {
    const summaryOf = (cache: string, work: string) =>
      run(`services: { q: { program: cache, calls: s, writePolicy: write-behind, ${cache} }, s: { serviceTime: ${work} } }
clients: { c: { calls: q, rate: 50/s, keys: 2, mix: { write: 1 } } }
checks: []
run: { until: 10s }`).summary;
    expect(summaryOf("flushInterval: 60s", "1ms").title).not.toContain("Backlog");
    // The first flush is sent at about 1 s and becomes overdue when the next one is due, at 2 s.
    expect(summaryOf("flushInterval: 1s, policy: {}", "1h").detail).toMatch(
      /^a flush of "q" is (7\.9\d*|8) s overdue at 10 s/,
    );
  });

  it("is the recovery of a service after a fault", () => {
    const fault = "faults: [{ at: 3s, pause: s, for: 1s }]";
    expect(run(service("serviceTime: 5ms", "rate: 50/s, policy: {}", fault)).summary.title).toMatch(
      /^Recovered after/,
    );
    const crash = "faults: [{ at: 3s, crash: s }]";
    expect(
      run(service("serviceTime: 5ms", "rate: 50/s, policy: { timeout: 100ms }", crash)).summary.title,
    ).toBe("No recovery within 7 s");
  });

  it("does not mark requests as healthy when clients stay blocked after a fault", () => {
    const crash = "faults: [{ at: 5s, crash: s, for: 1s }]";
    const text = service("serviceTime: 1ms", "count: 10, thinkTime: 100ms, policy: {}", crash);
    const { summary } = run(text.replace("until: 10s", "until: 60s"));
    expect(summary.title).toMatch(/^No recovery/);
    expect(summary.others).toMatchObject([
      { status: "degraded", title: "100% of completed requests succeeded, but 10 are overdue" },
    ]);
  });

  it("is unknown for a run that has not reached its end", () => {
    expect(run(service("serviceTime: 1ms", "rate: 50/s"), 500).summary).toMatchObject({
      status: "unknown",
      title: "Stopped early",
    });
  });

  it("lists a self-check that the scenario names", () => {
    const { checks } = run(service("serviceTime: 1ms", "rate: 5/s", "checks: [service/littles-law]"));
    expect(reportedChecks(checks).map(({ name }) => name)).toEqual(["service/littles-law"]);
  });

  it.each([
    ["{ read: 100 }", "150/s", /^Recovered after /],
    ["{ read: 100 }", "5/s", /^Recovered immediately$/],
    ["{ read: 99, write: 1 }", "150/s", /^Linearizable$/],
  ])("is the recovery only if the check is vacuous: mix %s at %s", (mix, rate, title) => {
    const { summary } = run(`cluster: { nodes: 1, program: single-node, cpuPerEvent: 5ms }
network: { latency: 1ms }
workload: { clients: 10, rate: ${rate}, mix: ${mix}, policy: { preset: failover, timeout: 300ms, retry: { maxAttempts: 1 } } }
faults: [{ at: 5s, pause: n1, for: 1s }]
run: { until: 20s }
checks: [linearizable]`);
    expect(summary.title).toMatch(title);
  });

  const expected = { expected: "invalid" } as const;
  const linearizable = [check("linearizable", "valid"), check("raft/log-matching", "valid")];
  const recovered = { kind: "recovered", faultEndUs: 0, recoveryTimeUs: 1_200_000, faults: 1 } as const;
  it.each<[string, string, Partial<Facts>]>([
    ["Linearizable", "ok", { checks: linearizable, recovery: recovered }],
    ["Recovered after 1.2 s", "ok", { checks: linearizable, recovery: recovered, isAboutChecks: false }],
    [
      "Not linearizable (expected)",
      "failed",
      { checks: [check("linearizable", "invalid", expected)], recovery: recovered },
    ],
    [
      "Duplicate delivery (1 more violation)",
      "failed",
      { checks: [check("causal", "invalid", expected), check("at-most-once", "invalid")] },
    ],
    [
      "Linearizability unknown",
      "unknown",
      { checks: [check("linearizable", "unknown")], isAboutChecks: false },
    ],
    [
      "Simulator self-check violated: littles-law",
      "failed",
      { checks: [check("service/littles-law", "invalid", { isSelfCheck: true })] },
    ],
    [
      "No recovery within 22 s",
      "failed",
      {
        checks: linearizable,
        recovery: { kind: "not-recovered", faultEndUs: 0, withinUs: 22e6, faults: 1, reason: "" },
      },
    ],
    [
      "Linearizable; 6 of 8 requests succeeded",
      "degraded",
      { checks: linearizable, requests: { started: 8, succeeded: 6, failed: 2 } },
    ],
    [
      "2% of requests succeeded",
      "failed",
      { checks: linearizable, requests: { started: 1000, succeeded: 20, failed: 980 } },
    ],
    ["1 of 5,000 requests succeeded", "failed", { requests: { started: 5000, succeeded: 1, failed: 4999 } }],
    [
      "No request completed",
      "failed",
      { checks: linearizable, requests: { started: 10, succeeded: 0, failed: 0 } },
    ],
    ["99.9% of requests succeeded", "ok", { requests: { started: 100_000, succeeded: 99_999, failed: 1 } }],
    ["100% of requests succeeded", "ok", { requests: { started: 1000, succeeded: 998, failed: 0 } }],
  ])("is %s", (title, status, facts) => {
    expect(summarize(facts)).toMatchObject({ title, status });
  });

  it("combines thousands of false claims into one finding", () => {
    const claims = Array.from(
      { length: 10_000 },
      (_, at) => ({ description: `C${at}`, expect: "", verdict: "invalid", found: "" }) as const,
    );
    expect(summarize({ claims })).toMatchObject({
      status: "failed",
      title: "Claim is false (and 9,999 more)",
      detail: "C0; C1; C2; C3; C4; and 9,995 more",
      others: [{ status: "ok" }],
    });
  });

  it("truncates the node list of a fault", () => {
    const pause = "faults: [{ at: 3s, pause: [s1, s2, s3, s4, s5, s6, s7], for: 2s }]";
    const { summary } = run(
      service("replicas: 8, serviceTime: 200ms", "rate: 20/s, arrivals: constant, policy: {}", pause).replace(
        "until: 10s",
        "until: 40s",
      ),
    );
    expect(summary.detail).toContain('"pause s1 s2 s3 s4 s5 and 2 more"');
  });

  it("is a reason why the run is invalid if the system is healthy, and the other reasons follow", () => {
    const claims = [{ description: "It is slow", expect: "", verdict: "invalid", found: "" } as const];
    const { title, others } = summarize({ checks: [check("linearizable", "valid", expected)], claims });
    expect([title, ...others.map((one) => one.title)]).toEqual([
      "Expected violation did not occur",
      "Linearizable",
      "100% of requests succeeded",
      "Claim is false",
    ]);
  });

  it("does not mention a missing expected violation in an interactive session", () => {
    const { title, others } = summarize({
      checks: [check("linearizable", "valid", expected)],
      isInteractive: true,
    });
    expect([title, ...others.map((one) => one.title)]).toEqual([
      "Linearizable",
      "100% of requests succeeded",
    ]);
  });
});

describe("the wording of a check", () => {
  it("differs by verdict for every check and states a violation explicitly", () => {
    const requests = { started: 0, succeeded: 0, failed: 0 };
    for (const [name] of describeChecks()) {
      const titles = (["valid", "invalid", "unknown", "inapplicable"] as const).map(
        (verdict) => summarize({ checks: [check(name, verdict)], requests }).title,
      );
      expect(new Set(titles).size, name).toBe(4);
      expect(titles[1]).toMatch(
        /^Not | not |violated|diverged$|^Update lost$|^Lost update$|^Deadlock$|^Duplicate|^Out-of-order/,
      );
    }
  });

  it("names a consistency level that has no adjective form", () => {
    expect(formatLevelVerdict("snapshot-isolation", "invalid")).toBe("Snapshot isolation violated");
  });
});

it("explains why requests are marked as degraded in a run that did not recover", () => {
  const { others } = summarize({
    requests: { started: 1002, succeeded: 1000, failed: 0 },
    overdue: 2,
    recovery: { kind: "not-recovered", faultEndUs: 0, withinUs: 1e6, faults: 1, reason: "" },
  });
  expect(others).toMatchObject([
    { status: "degraded", title: "100% of completed requests succeeded, but 2 are overdue" },
  ]);
});

describe("a store behind a service", () => {
  const SPLIT = "faults: [{ at: 1s, partition: [[db1], [db2, db3]], for: 4s }]";
  const runBehindService = (calls: string, rest: string, record = "full", seconds = 8): RunResult => {
    const text = `lightcone: 2
title: Test
services:
  app: { concurrency: 50, serviceTime: 1ms, calls: ${calls} }
  db: { program: primary-backup, nodes: 3, options: { mode: async, fencing: false, failoverTimeout: 1s } }
clients: { c: { calls: app, rate: 30/s, keys: 20, mix: { read: 1, write: 1 } } }
run: { until: ${seconds}s, record: ${record} }
${rest}`;
    const scenario = parseScenario(text, "test.yaml");
    if (!scenario.ok) throw new Error(JSON.stringify(scenario.error));
    const simulation = createRun(scenario.value);
    simulation.advance();
    return simulation.result();
  };

  it("reports first the acknowledged updates that a split brain loses", () => {
    const { summary, metrics } = runBehindService(
      "db",
      `${SPLIT}\nmetrics: [discarded-writes, updates-undelivered]`,
    );
    const title = `${metrics["discarded-writes"]} acknowledged updates discarded`;
    expect(summary).toMatchObject({ status: "failed", title });
  });

  it("reports lost data first even if the system does not recover", () => {
    const faults = SPLIT.replace(/]\s*$/, ", { at: 2s, reconfigure: app, to: { serviceTime: 100ms } }]");
    const { summary } = runBehindService("db", faults, "full", 20);
    expect(summary.title).toMatch(/^\d+ acknowledged updates discarded$/);
    expect(summary.others[0]!.title).toMatch(/^No recovery/);
  });

  it("suggests a list that adds the skipped check to the default checks", () => {
    const { checks, skippedChecks, summary } = runBehindService("db", "");
    expect(summary.status).toBe("ok");
    const suggestion = "checks: [linearizable, service/*, primary-backup/*]";
    expect(skippedChecks?.map(({ why }) => why.split("`")[1])).toEqual([suggestion]);
    const explicit = runBehindService("db", `${SPLIT}\n${suggestion}`);
    expect([explicit.verdict, explicit.skippedChecks]).toEqual(["invalid", undefined]);
    expect(explicit.checks.map(({ name }) => name)).toEqual([
      "linearizable",
      ...checks.map(({ name }) => name),
    ]);
  });

  it("is marked as unchecked when lost updates cannot be counted", () => {
    for (const { summary } of [
      runBehindService("db", SPLIT, "metrics"),
      runBehindService("{ to: db, probability: 50% }", ""),
    ]) {
      expect(summary.title).not.toContain("lost");
      expect(summary.others.at(-1)).toMatchObject({
        status: "unknown",
        title: "Linearizability not checked",
      });
    }
  });
});

describe("a count in the summary", () => {
  const findings = (text: string) => {
    const { summary } = run(text);
    return [summary, ...summary.others];
  };
  const titles = (text: string): string[] => findings(text).map(({ title }) => title);
  const stream = (settings: string, work: string): string => `services:
  s: { program: stream, partitions: 1, ${settings} consumerGroups: { g: { consumer: u }, h: { consumer: v }, i: { consumer: w } } }
  u: { serviceTime: ${work} }
  v: { serviceTime: ${work} }
  w: { serviceTime: ${work} }
clients: { c: { calls: s, rate: 10/s, arrivals: constant, mix: { write: 1 } } }
run: { until: 35s }`;

  it("includes a message once, even if several consumer groups lose it", () => {
    // All but the last 2 s of the 20 s pause expire: 18 s at 10 messages per second.
    const pause = "faults: [{ at: 5s, pause: [u, v, w], for: 20s }]";
    expect(titles(`${stream("retention: 2s,", "5ms")}\n${pause}`)[0]).toBe("At least 180 messages lost");
  });

  it.each([
    ["", "10 messages dead-lettered", 'in "q"'],
    [
      "maxLength: 4, overflow: drop-newest,",
      "10 messages dropped or dead-lettered",
      'in "q" (5 dropped, 5 dead-lettered)',
    ],
  ])("names the outcome of the messages of a queue with %j", (settings, title, detail) => {
    // Every delivery fails after 200 ms. All 10 messages arrive during the first delivery, and `maxLength` counts only
    // waiting messages.
    const text = `services: { q: { program: queue, consumer: w, ${settings} prefetch: 1, maxDeliveries: 1 }, w: { calls: db, policy: { timeout: 200ms } }, db: { serviceTime: 1h } }
clients: { c: { calls: q, rate: 100/s, arrivals: constant, maxOperations: 10, mix: { write: 1 } } }
run: { until: 20s }`;
    expect(findings(text)).toContainEqual(expect.objectContaining({ title, detail }));
  });

  it("states that the backlog of a stream is summed over its consumer groups", () => {
    expect(findings(stream("", "1s"))[0]!.detail).toContain('"s" (summed over 3 consumer groups)');
  });

  it("does not include rejected sends among the discarded messages", () => {
    // One message is delivered and one waits. The third is rejected once and accepted 1 s later.
    const text = `services: { q: { program: queue, consumer: w, maxLength: 1, overflow: reject }, w: { serviceTime: 500ms } }
clients:
  c: { calls: q, rate: 100/s, arrivals: constant, maxOperations: 3, mix: { write: 1 }, policy: { retry: { initialBackoff: 1s, jitter: 100% } } }
run: { until: 10s }`;
    expect(titles(text)).toEqual(["3 of 3 requests succeeded", "1 send rejected"]);
  });

  it("includes the updates that a store applied twice", () => {
    const text = `services: { s: { serviceTime: 1ms, calls: [db, db] }, db: { program: single-node, nodes: 1 } }
clients: { c: { calls: s, rate: 10/s, maxOperations: 5, mix: { write: 1 } } }
run: { until: 10s }`;
    expect(titles(text)[0]).toBe("5 updates applied more than once");
  });

  it.each(["full", "metrics"])("explains compare-and-set mismatches with record: %s", (record) => {
    const { summary, operations } = run(`services: { db: { program: single-node, nodes: 1 } }
clients: { c: { calls: db, rate: 50/s, mix: { write: 1, cas: 1 } } }
run: { until: 2s, record: ${record} }`);
    expect(summary.detail).toContain("0 failed or timed out");
    expect(summary.detail).toContain(`; ${operations.fail} compare-and-sets found another value`);
  });

  it("does not include writes that skip a store because of the call's `probability`", () => {
    const { discardedWrites: discarded } = run(`services:
  s: { serviceTime: 1ms, calls: { to: db, probability: 50% } }
  db: { program: single-node, nodes: 1 }
clients: { c: { calls: s, rate: 10/s, mix: { write: 1 } } }
run: { until: 5s }`);
    expect(discarded).toBeUndefined();
  });

  it("includes clients blocked by a lost message in a run without faults", () => {
    const text = service(
      "serviceTime: 1ms",
      "count: 5, thinkTime: 10ms, policy: {}",
      "network: { loss: 0.2% }",
    );
    expect(titles(text.replace("until: 10s", "until: 60s"))).toEqual([
      "100% of completed requests succeeded, but 5 are overdue",
    ]);
  });

  it("does not penalize a healthy service whose latency spans most of the run", () => {
    expect(run(service("serviceTime: 6s, concurrency: 1000", "rate: 10/s, policy: {}")).summary.status).toBe(
      "unknown",
    );
  });

  it.each([
    "program: queue, consumer: w",
    "program: stream, partitions: 1, consumerGroups: { g: { consumer: w } }",
  ])("includes a large backlog that does not grow, with %s", (settings) => {
    const text = (until: string): string => `services: { q: { ${settings} }, w: { serviceTime: 100ms } }
network: { latency: 0ms }
clients:
  burst: { calls: q, count: 200, script: [${Array.from({ length: 200 }, (_, index) => `{ at: 1ms, client: burst${index + 1}, write: [k, ${index}] }`).join(", ")}] }
run: { until: ${until} }`;
    // By 10.05 s, 100 of the 200 messages are done and one is being processed.
    expect(run(text("10050ms")).summary).toMatchObject({
      status: "degraded",
      title: "Large backlog remains at the end",
      detail: expect.stringMatching(/^the backlog of "q" is (99|100) at 10/),
    });
    expect(run(text("19s")).summary.status).toBe("ok");
  });

  it("includes the growing backlog of an outbox", () => {
    const text = `services: { db: { program: single-node, nodes: 1, options: { cdc: v } }, v: { serviceTime: 100ms } }
clients: { c: { calls: db, rate: 50/s, mix: { write: 1 } } }
run: { until: 10s }`;
    expect(titles(text)[0]).toBe("Backlog is still growing at the end");
  });
});

it("names at most five systems in a finding, including the one with the largest count", () => {
  const discards = Array.from({ length: 300 }, (_, index) => ({
    name: `q${index}`,
    discarded: index + 1,
    outcomes: { dropped: index + 1 },
    rejected: 1,
    unflushed: 0,
    unconfirmed: 1,
    consumerGroups: 1,
    hasStore: false,
    isBroker: true,
  }));
  const summary = summarize({ discards });
  const details = [summary, ...summary.others].map(({ detail }) => detail);
  expect(details.filter((detail) => detail.includes("and 295 other systems"))).toHaveLength(3);
  expect(details).toContainEqual(expect.stringMatching(/^300 in "q299"; 299 /));
});

it("reports the recovery before a passed check if the concept is overload", () => {
  const text = `cluster: { nodes: 1, program: single-node, cpuPerEvent: 2ms }
workload: { clients: 5, rate: 100/s, mix: { read: 90, write: 10 } }
faults: [{ at: 2s, pause: n1, for: 100ms }]
checks: [linearizable]
run: { until: 6s }`;
  expect(run(text).summary.title).toBe("Linearizable");
  const { summary } = run(`concept: overload\n${text}`);
  expect(summary.title).toMatch(/^Recovered/);
  expect(summary.others.map(({ title }) => title)).toContain("Linearizable");
});

describe("the consistency model in the headline of a passing run", () => {
  it.each(["objects", "transactions"] as const)("is the stronger of any two models of %s", (family) => {
    const levels = levelsOf(family);
    for (const { name } of levels)
      for (const weaker of weakerThan(levels, name)) {
        const checks = [check(weaker, "valid"), check(name, "valid")];
        for (const order of [checks, checks.toReversed()])
          expect(summarize({ checks: order }).title).toBe(formatLevelVerdict(name, "valid"));
      }
  });
});

describe("a run with elections", () => {
  const raft = (timeout: string): RunResult =>
    run(`cluster: { program: raft, nodes: 3, options: { electionTimeout: ${timeout} } }
network: { latency: 10ms }
run: { until: 1s }
checks: [raft/*]`);

  it("reports the lack of a leader first if no election was won", () => {
    expect(raft("150ms..150ms").summary).toMatchObject({
      status: "failed",
      title: "No leader was elected",
      detail: "6 elections had no winner by the end of the run",
    });
  });

  it("reports its invariants first if an election was won", () => {
    expect(raft("150ms..300ms").summary.title).toBe("No invariant violated");
  });
});

describe("a scripted client with two reads", () => {
  const SPLIT = 'Overlapping operations of "eve" ran in separate sessions';

  it.each([
    ["101ms", "none", "monotonic-reads", SPLIT],
    ["101ms", "token", "convergence", SPLIT],
    ["101ms", "none", "convergence", "2 of 2 requests succeeded"],
    ["101ms", "token", "monotonic-reads, linearizable", "Linearizable"],
    ["200ms", "token", "monotonic-reads", "Monotonic reads satisfied"],
  ])(
    "the second at %s, with session %s and checks %s, has the headline: %s",
    (at, session, checks, title) => {
      const { summary } = run(`cluster: { program: causal, nodes: 3 }
network: { latency: 5ms }
workload:
  clients: [eve]
  session: ${session}
  script: [{ at: 100ms, client: eve, read: x }, { at: ${at}, client: eve, read: x }]
run: { until: 3s }
checks: [${checks}]`);
      expect(summary.title).toBe(title);
    },
  );

  it("reports the overlap if the first read never completes", () => {
    const { summary } = run(`cluster: { program: causal, nodes: 3 }
workload:
  clients: [eve]
  session: token
  policy: { preset: failover, timeout: 1min, deadline: 1min }
  script: [{ at: 100ms, client: eve, read: x }, { at: 200ms, client: eve, read: x }]
faults: [{ at: 50ms, partition: [[eve], [n1, n2, n3]], for: 100ms }]
run: { until: 3s }
checks: [monotonic-reads]`);
    expect([summary, ...summary.others].map(({ title }) => title)).toContain(SPLIT);
  });
});

it("counts the messages that expire between the last event and the end of the run", () => {
  const { summary, metrics } = run(`services:
  q: { program: stream, retention: 1s, consumerGroups: { g: { consumer: w } } }
  w: { serviceTime: 1min }
clients: { a: { calls: q, rate: 100/s, arrivals: constant, until: 500ms, mix: { write: 100 } } }
run: { until: 2500ms }
metrics: [messages-lost, writes-ok]`);
  // Only the message that the consumer is processing was delivered in time.
  expect(metrics["messages-lost"]).toBe(metrics["writes-ok"]! - 1);
  expect(summary.title).toBe(`${metrics["messages-lost"]!} messages lost`);
});

it.each([
  ["", "none succeeded after 4 s"],
  [", for: 5s", undefined],
])(
  "reports the time of the last success only if the outage persists, after a crash%s",
  (duration, expected) => {
    const { summary } = run(`services: { s: { serviceTime: 1ms } }
clients: { p: { calls: s, rate: 50/s, arrivals: constant, policy: { timeout: 1s } } }
faults: [{ at: 3990ms, crash: s${duration} }]
run: { until: 20s }`);
    expect(/none succeeded after [\d.]+ s/.exec(JSON.stringify(summary))?.[0]).toBe(expected);
  },
);

describe("a default check that covers only one of two stores", () => {
  const text = (rate: string): string => `services:
  a: { program: single-node, nodes: 1 }
  b: { program: single-node, nodes: 1 }
  s: { serviceTime: 1ms, calls: b }
clients: { x: { calls: a, rate: 5/s }, y: { calls: s, rate: ${rate} } }
run: { until: 2s }`;
  const titles = ({ summary }: RunResult): string[] => [summary, ...summary.others].map(({ title }) => title);

  it("names that store", () => {
    const result = run(text("5/s"));
    expect(titles(result)).toContain('Linearizable in "a"');
    expect(result.checks.find(({ name }) => name === "linearizable")!.why).toMatch(
      / This covers only "a"\.$/,
    );
  });

  it("names no store if the other one is idle", () => {
    expect(titles(run(text("0/s")))).toContain("Linearizable");
  });
});

it("names the passed check that was expected to fail, instead of a stronger one", () => {
  const { summary } = run(`cluster: { program: single-node, nodes: 1 }
workload: { clients: 1, script: [{ at: 100ms, client: c1, read: x }] }
run: { until: 1s }
checks: [read-your-writes: invalid, monotonic-reads, linearizable]`);
  expect(summary.others[0]!.title).toBe("Read your writes satisfied");
});
