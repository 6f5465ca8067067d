import { describe, expect, it } from "vitest";
import { verdictOf } from "./verdict.ts";

const SERVICE = "s: { concurrency: 10, serviceTime: 10ms }";

describe("a fault on clients", () => {
  describe.each(["thinkTime: 100ms", "thinkTime: 1ms", "rate: 100/s"])("with %s", (load) => {
    it.each([
      ["pause: [p1, p2, p3]", /^Recovery inconclusive: the client p1 has stopped/],
      ["pause: p", /^Recovery inconclusive/],
      ["pause: [p1, p2, p3], for: 2s", /^Recover(s|ed)/],
      ["slow-node: p, add: 200ms", /^Recovery inconclusive/],
    ])("is not blamed on a healthy service: %s", (fault, verdict) => {
      const clients = `p: { calls: s, count: 5, ${load}, policy: { timeout: 1s } }`;
      expect(verdictOf(SERVICE, clients, `{ at: 3s, ${fault} }`, 12)).toMatch(verdict);
    });
  });

  it.each(["{ timeout: 1s }", "{}"])("does not hide an outage of the service, with policy %s", (policy) => {
    const clients = `p: { calls: s, count: 5, thinkTime: 100ms, policy: ${policy} }`;
    expect(verdictOf(SERVICE, clients, "{ at: 3s, pause: p1 }, { at: 3s, pause: s }", 12)).toMatch(
      /^No recovery/,
    );
  });
});
