import {
  formatClientOperation,
  KEY_EVENT_KINDS,
  NARRATED_KINDS,
  Operations,
  outcomeAt,
  type KeyEvent,
  type KeyEventIndex,
  type KeyEventKind,
  type Operation,
  type RunInfo,
} from "../../../../session/index.ts";
import { formatInteger, formatSeconds } from "../../../shared/format/time.ts";
import { formatPhase } from "../../../views/common/role-style.ts";
import { goToBookmark } from "../../../views/bookmarks/bookmark-actions.ts";
import { useBookmarks } from "../../../run/state/bookmarks-store.ts";
import { goToEvent, pauseAt } from "../../../run/state/player.ts";
import { playheadNow } from "../../../run/state/playhead-store.ts";
import { runNow } from "../../../run/state/run-store.ts";
import { isHidden } from "../../../run/state/view-store.ts";
import { select } from "../../../run/state/selection-store.ts";
import type { SearchItem } from "../../../views/search/search-store.ts";
import { parseDuration } from "../../../../base/index.ts";
import {
  choicesFor,
  existingNow,
  chooseFault,
  inFlightTargets,
  linkTargets,
  MAX_LISTED_TARGETS,
} from "../../../views/inject/choices.ts";
import { fullFaultLabel, type FaultChoice } from "../../../views/inject/fault-entries.ts";
import { centerFaultMenu, type FaultTarget } from "../../../views/inject/fault-menu-store.ts";
import { groupsOf, isSystem } from "../../../run/data/groups.ts";
import { OUTCOME_LABELS } from "../../../views/common/outcome-labels.ts";

/**
 * Limits on how many events of each kind the search lists, so that it can run on every keystroke. The
 * latest events that playback has reached are kept.
 *
 * - `MAX_NOTABLE_ITEMS` applies to leader changes, role changes, annotations, faults, and violations.
 * - `MAX_ORDINARY_ITEMS` applies to frequent events, such as commits and client operations.
 */
const MAX_NOTABLE_ITEMS = 2_000;
const MAX_ORDINARY_ITEMS = 500;

/** Returns an item that seeks to the typed position, if it lies within the run. */
export function positionItems(search: string): SearchItem[] {
  const position = parseTypedPosition(search);
  const { info, data } = runNow();
  if (position === undefined || info === undefined || data === undefined) return [];
  if ("event" in position) {
    if (position.event >= data.columns.length) return [];
    return [
      createItem("event", `Event ${formatInteger(position.event)}`, "", () => goToEvent(position.event)),
    ];
  }
  if (position.timeUs > info.untilUs) return [];
  const title = `Go to ${formatSeconds(position.timeUs, 6)} s`;
  return [createItem("time", title, "", () => pauseAt(position.timeUs))];
}

/** Returns items for the nodes, links, bookmarks, key events, and operations in the part of the run played so far. */
export function runItems(): SearchItem[] {
  const { info, data } = runNow();
  if (info === undefined || data === undefined) return [];
  const { event, seenEvent } = playheadNow();
  const nodes = data.nodes
    .existing(info.nodes.keys(), event)
    .map((node) =>
      createItem("node", info.nodes[node]!.name, formatPhase(data.nodes.at(node, event)), () =>
        select({ kind: "node", node }),
      ),
    );
  const marks = useBookmarks
    .getState()
    .marks.map((mark) =>
      createItem("bookmark", mark.name, formatSeconds(mark.timeUs), () => goToBookmark(mark)),
    );
  const keyEvents = KEY_EVENT_KINDS.filter((kind) => kind !== "operation")
    .flatMap((kind) => newest(data.keyEvents, kind, seenEvent))
    .sort((a, b) => b.event - a.event)
    .map(({ text, timeUs, event: at }) =>
      createItem("key event", text, formatSeconds(timeUs), () => goToEvent(at), at),
    );
  return [
    ...nodes,
    ...linkItems(info.nodes),
    ...marks,
    ...keyEvents,
    ...operationItems(data.operations.all, seenEvent),
  ];
}

/** Maximum number of nodes for which links are listed. In a larger cluster, the user selects a link from its node. */
const MAX_NODES_FOR_LINKS = 12;

