import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { CacheState } from "../../../src/services/cache/state.ts";
import { createRun } from "../../../src/scenario/index.ts";
import { open } from "../../scenario/open.ts";
import { collectResponses, metricsOf, runOf } from "../harness.ts";
import { problemsOf } from "../validation-errors.ts";
import { scaledRuns } from "../../thorough.ts";

/** Returns a scripted client. Each step is a time in milliseconds and an operation, such as `[1000, "read: a"]`. */
function people(...steps: readonly (readonly [atMs: number, what: string])[]): string {
  const script = steps.map(([at, what]) => `{ at: ${at}ms, client: c, ${what} }`).join(", ");
  return `people: { calls: s, count: [c], policy: { preset: failover, timeout: 50s, deadline: 50s }, script: [${script}] }`;
}

const before = (settings: string): string =>
  `s: { program: cache, calls: t, ${settings} }\nt: { serviceTime: 1s, concurrency: 9 }`;

describe("a cache in front of a service with a latency of 1 s", () => {
  const twice = people([1000, "read: a"], [3000, "read: a"], [9000, "read: a"]);

  it("responds immediately on a hit", () => {
    expect(collectResponses(before("capacity: 5"), twice)).toEqual([
      ["a", 2000],
      ["a", 3000],
      ["a", 9000],
    ]);
  });

  it("fetches again after an entry expires", () => {
    expect(collectResponses(before("ttl: 5s"), twice).at(-1)).toEqual(["a", 10_000]);
    expect(collectResponses(before("ttl: 5s, staleWhileRevalidate: 3s"), twice).at(-1)).toEqual(["a", 9000]);
    expect(collectResponses(before("ttl: 5s, staleWhileRevalidate: 1s"), twice).at(-1)).toEqual([
      "a",
      10_000,
    ]);
  });

  it("shortens the TTL with ttlJitter, by at most that fraction", () => {
    // The entry is stored at 2 s, so it expires between 4.5 s and 7 s.
    const lastResponse = (atMs: number): unknown =>
      collectResponses(before("ttl: 5s, ttlJitter: 50%"), people([1000, "read: a"], [atMs, "read: a"])).at(
        -1,
      );
    expect(lastResponse(4_400)).toEqual(["a", 4_400]);
    expect(lastResponse(6_999)).toEqual(["a", 7_999]);
  });

  it("is named in a caveat of requests-retried, which does not count its requests", () => {
    const { metricNotes } = runOf(
      before("ttl: 5s"),
      twice,
      "metrics: [requests-retried, requests-retried of t]",
    ).result();
    expect(metricNotes).toEqual({
      "requests-retried": expect.stringContaining("at a cache are not counted"),
    });
  });

  it("resets the TTL on each hit with slidingTtl", () => {
    const often = people(...[1, 6, 10, 14, 20].map((s) => [1000 * s, "read: a"] as const));
    expect(collectResponses(before("ttl: 5s"), often).map(([, at]) => at)).toEqual([
      2000, 6000, 11_000, 14_000, 21_000,
    ]);
    expect(collectResponses(before("ttl: 5s, slidingTtl: true"), often).map(([, at]) => at)).toEqual([
      2000, 6000, 10_000, 14_000, 21_000,
    ]);
  });

  it("refreshes an entry that is read late in its TTL with refreshAhead", () => {
    const often = people([1000, "read: a"], [6500, "read: a"], [8000, "read: a"], [12_000, "read: a"]);
    expect(collectResponses(before("ttl: 5s, refreshAhead: 80%"), often).map(([, at]) => at)).toEqual([
      2000, 6500, 8000, 12_000,
    ]);
    expect(collectResponses(before("ttl: 5s"), often).map(([, at]) => at)).toEqual([
      2000, 6500, 9000, 12_000,
    ]);
  });

  it("caches a missing key for negativeTtl", () => {
    expect(collectResponses(before("negativeTtl: 0s"), twice).at(-1)).toEqual(["a", 10_000]);
    expect(collectResponses(before("ttl: 1s, negativeTtl: 20s"), twice).at(-1)).toEqual(["a", 9000]);
  });

  it("coalesces concurrent fetches of a key with singleFlight", () => {
    const together = people([1000, "read: a"], [1200, "read: a"], [1900, "read: a"]);
    const fetched = (settings: string): number => {
      const { cluster } = runOf(before(`${settings}, policy: { timeout: 2s }`), together);
      return (cluster.nodes[0]!.state as CacheState).rpc.edges[0]!.readsSent;
    };
    expect(collectResponses(before("singleFlight: true"), together).map(([, at]) => at)).toEqual([
      2000, 2000, 2000,
    ]);
    expect(fetched("singleFlight: true")).toBe(1);
    expect(fetched("singleFlight: false")).toBe(3);
  });

  it("loses all entries on a purge or a crash", () => {
    expect(
      collectResponses(before(""), twice, "faults: [{ at: 5s, admin: s, command: purge }]").at(-1),
    ).toEqual(["a", 10_000]);
    expect(collectResponses(before(""), twice, "faults: [{ at: 5s, crash: s, for: 1s }]").at(-1)).toEqual([
      "a",
      10_000,
    ]);
  });

  it("holds at most `capacity` keys", () => {
    const many = people(
      [1000, "read: a"],
      [3000, "read: b"],
      [5000, "read: a"],
      [7000, "read: c"],
      [9000, "read: b"],
    );
    expect(collectResponses(before("capacity: 2"), many).at(-1)).toEqual(["b", 10_000]);
    expect(collectResponses(before("capacity: 3"), many).at(-1)).toEqual(["b", 9000]);
  });
});

