import { expect, it } from "vitest";
import { createSession, type RunReport } from "../../src/session/index.ts";
import { isThorough } from "../thorough.ts";
import { finish } from "./small-run.ts";

/**
 * Evaluates a run with a permanent reconfiguration, whose recovery analysis requires a lookahead. The clock advances
 * one minute each time it is read.
 */
async function evaluateSlowly(rate: string): Promise<RunReport> {
  const text = `lightcone: 2
title: T
services:
  s: { concurrency: 1000, serviceTime: 5ms, calls: t }
  t: { concurrency: 1000, serviceTime: 1ms, calls: u }
  u: { concurrency: 1000, serviceTime: 1ms }
clients: { p: { calls: s, rate: ${rate}, arrivals: constant, mix: { read: 1 }, policy: {} } }
faults: [{ at: 5s, reconfigure: s, to: { serviceTime: 10ms } }]
run: { until: 15s }`;
  let [nowMs, stepMs] = [0, 0];
  const session = createSession(() => (nowMs += stepMs));
  await session.open({ text, file: "t.yaml" });
  await finish(session);
  stepMs = 60_000;
  return session.evaluate();
}

it("gives the same verdict on a slow machine", async () => {
  expect((await evaluateSlowly("20/s")).recovery?.kind).toBe("recovered");
});

it.runIf(isThorough)(
  "stops a lookahead that would block the session for too long",
  { timeout: 600_000 },
  async () => {
    expect((await evaluateSlowly("8000/s")).recovery).toMatchObject({
      kind: "inconclusive",
      reason: expect.stringContaining("Use `lightcone run`") as string,
    });
  },
);
