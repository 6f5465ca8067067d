import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { small } from "./scenarios.ts";
import { createCliSandbox } from "./command.ts";

const { run, write, files } = createCliSandbox();

describe("lightcone run", () => {
  it("names the claims for other settings that make the run invalid", async () => {
    const { code, out } = await run("run", "consistency/cp-partition", "--set", "faults[0].for=110ms");
    expect(code).toBe(1);
    expect(out).toContain(
      "\n✗ 6 claims written for other settings: 2 no longer hold, so the run is invalid\n",
    );
    expect(out).toMatch(
      /\nClaims\n {2}Written for other settings:\n( {2}✗ invalid .*, but .* is .*\n){2}(?! {2}[✓✗])/,
    );
  });

  it("accepts the setting that the session token lesson asks the reader to change", async () => {
    const text = readFileSync("scenarios/consistency/session-token.yaml", "utf8");
    const [, path] = /with: \{ (\S+): 20ms/.exec(text)!;
    const { out } = await run("run", "consistency/session-token", "--set", `${path!}=20ms`);
    expect(out).toMatch(/✓ valid +n2 redirects c1, which gets its photo after 40 ms/);
  });

  it("prints the result as one JSON object", async () => {
    write("small.yaml", small);
    const { code, out } = await run("run", "small.yaml", "--json");
    const result = JSON.parse(out) as Record<string, unknown>;
    expect(code).toBe(0);
    expect(result).toMatchObject({
      seed: expect.any(String),
      fingerprint: expect.stringMatching(/^[0-9a-f]{16}$/),
      events: expect.any(Number),
      virtualTimeUs: 2_000_000,
      wallMs: expect.any(Number),
      operations: {
        invoke: expect.any(Number),
        ok: expect.any(Number),
        fail: expect.any(Number),
        info: expect.any(Number),
        inFlight: expect.any(Number),
      },
      claims: [{ description: "Nothing is lost", verdict: "valid" }],
    });
    expect(result["checks"]).toContainEqual(
      expect.objectContaining({ name: "linearizable", verdict: "valid" }),
    );
    expect(result["checks"]).toContainEqual(
      expect.objectContaining({ name: "raft/election-safety", verdict: "valid" }),
    );
    expect(Object.keys(result["metrics"] as object)).toEqual(["time-to-leader", "latency p99"]);
    expect(out.trim().split("\n")).toHaveLength(1);
  });

  it("prints metrics with their units", async () => {
    expect((await run("run", "small.yaml")).out).toMatch(/latency p99 +[\d.]+ ms +covers /);
  });

  it("reports discarded writes by default, and suggests marking the violation as expected", async () => {
    const outage = `lightcone: 2
title: Two primaries
cluster: { nodes: [a, b], program: primary-backup, options: { mode: async, failover: manual, fencing: false } }
workload: { clients: 2, rate: 20/s, mix: { write: 1, read: 1 }, overrides: { c1: { target: a }, c2: { target: b } } }
faults: [{ at: 1s, cut: [b, a], for: 2s }, { at: 1s, admin: b, command: promote }]
run: { until: 4s }
checks: [linearizable]
claims: [{ description: "It is no longer linearizable", expect: "violated(linearizable)" }]
`;
    const hint = "If the violation is expected, add { linearizable: invalid } under checks.";
    write("outage.yaml", outage);
    const { out, code } = await run("run", "outage.yaml");
    expect(code).toBe(1);
    expect(out).toMatch(/discarded +\d+ acknowledged updates/);
    expect(out).toContain(hint);
    write("outage.yaml", outage.replace("[linearizable]", "[{ linearizable: invalid }]"));
    const expecting = await run("run", "outage.yaml");
    expect(expecting.code).toBe(0);
    expect(expecting.out).not.toContain(hint);
  });

  it("gives the same fingerprint on every run and in check-determinism, and a different one for another seed or setting", async () => {
    const fingerprint = async (...args: string[]): Promise<string> =>
      (JSON.parse((await run(...args, "--json")).out) as { fingerprint: string }).fingerprint;
    const one = await fingerprint("run", "small.yaml");
    expect(await fingerprint("run", "small.yaml")).toBe(one);
    expect(await fingerprint("check-determinism", "small.yaml")).toBe(one);
    expect(await fingerprint("run", "small.yaml", "--seed", "another")).not.toBe(one);
    expect(await fingerprint("run", "small.yaml", "--set", "loss=0.2")).not.toBe(one);
    expect(await fingerprint("run", "small.yaml", "--set", "loss=0.2")).toBe(
      await fingerprint("run", "small.yaml", "--set", "network.loss=0.2"),
    );
  });

  it("gives the same fingerprint and operation counts with --record metrics", async () => {
    const full = JSON.parse((await run("run", "small.yaml", "--json")).out) as Record<string, unknown>;
    const { code, out } = await run("run", "small.yaml", "--json", "--record", "metrics");
    const { fingerprint, operations, checks } = JSON.parse(out) as Record<string, unknown>;
    // The claim depends on the history, which was not recorded, so its verdict is unknown.
    expect({ code, fingerprint, operations }).toEqual({
      code: 2,
      fingerprint: full["fingerprint"],
      operations: full["operations"],
    });
    expect(checks).toContainEqual(expect.objectContaining({ name: "linearizable", verdict: "inapplicable" }));
  });

  it("stops at --until", async () => {
    const { out } = await run("run", "small.yaml", "--until", "1s", "--json");
    expect(JSON.parse(out)).toMatchObject({ virtualTimeUs: 1_000_000 });
  });

  it("prints the result as text", async () => {
    const { code, out } = await run("run", "small.yaml");
    expect(code).toBe(0);
    expect(out).toContain("A small cluster");
    expect(out).toMatch(/fingerprint +[0-9a-f]{16}/);
    expect(out).toMatch(/✓ valid +linearizable/);
    expect(out).toMatch(/✓ valid +Nothing is lost/);
  });

  it("exits with 1 and identifies the event when a check fails", async () => {
    const stale = small
      .replace("heartbeatInterval: 50ms", "heartbeatInterval: 50ms, reads: local")
      .replace("keys: 2", "keys: 1, target: random")
      .replace("crash: n1, for: 300ms", "isolate: follower, for: 1s");
    write("bad.yaml", stale);
    const { code, out } = await run("run", "bad.yaml", "--json");
    const checks = (
      JSON.parse(out) as { checks: { name: string; verdict: string; event?: number; why: string }[] }
    ).checks;
    const linearizable = checks.find((check) => check.name === "linearizable")!;
    expect(code).toBe(1);
    expect(linearizable.verdict).toBe("invalid");
    expect(linearizable.event).toBeGreaterThan(0);
    expect(linearizable.why).not.toBe("");
    const explanation = (await run("run", "bad.yaml", "--explain")).out;
    expect(explanation).toMatch(/linearizable: .*\n( {6}[\d.]+ s {2}.*\n)* {6}[\d.]+ s {2}isolate follower/);
    expect(explanation).toMatch(/x = \d+ at n\d/);
  });

  it("exits with 2 and names the limit that was reached", async () => {
    write("budget.yaml", small.replace("until: 2s", "until: 2s, limits: { events: 300 }"));
    const { code, out } = await run("run", "budget.yaml");
    expect(code).toBe(2);
    expect(out).toMatch(/300 events/);
  });

  it("exits with 2 and names wall time when --time-limit expires", async () => {
    const endless =
      "lightcone: 2\ntitle: T\ncluster: { program: ping, options: { interval: 0 } }\nnetwork: { latency: 0 }\nrun: { until: 1s }\n";
    write("endless.yaml", endless);
    const ran = await run("run", "endless.yaml", "--time-limit", "100ms");
    expect(ran.code).toBe(2);
    expect(ran.out).toMatch(/wall time limit was reached \(--time-limit\)/);
    const verified = await run("check-determinism", "endless.yaml", "--time-limit", "100ms", "--json");
    expect(verified.code).toBe(2);
    expect(JSON.parse(verified.out)).toMatchObject({ same: null, exceededLimit: "wall time" });
  });

  it("exits with code 2 if --time-limit stops only the recovery analysis", async () => {
    // The run has few events, but its lookahead has many millions.
    write(
      "late-load.yaml",
      `lightcone: 2
title: T
services: { s: { concurrency: 1000, serviceTime: 1ms } }
clients: { p: { calls: s, rate: 10/s }, q: { calls: s, rate: 100000/s, from: 31s } }
faults: [{ at: 10s, reconfigure: s, to: { concurrency: 999 } }]
run: { until: 30s }
`,
    );
    const { code, out } = await run("run", "late-load.yaml", "--time-limit", "4s");
    expect(out).toMatch(/the lookahead was interrupted/);
    expect(code).toBe(2);
  });

  it("writes a trace as NDJSON or for Perfetto", async () => {
    await run("run", "small.yaml", "--trace", "t.ndjson");
    await run("run", "small.yaml", "--trace", "t.json");
    expect(files()).toEqual(expect.arrayContaining(["t.json", "t.ndjson"]));
    expect(files().some((file) => file.endsWith(".partial"))).toBe(false);
  });

  it("accepts the names that `list` prints", async () => {
    const listed = JSON.parse((await run("list", "--json")).out) as { name: string; title: string }[];
    expect(listed.map(({ name }) => name)).toContain("consensus/first-election");
    expect((await run("validate", "consensus/first-election")).code).toBe(0);
  });

  it("lists the concepts, each with scenarios that `list` also prints", async () => {
    const names = (JSON.parse((await run("list", "--json")).out) as { name: string }[]).map(
      ({ name }) => name,
    );
    const { out } = await run("list", "--concepts", "--json");
    const concepts = JSON.parse(out) as { name: string; scenarios: string[] }[];
    expect(concepts.map(({ name }) => `${name}.md`).toSorted()).toEqual(readdirSync("concepts").toSorted());
    for (const { scenarios } of concepts)
      expect(names).toEqual(expect.arrayContaining([scenarios[0], ...scenarios]));
    expect((await run("list", "--concepts")).out).toMatch(/^ {2}Indexing\n {4}storage\/index-or-scan$/m);
  });
});

describe("lightcone check-determinism", () => {
  it("exits with 2 and names the exhausted budget", async () => {
    write("budget.yaml", small.replace("until: 2s", "until: 2s, limits: { events: 300 }"));
    const { code, out } = await run("check-determinism", "budget.yaml");
    expect(code).toBe(2);
    expect(out).toMatch(/unknown.*300 events/);
  });

  it("stops at --until with the same fingerprint as run", async () => {
    write("small.yaml", small);
    const json = async (command: string): Promise<object> =>
      JSON.parse((await run(command, "small.yaml", "--until", "1s", "--json")).out) as object;
    const ran = await json("run");
    const verified = await json("check-determinism");
    const { fingerprint, events } = ran as { fingerprint: string; events: number };
    expect(verified).toMatchObject({ same: true, fingerprint, events });
  });
});

it("omits the actual values of a false claim that refers to none", async () => {
  write(
    "claim.yaml",
    "lightcone: 2\ntitle: A claim\ncluster: { nodes: 3, program: raft }\nclaims: [{ description: Never, expect: 1 > 2 }]\nrun: { until: 1s }",
  );
  expect((await run("run", "claim.yaml")).out).toContain("Never (1 > 2)\n");
});

it("run --steady-state reports the mean with its interval, or that the run is too short", async () => {
  const queue = (until: string): string => `lightcone: 2
title: A queue
services: { s: { serviceTime: exponential(10ms) } }
clients: { people: { calls: s, rate: 50/s, mix: { read: 100 }, policy: {} } }
network: { latency: 0 }
run: { until: ${until}, record: metrics }
`;
  write("queue.yaml", queue("400s"));
  const { out } = await run("run", "queue.yaml", "--steady-state", "--json");
  const { people } = (JSON.parse(out) as { steadyState: Record<string, { low: number; high: number }> })
    .steadyState;
  expect([people!.low < 20, people!.high > 20]).toEqual([true, true]);
  write("short.yaml", queue("1s"));
  const short = await run("run", "short.yaml", "--steady-state");
  expect(short.out).toMatch(
    /people +– +inconclusive: the run is too short: it has \d+ requests and needs about 10,000/,
  );
  expect(short.code).toBe(2);
});
