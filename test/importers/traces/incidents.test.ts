/** Imports recordings in which timeouts, protections or changes hide a part of the system. */
import { expect, it } from "vitest";
import { call, imported, importedSpans, slots, toOtlp, traces, type Span } from "./recording.ts";

const request = (from: number, to: number, children: readonly Span[], error?: string): Span => ({
  service: "web",
  name: "home",
  from,
  to,
  children,
  ...(error !== undefined && { error }),
});
const answered = (t: number): Span => call("web", { service: "db", name: "get", from: t + 1, to: t + 21 });
const timedOut = (t: number): Span =>
  call("web", { service: "db", name: "get", from: t + 1, to: t + 501 }, { to: t + 500, error: "timeout" });
const served = (t: number): Span => request(t, t + 23, [answered(t)]);
const failed = (t: number, attempts: number): Span =>
  request(
    t,
    t + 510 * attempts,
    Array.from({ length: attempts }, (_, at) => timedOut(t + 510 * at)),
    "failed",
  );

/** The database stalls from 20 s to 23 s. */
const recording = (during: (t: number, index: number) => Span, untilMs = 23_000): Span[] =>
  traces(1_200, 20, (t, index) => (t > 20_000 && t < untilMs ? during(t, index) : served(t)));

it("assumes a circuit breaker if requests make no call for 10 s after failures", async () => {
  const { at, text } = await importedSpans(
    recording((t) => (t < 21_000 ? failed(t, 1) : request(t, t + 1, [], "open")), 31_000),
  );
  expect(at("services.web.policies.db.circuitBreaker.openDuration")).toBe("10s");
  expect(text).toMatch(/circuitBreaker: .* # assumed/);
});

it("assumes a retry budget if only some timeouts are retried", async () => {
  const { text, notes } = await importedSpans(recording((t, index) => failed(t, index % 5 === 0 ? 2 : 1)));
  expect(text).toMatch(/retryBudget: .* # assumed/);
  expect(notes).toContain("retried after only some timeouts");
});

it.each([1, 3])("assumes neither if every call makes %d attempts", async (attempts) => {
  const { text } = await importedSpans(recording((t) => failed(t, attempts)));
  expect(text).not.toMatch(/retryBudget|circuitBreaker/);
});

it("does not measure a rate if all clocks are set back together", async () => {
  const stepped = traces(1_200, 20, (t) => served(t < 40_000 ? t : t - 15_000));
  expect((await importedSpans(stepped)).text).toMatch(/rate: .* # assumed: .* set back/);
});

it("does not mistake the files of two replicas for a clock step", async () => {
  const [one, other] = [1, 2].map((seed) => toOtlp(traces(600, 10, served, seed)));
  const { notes } = await imported([one!, other!.replaceAll('"traceId":"t', '"traceId":"u')]);
  expect(notes).not.toContain("set back");
});

it.each([
  ["last until the work ends", Infinity, "measured"],
  ["end when the caller hangs up", 150, "assumed"],
])("finds the mean of service times beyond a timeout if spans %s", async (_, maxMs, basis) => {
  const { at, text } = await importedSpans(
    traces(4_000, 20, (t, __, random) => {
      const work = -100 * Math.log(random());
      const server = { service: "db", name: "get", from: t + 1, to: t + 1 + Math.min(work, maxMs) };
      const client = work > 148 ? { to: t + 150, error: "timeout" } : {};
      return request(t, t + Math.min(work + 3, 151), [call("web", server, client)]);
    }),
  );
  const [, meanMs] = /^exponential\((.*)ms\)$/.exec(at("services.db.endpoints.get.serviceTime") as string)!;
  expect(Number(meanMs) / 100).toBeCloseTo(1, 1);
  expect(text).toMatch(new RegExp(`get: .* # ${basis}`));
});

it("scales each endpoint's goodput by the sampling rate of its own traces", async () => {
  const { system } = await importedSpans(
    traces(2_000, 20, (t, index) =>
      index % 2 === 0
        ? served(t)
        : { ...request(t, t + 5, []), name: "ping", attributes: { "w3c.tracestate": "ot=th:e" } },
    ),
  );
  const goodputs = Object.fromEntries(system.latencies.map(({ endpoint, goodput }) => [endpoint, goodput]));
  expect([goodputs["get"]! / 10, goodputs["ping"]! / 80]).toEqual([
    expect.closeTo(1, 1),
    expect.closeTo(1, 1),
  ]);
});

it("does not measure replicas that are gone at the end of the recording", async () => {
  const { text } = await importedSpans(
    traces(1_200, 20, (t, index) => ({
      ...request(t, t + 5, []),
      instance: index < 900 ? `${index % 2}` : "0",
    })),
  );
  expect(text).toMatch(/replicas: \d # assumed/);
});

it("leaves out the requests that a forward clock step stretches", async () => {
  const stepped = (t: number): number => (t < 30_000 ? t : t + 60_000);
  const { at, notes } = await importedSpans(
    traces(3_000, 60, (t) => request(stepped(t), stepped(t + 100), [])),
  );
  expect(at("services.web.endpoints.home.serviceTime")).toBe("100ms");
  expect(notes).toContain("a clock that was set forward");
});

it("does not measure the error rate of a partial outage as a steady one", async () => {
  const { text } = await importedSpans(
    traces(3_000, 30, (t, _, random) =>
      request(t, t + 10, [], t > 50_000 && t < 80_000 && random() < 0.3 ? "failed" : undefined),
    ),
  );
  expect(text).toMatch(/home: .*# assumed: .*its error rate changes/);
});

it("does not measure a limit that is lowered late in the recording", async () => {
  const [before, after] = [slots(8), slots(4)];
  const { text } = await importedSpans(
    traces(7_500, 65, (time, _, random) => {
      const [t, work] = [time < 100_000 ? time : 100_000 + 2 * (time - 100_000), 70 + 60 * random()];
      return request(t, (t < 100_000 ? before : after)(t, work) + work, []);
    }),
  );
  expect(text).toMatch(/concurrency: \d+ # assumed/);
});

it("does not measure the errors of calls to a crashed replica as a steady rate", async () => {
  const { text } = await importedSpans(
    traces(6_000, 60, (t, index) => {
      const refused = { ...answered(t), to: t + 2, children: [], error: "ECONNREFUSED" };
      return t > 50_000 && t < 56_000 && index % 3 === 0 ? request(t, t + 3, [refused], "failed") : served(t);
    }),
  );
  expect(text).toMatch(/get: .*# assumed: .*its error rate changes/);
});

it.each([1, 2, 3, 4])("does not measure a limit that two services share (seed %i)", async (seed) => {
  const shared = slots(4);
  const { text } = await importedSpans(
    traces(
      7_000,
      58,
      (t, _, random) => {
        const work =
          45 * Math.exp(0.4 * Math.sqrt(-2 * Math.log(random())) * Math.cos(2 * Math.PI * random()));
        return { ...request(t, shared(t, work) + work, []), service: random() < 0.5 ? "web" : "api" };
      },
      seed,
    ),
  );
  expect(text).not.toMatch(/concurrency: \d+ # measured/);
});

it("invents no pool if requests skip a call while another is in flight", async () => {
  let freeAt = 0;
  const { text } = await importedSpans(
    traces(6_000, 100, (t, _, random) => {
      const sent = t + 1 + 2 * random();
      if (sent < freeAt) return request(t, sent + 1, []);
      freeAt = sent + 30 + 40 * random();
      return request(t, freeAt + 1, [
        call("web", { service: "db", name: "get", from: sent + 1, to: freeAt - 1 }),
      ]);
    }),
  );
  expect(text).not.toContain("pools");
});

it("does not measure the errors of one replica as those of all", async () => {
  const { text } = await importedSpans(
    traces(1_200, 20, (t, index) => ({
      ...request(t, t + 20, [], index % 3 === 0 ? "failed" : undefined),
      instance: `web-${index % 3}`,
    })),
  );
  expect(text).toMatch(/home: .*# assumed: .*mostly from some replicas/);
});

it("does not measure a backoff that consists of another call", async () => {
  const lookUp = (t: number): Span =>
    call("web", { service: "auth", name: "check", from: t + 2, to: t + 20 });
  const { text } = await importedSpans(
    traces(1_200, 20, (t, index) =>
      index % 10 === 0
        ? request(t, t + 570, [lookUp(t), timedOut(t + 22), lookUp(t + 522), answered(t + 544)])
        : request(t, t + 46, [lookUp(t), answered(t + 22)]),
    ),
  );
  expect(text).toMatch(/initialBackoff: 22ms # assumed: other calls fill/);
});

it("does not measure a limit that is raised late in the recording", async () => {
  const limited = slots(4);
  const { text } = await importedSpans(
    traces(7_000, 58, (t, _, random) => {
      const work = -50 * Math.log(random());
      return request(t, (t < 98_000 ? limited(t, work) : t) + work, []);
    }),
  );
  expect(text).toMatch(/concurrency: \d+ # assumed/);
});

it.each([
  [106_000, "assumed"],
  [Infinity, "measured"],
])("a limit with short waits that is raised at %d ms is %s", async (raisedMs, basis) => {
  const limited = slots(4);
  const { text } = await importedSpans(
    traces(3_360, 28, (t, _, random) => {
      const work = 50 + 100 * random();
      return request(t, (t < raisedMs ? limited(t, work) : t) + work, []);
    }),
  );
  expect(text).toContain(`concurrency: 4 # ${basis}`);
});

it("assumes the attempts if two endpoints of a caller make different numbers", async () => {
  const { text } = await importedSpans(
    traces(1_200, 20, (t, index) => ({
      ...(index % 39 === 0 ? failed(t, index % 2 === 0 ? 2 : 3) : served(t)),
      name: index % 2 === 0 ? "home" : "cart",
    })),
  );
  expect(text).toMatch(/maxAttempts: 2 # assumed: .*another made up to 3/);
});

it("finds no contention among simultaneous calls that a file lists in the order of their ends", async () => {
  const { notes } = await importedSpans(
    traces(400, 2, (t, _, random) => {
      const ends = [0, 1, 2].map(() => t + 35 + 30 * random()).sort((a, b) => a - b);
      const calls = ends.map((to) => call("web", { service: "db", name: "get", from: t + 1, to }));
      return request(t, ends[2]! + 2, calls);
    }),
  );
  expect(notes).toBe("");
});

it.each([
  [2, 300],
  [2, 1_000],
  [1, 600],
])("assumes %i attempts if they are lowered from 4 after %i requests", async (attempts, change) => {
  const { text } = await importedSpans(
    traces(1_200, 20, (t, index) =>
      index % 20 === 0 ? failed(t, index < change ? 4 : attempts) : served(t),
    ),
  );
  expect(text).toContain(`maxAttempts: ${attempts} # assumed`);
  expect(text).toMatch(new RegExp(`maxAttempts: { value: ${attempts}, alternative: 4 }`));
});

it.each([
  ["stays the same", 500, "500ms # measured"],
  ["is raised for the last sixth", 1_000, "30s # assumed"],
])("measures a timeout only if it %s", async (_, laterMs, expected) => {
  const { text } = await importedSpans(
    traces(3_000, 20, (t, index, random) => {
      const [timeout, work] = [index < 2_500 ? 500 : laterMs, -200 * Math.log(random())];
      const server = { service: "db", name: "get", from: t + 1, to: t + 1 + work };
      return work < timeout
        ? request(t, t + work + 3, [call("web", server)])
        : request(t, t + timeout + 1, [call("web", server, { to: t + timeout, error: "timeout" })], "failed");
    }),
  );
  expect(text).toContain(`timeout: ${expected}`);
});

it.each<[string, (retry: number, index: number, random: () => number) => number, RegExp]>([
  ["grows by 1.6", (retry) => 100 * 1.6 ** retry, /multiplier: 1.6 # measured/],
  ["has full jitter", (retry, _, random) => 100 * 2 ** retry * random(), /jitter: 0%..100% # measured/],
  ["grows linearly", (retry) => 100 * (retry + 1), /multiplier: 2 # assumed/],
  ["changes halfway", (_, index) => (index < 1_200 ? 10 : 300), /jitter: \S+ # assumed/],
  ["changes at the end", (_, index) => (index < 1_900 ? 10 : 300), /initialBackoff: \S+ # assumed/],
])("marks a backoff that %s", async (_, backoff, expected) => {
  const { text } = await importedSpans(
    traces(2_000, 20, (t, index, random) => {
      if (index % 10 !== 0) return served(t);
      const starts = [t];
      for (let retry = 0; retry < 3; retry++)
        starts.push(starts.at(-1)! + 500 + backoff(retry, index, random));
      return request(t, starts.at(-1)! + 502, starts.map(timedOut), "failed");
    }),
  );
  expect(text).toMatch(expected);
});

it.each<[string, (index: number) => boolean, boolean]>([
  ["is removed halfway", (index) => index < 600, true],
  ["every other request makes", (index) => index % 2 === 0, false],
])("marks an endpoint with a call that %s", async (_, isCalled, isMarked) => {
  const { text } = await importedSpans(
    traces(1_200, 20, (t, index) => (isCalled(index) ? served(t) : request(t, t + 1, []))),
  );
  expect(/home:.* # assumed: .*the number or order of its calls changes/.test(text)).toBe(isMarked);
});

it.each([
  ["Internal Server Error", "lower bound"],
  ["timeout", "measured"],
])("marks one attempt after %s as %s", async (error, basis) => {
  const refused = (t: number): Span =>
    call("web", { service: "db", name: "get", from: t + 1, to: t + 9, error }, { error });
  const { text } = await importedSpans(
    traces(1_200, 20, (t, index) =>
      index % 40 > 0
        ? served(t)
        : error === "timeout"
          ? failed(t, 1)
          : request(t, t + 12, [refused(t)], "failed"),
    ),
  );
  expect(text).toMatch(new RegExp(`maxAttempts: 1.* # ${basis}`));
});

it("does not bound a timeout by a call during which the caller's clock is set forward", async () => {
  const stepped = (t: number): Span =>
    request(t, t + 823, [
      call("web", { service: "db", name: "get", from: t + 1, to: t + 21 }, { to: t + 822 }),
    ]);
  const { text } = await importedSpans(
    traces(1_200, 20, (t, index) => (index === 600 ? stepped(t) : served(t))),
  );
  expect(text).toMatch(/db: { timeout: 30s } # assumed: lower bounds are a timeout of 22ms/);
});

/** Of 3,200 requests, 800 buy, and 80 of those fail in the database. The sample has all failures and 1 in 8 others. */
const tailSampled = (failureState: string): Span[] =>
  traces(3_200, 20, (t, index) => {
    const error = index % 40 === 0 ? "failed" : undefined;
    const query = call("web", {
      service: "db",
      name: "put",
      from: t + 1,
      to: t + 21,
      ...(error && { error }),
    });
    const span = index % 4 === 0 ? { ...request(t, t + 23, [query], error), name: "buy" } : served(t);
    return { ...span, attributes: { "w3c.tracestate": error ? failureState : "ot=th:e" } };
  }).filter(({ error }, index) => error !== undefined || (Math.floor(index / 40) + index) % 8 === 0);

it.each([
  ["ot=th:0", undefined, "measured"],
  ["ot=th:0", 470 / 3_200, "measured"],
  ["", undefined, "assumed"],
])(
  "weights a sample that keeps failures, with the state %j and a rate of %s",
  async (state, samplingRate, basis) => {
    const { at, text, system } = await imported([toOtlp(tailSampled(state))], { samplingRate });
    expect(at("services.db.endpoints.put.errorRate")).toBe("10%");
    expect(system.latencies.find(({ endpoint }) => endpoint === "buy")!.errorRate).toBeCloseTo(0.1);
    expect(at("clients.users.mix")).toEqual({ buy: 25, home: 75 });
    expect(text).toMatch(new RegExp(`rate: .* # ${basis}.*\\n *mix: .* # ${basis}`));
  },
);

/** Returns the end of some work in a process that is paused for 4 s, from 15 s. */
const afterPause = (from: number, work: number): number =>
  from < 19_000 && from + work > 15_000 ? from + work + 19_000 - Math.max(from, 15_000) : from + work;

it.each([
  [2, "arrival"],
  [20, "arrival"],
  [20, "resumption"],
])("invents no limit for a pause at %i requests per second, whose spans start at %s", async (rate, start) => {
  const { at, text, notes } = await importedSpans(
    traces(1_000, rate, (t, _, random) => {
      const [from, to] = [start === "arrival" ? t : afterPause(t, 0), afterPause(t, 50 + 100 * random())];
      return request(t - 5, to + 1, [call("web", { service: "db", name: "get", from, to }, { from: t - 1 })]);
    }),
  );
  expect([at("services.db.pools"), at("services.db.concurrency")]).toEqual([undefined, 10_000]);
  expect(text).toMatch(/get: .*p100=1[45]\dms.* # measured/);
  expect(notes).toContain("a pause");
});

it("does not count the backlog of a pause toward the rate", async () => {
  const { at } = await importedSpans(
    traces(2_000, 50, (t) => request(afterPause(t, 0), afterPause(t, 100), [])),
  );
  expect(parseFloat(at("clients.users.rate") as string) / 50).toBeCloseTo(1, 1);
});

it("does not take a slow request that blocks the only slot for a pause", async () => {
  const acquire = slots(1);
  const { text, notes } = await importedSpans(
    traces(1_000, 5, (t, index, random) => {
      const work = index === 500 ? 4_000 : 50 + 100 * random();
      return request(t, acquire(t, work) + work, []);
    }),
  );
  expect(text).toContain("concurrency: 1 # measured");
  expect(notes).not.toContain("pause");
});

it.each([
  [2, 50, "stops", "2 # measured"],
  [2, 50, "continues", "2 # measured"],
  [2, 0, "stops", "2 # assumed"],
  [2, 0, "continues", "2 # assumed"],
  [1, 0, "stops", "1 # measured"],
  [1, 0, "continues", "1 # measured"],
])(
  "finds %d attempts with a backoff of %d ms in a loop that %s after a failure",
  async (attempts, backoffMs, mode, expected) => {
    const { text } = await importedSpans(
      traces(1_200, 10, (from, _, random) => {
        const calls: Span[] = [];
        let [t, isOk] = [from, true];
        for (let item = 0; item < 3; item++) {
          if (!isOk && mode === "stops") break;
          isOk = false;
          for (let attempt = 0; attempt < attempts && !isOk; attempt++) {
            t += attempt > 0 ? backoffMs : 0;
            isOk = random() > 0.15;
            calls.push(isOk ? answered(t) : timedOut(t));
            t += isOk ? 22 : 500;
          }
        }
        return request(from, t, calls, isOk ? undefined : "failed");
      }),
    );
    expect(text).toContain(`maxAttempts: ${expected}`);
  },
);

it("does not measure a timeout that was raised, even if no call succeeds between its two values", async () => {
  const { text } = await importedSpans(
    traces(2_400, 20, (t, index) => {
      const to = t + (index < 2_000 ? 300 : 1_000);
      const server = { service: "db", name: "get", from: t + 1, to: t + 2_000 };
      return index % 20 === 0
        ? request(t, to, [call("web", server, { to, error: "timeout" })], "failed")
        : served(t);
    }),
  );
  expect(text).toContain("timeout: 1s # assumed: that of the last 20 timeouts");
});
