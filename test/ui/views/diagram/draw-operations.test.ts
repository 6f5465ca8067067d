import { expect, test } from "vitest";
import { drawOperations } from "../../../../src/ui/views/diagram/drawing/draw-operations.ts";
import { RunData } from "../../../../src/session/analysis/run-data.ts";
import { infoOf } from "../../../session/analysis/run-info.ts";
import { chunkOf } from "../../../session/analysis/records.ts";
import { sceneFor } from "./scene-fixture.ts";

const info = infoOf(["n1", "c1"]);
const data = new RunData(info);
data.append({
  columns: chunkOf(Array.from({ length: 10 }, (_, event) => ({ timeUs: event * 100, node: event % 2 }))),
  notes: [],
  history: [
    { type: "invoke", process: 0, f: "read", key: "x", value: null, timeUs: 200, event: 2, node: 1 },
    { type: "ok", process: 0, f: "read", key: "x", value: 7, timeUs: 800, event: 8, node: 1 },
  ],
  violations: [],
});
const lane = { node: 1, name: "c1", isClient: true, y: 100, height: 80, isUnder: false };

/** Draws a fully played run with the playhead moved back to record `event`. */
function drawnAt(event: number, witness: readonly number[] = []): string {
  const now = { nowUs: event * 100, event, seenEvent: 9 };
  const { scene, svg } = sceneFor(
    { fromUs: 0, toUs: 1_000 },
    { data, info, lanes: [lane], laneOf: [undefined, lane], ...now, witness: new Set(witness) },
  );
  drawOperations(scene);
  return svg();
}

/** Returns the x coordinate at which the bar of a successful operation starts, in pixels. */
const okFrom = (svg: string): string | undefined => /x="(\d+)"[^>]*fill="ok"/.exec(svg)?.[1];

test("shows an operation's outcome left of the playhead only after it has completed", () => {
  expect(okFrom(drawnAt(9))).toBe("200");
  expect(drawnAt(9)).toContain("read x = 7");
  expect(okFrom(drawnAt(5))).toBe("500");
  expect(drawnAt(5)).toContain("read x<");
  expect(drawnAt(5)).toContain("stroke-dasharray");
  expect(okFrom(drawnAt(1))).toBe("200");
});

test("draws one bar for pending operations that cover the same pixels", () => {
  const waiting = new RunData(info);
  const history = Array.from({ length: 20 }, (_, process) => ({
    type: "invoke" as const,
    process,
    f: "read",
    key: "x",
    value: null,
    timeUs: process,
    event: 0,
    node: 1,
  }));
  waiting.append({ columns: chunkOf([{ timeUs: 0, node: 1 }]), notes: [], history, violations: [] });
  const barsFrom = (fromUs: number, toUs: number): number => {
    const now = { nowUs: toUs, event: 0, seenEvent: 0 };
    const lanes = { lanes: [lane], laneOf: [undefined, lane] };
    const { scene, svg } = sceneFor({ fromUs, toUs }, { data: waiting, info, ...lanes, ...now });
    drawOperations(scene);
    return svg().split("stroke-dasharray").length - 1;
  };
  expect(barsFrom(100, 1_100)).toBe(1);
  expect(barsFrom(0, 100)).toBe(20);
});

test("draws a ring around a witness operation and moves its label clear of the ring", () => {
  const labelY = (svg: string): number => Number(/<text[^>]* y="([\d.]+)"/.exec(svg)?.[1]);
  expect(drawnAt(9, [1])).toBe(drawnAt(9));
  const ringed = drawnAt(9, [0]);
  expect(ringed).toContain('stroke="fault"');
  expect(labelY(ringed)).toBeLessThan(labelY(drawnAt(9)));
});
