import { expect, test } from "vitest";
import { parseRoute } from "../../../../src/ui/shared/navigation/route.ts";
import { parseSweepUrl, sweepHash } from "../../../../src/ui/views/experiments/experiment-urls.ts";

test.each([
  { of: "consensus/split-vote", vary: [] },
  {
    of: "consensus/split-vote",
    seed: "7",
    set: [["loss", "0.1"]] as const,
    vary: [["network.latency", "1ms, lognormal(5ms, 0.4)"]] as const,
    metrics: ["latency p99 of c1", "elections", "throughput"],
    seeds: 200,
    cell: 0,
    show: "latency p99 of c1",
    against: "elections",
  },
  { of: "x/pVJNb9s-_w", vary: [["loss", ""]] as const, sensitivity: true as const },
  { of: "a/b", vary: [["loss", "0, 1"]] as const, constraint: "metric(latency p50) < 5ms", cost: "3*loss" },
])("round-trips a sweep URL: %j", (urlParams) => {
  const route = parseRoute(sweepHash(urlParams), "");
  const read = route.page === "sweep" && parseSweepUrl(route.of, route.query);
  expect(read).toEqual(urlParams);
});

test("converts the metrics of a version 1 link", () => {
  const query =
    "metric=throughput&metric=delivered&show=delivered&against=inside+mean&keep=metric(answered)>0.9";
  const route = parseRoute(`#/sweep/a/b?${query}`, "");
  expect(route.page === "sweep" && parseSweepUrl(route.of, route.query)).toMatchObject({
    metrics: ["goodput", "network-delivered"],
    show: "network-delivered",
    against: "in-flight mean",
    constraint: "metric(availability)>0.9",
  });
  expect(parseSweepUrl("a/b", "show=delivered").show).toBe("at-least-once");
});
