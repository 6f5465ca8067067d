import { wrap } from "comlink";
// oxlint-disable-next-line import/default
import workerUrl from "../../../../workers/session.worker.ts?worker&url";
import type { SessionApi } from "../../../session/index.ts";
import { startWorker } from "./start-worker.ts";

// Vite resolves this import to the URL of the built worker.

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
  const worker = startWorker(workerUrl, "lightcone engine");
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

/** Tracks pending requests to a worker. A terminated worker never responds, so `end` settles them all. */
export interface RequestTracker {
  /** Resolves to the response, or to undefined once `end` is called. Rejects if the request fails. */
  await<T>(answer: Promise<T>): Promise<T | undefined>;
  end(): void;
}

/**
 * Creates a request tracker. It avoids racing each request against one long-lived promise, because `Promise.race` would
 * then retain every response for the worker's lifetime.
 */
export function createRequestTracker(): RequestTracker {
  const pending = new Set<() => void>();
  let isEnded = false;
  return {
    await: (response) =>
      new Promise((resolve, reject) => {
        const abandon = (): void => resolve(undefined);
        if (isEnded) abandon();
        else pending.add(abandon);
        response.then(resolve, reject).finally(() => pending.delete(abandon));
      }),
    end: () => {
      isEnded = true;
      for (const abandon of pending) abandon();
      pending.clear();
    },
  };
}
