import { create } from "zustand";
import { useEffect, type ReactNode } from "react";
import { isDeepEqual } from "../../../base/index.ts";
import { editScenarioData } from "../editor/edit-data.ts";
import { formatProblem } from "../editor/format-problem.ts";
import { announce } from "../../shared/components/announcer.tsx";
import { dismiss, notify } from "../../shared/notice/notice-store.ts";
import { undo } from "../../run/engine/run-controller.ts";
import { play, seek } from "../../run/state/player.ts";
import { useRun } from "../../run/state/run-store.ts";
import { prefersReducedMotion } from "../../shared/theme/theme-store.ts";
import type { Change } from "./systems.ts";
import { withRecords } from "./wiring.ts";

/** The part of the builder in which an edit was made and where its error is shown. */
type BuilderSection = "rules" | "add" | "component" | "settings" | "policy" | "trial";

/** The reason the last edit was rejected, or an empty string if it succeeded. */
const useRejectedEdit = create<{ readonly at: BuilderSection; readonly why: string }>(() => ({
  at: "add",
  why: "",
}));

/** The number of components that are being added. Each becomes the selected one. */
export const usePendingAdditions = create(() => 0);

/** Applies a builder edit, reruns the simulation, and shows any side effects. Resolves to false if it is rejected. */
export async function applyBuilderEdit(
  at: BuilderSection,
  change: Change,
  announcement: string,
): Promise<boolean> {
  let [why, isChanged] = ["", false];
  const sideEffects = new Set<string>();
  const [error] = await editScenarioData((before) => {
    const data = change(before, (text) => sideEffects.add(text));
    if (typeof data === "string") why = data;
    else isChanged = !isDeepEqual(data, before);
    if (typeof data === "string") return before;
    return at === "add" || at === "component" ? withRecords(data) : data;
  });
  if (error !== undefined) why = formatProblem(error);
  useRejectedEdit.setState({ at, why });
  if (why !== "" || !isChanged) return why === "";
  announce(announcement);
  const text = [...sideEffects].join(" ");
  if (text !== "") notify({ subject: "edit", text, action: { label: "Revert", run: () => void undo() } });
  resumePlayback(at === "add" || at === "component");
  return true;
}

/** Shows the effect of an edit: from the start after a topology change, and from the playhead after a policy change. */
function resumePlayback(shouldRestart: boolean): void {
  if (prefersReducedMotion()) return;
  if (shouldRestart) seek(0);
  play();
}

// An error does not apply once the scenario text has changed, and a notice must not undo a later edit.
useRun.subscribe(({ info }, before) => {
  if (info !== before.info) dismiss("edit");
  if (info?.text !== before.info?.text) useRejectedEdit.setState({ why: "" });
});

/** Shows why the last edit was rejected, until the next edit. */
export function EditError({ at }: { readonly at: BuilderSection }): ReactNode {
  const why = useRejectedEdit((state) => (state.at === at ? state.why : ""));
  useEffect(() => () => useRejectedEdit.setState((state) => (state.at === at ? { why: "" } : state)), [at]);
  return (
    <p className="input-error" role="alert">
      {why !== "" && `Not applied: ${why}.`}
    </p>
  );
}
