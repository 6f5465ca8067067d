import { expect, it } from "vitest";
import { tries } from "../../thorough.ts";
import { checkHealthyNeighbor, checkStoppedClients, checkTwoSystems } from "./metamorphic.ts";
import { verdictOf } from "./verdict.ts";

const SERVICE = "s: { slots: 1, work: 20ms }";
const OTHER = "t: { slots: 1, work: 5ms }";
const STORM = "p: { calls: s, rate: 25/s, until: 22s, policy: { timeout: 1s, retry: { attempts: 5 } } }";
const PAUSE = "{ at: 10s, pause: s1, for: 3s }";

it.each([
  ["another service", `${SERVICE}, ${OTHER}`, "t"],
  ["the same service", SERVICE, "s"],
])("is inconclusive if a retry storm ends with its clients, while others call %s", (_, services, callee) => {
  expect(verdictOf(services, `${STORM}, r: { calls: ${callee}, rate: 2/s }`, PAUSE, 120)).toMatch(
    /^Recovery inconclusive: .*"p".*Keep the clients sending/,
  );
});

it("accepts clients that stop after the recovery", () => {
  const clients =
    "p: { calls: s, rate: 10/s, until: 30s, policy: {} }, r: { calls: s, rate: 2/s, policy: {} }";
  expect(verdictOf(SERVICE, clients, PAUSE, 40)).toMatch(/^Recovered after/);
});

it.each([
  ["adding a healthy system", checkHealthyNeighbor],
  ["stopping clients", checkStoppedClients],
  ["combining two systems", checkTwoSystems],
])("does not change a verdict by %s", { timeout: 3_600_000 }, (_, check) => {
  expect(Array.from({ length: tries(40) }, (_unused, index) => check(index)).filter(Boolean)).toEqual([]);
});
