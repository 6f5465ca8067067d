import { describe, expect, it } from "vitest";
import { claimFunctions, type ArgumentKind } from "../../../src/scenario/claims/functions.ts";
import { createRun, type Run, type RunOptions } from "../../../src/scenario/index.ts";
import { allMetrics } from "../../../src/scenario/metrics/registry.ts";
import { open } from "../open.ts";

/** Spans that a run of at most 5 s does not cover: after its end, partly simulated, or starting at its end. */
const SPANS = ["from 8s to 10s", "from 1s to 6s", "to 10s", "from 8s", "from 5s"];
const UNREACHED = allMetrics()
  .filter(({ hasWindow }) => hasWindow)
  .flatMap(({ name, hasLevel }) => SPANS.map((span) => `${name}${hasLevel ? " >= 1" : ""} ${span}`));

const ARGUMENTS: Partial<Record<ArgumentKind, string>> = {
  metric: "leaderless",
  replica: "d1",
  "kind of note": "elected",
};

/** Returns a call to every function of the claim language for each time argument that it accepts. */
function callsAt(time: string): string[] {
  return Object.entries(claimFunctions).flatMap(([name, { args, times }]) =>
    times.map((key) => `${name}(${[...args.map((kind) => ARGUMENTS[kind]!), `${key}=${time}`].join(", ")})`),
  );
}

interface Asked {
  readonly metrics?: readonly string[];
  readonly claims?: readonly string[];
  readonly events?: number;
}

/** Creates a run of 10 s in which all nodes crash at 7 s. */
function start({ metrics: names = [], claims = [], events = 1e6 }: Asked, options?: RunOptions): Run {
  const text = `lightcone: 2
title: T
prices: { replicaHour: 1, millionRequests: 1 }
services: { d: { program: raft, nodes: 3 } }
clients: { c: { calls: d, rate: 5/s } }
faults: [{ at: 7s, crash: d1 }, { at: 7s, crash: [d2, d3] }]
run: { until: 10s, limits: { events: ${events} } }
metrics: ${JSON.stringify(names)}
claims: ${JSON.stringify(claims.map((claim) => ({ description: claim, expect: claim })))}`;
  return createRun(open(text), options);
}

function finish(asked: Asked, options?: RunOptions): Run {
  const run = start(asked, options);
  run.advance();
  return run;
}

const EARLY_ENDS: Readonly<Record<string, (asked: Asked) => Run>> = {
  "an earlier end": (asked) => finish(asked, { untilUs: 5e6 }),
  "an earlier end without a history": (asked) => finish(asked, { untilUs: 5e6, record: "least" }),
  "an exhausted budget": (asked) => finish({ ...asked, events: 500 }),
  "a pause": (asked) => {
    const run = start(asked);
    run.advance({ untilUs: 5e6 });
    return run;
  },
};

describe.each(Object.entries(EARLY_ENDS))("after %s", (_, stop) => {
  it.each([false, true])("no metric has a value for an unreached time (in a search: %s)", (isObjective) => {
    const result = stop({ metrics: UNREACHED }).result({ isObjective });
    expect(UNREACHED.filter((name) => result.metrics[name] !== null)).toEqual([]);
    expect(UNREACHED.filter((name) => !result.whyUnknown?.[name]?.includes("only reached"))).toEqual([]);
    expect(result.coverage).toEqual({});
  });

  it("every claim about an unreached time is unknown", () => {
    const calls = [...callsAt("9s"), ...UNREACHED.map((name) => `metric(${name})`)];
    const claims = calls.flatMap((call) => [`${call} == none`, `${call} == ${call}`]);
    const result = stop({ claims }).result();
    expect(result.claims).toHaveLength(claims.length);
    expect(result.claims.filter(({ verdict }) => verdict !== "unknown")).toEqual([]);
    expect(result.verdict).toBe("unknown");
  });

  it("a simulated span has the same value as in the full run", () => {
    const asked = { metrics: ["leaderless to 1s", "operations from 0s to 1s"] };
    expect(stop(asked).result().metrics).toEqual(finish(asked).result().metrics);
  });
});

it("decides claims up to the last instant of a shortened run", () => {
  const claims = ["leaders(at=5s) == 1", "metric(leaderless from 2s to 5s) == 0ms", "leaders() == 1"];
  const { claims: results } = finish({ claims }, { untilUs: 5e6 }).result();
  expect(results.map(({ verdict }) => verdict)).toEqual(["valid", "valid", "valid"]);
});

it("decides claims up to the last instant of a full run", () => {
  const claims = ["leaders(at=10s) == 0", "metric(leaderless from 8s to 10s) == 2s"];
  expect(finish({ claims }).result().verdict).toBe("valid");
});

it("gives no value for a span whose last instant has unprocessed events", () => {
  const name = "leaderless to 7000001us";
  const run = start({ metrics: [name] });
  while (run.cluster.nowUs < 7e6) run.advance({ maxEvents: run.cluster.events + 1 });
  expect(run.cluster.kernel.queue.earliestUs()).toBe(7e6);
  expect(run.result().metrics[name]).toBeNull();
});

it("gives no recovery metrics before the end of the run, except for a simulated span", () => {
  const run = createRun(
    open(`lightcone: 2
title: T
services: { s: { serviceTime: 5ms, concurrency: 4 } }
clients: { u: { calls: s, rate: 100/s, policy: { timeout: 200ms } } }
faults: [{ at: 3s, pause: s, for: 200ms }, { at: 30s, crash: s }]
run: { until: 60s }
metrics: [recovered, recovery-time, recovered to 15s]`),
  );
  run.advance({ untilUs: 20e6 });
  expect(run.result().metrics).toEqual({ recovered: null, "recovery-time": null, "recovered to 15s": 1 });
  run.advance();
  expect(run.result().metrics).toEqual({ recovered: 0, "recovery-time": null, "recovered to 15s": 1 });
});
