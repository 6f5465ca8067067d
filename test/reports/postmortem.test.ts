import { readFileSync } from "node:fs";
import { marked, type Token } from "marked";
import { describe, expect, it } from "vitest";
import { hashValue, ok } from "../../src/base/index.ts";
import { candidatesOf, removalOf } from "../../src/experiments/counterfactuals/candidates.ts";
import { CounterfactualAnalysis } from "../../src/experiments/index.ts";
import { runCounterfactualJob, type CounterfactualJob } from "../../src/experiments/counterfactuals/jobs.ts";
import { loadPrograms, measureImpact } from "../../src/scenario/index.ts";
import { scenarioOf } from "../../src/session/index.ts";
import { readLink } from "../../src/ui/run/link/read-link.ts";
import { parseRoute } from "../../src/ui/shared/navigation/route.ts";
import { open } from "../scenario/open.ts";
import { BASE_URL, reportOf } from "./report-of.ts";
import { isThorough } from "../thorough.ts";

await loadPrograms();

async function postmortemOf(body: string, galleryName?: string) {
  const source = {
    file: "/home/ada/incident.yaml",
    text: `lightcone: 2\n${/^title/m.test(body) ? "" : "title: Incident"}\n${body}`,
    set: [],
  };
  const { markdown, figures } = await reportOf("postmortem", source, { galleryName });
  const text = markdown
    .replaceAll(/^\[run-.*\n/gm, "")
    .replaceAll(/\[((?:\\.|[^[\]\\])*)\]\[run-\d+\]/g, "$1");
  const section = (heading: string): string =>
    text.split(/^#+ /m).find((part) => part.startsWith(`${heading}\n`)) ?? "";
  /** Returns the first column of a section's table. */
  const listed = (heading: string): string[] =>
    Array.from(section(heading).matchAll(/^\| (.*?) \|/gm), ([, cell]) => cell!).slice(2);
  return { markdown, figures, text, section, listed };
}

function linksOf(markdown: string): { text: string; href: string }[] {
  const links: { text: string; href: string }[] = [];
  void marked.walkTokens(marked.lexer(markdown), (token) => {
    if (token.type === "link") links.push({ text: token.text as string, href: token.href as string });
  });
  return links;
}

/** Clients that send 10 requests per second to `api`, of which each fails while it is down. */
const steady = (faults: string, rest = ""): string => `
services:
  api: { concurrency: 10, serviceTime: constant(1ms) }
  spare: { serviceTime: constant(1ms) }
clients:
  users: { calls: api, rate: 10/s, arrivals: constant, mix: { read: 100 }, policy: { timeout: 50ms } }
  probe: { calls: spare, script: [{ at: 100ms, client: probe1, read: x }] }
faults: [${faults}]
run: { until: 12s }
${rest}`;

describe("impact", () => {
  it("reproduces the SRE workbook's figures for a total outage of two minutes", async () => {
    const { section } = await postmortemOf(`
services:
  api: { concurrency: 100, serviceTime: constant(1us) }
clients:
  users: { calls: api, rate: 100/s, arrivals: constant, mix: { read: 100 }, slo: { target: 99.9% } }
network: { latency: 1us }
faults:
  - { at: 10s, reconfigure: api, to: { errorRate: 100% } }
  - { at: 130s, reconfigure: api, to: { errorRate: 0% } }
run: { until: 135s, record: metrics }
`);
    expect(section("Impact")).toContain("12,000 failed requests");
    const budget = (100 * 120) / (100 * 30 * 86_400 * 0.001);
    expect(section("Error budget")).toContain(`used ${(100 * budget).toFixed(2)}% of a monthly error budget`);
    expect(section("Error budget")).not.toContain("TODO");
    // The alert fires when the last hour has 14.4 times the permitted errors. It is evaluated every 100 ms.
    const delayS = Math.ceil(10 * 14.4 * 0.001 * 3_600) / 10;
    expect(section("Error budget")).toContain(`fires ${delayS} s after the fault`);
    expect(section("Timeline")).toContain(`| ${10 + delayS} s | The one-hour burn-rate alert fires |`);
    expect(section("Trigger")).toMatch(/errorRate.* at 10 s \| 0 failed/);
  });

  it("finds no incident and no factors if a fault does no harm", async () => {
    const { text } = await postmortemOf(steady("{ at: 2s, crash: spare, for: 2s }"));
    expect(text).toContain("No incident was found");
    expect(text).not.toMatch(/Trigger|Mitigations/);
  });

  it("does not report a failed claim as a harm", async () => {
    const claims = "claims: [{ description: Requests fail, expect: metric(availability) < 50% }]";
    const { section } = await postmortemOf(steady("{ at: 2s, crash: spare, for: 2s }", claims));
    expect(section("Summary")).toContain("No incident was found");
    expect(section("Summary")).not.toContain("Claim");
  });

  it("says that a run ends during its incident, and that its SLO is assumed", async () => {
    const { section } = await postmortemOf(steady("{ at: 8s, crash: api }"));
    expect(section("Summary")).toContain("The run ends during the incident");
    expect(section("Error budget")).toMatch(/assume a target of 99.9%.* so far.*TODO/s);
  });

  it("does not call an incident ongoing because the clients have stopped", async () => {
    const stopping = steady("{ at: 2s, crash: api, for: 3s }").replace("rate: 10/s", "rate: 10/s, until: 4s");
    expect((await postmortemOf(stopping)).text).not.toMatch(/ends during|so far/);
  });

  it("tests no factors if the run exceeds a limit", async () => {
    const { text } = await postmortemOf(
      steady("{ at: 1s, crash: api }").replace("12s }", "12s, limits: { events: 150 } }"),
    );
    expect(text).toContain("no factors or mitigations were tested");
    expect(text).not.toContain("## Trigger");
  });

  it("reports the backlog of a queue, which its clients do not notice", async () => {
    const { section, listed } = await postmortemOf(`
services:
  jobs: { program: queue, consumer: worker }
  worker: { serviceTime: constant(1ms) }
clients:
  users: { calls: jobs, rate: 20/s, arrivals: constant, mix: { write: 100 } }
faults: [{ at: 1s, pause: worker, for: 4s }]
run: { until: 8s }
`);
    // 20 messages per second arrive for 4 s. One is being delivered, and the peak falls between two samples.
    expect(section("Impact")).toMatch(/A backlog of up to (7[789]|80) at "jobs"/);
    expect(listed("Trigger")).toEqual(["pause worker for 4 s at 1 s"]);
  });
});

describe("harms that the scenario does not name", () => {
  const isolated = (cluster: string): string => `
cluster: ${cluster}
workload: { clients: 1, script: [{ at: 500ms, client: c1, write: [x, 1] }] }
faults: [{ at: 1s, isolate: leader, for: 4s }]
run: { until: 6s }
`;

  it("reports a split brain, but not a deposed Raft leader", async () => {
    const options = "{ heartbeatInterval: 50ms, failoverTimeout: 300ms }";
    const { section } = await postmortemOf(isolated(`{ program: primary-backup, options: ${options} }`));
    // The partition lasts for 4 s, of which the failover takes about 300 ms.
    expect(section("Impact")).toMatch(/A split brain for 3\.[5-8]\d* s/);
    expect((await postmortemOf(isolated("{ program: raft }"))).text).toContain("No incident was found");
  });

  it("reports a lasting rise in latency that stays below the limit for slow requests", async () => {
    const slowed = (from: string): string => `
services: { api: { concurrency: 10, serviceTime: constant(2ms) } }
clients: { users: { calls: api, rate: 10/s, arrivals: constant, mix: { read: 100 } } }
network: { latency: 1us }
faults: [{ at: ${from}, reconfigure: api, to: { serviceTime: constant(60ms) } }]
run: { until: 12s }
`;
    const { section, listed } = await postmortemOf(slowed("2s"));
    expect(section("Impact")).toMatch(
      /(99|100) delayed requests \(latency of "users" up from about 2 ms to 60 ms/,
    );
    expect(listed("Trigger")).toHaveLength(1);
    expect((await postmortemOf(slowed("9s"))).text).not.toContain("delayed");
  });
});

describe("a nearly idle client group", () => {
  const withAdmin = (api: string, faults: string): string => `
services: { api: { concurrency: 10, serviceTime: 1ms, ${api} }, spare: { serviceTime: 1ms } }
clients:
  admin: { calls: spare, rate: 0.1/s, arrivals: constant, mix: { read: 100 }, policy: { timeout: 1s }, slo: { target: 99.99% } }
  users: { calls: api, rate: 20/s, arrivals: constant, mix: { read: 100 }, policy: { timeout: 50ms }, slo: { target: 90% } }
faults: [${faults}]
run: { until: 30s }
`;

  it("does not impose its SLO on the other groups", async () => {
    expect((await postmortemOf(withAdmin("errorRate: 2%", ""))).text).toContain("No counterfactual was run");
  });

  it("does not lead the summary", async () => {
    const { section } = await postmortemOf(
      withAdmin("", "{ at: 10s, crash: api, for: 5s }, { at: 10s, crash: spare }"),
    );
    expect(section("Summary")).toMatch(
      /^Summary\n\n- \*\*Impact:.*\n- \*\*Result:\*\* [\d.]+% of requests succeeded/,
    );
    expect(section("Impact")).toMatch(/\| users \| 600 \| 100 .*\n\| admin \| 3 \| 2 /);
  });
});

it("distinguishes a mitigation that never engaged from one without an effect", async () => {
  const { section } = await postmortemOf(
    steady("{ at: 2s, crash: api, for: 3s }").replace("rate: 10/s", "count: 30, rate: 10/s"),
  );
  // Each client has its own breaker, and sees too few failures to open it.
  expect(section("Mitigations tried")).toMatch(/Circuit breaker.* \| Never engaged/);
  expect(section("Mitigations tried")).toMatch(/Longer timeouts.* \| No effect/);
});

it("does not say that a mitigation never engaged if it kept a probe from killing replicas", async () => {
  const { section } = await postmortemOf(`
services:
  app: { replicas: 2, concurrency: 10, livenessProbe: { endpoint: get, action: replace, interval: 1s }, endpoints: { get: db.read }, policy: { timeout: 100ms } }
  db: { serviceTime: constant(1ms) }
clients:
  users: { calls: app, rate: 10/s, arrivals: constant, policy: { timeout: 1s } }
faults: [{ at: 3s, crash: db, for: 8s }]
run: { until: 20s }`);
  expect(section("Mitigations tried")).toMatch(/Replace after 30 failed probes at app \| No effect/);
});

describe("an imported timeline", async () => {
  const outage = (upS: number, view: string): string =>
    steady(`{ at: 2s, crash: api }, { at: ${upS}s, restart: api }`, view).replace("12s", "70s");
  const notes = '[[-1s, Deploy], [2s, "Bad | disk"], [2.5s, Paged]]';
  const { section, text } = await postmortemOf(
    outage(5, `view: { incident: { start: "2024-03-01T23:59:50Z", speedup: 20, notes: ${notes} } }`),
  );

  it("states its compression, and converts the error budget to that of the uncompressed run", async () => {
    const budgetIn = (report: string): number => Number(/([\d.]+)% of a monthly/.exec(report)![1]);
    expect(budgetIn(text)).toBeCloseTo(budgetIn((await postmortemOf(outage(62, ""))).text), 1);
    expect(text).toMatch(/Time is compressed.*speedup of 20/);
    expect(section("Summary")).toContain("Impact in the compressed run:");
    expect(section("Error budget")).not.toMatch(/did not fire|fires/);
  });

  it("has clock times and notes for the recorded events", () => {
    for (const row of [
      "| Before the run | 2024-03-01T23:59:30Z | Recorded: Deploy |",
      "| 2 s | 2024-03-02T00:00:30Z | crash api |\n| 2 s | 2024-03-02T00:00:30Z | Recorded: Bad \\| disk |",
      "| 2.5 s | 2024-03-02T00:00:40Z | Recorded: Paged |",
      "| 5 s | 2024-03-02T00:01:30Z | restart api |",
      "| 70 s |  | The run ends |",
    ])
      expect(section("Timeline")).toContain(row);
  });
});

it("limits the total length of the links, each of which contains the scenario", async () => {
  const notes = Array.from({ length: 1_000 }, (_, at) => `[${at + 1}ms, Alert ${hashValue(at)}]`);
  const { markdown, section } = await postmortemOf(
    steady("{ at: 2s, crash: api, for: 2s }", `view: { incident: { notes: [${notes.join()}] } }`),
  );
  expect(markdown.length).toBeLessThan(550_000);
  expect(markdown).toMatch(/The report omits \d+ links/);
  expect(section("Timeline")).toContain("The table omits 900 later notes.");
  // Every reference is defined, and the counterfactual runs keep their links.
  expect(linksOf(markdown)).toHaveLength(markdown.match(/\]\[run-\d+\]/g)!.length);
  expect(linksOf(markdown).map(({ text }) => text)).toContain("The harm is lower with all 5 seeds");
});

describe("the wording of evidence", () => {
  it("does not call a small difference no effect", async () => {
    const { section } = await postmortemOf(steady("{ at: 1s, crash: api, for: 6s }"));
    expect(section("Mitigations tried")).toMatch(
      /Circuit breaker.* \| No clear effect: 6[1-6] failed requests \(without it: 60 failed requests\)/,
    );
  });

  it("counts only the seeds with which the incident recurs", async () => {
    const { section } = await postmortemOf(steady("{ at: 1s..20s, crash: api, for: 3s }", "seed: 1"));
    expect(section("Trigger")).toMatch(/The harm recurs with (\d+) of [12]0 seeds; it is lower with all \1 /);
  });
});

it("shows progress while it plans", () => {
  const text = `lightcone: 2\ntitle: T\n${steady("{ at: 2s, crash: api, for: 3s }")}`;
  const analysis = new CounterfactualAnalysis();
  const run = (job: CounterfactualJob) => {
    const output = runCounterfactualJob({ file: "t.yaml", text, set: [] }, job);
    if (!output.ok) throw new Error(output.error[0]!.problem);
    return output.value;
  };
  while (analysis.next()[0]!.kind !== "run") analysis.take(analysis.next().map(run));
  expect(analysis.progress.runs).toBe(3);
});

describe("long waits", () => {
  const paused = (load: string): string => `
services: { app: { serviceTime: constant(1ms) } }
clients: { users: { calls: app, ${load}, mix: { read: 100 }, policy: { timeout: 1h } } }
faults: [{ at: 10s, pause: app, for: 20s }]
run: { until: 40s }
`;

  it("dates an outage from the start of the requests that waited", async () => {
    const { section } = await postmortemOf(paused("rate: 10/s, arrivals: constant"));
    expect(section("Impact")).toMatch(/From 10 s to 30\.\d s, 9\d(\.\d)?% of (19|20)\d requests/);
  });

  it("counts the time for which closed-loop clients are blocked", async () => {
    const { section, listed } = await postmortemOf(paused("count: 2, thinkTime: constant(100ms)"));
    expect(section("Impact")).toMatch(/Clients blocked for (39\.\d|40) s in total/);
    expect(listed("Trigger")).toEqual(["pause app for 20 s at 10 s"]);
  });

  it("does not blame a timeout without which the same requests are late", async () => {
    const { listed } = await postmortemOf(`
services: { app: { serviceTime: constant(100ms) } }
clients:
  users: { calls: app, rate: 20/s, until: 10s, mix: { read: 100 }, policy: { timeout: 1s } }
run: { until: 30s }
`);
    expect(listed("Contributing factors")).toEqual([
      expect.stringMatching(/^the capacity of the bottleneck/),
    ]);
  });
});

describe("factors", () => {
  it("tests the retries of an optimistic update", async () => {
    const { text } = await postmortemOf(`
services:
  api: { concurrency: 50, endpoints: { add: { update: db, write: cas, maxAttempts: 50 } } }
  db: { program: single-node, nodes: 1 }
clients:
  users: { calls: api.add, rate: 20/s, keys: 1, policy: { timeout: 100ms } }
faults: [{ at: 1s, pause: db, for: 1s }]
run: { until: 3s }
`);
    expect(text).toContain('"api" retries in endpoints.add after a conflict, with up to 50 attempts');
  });

  it("does not list a setting that equals its default as tested", async () => {
    const { text } = await postmortemOf(`
services:
  jobs: { program: queue, consumer: worker, requeue: original, prefetch: 1 }
  worker: { serviceTime: 10ms }
clients:
  hooks: { calls: jobs, rate: 20/s, mix: { write: 1 } }
faults: [{ at: 2s, pause: worker, for: 10s }]
run: { until: 20s }`);
    expect(text).toContain("pause worker");
    expect(text).not.toMatch(/has (requeue|prefetch) set to/);
  });

  it("does not blame a fault that starts after the harm has ended", async () => {
    const { section } = await postmortemOf(`
services:
  db: { program: primary-backup, nodes: 2, options: { mode: async, failover: managed, heartbeatInterval: 1s } }
  patroni: { program: failover-manager, nodes: 2, options: { preset: patroni, manages: db, coordinator: etcd } }
  etcd: { program: single-node, nodes: 1 }
clients:
  app: { calls: db, rate: 3/s, keys: 100, policy: { timeout: 1s } }
network: { latency: 200us, connections: {} }
faults:
  - { at: 10s, admin: db2, command: stop-replication }
  - { at: 30s, admin: patroni1, command: switchover, target: db2 }
  - { at: 45s, crash: db1, for: 2s }
run: { until: 60s }
checks: []`);
    expect(section("Summary")).toContain(
      "Trigger:** db2: stop-replication at 10 s; patroni1: switchover (db2) at 30 s.",
    );
  });

  it("tests work that grows with a backlog", async () => {
    const { listed } = await postmortemOf(`
services:
  jobs: { program: queue, consumer: worker }
  worker: { endpoints: { run: { serviceTime: 50ms, serviceTimePerItem: 1ms, itemsOf: jobs } } }
clients:
  hooks: { calls: jobs, rate: 10/s, arrivals: constant, mix: { write: 1 } }
faults: [{ at: 5s, pause: worker, for: 7s }]
run: { until: 60s }`);
    expect(listed("Contributing factors")).toContain(
      'the work of "worker" in endpoints.run grows with the size of "jobs" (compared with no time per item)',
    );
  });

  it("names a default policy, and the time span of the mechanism", async () => {
    const { text, section } = await postmortemOf(`
services:
  api: { concurrency: 1, serviceTime: 10ms }
clients:
  users: { calls: api, rate: 70/s }
faults: [{ at: 3s, pause: api, for: 2s }]
run: { until: 15s }`);
    expect(text).toContain('"users" retries, for up to 2s, by default');
    expect(section("Mechanism")).toMatch(/\(measured from [\d.]+ s to [\d.]+ s\)/);
  });

  it("lists a setting without the mechanism that contains it", async () => {
    const { listed, section } = await postmortemOf(`
services:
  lb: { program: load-balancer, calls: app, healthCheck: { interval: 1s, endpoint: ready } }
  app: { replicas: 2, concurrency: 10, policy: { timeout: 100ms }, endpoints: { home: { serviceTime: 1ms }, ready: db.read } }
  db: { serviceTime: 1ms }
clients:
  users: { calls: lb.home, rate: 10/s, policy: { timeout: 1s } }
faults: [{ at: 2s, crash: db, for: 6s }]
run: { until: 12s }`);
    expect(listed("Contributing factors").filter((name) => name.includes("healthCheck"))).toEqual([
      '"lb" has healthCheck.endpoint set to ready (compared with leaving it unset)',
    ]);
    expect(section("Not established as factors")).not.toContain("has healthCheck set to");
  });

  it.runIf(isThorough)(
    "names the option that a fix changes within a map, and nests no parentheses",
    async () => {
      const file = readFileSync("scenarios/outages/github-2018-failover.yaml", "utf8");
      const { listed, text } = await postmortemOf(file.replace("lightcone: 2\n", ""));
      expect(listed("Contributing factors")).toContain(
        '"orchestrator" does not set priority for west (compared with 0, as in "With the fix": No promotion across regions)',
      );
      expect(text).not.toMatch(/\([^)\n]*\(/);
    },
  );

  it("removes a group from a timeline that is too long for the value of a setting", () => {
    const faults = Array.from(
      { length: 3_000 },
      (_, at) => `{ at: ${1_000 + at}ms, pause: spare, for: 100us }`,
    );
    const text = `lightcone: 2\ntitle: T${steady(["{ at: 900ms, crash: api }", ...faults].join())}`;
    const source = { file: "long.yaml", text, set: [] };
    const scenario = open(text);
    const set = removalOf(candidatesOf(scenario, "1", () => ok(scenario)).slice(0, 1));
    expect(set).toEqual([["faults[0..125].disabled", "true"]]);
    const { yardstick } = measureImpact(scenario, "1");
    expect(runCounterfactualJob(source, { kind: "run", set, seed: "1", yardstick })).toMatchObject({
      value: { impact: { requests: { failed: 0 } } },
    });
  });

  it("finds the one fault that matters in a long timeline", async () => {
    const noise = Array.from(
      { length: 60 },
      (_, at) => `{ at: ${1000 + 100 * at}ms, pause: spare, for: 50ms }`,
    );
    const { listed, section, markdown } = await postmortemOf(
      steady([...noise, "{ at: 4020ms, crash: api, for: 2s }"].join()),
    );
    const { href } = linksOf(markdown).find(({ text }) => text.startsWith("60 scheduled faults"))!;
    const read = await readLink(href.replace(`${BASE_URL}#/x/`, ""), async () => undefined);
    const opened = read.ok ? scenarioOf(read.value.state.run) : undefined;
    const faults = opened?.ok === true ? opened.value.scenario.document.faults : [];
    expect(faults.slice(0, 4).map(({ disabled }) => disabled)).toEqual([true, true, true, false]);
    expect(listed("Trigger")).toEqual(["crash api for 2 s at 4.02 s"]);
    expect(listed("Timeline")).toContain("6.02 s");
    expect(section("Timeline")).toContain("| 4.02 s | crash api for 2 s |");
    expect(section("Timeline")).not.toContain("spare");
    expect(section("Not established as factors").match(/^- .*(faults|spare).*/gm)).toEqual([
      expect.stringMatching(/^- 60 scheduled faults, removed in \d+ groups/),
    ]);
  });

  it("lists the failures and the nested setting behind an unclean election", async () => {
    const { listed, section } = await postmortemOf(`
services:
  log: { program: stream, replication: { uncleanLeaderElection: true, replicaLagTime: 1s, brokerSessionTimeout: 1s } }
clients:
  shop: { calls: log, rate: 5/s, mix: { write: 100 }, policy: { timeout: 2s } }
faults: [{ at: 1s, pause: [log-broker2, log-broker3], for: 5s }, { at: 5s, crash: log-broker1 }]
run: { until: 12s }
`);
    expect(section("Summary")).toMatch(/\d+ acknowledged or committed messages removed from the log/);
    expect(section("Summary")).not.toContain("already read");
    expect(listed("Trigger")).toHaveLength(2);
    expect(section("Contributing factors")).toContain(
      '"log" has replication.uncleanLeaderElection set to true (compared with false)',
    );
  });

  it("lists a scripted request as the trigger, and not the repair that drops it", async () => {
    const { listed, section } = await postmortemOf(`
services:
  jobs: { program: queue, consumer: app.handle, visibilityTimeout: 1s }
  app: { restartBackoff: { initialBackoff: 1s, maxBackoff: 1s }, endpoints: { web: { serviceTime: 1ms }, handle: { crashRate: 100% } } }
clients:
  users: { calls: app.web, rate: 10/s, policy: { timeout: 100ms } }
  bad: { calls: jobs, script: [{ at: 2s, client: bad1, write: [x, 1] }] }
faults: [{ at: 8s, reconfigure: jobs, to: { ttl: 1s }, restartNodes: true }]
run: { until: 30s }
`);
    expect(listed("Trigger")).toEqual(['the scripted requests of "bad"']);
    expect(listed("Actions that traded one harm for another")).toEqual(["restart jobs with ttl 1 s at 8 s"]);
    expect(section("Timeline")).toContain('| 2 s | Trigger: the scripted requests of "bad" |');
  });

  it("lists a scripted call of an endpoint as the trigger", async () => {
    const { listed } = await postmortemOf(`
services:
  db: { concurrency: 1, endpoints: { query: { serviceTime: 1ms }, export: { serviceTime: 3s } } }
clients:
  users: { calls: db.query, rate: 10/s, policy: { timeout: 100ms } }
  ops: { calls: db, policy: { timeout: 5s }, script: [{ at: 2s, client: ops1, call: export }] }
run: { until: 10s }
`);
    expect(listed("Trigger")).toEqual(['the scripted requests of "ops"']);
  });

  it("lists each of two separate outages, but not a harmless fault", async () => {
    const { listed, section } = await postmortemOf(
      steady(
        "{ at: 2s, crash: api, for: 1s }, { at: 4s, crash: spare, for: 1s }, { at: 6s, crash: api, for: 3s }",
      ),
    );
    expect(listed("Trigger")).toEqual(["crash api for 1 s at 2 s", "crash api for 3 s at 6 s"]);
    expect(section("Trigger")).toMatch(/at 2 s \| 30 failed requests.*at 6 s \| 10 failed requests/s);
    expect(section("Not established as factors")).toContain("crash spare");
  });

  it("lists two redundant faults together", async () => {
    const { listed } = await postmortemOf(
      steady(
        "{ at: 2s, crash: api, for: 3s }, { at: 2s, cut: [users, api], for: 3s }, { at: 3s, crash: spare }",
      ),
    );
    expect(listed("Trigger")).toEqual([
      expect.stringMatching(/^crash api .* and cut users .*, removed together$/),
    ]);
  });

  it("lists a fault that a longer one masks", async () => {
    const { section } = await postmortemOf(
      steady("{ at: 2s, crash: api, for: 6s }, { at: 3s, cut: [users, api], for: 2s }"),
    );
    expect(section("Trigger")).toMatch(/at 2 s \| 20 failed requests/);
    expect(section("Masked or minor causes")).toMatch(/cut users .*also lacks crash api.* \| 0 failed/);
    expect(section("Summary") + section("Trigger")).not.toMatch(/(?:\*\*|\|) cut users/);
  });

  it("lists a spike in the load as the trigger", async () => {
    const { listed } = await postmortemOf(`
services:
  api: { serviceTime: constant(20ms), queueSize: 1 }
clients:
  users: { calls: api, rate: 10/s, arrivals: constant, mix: { read: 100 } }
  crawler: { calls: api, rate: 100/s, from: 2s, until: 3s, mix: { read: 100 } }
run: { until: 5s }
`);
    expect(listed("Trigger")).toEqual(['the load of "crawler" from 2 s']);
  });

  it("credits a rule that fails over to a standby that nothing else uses", async () => {
    const { listed } = await postmortemOf(`
services:
  dns: { program: registry, records: { main: main }, ttl: 100ms }
  main: { serviceTime: 1ms }
  standby: { serviceTime: 1ms }
clients:
  users: { calls: main, discovery: dns, rate: 10/s, mix: { read: 100 }, policy: { timeout: 50ms } }
faults: [{ at: 1s, crash: main }]
controllers: { failover: { at: 2s, do: { reconfigure: dns, to: { records: { main: standby } } } } }
run: { until: 5s }
`);
    expect(listed("What limited the harm")).toEqual([
      'the rule "failover"',
      expect.stringMatching(/^"dns" has ttl set to 100ms/),
    ]);
  });

  it("lists a harmful rule", async () => {
    const rule = "controllers: { reboot: { at: 2s, do: { crash: api, for: 2s } } }";
    expect((await postmortemOf(steady("", rule))).listed("Contributing factors")).toEqual([
      'the rule "reboot"',
    ]);
  });

  it("does not blame the timeout of closed-loop clients, which would hang without it", async () => {
    const { listed } = await postmortemOf(
      steady("{ at: 2s, cut: [users, api], for: 3s }").replace(
        "rate: 10/s, arrivals: constant",
        "thinkTime: 50ms",
      ),
    );
    expect(listed("Trigger")).toHaveLength(1);
    expect(listed("Contributing factors")).toEqual([]);
  });

  it("does not blame a fault that only reorders random failures", async () => {
    // The failures are independent of the faults, but the fault shifts the requests that draw them.
    const noisy = (seed: number): string => `
services:
  api: { replicas: 2, concurrency: 10, serviceTime: 5ms, errorRate: 10% }
clients:
  users: { calls: api, rate: 20/s, mix: { read: 100 }, policy: { timeout: 50ms } }
faults: [{ at: 100ms, load: users, to: 21/s, for: 200ms }]
run: { until: 3s }
seed: ${seed}
`;
    const reports = [];
    for (const seed of [31, 32, 33, 34, 35, 36]) reports.push(await postmortemOf(noisy(seed)));
    expect(reports.flatMap(({ listed }) => listed("Trigger"))).toEqual([]);
    expect(reports.some(({ text }) => text.includes("do not rule out chance"))).toBe(true);
  });
});

describe("a voter that is added while it is down", async () => {
  const { listed, section } = await postmortemOf(`
services:
  etcd:
    program: raft
    nodes: 4
    initiallyDown: [etcd4]
    options: { membership: single-server, initialVoters: 3, initialLeader: etcd1, checkQuorum: true }
clients: { users: { calls: etcd, rate: 10/s, policy: { timeout: 500ms } } }
faults: [{ at: 1s, crash: etcd3 }, { at: 2s, admin: etcd.leader, command: add-voter, target: etcd4 }]
run: { until: 5s }
`);

  it("has a precondition that is not a factor", () => {
    expect(listed("Trigger")).toHaveLength(2);
    expect(listed("Contributing factors")).toEqual([
      "etcd4 is initially down (compared with running from the start)",
    ]);
    expect(section("Not established as factors")).toMatch(
      /preconditions of the trigger.*\n\n- "etcd" has membership set to single-server/,
    );
  });

  it("is initially down in the timeline, and not crashed", () => {
    expect(section("Timeline")).toContain("| 0 ms | Initially down: etcd4 |\n| 1 s | crash etcd3 |");
  });

  it("is rejected by strictReconfigCheck", () => {
    // Requests to the crashed node still fail.
    expect(section("Mitigations tried")).toMatch(/Strict reconfiguration check.* \| Reduces the harm/);
  });

  it("makes the leader step down in the timeline", () => {
    expect(section("Timeline")).toMatch(/\| 2\.\d+ s \| etcd1: steps down because it has not heard/);
  });

  it("names the seeds that agree", () => {
    expect(section("Trigger")).toContain("The harm is lower with all 5 seeds");
  });
});

describe("an expired lease", () => {
  const leased = (otherClients: string): string => `
services:
  storage:
    serviceTime: 2ms
    lease: { call: metadata.read, ttl: 2s, renewInterval: 1s, retryInterval: 500ms, policy: { timeout: 200ms } }
  metadata: { program: single-node, nodes: 1 }
clients:
  users: { calls: storage, rate: 10/s, policy: { timeout: 1s } }
  ${otherClients}
faults: [{ at: 2s, crash: metadata, for: 4s }]
run: { until: 9s }
`;

  it("is in the timeline, and is a factor although only the lease uses its store", async () => {
    const { section, listed } = await postmortemOf(leased(""));
    expect(section("Timeline")).toMatch(
      /storage1: loses its lease.*\| 6\.\d+ s \| storage1: acquires its lease/s,
    );
    expect(listed("Contributing factors")).toEqual([expect.stringMatching(/^"storage" has lease set to/)]);
    expect(section("Contributing factors")).toContain("| 0 failed or slow requests |");
  });

  it("is a factor if the scenario is valid without the lease", async () => {
    const { listed } = await postmortemOf(
      leased("admin: { calls: metadata, script: [{ at: 1s, client: admin1, read: x }] }"),
    );
    expect(listed("Contributing factors")).toEqual([expect.stringMatching(/^"storage" has lease set to/)]);
  });
});

it("tries strictReconfigCheck in a scenario without clients", async () => {
  const { section } = await postmortemOf(`
cluster:
  nodes: 4
  program: raft
  initiallyDown: [n4]
  options: { membership: single-server, initialVoters: 3, initialLeader: n1, checkQuorum: true }
faults: [{ at: 500ms, crash: n3 }, { at: 1s, admin: leader, command: add-voter, target: n4 }]
run: { until: 4s }
metrics: [leaderless]
`);
  expect(section("Mitigations tried")).toMatch(/Strict reconfiguration check.* \| Prevents the incident/);
});

it("names a harm that no factor explains, and the harm that the other seeds test", async () => {
  const { section } = await postmortemOf(`
cluster: { nodes: 3, program: certification }
workload: { kind: transactions, style: list-append, clients: 4, rate: 30/s, keys: 4, policy: { timeout: 200ms } }
faults: [{ at: 2s, crash: all, for: 2s }]
run: { until: 5s }
`);
  expect(section("Summary")).toContain('**No confirmed cause:** the check "strict-serializable" fails.');
  expect(section("Trigger")).toMatch(/The harm is lower with [^|(]+ \(applies to: \d+ failed requests\)/);
});

it("keeps the timeout of a default policy in the run without its retries", () => {
  const text = `lightcone: 2\ntitle: Defaults${steady("{ at: 2s, crash: api }")
    .replace(", policy: { timeout: 50ms }", "")
    .replace("concurrency: 10,", "concurrency: 10, calls: spare,")}`;
  const output = runCounterfactualJob(
    { file: "a.yaml", text, set: [] },
    { kind: "changes", seed: "1", harms: [] },
  );
  const candidates = output.ok && output.value.kind === "changes" ? output.value.candidates : [];
  expect(Object.fromEntries(candidates.flatMap(({ set }) => set))).toMatchObject({
    "clients.users.policy": "{ preset: failover, retry: { maxAttempts: 1 } }",
    "services.api.policy": "{ preset: failover, retry: { maxAttempts: 1 } }",
  });
});

it("lists the timeout of a half-open connection, and tries the settings that replace it", async () => {
  const { section } = await postmortemOf(
    steady(
      "{ at: 1950ms, cut: [users, api], connections: established }",
      "network: { connections: { timeout: 8s } }",
    ),
  );
  expect(section("Timeline")).toMatch(
    /\| 10(\.\d+)? s \| users\d* closes its connection to api1, which is not/,
  );
  for (const name of ["Keepalive", "Close on timeout", "Maximum connection age"])
    expect(section("Mitigations tried")).toMatch(new RegExp(`${name}.* \\| (Reduces|Prevents) the`));
});

it("says that the consumers had read the messages that a log lost", async () => {
  const { section, text } = await postmortemOf(`
services:
  log:
    program: stream
    partitions: 1
    replication: { factor: 2, minInSyncReplicas: 1, uncleanLeaderElection: true, brokerSessionTimeout: 1s }
    consumerGroups: { billing: { consumer: worker } }
  worker: { serviceTime: 1ms }
clients:
  shop: { calls: log, rate: 5/s, until: 4s, mix: { write: 100 }, policy: { timeout: 5s } }
faults: [{ at: 1s, crash: log-broker2, for: 5s }, { at: 5s, crash: log-broker1 }]
run: { until: 9s }
`);
  expect(section("Summary")).toMatch(
    /\d+ acknowledged or committed messages removed from the log, which the consumers had already read/,
  );
  expect(text).not.toContain("consumerGroups");
});

it("does not call a committed message acknowledged if its write failed", async () => {
  const { section } = await postmortemOf(`
services:
  log:
    program: stream
    replication: { factor: 2, acks: all, minInSyncReplicas: 2, brokerSessionTimeout: 2s }
    disk: { flushInterval: 60s }
    consumerGroups: { billing: { consumer: worker } }
  worker: { serviceTime: 1ms }
clients:
  shop: { calls: log, rate: 4/s, arrivals: constant, from: 2s, until: 4s, mix: { write: 100 }, policy: { timeout: 1s } }
network: { latency: 1ms }
faults: [{ at: 2s, isolate: log-broker2, for: 5s }, { at: 5s, crash: log-broker1, for: 5s }]
run: { until: 15s }
`);
  expect(section("Summary")).toContain("7 failed requests; 6 acknowledged or committed messages removed");
  expect(section("Trigger")).toContain(
    'The harm is lower with all 5 seeds (applies to: the check "stream-broker/leader-completeness" fails; 6 ack',
  );
});

it("names the mitigation of a claim by the claim's description", async () => {
  const claims = `claims:
  - description: Retries outlast the crash.
    with: { clients.users.policy: { timeout: 50ms, retry: { maxAttempts: 9, initialBackoff: 1s } } }
    expect: metric(availability) == 1
  - { description: A second replica helps., with: { services.api.replicas: 2 }, expect: metric(availability) > 0 }`;
  const { listed } = await postmortemOf(steady("{ at: 2s, crash: api1, for: 2s }", claims));
  expect(listed("Mitigations tried")).toEqual(
    expect.arrayContaining([
      '**Retries outlast the crash**: Change policy of "users"',
      '**A second replica helps**: Set replicas of "api" to 2',
    ]),
  );
});

describe("a lost write", async () => {
  const body = `
title: "A <b>|</b> [link](https://evil.example)"
cluster:
  program: primary-backup
  options: { mode: async, heartbeatInterval: 50ms, failoverTimeout: 300ms }
workload:
  clients: 2
  policy: { preset: failover, timeout: 300ms }
  overrides: { c1: { target: n1 }, c2: { target: n2 } }
  script: [{ at: 1100ms, client: c1, write: [x, 1] }, { at: 3s, client: c2, read: x }]
faults: [{ at: 1s, cut: [n1, [n2, n3]] }]
run: { until: 5s }
seed: 7
checks: [linearizable: invalid]
pair:
  sides: [{ name: As it happened }, { name: With the fix, with: { cluster.options.mode: semi-sync } }]
  outcomes: [{ label: Consistent, check: linearizable }]
`;
  const { markdown, figures, text, section, listed } = await postmortemOf(body);

  it("has the violation, the setting behind it and the pair's fix", () => {
    expect(section("Impact")).toContain('The check "linearizable" fails');
    expect(listed("Contributing factors")).toContainEqual(
      "the cluster has mode set to async (compared with the default, semi-sync)",
    );
    expect(section("Mitigations tried")).toContain("| Consistent | Not linearizable | Linearizable |");
    expect(section("Action items")).toMatch(/^Action items\n\n\*\*TODO:\*\* _[^\n]*\?_\n/);
  });

  it("lists a setting once if the fix also changes another", async () => {
    const wider = body.replace(
      "mode: semi-sync }",
      "mode: semi-sync, cluster.options.heartbeatInterval: 40ms }",
    );
    const report = await postmortemOf(wider);
    expect(report.section("Summary").match(/has mode set to/g)).toHaveLength(1);
    expect(report.section("Not established as factors")).not.toContain("has mode set to");
  });

  it("has a replay command for each figure", () => {
    expect(figures.map(({ name }) => name)).toEqual(["incident.figure-1.svg", "incident.figure-2.svg"]);
    expect(text.match(/^npx .*/gm)).toEqual([
      "npx lightcone run incident.yaml --seed 7",
      "npx lightcone run incident.yaml --seed 7 --set cluster.options.mode=semi-sync",
    ]);
  });

  it("links every number, and takes no markup from the scenario", () => {
    const unlinked = (tokens: readonly Token[]): string[] =>
      tokens.flatMap((token) => {
        if (["link", "code", "def", "image"].includes(token.type)) return [];
        const {
          tokens: inner,
          items,
          rows,
        } = token as { tokens?: Token[]; items?: Token[]; rows?: { tokens: Token[] }[][] };
        const children = rows?.flat().flatMap((cell) => cell.tokens) ?? items ?? inner;
        return children === undefined ? token.raw : unlinked(children);
      });
    expect(unlinked(marked.lexer(markdown)).filter((part) => /(?<![\w.])\d/.test(part))).toEqual([]);
    expect(marked.parse(markdown)).not.toMatch(/<b>|>link<\/a>/);
  });

  it("has links that open runs with the harms that they name", async () => {
    const links = linksOf(markdown).filter((link) => link.text.startsWith("the check"));
    expect(new Set(links.map((link) => link.text)).size).toBe(2);
    for (const link of links) {
      const read = await readLink(link.href.replace(`${BASE_URL}#/x/`, ""), async () => undefined);
      if (!read.ok) throw new Error(read.error);
      const { run } = read.value.state;
      const opened = scenarioOf(run);
      if (!opened.ok) throw new Error(opened.error[0]!.problem);
      expect(run.file).toBe("incident.yaml");
      const { harms } = measureImpact(opened.value.scenario, run.seed).impact;
      expect(harms.map((harm) => harm.text)).toContain(link.text);
    }
  });

  it("links to a built-in scenario by its name", async () => {
    const { href } = linksOf((await postmortemOf(body, "pairs/lost")).markdown).find(
      (link) => link.text === "Figure 2",
    )!;
    expect(parseRoute(href.slice(BASE_URL.length), "")).toMatchObject({
      page: "run",
      name: "pairs/lost",
      seed: "7",
      set: [["cluster.options.mode", "semi-sync"]],
      at: "5s",
    });
  });
});

it.runIf(isThorough)(
  "separates a failover that fails with some seeds from a normal one, and from its repair",
  async () => {
    // The agent chooses either standby as the synchronous one. Only that one can be promoted, and db2 may not be.
    const { text, section } = await postmortemOf(`
services:
  db: { program: primary-backup, nodes: 3, options: { mode: async, failover: managed, heartbeatInterval: 1s } }
  ha:
    program: failover-manager
    nodes: 3
    options: { manages: db, coordinator: etcd, synchronous: true, ttl: 12s, loopInterval: 2s, retryTimeout: 5s }
    nodeOptions: { ha2: { priority: 0 } }
  etcd: { program: raft, nodes: 3, options: { heartbeatInterval: 300ms, electionTimeout: 1s..2s } }
clients:
  api: { calls: db, discovery: ha, rate: 5/s, mix: { write: 1 }, policy: { preset: failover, deadline: 1s } }
faults:
  - { at: 10s, crash: [db1, ha1] }
  - { at: 90s, admin: ha2, command: failover }
run: { until: 110s }
checks: []`);
    const [, recurring, seeds] = /recurs with (\d+) of (\d+) other seeds/.exec(text)!.map(Number);
    expect(recurring).toBeGreaterThan(0);
    expect(recurring).toBeLessThan(seeds!);
    expect(section("Trigger")).toContain("crash db1");
    expect(section("Trigger")).not.toContain("failover");
  },
  120_000,
);

describe("timeline entries", () => {
  it("shows the label of a fault and what the fault does", async () => {
    const { section } = await postmortemOf(
      steady(`{ at: 2s, reconfigure: api, to: { errorRate: 100% }, label: bad cert },
        { at: 2s, crash: spare, for: 1s }, { at: 4s, reconfigure: api, to: { errorRate: 0.05% } }`),
    );
    expect(section("Timeline")).toContain("| 2 s | bad cert: reconfigure api: errorRate 100% ");
    expect(section("Timeline")).toContain("| 2 s | crash spare for 1 s");
    expect(section("Timeline")).toContain("| 4 s | reconfigure api: errorRate 0.05% ");
  });

  it("lists the recovery after its cause in the same bin", async () => {
    const { section } = await postmortemOf(`
services:
  db: { program: primary-backup, nodes: 2, options: { mode: async, failover: managed, heartbeatInterval: 1s } }
  patroni: { program: failover-manager, nodes: 2, options: { preset: patroni, manages: db, coordinator: etcd } }
  etcd: { program: single-node, nodes: 1 }
clients:
  app: { calls: db, rate: 20/s, keys: 100, policy: { timeout: 1s } }
network: { latency: 200us, connections: {} }
faults: [{ at: 20s, crash: [db1, patroni1] }]
run: { until: 60s }
checks: []`);
    expect(section("Timeline")).toMatch(/promotes db2.*\n.*db2 leads.*\n.*43\.503 s.*back to normal/);
  });
});

it.each(["6s", "4s"])(
  "does not list a second crash of a node that is down, at %s, as a trigger",
  async (at) => {
    const { section } = await postmortemOf(steady(`{ at: 4s, crash: api }, { at: ${at}, crash: api }`));
    expect(/Trigger:\*\* (.*)/.exec(section("Summary"))![1]).toBe("crash api at 4 s.");
  },
);

it("finds the age of a connection as a factor if new connections are cut", async () => {
  const network = "network: { connections: { timeout: 15min, maxAge: 2s } }";
  const { section } = await postmortemOf(steady("{ at: 3s, cut: [users, api], connections: new }", network));
  expect(/Contributing factors:\*\* (.*)/.exec(section("Summary"))![1]).toContain("maxAge");
});

it("finds a factor that fails every request, although the requests are long without it", async () => {
  const { section } = await postmortemOf(`
services: { api: { concurrency: 100, serviceTime: 900ms } }
clients: { users: { calls: api, rate: 0.5/s, arrivals: constant, policy: { timeout: 5s } } }
network: { connections: { idleTimeout: 200ms } }
run: { until: 60s }`);
  expect(/Contributing factors:\*\* (.*)/.exec(section("Summary"))![1]).toContain("idleTimeout");
});

it("finds the causes of a loss that conflicting logs leave open, and of a lagging replica", async () => {
  // Six writes of one per second reach only db1, between the stop of db2's replication and the switchover to db2.
  const { section } = await postmortemOf(`
services:
  db: { program: primary-backup, nodes: 3, options: { mode: async, failover: managed, heartbeatInterval: 1s } }
  patroni: { program: failover-manager, nodes: 3, options: { preset: patroni, manages: db, coordinator: etcd } }
  etcd: { program: single-node, nodes: 1 }
clients:
  app: { calls: db, rate: 1/s, arrivals: constant, mix: { write: 100 }, keys: 100, policy: { timeout: 2s } }
network: { latency: 200us, connections: {} }
faults:
  - { at: 19.5s, admin: db2, command: stop-replication }
  - { at: 22.5s, admin: db3, command: stop-replication }
  - { at: 25.5s, admin: patroni1, command: switchover, target: db2 }
checks: []
run: { until: 100s }`);
  const summary = section("Summary");
  expect(summary).toContain("6 acknowledged updates at risk, because the latest leader lacks them");
  expect(summary).toMatch(/a replica of "db" 7[67](\.\d)? s behind at the end/);
  expect(section("Findings in detail")).toContain("at db3 with \\`start-replication");
  expect(summary).toMatch(/Trigger:\*\* db2: stop-replication.*db3: stop-replication.*switchover/);
  expect(section("Trigger and contributing factors")).toContain('these findings: "More updates may be lost"');
});

it("omits the mechanism of a congestion that an unrelated fault causes", async () => {
  const { section } = await postmortemOf(`
services:
  orders:
    program: stream
    replication: { factor: 3, acks: 1, minInSyncReplicas: 2 }
    partitions: 1
    consumerGroups: { billing: { consumer: workers } }
  workers: { serviceTime: 5ms, calls: ledger }
  ledger: { program: single-node, nodes: 1 }
clients:
  shop: { calls: orders, rate: 5/s, keys: 100, mix: { write: 100 }, policy: { timeout: 2s } }
faults:
  - { at: 5s, partition: [[orders-broker1], [orders-broker2, orders-broker3, orders-controller]], for: 15s }
  - { at: 30s, crash: orders-broker3, for: 1s }
run: { until: 40s }`);
  expect(section("Summary")).toMatch(/messages lost[^]*Trigger:\*\* partition [^;]*\n/);
  expect(section("Mechanism")).toBe("");
});

it("traces a long recovery to a pooler's connect timeout", async () => {
  const { section } = await postmortemOf(`
services:
  pool: { program: pooler, calls: db, poolSize: 5, queryTimeout: 2s }
  db: { program: single-node, nodes: 1 }
clients: { users: { calls: pool, rate: 10/s, keys: 10, policy: { timeout: 1s } } }
faults: [{ at: 5s, partition: [[pool1], [db1]], for: 5s }]
checks: []
run: { until: 40s }`);
  expect(section("Mechanism")).toContain("blocks further ones until \\`connectTimeout");
  expect(section("Summary")).toContain("Best mitigation tried:** Shorter connect timeout");
});

it("does not call a restart during an outage its trigger", async () => {
  const faults = "{ at: 1s, pause: api, for: 7s }, { at: 8s, crash: api, for: 2s }";
  const summary = (await postmortemOf(steady(faults))).section("Summary");
  expect(summary).toContain("Trigger:** pause api for 7 s at 1 s.");
  expect(summary).toContain("Events that added harm:** crash api for 2 s at 8 s.");
});

describe("a pooler that an operator points at the new primary", () => {
  const withFaults = (faults: string) =>
    postmortemOf(`
services:
  pool: { program: pooler, preset: pgbouncer, calls: db, hosts: [db1], poolSize: 10 }
  db: { program: primary-backup, nodes: 2, options: { mode: async, failover: managed, heartbeatInterval: 1s } }
  patroni: { program: failover-manager, nodes: 2, options: { preset: patroni, manages: db, coordinator: etcd } }
  etcd: { program: single-node, nodes: 1 }
clients: { app: { calls: pool, rate: 5/s, keys: 20, policy: { timeout: 2s } } }
network: { latency: 200us, connections: {} }
faults: [${faults}]
checks: []
run: { until: 90s }`);
  const reload = (at: string): string => `{ at: ${at}, admin: pool, command: reload, target: db2 }`;
  const switchover = "{ at: 20s, admin: patroni1, command: switchover, target: db2 }";

  it.each([
    [`{ at: 20s, crash: [db1, patroni1] }, ${reload("55s")}`, "crash db1 patroni1 at 20 s."],
    [`${switchover}, ${reload("30s")}`, "patroni1: switchover (db2) at 20 s."],
    [`{ at: 5s, slow-link: [db1, db2], add: 1ms }, ${reload("30s")}`, "pool: reload (db2) at 30 s."],
  ])("has the right trigger with %s", async (faults, trigger) => {
    const { section } = await withFaults(faults);
    expect(/Trigger:\*\* (.*)/.exec(section("Summary"))![1]).toBe(trigger);
  });

  it.runIf(isThorough)(
    "explains the failures by the pooler's hosts, and not by a fault that coincides with them",
    async () => {
      const { section } = await withFaults(
        `{ at: 10s, admin: db2, command: stop-replication }, ${switchover}, ${reload("30s")}`,
      );
      expect(section("Mechanism")).toContain("that was not the leader");
      expect(section("Mechanism")).toContain("do not confirm db2: stop-replication");
    },
  );
});

it("traces an outage that outlasts its fault to a pooler's backoff", async () => {
  const { section } = await postmortemOf(`
services:
  pool: { program: pooler, preset: pgbouncer, calls: db, poolSize: 2 }
  db: { concurrency: 100, serviceTime: constant(100ms) }
clients: { app: { calls: pool, rate: 5/s, policy: { timeout: 1s } } }
network: { latency: 200us, connections: {} }
faults: [{ at: 10s, crash: db, for: 1s }]
run: { until: 60s }`);
  expect(section("Mechanism")).toContain("Requests failed while pool waited to reconnect");
  expect(section("Summary")).toContain("Best mitigation tried:** Shorter connect backoff");
});

it.runIf(isThorough)("names a purge that discards a backlog in the summary", async () => {
  const { section } = await postmortemOf(`
services:
  q: { program: queue, consumer: w, visibilityTimeout: 2s }
  w: { concurrency: 2, serviceTime: 100ms }
clients: { p: { calls: q, rate: 10/s, mix: { write: 100 } } }
faults: [{ at: 10s, crash: w, for: 30s }, { at: 25s, admin: q, command: purge }]
run: { until: 90s }`);
  expect(section("Summary")).toContain("Actions that traded one harm for another:** q: purge at 25 s.");
});

it("keeps a later fault as a trigger if most of the outage needs it", async () => {
  const faults =
    "{ at: 1s, pause: api, for: 500ms }, { at: 2s, pause: api, for: 500ms }, { at: 6.5s, crash: api }";
  const summary = (await postmortemOf(steady(faults))).section("Summary");
  expect(summary).toMatch(/Trigger:\*\* .*crash api at 6.5 s/);
});

it("names the first fault as the trigger if a later one would have had the same effect", async () => {
  const faults = "{ at: 2s, crash: api, for: 6s }, { at: 2.2s, cut: [users, api], for: 5.8s }";
  const { section } = await postmortemOf(steady(faults));
  expect(section("Summary")).toContain("Trigger:** crash api for 6 s at 2 s.");
  expect(section("Trigger")).toMatch(/compared with a run that also lacks cut users .*\| 0 failed/);
});

describe("an outage of 20 s with closed-loop clients", async () => {
  const { section } = await postmortemOf(`
services:
  app: { concurrency: 50, serviceTime: 5ms, calls: db }
  db: { concurrency: 50, serviceTime: 5ms }
clients: { users: { calls: app, count: 5, thinkTime: 200ms, policy: { timeout: 1s } } }
faults: [{ at: 10s, crash: db1, for: 20s }]
run: { until: 50s }`);

  it("does not credit retries, which only make requests fail later", () => {
    expect(section("What limited the harm")).toBe("");
    expect(section("Not established as factors")).toContain('"app" retries');
  });

  it("calls the error budget a lower bound", () => {
    expect(section("Error budget")).toMatch(/closed-loop clients send fewer.* lower bound: .* lasted 2[01]/);
  });
});

it("does not call two brief, later faults triggers", async () => {
  const faults =
    "{ at: 1s, crash: api, for: 4s }, { at: 8s, crash: api, for: 300ms }, { at: 10s, pause: api, for: 300ms }";
  expect((await postmortemOf(steady(faults))).section("Summary")).toContain(
    "Trigger:** crash api for 4 s at 1 s.",
  );
});

it("names a simultaneous fault that the counterfactual run also lacks", async () => {
  const { section } = await postmortemOf(`
services: { app: { concurrency: 50, serviceTime: 5ms, calls: db }, db: { concurrency: 50, serviceTime: 5ms } }
clients: { users: { calls: app, rate: 10/s, policy: { timeout: 1s } } }
faults: [{ at: 1s, crash: db, for: 800ms }, { at: 5s, crash: app, for: 10s }, { at: 5s, isolate: db, for: 10s }]
run: { until: 30s }`);
  expect(section("Trigger")).toMatch(/crash app .*also lacks isolate db .*\| \d failed/);
  expect(section("Summary")).toContain("Trigger:** crash app for 10 s at 5 s.");
});

it("keeps the cause of an outage that does not end among the triggers", async () => {
  const faults = "{ at: 1s, crash: api, for: 5s }, { at: 9s, crash: api }";
  expect((await postmortemOf(steady(faults))).section("Summary")).toMatch(/Trigger:\*\* .*crash api at 9 s/);
});

it.each(["15/s", "6/s"])(
  "does not attribute an outage to a harmless change of the load to %s",
  async (rate) => {
    const { section } = await postmortemOf(
      steady(`{ at: 1s, load: users, to: ${rate} }, { at: 4s, crash: api, for: 5s }`),
    );
    expect(section("Summary")).toContain("Trigger:** crash api for 5 s at 4 s.");
    expect(section("Not established as factors")).toContain(`load users to ${rate}`);
  },
);

it("keeps the fault that starts an outage as a trigger, although the response does more harm", async () => {
  const faults = "{ at: 1s, crash: api, for: 3s }, { at: 4s, reconfigure: api, to: { errorRate: 100% } }";
  expect((await postmortemOf(steady(faults))).section("Summary")).toContain(
    "Trigger:** crash api for 3 s at 1 s; reconfigure api",
  );
});

it("counts the time to detection from the start of the outage, not from a later rise in load", async () => {
  // The alert needs 1.44% of an hour at 5/s, which is 259 failures: 25 in the first 5 s, and the rest at 10/s in 23.4 s.
  const { section } = await postmortemOf(`
services: { api: { concurrency: 10, serviceTime: constant(1ms) } }
clients: { users: { calls: api, rate: 5/s, arrivals: constant, mix: { read: 100 }, policy: { timeout: 50ms } } }
faults: [{ at: 20s, crash: api, for: 35s }, { at: 25s, load: users, to: 10/s }]
run: { until: 70s }`);
  expect(section("Error budget")).toMatch(/alert fires 28\.\d s after the fault/);
});

describe("two separate outages", async () => {
  const { section } = await postmortemOf(
    steady("{ at: 1s, crash: api, for: 1100ms }, { at: 9s, crash: api, for: 1s }"),
  );

  it("are separate periods", () => {
    expect(section("Impact")).toMatch(
      /in 2 separate periods\. From 1 s to 2\.\d s, 100% .* From 9 s to 10(\.\d)? s, 100% /,
    );
    expect(section("Timeline").match(/A period of failed or slow requests (begins|ends)/g)).toHaveLength(4);
  });

  it("have a trigger each", () => {
    expect(section("Summary")).toContain("Trigger:** crash api for 1.1 s at 1 s; crash api for 1 s at 9 s.");
  });
});

it("reports the outage of a small client group, and its trigger", async () => {
  const { section } = await postmortemOf(`
services: { app: { concurrency: 50, serviceTime: 1ms }, pay: { serviceTime: 1ms } }
clients:
  users: { calls: app, rate: 40/s, arrivals: constant, policy: { timeout: 100ms } }
  buyers: { calls: pay, rate: 1/s, arrivals: constant, policy: { timeout: 100ms } }
faults: [{ at: 2s, crash: app, for: 6s }, { at: 14.5s, crash: pay }]
run: { until: 30s }`);
  expect(section("Summary")).toContain("Trigger:** crash app for 6 s at 2 s; crash pay at 14.5 s.");
  expect(section("Impact")).toMatch(/From 15 s to the end of the run, 100% of 15 requests of "buyers"/);
  expect(section("Masked or minor causes")).toBe("");
});

it("does not let background errors extend separate outages", async () => {
  const { section } = await postmortemOf(`
services: { api: { concurrency: 50, serviceTime: 1ms, errorRate: 2% } }
clients: { users: { calls: api, rate: 40/s, arrivals: constant, policy: { timeout: 50ms } } }
faults: [{ at: 5s, crash: api, for: 4s }, { at: 17s, crash: api, for: 2s }]
run: { until: 25s }`);
  expect(section("Impact")).toMatch(
    /2 separate periods\. From 5 s to 9(\.1)? s, .* From 17 s to 19(\.1)? s, /,
  );
});

it("finds the trigger of a small group's outage that overlaps a larger one", async () => {
  const { section } = await postmortemOf(`
services: { app: { concurrency: 50, serviceTime: 1ms }, pay: { serviceTime: 1ms } }
clients:
  users: { calls: app, rate: 40/s, arrivals: constant, policy: { timeout: 100ms } }
  buyers: { calls: pay, rate: 1/s, arrivals: constant, policy: { timeout: 100ms } }
faults: [{ at: 2s, crash: app, for: 6s }, { at: 4.5s, crash: pay, for: 15s }]
run: { until: 30s }`);
  expect(section("Summary")).toContain("Trigger:** crash app for 6 s at 2 s; crash pay for 15 s at 4.5 s.");
});

describe("outages that vanish in the total", async () => {
  const { section, listed } = await postmortemOf(`
services: { app: { concurrency: 50, serviceTime: 1ms }, pay: { serviceTime: 1ms, calls: db }, db: { serviceTime: 1ms } }
clients:
  users: { calls: app, rate: 50/s, arrivals: constant, policy: { timeout: 100ms } }
  buyers: { calls: pay, rate: 2/s, arrivals: constant, policy: { timeout: 100ms } }
faults:
  - { at: 1.2s, crash: app, for: 6s }
  - { at: 1.2s, crash: pay, for: 6s }
  - { at: 15.2s, crash: pay, for: 4s }
  - { at: 15.2s, crash: db, for: 4s }
run: { until: 25s }`);

  it("have their triggers, also if they coincide with a larger one or have redundant causes", () => {
    expect(listed("Trigger")).toEqual([
      "crash app for 6 s at 1.2 s",
      "crash pay for 6 s at 1.2 s",
      "crash pay for 4 s at 15.2 s and crash db for 4 s at 15.2 s, removed together",
    ]);
  });

  it("are counted and tested on their own", () => {
    // The group sends 2 requests per second for 6 s.
    expect(section("Trigger")).toMatch(
      / 0 failed or slow requests of "buyers" between 1.5 s [^|]*\(was 12\) .* all 5 seeds \(applies to: 12 failed/,
    );
  });
});

it("names an outage that no fault explains", async () => {
  const { section } = await postmortemOf(`
services: { app: { concurrency: 50, serviceTime: 1ms }, pay: { concurrency: 50, serviceTime: constant(1min) } }
clients:
  users: { calls: app, rate: 50/s, arrivals: constant, policy: { timeout: 100ms } }
  buyers: { calls: pay, rate: 1/s, arrivals: constant, policy: { timeout: 100ms } }
faults: [{ at: 2s, crash: app, for: 6s }]
run: { until: 12s }`);
  expect(section("Summary")).toMatch(/No confirmed cause:\*\* 1[12] failed or slow requests of "buyers"/);
});

it.each([
  ["db2", false],
  ["db3", true],
])(
  "leaves the loss open if two standbys are promoted and the clients write to %s",
  async (target, isMissing) => {
    // db3 is promoted first, but has the higher epoch.
    const { section } = await postmortemOf(`
services:
  db: { program: primary-backup, nodes: 3, options: { mode: async, failover: managed, heartbeatInterval: 1s } }
  m: { program: failover-manager, nodes: 3, options: { manages: db, preset: repmgr, quorum: 1 } }
clients: { app: { calls: db, rate: 2/s, keys: 100, target: ${target}, policy: { timeout: 2s } } }
network: { latency: 200us, connections: {} }
faults: [{ at: 20s, crash: [db1, m1] }, { at: 20s, partition: [[db2, m2], [db3, m3]] }]
run: { until: 130s }
checks: []`);
    expect(section("Timeline")).toMatch(/db3 leads[^]*db2 leads/);
    expect(section("Summary")).toContain("Number of lost updates unknown");
    expect(section("Summary").includes("at risk")).toBe(isMissing);
  },
);

it.each([
  ["lasts", ""],
  ["ends", "{ at: 25s, admin: pool, command: reload, target: db2 }"],
])(
  "blames a pooler's fixed host, and not the threads that wait for it, if the outage %s",
  async (_, repair) => {
    const { section } = await postmortemOf(`
services:
  app: { concurrency: 2, serviceTime: 10ms, calls: pool }
  pool: { program: pooler, calls: db, hosts: [db1] }
  db: { program: primary-backup, nodes: 2, options: { mode: async, failover: managed, heartbeatInterval: 1s } }
  patroni: { program: failover-manager, nodes: 2, options: { preset: patroni, manages: db, coordinator: etcd } }
  etcd: { program: single-node, nodes: 1 }
clients: { users: { calls: app, rate: 5/s, keys: 20, policy: { timeout: 2s } } }
faults: [{ at: 5s, admin: patroni1, command: switchover, target: db2 }, ${repair}]
checks: []
run: { until: 40s }`);
    expect(section("Summary")).toMatch(/Contributing factors:\*\* .*"pool" has hosts set to/);
    expect(section("Mechanism")).toMatch(/^Mechanism\s+100% of the requests to pool (go|went) to one of its/);
  },
);

it("credits a mitigation that turns failures into slow successes, but not a longer wait", async () => {
  // Two slots serve 2 of the 5 requests per second. With enough slots, each takes 1 s, within the timeout.
  const { section } = await postmortemOf(`
services: { app: { concurrency: 2, serviceTime: 10ms } }
clients: { users: { calls: app, rate: 5/s, arrivals: constant, policy: { timeout: 2s } } }
faults: [{ at: 5s, reconfigure: app, to: { serviceTime: constant(1s) } }]
run: { until: 40s }`);
  expect(section("Summary")).toMatch(
    /Best mitigation tried:\*\* More capacity .* 0 failed requests \(was 1\d\d\)/,
  );
  expect(section("Mitigations tried")).toMatch(/Longer timeouts.* \| No (clear )?effect/);
  expect(section("Summary")).not.toContain("Contributing factors");
});

it("reports separate backlogs, each with its trigger", async () => {
  // Ten messages per second wait for 8 s, and then for 20 s.
  const { section } = await postmortemOf(`
services:
  q: { program: queue, consumer: w }
  w: { concurrency: 10, serviceTime: constant(10ms) }
clients: { p: { calls: q, rate: 10/s, arrivals: constant, mix: { write: 100 } } }
faults: [{ at: 5s, pause: w, for: 8s }, { at: 20s, pause: w, for: 20s }]
run: { until: 50s }`);
  expect(section("Summary")).toContain("Trigger:** pause w for 8 s at 5 s; pause w for 20 s at 20 s.");
  expect(section("Impact")).toMatch(
    /Divided where faults begin: a backlog of up to (7\d|80) .* up to (19\d|200) /,
  );
  expect(section("Timeline").match(/Peak: /g)).toHaveLength(2);
});

describe("a harm that occurs twice", () => {
  const managed = (faults: string, until: string) =>
    postmortemOf(`
services:
  db: { program: primary-backup, nodes: 2, options: { mode: async, failover: managed, heartbeatInterval: 1s } }
  ha: { program: failover-manager, nodes: 2, options: { preset: patroni, manages: db, coordinator: etcd } }
  etcd: { program: single-node, nodes: 1 }
clients: { app: { calls: db, rate: 1/s, arrivals: constant, mix: { write: 100 }, policy: { timeout: 1s } } }
faults: [${faults}]
checks: []
run: { until: ${until} }`);
  const loss = `{ at: 10.5s, admin: db2, command: stop-replication },
    { at: 50.5s, admin: ha1, command: switchover, target: db2 },
    { at: 80.5s, admin: db1, command: stop-replication }`;

  it("has the cause of the smaller loss", async () => {
    const { section } = await managed(
      `${loss}, { at: 83.5s, admin: ha2, command: switchover, target: db1 }`,
      "100s",
    );
    expect(section("Impact")).toMatch(
      /43 acknowledged .* 40 acknowledged .* 3 acknowledged updates lost, of those sent between 80.5 s and 83.5 s/,
    );
    expect(section("Summary")).toMatch(/Trigger:\*\* .*db1: stop-replication at 80.5 s/);
  });

  it("measures a replica's lag without the updates that were discarded", async () => {
    const { section } = await managed(loss, "110s");
    expect(section("Summary")).toMatch(/a replica of "db" (28\.\d|29) s behind at the end/);
    expect(section("Summary")).toMatch(/Trigger:\*\* .*ha1: switchover/);
  });

  it.runIf(isThorough)("has the cause of the shorter split brain", async () => {
    const { section } = await managed(
      "{ at: 10s, crash: ha1, for: 200s }, { at: 250s, crash: ha2, for: 35s }",
      "300s",
    );
    expect(section("Summary")).toContain(
      "Trigger:** crash ha1 for 200 s at 10 s; crash ha2 for 35 s at 250 s.",
    );
  });
});

it.each(["5%", "18%"])("reports a lasting error rate of %s after an outage as one period", async (rate) => {
  const { section } = await postmortemOf(`
services: { api: { concurrency: 50, serviceTime: 1ms } }
clients: { users: { calls: api, rate: 40/s, arrivals: constant, policy: { timeout: 50ms } } }
faults: [{ at: 5s, crash: api, for: 30s }, { at: 45s, reconfigure: api, to: { errorRate: ${rate} } }]
run: { until: 60s }`);
  expect(section("Impact")).toMatch(
    /in 2 separate periods\. From 5 s .* From 4[56](\.\d)? s to the end of the run/,
  );
  expect(section("Summary")).toMatch(/Trigger:\*\* crash api .*; reconfigure api: errorRate/);
});

it("finds a fault that adds to a backlog without raising its peak", async () => {
  const { section } = await postmortemOf(`
services:
  events: { program: stream, partitions: 1, consumerGroups: { a: { consumer: mail }, b: { consumer: pay } } }
  mail: { serviceTime: 1ms }
  pay: { serviceTime: 1ms }
clients: { shop: { calls: events, rate: 5/s, arrivals: constant, mix: { write: 100 } } }
faults: [{ at: 5s, pause: mail, for: 40s }, { at: 10s, pause: pay, for: 19s }]
run: { until: 60s }`);
  expect(section("Summary")).toContain("Events that added harm:** pause pay for 19 s at 10 s.");
});

it.each([1, 4])("finds the separate stalls of %d closed-loop clients", async (count) => {
  const { section } = await postmortemOf(`
services: { api: { concurrency: 10, serviceTime: 1ms } }
clients: { users: { calls: api, count: ${count}, thinkTime: constant(100ms), policy: { timeout: 2min } } }
faults: [{ at: 5s, pause: api, for: 60s }, { at: 85s, pause: api, for: 5s }]
run: { until: 100s }`);
  expect(section("Error budget")).toMatch(/by time, the failures lasted 6(4\.9|5(\.\d)?) s/);
  expect(section("Summary")).toContain("Trigger:** pause api for 60 s at 5 s; pause api for 5 s at 85 s.");
});

it("takes its baseline from the end of the run if a slowdown begins with it", async () => {
  const { section } = await postmortemOf(`
services: { api: { concurrency: 100, serviceTime: constant(10ms) } }
clients: { users: { calls: api, rate: 10/s, arrivals: constant, policy: { timeout: 10s } } }
faults: [{ at: 0s, reconfigure: api, to: { serviceTime: constant(3s) } }, { at: 10s, reconfigure: api, to: { serviceTime: constant(10ms) } }]
run: { until: 40s }`);
  expect(section("Summary")).toMatch(/Impact:\*\* (99|100) slow requests/);
});

it("reports a rise in latency that is smaller than a separate outage", async () => {
  const { section } = await postmortemOf(`
services: { api: { concurrency: 100, serviceTime: constant(10ms) } }
clients: { users: { calls: api, rate: 10/s, arrivals: constant, mix: { read: 100 }, policy: { timeout: 1s } } }
faults: [{ at: 5s, crash: api, for: 20s }, { at: 40s, reconfigure: api, to: { serviceTime: constant(300ms) } }, { at: 50s, reconfigure: api, to: { serviceTime: constant(10ms) } }]
run: { until: 60s }`);
  expect(section("Summary")).toMatch(/; (9[89]|100) delayed requests/);
  expect(section("Summary")).toMatch(/Trigger:\*\* crash api .*; reconfigure api/);
});

it("gives lower bounds if the run ends in its second outage", async () => {
  const { section } = await postmortemOf(steady("{ at: 1s, crash: api, for: 3s }, { at: 11s, crash: api }"));
  expect(section("Summary")).toContain("The run ends during the incident");
});

describe("a pause that outlasts the timeout", () => {
  const paused = (policy: string) =>
    postmortemOf(`
services: { api: { concurrency: 8, serviceTime: 10ms } }
clients: { u: { calls: api, rate: 20/s, mix: { read: 1 }, policy: ${policy} } }
faults: [{ at: 40s, pause: api, for: 5s }]
run: { until: 60s }`);

  it.each(["2s", "2.2s", "3s"])("is not blamed on a timeout of %s", async (timeout) => {
    expect((await paused(`{ timeout: ${timeout} }`)).listed("Contributing factors")).toEqual([]);
  });

  it("affects no more requests than complete in its period", async () => {
    const { section } = await paused("{ preset: failover }");
    const [, percent, count] = /([\d.]+)% of (\d+) requests were affected/.exec(section("Impact"))!;
    expect(Number(percent)).toBeLessThanOrEqual(100);
    expect(Number(count)).toBeGreaterThanOrEqual(
      Number(/- (\d+) failed or slow/.exec(section("Impact"))![1]),
    );
  });
});

it("tests a configured error rate", async () => {
  const { section } = await postmortemOf(
    steady("").replace("concurrency: 10,", "concurrency: 10, errorRate: 30%,"),
  );
  expect(section("Summary")).toMatch(/Contributing factors:\*\* "api" has errorRate set to 30%/);
});

it("separates a second outage that a fault starts soon after the first", async () => {
  const { section } = await postmortemOf(
    steady("{ at: 1s, crash: api, for: 30s }, { at: 33s, crash: api, for: 2s }").replace("12s", "40s"),
  );
  expect(section("Summary")).toContain("Trigger:** crash api for 30 s at 1 s; crash api for 2 s at 33 s.");
});

it("adds up short stalls of closed-loop clients", async () => {
  const { section } = await postmortemOf(`
services: { api: { concurrency: 10, serviceTime: 1ms } }
clients: { users: { calls: api, count: 2, thinkTime: constant(20ms), policy: { timeout: 1min } } }
faults: [{ at: 5s, pause: api, for: 3s, every: 10s }]
run: { until: 30s }`);
  expect(section("Summary")).toMatch(/Impact:\*\* 6 slow requests[^]*Trigger:\*\* pause api/);
});

it.runIf(isThorough)("reports the outage of a rare operation", async () => {
  const { section } = await postmortemOf(`
services:
  api: { concurrency: 50, serviceTime: 1ms, calls: [{ to: r, only: reads }, { to: w, only: writes }], policy: { timeout: 20ms } }
  r: { serviceTime: 1ms }
  w: { serviceTime: 1ms }
clients: { users: { calls: api, rate: 100/s, mix: { read: 199, write: 1 }, policy: { timeout: 100ms } } }
faults: [{ at: 2s, crash: w }]
run: { until: 30s }`);
  expect(section("Summary")).toContain("Trigger:** crash w at 2 s.");
});

it("does not end the outage of a small group early because a larger one is healthy", async () => {
  const { section } = await postmortemOf(`
services: { app: { concurrency: 50, serviceTime: 1ms }, pay: { serviceTime: 1ms } }
clients:
  users: { calls: app, rate: 40/s, arrivals: constant, policy: { timeout: 100ms } }
  buyers: { calls: pay, rate: 2/s, arrivals: constant, policy: { timeout: 100ms } }
faults: [{ at: 2s, crash: app, for: 6s }, { at: 4.2s, crash: pay, for: 7s }]
run: { until: 20s }`);
  expect(section("Impact")).toMatch(/From 4\.5 s to 11\.[12] s, 100% of 14 requests of "buyers"/);
});

it.runIf(isThorough)("credits a change that only shortens the end of a long outage", async () => {
  // The pooler tries to connect every 15 s from 10 s on, so it notices the repair at 93 s only at 100 s.
  const { section } = await postmortemOf(`
services:
  pool: { program: pooler, preset: pgbouncer, calls: db, hosts: [db1], poolSize: 2 }
  db: { replicas: 2, concurrency: 100, serviceTime: constant(10ms) }
clients: { app: { calls: pool, rate: 4/s, arrivals: constant, policy: { timeout: 500ms } } }
network: { latency: 200us, connections: {} }
faults: [{ at: 10s, crash: db1 }, { at: 93s, admin: pool, command: reload, target: db2 }]
run: { until: 110s }`);
  expect(section("Mitigations tried")).toMatch(/Shorter connect backoff.* \| Reduces .* between 93 s and/);
});

it("finds what delays the recovery from a long fault", async () => {
  // The breaker opens at about 1 s, and then every 10 s, so it stays open for about 8 s after the restart.
  const { section } = await postmortemOf(`
services: { api: { concurrency: 10, serviceTime: constant(1ms) } }
clients:
  users:
    calls: api
    rate: 4/s
    arrivals: constant
    policy: { timeout: 50ms, circuitBreaker: { consecutiveFailures: 2, openDuration: 10s, halfOpenCalls: 1 } }
faults: [{ at: 1s, crash: api, for: 105s }]
run: { until: 130s }`);
  expect(section("Contributing factors")).toMatch(
    /circuitBreaker.* 0 failed or slow requests between 106 s and/,
  );
});

it("keeps the short fault that starts a long outage as a trigger", async () => {
  const faults = "{ at: 1s, crash: api, for: 4s }, { at: 4s, cut: [users, api], for: 50s }";
  const { section } = await postmortemOf(steady(faults).replace("12s", "60s"));
  expect(section("Summary")).toMatch(/Trigger:\*\* crash api for 4 s at 1 s; cut users/);
});

describe("a timeout", () => {
  const scenario = (clients: string, fault: string, rest = ""): string => `
services: { api: { concurrency: 100, serviceTime: constant(10ms) } }
clients: { users: { calls: api, ${clients} } }
faults: [{ at: 2s, ${fault}: api, for: 6s }]
run: { until: 20s }
${rest}`;
  const closedLoop = "count: 5, thinkTime: 200ms";

  it("limits the harm if closed-loop clients hang without it", async () => {
    const { section } = await postmortemOf(scenario(`${closedLoop}, policy: { timeout: 1s }`, "crash"));
    expect(section("What limited the harm")).toMatch(
      /policy.timeout .* \| 5 slow requests; clients blocked .*; 5 requests still waiting at the end \| .* higher with all 5/,
    );
  });

  it("reduces the harm if it unblocks clients, although more of their requests fail", async () => {
    const claim = `claims: [{ description: Add a timeout, with: { clients.users.policy.timeout: 1s }, expect: metric(goodput) > 1/s }]`;
    const { section } = await postmortemOf(scenario(`${closedLoop}, policy: {}`, "crash", claim));
    expect(section("Mitigations tried")).toMatch(
      /Add a timeout.* \| Reduces the harm: \d+ failed requests; no blocked/,
    );
  });

  it("is not called irrelevant if the requests would succeed slowly without it", async () => {
    const { section } = await postmortemOf(
      scenario("rate: 10/s, arrivals: constant, policy: { timeout: 550ms }", "pause"),
    );
    expect(section("Not established as factors")).toMatch(
      /fail or keep waiting[^]*policy.timeout .* \| 5[45] \| 0 \|/,
    );
    expect(section("Not established as factors")).not.toContain("about the same");
  });
});

it.each([
  ["crash: api, for: 8s", "restart: api"],
  ["pause: api, for: 8s", "resume: api"],
  ["pause: api, for: 8s", "crash: api, for: 1s"],
  ["cut: [users, api], for: 8s", "heal: all"],
  ["slow-node: api, add: 100ms, for: 8s", "heal: all"],
])("does not list the end of { %s } after { %s } has ended it", async (fault, repair) => {
  const { section } = await postmortemOf(steady(`{ at: 1s, ${fault} }, { at: 3s, ${repair} }`));
  expect(section("Timeline")).toContain("| 3 s |");
  expect(section("Timeline")).not.toContain("after 8 s");
});

it("lists the end of a crash if only some of its nodes were restarted before", async () => {
  const { section } = await postmortemOf(
    steady("{ at: 1s, crash: [api, spare], for: 8s }, { at: 3s, restart: spare }"),
  );
  expect(section("Timeline")).toMatch(/\| 9 s \| crash .* ends after 8 s/);
});

it("names the capacity as the factor of an overload without a trigger", async () => {
  const { section } = await postmortemOf(`
services: { api: { concurrency: 1, serviceTime: constant(100ms) } }
clients: { users: { calls: api, rate: 15/s, arrivals: constant, policy: { timeout: 1s } } }
run: { until: 12s }`);
  expect(section("Contributing factors")).toMatch(
    /capacity of the bottleneck .*2× concurrency at api.* \| 0 failed/,
  );
  expect(section("Summary")).not.toContain("No confirmed cause");
});

it.runIf(isThorough)(
  "explains why closed-loop clients hang if a later fault would also block them, and tries a timeout",
  async () => {
    const { section } = await postmortemOf(`
services: { api: { concurrency: 50, serviceTime: constant(50ms) } }
clients:
  users: { calls: api, count: 3, thinkTime: 200ms, policy: {} }
  web: { calls: api, rate: 5/s, arrivals: constant, policy: { timeout: 1s } }
faults: [{ at: 5s, crash: api, for: 2s }, { at: 20s, crash: api, for: 1s }]
run: { until: 30s }`);
    expect(section("Summary")).toContain("Trigger:** crash api for 2 s at 5 s");
    expect(section("Summary")).not.toContain("No confirmed cause");
    expect(section("Mitigations tried")).toMatch(
      /Timeouts.*at users \| Reduces the harm: .*no blocked clients/,
    );
  },
);

describe("recorded traffic", () => {
  const scenario = (rates: readonly number[], stepS: number): string => `
services: { api: { concurrency: 1, serviceTime: constant(50ms) } }
clients:
  users:
    calls: api
    rate: [${rates.map((rate, at) => `[${stepS * at}s, ${rate}/s]`).join(", ")}]
    arrivals: constant
    policy: { timeout: 1s }
faults: [{ at: 10s, pause: api, for: 10s }]
run: { until: 70s }`;
  const recoveryS = (timeline: string): number =>
    Number(/([\d.]+) s \| The system is back/.exec(timeline)![1]);

  it.runIf(isThorough)(
    "that fluctuates until the end does not hide the recovery, and is not a trigger",
    async () => {
      const { section } = await postmortemOf(scenario([8, 11, 9, 12, 8, 11, 9, 12], 10));
      // About 100 requests wait at 20 s, and the spare capacity is about 9.5 requests per second.
      expect(section("Summary")).toMatch(/Recovered after 1[01](\.\d+)? s/);
      expect(section("Summary")).toContain("Trigger:** pause api for 10 s at 10 s.");
      expect(Math.floor(recoveryS(section("Timeline")))).toBeOneOf([30, 31]);
    },
  );

  it("that changes long after the recovery does not postpone it in the timeline", async () => {
    const { section } = await postmortemOf(scenario([10, 10, 10, 10, 5], 13));
    expect(recoveryS(section("Timeline"))).toBeCloseTo(30, 0);
  });
});

it("compares a long timeout with its default, and describes an outage that has just ended in the past tense", async () => {
  const { section } = await postmortemOf(`
services:
  app: { concurrency: 100, serviceTime: 2ms, calls: api, policy: { timeout: 1s } }
  api: { concurrency: 100, serviceTime: 2ms }
clients: { users: { calls: app, rate: 2/s, arrivals: constant, policy: { timeout: 5s } } }
network: { latency: 1ms, connections: { timeout: 90s } }
faults: [{ at: 5s, cut: [app, api], connections: established }]
run: { until: 110s }`);
  expect(section("Contributing factors")).toMatch(
    /connections.timeout set to 90s \(compared with the default, 15s\)/,
  );
  expect(section("Mechanism")).toMatch(/during the failures from 5 s to 9\d.* requests failed/);
});

it("tries a disk timeout for a Raft leader whose disk stalls", async () => {
  const { section } = await postmortemOf(`
services: { db: { nodes: 3, program: raft, options: { initialLeader: db1, leaderSync: before-send } } }
clients: { app: { calls: db, rate: 5/s, mix: { write: 100 }, policy: { timeout: 1s } } }
faults: [{ at: 2s, disk-stall: db1 }]
run: { until: 15s }`);
  expect(section("Summary")).toMatch(/Best mitigation tried:\*\* Disk timeout .* Reduces the harm/);
});

it("does not blame a timeout without which the same requests fail only at the next fault", async () => {
  const { listed } = await postmortemOf(`
services:
  db: { program: primary-backup, nodes: 2, options: { mode: async, failover: managed, heartbeatInterval: 1s } }
  ha: { program: failover-manager, nodes: 2, options: { preset: patroni, coordinator: etcd, manages: db, synchronous: strict } }
  etcd: { program: single-node, nodes: 1 }
clients: { app: { calls: db, rate: 4/s, keys: 100, mix: { write: 100 }, policy: { timeout: 1s } } }
network: { latency: 200us, connections: {} }
faults: [{ at: 20s, crash: [db2, ha2] }, { at: 35s, crash: [db1, ha1] }]
checks: []
run: { until: 60s }`);
  expect(listed("Contributing factors")).toEqual([expect.stringContaining("synchronous set to strict")]);
});

it.runIf(isThorough)("keeps a harmful change as a trigger if its only benefit is chance", async () => {
  const { section } = await postmortemOf(`
services:
  orders:
    program: stream
    partitions: 3
    replication: { factor: 3, minInSyncReplicas: 2 }
    consumerGroups: { billing: { consumer: workers } }
  workers: { replicas: 3, serviceTime: 5ms, calls: ledger }
  ledger: { program: single-node, nodes: 1 }
clients: { shop: { calls: orders, rate: 10/s, keys: 100, mix: { write: 100 }, policy: { timeout: 2s } } }
faults:
  - { at: 5s, reconfigure: orders, to: { replication: { minInSyncReplicas: 3 } } }
  - { at: 8s, crash: [orders-controller1, orders1], for: 1s }
  - { at: 10s, crash: orders-broker2 }
checks: []
run: { until: 30s }`);
  expect(section("Summary")).toContain("Trigger:** reconfigure orders: minInSyncReplicas 3 at 5 s");
  expect(section("Summary")).not.toContain("Circuit breaker");
});

it("does not credit a maximum connection age that would happen to expire at the fault", async () => {
  const { section } = await postmortemOf(`
services: { api: { concurrency: 100, serviceTime: 2ms } }
clients: { users: { calls: api, rate: 10/s, arrivals: constant, policy: { timeout: 1s } } }
network: { latency: 1ms, connections: { timeout: 15min } }
faults: [{ at: 10s, cut: [users, api], connections: established }]
run: { until: 30s }`);
  // The connection is replaced at 12 s.
  expect(section("Mitigations tried")).toMatch(/replaced after 4 s \| Reduces the harm: 2\d failed requests/);
});
