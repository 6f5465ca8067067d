import type { ReactNode } from "react";
import { groupsOf } from "../../../run/data/groups.ts";
import { useRun } from "../../../run/state/run-store.ts";
import { select, useSelection } from "../../../run/state/selection-store.ts";
import { CloseButton, ToolButton } from "../../../shared/components/controls.tsx";
import { addClusterNode, resetAllPositions, removeClusterNode } from "./edit-cluster.ts";
import { dismissEditError, setEditing, useTopologyEdit } from "./edit-store.ts";
import { useEscape } from "../../../shared/browser/use-window-event.ts";

/** Toolbar for adding and removing nodes. It replaces the fault tools in edit mode. */
export function EditTools(): ReactNode {
  const info = useRun((state) => state.info);
  const selected = useSelection(({ selection }) =>
    selection.kind === "node"
      ? selection.node
      : selection.kind === "group"
        ? (info?.nodes.findIndex(({ group }) => group === selection.name) ?? -1)
        : -1,
  );
  const error = useTopologyEdit((state) => state.error);
  if (info === undefined) return null;
  const { nodes, positions } = info;
  const isGrouped = groupsOf(nodes).length > 0;
  // The scenario does not list a controller, so it has no nodes to edit.
  const node = nodes[selected]?.displayKind === "controller" ? undefined : nodes[selected];
  // Selecting a client targets the system that it calls.
  const system = isGrouped ? (node?.calls ?? node?.group) : undefined;
  const replicas = nodes.filter(
    ({ kind, group, slot }) =>
      kind === "replica" && slot?.isInitial !== false && (system === undefined || group === system),
  ).length;
  const name = node?.kind === "replica" && node.slot?.isInitial !== false ? node.name : undefined;
  const remove = (replica: string): void =>
    void removeClusterNode(replica).then(() => {
      if (useTopologyEdit.getState().error === "") select({ kind: "none" });
    });
  return (
    <div className="edit-tools fault-tools row">
      <ToolButton disabled={isGrouped && system === undefined} onClick={() => void addClusterNode(system)}>
        {!isGrouped ? "Add a node" : system === undefined ? "Add: select a node" : `Add to ${system}`}
      </ToolButton>
      <ToolButton
        disabled={name === undefined || replicas === 1}
        onClick={() => name !== undefined && remove(name)}
      >
        {name === undefined ? "Remove: select a node" : `Remove ${name}`}
      </ToolButton>
      {Object.keys(positions).length > 0 && (
        <ToolButton onClick={() => void resetAllPositions()}>Reset positions</ToolButton>
      )}
      <ToolButton className="outline" onClick={() => setEditing(false)}>
        Done
      </ToolButton>
      {error !== "" && <EditError text={error} />}
    </div>
  );
}

/** Explains a rejected edit and shows the offending lines. Escape dismisses it. */
function EditError({ text }: { readonly text: string }): ReactNode {
  const lines = useTopologyEdit((state) => state.errorLines);
  useEscape(dismissEditError);
  return (
    <div className="edit-error">
      <p role="alert">{text}</p>
      <CloseButton onClick={dismissEditError} />
      {lines.length > 0 && (
        <details>
          <summary>{lines.length === 1 ? "The line" : `The ${lines.length} lines`}</summary>
          <pre>{lines.join("\n")}</pre>
        </details>
      )}
    </div>
  );
}
