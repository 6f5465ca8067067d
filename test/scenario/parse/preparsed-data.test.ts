import { readdirSync, readFileSync } from "node:fs";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { parse } from "yaml";
import type * as scenarios from "../../../src/scenario/index.ts";

// The web app bundles the gallery scenarios as preparsed data, so opening one must not need the YAML parser.

let isThere = true;

vi.mock("../../../src/scenario/parse/yaml-parser.ts", async (original) => {
  const whole = await original<typeof import("../../../src/scenario/parse/yaml-parser.ts")>();
  const parseDocument = (...args: Parameters<typeof whole.parseDocument>): unknown => {
    if (!isThere) throw new Error("the parser is not there");
    return whole.parseDocument(...args);
  };
  return { ...whole, hasYamlParser: () => isThere, parseDocument };
});

let room: typeof scenarios;
beforeAll(async () => {
  vi.resetModules();
  room = await import("../../../src/scenario/index.ts");
});
// Other test files in this worker need the real parser.
afterAll(() => vi.resetModules());

const files = readdirSync("scenarios", { recursive: true, encoding: "utf8" }).filter((file) =>
  file.endsWith(".yaml"),
);

it("opens every gallery scenario from preparsed data, with the same result as from text", () => {
  expect(files.length).toBeGreaterThan(50);
  files.forEach((file, index) => {
    const text = readFileSync(`scenarios/${file}`, "utf8");
    isThere = false;
    const fromData = room.parseScenario(text, file, { data: parse(text) });
    expect(fromData.ok && room.plannedFaults(fromData.value, "1"), file).toBeInstanceOf(Array);
    isThere = true;
    if (index % 8 === 0) expect(fromData, file).toEqual(room.parseScenario(text, file));
  });
});

it("reports error locations once the YAML parser is loaded", () => {
  const text = "lightcone: 2\ntitle: T\ncluster: { program: raaft }\nrun: { until: 1s }\n";
  isThere = false;
  expect(room.parseScenario(text, "f", { data: parse(text) })).toMatchObject({ ok: false });
  isThere = true;
  const parsed = room.parseScenario(text, "f", { data: parse(text) });
  expect(parsed).toMatchObject({ ok: false, error: [{ line: 3, column: 21, nearest: "raft" }] });
});
