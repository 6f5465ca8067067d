import { expect, test } from "vitest";
import { MAP_MODELS } from "../../../../src/checkers/hierarchy.ts";
import { layoutMap, nextModel, type MapDirection } from "../../../../src/ui/views/consistency-map/layout.ts";

const layout = layoutMap({
  width: 900,
  pitch: 60,
  modelHeight: 32,
  widthOf: ({ title }) => title.length * 7 + 44,
});

test("moves down to weaker models and up to stronger ones", () => {
  expect(nextModel(layout, "linearizable", "down")).toBe("sequential");
  expect(nextModel(layout, "sequential", "up")).toBe("linearizable");
  expect(nextModel(layout, "linearizable", "up")).toBe("transactions.strict-serializable");
});

test("moves sideways to a neighbor in the same row, then to the other family", () => {
  expect(nextModel(layout, "causal-convergence", "right")).toBe("causal-memory");
  expect(nextModel(layout, "linearizable", "left")).toBe("transactions.serializable");
  expect(nextModel(layout, "transactions.serializable", "right")).toBe("linearizable");
});

test("reaches every model with the arrow keys", () => {
  const ways: readonly MapDirection[] = ["up", "down", "left", "right"];
  const reached = new Set(["linearizable"]);
  for (const id of reached)
    for (const way of ways) {
      const next = nextModel(layout, id, way);
      if (next !== undefined) reached.add(next);
    }
  expect([...reached].toSorted()).toEqual(MAP_MODELS.map(({ id }) => id).toSorted());
});

test("stops at the edge of the map", () => {
  expect(nextModel(layout, "transactions.strict-serializable", "up")).toBeUndefined();
});
