import type { RunInfo } from "../../../../session/index.ts";
import { countText, secondsText } from "../../../shared/format/time.ts";
import { phaseText } from "../../../views/common/role-look.ts";
import { goToMark } from "../../../views/bookmarks/go-to-mark.ts";
import { useMarks } from "../../../run/state/marks-store.ts";
import {
  MOMENT_KINDS,
  STORY_KINDS,
  type Moment,
  type MomentKind,
  type Moments,
} from "../../../run/data/moments.ts";
import { Operations, operationText, outcomeAt, type Operation } from "../../../run/data/operations.ts";
import { goToEvent } from "../../../run/state/go-to.ts";
import { playheadNow } from "../../../run/state/playhead-store.ts";
import { pause, seek } from "../../../run/state/player.ts";
import { runNow } from "../../../run/state/run-store.ts";
import { select } from "../../../run/state/selection-store.ts";
import type { PaletteItem } from "./item.ts";
import { placeOf } from "./place.ts";

/**
 * Limits on the items per kind, which keep the search fast enough for every keystroke. Only the most recently played
 * items are included, and rare kinds have the higher limit.
 */
const MOST_OF_A_KIND = 2_000;
const MOST_ORDINARY = 500;

/** Returns an item that seeks to the typed position, if it lies within the run. */
export function placeItems(search: string): PaletteItem[] {
  const place = placeOf(search);
  const { info, data } = runNow();
  if (place === undefined || info === undefined || data === undefined) return [];
  if ("event" in place) {
    if (place.event >= data.columns.length) return [];
    return [go("event", `Event ${countText(place.event)}`, "", () => goToEvent(place.event))];
  }
  if (place.timeUs > info.untilUs) return [];
  const title = `Go to ${secondsText(place.timeUs, 6)} s`;
  return [
    go("time", title, "", () => {
      pause();
      seek(place.timeUs);
    }),
  ];
}

/** Returns items for the nodes, links, bookmarks, key events, and operations in the part of the run played so far. */
export function runItems(): PaletteItem[] {
  const { info, data } = runNow();
  if (info === undefined || data === undefined) return [];
  const { event, seenEvent } = playheadNow();
  const nodes = info.nodes.map(({ name }, node) =>
    go("node", name, phaseText(data.nodes.at(node, event)), () => select({ kind: "node", node })),
  );
  const marks = useMarks
    .getState()
    .marks.map((mark) => go("mark", mark.name, secondsText(mark.timeUs), () => goToMark(mark)));
  const moments = MOMENT_KINDS.filter((kind) => kind !== "operation")
    .flatMap((kind) => newest(data.moments, kind, seenEvent))
    .sort((a, b) => b.event - a.event)
    .map((moment) =>
      go("moment", moment.text, secondsText(moment.timeUs), () => goToEvent(moment.event), moment.event),
    );
  return [
    ...nodes,
    ...linkItems(info.nodes),
    ...marks,
    ...moments,
    ...operationItems(data.operations.all, seenEvent),
  ];
}

/** Maximum number of nodes for which links are listed. In a larger cluster, the user selects a link from its node. */
const MOST_LINKED = 12;

function linkItems(nodes: RunInfo["nodes"]): PaletteItem[] {
  if (nodes.length > MOST_LINKED) return [];
  return nodes.flatMap(({ name }, from) =>
    nodes
      .slice(from + 1)
      .map((other, index) =>
        go("link", `${name} – ${other.name}`, "", () => select({ kind: "link", from, to: from + 1 + index })),
      ),
  );
}

function newest(moments: Moments, kind: MomentKind, seenEvent: number): Moment[] {
  const end = moments.rankFrom(kind, seenEvent + 1);
  const first = Math.max(0, end - (STORY_KINDS.includes(kind) ? MOST_OF_A_KIND : MOST_ORDINARY));
  return Array.from({ length: end - first }, (_, index) => moments.at(kind, first + index)!);
}

function operationItems(all: readonly Operation[], seenEvent: number): PaletteItem[] {
  const end = Operations.countUntil(all, seenEvent);
  return all
    .slice(Math.max(0, end - MOST_ORDINARY), end)
    .reverse()
    .map((operation) => {
      const outcome = outcomeAt(operation, seenEvent);
      const detail = `${outcome === "open" ? "waits" : outcome}, ${secondsText(operation.invokeUs)}`;
      const { index, invokeEvent } = operation;
      return go(
        "operation",
        operationText(operation, outcome),
        detail,
        () => goToEvent(invokeEvent, { kind: "operation", index }),
        index,
      );
    });
}

function go(kind: string, title: string, detail: string, run: () => void, at?: number): PaletteItem {
  return { id: `${kind} ${at ?? title}`, kind, title, detail, run };
}
