import { readFileSync } from "node:fs";
import { afterEach, describe, expect, it } from "vitest";
import { ping } from "../../src/protocols/ping/ping.ts";
import {
  createRun,
  ENGINE,
  evaluateRun,
  findExceededLimit,
  InternalError,
  checkDeterminism,
} from "../../src/scenario/index.ts";
import { open, resultOf } from "./open.ts";

const PING =
  "lightcone: 2\ntitle: T\ncluster: { program: ping }\nnetwork: { latency: 1ms..9ms }\nrun: { until: 10s }\n";
const RAFT = `lightcone: 2
title: T
cluster: { program: raft, nodes: 3 }
network: { latency: "lognormal(5ms, 0.4)" }
workload: { clients: 2, rate: 40/s }
run: { until: 4s }
checks: [linearizable, raft/*]
metrics: [latency p99, elections]
claims: [{ description: It works, expect: check(linearizable) == valid }]
`;

const TWO_PAUSES = `lightcone: 2
title: T
services: { s: { concurrency: 1, serviceTime: 5ms } }
clients: { p: { calls: s, rate: 100/s, policy: { timeout: 100s } } }
network: { latency: 1ms }
faults: [{ at: 5s, pause: s1, for: 100ms }, { at: 15s, pause: s1, for: 3s }]
run: { until: 40s }
metrics: [recovery-time, recovery-time from 0s]
`;

describe("a run", () => {
  it("explains why a metric has no value", () => {
    const { metrics, whyUnknown } = resultOf(open(TWO_PAUSES));
    expect(metrics["recovery-time from 0s"]).toBeNull();
    expect(whyUnknown).toEqual({
      "recovery-time from 0s": expect.stringContaining("A fault starts at 15 s"),
    });
  });

  it("has the same result if it is also evaluated between two faults", () => {
    const run = createRun(open(TWO_PAUSES));
    run.advance({ untilUs: 10e6 });
    run.result();
    run.advance();
    expect(run.result()).toEqual(resultOf(open(TWO_PAUSES)));
  });

  it("returns a complete, JSON-serializable result", () => {
    const result = resultOf(open(RAFT), "a seed");
    expect(result).toMatchObject({
      seed: "a seed",
      engine: ENGINE,
      virtualTimeUs: 4_000_000,
      verdict: "valid",
    });
    expect(result.fingerprint).toMatch(/^[0-9a-f]{16}$/);
    const { invoke, ok, fail, info } = result.operations;
    expect(invoke).toBe(ok + fail + info);
    expect(result.checks.map(({ name }) => name)).toEqual(
      expect.arrayContaining(["linearizable", "raft/log-matching"]),
    );
    expect(result.claims).toEqual([
      {
        description: "It works",
        expect: "check(linearizable) == valid",
        verdict: "valid",
        found: "check(linearizable) is valid",
      },
    ]);
    expect(Object.keys(result.metrics)).toEqual(["latency p99", "elections"]);
    expect(JSON.parse(JSON.stringify(result))).toEqual(result);
  });

  it("names the client of a witness, and also the process if the client has several", () => {
    const file = "scenarios/consensus/lease-read.yaml";
    const text = readFileSync(file, "utf8");
    const read = "    - { at: 1550ms, client: c1, read: x }\n";
    const explainVerdict = (source: string): string | undefined =>
      resultOf(open(source, [], file)).checks.find(({ name }) => name === "linearizable")?.why;
    expect(explainVerdict(text)).toMatch(/^read x = 1 by c1 cannot be linearized/);
    expect(explainVerdict(text.replace(read, read + read))).toMatch(
      /^read x = 1 by process \d+ of c1 cannot be linearized/,
    );
  });

  it("has the same result when advanced in slices of any size", () => {
    const whole = resultOf(open(RAFT));
    const run = createRun(open(RAFT));
    let events = 0;
    while (run.advance({ maxEvents: (events += 37) }) === "running");
    expect(run.result()).toEqual(whole);
    const byTime = createRun(open(RAFT));
    for (let us = 1; us < 4_000_000; us += 333_333) expect(byTime.advance({ untilUs: us })).toBe("running");
    expect(byTime.advance()).toBe("done");
    expect(byTime.result()).toEqual(whole);
  });

  it("has the same result at every trace level, and a different fingerprint for each seed", () => {
    const results = (["off", "summary", "full"] as const).map((trace) => {
      const run = createRun(open(RAFT), { trace });
      run.advance();
      return run.result();
    });
    expect(results[1]).toEqual(results[0]);
    expect(results[2]).toEqual(results[0]);
    const prints = new Set(["1", "2", "3"].map((seed) => resultOf(open(RAFT), seed).fingerprint));
    expect(prints.size).toBe(3);
  });

  it("records the annotations that a claim counts even if no trace is requested", () => {
    const file = "scenarios/consensus/dueling-proposers.yaml";
    const text = readFileSync(file, "utf8");
    const scenario = open(text, [["cluster.options.backoff", "exponential(60ms)"]], file);
    const untraced = resultOf(scenario);
    const claim = untraced.claims.find(
      ({ description }) => description === "No value is chosen for any slot.",
    );
    expect(claim).toMatchObject({ verdict: "invalid" });
    const traced = createRun(scenario, { trace: "full" });
    traced.advance();
    expect(traced.result()).toEqual(untraced);
    const uncounted = createRun({ ...scenario, claims: [] });
    uncounted.advance();
    expect(uncounted.cluster.kernel.trace.level).toBe("off");
    expect(uncounted.cluster.fingerprint()).toBe(untraced.fingerprint);
  });

  it("can end earlier than its scenario specifies", () => {
    const run = createRun(open(RAFT), { untilUs: 1_000_000 });
    expect(run.advance()).toBe("done");
    expect(run.result()).toMatchObject({ virtualTimeUs: 1_000_000, verdict: "valid" });
  });

  it("reports its claims as unknown until it ends", () => {
    const run = createRun(open(RAFT));
    run.advance({ untilUs: 1_000_000 });
    const report = evaluateRun(open(RAFT), run.cluster);
    expect(report).toMatchObject({ done: false, verdict: "unknown" });
    expect(report.claims[0]).toMatchObject({ verdict: "unknown", found: "the run is not over" });
    expect(report.checks.every(({ verdict }) => verdict === "valid")).toBe(true);
  });
});

