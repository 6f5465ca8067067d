import { expect, test } from "vitest";
import { callGraphOf } from "../../../../src/session/analysis/load/call-graph.ts";
import { layoutCallLoop } from "../../../../src/ui/views/services/graph/graph-layout.ts";
import { loadInfo, type TestGroup } from "../../../session/analysis/load/load-info.ts";

const people: TestGroup = { name: "people", kind: "clients", calls: ["orders"] };
const orders: TestGroup = { name: "orders", kind: "service", calls: ["store"] };
const store: TestGroup = { name: "store", kind: "store", nodes: 5 };

const placed = (groups: readonly TestGroup[], width: number, height: number) =>
  layoutCallLoop(callGraphOf(loadInfo(groups)), { width, height, textSize: 12 });

test.each([
  [664, 218],
  [664, 137],
  [960, 230],
])("puts a store to the right of its caller, with space for its labels, at %i × %i px", (width, height) => {
  const { loop, systems, listed } = placed([orders, store, people], width, height)!;
  const [service, ring] = [systems.get("orders")!, systems.get("store")!];
  expect(loop.box.x1 - loop.box.x0).toBeGreaterThan(200);
  expect(service.x1).toBeLessThan(ring.x0);
  expect(ring.x1).toBeLessThanOrEqual(width);
  expect(ring.y0).toBeGreaterThan(0);
  expect(ring.y1 + 4.9 * 12).toBeLessThan(height);
  expect(listed).toBeUndefined();
});

test("shows the store as a line of text on a phone", () => {
  const { systems, listed } = placed([orders, store, people], 390, 200)!;
  expect(Array.from(systems.keys())).toEqual(["orders"]);
  expect(listed?.name).toBe("store");
});

test("does not use the loop layout if there is a cache on the call path", () => {
  const cache: TestGroup = { name: "cache", kind: "cache", calls: ["store"] };
  expect(placed([{ ...orders, calls: ["cache"] }, cache, store, people], 960, 230)).toBeUndefined();
  expect(placed([cache, store, { ...people, calls: ["cache"] }], 960, 230)).toBeUndefined();
});

test("does not use the loop layout with a second service or client group", () => {
  const stock: TestGroup = { name: "stock", kind: "service" };
  expect(placed([{ ...orders, calls: ["stock"] }, stock, people], 960, 230)).toBeUndefined();
  expect(placed([orders, store, people, { ...people, name: "partners" }], 960, 230)).toBeUndefined();
});
