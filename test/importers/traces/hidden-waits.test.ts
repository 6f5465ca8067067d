/** Imports recordings whose waits are not those of one queue that a request holds for the length of its span. */
import { describe, expect, it } from "vitest";
import { createRun, estimateCapacity, type Scenario } from "../../../src/scenario/index.ts";
import { open } from "../../scenario/open.ts";
import { call, imported, importedSpans, slots, toOtlp, traces, type Span } from "./recording.ts";

/** The mean is 100 ms. */
const workOf = (random: () => number): number => 40 + 60 * (random() + random());

const db = (from: number, to: number): Span => ({ service: "db", name: "get", from, to });
const web = (from: number, to: number, children: readonly Span[]): Span => ({
  service: "web",
  name: "home",
  from,
  to,
  children,
});
/** Returns a call whose client span has these times. */
const query = (from: number, to: number): Span => call("web", db(from + 1, to - 1));

function capacityOf(scenario: Scenario): number {
  const { load, utilization } = estimateCapacity(scenario).bottleneck!;
  return load[0] / utilization![0];
}

describe("a slot that is not released when the span ends", () => {
  /** Each request holds a slot for 100 ms on average. Its span ends `lagOf` after the release. */
  function released(limit: number, lagOf: (random: () => number) => number): Span[] {
    const acquire = slots(limit);
    return traces(2_500, 8 * limit, (t, _, random) => {
      const work = workOf(random);
      return db(t, acquire(t, work) + work + lagOf(random));
    });
  }

  it.each([
    [1, -30, "concurrency: 1 # assumed"],
    [4, -25, "concurrency: 4 # assumed"],
    [4, 25, "workers: 4 # assumed"],
    [2, 100, "workers: 2 # assumed"],
  ])("gives a limit of %i if spans end %i ms after the release", async (limit, lag, expected) => {
    const { text, notes, scenario } = await importedSpans(released(limit, () => lag));
    expect(text).toContain(expected);
    expect(text).toMatch(/get:.* # assumed/);
    expect(notes).toMatch(lag < 0 ? /ms after the span ends/ : /ms before the span ends/);
    expect(capacityOf(scenario) / (10 * limit)).toBeCloseTo(1, 1);
  });

  it.each([-40, 50])("gives the capacity if the lag is random, up to %i ms", async (most) => {
    const { text, scenario } = await importedSpans(released(4, (random) => most * random()));
    expect(text).toMatch(/(?:concurrency|workers): 4 # assumed/);
    expect(capacityOf(scenario) / 40).toBeCloseTo(1, 1);
  });

  it("still measures the limit if the handoff takes 1 ms", async () => {
    expect((await importedSpans(released(4, () => -1))).text).toContain("concurrency: 4 # measured");
  });

  it("gives no limit that is too low for the load if a call follows the release", async () => {
    const acquire = slots(3);
    const { text, scenario } = await importedSpans(
      traces(2_000, 26, (t, _, random) => {
        const work = workOf(random);
        const free = acquire(t, work) + work;
        const log = call("web", { service: "log", from: free + 1, to: free + 69 });
        return web(t, free + 70, [query(free - work + 10, free), log]);
      }),
    );
    expect(text).toMatch(/home:.* # assumed/);
    expect(capacityOf(scenario)).toBeGreaterThan(26);
  });
});

describe("a pool", () => {
  it("determines the capacity if it is also held during the work around a call", async () => {
    const acquire = slots(3);
    const { text, scenario } = await importedSpans(
      traces(2_500, 16, (t, _, random) => {
        const work = workOf(random);
        const start = acquire(t + 20, 20 + work + 30);
        return web(t, start + work + 80, [query(start + 20, start + 20 + work)]);
      }),
    );
    expect(text).toContain("workers: 3 # assumed");
    expect(capacityOf(scenario) / 20).toBeCloseTo(1, 1);
  });

  it("of one connection keeps the work before the call", async () => {
    const acquire = slots(1);
    const { at } = await importedSpans(
      traces(1_500, 6, (t, _, random) => {
        const work = workOf(random);
        const start = acquire(t + 20, work);
        return web(t, start + work + 30, [query(start, start + work)]);
      }),
    );
    expect(at("services.web.endpoints.home")).toEqual([
      { serviceTime: "20ms" },
      { call: "db", pool: "db" },
      { serviceTime: "30ms" },
    ]);
  });

  it("that is taken between two calls does not leave its waits in measured work", async () => {
    const acquire = slots(4);
    const { text } = await importedSpans(
      traces(2_500, 26, (t, _, random) => {
        const work = workOf(random);
        const free = acquire(t + 50, work) + work;
        return web(t, free + 50, [query(t, t + 50), query(free, free + 50)]);
      }),
    );
    expect(text).toMatch(/home:.* # assumed: .*include waits/);
    expect(text).toMatch(/web:\n *concurrency: 10000 # assumed: unexplained waits/);
  });
});

describe("a lock", () => {
  /** Returns requests that hold a lock for `meanMs` on average, from 100 ms after their start. */
  function locked(
    count: number,
    meanMs: number,
    utilization: number,
    callsOf: (t: number, from: number, to: number) => Span[],
    limit = 1,
  ): Span[] {
    const acquire = slots(limit);
    return traces(count, (1_000 * utilization) / meanMs, (t, _, random) => {
      const work = (workOf(random) * meanMs) / 100;
      const from = acquire(t + 100, work);
      return web(t, from + work + 100, callsOf(t, from, from + work));
    });
  }
  const log = (from: number, to: number): Span => call("web", { ...db(from + 1, to - 1), service: "log" });
  const around = (t: number, _: number, to: number): Span[] => [query(t, t + 100), log(to, to + 100)];

  it.each([
    [300, 100, 0.05],
    [1_500, 10, 0.1],
  ])(
    "between two calls is noticed in %i requests that hold it for %i ms, at a utilization of %d",
    async (...load) => {
      const { text } = await importedSpans(locked(...load, around));
      expect(text).toMatch(/home:.* # assumed: .*include waits/);
      expect(text).toMatch(/web:\n *concurrency: 10000 # assumed: unexplained waits/);
      expect((await importedSpans(locked(...load, around, 100))).text).toMatch(/home:.* # measured/);
    },
  );

  it("across calls to two services prevents marking the steps as measured", async () => {
    const { text } = await importedSpans(
      locked(1_000, 100, 0.3, (_, from, to) => [
        query(from, 0.7 * from + 0.3 * to),
        log(0.3 * from + 0.7 * to, to),
      ]),
    );
    expect(text).toMatch(/home:.* # assumed: .*if a transaction holds it/);
  });
});

it("measures a limit whose wait precedes the server span if nearly all requests wait", async () => {
  const acquire = slots(1);
  const { text, scenario } = await importedSpans(
    traces(1_500, 9.6, (t, _, random) => {
      const work = workOf(random);
      const start = acquire(t + 1, work);
      return web(t, start + work + 1, [call("web", db(start, start + work), { from: t })]);
    }),
  );
  expect(text).toContain("concurrency: 1 # measured");
  expect(capacityOf(scenario) / 10).toBeCloseTo(1, 1);
});

it("does not measure a limit for requests that are served in batches", async () => {
  let [start, end] = [0, 0];
  const { text } = await importedSpans(
    traces(2_000, 40, (t, _, random) => {
      if (t > start) [start, end] = [Math.max(t, end), Math.max(t, end) + workOf(random)];
      return db(t, end);
    }),
  );
  expect(text).not.toMatch(/(?:concurrency|get): .*# measured/);
});

it("does not measure a limit for a rate limiter that delays requests", async () => {
  const acquire = slots(1);
  const { text } = await importedSpans(
    traces(2_500, 32, (t, _, random) => db(t, acquire(t, 25) + workOf(random))),
  );
  expect(text).not.toMatch(/(?:concurrency|get): .*# measured/);
});

it("does not measure a network latency that includes unexplained waits", async () => {
  const partitions = [slots(1), slots(1), slots(1)];
  const { text } = await importedSpans(
    traces(2_000, 20, (t, _, random) => {
      const work = workOf(random);
      const start = partitions[Math.floor(3 * random())]!(t + 1, work);
      return web(t, start + work + 1, [call("web", db(start, start + work), { from: t })]);
    }),
  );
  expect(text).toMatch(/links: .*# assumed/);
  expect(text).toMatch(/db:\n *concurrency: \d+ # assumed: unexplained waits/);
});

describe.each([0.7, 0.5, 0.3])("a sample of %d", (samplingRate) => {
  it.each(["slots", "a pool"])("of requests that wait for %s runs at the recorded load", async (kind) => {
    const acquire = slots(4);
    const sample = traces(4_000, 36, (t, _, random) => {
      const work = workOf(random);
      const start = acquire(t + 10, work);
      return kind === "slots" ? db(t + 10, start + work) : web(t, start + work, [query(start, start + work)]);
    }).filter(({ from }) => (from * 1_000) % 1 < samplingRate);
    const { text, scenario } = await imported([toOtlp(sample)], { samplingRate });
    expect(capacityOf(scenario)).toBeGreaterThan(36);
    const run = createRun(open(text, [["run.until", "60s"]]), { recordsCalls: true });
    run.advance();
    const { requests, errors } = run.result().endpoints![0]!;
    expect((requests - errors) / 60).toBeGreaterThan(0.9 * 36);
  });
});

describe("a pool for short queries on a busy host", () => {
  const database = { "db.system.name": "postgresql" };
  const clientSpan = (name: string, from: number, to: number): Span => ({
    service: "web",
    kind: "client",
    name,
    // Starts are whole milliseconds. This also removes the fraction in the recording's epoch.
    from: Math.floor(from) - 0.137,
    to: Math.floor(from) - 0.137 + to - from,
    attributes: database,
  });

  it.each([1, 3])("is found if a request holds a connection for %d queries", async (queries) => {
    const acquire = slots(4);
    const { at, scenario } = await importedSpans(
      traces(3_000, 70, (t, _, random) => {
        const [lag, work] = [2 * random(), 20 + 50 * random()];
        const start = acquire(t, lag + work) + lag;
        const spans = Array.from({ length: queries }, (__, index) =>
          clientSpan("SELECT", start + (index * work) / queries, start + ((index + 1) * work) / queries),
        );
        const end = start + work + 8 * random() * random();
        return web(t, end, [clientSpan("pg-pool.connect", t, start), ...spans]);
      }),
    );
    expect(at("services.web.pools")).toEqual({ postgresql: 4 });
    expect(Object.keys(at("services.postgresql.endpoints") as object)).toEqual(["SELECT"]);
    expect(capacityOf(scenario) / (4 / 0.046)).toBeCloseTo(1, 1);
  });
});

it.each([
  ["all replicas share", 4, 0, /db: 2 # assumed: the replicas may share one limit of 4/],
  ["replicas with skewed clocks share", 4, 20, /db: \d # assumed: the replicas may share one limit of 4/],
  ["each replica has", 2, undefined, /db: 2 # measured/],
])("finds a limit on calls that %s", async (_, size, skew, expected) => {
  const pools = [0, 1, 2].map(() => slots(size));
  const { text } = await importedSpans(
    traces(5_000, skew === undefined ? 40 : 30, (t, __, random) => {
      const [replica, work] = [Math.floor(3 * random()), 50 + 100 * random()];
      const offset = replica * (skew ?? 0);
      const start = pools[skew === undefined ? replica : 0]!(t + 2, work) + offset;
      const instance = `web${replica}`;
      const server = { service: "db", name: "get", from: start + 1, to: start + work - 1 };
      const children = [call("web", server, { instance })];
      return { service: "web", name: "home", instance, from: t + offset, to: start + work + 1, children };
    }),
  );
  expect(text).toMatch(expected);
});
