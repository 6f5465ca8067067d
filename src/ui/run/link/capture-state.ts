import { saveRun, stateHash } from "../engine/run-controller.ts";
import { galleryText, scenarioName } from "../../shared/catalog/scenarios.ts";
import { currentRunOrigin, defaultSelection } from "./run-origin.ts";
import { runHash, type RunUrlParams } from "../../shared/navigation/route.ts";
import { playheadNow } from "../state/playhead-store.ts";
import { runNow } from "../state/run-store.ts";
import { DEFAULT_SAVED_VIEW, type LinkState, type SavedViewState } from "./link-state.ts";
import { capturePosition } from "./position.ts";
import { linkHash } from "./write-link.ts";
import type { Selection } from "../state/selection-store.ts";
import { versionOf, type ReadableUrlContext } from "./readable.ts";

/**
 * Captures the open run and the user's position. Returns undefined if no run is open, the playhead is waiting for the
 * simulation, or the playhead moves during the capture.
 */
export async function captureLinkState(): Promise<LinkState | undefined> {
  const { info, phase } = runNow();
  if (info === undefined || phase !== "ready" || playheadNow().isProvisional) return undefined;
  const currentPosition = capturePosition();
  const [run, hash] = await Promise.all([saveRun(), stateHash(currentPosition.event ?? -1)]);
  const isMoved = playheadNow().event !== currentPosition.event || playheadNow().isProvisional;
  if (run === undefined || hash === undefined || isMoved) return undefined;
  return toLinkState(run, { ...currentPosition, stateHash: hash });
}

/**
 * Captures the open run and the user's position right after an edit, without waiting for the edited run to be
 * simulated. It differs from `captureLinkState` in two ways:
 *
 * - If the simulation has not reached the playhead yet, the position has a time but no event index.
 * - The position omits the hash of the node states, which a link uses to verify that it reproduces the same run.
 */
export async function captureEditedState(): Promise<LinkState | undefined> {
  const run = await saveRun();
  const { event, ...rest } = capturePosition();
  const position = playheadNow().isProvisional || event === undefined ? rest : { ...rest, event };
  return run && toLinkState(run, position);
}

/**
 * Adds the user's own lesson. Omits the second run of a pair, which keeps the link short. Opening the scenario creates
 * that branch again.
 */
export function toLinkState(run: LinkState["run"], full: LinkState["position"]): LinkState {
  const { entry, lesson } = currentRunOrigin();
  const state = { run, position: full, ...(entry !== undefined || lesson === undefined ? {} : { lesson }) };
  const { compared, ...position } = full;
  const [only, ...others] = run.branches;
  const isImplied =
    only !== undefined && only.name === runNow().info?.pair?.sides[1].name && others.length === 0;
  const isInUse = run.shown !== 0 || (compared !== undefined && position.view.workspace !== "lesson");
  return isImplied && !isInUse ? { ...state, run: { ...run, branches: [] }, position } : state;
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

// Formats the state of a run as a human-readable URL. `readable.ts` parses it.

/**
 * Returns the human-readable URL parameters for a state. Returns undefined if they cannot express the state, for
 * example because the run has branches. The caller must then encode the whole state in an opaque link (`#/x/...`).
 *
 * @param isLast - Whether the position's event is the last event at its timestamp. If so, the time alone identifies it
 *   and the URL omits the event number.
 */
export function toReadable(
  { run, position }: LinkState,
  context: ReadableUrlContext,
  isLast: boolean,
): RunUrlParams | undefined {
  const { view, selection } = position;
  const isDefaultView = restOf(view) === restOf(DEFAULT_SAVED_VIEW);
  const { compared, marks, filter } = position;
  const isPlain = run.branches.length === 0 && [compared, marks, filter].every((one) => one === undefined);
  if (!isDefaultView || !isPlain) return undefined;
  const isDefaultSelection = JSON.stringify(selection) === JSON.stringify(context.selection);
  const isAtStart = position.event === -1 && position.timeUs === 0;
  return {
    name: context.name,
    ...(run.seed === context.seed ? {} : { seed: run.seed }),
    ...(run.set.length > 0 ? { set: run.set } : {}),
    ...(isAtStart && context.beginsAtStart !== false ? {} : { at: formatTimeParam(position.timeUs) }),
    ...(isAtStart || isLast || position.event === undefined ? {} : { event: String(position.event) }),
    ...(position.seenUs === undefined ? {} : { seen: formatTimeParam(position.seenUs) }),
    ...(isDefaultSelection ? {} : { select: formatSelection(selection, context.nodes) }),
    ...(view.workspace === undefined ? {} : { workspace: view.workspace }),
    ...(view.inspector === undefined ? {} : { inspector: view.inspector }),
    ...(view.editor === undefined ? {} : { editor: view.editor }),
    ...(view.tab === DEFAULT_SAVED_VIEW.tab ? {} : { tab: view.tab }),
    ...(view.models === undefined ? {} : { models: view.models }),
    ...(view.report === undefined ? {} : { report: view.report }),
    ...(view.step === undefined ? {} : { step: view.step }),
    ...(view.course === undefined ? {} : { course: view.course }),
    ...(view.hide === undefined ? {} : { hide: view.hide }),
    ...(view.group === undefined ? {} : { class: view.group }),
    ...(isAtStart ? {} : { v: versionOf(run.engine) }),
  };
}

/** Returns the part of a view that a human-readable URL cannot express. */
function restOf({ isFollowing, fromUs, spanUs }: SavedViewState): string {
  return JSON.stringify([isFollowing, fromUs, spanUs]);
}

function formatTimeParam(us: number): string {
  return `${us / 1e6}s`;
}

function formatSelection(selection: Selection, nodes: readonly string[]): string {
  switch (selection.kind) {
    case "none":
      return "none";
    case "node":
      return nodes[selection.node] ?? "none";
    case "group":
      return `group.${selection.name}`;
    case "link":
      return `link.${nodes[selection.from]}.${nodes[selection.to]}`;
    case "event":
      return `event.${selection.event}`;
    case "operation":
      return `operation.${selection.index}`;
  }
}

/** Returns a copy of a link's state that opens the run at time 0 in the same tab, with the default view settings. */
export function resetLinkPosition(state: LinkState): LinkState {
  const { workspace, report } = state.position.view;
  const { compared } = state.position;
  const view = {
    ...DEFAULT_SAVED_VIEW,
    ...(workspace === undefined ? {} : { workspace }),
    ...(report === undefined ? {} : { report }),
  };
  const position = { event: -1, timeUs: 0, selection: defaultSelection(), view };
  return { ...state, position: compared === undefined ? position : { ...position, compared } };
}
