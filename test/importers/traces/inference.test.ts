import { describe, expect, it } from "vitest";
import { compareLatencies, comparisonSettings } from "../../../src/importers/index.ts";
import { createRun, estimateCapacity } from "../../../src/scenario/index.ts";
import { open } from "../../scenario/open.ts";
import { call, imported, importedSpans, slots, toOtlp, traces, type Span } from "./recording.ts";

const web = (from: number, to: number, children: readonly Span[], more: Partial<Span> = {}): Span => ({
  service: "web",
  name: "home",
  from,
  to,
  children,
  ...more,
});
/** A call from `web` that lasts from `from` to `to`. */
const to = (
  service: string,
  from: number,
  until: number,
  client: Partial<Span> = {},
  server: Partial<Span> = {},
): Span => call("web", { service, name: "get", from: from + 1, to: until - 1, ...server }, client);
const STEPS = "services.web.endpoints.home";
const status = (code: number) => ({ "http.request.method": "GET", "http.response.status_code": code });

describe("steps", () => {
  it("finds sequences, parallel branches and the work between them", async () => {
    const { at } = await importedSpans(
      traces(50, 1, (t) =>
        web(t, t + 100, [
          to("a", t + 10, t + 20),
          to("b", t + 20, t + 60),
          to("c", t + 20, t + 30),
          to("d", t + 30, t + 50),
          to("e", t + 80, t + 100),
        ]),
      ),
    );
    expect(at(STEPS)).toEqual([
      { serviceTime: "10ms" },
      "a",
      { parallel: ["b", ["c", "d"]] },
      { serviceTime: "20ms" },
      "e",
    ]);
  });

  it("finds a loop of 106 calls, three at a time", async () => {
    const loop = (t: number): Span[] =>
      Array.from({ length: 106 }, (_, i) =>
        to("a", t + 10 * Math.floor(i / 3), t + 10 * Math.floor(i / 3) + 10),
      );
    const { at } = await importedSpans(traces(10, 0.01, (t) => web(t, t + 360, loop(t))));
    expect(at(STEPS)).toEqual({ call: "a", repeat: 106, concurrency: 3 });
  });

  it("keeps the mean length of a loop that varies", async () => {
    const loop = (t: number, count: number): Span[] =>
      Array.from({ length: count }, (_, i) => to("a", t + 10 * i, t + 10 * i + 10));
    const { scenario } = await importedSpans(
      traces(200, 1, (t, i) => web(t, t + 10 * (1 + (i % 8)), loop(t, 1 + (i % 8)))),
    );
    const [entry, callee] = estimateCapacity(scenario).resources;
    expect(callee!.load[0] / entry!.load[0]).toBeCloseTo(4.5, 1);
  });

  it("finds calls that only some requests make, and failures that the caller tolerates", async () => {
    const { at } = await importedSpans(
      traces(200, 1, (t, i) =>
        web(t, t + (i % 4 === 0 ? 20 : 10), [
          to("a", t, t + 10, {}, i % 10 === 0 ? { error: "" } : {}),
          ...(i % 4 === 0 ? [to("b", t + 10, t + 20)] : []),
        ]),
      ),
    );
    expect(at(STEPS)).toEqual([
      { call: "a", optional: true },
      { call: "b", probability: "25%" },
    ]);
    expect(at("services.a.endpoints.get")).toEqual({ readOnly: true, serviceTime: "8ms", errorRate: "10%" });
  });

  it("keeps calls sequential when their start times are rounded to milliseconds", async () => {
    const rounded = (span: Span): Span => ({
      ...span,
      from: Math.floor(span.from) - 0.137,
      to: Math.floor(span.from) - 0.137 + span.to - span.from,
      children: (span.children ?? []).map(rounded),
    });
    const { at } = await importedSpans(
      traces(200, 1, (t) => rounded(web(t, t + 41.4, [to("a", t, t + 20.7), to("b", t + 20.7, t + 41.4)]))),
    );
    expect((at(STEPS) as unknown[]).filter((step) => !JSON.stringify(step).includes("serviceTime"))).toEqual([
      "a",
      "b",
    ]);
  });

  it("unrolls a recursion, and cuts it off at depth 8", async () => {
    const nested = (depth: number): Span =>
      web(2 * depth, 1_000 - 2 * depth, depth === 20 ? [] : [call("web", nested(depth + 1))]);
    const { at, notes } = await importedSpans([nested(0)]);
    expect(Object.keys(at("services.web.endpoints") as object)).toHaveLength(8);
    expect(notes).toContain("13 calls below recursion depth 8");
  });

  it("counts the mix and the replicas that ran together", async () => {
    const { at } = await importedSpans(
      traces(400, 10, (t, i) =>
        web(t, t + 1, [], { name: i % 4 === 0 ? "buy" : "home", instance: `${i % 3} ${i < 200}` }),
      ),
    );
    expect([at("clients.users.mix"), at("services.web.replicas")]).toEqual([{ buy: 25, home: 75 }, 3]);
  });
});

