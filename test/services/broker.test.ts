import { describe, expect, it } from "vitest";
import { valuesOf } from "../../src/base/index.ts";
import { metricsOf, runOf, script, WITH_CONNECTIONS } from "./harness.ts";
import { record, requestsAt, type Received } from "./received-requests.ts";
import { problemsOf } from "./validation-errors.ts";

/** Returns the time of each request relative to the first, in milliseconds. */
function offsetsOf(requests: readonly Received[]): number[] {
  return requests.map(({ atMs }) => atMs - requests[0]!.atMs);
}

const ONE_WRITE = script(["write: [x, 1]"]);
const THREE_WRITES = script(["write: [x, 1]", "write: [y, 2]", "write: [z, 3]"]);

/** Builds each broker from its consumer settings. Both brokers redeliver a failed message after 100 ms. */
const BROKERS = [
  {
    name: "queue",
    broker: (edge: string) => `{ program: queue, durable: false, redeliveryDelay: 100ms, ${edge} }`,
    atMostOnce: (edge: string) => `{ program: queue, durable: false, delivery: at-most-once, ${edge} }`,
  },
  {
    name: "stream",
    broker: (edge: string) => `{ program: stream, consumerGroups: { g: { ${edge} } } }`,
    atMostOnce: (edge: string) => `{ program: stream, consumerGroups: { g: { commit: before, ${edge} } } }`,
  },
];

