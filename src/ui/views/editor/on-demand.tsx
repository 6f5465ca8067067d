import type { ReactNode } from "react";
import { onDemandWithoutSuspense } from "../../shared/components/on-demand.tsx";
import "./seed.css";

const Editor = onDemandWithoutSuspense(
  async () => (await import("./scenario-editor.tsx")).ScenarioEditor,
  <p className="quiet">Loading the editor…</p>,
);

/** Shows the scenario editor, which is loaded on demand together with CodeMirror. */
export function ScenarioView(): ReactNode {
  return <Editor />;
}
