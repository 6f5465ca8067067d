import { err, ok, parseDuration, type Result } from "../../../base/index.ts";
import type { RunUrlParams } from "../../shared/navigation/route.ts";
import type { Selection } from "../state/selection-store.ts";
import { INSPECTOR_TABS, LESSON_STEPS, WORKSPACE_TABS } from "../state/view-store.ts";
import { DEFAULT_SAVED_VIEW, type SavedViewState, type RunPosition } from "./link-state.ts";

/**
 * This module parses human-readable URLs, such as `#/run/consensus/split-vote?seed=42&at=2.1s`. They name a gallery
 * scenario, its parameter values, and a position in the run. Branches, bookmarks, and customized views need an opaque
 * link (`#/x/...`) instead.
 */

/** Gallery metadata for the scenario, and the names of its nodes. */
export interface ReadableUrlContext {
  readonly name: string;
  /**
   * The seed that the gallery scenario uses if the URL specifies none. Undefined if the run is not from the gallery.
   */
  readonly seed: string | undefined;
  /** The initial selection. */
  readonly selection: Selection;
  readonly nodes: readonly string[];
  /**
   * Whether a URL without a time opens the run at time 0. False if the scenario sets a start time for playback
   * (`view.from`).
   */
  readonly beginsAtStart?: boolean;
}

/** Extracts the tabs and the teaching options from a URL. An unknown tab falls back to the default. */
export function viewOf(urlParams: Partial<RunUrlParams>): SavedViewState {
  const { tab = DEFAULT_SAVED_VIEW.tab, models, report, course, hide } = urlParams;
  const workspace = WORKSPACE_TABS.find((name) => name === urlParams.workspace);
  const inspector = INSPECTOR_TABS.find((name) => name === urlParams.inspector);
  return {
    ...DEFAULT_SAVED_VIEW,
    tab,
    models,
    report,
    course,
    hide,
    group: urlParams.class,
    step: LESSON_STEPS.find((name) => name === urlParams.step),
    ...(workspace === undefined ? {} : { workspace }),
    ...(inspector === undefined ? {} : { inspector }),
    ...(urlParams.editor === "yaml" ? { editor: "yaml" } : {}),
  };
}

/** Returns whether the URL specifies a playhead position, a selection, or a view, in addition to which run to open. */
export function specifiesPosition({ at, event, seen, select, tab, models }: RunUrlParams): boolean {
  return [at, event, seen, select, tab, models].some((value) => value !== undefined);
}

/**
 * Parses the playhead position, selection, and view from a human-readable URL. If the URL has no `select` parameter,
 * the result uses the `selection` argument.
 */
export function fromReadable(
  { at, event, seen, select, ...rest }: RunUrlParams,
  { selection, nodes }: Pick<ReadableUrlContext, "selection" | "nodes">,
): Result<RunPosition, string> {
  const timeUs = at === undefined ? ok(0) : parseTime(at);
  if (!timeUs.ok) return timeUs;
  const seenUs = seen === undefined ? ok(undefined) : parseTime(seen);
  if (!seenUs.ok) return seenUs;
  if (event !== undefined && !/^\d{1,15}$/.test(event)) return err(`"${event}" is not an event number`);
  const selected = select === undefined ? selection : parseSelection(select, nodes);
  if (selected === undefined) return err(`cannot select "${select}": it is not part of this run`);
  return ok({
    timeUs: timeUs.value,
    ...(event === undefined ? (at === undefined ? { event: -1 } : {}) : { event: Number(event) }),
    ...(seenUs.value === undefined ? {} : { seenUs: seenUs.value }),
    selection: selected,
    view: viewOf(rest),
  });
}

/** Extracts the version from an engine ID: `lightcone/0.1.0` becomes `0.1.0`. */
export function versionOf(engine: string): string {
  return engine.replace(/^lightcone\//, "");
}

function parseTime(text: string): Result<number, string> {
  const us = parseDuration(text);
  if (us.ok && us.value >= 0) return us;
  return err(us.ok ? `the time "${text}" must not be negative` : us.error.problem);
}

function parseSelection(value: string, nodes: readonly string[]): Selection | undefined {
  const node = nodes.indexOf(value);
  if (node >= 0) return { kind: "node", node };
  if (value === "none") return { kind: "none" };
  const [kind, ...rest] = value.split(".");
  const [first = "", second = ""] = rest;
  if (kind === "group") return { kind, name: rest.join(".") };
  const number = /^\d{1,15}$/.test(first) ? Number(first) : undefined;
  if (kind === "event" && number !== undefined) return { kind: "event", event: number };
  if (kind === "operation" && number !== undefined) return { kind: "operation", index: number };
  const [from, to] = [nodes.indexOf(first), nodes.indexOf(second)];
  return kind === "link" && from >= 0 && to >= 0 ? { kind: "link", from, to } : undefined;
}
