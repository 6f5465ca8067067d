import { expose } from "comlink";
import { createExperimentWorker } from "../src/experiments/index.ts";
import { loadPrograms, setHeapLimit } from "../src/scenario/index.ts";

// In Chromium, a tab and all of its workers share 4 GB of heap, and an experiment has up to four workers. Compressed
// pointers make objects about 40% smaller than the engine estimates.
setHeapLimit(1.2e9);

type Method = (...args: unknown[]) => unknown;

// Call `expose` immediately, because a worker drops the messages that arrive before it. Each method then waits for the
// programs to load.
const methods = Object.entries(createExperimentWorker(() => performance.now())).map(
  ([name, method]: [string, Method]): [string, Method] => [
    name,
    (...args) => loadPrograms().then(() => method(...args)),
  ],
);

/** The web worker that runs the jobs of the web app's experiments. */
expose(Object.fromEntries(methods));
