import { expect, it } from "vitest";
import { createRun } from "../../src/scenario/index.ts";
import { openText } from "../experiments/model-check/open-text.ts";

/** Runs the ping ring with manual scheduling. Returns the numbers of delivered messages and skipped faults. */
function pass(faults: string): { readonly arrived: number; readonly missed: number } {
  const run = createRun(
    openText(`cluster: { program: ping }
faults: ${faults}
lightcone: 2
title: t
run: { until: 1s, scheduling: manual }`),
  );
  run.advance({});
  return { arrived: run.cluster.arrivals[2]!, missed: run.result().skippedFaults.length };
}

it("handles no event under manual scheduling unless a fault triggers it", () => {
  expect(pass("[]")).toEqual({ arrived: 0, missed: 0 });
  expect(pass("[{ at: 1ms, fire-timer: n1, timer: pass-on }]")).toEqual({ arrived: 0, missed: 0 });
});

it("fires a timer and delivers a message on request", () => {
  const steps = "{ at: 1ms, fire-timer: n1, timer: pass-on }, { at: 2ms, deliver: [n1, n2] }";
  expect(pass(`[${steps}]`)).toEqual({ arrived: 1, missed: 0 });
  expect(pass(`[${steps}, { at: 3ms, deliver: [n1, n2] }]`)).toEqual({ arrived: 1, missed: 1 });
});

it("delivers a copy of a message each time one is requested", () => {
  const copy = "deliver: [n1, n2], type: Ping, copy: true";
  const steps = `{ at: 1ms, fire-timer: n1, timer: pass-on }, { at: 2ms, ${copy} }, { at: 3ms, ${copy} }`;
  expect(pass(`[${steps}]`)).toEqual({ arrived: 2, missed: 0 });
});
