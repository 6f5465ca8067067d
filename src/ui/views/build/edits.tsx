import { create } from "zustand";
import { useEffect, type ReactNode } from "react";
import { dataOf, editData, type RunInfo } from "../../../session/index.ts";
import { edit } from "../../run/engine/run-controller.ts";
import { announce } from "../../shared/components/announcer.tsx";
import { play, seek } from "../../run/state/player.ts";
import { runNow, useRun } from "../../run/state/run-store.ts";
import { prefersReducedMotion } from "../../shared/theme/theme-store.ts";
import type { Change, Data } from "./systems.ts";

/** The part of the builder in which an edit was made and where its error is shown. */
type BuilderSection = "add" | "component" | "settings" | "policy" | "trial";

/** The reason the last edit was rejected, or an empty string if it succeeded. */
const useRejectedEdit = create<{ readonly at: BuilderSection; readonly why: string }>(() => ({
  at: "add",
  why: "",
}));

let lastEdit = Promise.resolve(true);

/**
 * Applies a builder edit: changes the scenario data, updates its text, and reruns the simulation. Edits are applied
 * sequentially. Resolves to false if the edit is rejected.
 */
export function applyBuilderEdit(at: BuilderSection, change: Change, announcement: string): Promise<boolean> {
  lastEdit = lastEdit.then(() => executeEdit(at, change, announcement));
  return lastEdit;
}

async function executeEdit(at: BuilderSection, change: Change, announcement: string): Promise<boolean> {
  const { info } = runNow();
  if (info === undefined) return false;
  const before = dataOf(info.text);
  const data = change(before);
  const isChanged = JSON.stringify(data) !== JSON.stringify(before);
  const why = typeof data === "string" ? data : isChanged ? await write(info, data) : "";
  useRejectedEdit.setState({ at, why });
  if (why !== "" || !isChanged) return why === "";
  announce(announcement);
  resumePlayback(at === "add" || at === "component");
  return true;
}

/** Submits the edited scenario. Returns the error message, or an empty string on success. */
async function write({ text, file }: RunInfo, data: Data): Promise<string> {
  const edited = editData(text, file, () => data);
  const errors = edited.ok ? await edit({ do: "text", text: edited.value }, false) : edited.error;
  const { problem = "", accepted = [] } = errors[0] ?? {};
  return accepted.length === 0 ? problem : `${problem}; expected: ${accepted.slice(0, 6).join(", ")}`;
}

/**
 * Resumes playback to show the effect of an edit, unless the user prefers reduced motion. After a topology change,
 * playback restarts from the beginning. After a policy change, it continues from the playhead, which makes the effect
 * easier to compare.
 */
function resumePlayback(shouldRestart: boolean): void {
  if (prefersReducedMotion()) return;
  if (shouldRestart) seek(0);
  play();
}

// An error does not apply once the scenario text has changed.
useRun.subscribe(({ info }, before) => {
  if (info?.text !== before.info?.text) useRejectedEdit.setState({ why: "" });
});

/** Shows why the last edit was rejected, until the next edit. */
export function EditError({ at }: { readonly at: BuilderSection }): ReactNode {
  const why = useRejectedEdit((state) => (state.at === at ? state.why : ""));
  useEffect(() => () => useRejectedEdit.setState({ why: "" }), []);
  return (
    <p className="build-error" role="alert">
      {why !== "" && `Not applied: ${why}.`}
    </p>
  );
}
