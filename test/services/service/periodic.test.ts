import { describe, expect, it } from "vitest";
import { estimateCapacity, parseScenario, warningsOf } from "../../../src/scenario/index.ts";
import { open, resultOf } from "../../scenario/open.ts";

interface Setup {
  readonly poll?: string;
  readonly agent?: string;
  readonly api?: string;
  readonly faults?: string;
  readonly metrics?: readonly string[];
}

function scenario({
  poll = "call: api, interval: 2s",
  agent = "",
  api = "concurrency: 1000, serviceTime: 100ms",
  faults = "",
  metrics = [],
}: Setup): string {
  return `lightcone: 2
title: Periodic calls
services:
  agent: { periodic: { poll: { ${poll} } }, ${agent} }
  api: { ${api} }
network: { latency: 0 }
faults: [${faults}]
metrics: [${metrics.join(", ")}]
run: { until: 20s }`;
}

/** Returns the number of calls that arrive in each of the windows. */
function callsIn(setup: Setup, ...windows: string[]): unknown[] {
  const metrics = windows.map((window) => `requests of api ${window}`);
  const result = resultOf(open(scenario({ ...setup, metrics })));
  return metrics.map((name) => result.metrics[name]);
}

/** The restart fixes the phase of the calls: they are due at 1.5 s, 3.5 s, 5.5 s and so on. */
const RESTART = "{ at: 0s, crash: agent, for: 1500ms }";
const FLAGGED = "call: api, interval: 2s, flag: new";

describe("periodic", () => {
  it("does not give a valid verdict by itself, because its calls may all fail", () => {
    expect(resultOf(open(scenario({ api: "errorRate: 100%" })))).toMatchObject({
      verdict: "unknown",
      summary: { status: "unknown", title: "No client sent a request" },
    });
  });

  it("spreads the calls of a fleet evenly, at one per replica and interval", () => {
    const [half, all] = callsIn({ agent: "replicas: 400" }, "to 1s", "to 20s");
    // The count in half an interval is binomial, with a mean of 200 and a standard deviation of 10.
    expect(Math.abs((half as number) - 200)).toBeLessThan(40);
    expect(all).toBe(400 * 10);
  });

  it("calls immediately after a restart", () => {
    expect(callsIn({ agent: "replicas: 5", faults: RESTART }, "from 1s to 2s", "from 2s to 3s")).toEqual([
      5, 0,
    ]);
  });

  it("skips the calls that are due while one is in flight", () => {
    const setup = {
      poll: "call: api, interval: 2s, policy: { timeout: 10s }",
      api: "concurrency: 10, serviceTime: 5s",
      faults: RESTART,
    };
    // The calls start at 1.5 s, 7.5 s, 13.5 s and 19.5 s.
    expect(callsIn(setup, "from 1s")).toEqual([4]);
  });

  it("makes one call after a pause, and continues from there", () => {
    const faults = `${RESTART}, { at: 2s, pause: agent, for: 8500ms }`;
    expect(callsIn({ faults }, "from 2s to 10s", "from 10s to 12s", "from 12s")).toEqual([0, 1, 4]);
  });

  it("continues after a partition", () => {
    const poll = "call: api, interval: 2s, policy: { timeout: 1s }";
    const faults = `${RESTART}, { at: 2s, partition: [[agent], [api]], for: 8s }`;
    expect(callsIn({ poll, faults }, "from 2s to 10s", "from 10s")).toEqual([0, 5]);
  });

  it("follows a flag that is reconfigured", () => {
    const faults = "{ at: 10s, reconfigure: agent, to: { flags: { new: 100% } } }";
    const setup = { poll: FLAGGED, agent: "replicas: 3, flags: { new: 0% }", faults };
    expect(callsIn(setup, "to 10s", "from 10s")).toEqual([0, 15]);
    expect(warningsOf(open(scenario(setup)))).toEqual([]);
  });

  it("applies the percentage of a flag to the replicas", () => {
    const agent = "replicas: 400, flags: { new: 25% }";
    const [first, second] = callsIn({ poll: FLAGGED, agent }, "to 2s", "from 2s to 4s");
    // Binomial, with a mean of 100 and a standard deviation of 8.7.
    expect(Math.abs((first as number) - 100)).toBeLessThan(35);
    expect(second).toBe(first);
  });

  it("starts with the version that sets its flag", () => {
    const agent = "replicas: 3, flags: { new: 0% }, versions: { v2: { flags: { new: 100% } } }";
    const faults = "{ at: 9500ms, deploy: agent, version: v2, recreate: {} }";
    // The old replicas stop after the `preStopDelay`, at 10.5 s.
    expect(callsIn({ poll: FLAGGED, agent, faults }, "to 10s", "from 10s")).toEqual([0, 15]);
  });

  it("is listed as not included in the capacity estimate", () => {
    const text = `${scenario({})}\nclients: { users: { calls: api, rate: 1/s } }`;
    expect(estimateCapacity(open(text)).omitted).toEqual(["the background calls from agent to api"]);
  });

  it.each<[Setup, string]>([
    [{ poll: "call: apj, interval: 1s" }, 'unknown system \\"apj\\"'],
    [
      { poll: "call: api.lst, interval: 1s", api: "endpoints: { list: { serviceTime: 1ms } }" },
      "unknown endpoint",
    ],
    [
      { poll: "call: api.write, interval: 1s", api: "program: single-node" },
      "the call of `periodic` is a read",
    ],
    [{ poll: FLAGGED }, "unknown flag"],
    [{ agent: "coldStart: 1s" }, "`periodic` cannot be combined with `coldStart`"],
    [{ agent: "versions: { v2: { periodic: {} } }" }, "must be the same in all versions"],
    [{ faults: "{ at: 1s, reconfigure: agent, to: { periodic: {} } }" }, "reconfigure `flags` instead"],
  ])("rejects %j", (setup, problem) => {
    expect(JSON.stringify(parseScenario(scenario(setup), "test.yaml"))).toContain(problem);
  });
});
