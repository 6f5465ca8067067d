import { expect, test } from "vitest";
import { drawLaneNames, drawTimeLabels } from "../../../../src/ui/views/diagram/drawing/draw-labels.ts";
import { RunData } from "../../../../src/session/analysis/run-data.ts";
import { infoOf } from "../../../session/analysis/run-info.ts";
import { chunkOf } from "../../../session/analysis/records.ts";
import { sceneFor } from "./scene-fixture.ts";

const info = infoOf(["n1"]);
const data = new RunData(info);
data.append({
  columns: chunkOf(Array.from({ length: 100 }, (_, event) => ({ timeUs: event * 1_000, node: 0 }))),
  notes: [
    { kind: "role", event: 10, timeUs: 10_000, node: 0, text: "candidate", value: 1 },
    { kind: "role", event: 40, timeUs: 40_000, node: 0, text: "leader", value: 1 },
  ],
  history: [],
  violations: [],
});
const lane = { node: 0, name: "n1", isClient: false, y: 100, height: 80, isUnder: false };

function wordsAt(event: number, window: { readonly fromUs: number; readonly toUs: number }): string[] {
  const { scene, svg } = sceneFor(window, {
    data,
    info,
    lanes: [lane],
    laneOf: [lane],
    nowUs: event * 1_000,
    event,
    seenUs: 90_000,
    seenEvent: 90,
  });
  drawLaneNames(scene);
  drawTimeLabels(scene);
  return Array.from(svg().matchAll(/<text[^>]*>([^<]*)</g), ([, text]) => text ?? "");
}

test("labels a lane with its state at the playhead if the playhead is in view", () => {
  const words = wordsAt(15, { fromUs: 0, toUs: 60_000 });
  expect(words.join()).toContain("candidate");
  expect(words.join()).toContain("now 0.015");
  expect(words.filter((text) => text.startsWith("at "))).toEqual([]);
});

test("labels a lane with its state and time at the window's end if the playhead is out of view", () => {
  const later = wordsAt(80, { fromUs: 0, toUs: 20_000 });
  expect(later.join()).toContain("candidate");
  expect(later).toContain("at 0.020 s");
  const earlier = wordsAt(5, { fromUs: 30_000, toUs: 200_000 });
  expect(earlier.join()).toContain("leader");
  expect(earlier).toContain("at 0.090 s");
});

test("always labels the leader among dense lanes, and other nodes where space allows", () => {
  const names = Array.from({ length: 40 }, (_, index) => `n${index + 1}`);
  const many = new RunData(infoOf(names));
  many.append({
    columns: chunkOf([{ timeUs: 0, node: 0 }]),
    notes: [{ kind: "role", event: 0, timeUs: 0, node: 22, text: "leader", value: 1 }],
    history: [],
    violations: [],
  });
  const lanes = names.map((name, node) => ({ ...lane, node, name, y: 20 + node * 3, height: 3 }));
  const { scene, svg } = sceneFor(
    { fromUs: 0, toUs: 1 },
    { data: many, info: infoOf(names), lanes, event: 0 },
  );
  drawLaneNames(scene);
  const rows = Array.from(svg().matchAll(/<text[^>]* y="([\d.]+)"[^>]*>(n\d+)</g), ([, y, name]) => ({
    y: Number(y),
    name,
  }));
  expect(rows[0]?.name).toBe("n23");
  expect(rows.length).toBeGreaterThan(8);
  const heights = rows.map(({ y }) => y).sort((a, b) => a - b);
  expect(Math.min(...heights.slice(1).map((y, index) => y - heights[index]!))).toBeGreaterThanOrEqual(10.8);
});
