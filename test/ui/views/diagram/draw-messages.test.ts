import { expect, test } from "vitest";
import { drawMessages } from "../../../../src/ui/views/diagram/drawing/draw-messages.ts";
import { SvgPath } from "../../../../src/ui/views/image-export/svg-context.ts";
import { EventKind } from "../../../../src/runtime/index.ts";
import { RunData } from "../../../../src/session/analysis/run-data.ts";
import { infoOf } from "../../../session/analysis/run-info.ts";
import { chunkOf } from "../../../session/analysis/records.ts";
import { sceneFor } from "./scene-fixture.ts";

const info = infoOf(["n1", "n2"], { tags: [{ name: "Write", family: "append", reply: false }] });
const lanes = [100, 200].map((y, node) => ({
  node,
  name: `n${node + 1}`,
  isClient: false,
  y,
  height: 80,
  isUnder: false,
}));

test("draws overlapping messages once but keeps a hit target for each", () => {
  const data = new RunData(info);
  const sent = { timeUs: 100_000, node: 0, kind: EventKind.timer };
  const arrivals = [300_000, 300_100, 300_200, 500_000].map((timeUs) => ({
    timeUs,
    node: 1,
    peer: 0,
    kind: EventKind.deliver,
    cause: 0,
  }));
  data.append({ columns: chunkOf([sent, ...arrivals]), notes: [], history: [], violations: [] });
  const { scene, svg } = sceneFor(
    { fromUs: 0, toUs: 1_000_000 },
    {
      data,
      info,
      lanes,
      laneOf: lanes,
      seenEvent: 4,
      event: 4,
      newPath: () => new SvgPath() as unknown as Path2D,
    },
  );
  drawMessages(scene);
  expect(scene.hits.map(({ event }) => event).toSorted((a, b) => a - b)).toEqual([1, 2, 3, 4]);
  const [lines] = Array.from(svg().matchAll(/ d="(M100 100L[^"]+)"/g), ([, path]) => path!);
  expect(lines!.split("M100 100")).toHaveLength(3);
});
