import { wrap } from "comlink";
// vite answers with the address of the built worker.
// oxlint-disable-next-line import/default
import workerAddress from "../../../../workers/session.worker.ts?worker&url";
import type { SessionApi } from "../../../session/index.ts";
import { createAnswers } from "./answers.ts";
import { startWorker } from "./start-worker.ts";

/**
 * One worker and its proxy, held together: a proxy that is collected would close its worker's port.
 *
 *   run-controller ──▶ comlink ── postMessage ──▶ workers/session.worker.ts ──▶ createSession
 */
export interface Engine {
  /** The answer; undefined if the engine is stopped or dies first. Rejects with an error that the engine throws. */
  ask<T>(question: (api: SessionApi) => Promise<T>): Promise<T | undefined>;
  /** Ends the worker at once, whatever it is doing, and settles every open question. */
  stop(): void;
}

/** `onCrash` is called when the worker dies by itself; the engine is stopped by then. */
export function startEngine(onCrash: (message: string) => void): Engine {
  const worker = startWorker(workerAddress, "lightcone engine");
  // Every method of the session answers with a promise already, so its proxy has the very same type.
  const api = wrap(worker) as unknown as SessionApi;
  const answers = createAnswers();
  const stop = (): void => {
    worker.terminate();
    answers.end();
  };
  const crash = (message: string): void => {
    stop();
    onCrash(message);
  };
  worker.addEventListener("error", (event) => {
    event.preventDefault();
    crash(event.message || "the engine's worker could not be loaded");
  });
  worker.addEventListener("messageerror", () => crash("an answer of the engine could not be read"));
  return { ask: (question) => answers.await(question(api)), stop };
}
