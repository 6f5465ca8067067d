import { expect, it } from "vitest";
import { createSession, type RunReport } from "../../src/session/index.ts";
import { isThorough } from "../thorough.ts";
import { finish } from "./small-run.ts";

/** Returns a scenario with a permanent reconfiguration, whose recovery analysis requires a lookahead. */
const scenarioAt = (rate: string): string => `lightcone: 2
title: T
services:
  s: { concurrency: 1000, serviceTime: 5ms, calls: t }
  t: { concurrency: 1000, serviceTime: 1ms, calls: u }
  u: { concurrency: 1000, serviceTime: 1ms }
clients: { p: { calls: s, rate: ${rate}, arrivals: constant, mix: { read: 1 }, policy: {} } }
faults: [{ at: 5s, reconfigure: s, to: { serviceTime: 10ms } }]
run: { until: 15s }`;

/** Evaluates the scenario with a clock that advances one minute each time it is read. */
async function evaluateSlowly(rate: string): Promise<RunReport> {
  let [nowMs, stepMs] = [0, 0];
  const session = createSession(() => (nowMs += stepMs));
  await session.open({ text: scenarioAt(rate), file: "t.yaml" });
  await finish(session);
  stepMs = 60_000;
  return session.evaluate();
}

it("gives the same verdict on a slow machine", async () => {
  expect((await evaluateSlowly("20/s")).recovery?.kind).toBe("recovered");
});

it("defers only a long lookahead, and another session then gives the same report", async () => {
  const [first, second] = [createSession(() => 0), createSession(() => 0)];
  await first.open({ text: scenarioAt("20/s"), file: "t.yaml" });
  await finish(first);
  expect(await first.evaluateOrDefer()).toMatchObject({ recovery: { kind: "recovered" } });

  await first.open({ text: scenarioAt("150/s"), file: "t.yaml" });
  await finish(first);
  const result = await first.evaluateOrDefer();
  if (!("deferred" in result)) throw new Error("the evaluation was not deferred");
  const fractions: number[] = [];
  const report = await second.evaluateDeferred(result, (fraction) => fractions.push(fraction));
  expect(fractions).toEqual(fractions.toSorted((a, b) => a - b));
  // The run itself counts, followed by the lookahead, which is limited to 10 million events.
  for (const extra of [0, 100_000])
    expect(fractions).toContain((result.events + extra) / (result.events + 1e7));
  expect(report.recovery?.kind).toBe("recovered");
  expect(await first.evaluate()).toEqual(report);
});

it.runIf(isThorough)("stops a lookahead that would take too long", { timeout: 600_000 }, async () => {
  expect((await evaluateSlowly("8000/s")).recovery).toMatchObject({
    kind: "inconclusive",
    reason: expect.stringContaining("Use `lightcone run`") as string,
  });
});