function linkItems(nodes: RunInfo["nodes"]): SearchItem[] {
  if (nodes.length > MAX_NODES_FOR_LINKS) return [];
  return nodes.flatMap(({ name }, from) =>
    nodes
      .slice(from + 1)
      .map((other, index) =>
        createItem("link", `${name} – ${other.name}`, "", () =>
          select({ kind: "link", from, to: from + 1 + index }),
        ),
      ),
  );
}

function newest(keyEvents: KeyEventIndex, kind: KeyEventKind, seenEvent: number): KeyEvent[] {
  const end = keyEvents.rankFrom(kind, seenEvent + 1);
  const first = Math.max(0, end - (NARRATED_KINDS.includes(kind) ? MAX_NOTABLE_ITEMS : MAX_ORDINARY_ITEMS));
  return Array.from({ length: end - first }, (_, index) => keyEvents.at(kind, first + index)!);
}

function operationItems(all: readonly Operation[], seenEvent: number): SearchItem[] {
  const end = Operations.countUntil(all, seenEvent);
  return all
    .slice(Math.max(0, end - MAX_ORDINARY_ITEMS), end)
    .reverse()
    .map((operation) => {
      const outcome = outcomeAt(operation, seenEvent);
      const detail = `${OUTCOME_LABELS[outcome]}, ${formatSeconds(operation.invokeUs)}`;
      const { index, invokeEvent } = operation;
      return createItem(
        "operation",
        formatClientOperation(operation, outcome),
        detail,
        () => goToEvent(invokeEvent, { kind: "operation", index }),
        index,
      );
    });
}

/** @param at - Tells items with the same title apart. */
export function createItem(
  kind: string,
  title: string,
  detail: string,
  run: () => void,
  at?: number | string,
): SearchItem {
  return { id: `${kind} ${at ?? title}`, kind, title, detail, run };
}

/** A position in the run, as typed by the user. */
export type TypedPosition = { readonly timeUs: number } | { readonly event: number };

/** Parses a time (`2.1s`, `2.1`, `120ms`) or an event number (`#12,431`). Returns undefined for any other text. */
export function parseTypedPosition(text: string): TypedPosition | undefined {
  const typed = text.trim();
  const number = /^#\s*(\d[\d,]*)$/.exec(typed)?.[1];
  if (number !== undefined) return { event: Number(number.replaceAll(",", "")) };
  if (/^\d+(\.\d+)?$/.test(typed)) return { timeUs: Number(typed) * 1e6 };
  if (!/^[\d.]/.test(typed)) return undefined;
  const duration = parseDuration(typed);
  return duration.ok && duration.value >= 0 ? { timeUs: duration.value } : undefined;
}

/** Returns every fault that can be injected at the playhead, as listed in the node, link, and message menus. */
export function faultItems(): SearchItem[] {
  const { info } = runNow();
  if (info === undefined || isHidden("changes")) return [];
  const names = info.nodes.map(({ name }) => name);
  const nodesOf = (kind: string): FaultTarget[] =>
    existingNow([...info.nodes.keys()])
      .flatMap((node) => (info.nodes[node]!.kind === kind ? [{ kind: "node" as const, node }] : []))
      .slice(0, MAX_LISTED_TARGETS);
  const systems = groupsOf(info.nodes).filter(isSystem);
  const targets: FaultTarget[] = [
    ...systems.map(({ name }) => ({ kind: "system" as const, name })),
    ...nodesOf("replica"),
    ...nodesOf("client"),
    ...linkTargets(info.nodes),
    ...inFlightTargets().map((flight) => ({ kind: "message" as const, ...flight })),
  ];
  const choices: FaultChoice[] = [
    ...targets.flatMap((target) => choicesFor(target, names).flat()),
    { label: "Heal all", yaml: "heal: all" },
  ];
  // Deduplicate by label, since many menus offer to heal the network.
  const byTitle = new Map(choices.map((choice) => [fullFaultLabel(choice), choice]));
  return Array.from(byTitle, ([title, choice]) =>
    createItem("fault", title, "", () => {
      centerFaultMenu();
      chooseFault(choice);
    }),
  );
}
