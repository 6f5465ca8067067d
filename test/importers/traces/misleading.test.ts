/** Imports recordings in which the obvious reading is wrong. Each generator has the true values. */
import { describe, expect, it } from "vitest";
import {
  compareLatencies,
  comparisonSettings,
  formatScenario,
  withAnswer,
  type ImportedSystem,
} from "../../../src/importers/index.ts";
import { createRun, estimateCapacity, type Scenario } from "../../../src/scenario/index.ts";
import { open } from "../../scenario/open.ts";
import { call, importedSpans, slots, traces, type Span } from "./recording.ts";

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
    expect(text).toMatch(/get: # assumed.*rejected more often under load/);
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

describe("replicas", () => {
  it("does not count the surge of a rollout", async () => {
    const { text } = await importedSpans(
      traces(1_000, 10, (t, i) => db(t, t + 500, { instance: `${i % 2} ${i > 450 + 100 * ((i >> 1) % 2)}` })),
    );
    expect(text).toContain("replicas: 2 # measured");
  });

  it("assumes a number that changes", async () => {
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
      (t: number, i: number) => [
        ...(i % 2 === 0 ? [to("a", t)] : []),
        ...(i % 3 === 0 ? [to("b", t + 10)] : []),
      ],
      "measured",
    ],
  ])("marks %s", async (_, callsOf, basis) => {
    const { text } = await importedSpans(traces(300, 0.2, (t, i) => web(t, t + 100, callsOf(t, i))));
    expect(text).toMatch(new RegExp(`home:.*# ${basis}`));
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
