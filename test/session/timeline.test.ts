import { isDeepStrictEqual } from "node:util";
import * as fc from "fast-check";
import { describe, expect, it, vi } from "vitest";
import { Cluster } from "../../src/runtime/index.ts";
import { createRun, parseScenario } from "../../src/scenario/index.ts";
import { Timeline } from "../../src/session/timeline.ts";
import { chatter, planned, specOf } from "../runtime/chatter.ts";
import { scaledRuns } from "../thorough.ts";

const spec = specOf(chatter, {
  untilUs: 8_000_000,
  faults: planned([2_000_000, { do: "crash", nodes: ["n2"], forUs: 500_000 }]),
});

/** Returns the state hash after each of the given event counts in a forward-only run. */
function forwardHashes(events: readonly number[]): Map<number, string> {
  const cluster = Cluster.create(spec, "1", "off");
  const hashes = new Map<number, string>();
  for (const count of events.toSorted((a, b) => a - b)) {
    cluster.run(Infinity, count);
    hashes.set(count, cluster.stateHash());
  }
  return hashes;
}

describe("timeline", () => {
  const timeline = Timeline.start(spec, "1");
  while (!timeline.advance(1_000));

  it("reproduces the forward run's state when seeking to any event in any order", async () => {
    expect(timeline.events).toBeGreaterThan(12_000);
    await fc.assert(
      fc.property(
        fc.array(fc.integer({ min: 0, max: timeline.events }), { minLength: 1, maxLength: 8 }),
        (keyEvents) => {
          const expected = forwardHashes(keyEvents);
          for (const events of keyEvents) {
            const cluster = timeline.at(events);
            expect(cluster.events).toBe(events);
            expect(cluster.stateHash()).toBe(expected.get(events));
          }
        },
      ),
      { numRuns: scaledRuns(15) },
    );
  });

  it("branches where the fault schedule changes, reuses the prefix, and matches a fresh run", () => {
    const atUs = 5_000_000;
    const changed = { ...spec, faults: [...spec.faults, ...planned([atUs, { do: "pause", nodes: ["n1"] }])] };
    const branch = timeline.branch(changed, "1", atUs);
    expect(branch.events).toBeGreaterThan(4_000);
    while (!branch.advance(5_000));
    const fresh = Cluster.create(changed, "1", "full");
    fresh.run(Infinity);
    expect(branch.frontier.fingerprint()).toBe(fresh.fingerprint());
    expect(branch.trace.length).toBe(fresh.kernel.trace.length);
    expect(isDeepStrictEqual(branch.trace.columns(0), fresh.kernel.trace.columns(0))).toBe(true);
    const back = branch.branch(spec, "1", atUs);
    while (!back.advance(5_000));
    expect(back.frontier.fingerprint()).toBe(timeline.frontier.fingerprint());
  });

  it("reuses no checkpoint from the exact time of a change, because a fault precedes simultaneous events", () => {
    const short = { ...spec, faults: [], untilUs: 600_000 };
    const origin = Timeline.start(short, "1", { interval: 1 });
    origin.advance(300);
    const atUs = origin.trace.timeUs(200);
    const changed = { ...short, faults: planned([atUs, { do: "crash", nodes: ["n1"], forUs: 100_000 }]) };
    const branch = origin.branch(changed, "1", atUs);
    expect(branch.events).toBeGreaterThan(100);
    while (!branch.advance(1_000));
    const fresh = Cluster.create(changed, "1", "off");
    fresh.run(Infinity);
    expect(branch.frontier.fingerprint()).toBe(fresh.fingerprint());
  });

  it("starts over if the change precedes the first checkpoint", () => {
    const changed = { ...spec, faults: planned([0, { do: "crash", nodes: ["n1"] }]) };
    const branch = timeline.branch(changed, "1", 0);
    expect(branch.events).toBe(0);
  });
});

it("reports the time of the last event rather than the later end of the run", () => {
  const paused = { ...spec, faults: planned([100_000, { do: "pause", nodes: ["all"] }]), untilUs: 1_000_000 };
  const run = Timeline.start(paused, "1", { interval: 37 });
  while (!run.advance(1_000));
  const whole = Cluster.create(paused, "1", "full");
  whole.run(Infinity, run.events);
  expect(run.at(run.events).nowUs).toBe(whole.nowUs);
  expect(run.at(run.events).nowUs).toBeLessThan(run.frontier.nowUs);
});

it("takes fewer checkpoints of a larger state", () => {
  const countCheckpoints = (replicas: number): number => {
    const text = `lightcone: 2
title: A fleet
services: { api: { replicas: ${replicas}, concurrency: 10, serviceTime: 1ms } }
clients: { users: { calls: api, rate: 1000/s, target: random } }
run: { until: 1h }`;
    const scenario = parseScenario(text, "fleet.yaml");
    if (!scenario.ok) throw new Error(scenario.error[0]!.problem);
    const timeline = Timeline.start(createRun(scenario.value).cluster.spec, "1");
    const checkpoint = vi.spyOn(timeline.frontier, "checkpoint");
    timeline.advance(10 * 2_048);
    return checkpoint.mock.calls.length;
  };
  expect([3, 3_000].map(countCheckpoints)).toEqual([10, 1]);
});
