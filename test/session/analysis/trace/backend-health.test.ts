import { expect, test } from "vitest";
import { BackendHealthHistory } from "../../../../src/session/analysis/trace/backend-health.ts";

const note = (timeUs: number, text: string, node = 0) => ({
  event: timeUs,
  node,
  timeUs,
  kind: "health",
  text,
  value: 0,
});

test("marks a node as out of rotation from its removal until its return", () => {
  const backendHealth = new BackendHealthHistory();
  backendHealth.add(note(10, "shop2 is marked unhealthy"));
  backendHealth.add(note(20, "shop2 is back in rotation"));
  backendHealth.add(note(30, "shop2 is ejected"));
  expect([9, 10, 19, 20, 29, 30].map((timeUs) => backendHealth.isOut("shop2", timeUs))).toEqual([
    false,
    true,
    true,
    false,
    false,
    true,
  ]);
  expect(backendHealth.isOut("shop1", 30)).toBe(false);
});

test("marks a node as out of rotation if any load balancer has removed it", () => {
  const backendHealth = new BackendHealthHistory();
  backendHealth.add(note(10, "shop2 is marked unhealthy", 0));
  backendHealth.add(note(10, "shop2 is marked unhealthy", 1));
  backendHealth.add(note(20, "shop2 is back in rotation", 0));
  expect(backendHealth.isOut("shop2", 20)).toBe(true);
});
