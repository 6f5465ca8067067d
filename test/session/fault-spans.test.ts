import { expect, it } from "vitest";
import { createSession, type FaultSpan } from "../../src/session/index.ts";
import { lastingFaults } from "../../src/session/exports/trace-event.ts";
import { createExportInput } from "./exports/export-input.ts";

const scenario = (faults: string): string => `lightcone: 2
title: T
services:
  lb: { program: load-balancer, calls: s }
  s: { replicas: 2, serviceTime: 1ms, calls: db }
  db: { program: single-node, nodes: 1 }
clients: { p: { calls: lb, rate: 20/s } }
faults: [${faults}]
run: { until: 5s }
`;

async function spansOf(faults: string): Promise<readonly FaultSpan[]> {
  const session = createSession(() => 0);
  expect(await session.open({ file: "t.yaml", text: scenario(faults) })).toMatchObject({ ok: true });
  return (await session.advance(1)).faults!;
}

// Each row lists the end of each fault in seconds, or undefined if the fault is still active at the end of the run.
it.each<[string, (number | undefined)[]]>([
  [
    "{ at: 1s, admin: lb, command: drain, target: s1 }, { at: 2s, admin: lb, command: ready, target: s1 }",
    [2, 2],
  ],
  ["{ at: 1s, admin: lb, command: drain, target: s1 }", [undefined]],
  ["{ at: 1s, slow-node: s, factor: 4 }, { at: 2s, slow-node: s, factor: 0.25 }", [2, 2]],
  ["{ at: 1s, clock-step: s1, by: 1s }, { at: 3s, clock-step: s1, by: -1s }", [3, 3]],
  [
    "{ at: 1s, reconfigure: s, to: { serviceTime: 5ms } }, { at: 3s, reconfigure: s, to: { serviceTime: 1ms } }",
    [3, 3],
  ],
  ["{ at: 1s, load: p, to: 40/s }, { at: 2s, load: p, to: 20/s }, { at: 3s, load: p, to: 9/s }", [2, 2, 3]],
  ["{ at: 1s, load: p, to: 9/s, for: 9s }", [undefined]],
  ["{ at: 1s, crash: s }, { at: 2s, restart: s1 }, { at: 3s, restart: s2 }", [3, 2, 3]],
  ["{ at: 1s, crash: s1 }, { at: 2s, pause: s1 }, { at: 3s, pause: s2 }", [undefined, 2, undefined]],
  ["{ at: 1s, isolate: s1, for: 3s }, { at: 2s, heal: all }", [2, 2]],
  ["{ at: 1s, disk-stall: db, for: 500ms }, { at: 4s, disk-stall: db, for: 2s }", [1.5, undefined]],
])("gives the timeline and the exports the same spans for %s", async (faults, ends) => {
  const spans = await spansOf(faults);
  expect(spans.map(({ endUs }) => endUs && endUs / 1e6)).toEqual(ends);
  const facts = createExportInput("1", scenario(faults));
  const lasting = spans.filter(({ startUs, endUs }) => endUs !== startUs);
  expect(lastingFaults(facts).map(({ startUs, endUs }) => [startUs, endUs])).toEqual(
    lasting.map(({ startUs, endUs = facts.cluster.nowUs }) => [startUs, endUs]),
  );
  for (const { endUs, endEvent } of lasting.filter((span) => span.endUs !== undefined)) {
    expect(facts.trace.timeUs(endEvent!)).toBeGreaterThanOrEqual(endUs!);
    expect(facts.trace.timeUs(endEvent! - 1)).toBeLessThanOrEqual(endUs!);
  }
});
