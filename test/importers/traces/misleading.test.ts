/** Imports recordings in which the obvious reading is wrong. Each generator has the true values. */
import { gzipSync } from "node:zlib";
import { describe, expect, it } from "vitest";
import {
  compareLatencies,
  comparisonSettings,
  formatScenario,
  withAnswer,
  type ImportedSystem,
} from "../../../src/importers/index.ts";
import { createRun, estimateCapacity, warningsOf, type Scenario } from "../../../src/scenario/index.ts";
import { open } from "../../scenario/open.ts";
import { call, example, imported, importedSpans, slots, toOtlp, traces, type Span } from "./recording.ts";

/** The work of `db` takes 100 ms on average, so 4 slots carry 40 requests per second. */
const workOf = (random: () => number): number => 40 + 60 * (random() + random());

const db = (from: number, to: number, more: Partial<Span> = {}): Span => ({
  service: "db",
  name: "get",
  from,
  to,
  ...more,
});
const web = (from: number, to: number, children: readonly Span[], more: Partial<Span> = {}): Span => ({
  service: "web",
  name: "home",
  from,
  to,
  children,
  ...more,
});
/** A request that works for 5 ms, and then calls `server`. */
const around = (server: Span): Span =>
  web(server.from - 6, server.to + 1, [call("web", server)], server.error === undefined ? {} : { error: "" });

function fifo(count: number, perSecond: number): Span[] {
  const acquire = slots(4);
  return traces(count, perSecond, (t, _, random) => {
    const work = workOf(random);
    return db(t, acquire(t, work) + work);
  });
}

/** Serves the arrivals with 4 slots. `pick` returns the index of the waiting request that gets a free one. */
function served(pick: (waiting: number) => number): Span[] {
  const arrivals = traces(2_500, 32, (t, _, random) => db(t, t + workOf(random)));
  const free = [0, 0, 0, 0];
  const [waiting, done]: [Span[], Span[]] = [[], []];
  while (arrivals.length + waiting.length > 0) {
    const now = Math.max(Math.min(...free), waiting.at(-1)?.from ?? arrivals[0]!.from);
    while (arrivals.length > 0 && arrivals[0]!.from <= now) waiting.push(arrivals.shift()!);
    const [{ from, to }] = waiting.splice(pick(waiting.length), 1) as [Span];
    done.push(db(from, (free[free.indexOf(Math.min(...free))] = now + to - from)));
  }
  return done;
}

function capacityOf(scenario: Scenario): number {
  const { load, utilization } = estimateCapacity(scenario).bottleneck!;
  return load[0] / utilization![0];
}

