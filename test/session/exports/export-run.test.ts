import { describe, expect, it } from "vitest";
import { EXPORT_FORMATS, exportedName, exportRun } from "../../../src/session/exports/index.ts";
import { exportText, createExportInput } from "./export-input.ts";

const facts = createExportInput();

describe("an exported file", () => {
  it("is named after the scenario, seed and format", () => {
    expect(EXPORT_FORMATS.map((format) => exportedName(format, facts))).toEqual([
      "small.seed-7.perfetto.json",
      "small.seed-7.shiviz.log",
      "small.seed-7.otlp.json",
      "small.seed-7.jepsen.edn",
      "small.seed-7.events.csv",
      "small.seed-7.yaml",
      "small.seed-7.run.json",
    ]);
  });

  it("has a portable file name for any seed", () => {
    expect(exportedName("run", { ...facts, seed: "../a b\n#7" })).toBe("small.seed-..-a-b-7.run.json");
  });

  it.each(EXPORT_FORMATS)("is identical for identical runs: %s", (format) => {
    expect(exportText(format, createExportInput())).toBe(exportText(format, facts));
  });

  it("in the scenario format is the scenario text with the run's seed", () => {
    expect(exportText("scenario", facts)).toBe(`${facts.scenario.text}seed: 7\n`);
  });

  it("has its full content and MIME type", async () => {
    const { name, content } = await exportRun("otlp", facts);
    expect([name, content.type]).toEqual(["small.seed-7.otlp.json", "application/json"]);
    expect(await content.text()).toBe(exportText("otlp", facts));
  });
});
