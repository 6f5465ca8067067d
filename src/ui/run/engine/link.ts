import type { SessionApi } from "../../../session/index.ts";
import { startEngine, type Engine } from "./engine.ts";

/** The one engine of the page: started with the first question, ended when the run is left. */
let engine: Engine | undefined;
/** After a failure nothing is asked, and no engine started, until `stopEngine` clears it. */
let hasFailed = false;
let onFailure: (message: string) => void = () => {};
let turn = 0;
/** Settles when the page has handled the last request to open a document; undefined if none is pending. */
let opening: Promise<unknown> | undefined;

type Question<T> = (api: SessionApi) => Promise<T>;

/** Sets the listener that is called after the engine threw or died. The engine is gone by then. */
export function onEngineFailure(listener: (message: string) => void): void {
  onFailure = listener;
}

/** Invalidates pending requests to the engine. Called when a document is opened or closed. */
export function newTurn(): void {
  turn++;
}

/** Identifies the open document; `isCurrent` tells later whether it still is open. */
export function currentTurn(): number {
  return turn;
}

/** False once another document was opened, or this one was left. */
export function isCurrent(mine: number): boolean {
  return mine === turn;
}

/**
 * Runs `open`, which may replace the engine's document and then calls `newTurn`. Until it finishes, the page and the engine
 * can have different documents, so `ask` waits.
 */
export function whileOpening<T>(open: () => Promise<T>): Promise<T> {
  const mine = open().finally(() => {
    if (opening === mine) opening = undefined;
  });
  opening = mine;
  return mine;
}

/** Like `send`, for a question about the document on the page. Returns undefined if another document replaces it first. */
export async function ask<T>(question: Question<T>): Promise<T | undefined> {
  const mine = turn;
  // oxlint-disable-next-line no-unmodified-loop-condition -- `whileOpening` changes it.
  while (opening !== undefined) await opening;
  return isCurrent(mine) ? send(question) : undefined;
}

/**
 * Asks the engine, whichever document it has. Always settles: undefined if the engine cannot be started, is stopped, throws or dies before it has
 * answered. All but the second end the run on the page.
 */
export async function send<T>(question: Question<T>): Promise<T | undefined> {
  if (hasFailed) return undefined;
  let mine: Engine | undefined;
  try {
    mine = engine ??= startEngine(fail);
    return await mine.ask(question);
  } catch (error) {
    if (mine === engine) fail(error instanceof Error ? error.message : String(error));
    return undefined;
  }
}

/** False before the first question, and after the run was left. */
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
