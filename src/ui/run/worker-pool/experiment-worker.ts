// Vite resolves this import to the URL of the built worker.
// oxlint-disable-next-line import/default
import workerAddress from "../../../../workers/laboratory.worker.ts?worker&url";
import type { ExperimentWorker } from "../../../experiments/index.ts";
import { startRemote, type Remote } from "../engine/remote.ts";

/** Starts an experiment worker and returns its proxy. */
export const startExperimentWorker = (): Remote<ExperimentWorker> => startRemote(workerAddress, "laboratory");
