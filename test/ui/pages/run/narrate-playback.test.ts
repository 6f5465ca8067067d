import { afterEach, expect, test, vi } from "vitest";
import { narratePlayback } from "../../../../src/ui/pages/run/narrate-playback.ts";
import { RunData } from "../../../../src/session/analysis/run-data.ts";
import { startOfRun, usePlayhead } from "../../../../src/ui/run/state/playhead-store.ts";
import { useRun } from "../../../../src/ui/run/state/run-store.ts";
import { infoOf } from "../../../session/analysis/run-info.ts";
import { chunkOf } from "../../../session/analysis/records.ts";

let nowMs = 0;
let stop = (): void => {};

function heard(): string[] {
  vi.stubGlobal("performance", { now: () => nowMs });
  const info = infoOf(["n1", "n2"]);
  const data = new RunData(info);
  data.append({
    columns: chunkOf(Array.from({ length: 40 }, (_, event) => ({ timeUs: event * 100_000, node: 0 }))),
    notes: [5, 6, 20, 30].map((event) => ({
      node: event % 2,
      kind: "role",
      text: "leader",
      value: 1,
      event,
      timeUs: event * 100_000,
    })),
    history: [],
    violations: [],
  });
  useRun.setState({ info, data });
  usePlayhead.setState(startOfRun);
  const lines: string[] = [];
  stop = narratePlayback((line) => lines.push(line));
  return lines;
}

afterEach(() => {
  stop();
  vi.unstubAllGlobals();
  usePlayhead.setState(startOfRun);
  useRun.setState({ info: undefined, data: undefined });
});

test("announces events in order during playback and the remaining ones when it stops", () => {
  const lines = heard();
  usePlayhead.setState({ isPlaying: true });
  usePlayhead.setState({ event: 5 });
  usePlayhead.setState({ event: 6 });
  nowMs += 1_000;
  usePlayhead.setState({ event: 21 });
  expect(lines).toEqual(["0.500 seconds: n2 leads"]);
  nowMs += 2_000;
  usePlayhead.setState({ event: 22 });
  usePlayhead.setState({ event: 31 });
  usePlayhead.setState({ isPlaying: false });
  expect(lines.slice(1)).toEqual([
    "0.600 seconds: n1 leads. 2.000 seconds: n1 leads",
    "3.000 seconds: n1 leads",
  ]);
});

test("does not announce steps, seeks or a switch to another run", () => {
  const lines = heard();
  usePlayhead.setState({ event: 6 });
  usePlayhead.setState({ isPlaying: true });
  usePlayhead.setState({ event: 7 });
  usePlayhead.setState({ event: -1 });
  expect(lines).toEqual([]);
  usePlayhead.setState({ event: 5 });
  expect(lines).toEqual(["0.500 seconds: n2 leads"]);
});
