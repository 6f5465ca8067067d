import { expose } from "comlink";
import { createExperimentWorker } from "../src/experiments/index.ts";

/** The web worker for experiments with many runs. */
expose(createExperimentWorker(() => performance.now()));
