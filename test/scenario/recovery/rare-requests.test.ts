import { expect, it } from "vitest";
import { formatRecovery } from "../../../src/metrics/index.ts";
import { createRun } from "../../../src/scenario/index.ts";
import { open } from "../open.ts";

function verdictOf(services: string, clients: string, faults: string, seconds: number): string {
  const text = `lightcone: 1\ntitle: T\nservices: { ${services} }\nclients: { ${clients} }\nfaults: [${faults}]\nchecks: []\nrun: { until: ${seconds}s }`;
  const run = createRun(open(text), { record: "least", analyzesRecovery: true });
  run.advance();
  const { title, reason } = formatRecovery(run.result().recovery!);
  return `${title}: ${reason}`;
}

const SERVICE = "s: { work: 10ms }";
const steady = (rate: number): string => `calls: s, rate: ${rate}/s, arrivals: constant, mix: { read: 1 }`;
const CLIENTS = `p: { ${steady(10)} }, z: { ${steady(0.1)} }`;
const CUT = "{ at: 31s, cut: [z1, s1] }";
const PAUSE = "{ at: 31s, pause: s1, for: 1s }";

it("looks ahead if a rare client has not met a lasting cut yet", () => {
  expect(verdictOf(SERVICE, CLIENTS, `${CUT}, ${PAUSE}`, 39)).toMatch(/^Recovery inconclusive.*"No recovery/);
  expect(verdictOf(SERVICE, CLIENTS, PAUSE, 39)).toMatch(/^Recovered/);
});

it("does not count the gaps between failing requests as healthy", () => {
  expect(verdictOf(SERVICE, CLIENTS, CUT, 200)).toMatch(/^No recovery.*100 % of the recent requests of "z"/);
});

it("reports all hanging requests", () => {
  const verdict = verdictOf(SERVICE, `p: { ${steady(20)}, policy: {} }`, "{ at: 5s, crash: s1 }", 55);
  // 20 per second for 50 s, and possibly the one that the crash caught.
  expect(verdict).toMatch(/\(100[01] in flight\)/);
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
