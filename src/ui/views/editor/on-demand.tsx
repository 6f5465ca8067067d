import { onDemand } from "../../shared/components/on-demand.tsx";

/** Shows the scenario editor, which is loaded on demand together with CodeMirror. */
export const ScenarioView = onDemand(
  async () => (await import("./scenario-editor.tsx")).ScenarioEditor,
  <p className="quiet">Loading the editor…</p>,
);

/** Shows the capacity estimate for the editor's text. */
export const CapacityView = onDemand(async () => (await import("./capacity-panel.tsx")).CapacityPanel);
