import { RAFT, runScenario, scenarioOf } from "./scenario.ts";

const scenario = scenarioOf(RAFT);

/** Returns the wall-clock time, in seconds, to simulate `events` Raft events in the current runtime. */
export function raftSeconds(events: number): number {
  const start = performance.now();
  runScenario(scenario, "1", "off", events);
  return (performance.now() - start) / 1000;
}

// In a web worker, reply to each event count with the elapsed seconds.
if ("WorkerGlobalScope" in globalThis) {
  addEventListener("message", ({ data }: MessageEvent<number>) => postMessage(raftSeconds(data)));
  postMessage("ready");
}