describe("concurrency", () => {
  /** `db` has work of 20 to 60 ms. `place` says where the wait for its limit appears. */
  function queued(
    limit: number,
    utilization: number,
    place: "server" | "client" | "before",
    seed = 1,
  ): Span[] {
    const acquire = slots(limit);
    return traces(
      1_500,
      (utilization * Math.min(limit, 8)) / 0.04,
      (t, _, random) => {
        const work = 20 + 40 * random();
        const start = acquire(t + 1, work + (place === "before" ? 2 : 0));
        const server = {
          service: "db",
          name: "get",
          from: place === "server" ? t + 1 : start,
          to: start + work,
        };
        return web(t - 5, start + work + 31, [
          call("web", server, { from: place === "before" ? start - 1 : t }),
        ]);
      },
      seed,
    );
  }

  it.each(
    [1, 2, 4, 7].flatMap((limit) => (["server", "client"] as const).map((place) => [limit, place] as const)),
  )(
    "finds a limit of %i whose wait is in the %s span, and removes the wait from the work",
    async (limit, place) => {
      const { at, text, scenario } = await importedSpans(queued(limit, 0.75, place));
      expect(text).toContain(`concurrency: ${limit} # measured`);
      expect(at("services.web.concurrency")).toBe(10_000);
      expect(estimateCapacity(scenario).bottleneck!.demandUs![0] / 40_000).toBeCloseTo(1, 1);
    },
  );

  it("finds a pool whose wait precedes the client span", async () => {
    const { at } = await importedSpans(queued(3, 0.75, "before"));
    expect([at("services.web.pools"), at("services.web.concurrency"), at("services.db.concurrency")]).toEqual(
      [{ db: 3 }, 10_000, 10_000],
    );
    expect(at(STEPS)).toEqual([
      { serviceTime: expect.stringMatching(/^5(?:\.0\d)?ms$/) as string },
      { call: "db", pool: "db" },
      { serviceTime: "30ms" },
    ]);
  });

  it.each([1, 2, 3, 4, 5])("invents no limit for a service without one (seed %i)", async (seed) => {
    const { text } = await importedSpans(queued(1_000, 0.1 * seed, "server", seed));
    expect(text).not.toMatch(/concurrency: \d{1,4} |pools/);
  });

  it.each([0.7, 0.5, 0.3, 0.1])("gives only a lower bound for a sample of %d", async (samplingRate) => {
    const sample = queued(4, 0.85, "server").filter((_, at) => (at * 0.618) % 1 < samplingRate);
    const { text, notes, at } = await imported([toOtlp(sample)], { samplingRate });
    expect(text).toMatch(
      /^ {2}db:\n.*concurrency: (?:[1-4] # lower bound|10000 # assumed.*lower bound [1-4]$)/m,
    );
    expect(notes).toContain("a sample hides queueing");
    expect(Number.parseFloat(at("clients.users.rate") as string) / 85).toBeCloseTo(1, 1);
  });

  it("reproduces the measured latencies", async () => {
    const { system, text } = await importedSpans(queued(4, 0.7, "server"));
    const run = createRun(open(text, comparisonSettings(system)), { recordsCalls: true });
    run.advance();
    expect(compareLatencies(system, run.result().endpoints!).verdict).toMatch(/^All endpoints/);
    const slower = run.result().endpoints!.map((one) => ({ ...one, p50Ms: 1.3 * one.p50Ms! }));
    expect(compareLatencies(system, slower).verdict).toMatch(/is off .* for web.home, db.get\./);
  });
});

describe("timeouts and retries", () => {
  /** Every `period`th request fails `failures` times, with a timeout of 200 ms and a backoff of 50 and 100 ms. */
  function retried(failures: number, timeout: Partial<Span>, maxAttempts = 3): Span[] {
    return traces(400, 0.5, (t, i) => {
      const calls: Span[] = [];
      let from = t;
      for (let attempt = 0; attempt < maxAttempts; attempt++) {
        const fails = i % 20 === 0 && attempt < failures;
        // The server's span ends when the caller hangs up, and reports success.
        calls.push(
          to("db", from, from + (fails ? 200 : 30), fails ? timeout : { attributes: status(200) }, {
            attributes: status(200),
          }),
        );
        if (!fails) break;
        from += 200 + 50 * 2 ** attempt;
      }
      return web(t, calls.at(-1)!.to, calls, i % 20 === 0 && failures >= maxAttempts ? { error: "" } : {});
    });
  }

  it.each([
    ["neither an error nor a status", { attributes: { "http.request.method": "GET" } }],
    ["the error type 23", { attributes: { "http.request.method": "GET", "error.type": 23 } }],
    ["the gRPC status 4", { attributes: { "rpc.grpc.status_code": 4 }, error: "" }],
    ["only an error", { error: "canceled" }],
  ])("finds a timeout whose spans have %s, and retries without a resend count", async (_, timeout) => {
    const { at, notes } = await importedSpans(retried(3, timeout));
    expect(at("services.web.policies.db")).toEqual({
      timeout: "200ms",
      retry: { maxAttempts: 3, initialBackoff: "50ms", jitter: "100%", multiplier: 2 },
    });
    expect(at(STEPS)).toEqual(["db"]);
    expect(notes).toContain("Spans report no error for requests that their callers had abandoned: 60 of db");
  });

  it("marks attempts that no call used up as a lower bound", async () => {
    const { text, at } = await importedSpans(retried(1, { error: "timeout" }));
    expect(text).toContain("maxAttempts: 2 # lower bound");
    expect(Object.keys(at("assumptions") as object)).toContain("services.web.policies.db.retry.maxAttempts");
  });

  it("assumes enough attempts if frequent failures never failed a call", async () => {
    const { text } = await importedSpans(
      traces(500, 1, (t, i) =>
        i % 5 === 0
          ? web(t, t + 20, [to("db", t, t + 10, {}, { error: "" }), to("db", t + 10, t + 20)])
          : web(t, t + 10, [to("db", t, t + 10)]),
      ),
    );
    // 500 × 0.2^4 = 0.8 calls would fail with four attempts.
    expect(text).toMatch(/maxAttempts: 5 # assumed: .*lower bound 2/);
  });

  it("does not measure a timeout that is reported only when a connection becomes free", async () => {
    const { text } = await importedSpans(
      traces(200, 0.5, (t, i, random) =>
        i % 5 === 0
          ? web(t, t + 2_000, [to("db", t, t + 200 + 1_500 * random(), { error: "timeout" })], { error: "" })
          : web(t, t + 30, [to("db", t, t + 30)]),
      ),
    );
    expect(text).toMatch(/timeout: 30s # assumed: calls were abandoned after different times/);
  });

  it("gives a call whose server span is missing the target of similar calls", async () => {
    const { at } = await importedSpans(
      traces(100, 1, (t, i) => web(t, t + 30, [{ ...to("db", t, t + 30), ...(i > 50 && { children: [] }) }])),
    );
    expect([Object.keys(at("services") as object), at(STEPS)]).toEqual([["web", "db"], ["db"]]);
  });
});

describe("calls in the wrong trace", () => {
  it("warns about calls that start after their request has ended", async () => {
    const { at, notes } = await importedSpans(
      traces(100, 1, (t, i) =>
        web(t, t + 30, [to("db", t, t + 30), ...(i % 10 === 0 ? [to("db", t + 500, t + 530)] : [])]),
      ),
    );
    expect(at(STEPS)).toEqual(["db"]);
    expect(notes).toMatch(/10 calls started after .* can put a call into an earlier request's trace/);
  });

  it("sends calls that always outlive their request through a queue", async () => {
    const { at, notes } = await importedSpans(
      traces(20, 1, (t) => web(t, t + 10, [to("mail", t + 10, t + 500)])),
    );
    expect(at(STEPS)).toEqual([{ serviceTime: "10ms" }, "mail-queue"]);
    expect(notes).toContain("web → mail");
  });
});

describe("messaging", () => {
  const topic = { "messaging.destination.name": "orders" };
  const produce = (t: number, more: Partial<Span>): Span =>
    web(t, t + 10, [
      {
        service: "web",
        kind: "producer",
        name: "send",
        from: t + 10,
        to: t + 10,
        attributes: topic,
        ...more,
      },
    ]);
  const consume = (from: number, length: number, more: Partial<Span> = {}): Span => ({
    service: "worker",
    kind: "consumer",
    name: "process",
    from,
    to: from + length,
    attributes: topic,
    ...more,
  });

  it("follows a consumer that is a child of the producer", async () => {
    const { at } = await importedSpans(
      traces(20, 1, (t) => produce(t, { children: [consume(t + 300, 40)] })),
    );
    expect(at(STEPS)).toEqual([{ serviceTime: "10ms" }, "orders-queue"]);
    expect(at("services.orders-queue")).toMatchObject({ program: "queue", consumer: "worker" });
  });

  it("divides the time of a linked batch among its messages", async () => {
    const producers = traces(20, 1, (t) => produce(t, { id: "p" }));
    const batches = [0, 10].map((first) =>
      consume(60_000 + 100 * first, 400, {
        links: Array.from({ length: 10 }, (_, i) => [first + i, "p"] as const),
      }),
    );
    const { at, notes } = await importedSpans([...producers, ...batches]);
    expect(at("services.worker.endpoints.process-orders")).toEqual({ serviceTime: "40ms" });
    expect(Object.keys(at("clients") as object)).toEqual(["users"]);
    expect(notes).toContain("2 consumer spans handled a batch");
  });

  it("divides the time of a batch among message spans that each last as long as the batch", async () => {
    const producers = traces(20, 1, (t) => produce(t, { id: "p" }));
    const batches = [0, 10].map((first) => {
      const from = 60_000 + 100 * first;
      return consume(from, 400, {
        name: "poll",
        children: Array.from({ length: 10 }, (_, i) =>
          consume(from + 0.01 * i, 400 - 0.02 * i, { links: [[first + i, "p"]] }),
        ),
      });
    });
    const { at } = await importedSpans([...producers, ...batches]);
    expect(at(STEPS)).toEqual([{ serviceTime: "10ms" }, "orders-queue"]);
    expect(at("services.worker.endpoints.process-orders")).toEqual({ serviceTime: "40ms" });
  });

  it("warns if the links between producers and consumers are missing", async () => {
    const { notes } = await importedSpans(
      traces(20, 1, (t) => produce(t, {})).concat(traces(20, 1, (t) => consume(t + 50, 40))),
    );
    expect(notes).toMatch(/consumers of orders .* no link to a producer/);
  });
});

describe("load", () => {
  it("calibrates with evenly spaced arrivals, and predicts with Poisson arrivals", async () => {
    const { system, at, notes } = await importedSpans(
      Array.from({ length: 200 }, (_, i) => web(50 * i, 50 * i + 5, [])),
    );
    expect([at("clients.users.rate"), at("clients.users.arrivals")]).toEqual(["20/s", undefined]);
    expect(comparisonSettings(system)).toContainEqual(["clients.users.arrivals", "constant"]);
    expect(notes).toContain("evenly spaced");
  });

  it("does not average the rate over the gap between two recordings", async () => {
    const { at } = await importedSpans([
      ...traces(1_000, 10, (t) => web(t, t + 5, [])),
      ...traces(100, 2, (t) => web(t + 1e7, t + 1e7 + 5, [])),
    ]);
    expect(Number.parseFloat(at("clients.users.rate") as string) / 10).toBeCloseTo(1, 1);
  });

  it("scales the rate by the sampling rate that the root spans state", async () => {
    const attributes = { "sampler.type": "probabilistic", "sampler.param": 0.1 };
    const { at } = await importedSpans(
      Array.from({ length: 20 }, (_, i) => web(500 * i, 500 * i + 5, [], { attributes })),
    );
    expect(at("clients.users.rate")).toBe("20/s");
  });

  it("warns if an exporter dropped the spans of a burst", async () => {
    const { notes } = await importedSpans(
      traces(100, 1, (t, i) => web(t, t + 30, [{ ...to("db", t, t + 30), ...(i > 50 && { children: [] }) }])),
    );
    expect(notes).toMatch(/have no usable server span: 49 calls to db/);
  });
});

it("fits a distribution with the mean of the service times", async () => {
  for (const [sample, pattern] of [
    [(u: number) => -30 * Math.log(u), /^exponential/],
    [(u: number) => (u < 0.8 ? 5 : 130), /^percentiles/],
  ] as const) {
    const spans = traces(3_000, 1, (t, _, random) => web(t, t + sample(random()), []));
    const { at, scenario } = await importedSpans(spans);
    expect(at(`${STEPS}.serviceTime`)).toMatch(pattern);
    const meanUs = spans.reduce((total, span) => total + span.to - span.from, 0) / 3;
    expect(estimateCapacity(scenario).resources[0]!.demandUs![0] / meanUs).toBeCloseTo(1, 2);
  }
});
