import { describe, expect, it } from "vitest";
import { collectResponses, runOf } from "./harness.ts";
import { problemsOf } from "./validation-errors.ts";

/** Returns a client that sends ten requests at 1 s and ten more at `again`. */
function bursts(
  client: string,
  again: string,
  settings = "policy: { preset: failover, retry: { maxAttempts: 1 } }, ",
): string {
  const ten = (at: string): string =>
    Array.from({ length: 10 }, () => `{ at: ${at}, client: ${client}, read: x }`).join(", ");
  return `${client}s: { calls: s, count: [${client}], ${settings}script: [${ten("1s")}, ${ten(again)}] }`;
}

const errorsAt = (responses: ReturnType<typeof collectResponses>, ms: number): number =>
  responses.filter(([, at, error]) => at === ms && error === "throttled").length;

describe.each([
  "s: { serviceTime: 0, LIMIT }",
  "s: { program: load-balancer, calls: t, LIMIT }\nt: { serviceTime: 0 }",
])("the rate limit of %s", (services) => {
  const limited = (limit: string, clients: string): ReturnType<typeof collectResponses> =>
    collectResponses(services.replace("LIMIT", `rateLimit: ${limit}`), clients);

  it("admits a burst and then limits requests to the rate", () => {
    const responses = limited("{ rate: 4/s, burst: 6 }", bursts("a", "1500ms"));
    expect([errorsAt(responses, 1000), errorsAt(responses, 1500)]).toEqual([4, 8]);
  });

  it("rejects requests beyond the quota near a window boundary with fixed-window and sliding-log", () => {
    const clients = `${bursts("a", "1999ms")}\n${bursts("b", "2s")}`.replace(
      "at: 1s, client: b",
      "at: 9s, client: b",
    );
    const refused = (by: string): number => {
      const responses = limited(`{ rate: 10/s, algorithm: ${by} }`, clients);
      return errorsAt(responses, 1999) + errorsAt(responses, 2000);
    };
    expect([refused("fixed-window"), refused("sliding-log")]).toEqual([10, 10]);
  });

  it("applies to each tenant separately with per: tenant", () => {
    const clients = `${bursts("a", "3s", "policy: { preset: failover, retry: { maxAttempts: 1 } }, tenant: many, ")}\n${bursts("b", "3s", "policy: { preset: failover, retry: { maxAttempts: 1 } }, tenant: few, ")}`;
    expect(errorsAt(limited("4/s", clients), 1000)).toBe(16);
    expect(errorsAt(limited("{ rate: 4/s, per: tenant }", clients), 1000)).toBe(12);
  });
});

it("returns a Retry-After delay that callers honor", () => {
  const policy = "policy: { retry: { maxAttempts: 2, initialBackoff: 1ms, jitter: 100% } }, ";
  const responses = collectResponses(
    "s: { serviceTime: 0, rateLimit: { rate: 10/s, burst: 1 } }",
    bursts("a", "20s", policy),
  );
  // The next token is available after 100 ms, and all nine rejected requests retry at that time.
  expect(responses.filter(([, at]) => at === 1100)).toHaveLength(9);
  expect(errorsAt(responses, 1100)).toBe(8);
});

it("counts throttled requests", () => {
  const run = runOf(
    "s: { serviceTime: 0, rateLimit: 4/s }",
    bursts("a", "3s"),
    "metrics: [requests-throttled]",
  );
  expect(run.result().metrics).toMatchObject({ "requests-throttled": 12 });
});

it.each([
  ["0/s", '4:19 "0/s" is not a rate'],
  ["{ burst: 3 }", '"rate" is missing'],
  ["{ rate: 0.5/s, algorithm: fixed-window }", "4:19 `algorithm: fixed-window` counts whole requests"],
  ["{ rate: 1.4/s, algorithm: sliding-log }", "such as 7/5s"],
  ["{ rate: 1.9/s, algorithm: sliding-window }", "such as 19/10s"],
  ["{ rate: 5/s, algorithm: fixed-windows }", "fixed-window"],
])("rejects the rate limit %s", (limit, problem) => {
  expect(problemsOf(`s: { rateLimit: ${limit} }`)[0]).toContain(problem);
});
