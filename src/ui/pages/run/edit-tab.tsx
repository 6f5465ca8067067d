import { Tabs } from "radix-ui";
import { useEffect, type ReactNode } from "react";
import { useRun } from "../../run/state/run-store.ts";
import { setView, useView } from "../../run/state/view-store.ts";
import { BuildPanel } from "../../views/build/build-panel.tsx";
import { ComponentPanel } from "../../views/build/component-panel.tsx";
import { ValueField } from "../../views/build/value-field.tsx";
import { editScenarioData } from "../../views/editor/edit-data.ts";
import { CapacityView, ScenarioView } from "../../views/editor/on-demand.tsx";
import { UndoRedo } from "../../views/inject/fault-tools.tsx";
import { PlaybackBar } from "../../views/playback/playback-bar.tsx";
import { setEditing, useTopologyEdit } from "../../views/topology/editing/edit-store.ts";
import { TopologyView } from "../../views/topology/topology-view.tsx";
import { Parameters } from "../../views/inspector/parameters/parameters.tsx";
import { Button } from "../../shared/components/controls.tsx";
import "../../views/inspector/inspector.css";

/** Edits the scenario as a diagram or as YAML. Every valid edit reruns the simulation. */
export function EditTab(): ReactNode {
  const editor = useView((state) => state.editor);
  const info = useRun((state) => state.info);
  const hasServices = useRun((state) => state.data?.samples !== undefined && state.info?.calls.length !== 0);
  const isDiagram = editor === "diagram";
  return (
    <div className="run-tab">
      <Tabs.Root
        asChild
        value={editor}
        onValueChange={(next) => setView({ editor: next === "yaml" ? next : "diagram" })}
      >
        <main className="center pane">
          <div className="view-bar actions">
            <Tabs.List className="segments" aria-label="Editors">
              <Tabs.Trigger value="diagram">Diagram</Tabs.Trigger>
              <Tabs.Trigger value="yaml">YAML</Tabs.Trigger>
            </Tabs.List>
            <div className="view-ends">
              {isDiagram && info !== undefined && <NodeEditing key={info.file} isDefault={!hasServices} />}
              {info !== undefined && <UndoRedo info={info} />}
            </div>
          </div>
          <Tabs.Content className={`view-body pane edit-${editor}`} value={editor} tabIndex={-1}>
            {isDiagram && <TopologyView />}
            {isDiagram && hasServices && <BuildPanel />}
            {!isDiagram && info !== undefined && <ScenarioView />}
          </Tabs.Content>
        </main>
      </Tabs.Root>
      {isDiagram && info !== undefined && (
        <aside className="inspector stack" aria-label="Settings">
          <section className="inspector-body panel">
            <ValueField label="title" value={info.title} commit={setTitle} />
            {hasServices ? <ComponentPanel /> : <Parameters />}
          </section>
        </aside>
      )}
      {!isDiagram && info !== undefined && <CapacityView />}
      <PlaybackBar compact />
    </div>
  );
}

function setTitle(title: string): void {
  if (title !== "") void editScenarioData((data) => ({ ...data, title }));
}

/** Switches to adding, removing, and moving single nodes. That is how a cluster is edited, so it starts that way. */
function NodeEditing({ isDefault }: { readonly isDefault: boolean }): ReactNode {
  const isEditing = useTopologyEdit((state) => state.isEditing);
  useEffect(() => {
    setEditing(isDefault);
    return () => setEditing(false);
  }, [isDefault]);
  if (isEditing) return null;
  return <Button onClick={() => setEditing(true)}>Edit nodes</Button>;
}
