import { expect, it } from "vitest";
import { collectResponses, runOf } from "../harness.ts";
import { problemsOf } from "../validation-errors.ts";

/**
 * Returns two tenants whose requests all arrive at 1 s. Tenant `gold` reads a, b, c, … and tenant `free` reads A, B, C,
 * ….
 */
function both(keys: string, settings = ""): string {
  return ["gold", "free"]
    .map((tenant) => {
      const own = tenant === "gold" ? keys.toLowerCase() : keys.toUpperCase();
      const steps = Array.from(own, (key) => `{ at: 1s, client: ${tenant[0]}, read: ${key} }`);
      return `${tenant}s: { calls: s, count: [${tenant[0]}], tenant: ${tenant}, policy: { preset: failover, timeout: 50s, deadline: 50s }, ${settings}script: [${steps.join(", ")}] }`;
    })
    .join("\n");
}

const order = (services: string): string =>
  collectResponses(services, both("abcdef"))
    .map(([key]) => key)
    .join("");

it("serves tenants in proportion to their weights with a fair queue", () => {
  expect(order("s: { serviceTime: 1s, queueDiscipline: fair }")).toBe("abAcBdCeDfEF");
  expect(order("s: { serviceTime: 1s, queueDiscipline: fair, tenantWeights: { gold: 2 } }")).toBe(
    "abcAdeBfCDEF",
  );
  // Only the ratio of the weights matters, and fractional credit carries over to the next round.
  expect(order("s: { serviceTime: 1s, queueDiscipline: fair, tenantWeights: { gold: 1, free: 0.5 } }")).toBe(
    "abcAdeBfCDEF",
  );
  expect(
    order("s: { serviceTime: 1s, queueDiscipline: fair, tenantWeights: { gold: 200, free: 100 } }"),
  ).toBe("abcAdeBfCDEF");
  expect(order("s: { serviceTime: 1s, queueDiscipline: fair, tenantWeights: { gold: 1.5 } }")).toBe(
    "abAcdBeCfDEF",
  );
});

it("shares cores among tenants by weight, with at most one core per request", () => {
  const end = (service: string): number[] =>
    collectResponses(`s: { serviceTime: 1s, concurrency: 9, ${service} }`, both("a")).map(([, ms]) => ms);
  // The requests get one third and two thirds of the core. After the first completes, the other gets all of it.
  expect(end("cores: 1, tenantWeights: { gold: 2 }")).toEqual([2500, 3000]);
  expect(end("cores: 2, tenantWeights: { gold: 2 }")).toEqual([2000, 2000]);
  const three = collectResponses(
    "s: { serviceTime: 1s, concurrency: 9, cores: 2, tenantWeights: { gold: 4 } }",
    both("a").replace("read: A }", "read: A }, { at: 1s, client: f, read: B }"),
  );
  // The gold request gets one core, and the other two get half a core each until it completes.
  expect(three.map(([, ms]) => ms)).toEqual([2000, 2500, 2500]);
});

it("propagates the tenant and priority of a request to downstream calls", () => {
  const services =
    "s: { serviceTime: 0, concurrency: 99, calls: t, policy: { timeout: 50s } }\nt: { serviceTime: 1s, queueDiscipline: fair }";
  expect(order(services)).toBe("abAcBdCeDfEF");
  const urgent = both("ab").replace("tenant: free", "tenant: free, priority: 0");
  expect(
    collectResponses(services.replace("fair", "priority"), urgent)
      .map(([key]) => key)
      .join(""),
  ).toBe("aABb");
});

it("warms up after a restart, but not at the start of the run", () => {
  const steps = [1, 11, 16, 41].map((at) => `{ at: ${at}s, client: c, read: x }`).join(", ");
  const clients = `people: { calls: s, count: [c], policy: { preset: failover, timeout: 50s, deadline: 50s }, script: [${steps}] }`;
  const faults = "faults: [{ at: 10s, crash: s1 }, { at: 11s, restart: s1 }]";
  const responses = collectResponses(
    "s: { serviceTime: 1s, concurrency: 9, warmUp: { duration: 10s, initialSpeed: 20% } }",
    clients,
    faults,
  );
  // The speed starts at 0.2 and rises by 0.08 per second: 0.2t + 0.04t² = 1 at 11 s, and 0.6t + 0.04t² = 1 at 16 s.
  expect(responses.map(([, ms]) => ms)).toEqual([2000, 14_090, 17_514, 42_000]);
});

it("propagates the caller's deadline and starts no work after it", () => {
  const served = (policy: string): number[] => {
    const run = runOf(
      `s: { serviceTime: 1s, concurrency: 9, calls: [t, u], policy: { timeout: 50s${policy} } }\nt: { serviceTime: 1s, concurrency: 1 }\nu: { serviceTime: 1s, concurrency: 9 }`,
      `people: { calls: s, count: [c], policy: { timeout: 3500ms, propagateDeadline: true }, script: [${Array.from("abcd", (key) => `{ at: 1s, client: c, read: ${key} }`).join(", ")}] }`,
    );
    return run.cluster.nodes.slice(0, 3).map(({ state }) => (state as { served: number }).served);
  };
  // The deadline is at 4.5 s. The calls to t would end at 3, 4, 5 and 6 s, and the calls of a and b to u at 4 and 5 s.
  expect(served(", propagateDeadline: false")).toEqual([2, 4, 2]);
  expect(served("")).toEqual([1, 3, 2]);
  expect(served(", propagateDeadline: true")).toEqual([1, 3, 2]);
});

it.each([
  ["queueDiscipline: fair, tenantWeights: { gold: 0 }", "4:54 the number must be more than 0"],
  ["tenantWeights: { gold: 2 }", "`tenantWeights` has no effect"],
  ["warmUp: { duration: 10s, initialSpeed: 0% }", "`initialSpeed` must be greater than 0"],
  ["warmup: { duration: 10s }", 'unknown key "warmup" (warmUp?)'],
])("rejects %s", (options, problem) => {
  expect(problemsOf(`s: { ${options} }`)[0]).toContain(problem);
});
