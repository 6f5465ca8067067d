import { expect, it } from "vitest";
import { metricsOf, outcomesOf, script } from "../harness.ts";

it.each(["invalidate", "write-through", "write-behind"])(
  "responds to health checks without its backend, writePolicy: %s",
  (writes) => {
    const metrics = metricsOf(
      ["requests of db", "cache-evictions", "availability"],
      `front: { program: load-balancer, calls: c, healthCheck: {} }
c: { program: cache, calls: db, capacity: 1, writePolicy: ${writes} }
db: { serviceTime: 1ms }`,
      "people: { calls: front, rate: 5/s, keys: 1, mix: { read: 1 } }",
      "faults: [{ at: 5s, crash: db }]",
      "20s",
    );
    // The first read is the only request that needs the backend.
    expect(metrics).toEqual([1, 0, 1]);
  },
);

it("does not replace a store's value with the cached response of a stateless service", () => {
  const outcomes = outcomesOf(
    `s: { calls: [db, memo] }
db: { program: single-node, nodes: 1 }
memo: { program: cache, calls: ads }
ads: { serviceTime: 1ms }`,
    script(["write: [x, 1]", "read: x", "read: x"]),
  );
  // A miss and a hit.
  expect(outcomes).toEqual(["ok 1", "ok 1", "ok 1"]);
});

it("reports its own restart to a queue that it consumes", () => {
  const [longest] = metricsOf(
    ["queue-length max from 10s"],
    "q: { program: queue, consumer: c, visibilityTimeout: 3s }\nc: { program: cache, calls: db }\ndb: { concurrency: 9, serviceTime: 100ms }",
    "people: { calls: q, rate: 5/s, arrivals: constant, mix: { write: 1 } }",
    "faults: [{ at: 3050ms, crash: c, for: 1s }]",
    "20s",
  );
  // The consumer is 50% utilized, so the backlog from the outage has drained by then.
  expect(longest).toBe(0);
});
