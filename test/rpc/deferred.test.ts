import { describe, expect, it } from "vitest";
import { runOf, script } from "../services/harness.ts";
import { record, requestsAt } from "../services/received-requests.ts";

const CONTEXT =
  "tenant: gold, priority: 2, policy: { timeout: 100ms, propagateDeadline: true, propagateCancellation: true }";

describe.each([
  ["a queue", "program: queue, consumer: w"],
  ["a stream", "program: stream, consumerGroups: { g: { consumer: w } }"],
  ["an outbox", "program: single-node, nodes: 1, options: { cdc: w }"],
  ["a write-behind cache", "program: cache, calls: w, writePolicy: write-behind"],
])("%s", (_, component) => {
  const run = runOf(
    `s: { ${component} }\nw: { serviceTime: 1ms, errorRate: 50% }`,
    script(
      Array.from({ length: 10 }, (_one, at) => `write: [k${at}, 1]`),
      CONTEXT,
    ),
  );

  it("passes on the tenant and priority, even in a retry, but not the deadline or cancellation", () => {
    const requests = requestsAt("w", run);
    expect(requests.some(({ isResent }) => isResent)).toBe(true);
    for (const { tenant, priority, deadlineUs, isCancelable } of requests)
      expect([tenant, priority, deadlineUs, isCancelable]).toEqual(["gold", 2, undefined, undefined]);
  });

  it("continues the trace of each write without changing the run", () => {
    const cluster = record(run);
    const spans = cluster.recorder.spans!.all();
    const byId = new Map(spans.map((span) => [span.id, span]));
    const served = spans.filter(({ kind, node }) => kind === "server" && cluster.nameOf(node) === "w1");
    expect(new Set(served.map(({ request }) => request!.key)).size).toBe(10);
    for (const { parent, request } of served) {
      let cause = byId.get(parent);
      while (cause !== undefined && cause.kind !== "server") cause = byId.get(cause.parent);
      expect(cause?.request?.key).toBe(request!.key);
    }
    expect(cluster.fingerprint()).toBe(run.cluster.fingerprint());
  });
});

it("a queue does not pass session tokens on to its consumer", () => {
  const run = runOf(
    "s: { calls: [db, q] }\ndb: { program: causal }\nq: { program: queue, consumer: w }\nw: { serviceTime: 1ms }",
    script(["write: [x, 1]", "write: [x, 2]"], "session: token"),
  );
  const tokensAt = (system: string) => requestsAt(system, run).map(({ tokens }) => tokens);
  expect(tokensAt("q").at(-1)).toHaveProperty("db");
  expect(tokensAt("w")).toEqual([undefined, undefined]);
});
