/** Formats the state of a run as a human-readable URL. `readable.ts` parses it. */
import type { RunUrlParams } from "../../shared/navigation/route.ts";
import type { Selection } from "../state/selection-store.ts";
import { DEFAULT_SAVED_VIEW, type SavedViewState, type LinkState } from "./link-state.ts";
import { classOptionsOf, versionOf, type ReadableUrlContext } from "./readable.ts";

/**
 * Returns the human-readable URL parameters for a state, or undefined if the state requires a packed link.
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
    ...(view.tab === DEFAULT_SAVED_VIEW.tab ? {} : { tab: view.tab }),
    ...(view.models === undefined ? {} : { models: view.models }),
    ...(view.course === undefined ? {} : { course: view.course }),
    ...(view.hide === undefined ? {} : { hide: view.hide }),
    ...(view.group === undefined ? {} : { class: view.group }),
    ...(isAtStart ? {} : { v: versionOf(run.engine) }),
  };
}

/** Returns the part of a view that a human-readable URL cannot express. */
function restOf(view: SavedViewState): string {
  return JSON.stringify({ ...view, tab: "", models: undefined, ...classOptionsOf({}) });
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
