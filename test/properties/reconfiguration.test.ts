import { expect, it } from "vitest";
import { callPolicy } from "../../src/rpc/index.ts";
import { measureNode } from "../../src/runtime/index.ts";
import { FuzzRandom } from "../../src/experiments/fuzz/random.ts";
import { createRun, type JsonSchema } from "../../src/scenario/index.ts";
import { scaledRuns } from "../thorough.ts";
import { OUTCOMES, withHangGuard } from "./check-run.ts";
import { components, servicesOf, tryParse } from "./components.ts";
import { changeable, drawValue, type Data } from "./draw-value.ts";
import { evaluate } from "../scenario/open.ts";

/** Returns every value of an enum, or up to `count` distinct random values of any other schema. */
function valuesOf(schema: JsonSchema, count: number, name: string): unknown[] {
  const random = new FuzzRandom("1", name);
  const drawn = Array.from({ length: count }, () =>
    drawValue(schema, random, { nodes: ["app1"], words: ["none"] }),
  );
  return [...(schema.enum ?? new Map(drawn.map((value) => [JSON.stringify(value), value])).values())];
}

/**
 * Sends 100 requests at twice the capacity, reconfigures while they are queued, and asserts that all of them complete.
 *
 * @returns False if the parser rejects the combination.
 */
function drains(services: Data, client: Data, change: Data): boolean {
  const data = {
    lightcone: 2,
    title: "A reconfiguration under load",
    services,
    clients: { app: { calls: "s0", rate: "200/s", maxOperations: 100, ...client } },
    faults: [{ at: "300ms", ...change }],
    run: { until: "10min" },
  };
  const scenario = tryParse(data);
  if (scenario === undefined) return false;
  const run = createRun(scenario);
  const context = JSON.stringify(data);
  expect(
    withHangGuard(() => run.advance()),
    context,
  ).toBe("done");
  const { invoke, inFlight } = evaluate(run).operations;
  expect([invoke, inFlight], context).toEqual([100, 0]);
  const server = run.cluster.nodes[0]!;
  const measured = measureNode(server, scenario.untilUs);
  const left = Object.keys(server.program.metrics!.measures).filter(
    (name, index) => ["queue-length", "active"].includes(name) && measured[index] !== 0,
  );
  expect(left, context).toEqual([]);
  const count = (name: string): number =>
    measured[Object.keys(server.program.metrics!.measures).indexOf(name)] ?? 0;
  if (server.program.forwarding?.isAsync === true)
    expect(count("finished"), context).toBe(evaluate(run).operations.ok);
  else if (count("arrived") > 0)
    expect(
      OUTCOMES.reduce((sum, name) => sum + count(name), 0),
      context,
    ).toBe(count("arrived"));
  return true;
}

const settings = components.flatMap((component) =>
  (component.program.config?.reconfigurable ?? []).map((key) => ({
    name: `${component.name}.${key}`,
    component,
    key,
  })),
);

// Random records and routes name no existing system. discovery.test.ts and routes.test.ts generate valid ones.
// A failover manager receives no requests. Its random-schedules.test.ts reconfigures it under load.
it.each(
  settings.filter(
    ({ component, key }) => component.servesClients && component.records === undefined && key !== "routes",
  ),
)("every request completes after changing $name from any value to any other", ({ component, key }) => {
  const before = [{}, ...valuesOf(component.fields[key]!, 6, "before").map((value) => ({ [key]: value }))];
  // A stream redelivers a failed compare-and-set forever.
  const mix = component.program.forwarding?.isAsync === true && { mix: { write: 1 } };
  const accepted = before.flatMap((options) =>
    valuesOf(changeable[key]!, 3, "after").filter((value) =>
      drains(
        servicesOf([component], options),
        { policy: { timeout: "1min" }, ...mix },
        { reconfigure: "s0", to: { [key]: value } },
      ),
    ),
  );
  expect(accepted.length).toBeGreaterThanOrEqual(before.length);
});

it.each(settings.filter(({ component }) => component.records !== undefined))(
  "every request that needs a lookup completes after changing $name",
  ({ component, key }) => {
    const services = { s0: { program: component.name, records: { s1: "s1" }, ttl: "20ms" }, s1: {} };
    const client = { calls: "s1", discovery: "s0", policy: { timeout: "1min" } };
    const values = key === "records" ? [{ s1: [] }, { s1: ["s11"] }] : valuesOf(changeable[key]!, 3, "after");
    for (const value of values)
      expect(drains(services, client, { reconfigure: "s0", to: { [key]: value } })).toBe(true);
  },
);

it("every request completes after changing a client from any policy to any other", () => {
  const count = scaledRuns(1_500);
  // A policy that never gives up cannot finish if every attempt times out. A request takes at least 12 ms.
  const canFinish = (policy: unknown): boolean => {
    const { retry, deadlineUs, timeoutUs = Infinity } = callPolicy.safeParse(policy).data ?? {};
    return retry?.maxAttempts !== Number.MAX_SAFE_INTEGER || deadlineUs !== Infinity || timeoutUs > 12_000;
  };
  const [before, after] = ["before", "after"].map((name) =>
    valuesOf(changeable["policy"]!, count, name).filter(canFinish),
  );
  const accepted = before!.filter((policy, index) =>
    drains(
      { s0: { serviceTime: "10ms" } },
      { policy },
      { reconfigure: "app", to: { policy: after![index % after!.length] } },
    ),
  );
  expect(accepted.length).toBeGreaterThan(count / 2);
});
