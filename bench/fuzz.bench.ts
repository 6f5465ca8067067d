import { startThreadExecutor } from "../src/cli/execution/threads.ts";
import {
  formatScenarioYaml,
  FUZZ_JOBS,
  reduce,
  runExperiment,
  runFuzzJob,
  fuzzTargetOf,
  TrialRunner,
  type Experiment,
  type FuzzFinding,
  type FuzzJobResult,
  type FuzzJob,
  type FuzzTarget,
} from "../src/experiments/index.ts";
import { loadPrograms, parseScenario } from "../src/scenario/index.ts";
import { isQuick } from "./measure.ts";
import { buildWorker } from "./models/built-worker.ts";
import { knownBadNames, withBugDisabled, withoutSchedule } from "./models/known-bad.ts";
import { reportFigure, reportTimes } from "./row.ts";

await loadPrograms();

/** Time limit for finding a program's bug on two threads. */
const TIME_LIMIT_MS = 60_000;

const runner = new TrialRunner();
const worker = await buildWorker("experiment");

await reportFindRate();
reportShrinkConvergence("transactional-dirty-read", "read-committed");
reportShrinkConvergence("transactional-moving-snapshot", "snapshot-isolation");

/** Fuzzes the known-bad programs without the schedules that expose their bugs. */
async function reportFindRate(): Promise<void> {
  const names = isQuick ? knownBadNames().slice(0, 5) : knownBadNames();
  const times: number[] = [];
  const missed: string[] = [];
  for (const name of names) {
    const startMs = performance.now();
    const isFound = await findsBug(fuzzTargetFor(name));
    times.push(performance.now() - startMs);
    if (!isFound) missed.push(name);
  }
  reportFigure({
    what: "known-bad programs whose bug lightcone fuzz finds within 60 s",
    value: names.length - missed.length,
    unit: `of ${names.length}`,
    atLeast: names.length,
    comparison: missed.join(", "),
  });
  reportTimes("time until the bug is found, two cores", times, { median: 5_000 });
}

/** Returns whether fuzzing finds the bug. A failure counts only if the fixed program passes the same trial. */
async function findsBug(target: FuzzTarget): Promise<boolean> {
  let index = 0;
  let isFound = false;
  const search: Experiment<FuzzJob, FuzzJobResult> = {
    isPipelined: true,
    progress: { runs: 0, expected: Infinity },
    next: () => (isFound ? [] : [{ campaign: { index: index++, seed: "1", trials: 16, target } }]),
    take(results) {
      isFound ||= results.some(
        (result) => "campaign" in result && result.campaign.findings.some(isCausedByBug),
      );
    },
  };
  const executor = startThreadExecutor(FUZZ_JOBS, { threads: 2, worker });
  await runExperiment(search, executor, { signal: AbortSignal.timeout(TIME_LIMIT_MS) });
  await executor.close();
  return isFound;
}

function isCausedByBug({ data }: FuzzFinding): boolean {
  return runner.run(withBugDisabled(data))?.result.verdict !== "valid";
}

/** Measures how often different failing cases for the same bug and check shrink to the same minimal scenario. */
function reportShrinkConvergence(name: string, check: string): void {
  const starts = isQuick ? 20 : 100;
  const target = fuzzTargetFor(name);
  const ends = new Map<string, number>();
  for (let index = 0, found = 0; found < starts; index++) {
    const response = runFuzzJob({ campaign: { index, seed: "1", trials: 16, target } }, runner);
    const finds = "campaign" in response ? response.campaign.findings : [];
    const finding = finds.find(({ property }) => property === check);
    if (finding === undefined) continue;
    found++;
    const text = formatScenarioYaml(
      reduce({ finding, requiredChecks: [finding.property], maxRuns: 4_000 }, runner).data,
    );
    ends.set(text, (ends.get(text) ?? 0) + 1);
  }
  reportFigure({
    what: `${name}: ${starts} failing starts that end in the same smallest scenario`,
    value: Math.max(...ends.values()) / starts,
    unit: "of them",
    atLeast: 0.95,
  });
}

function fuzzTargetFor(name: string): FuzzTarget {
  const scenario = parseScenario(withoutSchedule(name), `${name}.yaml`);
  if (!scenario.ok) throw new Error(`${name}: ${scenario.error[0]!.problem}`);
  return fuzzTargetOf(scenario.value);
}
