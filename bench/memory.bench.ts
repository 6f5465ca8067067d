import { compile } from "../src/scenario/index.ts";
import { Timeline } from "../src/session/timeline.ts";
import { scaled } from "./measure.ts";
import { measureRetainedBytes } from "./models/retained-bytes.ts";
import { runQueue } from "./models/queueing.ts";
import { RAFT, raftWithKeys, runScenario, scenarioOf } from "./models/scenario.ts";
import { reportFigure } from "./row.ts";

const scenario = scenarioOf(RAFT);
const events = scaled(1_000_000);
runScenario(scenario, "1", "full", 100_000);
const full = measureRetainedBytes(() => runScenario(scenario, "1", "full", events));
reportFigure({
  what: "memory a million events: Raft, trace full, messages included",
  value: (full / events) * 1_000_000 * 1e-6,
  unit: "MB",
  atMost: 150,
});

runQueue(10_000);
const few = measureRetainedBytes(() => runQueue(scaled(200_000)));
const many = measureRetainedBytes(() => runQueue(scaled(2_000_000)));
reportFigure({
  what: "memory with metrics only: M/M/1, ten times as long",
  value: (many - few) / 1e6,
  unit: "MB more",
  atMost: 1,
  comparison: `${(few / 1e6).toFixed(2)} MB, then ${(many / 1e6).toFixed(2)} MB`,
});

/** Runs a scenario with checkpoints, as a session does. */
function runTimeline(keys: number, seconds: number): Timeline {
  const timeline = Timeline.start(compile(scenarioOf(raftWithKeys(keys, seconds))), "1");
  while (!timeline.advance(100_000));
  return timeline;
}

runTimeline(10, 2);
const fewKeys = measureRetainedBytes(() => runTimeline(10, 30));
const manyKeys = measureRetainedBytes(() => runTimeline(50_000, 30));
reportFigure({
  what: "memory with checkpoints: Raft, 50,000 keys instead of 10",
  value: manyKeys / fewKeys,
  unit: "times",
  atMost: 1.5,
  comparison: `${(fewKeys / 1e6).toFixed(0)} MB, then ${(manyKeys / 1e6).toFixed(0)} MB`,
});
