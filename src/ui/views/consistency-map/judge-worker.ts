// Vite resolves this import to the URL of the built worker.
// oxlint-disable-next-line import/default
import workerAddress from "../../../../workers/judge.worker.ts?worker&url";
import type { LevelJudge } from "../../../checkers/index.ts";
import { startRemote, type Remote } from "../../run/engine/remote.ts";

/**
 * Starts the checker's worker and returns its proxy.
 *
 *     caller ──▶ Comlink ── postMessage ──▶ worker ──▶ `createLevelJudge`
 */
export const startJudge = (): Remote<LevelJudge> => startRemote(workerAddress, "judge");
