import { expect, it } from "vitest";
import { verdictOf } from "./verdict.ts";

const SERVICE = "s: { work: 10ms }";
const steady = (rate: number): string => `calls: s, rate: ${rate}/s, arrivals: constant, mix: { read: 1 }`;
const CLIENTS = `p: { ${steady(10)} }, z: { ${steady(0.1)} }`;
const CUT = "{ at: 31s, cut: [z1, s1] }";
const PAUSE = "{ at: 31s, pause: s1, for: 1s }";

it("looks ahead if a rare client has not met a lasting cut yet", () => {
  expect(verdictOf(SERVICE, CLIENTS, `${CUT}, ${PAUSE}`, 39)).toMatch(
    /^Recovery inconclusive.*if the run continues.*requests of "z"/,
  );
  expect(verdictOf(SERVICE, CLIENTS, PAUSE, 39)).toMatch(/^Recovered/);
});

it("does not count the gaps between failing requests as healthy", () => {
  expect(verdictOf(SERVICE, CLIENTS, CUT, 200)).toMatch(/^No recovery.*100% of the requests of "z"/);
});

it("reports all hanging requests", () => {
  const verdict = verdictOf(SERVICE, `p: { ${steady(20)}, policy: {} }`, "{ at: 5s, crash: s1 }", 55);
  // 20 per second for 50 s, and possibly the one that the crash caught.
  expect(verdict).toMatch(/\(100[01] in flight\)/);
});

it("does not call all requests in flight hanging because of a few slow ones", () => {
  const verdict = verdictOf(
    "s: { slots: 10000, work: exponential(5s) }",
    "web: { calls: s, rate: 1000/s, timeout: 200s, deadline: 200s }",
    "{ at: 40s, pause: s1, for: 10s }",
    120,
  );
  // About 5,000 requests are in flight, and e^-6.7 of them are older than 34 s.
  expect(verdict).toMatch(
    /^Recovery inconclusive.*very slow or hang.*\(\d of the \d{4} in flight started before 86/,
  );
});

it("does not blame a collapse on a fault without an effect", () => {
  const clients = `p: { ${steady(10)} }, q: { ${steady(300)}, from: 11s }`;
  const verdict = verdictOf(
    "s: { work: 10ms, slots: 1 }",
    clients,
    "{ at: 10s, clock-step: s1, by: -1h }",
    25,
  );
  expect(verdict).toMatch(/^Recovery inconclusive.*no fault had an effect/);
});

it("does not call the sample of one operation too small if another one decides", () => {
  const verdict = verdictOf(
    "s: { work: 10ms }",
    "p: { calls: s, rate: 1/s, policy: { timeout: 1s } }, cron: { calls: s, rate: 1/min, arrivals: constant, policy: { timeout: 1s } }",
    "{ at: 130s, cut: [cron1, s1] }",
    800,
  );
  expect(verdict).toMatch(
    /^No recovery within 670 s: 100% of the requests of "cron" from 465 s to 800 s failed$/,
  );
});
