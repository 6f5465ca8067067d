import { expect, test } from "vitest";
import { RunData } from "../../../../src/ui/run/data/run-data.ts";
import { estimateThroughputLimit } from "../../../../src/ui/views/services/data/bottleneck.ts";
import { RunLoad } from "../../../../src/ui/views/services/data/run-load.ts";
import { loadInfo, samplesOf } from "./load-infos.ts";

const info = loadInfo([
  { name: "site", kind: "service", calls: ["stock", "reviews"] },
  { name: "stock", kind: "service" },
  { name: "reviews", kind: "service" },
  { name: "people", kind: "clients", calls: ["site"] },
]);

/** Ten slots each; the site is asked 100 times a second, and asks reviews for every tenth request only. */
const ASKED = [100, 100, 10];
/** Time in slots of a request, s. */
const WORK = [0.01, 0.08, 0.05];

/** For two of the ten seconds the stock answers errors at once. */
function timeInSlots(node: number, seconds: number): number {
  const working = node === 1 ? Math.min(seconds, 4) + Math.max(0, seconds - 6) : seconds;
  return working * ASKED[node]! * WORK[node]! * 1e6;
}

function value(node: number, name: string, row: number): number {
  const seconds = (row + 1) / 10;
  if (name === "slots") return 10;
  if (name === "time in slots") return timeInSlots(node, seconds);
  return name === "offered" || name === "served" ? ASKED[node]! * seconds : 0;
}

test("the limit is that of the service on the way that is full first, whatever a fault made of it", () => {
  const data = new RunData(info);
  data.samples!.append(samplesOf(info, 100, value));
  const load = new RunLoad(info, data);
  load.extend();
  const { service, perSecond } = estimateThroughputLimit(load, "site", 0)!;
  expect(service).toBe("stock");
  expect(perSecond).toBeCloseTo(125);
  // 200 calls a second, each for ten requests to the site.
  expect(estimateThroughputLimit(load, "reviews", 0)!.perSecond).toBeCloseTo(200);
  expect(load.service("stock", 60).capacity).toBeGreaterThan(300);
});

test("a run without samples has no limit yet", () => {
  expect(estimateThroughputLimit(new RunLoad(info, new RunData(info)), "site", 0)).toBeUndefined();
});
