import { expect, it } from "vitest";
import { createSession } from "../../src/session/index.ts";
import { finish } from "./small-run.ts";

// The reconfiguration is permanent, so "recovered" requires a lookahead.
const text = `lightcone: 1
title: T
services: { s: { work: 5ms } }
clients: { p: { calls: s, rate: 20/s, arrivals: constant, mix: { read: 1 }, policy: {} } }
faults: [{ at: 5s, change: s, to: { work: 10ms } }]
run: { until: 15s }`;

it.each([
  [0, "recovered"],
  [60_000, "inconclusive"],
])("with a clock that advances %i ms per reading, the recovery verdict is %s", async (stepMs, kind) => {
  let [nowMs, isRunning] = [0, true];
  const session = createSession(() => (isRunning ? nowMs : (nowMs += stepMs)));
  await session.open({ text, file: "t.yaml" });
  await finish(session);
  isRunning = false;
  expect((await session.judge()).recovery?.kind).toBe(kind);
});