describe.each(BROKERS)("a $name", ({ broker, atMostOnce }) => {
  const WORKER = "w: { endpoints: { reserve: { serviceTime: 1ms }, release: { serviceTime: 1ms } } }";

  it("delivers to the endpoint that `consumer` names", () => {
    const run = runOf(`s: ${broker("consumer: w.release")}\n${WORKER}`, ONE_WRITE);
    expect(requestsAt("w", run).map(({ endpoint }) => endpoint)).toEqual(["release"]);
  });

  it("delivers to the publisher's endpoint if `consumer` names no endpoint", () => {
    const run = runOf(`s: ${broker("consumer: w")}\n${WORKER}`, script(["call: release", "call: reserve"]));
    expect(requestsAt("w", run).map(({ endpoint }) => endpoint)).toEqual(["release", "reserve"]);
  });

  it("treats `write` in `consumer: w.write` as an operation, not as an endpoint name", () => {
    const run = runOf(`s: ${broker("consumer: w.write")}\nw: { serviceTime: 1ms }`, ONE_WRITE);
    expect(requestsAt("w", run).map(({ endpoint }) => endpoint)).toEqual([undefined]);
  });

  it.each([
    [broker("consumer: w.reserv"), 'unknown endpoint "reserv" of "w" (reserve?)'],
    [broker("consumer: w.read"), "a consumer cannot be a `read` endpoint"],
    [atMostOnce("consumer: w.reserve, policy: { retry: { maxAttempts: 2 } }"), "can deliver a message twice"],
    [atMostOnce("consumer: w.reserve, policy: { hedging: { delay: 1ms } }"), "can deliver a message twice"],
  ])("rejects %s", (config, problem) => {
    expect(problemsOf(`s: ${config}\n${WORKER}`)).toContainEqual(expect.stringContaining(problem));
  });

  describe("between two services", () => {
    const run = runOf(
      `s: { endpoints: { order: [{ call: q, key: a }, { call: q, key: b }] } }
q: ${broker("consumer: w")}
w: { serviceTime: 500ms }`,
      script(
        ["call: order"],
        "tenant: gold, priority: 2, policy: { timeout: 100ms, propagateDeadline: true, propagateCancellation: true }",
      ),
    );

    it("carries the publisher's context, except for its deadline and cancellation", () => {
      const [published, delivered] = [requestsAt("q", run), requestsAt("w", run)];
      expect(published[0]).toMatchObject({ deadlineUs: expect.any(Number) });
      expect(published[0]!.idempotencyKey).not.toBe(published[1]!.idempotencyKey);
      expect(delivered).toMatchObject(
        published.map(({ key, idempotencyKey }) => ({ key, idempotencyKey, tenant: "gold", priority: 2 })),
      );
      expect(delivered.flatMap(({ deadlineUs, isCancelable }) => deadlineUs ?? isCancelable ?? [])).toEqual(
        [],
      );
    });

    it("continues the publisher's trace without changing the run", () => {
      const cluster = record(run);
      const spans = cluster.recorder.spans!.all();
      const path: string[] = [];
      let span = spans.findLast(({ kind }) => kind === "server");
      for (; span !== undefined; span = spans.find(({ id }) => id === span!.parent))
        if (span.kind !== "internal") path.unshift(`${span.kind} ${cluster.nameOf(span.node)}`);
      expect(path).toEqual(["client c", "server s1", "client s1", "server q1", "client q1", "server w1"]);
      expect(cluster.fingerprint()).toBe(run.cluster.fingerprint());
    });
  });

  it.each([true, false])("redelivers with the same idempotency key (idempotent: %s)", (isIdempotent) => {
    const run = runOf(
      `s: ${broker("consumer: w")}
w: { endpoints: { pay: [{ call: bank.write, idempotent: ${isIdempotent} }, { errorRate: 100% }] } }
bank: { program: single-node, nodes: 1 }`,
      ONE_WRITE,
      "",
      "2s",
    );
    const deliveries = requestsAt("w", run).length;
    expect(deliveries).toBeGreaterThan(5);
    expect(requestsAt("bank", run)).toHaveLength(isIdempotent ? 1 : deliveries);
  });

  it("retries within a delivery, and then redelivers", () => {
    const policy = "policy: { retry: { maxAttempts: 2, initialBackoff: 30ms, jitter: 100% } }";
    const services = `s: ${broker(`consumer: w, ${policy}`)}\nw: { serviceTime: 10ms, errorRate: 100% }`;
    const requests = requestsAt("w", runOf(services, ONE_WRITE, "", "1200ms"));
    expect(offsetsOf(requests)).toEqual([0, 40, 150, 190]);
    expect(requests.map(({ attempt }) => attempt)).toEqual([1, 2, 1, 2]);
  });

  it("redelivers after the policy's timeout, and sends that timeout as the deadline", () => {
    const policy = "policy: { timeout: 50ms, propagateDeadline: true }";
    const services = `s: ${broker(`consumer: w, ${policy}`)}\nw: { serviceTime: 10s }`;
    const requests = requestsAt("w", runOf(services, ONE_WRITE, "", "1400ms"));
    expect(offsetsOf(requests)).toEqual([0, 150, 300]);
    expect(requests[0]!.deadlineUs).toBe(50_000);
  });

  it.each(["", "retry: { maxAttempts: 3 },", "bulkhead: 1,"])(
    "does not count a message that waits for the policy { %s rateLimit } as a call",
    (layer) => {
      const policy = `policy: { ${layer} rateLimit: { rate: 0.2/s, burst: 1 } }`;
      const services = `s: ${broker(`consumer: w, ${policy}`)}\nw: { serviceTime: 1ms }`;
      expect(metricsOf(["calls edge s->w", "call-errors edge s->w"], services, THREE_WRITES)).toEqual([3, 0]);
    },
  );

  it("counts a redelivery only when the policy lets it through", () => {
    const policy = "policy: { retry: { maxAttempts: 2 }, rateLimit: { rate: 0.2/s, burst: 1 } }";
    const services = `s: ${broker(`consumer: w, ${policy}`)}\nw: { serviceTime: 1ms, errorRate: 100% }`;
    const names = ["server-requests of w", "messages-redelivered"];
    expect(metricsOf(names, services, ONE_WRITE, "", "14s")).toEqual([3, 2]);
  });

  it.each([broker, atMostOnce])("keeps the messages that a rate limit refuses (%#)", (config) => {
    const policy = "policy: { rateLimit: { rate: 0.2/s, burst: 1 } }";
    const run = runOf(`s: ${config(`consumer: w, ${policy}`)}\nw: { serviceTime: 1ms }`, THREE_WRITES);
    const requests = requestsAt("w", run);
    expect(requests.map(({ key, isResent }) => [key, isResent])).toEqual(
      ["x", "y", "z"].map((key) => [key, undefined]),
    );
    // A refused message is tried again every 10 ms.
    expect(offsetsOf(requests).map((ms) => Math.floor(ms / 100))).toEqual([0, 50, 100]);
  });

  it("does not count an at-most-once delivery as lost when it times out and then succeeds", () => {
    const services = `s: ${atMostOnce("consumer: w, policy: { timeout: 10ms }")}\nw: { serviceTime: 50ms }`;
    expect(metricsOf(["messages-lost", "messages-processed"], services, THREE_WRITES)).toEqual([0, 3]);
  });
});

it("does not dead-letter the messages that wait for an open circuit breaker", () => {
  const breaker = "circuitBreaker: { consecutiveFailures: 1, openDuration: 5min }";
  const services = `s: { program: queue, consumer: w, maxDeliveries: 1, policy: { ${breaker} } }
w: { errorRate: 100% }`;
  expect(metricsOf(["dead-letters", "requests-failed"], services, THREE_WRITES, "", "5s")).toEqual([1, 1]);
});

