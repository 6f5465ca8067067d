import { parseDuration } from "../../../base/index.ts";
import { startEngine, type Engine } from "../../run/engine/engine.ts";
import { RunData, type RunInfo, type Summary } from "../../../session/index.ts";
import type { GalleryEntry } from "./entries.ts";
import { scenarioFile } from "../../shared/catalog/scenarios.ts";

/** A run simulated far enough for a preview, and the time window to draw. */
export interface PreviewRun {
  readonly info: RunInfo;
  readonly data: RunData;
  readonly fromUs: number;
  readonly toUs: number;
}

/** Length of the preview window before and after the fault, in multiples of the typical message latency. */
const LATENCIES_BEFORE = 8;
const LATENCIES_AFTER = 56;
/** Wall-clock limit for computing one preview. */
const TIME_LIMIT_MS = 1_500;
const ADVANCE_MS = 25;

let engine: Engine | undefined;
let refCount = 0;
let queue: Promise<unknown> = Promise.resolve();
const previewCache = new Map<string, PreviewRun | undefined>();

/**
 * Acquires the shared preview worker and returns a release function. The worker computes previews sequentially. It is
 * reference-counted and stops on the last release.
 */
export function acquirePreviewEngine(): () => void {
  refCount++;
  return () => {
    refCount--;
    if (refCount > 0) return;
    engine?.stop();
    engine = undefined;
    queue = Promise.resolve();
  };
}

/**
 * Computes a scenario's preview. Resolves to undefined if the scenario fails to run; the gallery then omits the
 * preview, and opening the scenario shows the error.
 *
 * @param beforeQuestion - Whether to show the period leading up to the lesson's question, if the question has a time.
 */
export function previewOf(
  entry: GalleryEntry,
  beforeQuestion: boolean,
  isWanted: () => boolean,
): Promise<PreviewRun | undefined> {
  const questionUs = beforeQuestion ? parsePositiveUs(entry.predict?.at) : undefined;
  const key = `${entry.name} ${questionUs}`;
  if (previewCache.has(key)) return Promise.resolve(previewCache.get(key));
  const result = queue.then(async () => {
    if (!isWanted()) return undefined;
    const run = await compute(entry, questionUs, isWanted).catch(() => undefined);
    if (isWanted()) previewCache.set(key, run);
    return run;
  });
  queue = result;
  return result;
}

/** Runs a scenario to completion and returns its summary, or undefined if it fails to run or is no longer wanted. */
export function summaryOf(entry: GalleryEntry, isWanted: () => boolean): Promise<Summary | undefined> {
  const run = async (): Promise<Summary | undefined> => {
    const opened = await open(entry, isWanted);
    if (opened === undefined) return undefined;
    while (isWanted()) {
      const progress = await opened.mine.send((api) => api.advance(ADVANCE_MS));
      if (progress === undefined) return undefined;
      if (progress.done || progress.budget !== undefined)
        return (await opened.mine.send((api) => api.evaluate()))?.summary;
    }
    return undefined;
  };
  const result = queue.then(run).catch(() => undefined);
  queue = result;
  return result;
}

async function open(
  entry: GalleryEntry,
  isWanted: () => boolean,
): Promise<{ mine: Engine; info: RunInfo } | undefined> {
  const file = await scenarioFile(entry.name);
  // If the user left the gallery while the file was loading, stop here. Otherwise this stale request would use the
  // engine started for a later visit.
  if (file === undefined || !isWanted()) return undefined;
  engine ??= startEngine(() => (engine = undefined));
  const mine = engine;
  const opened = await mine.send((api) => api.open(file));
  return opened?.ok === true ? { mine, info: opened.value } : undefined;
}

async function compute(
  entry: GalleryEntry,
  questionUs: number | undefined,
  isWanted: () => boolean,
): Promise<PreviewRun | undefined> {
  const opened = await open(entry, isWanted);
  if (opened === undefined) return undefined;
  const { mine, info } = opened;
  const data = new RunData(info);
  const faultUs = parsePositiveUs(entry.firstFault);
  const window = (): { fromUs: number; toUs: number } =>
    questionUs === undefined ? windowOf(data, faultUs) : windowBefore(data, questionUs);
  const endMs = performance.now() + TIME_LIMIT_MS;
  for (let isDone = false; !isDone && performance.now() < endMs;) {
    const progress = await mine.send((api) => api.advance(ADVANCE_MS));
    if (progress === undefined) return undefined;
    data.append(progress);
    isDone = progress.done || progress.budget !== undefined || progress.computedUs > window().toUs;
  }
  return { info, data, ...window() };
}

/**
 * Returns the time window around the first fault, falling back to the first election and then to the start of the run.
 */
function windowOf(data: RunData, focusUs: number | undefined): { fromUs: number; toUs: number } {
  const leader = data.keyEvents.at("leader", 0);
  const at = focusUs ?? leader?.timeUs ?? 0;
  const typicalLatencyUs = data.medianFlightUs;
  const isElection = focusUs === undefined && leader !== undefined;
  const fromUs = Math.max(0, at - typicalLatencyUs * (isElection ? LATENCIES_AFTER * 0.6 : LATENCIES_BEFORE));
  return { fromUs, toUs: fromUs + typicalLatencyUs * (LATENCIES_BEFORE + LATENCIES_AFTER) };
}

function windowBefore({ medianFlightUs }: RunData, toUs: number): { fromUs: number; toUs: number } {
  return { fromUs: Math.max(0, toUs - medianFlightUs * (LATENCIES_BEFORE + LATENCIES_AFTER)), toUs };
}

function parsePositiveUs(text: string | undefined): number | undefined {
  const duration = text === undefined ? undefined : parseDuration(text);
  return duration?.ok === true && duration.value > 0 ? duration.value : undefined;
}
