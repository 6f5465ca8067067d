import { saveRun, stateHash } from "../engine/run-controller.ts";
import { galleryText, scenarioName } from "../../shared/catalog/scenarios.ts";
import { currentRunOrigin, defaultSelection } from "./run-origin.ts";
import { runHash } from "../../shared/navigation/route.ts";
import { playheadNow } from "../state/playhead-store.ts";
import { runNow } from "../state/run-store.ts";
import type { LinkState } from "./link-state.ts";
import { capturePosition } from "./position.ts";
import { toReadable } from "./to-readable.ts";
import { linkHash } from "./write-link.ts";

/**
 * Captures the open run and the user's position. Returns undefined if no run is open, the playhead is waiting for the
 * simulation, or the playhead moves during the capture.
 */
export async function captureLinkState(): Promise<LinkState | undefined> {
  const { entry, lesson } = currentRunOrigin();
  const { info, phase } = runNow();
  if (info === undefined || phase !== "ready" || playheadNow().isProvisional) return undefined;
  const currentPosition = capturePosition();
  const [run, hash] = await Promise.all([saveRun(), stateHash(currentPosition.event ?? -1)]);
  const isMoved = playheadNow().event !== currentPosition.event || playheadNow().isProvisional;
  if (run === undefined || hash === undefined || isMoved) return undefined;
  const customLesson = entry === undefined ? lesson : undefined;
  return {
    run,
    position: { ...currentPosition, stateHash: hash },
    ...(customLesson === undefined ? {} : { lesson: customLesson }),
  };
}

/**
 * Like `captureLinkState`, but for use right after an edit. If the event at the playhead is not known yet, the position
 * contains only the time. The position never includes a state hash.
 */
export async function captureEditedState(): Promise<LinkState | undefined> {
  const { entry, lesson } = currentRunOrigin();
  const { event, ...rest } = capturePosition();
  const position = playheadNow().isProvisional || event === undefined ? rest : { ...rest, event };
  const run = await saveRun();
  if (run === undefined) return undefined;
  return { run, position, ...(entry !== undefined || lesson === undefined ? {} : { lesson }) };
}

/** Returns the shortest URL fragment for a state: human-readable if possible, and packed otherwise. */
export async function shortestHashFor(state: LinkState): Promise<string> {
  const { entry } = currentRunOrigin();
  const originalText = await galleryText(state.run.file);
  const { info, data } = runNow();
  if (originalText === state.run.text && state.lesson === undefined && info !== undefined) {
    const readable = toReadable(
      state,
      {
        name: scenarioName(state.run.file) ?? "",
        seed: entry?.seed,
        selection: defaultSelection(),
        nodes: info.nodes.map(({ name }) => name),
        beginsAtStart: entry?.view?.from === undefined,
      },
      data?.columns.lastAt(state.position.timeUs) === state.position.event,
    );
    if (readable !== undefined) return runHash(readable);
  }
  return linkHash(state, originalText);
}
