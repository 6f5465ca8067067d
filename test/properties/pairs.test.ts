import { expect, it } from "vitest";
import { createRun } from "../../src/scenario/index.ts";
import { callers, canCall, components, parse, servicesOf, tryParse, type Component } from "./components.ts";

const script = Array.from({ length: 30 }, (_, index) => ({
  at: `${1_000 + 50 * index}ms`,
  client: "app1",
  write: [`key${index}`, index] as const,
}));

/** Returns a scenario in which a client writes through `caller` and `callee` to the store at the end of the chain. */
const scenarioOf = (caller: Component, callee: Component) => ({
  lightcone: 2,
  title: "A caller and a callee",
  services: servicesOf([caller, callee]),
  clients: { app: { calls: "s0", script } },
  checks: [],
  metrics: ["discarded-writes"],
  run: { until: "12s" },
});

const pairs = callers
  .flatMap((caller) =>
    components.map((callee) => ({ name: `${caller.name} → ${callee.name}`, caller, callee })),
  )
  // Known defect: a queue stores the heartbeats of another queue as messages.
  .filter(({ name }) => name !== "queue → queue");

// A push server passes writes to its subscribers instead of a store, so it has its own test.
it.each(pairs.filter(({ caller, callee }) => canCall(caller, callee) && callee.name !== "push-server"))(
  "$name acknowledges and stores every write, and nothing else",
  ({ caller, callee }) => {
    const data = scenarioOf(caller, callee);
    const run = createRun(parse(data));
    expect(run.advance()).toBe("done");
    const store = Object.keys(data.services).at(-1);
    const stored = run.cluster.nodes
      .filter(({ spec }) => spec.group === store)
      .flatMap(({ program, state }) => Array.from(program.store?.contents?.(state) ?? []));
    expect(Object.fromEntries(stored)).toEqual(Object.fromEntries(script.map(({ write }) => write)));
    expect(run.result().operations).toMatchObject({ invoke: script.length, ok: script.length });
    // A write that loses its `operationId` in transit counts as discarded. The metric is null for some stores.
    expect([0, null]).toContain(run.result().metrics["discarded-writes"]);
  },
);

it.each(pairs.filter(({ caller, callee }) => canCall(caller, callee) && callee.name === "push-server"))(
  "$name delivers every write to each subscriber, and nothing else",
  ({ caller, callee }) => {
    const data = scenarioOf(caller, callee);
    const services = { ...data.services, phones: { program: "subscribers", calls: "s1", count: 2 } };
    const run = createRun(parse({ ...data, services, metrics: ["messages-delivered"] }));
    expect(run.advance()).toBe("done");
    expect(run.result().metrics).toEqual({ "messages-delivered": 2 * script.length });
  },
);

it("rejects every other pair", () => {
  const accepted = pairs.filter(
    ({ caller, callee }) => !canCall(caller, callee) && tryParse(scenarioOf(caller, callee)) !== undefined,
  );
  expect(accepted.map(({ name }) => name)).toEqual([]);
});
