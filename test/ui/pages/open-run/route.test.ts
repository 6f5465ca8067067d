import { readdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { parseRoute, runHash } from "../../../../src/ui/shared/navigation/route.ts";

test("routes an empty URL to the first scenario", () => {
  expect(parseRoute("", "a/b")).toEqual({ page: "run", isFirst: true, workspace: "lesson", name: "a/b" });
  expect(parseRoute("#/", "a/b")).toEqual({ page: "run", isFirst: true, workspace: "lesson", name: "a/b" });
});

test("round-trips a run URL with special characters", () => {
  const set = [
    ["network.loss", "0.1"],
    ["latency", "lognormal(5ms, 0.4) & more=less"],
  ] as const;
  const urlParams = {
    name: "consensus/split-vote",
    seed: "seed 7",
    set,
    at: "2.173s",
    event: "812",
    seen: "5s",
    select: "link.n1.n2",
    tab: "events",
    v: "0.1.0",
  };
  expect(parseRoute(runHash(urlParams), "")).toEqual({ page: "run", isFirst: false, ...urlParams });
});

test("routes packed links and saved runs", () => {
  expect(parseRoute("#/x/abc-_9", "a/b")).toEqual({ page: "link", packed: "abc-_9" });
  // A corrupted link is reported when it is unpacked.
  expect(parseRoute("#/x/", "a/b")).toEqual({ page: "link", packed: "" });
  expect(parseRoute("#/saved/run-1", "a/b")).toEqual({ page: "saved", id: "run-1" });
});

test("routes any other URL to the unknown page", () => {
  expect(parseRoute("#/gallery", "a/b")).toEqual({ page: "redirect", hash: "#/learn" });
  expect(parseRoute("#/sweep", "a/b")).toEqual({ page: "redirect", hash: "#/analyze" });
  expect(parseRoute("#/saved/", "a/b")).toEqual({ page: "redirect", hash: "#/work" });
  expect(parseRoute("#/courses/caches", "a/b")).toEqual({ page: "courses", name: "caches" });
  expect(parseRoute("#/docs/faults/partitions", "a/b")).toEqual({
    page: "docs",
    name: "faults",
    anchor: "partitions",
  });
  for (const hash of ["#/run/", "#/run/../../etc", "#/nowhere", "#/run/a b"]) {
    expect(parseRoute(hash, "a/b").page).toBe("unknown");
  }
});

test("resolves every URL that appears in the UI source", () => {
  const files = readdirSync("src/ui", { recursive: true, encoding: "utf8" }).filter((file) =>
    /\.tsx?$/.test(file),
  );
  const addresses = files.flatMap((file) =>
    Array.from(readFileSync(`src/ui/${file}`, "utf8").matchAll(/["`](#\/\w[^"`]*)/g), ([, urlParams]) =>
      urlParams!.replace(/\$\{.*/, "x"),
    ),
  );
  expect(addresses.length).toBeGreaterThan(30);
  expect(addresses.filter((urlParams) => parseRoute(urlParams, "").page === "unknown")).toEqual([]);
});

test.each([
  ["#/boundary/a/b?range=1..2", { page: "threshold", of: "a/b", query: "range=1..2" }],
  ["#/failures/a/b", { page: "fuzz", of: "a/b", query: "" }],
  ["#/kept/run-1", { page: "saved", id: "run-1" }],
  ["#/mistake/raft-1", { page: "exercise", id: "raft-1" }],
  ["#/path", { page: "course", packed: "" }],
  ["#/path/abc", { page: "course", packed: "abc" }],
  [
    "#/run/a/path?set=path=1&path=caches",
    { page: "run", isFirst: false, name: "a/path", set: [["path", "1"]], course: "caches" },
  ],
  ["#/sweep/a/b?keep=x&matter=true", { page: "sweep", of: "a/b", query: "constraint=x&sensitivity=true" }],
])("resolves the old URL %s", (hash, route) => {
  expect(parseRoute(hash, "")).toEqual(route);
});
