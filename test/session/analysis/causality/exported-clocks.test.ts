import { expect, it } from "vitest";
import { VectorClocks } from "../../../../src/session/exports/export-run.ts";
import { LogicalTime } from "../../../../src/session/analysis/causality/logical-time.ts";
import { RunData } from "../../../../src/session/analysis/run-data.ts";
import { createExportInput } from "../../exports/export-input.ts";
import { infoOf } from "../run-info.ts";

it("exports the same vector clocks to ShiViz as the UI shows, plus an entry for faults", () => {
  const { cluster, trace } = createExportInput();
  const names = cluster.nodes.map(({ name }) => name);
  const data = new RunData(infoOf(names));
  data.append({ columns: trace.columns(0), notes: [], history: [], violations: [] });
  const shown = new LogicalTime(data, names.length);
  shown.extend();
  const exported = new VectorClocks(trace, names.length);
  let compared = 0;
  for (let event = 0; event < trace.length; event++) {
    const clock = exported.next();
    const vector = shown.vector(event);
    if (vector === undefined) continue;
    expect([...clock!].slice(0, names.length)).toEqual(vector);
    compared++;
  }
  expect(compared).toBeGreaterThan(500);
});