describe("after a lost connection", () => {
  const retry = (more = "") =>
    `policy: { retry: { maxAttempts: 3, initialBackoff: 200ms, multiplier: 1, jitter: 100%${more} } }`;
  const crash = (duration: string) =>
    `${WITH_CONNECTIONS}\nfaults: [{ at: 1500ms, crash: w1, for: ${duration} }]`;
  const queue = (policy: string, replicas = 2) =>
    `s: { program: queue, durable: false, consumer: w, ${policy} }\nw: { replicas: ${replicas}, serviceTime: 1s }`;
  const stream = (group: string) =>
    `s: { program: stream, consumerGroups: { g: { consumer: w, ${group} } } }\nw: { serviceTime: 1s }`;
  /** Returns the requests that have arrived as `attempt@milliseconds`, relative to the first. */
  function attemptsOf(services: string, faults: string, clients = ONE_WRITE): string[] {
    const requests = requestsAt("w", runOf(services, clients, faults, "10s"));
    return offsetsOf(requests).map((ms, index) => `${requests[index]!.attempt}@${ms}`);
  }

  it.each([
    ["retries the delivery at the same consumer", retry(), "10ms", ["1@0", "2@700"]],
    ["retries the delivery again if the consumer refuses the connection", retry(), "300ms", ["1@0", "3@900"]],
    ["moves the message to another consumer after the last attempt", retry(), "5s", ["1@0", "1@900"]],
    [
      "moves the message to another consumer immediately if the policy does not retry",
      retry(", retryOn: [error]"),
      "10ms",
      ["1@0", "1@500"],
    ],
  ])("a queue %s", (_, policy, duration, expected) => {
    expect(attemptsOf(queue(policy), crash(duration))).toEqual(expected);
  });

  it("a queue keeps the prefetch slot of a delivery that it retries", () => {
    const writes = script(["write: [x, 1]", "write: [y, 2]"]);
    expect(attemptsOf(queue(retry(), 1), crash("10ms"), writes)).toEqual(["1@0", "2@700", "1@1700"]);
  });

  it("a stream retries, and redelivers once the restarted consumer has joined", () => {
    const run = runOf(stream(retry()), ONE_WRITE, `${crash("10ms")}\nmetrics: [messages-processed]`, "20s");
    expect(requestsAt("w", run).map(({ attempt }) => attempt)).toEqual([1, 2, 1]);
    expect(run.result().metrics).toEqual({ "messages-processed": 1 });
  });

  it("a stream with `commit: before` does not send its backlog to a consumer that refuses connections", () => {
    const writes = script(["write: [x, 1]", "write: [x, 2]", "write: [x, 3]", "write: [x, 4]"]);
    const run = runOf(stream("commit: before, policy: {}"), writes, crash("3s"), "20s");
    expect(requestsAt("w", run).map(({ value }) => value)).toEqual(expect.arrayContaining([3, 4]));
  });
});

it.each([
  ["the delivery", "at: 900ms"],
  ["its response", "at: 1200ms"],
])("records one server span if a stream retransmits after losing %s", (_, at) => {
  const run = runOf(
    "s: { program: stream, consumerGroups: { g: { consumer: w } } }\nw: { serviceTime: 500ms, calls: b }\nb: { serviceTime: 1ms }",
    ONE_WRITE,
    `faults: [{ ${at}, partition: [[s1, c], [w1, b1]], for: 500ms }]`,
    "5s",
  );
  const cluster = record(run);
  const spans = cluster.recorder.spans!.all();
  const served = spans.filter(({ kind }) => kind === "server");
  expect(served.map(({ node, end }) => [cluster.nameOf(node), end?.outcome])).toEqual(
    ["s1", "w1", "b1"].map((node) => [node, "ok"]),
  );
  expect(spans.filter(({ parent }) => !spans.some(({ id }) => id === parent))).toHaveLength(1);
});

it("does not deduplicate two different publish steps of one request", () => {
  const services = `s: { endpoints: { order: [q, q] } }
q: { program: queue, consumer: w, deduplicationWindow: 1min }
w: {}`;
  expect(metricsOf(["messages-processed"], services, script(["call: order"]))).toEqual([2]);
});

