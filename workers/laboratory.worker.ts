import { expose } from "comlink";
import { createExperimentWorker } from "../src/experiments/index.ts";

/** A thread for experiments of many runs. */
expose(createExperimentWorker(() => performance.now()));
