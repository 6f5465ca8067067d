import { expect, test } from "vitest";
import type { RunReport } from "../../../../src/session/index.ts";
import { RunData } from "../../../../src/session/analysis/run-data.ts";
import { mostRelevantEvent } from "../../../../src/session/analysis/key-events/select-key-events.ts";
import { infoOf } from "../run-info.ts";
import { chunkOf } from "../records.ts";

const data = new RunData(infoOf(["n1", "n2"]));
data.append({
  columns: chunkOf(Array.from({ length: 50 }, (_, index) => ({ timeUs: index, node: 0 }))),
  notes: [{ node: 0, kind: "role", text: "leader", value: 1, event: 20, timeUs: 20 }],
  history: [],
  violations: [],
});

const reportWith = (...events: number[]): RunReport => ({
  summary: { status: "failed", title: "", detail: "", others: [] },
  done: true,
  requests: { started: 0, succeeded: 0, failed: 0 },
  operations: { invoke: 0, ok: 0, fail: 0, info: 0, inFlight: 0 },
  checks: events.map((event) => ({
    name: "linearizable",
    description: "",
    verdict: "invalid",
    why: "",
    event,
  })),
  claims: [],
  metrics: [],
  coverage: {},
});

test("opens a finished run at its first violation, or else at the last leader change", () => {
  expect(mostRelevantEvent(data, reportWith(40, 30))).toBe(30);
  expect(mostRelevantEvent(data, reportWith())).toBe(20);
  expect(mostRelevantEvent(new RunData(infoOf(["n1"])), undefined)).toBe(-1);
});
