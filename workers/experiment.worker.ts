import { expose } from "comlink";
import { createExperimentWorker } from "../src/experiments/index.ts";

/** The web worker that runs the jobs of the web app's experiments. */
expose(createExperimentWorker(() => performance.now()));
