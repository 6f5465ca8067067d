import { readdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { parseRoute, runHash } from "../../../../src/ui/shared/navigation/route.ts";

test("routes an empty URL to the first scenario", () => {
  expect(parseRoute("", "a/b")).toEqual({ page: "lab", isFirst: true, name: "a/b" });
  expect(parseRoute("#/", "a/b")).toEqual({ page: "lab", isFirst: true, name: "a/b" });
});

test("round-trips a run URL with special characters", () => {
  const set = [
    ["network.loss", "0.1"],
    ["latency", "lognormal(5ms, 0.4) & more=less"],
  ] as const;
  const address = {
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
  expect(parseRoute(runHash(address), "")).toEqual({ page: "lab", isFirst: false, ...address });
});

test("routes packed links and saved runs", () => {
  expect(parseRoute("#/x/abc-_9", "a/b")).toEqual({ page: "link", packed: "abc-_9" });
  // A corrupted link is reported when it is unpacked.
  expect(parseRoute("#/x/", "a/b")).toEqual({ page: "link", packed: "" });
  expect(parseRoute("#/kept/run-1", "a/b")).toEqual({ page: "kept", id: "run-1" });
});

test("routes any other URL to the unknown page", () => {
  expect(parseRoute("#/gallery", "a/b")).toEqual({ page: "gallery" });
  for (const hash of ["#/run/", "#/run/../../etc", "#/nowhere", "#/run/a b", "#/kept/"]) {
    expect(parseRoute(hash, "a/b").page).toBe("unknown");
  }
});

test("resolves every URL that appears in the UI source", () => {
  const files = readdirSync("src/ui", { recursive: true, encoding: "utf8" }).filter((file) =>
    /\.tsx?$/.test(file),
  );
  const addresses = files.flatMap((file) =>
    Array.from(readFileSync(`src/ui/${file}`, "utf8").matchAll(/["`](#\/\w[^"`]*)/g), ([, address]) =>
      address!.replace(/\$\{.*/, "x"),
    ),
  );
  expect(addresses.length).toBeGreaterThan(30);
  expect(addresses.filter((address) => parseRoute(address, "").page === "unknown")).toEqual([]);
});
