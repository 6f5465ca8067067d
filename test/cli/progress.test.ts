import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { Progress, RunProgress } from "../../src/cli/output/progress.ts";

const { isTTY } = process.stderr;

beforeEach(() => {
  process.stderr.isTTY = true;
});

afterEach(() => {
  process.stderr.isTTY = isTTY;
  vi.restoreAllMocks();
});

it("a run whose virtual time stands still is measured by its budget of events", () => {
  const said: string[] = [];
  const clock = vi.spyOn(performance, "now").mockReturnValue(0);
  vi.spyOn(process.stderr, "write").mockImplementation((text) => said.push(String(text)) > 0);
  const progress = new RunProgress(1_000);
  const at = (ms: number, nowUs: number, events: number): void => {
    clock.mockReturnValue(ms);
    progress.update({ nowUs, events, spec: { untilUs: 100 } });
  };
  at(10_000, 50, 100);
  at(20_000, 50, 400);
  at(40_000, 50, 800);
  expect(said.map((line) => /(\d+)%.*about (\d+) s/.exec(line)?.slice(1))).toEqual([
    ["50", "10"],
    ["40", "30"],
    ["80", "10"],
  ]);
});

it("nothing is said where stderr is no terminal", () => {
  process.stderr.isTTY = false;
  const clock = vi.spyOn(performance, "now").mockReturnValue(0);
  const write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  const progress = new Progress();
  clock.mockReturnValue(60_000);
  progress.update(1, 2, "runs", 1);
  progress.end();
  expect(write).not.toHaveBeenCalled();
});

it("work whose end nobody knows tells how long it has taken, and may take", () => {
  const said: string[] = [];
  const clock = vi.spyOn(performance, "now").mockReturnValue(0);
  vi.spyOn(process.stderr, "write").mockImplementation((text) => said.push(String(text)) > 0);
  const progress = new Progress();
  for (const ms of [900, 12_500]) {
    clock.mockReturnValue(ms);
    progress.wait("checking a.edn", 60);
  }
  progress.end();
  expect(said).toEqual(["\r\x1b[Kchecking a.edn  12 s of at most 60 s", "\r\x1b[K"]);
});
