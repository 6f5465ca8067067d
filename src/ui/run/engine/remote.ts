import { wrap, type Remote as Proxy } from "comlink";
import { startWorker } from "./start-worker.ts";

/** A worker for long-running tasks and a proxy for its API. */
export interface Remote<T> {
  readonly api: Proxy<T>;
  /** Rejects when the worker dies. Its pending requests never settle in that case. */
  readonly crashed: Promise<never>;
  /** Terminates the worker immediately. */
  stop(): void;
}

/** Starts a worker from its build URL. `name` identifies it in error messages. */
export function startRemote<T>(url: string, name: string): Remote<T> {
  const worker = startWorker(url, `lightcone ${name}`);
  const crashed = new Promise<never>((_, reject) => {
    worker.addEventListener("error", (event) => {
      event.preventDefault();
      reject(new Error(event.message || `the ${name}'s worker could not be loaded`));
    });
  });
  // Avoid an unhandled rejection if no caller is waiting when the worker dies.
  crashed.catch(() => undefined);
  return { api: wrap<T>(worker), crashed, stop: () => worker.terminate() };
}
