import { expect, test } from "vitest";
import { drawDisconnects } from "../../../../src/ui/views/diagram/drawing/draw-faults.ts";
import { EventKind } from "../../../../src/runtime/index.ts";
import { RunData } from "../../../../src/session/analysis/run-data.ts";
import { infoOf } from "../../../session/analysis/run-info.ts";
import { chunkOf } from "../../../session/analysis/records.ts";
import { sceneFor } from "./scene-fixture.ts";

const info = infoOf(["n1", "n2"]);
const data = new RunData(info);
data.append({
  columns: chunkOf([
    { timeUs: 100, node: 1, kind: EventKind.timer },
    { timeUs: 300, node: 0, peer: 1, kind: EventKind.disconnect, cause: 0 },
    { timeUs: 500, node: 0, kind: EventKind.timer },
    { timeUs: 800, node: 0, peer: 1, kind: EventKind.disconnect, cause: 2 },
  ]),
  notes: [],
  history: [],
  violations: [],
});
const lanes = [100, 200].map((y, node) => ({
  node,
  name: `n${node + 1}`,
  isClient: false,
  y,
  height: 80,
  isUnder: false,
}));

test("draws a disconnect as a bar at the notified node and a dotted line from its peer", () => {
  const { scene, svg } = sceneFor(
    { fromUs: 0, toUs: 1_000 },
    { data, info, lanes, laneOf: lanes, seenEvent: 3, event: 3 },
  );
  drawDisconnects(scene);
  expect(scene.hits).toEqual([
    { x: 300, y: 100, event: 1 },
    { x: 800, y: 100, event: 3 },
  ]);
  const lines = Array.from(svg().matchAll(/ d="([^"]+)"/g), ([, path]) => path);
  expect(lines).toEqual(["M300 94L300 106", "M100 200L300 100", "M800 94L800 106"]);
});
