import { Cluster } from "../src/runtime/index.ts";
import { compile } from "../src/scenario/index.ts";
import { isQuick } from "./measure.ts";
import {
  addScriptPage,
  MILLION_EVENTS_SCENARIO,
  MILLION_EVENTS_MULTI_SYSTEM_SCENARIO,
  withBuiltApp,
  type BuiltApp,
} from "./models/built-app.ts";
import { heapsOf } from "./models/heap.ts";
import { scenarioOf } from "./models/scenario.ts";
import { reportFigure, reportMissing, reportTimes } from "./row.ts";

/** Measures the production session worker in Chromium on runs of a million events. */
if (!(await withBuiltApp(measure)))
  reportMissing("seek, edit, step back in a run of 1M events", "no browser");

async function measure(built: BuiltApp): Promise<void> {
  const page = await built.browser.newPage();
  await page.goto(await addScriptPage(built, "session", "bench/models/session-in-page.ts"));
  const call = <T>(name: string, ...args: readonly unknown[]): Promise<T> =>
    page.evaluate(`${name}(${args.map((arg) => JSON.stringify(arg)).join()})`);

  const workerUrl = `${built.url}assets/${built.workerFile}`;
  const many = await call<number>("openAndRun", workerUrl, MILLION_EVENTS_MULTI_SYSTEM_SCENARIO);
  const ofSystems = `in ${(many / 1e6).toFixed(2)}M events of three systems`;
  const limits = { seek: { median: 40, p99: 100 }, edit: { median: 100 } };
  reportTimes(
    `seek to a random time ${ofSystems}`,
    await call<number[]>("seek", isQuick ? 100 : 1000),
    limits.seek,
  );
  const edits = await call<number[]>("edit", isQuick ? 10 : 40, "store.leader");
  reportTimes(`edit → frame, in the middle ${ofSystems}`, edits, limits.edit);
  const events = await call<number>("openAndRun", workerUrl, MILLION_EVENTS_SCENARIO);
  const { workers } = await heapsOf(page);
  const run = `in a run of ${(events / 1e6).toFixed(2)}M events`;
  const seeks = await call<number[]>("seek", isQuick ? 100 : 1000);
  reportTimes(`seek to a random time ${run}`, seeks, limits.seek);
  reportTimes(`step back one event ${run}`, await call<number[]>("stepBack", isQuick ? 50 : 300));
  reportTimes(
    `edit → frame, in the middle ${run}`,
    await call<number[]>("edit", isQuick ? 10 : 40, "leader"),
    limits.edit,
  );
  const samples = forwardHashes(events, isQuick ? 5 : 20);
  reportFigure({
    what: "seeks that find another state than the forward run's",
    value: await call<number>("wrongHashes", samples),
    unit: `of ${samples.length}`,
    atMost: 0,
  });
  reportFigure({
    what: "worker's heap a million events: trace, messages, history, checkpoints",
    value: workers / events,
    unit: "MB",
    atMost: 150,
  });
}

/** Computes reference state hashes at random events with a forward-only run in Node. */
function forwardHashes(events: number, count: number): [event: number, hash: string][] {
  const scenario = scenarioOf(MILLION_EVENTS_SCENARIO);
  const cluster = Cluster.create(compile(scenario, scenario.seed), scenario.seed, "off");
  const samples = Array.from({ length: count }, () => Math.floor(Math.random() * events));
  return samples
    .toSorted((a, b) => a - b)
    .map((event): [number, string] => {
      cluster.run(Infinity, event + 1);
      return [event, cluster.stateHash()];
    })
    .toReversed();
}