describe("limits", () => {
  it("finds a LIFO queue", async () => {
    const { text, at, scenario } = await importedSpans(served((waiting) => waiting - 1));
    expect([text, at("services.db.queueDiscipline")]).toEqual([
      expect.stringContaining("concurrency: 4 # measured"),
      "lifo",
    ]);
    expect(capacityOf(scenario) / 40).toBeCloseTo(1, 1);
  });

  it("claims no bound and no service time for a queue in random order", async () => {
    let count = 0;
    const { text, notes } = await importedSpans(
      served((waiting) => Math.floor(((0.618 * count++) % 1) * waiting)),
    );
    expect(text).not.toMatch(/concurrency: .*(?:measured|lower bound)|get: .*measured/);
    expect(notes).toContain("Requests are slower when others are in flight");
  });

  it.each([0, 3])(
    "finds a queue of %i that rejects further requests, which is no error rate and no outage",
    async (size) => {
      const acquire = slots(4);
      let ends: number[] = [];
      const { text, notes, scenario } = await importedSpans(
        traces(2_500, 38, (t, _, random) => {
          ends = ends.filter((end) => end > t);
          if (ends.length >= 4 + size) return around(db(t, t + 0.2, { error: "" }));
          const work = workOf(random);
          ends.push(acquire(t, work) + work);
          return around(db(t, ends.at(-1)!));
        }),
      );
      expect(text).toMatch(new RegExp(`concurrency: 4 # measured.*\\n *queueSize: ${size} # measured`));
      expect(text + notes).not.toMatch(/errorRate|outage/);
      expect(capacityOf(scenario) / 40).toBeCloseTo(1, 1);
    },
  );

  it("does not measure the error rate of a rate limiter", async () => {
    let [tokens, last] = [0, 0];
    const { text } = await importedSpans(
      traces(2_500, 40, (t, _, random) => {
        [tokens, last] = [Math.min(3, tokens + 0.035 * (t - last)), t];
        if (tokens < 1) return db(t, t + 0.2, { error: "" });
        tokens--;
        return db(t, t + workOf(random));
      }),
    );
    expect(text).toMatch(/get: # assumed.*fail more often under load/);
    expect(text).not.toContain("queueSize");
  });

  it("finds the limit and the work in a load test that never leaves a slot idle", async () => {
    const acquire = slots(4);
    const users = Array.from({ length: 12 }, (_, at) => 10 + at);
    const { text, notes, scenario } = await importedSpans(
      traces(2_500, 1, (_, __, random) => {
        const [t, work] = [Math.min(...users), workOf(random)];
        const end = acquire(t, work) + work;
        users[users.indexOf(t)] = end + 7;
        return around(db(t, end));
      }),
    );
    expect([text, notes]).toEqual([
      expect.stringContaining("concurrency: 4 # measured"),
      expect.stringContaining("12 users in a closed loop"),
    ]);
    expect(capacityOf(scenario) / 40).toBeCloseTo(1, 1);
  });

  it.each([
    { limit: 4, count: 12, thinkMs: 0 },
    { limit: 4, count: 50, thinkMs: 500 },
    { limit: 1, count: 8, thinkMs: 20 },
  ])("offers less than the capacity that a closed loop saturates: %j", async ({ limit, count, thinkMs }) => {
    const acquire = slots(limit);
    const users = Array.from({ length: count }, (_, at) => 10 + at);
    const { at, text, notes, scenario } = await importedSpans(
      traces(2_000, 1, (_, __, random) => {
        const [t, work] = [Math.min(...users), workOf(random)];
        const end = acquire(t, work) + work;
        users[users.indexOf(t)] = end + 7 - thinkMs * Math.log(random());
        return around(db(t, end));
      }),
    );
    expect(text).toMatch(/rate: .* # assumed: a closed loop/);
    expect(notes).toContain("The recorded rate is then the capacity");
    expect(capacityOf(scenario) / (10 * limit)).toBeCloseTo(1, 1);
    expect(parseFloat(at("clients.users.rate") as string) / (10 * limit)).toBeCloseTo(0.8, 1);
  });

  it.each([38, 48])("measures a rate of %i independent arrivals at a capacity of 40", async (rate) => {
    expect((await importedSpans(fifo(2_000, rate))).text).toMatch(/rate: .* # measured/);
  });

  it("finds a lock that is released before a call, and no limit on slots", async () => {
    const acquire = slots(1);
    const { at, scenario } = await importedSpans(
      traces(2_500, 40, (t, _, random) => {
        const work = workOf(random) / 5;
        const sent = acquire(t, work) + work;
        const end = sent + 3 * workOf(random);
        return web(t, end + 1, [call("web", db(sent + 1, end))]);
      }),
    );
    expect([at("services.web.pools"), at("services.web.concurrency")]).toEqual([{ "entry-lock": 1 }, 10_000]);
    expect(capacityOf(scenario) / 50).toBeCloseTo(1, 1);
  });

  it("does not measure work that includes the wait for a lock after a call", async () => {
    const acquire = slots(1);
    const { text } = await importedSpans(
      traces(2_000, 40, (t, _, random) => {
        const work = workOf(random) / 5;
        return web(t, acquire(t + 100, work) + work, [call("web", db(t + 1, t + 99))]);
      }),
    );
    expect(text).toMatch(/home:.* # assumed: .*includes? waits/);
  });

  it("counts the wait for a pool once, even if connections are released together", async () => {
    const acquire = slots(5);
    const { at, notes } = await importedSpans(
      traces(2_500, 40, (t, _, random) => {
        const work = 20 * Math.round(workOf(random) / 20);
        const from = acquire(20 * Math.ceil(t / 20) + 5, work) + 0.002;
        const client = {
          service: "web",
          kind: "client",
          name: "SELECT",
          attributes: { "db.system": "pg" },
        } as const;
        return web(20 * Math.ceil(t / 20), from + work, [{ ...client, from, to: from + work - 0.002 }]);
      }),
    );
    expect([at("services.web.pools"), at("services.web.concurrency")]).toEqual([{ pg: 5 }, 10_000]);
    expect(notes).not.toContain("slower");
  });

  it.each([0, -5_000])("finds the workers of a consumer whose clock is off by %i ms", async (skew) => {
    const acquire = slots(3);
    const attributes = { "messaging.destination.name": "orders" };
    const { text } = await importedSpans(
      traces(1_500, 22, (t, _, random) => {
        const work = workOf(random);
        const from = acquire(t + 8, work) + skew;
        const children = [db(from, from + work, { kind: "consumer", attributes })];
        return web(t, t + 6, [
          { service: "web", kind: "producer", from: t + 5, to: t + 6, attributes, children },
        ]);
      }),
    );
    expect(text).toContain("concurrency: 3 # measured");
  });

  it("does not measure a limit from a sample that was not declared", async () => {
    const { text, notes } = await importedSpans(
      fifo(5_000, 35).filter((span) => (span.from * 1_000) % 1 < 0.5),
    );
    expect(text).not.toMatch(/(?:concurrency|get): .*measured/);
    expect(notes).toContain("--sampling-rate");
  });

  it("leaves out the period that a clock repeats", async () => {
    const { text, notes, scenario } = await importedSpans(
      fifo(2_500, 30).map((server) => {
        const step = server.from > 40_000 ? 15_000 : 0;
        const client = call("web", server, { children: [db(server.from - step, server.to - step)] });
        return { ...around(server), children: [client] };
      }),
    );
    expect([text, notes]).toEqual([
      expect.stringContaining("concurrency: 4 # measured"),
      expect.stringContaining("The clock of db was set back"),
    ]);
    expect(capacityOf(scenario) / 40).toBeCloseTo(1, 1);
  });
});

describe("requests that do not share one queue", () => {
  it.each([
    ["ignores a health check", 0.5, 40, "concurrency: 4 # measured"],
    ["gives a pool to the others beside an endpoint", 60, 15, "get-workers: 4 # measured"],
    ["gives a pool to the others beside a stream", 50_000, 1e6, "get-workers: 4 # measured"],
  ])("%s that takes no slot", async (_, ms, every, expected) => {
    const others = traces(
      Math.ceil(1_500 / every),
      32 / Math.min(40, every),
      (t, __, random) => db(t, t + ms * (0.5 + random()), { name: "other" }),
      2,
    );
    const { text, scenario } = await importedSpans([...fifo(1_500, 32), ...others]);
    expect(text).toContain(expected);
    expect(capacityOf(scenario) / (40 * (1 + 1 / every))).toBeCloseTo(1, 1);
  });

  /** Each entry is an endpoint with its queue and its rate. */
  const endpoints = (...entries: [string, ReturnType<typeof slots>, number][]): Span[] =>
    entries
      .flatMap(([name, acquire, rate], seed) =>
        traces(50 * rate, rate, (t, _, random) => db(t, workOf(random), { name }), seed + 1).map((span) => ({
          span,
          acquire,
        })),
      )
      .sort((a, b) => a.span.from - b.span.from)
      .map(({ span, acquire }) => ({ ...span, to: acquire(span.from, span.to) + span.to }));

  it("finds the bulkhead of each endpoint, and the endpoints that share one", async () => {
    const shared = slots(5);
    const { text, at } = await importedSpans(
      endpoints(["a", slots(2), 15], ["b", shared, 20], ["c", shared, 20]),
    );
    const sizes = at("services.db.pools") as Record<string, number>;
    const pools = ["a", "b", "c"].map((name) => at(`services.db.endpoints.${name}.pool`) as string);
    expect([pools.map((pool) => sizes[pool]), new Set(pools).size]).toEqual([[2, 5, 5], 2]);
    expect(text).toContain("concurrency: 10000 # assumed");
  });

  it("finds two queues that two endpoints each share", async () => {
    const [one, other] = [slots(2), slots(5)];
    const { at } = await importedSpans(
      endpoints(["a", one, 8], ["b", one, 8], ["c", other, 20], ["d", other, 20]),
    );
    expect(Object.values(at("services.db.pools") as Record<string, number>).sort((a, b) => a - b)).toEqual([
      2, 5,
    ]);
  });

  const endingLate = (isLate: (index: number) => boolean, ms: number): Span[] =>
    fifo(1_500, 32).map((server, i) => ({
      ...around(server),
      children: [call("web", server, { children: [db(server.from, server.to + (isLate(i) ? ms : 0))] })],
    }));

  it.each([
    ["a client span", () => endingLate((i) => i === 100, 3_600_000), "1 span of db"],
    [
      "no caller",
      () => fifo(1_500, 32).map((one, i) => (i === 100 ? db(one.from, one.to + 30_000) : one)),
      "omit 1 span",
    ],
  ])("discounts a wrong end time of a span with %s", async (_, spansOf, note) => {
    const { text, notes, scenario } = await importedSpans(spansOf());
    expect([text, notes]).toEqual([
      expect.stringContaining("concurrency: 4 # measured"),
      expect.stringContaining(note),
    ]);
    expect(capacityOf(scenario) / 40).toBeCloseTo(1, 1);
  });

  it("claims no bound and no service time if many spans end late", async () => {
    const { text } = await importedSpans(endingLate((i) => i % 20 === 0, 2_000));
    expect(text).toMatch(/db:\n *concurrency: \d+ # assumed: (?!.*lower bound)/);
    expect(text).toMatch(/get: .*assumed.*long after the response/);
  });

  const pooled = (poolOf: (index: number) => ReturnType<typeof slots>, rate: number, replicas = 1): Span[] =>
    traces(2_000, rate, (t, _, random) => {
      const [work, side] = [workOf(random), Number(random() < 0.5)];
      const from = poolOf(side)(t + 5, work) + 0.002;
      const server = db(from + 1, from + work - 1.002, { service: replicas === 1 ? "xy"[side]! : "x" });
      const instance = `${side % replicas}`;
      return web(t, from + work, [call("web", server, { instance })], { instance });
    });

  it("tells a pool for two services from two pools", async () => {
    const pools = [slots(4), slots(4), slots(4)];
    const shared = await importedSpans(pooled(() => pools[2]!, 32));
    expect(Object.values(shared.at("services.web.pools") as object)).toEqual([4]);
    expect(capacityOf(shared.scenario) / 40).toBeCloseTo(1, 1);
    const separate = await importedSpans(pooled((side) => pools[side]!, 64));
    expect(separate.at("services.web.pools")).toEqual({ x: 4, y: 4 });
  });

  it("divides a pool among the replicas of a manifest if spans have no instance IDs", async () => {
    const pool = slots(4);
    const manifest =
      "apiVersion: apps/v1\nkind: Deployment\nmetadata: { name: web }\nspec: { replicas: 2 }\n";
    const { text } = await imported([toOtlp(pooled(() => pool, 32)), manifest]);
    expect(text).toMatch(/-shared: 2 # assumed/);
  });

  it("assumes the smallest pool of replicas that differ", async () => {
    const pools = [slots(2), slots(4)];
    const { text } = await importedSpans(pooled((side) => pools[side]!, 32, 2));
    expect(text).toContain("x: 2 # assumed");
  });

  it("gives each group of clients the evidence for its own rate", async () => {
    const { text } = await importedSpans(
      traces(300, 10, (t, i) => db(t, t + 1, { service: i % 3 === 0 ? "a" : "b" })),
    );
    expect(text.match(/(?<=rate: .* measured: )\d+/g)).toEqual(["100", "200"]);
  });
});

it("finds the deadline that cuts the attempts short", async () => {
  const { text } = await importedSpans(
    traces(400, 1, (t, i) => {
      if (i % 20 > 0) return around(db(t + 6, t + 16));
      const attempts = [0, 100, 200].map((ms) =>
        call("web", db(t + ms + 1, t + ms + 400), { to: t + Math.min(250, ms + 100), error: "timeout" }),
      );
      return web(t, t + 250, attempts, { error: "" });
    }),
  );
  expect(text).toMatch(
    /timeout: 100ms # measured.*\n *deadline: 250ms # measured[^]*maxAttempts: 3 # lower bound/,
  );
});

describe("replicas", () => {
  /** Each request goes to the replica that `pick` returns for a uniform number. */
  const balanced = (limits: readonly number[], rate: number, pick: (uniform: number) => number): Span[] => {
    const queues = limits.map(slots);
    return traces(2_000, rate, (t, _, random) => {
      const [replica, work] = [pick(random()), workOf(random)];
      return db(t, queues[replica]!(t, work) + work, { instance: `${replica}` });
    });
  };

  it.each([[[2, 8]], [[2, 4, 4]]])("assumes the lowest of the limits %j", async (limits) => {
    const { text, notes, scenario } = await importedSpans(
      balanced(limits, 15 * limits.length, (uniform) => Math.floor(uniform * limits.length)),
    );
    expect([text, notes]).toEqual([
      expect.stringMatching(/replicas: \d # measured.*\n *concurrency: 2 # assumed/),
      expect.stringContaining("different limits"),
    ]);
    expect(capacityOf(scenario) / (20 * limits.length)).toBeCloseTo(1, 1);
  });

  it("assumes as many replicas as carry the load of a hot one", async () => {
    const { text, notes, scenario } = await importedSpans(
      balanced([2, 2, 2, 2], 30, (uniform) => Math.max(0, Math.floor(6 * uniform) - 2)),
    );
    expect([text, notes]).toEqual([
      expect.stringContaining("replicas: 2 # assumed"),
      expect.stringContaining("is uneven"),
    ]);
    expect(capacityOf(scenario) / 40).toBeCloseTo(1, 1);
  });

  it("does not count a standby that only answers health checks", async () => {
    const probes = traces(90, 3, (t, i) => db(t, t + 0.5, { name: "health", instance: `${i % 3}` }), 2);
    const { text } = await importedSpans([
      ...fifo(900, 30).map((one) => ({ ...one, instance: "0" })),
      ...probes,
    ]);
    expect(text).toContain("replicas: 1 # assumed");
  });

  it("does not count the surge of a rollout", async () => {
    const { text } = await importedSpans(
      traces(1_000, 10, (t, i) => db(t, t + 500, { instance: `${i % 2} ${i > 450 + 100 * ((i >> 1) % 2)}` })),
    );
    expect(text).toContain("replicas: 2 # measured");
  });

  it.each([
    { turnMs: 40_000, overlapMs: 0, size: 1 },
    { turnMs: 2_000, overlapMs: 0, size: 1 },
    { turnMs: 3_000, overlapMs: 500, size: 1 },
    { turnMs: 5_000, overlapMs: 500, size: 3 },
  ])("counts one of two groups that take turns: %j", async ({ turnMs, overlapMs, size }) => {
    const probes = traces(240, 2, (t, i) => db(t, t + 0.5, { name: "health", instance: `${i % 2} 0` }), 2);
    const requests = traces(1_200, 10, (t, i, random) => {
      const group = Math.floor((t + (random() < 0.5 ? overlapMs : 0)) / turnMs) % 2;
      return db(t, t + 50, { instance: `${group} ${i % size}` });
    });
    for (const spans of [requests, [...requests, ...probes]])
      expect((await importedSpans(spans)).text).toContain(`replicas: ${size} # assumed`);
  });

  it("counts one replica if it is replaced every 2 s", async () => {
    const { at } = await importedSpans(
      traces(600, 5, (t, _, random) =>
        db(t, t + 50, { instance: `${Math.floor((t + 500 * random()) / 2_000)}` }),
      ),
    );
    expect(at("services.db.replicas") ?? 1).toBe(1);
  });

  it.each([2, 3, 5, 10, 50])("measures %i replicas behind a random balancer", async (count) => {
    const { text } = await importedSpans(
      traces(2_000, 50, (t, _, random) => db(t, t + 5, { instance: `${Math.floor(count * random())}` })),
    );
    expect(text).toContain(`replicas: ${count} # measured`);
  });

  it("marks the replica count as assumed if it changes during the recording", async () => {
    const { text } = await importedSpans(
      traces(900, 10, (t, i) => db(t, t + 5, { instance: `${i % (2 + Math.floor(i / 300))}` })),
    );
    expect(text).toContain("replicas: 3 # assumed: 2 to 4 of 4 processes");
  });
});

it("tells an outage from a run of independent errors", async () => {
  const failing = (isDown: (index: number) => boolean) =>
    importedSpans(
      traces(3_000, 20, (t, i, random) => db(t, t + 20, random() < 0.2 || isDown(i) ? { error: "" } : {})),
    );
  expect((await failing(() => false)).notes).toBe("");
  const { notes, at } = await failing((index) => index >= 1_000 && index < 1_300);
  expect(notes).toMatch(/outage of db \(3[01]\d requests/);
  expect(at("services.db.endpoints.get.errorRate")).toMatch(/^(?:19|20|21)%$/);
});

describe("steps", () => {
  const to = (service: string, from: number, more: Partial<Span> = {}): Span =>
    call("web", db(from + 1, from + 9, { service, ...more }));

  it("finds a fallback", async () => {
    const { at } = await importedSpans(
      traces(200, 1, (t, i) =>
        i % 10 === 0
          ? web(t, t + 20, [to("a", t, { error: "" }), to("b", t + 10)])
          : web(t, t + 10, [to("a", t)]),
      ),
    );
    expect(at("services.web.endpoints.home")).toEqual({ call: "a", fallback: ["b"] });
  });

  it.each([
    ["one call or another", (t: number, i: number) => [to(i % 2 === 0 ? "a" : "b", t)], "assumed"],
    [
      "a loop of 1 or 9",
      (t: number, i: number) => Array.from({ length: i % 10 === 0 ? 9 : 1 }, (_, k) => to("a", t + 10 * k)),
      "assumed",
    ],
    [
      "independent calls",
      // The digits of a random arrival time are independent draws.
      (t: number) => [
        ...(Math.floor(t) % 2 === 0 ? [to("a", t)] : []),
        ...(Math.floor(t) % 3 === 0 ? [to("b", t + 10)] : []),
      ],
      "measured",
    ],
  ])("marks %s", async (_, callsOf, basis) => {
    const { text } = await importedSpans(traces(300, 0.2, (t, i) => web(t, t + 100, callsOf(t, i))));
    expect(text).toMatch(new RegExp(`home:.*# ${basis}`));
  });

  it.each([
    ["assumed", 11],
    ["measured", 31],
  ])(
    "marks as %s a request that ends at %d ms, with parallel calls of 10, 10 and 30 ms",
    async (basis, ms) => {
      const { text } = await importedSpans(
        traces(300, 0.2, (t, i) =>
          web(
            t,
            t + ms,
            ["a", "b", "c"].map((name, k) => to(name, t, k === i % 3 ? { to: t + 29 } : {})),
          ),
        ),
      );
      expect(text).toMatch(new RegExp(`home:.*# ${basis}`));
      expect(text.includes("as with a quorum")).toBe(basis === "assumed");
    },
  );

  it("does not measure `retryOn` if only some errors are retried", async () => {
    const { text } = await importedSpans(
      traces(600, 0.2, (t, i) => {
        const failed = (k: number): Span => to("db", t + 20 * k, { error: "" });
        if (i % 60 === 0) return web(t, t + 10, [failed(0)], { error: "" });
        if (i % 20 === 1) return web(t, t + 30, [failed(0), failed(1)], { error: "" });
        return web(t, t + 10, [to("db", t)]);
      }),
    );
    expect(text).toMatch(/maxAttempts: 2 # measured/);
    expect(text).toMatch(/retryOn: .* # assumed: 10 of 40 failed calls were not retried/);
  });

  it("marks reads and writes by their HTTP method, so that a cache stores only reads", async () => {
    const { at } = await importedSpans(
      traces(200, 0.2, (t, i) =>
        web(t, t + 10, [to("db", t, { name: i % 3 === 2 ? "POST /item" : "GET /item" })], {
          name: ["GET /page", "POST /check", "POST /order"][i % 3]!,
        }),
      ),
    );
    const readOnlyOf = (path: string): unknown => at(`services.${path.replace(".", ".endpoints.")}.readOnly`);
    expect(["db.get-item", "db.post-item", "web.post-check"].map(readOnlyOf)).toEqual([
      true,
      undefined,
      false,
    ]);
  });

  it("gives a call its own policy if other calls to the service wait longer and are retried", async () => {
    const { at } = await importedSpans(
      traces(400, 0.2, (t, i) => {
        if (i % 20 === 0)
          return web(t, t + 200, [call("web", db(t + 1, t + 199), { error: "timeout" })], { error: "" });
        if (i % 2 === 0) return web(t, t + 10, [to("db", t)]);
        const slow = call("web", db(t + 3_001, t + 4_000, { name: "scan" }));
        const abandoned = call("web", db(t + 1, t + 2_999, { name: "scan" }), { error: "timeout" });
        return web(i % 20 === 1 ? t : t + 3_000, t + 4_001, i % 20 === 1 ? [abandoned, slow] : [slow], {
          name: "report",
        });
      }),
    );
    expect(at("services.web.policies.db")).toMatchObject({ timeout: "3s", retry: { maxAttempts: 2 } });
    expect(at("services.web.endpoints.home.policy")).toEqual({ timeout: "200ms", retry: { maxAttempts: 1 } });
  });
});

it("says when a scenario cannot complete what the recording did", async () => {
  const cautionOf = (system: ImportedSystem): string | undefined => {
    // The run is shorter if the system seems busier.
    const short = { ...system, callsPerSecond: 300 };
    const run = createRun(open(formatScenario(short), comparisonSettings(short)), { recordsCalls: true });
    run.advance();
    return compareLatencies(short, run.result().endpoints!).caution;
  };
  const { system } = await importedSpans(fifo(2_500, 26));
  expect(cautionOf(system)).toBeUndefined();
  expect(cautionOf(withAnswer(system, "services.db.concurrency", "2"))).toMatch(
    /contradicts the recording.* db \((?:19\.\d|20(?:\.\d)?)\/s instead of 2[56]/,
  );
});

describe("two recordings", () => {
  const steady = traces(1_000, 20, (t, i) => web(t, t + 5, [], { name: i % 10 === 0 ? "search" : "home" }));
  const later = (create: (t: number) => Span): Span[] => traces(400, 40, (t) => create(t + 1e6));

  it("take the request mix from the period that gives the load", async () => {
    const { at } = await importedSpans([...steady, ...later((t) => web(t, t + 5, [], { name: "search" }))]);
    expect(at("clients.users.mix")).toEqual({ home: 90, search: 10 });
  });

  it("take the rate of each entry point from that period", async () => {
    const rare = steady.filter((_, i) => i % 10 === 0).map(({ from }) => db(from, from + 5));
    const { at } = await importedSpans([...steady, ...rare, ...later((t) => db(t, t + 5))]);
    const [ofWeb, ofDb] = ["web", "db"].map((name) => parseFloat(at(`clients.${name}-users.rate`) as string));
    expect(ofWeb! / ofDb!).toBeCloseTo(10, 1);
  });
});

it("keeps the modes of a bimodal service time", async () => {
  const { at } = await importedSpans(
    traces(1_000, 0.1, (t, i, random) => db(t, t + (i % 100 < 37 ? 200 : 5) * (0.98 + 0.04 * random()))),
  );
  const points = Array.from(
    (at("services.db.endpoints.get.serviceTime") as string).matchAll(/p([\d.]+)=([\d.]+)ms/g),
    ([, rank, ms]) => Number(ms) / (Number(rank) < 63 ? 5 : 200),
  );
  expect(points.length).toBeGreaterThan(5);
  for (const ratio of points) expect(Math.abs(ratio - 1)).toBeLessThan(0.03);
});

describe("names", () => {
  it.each([
    [
      ["DELETE /cart", "DELETE /account"],
      ["delete-cart", "delete-account"],
    ],
    [
      ["Update cart", "Update account"],
      ["Update-cart", "Update-account"],
    ],
    [["DELETE FROM cart WHERE id = 7", "DELETE FROM account"], ["delete"]],
  ])("%j become %j", async (names, endpoints) => {
    const { at } = await importedSpans(traces(100, 1, (t, i) => db(t, t + 5, { name: names[i % 2]! })));
    expect(Object.keys(at("services.db.endpoints") as object)).toEqual(endpoints);
  });

  it.each([
    ["reply.first.last@example.com.8f14e45fceea167a", "reply-id-queue"],
    ["session-3f2b8c1e-aaaa-4bbb-8ccc-0123456789ab", "session-id-queue"],
    ["orders.created.v2", "orders-created-v2-queue"],
  ])("the topic %s becomes %s", async (topic, queue) => {
    const attributes = { "messaging.destination.name": topic };
    const { at } = await importedSpans(
      traces(20, 1, (t) =>
        web(t, t + 5, [
          call("web", db(t + 2, t + 3, { kind: "consumer", attributes }), { kind: "producer", attributes }),
        ]),
      ),
    );
    expect(Object.keys(at("services") as object)).toEqual(["web", "db", queue]);
  });
});

it.each([
  [404, undefined],
  [408, "10%"],
  [429, "10%"],
  [503, "10%"],
])("gives responses with the status %d the error rate %s", async (status, errorRate) => {
  const { at } = await importedSpans(
    traces(200, 1, (t, i) =>
      db(t, t + 5, { attributes: { "http.response.status_code": i % 10 === 0 ? status : 200 } }),
    ),
  );
  expect(at("services.db.endpoints.get.errorRate")).toBe(errorRate);
});

describe("a peer with two addresses", () => {
  const recordingOf = (attributes: Record<string, string>): Span[] =>
    traces(400, 5, (t, i) =>
      web(t, t + 20, [
        {
          service: "web",
          kind: "client",
          name: "SELECT",
          from: t + 5,
          to: t + 15,
          attributes: { ...attributes, "server.address": `10.0.0.${i % 2}` },
        },
      ]),
    );

  it("is two databases if only their kind is known", async () => {
    const { at, text } = await importedSpans(recordingOf({ "db.system": "postgresql" }));
    expect(Object.keys(at("services") as object)).toEqual(["web", "postgresql", "postgresql-b"]);
    expect(text).not.toContain("10.0.0");
  });

  it("is two replicas if it has a name", async () => {
    const { at } = await importedSpans(recordingOf({ "peer.service": "ledger" }));
    expect(at("services.ledger.replicas")).toBe(2);
  });
});

it("keeps parallel chains apart, although one call always ends before a call of the other chain starts", async () => {
  const to = (service: string, from: number, ms: number): Span =>
    call("web", db(from + 1, from + ms - 1, { service }));
  const { at } = await importedSpans(
    traces(200, 0.2, (t, i, random) => {
      const [a, c] = [100 + 20 * random(), 20 + 10 * random()];
      // Rarely, c ends just before b starts.
      if (i === 7)
        return web(t, t + 200, [
          to("a", t, 99),
          to("c", t, 100),
          to("d", t + 100, 100),
          to("b", t + 100, 30),
        ]);
      return web(t, t + 200, [to("a", t, a), to("c", t, c), to("d", t + c, 200 - c), to("b", t + a, 30)]);
    }),
  );
  expect(at("services.web.endpoints.home")).toEqual({
    parallel: [
      ["a", "b"],
      ["c", "d"],
    ],
  });
});

it("does not measure steps in which a retry repeats an earlier call", async () => {
  const to = (service: string, from: number, more: Partial<Span> = {}): Span =>
    call("web", db(from + 1, from + 9, { service, ...more }));
  const { text } = await importedSpans(
    traces(200, 0.2, (t, i) =>
      i % 4 === 0
        ? web(t, t + 44, [to("a", t), to("b", t + 11, { error: "" }), to("a", t + 22), to("b", t + 33)])
        : web(t, t + 22, [to("a", t), to("b", t + 11)]),
    ),
  );
  expect(text).toMatch(/home:.*# assumed.*a retry repeats several calls/);
});

it.each([20e3, 3_600e3])("measures the rate although one of two replicas is %d ms ahead", async (aheadMs) => {
  const { at } = await importedSpans(
    traces(600, 10, (t, i) => {
      const [own, instance] = [t + (i % 2) * aheadMs, String(i % 2)];
      const client = { from: own + 4, to: own + 16, instance };
      return web(own, own + 20, [call("web", db(t + 5, t + 15), client)], { instance });
    }),
  );
  expect(Math.abs(parseFloat(at("clients.users.rate") as string) - 10)).toBeLessThan(1);
  expect(at("services.web.replicas")).toBe(2);
});

it.each([
  ["ot=th:8", 2],
  ["vendor=x,ot=rv:0123456789abcd;th:c", 4],
  ["ot=th:0", 1],
])("scales the load by the sampling threshold in the trace state %s", async (state, factor) => {
  const text = toOtlp(traces(300, 5, (t) => db(t, t + 5)));
  const [plain, sampled] = await Promise.all(
    [text, text.replaceAll('"spanId"', `"traceState":"${state}","spanId"`)].map(async (one) =>
      parseFloat((await imported([one])).at("clients.users.rate") as string),
    ),
  );
  expect(sampled! / plain!).toBeCloseTo(factor, 1);
});

it("does not measure the probability of a call whose client spans were lost", async () => {
  const { text } = await importedSpans(
    traces(200, 1, (t, i) =>
      web(t, t + 20, [i % 4 === 0 ? db(t + 5, t + 15, { parent: "lost" }) : call("web", db(t + 5, t + 15))]),
    ),
  );
  expect(text).toMatch(/home:.*# assumed.*client spans were lost/);
});

it.each([
  ["relayed", (leadMs: number) => leadMs + 200, "30s"],
  ["own", () => 200, "200ms"],
])("tells a %s timeout by which call's time is constant", async (_, failsAfter, timeout) => {
  const { at } = await importedSpans(
    traces(300, 0.5, (t, i, random) => {
      const leadMs = 2 + 4 * random();
      const [end, failure] =
        i % 10 === 0 ? [t + failsAfter(leadMs), { error: "deadline exceeded" }] : [t + 50, {}];
      const inner = call("mid", db(t + leadMs + 1, end - 2), {
        from: t + leadMs - 1,
        to: end - 1,
        ...failure,
      });
      const mid = db(t + 1, end - 1, { service: "mid", children: [inner], ...failure });
      return web(t - 1, end + 1, [call("web", mid, failure)], failure);
    }),
  );
  expect(at("services.web.policies.mid.timeout")).toBe(timeout);
});

describe("a consumer", () => {
  const attributes = { "messaging.destination.name": "orders" };
  /** `startOf` returns the time at which the work on a message begins. */
  const consumed = (
    perSecond: number,
    startOf: (at: number, work: number, index: number) => number,
  ): Span[] =>
    traces(1_500, perSecond, (t, i, random) => {
      const work = workOf(random);
      const start = startOf(t + 3, work, i);
      const children = [db(start, start + work, { kind: "consumer", attributes })];
      return web(t, t + 5, [
        { service: "web", kind: "producer", id: `p${i}`, from: t + 1, to: t + 2, attributes, children },
      ]);
    });

  it.each([2, 8])("behind a backlog has its %d workers", async (workers) => {
    const { at } = await importedSpans(consumed(12 * workers, slots(workers)));
    expect(at("services.db.concurrency")).toBe(workers);
  });

  it("with a hot partition does not seem to have no limit", async () => {
    const partitions = [slots(1), slots(1), slots(1)];
    const { text, notes } = await importedSpans(
      consumed(12, (t, work, i) => partitions[Math.max(0, (i % 5) - 2)]!(t, work)),
    );
    expect(notes).toMatch(/The messages of db wait .* partitions/);
    expect(text).toMatch(/concurrency: \d+ # assumed: unexplained waits/);
  });

  it.each(["client", "consumer"] as const)("does no work in a %s span that only receives", async (kind) => {
    const roots = consumed(5, slots(4));
    const polls = roots.map(({ from }, i) =>
      db(from + 2, from + 3, {
        kind,
        name: "receive orders",
        attributes: { ...attributes, "messaging.operation.type": "receive" },
        links: [[i, `p${i}`]],
      }),
    );
    const [plain, polled] = await Promise.all([importedSpans(roots), importedSpans([...roots, ...polls])]);
    expect(polled.text).toBe(plain.text);
  });
});

describe("a truncated file", () => {
  const lines = toOtlp(
    traces(400, 5, (t) =>
      web(t, t + 20, [
        call("web", db(t + 2, t + 18, { service: "mid", children: [call("mid", db(t + 5, t + 15))] })),
      ]),
    ),
  ).split("\n");

  it.each(["web", "mid"])("of %s adds no load to the services behind it", async (service) => {
    const [own, others] = [true, false].map((isOwn) =>
      lines.filter((line) => line.includes(`"${service}"`) === isOwn).join("\n"),
    );
    const { at, text } = await imported([own!.slice(0, Math.floor(0.4 * own!.length) + 9), others!]);
    expect(Object.keys(at("clients") as object)).toEqual(["users"]);
    expect(text).toMatch(/rate: [45](?:\.\d+)?\/s # lower bound/);
  });
});

it("does not measure a choice of one among many calls", async () => {
  const { text } = await importedSpans(
    traces(400, 1, (t, i) => around(db(t, t + 5, { service: `db-${"abcdefghijklmnopqrst"[i % 20]!}` }))),
  );
  expect(text).toMatch(/home:.*# assumed.*drawn independently/);
});

it("reads all of a gzip stream that other bytes follow", async () => {
  const packed = gzipSync(toOtlp(traces(300, 5, (t) => db(t, t + 5))));
  const { system } = await imported([Buffer.concat([packed, Buffer.alloc(512)])]);
  expect(system.summary).toContain("300 spans");
});

it("does not mistake a pause for a lower concurrency limit", async () => {
  const free = Array.from({ length: 8 }, () => 0);
  const { at } = await importedSpans(
    traces(2_500, 50, (t, _, random) => {
      const start = Math.max(t, Math.min(...free));
      const end = start + workOf(random);
      // All work stops from 20 s to 22 s.
      const paused = start < 22e3 && end > 20e3 ? end + 22e3 - Math.max(start, 20e3) : end;
      free[free.indexOf(Math.min(...free))] = paused;
      return db(t, paused);
    }),
  );
  expect(at("services.db.concurrency")).toBe(8);
});

it("counts the slot that a rare slow request holds", async () => {
  const acquire = slots(4);
  const { at, notes } = await importedSpans(
    traces(2_500, 20, (t, i, random) => {
      const work = i % 250 === 100 ? 8_000 : workOf(random);
      return db(t, acquire(t, work) + work);
    }),
  );
  expect([at("services.db.concurrency"), notes]).toEqual([4, expect.not.stringContaining("without holding")]);
});

it("finds timeouts that grow with each attempt, and the cap of a backoff", async () => {
  const { text, at } = await importedSpans(
    traces(200, 0.05, (t, i) => {
      if (i % 10 > 0) return around(db(t, t + 20));
      let from = t;
      const attempts = [100, 200, 400, 400, 0].map((waitMs, attempt) => {
        const to = from + 200 * (attempt + 1);
        const span = call("web", db(from + 1, to - 1), { error: "timeout" });
        from = to + waitMs;
        return span;
      });
      // Most calls succeed with their second attempt.
      return web(t, from, i % 50 === 0 ? attempts : [attempts[0]!, call("web", db(t + 301, t + 599))]);
    }),
  );
  expect(text).toMatch(/timeout: 200ms # assumed: that of the first attempt/);
  expect(at("services.web.policies.db.retry.maxBackoff")).toBe("400ms");
});

it.each([0.3, 0.5])(
  "finds the limit although %d of the requests take a slot and fail quickly",
  async (share) => {
    const acquire = slots(4);
    const { at } = await importedSpans(
      traces(4_000, 32 / (1 - share), (t, _, random) => {
        const fails = random() < share;
        const work = fails ? 2 : workOf(random);
        return db(t, acquire(t, work) + work, fails ? { error: "" } : {});
      }),
    );
    expect(at("services.db.concurrency")).toBe(4);
  },
);

it("gives a loop as much work as was recorded", async () => {
  const { scenario } = await importedSpans(
    traces(200, 0.5, (t) =>
      web(
        t,
        t + 105,
        [0, 1, 2].map((k) => call("web", db(t + 35 * k + 31, t + 35 * k + 34))),
      ),
    ),
  );
  const [entry] = estimateCapacity(scenario).resources;
  // Three times 30 ms of work and a 3 ms request. The estimate omits the network.
  expect(entry!.demandUs![0]).toBeCloseTo(99_000, -2);
});

it("gives a lower bound for the limit of a service that lost spans", async () => {
  const { text } = await importedSpans(
    fifo(3_000, 33).map((server, i) =>
      web(server.from - 6, server.to + 1, [call("web", server, i % 5 === 0 ? { children: [] } : {})]),
    ),
  );
  expect(text).toMatch(/concurrency: [34] # lower bound: server spans are missing/);
});

it("finds a pool whose connection a transaction holds between two calls", async () => {
  const acquire = slots(3);
  const { text, at, scenario } = await importedSpans(
    traces(2_000, 16, (t, _, random) => {
      const [first, second] = [workOf(random) / 2, workOf(random) / 2];
      const start = acquire(t + 20, first + 50 + second);
      const spans = [
        [start, first],
        [start + first + 50, second],
      ].map(([from, ms]) => call("web", db(from! + 1, from! + ms! - 1)));
      return web(t, start + first + second + 80, spans);
    }),
  );
  expect(text).toContain("db: 3 # measured");
  expect(text).not.toMatch(/concurrency: 3 # measured/);
  expect(at("services.web.endpoints.home")).toEqual([
    { serviceTime: "20ms" },
    { pool: "db", steps: ["db", { serviceTime: "50ms" }, "db"] },
    { serviceTime: "30ms" },
  ]);
  expect(capacityOf(scenario) / 20).toBeCloseTo(1, 1);
});

it("finds a pool on a busy host, that delays connection handoffs", async () => {
  const acquire = slots(3);
  const { text } = await importedSpans(
    traces(2_000, 40, (t, _, random) => {
      const [lag, work] = [random() < 0.25 ? 3 + 5 * random() : 0, 0.6 * workOf(random)];
      const start = Math.floor(acquire(t - 15 * Math.log(random()), lag + work) + lag) - 0.137;
      const query = db(start, start + work, {
        service: "web",
        kind: "client",
        attributes: { "db.system": "db" },
      });
      return web(Math.floor(t) - 0.137, start + work + 1, [query]);
    }),
  );
  expect(text).toMatch(/pools:\n +db: 3 # measured/);
});

describe("load", () => {
  it("does not measure the rate of a ramp, and gives its range", async () => {
    // The rate rises from 10/s to 30/s in 100 s.
    const timeOf = (ms: number): number => 1_000 * (Math.sqrt(2_500 + ms / 5) - 50);
    const { text, notes } = await importedSpans(traces(2_000, 20, (t) => db(timeOf(t), timeOf(t) + 10)));
    const [, low, high] = /rate: .* # assumed: .* varies from (\d+)\/s to (\d+)\/s/.exec(text)!;
    expect([Math.abs(Number(low) - 12.5) < 2, Math.abs(Number(high) - 27.5) < 3]).toEqual([true, true]);
    expect(notes).toContain("their rate changes");
  });

  it.each([
    { later: 0.2, basis: "measured" },
    { later: 0.6, basis: "assumed" },
  ])("marks a mix that goes from 0.2 to $later as $basis", async ({ later, basis }) => {
    const { text } = await importedSpans(
      traces(2_000, 20, (t, at, random) =>
        db(t, t + 10, { name: random() < (at < 1_500 ? 0.2 : later) ? "put" : "get" }),
      ),
    );
    expect(text).toMatch(new RegExp(`rate: .* # measured.*\\n +mix: .* # ${basis}`));
  });

  it("averages the periods between the gaps of an export, instead of taking the busiest", async () => {
    const all = traces(12_000, 10, (t) => db(t, t + 10));
    const { at } = await importedSpans(all.filter(({ from }) => from % 20_000 < 15_000));
    expect(parseFloat(at("clients.users.rate") as string) / 10).toBeCloseTo(1, 1);
  });

  it("gives only a lower bound of the rate if root spans are missing", async () => {
    const { text } = await importedSpans(
      traces(900, 10, (t, at) => (at % 3 === 0 ? db(t, t + 10, { parent: "lost" }) : around(db(t, t + 10)))),
    );
    expect(text).toMatch(/rate: [67]\S* # lower bound/);
  });

  it.each([1, 2, 3])("recognizes a closed loop of %i users who are often idle", async (count) => {
    const users = Array.from({ length: count }, (_, at) => 10 * at);
    const { notes } = await importedSpans(
      traces(2_000, 1, (_, __, random) => {
        const [t, work] = [Math.min(...users), workOf(random)];
        users[users.indexOf(t)] = t + work - 200 * Math.log(random());
        return db(t, t + work);
      }),
    );
    expect(notes).toMatch(new RegExp(`from ${count} users? in a closed loop`));
  });

  it.each([1, 10, 36])(
    "takes Poisson arrivals at %i/s for neither a closed loop nor a ramp",
    async (rate) => {
      expect((await importedSpans(fifo(2_000, rate))).notes).toBe("");
    },
  );
});

it("takes inputs that fail in every attempt for a steady error rate, not for an outage", async () => {
  const { notes, text } = await importedSpans(
    traces(3_000, 20, (t, _, random) => {
      const isBad = random() < 0.05;
      const attempts = Array.from({ length: isBad ? 4 : 1 }, (__, at) =>
        call("web", db(t + 2 + 15 * at, t + 10 + 15 * at, isBad ? { error: "" } : {})),
      );
      return web(t, attempts.at(-1)!.to + 1, attempts, isBad ? { error: "" } : {});
    }),
  );
  expect(notes).not.toContain("outage of");
  expect(text).toContain("maxAttempts: 4 # measured");
});

it("keeps a slow mode that is rarer than 1% out of the 99th percentile", async () => {
  const { at: valueAt } = await importedSpans(
    traces(5_000, 20, (t, at, random) => db(t, t + (at % 250 === 0 ? 8_000 : workOf(random)))),
  );
  const serviceTime = valueAt("services.db.endpoints.get.serviceTime") as string;
  const msAt = (rank: string): number =>
    parseFloat(new RegExp(`p${rank}=([\\d.]+)ms`).exec(serviceTime)![1]!);
  expect([msAt("99.56") < 170, Math.abs(msAt("99.64") - 8_000) < 200]).toEqual([true, true]);
});

it("says which services it renames", async () => {
  const { notes } = await importedSpans(traces(50, 5, (t) => around(db(t, t + 10, { service: "web1" }))));
  expect(notes).toContain("Renamed web1 to web1-b");
});

it.each([
  ["a gRPC status about the request", { "rpc.grpc.status_code": 5 }, "lower bounds are"],
  ["an error that only the caller records", {}, "never fired"],
])("takes %s for no timeout, although all calls take about as long", async (_, attributes, evidence) => {
  const { text } = await importedSpans(
    traces(1_000, 5, (t, __, random) => {
      const server = db(t, t + 18 + 4 * random());
      const client = random() < 0.1 ? { attributes, error: "bad" } : {};
      return web(t - 2, server.to + 2, [call("web", server, client)]);
    }),
  );
  expect(text).toMatch(new RegExp(`timeout: 30s.* # assumed: ${evidence}`));
});

it("keeps routes apart that differ only in a late segment", async () => {
  const { at } = await importedSpans(
    traces(100, 5, (t, index) => db(t, t + 10, { name: `GET /a/b/c/d/e/${index % 2 === 0 ? "f" : "g"}` })),
  );
  expect(Object.keys(at("services.db.endpoints") as object)).toEqual(["get-a-b-c-d-e-f", "get-a-b-c-d-e-g"]);
});

it("does not count the delay before a background call as the work of its request", async () => {
  const { at } = await importedSpans(
    traces(200, 10, (t) => ({
      service: "web",
      name: "home",
      from: t,
      to: t + 2,
      children: [db(t + 7, t + 57)],
    })),
  );
  expect(JSON.stringify(at("services.web.endpoints.home"))).toMatch(/"serviceTime":"2ms"/);
});

it("does not give a caller the limit of its callee if the client spans are missing", async () => {
  const limited = slots(4);
  const { text } = await importedSpans(
    traces(2_000, 32, (t, _, random) => {
      const work = 50 + 100 * random();
      const to = limited(t + 1, work) + work;
      const children = [{ service: "db", name: "get", from: t + 1, to, parent: "lost" }];
      return { service: "web", name: "home", from: t, to: to + 1, children };
    }),
  );
  expect(text).toMatch(/web:\n +concurrency: \d+ # assumed/);
  expect(text).toMatch(/db:\n +concurrency: 4 # measured/);
});

it("keeps the services of different namespaces apart", async () => {
  const [books, toys] = ["books", "toys"].map((name) =>
    toOtlp(traces(100, 10, (t) => ({ service: "web", name: "home", from: t, to: t + 5, instance: name })))
      .replaceAll('"traceId":"t', `"traceId":"${name}`)
      .replaceAll(
        '{"key":"service.name"',
        `{"key":"service.namespace","value":{"stringValue":"${name}"}},$&`,
      ),
  );
  const { at } = await imported([books!, toys!]);
  expect(Object.keys(at("services") as object)).toEqual(["web-books", "web-toys"]);
});

it("fits a rare slow mode that overlaps the others without a gap", async () => {
  const works: number[] = [];
  const { text, notes } = await importedSpans(
    traces(5_000, 50, (t, _, random) => {
      works.push(random() < 0.02 ? -1_000 * Math.log(random()) : 20 + 20 * random());
      return { service: "web", name: "home", from: t, to: t + works.at(-1)! };
    }),
  );
  const scenario = open(text, [["metrics", "[latency p50, latency p95]"]]);
  const run = createRun(scenario);
  while (run.advance() === "running");
  const { metrics } = run.result();
  works.sort((a, b) => a - b);
  expect(metrics["latency p50"]! / works[2_500]!).toBeCloseTo(1, 1);
  expect(metrics["latency p95"]! / works[4_750]!).toBeCloseTo(1, 1);
  expect(notes).not.toContain("pause");
});

it("removes the queueing from failures that are quick once they have a slot", async () => {
  const limited = slots(4);
  const { at } = await importedSpans(
    traces(5_000, 40, (t, _, random) => {
      const work = random() < 0.2 ? 1 : 50 + 100 * random();
      return {
        service: "web",
        name: "home",
        from: t,
        to: limited(t, work) + work,
        ...(work === 1 && { error: "failed" }),
      };
    }),
  );
  expect(at("services.web.endpoints.home[0]")).toMatchObject({ serviceTime: "1ms", errorRate: "100%" });
});

describe("a call that only some requests make", () => {
  const withCalls = (isCalled: (t: number, random: () => number) => boolean, seed = 1) =>
    importedSpans(
      traces(
        3_000,
        25,
        (t, _, random) => (isCalled(t, random) ? around(db(t + 6, t + 26)) : web(t, t + 5, [])),
        seed,
      ),
    );

  it.each([1, 5])("is assumed behind a cache of %i keys with a TTL", async (keys) => {
    const expiries = new Map<number, number>();
    const { text } = await withCalls((t, random) => {
      const key = Math.floor(keys * random());
      if (t < (expiries.get(key) ?? 0)) return false;
      expiries.set(key, t + 200 * keys);
      return true;
    });
    expect(text).toMatch(/home:.* # assumed: .*as behind a cache with a TTL/);
  });

  it.each([1, 2, 3])("is measured if it is random, with seed %i", async (seed) => {
    const { text } = await withCalls((_, random) => random() < 0.2, seed);
    expect(text).toMatch(/home:.* # measured/);
  });
});

it("compares a recording above the capacity with a run of the same length", async () => {
  const { system, notes, text } = await importedSpans(fifo(4_000, 52));
  expect(text).toMatch(/concurrency: 4 # measured/);
  expect(notes).toContain("the load exceeds the capacity");
  const run = createRun(open(text, comparisonSettings(system)), { recordsCalls: true });
  while (run.advance() === "running");
  const { endpoints } = run.result();
  expect(compareLatencies(system, endpoints!).caution ?? "").not.toContain("contradicts");
  expect(endpoints!.at(-1)!.p50Ms! / (system.latencies.at(-1)!.p50Us! / 1e3)).toBeCloseTo(1, 0);
  expect((await importedSpans(fifo(4_000, 36))).notes).not.toContain("the load exceeds the capacity");
});

it.each([
  [100, 150],
  [150, 100],
])("assumes the latest timeout after a change from %i ms to %i ms", async (before, after) => {
  const { text } = await importedSpans(
    traces(2_000, 10, (t, index, random) => {
      const [work, timeout] = [20 + 160 * random(), index < 1_200 ? before : after];
      const server = db(t + 1, t + 1 + work);
      return work + 2 < timeout
        ? web(t - 1, server.to + 2, [call("web", server)])
        : web(t - 1, t + timeout + 1, [call("web", server, { to: t + timeout, error: "timeout" })], {
            error: "",
          });
    }),
  );
  expect(text).toContain(`timeout: ${after}ms # assumed: that of the last 20 timeouts`);
});

it.each([
  ["NOT_FOUND", "timeout: 30s } # assumed"],
  ["DEADLINE_EXCEEDED", "timeout: 50ms # measured"],
])("reads the gRPC status %s behind the HTTP status 200", async (code, policy) => {
  const failure = {
    error: "",
    attributes: { "http.response.status_code": 200, "rpc.grpc.status_code": code },
  };
  const { text } = await importedSpans(
    traces(500, 5, (t, _, random) => {
      const hasFailed = random() < 0.2;
      const server = db(t + 1, t + (hasFailed ? 49 : 20));
      return web(t - 1, server.to + 2, [call("web", server, hasFailed ? failure : {})]);
    }),
  );
  expect(text).toContain(policy);
});

it.each([90_000, 100_000, 110_000])("invents no pool in the first %i bytes of the example", async (bytes) => {
  const { at } = await imported([example("shop-steady.jsonl.gz").subarray(0, bytes)]);
  expect(at("services.catalog.pools")).toBeUndefined();
  expect(at("services.catalog.concurrency")).toBe(10_000);
});

describe("failed requests", () => {
  /** A request that calls the services in turn, for 10 ms each. Those with an exclamation mark fail. */
  const calling = (t: number, services: readonly string[], hasFailed: boolean): Span =>
    web(
      t,
      t + 12 * services.length + 2,
      services.map((name, at) => {
        const failure = name.endsWith("!") ? { error: "failed" } : {};
        const server = db(t + 12 * at + 2, t + 12 * at + 11, { service: name.replace("!", ""), ...failure });
        return call("web", server, failure);
      }),
      hasFailed ? { error: "failed" } : {},
    );

  it.each<[string, readonly (readonly [share: number, services: string, hasFailed: boolean])[], string]>([
    [
      "fail between two calls",
      [
        [0.3, "a", true],
        [0.7, "a b", false],
      ],
      "measured",
    ],
    [
      "fail in three places",
      [
        [0.2, "", true],
        [0.2, "a", true],
        [0.2, "a b", true],
        [0.4, "a b", false],
      ],
      "measured",
    ],
    [
      "fail before an optional call",
      [
        [0.3, "a", true],
        [0.35, "a b", false],
        [0.35, "a", false],
      ],
      "measured",
    ],
    [
      "fail after an optional call",
      [
        [0.1, "a b", true],
        [0.2, "a", true],
        [0.23, "a b", false],
        [0.47, "a", false],
      ],
      "measured",
    ],
    [
      "compensate",
      [
        [0.2, "a! undo", true],
        [0.8, "a", false],
      ],
      "measured",
    ],
    [
      "compensate for either of two calls",
      [
        [0.2, "a! undo", true],
        [0.2, "a b! undo", true],
        [0.6, "a b", false],
      ],
      "measured",
    ],
    [
      "report their own failure",
      [
        [0.2, "a log", true],
        [0.8, "a", false],
      ],
      "assumed",
    ],
    [
      "fail steadily at a high rate",
      [
        [0.7, "a!", true],
        [0.3, "a", false],
      ],
      "measured",
    ],
  ])("that %s keep the load on each service and the error rate", async (_, kinds, basis) => {
    const { text, notes } = await importedSpans(
      traces(4_000, 40, (t, __, random) => {
        let draw = random();
        const [, services, hasFailed] = kinds.find(([share]) => (draw -= share) < 0) ?? kinds[0]!;
        return calling(t, services.split(" ").filter(Boolean), hasFailed);
      }),
    );
    expect(notes).not.toContain("outage");
    expect(text).toMatch(new RegExp(`home:.* # ${basis}`));
    const run = createRun(open(text), { recordsCalls: true });
    while (run.advance() === "running");
    const [entry, ...others] = run
      .result()
      .endpoints!.toSorted((a, b) => Number(b.service === "web") - Number(a.service === "web"));
    const shareOf = (selects: (kind: (typeof kinds)[number]) => boolean): number =>
      kinds.filter(selects).reduce((total, [share]) => total + share, 0);
    expect(entry!.errors / entry!.requests).toBeCloseTo(
      shareOf(([, , hasFailed]) => hasFailed),
      1,
    );
    for (const { service, requests } of others)
      expect(requests / entry!.requests, service).toBeCloseTo(
        shareOf(([, services]) => services.split(/!? |!/).includes(service)),
        1,
      );
  });

  it("give the fallback that only an outage shows", async () => {
    const { at } = await importedSpans(
      traces(2_000, 20, (t, index) => calling(t, index > 900 && index < 1_100 ? ["a!", "b"] : ["a"], false)),
    );
    expect(JSON.stringify(at("services.web.endpoints.home"))).toContain('{"call":"a","fallback":["b"]}');
  });
});

it.each([
  ["only if both fail", (failures: number) => failures === 2, /# assumed.*as with redundant calls/],
  ["independently of them", (_: number, draw: number) => draw < 0.05, /# measured/],
])("marks two optional calls whose caller fails %s", async (_, fails, expected) => {
  const { text } = await importedSpans(
    traces(3_000, 20, (t, __, random) => {
      const calls = ["a", "b"].map((service) => {
        const failure = random() < 0.05 ? { error: "failed" } : {};
        return call("web", db(t + 2, t + 20, { service, ...failure }), failure);
      });
      const hasFailed = fails(calls.filter(({ error }) => error).length, random());
      return web(t, t + 22, calls, hasFailed ? { error: "failed" } : {});
    }),
  );
  expect(/home:.*/.exec(text)![0]).toMatch(expected);
});

it.each([
  ["during", Math.max, /# assumed.*overlaps a call/],
  ["after", (a: number, b: number) => a + b, /# measured/],
])("marks work that runs %s a call", async (_, combine, expected) => {
  const { text } = await importedSpans(
    traces(1_000, 20, (t, __, random) => {
      const [callMs, workMs] = [workOf(random), workOf(random)];
      return web(t, t + 3 + combine(callMs, workMs), [call("web", db(t + 2, t + 2 + callMs))]);
    }),
  );
  expect(/home:.*/.exec(text)![0]).toMatch(expected);
});

it("says that a wait inside the client spans of one caller can be for its pool", async () => {
  const acquire = slots(4);
  const { text, notes } = await importedSpans(
    traces(2_000, 30, (t, _, random) => {
      const work = workOf(random);
      const start = acquire(t + 1, work);
      return web(t - 1, start + work + 2, [call("web", db(start, start + work), { from: t })]);
    }),
  );
  expect(text).toContain(
    "concurrency: 4 # measured: calls queued for it, or for as many connections per host",
  );
  expect(notes).toContain("that caller's pool of connections");
});

it("allows enough attempts in a loop whose calls never fail twice", async () => {
  const { at } = await importedSpans(
    traces(200, 2, (t) => {
      // Every fifth of 12 calls fails, and is retried without a backoff.
      const calls = Array.from({ length: 12 }, (_, index) => {
        const failure = index % 5 === 2 ? { error: "failed" } : {};
        return call("web", db(t + 12 * index + 2, t + 12 * index + 12, failure), failure);
      });
      return web(t, t + 146, calls);
    }),
  );
  // With 2 attempts, 1 - (1 - (2 / 12)²)¹⁰ = 25% of the requests would fail.
  expect(at("services.web.policies.db.retry.maxAttempts")).toBeGreaterThanOrEqual(5);
});

it.each([
  [10_000, "10000 # assumed: no limit was reached"],
  [2, "2 # measured"],
])("finds a limit of %i behind a fan-out of simultaneous calls", async (limit, expected) => {
  const acquire = slots(Math.min(100, limit));
  const { text } = await importedSpans(
    traces(3_000, 15, (t, _, random) => {
      const ends = [0, 1, 2].map(() => 10 + 20 * random()).map((work) => acquire(t + 2, work) + work);
      // An exporter lists spans in the order of their ends.
      const calls = ends.sort((a, b) => a - b).map((to) => call("web", db(t + 2, to)));
      return web(t, ends[2]! + 2, calls);
    }),
  );
  expect(text).toContain(`db:\n    concurrency: ${expected}`);
});

it.each([
  [120, 2_000, 10_000],
  [40, 20, 5_000],
])("assumes the mean rate of bursts of %i requests in %i ms, every %i ms", async (size, length, interval) => {
  const { text, at, notes } = await importedSpans(
    traces(30 * size, 1, (_, index, random) => {
      const t = interval * Math.floor(index / size) + length * random();
      return web(t, t + 5, []);
    }),
  );
  expect(Number.parseFloat(at("clients.users.rate") as string) / ((1_000 * size) / interval)).toBeCloseTo(
    1,
    1,
  );
  expect(text).toMatch(/rate: .* # assumed: .* in 30 bursts/);
  expect(notes).not.toContain("separate periods");
});

describe("a recording that ends while an overloaded endpoint has a backlog", () => {
  /** Half of 40 requests per second go to a slot that serves 10. The recording ends after 60 s. */
  function overloaded(create: (t: number, start: number) => Span): Span[] {
    const acquire = slots(1);
    return traces(2_400, 40, (t, index) =>
      index % 2 === 0 ? { ...web(t, t + 5, []), name: "GET /browse" } : create(t, acquire(t + 2, 100)),
    ).filter(({ to }) => to < 60_000);
  }

  it("infers the rate and mix from the period before the unfinished requests", async () => {
    const { at, notes } = await importedSpans(
      overloaded((t, start) => ({
        ...web(t, start + 102, [call("web", db(t + 2, start + 100))]),
        name: "GET /buy",
      })),
    );
    expect(notes).toContain("The latency of web and db grows throughout");
    expect(notes).not.toContain("bursts");
    expect(Number.parseFloat(at("clients.users.rate") as string) / 40).toBeCloseTo(1, 1);
    expect(Object.values(at("clients.users.mix") as object)).toEqual([50, 50]);
  });

  it("names an overloaded consumer", async () => {
    const { notes } = await importedSpans(
      overloaded((t, start) => {
        const attributes = { "messaging.destination.name": "jobs" };
        const job = {
          service: "worker",
          kind: "consumer",
          from: start,
          to: start + 100,
          attributes,
        } as const;
        const children = job.to < 60_000 ? [job] : [];
        return web(t, t + 5, [
          { service: "web", kind: "producer", from: t + 1, to: t + 2, attributes, children },
        ]);
      }),
    );
    expect(notes).toContain("The latency of worker grows throughout");
    expect(notes).toMatch(/Messages have no consumer span: \d{3} messages to worker/);
  });
});

describe("at a light load", () => {
  it("a pause in fewer than 100 requests shows no limit", async () => {
    const { text, notes } = await importedSpans(
      traces(80, 1, (t, _, random) =>
        around(db(t, (t > 40_000 && t < 46_000 ? 46_000 : t) + workOf(random))),
      ),
    );
    expect(notes).toContain("include a pause of");
    expect(text).toContain("db:\n    concurrency: 10000 # assumed");
    expect(text).not.toMatch(/=\d{4}ms/);
  });

  it("a clock step during one request leaves its service time and the rate assumed", async () => {
    const { text, notes } = await importedSpans(
      traces(40, 0.5, (t, index, random) => {
        const [from, to] = [t + (index > 20 ? 30_000 : 0), t + workOf(random) + (index >= 20 ? 30_000 : 0)];
        return around(db(from, to));
      }),
    );
    expect(notes).toContain("a few very slow requests take much of its time");
    expect(text).toMatch(/rate: .* # assumed: .*clock step/);
    expect(text).not.toMatch(/=\d{4,}ms.*# measured/);
  });
});

it("warns that a server-side timeout is not a constant error rate", async () => {
  const acquire = slots(4);
  const { text, notes } = await importedSpans(
    traces(2_000, 25, (t, _, random) => {
      const work = workOf(random);
      const to = acquire(t, work) + work;
      return around(to - t > 200 ? db(t, t + 200, { error: "failed" }) : db(t, to));
    }),
  );
  expect(notes).toContain("db.get are approximate: it fails after 200ms, as with a server-side timeout");
  expect(text).not.toMatch(/errorRate.*# measured/);
});

it("does not mistake a propagated deadline for a timeout", async () => {
  const { text } = await importedSpans(
    traces(1_000, 5, (t, _, random) => {
      const end = t + 10 + 320 * random();
      const [to, failure] = end < t + 299 ? [end, {}] : [t + 299, { error: "deadline exceeded" }];
      const children = [call("mid", db(t + 6 + 4 * random(), end), { to, ...failure })];
      const mid = { service: "mid", name: "get", from: t + 1, to, children, ...failure };
      return web(t, to + 2, [call("web", mid, failure)], failure);
    }),
  );
  expect(text).toMatch(/timeout: 290ms # assumed: .*propagated deadline/);
});

it.each([
  ["rise with the requests in flight", (inFlight: number) => 0.03 * inFlight, "assumed"],
  ["are random", () => 0.4, "measured"],
])("marks an endpoint whose errors %s", async (_, probabilityOf, basis) => {
  const ends: number[] = [];
  const { text } = await importedSpans(
    traces(3_000, 30, (t, __, random) => {
      const hasFailed = random() < probabilityOf(ends.slice(-30).filter((end) => end > t).length);
      ends.push(t + workOf(random));
      return db(t, ends.at(-1)!, hasFailed ? { error: "conflict" } : {});
    }),
  );
  expect(text).toMatch(new RegExp(`errorRate: .* # ${basis}`));
});

it.each([
  [30_000, "assumed"],
  [Infinity, "measured"],
])("marks the mix of slow requests in a recording that stops at %d ms as %s", async (endMs, basis) => {
  const { text } = await importedSpans(
    traces(600, 20, (t, index, random) =>
      index % 10 === 0 ? web(t, t + 10_000 + 10_000 * random(), [], { name: "report" }) : web(t, t + 5, []),
    ).filter(({ to }) => to < endMs),
  );
  expect(text).toMatch(new RegExp(`mix: .* # ${basis}`));
  expect(text).toMatch(new RegExp(`report: .*serviceTime.* # ${basis}`));
});

it("warns that the limit of a callee without spans can be its only caller's pool", async () => {
  const acquire = slots(4);
  const { notes } = await importedSpans(
    traces(2_000, 30, (t, _, random) => {
      const work = workOf(random);
      const to = acquire(t + 1, work) + work;
      const attributes = { "peer.service": "db" };
      return web(t, to + 1, [{ service: "web", kind: "client", name: "get", from: t + 1, to, attributes }]);
    }),
  );
  expect(notes).toMatch(/Calls to db wait within their client spans.*that caller's pool/);
});

describe("a change late in the recording", () => {
  const leaf = (service: string, from: number, to: number): Span => call("web", db(from, to, { service }));

  it.each([
    ["from parallel to sequential calls", 0, 52],
    ["of the work between calls", 52, 90],
  ])("%s leaves the endpoint assumed", async (_, beforeMs, afterMs) => {
    const importWith = (laterMs: number) =>
      importedSpans(
        traces(1_000, 10, (t, index) => {
          const second = t + 5 + (index < 800 ? beforeMs : laterMs);
          return web(t, second + 52, [leaf("a", t + 5, t + 55), leaf("b", second, second + 50)]);
        }),
      );
    expect((await importWith(beforeMs)).text).toMatch(/home:.* # measured/);
    expect((await importWith(afterMs)).text).toMatch(/home:.* # assumed: .* during the recording/);
  });

  it.each([
    [1, "measured"],
    [20, "assumed: averages; the latency from web to db changes"],
  ])("to a network latency of %i ms gives links that are %s", async (laterMs, basis) => {
    const { text } = await importedSpans(
      traces(1_000, 2, (t, index) => {
        const ms = index < 700 ? 1 : laterMs;
        const client = call("web", db(t + 5 + ms, t + 25 + ms), { from: t + 5, to: t + 25 + 2 * ms });
        return web(t, client.to, [client]);
      }),
    );
    expect(/links:.*/.exec(text)![0]).toContain(`# ${basis}`);
  });

  it("from 3 replicas to 2 leaves their number assumed", async () => {
    const { text } = await importedSpans(
      traces(4_000, 40, (t, index, random) =>
        db(t, t + 10, { instance: `db-${Math.floor(random() * (index < 3_900 ? 3 : 2))}` }),
      ),
    );
    expect(text).toContain("services.db.replicas: { value: 3, alternative: 2 }");
  });
});

it("does not raise the lower bound of a timeout for a small step of all clocks", async () => {
  const clock = (ms: number): number => (ms < 20_000 ? ms : ms + 900);
  const { system, text } = await importedSpans(traces(2_000, 50, (t) => around(db(clock(t), clock(t + 98)))));
  expect(text).toContain("lower bounds are a timeout of 100ms");
  expect(system.services[1]!.callers.get("web")!.minTimeoutUs).toBeLessThan(100_000);
});

it.each([
  ["services.db.concurrency", "4", false],
  ["services.db.concurrency", "8", true],
  ["services.web.concurrency", "2", true],
  ["services.web.concurrency", "500", false],
  ["services.web.policies.db", "{ timeout: 50ms }", true],
  ["services.web.policies.db.timeout", "5s", false],
])("checks %s=%s against the traces", async (setting, text, isContradicted) => {
  const { system } = await importedSpans(fifo(1_500, 30).map(around));
  const added = withAnswer(system, setting, text).notes.slice(system.notes.length);
  expect(added).toEqual(isContradicted ? [expect.stringContaining(`for ${setting}`)] : []);
});

it("compares the error rate of an endpoint whose requests all fail", async () => {
  const { system } = await importedSpans(traces(200, 5, (t) => db(t, t + 10, { error: "" })));
  expect(compareLatencies(system, []).rows).toEqual([
    ["db.get", "200", "unknown", "none", "unknown", "none", "100%", "0%"],
  ]);
});

it.each([
  [2, 60, "set back"],
  [5, 30, "set back"],
  [20, 100, "records twice"],
])("assumes a rate of %i/s if all clocks are set back by %i s after 100 s", async (rate, seconds, detail) => {
  const clock = (ms: number): number => (ms < 100_000 ? ms : ms - 1_000 * seconds);
  const { text } = await importedSpans(traces(200 * rate, rate, (t) => db(clock(t), clock(t) + 10)));
  expect(text).toMatch(new RegExp(`rate: .* # assumed: .*${detail}`));
});

describe("server spans that share one client span", () => {
  /** `next` returns the start of another attempt, if there is one. The client span ends at `end`. */
  const proxied = (next: (last: Span, count: number) => number | undefined, end: (all: Span[]) => number) =>
    importedSpans(
      traces(1_500, 5, (t, _, random) => {
        const all: Span[] = [];
        for (let from: number | undefined = t; from !== undefined; from = next(all.at(-1)!, all.length))
          all.push(db(from, from - 130 * Math.log(random())));
        const to = end(all);
        const outcome = all.every((one) => one.to > to || one.to - one.from > 400) ? { error: "504" } : {};
        return web(
          t - 2,
          to + 2,
          [{ ...call("web", all[0]!), to: to + 1, children: all, ...outcome }],
          outcome,
        );
      }),
    );
  const isSlow = ({ from, to }: Span): boolean => to - from > 200;

  it("show the timeout and the attempts of a proxy", async () => {
    const { at } = await proxied(
      (last, count) => (isSlow(last) && count < 3 ? last.from + 225 : undefined),
      (all) => Math.min(all.at(-1)!.to, all.at(-1)!.from + 200),
    );
    expect(at("services.web.policies.db")).toMatchObject({ timeout: "200ms", retry: { maxAttempts: 3 } });
  });

  it("show no timeout if they are hedged", async () => {
    const { text } = await proxied(
      (last, count) => (isSlow(last) && count < 2 ? last.from + 200 : undefined),
      (all) => Math.min(...all.map(({ to }) => to)),
    );
    expect(text).not.toMatch(/timeout: .* # measured/);
  });
});

it.each([
  ["never", 0, /these calls outlive the request .*: web → audit/i],
  ["for up to 50 ms", 50, /requests succeed before all of their calls have ended/],
])("notices a call that outlives a sixth of the requests, which wait %s", async (_, patience, note) => {
  const { notes } = await importedSpans(
    traces(900, 5, (t, __, random) => {
      const [audit, api] = [t + 10 + (random() < 1 / 6 ? 150 : 20 * random()), t + 40 + 40 * random()];
      const calls = [db(t + 2, audit, { service: "audit" }), db(t + 2, api)].map((one) => call("web", one));
      return web(t, Math.max(api, Math.min(audit, api + patience)) + 3, calls);
    }),
  );
  expect(notes).toMatch(note);
  expect(notes.includes("go through a queue")).toBe(patience === 0);
});

it("gives a lower bound of the rate if one file ends before its first span", async () => {
  const text = toOtlp(fifo(200, 10));
  expect((await imported([text, text.slice(0, 150)])).text).toMatch(/rate: .* # lower bound/);
  expect((await imported([text, "Notes on {the recording"])).text).toMatch(/rate: .* # measured/);
});

it("repeats with its results that a damaged file gives only a lower bound of the load", async () => {
  const { scenario, text } = await imported([toOtlp(fifo(2_000, 30)).slice(0, -100)]);
  expect(warningsOf(scenario).join()).toMatch(/Assumes that `clients.users.rate` is .* only a lower bound/);
  expect(text).toMatch(/get: .* # assumed: .* requests whose spans are missing/);
});

it("ignores the last object of a truncated manifest", async () => {
  const deployment = (name: string): string =>
    `apiVersion: apps/v1\nkind: Deployment\nmetadata: { name: ${name} }\nspec:\n  replicas: 12`;
  // Without compression, the last 9 bytes are the final digit and the trailer.
  const manifest = gzipSync(`${deployment("web")}\n---\n${deployment("db")}`, { level: 0 }).subarray(0, -9);
  const { at, notes } = await imported([toOtlp(fifo(200, 10).map(around)), manifest]);
  expect([at("services.web.replicas"), at("services.db.replicas")]).toEqual([12, undefined]);
  expect(notes).toContain("its last object and any later ones were ignored");
});
