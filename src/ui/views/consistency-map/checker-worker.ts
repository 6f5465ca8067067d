// Vite resolves this import to the URL of the built worker.
// oxlint-disable-next-line import/default
import workerAddress from "../../../../workers/judge.worker.ts?worker&url";
import type { LevelChecker } from "../../../checkers/index.ts";
import { startRemote, type Remote } from "../../run/engine/remote.ts";

/**
 * Starts the checker's worker and returns its proxy.
 *
 *     caller ──▶ Comlink ── postMessage ──▶ worker ──▶ `createLevelChecker`
 */
export const startCheckerWorker = (): Remote<LevelChecker> => startRemote(workerAddress, "judge");
