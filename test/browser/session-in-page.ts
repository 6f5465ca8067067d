import { wrap } from "comlink";
import type { ScenarioSource, SessionApi } from "../../src/session/index.ts";
import { mathDigest } from "./math-digest.ts";
import { toSummary, type RunSummary } from "./run-summary.ts";

/**
 * Runs a scenario in the production worker, as the web app does. The test that uses this file builds it into a separate
 * page and calls the functions that it exposes on `window`.
 */
async function runScenario(workerUrl: string, source: ScenarioSource): Promise<RunSummary> {
  engine ??= startEngine(workerUrl);
  const mine = engine;
  try {
    return await Promise.race([runToEnd(mine.session, source), mine.death]);
  } catch (error) {
    mine.worker.terminate();
    engine = undefined;
    throw error;
  }
}

interface Engine {
  readonly worker: Worker;
  readonly session: SessionApi;
  /** Rejects when the worker dies. */
  readonly death: Promise<never>;
}

/** The worker is reused until a scenario fails, because starting it takes longer than most runs. */
let engine: Engine | undefined;

function startEngine(workerUrl: string): Engine {
  const worker = new Worker(workerUrl, { type: "module" });
  const death = new Promise<never>((_, reject) => {
    worker.addEventListener("error", ({ message }) => reject(new Error(`the worker fails: ${message}`)));
  });
  return { worker, session: wrap(worker) as unknown as SessionApi, death };
}

async function runToEnd(session: SessionApi, source: ScenarioSource): Promise<RunSummary> {
  const opened = await session.open(source);
  if (!opened.ok) throw new Error(opened.error.map(({ problem }) => problem).join("; "));
  let progress = await session.advance(200);
  while (!progress.done && progress.budget === undefined) progress = await session.advance(200);
  return toSummary(progress.fingerprint ?? "none", progress.events, await session.evaluate());
}

Object.assign(window, { runScenario, mathDigest });
