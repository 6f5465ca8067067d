/**
 * The web worker that runs the engine for the web app. Depending on its name, it serves a session, the jobs of
 * experiments or a trace import. Separate scripts would each bundle a copy of the engine.
 */
import { expose } from "comlink";
import type { ExperimentWorker } from "../src/experiments/index.ts";
import { createSession } from "../src/session/index.ts";
import type { importBlobs } from "./traces.web.ts";

type Method = (...args: unknown[]) => unknown;

// Call `expose` immediately, because a worker drops the messages that arrive before it.
if (self.name === "lightcone trace import") expose(importTraces);
else
  expose(self.name === "lightcone experiment" ? experimentMethods() : createSession(() => performance.now()));

// The lock is held for life, so its release shows the page that this worker has died. Insecure contexts have no locks.
if ("locks" in navigator) {
  const heldLock = crypto.randomUUID();
  navigator.locks
    .request(heldLock, () => new Promise(() => postMessage({ heldLock })))
    .catch(() => undefined);
}

async function importTraces(...args: Parameters<typeof importBlobs>): ReturnType<typeof importBlobs> {
  return (await import("./traces.web.ts")).importBlobs(...args);
}

/** Returns the methods of an experiment worker. Each waits for the code to load. */
function experimentMethods(): object {
  const call = async (name: keyof ExperimentWorker, args: unknown[]): Promise<unknown> => {
    const { loadExperimentWorker } = await import("./experiment.web.ts");
    return ((await loadExperimentWorker())[name] as Method)(...args);
  };
  return new Proxy(
    {},
    {
      get:
        (_, name) =>
        (...args: unknown[]) =>
          call(name as keyof ExperimentWorker, args),
    },
  );
}
