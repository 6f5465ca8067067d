import { useEffect, useState, type ReactNode } from "react";
import type { Addition } from "virtual:concepts";
import { compareWith } from "../../run/engine/run-controller.ts";
import { listStoredRuns, type StoredRun } from "../../run/saved-runs/stored-runs.ts";
import { useLesson } from "../../run/state/lesson-store.ts";
import { runNow } from "../../run/state/run-store.ts";
import { setView } from "../../run/state/view-store.ts";
import { Select } from "../../shared/components/controls.tsx";
import { storedRunHash } from "../../shared/navigation/route.ts";
import { goTo } from "../../shared/navigation/url.ts";
import { notify } from "../../shared/notice/notice-store.ts";
import { TEMPLATES } from "../../views/build/templates.ts";

/** Offers the architectures in My work and the templates, and adds the concept to the chosen one. */
export function AddToSystem({ adds }: { readonly adds: Addition }): ReactNode {
  const [runs, setRuns] = useState<readonly StoredRun[]>([]);
  useEffect(() => void listStoredRuns().then((stored) => stored.ok && setRuns(stored.value)), []);
  const own = runs.filter(({ state }) => /^services:/m.test(state.run.text ?? ""));
  return (
    <Select aria-label="Add to my system" value="" onChange={(hash) => openWith(hash, adds)}>
      <option value="">Add to my system…</option>
      {own.map(({ id, title, name = `${title} (draft)` }) => (
        <option key={id} value={storedRunHash(id)}>
          {name}
        </option>
      ))}
      <optgroup label="New, from a template">
        {TEMPLATES.filter(({ kind }) => kind === "architecture").map(({ name, title }) => (
          <option key={name} value={`#/new/${name}`}>
            {title}
          </option>
        ))}
      </optgroup>
    </Select>
  );
}

/** Opens a run, and makes the addition when it is open, unless the user has left it by then. */
function openWith(hash: string, addition: Addition): void {
  const stop = useLesson.subscribe(({ isOpening }, before) => {
    if (isOpening || !before.isOpening) return;
    stop();
    if (runNow().info !== undefined) void add(addition);
  });
  addEventListener("hashchange", () => addEventListener("hashchange", stop, { once: true }), { once: true });
  goTo(hash);
}

async function add(addition: Addition): Promise<void> {
  compareWith(undefined);
  if ("component" in addition) {
    setView({ workspace: "edit", editor: "diagram" });
    return (await import("../../views/build/build-panel.tsx")).addAndSelect(addition.component);
  }
  // A mitigation is sized from the system's diagnosis, and may do harm, so the user sees its effect first.
  setView({ workspace: "compare" });
  notify({
    subject: "link",
    text: `Choose Apply next to “${addition.mitigation}”. If it does not fit this system, the note under the table says why.`,
  });
}
