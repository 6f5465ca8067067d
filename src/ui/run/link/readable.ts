import { err, ok, parseDuration, type Result } from "../../../base/index.ts";
import type { RunAddress } from "../../shared/navigation/route.ts";
import type { Selection } from "../state/selection-store.ts";
import { usualView, type KeptView, type Place } from "./link-state.ts";

/**
 * Addresses that people can read and write: a scenario of the gallery, values of its parameters, and a moment. What has
 * branches or marks, or shows more than one tab in its usual arrangement, needs a packed link.
 */

/** The gallery's words about the scenario, and the names of its nodes. */
export interface Known {
  readonly name: string;
  /** The document's own seed. */
  readonly seed: string | undefined;
  /** The selection that a reader starts with. */
  readonly selection: Selection;
  readonly nodes: readonly string[];
  /** The run is opened at its start unless an address says otherwise. */
  readonly beginsAtStart?: boolean;
}

/** What a link says beyond the run and the place in it: for a path of lessons, or a class. */
export function prepared(address: Partial<RunAddress>): Pick<KeptView, "path" | "hide" | "group"> {
  return { path: address.path, hide: address.hide, group: address.class };
}

/** Whether the address says more than which run to open. */
export function namesPlace({ at, event, seen, select, tab, models }: RunAddress): boolean {
  return [at, event, seen, select, tab, models].some((word) => word !== undefined);
}

/** `usual`: what is selected when the address does not say. */
export function fromReadable(
  { at, event, seen, select, tab = usualView.tab, models, ...rest }: RunAddress,
  { selection, nodes }: Pick<Known, "selection" | "nodes">,
): Result<Place, string> {
  const timeUs = at === undefined ? ok(0) : timeOf(at);
  if (!timeUs.ok) return timeUs;
  const seenUs = seen === undefined ? ok(undefined) : timeOf(seen);
  if (!seenUs.ok) return seenUs;
  if (event !== undefined && !/^\d{1,15}$/.test(event))
    return err(`"${event}" is not the number of an event`);
  const selected = select === undefined ? selection : selectionOf(select, nodes);
  if (selected === undefined) return err(`there is nothing called "${select}" to select`);
  return ok({
    timeUs: timeUs.value,
    ...(event === undefined ? (at === undefined ? { event: -1 } : {}) : { event: Number(event) }),
    ...(seenUs.value === undefined ? {} : { seenUs: seenUs.value }),
    selection: selected,
    view: { ...usualView, tab, ...(models === undefined ? {} : { models }), ...prepared(rest) },
  });
}

/** `lightcone/0.1.0` → `0.1.0`. */
export function versionOf(engine: string): string {
  return engine.replace(/^lightcone\//, "");
}

function timeOf(text: string): Result<number, string> {
  const us = parseDuration(text);
  if (us.ok && us.value >= 0) return us;
  return err(us.ok ? `"${text}" is before the start` : us.error.problem);
}

function selectionOf(word: string, nodes: readonly string[]): Selection | undefined {
  const node = nodes.indexOf(word);
  if (node >= 0) return { kind: "node", node };
  if (word === "none") return { kind: "none" };
  const [kind, ...rest] = word.split(".");
  const [first = "", second = ""] = rest;
  if (kind === "group") return { kind, name: rest.join(".") };
  const number = /^\d{1,15}$/.test(first) ? Number(first) : undefined;
  if (kind === "event" && number !== undefined) return { kind: "event", event: number };
  if (kind === "operation" && number !== undefined) return { kind: "operation", index: number };
  const [from, to] = [nodes.indexOf(first), nodes.indexOf(second)];
  return kind === "link" && from >= 0 && to >= 0 ? { kind: "link", from, to } : undefined;
}
