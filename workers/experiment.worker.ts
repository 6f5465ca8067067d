import { expose } from "comlink";
import { createExperimentWorker } from "../src/experiments/index.ts";
import { loadPrograms } from "../src/scenario/index.ts";

type Method = (...args: unknown[]) => unknown;

// A worker drops the messages that arrive before `expose` is called, so each call waits for the programs instead.
const methods = Object.entries(createExperimentWorker(() => performance.now())).map(
  ([name, method]: [string, Method]): [string, Method] => [
    name,
    (...args) => loadPrograms().then(() => method(...args)),
  ],
);

/** The web worker that runs the jobs of the web app's experiments. */
expose(Object.fromEntries(methods));
