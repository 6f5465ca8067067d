import { wrap } from "comlink";
// Vite resolves this import to the URL of the built worker.
// oxlint-disable-next-line import/default
import workerAddress from "../../../../workers/session.worker.ts?worker&url";
import type { SessionApi } from "../../../session/index.ts";
import { createRequestTracker } from "./request-tracker.ts";
import { startWorker } from "./start-worker.ts";

/**
 * A worker and its proxy. They are held together because garbage-collecting the proxy would close the worker's port.
 *
 *   run-controller ──▶ comlink ── postMessage ──▶ workers/session.worker.ts ──▶ createSession
 */
export interface Engine {
  /** Sends a request. Resolves to undefined if the engine stops or dies first, and rejects if the engine throws. */
  send<T>(question: (api: SessionApi) => Promise<T>): Promise<T | undefined>;
  /** Terminates the worker immediately and settles every pending request. */
  stop(): void;
}

/** Starts the engine's worker. If it crashes, the engine is stopped and then `onCrash` is called. */
export function startEngine(onCrash: (message: string) => void): Engine {
  const worker = startWorker(workerAddress, "lightcone engine");
  // Every session method already returns a promise, so the proxy has the same type.
  const api = wrap(worker) as unknown as SessionApi;
  const tracker = createRequestTracker();
  const stop = (): void => {
    worker.terminate();
    tracker.end();
  };
  const crash = (message: string): void => {
    stop();
    onCrash(message);
  };
  worker.addEventListener("error", (event) => {
    event.preventDefault();
    crash(event.message || "the engine's worker could not be loaded");
  });
  worker.addEventListener("messageerror", () => crash("a response from the engine could not be read"));
  return { send: (request) => tracker.await(request(api)), stop };
}