describe("a cache in front of a store", () => {
  const store = "t: { nodes: 1, program: single-node }";
  const steps = people([1000, "read: a"], [2000, "write: [a, 1]"], [3000, "read: a"], [4000, "read: a"]);
  const fetches = (writes: string): readonly number[] => {
    const { cluster } = runOf(`s: { program: cache, calls: t, ${writes} }\n${store}`, steps);
    const state = cluster.nodes[0]!.state as CacheState;
    return [state.rpc.edges[0]!.readsSent, state.hits];
  };

  it("invalidates, updates or keeps the entry of a written key according to writePolicy", () => {
    expect(fetches("writePolicy: invalidate")).toEqual([2, 1]);
    expect(fetches("writePolicy: write-through")).toEqual([1, 2]);
    expect(fetches("writePolicy: write-around")).toEqual([1, 2]);
  });

  it("preserves linearizability under variable latency with leases or write-behind", async () => {
    await fc.assert(
      fc.property(
        fc.nat(1_000_000),
        fc.constantFrom("invalidate", "write-through", "write-behind"),
        (seed, writes) => {
          const leases = writes === "write-behind" ? "flushInterval: 1ms" : "leases: true";
          const scenario = open(`lightcone: 2
title: Leases
seed: ${seed}
network: { latency: "lognormal(2ms, 1.2)" }
services:
  s: { program: cache, calls: t, capacity: 3, ttl: 300ms, writePolicy: ${writes}, ${leases} }
  ${store}
clients: { people: { calls: s, count: 12, thinkTime: 5ms, keys: 4, mix: { read: 60, write: 40 }, policy: { preset: failover, timeout: 20s, deadline: 20s } } }
run: { until: 3s }
`);
          const run = createRun(scenario);
          run.advance();
          expect(run.result().checks).toMatchObject([{ name: "linearizable", verdict: "valid" }]);
        },
      ),
      { numRuns: scaledRuns(30) },
    );
  });

  it("loses unflushed writes in a crash with write-behind", () => {
    const lostWith = (writes: string): string[] => {
      const run = createRun(
        open(`lightcone: 2
title: Behind
network: { latency: 1ms }
services:
  s: { program: cache, calls: t, writePolicy: ${writes} }
  ${store}
clients: { people: { calls: s, count: 2, rate: 40/s, until: 5s, keys: 1000, mix: { read: 0, write: 100 } } }
faults: [{ at: 5s, crash: s, for: 1s }]
run: { until: 8s }
checks: [at-least-once, at-most-once]
`),
      );
      run.advance();
      return run.result().checks.map(({ verdict }) => verdict);
    };
    expect(lostWith("write-behind, flushInterval: 1s")).toEqual(["invalid", "valid"]);
    expect(lostWith("write-through")).toEqual(["valid", "valid"]);
  });
});

it("rejects settings that have no effect and names what they require", () => {
  expect(problemsOf("s: { program: cache, calls: t, ttlJitter: 10% }\nt: {}")).toContain(
    "4:45 ttlJitter has no effect without `ttl`: no value ever expires",
  );
  expect(problemsOf("s: { program: cache, calls: t, slidingTtl: true }\nt: {}")).toContain(
    "4:46 slidingTtl has no effect without `ttl`: no value ever expires",
  );
  expect(problemsOf("s: { program: cache, calls: u }\nt: {}")).toContain('4:31 unknown system "u" (s?)');
});

it("counts stale responses as cache hits", () => {
  const services =
    "s: { program: cache, calls: t, ttl: 500ms, staleWhileRevalidate: 1h }\nt: { serviceTime: 10ms }";
  const found = metricsOf(
    ["cache-hits", "cache-misses", "hit-ratio"],
    services,
    people([1000, "read: x"], [2000, "read: x"], [3000, "read: x"], [4000, "read: x"]),
  );
  expect(found).toEqual([3, 1, 0.75]);
});