/** A chain of services, each of which calls the next one twice in parallel, so one request fans out to 2^16. */
const DOUBLING = `lightcone: 2
title: T
services:
${Array.from("abcdefghijklmnop", (name, index) => `  ${name}: { concurrency: 100000, serviceTime: 1ms, calls: [[${"bcdefghijklmnopz"[index]}, ${"bcdefghijklmnopz"[index]}]] }\n`).join("")}  z: { concurrency: 100000, serviceTime: 1ms }
clients: { people: { calls: a, rate: 5/s } }
run: { until: 5s }
`;

describe("a run limit", () => {
  it("ends a livelocked run, at the same event when resumed from a checkpoint", () => {
    const scenario = open(`lightcone: 2
title: T
cluster: { nodes: 2, program: ping, options: { interval: 0ms } }
network: { latency: 0ms }
run: { until: 1s }
`);
    const run = createRun(scenario);
    run.advance({ maxEvents: 1_900_000 });
    const from = run.cluster.checkpoint();
    expect(run.advance()).toBe("budget");
    expect(run.result()).toMatchObject({
      verdict: "unknown",
      exceededLimit: "2000000 events at one instant",
    });
    const again = createRun(scenario, { from });
    expect(again.advance()).toBe("budget");
    expect(again.cluster.events).toBe(run.cluster.events);
  });

  it("ends a run whose requests multiply, at the same event regardless of slice size", () => {
    const run = createRun(open(DOUBLING));
    expect(run.advance()).toBe("budget");
    const result = run.result();
    expect(result).toMatchObject({ verdict: "unknown" });
    expect(result.exceededLimit).toMatch(/^100\d{3} pending events for \d+ operations?$/);
    const again = createRun(open(DOUBLING));
    let how = again.advance({ maxEvents: 7_777 });
    while (how === "running") how = again.advance({ maxEvents: again.cluster.events + 7_777 });
    expect(again.result()).toEqual(result);
  });

  it("does not end a run that only has a long queue", () => {
    const text = `lightcone: 2
title: T
services: { web: { serviceTime: 1s, queueTimeout: 1h } }
clients: { people: { calls: web, rate: 60000/s, policy: { preset: failover, timeout: 10s, deadline: 10s } } }
run: { until: 1s, record: metrics }
`;
    const run = createRun(open(text));
    expect(run.advance()).toBe("done");
    expect(run.cluster.kernel.queue.count).toBeGreaterThan(100_000);
  });

  it.each([
    { events: 20_000_000, started: 0, seconds: 0, limit: "20000000 events" },
    // An hour of 100,000 requests per second, and a month of heartbeats.
    { events: 3_240_000_000, started: 360_000_000, seconds: 3_600, limit: undefined },
    { events: 270_000_000, started: 0, seconds: 2_592_000, limit: undefined },
    // A loop that takes no more than a microsecond per event. The scenario has five nodes.
    { events: 20_120_000, started: 40, seconds: 16, limit: "20120000 events" },
    { events: 20_118_000, started: 40, seconds: 16, limit: undefined },
  ])("on events grows by default with the work: $events events", ({ events, started, seconds, limit }) => {
    const { scenario, cluster } = createRun(open(RAFT));
    const position = { events, nowUs: seconds * 1e6, recorder: { started } };
    const later = new Proxy(cluster, {
      get: (_, key) => Reflect.get(key in position ? position : cluster, key),
    });
    expect(findExceededLimit(scenario, later)).toBe(limit);
  });

  it("counts node state as memory", () => {
    const settings = [
      ["cluster.options.initialLog", "[20000, 20000, 20000]"],
      ["run.limits", "{ memory: 2MB }"],
    ] as const;
    const run = createRun(open(RAFT, settings));
    expect(run.advance()).toBe("budget");
    expect(run.result()).toMatchObject({ exceededLimit: "2 MB of memory" });
  });

  it("on events ends a run as unknown and is named in the result", () => {
    const run = createRun(open(RAFT, [["run.limits", "{ events: 500 }"]]));
    expect(run.advance()).toBe("budget");
    expect(run.advance()).toBe("budget");
    expect(run.result()).toMatchObject({ events: 500, verdict: "unknown", exceededLimit: "500 events" });
    expect(run.result().claims[0]!.verdict).toBe("unknown");
  });

  it("on memory ends a run and is named in the result", () => {
    const run = createRun(open(RAFT, [["run.limits", "{ memory: 1kB }"]]), { trace: "full" });
    let events = 0;
    let how = run.advance({ maxEvents: (events += 100) });
    while (how === "running") how = run.advance({ maxEvents: (events += 100) });
    expect(how).toBe("budget");
    expect(run.result().exceededLimit).toMatch(/memory/);
  });

  it("on wall-clock time is set by the caller", () => {
    const run = createRun(open(RAFT, [["run.until", "1min"]]));
    expect(run.advance({ shouldStop: () => true })).toBe("budget");
    expect(run.result()).toMatchObject({ verdict: "unknown", exceededLimit: "wall time" });
  });

  it("stops a program that generates events forever without advancing time", () => {
    const endless = open(
      "lightcone: 2\ntitle: T\ncluster: { program: ping, options: { interval: 0 } }\nnetwork: { latency: 0 }\nrun: { until: 1s, limits: { events: 10000 } }\n",
    );
    expect(createRun(endless).advance()).toBe("budget");
    expect(resultOf(endless)).toMatchObject({
      virtualTimeUs: 0,
      verdict: "unknown",
      exceededLimit: "10000 events",
    });
  });
});

