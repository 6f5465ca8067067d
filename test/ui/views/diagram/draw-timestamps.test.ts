import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { drawTimestamps } from "../../../../src/ui/views/diagram/drawing/draw-timestamps.ts";
import { LogicalTime } from "../../../../src/session/analysis/causality/logical-time.ts";
import { RunData } from "../../../../src/session/analysis/run-data.ts";
import { infoOf } from "../../../session/analysis/run-info.ts";
import { chunkOf } from "../../../session/analysis/records.ts";
import { sceneFor } from "./scene-fixture.ts";

const info = infoOf(["n1", "n2"]);
const data = new RunData(info);
// Events at n1 that are so close together that their labels overlap.
data.append({
  columns: chunkOf(Array.from({ length: 40 }, (_, event) => ({ timeUs: 500 + event, node: 0 }))),
  notes: [],
  history: [],
  violations: [],
});
const times = new LogicalTime(data, 2);
times.extend();
const lane = { node: 0, name: "n1", isClient: false, y: 100, height: 80, isUnder: false };

// Freeze the clock, because the number of labels that fit in a frame's time budget depends on the machine.
beforeAll(() => void vi.spyOn(performance, "now").mockReturnValue(0));
afterAll(() => void vi.restoreAllMocks());

function drawnWith(selected: number, toUs = 1_000): string {
  const { scene, svg } = sceneFor(
    { fromUs: 0, toUs },
    {
      data,
      info,
      lanes: [lane],
      laneOf: [lane],
      seenEvent: 39,
      event: 39,
      selected,
      timestampOf: (event) => times.vector(event)?.join(" ") ?? "",
    },
  );
  drawTimestamps(scene);
  return svg();
}

const labelsIn = (svg: string): string[] =>
  Array.from(svg.matchAll(/<text[^>]*>([^<]*)</g), ([, text]) => text ?? "");

test("always labels the selected event and omits labels that would overlap it", () => {
  expect(labelsIn(drawnWith(-1))).toEqual(["1 0", "28 0"]);
  // The first event's label would overlap the selected one.
  expect(labelsIn(drawnWith(1))).toEqual(["2 0", "37 0"]);
});

test("puts the selected event's label on its left at the right edge", () => {
  const svg = drawnWith(39, 540);
  const x = Number(/<text[^>]*x="([\d.]+)"[^>]*>40 0</.exec(svg)?.[1]);
  expect(x + 4 * 7).toBeLessThan(998 - 9);
});

test("puts any event's label on its left at the right edge", () => {
  const svg = drawnWith(-1, 501);
  expect(labelsIn(svg)).toEqual(["1 0"]);
  expect(Number(/<text[^>]*x="([\d.]+)"/.exec(svg)?.[1])).toBeLessThan(998 - 3 * 7);
});

test("gives every label an opaque background", () => {
  const svg = drawnWith(-1);
  expect(svg).toMatch(/<rect[^>]*fill="paper"/);
  expect(svg).not.toContain("opacity");
});