it("runs the idempotent endpoints of two consumer groups of one service", () => {
  const services = `s: { program: stream, consumerGroups: { a: { consumer: w.bill }, b: { consumer: w.ship } } }
w: { endpoints: { bill: { serviceTime: 1ms, idempotent: true }, ship: { serviceTime: 1ms, idempotent: true } } }`;
  expect(metricsOf(["messages-processed", "requests-deduplicated"], services, ONE_WRITE)).toEqual([2, 0]);
});

describe.each(BROKERS)("a choreographed saga through a $name", ({ broker }) => {
  /** Stock and payments each add 1 to the order's key in their store. A failed payment releases the stock. */
  const saga = (declineRate: string, flakiness = "0%") => `s: { endpoints: { order: placed } }
placed: ${broker("consumer: stock.reserve")}
reserved: ${broker("consumer: payments")}
declined: ${broker("consumer: stock.release")}
stock:
  endpoints:
    reserve: [{ update: shelf, sagaStep: order, idempotent: true }, reserved, { errorRate: ${flakiness} }]
    release: [{ update: shelf, add: -1, sagaCompensation: order, idempotent: true }, { errorRate: ${flakiness} }]
payments:
  endpoints:
    charge:
      - { steps: [{ errorRate: ${declineRate} }, { update: ledger }], sagaStep: order, idempotent: true, onFailure: declined }
      - { errorRate: ${flakiness} }
shelf: { program: single-node, nodes: 1 }
ledger: { program: single-node, nodes: 1 }`;
  const KEYS = Array.from({ length: 20 }, (_, index) => `k${index}`);
  const ORDERS = script(KEYS.map((key) => `call: order, key: ${key}`));

  /** Returns the values that were written to each order's key in the two stores, as `shelf/ledger`. */
  function outcomesOf(services: string): string[] {
    const run = runOf(services, ORDERS);
    expect(valuesOf(run.cluster.history).filter(({ type }) => type === "ok")).toHaveLength(KEYS.length);
    const stores = ["shelf", "ledger"].map((store) =>
      requestsAt(store, run).filter(({ f }) => f === "write"),
    );
    return KEYS.map((order) =>
      stores
        .map((writes) => writes.flatMap(({ key, value }) => (key === order ? Number(value) : [])).join())
        .join("/"),
    );
  }

  const [COMPLETED, COMPENSATED] = ["1/1", "1,0/"];

  it.each([
    ["completes every step", saga("0%"), [COMPLETED]],
    ["compensates the first step if the second fails", saga("100%"), [COMPENSATED]],
    [
      "runs each step and compensation once despite redeliveries",
      saga("50%", "50%"),
      [COMPLETED, COMPENSATED],
    ],
  ])("%s", (_, services, outcomes) => {
    expect(new Set(outcomesOf(services))).toEqual(new Set(outcomes));
  });
});

const RATE_LIMIT = "policy: { rateLimit: { rate: 0.2/s, burst: 1 } }";

it.each([
  `program: single-node, nodes: 1, options: { cdc: { to: db, ${RATE_LIMIT} } }`,
  `program: cache, calls: db, writePolicy: write-behind, ${RATE_LIMIT}`,
])("does not count a write that waits for the policy of { %s } as a call", (system) => {
  const services = `s: { ${system} }\ndb: { program: single-node, nodes: 1 }`;
  expect(metricsOf(["calls edge s->db", "call-errors edge s->db"], services, THREE_WRITES)).toEqual([3, 0]);
});

describe("a write-behind cache with a bulkhead", () => {
  const flushes = (cache: string, serviceTime: string, keys: number) =>
    requestsAt(
      "w",
      runOf(
        `s: { program: cache, calls: w, writePolicy: write-behind, ${cache} }\nw: { concurrency: 9, serviceTime: ${serviceTime} }`,
        `p: { calls: s, rate: 100/s, keys: ${keys}, mix: { write: 1 }, until: 5s }`,
        "",
        "10s",
      ),
    );

  it("flushes as many writes as without one, if the store keeps up", () => {
    const [limited, unlimited] = [", policy: { bulkhead: 1 }", ""].map(
      (policy) => flushes(`flushInterval: 1s${policy}`, "1ms", 1_000_000).length,
    );
    expect(unlimited).toBeGreaterThan(400);
    expect(limited).toBe(unlimited);
  });

  it("flushes the dirty keys in turn", () => {
    const keys = flushes("flushInterval: 100ms, policy: { bulkhead: 1 }", "200ms", 5).map(({ key }) => key);
    expect(keys.length).toBeGreaterThan(25);
    for (let first = 0; first <= 20; first++) expect(new Set(keys.slice(first, first + 5)).size).toBe(5);
  });
});
