import { describe, expect, it } from "vitest";
import type { Caller } from "../../src/calls/index.ts";
import { Cluster } from "../../src/cluster/index.ts";
import { Trace } from "../../src/kernel/index.ts";
import { answersOf, metricsOf, runOf, script } from "../services/answers-of.ts";

it.each([false, true])(
  "a breaker without trial calls closes after its open duration (whenAsked: %s)",
  (whenAsked) => {
    const policy = `policy: { timeout: 50ms, breaker: { opens: 1, openFor: 1500ms, tries: 0, whenAsked: ${whenAsked} } }`;
    const clients = script(["read: a", "read: b", "read: c", "read: d"], policy);
    expect(answersOf("s: { work: 0 }", clients, "faults: [{ at: 900ms, pause: s, for: 300ms }]")).toEqual([
      ["a", 1050, "timed-out"],
      ["b", 2000, "breaker-open"],
      ["c", 3000],
      ["d", 4000],
    ]);
  },
);

describe.each(["random", "sticky"])("hedging with target %s", (target) => {
  it.each([3, 5])("reaches the only live replica of %i with as many copies", (count) => {
    const down = Array.from({ length: count - 1 }, (_, index) => `s${index + 1}`).join(", ");
    const policy = `{ timeout: 100ms, hedge: { after: 10ms, attempts: ${count} } }`;
    const clients = `p: { calls: s, rate: 100/s, operations: 100, mix: { read: 1 }, target: ${target}, policy: ${policy} }`;
    const services = `s: { work: 0, replicas: ${count} }`;
    const found = metricsOf(
      ["operations ok", "requests"],
      services,
      clients,
      `faults: [{ at: 0s, crash: [${down}] }]`,
    );
    expect(found).toEqual([100, 100]);
  });
});

it.each(["", ", order: [room, retry]"])("a call leaves a bulkhead's queue after its timeout%s", (order) => {
  const clients = script(
    ["read: a", "read: b"],
    `policy: { room: { calls: 1, queue: 1, wait: 300ms }${order} }`,
  );
  expect(answersOf("s: { work: 5s }", clients)).toEqual([
    ["b", 2300, "no-room"],
    ["a", 6000],
  ]);
});

it("a call with 20,000 attempts can be checkpointed and hashed", () => {
  const clients = script(["write: [x, 1]"], "timeout: 1ms, deadline: 1h");
  const { cluster } = runOf(
    "s: { program: single-node, nodes: 1 }",
    clients,
    "faults: [{ at: 0s, crash: s }]",
    "21s",
  );
  const restored = Cluster.restore(cluster.spec, "1", cluster.checkpoint(), new Trace("off"));
  expect([...(restored.nodes[1]!.state as Caller).calls.values()]).toMatchObject([{ attempts: 20_001 }]);
  expect(restored.stateHash()).toBe(cluster.stateHash());
});
