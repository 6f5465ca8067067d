import type { Frame, SessionApi } from "../../../session/index.ts";
import { startEngine, type Engine } from "./engine.ts";
import { runNow } from "../state/run-store.ts";

/** The UI's single engine. It starts with the first request and stops when the run is closed. */
let engine: Engine | undefined;
/**
 * Set when the engine's worker fails to start, throws, or dies. No requests are sent and no new engine is started until
 * `stopEngine` clears this flag.
 */
let hasFailed = false;
let onFailure: (message: string) => void = () => {};
let generation = 0;
let queue: { last: Promise<unknown> } = { last: Promise.resolve() };
/**
 * Settles when the most recent request to open a scenario has finished and the UI has applied the response. Undefined
 * if no such request is pending.
 */
let opening: Promise<unknown> | undefined;

type EngineRequest<T> = (api: SessionApi) => Promise<T>;

/** Sets the listener that is called if the engine throws or dies. The engine has already been stopped by then. */
export function onEngineFailure(listener: (message: string) => void): void {
  onFailure = listener;
}

/**
 * Invalidates pending requests to the engine. Called when a scenario is opened or closed. Tasks in the queue (see
 * `enqueue`) are canceled too, unless the same work was reopened.
 */
export function nextGeneration(isSameWork = false): void {
  generation++;
  if (!isSameWork) queue = { last: Promise.resolve() };
}

/**
 * Runs `task` after the earlier tasks for the open work. Everything that changes or saves the work goes through this
 * queue, so a task must not wait for a later one. Resolves to undefined if the work is closed or replaced first.
 */
export function enqueue<T>(task: () => Promise<T>): Promise<T | undefined> {
  const captured = queue;
  const result = captured.last.then(() => (captured === queue ? task() : undefined));
  captured.last = result.catch(() => undefined);
  return result;
}

/** Functions that apply what the user has typed into an editor without waiting for its debounce delay. */
export const debouncedEdits = new Set<() => Promise<unknown>>();

/** Resolves once all queued and debounced edits have been applied or rejected. */
export async function flushEdits(): Promise<void> {
  await queue.last;
  await Promise.all([...debouncedEdits].map((apply) => apply()));
  await queue.last;
}

/** Returns a token for the open scenario. Pass it to `isCurrent` to check whether that scenario is still open. */
export function currentGeneration(): number {
  return generation;
}

/** Returns false once the scenario has been closed or replaced. */
export function isCurrent(captured: number): boolean {
  return captured === generation;
}

/**
 * Runs `open` and makes `queryEngine` wait until it has finished. The engine switches to the new scenario before the UI
 * calls `nextGeneration`, so a query sent in between could reach the wrong scenario.
 */
export function whileOpening<T>(open: () => Promise<T>): Promise<T> {
  const captured = open().finally(() => {
    if (opening === captured) opening = undefined;
  });
  opening = captured;
  return captured;
}

/**
 * Like `sendToEngine`, but for a request about the open scenario. Returns undefined if that scenario is replaced before
 * the request is sent.
 */
export function queryEngine<T>(request: EngineRequest<T>): Promise<T | undefined> {
  return unlessReplaced(() => sendToEngine(request));
}

/** Runs `action` once no scenario is being opened, unless the open scenario has been replaced by then. */
export async function unlessReplaced<T>(action: () => Promise<T>): Promise<T | undefined> {
  const captured = generation;
  // oxlint-disable-next-line no-unmodified-loop-condition -- `whileOpening` changes it.
  while (opening !== undefined) await opening;
  return isCurrent(captured) ? action() : undefined;
}

/**
 * Sends a request to the engine regardless of which scenario is open. Never rejects. Instead, it resolves to undefined
 * in these cases:
 *
 * - The engine fails to start, throws, or dies. The UI then also ends the run.
 * - The engine is stopped with `stopEngine`.
 */
export async function sendToEngine<T>(request: EngineRequest<T>): Promise<T | undefined> {
  if (hasFailed) return undefined;
  let captured: Engine | undefined;
  try {
    captured = engine ??= startEngine(fail);
    return await captured.send(request);
  } catch (error) {
    if (captured === engine) fail(error instanceof Error ? error.message : String(error));
    return undefined;
  }
}

/** Returns false before the first request and after the run is closed. */
export const hasEngine = (): boolean => engine !== undefined;

export function stopEngine(): void {
  engine?.stop();
  engine = undefined;
  hasFailed = false;
}

function fail(message: string): void {
  stopEngine();
  hasFailed = true;
  onFailure(message);
}

/** Fetches the exact state of the displayed branch just after any event, independently of the playhead. */
export function frameAt(event: number): Promise<Frame | undefined> {
  const branch = runNow().info?.branch;
  return queryEngine((api) => api.frame({ event, ...(branch === undefined ? {} : { branch }) }));
}
