import { expect, it } from "vitest";
import { createRun } from "../../src/scenario/index.ts";
import { openText } from "../experiments/model-check/open-text.ts";

/** Messages of the ring that have arrived, and the faults that met nothing. */
function pass(faults: string): { readonly arrived: number; readonly missed: number } {
  const run = createRun(
    openText(`cluster: { program: ping }
faults: ${faults}
lightcone: 2
title: t
run: { until: 1s, scheduling: manual }`),
  );
  run.advance({});
  return { arrived: run.cluster.arrivals[2]!, missed: run.result().missedFaults.length };
}

it("lets nothing happen in a planned order that no fault says", () => {
  expect(pass("[]")).toEqual({ arrived: 0, missed: 0 });
  expect(pass("[{ at: 1ms, fire-timer: n1, timer: pass-on }]")).toEqual({ arrived: 0, missed: 0 });
});

it("has a timer fire and a message arrive when they are told to", () => {
  const steps = "{ at: 1ms, fire-timer: n1, timer: pass-on }, { at: 2ms, deliver: [n1, n2] }";
  expect(pass(`[${steps}]`)).toEqual({ arrived: 1, missed: 0 });
  expect(pass(`[${steps}, { at: 3ms, deliver: [n1, n2] }]`)).toEqual({ arrived: 1, missed: 1 });
});

it("has a copy arrive as often as it is told to", () => {
  const copy = "deliver: [n1, n2], type: Ping, copy: true";
  const steps = `{ at: 1ms, fire-timer: n1, timer: pass-on }, { at: 2ms, ${copy} }, { at: 3ms, ${copy} }`;
  expect(pass(`[${steps}]`)).toEqual({ arrived: 2, missed: 0 });
});