describe("a bug", () => {
  const original = ping.onMessage;
  afterEach(() => {
    ping.onMessage = original;
  });

  it("in a program ends the run and reports the seed, the event and a replay command", () => {
    ping.onMessage = (state, from, message, ctx) => {
      if (state.received > 5) throw new Error("the sixth is one too many");
      original(state, from, message, ctx);
    };
    const run = createRun(open(PING, [["run.until", "9s"]], "dir/a file.yaml"), { seed: "s 1" });
    const bug = (() => {
      try {
        run.advance();
        return undefined;
      } catch (error) {
        return error as InternalError;
      }
    })();
    expect(bug).toBeInstanceOf(InternalError);
    expect(bug).toMatchObject({
      seed: "s 1",
      replay: "npx lightcone run 'dir/a file.yaml' --seed 's 1' --set run.until=9s",
    });
    expect(bug!.message).toContain("the sixth is one too many");
    expect(bug!.event).toBe(run.cluster.events - 1);
    expect(() => checkDeterminism(open(PING))).toThrow(InternalError);
  });

  it("that keeps hidden state in a program is detected by running twice", () => {
    let calls = 0;
    ping.onMessage = (state, from, message, ctx) => {
      original(state, from, message, ctx);
      if (++calls === 40) ctx.setTimer("pass-on", 1);
    };
    const { same, events, difference } = checkDeterminism(open(PING));
    expect(same).toBe(false);
    expect(events).toBeGreaterThan(40);
    expect(difference).toMatch(/^event \d+ is kind \d+ .* in one execution and kind \d+ .* in the other$/);
  });

  it("that changes state but no event is also detected", () => {
    let calls = 0;
    ping.onMessage = (state, from, message, ctx) => {
      original(state, from, message, ctx);
      state.received += ++calls === 41 ? 1 : 0;
    };
    expect(checkDeterminism(open(PING))).toMatchObject({
      same: false,
      difference: "the states differ after event 999",
    });
  });
});

it("reports the run's fingerprint from a passing determinism check", () => {
  const verification = checkDeterminism(open(RAFT));
  expect(verification).toEqual({
    same: true,
    seed: "1",
    events: verification.events,
    fingerprint: resultOf(open(RAFT)).fingerprint,
  });
});

it("reports a determinism check as unknown if a limit stops it", () => {
  const events = checkDeterminism(open(RAFT, [["run.limits", "{ events: 500 }"]]));
  expect(events).toMatchObject({ same: null, events: 500, exceededLimit: "500 events" });
  const memory = checkDeterminism(open(RAFT, [["run.limits", "{ memory: 1kB }"]]));
  expect(memory).toMatchObject({ same: null, exceededLimit: expect.stringMatching(/memory/) });
  expect(checkDeterminism(open(RAFT), { shouldStop: () => true })).toMatchObject({
    same: null,
    exceededLimit: "wall time",
  });
});
