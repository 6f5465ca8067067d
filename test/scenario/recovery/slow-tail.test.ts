import { expect, it } from "vitest";
import { createRun } from "../../../src/scenario/index.ts";
import { open } from "../open.ts";

/** In both systems, some closed-loop clients wait for seconds, with or without a fault. */
const SYSTEMS = {
  "heavy-tailed work": `services: { s: { slots: 100, work: "lognormal(50ms, 2)" } }
clients: { p: { calls: s, nodes: 10, think: exponential(100ms), policy: {} } }`,
  "exponential backoff": `services: { s: { slots: 1, work: 10ms, room: 5 } }
clients: { p: { calls: s, nodes: 20, think: exponential(10ms), policy: { retry: { attempts: 100 } } } }`,
};

it.each(Object.entries(SYSTEMS))("does not blame a short pause for the slow requests of %s", (_, system) => {
  for (const seed of ["1", "2", "4"]) {
    const text = `lightcone: 1
title: T
${system}
faults: [{ at: 10s, pause: s1, for: 500ms }]
checks: []
run: { until: 30s }`;
    const run = createRun(open(text), { seed, record: "least", analyzesRecovery: true });
    run.advance();
    expect(run.result().recovery).toMatchObject({
      kind: "inconclusive",
      reason: expect.stringContaining("much the same happens without the fault") as string,
    });
  }
});
