import { readFileSync } from "node:fs";
import { cpuMs, isQuick, scaled } from "./measure.ts";
import { requestsTo } from "./models/scenario.ts";
import { reportFigure } from "./row.ts";
import { createRun, loadPrograms, parseScenario } from "../src/scenario/index.ts";

await loadPrograms();

interface Cost {
  /** CPU time to run and compute the result, in seconds. Wall-clock time would depend on other load on the machine. */
  readonly seconds: number;
  /** Peak resident set size of the process, in MB. */
  readonly peakMb: number;
}

function measureRun(text: string, record: "full" | "metrics"): Cost {
  const parsed = parseScenario(text, "bench.yaml", {
    set: [["run.record", record]],
  });
  if (!parsed.ok) throw new Error(parsed.error.map(({ problem }) => problem).join("; "));
  const startMs = cpuMs();
  const run = createRun(parsed.value);
  let peak = 0;
  const sampleMemory = (): void => {
    peak = Math.max(peak, process.memoryUsage.rss());
  };
  while (run.advance({ maxEvents: run.cluster.events + 100_000 }) === "running") sampleMemory();
  run.result();
  sampleMemory();
  return { seconds: (cpuMs() - startMs) / 1000, peakMb: peak / 1e6 };
}

const requests = scaled(1_000_000);
const store = (count: number): string => requestsTo("single-node", count);
const first = measureRun(store(requests), "metrics");
const long = measureRun(store(requests * 10), "metrics");
const counted = measureRun(store(requests), "metrics");
const full = measureRun(store(requests), "full");
reportFigure({
  what: "a million requests to a store, counted: CPU time",
  value: first.seconds,
  unit: "s",
  atMost: isQuick ? 2 : 5,
  comparison: `again ${counted.seconds.toFixed(1)} s; recorded in full ${full.seconds.toFixed(1)} s`,
});
reportFigure({
  what: "the same: memory of the whole process",
  value: first.peakMb,
  unit: "MB",
  atMost: 150,
  comparison: `ten times as many requests ${long.peakMb.toFixed(0)} MB; recorded in full ${full.peakMb.toFixed(0)} MB`,
});

if (!isQuick) {
  const systems = measureRun(readFileSync("bench/scenarios/million-requests.yaml", "utf8"), "metrics");
  reportFigure({
    what: "a million requests to five systems, with an election and a failover",
    value: systems.seconds,
    unit: "s",
    comparison: `memory of the whole process ${systems.peakMb.toFixed(0)} MB`,
  });
}
