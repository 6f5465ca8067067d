import { create } from "zustand";
import { dataOf, editData, type RunInfo } from "../../../session/index.ts";
import { edit } from "../../run/engine/run-controller.ts";
import { announce } from "../../shared/components/announcer.tsx";
import { play, seek } from "../../run/state/player.ts";
import { runNow, useRun } from "../../run/state/run-store.ts";
import { prefersReducedMotion } from "../../shared/theme/theme-store.ts";
import type { Change, Data } from "./systems.ts";

/** Where moves are made: what was refused is said there. */
export type Place = "add" | "component" | "policy" | "trial";

/** Why the last move was not made; empty when it was. */
export const useRefusedMove = create<{ readonly at: Place; readonly why: string }>(() => ({
  at: "add",
  why: "",
}));

let last = Promise.resolve(true);

/**
 * One move of a reader who builds: the document's data change, its text follows, and the run is computed again. Moves wait for each
 * other. False when the engine refuses it.
 */
export function move(at: Place, change: Change, says: string): Promise<boolean> {
  last = last.then(() => make(at, change, says));
  return last;
}

async function make(at: Place, change: Change, says: string): Promise<boolean> {
  const { info } = runNow();
  if (info === undefined) return false;
  const before = dataOf(info.text);
  const data = change(before);
  if (data === before) return true;
  const why = typeof data === "string" ? data : await write(info, data);
  useRefusedMove.setState({ at, why });
  if (why !== "") return false;
  announce(says);
  goOn(at === "add" || at === "component");
  return true;
}

/** Why the engine refuses these data; empty when it runs them. */
async function write({ text, file }: RunInfo, data: Data): Promise<string> {
  const edited = editData(text, file, () => data);
  const errors = edited.ok ? await edit({ do: "text", text: edited.value }, false) : edited.error;
  return errors[0]?.problem ?? "";
}

/**
 * Whoever builds wants to see what comes of it, unless nothing should move. With other components it is another story from its
 * beginning; another policy is seen best at the same moment.
 */
function goOn(isAnotherStory: boolean): void {
  if (prefersReducedMotion()) return;
  if (isAnotherStory) seek(0);
  play();
}

// What was refused is no news for another text.
useRun.subscribe(({ info }, before) => {
  if (info?.text !== before.info?.text) useRefusedMove.setState({ why: "" });
});
